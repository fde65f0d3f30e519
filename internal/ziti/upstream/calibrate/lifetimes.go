package calibrate

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"gyre/internal/cli"
	"gyre/internal/safefile"
	"gyre/internal/textfile"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/sim"
)

// tableMax bounds a table of terminators.
const tableMax = 64 << 20

// columns are those that a table of terminators must have.
var columns = []string{"service", "router", "created", "deleted"}

// ReadLives reads the lifetimes of a cluster's terminators from its controllers' event logs (a file, a directory
// or standard input) or from a table. A file is a table if it begins with the table's header or is named .tsv or
// .csv.
func ReadLives(path string) ([]Life, error) {
	if path == textfile.StandardInput {
		return livesFromFiles(path)
	}
	beginning, _ := textfile.Begin(path) // If the path cannot be read, one of the readers below reports that.
	name := strings.TrimSuffix(strings.ToLower(path), ".gz")
	_, headerErr := textfile.ReadTable(beginning, columns...)
	isTable := headerErr == nil || strings.HasSuffix(name, ".tsv") || strings.HasSuffix(name, ".csv")
	if isTable {
		text, err := textfile.Read(path, tableMax)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, safefile.Bare(err))
		}
		return ParseTruth(path, text)
	}
	return livesFromFiles(path)
}

// ErrUnread is the error of a log whose events could not all be read in their order.
var ErrUnread = errors.New("the recording cannot be compared")

// livesFromFiles reads the lifetimes from event logs, a second time with sorting if they prove to be out of order.
func livesFromFiles(path string) ([]Life, error) {
	log := eventlog.Open([]string{path}, os.Stdin)
	lives, err := livesFromLog(log)
	if err == nil && log.Jumbled() {
		log = log.Again()
		lives, err = livesFromLog(log)
	}
	if err != nil {
		return nil, err
	}
	for _, f := range log.Files {
		if i := slices.IndexFunc(f.Bad, func(b eventlog.Bad) bool { return b.Lost }); i >= 0 {
			return nil, fmt.Errorf("%s:%d: %w, so %w", f.Name, f.Bad[i].First, f.Bad[i].Reason, ErrUnread)
		}
		if f.Disordered() && !f.Jumbled() {
			return nil, fmt.Errorf("%s: its lines are not in the order in which they were written, so %w", f.Name, ErrUnread)
		}
	}
	return lives, nil
}

// livesFromLog pairs the create and delete events of terminators in an event log. Terminators created before the
// log begins are ignored. Router ids are replaced by names where the log has them.
func livesFromLog(log *eventlog.Log) ([]Life, error) {
	var lives []Life
	indexByID, names := map[string]int{}, map[string]string{}
	for e := range log.Events() {
		at, known := indexByID[e.ID]
		switch {
		case e.Entity != "terminators": // irrelevant
		case e.Kind == eventlog.Created:
			indexByID[e.ID] = len(lives)
			lives = append(lives, Life{Router: e.Terminator.Router, Service: e.Terminator.Service,
				Created: sim.Time(e.Time.UnixMicro()), Deleted: sim.Never})
			if e.Author.Type == "router" {
				names[e.Terminator.Router] = e.Author.Name
			}
		case e.Kind == eventlog.Deleted && known:
			// A router that deletes on behalf of an SDK logs the SDK's identity as the author.
			forSDK := e.Author.Type == "identity" && e.Source == "ctrl.channel"
			byRouter := e.Author.Type == "router" || forSDK
			lives[at].Deleted, lives[at].ByController = sim.Time(e.Time.UnixMicro()), !byRouter
			delete(indexByID, e.ID)
		}
	}
	for _, f := range log.Files {
		if f.Err != nil {
			return nil, fmt.Errorf("%s: %w", f.Name, f.Err)
		}
	}
	for i := range lives {
		if name := names[lives[i].Router]; name != "" {
			lives[i].Router = name
		}
	}
	return lives, nil
}

// ParseTruth reads the recorded lifetimes of a cluster's terminators from text, a table whose file name is name. The
// columns are service, router, created, deleted and, optionally, by; others are ignored. The column by comes after
// deleted, and says who deleted the terminator. A time is written 2026-12-17T06:32:29.269Z or 07:09:51.942Z.
// Terminators that were created "before" the recording are left out, as ReadLives leaves them out of a log.
func ParseTruth(name, text string) ([]Life, error) {
	table, err := textfile.ReadTable(text, columns...)
	if err != nil {
		return nil, fmt.Errorf("%s:1: %w", name, err)
	}
	column := func(name string) int { return slices.Index(table.Head, name) }
	service, router, created, deleted := column("service"), column("router"), column("created"), column("deleted")
	// Only a "by" column to the right of "deleted" counts.
	by := deleted + 1 + slices.Index(table.Head[deleted+1:], "by")
	hasBy := by > deleted
	var lives []Life
	for _, row := range table.Rows {
		// Given is the number of cells that the line really has.
		if row.Given <= max(service, router, created) {
			return nil, fmt.Errorf("%s:%d: %s, the first line has %d", name, row.Line, cli.Plural(row.Given, "column"),
				len(table.Head))
		}
		if row.Cells[created] == "before" {
			continue
		}
		l := Life{Router: row.Cells[router], Service: row.Cells[service], Deleted: sim.Never}
		l.Created, err = parseTime(row.Cells[created])
		if end := row.Cells[deleted]; err == nil && end != "" {
			l.Deleted, err = parseTime(end)
			l.ByController = hasBy && !strings.HasPrefix(row.Cells[by], "router")
		}
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w", name, row.Line, err)
		}
		lives = append(lives, l)
	}
	return lives, nil
}

// parseTime reads a time of day, with or without its date. It also accepts the forms without the letters T and Z that
// spreadsheets write.
func parseTime(text string) (sim.Time, error) {
	at, err := time.Time{}, error(nil)
	for _, form := range []string{time.RFC3339Nano, "15:04:05Z", "15:04:05", "2006-01-02T15:04:05", "2006-01-02 15:04:05",
		"2006-01-02T15:04:05Z0700", "2006-01-02 15:04:05Z07:00"} {
		if at, err = time.Parse(form, text); err == nil {
			break
		}
	}
	if err != nil {
		return 0, fmt.Errorf("bad time %q (write 2026-12-17T06:32:29.269Z or 07:09:51.942Z)", text)
	}
	return sim.Time(at.UnixMicro()), nil
}

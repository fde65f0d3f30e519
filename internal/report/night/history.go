package night

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
)

// Whoever downloads the history leaves a file with one of these extensions for a night that it has not got.
const (
	unreadExtension  = ".unread"  // the download has failed; the file says why
	absentExtension  = ".absent"  // there was nothing to download
	lostExtension    = ".lost"    // likewise, but the night was red; the file says what to do
	expiredExtension = ".expired" // the runs themselves are gone, so any of them may have been red
)

const schema = "gyre.night/1"

// A record is what one night tells the next.
type record struct {
	Schema   string    `json:"schema"`
	Time     time.Time `json:"time"`
	Findings []entry   `json:"findings"`
	Files    []string  `json:"files,omitempty"`    // those that the next night needs, relative to the record
	Done     []string  `json:"done,omitempty"`     // the hashes of the files that it does not need
	Searched []string  `json:"searched,omitempty"` // the versions that any night has searched
	// LastGreen is the commit of the last green night.
	LastGreen string `json:"last_green,omitempty"`
}

// An entry is the history of a finding.
type entry struct {
	ID      string    `json:"id"`
	Title   string    `json:"title"`
	File    string    `json:"file,omitempty"` // relative to found/
	Command string    `json:"command,omitempty"`
	Cause   string    `json:"cause,omitempty"` // the same for findings that are reported as one
	Since   time.Time `json:"since"`
	Commit  string    `json:"commit,omitempty"` // of that night
	Closed  time.Time `json:"closed,omitzero"`
}

func (e entry) isOpen() bool { return e.Closed.IsZero() }

// unread notes a part of the history that the next night has to read again.
func (m *merge) unread(format string, args ...any) {
	m.incomplete = true
	m.problem(campaign.Problem{
		Outcome: cli.Inconclusive, Detail: "an earlier night cannot be read: " + fmt.Sprintf(format, args...),
		Reason: "earlier findings may be missing",
		Remedy: "The next night tries again. If the files of a run stay damaged, delete them.",
	})
}

// lacks notes a part of the history that is gone. No night has a verdict until the user follows the remedy.
func (m *merge) lacks(name, reason, remedy string) {
	m.incomplete = true
	m.problem(campaign.Problem{Outcome: cli.Inconclusive, Name: name, Reason: reason, Remedy: remedy})
}

// readHistory joins the records below Earlier, and that of an earlier merge into Out.
func (m *merge) readHistory() {
	paths, err := filesBelow(m.Earlier)
	if err != nil {
		m.unread("%v", err)
	}
	for _, s := range m.shardsAmong(paths) {
		m.past.Searched = append(m.past.Searched, s.Versions...)
	}
	if own := filepath.Join(m.Out, recordFile); exists(own) {
		paths = append(paths, own)
	}
	var records []record
	absent := 0
	for _, path := range paths {
		switch name := filepath.Base(path); {
		case filepath.Ext(name) == unreadExtension:
			why, _ := readText(path) // The name is enough.
			m.unread("%s: %s", strings.TrimSuffix(name, unreadExtension), strings.Join(strings.Fields(why), " "))
		case filepath.Ext(name) == lostExtension:
			remedy, _ := readText(path) // Deleting the run is always possible.
			m.lacks("run "+strings.TrimSuffix(name, lostExtension),
				"the files of a red night are gone, so nothing has replayed its findings",
				cmp.Or(strings.TrimSpace(remedy), "To give up its findings, delete the run."))
		case filepath.Ext(name) == expiredExtension:
			m.lacks("earlier runs", "they have been deleted with their files, so open findings may be missing",
				"Commit the findings that you have kept. To give up the others, start this workflow by hand.")
		case filepath.Ext(name) == absentExtension:
			absent++
		case name == completeFile && !exists(filepath.Join(filepath.Dir(path), recordFile)):
			m.unread("%s lacks %s", filepath.Dir(path), recordFile)
		case name == recordFile:
			records = append(records, m.readRecord(path))
		}
	}
	slices.SortStableFunc(records, func(a, b record) int { return a.Time.Compare(b.Time) })
	for _, r := range records {
		m.past.add(r)
	}
	m.nights = len(records)
	if absent > 0 && m.nights == 0 {
		m.notes = append(m.notes, fmt.Sprintf("There are no files of %s. If they have expired, their findings are lost.",
			cli.Plural(absent, "earlier run")))
	}
}

func (m *merge) readRecord(path string) (r record) {
	text, err := readText(path)
	if err == nil {
		err = json.Unmarshal([]byte(text), &r)
	}
	if err == nil && r.Schema != schema {
		err = fmt.Errorf("its schema is %q, want %s", r.Schema, schema)
	}
	if err != nil {
		m.unread("%s: %v", path, err)
		return record{}
	}
	for _, file := range r.Files { // The user may remove a file from Out.
		if dir := filepath.Dir(path); dir != filepath.Clean(m.Out) && !exists(filepath.Join(dir, file)) {
			m.unread("%s lacks %s", dir, file)
		}
	}
	return r
}

// add adds the record of a later night. That may have lacked the history, and taken an open finding for new.
func (r *record) add(later record) {
	for _, e := range later.Findings {
		i := slices.IndexFunc(r.Findings, func(old entry) bool { return old.ID == e.ID })
		if i < 0 {
			r.Findings = append(r.Findings, e)
			continue
		}
		if old := r.Findings[i]; old.isOpen() {
			e.Since, e.Commit = old.Since, old.Commit
		}
		r.Findings[i] = e
	}
	r.LastGreen = cmp.Or(later.LastGreen, r.LastGreen)
	r.Done, r.Searched = later.Done, append(r.Searched, later.Searched...)
}

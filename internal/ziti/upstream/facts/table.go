// Package facts records which commits introduced and fixed the known bugs of OpenZiti and its clients, and
// generates what the rest of Gyre uses from that: internal/zitibase/facts, the versions named in the docs, and the list
// of releases.
//
// facts.table is maintained by hand. upstream.table says which versions contain the commits; the update command
// reads that from clones of the upstream repositories. Tests check that everything generated matches the two
// tables.
package facts

import (
	_ "embed"
	"errors"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/cli"
)

//go:embed facts.table
var factsTable string

// Row is a line of facts.table.
type Row struct {
	ID, In, Issue     string
	Introduced, Fixed []string // commits; nil: none
	Partly            []Part
	Code              []string // where the behaviour is, each as FILE:FUNCTION
	Evidence, Notes   string
	Dismissed         []string // commits that look like its fix or like its cause, and are not
	Before            string   // why the code before the commits that introduced it does not have it
	Always            bool     // the first version that was read has it
	Unknown           bool     // nobody has looked which commits introduced or fixed it
}

// Part is a commit that fixed a part of a bug.
type Part struct{ What, Commit string }

// evidence are the kinds of evidence, the best first.
var evidence = []string{"commit", "text", "said", "model", "reported"}

// Rows returns the table.
func Rows() ([]Row, error) { return parseRows(factsTable) }

// parseRows parses facts.table, which describes one bug per line. It rejects duplicate ids and invalid rows. A line of
// two columns gives Row.Before for the rows above that it names, and a line that begins with "not" gives Row.Dismissed.
func parseRows(text string) ([]Row, error) {
	var rows []Row
	seen := map[string]bool{}
	lineNumber := 0
	atLine := func(err error) error { return fmt.Errorf("facts.table, line %d: %w", lineNumber, err) }
	for line := range strings.Lines(text) {
		lineNumber++
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' || isLimit(line) {
			continue
		}
		if strings.HasPrefix(line, "not |") {
			if err := setDismissed(rows, line); err != nil {
				return nil, atLine(err)
			}
			continue
		}
		if ids, before, _ := strings.Cut(line, " | "); strings.Count(line, "|") == 1 {
			if err := setBefore(rows, strings.Fields(ids), before); err != nil {
				return nil, atLine(err)
			}
			continue
		}
		r, err := parseRow(line)
		if err != nil {
			return nil, atLine(err)
		}
		if seen[r.ID] {
			return nil, atLine(fmt.Errorf("there is another %s", r.ID))
		}
		if err := r.validate(); err != nil {
			return nil, atLine(err)
		}
		seen[r.ID] = true
		rows = append(rows, r)
	}
	return rows, nil
}

// setBefore sets Row.Before in the rows with the given ids.
func setBefore(rows []Row, ids []string, before string) error {
	for _, id := range ids {
		i := slices.IndexFunc(rows, func(r Row) bool { return r.ID == id })
		if i < 0 || len(rows[i].Introduced) == 0 {
			return fmt.Errorf("no row above says which commit introduced %s", id)
		}
		rows[i].Before = before
	}
	return nil
}

// setDismissed reads a line of the form "not | IDS | COMMITS | why" into the rows that it names.
func setDismissed(rows []Row, line string) error {
	cells := strings.Split(line, "|")
	if len(cells) != 4 || slices.ContainsFunc(cells, func(cell string) bool { return len(words(cell)) == 0 }) {
		return errors.New("write not | IDS | COMMITS | why")
	}
	for _, id := range words(cells[1]) {
		i := slices.IndexFunc(rows, func(r Row) bool { return r.ID == id })
		if i < 0 {
			return fmt.Errorf("no row above is called %s", id)
		}
		rows[i].Dismissed = append(rows[i].Dismissed, words(cells[2])...)
	}
	return nil
}

// parseRow parses one line of facts.table, which has nine columns separated by |.
func parseRow(line string) (Row, error) {
	const columns = 9
	cells := strings.Split(line, "|")
	if len(cells) != columns {
		return Row{}, fmt.Errorf("%s, want %d", cli.Plural(len(cells), "column"), columns)
	}
	for i := range cells {
		cells[i] = strings.TrimSpace(cells[i])
	}

	r := Row{ID: cells[0], In: cells[1], Issue: cells[2], Code: words(cells[6]), Evidence: cells[7], Notes: cells[8]}
	// These cells list commits. "?" means not known, and a leading "-" that the bug was always there.
	introduced, fixed, partlyFixed := cells[3], cells[4], cells[5]
	r.Introduced, r.Fixed = words(introduced), words(fixed)
	r.Unknown = introduced == "?" || fixed == "?"
	r.Always = strings.HasPrefix(introduced, "-")
	for _, part := range words(partlyFixed) {
		what, commit, ok := strings.Cut(part, "=")
		if !ok {
			return Row{}, fmt.Errorf("%q is not WHERE=COMMIT", part)
		}
		r.Partly = append(r.Partly, Part{strings.ReplaceAll(what, "_", " "), commit})
	}
	return r, nil
}

// validate checks that the row names a known program, a known kind of evidence and, unless the bug was merely
// reported, the functions concerned.
func (r *Row) validate() error {
	switch {
	case repositoryOf(r.In) == "":
		return fmt.Errorf("unknown program %q", r.In)
	case !slices.Contains(evidence, r.Evidence):
		return fmt.Errorf("%q is no evidence (have %s)", r.Evidence, strings.Join(evidence, ", "))
	case len(r.Code) == 0 && r.Evidence != "reported":
		return fmt.Errorf("name the function that %s is about", r.ID)
	}
	for _, place := range r.Code {
		if file, name, _ := strings.Cut(place, ":"); file == "" || name == "" {
			return fmt.Errorf("%q is not FILE:FUNCTION", place)
		}
	}
	return nil
}

// words returns the words of a cell, without the marks for "none" and "not known".
func words(cell string) []string {
	return strings.Fields(strings.Trim(cell, "-?"))
}

// affects reports whether a version has the bug, given whether it contains a commit that introduced it and one that
// fixed it. If the bug was there from the start, the introducing commits are regressions and override the fixes.
func (r *Row) affects(isIntroduced, isFixed bool) bool {
	if r.Always {
		return !isFixed || isIntroduced
	}
	return isIntroduced && !isFixed
}

// Commits returns the commits of the row.
func (r *Row) Commits() []string {
	list := slices.Concat(r.Introduced, r.Fixed)
	for _, p := range r.Partly {
		list = append(list, p.Commit)
	}
	return list
}

// Repositories returns the names of the repositories in github.com/openziti that are read.
func Repositories() []string {
	return []string{"ziti", "edge", "sdk-golang", "ziti-sdk-c", "ziti-tunnel-sdk-c", "ziti-sdk-jvm", "ziti-sdk-py", "zrok"}
}

// repositoryOf returns the name of the repository that a program is developed in, or an empty string for an
// unknown program.
func repositoryOf(program string) string {
	switch program {
	case "ziti-tunnel", "model":
		return "ziti"
	case "ziti-edge-tunnel":
		return "ziti-tunnel-sdk-c"
	}
	if slices.Contains(Repositories(), program) {
		return program
	}
	return ""
}

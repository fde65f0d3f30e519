package facts

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/zitibase/facts"
)

// A Limit is a line of facts.table that says where the knowledge of a program, or of one fault, begins.
type Limit struct {
	ID     string // of a program or of a row
	Commit string // the versions from the first that has it on were read
}

// limitMark is the first column of such a line.
const limitMark = "read"

// parseLimits returns the lines of facts.table that have the form "read | IDS | COMMIT | what was read".
func parseLimits(text string) (limits []Limit, err error) {
	for line := range strings.Lines(text) {
		if !isLimit(line) {
			continue
		}
		cells := strings.Split(line, "|")
		if len(cells) != 4 || len(words(cells[2])) != 1 || strings.TrimSpace(cells[3]) == "" {
			return nil, fmt.Errorf("facts.table: %q: write read | IDS | COMMIT | what was read", strings.TrimSpace(line))
		}
		for _, id := range strings.Fields(cells[1]) {
			limits = append(limits, Limit{id, strings.TrimSpace(cells[2])})
		}
	}
	return limits, nil
}

func isLimit(line string) bool { return strings.HasPrefix(line, limitMark+" |") }

// program returns the program whose versions the limit is about.
func (l Limit) program(rows []Row) string {
	if i := slices.IndexFunc(rows, func(r Row) bool { return r.ID == l.ID }); i >= 0 {
		return rows[i].In
	}
	return l.ID
}

// oldestRead returns the first version that was read of a program or of a fault, or "" if the table has no such limit.
func (d *deriver) oldestRead(id string) (string, error) {
	i := slices.IndexFunc(d.limits, func(l Limit) bool { return l.ID == id })
	if i < 0 {
		return "", nil
	}
	program := d.limits[i].program(d.rows)
	set, err := d.versionsWith(program, d.limits[i].Commit)
	if err != nil {
		return "", fmt.Errorf("what was read of %s: %w", id, err)
	}
	return firstTag(d.up.Repositories[repositoryOf(program)], set), nil
}

// setOldestRead says of each program and of each fault from which version on it was read.
func (d *deriver) setOldestRead(derived *Derived) error {
	for _, l := range d.limits {
		if derived.factByID(l.ID) == nil && !slices.Contains(programs, l.ID) {
			return fmt.Errorf("facts.table says what was read of %s, which is neither a program nor a row", l.ID)
		}
	}
	for _, program := range programs {
		oldest, err := d.oldestRead(program)
		if err != nil {
			return err
		}
		if reading, ok := derived.Read[program]; ok {
			reading.Oldest = oldest
			derived.Read[program] = reading
		}
	}
	for i := range derived.Facts {
		f := &derived.Facts[i]
		own, err := d.oldestRead(f.ID)
		if err != nil {
			return err
		}
		f.ReadSince = cmp.Or(own, readBeforeProgram(f, derived.Read[f.In].Oldest))
	}
	return nil
}

// readBeforeProgram returns the last version with a fault, if that is older than what was read of the program as a
// whole, and otherwise "". The diff of its fix shows the fault in that version, and in no earlier one.
func readBeforeProgram(f *facts.Fact, oldest string) string {
	if len(f.Ranges) == 0 || f.Open || oldest == "" || !facts.Older(f.Ranges[0].Last, oldest) {
		return ""
	}
	return f.Ranges[0].Last
}

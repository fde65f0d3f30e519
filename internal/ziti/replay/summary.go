package replay

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"gyre/internal/cli"
	finding "gyre/internal/finding/byline"
)

// Summary collects the results of many replays.
type Summary struct {
	rows      [][]string
	explained []File
	counts    map[string]int
	ledger    finding.Ledger
}

// TableMax is the number of files up to which all are listed. If there are more, only those that changed are listed.
const TableMax = 200

// Add counts the result of replaying one file. It adds a row to the table if the result needs attention, or if
// listAll is set.
func (s *Summary) Add(r File, listAll bool) {
	if s.counts == nil {
		s.counts = map[string]int{}
		s.rows = [][]string{{"result", "algorithm", "violates", "evidence", "digest", "file"}}
	}
	s.counts[r.Status]++
	r.record(&s.ledger)
	if fine := r.Status == AsRecorded || r.Status == Known; !fine || listAll {
		s.rows = append(s.rows, []string{r.Status, r.Algorithm, r.Property, r.Rung, r.Digest, r.File})
	}
	if len(r.Text) > 0 {
		s.explained = append(s.explained, r)
	}
}

// Print writes the table of results, the explanation of each file that has one, the number of files with each
// status, and the list of findings.
func (s *Summary) Print(w io.Writer, color bool) {
	// The header is faint. A status is green if it is fine, and bold red otherwise.
	paintCell := func(row, column int, cell string) string {
		switch {
		case row == 0:
			return cli.Paint(color, cli.Dim, cell)
		case column != 0:
			return cell
		case cell == AsRecorded || cell == Updated || cell == Known:
			return cli.Paint(color, cli.Green, cell)
		}
		return cli.Paint(color, cli.BoldRed, cell)
	}
	if len(s.rows) > 1 {
		fmt.Fprintf(w, "%s\n", cli.LayOut(s.rows, cli.Width(cli.Unlimited), paintCell))
	}
	for _, r := range s.explained {
		fmt.Fprintf(w, "%s: %s\n", r.File, r.Status)
		for _, line := range r.Text {
			fmt.Fprintf(w, "  %s\n", line)
		}
		// r.State is what this file shows by itself. The closing list combines all files that have its cause.
		if f, _ := s.ledger.Lookup(r.Cause); r.State == finding.Fixed && f.State != finding.Fixed {
			fmt.Fprintf(w, "  its finding is %s, not fixed, because of another file with the same cause\n", f.State)
		}
		fmt.Fprintln(w)
	}
	total, parts := 0, []string{}
	for _, status := range statuses {
		total += s.counts[status]
		if s.counts[status] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", s.counts[status], status))
		}
	}
	fmt.Fprintf(w, "%s: %s\n", cli.Plural(total, "file"), strings.Join(parts, ", "))
	s.printFindings(w)
}

// knownListMax is the number of findings up to which the closing list includes the known ones.
const knownListMax = 20

// printFindings writes the closing list. A large corpus is mostly known, and those findings are only counted.
func (s *Summary) printFindings(w io.Writer) {
	listed := s.ledger.Findings()
	total := len(listed)
	if total > knownListMax {
		listed = slices.DeleteFunc(listed, func(f finding.Finding) bool { return f.State == finding.Known })
	}
	if len(listed) > 0 {
		fmt.Fprintf(w, "\n%s", finding.List(listed, cli.Width(cli.PageWidth)))
	}
	if omitted := total - len(listed); omitted > 0 {
		fmt.Fprintf(w, "%d known findings are not listed (--json has them)\n", omitted)
	}
}

// Exit returns an error with the outcome of the worst result, or nil if all is as recorded. Internal errors come
// first, then unusable files, changed or new results, and inconclusive ones.
func (s *Summary) Exit() error {
	switch {
	case s.counts[Faulty] > 0:
		return cli.Exit(cli.InternalError, nil)
	case s.counts[Unreadable]+s.counts[Unwritten] > 0:
		return cli.Exit(cli.BadUsage, nil)
	case s.counts[Drifted]+s.counts[Lost]+s.counts[Stale]+s.counts[New] > 0:
		return cli.Exit(cli.Violated, nil)
	case s.counts[Unknown] > 0:
		return cli.Exit(cli.Inconclusive, nil)
	}
	return nil
}

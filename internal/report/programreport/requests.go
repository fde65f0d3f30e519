package programreport

import (
	"fmt"
	"io"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/redact"
)

// Requests prints what the plan's files of requests have exercised, if it has any.
func Requests(w io.Writer, p *scenario.Plan, t *requests.Tally) {
	const indent = 4
	if t == nil || len(t.Statuses) == 0 {
		return
	}
	for _, line := range t.Lines(p.RequestFiles()) {
		line = cli.Printable(redact.Text(line))
		if width := cli.Width(cli.PageWidth); len(line)+len("  ") > width {
			fmt.Fprint(w, "  ", cli.Hang(line, width-len("  "), indent))
		} else { // Wrapping would undo the columns.
			fmt.Fprintln(w, " ", line)
		}
	}
}

// Unchecked returns the end of a verdict's line, which names the checks that were not made.
func Unchecked(t *requests.Tally) string {
	if t == nil || len(t.Unchecked) == 0 {
		return ""
	}
	return "; not checked: " + cli.Printable(redact.Text(strings.Join(t.Unchecked, ", ")))
}

// Unknown returns why a run without a violation is inconclusive, or "" if its expectations hold. Requests that have
// checked no data are no reason for a saved finding, which may have been shrunk to none.
func (r *Run) Unknown() string {
	if why := r.Outcome.Unknown(); why != "" || r.Requests == nil || r.Violation != nil || r.Plan.IsFinding() {
		return why
	}
	if why, remedy := r.Requests.Lacks(r.Plan.RequestFiles(), false); why != "" {
		return why + ". " + remedy
	}
	return r.Draft.Unknown()
}

package programreport

import (
	"fmt"
	"io"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/program/expect"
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
func Unchecked(checks []string) string {
	if len(checks) == 0 {
		return ""
	}
	return "; " + cli.Printable(redact.Text(expect.UncheckedNote(checks)[0]))
}

// Unchecked names the checks that a run without a violation has not made.
func (r *Run) Unchecked() []string {
	if r.Violation != nil {
		return nil
	}
	all := requests.Tally{Unchecked: expect.Unchecked(r.Plan, r.Outlasted)}
	all.Add(r.Requests)
	return all.Unchecked
}

// Unknown returns why a run without a violation is inconclusive, or "" if its expectations hold. Requests that have
// checked no data are no reason for a saved finding, which may have been shrunk to none.
func (r *Run) Unknown() string {
	if why := r.Outcome.Unknown(); why != "" || r.Violation != nil {
		return why
	}
	if r.Requests != nil && !r.Plan.IsFinding() {
		if why, remedy := r.Requests.Lacks(r.Plan.RequestFiles(), false); why != "" {
			return why + ". " + remedy
		}
		if why := r.Draft.Unknown(); why != "" {
			return why
		}
	}
	var reasons []string
	for _, o := range r.Omitted(r.Plan) {
		reasons = append(reasons, o.Why)
	}
	for _, recovery := range r.Recoveries {
		if recovery.Unknown != "" && len(r.failedRecoveries()) == 0 {
			reasons = append(reasons, recovery.What+" "+recovery.Unknown)
		}
	}
	return redact.Text(strings.Join(reasons, "; "))
}

// Package codereport compares what the model and OpenZiti's real code did in the same scenario.
package codereport

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/report/ci"
	"gyre/internal/report/reportfile"
	"gyre/internal/ziti/report/fuzzreport"
	"gyre/internal/ziti/upstream/realcode"
	"gyre/scenarios/plan"
)

// CI converts a run of one scenario on OpenZiti's real code and in the model into a report for CI systems. The first
// failure that only the real code has is reported as new, and its other violations as known. Without a failure,
// a skipped step leaves the comparison without a verdict.
func CI(p *plan.Plan, both *realcode.Pair, ziti realcode.Program, start time.Time) *ci.Report {
	r := reportfile.New("gyre run --code", start)
	r.Facts = [][2]string{
		{"OpenZiti version", ziti.Version}, {"seed", both.Seed.String()},
		{"virtual time", display.Time(both.Code.Virtual)},
	}
	add := func(status ci.Status, property, text string) {
		r.Cases = append(r.Cases, ci.Case{
			Bucket: verdict.Bucket{Algorithm: p.Name, Property: property}, Status: status, Text: text, Seed: both.Seed.String(),
			Plan: p.String(), Size: len(p.Steps), Repeat: r.Command, Wall: r.Wall,
		})
		// Each property of a case needs a rule that describes it. Add one unless it is a standard rule or was added before.
		if !slices.ContainsFunc(append(fuzzreport.Rules(), r.Rules...), func(r ci.Rule) bool { return r.ID == property }) {
			r.Rules = append(r.Rules, ci.Rule{ID: property, Text: "The real code does what the model does."})
		}
	}
	// failure is the first thing that only the real code gets wrong. Its Kind is empty if there is none.
	failure := both.Failure()
	for _, problem := range both.Code.Problems() {
		if problem.Status == verdict.Violated && problem.Property != failure.Property {
			add(ci.Known, problem.Property, problem.String())
		}
	}
	if failure.Kind != "" {
		add(ci.New, failure.Property, failure.Text)
	} else if len(both.Code.Skipped) > 0 {
		add(ci.Bad, "as-the-model", "the real code has not carried out: "+strings.Join(both.Code.Skipped, "; "))
	} else if len(r.Cases) == 0 {
		add(ci.Holds, "as-the-model", "")
	}
	return r
}

// VerdictRows returns the table rows that report the checks of one run, by the model or by the real code. There is a
// row for each problem, or a single row with the number of creates and deletes if there is none. name labels the
// first row.
func VerdictRows(name string, w *realcode.World) (rows [][]string) {
	for _, problem := range w.Problems() {
		rows = append(rows, []string{name, problem.Property, problem.Status.String(), problem.String()})
		name = ""
	}
	if rows == nil {
		seen := &w.Detector.Seen
		text := cli.Plural(int(seen.Creates), "create") + ", " + cli.Plural(int(seen.Deletes), "delete")
		rows = [][]string{{name, "no-spin", w.Detector.Status().String(), text}}
	}
	return rows
}

// Notes prints a table of where the real code differed from the model, any failure of it, and the parts of the
// scenario that it skipped or could not simulate.
func Notes(out io.Writer, differences []realcode.Remark, real *realcode.Outcome) {
	var rows [][]string
	add := func(what string, lines ...string) {
		for _, line := range lines {
			rows = append(rows, []string{what, line})
		}
	}
	for i := range differences {
		add("differs", differences[i].String())
	}
	if real.Violation != nil {
		add("failed", real.Violation.String())
	}
	add("not done", display.Directives(slices.Concat(real.Skipped, real.Idle))...)
	add("not simulated", real.Missing...)
	if len(rows) > 0 {
		fmt.Fprintf(out, "\n%s", cli.LayOut(rows, cli.Width(cli.PageWidth), nil))
	}
}

package testreport

import (
	"fmt"
	"io"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/redact"
	"gyre/internal/trace"
	"gyre/sim"
)

// Goroutines returns the names of the goroutines in the trace of a failure, in order of appearance.
func Goroutines(f *investigate.Failure) (names []string) {
	for _, r := range f.Trace() {
		if r.Who != "" && !slices.Contains(names, r.Who) {
			names = append(names, r.Who)
		}
	}
	return names
}

// Trace prints the steps of a failing run that the options select, and then its failure. The nodes of the options are
// the Goroutines, numbered from 1. ShowNoise adds the steps of the nearest run that passes.
func Trace(w io.Writer, f *investigate.Failure, o trace.Options) {
	goroutines, who := Goroutines(f), ""
	var rows []source.Row
	hasPassing := false
	for _, r := range f.Trace() {
		if r.Who != "" { // Otherwise the row adds to the previous one.
			who = r.Who
		}
		hasPassing = hasPassing || r.Side == source.PassingRun
		if !o.ShowNoise && r.Side == source.FailingRun {
			r.Side = source.Both
		}
		if r.Preempted && r.Note == "" {
			r.Note = "preempted before this"
		}
		isSelected := len(o.Nodes) == 0 || slices.Contains(o.Nodes, sim.NodeID(slices.Index(goroutines, who)+1))
		matches := o.Match == nil || o.Match.MatchString(who+" "+r.Position+" "+r.Code+" "+r.Note)
		if isSelected && matches && (o.ShowNoise || r.Side != source.PassingRun) {
			rows = append(rows, r)
		}
	}
	fmt.Fprintf(w, "# %s  %s\n", f.Name, f.Package.Path)
	for _, line := range formatTable(rows, 0, cli.Width(cli.Unlimited)) {
		fmt.Fprintln(w, line)
	}
	fmt.Fprintf(w, "# %s: %s\n", paint(o.Color, "FAIL"), redact.Text(f.Summary()))
	if hasPassing && !o.ShowNoise {
		fmt.Fprintln(w, "# --all merges this with the nearest schedule that passes")
	}
}

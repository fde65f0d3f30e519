package programs

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/program/flow"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/redact"
	"gyre/internal/trace"
	"gyre/sim"
)

// traceCauses runs the programs, and prints the last event that the options select, after its causes.
func traceCauses(w io.Writer, p *scenario.Plan, o trace.Options) error {
	log := new(world.EventLog)
	if _, err := runPrograms(p, log); err != nil {
		return err
	}
	hosts := p.Cast()
	for _, e := range slices.Backward(log.Events) {
		onHost := len(o.Nodes) == 0 || slices.Contains(o.Nodes, sim.NodeID(slices.Index(hosts, e.Host)+1))
		inWindow := o.From <= e.At && e.At <= cmp.Or(o.To, sim.Never)
		if onHost && inWindow && (o.ShowNoise || !e.Noise) && (o.Match == nil || o.Match.MatchString(e.Text)) {
			printCauses(w, e, o)
			return nil
		}
	}
	return cli.Usage("--causes: no event of the run matches")
}

// printCauses prints the chain of causes that ends with last, from the earliest that is not before o.From.
func printCauses(w io.Writer, last *flow.Event, o trace.Options) {
	var chain []*flow.Event
	width := 0
	for e := last; e != nil && e.At >= o.From; e = e.Cause {
		if o.ShowNoise || !e.Noise {
			chain, width = append(chain, e), max(width, len(actors(e)))
		}
		if e.Cause == nil && e.Kind != flow.Start && e.Kind != flow.Fault && e.Kind != flow.Command {
			fmt.Fprintln(w, "# what has led to the first of these is not known")
		}
	}
	for _, e := range slices.Backward(chain) {
		text := cli.Printable(redact.Text(e.Text))
		if e.Kind == flow.Output {
			text = "| " + text
		}
		head := fmt.Sprintf("%10s  %-*s  ", trace.Clock(e.At), width, actors(e))
		fmt.Fprintln(w, head+text)
		var positions []string
		for _, f := range e.Stack {
			positions = append(positions, fmt.Sprintf("%s:%d", cli.Printable(filepath.Base(f.File)), f.Line))
		}
		if positions != nil {
			fmt.Fprintf(w, "%*s  at %s\n", len(head), "", strings.Join(positions, " < "))
		}
	}
}

// actors returns the host of an event, and its peer if it has one.
func actors(e *flow.Event) string {
	if e.Peer == "" {
		return e.Host
	}
	return e.Host + " > " + e.Peer
}

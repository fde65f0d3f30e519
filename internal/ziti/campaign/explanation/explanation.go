// Package explanation says why a run of the model has failed: what a user of the cluster would notice, and which events
// have led to that.
package explanation

import (
	"cmp"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/explain"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Of returns the explanation of a property's violation in a run, as Explain does.
func Of(o *play.Outcome, property string) *explain.Explanation {
	if o.Fault != nil {
		return nil
	}
	v := o.Report.Verdict(property)
	return Explain(&v, o.Names)
}

// Explain returns one cycle of a spin, or else the chain of causes. It returns nil if the verdict has neither.
func Explain(v *verdict.Verdict, names *model.Names) *explain.Explanation {
	return cmp.Or(Cycle(v, names), Chain(v, names))
}

// Chain returns the steps that have led to a violation, or nil if they are not known.
func Chain(v *verdict.Verdict, names *model.Names) *explain.Explanation {
	if len(v.Chain) == 0 {
		return nil
	}
	e := &explain.Explanation{Summary: "Each of these steps causes the next"}
	for _, l := range slices.Backward(v.Chain) {
		step := explain.Step{Kind: explain.Event, At: explain.At(l.At), Text: l.What}
		if l.Node != 0 {
			step.Actor = names.Name(sim.Nodes, uint64(l.Node))
		}
		if l.Step == 0 { // It comes from outside.
			step.Kind = explain.Fault
		}
		e.Steps = append(e.Steps, step)
	}
	return e
}

// Cycle returns one cycle of a spin (an endless loop that creates and deletes a terminator), with a step for each turn
// of a node. It returns nil for other violations.
func Cycle(v *verdict.Verdict, names *model.Names) *explain.Explanation {
	d := v.Dispute
	if d == nil {
		return nil
	}
	e := &explain.Explanation{Summary: d.Class + ": " + d.Why, Repeats: d.Closed}
	for i := range d.Turns {
		t := &d.Turns[i]
		text := strings.TrimLeft(strings.TrimPrefix(t.Words(names), t.Party), ": ")
		e.Steps = append(e.Steps, explain.Step{Kind: explain.Event, At: explain.At(t.At), Actor: t.Party, Text: text})
	}
	if n := len(e.Steps); n > 0 && !d.Closed {
		e.Steps[n-1].Note = "the rest of the cycle could not be traced"
	}
	return e
}

// Diagram returns a Mermaid diagram of one cycle of a spin (an endless loop that creates and deletes a terminator). It
// returns "" for other violations, and if the cycle is unknown.
func Diagram(o *play.Outcome, property string) string {
	if o.Fault != nil {
		return ""
	}
	if d := o.Report.Verdict(property).Dispute; d != nil {
		return d.Mermaid()
	}
	return ""
}

package explanation

import (
	"cmp"
	"slices"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/explain"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/deciding"
)

// decidingEvent returns the first step in which the run differs from the one without the guilty edit, or with the fix
// of the bug. It returns nil if no such run is known. If the bug was named in a smaller scenario, the event is one of
// that scenario.
func (f *Failure) decidingEvent() *finding.Event {
	if f.Blame.IsKnown() {
		return f.Blame.Event
	}
	var bugs []string
	for _, bug := range f.diagnosis().Bugs {
		if bug.Inferred == "" { // A guess names no line.
			bugs = append(bugs, bug.Name)
		}
	}
	if o, err := f.run(); err == nil && bugs != nil && f.Registry == nil && !f.isCompared {
		about, o := f.Subject, cmp.Or(f.advice.Smaller, o)
		if v := o.Report.Verdict(f.Sign); v.Status == verdict.Violated {
			about = v.Subject
		}
		f.deciding, f.isCompared = deciding.ForBugs(o, about, bugs...), true
	}
	return f.deciding
}

// decidingScope returns the words that name the run of the deciding event, unless that is the run of the failure.
func (f *Failure) decidingScope() string {
	if f.advice.Smaller == nil || f.Blame.IsKnown() {
		return ""
	}
	return " in the smaller scenario"
}

// Picture returns the steps of a failure's report for a page, or nil. The deciding one is marked.
func (c Cause) Picture() *explain.Explanation {
	f := c[0]
	var e *explain.Explanation
	if v := f.spin(); v != nil {
		e = withCause(briefCycle(v, f.Outcome.Names, maxCycleLines), v, f.Outcome.Names)
		e.Repeats = v.Dispute.Closed
	} else {
		e = f.events(maxEvents)
	}
	if d := f.decidingEvent(); d != nil {
		e = withDecidingStep(e, d, f.decidingScope())
	}
	for i := 0; e != nil && i < len(e.Steps); i++ {
		e.Steps[i].At = e.Steps[i].At.Truncate(time.Millisecond)
	}
	return e
}

// withDecidingStep adds an event to e, which may be nil, as its only marked step.
func withDecidingStep(e *explain.Explanation, d *finding.Event, scope string) *explain.Explanation {
	if e == nil {
		e = &explain.Explanation{Summary: "The deciding event"}
	}
	step := explain.Step{
		Kind: explain.Event, Decides: true, At: d.At.Round(time.Millisecond), Actor: d.Node, Text: d.Text,
		Note: "This decides" + scope + ". " + d.Other + ".",
	}
	if d.File != "" {
		step.Stack = []explain.Frame{{File: d.File, Line: d.Line, Function: d.Function, Source: d.Source}}
	}
	before := 0
	for i := range e.Steps {
		e.Steps[i].Decides = false
		if e.Steps[i].At <= d.At {
			before = i + 1
		}
	}
	e.Steps = slices.Insert(e.Steps, before, step)
	return e
}

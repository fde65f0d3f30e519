package explanation

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/explain"
	"gyre/model"
	"gyre/sim"
)

// StaleAnswer returns the step in which a controller gave the answer that keeps a spin going. It comes once, before the
// cycle. ok is false if the verdict has no such answer.
func StaleAnswer(v *verdict.Verdict, names *model.Names) (step explain.Step, ok bool) {
	if v.Dispute == nil || v.Dispute.Stale == nil {
		return step, false
	}
	answer := v.Dispute.Stale
	return explain.Step{
		Kind: explain.Event, At: explain.At(answer.At), Actor: names.Name(sim.Nodes, uint64(answer.From)),
		Text: answer.Words(names),
	}, true
}

// WithCause is like [Explain], but a cycle begins with the stale answer that has started it, if there is one.
func WithCause(v *verdict.Verdict, names *model.Names) *explain.Explanation {
	e := Explain(v, names)
	if step, ok := StaleAnswer(v, names); ok {
		step.Decides, step.Note = true, "this happens once; the router remembers it in every cycle"
		e.Steps = slices.Insert(e.Steps, 0, step)
	}
	return e
}

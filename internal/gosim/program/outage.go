package program

import (
	"context"
	"errors"
	"slices"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/harness"
)

// A scenario is written for runs of a few minutes. An outage of an hour can violate its expectations although the
// programs are correct: they may have backed off for longer than the time to settle, or the clients may have finished
// long ago. This file keeps both from becoming findings.

// tryLongOutage runs a plan with one long outage, and returns the trials whose violations count. The first is that of
// the outage.
func (s *Search) tryLongOutage(ctx context.Context, p *scenario.Plan) []trial {
	t := s.tryWithinBudget(ctx, p)
	if t.failed() && t.plan.MaxBackoff == 0 && t.plan.HasDeadlines() { // The wait is costly, and most runs need none.
		patient := t.plan.Clone()
		patient.MaxBackoff = scenario.DefaultMaxBackoff
		t = s.try(ctx, patient)
	}
	t.isLongOutage = true
	if !t.failed() {
		return []trial{t}
	}

	// What also goes wrong if only the time passes is not due to the outage.
	calm := t.plan.Clone()
	calm.MaxBackoff = s.Base.MaxBackoff
	calm.Steps = append(calm.Workload(), harness.Directive{At: t.plan.End(), Verb: "heal"})
	control := s.try(ctx, calm)
	control.isLongOutage = true
	switch {
	case control.err != nil:
		return []trial{control}
	case !control.failed():
		return []trial{t}
	}
	t.ignore(func(v *expect.Violation) bool { return control.shows(v.Cause) })
	// A crash after an hour without faults is a bug, but silence is not.
	control.ignore(func(v *expect.Violation) bool { return calm.IsLiveness(v.Property) })
	return []trial{t, control}
}

// tryWithinBudget runs a plan with one long outage. If that takes more events than the plan's budget, it runs the plan
// again with an outage that fits. The plan of the trial has no budget, so that it can be shrunk and saved.
func (s *Search) tryWithinBudget(ctx context.Context, p *scenario.Plan) trial {
	t := s.tryBriefly(ctx, p)
	var over world.OverBudget
	if errors.As(t.err, &over) {
		p = p.Clone()
		d := &p.Steps[slices.IndexFunc(p.Steps, func(d harness.Directive) bool { return scenario.IsOutage(d.Verb) })]
		// Leave half of the events for the recovery.
		d.For = harness.RoundDown(min(d.For, over.At.Sub(d.At)) / 2)
		if d.For > scenario.ShortOutage {
			t = s.tryBriefly(ctx, p)
		}
	}
	t.plan.EventBudget = 0
	return t
}

// ignore removes violations from the outcome, which then has no verdict about their properties.
func (t *trial) ignore(isVoid func(v *expect.Violation) bool) {
	o := *t.Outcome
	o.Violation, o.Violations = nil, slices.DeleteFunc(slices.Clone(o.Violations), isVoid)
	if len(o.Violations) > 0 {
		o.Violation = o.Violations[0]
	}
	if len(o.Violations) < len(t.Violations) {
		o.Undecided = "an expectation also fails if that much time passes without a fault"
	}
	t.Outcome = &o
}

// uncheckedOutage is the note for a long outage whose run has no verdict. Clients often give up or finish meanwhile, so
// that is no flaw of the scenario, which would have to be waived.
const uncheckedOutage = "some runs with a long outage had no verdict, and do not count"

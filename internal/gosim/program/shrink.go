package program

import (
	"context"

	"gyre/harness"
	"gyre/internal/gosim/kube/operator"
	"gyre/internal/gosim/program/generate"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// Reduce shrinks the plan of f in place. A smaller plan must violate the same property and, if the plan records a
// symptom, show that too. Reduce repeatedly drops directives and simplifies numbers and times, until nothing changes,
// ctx ends or the budget of runs is used up.
func (s *Search) Reduce(ctx context.Context, f *Finding) {
	property, target := f.Violation.Property, f.Plan.Target
	// The callback s.Smaller gets f after each run, and may save it. Until the end, f counts as not fully shrunk.
	f.Stopped = true
	isValid := f.validCandidates()
	outOfBudget := func() bool {
		return ctx.Err() != nil || s.Budget > 0 && f.Plays >= s.Budget
	}
	// stillFails runs a candidate. If that fails in the same way, it becomes the plan of f.
	stillFails := func(p *scenario.Plan) (*scenario.Plan, bool) {
		if !isValid(p) {
			return p, false
		}
		f.Plays++ // the number of runs spent on shrinking
		t := s.try(ctx, p)
		fails := t.failed() && t.Violation.Property == property && (target.IsZero() || t.shows(target))
		if fails {
			f.Outcome, f.Plan = t.Outcome, p
		}
		if s.Smaller != nil {
			s.Smaller(f)
		}
		return p, fails
	}
	search := harness.Search[*scenario.Plan]{
		Best: f.Plan, Clone: (*scenario.Plan).Clone, Over: outOfBudget, Fails: stillFails,
		Steps: func(p *scenario.Plan) *[]harness.Directive { return &p.Steps },
	}

	for before := ""; before != search.Best.String() && !outOfBudget(); {
		before = search.Best.String()
		generate.ShrinkOnce(&search, s.Reseed, func() sim.Time { return f.Violation.At })
	}
	f.Plan, f.Stopped = search.Best, outOfBudget()
}

// validCandidates returns a predicate for the plans to which f may be shrunk. A plan that has only allowed faults stays
// so. A failure to make progress keeps its workload, because programs that are asked nothing would fail trivially.
func (f *Finding) validCandidates() func(*scenario.Plan) bool {
	wasAllowed, workload := f.Plan.HasOnlyAllowedFaults(), 0
	if f.Plan.IsLiveness(f.Violation.Property) {
		workload = len(f.Plan.Workload())
	}
	return func(p *scenario.Plan) bool {
		return (!wasAllowed || p.HasOnlyAllowedFaults()) && len(p.Workload()) >= workload && operator.KeepsWorkload(f.Plan, p)
	}
}

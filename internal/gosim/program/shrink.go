package program

import (
	"cmp"
	"context"
	"slices"
	"time"

	"gyre/harness"
	"gyre/sim"
)

// reseedAttempts is the number of other seeds that shrinking tries. Some faults merely steer the programs into the
// state where another fault triggers the bug, and a different seed may get there without them.
const reseedAttempts = 4

// Reduce shrinks the plan of f in place. A smaller plan must violate the same property and, if the plan records a
// symptom, show that too. Reduce repeatedly drops directives and simplifies numbers and times, until nothing changes or
// the budget of time or runs is used up.
func (s *Search) Reduce(ctx context.Context, f *Finding) {
	property, symptom, began := f.Violation.Property, f.Plan.Cause.Symptom, time.Now()
	f.Stopped = true // Stopped means that shrinking is unfinished, which holds until the end of this function.
	isValid := f.validCandidates()
	outOfBudget := func() bool {
		return ctx.Err() != nil || s.Shrink > 0 && time.Since(began) > s.Shrink || s.Budget > 0 && f.Plays >= s.Budget
	}
	// The shrinker calls Fails for each candidate. That keeps f at the smallest failing plan so far, and reports progress
	// to s.Smaller.
	search := harness.Search[*Plan]{
		Best: f.Plan, Clone: (*Plan).clone, Over: outOfBudget,
		Steps: func(p *Plan) *[]harness.Directive { return &p.Steps },
		Fails: func(p *Plan) (*Plan, bool) {
			if !isValid(p) {
				return p, false
			}
			f.Plays++
			t := s.try(ctx, p)
			fails := t.failed() && t.Violation.Property == property && (symptom == "" || t.shows(symptom))
			if fails {
				f.Outcome, f.Plan = t.Outcome, p
			}
			if s.Smaller != nil {
				s.Smaller(f)
			}
			return p, fails
		},
	}

	// Repeat all steps until a round leaves the plan unchanged.
	for before := ""; before != search.Best.String() && !outOfBudget(); {
		before = search.Best.String()
		search.DropSteps()
		// p.Without lists the hosts that are down while the others settle.
		search.Drop(func(p *Plan) int { return len(p.Without) }, func(p *Plan, from, to int) {
			p.Without = slices.Delete(p.Without, from, to)
		})
		// Try dropping directives under other seeds, which may reach the bug without their help.
		for n := sim.Seed(1); s.Reseed && n <= reseedAttempts; n++ {
			search.Drop(func(p *Plan) int { return len(p.Steps) }, func(p *Plan, from, to int) {
				p.Steps = slices.Delete(p.Steps, from, to)
				p.Seed += n
			})
		}
		retimeSteps(&search, f)
		search.Numbers(harness.Roundings)
		search.Times(nil)
		if symptom != "" { // the kinds of faults are part of such a finding's cause
			simplifyKinds(&search)
		}
	}
	f.Plan, f.Stopped = search.Best, outOfBudget()
}

// validCandidates returns a predicate for the plans to which f may be shrunk. A plan that has only allowed faults stays
// so. A failure to make progress keeps its workload, because programs that are asked nothing would fail trivially.
func (f *Finding) validCandidates() func(*Plan) bool {
	wasAllowed, workload := f.Plan.hasOnlyAllowedFaults(), 0
	if f.Plan.isLiveness(f.Violation.Property) {
		workload = len(f.Plan.workload())
	}
	return func(p *Plan) bool {
		return (!wasAllowed || p.hasOnlyAllowedFaults()) && len(p.workload()) >= workload && f.Plan.keepsClusterWorkload(p)
	}
}

// simplifyKinds tries to replace each fault by one of a simpler kind.
func simplifyKinds(search *harness.Search[*Plan]) {
	for i, d := range search.Best.Steps {
		if simpler, ok := simplerFault(d); ok {
			search.Try(func(p *Plan) { p.Steps[i] = simpler })
		}
	}
}

// retimeSteps tries to shrink a plan by moving directives: first each directive alone at several other times, then
// one directive in the place of another. This removes faults whose only role is to delay the programs until the
// decisive fault hits.
func retimeSteps(search *harness.Search[*Plan], f *Finding) {
	steps := slices.Clone(search.Best.Steps)
	if len(steps) < 2 {
		return
	}
	for _, d := range slices.Backward(steps) {
		var moments []sim.Time
		for _, before := range []sim.Duration{1, 2, 3, 5, 7, 10, 20} { // before its current time
			moments = append(moments, d.At.Add(-before*sim.Second))
		}
		for _, before := range []sim.Duration{1000, 3000, 300, 10_000} { // before the violation
			moments = append(moments, f.Violation.At.Add(-before*sim.Millisecond))
		}
		for _, other := range steps {
			moments = append(moments, other.At)
		}
		for _, at := range moments {
			d.At = at
			if at >= 0 && search.Try(func(p *Plan) { p.Steps = []harness.Directive{d} }) {
				return
			}
		}
	}
	for i := range steps { // or one can take the place of another
		for k := range steps {
			if i != k && search.Try(func(p *Plan) { p.Steps = replaceStep(steps, i, k) }) {
				return
			}
		}
	}
}

// replaceStep returns a sorted copy of steps without step i, and with step k moved to its time.
func replaceStep(steps []harness.Directive, i, k int) []harness.Directive {
	all := slices.Clone(steps)
	all[k].At = all[i].At
	all = slices.Delete(all, i, i+1)
	slices.SortStableFunc(all, func(a, b harness.Directive) int { return cmp.Compare(a.At, b.At) })
	return all
}

package generate

import (
	"cmp"
	"slices"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// reseedAttempts is the number of other seeds that shrinking tries. Some faults merely steer the programs into the
// state where another fault triggers the bug, and a different seed may get there without them.
const reseedAttempts = 4

// ShrinkOnce makes one round of attempts to simplify the smallest failing plan so far, which search holds. Each change
// is kept if the plan still fails. With reseed, it may get another seed. failsAt returns when the smallest plan fails.
func ShrinkOnce(search *harness.Search[*scenario.Plan], reseed bool, failsAt func() sim.Time) {
	if len(search.Best.Interleaved) > 0 {
		search.Try(func(p *scenario.Plan) { p.Interleaved = nil })
	}
	search.DropSteps()
	skipRounds(search)
	shortenOutages(search)

	// Let hosts come back that the plan leaves down after the faults.
	countDown := func(p *scenario.Plan) int { return len(p.Without) }
	search.Drop(countDown, func(p *scenario.Plan, from, to int) { p.Without = slices.Delete(p.Without, from, to) })

	// Drop directives under other seeds, which may reach the bug without their help.
	countSteps := func(p *scenario.Plan) int { return len(p.Steps) }
	for n := sim.Seed(1); reseed && n <= reseedAttempts; n++ {
		search.Drop(countSteps, func(p *scenario.Plan, from, to int) {
			p.Steps = slices.Delete(p.Steps, from, to)
			p.Seed += n
		})
	}

	retimeSteps(search, failsAt)
	search.Numbers(harness.Roundings) // lower the counts, and round the durations
	search.Times(nil)                 // shorten the gaps between directives

	// A finding is identified by its symptom and its kinds of faults. Simpler kinds let the plans of one bug end up as
	// the same finding.
	if !search.Best.Target.IsZero() {
		simplifyKinds(search)
	}
}

// ShrinkRounds lets the clients repeat their file of requests as few times as the failure needs.
func ShrinkRounds(search *harness.Search[*scenario.Plan], failsAt func() sim.Time) {
	if !search.Best.HasRequests() {
		return
	}
	// A round takes at least a second, and those after the faults and the violation do nothing for it.
	enough := int(min(failsAt(), search.Best.End().Add(search.Best.Settle)).Sub(0)/sim.Second) + 1
	for n := 1; n <= enough && n < cmp.Or(search.Best.Rounds, n+1); n += 1 + n/2 {
		search.Try(func(p *scenario.Plan) { p.Rounds = n })
	}
}

// simplifyKinds tries to replace each fault by one of a simpler kind.
func simplifyKinds(search *harness.Search[*scenario.Plan]) {
	for i, d := range search.Best.Steps {
		if simpler, ok := scenario.SimplerFault(d); ok {
			search.Try(func(p *scenario.Plan) { p.Steps[i] = simpler })
		}
	}
}

// retimeSteps tries to remove faults whose only role is to delay the programs until the decisive fault hits. First it
// tries each directive as the only one, at several other times. Then it tries dropping one directive and moving another
// to its time. It stops at the first plan that still fails.
func retimeSteps(search *harness.Search[*scenario.Plan], failsAt func() sim.Time) {
	steps := slices.Clone(search.Best.Steps)
	if len(steps) < 2 {
		return
	}
	for _, d := range slices.Backward(steps) {
		for _, at := range alternativeTimes(d.At, failsAt(), steps) {
			d.At = at
			if at >= 0 && search.Try(func(p *scenario.Plan) { p.Steps = []harness.Directive{d} }) {
				return
			}
		}
	}
	for i := range steps {
		for k := range steps {
			if i != k && search.Try(func(p *scenario.Plan) { p.Steps = replaceStep(steps, i, k) }) {
				return
			}
		}
	}
}

// alternativeTimes returns the times to try for a directive: some shortly before its current time, some shortly before
// the violation, and those of all steps. They may be negative.
func alternativeTimes(current, violation sim.Time, steps []harness.Directive) (times []sim.Time) {
	for _, seconds := range []sim.Duration{1, 2, 3, 5, 7, 10, 20} {
		times = append(times, current.Add(-seconds*sim.Second))
	}
	for _, milliseconds := range []sim.Duration{1000, 3000, 300, 10_000} {
		times = append(times, violation.Add(-milliseconds*sim.Millisecond))
	}
	for _, other := range steps {
		times = append(times, other.At)
	}
	return times
}

// replaceStep returns a sorted copy of steps without step i, and with step k moved to its time.
func replaceStep(steps []harness.Directive, i, k int) []harness.Directive {
	all := slices.Clone(steps)
	all[k].At = all[i].At
	all = slices.Delete(all, i, i+1)
	slices.SortStableFunc(all, func(a, b harness.Directive) int { return cmp.Compare(a.At, b.At) })
	return all
}

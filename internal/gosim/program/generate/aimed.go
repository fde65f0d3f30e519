package generate

import (
	"cmp"
	"slices"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// Random faults hardly ever hit one particular message, and are too short to outlast a retry budget. So some seeds have
// further plans, each with faults that are aimed at what the baseline run has shown. They come in addition to the plan
// that Generator.Plan returns, which therefore stays what it was in earlier releases.

// Aimed returns the further plans of a seed. Most seeds have none.
func (g *Generator) Aimed(seed sim.Seed) (plans []*scenario.Plan) {
	n := uint64(seed - g.First)
	for _, aim := range []func(n uint64, seed sim.Seed) *scenario.Plan{
		g.lostAcknowledgementPlan,
		g.lostMessagePlan,
		g.stallPlan,
		g.longOutagePlan,
		g.overlapPlan,
		g.crashOnCommitPlan,
		g.interleavedPlan,
		g.lostWritePlan,
		g.failedChangePlan,
		g.failoverPlan,
	} {
		if plan := aim(n, seed); plan != nil {
			plans = append(plans, plan)
		}
	}
	return plans
}

// planWith returns the base scenario with its workload and the given faults. It has the seed of the baseline run, and
// so repeats that run until the first fault.
func (g *Generator) planWith(faults ...harness.Directive) *scenario.Plan {
	plan := g.Base.Clone()
	plan.Seed, plan.Without, plan.Steps = g.First, nil, append(g.Base.Workload(), faults...)
	slices.SortStableFunc(plan.Steps, func(a, b harness.Directive) int { return cmp.Compare(a.At, b.At) })
	return plan
}

// allows reports whether the scenario and the search allow a fault, and whether it begins in the period of faults.
func (g *Generator) allows(d harness.Directive) bool {
	searchAllows := g.Faults == nil || slices.Contains(g.Faults, scenario.KindOf(d.Verb))
	return searchAllows && d.At >= g.ready && d.At < sim.Time(g.span()) && g.Base.Allows(d)
}

// turnOf returns the turn to which the n-th seed of a search belongs, and its position in that. The early turns have
// two seeds each, and the later ones latePeriod.
func turnOf(n, earlyTurns, latePeriod uint64) (turn, offset uint64) {
	const earlyPeriod = 2
	if n < earlyTurns*earlyPeriod {
		return n / earlyPeriod, n % earlyPeriod
	}
	late := n - earlyTurns*earlyPeriod
	return earlyTurns + late/latePeriod, late % latePeriod
}

// pick returns a random element of a list, which must not be empty.
func pick[T any](rng *sim.Stream, list []T) T { return list[rng.Below(uint64(len(list)))] }

package generate

import (
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// interleavedPlan returns, for every third seed, a plan without faults in which the handlers of the servers overlap.
// Any machine can be that busy, so no faults line rules it out.
// A test program has time limits of its own, and gets no such plan.
func (g *Generator) interleavedPlan(n uint64, seed sim.Seed) *scenario.Plan {
	if n%3 != 1 || g.Base.HasTest() {
		return nil
	}
	plan := g.planWith()
	plan.Seed, plan.Interleaved = seed, nil
	for _, name := range g.Base.Hosts() {
		group := g.Base.GroupOf(name)
		if g.serves[name] && !group.Client && g.Base.GroupServer(group) == nil && !g.isImmune(name) {
			plan.Interleaved = append(plan.Interleaved, name)
		}
	}
	if len(plan.Interleaved) == 0 {
		return nil
	}
	return plan
}

package generate

import (
	"gyre/harness"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// lostWritePlan returns, for every fourth seed of a scenario with a file of requests, a short plan in which all servers
// lose their power just after a round has begun, or crash if the scenario allows only that. Even the shortest search
// thus finds an answer that comes before its write is safe.
func (g *Generator) lostWritePlan(n uint64, seed sim.Seed) *scenario.Plan {
	if n%4 != 0 || !g.Base.HasRequests() {
		return nil
	}
	begin := g.ready
	for _, group := range g.Base.Groups {
		begin = max(begin, group.At)
	}
	// Rounds begin at whole seconds. The later ones leave time for a service that is slow to start.
	rng := seed.Stream("write")
	round := begin.Sub(0)/sim.Second + 3 + sim.Duration(rng.Below(1+min(n, 16)))
	at := sim.Time(round*sim.Second + rng.Between(5, 320>>rng.Below(6))*sim.Millisecond)
	for _, verb := range []string{"unplug", "crash"} {
		d := harness.Directive{At: at, Verb: verb, Nodes: g.faultTargets(), For: sim.Second}
		if len(d.Nodes) > 0 && g.allows(d) {
			plan := g.planWith(d)
			plan.LimitOutages()
			return plan
		}
	}
	return nil
}

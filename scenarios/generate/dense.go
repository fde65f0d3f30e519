package generate

import (
	"gyre/scenarios/plan"
	"gyre/sim"
)

// Dense returns a scenario with a small cluster, in which two short timelines overlap. It costs a fraction of an
// average Plan, and its faults meet each other more often. Like Long, it stays within c.
func Dense(seed sim.Seed, c Config) *plan.Plan {
	c.Controllers, c.Routers = clampLimit(c.Controllers, 3), clampLimit(c.Routers, 2)
	c.Services = clampLimit(c.Services, 3)
	c.Cluster, c.OneRelease, c.dense = seed, true, true
	p, rng := Plan(seed, c), seed.Stream("dense")
	c.SDKs = false
	both := p.Clone()
	for _, d := range Plan(sim.Seed(rng.Next()), c).Steps {
		// Only one timeline may decide who belongs to the cluster.
		if d.Verb != "connect" && d.Verb != "join" && d.Verb != "leave" {
			both.Steps = append(both.Steps, d)
		}
	}
	both.Sort()
	both.Settle = settleDuration(both, c.Settle)
	if valid, err := plan.Parse(p.Name, both.String()); err == nil {
		return valid
	}
	return p
}

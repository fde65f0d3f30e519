package scenarios_test

import (
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// longScenario returns a small scenario whose faults and pauses last for minutes, and often longer than the deadlines
// of the checker. So it shows what a cluster does while a fault stays in force.
func longScenario(seed sim.Seed, c generate.Config) *plan.Plan {
	rng := seed.Stream("long")
	c.Controllers, c.Routers, c.Services, c.Cards = 5, 2, 2, 4
	p := generate.Plan(seed, c)
	const longestTimeline = sim.Hour
	factor := []sim.Duration{10, 30, 30, 100}[rng.Below(4)]
	factor = max(1, min(factor, longestTimeline/max(1, p.SettleStart().Sub(0))))
	p.SettleAt *= sim.Time(factor)
	for i := range p.Steps {
		d := &p.Steps[i]
		d.At, d.Until, d.For = d.At*sim.Time(factor), d.Until*sim.Time(factor), d.For*factor
		if isPeriod := d.Until != 0; isPeriod {
			d.Span *= factor
		}
	}
	return generate.UntilVerdict(p)
}

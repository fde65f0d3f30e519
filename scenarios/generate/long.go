package generate

import (
	"gyre/scenarios/plan"
	"gyre/sim"
)

// Long returns a small scenario whose faults and pauses last for minutes, and often longer than the deadlines of the
// checker. Those of Plan last for seconds, so they cannot show what a cluster does while a fault stays in force. The
// cluster and the timeline are no larger than c allows.
func Long(seed sim.Seed, c Config) *plan.Plan {
	rng := seed.Stream("long")
	c.Controllers, c.Routers = clampLimit(c.Controllers, 5), clampLimit(c.Routers, 2)
	c.Services, c.Cards = clampLimit(c.Services, 2), clampLimit(c.Cards, 4)
	p := Plan(seed, c)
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
	p.Settle = settleDuration(p, c.Settle)
	return p
}

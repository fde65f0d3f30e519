package program

import (
	"cmp"
	"slices"

	"gyre/harness"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// confine moves a generated fault into the rule's period, and shortens it so that it ends there. span is when the last
// fault may begin if the period has no end.
func confine(r scenario.FaultRule, rng *sim.Stream, d *harness.Directive, span sim.Duration) {
	latest := cmp.Or(r.Until, sim.Time(span)).Add(-sim.Millisecond)
	if d.At < r.From || r.Until != 0 && d.At > latest {
		d.At = r.From.Add(harness.RoundDown(rng.Between(0, max(0, latest.Sub(r.From)))))
	}
	if r.Until != 0 {
		d.For = min(d.For, r.Until.Sub(d.At))
	}
}

// pickHostsToLeaveDown returns the hosts that are not restarted after the faults in the plan generated from seed. Each
// "down N of NODES" line of the scenario contributes, with probability 1/2, between one and N of its hosts.
func pickHostsToLeaveDown(p *scenario.Plan, seed sim.Seed) (down []string) {
	rng := seed.Stream("down")
	for _, q := range p.MayStayDown {
		if rng.Chance(1, 2) {
			continue
		}
		for range 1 + rng.Below(uint64(q.Size)) {
			if name := q.Hosts[rng.Below(uint64(len(q.Hosts)))]; !slices.Contains(down, name) {
				down = append(down, name)
			}
		}
	}
	return down
}

package simtest

import (
	"fmt"
	"slices"

	"gyre/harness"
	"gyre/sim"
)

// draw returns the plan of a seed. It first draws which kinds of faults and operations the plan may have at all (swarm
// testing: to leave some out finds other bugs), and then the directives.
func draw[M sim.Canonical](c *Config, b *Bed[M], seed sim.Seed) *Plan {
	p := &Plan{Seed: seed}
	s := seed.Stream("plan")
	if c.Link.Jitter == 0 && s.Chance(1, 2) {
		p.Jitter = c.Link.Latency * sim.Duration(1+3*s.Below(2))
	}
	p.Shuffle = s.Chance(1, 2)
	faults, ops := swarm(c, b, &s)
	if len(faults)+len(ops) == 0 {
		return p
	}
	n := 1 + int(s.Below(uint64(c.Directives)))
	for i := range n {
		s := seed.Stream(fmt.Sprintf("plan/%d", i))
		d := harness.Directive{At: sim.Time(harness.RoundDown(s.Between(0, c.Span)))}
		if len(faults) == 0 || len(ops) > 0 && s.Chance(1, 2) {
			o := ops[s.Below(uint64(len(ops)))]
			d.Verb, d.Count = o.name, int(s.Below(uint64(o.below)))
		} else {
			k := faults[s.Below(uint64(len(faults)))]
			harness.DrawFault(&s, &d, k.Usage, b.cast(), victims(c, b, k), c.Longest)
		}
		p.Steps = append(p.Steps, d)
	}
	p.sort()
	return p
}

// swarm draws the kinds of faults and the operations that a plan may have.
func swarm[M sim.Canonical](c *Config, b *Bed[M], s *sim.Stream) (faults []kind, ops []op) {
	for _, k := range kinds() {
		possible := len(b.hosts) > 1
		if !k.Usage.Links() {
			possible = len(victims(c, b, k)) > 0
		}
		if possible && slices.Contains(c.Faults, k.Usage.Verb()) && s.Chance(1, 2) {
			faults = append(faults, k)
		}
	}
	for _, o := range b.ops {
		if s.Chance(3, 4) {
			ops = append(ops, o)
		}
	}
	return faults, ops
}

// victims returns the hosts that may have a fault.
func victims[M sim.Canonical](c *Config, b *Bed[M], k kind) []string {
	var list []string
	for _, h := range b.hosts {
		if !slices.Contains(c.Immune, h.name) && (!k.Usage.Has("x=") || h.lanes) {
			list = append(list, h.name)
		}
	}
	return list
}

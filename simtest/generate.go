package simtest

import (
	"fmt"
	"slices"

	"gyre/harness"
	"gyre/sim"
)

// generatePlan returns the random plan for a seed. It first picks the kinds of faults and operations that this
// plan may use (swarm testing: omitting some exposes different bugs), and then generates the directives, each from
// its own random stream.
func generatePlan[M sim.Canonical](c *Config, b *Bed[M], seed sim.Seed) *Plan {
	p := &Plan{Seed: seed}
	s := seed.Stream("plan")
	// Unless the test sets the jitter itself, half of the plans get one or four times the latency.
	if c.Link.Jitter == 0 && s.Chance(1, 2) {
		p.Jitter = c.Link.Latency * sim.Duration(1+3*s.Below(2))
	}
	p.Shuffle = s.Chance(1, 2)
	faults, ops := pickFeatures(c, b, &s)
	if len(faults)+len(ops) == 0 {
		return p
	}
	n := 1 + int(s.Below(uint64(c.Directives)))
	for i := range n {
		s := seed.Stream(fmt.Sprintf("plan/%d", i))
		d := harness.Directive{At: sim.Time(harness.RoundDown(s.Between(0, c.Span)))}
		// If both kinds are available, operations and faults are equally likely.
		if isOp := len(faults) == 0 || len(ops) > 0 && s.Chance(1, 2); isOp {
			o := ops[s.Below(uint64(len(ops)))]
			// An operation gets a random argument below its bound.
			d.Verb, d.Count = o.name, int(s.Below(uint64(o.below)))
		} else {
			k := faults[s.Below(uint64(len(faults)))]
			harness.DrawFault(&s, &d, k.Usage, b.hostNames(), faultTargets(c, b, k), c.Longest)
		}
		p.Steps = append(p.Steps, d)
	}
	p.sort()
	return p
}

// pickFeatures chooses a random subset of the enabled faults that have a possible target, and of the operations.
func pickFeatures[M sim.Canonical](c *Config, b *Bed[M], s *sim.Stream) (faults []faultKind, ops []op) {
	for _, k := range faultKinds() {
		// A link fault needs two hosts, and a host fault needs a host that it may hit.
		possible := len(b.hosts) > 1
		if !k.Usage.Links() {
			possible = len(faultTargets(c, b, k)) > 0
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

// faultTargets returns the hosts that a fault of kind k may hit. Immune hosts are excluded, and overload needs a
// host with lanes.
func faultTargets[M sim.Canonical](c *Config, b *Bed[M], k faultKind) []string {
	var list []string
	for _, h := range b.hosts {
		if !slices.Contains(c.Immune, h.name) && (!k.Usage.Has("x=") || h.lanes) {
			list = append(list, h.name)
		}
	}
	return list
}

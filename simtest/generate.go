package simtest

import (
	"fmt"
	"slices"

	"gyre/internal/harness"
	"gyre/sim"
)

// generatePlan returns the random plan for a seed. It first picks the kinds of faults and operations that this
// plan may use (swarm testing: omitting some exposes different bugs), and then generates the directives, each from
// its own random stream.
func generatePlan[M sim.Canonical](c *Config, b *Bed[M], seed sim.Seed) *Plan {
	p := &Plan{Seed: seed}
	rng := seed.Stream("plan")
	// Unless the test sets the jitter itself, half of the plans get one or four times the latency.
	if c.Link.Jitter == 0 && rng.Chance(1, 2) {
		p.Jitter = c.Link.Latency * sim.Duration(1+3*rng.Below(2))
	}
	p.Shuffle = rng.Chance(1, 2)
	faults, ops := pickFeatures(c, b, &rng)
	if len(faults)+len(ops) == 0 {
		return p
	}
	n := 1 + int(rng.Below(uint64(c.Directives)))
	for i := range n {
		rng := seed.Stream(fmt.Sprintf("plan/%d", i))
		d := harness.Directive{At: sim.Time(harness.RoundDown(rng.Between(0, c.Span)))}
		// If both kinds are available, operations and faults are equally likely.
		if isOp := len(faults) == 0 || len(ops) > 0 && rng.Chance(1, 2); isOp {
			operation := ops[rng.Below(uint64(len(ops)))]
			// An operation gets a random argument below its bound.
			d.Verb, d.Count = operation.name, int(rng.Below(uint64(operation.below)))
		} else {
			kind := faults[rng.Below(uint64(len(faults)))]
			harness.DrawFault(&rng, &d, kind.Usage, b.hostNames(), faultTargets(c, b, kind), c.Longest)
		}
		p.Steps = append(p.Steps, d)
	}
	p.sort()
	return p
}

// pickFeatures chooses a random subset of the enabled faults that have a possible target, and of the operations.
func pickFeatures[M sim.Canonical](c *Config, b *Bed[M], rng *sim.Stream) (faults []faultKind, ops []op) {
	for _, kind := range faultKinds() {
		// A link fault needs two hosts, and a host fault needs a host that it may hit.
		possible := len(b.hosts) > 1
		if !kind.Usage.Links() {
			possible = len(faultTargets(c, b, kind)) > 0
		}
		if possible && slices.Contains(c.Faults, kind.Usage.Verb()) && rng.Chance(1, 2) {
			faults = append(faults, kind)
		}
	}
	for _, o := range b.ops {
		if rng.Chance(3, 4) {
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

// replaceWastedFaults replaces each fault of p that has nothing to act on by one that has, or else removes it. u is the
// usage of a run of p itself, so a connection that is dialed only after another fault or an operation counts.
func replaceWastedFaults[M sim.Canonical](c *Config, b *Bed[M], p *Plan, u *usage) {
	kinds := filter(faultKinds(), func(k faultKind) bool {
		if !slices.Contains(c.Faults, k.Usage.Verb()) {
			return false
		}
		if k.Usage.Links() {
			return len(u.pairs(k.Usage.Verb())) > 0
		}
		return len(faultTargets(c, b, k)) > 0
	})
	// Prefer the kinds that the plan has already, so that it still omits the others.
	inPlan := filter(kinds, func(k faultKind) bool {
		return slices.ContainsFunc(p.Steps, func(d directive) bool { return d.Verb == k.Usage.Verb() })
	})
	if len(inPlan) > 0 {
		kinds = inPlan
	}
	rng := p.Seed.Stream("plan/replace")
	for i := range p.Steps {
		if d := &p.Steps[i]; u.isWasted(*d) && len(kinds) > 0 {
			kind := pick(&rng, kinds)
			*d = directive{At: d.At}
			harness.DrawFault(&rng, d, kind.Usage, u.hosts, faultTargets(c, b, kind), c.Longest)
			if u.isWasted(*d) {
				used := pick(&rng, u.pairs(d.Verb))
				d.Pairs[0].From, d.Pairs[0].To = used.From, used.To
			}
		}
	}
	p.Steps = slices.DeleteFunc(p.Steps, u.isWasted)
}

func pick[T any](rng *sim.Stream, list []T) T { return list[rng.Below(uint64(len(list)))] }

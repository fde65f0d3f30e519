package generate

import (
	"slices"

	"gyre/scenarios/plan"
	"gyre/sim"
)

// Mutate returns a valid scenario that differs from p in one to four ways: it drops, repeats, moves or changes
// directives, or copies some from the other scenario. Half of the time it has a new seed. Some directives may have no
// effect when they are run. The result is called newName.
func Mutate(p, other *plan.Plan, seed sim.Seed, newName string) *plan.Plan {
	rng := seed.Stream("mutate")
	const attempts = 20
	for range attempts {
		// Mutations can make a scenario invalid. If all attempts do, only the seed changes.
		mutant := p.Clone()
		mutant.Name = newName
		mutant.Expect = nil
		mutant.Story = []string{newName + ": from " + p.Name + " by seed " + seed.String() + "."}
		if rng.Chance(1, 2) {
			mutant.Seed = seed
		}
		for range 1 + rng.Below(4) {
			mutateOnce(mutant, other, &rng)
		}
		mutant.Sort()
		// Keep the fault-free end of the run after the last directive, and long enough for every release.
		if mutant.SettleAt > 0 {
			mutant.SettleAt = max(mutant.SettleAt, mutant.SettleStart())
		}
		mutant.Settle = max(settleDuration(mutant, anyRelease), 1)
		if parsed, err := plan.Parse(newName, mutant.String()); err == nil {
			return parsed
		}
	}
	mutant := p.Clone()
	mutant.Seed, mutant.Expect = seed, nil
	return mutant
}

// mutateOnce makes one random change to the timeline: it copies directives from other, or deletes, repeats, moves,
// rescales or retargets one of p's own.
func mutateOnce(p *plan.Plan, other *plan.Plan, rng *sim.Stream) {
	n := uint64(len(p.Steps))
	const maxStepsToGrow = 40
	if splice := n == 0 || n < maxStepsToGrow && rng.Chance(1, 4); splice {
		spliceFrom(p, other, rng)
		return
	}
	i := int(rng.Below(n))
	d := &p.Steps[i]
	const drop, repeatLater, nudge, moveNextToOther, changeNumbers, changeNodes, mutations = 0, 1, 2, 3, 4, 5, 6
	switch rng.Below(mutations) {
	case drop:
		p.Steps = slices.Delete(p.Steps, i, i+1)
	case repeatLater:
		again := *d
		again.At = again.At.Add(rng.Between(0, 30*sim.Second))
		if d.Until > 0 {
			again.Until += again.At - d.At
		}
		p.Steps = append(p.Steps, again)
	case nudge:
		shift(d, rng.Between(-5*sim.Second, 5*sim.Second))
	case moveNextToOther:
		to := &p.Steps[rng.Below(n)]
		shift(d, to.At.Sub(d.At)+rng.Between(0, 200*sim.Millisecond))
	case changeNumbers:
		mutateNumbers(d, rng)
	case changeNodes:
		retarget(p, d, rng)
	}
}

// shift moves a directive in time.
func shift(d *plan.Directive, by sim.Duration) {
	at := max(0, d.At.Add(by))
	if d.Until > 0 {
		d.Until += at - d.At
	}
	d.At = at
}

// mutateNumbers randomly changes a directive's period, duration or count. One that has none of these is delayed by
// up to a second.
func mutateNumbers(d *plan.Directive, rng *sim.Stream) {
	// scale multiplies a duration by a random factor from 1/4 to 2.
	scale := func(x sim.Duration) sim.Duration { return x * sim.Duration(1+rng.Below(8)) / 4 }
	switch usage := plan.Form(d.Verb).Usage; {
	// The directive repeats, and Span is its period.
	case d.Until > 0:
		d.Span = max(100*sim.Millisecond, scale(d.Span))
		const maxRepetitions = 60
		d.Until = min(d.Until, d.At.Add(maxRepetitions*d.Span))
	case d.Span != 0:
		d.Span = min(scale(d.Span), 60*sim.Second)
	case usage.Has("after="): // Count says how many effects, such as sends, a process has before it crashes.
		d.Count = int(rng.Below(10))
	case usage.Has("terminators="):
		d.Count = int(rng.Below(4))
	default:
		d.At = d.At.Add(rng.Between(0, sim.Second))
	}
}

// retarget replaces one node of a directive, and both ends of one of its links, by random nodes of the same kind.
func retarget(p *plan.Plan, d *plan.Directive, rng *sim.Stream) {
	randomOfSameKind := func(name string) string {
		switch {
		case plan.IsRouter(name):
			return routerName(int(rng.Below(uint64(p.Routers))))
		case isControllerName(name):
			return controllerName(int(rng.Below(uint64(p.Controllers))))
		}
		return name
	}
	if n := len(d.Nodes); n > 0 {
		i := rng.Below(uint64(n))
		d.Nodes[i] = randomOfSameKind(d.Nodes[i])
	}
	if n := len(d.Pairs); n > 0 {
		i := rng.Below(uint64(n))
		d.Pairs[i].From, d.Pairs[i].To = randomOfSameKind(d.Pairs[i].From), randomOfSameKind(d.Pairs[i].To)
	}
}

func isControllerName(name string) bool { return plan.Serial(name, "ctl") > 0 }

// spliceFrom is the crossover mutation: it copies up to four consecutive directives from another scenario into p,
// shifted by up to 20 seconds. Nodes that p lacks are replaced by random ones of p. So is a directive's service, unless
// the directive may introduce a new one.
func spliceFrom(p *plan.Plan, other *plan.Plan, rng *sim.Stream) {
	if other == nil || len(other.Steps) == 0 {
		return
	}
	services := []string{}
	for i := range p.Services {
		services = append(services, p.Services[i].Names()...)
	}
	for i := range p.SDKs {
		services = append(services, p.SDKs[i].Service)
	}
	from := int(rng.Below(uint64(len(other.Steps))))
	offset := rng.Between(-20*sim.Second, 20*sim.Second)
	to := min(len(other.Steps), from+1+int(rng.Below(4)))
	for _, d := range other.Steps[from:to] {
		d.Nodes, d.Pairs = slices.Clone(d.Nodes), slices.Clone(d.Pairs)
		for i := range d.Nodes {
			d.Nodes[i] = fitNode(p, d.Nodes[i], rng)
		}
		for i := range d.Pairs {
			d.Pairs[i].From, d.Pairs[i].To = fitNode(p, d.Pairs[i].From, rng), fitNode(p, d.Pairs[i].To, rng)
		}
		if d.Service != "" && !plan.Form(d.Verb).Declares {
			if len(services) == 0 {
				continue // it concerns a service, and there is none
			}
			d.Service = services[rng.Below(uint64(len(services)))]
		}
		shift(&d, offset)
		p.Steps = append(p.Steps, d)
	}
}

// fitNode returns name if p has such a node or group, and otherwise a random router or controller of p.
func fitNode(p *plan.Plan, name string, s *sim.Stream) string {
	switch {
	case p.Node(name) > 0 || plan.IsGroup(name):
		return name
	case plan.IsRouter(name):
		return routerName(int(s.Below(uint64(p.Routers))))
	}
	return controllerName(int(s.Below(uint64(p.Controllers))))
}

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
	s := seed.Stream("mutate")
	const attempts = 20
	for range attempts {
		// Mutations can make a scenario invalid. If all attempts do, only the seed changes.
		q := p.Clone()
		q.Name = newName
		q.Expect = nil
		q.Story = []string{newName + ": from " + p.Name + " by seed " + seed.String() + "."}
		if s.Chance(1, 2) {
			q.Seed = seed
		}
		for range 1 + s.Below(4) {
			mutateOnce(q, other, &s)
		}
		q.Sort()
		// Keep the fault-free end of the run after the last directive, and long enough for every release.
		if q.SettleAt > 0 {
			q.SettleAt = max(q.SettleAt, settleStart(q))
		}
		q.Settle = max(settleDuration(q, anyRelease), 1)
		if r, err := plan.Parse(newName, q.String()); err == nil {
			return r
		}
	}
	q := p.Clone()
	q.Seed, q.Expect = seed, nil
	return q
}

// mutateOnce makes one random change to the timeline: it copies directives from other, or deletes, repeats, moves,
// rescales or retargets one of p's own.
func mutateOnce(p *plan.Plan, other *plan.Plan, s *sim.Stream) {
	n := uint64(len(p.Steps))
	const maxStepsToGrow = 40
	if splice := n == 0 || n < maxStepsToGrow && s.Chance(1, 4); splice {
		spliceFrom(p, other, s)
		return
	}
	i := int(s.Below(n))
	d := &p.Steps[i]
	const drop, repeatLater, nudge, moveNextToOther, changeNumbers, changeNodes, mutations = 0, 1, 2, 3, 4, 5, 6
	switch s.Below(mutations) {
	case drop:
		p.Steps = slices.Delete(p.Steps, i, i+1)
	case repeatLater:
		again := *d
		again.At = again.At.Add(s.Between(0, 30*sim.Second))
		if d.Until > 0 {
			again.Until += again.At - d.At
		}
		p.Steps = append(p.Steps, again)
	case nudge:
		shift(p, d, s.Between(-5*sim.Second, 5*sim.Second))
	case moveNextToOther:
		to := &p.Steps[s.Below(n)]
		shift(p, d, to.At.Sub(d.At)+s.Between(0, 200*sim.Millisecond))
	case changeNumbers:
		mutateNumbers(d, s)
	case changeNodes:
		retarget(p, d, s)
	}
}

// shift moves a directive in time.
func shift(p *plan.Plan, d *plan.Directive, by sim.Duration) {
	at := max(0, d.At.Add(by))
	if d.Until > 0 {
		d.Until += at - d.At
	}
	d.At = at
}

// mutateNumbers randomly changes a directive's period, duration or count. One that has none of these is delayed by
// up to a second.
func mutateNumbers(d *plan.Directive, s *sim.Stream) {
	scale := func(x sim.Duration) sim.Duration { return x * sim.Duration(1+s.Below(8)) / 4 }
	switch usage := plan.Form(d.Verb).Usage; {
	// The directive repeats, and Span is its period.
	case d.Until > 0:
		d.Span = max(100*sim.Millisecond, scale(d.Span))
		d.Until = min(d.Until, d.At.Add(60*d.Span))
	case d.Span != 0:
		d.Span = min(scale(d.Span), 60*sim.Second)
	case usage.Has("after="):
		d.Count = int(s.Below(10))
	case usage.Has("terminators="):
		d.Count = int(s.Below(4))
	default:
		d.At = d.At.Add(s.Between(0, sim.Second))
	}
}

// retarget replaces one node of a directive, and both ends of one of its links, by random nodes of the same kind.
func retarget(p *plan.Plan, d *plan.Directive, s *sim.Stream) {
	swap := func(name string) string {
		switch {
		case plan.IsRouter(name):
			return routerName(int(s.Below(uint64(p.Routers))))
		case isControllerName(name):
			return controllerName(int(s.Below(uint64(p.Controllers))))
		}
		return name
	}
	if n := len(d.Nodes); n > 0 {
		i := s.Below(uint64(n))
		d.Nodes[i] = swap(d.Nodes[i])
	}
	if n := len(d.Pairs); n > 0 {
		i := s.Below(uint64(n))
		d.Pairs[i].From, d.Pairs[i].To = swap(d.Pairs[i].From), swap(d.Pairs[i].To)
	}
}

func isControllerName(name string) bool { return plan.Serial(name, "ctl") > 0 }

// spliceFrom is the crossover mutation: it copies up to four consecutive directives from another scenario into p,
// shifted by up to 20 seconds. Nodes that p lacks are replaced by random ones of p. So is a directive's service, unless
// the directive may introduce a new one.
func spliceFrom(p *plan.Plan, other *plan.Plan, s *sim.Stream) {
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
	from := int(s.Below(uint64(len(other.Steps))))
	offset := s.Between(-20*sim.Second, 20*sim.Second)
	for _, d := range other.Steps[from:min(len(other.Steps), from+1+int(s.Below(4)))] {
		d.Nodes, d.Pairs = slices.Clone(d.Nodes), slices.Clone(d.Pairs)
		for i := range d.Nodes {
			d.Nodes[i] = fitNode(p, d.Nodes[i], s)
		}
		for i := range d.Pairs {
			d.Pairs[i].From, d.Pairs[i].To = fitNode(p, d.Pairs[i].From, s), fitNode(p, d.Pairs[i].To, s)
		}
		if d.Service != "" && !plan.Form(d.Verb).Declares {
			if len(services) == 0 {
				continue // it concerns a service, and there is none
			}
			d.Service = services[s.Below(uint64(len(services)))]
		}
		shift(p, &d, offset)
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

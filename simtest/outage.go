package simtest

import (
	"slices"

	"gyre/internal/harness"
	"gyre/sim"
)

// The first plan of a seed scatters small faults, which a replicated system masks. Its second plan is a series of
// outages, like those of Jepsen's nemesis: each takes whole hosts away for long enough that the others take over. They
// overlap little, so that the system makes progress in between.

// An outageGenerator generates the second plan of a seed.
type outageGenerator struct {
	config  *Config
	usage   *usage
	rng     *sim.Stream
	victims []string   // the hosts that are not immune
	scopes  [][]string // the sets of hosts that a partition may divide
}

// generateOutages returns the second plan of a seed, given its first one and what the run of that has used. It returns
// nil if the configuration allows no outage.
func generateOutages(c *Config, first *Plan, u *usage, ops []op) *Plan {
	rng := first.Seed.Stream("plan/outages")
	g := &outageGenerator{config: c, usage: u, rng: &rng}
	g.victims = filter(u.hosts, func(host string) bool { return !slices.Contains(c.Immune, host) })
	// Hosts outside the scope reach both sides, as clients often do. Servers tend to have disks and not to be immune.
	for _, hosts := range [][]string{u.hosts, g.victims, u.among(u.hosts, u.disks)} {
		if scope := filter(hosts, func(host string) bool { return u.communicates(host, hosts) }); len(scope) > 0 {
			g.scopes = append(g.scopes, scope)
		}
	}
	kinds := g.pickKinds()
	if len(kinds) == 0 {
		return nil
	}
	p := &Plan{Seed: first.Seed, Jitter: first.Jitter, Shuffle: first.Shuffle}
	rounds := 1 + rng.Below(uint64(max(1, c.Directives/2)))
	period := c.Span / sim.Duration(rounds)
	for i := range sim.Duration(rounds) {
		d := pick(&rng, kinds)()
		d.At = sim.Time(harness.RoundDown(i*period + rng.Between(0, period/2)))
		longest := min(period, c.Longest)
		d.For = max(harness.RoundDown(rng.Between(longest/3, longest)), sim.Millisecond)
		p.Steps = append(p.Steps, d)
		if also, ok := g.companion(d); ok && len(p.Steps) < c.Directives {
			p.Steps = append(p.Steps, also)
		}
	}
	// The remaining directives are operations, during the outages and around them.
	for outages := p.Steps; len(ops) > 0 && len(p.Steps) < c.Directives; {
		d, o := pick(&rng, outages), pick(&rng, ops)
		at := rng.Between(max(0, d.At.Sub(0)-d.For/4), min(c.Span, d.At.Sub(0)+d.For*5/4))
		n := int(rng.Below(uint64(o.below)))
		p.Steps = append(p.Steps, directive{At: sim.Time(harness.RoundDown(at)), Verb: o.name, Count: n})
	}
	p.sort()
	return p
}

// companion sometimes returns a second fault for the time of the outage d.
func (g *outageGenerator) companion(d directive) (also directive, ok bool) {
	switch {
	// A host that resumes behind a partition has missed the time, and does not learn what has happened in it.
	case len(d.Groups) > 0 && g.allows("pause") && slices.Contains(g.victims, d.Groups[0][0]) && g.rng.Chance(1, 4):
		length := max(harness.RoundDown(d.For*3/4), sim.Millisecond)
		return directive{At: d.At, Verb: "pause", Nodes: []string{d.Groups[0][0]}, For: length}, true
	// Some writes, such as votes, happen only during an outage.
	case g.canCrashAtWrite() && g.rng.Chance(1, 4):
		also = g.crashAtWrite()
		also.At, also.For = d.At, d.For
		return also, true
	}
	return also, false
}

func (g *outageGenerator) allows(verb string) bool { return slices.Contains(g.config.Faults, verb) }

func (g *outageGenerator) canCrashAtWrite() bool {
	return g.allows("crash") && len(g.usage.among(g.victims, g.usage.disks)) > 0
}

// pickKinds returns the generators of a random subset of the possible outages. It is empty only if none is possible.
func (g *outageGenerator) pickKinds() (kinds []func() directive) {
	if g.allows("cut") && len(g.scopes) > 0 {
		kinds = append(kinds, g.isolate, g.split)
	}
	if g.allows("crash") && len(g.victims) > 0 {
		kinds = append(kinds, func() directive { return directive{Verb: "crash", Nodes: g.someOf(g.victims)} })
	}
	if g.allows("pause") && len(g.victims) > 0 {
		kinds = append(kinds, func() directive { return directive{Verb: "pause", Nodes: g.sample(g.victims, 1)} })
	}
	if g.canCrashAtWrite() {
		kinds = append(kinds, g.crashAtWrite)
	}
	if some := filter(kinds, func(func() directive) bool { return g.rng.Chance(1, 2) }); len(some) > 0 {
		return some
	}
	return kinds
}

// isolate cuts one host off, sometimes in one direction only.
func (g *outageGenerator) isolate() directive {
	scope := pick(g.rng, g.scopes)
	host := pick(g.rng, scope)
	if g.rng.Chance(1, 4) {
		inbound := g.rng.Chance(1, 2)
		pairs := filter(g.usage.pairs("cut"), func(p harness.Pair) bool {
			if inbound {
				return p.To == host && slices.Contains(scope, p.From)
			}
			return p.From == host && slices.Contains(scope, p.To)
		})
		if len(pairs) > 0 {
			return directive{Verb: "cut", Pairs: pairs}
		}
	}
	return directive{Verb: "cut", Groups: [][]string{{host}, except(scope, []string{host})}}
}

// split divides the hosts into halves. Sometimes one host bridges them, or is a third group.
func (g *outageGenerator) split() directive {
	scope := pick(g.rng, g.scopes)
	half := g.sample(scope, len(scope)/2)
	groups := [][]string{half, except(scope, half)}
	if len(scope) > 2 && g.rng.Chance(1, 3) {
		third := g.sample(groups[1], 1)
		groups[1] = except(groups[1], third)
		if g.rng.Chance(1, 2) {
			groups = append(groups, third)
		}
	}
	if !slices.ContainsFunc(half, func(host string) bool { return g.usage.communicates(host, groups[1]) }) {
		return g.isolate()
	}
	return directive{Verb: "cut", Groups: groups}
}

// crashAtWrite crashes hosts just before they write to their disks.
func (g *outageGenerator) crashAtWrite() directive {
	d, hosts := directive{Verb: "crash", Word: beforeSave}, g.usage.among(g.victims, g.usage.disks)
	// Another replica may have the role that writes late in this run, so all hosts with disks remain candidates.
	if len(g.usage.among(hosts, g.usage.lateWrites)) > 0 && g.rng.Chance(3, 4) {
		d.Word = afterSend
	}
	if g.rng.Chance(1, 2) {
		d.Count = int(g.rng.Below(4))
	}
	d.Nodes = g.someOf(hosts)
	return d
}

// someOf returns one of the hosts half of the time, and otherwise any number of them but zero.
func (g *outageGenerator) someOf(hosts []string) []string {
	if g.rng.Chance(1, 2) {
		return g.sample(hosts, 1)
	}
	return g.sample(hosts, 1+int(g.rng.Below(uint64(len(hosts)))))
}

// sample returns n random hosts, in their original order.
func (g *outageGenerator) sample(hosts []string, n int) (chosen []string) {
	for i, host := range hosts {
		if g.rng.Chance(uint64(n-len(chosen)), uint64(len(hosts)-i)) {
			chosen = append(chosen, host)
		}
	}
	return chosen
}

func except(hosts, omitted []string) []string {
	return filter(hosts, func(host string) bool { return !slices.Contains(omitted, host) })
}

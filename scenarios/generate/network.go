package generate

import (
	"slices"

	"gyre/scenarios/plan"
	"gyre/sim"
)

// networkEpisodes returns the episodes that inject network faults.
func networkEpisodes() []episode {
	return []episode{
		{"cut", 2, cutEpisode},
		{"partition", 2, partitionEpisode},
		{"slow", 2, slowEpisode},
		{"stall", 2, stallEpisode},
		{"half-open", 2, func(g *generator) *draft { return g.breakEpisode("half-open") }},
		{"break", 3, func(g *generator) *draft { return g.breakEpisode("break") }},
		{"flap", 1, flapEpisode},
	}
}

// heal heals the links, either by name or with a plain heal.
func (d *draft) heal(g *generator, at sim.Time, pairs []plan.Pair) {
	d.add(at, "heal", func(s *plan.Directive) {
		if !g.chance(1, 4) {
			s.Pairs = slices.Clone(pairs)
		}
	})
}

// leaderMayChangeIfPeers notes that the leader may change if the fault is between controllers.
func (d *draft) leaderMayChangeIfPeers(g *generator, a, b sim.NodeID, from, to sim.Time) {
	if g.isController(a) && g.isController(b) {
		d.leaderMayChange(from, to)
	}
}

// cutEpisode partitions one link, in one direction or both, and heals it later.
func cutEpisode(g *generator) *draft {
	a, b := g.pickLink()
	length := g.pickMillis(500, 3000, 10_000, 45_000, 120_000)
	at := g.pickTime(length)
	pairs := []plan.Pair{{From: g.name(a), To: g.name(b), Both: g.chance(1, 2)}}
	d := &draft{}
	d.add(at, "cut", func(s *plan.Directive) { s.Pairs = pairs })
	d.heal(g, at.Add(length), pairs)
	d.leaderMayChangeIfPeers(g, a, b, at, at.Add(length))
	return d
}

// partitionEpisode returns directives that split the network into two sides and heal it later. It returns nil if a side
// would be empty.
func partitionEpisode(g *generator) *draft {
	minority, majority, isolated := g.pickPartition()
	if len(minority) == 0 || len(majority) == 0 {
		return nil
	}
	length := g.pickMillis(2000, 10_000, 45_000, 120_000)
	cutAt := g.pickTime(length)
	healAt := cutAt.Add(length)
	d := &draft{}
	d.add(cutAt, "cut", func(s *plan.Directive) { s.Groups = [][]string{minority, majority} })
	d.add(healAt, "heal", func(s *plan.Directive) {
		if g.chance(1, 2) { // otherwise every link is healed
			s.Groups = [][]string{slices.Clone(minority), slices.Clone(majority)}
		}
	})
	// An isolated controller may have been the leader. Tell the other episodes not to count on a leader meanwhile.
	if len(isolated) > 0 {
		d.leaderMayChange(cutAt, cutAt)
		d.leaderMayChange(healAt, healAt)
		d.maybeLeaderless = append(d.maybeLeaderless, span{wholeCluster, cutAt, healAt.Add(electionMax)})
		for _, id := range isolated {
			d.controllersAway = append(d.controllersAway, span{id, cutAt, healAt})
		}
	}
	return d
}

// pickPartition returns the names of the nodes on the two sides of a random partition. The first side has a minority of
// the voting controllers, whose ids are in isolated. Some routers are on neither side, and so reach both.
func (g *generator) pickPartition() (minority, majority []string, isolated []sim.NodeID) {
	p := g.plan
	numIsolated := int(g.rng.Below(uint64(max(1, (p.Voters+1)/2))))
	for i := range p.Controllers {
		if i < numIsolated {
			minority = append(minority, controllerName(i))
			isolated = append(isolated, sim.NodeID(i+1))
		} else {
			majority = append(majority, controllerName(i))
		}
	}
	const maxRouters = 12 // Any further routers are on neither side, like a third of these.
	for i := range min(p.Routers, maxRouters) {
		switch g.rng.Below(3) {
		case 0:
			minority = append(minority, routerName(i))
		case 1:
			majority = append(majority, routerName(i))
		}
	}
	return minority, majority, isolated
}

// slowEpisode returns directives that add latency to one link for a while: up to a second between controllers, and up
// to six seconds otherwise.
func slowEpisode(g *generator) *draft {
	a, b := g.pickLink()
	delay := g.pickMillis(20, 100, 500, 1000)
	if !g.isController(a) || !g.isController(b) {
		delay = g.pickMillis(20, 100, 500, 2000, 6000)
	}
	length := g.pickMillis(5000, 30_000, 120_000)
	at := g.pickTime(length)
	pairs := []plan.Pair{{From: g.name(a), To: g.name(b), Both: g.chance(1, 2)}}
	d := &draft{}
	d.add(at, "slow", func(s *plan.Directive) { s.Pairs, s.Span = pairs, delay })
	// End the delay with a "slow" of 0s, or with a "heal".
	if g.chance(1, 2) {
		d.add(at.Add(length), "slow", func(s *plan.Directive) { s.Pairs = slices.Clone(pairs) })
	} else {
		d.heal(g, at.Add(length), pairs)
	}
	// A fault between two controllers may change the leader; record that for other episodes.
	d.leaderMayChangeIfPeers(g, a, b, at, at.Add(length))
	return d
}

// stallEpisode silently stalls the connections of one link for a while.
func stallEpisode(g *generator) *draft {
	a, b := g.pickLink()
	length := g.pickMillis(1000, 8000, 20_000, 60_000)
	at := g.pickTime(length)
	pairs := []plan.Pair{{From: g.name(a), To: g.name(b), Both: g.chance(1, 2)}}
	d := &draft{}
	d.add(at, "stall", func(s *plan.Directive) { s.Pairs = pairs })
	d.add(at.Add(length), "unstall", func(s *plan.Directive) { s.Pairs = slices.Clone(pairs) })
	d.leaderMayChangeIfPeers(g, a, b, at, at.Add(length))
	return d
}

// breakEpisode returns a directive that breaks the connections of one link, or those of all routers with one
// controller. verb is "break" (both ends notice) or "half-open" (only one does).
func (g *generator) breakEpisode(verb string) *draft {
	a, b := g.pickLink()
	at := g.pickTime(0)
	pair := plan.Pair{From: g.name(a), To: g.name(b), Both: verb == "break"}
	allRouters := g.chance(1, 4)
	if allRouters {
		pair = plan.Pair{From: plan.GroupRouters, To: controllerName(int(g.pickController()) - 1), Both: pair.Both}
	}
	d := &draft{}
	d.add(at, verb, func(s *plan.Directive) { s.Pairs = []plan.Pair{pair} })
	// A fault between two controllers may change the leader; record that for other episodes.
	if !allRouters {
		d.leaderMayChangeIfPeers(g, a, b, at, at)
	}
	return d
}

// flapEpisode returns directives that break the connection between a router and a controller two to seven times at a
// fixed interval.
func flapEpisode(g *generator) *draft {
	router, ctl := g.pickRouter(), g.pickController()
	gap := g.pickMillis(500, 2000, 6000, 15_000)
	count := 2 + int(g.rng.Below(6))
	at := g.pickTime(sim.Duration(count) * gap)
	d := &draft{}
	for i := range count {
		d.add(at.Add(sim.Duration(i)*gap), "break", func(s *plan.Directive) {
			s.Pairs = []plan.Pair{{From: g.name(router), To: g.name(ctl), Both: true}}
		})
	}
	return d
}

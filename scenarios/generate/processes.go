package generate

import (
	"slices"

	"gyre/internal/harness"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// episode is a kind of short sequence of directives that belong together, such as a crash and a restart.
type episode struct {
	name   string
	weight int // weight is how often the episode can occur in one scenario.
	// generate returns a random instance, or nil if the episode does not apply to this cluster.
	generate func(g *generator) *draft
}

// allEpisodes returns every kind of episode.
func allEpisodes() []episode {
	return slices.Concat(processEpisodes(), networkEpisodes(), operatorEpisodes(), recipes())
}

// chooseEpisodes returns the episodes (groups of related directives, such as a crash and its restart) to add to this
// scenario, at most Config.Cards of them. It enables only a random subset of the kinds, because scenarios that omit
// features find more bugs (swarm testing). It then draws from a shuffled deck in which each enabled kind has as many
// copies as its weight.
func (g *generator) chooseEpisodes() []episode {
	deck := g.buildEpisodeDeck()
	for i := range deck { // Fisher-Yates shuffle
		k := i + int(g.rng.Below(uint64(len(deck)-i)))
		deck[i], deck[k] = deck[k], deck[i]
	}
	count := 1 + int(g.swarm.Below(uint64(g.config.Cards)))
	return deck[:min(len(deck), count)]
}

// buildEpisodeDeck enables a random subset of the kinds of episodes, and returns as many copies of each as its weight.
func (g *generator) buildEpisodeDeck() (deck []episode) {
	oneIn := 2 + g.swarm.Below(4) // each kind is enabled with a probability of 1/2 to 1/5
	kinds := allEpisodes()
	if g.config.FaultFree {
		kinds = operatorEpisodes()
	}
	for _, kind := range kinds {
		copies := kind.weight
		// Toggling, in which the operator repeatedly removes and restores a service, is always enabled and weighs more.
		if kind.name == "toggle" {
			copies += 2
		} else if enabled := g.swarm.Chance(1, oneIn); !enabled {
			continue
		}
		for range copies {
			deck = append(deck, kind)
		}
	}
	return deck
}

// addEpisode adds a random instance of an episode (a group of related directives) to the scenario. It tries up to six
// times to find one that does not conflict with the earlier episodes and has no directive of Config.Without, and
// otherwise skips the episode.
func (g *generator) addEpisode(kind episode) {
	const attempts = 6
	for range attempts {
		d := kind.generate(g)
		if d == nil {
			return
		}
		if slices.ContainsFunc(d.steps, func(s plan.Directive) bool { return slices.Contains(g.config.Without, s.Verb) }) {
			continue
		}
		if g.commit(d) {
			g.episodeNames = append(g.episodeNames, kind.name)
			return
		}
	}
}

// markDown records that the nodes are down between from and to, and that the leader is uncertain if one is a
// controller.
func (d *draft) markDown(g *generator, ids []sim.NodeID, from, to sim.Time) {
	for _, id := range ids {
		d.disturbed = append(d.disturbed, span{id, from, to.Add(2 * sim.Second)})
		if g.isController(id) {
			d.controllersAway = append(d.controllersAway, span{id, from, to})
			d.maybeLeaderless = append(d.maybeLeaderless, span{wholeCluster, from, to.Add(electionMax)})
		}
	}
}

// leaderMayChange notes that the leader may change.
func (d *draft) leaderMayChange(from, to sim.Time) {
	d.maybeLeaderless = append(d.maybeLeaderless, span{wholeCluster, from, to.Add(electionMax)})
	d.noWrites = append(d.noWrites, span{wholeCluster, from, to.Add(electionMax)})
}

func (d *draft) add(at sim.Time, verb string, fill func(s *plan.Directive)) {
	s := plan.Directive{At: at, Verb: verb}
	fill(&s)
	d.steps = append(d.steps, s)
}

func (d *draft) addForNodes(at sim.Time, verb string, names ...string) {
	d.add(at, verb, func(s *plan.Directive) { s.Nodes = names })
}

// processEpisodes returns the kinds of episodes (groups of related directives) that inject faults into processes or
// change the raft cluster. Each has a name, a weight for the random choice, and a generator.
func processEpisodes() []episode {
	return []episode{
		{"crash", 2, func(g *generator) *draft { return g.crashEpisode(0) }},
		{"crash-within", 2, func(g *generator) *draft { return g.crashEpisode(1 + int(g.rng.Below(12))) }},
		{"crash-leader", 2, crashLeaderEpisode},
		{"restart", 3, restartEpisode},
		{"pause", 2, pauseEpisode},
		{"wipe", 1, wipeEpisode},
		{"skew", 1, skewEpisode},
		{"overload", 1, overloadEpisode},
		{"lag", 2, lagEpisode},
		{"read-only", 1, readOnlyEpisode},
		{"transfer", 1, transferEpisode},
		{"elect", 1, electEpisode},
		{"member", 3, membershipEpisode},
		{"snapshot", 1, snapshotEpisode},
	}
}

// crashEpisode returns directives that kill some processes and start them again later. If afterEffects is not 0,
// each is killed in the middle of a step, after that many of the step's effects.
func (g *generator) crashEpisode(afterEffects int) *draft {
	ids := g.pickNodes()
	downtime := g.pickMillis(50, 1000, 5000, 20_000, 60_000, 180_000)
	at := g.pickTime(downtime)
	d := &draft{}
	d.add(at, "crash", func(s *plan.Directive) { s.Nodes, s.Count = g.names(ids), afterEffects })
	if afterEffects > 0 {
		downtime = max(downtime, 15*sim.Second) // the next step may be a heartbeat away
	}
	// Record the downtime, so that other episodes avoid it.
	d.markDown(g, ids, at, at.Add(downtime))
	d.addForNodes(at.Add(downtime), "start", g.names(ids)...)
	return d
}

// crashLeaderEpisode returns directives that kill whichever controller leads, half of the time in the middle of a step,
// and start it again later.
func crashLeaderEpisode(g *generator) *draft {
	downtime := g.pickMillis(1000, 10_000, 60_000)
	at := g.pickTime(downtime)
	d := &draft{}
	d.needLeaderAt = []sim.Time{at}
	d.add(at, "crash", func(s *plan.Directive) {
		s.Nodes = []string{plan.GroupLeader}
		if g.chance(1, 2) {
			// Count is the number of effects of its step after which the process dies.
			s.Count = 1 + int(g.rng.Below(8))
		}
	})
	// It is not known yet which controller will lead, so start them all, and record that any one may be down.
	d.addForNodes(at.Add(downtime), "start", plan.GroupControllers)
	d.anyControllersDown(g, at, at.Add(downtime), 1)
	return d
}

// allControllers returns the controllers that are members from the start. The group controllers would include spares.
func (g *generator) allControllers() []string {
	names := make([]string, g.plan.Controllers)
	for i := range names {
		names[i] = controllerName(i)
	}
	return names
}

// anyControllersDown notes that n controllers are down and that it is not known which.
func (d *draft) anyControllersDown(g *generator, from, to sim.Time, n int) {
	for i := range g.plan.Controllers {
		id := sim.NodeID(i + 1)
		d.disturbed = append(d.disturbed, span{id, from, to.Add(2 * sim.Second)})
		if i < n {
			d.controllersAway = append(d.controllersAway, span{id, from, to})
		}
	}
	d.maybeLeaderless = append(d.maybeLeaderless, span{wholeCluster, from, to.Add(electionMax)})
}

// restartEpisode returns a directive that restarts one process, some, or many, as OpenZiti's chaos tests do.
func restartEpisode(g *generator) *draft {
	ids := g.pickNodes()
	if g.chance(1, 4) {
		ids = g.pickManyNodes()
	}
	if len(ids) == 0 {
		return nil
	}
	downtime := g.pickMillis(0, 200, 1000, 5000, 30_000)
	at := g.pickTime(downtime)
	d := &draft{}
	d.add(at, "restart", func(s *plan.Directive) { s.Nodes, s.Span = g.names(ids), downtime })
	// Record the downtime, so that other episodes avoid it. A downtime of 0 stands for the default.
	d.markDown(g, ids, at, at.Add(max(downtime, harness.RestartDown)))
	return d
}

// pickManyNodes returns about half of the routers, at most 20, and up to three controllers.
func (g *generator) pickManyNodes() (ids []sim.NodeID) {
	firstRouter := 1 + g.plan.Controllers + g.plan.Spares
	for i := range g.plan.Routers {
		if len(ids) < 20 && g.chance(1, 2) {
			ids = append(ids, sim.NodeID(firstRouter+i))
		}
	}
	for range g.rng.Below(4) {
		if id := g.pickController(); !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// pauseEpisode returns directives that pause random processes or the current leader, and resume them later.
func pauseEpisode(g *generator) *draft {
	ids := g.pickNodes()
	length := g.pickMillis(500, 2000, 6000, 15_000, 60_000)
	at := g.pickTime(length)
	d := &draft{}
	names := g.names(ids)
	if g.plan.Controllers > 1 && g.chance(1, 3) {
		names = []string{plan.GroupLeader}
		d.needLeaderAt = []sim.Time{at}
		d.addForNodes(at, "pause", names...)
		// It is not known yet which controller will lead, so record that any one may be down, and resume them all.
		d.anyControllersDown(g, at, at.Add(length), 1)
		d.addForNodes(at.Add(length), "resume", g.allControllers()...)
		return d
	}
	d.addForNodes(at, "pause", names...)
	d.markDown(g, ids, at, at.Add(length))
	d.addForNodes(at.Add(length), "resume", names...)
	return d
}

func wipeEpisode(g *generator) *draft {
	id := g.pickRouter()
	at := g.pickTime(0)
	d := &draft{}
	d.addForNodes(at, "wipe", g.name(id))
	d.markDown(g, []sim.NodeID{id}, at, at)
	return d
}

// skewEpisode returns directives that set the clocks of some nodes ahead or back for a while. Either jump of a
// controller's clock may cause an election.
func skewEpisode(g *generator) *draft {
	ids := g.pickNodes()
	offset := g.pickMillis(100, 500, 2000, 10_000, 60_000)
	if g.chance(1, 2) {
		offset = -offset
	}
	length := g.pickMillis(5000, 60_000)
	at := g.pickTime(length)
	d := &draft{}
	// Span is the offset of the clocks, and 0 sets them right again.
	d.add(at, "skew", func(s *plan.Directive) { s.Nodes, s.Span = g.names(ids), offset })
	d.add(at.Add(length), "skew", func(s *plan.Directive) { s.Nodes, s.Span = g.names(ids), 0 })
	if g.isController(ids[0]) {
		d.leaderMayChange(at, at)
		d.leaderMayChange(at.Add(length), at.Add(length))
	}
	return d
}

// overloadEpisode returns directives that slow some nodes down by a factor of 2 to 100 for a while. Above 5, a
// controller may lose its leadership.
func overloadEpisode(g *generator) *draft {
	ids := g.pickNodes()
	factor := []int{2, 5, 20, 100}[g.rng.Below(4)]
	length := g.pickMillis(5000, 30_000, 120_000)
	at := g.pickTime(length)
	d := &draft{}
	// Count is the factor, and 1 restores normal speed.
	d.add(at, "overload", func(s *plan.Directive) { s.Nodes, s.Count = g.names(ids), factor })
	d.add(at.Add(length), "overload", func(s *plan.Directive) { s.Nodes, s.Count = g.names(ids), 1 })
	if g.isController(ids[0]) && factor > 5 {
		d.leaderMayChange(at, at.Add(length))
	}
	return d
}

// lagEpisode returns directives that make one or two controllers apply log entries late for a while. No write is
// scheduled until they have caught up.
func lagEpisode(g *generator) *draft {
	ids := []sim.NodeID{g.pickController()}
	if g.chance(1, 3) {
		// Add the next controller, unless there is only one.
		ids = append(ids, ids[0]%sim.NodeID(g.plan.Controllers)+1)
		ids = slices.Compact(ids)
	}
	delay := g.pickMillis(20, 100, 500, 3000, 10_000, 30_000)
	length := g.pickMillis(5000, 20_000, 60_000, 180_000)
	at := g.pickTime(length)
	d := &draft{}
	// Span is the delay, and 0 ends it.
	d.add(at, "lag", func(s *plan.Directive) { s.Nodes, s.Span = g.names(ids), delay })
	d.add(at.Add(length), "lag", func(s *plan.Directive) { s.Nodes, s.Span = g.names(ids), 0 })
	// Constrain other episodes: the controllers must be running at both directives.
	for _, id := range ids {
		d.mustRun = append(d.mustRun, span{id, at, at}, span{id, at.Add(length), at.Add(length)})
	}
	d.noWrites = append(d.noWrites, span{wholeCluster, at, at.Add(length + delay + electionMax)})
	return d
}

// readOnlyEpisode returns directives that make the cluster refuse writes for a while, as it does when its controllers
// run different versions. No write of the operator is scheduled meanwhile.
func readOnlyEpisode(g *generator) *draft {
	length := g.pickMillis(3000, 20_000, 120_000, 300_000)
	at := g.pickTime(length)
	d := &draft{}
	d.add(at, "read-only", func(s *plan.Directive) { s.Word = "on" })
	d.add(at.Add(length), "read-only", func(s *plan.Directive) { s.Word = "off" })
	d.disturbed = []span{{wholeCluster, at, at.Add(length)}} // one such window at a time
	d.noWrites = []span{{wholeCluster, at, at.Add(length + sim.Second)}}
	return d
}

// transferEpisode returns a directive that makes the raft leader hand over leadership, to a random voter or to one of
// its own choice.
func transferEpisode(g *generator) *draft {
	at := g.pickTime(0)
	d := &draft{}
	d.needLeaderAt = []sim.Time{at} // Other episodes must leave a leader in place.
	d.add(at, "transfer", func(s *plan.Directive) {
		if g.chance(2, 3) {
			s.Nodes = []string{controllerName(int(g.rng.Below(uint64(g.plan.Voters))))}
		}
	})
	d.leaderMayChange(at, at)
	return d
}

func electEpisode(g *generator) *draft {
	id := sim.NodeID(1 + g.rng.Below(uint64(g.plan.Voters)))
	at := g.pickTime(0)
	d := &draft{}
	d.addForNodes(at, "elect", g.name(id))
	d.mustRun = []span{{id, at, at}}
	d.leaderMayChange(at, at)
	return d
}

// membershipEpisode returns a directive with which a spare controller joins the raft cluster or a voter leaves it. At
// most one leaves per scenario, and only out of three or more voters, so that a majority remains. It returns nil if
// neither is possible.
func membershipEpisode(g *generator) *draft {
	p := g.plan
	at := g.pickTime(0)
	d := &draft{}
	// A membership change is a write, which other episodes must not block.
	d.writes = []operatorWrite{{at, at, 500 * sim.Millisecond}}
	canLeave := !g.memberLeaves && p.Voters >= 3
	canJoin := g.sparesJoined < p.Spares
	if canJoin && (g.chance(1, 2) || !canLeave) {
		name := controllerName(p.Controllers + g.sparesJoined)
		g.sparesJoined++
		d.add(at, "join", func(s *plan.Directive) {
			s.Nodes = []string{name}
			if g.chance(1, 4) {
				s.Word = "non-voter"
			}
		})
	} else {
		if !canLeave {
			return nil
		}
		d.addForNodes(at, "leave", controllerName(int(g.rng.Below(uint64(p.Voters)))))
		g.memberLeaves = true
	}
	// An election may follow, which other episodes must allow for.
	d.leaderMayChange(at.Add(1*sim.Second), at.Add(40*sim.Second))
	return d
}

func snapshotEpisode(g *generator) *draft {
	id := g.pickController()
	at := g.pickTime(0)
	d := &draft{}
	d.addForNodes(at, "snapshot", g.name(id))
	d.mustRun = []span{{id, at, at}}
	return d
}

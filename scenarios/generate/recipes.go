package generate

import (
	"gyre/scenarios/plan"
	"gyre/sim"
)

// recipes returns the kinds of episodes (groups of related directives) that combine several faults into a situation
// that OpenZiti's code is likely to mishandle. Each has a name, a weight for the random choice, and a generator.
func recipes() []episode {
	return []episode{
		{"spin", 2, spinRecipe},
		{"upgrade", 1, upgradeRecipe},
		{"router-then-leader", 1, routerThenLeader},
		{"frozen-leader", 1, frozenLeader},
		{"cold-start", 1, coldStart},
		{"lagging-policy", 1, laggingPolicy},
		{"followers-only", 1, followersOnly},
		{"rolling", 1, rollingRecipe},
	}
}

// spinRecipe returns a directive that breaks a control channel, so that the router reconnects and asks the controller
// about sessions that it never knew. That made routers create and delete terminators over and over (ziti#2121).
func spinRecipe(g *generator) *draft {
	router, ctl := g.pickRouter(), g.pickController()
	at := g.pickTime(0)
	d := &draft{}
	pair := plan.Pair{From: g.name(router), To: g.name(ctl), Both: true}
	if g.chance(1, 3) {
		pair.From = plan.GroupRouters
	}
	d.add(at, "break", func(s *plan.Directive) { s.Pairs = []plan.Pair{pair} })
	return d
}

// upgradeRecipe returns directives that stop hosting a service (retire) just before the cluster becomes read-only for
// some minutes, as it does during an upgrade.
func upgradeRecipe(g *generator) *draft {
	service, routers := g.pickService()
	length := g.pickMillis(120_000, 300_000)
	at := g.pickTime(length)
	readOnlyAt := at.Add(g.writeLatency() + g.pickMillis(1, 20, 100))
	d := &draft{}
	d.add(at, "retire", func(s *plan.Directive) { s.Service, s.Nodes = service, routers })
	d.add(readOnlyAt, "read-only", func(s *plan.Directive) { s.Word = "on" })
	d.add(readOnlyAt.Add(length), "read-only", func(s *plan.Directive) { s.Word = "off" })
	// Constrain other episodes: the retire must finish before the read-only window, which admits no write and no second
	// window.
	d.writes = []operatorWrite{{from: at, to: at, duration: readOnlyAt.Sub(at) - 1}}
	d.disturbed = []span{{wholeCluster, readOnlyAt, readOnlyAt.Add(length)}}
	d.noWrites = []span{{wholeCluster, readOnlyAt, readOnlyAt.Add(length + sim.Second)}}
	return d
}

// routerThenLeader returns directives that restart or wipe a router and then crash the leader, possibly before the
// leader has checked which of the router's old terminators are still valid. It returns nil with fewer than three
// voters.
func routerThenLeader(g *generator) *draft {
	if g.plan.Voters < 3 {
		return nil
	}
	router := g.pickRouter()
	gap := g.pickMillis(0, 500, 5000, 20_000, 40_000)
	downtime := g.pickMillis(2000, 30_000)
	at := g.pickTime(gap + downtime)
	crashAt := at.Add(gap)
	d := &draft{}
	d.needLeaderAt = []sim.Time{crashAt}
	verb := []string{"restart", "wipe"}[g.rng.Below(2)]
	d.addForNodes(at, verb, g.name(router))
	// No other episode may disturb the router meanwhile.
	d.disturbed = []span{{router, at, at.Add(3 * sim.Second)}}
	d.addForNodes(crashAt, "crash", plan.GroupLeader)
	// It is not known yet which controller will lead, so start them all.
	d.addForNodes(crashAt.Add(downtime), "start", plan.GroupControllers)
	const numDown = 1 // Tell the other episodes that one controller is down, whichever it is.
	d.anyControllersDown(g, crashAt, crashAt.Add(downtime), numDown)
	return d
}

// frozenLeader returns directives that pause the leader while a service is removed (retire) and hosted again, so that
// it resumes as a stale leader. It returns nil with fewer than three voters.
func frozenLeader(g *generator) *draft {
	if g.plan.Voters < 3 {
		return nil
	}
	service, routers := g.pickService()
	length := g.pickMillis(5000, 15_000, 60_000)
	at := g.pickTime(length + 2*sim.Second)
	pauseAt := at.Add(g.pickMillis(0, 20, 500))
	d := &draft{}
	d.needLeaderAt = []sim.Time{pauseAt}
	d.addWrite(at, "retire", service, routers)
	d.addWrite(pauseAt.Add(g.pickMillis(0, 100, 2000)), "host", service, routers)
	d.addForNodes(pauseAt, "pause", plan.GroupLeader)
	// It is not known yet which controller will lead, so resume them all.
	d.addForNodes(pauseAt.Add(length), "resume", g.allControllers()...)
	const numDown = 1 // Tell the other episodes that one controller is down, whichever it is.
	d.anyControllersDown(g, pauseAt, pauseAt.Add(length), numDown)
	return d
}

// coldStart returns directives that crash a controller, or partition it from the routers, within the first three
// seconds of a run, and bring it back soon after.
func coldStart(g *generator) *draft {
	id := g.pickController()
	at := sim.Time(g.pickMillis(20, 200, 1000, 3000))
	backAt := at.Add(g.pickMillis(1000, 4000, 10_000))
	d := &draft{}
	name := g.name(id)
	if g.chance(1, 2) {
		d.addForNodes(at, "crash", name)
		d.addForNodes(backAt, "start", name)
		d.markDown(g, []sim.NodeID{id}, at, backAt)
		return d
	}
	pair := plan.Pair{From: name, To: plan.GroupRouters, Both: true}
	d.add(at, "cut", func(s *plan.Directive) { s.Pairs = []plan.Pair{pair} })
	// A partition alone leaves connections open, so break them too.
	d.add(at, "break", func(s *plan.Directive) { s.Pairs = []plan.Pair{pair} })
	d.add(backAt, "heal", func(s *plan.Directive) { s.Pairs = []plan.Pair{pair} })
	return d
}

// laggingPolicy returns directives that remove (retire) and host a service while a follower applies the log late, so
// that routers can read stale policies from that follower. An election is forced first, so that it is known who
// follows. It returns nil with fewer than three voters.
func laggingPolicy(g *generator) *draft {
	if g.plan.Voters < 3 {
		return nil
	}
	service, routers := g.pickService()
	delay := g.pickMillis(3000, 10_000, 30_000)
	leader := sim.NodeID(1 + g.rng.Below(uint64(g.plan.Voters)))
	follower := leader%sim.NodeID(g.plan.Voters) + 1 // the next voter
	start := g.pickTime(electionMax + delay + 10*sim.Second)
	lagAt := start.Add(electionMax)

	d := &draft{}
	d.addForNodes(start, "elect", g.name(leader))
	setLag := func(at sim.Time, lag sim.Duration) {
		d.add(at, "lag", func(s *plan.Directive) { s.Nodes, s.Span = []string{g.name(follower)}, lag })
	}
	setLag(lagAt, delay)
	writeAt := lagAt.Add(g.pickMillis(0, 500, 2000))
	d.add(writeAt, "retire", func(s *plan.Directive) { s.Service, s.Nodes = service, routers })
	hostAgainAt := writeAt.Add(g.pickMillis(100, 1000, 5000))
	d.add(hostAgainAt, "host", func(s *plan.Directive) { s.Service, s.Nodes = service, routers })
	end := lagAt.Add(delay + 10*sim.Second)
	setLag(end, 0)

	// Tell the other episodes what this one needs, and when they cannot count on a leader or on writes.
	d.mustRun = []span{{leader, start, end}, {follower, start, end}}
	d.needLeaderAt = []sim.Time{start, lagAt, writeAt, writeAt.Add(5 * sim.Second)}
	election := span{wholeCluster, start + 1, lagAt - 1} // without its two ends, at which a leader is needed
	aroundEndOfLag := span{wholeCluster, end.Add(-delay), end.Add(delay)}
	d.maybeLeaderless = []span{election}
	d.noWrites = []span{election, aroundEndOfLag}
	return d
}

// followersOnly returns directives that partition a router from the leader, so that it reaches only followers. Half of
// the time a service changes meanwhile.
func followersOnly(g *generator) *draft {
	router := g.name(g.pickRouter())
	length := g.pickMillis(10_000, 45_000, 180_000)
	at := g.pickTime(length)
	d := &draft{}
	d.needLeaderAt = []sim.Time{at}
	d.add(at, "cut", func(s *plan.Directive) { s.Pairs = []plan.Pair{{From: router, To: plan.GroupLeader, Both: true}} })
	if g.chance(1, 2) {
		service, routers := g.pickService()
		d.addWrite(at.Add(g.pickMillis(100, 3000)), []string{"delete", "retire"}[g.rng.Below(2)], service, routers)
	}
	// A heal without operands heals every link.
	d.add(at.Add(length), "heal", func(s *plan.Directive) {})
	return d
}

// rollingRecipe returns directives for a rolling restart of up to five controllers, one after the other.
func rollingRecipe(g *generator) *draft {
	gap := g.pickMillis(5000, 20_000, 60_000)
	n := min(g.plan.Controllers, 5)
	at := g.pickTime(sim.Duration(n) * gap)
	d := &draft{}
	for i := range n {
		id, from := sim.NodeID(i+1), at.Add(sim.Duration(i)*gap)
		d.addForNodes(from, "restart", g.name(id))
		// A restart takes one second by default. Other episodes must know that the controller is down meanwhile.
		d.markDown(g, []sim.NodeID{id}, from, from.Add(sim.Second))
	}
	return d
}

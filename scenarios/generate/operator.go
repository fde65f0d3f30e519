package generate

import (
	"slices"
	"strconv"

	"gyre/scenarios/plan"
	"gyre/sim"
)

// operatorEpisodes returns the kinds of episodes (groups of related directives) in which the operator or a client acts
// and nothing fails. Each has a name, a weight for the random choice, and a generator.
func operatorEpisodes() []episode {
	return []episode{
		{"toggle", 3, toggleEpisode},
		{"blink", 3, blinkEpisode},
		{"host", 2, hostEpisode},
		{"retire", 2, func(g *generator) *draft { return g.singleWriteEpisode("retire") }},
		{"bind-first", 2, splitPolicyEpisode},
		{"deny", 1, denyEpisode},
		{"touch", 1, touchEpisode},
		{"touch-identity", 1, touchIdentityEpisode},
		{"delete", 2, func(g *generator) *draft { return g.singleWriteEpisode("delete") }},
		{"lookup", 1, lookupEpisode},
		{"reconnect", 2, reconnectEpisode},
		{"mass", 1, massRetireEpisode},
	}
}

// addWrite adds a directive with which the operator writes a policy, and the constraint that the write can
// succeed.
func (d *draft) addWrite(at sim.Time, verb, service string, on []string) {
	d.add(at, verb, func(s *plan.Directive) { s.Service, s.Nodes = service, slices.Clone(on) })
	d.writes = append(d.writes, operatorWrite{at, at, writeMax})
}

// singleWriteEpisode adds one order about a service.
func (g *generator) singleWriteEpisode(verb string) *draft {
	service, on := g.pickService()
	d := &draft{}
	d.addWrite(g.pickTime(0), verb, service, on)
	return d
}

// writeLatency returns the longest time that a write takes in a healthy cluster.
func (g *generator) writeLatency() sim.Duration {
	return 8*g.maxDelay + 50*sim.Millisecond
}

// toggleEpisode returns a directive with which the operator alternately removes and restores a service for up to 90
// seconds, slowly enough for each write to complete.
func toggleEpisode(g *generator) *draft {
	service, routers := g.pickService()
	period := max(g.pickMillis(200, 1000, 2000, 5000, 15_000), 4*g.writeLatency())
	length := period * sim.Duration(2+g.rng.Below(20))
	if maxLength := 90 * sim.Second; length > maxLength {
		length = maxLength
	}
	at := g.pickTime(length)
	// Start after the first election.
	at = max(at, sim.Time(electionMax)+1)
	d := &draft{}
	until := at.Add(length)
	// For a toggle, Span is the period and Until the time of the last repetition.
	d.add(at, "toggle", func(s *plan.Directive) { s.Service, s.Nodes, s.Span, s.Until = service, routers, period, until })
	// Record the writes, so that other episodes do not block them.
	d.writes = []operatorWrite{{from: at, to: until, duration: writeMax}}
	return d
}

// blinkEpisode returns directives that stop hosting a service (retire) and soon host it again, or the other way round.
func blinkEpisode(g *generator) *draft {
	service, routers := g.pickService()
	gap := g.pickMillis(0, 5, 50, 300, 1000, 3000, 20_000)
	at := g.pickTime(gap)
	d := &draft{}
	verbs := []string{"retire", "host"}
	if g.chance(1, 3) {
		slices.Reverse(verbs)
	}
	for i, verb := range verbs {
		d.addWrite(at.Add(sim.Duration(i)*gap), verb, service, routers)
	}
	// The service may come back with another number of terminators.
	if verbs[0] == "retire" {
		d.steps[1].Count = g.pickTerminatorCount()
	}
	return d
}

// pickTerminatorCount draws how many terminators a service gets; 0 leaves it to the default.
func (g *generator) pickTerminatorCount() int {
	if g.chance(3, 4) {
		return 0
	}
	return 1 + int(g.rng.Below(3))
}

// hostEpisode returns directives that host a new service on random routers and, half of the time, later remove its
// policies or its terminators.
func hostEpisode(g *generator) *draft {
	g.newServices++
	name := "new" + strconv.Itoa(g.newServices)
	gap := g.pickMillis(50, 1000, 10_000, 60_000)
	at := g.pickTime(gap)
	routers := g.pickRouters(&g.rng)
	d := &draft{}
	d.addWrite(at, "host", name, routers)
	d.steps[0].Count = g.pickTerminatorCount()
	if g.chance(1, 2) {
		removal := []string{"retire", "delete", "deny", "unbind"}[g.rng.Below(4)]
		d.addWrite(at.Add(gap), removal, name, routers)
	}
	return d
}

// splitPolicyEpisode returns directives that write the two policies of a new service one after the other, in either
// order: bind makes the routers try to host it, and allow lets controllers create its terminators.
func splitPolicyEpisode(g *generator) *draft {
	g.newServices++
	name := "new" + strconv.Itoa(g.newServices)
	gap := g.pickMillis(0, 200, 1000, 3000, 30_000)
	at := g.pickTime(gap)
	routers := g.pickRouters(&g.rng)
	verbs := []string{"bind", "allow"}
	if g.chance(1, 4) {
		slices.Reverse(verbs)
	}
	d := &draft{}
	for i, verb := range verbs {
		d.addWrite(at.Add(sim.Duration(i)*gap), verb, name, routers)
	}
	return d
}

// denyEpisode returns directives that revoke the policies that let routers create a service's terminators (deny), and
// restore them later (allow). Half of the time the existing terminators are deleted too.
func denyEpisode(g *generator) *draft {
	service, routers := g.pickService()
	gap := g.pickMillis(1000, 10_000, 60_000)
	at := g.pickTime(gap)
	d := &draft{}
	d.addWrite(at, "deny", service, routers)
	if g.chance(1, 2) {
		d.addWrite(at, "delete", service, routers)
	}
	d.addWrite(at.Add(gap), "allow", service, routers)
	return d
}

func touchEpisode(g *generator) *draft {
	service, _ := g.pickService()
	at := g.pickTime(0)
	d := &draft{}
	d.addWrite(at, "touch", service, nil)
	return d
}

// touchIdentityEpisode edits identities several times.
func touchIdentityEpisode(g *generator) *draft {
	at := g.pickTime(40 * sim.Second)
	on := g.pickRouters(&g.rng)
	d := &draft{}
	for i := range 1 + g.rng.Below(4) {
		d.addWrite(at.Add(sim.Duration(i)*10*sim.Second), "touch-identity", "", on)
	}
	return d
}

func lookupEpisode(g *generator) *draft {
	service, _ := g.pickService()
	id := g.pickController()
	at := g.pickTime(0)
	d := &draft{}
	d.add(at, "lookup", func(s *plan.Directive) { s.Service, s.Nodes = service, []string{g.name(id)} })
	d.mustRun = []span{{id, at, at}}
	return d
}

// reconnectEpisode returns directives that make one router, or all, forget a controller and learn of it again.
func reconnectEpisode(g *generator) *draft {
	from := g.name(g.pickRouter())
	if g.chance(1, 3) {
		from = plan.GroupRouters
	}
	pairs := []plan.Pair{{From: from, To: g.name(g.pickController())}}
	gap := g.pickMillis(20, 1000, 8000, 60_000)
	at := g.pickTime(gap)
	d := &draft{}
	d.add(at, "disconnect", func(s *plan.Directive) { s.Pairs = pairs })
	d.add(at.Add(gap), "connect", func(s *plan.Directive) { s.Pairs = slices.Clone(pairs) })
	return d
}

// massRetireEpisode stops hosting all the numbered services (svc1 to svcN, the family) at once, and later hosts all of
// them or the first one again. It returns nil if the scenario has no such services, or too many.
func massRetireEpisode(g *generator) *draft {
	family := &g.plan.Services[0]
	if family.Count == 0 || family.Count*g.plan.Routers > 300 {
		return nil
	}
	routers := g.pickRouters(&g.rng)
	gap := g.pickMillis(100, 2000, 30_000)
	at := g.pickTime(gap)
	d := &draft{}
	d.addWrite(at, "retire", plan.GroupServices, routers)
	hostedAgain := plan.GroupServices
	if g.chance(1, 2) {
		hostedAgain = family.Names()[0]
	}
	d.addWrite(at.Add(gap), "host", hostedAgain, routers)
	return d
}

package generate

import (
	"slices"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// generator builds one scenario. It keeps track of which nodes are up and when there is a leader, so that every
// directive can be carried out. For example, it pauses no process that is down, and writes nothing while there is no
// leader.
type generator struct {
	config   Config
	plan     *plan.Plan
	swarm    sim.Stream
	rng      sim.Stream
	maxDelay sim.Duration // the longest time a message takes between two nodes

	timelineStart, timelineEnd sim.Time // of the timeline
	constraints                constraints
	episodeNames               []string // episodeNames lists the episodes that were added, for the description.
	committed                  []*draft // the episodes that were added
	sparesJoined               int
	newServices                int  // services declared by the timeline
	memberLeaves               bool // a controller leaves
}

// span is a part of the timeline that concerns one node (0: the cluster).
type span struct {
	node     sim.NodeID
	from, to sim.Time
}

// operatorWrite is one write of the operator (from == to) or a series of them. work is how long the last one may
// take.
type operatorWrite struct {
	from, to sim.Time
	duration sim.Duration
}

// writeMax is the longest time that a write takes, with repeated attempts.
const writeMax = 8 * sim.Second

func (a span) overlaps(b span) bool { return a.node == b.node && a.from <= b.to && b.from <= a.to }

// Zero values with a meaning of their own.
const (
	wholeCluster sim.NodeID    = 0 // the node of a span that concerns no particular node
	noLeader     sim.NodeID    = 0 // the leader for Plan.Resolve: none is known while a scenario is generated
	anyRelease   model.Release = 0
)

// constraints are the conditions that the directives of a scenario impose on each other.
type constraints struct {
	disturbed       []span          // the node changes its state
	mustRun         []span          // the node must not change its state
	maybeLeaderless []span          // the cluster may have no leader
	needLeaderAt    []sim.Time      // there must be a leader
	noWrites        []span          // nothing can be written
	controllersAway []span          // controllers that are down or cut off
	writes          []operatorWrite // there must be a leader that can write
}

// draft holds the directives of one episode and the constraints that they impose, before commit accepts or rejects
// them.
type draft struct {
	constraints
	steps []plan.Directive
}

// electionMax is how long a cluster of healthy controllers may need to elect a leader. waitMax is how long an order of
// the operator may have to wait.
const (
	electionMax = 25 * sim.Second
	waitMax     = 35 * sim.Second
)

// commit adds a draft, the directives of one episode (such as a crash and its restart), to the scenario and reports
// true, unless that would make some directive impossible to execute: two episodes change one node at once, a directive
// needs a leader when there may be none, or a write of the operator could time out.
func (g *generator) commit(d *draft) bool {
	// Merge the constraints into a copy, so that a rejected draft leaves no trace.
	all := g.constraints.with(&d.constraints)
	if g.conflictsOverNode(d, &all) || !g.leaderSuffices(d, &all) {
		return false
	}
	g.constraints, g.committed = all, append(g.committed, d)
	g.plan.Steps = append(g.plan.Steps, d.steps...)
	return true
}

// conflictsOverNode reports whether adding d would make one episode disturb a node while another disturbs or needs it.
// all holds the scenario's constraints together with those of d.
func (g *generator) conflictsOverNode(d *draft, all *constraints) bool {
	earlier := &g.constraints
	disturbedTwice := anyOverlap(earlier.disturbed, d.disturbed)
	disturbedWhileNeeded := anyOverlap(all.mustRun, d.disturbed) || anyOverlap(earlier.disturbed, d.mustRun)
	return disturbedTwice || disturbedWhileNeeded
}

// leaderSuffices reports whether the new episode d can join the earlier ones as far as the raft leader is concerned:
// each directive that needs a leader must be sure to have one, and each write of the operator must be sure to complete.
// all holds the constraints of the earlier episodes together with those of d.
func (g *generator) leaderSuffices(d *draft, all *constraints) bool {
	earlier := &g.constraints
	unwritable := func(c *constraints) []span { return slices.Concat(c.noWrites, g.leaderlessSpans(c.controllersAway)) }

	// The earlier episodes must leave d a leader. Its own faults do not count, because it may mean to take the leader
	// down.
	if !leaderPresent(d.needLeaderAt, earlier.maybeLeaderless, unwritable(earlier)) {
		return false
	}
	// With d added, the earlier episodes must still have a leader, and all writes must complete.
	noWrites := unwritable(all)
	if !leaderPresent(earlier.needLeaderAt, all.maybeLeaderless, noWrites) {
		return false
	}
	for _, write := range all.writes {
		if !writeSucceeds(write, noWrites) {
			return false
		}
	}
	return true
}

// with returns the union of two sets of constraints, and changes neither.
func (c *constraints) with(d *constraints) constraints {
	return constraints{
		disturbed:       slices.Concat(c.disturbed, d.disturbed),
		mustRun:         slices.Concat(c.mustRun, d.mustRun),
		maybeLeaderless: slices.Concat(c.maybeLeaderless, d.maybeLeaderless),
		needLeaderAt:    slices.Concat(c.needLeaderAt, d.needLeaderAt),
		noWrites:        slices.Concat(c.noWrites, d.noWrites),
		controllersAway: slices.Concat(c.controllersAway, d.controllersAway),
		writes:          slices.Concat(c.writes, d.writes),
	}
}

// leaderPresent reports whether there is a leader at each of the times. An episode may take the leader down itself.
func leaderPresent(times []sim.Time, unsureLeader, noWrites []span) bool {
	for _, at := range times {
		point := []span{{from: at, to: at}}
		if anyOverlap(unsureLeader, point) || anyOverlap(noWrites, point) {
			return false
		}
	}
	return true
}

// anyOverlap reports whether a span in have overlaps one in want on the same node.
func anyOverlap(have, want []span) bool {
	for _, a := range have {
		for _, b := range want {
			if a.overlaps(b) {
				return true
			}
		}
	}
	return false
}

// writeSucceeds reports whether a write is sure to complete despite the spans in which nothing can be written. A
// single write may be delayed past them by up to waitMax; a series of writes must not overlap any.
func writeSucceeds(write operatorWrite, noWrites []span) bool {
	if isSeries := write.to > write.from; isSeries {
		return !anyOverlap(noWrites, []span{{from: write.from, to: write.to.Add(write.duration)}})
	}
	// Postpone a single write past every span that it overlaps.
	at := write.from
	for moved := true; moved; {
		moved = false
		for _, w := range noWrites {
			if w.from <= at.Add(write.duration) && at <= w.to {
				at, moved = w.to+1, true
			}
		}
	}
	return at.Sub(write.from) <= waitMax
}

// leaderlessSpans returns when the cluster may have no leader: while too few voters are up, and for a while after any
// controller went down or came back. absent lists when each controller is down or partitioned.
func (g *generator) leaderlessSpans(absent []span) []span {
	voters := g.plan.Voters
	if g.memberLeaves || g.plan.Spares > 0 {
		voters = max(1, voters-1) // one voter may have left
	}
	tolerated := (voters - 1) / 2 // so many can be absent while a majority remains
	electionAt := func(at sim.Time) span { return span{from: at, to: at.Add(electionMax)} }
	var leaderless []span
	for _, absence := range absent {
		leaderless = append(leaderless, electionAt(absence.from), electionAt(absence.to))
		if gone, firstReturn := g.votersAbsentAtStartOf(absence, absent); gone > tolerated {
			leaderless = append(leaderless, span{from: absence.from, to: firstReturn.Add(electionMax)})
		}
	}
	return leaderless
}

// votersAbsentAtStartOf counts the voters that are absent when one of all absences begins. It also returns when the
// first of them is back, or the end of that absence if it comes sooner.
func (g *generator) votersAbsentAtStartOf(absence span, all []span) (gone int, firstReturn sim.Time) {
	firstReturn = absence.to
	for _, other := range all {
		isVoter := int(other.node) <= g.plan.Voters // The voters have the lowest ids.
		absentThen := other.from <= absence.from && absence.from <= other.to
		if isVoter && absentThen {
			gone++
			firstReturn = min(firstReturn, other.to)
		}
	}
	return gone, firstReturn
}

// chooseTimeRange picks the interval g.timelineStart to g.timelineEnd in which directives are placed. It also
// records that, during the first election, there may be no leader and nothing can be written.
func (g *generator) chooseTimeRange() {
	g.timelineEnd = sim.Time([]sim.Duration{1, 2, 2, 3, 5, 10, 20}[g.rng.Below(7)] * sim.Minute)
	if g.config.dense {
		g.timelineEnd = min(g.timelineEnd, sim.Time(2*sim.Minute))
	}
	g.timelineStart = sim.Time(30 * sim.Second)
	if g.rng.Chance(1, 4) {
		g.timelineStart = 0 // faults from the start
	}
	g.constraints.noWrites = []span{{to: sim.Time(electionMax)}}
	g.constraints.maybeLeaderless = g.constraints.noWrites
	if g.plan.Manual {
		g.addInitialConnects()
	}
}

// addInitialConnects adds connect directives for a scenario in which routers do not know the controllers from the
// start. Routers learn of the first controller at time 0, and of each other one with probability 3/4, up to 20 seconds
// apart.
func (g *generator) addInitialConnects() {
	p := g.plan
	at := sim.Time(0)
	for i := range p.Controllers {
		if i > 0 && g.rng.Chance(1, 4) {
			continue
		}
		pair := plan.Pair{From: plan.GroupRouters, To: controllerName(i)}
		p.Steps = append(p.Steps, plan.Directive{At: at, Verb: "connect", Pairs: []plan.Pair{pair}})
		at = at.Add(g.rng.Between(1, 20) * sim.Second)
	}
}

// pickTime picks a random start for an episode (a group of related directives) of the given length. Half of the time it
// is shortly after another directive, because faults that come together find more bugs.
func (g *generator) pickTime(length sim.Duration) sim.Time {
	latestStart := max(g.timelineStart, g.timelineEnd.Add(-length))
	if n := len(g.plan.Steps); n > 0 && g.rng.Chance(1, 2) {
		near := g.plan.Steps[g.rng.Below(uint64(n))].At
		maxDistance := []sim.Duration{10 * sim.Millisecond, sim.Second, 5 * sim.Second, 40 * sim.Second}[g.rng.Below(4)]
		if at := near.Add(g.rng.Between(0, maxDistance)); at >= g.timelineStart && at <= latestStart {
			return at / sim.Time(sim.Millisecond) * sim.Time(sim.Millisecond) // in whole milliseconds
		}
	}
	at := g.timelineStart.Add(g.rng.Between(0, latestStart.Sub(g.timelineStart)))
	return max(g.timelineStart, roundTime(&g.rng, at))
}

// roundTime usually rounds a time as people would write it.
func roundTime(s *sim.Stream, at sim.Time) sim.Time {
	unit := []sim.Duration{sim.Second, sim.Second, 100 * sim.Millisecond, sim.Millisecond}[s.Below(4)]
	return at / sim.Time(unit) * sim.Time(unit)
}

// pickMillis returns one of the given numbers of milliseconds at random, as a duration.
func (g *generator) pickMillis(ms ...sim.Duration) sim.Duration {
	return ms[g.rng.Below(uint64(len(ms)))] * sim.Millisecond
}

func (g *generator) chance(num, den uint64) bool { return g.rng.Chance(num, den) }

// pickController draws one of the controllers that are members from the start.
func (g *generator) pickController() sim.NodeID {
	return sim.NodeID(1 + g.rng.Below(uint64(g.plan.Controllers)))
}

func (g *generator) pickRouter() sim.NodeID {
	return sim.NodeID(1 + g.plan.Controllers + g.plan.Spares + int(g.rng.Below(uint64(g.plan.Routers))))
}

func (g *generator) name(id sim.NodeID) string {
	if n := int(id) - g.plan.Controllers - g.plan.Spares; n > 0 {
		return routerName(n - 1)
	}
	return controllerName(int(id) - 1)
}

func (g *generator) isController(id sim.NodeID) bool {
	return int(id) <= g.plan.Controllers+g.plan.Spares
}

// pickNodes returns random routers or random controllers: usually one, and in a quarter of the cases up to four.
func (g *generator) pickNodes() []sim.NodeID {
	pick := g.pickRouter
	most := 1
	if g.chance(1, 2) {
		pick = g.pickController
	}
	if g.chance(1, 4) {
		most = 4
	}
	var ids []sim.NodeID
	for range most {
		if id := pick(); !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

func (g *generator) names(ids []sim.NodeID) []string {
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = g.name(id)
	}
	return names
}

// pickService returns a random service that is hosted from the start, and all or one of the routers of its line.
func (g *generator) pickService() (string, []string) {
	s := &g.plan.Services[g.rng.Below(uint64(len(g.plan.Services)))]
	names := s.Names()
	name := names[g.rng.Below(uint64(min(len(names), 4)))] // few, so that the same service changes often
	on := s.On
	onManyRouters := len(on) == 1 && on[0] == plan.GroupRouters && g.plan.Routers > 8
	// Half of the time, and always in a large cluster, narrow the choice to one of the first four routers.
	if g.chance(1, 2) || onManyRouters {
		ids := g.plan.Resolve(on, noLeader)
		on = []string{g.name(ids[g.rng.Below(uint64(min(len(ids), 4)))])}
	}
	return name, slices.Clone(on)
}

// pickLink returns the ends of a random link, usually between a router and a controller and otherwise between two
// controllers.
func (g *generator) pickLink() (sim.NodeID, sim.NodeID) {
	a, b := g.pickController(), g.pickRouter()
	if g.plan.Controllers > 1 && g.chance(1, 4) {
		for b = g.pickController(); a == b; {
			b = g.pickController()
		}
	} else if g.chance(1, 2) {
		a, b = b, a
	}
	return a, b
}

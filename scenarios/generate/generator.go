package generate

import (
	"slices"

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

	from, to     sim.Time // of the timeline
	constraints  constraints
	episodeNames []string // episodeNames lists the episodes that were added, for the description.
	tried        map[string]int
	newServices  int  // services declared by the timeline
	memberLeaves bool // a controller leaves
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
	work     sim.Duration
}

// writeMax is the longest time that a write takes, with repeated attempts.
const writeMax = 8 * sim.Second

func (a span) overlaps(b span) bool { return a.node == b.node && a.from <= b.to && b.from <= a.to }

// constraints are the conditions that the directives of a scenario impose on each other.
type constraints struct {
	busy         []span          // the node changes its state
	alive        []span          // the node must not change its state
	unsureLeader []span          // the cluster may have no leader
	needLeader   []sim.Time      // there must be a leader
	noWrites     []span          // nothing can be written
	absent       []span          // controllers that are down or cut off
	writes       []operatorWrite // there must be a leader that can write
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
	all := g.constraints
	all.busy = append(slices.Clip(all.busy), d.busy...)
	all.alive = append(slices.Clip(all.alive), d.alive...)
	all.unsureLeader = append(slices.Clip(all.unsureLeader), d.unsureLeader...)
	all.needLeader = append(slices.Clip(all.needLeader), d.needLeader...)
	all.noWrites = append(slices.Clip(all.noWrites), d.noWrites...)
	all.absent = append(slices.Clip(all.absent), d.absent...)
	all.writes = append(slices.Clip(all.writes), d.writes...)
	// A node that one episode disturbs (busy) must not be disturbed or needed (alive) by another.
	if anyOverlap(g.constraints.busy, d.busy) || anyOverlap(all.alive, d.busy) || anyOverlap(g.constraints.busy, d.alive) {
		return false
	}
	// Check that the draft takes no leader from earlier directives, and that they take none from the draft.
	before := append(slices.Clip(g.constraints.noWrites), g.leaderlessSpans(g.constraints.absent)...)
	noWrites := append(slices.Clip(all.noWrites), g.leaderlessSpans(all.absent)...)
	if !leaderPresent(g.constraints.needLeader, all.unsureLeader, noWrites) ||
		!leaderPresent(d.needLeader, g.constraints.unsureLeader, before) {
		return false
	}
	for _, a := range all.writes {
		if !writeSucceeds(a, noWrites) {
			return false
		}
	}
	g.constraints = all
	g.plan.Steps = append(g.plan.Steps, d.steps...)
	return true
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
	// This is a series of writes, each of which takes write.work.
	if write.to > write.from {
		return !anyOverlap(noWrites, []span{{from: write.from, to: write.to.Add(write.work)}})
	}
	// Postpone a single write past every span that it overlaps.
	at := write.from
	for moved := true; moved; {
		moved = false
		for _, w := range noWrites {
			if w.from <= at.Add(write.work) && at <= w.to {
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
	var leaderless []span
	for _, a := range absent {
		leaderless = append(leaderless, span{from: a.from, to: a.from.Add(electionMax)},
			span{from: a.to, to: a.to.Add(electionMax)})
		// Count the voters that are absent when a begins, and find when the first of them returns.
		gone, back := 0, a.to
		for _, b := range absent {
			if b.from <= a.from && a.from <= b.to && int(b.node) <= g.plan.Voters {
				gone++
				back = min(back, b.to)
			}
		}
		// No majority is left.
		if gone > (voters-1)/2 {
			leaderless = append(leaderless, span{from: a.from, to: back.Add(electionMax)})
		}
	}
	return leaderless
}

// chooseTimeRange picks the interval g.from to g.to in which directives are placed. It also records that, during the
// first election, there may be no leader and nothing can be written.
func (g *generator) chooseTimeRange() {
	g.to = sim.Time([]sim.Duration{1, 2, 2, 3, 5, 10, 20}[g.rng.Below(7)] * sim.Minute)
	g.from = sim.Time(30 * sim.Second)
	if g.rng.Chance(1, 4) {
		g.from = 0 // faults from the start
	}
	g.constraints.noWrites = []span{{to: sim.Time(electionMax)}}
	g.constraints.unsureLeader = g.constraints.noWrites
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
	last := max(g.from, g.to.Add(-length))
	if n := len(g.plan.Steps); n > 0 && g.rng.Chance(1, 2) {
		near := g.plan.Steps[g.rng.Below(uint64(n))].At
		reach := []sim.Duration{10 * sim.Millisecond, sim.Second, 5 * sim.Second, 40 * sim.Second}[g.rng.Below(4)]
		if at := near.Add(g.rng.Between(0, reach)); at >= g.from && at <= last {
			return at / sim.Time(sim.Millisecond) * sim.Time(sim.Millisecond)
		}
	}
	return max(g.from, roundTime(&g.rng, g.from.Add(g.rng.Between(0, last.Sub(g.from)))))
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
	if g.chance(1, 2) || len(on) == 1 && on[0] == plan.GroupRouters && g.plan.Routers > 8 {
		ids := g.plan.Resolve(on, 0)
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

package view

import (
	"cmp"
	"slices"

	"gyre/checker/internal/clock"
	"gyre/checker/internal/scope"
	"gyre/model"
	"gyre/model/raftlog"
	"gyre/sim"
)

// This file derives the healthy core from the scenario's faults: a majority of voters that reach each other. The clock
// of a router's terminators runs while the router can reach a member of the core, whatever else is broken.

// hopsPerWrite is the number of messages in a create or a delete.
const hopsPerWrite = clock.HopsPerRepair / 2

// A core is a set of controllers that owes progress.
type core struct {
	members     controllers // without a core, all that run
	obstacle    clock.Obstacle
	delays      [maxControllers]sim.Duration // what faults add to a hop between the leader and each member
	delay       sim.Duration                 // the most of those
	quorumDelay sim.Duration                 // the most within its fastest majority
	lag         sim.Duration                 // what they add to each entry that its leader applies
}

// updateCore must be called after each change of the faults, the membership or the leader.
func (v *View) updateCore() {
	v.scopes.Leader = v.Leader.Node
	if found := v.findCore(); found != v.core {
		v.beforeCoreChanges(&found)
		v.core = found
		v.Clock.SetObstacle(scope.All(), found.obstacle, v.Now)
		for i := range v.Routers {
			v.updateCutOff(&v.Routers[i])
		}
	}
	// The first election does not excuse an outage, unless a controller has crashed.
	if v.InCore(v.Leader.Node) || v.Leader.Term == 0 && !v.net.ctlCrashed {
		v.Clock.AwaitElection(0)
	} else {
		v.Clock.AwaitElection(v.electionDue())
	}
}

// beforeCoreChanges restarts the deadlines that a change of the core concerns.
func (v *View) beforeCoreChanges(next *core) {
	if next.obstacle != clock.None || next.quorumDelay != v.core.quorumDelay || next.lag != v.core.lag {
		v.Clock.Extend(scope.All(), v.Now)
		return
	}
	for k, ctl := range v.net.ctls {
		if next.members.has(k) != v.core.members.has(k) || next.delays[k] != v.core.delays[k] {
			v.extendFor(ctl, 0)
		}
	}
	v.formerDelay.add(v.core.delay, v.Clock.LastRestart(scope.All()), v.Now)
}

// A formerDelay is a delay that has changed without a restart of the clock. It goes on lengthening the limits until
// the next restart, or a deadline could move into the past.
type formerDelay struct {
	length sim.Duration
	until  sim.Time
}

func (f *formerDelay) add(length sim.Duration, lastRestart, now sim.Time) {
	if length > 0 {
		*f = formerDelay{max(length, f.since(lastRestart)), now}
	}
}

// since returns the delay if it has been in force after a time.
func (f *formerDelay) since(from sim.Time) sim.Duration {
	if f.until > from {
		return f.length
	}
	return 0
}

// electionDue returns until when the last fault of a controller explains elections. Later ones are the cluster's own
// doing.
func (v *View) electionDue() sim.Time {
	elections := clock.ElectionAttempts * raftlog.LongestElection(v.params)
	return max(v.Clock.Phase(scope.All()).Since, v.lastFollowerFault).Add(max(clock.OutageLimit, elections))
}

// leaderChanged handles the election or the loss of a leader.
func (v *View) leaderChanged() {
	v.History.SetLeader(v.Leader.Node)
	if v.Now <= v.electionDue() {
		v.Clock.Extend(scope.All(), v.Now)
		if v.lastFollowerFault > v.Clock.Phase(scope.All()).Since { // That fault has not spared the leader after all.
			v.reachLate(scope.All(), v.lastFollowerFault)
		}
	}
	v.updateCore()
}

func (v *View) findCore() core {
	x := &v.net
	var running controllers
	for k, ctl := range x.ctls {
		running.put(1<<k, x.members.has(k) && !x.killed[ctl] && !x.paused[ctl])
	}
	slow := v.tooSlow(running)
	none := func(o clock.Obstacle) core { return core{members: running, obstacle: o} }
	peers, isPartial := v.peersAmong(running)
	hasMajority := func(set controllers) bool { return x.isMajority(set &^ slow) }
	isReadOnly := func(ctl sim.NodeID) bool { return x.faults[fault{kindOf(model.OpReadOnly), ctl, 0}] }
	centre, leader := slices.IndexFunc(peers[:], hasMajority), slices.Index(x.ctls, v.Leader.Node)
	switch {
	case slices.ContainsFunc(x.ctls, isReadOnly):
		return none(clock.ReadOnly)
	case centre < 0:
		return none(clock.NoMajority)
	case leader >= 0 && (slow & running).has(leader):
		return none(clock.SlowLeader)
	case leader >= 0 && hasMajority(peers[leader]):
		centre = leader
	case isPartial:
		return none(clock.PartialPartition)
	case x.left != 0 || (x.members >= 1<<x.founders || x.demoted != 0) && peers[centre] != x.members:
		return none(clock.MembershipChange)
	}
	found := core{members: peers[centre] &^ slow}
	if centre == leader {
		found.lag = x.lag[v.Leader.Node]
	}
	for k, ctl := range x.ctls {
		if found.members.has(k) {
			found.delays[k] = v.delayAt(ctl) + x.roundTrip(x.ctls[centre], ctl)/2
		}
	}
	found.delay = slices.Max(found.delays[:])
	found.quorumDelay = max(found.delays[centre], x.delayOfFastestMajority(&found))
	return found
}

// tooSlow returns the controllers that owe nothing because they are slow. A cluster does without those that need longer
// than the timeout of a request. If it cannot, because one of them leads or the others are no majority, it still makes
// its writes, though late. A lag below clock.LongestLag then only lengthens the limits.
func (v *View) tooSlow(running controllers) controllers {
	x := &v.net
	var slow, stalled controllers
	for k, ctl := range x.ctls {
		slow.put(1<<k, v.delayAt(ctl) >= model.DialWait)
		stalled.put(1<<k, x.lag[ctl] >= clock.LongestLag || v.delayAt(ctl)-x.lag[ctl] >= model.DialWait)
	}
	areNeeded := slow&running&x.bitOf(v.Leader.Node) != 0 || !x.isMajority(running&^slow)
	if areNeeded {
		return stalled
	}
	return slow
}

func (x *network) delayOfFastestMajority(c *core) sim.Duration {
	least := c.delay
	for _, limit := range c.delays[:len(x.ctls)] {
		var within controllers
		for k := range x.ctls {
			within.put(1<<k, c.members.has(k) && c.delays[k] <= limit)
		}
		if x.isMajority(within) {
			least = min(least, limit)
		}
	}
	return least
}

// peersAmong returns for each of some controllers those with which it can run raft, including itself. isPartial is set
// unless they fall into groups that hear nothing of each other.
func (v *View) peersAmong(set controllers) (peers [maxControllers]controllers, isPartial bool) {
	x, p := &v.net, v.params
	timeout := cmp.Or(min(p.RaftHeartbeat, p.RaftLease), model.DialWait) - 2*(p.Latency+p.Jitter)
	for i, a := range x.ctls {
		for k, b := range x.ctls {
			switch delay := x.roundTrip(a, b); {
			case !set.has(i) || !set.has(k):
			case len(x.faults) == 0 || x.canConnect(a, b) && (delay == 0 || delay < timeout):
				peers[i] |= 1 << k
			case !x.links[[2]sim.NodeID{a, b}].partitioned:
				isPartial = true
			}
		}
	}
	for i := range x.ctls {
		for k := range x.ctls {
			isPartial = isPartial || peers[i].has(k) && peers[i] != peers[k]
		}
	}
	return peers, isPartial
}

// roundTrip returns what faults add to a round trip between two nodes.
func (x *network) roundTrip(a, b sim.NodeID) sim.Duration {
	if len(x.links) == 0 {
		return 0
	}
	return x.links[[2]sim.NodeID{a, b}].delay + x.links[[2]sim.NodeID{b, a}].delay
}

// delayAt returns what lag and overload add to the work of a node on one message.
func (v *View) delayAt(node sim.NodeID) sim.Duration {
	slowdown := sim.Duration(max(0, v.net.load[node]-1))
	return v.net.lag[node] + slowdown*(v.params.HandlerMax+v.params.ApplyCost)
}

// updateCutOff stops the clock of a router that the scenario keeps from the core, or restarts it.
func (v *View) updateCutOff(r *Router) {
	x, reaches, delay := &v.net, false, sim.Duration(0)
	for k, ctl := range x.ctls {
		if x.faults[fault{nonMemberChannel, r.Node, ctl}] {
			reaches = false
			break
		}
		if v.core.members.has(k) && (r.mayDial(k) || r.To(ctl)) && x.canConnect(r.Node, ctl) {
			reaches, delay = true, max(delay, x.roundTrip(r.Node, ctl)/2)
		}
	}
	obstacle := clock.None
	if !reaches || x.killed[r.Node] || x.paused[r.Node] {
		obstacle = clock.RouterCutOff
	}
	v.Clock.SetObstacle(scope.Scope{Router: r.Node}, obstacle, v.Now)
	r.formerDelay.add(r.delay, v.Clock.LastRestart(scope.Scope{Router: r.Node}), v.Now)
	r.delay = delay + v.delayAt(r.Node)
}

// InCore reports whether a controller belongs to the healthy core.
func (v *View) InCore(ctl sim.NodeID) bool {
	return v.core.obstacle == clock.None && v.core.members&v.net.bitOf(ctl) != 0
}

// Slack returns by how much the injected delays, and the writes that are ahead of it, lengthen a repair within s.
func (v *View) Slack(s scope.Scope) sim.Duration { return v.SlackSince(s, v.Now) }

// SlackSince is Slack for a repair that has been owed since a time. Delays that have ended since then count too.
func (v *View) SlackSince(s scope.Scope, from sim.Time) sim.Duration {
	restart := max(from, v.Clock.LastRestart(s))
	delay := max(v.core.delay, v.formerDelay.since(restart))
	if i := v.Router(s.Router); i >= 0 {
		delay += max(v.Routers[i].delay, v.Routers[i].formerDelay.since(restart))
	}
	if s.Program != 0 {
		delay += v.delayAt(s.Program) + v.net.roundTrip(s.Program, s.Router)/2
	}
	return clock.HopsPerRepair*delay + v.queueTime(from, delay-v.core.lag)
}

// IsProgramCutOff reports whether the scenario keeps the program of a place from asking for its terminator. The program
// needs its router, and a controller of the core that knows its session.
func (v *View) IsProgramCutOff(p *Place) bool {
	x := &v.net
	program, ok := v.SDKs.Host(p.Index)
	if !ok {
		return false
	}
	if x.paused[program] || !x.canConnect(program, p.Router) {
		return true
	}
	serves := func(ctl sim.NodeID) bool { return v.InCore(ctl) && x.canConnect(program, ctl) }
	if k, isLegacy := x.issuers[p.Index]; isLegacy && x.members.has(k) {
		return !serves(x.ctls[k]) || !x.canConnect(p.Router, x.ctls[k])
	}
	return v.core.obstacle == clock.None && !slices.ContainsFunc(x.ctls, serves)
}

// HasMixedVersions reports whether the running controllers have told each other of different versions. OpenZiti then
// refuses every write.
func (v *View) HasMixedVersions() bool {
	var first uint64
	for k, version := range v.net.versions {
		if version != 0 && v.net.up.has(k) && v.net.members.has(k) {
			first = cmp.Or(first, version)
			if version != first {
				return true
			}
		}
	}
	return false
}

package modellog

import (
	"cmp"
	"maps"
	"slices"

	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// boot starts the log of a process. A controller that was just started knows of no leader and has no connections.
func (x *eventLogger) boot(s sim.Stamp) {
	c := &controller{
		node: s.Node, release: x.release, peers: map[sim.ConnID]sim.NodeID{}, versions: map[sim.NodeID]model.Release{},
		arriving: map[sim.ConnID]sim.NodeID{}, routers: map[sim.ConnID]sim.NodeID{},
	}
	x.controllers[s.Node] = c
	x.logLeader(s.At, c, 0)
}

// login logs that a process with an SDK has logged in. The model has no such step, so it is logged when the
// process starts, at the first controller that is up.
func (x *eventLogger) login(s sim.Stamp) {
	ids := slices.Sorted(maps.Keys(x.controllers))
	if len(ids) == 0 {
		return
	}
	c := x.controllers[ids[0]]
	x.logEvent(s.At, c, eventlog.Event{Kind: eventlog.LoggedIn, Entity: "identities", ID: x.name(s.Node)})
	x.logConnect(s.At, c, "identity", s.Node, s.Node)
}

// connected reports whether one of the connections is to a node.
func connected(conns map[sim.ConnID]sim.NodeID, node sim.NodeID) bool {
	return slices.Contains(slices.Collect(maps.Values(conns)), node)
}

// peerUp handles a new connection to another controller. Two controllers may have two for a moment.
func (x *eventLogger) peerUp(s sim.Stamp, c *controller, conn sim.ConnID, peer sim.NodeID) {
	known := connected(c.peers, peer)
	c.peers[conn] = peer
	if !known {
		x.logPeerState(s.At, c, peer, true)
	}
}

// accept logs that a router is online, once the controller has accepted its connection. A process that runs with
// another router's identity is logged as that router.
func (x *eventLogger) accept(s sim.Stamp, c *controller, conn sim.ConnID) {
	process, ok := c.arriving[conn]
	if !ok {
		return
	}
	delete(c.arriving, conn)
	router := x.identities[process]
	c.routers[conn] = router
	x.logConnect(s.At, c, "router", router, process)
	x.logRouterState(s.At, c, router, true)
}

// connectionClosed logs that a router went offline or a peer disconnected. A peer counts as gone only when its
// last connection closes, which may end read-only mode.
func (x *eventLogger) connectionClosed(s sim.Stamp, c *controller, conn sim.ConnID) {
	delete(c.arriving, conn)
	if router, ok := c.routers[conn]; ok {
		delete(c.routers, conn)
		x.logRouterState(s.At, c, router, false)
	}
	peer, ok := c.peers[conn]
	if !ok {
		return
	}
	delete(c.peers, conn)
	if !connected(c.peers, peer) {
		delete(c.versions, peer)
		x.logPeerState(s.At, c, peer, false)
		x.updateReadOnly(s, c)
	}
}

// updateReadOnly logs a change between read-only and read-write mode. A controller is read-only while a peer has
// another version or the operator forces it.
func (x *eventLogger) updateReadOnly(s sim.Stamp, c *controller) {
	readOnly := c.forcedReadOnly
	for _, v := range c.versions {
		readOnly = readOnly || v != c.release
	}
	if readOnly == c.readOnly {
		return
	}
	kind := eventlog.ReadWrite
	if readOnly {
		kind = eventlog.ReadOnly
	}
	c.readOnly = readOnly
	x.logEvent(s.At, c, eventlog.Event{Kind: kind})
}

// rowsOf returns the rows of a router, ordered by id.
func (x *eventLogger) rowsOf(router sim.NodeID) []ledger.Row {
	var list []ledger.Row
	for _, r := range x.terminators {
		if r.Router == router {
			list = append(list, r)
		}
	}
	slices.SortFunc(list, func(a, b ledger.Row) int { return cmp.Compare(a.Term, b.Term) })
	return list
}

// applied handles the note m, with which controller c says that it has applied an entry of the raft log. The first
// controller to apply an entry determines which terminators it changes. Only the leader writes them to its event log.
func (x *eventLogger) applied(s sim.Stamp, c *controller, m *model.Msg) {
	slot := &x.changes[m.Index%changesKept]
	if e := x.ledger.Apply(m); e != nil { // No controller has applied it before.
		x.recordChange(slot, m.Index)
	}
	changeKept := slot.index == m.Index // x.changes is a ring buffer, so a later entry may have taken the slot.
	if e, ok := m.Body.(*model.Entry); ok && c.leads && changeKept {
		x.logEntry(s.At, c, e, slot)
	}
}

// recordChange saves in slot which terminators the raft log entry with this index has just created and deleted,
// and updates the table of existing terminators. The changes are saved because they are logged only when the
// leader applies the entry, which may be later.
func (x *eventLogger) recordChange(slot *change, index uint64) {
	*slot = change{index: index, created: slot.created[:0], deleted: slot.deleted[:0]}
	for _, f := range x.ledger.Facts() {
		switch f.Kind {
		case ledger.Created:
			x.terminators[f.Row.Term] = f.Row
			slot.created = append(slot.created, f.Row)
		case ledger.Deleted:
			delete(x.terminators, f.Row.Term)
			slot.deleted = append(slot.deleted, f.Row)
		}
	}
}

// logLeadership handles the start and the end of a controller's leadership.
func (x *eventLogger) logLeadership(at sim.Time, c *controller, on bool) {
	c.leads = on
	if !on {
		x.logEvent(at, c, eventlog.Event{Kind: eventlog.LeadershipLost})
		return
	}
	x.logEvent(at, c, eventlog.Event{Kind: eventlog.LeadershipGained})
	x.updateController(at, c, c.node, "raft.leadership.gained")
}

// logLeader logs which controller c considers the leader; 0 is none.
func (x *eventLogger) logLeader(at sim.Time, c *controller, leader sim.NodeID) {
	if leader == 0 {
		x.logEvent(at, c, eventlog.Event{Kind: eventlog.Leaderless})
		return
	}
	x.logEvent(at, c, eventlog.Event{Kind: eventlog.HasLeader, Entity: "controllers", ID: x.name(leader)})
}

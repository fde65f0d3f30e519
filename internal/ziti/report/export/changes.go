package export

import (
	"cmp"
	"maps"
	"slices"

	"gyre/checker/ledger"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/model"
	"gyre/sim"
)

// boot starts the log of a process. A controller that was just started knows of no leader and has no connections.
func (x *events) boot(s sim.Stamp) {
	c := &controller{
		node: s.Node, release: x.release, peers: map[sim.ConnID]sim.NodeID{}, versions: map[sim.NodeID]model.Release{},
		arriving: map[sim.ConnID]sim.NodeID{}, routers: map[sim.ConnID]sim.NodeID{},
	}
	x.controllers[s.Node] = c
	x.follows(s.At, c, 0)
}

// login writes that a process with an SDK has logged in. The model leaves that out. Here it logs in when it starts, at
// the first controller that is up.
func (x *events) login(s sim.Stamp) {
	ids := slices.Sorted(maps.Keys(x.controllers))
	if len(ids) == 0 {
		return
	}
	c := x.controllers[ids[0]]
	x.line(s.At, c, eventlog.Event{Kind: eventlog.LoggedIn, Entity: "identities", ID: x.name(s.Node)})
	x.connect(s.At, c, "identity", s.Node, s.Node)
}

// connected reports whether one of the connections is to a node.
func connected(conns map[sim.ConnID]sim.NodeID, node sim.NodeID) bool {
	return slices.Contains(slices.Collect(maps.Values(conns)), node)
}

// peerUp handles a new connection to another controller. Two controllers may have two for a moment.
func (x *events) peerUp(s sim.Stamp, c *controller, conn sim.ConnID, peer sim.NodeID) {
	known := connected(c.peers, peer)
	c.peers[conn] = peer
	if !known {
		x.peer(s.At, c, peer, true)
	}
}

// accept handles a router's connection that the controller keeps.
func (x *events) accept(s sim.Stamp, c *controller, conn sim.ConnID) {
	process, ok := c.arriving[conn]
	if !ok {
		return
	}
	delete(c.arriving, conn)
	router := x.identities[process]
	c.routers[conn] = router
	x.connect(s.At, c, "router", router, process)
	x.online(s.At, c, router, true)
}

// closed handles the end of a connection.
func (x *events) closed(s sim.Stamp, c *controller, conn sim.ConnID) {
	delete(c.arriving, conn)
	if router, ok := c.routers[conn]; ok {
		delete(c.routers, conn)
		x.online(s.At, c, router, false)
	}
	peer, ok := c.peers[conn]
	if !ok {
		return
	}
	delete(c.peers, conn)
	if !connected(c.peers, peer) {
		delete(c.versions, peer)
		x.peer(s.At, c, peer, false)
		x.compareVersions(s, c)
	}
}

// compareVersions handles news about the versions of the other controllers. If they differ, nothing can be written.
func (x *events) compareVersions(s sim.Stamp, c *controller) {
	readOnly := c.forced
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
	x.line(s.At, c, eventlog.Event{Kind: kind})
}

// rowsOf returns the rows of a router, ordered by id.
func (x *events) rowsOf(router sim.NodeID) []ledger.Row {
	var list []ledger.Row
	for _, r := range x.rows {
		if r.Router == router {
			list = append(list, r)
		}
	}
	slices.SortFunc(list, func(a, b ledger.Row) int { return cmp.Compare(a.Term, b.Term) })
	return list
}

// applied handles an entry of the replicated log that a controller has applied.
func (x *events) applied(s sim.Stamp, c *controller, m *model.Msg) {
	slot := &x.changes[m.Index%changesKept]
	if e := x.ledger.Apply(m); e != nil {
		x.follow(slot, m.Index)
	}
	if e, ok := m.Body.(*model.Entry); ok && c.leads && slot.index == m.Index {
		x.entry(s.At, c, e, slot)
	}
}

// follow notes what the newest entry changed.
func (x *events) follow(slot *change, index uint64) {
	*slot = change{index: index, created: slot.created[:0], deleted: slot.deleted[:0]}
	for _, f := range x.ledger.Facts() {
		switch f.Kind {
		case ledger.Created:
			x.rows[f.Row.Term] = f.Row
			slot.created = append(slot.created, f.Row)
		case ledger.Deleted:
			delete(x.rows, f.Row.Term)
			slot.deleted = append(slot.deleted, f.Row)
		}
	}
}

// leads handles the start and the end of a controller's leadership.
func (x *events) leads(at sim.Time, c *controller, on bool) {
	c.leads = on
	if !on {
		x.line(at, c, eventlog.Event{Kind: eventlog.LeadershipLost})
		return
	}
	x.line(at, c, eventlog.Event{Kind: eventlog.LeadershipGained})
	x.updateController(at, c, c.node, "raft.leadership.gained")
}

// follows handles whom a controller takes for the leader; 0 is nobody.
func (x *events) follows(at sim.Time, c *controller, leader sim.NodeID) {
	if leader == 0 {
		x.line(at, c, eventlog.Event{Kind: eventlog.Leaderless})
		return
	}
	x.line(at, c, eventlog.Event{Kind: eventlog.HasLeader, Entity: "controllers", ID: x.name(leader)})
}

package controller

import (
	"cmp"
	"slices"

	"gyre/model"
	"gyre/model/raftlog"
	"gyre/sim"
)

// peer is another controller, as the mesh sees it (controller/raft/mesh, HEAD). Upstream, raft dials a member when it
// has something to send. Here the member with the lower id dials the other one and keeps trying. A leader also dials
// every member that it has no connection to, because a controller that is joining knows nobody.
type peer struct {
	node      sim.NodeID
	member    bool       // it and this controller are members, as far as this controller has applied
	conn      sim.ConnID // 0 is none
	outbound  bool       // this end dialled the connection
	dialing   bool
	lastHeard sim.Time
	lostAt    sim.Time     // when the last connection ended
	failedAt  sim.Time     // the same, or when a dial has failed since
	retryAt   sim.Time     // of the next dial, while there is no connection
	backoff   sim.Duration // doubled by every failure
	version   uint64       // version of the peer; 0 until its hello arrives
}

// addPeer adds a peer. The list is ordered by node.
func (c *controller) addPeer(id sim.NodeID) {
	if id == c.self {
		return
	}
	c.peers = append(c.peers, peer{node: id})
	slices.SortStableFunc(c.peers, func(a, b peer) int { return cmp.Compare(a.node, b.node) })
}

func (p *peer) connected() bool { return p.conn != 0 }

// peer returns what is known of another controller, or nil if the node is none.
func (c *controller) peer(id sim.NodeID) *peer {
	if int(id) >= len(c.nodeIndex) || id < 0 || c.nodeIndex[id] >= 0 {
		return nil
	}
	return &c.peers[-c.nodeIndex[id]-1]
}

func (c *controller) responsibleForDial(p *peer) bool {
	return p.member && (c.self < p.node || c.isLeader)
}

// needsDial reports whether this controller should dial a peer and is not doing so yet.
func (c *controller) needsDial(p *peer) bool {
	return !p.connected() && !p.dialing && c.responsibleForDial(p)
}

// updateMembership applies a new list of members. A controller that is not a member dials nobody. A connection to a
// controller that has left gets no more heartbeats, and so it ends.
func (c *controller) updateMembership() {
	inside := slices.Contains(c.members.Nodes, c.self)
	for i := range c.peers {
		p := &c.peers[i]
		p.member = inside && slices.Contains(c.members.Nodes, p.node)
	}
}

// dialMembers dials every member without a connection at once, without backoff.
func (c *controller) dialMembers() {
	for i := range c.peers {
		if p := &c.peers[i]; c.needsDial(p) && p.retryAt <= c.now {
			c.dial(p)
		}
	}
	c.armMesh()
}

// meshBackoffMax is the longest wait between dials. Heartbeats of raft to a dead peer back off to half the heartbeat
// timeout (hashicorp/raft 1.7.3, replication.go).
func (c *controller) meshBackoffMax() sim.Duration {
	return max(c.params.RaftHeartbeat/2, c.params.DialFirst)
}

func (c *controller) bootMesh() {
	c.meshTick = c.now.Add(c.params.HeartbeatEvery)
	c.dialMembers()
}

func (c *controller) dial(p *peer) {
	p.dialing = true
	c.out.Dial(p.node, model.Msg{Kind: model.PeerHello, Peer: c.self})
}

// redialNow ends the backoff of a peer, because an operation needs the connection.
func (c *controller) redialNow(p *peer) {
	if c.needsDial(p) {
		c.dial(p)
	}
}

// dialFailed schedules the next dial of a peer after a failed one, with exponential backoff.
func (c *controller) dialFailed(node sim.NodeID) {
	p := c.peer(node)
	if p == nil || !p.dialing {
		return
	}
	p.dialing = false
	p.failedAt = c.now
	p.backoff = min(max(2*p.backoff, c.params.DialFirst), c.meshBackoffMax())
	p.retryAt = c.now.Add(p.backoff)
	c.armMesh()
}

// armMesh arms the timer of the mesh for the next tick or dial, whichever comes first.
func (c *controller) armMesh() {
	at := c.meshTick
	for i := range c.peers {
		if p := &c.peers[i]; c.needsDial(p) {
			at = min(at, p.retryAt)
		}
	}
	c.out.Arm(timerMesh, max(0, at.Sub(c.now)))
}

// tickMesh sends heartbeats to the other controllers if they are due, and dials the members that have no
// connection.
func (c *controller) tickMesh() {
	if c.now >= c.meshTick {
		c.meshTick = c.now.Add(c.params.HeartbeatEvery)
		for i := range c.peers {
			c.heartbeatPeer(&c.peers[i])
		}
	}
	c.dialMembers()
}

// heartbeatPeer sends a heartbeat to a peer, or closes the connection if the peer was silent for too long.
func (c *controller) heartbeatPeer(p *peer) {
	switch {
	case !p.connected(): // There is nothing to do.
	case c.now.Sub(p.lastHeard) > c.params.CloseSilent:
		conn := p.conn
		c.out.Close(conn)
		c.peerDown(p.node, conn)
	case p.outbound && p.member: // Only the side that has dialled sends heartbeats.
		c.out.Send(p.conn, model.Msg{Kind: model.Heartbeat})
	}
}

// peerUp handles a new connection to another controller, which replaces the previous one, and forwards the writes
// that were waiting for it. If both controllers have dialled at the same time, both keep the connection that the
// one with the lower id has dialled.
func (c *controller) peerUp(node sim.NodeID, conn sim.ConnID, dialedByPeer bool) {
	p := c.peer(node)
	sim.Assert(p != nil, "node %d is neither router nor controller", node)
	if !dialedByPeer {
		p.dialing = false
	}
	if p.connected() {
		oldDialedByLower, newDialedByLower := !p.outbound, dialedByPeer
		if selfIsLower := c.self < node; selfIsLower {
			oldDialedByLower, newDialedByLower = p.outbound, !dialedByPeer
		}
		if oldDialedByLower && !newDialedByLower {
			c.out.Close(conn)
			return
		}
		c.out.Close(p.conn)
		c.peerDown(node, p.conn)
	}

	p.conn, p.outbound = conn, !dialedByPeer
	p.lastHeard = c.now
	c.out.Send(conn, model.Msg{Kind: model.PeerHello, Aux: c.version()})
	returnedAt := p.failedAt.Add(c.now.Sub(p.failedAt) / 2) // Only the two bounds are known.
	raftlog.Reconnected(c.log, c.now, node, p.lostAt, returnedAt, c.out)
	waitsForThisPeer := func(o *writeOp) bool { return o.stage == stagePeer && o.peer == node }
	for _, id := range c.findOps(waitsForThisPeer) {
		c.forwardToLeader(c.findOp(id), node)
	}
}

// peerDown handles the loss of the connection to another controller, and schedules a redial. Writes that were
// forwarded over it fail with an unknown outcome.
func (c *controller) peerDown(node sim.NodeID, conn sim.ConnID) {
	p := c.peer(node)
	if p == nil || p.conn != conn {
		return
	}
	wasRefused := p.version == 0 // Only the peer's hello shows that it has accepted the connection.
	p.conn, p.version, p.lostAt, p.failedAt = 0, 0, c.now, c.now
	if c.gossip != nil {
		c.gossip.PeersChanged()
	}
	for _, id := range c.findOps(func(o *writeOp) bool { return o.stage == stageReply && o.conn == conn }) {
		// Other is the code for an unspecific error.
		c.complete(c.findOp(id), model.Other, noIndex)
	}
	p.retryAt = c.now.Add(c.params.DialFirst)
	if wasRefused {
		p.backoff = c.backoffAfterRefusal(p.backoff)
		p.retryAt = c.now.Add(p.backoff)
	}
	c.armMesh()
	c.recordPeerState()
}

// backoffAfterRefusal returns the next wait after a connection that the peer has closed at once. That counts as a
// failed dial, for raft and since ba809e4d2 for the dialer of the mesh (connectionLost in peer_dial_state.go).
func (c *controller) backoffAfterRefusal(last sim.Duration) sim.Duration {
	if c.release <= model.Ziti180 {
		return min(max(2*last, c.params.DialFirst), c.meshBackoffMax())
	}
	return min(max(2*last, sim.Second), sim.Minute)
}

// readOnly reports whether a connected peer runs another version. Then every write is refused.
func (c *controller) readOnly() bool {
	if c.forcedReadOnly {
		return true
	}
	for i := range c.peers {
		if v := c.peers[i].version; v != 0 && v != c.version() {
			return true
		}
	}
	return false
}

// noteIfWritable is called before a change that may make the cluster read-only.
func (c *controller) noteIfWritable() {
	if !c.readOnly() {
		c.writableAt = c.now
	}
}

// handlePeerMessage dispatches a message from another controller. It drops messages from a connection that has
// been replaced.
func (c *controller) handlePeerMessage(from sim.NodeID, conn sim.ConnID, m model.Msg) {
	p := c.peer(from)
	if p == nil || p.conn != conn {
		return
	}
	p.lastHeard = c.now
	switch m.Kind {
	case model.RaftPacket:
		packet, ok := m.Body.(*raftlog.Packet)
		sim.Assert(ok, "a raft packet without a packet")
		c.log.Receive(c.now, from, packet, c.out)
	case model.Forward:
		c.enqueueForwarded(from, conn, m)
	case model.ForwardReply:
		c.handleForwardReply(conn, m)
	case model.PeerHello:
		// A hello carries the peer's version in Aux.
		c.noteIfWritable()
		p.version, p.backoff = m.Aux, 0
		if c.gossip != nil && p.gossips() {
			c.gossip.PeerUp(from)
		}
		c.recordPeerState()
	case model.GossipChange, model.GossipRepair, model.GossipRound, model.Canary:
		// Gossip is queued for a simulated worker pool.
		m.Peer = from
		c.out.Defer(lanePeers, m)
	case model.Heartbeat:
		c.out.Send(conn, model.Msg{Kind: model.HeartbeatReply, Req: m.Req})
	case model.HeartbeatReply: // Updating lastHeard was all there is to do.
	default:
		sim.Assert(false, "controller %d got %v from a controller", c.self, m.Kind)
	}
}

// SendPacket implements raftlog.Host.
func (c *controller) SendPacket(to sim.NodeID, packet *raftlog.Packet) {
	if p := c.peer(to); p != nil && p.connected() {
		c.out.Send(p.conn, model.Msg{Kind: model.RaftPacket, Body: packet})
	}
}

// LeaderChanged is called by the raft log when it learns of a new leader (or noLeader), and records that leader.
// Routers are told when this controller starts to lead, but not when it stops (controller/network, UpdateClusterLeader;
// HEAD).
func (c *controller) LeaderChanged(leader sim.NodeID, _ uint64) {
	wasLeader := c.isLeader
	c.isLeader = leader == c.self
	if c.knownLeader != leader {
		c.knownLeader = leader
		c.out.Note(model.Msg{Kind: model.NoteFollows, Peer: leader})
	}
	if c.isLeader && !wasLeader {
		c.takeUpLeadership()
	}
}

// takeUpLeadership does the work of a newly elected leader: it dials the other members, and tells its routers that it
// leads.
func (c *controller) takeUpLeadership() {
	c.scheduleAudit() // In the baseline algorithm "ideal", the leader compares terminators with policies.
	if c.booted {
		c.dialMembers()
	}
	for i := range c.channels {
		ch := &c.channels[i]
		c.send(ch, model.Msg{Kind: model.LeaderIs, Peer: c.self, Aux: c.claimedTerm()})
		// With an optional fix, a new leader asks each router whether it still hosts its terminators.
		hasTerminators := c.db.router(ch.router).count > 0
		if ch.connected() && hasTerminators && c.applies(fixValidateOnElection) {
			c.scheduleRowValidation(ch)
		}
	}
}

// MembersChanged is called by the raft log when the cluster's membership changes at the given log index. It
// records the members, dials new ones, and sends the list to all routers.
func (c *controller) MembersChanged(index uint64, voters, learners []sim.NodeID) {
	c.members = &model.NodeList{Nodes: sortedUnion(voters, learners)}
	c.confIndex = index
	c.updateMembership()
	if c.booted {
		c.dialMembers()
	}
	for i := range c.channels {
		c.sendAddresses(&c.channels[i])
	}
}

// recordPeerState makes the write by which a leader records that a peer has connected or disconnected
// (AcceptClusterEvent in controller/env/broker.go). Only its index matters: a controller that restarts later than
// another announces a higher one, even in an idle cluster. The first entry of a term stands for a new leader's writes.
func (c *controller) recordPeerState() {
	if c.restartRaisesIndex() && !c.readOnly() {
		c.log.ProposeEmpty(c.now, c.out)
	}
}

// sortedUnion returns the ids of both lists, ascending.
func sortedUnion(a, b []sim.NodeID) []sim.NodeID {
	all := make([]sim.NodeID, 0, len(a)+len(b))
	all = append(append(all, a...), b...)
	slices.Sort(all)
	return all
}

// version returns what peers compare in their hello: a cluster of several versions refuses every write.
func (c *controller) version() uint64 { return c.cfg.Version<<8 | uint64(c.release) }

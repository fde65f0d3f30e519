package controller

import (
	"fmt"
	"slices"

	"gyre/internal/zitibase/gossip"
	"gyre/model"
	"gyre/sim"
)

// A controller of ziti-gossip has a gossip.Store beside its database. Clients get the terminators of both.

// LanesOf returns the lanes of a controller in a run: Lanes, and the pools of gossip if the run needs them.
func LanesOf(cfg *model.Config) []sim.Lane {
	if !cfg.Gossips() {
		return Lanes(&cfg.Params)
	}
	return append(Lanes(&cfg.Params), gossip.Pools(cfg.Params.Design.Cost)...)
}

// gossipHost is what the store sees of its controller. It implements gossip.Controller.
type gossipHost struct {
	c     *controller
	peers []sim.NodeID
}

func (c *controller) bootGossip() {
	if c.release == model.ZitiGossip {
		draw := c.cfg.Seed.Stream(fmt.Sprintf("%s/gossip/%d", c.cfg.Names.Name(sim.Nodes, uint64(c.self)), c.bootCount))
		c.gossip = gossip.NewStore(c.cfg, c.self, c.bootCount, draw, &gossipHost{c: c})
	}
}

func (p *peer) gossips() bool { return model.Release(p.version) == model.ZitiGossip }

// Peers implements gossip.Controller.
func (g *gossipHost) Peers() []sim.NodeID {
	g.peers = g.peers[:0]
	for i := range g.c.peers {
		if p := &g.c.peers[i]; p.gossips() {
			g.peers = append(g.peers, p.node)
		}
	}
	return g.peers
}

// Send implements gossip.Controller.
func (g *gossipHost) Send(to sim.NodeID, m model.Msg) {
	if p := g.c.peer(to); p == nil {
		g.c.send(g.c.channel(to), m)
	} else if p.gossips() {
		g.c.out.Send(p.conn, m)
	}
}

// Arm implements gossip.Controller.
func (g *gossipHost) Arm(timer uint32, after sim.Duration) {
	g.c.out.Arm(timerGossip+sim.TimerID(timer), after)
}

// Note implements gossip.Controller.
func (g *gossipHost) Note(m model.Msg) { g.c.out.Note(m) }

// Policy implements gossip.Controller. In the model a service exists from its first policy on.
func (g *gossipHost) Policy(e *gossip.Entry) (known, allowed bool) {
	c, host := g.c, e.Owner
	if e.N >= model.SDKIndex {
		host = c.cfg.SDKs[e.N-model.SDKIndex]
	}
	has := func(id sim.NodeID) bool { return c.db.lookupPolicy(id, e.Service).service != 0 }
	p := c.db.lookupPolicy(host, e.Service)
	return has(host) || slices.ContainsFunc(c.cfg.Identities(), has), p.mayHost() && p.allowed
}

// interceptGossip handles a router's message if it concerns the gossip protocol, and reports whether it did.
func (c *controller) interceptGossip(ch *channel, m model.Msg) bool {
	switch {
	case m.Kind == model.PeerHello:
		c.startGossipWith(ch, &m)
	case m.Kind.Gossip():
		// Queue it for a worker, with the sender and its connection, so that it can be dropped if the connection ends first.
		m.Router, m.Index = ch.router, uint64(ch.conn)
		c.out.Defer(laneGossip, m)
	case m.Kind == model.ValidateReply && m.Req == translatedValidation:
		// A router that cannot gossip says which of the entries written on its behalf it still hosts. Delete the others.
		c.tombstoneDenied(ch, &m)
	default:
		return false
	}
	return true
}

// startGossipWith handles a router's hello, which names its release and so says whether it can gossip. Either way, the
// controller starts to compare its own records of the router's terminators with the router's.
func (c *controller) startGossipWith(ch *channel, hello *model.Msg) {
	ch.release = helloRelease(hello)
	c.validateRows(ch) // will ask the router whether it still hosts its terminators in the database
	if ch.release == model.ZitiGossip {
		c.send(ch, model.Msg{Kind: model.PeerHello})
		epoch := hello.Index // identifies the router's process
		c.gossip.RouterUp(ch.router, epoch)
	} else {
		// This router cannot gossip, so ask it about the entries that controllers have written on its behalf.
		c.validateTranslated(ch)
	}
}

// runGossipTask passes a message to the store once a worker has picked it up. It drops a router's message if its
// connection has ended meanwhile.
func (c *controller) runGossipTask(lane sim.LaneID, m model.Msg) {
	if lane == lanePeers {
		c.gossip.FromPeer(m.Peer, &m)
	} else if c.channel(m.Router).conn == arrivalConn(&m) {
		c.gossip.FromRouter(m.Router, &m)
	}
}

func (c *controller) expireGossip(timer uint32) {
	c.gossip.Expire(timer)
	if timer == gossip.CheckTimer {
		c.deleteMigratedRows()
	}
}

// gossipOnlyTerminators returns the terminators of a service on a router that are in the gossip store but not in
// the database. 0 stands for any service or router.
func (c *controller) gossipOnlyTerminators(service model.ServiceID, router sim.NodeID) []gossip.Entry {
	if c.gossip == nil {
		return nil
	}
	return slices.DeleteFunc(c.gossip.Shown(service, router), func(e gossip.Entry) bool {
		return c.db.find(e.Term) != nil
	})
}

// deleteUnknownTerminator deletes a terminator after a client's dial has shown that its router does not know it. It
// deletes it from the gossip store if only that has it, and otherwise submits a delete to the raft log.
func (c *controller) deleteUnknownTerminator(call pendingCall) {
	for _, e := range c.gossipOnlyTerminators(call.service, anyRouter) {
		if e.Term == call.term {
			c.gossip.Delete(e, model.ByValidation)
		}
	}
	if c.gossip != nil && c.db.find(call.term) == nil {
		return // the database does not have it, so there is nothing to write to the log
	}
	c.dispatch(&model.Entry{Verb: model.DeleteTerms, Origin: model.ByValidation, Terms: []model.TermID{call.term},
		Source: c.self}, requester{purpose: forNobody})
}

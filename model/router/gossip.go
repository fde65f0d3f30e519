package router

import (
	"slices"

	"gyre/internal/zitibase/gossip"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// gossipHost is what the gossip of ziti-gossip sees of its router. It implements gossip.Router.
type gossipHost struct{ r *Router }

func (r *Router) bootGossip() {
	if r.cfg.Release == model.ZitiGossip {
		r.gossip = gossip.NewOwner(r.cfg, r.self, r.now.Add(r.out.WallOffset()), r.stream("gossip"), gossipHost{r})
	}
}

// gossipBase is the first timer of the gossip.
func (r *Router) gossipBase() sim.TimerID { return timerChannels + 2*sim.TimerID(len(r.channels)) }

// pingTimer is the timer of the fix MendPing.
func (r *Router) pingTimer() sim.TimerID { return r.gossipBase() + sim.TimerID(gossip.OwnerTimers) }

// registryBase is the first timer of the hosting registry.
func (r *Router) registryBase() sim.TimerID {
	if r.gossip != nil {
		return r.pingTimer() + 1
	}
	return r.gossipBase()
}

func (r *Router) expireGossip(timer sim.TimerID) {
	if timer == r.pingTimer() {
		r.edge.pingSDKs()
		return
	}
	r.gossip.Expire(uint32(timer - r.gossipBase()))
}

// With the fix MendPing a router closes the channel of a program that has not answered so many heartbeats.
const (
	pingEvery = sim.Minute
	pingsMax  = 3
)

// pingSDKs sends a heartbeat to each connected SDK, and closes the connections of those that have missed more than
// pingsMax in a row. It runs every pingEvery.
func (e *edge) pingSDKs() {
	e.r.out.Arm(e.r.pingTimer(), pingEvery)
	for _, c := range slices.Clone(e.conns) { // handleClose changes e.conns.
		e.unansweredPings[c.conn]++
		if e.unansweredPings[c.conn] > pingsMax {
			e.r.out.Close(c.conn)
			e.handleClose(c.conn)
		} else {
			e.r.out.Send(c.conn, model.Msg{Kind: model.Heartbeat})
		}
	}
}

func (r *Router) handleGossip(ch *channel, m *model.Msg) {
	if !ch.gossipReady {
		ch.gossipReady = true
		r.gossip.Connected(ch.ctrl)
	}
	r.gossip.Take(ch.ctrl, m)
}

// onlyGossips reports whether the registries need no log, and so never establish anything again.
func (r *Router) onlyGossips() bool { return r.gossip != nil && !gossipHost{r}.Mixed() }

func (ch *channel) usable() bool {
	return ch.gossipReady && ch.connected() && !ch.heartbeat.unresponsive
}

// Subscription implements gossip.Router (GetSubscriptionController in router/env/ctrls.go, 162150a4e).
func (g gossipHost) Subscription() sim.NodeID {
	if leader := g.r.registeredChannel(g.r.leader); leader != nil && leader.usable() {
		return leader.ctrl
	}
	return controllerOf(g.r.pickByMapOrder(func(ch, current *channel) bool {
		return ch.usable() && (current == nil || g.r.isMoreResponsive(ch, current))
	}))
}

// Usable implements gossip.Router.
func (g gossipHost) Usable(ctrl sim.NodeID) bool { return g.r.channelTo(ctrl).usable() }

// Mixed implements gossip.Router (AllControllersHaveCapability).
func (g gossipHost) Mixed() bool {
	for i := range g.r.channels {
		if ch := &g.r.channels[i]; ch.registered && !ch.gossips {
			return true
		}
	}
	return false
}

// Send implements gossip.Router.
func (g gossipHost) Send(ctrl sim.NodeID, m model.Msg) model.Code {
	if ch := g.r.channelTo(ctrl); !ch.gossipReady || !ch.connected() {
		return model.NoChannel
	}
	return g.r.send(ctrl, m)
}

// Arm implements gossip.Router.
func (g gossipHost) Arm(timer uint32, after sim.Duration) {
	g.r.out.Arm(g.r.gossipBase()+sim.TimerID(timer), after)
}

// Answer implements gossip.Router.
func (g gossipHost) Answer(m model.Msg) { g.r.dispatchReply(0, &m) }

// StableID returns the id of the terminator for key, derived from the router, service and index, so that it is the same
// after a restart. It returns 0 if the router makes random ids, as OpenZiti's releases do. Ids are stable only by a
// setting of the gossip-based design, or with an optional fix (S36).
func (e env) StableID(key hosting.Key) model.TermID {
	byDesign := e.r.gossip != nil && e.r.params.Design.IDs == model.IDsStable
	if !byDesign && !e.r.has(fixComputeIDs) {
		return 0
	}
	// If the fix is on, record that it has had an effect, which it has only after a restart.
	if e.r.bootCount > 1 {
		e.r.applies(fixComputeIDs)
	}
	return model.StableID(e.r.cfg.Identity(e.r.self), key.Service, key.Index)
}

// canonGossip writes the gossip's state to the state fingerprint, if the release has gossip.
func (r *Router) canonGossip(c *sim.Canon) {
	if r.gossip == nil {
		return
	}
	for i := range r.channels {
		// gossips: the controller supports gossip. gossipReady: the gossip handshake with it is complete.
		c.Flag("gossips", r.channels[i].gossips)
		c.Flag("shaken", r.channels[i].gossipReady)
	}
	for _, conn := range r.edge.conns {
		c.Int("pings", int64(r.edge.unansweredPings[conn.conn]))
	}
	r.gossip.Canon(c)
}

package controller

import (
	"gyre/model"
	"gyre/sim"
)

// channel is what a controller knows of the control channel of one router. A router has at most one current
// connection.
type channel struct {
	router   sim.NodeID
	conn     sim.ConnID // 0 is none
	since    sim.Time
	heard    sim.Time
	late     []lateMsg     // messages that wait for room in the send queue
	unlisted sim.ConnID    // a connection that is open but not in the table (B42)
	speaks   model.Release // release of the router, in a run with several releases; 0 if it is that of this controller
}

// lateMsg is a message that waits for room in a full send queue.
type lateMsg struct {
	at  sim.Time
	msg model.Msg
}

// lateRetry is the interval at which such messages are tried again.
const lateRetry = 10 * sim.Millisecond

// routerUp handles a new connection of a router (controller/network, controller/handler_ctrl; HEAD). If the router
// already has a connection that is younger than the churn limit, the new one is refused. An older connection is closed.
// The new connection then takes its place. From ziti#4196 on it is refused even so.
func (c *controller) routerUp(ch *channel, conn sim.ConnID) {
	if ch.conn != 0 && c.cfg.Bugs.Has(model.B42) {
		c.confuse(ch, conn)
		return
	}
	if ch.conn != 0 {
		young := c.now.Sub(ch.since) < c.p.ChurnLimit ||
			c.cfg.Cured.Has(24) && c.now.Sub(ch.heard) < c.p.CloseSilent
		if !young {
			c.out.Close(ch.conn)
			c.disconnected(ch)
		}
		if !young && c.prof.refusesSecond { // after the handshake, so the router takes the connection for made
			ch.conn = conn
			c.greet(ch)
			ch.conn = 0
		}
		if young || c.prof.refusesSecond {
			c.out.Close(conn)
			return
		}
	}
	ch.conn, ch.since, ch.heard, ch.speaks = conn, c.now, c.now, 0
	c.greet(ch)
	if c.gossip == nil { // or else after its hello
		c.validateRows(ch)
	}
	c.watchSilence(ch)
}

// validateRows has the rows of a router validated that has connected.
func (c *controller) validateRows(ch *channel) {
	if c.validatesRows(ch) {
		c.out.Defer(laneHandlers, model.Msg{Kind: model.Task, Router: ch.router, Index: uint64(ch.conn)})
	}
}

func (c *controller) routerDown(ch *channel, conn sim.ConnID) {
	if ch.unlisted == conn {
		ch.unlisted = 0
	}
	if ch.conn == conn {
		c.disconnected(ch)
	}
}

func (c *controller) disconnected(ch *channel) {
	ch.conn = 0
	c.loop.due.hurry(c.places[ch.router] - 1)
	c.late -= len(ch.late)
	clear(ch.late)
	ch.late = ch.late[:0]
	c.unsubscribe(ch)
	if c.gossip != nil {
		c.gossip.RouterDown(ch.router)
	}
	c.wakeLoop() // routerChanged: the loop forgets a router that has gone, unless it is back by then
}

// fromRouter starts a handler for a request. Until the handler runs, the Index of the message holds the connection, and
// Aux holds the original Index.
func (c *controller) fromRouter(ch *channel, conn sim.ConnID, m model.Msg) {
	if ch.conn != conn {
		c.fromUnlisted(ch, conn, &m)
		return
	}
	ch.heard = c.now
	if c.gossip != nil && c.gossipFrom(ch, m) {
		return
	}
	switch m.Kind {
	case model.PeerHello:
		ch.speaks = model.Release(m.Aux)
	case model.Heartbeat:
		c.out.Send(conn, model.Msg{Kind: model.HeartbeatReply, Req: m.Req})
	case model.HeartbeatReply:
	case model.ValidateReply:
		if c.prof.queuesDeletes {
			c.tellLoop(event{kind: eventReply, router: ch.router, body: m.Body})
			return
		}
		m.Router = ch.router
		c.out.Defer(laneHandlers, m)
	default:
		m.Router, m.Aux, m.Index = ch.router, m.Index, uint64(conn)
		c.out.Defer(laneHandlers, m)
	}
}

// reply answers a request over the connection on which it came. If that connection has ended, the answer is lost.
func (c *controller) reply(m *model.Msg, answer model.Msg) {
	ch := c.channel(m.Router)
	if ch != nil && ch.conn != 0 && uint64(ch.conn) == m.Index {
		c.send(ch, answer)
	}
}

// send sends a message to a router. If the send queue is full, the message waits, as the goroutine does upstream.
func (c *controller) send(ch *channel, m model.Msg) {
	if ch.conn == 0 {
		return
	}
	if len(ch.late) == 0 && c.out.Send(ch.conn, m) {
		return
	}
	ch.late = append(ch.late, lateMsg{at: c.now, msg: m})
	c.late++
	if c.late == 1 {
		c.out.Arm(timerLate, lateRetry)
	}
}

// flushLate sends waiting messages as far as there is room, and drops those that have waited for the send timeout. The
// algorithm ideal drops nothing, nor does ziti-gossip with the mend wait.
func (c *controller) flushLate() {
	patient := c.db.ideal || c.cfg.Mended(model.MendWait)
	for i := range c.channels {
		ch := &c.channels[i]
		n := 0
		for n < len(ch.late) {
			old := !patient && c.now.Sub(ch.late[n].at) > c.p.RequestTimeout
			if !old && !c.out.Send(ch.conn, ch.late[n].msg) {
				break
			}
			n++
		}
		c.late -= n
		ch.late = append(ch.late[:0], ch.late[n:]...)
	}
	if c.late > 0 {
		c.out.Arm(timerLate, lateRetry)
	}
}

// greet tells a newly connected router which controllers exist (controller/settings.go). Before ziti-1.4.0 the list has
// the index of the newest command, and not that of the membership. Before ziti-1.8.0 a leader does not say that it
// leads.
func (c *controller) greet(ch *channel) {
	switch c.prof.listIndex {
	case byCommand:
		m := model.Msg{Kind: model.CtrlAddresses, Index: c.commands, Body: c.members}
		if c.cfg.From != 0 && c.cfg.Has("ziti-2692") { // the database of before has no list (ziti#2692)
			m.Body, m.Flags = &model.NodeList{}, model.Full
		}
		c.send(ch, m)
	case byMembers:
		c.send(ch, model.Msg{Kind: model.CtrlAddresses, Index: c.confIndex, Body: c.members})
	case withLead:
		c.sendAddresses(ch)
	}
}

// sendAddresses sends the list of controllers (controller/controller.go, ClusterMembersChanged; all releases).
func (c *controller) sendAddresses(ch *channel) {
	m := model.Msg{Kind: model.CtrlAddresses, Index: c.confIndex, Body: c.members}
	if c.log.IsLeader() {
		m.Flags = model.IsLeader
	}
	if c.gossip != nil {
		m.Aux = 1
	}
	c.send(ch, m)
}

// silentAt returns when a channel will be closed if it stays silent. That is never earlier than twice the timeout
// after it has connected.
func (c *controller) silentAt(ch *channel) sim.Time {
	return max(ch.heard.Add(c.p.CloseSilent), ch.since.Add(2*c.p.CloseSilent)) + 1
}

// watchSilence arms one timer for all channels. A message that arrives does not move the timer. When it fires, it
// checks which channels are silent.
func (c *controller) watchSilence(ch *channel) {
	if !c.prof.closesSilent {
		return // ziti#4247
	}
	if at := c.silentAt(ch); at < c.silenceAt {
		c.silenceAt = at
		c.out.Arm(timerSilence, at.Sub(c.now))
	}
}

func (c *controller) closeSilent() {
	for i := range c.channels {
		ch := &c.channels[i]
		if ch.conn == 0 {
			continue
		}
		if c.silentAt(ch) <= c.now {
			c.out.Close(ch.conn)
			c.disconnected(ch)
			continue
		}
		c.watchSilence(ch)
	}
}

// confuse is B42. The controller takes a second connection of a router for the first, because both share one Router
// object. When the first connection ends, its handler removes the router from the table, although the second is still
// open. Upstream the first connection may end at any later time; here it ends at once.
func (c *controller) confuse(ch *channel, conn sim.ConnID) {
	c.out.Close(ch.conn)
	ch.conn, ch.since, ch.heard = conn, c.now, c.now
	c.greet(ch)
	ch.unlisted = conn
	c.disconnected(ch)
}

// fromUnlisted answers a message on a connection that is not in the table (B42). Heartbeats are answered. Every
// request fails, because the controller does not find the router (loadRouter).
func (c *controller) fromUnlisted(ch *channel, conn sim.ConnID, m *model.Msg) {
	if ch.unlisted != conn || conn == 0 {
		return
	}
	switch m.Kind {
	case model.Heartbeat:
		c.out.Send(conn, model.Msg{Kind: model.HeartbeatReply, Req: m.Req})
	case model.CreateRequest:
		c.out.Send(conn, model.Msg{Kind: model.CreateReply, Req: m.Req, Term: m.Term, Code: model.Failed})
	case model.RemoveRequest:
		c.out.Send(conn, model.Msg{Kind: model.RemoveReply, Req: m.Req, Term: m.Term, Code: model.Failed, Body: m.Body})
	}
}

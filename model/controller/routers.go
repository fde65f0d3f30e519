package controller

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// channel is what a controller knows of the control channel of one router. A router has at most one current
// connection.
type channel struct {
	router        sim.NodeID
	conn          sim.ConnID // 0 is none
	connectedAt   sim.Time
	lastHeard     sim.Time
	silentStarts  uint8        // the connections in a row that were closed before anything had come; see silentAt
	backlog       []backlogMsg // messages that wait for room in the send queue
	untrackedConn sim.ConnID   // a connection that is open but not in the table (B42)
	// release of the router, in a run with several releases; 0 if it is that of this controller
	release model.Release
}

// backlogMsg is a message that waits for room in a full send queue.
type backlogMsg struct {
	at  sim.Time
	msg model.Msg
}

// backlogRetry is the interval at which messages in a backlog are tried again.
const backlogRetry = 10 * sim.Millisecond

// routerUp handles a new connection from a router. If the router is connected already, at most one of the two
// connections survives.
func (c *controller) routerUp(ch *channel, conn sim.ConnID) {
	switch {
	case !ch.connected():
		c.acceptRouter(ch, conn)
	case c.has(bugConfusesConnections):
		c.mishandleSecondConnection(ch, conn)
	case c.keepsConnection(ch):
		c.out.Close(conn)
	default:
		// The old connection is dropped. Newer releases refuse the new one as well, so the router has to dial again.
		c.out.Close(ch.conn)
		c.clearChannel(ch)
		if c.profile.refusesSecond {
			c.refuseAfterHandshake(ch, conn)
		} else {
			c.acceptRouter(ch, conn)
		}
	}
}

// keepsConnection reports whether a router's existing connection wins over a new one.
func (c *controller) keepsConnection(ch *channel) bool {
	young := c.now.Sub(ch.connectedAt) < c.params.ChurnLimit
	heardRecently := c.now.Sub(ch.lastHeard) < c.params.CloseSilent
	return young || heardRecently && (c.tellsTwinsApart(ch.router) || c.applies(fixKeepLiveConnection))
}

// tellsTwinsApart reports whether a second process may claim a router's identity, and Gyre's own algorithms have to
// refuse it as the fix for S24 does. Any other router that dials again has lost its connection, and need not wait.
func (c *controller) tellsTwinsApart(router sim.NodeID) bool {
	hasTwin := slices.ContainsFunc(c.cfg.Twins, func(t model.Twin) bool { return t.Of == router })
	return c.isOwnDesign() && hasTwin
}

// refuseAfterHandshake closes a new connection after the router believes that it has connected (ziti#4196). It gets
// no list of controllers, which only a router that was accepted does (RouterConnected in controller/settings.go).
func (c *controller) refuseAfterHandshake(ch *channel, conn sim.ConnID) {
	ch.conn = conn
	c.send(ch, model.Msg{Kind: model.CtrlAddresses}) // This only completes the handshake.
	ch.conn = 0
	c.out.Close(conn)
}

func (c *controller) acceptRouter(ch *channel, conn sim.ConnID) {
	if ch.lastHeard > ch.connectedAt {
		ch.silentStarts = 0
	}
	ch.conn, ch.connectedAt, ch.lastHeard, ch.release = conn, c.now, c.now, 0
	c.sendInitialAddresses(ch)
	if c.gossip == nil { // with gossip, interceptGossip validates after the router's hello
		c.validateRows(ch)
	}
	c.repeatDeleteNotices(ch)
	c.repeatValueReports(ch)
	c.watchSilence(ch)
}

// validateRows schedules the validation of the rows of a router that has connected.
func (c *controller) validateRows(ch *channel) {
	if c.validatesRows(ch) {
		c.scheduleRowValidation(ch)
	}
}

// scheduleRowValidation queues the task that has a router confirm all its terminators; see queueRowsForValidation.
func (c *controller) scheduleRowValidation(ch *channel) {
	c.out.Defer(laneHandlers, model.Msg{Kind: model.Task, Router: ch.router, Index: uint64(ch.conn)})
}

func (c *controller) routerDown(ch *channel, conn sim.ConnID) {
	if ch.untrackedConn == conn {
		ch.untrackedConn = 0
	}
	if ch.conn == conn {
		c.clearChannel(ch)
	}
}

func (ch *channel) connected() bool { return ch.conn != 0 }

// clearChannel forgets a router's connection, with its unsent messages and its subscription, and notifies the
// gossip store and the validation loop.
func (c *controller) clearChannel(ch *channel) {
	ch.conn = 0
	c.validator.due.markDue(c.routerIndex(ch.router)) // the validation loop must look at this router again
	c.backlogLen -= len(ch.backlog)
	clear(ch.backlog)
	ch.backlog = ch.backlog[:0]
	c.unsubscribe(ch)
	if c.gossip != nil {
		c.gossip.RouterDown(ch.router)
	}
	// As after OpenZiti's routerChanged, the loop will forget this router, unless it has reconnected by then.
	c.wakeValidator()
}

// handleRouterMessage receives a message from a router. It answers heartbeats at once. Requests are queued for a
// simulated goroutine pool (laneHandlers), where they may overtake each other.
func (c *controller) handleRouterMessage(ch *channel, conn sim.ConnID, m model.Msg) {
	if ch.conn != conn { // not the connection that the controller has on record for this router
		c.handleUntrackedMessage(ch, conn, &m)
		return
	}
	ch.lastHeard = c.now
	if c.gossip != nil && c.interceptGossip(ch, m) {
		return
	}
	switch m.Kind {
	case model.PeerHello:
		ch.release = helloRelease(&m)
	case model.Heartbeat:
		c.out.Send(conn, model.Msg{Kind: model.HeartbeatReply, Req: m.Req})
	case model.HeartbeatReply: // Updating lastHeard was all there is to do.
	case model.ListMembers:
		if c.profile.listIndex == withLead { // Older releases have no handler for it.
			c.sendAddresses(ch)
		}
	case model.ValidateReply:
		// Newer releases give the reply to the validation loop, and older ones to a handler that deletes at once.
		if c.profile.queuesDeletes {
			c.postValidatorEvent(validatorEvent{kind: eventReply, router: ch.router, body: m.Body})
			return
		}
		m.Router = ch.router
		c.out.Defer(laneHandlers, m)
	default:
		// The handler needs the connection for its reply, and Msg has no field for it. So it travels in Index (see
		// arrivalConn), and the request's own Index moves to Aux.
		m.Router, m.Aux, m.Index = ch.router, m.Index, uint64(conn)
		c.out.Defer(laneHandlers, m)
	}
}

// reply answers a request over the connection on which it came. If that connection has ended, the answer is lost.
func (c *controller) reply(m *model.Msg, answer model.Msg) {
	if answer.Kind == model.CreateReply && answer.Code == model.OK {
		c.clearUnusable(answer.Term)
	}
	ch := c.channel(m.Router)
	if ch != nil && ch.connected() && ch.conn == arrivalConn(m) {
		c.send(ch, answer)
	}
}

// send sends a message to a router, or drops it if the router is not connected. If the send queue is full, the message
// waits in the channel's backlog, as a blocked goroutine does in OpenZiti.
func (c *controller) send(ch *channel, m model.Msg) {
	if !ch.connected() {
		return
	}
	if len(ch.backlog) == 0 && c.out.Send(ch.conn, m) {
		return
	}
	ch.backlog = append(ch.backlog, backlogMsg{at: c.now, msg: m})
	c.backlogLen++
	if c.backlogLen == 1 { // One timer retries the backlogs of all routers.
		c.out.Arm(timerBacklog, backlogRetry)
	}
}

// flushBacklogs retries, in order, the messages that did not fit into the routers' send queues, and drops those that
// have waited longer than the request timeout. Nothing is dropped in the baseline algorithm "ideal" or with the
// optional fix MendWait, and keepsWaiting may exempt changes of the data model. If messages remain, it schedules the
// next retry.
func (c *controller) flushBacklogs() {
	neverDrop := c.db.ideal || c.has(model.MendWait)
	for i := range c.channels {
		ch := &c.channels[i]
		done := 0 // the messages at the front that were sent or dropped
		for ; done < len(ch.backlog); done++ {
			next := &ch.backlog[done]
			tooOld := c.now.Sub(next.at) > c.params.RequestTimeout
			if drop := tooOld && !neverDrop && !keepsWaiting(&next.msg); drop {
				continue
			}
			sent := c.out.Send(ch.conn, next.msg)
			if !sent {
				break // The queue is still full.
			}
		}
		c.backlogLen -= done
		ch.backlog = append(ch.backlog[:0], ch.backlog[done:]...)
	}
	if c.backlogLen > 0 {
		c.out.Arm(timerBacklog, backlogRetry)
	}
}

// silentAt returns when a channel will be closed if it stays silent. That is never earlier than twice the timeout
// after it has connected. With the fix for S85, that time doubles with each connection in a row on which nothing has
// come, because the router's first message needs a round trip.
func (c *controller) silentAt(ch *channel) sim.Time {
	first := 2 * c.params.CloseSilent
	if ch.lastHeard == ch.connectedAt {
		first <<= ch.silentStarts
	}
	return max(ch.lastHeard.Add(c.params.CloseSilent), ch.connectedAt.Add(first)) + 1
}

// watchSilence arms one timer for all channels. A message that arrives does not move the timer. When it fires, it
// checks which channels are silent.
func (c *controller) watchSilence(ch *channel) {
	if !c.profile.closesSilent {
		return // ziti#4247
	}
	if at := c.silentAt(ch); at < c.silenceAt {
		c.silenceAt = at
		c.out.Arm(timerSilence, at.Sub(c.now))
	}
}

// closeSilentChannels disconnects the routers that have sent nothing for too long. For the other connected
// routers, it arms the timer for the next such check.
func (c *controller) closeSilentChannels() {
	for i := range c.channels {
		ch := &c.channels[i]
		if !ch.connected() {
			continue
		}
		if c.silentAt(ch) <= c.now {
			const mostDoublings = 8
			if ch.lastHeard == ch.connectedAt && (c.isOwnDesign() || c.applies(fixWaitForSlowLink)) {
				ch.silentStarts = min(ch.silentStarts+1, mostDoublings)
			}
			c.out.Close(ch.conn)
			c.clearChannel(ch)
			continue
		}
		c.watchSilence(ch)
	}
}

// mishandleSecondConnection models bug B42. The controller takes a second connection of a router for the first,
// because both share one Router object. When the first connection ends, its handler removes the router from the
// table, although the second is still open. In OpenZiti the first connection may end at any later time; here it
// ends at once.
func (c *controller) mishandleSecondConnection(ch *channel, conn sim.ConnID) {
	c.out.Close(ch.conn)
	ch.conn, ch.connectedAt, ch.lastHeard = conn, c.now, c.now
	c.sendInitialAddresses(ch)
	ch.untrackedConn = conn
	c.clearChannel(ch)
}

// handleUntrackedMessage answers a message on a connection that is still open, but that the controller has wrongly
// removed from its table of routers (bug B42). Heartbeats are answered. Every create or remove fails, because the
// controller does not find the router (loadRouter).
func (c *controller) handleUntrackedMessage(ch *channel, conn sim.ConnID, m *model.Msg) {
	if ch.untrackedConn != conn || conn == 0 {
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

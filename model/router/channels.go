package router

import (
	"gyre/model"
	"gyre/model/hosting"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// phase is the state of the connection of a channel.
type phase uint8

const (
	phaseUnwanted  phase = iota // the controller is not known to this router, or no longer
	phaseBackoff                // waiting before the next dial
	phaseDialing                // a dial is under way
	phaseHandshake              // connected, but the controller has not said hello
	phaseReady                  // messages flow
)

// longAgo is a time long before any run.
const longAgo sim.Time = -1 << 62

// channel is what the router knows of one controller: how to dial it, whether it is registered, and its heartbeats.
//
// A lost connection does not end the registration: the channel dials again. Meanwhile a few messages wait in backlog.
// Messages that were under way are lost.
type channel struct {
	ctrl              sim.NodeID
	slot              sim.TimerID // position among the controllers there are, for timer ids
	phase             phase
	removedByOperator bool // the operator told the router to forget it: lists of members do not bring it back

	conn     sim.ConnID // 0 unless greeting or ready
	lastDial uint64     // number of the latest dial; answers to earlier ones are stale
	dialedAt sim.Time   // when that began

	registered      bool
	listed          bool   // the router's own list of members, which it saves, has the controller
	unlisted        bool   // the latest list of the cluster's members lacks the controller
	gossips         bool   // the controller runs ziti-gossip, and so does this router
	removesAsync    bool   // the controller takes removals without a timeout
	gossipReady     bool   // the controller has received the epoch over this connection
	connectCount    uint64 // connections established so far
	backlog         []queuedMsg
	lostAt          sim.Time // when the connection of a registered channel was lost
	readPausedUntil sim.Time // nothing is read from the connection until then; Never if not paused
	unread          []sim.Input[model.Msg]
	heartbeat       heartbeat
	redial          redialPolicy
	refusals        refusals

	readerAsleep  bool // B33: nobody reads
	asleepBacklog []unread
	neverRedial   bool // it is never dialled again: B43, or an empty endpoints file
}

// queuedMsg is a message that waits for a connection. Its sender gives up at until, or never.
type queuedMsg struct {
	m     model.Msg
	until sim.Time
}

func (ch *channel) wanted() bool { return ch.phase != phaseUnwanted }

func (ch *channel) connected() bool { return ch.phase == phaseReady }

// noController stands for the absence of a controller, where the id of one is expected.
const noController sim.NodeID = 0

// channelTo returns the channel to a controller, registered or not.
func (r *Router) channelTo(ctrl sim.NodeID) *channel {
	for i := range r.channels {
		if r.channels[i].ctrl == ctrl {
			return &r.channels[i]
		}
	}
	sim.Assert(false, "router %d: node %d is no controller", r.self, ctrl)
	return nil
}

// connect makes the router connect to a controller and stay connected.
func (r *Router) connect(ctrl sim.NodeID) {
	if ch := r.channelTo(ctrl); !ch.wanted() && !ch.neverRedial {
		ch.redial.reset(r.params)
		r.dial(ch)
	}
}

// removeController closes the channel to a controller and stops redialing it. With notify, the hosting registry
// gets the event Disconnected. Callers set notify for a removal by the operator, but not for a controller that has
// merely left the list of members, because OpenZiti does not tell the registry of that.
func (r *Router) removeController(ctrl sim.NodeID, notify bool) {
	ch := r.channelTo(ctrl)
	if !ch.wanted() {
		return
	}
	// A new dial number makes the router ignore the result of a dial that is under way.
	ch.lastDial++
	r.out.Disarm(ch.dialTimer())
	wasConnected := ch.connected()
	ch.phase = phaseUnwanted
	r.closeConn(ch)
	r.dropChannel(ch, wasConnected, notify)
}

// closeConn closes the connection of a channel, if there is one.
func (r *Router) closeConn(ch *channel) {
	if ch.conn != 0 {
		r.out.Close(ch.conn)
		ch.conn = 0
	}
}

// dropChannel unregisters the channel to a controller: it discards the unsent messages, stops the heartbeats, and
// fails the requests for which either hosting registry awaits a reply. wasConnected makes it report the lost
// connection to observers. With notify it also raises the event Disconnected.
func (r *Router) dropChannel(ch *channel, wasConnected, notify bool) {
	if wasConnected {
		r.noteChannel(ch, false)
	}
	if !ch.registered {
		return
	}
	r.unregister(ch)
	ch.backlog = ch.backlog[:0]
	r.out.Disarm(ch.heartbeatTimer())
	if w, ok := r.registry.(hosting.Waiter); ok {
		w.ChannelClosed(ch.ctrl)
	}
	if w, ok := r.edge.registry.(hosting.Waiter); ok {
		w.ChannelClosed(ch.ctrl)
	}
	if notify {
		r.notifyChannelEvent(hosting.Disconnected, ch.ctrl)
	} else if r.profile.subscribes && r.model.subscribedTo == ch.ctrl {
		// Even without the event, the data model must move its subscription away from this controller.
		r.model.endpointChanged(ch.ctrl) // See endpointsChanged in router/state/manager.go, v1.4.0.
	}
}

// handleHello completes the handshake on a new connection to a controller, and starts what waits for a connection.
func (r *Router) handleHello(ch *channel) {
	r.out.Disarm(ch.dialTimer())
	ch.phase = phaseReady
	ch.redial.succeeded(r.params)
	ch.connectCount++
	const up = true
	r.noteChannel(ch, up) // for observers
	if connectedBefore := ch.registered; connectedBefore {
		r.resumeChannel(ch)
	} else {
		r.openChannel(ch)
	}
	r.allowForSlowLink(ch)
	// In some releases the router tells every controller how far its data model is, to get the missing changes.
	if r.profile.tellsIndex {
		r.transmit(ch, model.Msg{Kind: model.Subscribe, Index: r.model.index})
	}
	r.edge.notifyReconnect(ch) // the part of the router that serves SDKs
	r.maybeStartTunneler()     // the part that hosts services itself
}

// openChannel puts a channel into use after its first connection to a controller: it registers the channel, starts the
// heartbeats, and tells the hosting registry.
func (r *Router) openChannel(ch *channel) {
	r.register(ch)
	ch.heartbeat.begin(r.now)
	r.scheduleHeartbeatCheck(ch)
	r.notifyChannelAdded(ch)
	// Some releases report a first connection as a reconnect as well.
	if r.profile.reportsFirstTwice {
		r.notifyChannelEvent(hosting.Reconnected, ch.ctrl)
	}
}

// resumeChannel puts a channel back into use after a reconnect: it sends the messages that have waited, resumes the
// heartbeats, and tells the hosting registry.
func (r *Router) resumeChannel(ch *channel) {
	r.flushBacklog(ch)
	r.scheduleHeartbeatCheck(ch)
	if r.has(bugNoReconnectEvent) {
		r.model.scheduleSubscriptionCheck() // With the bug there is no event, and only this periodic check notices.
	} else {
		r.notifyChannelEvent(hosting.Reconnected, ch.ctrl)
	}
	// In some releases, handling the reconnect blocks the goroutine that reads from the channel.
	r.pauseReading(ch)
}

// notifyChannelAdded tells the hosting registry of a new channel to a controller.
//
// It models a race in OpenZiti (suspected bug S16): the listener's goroutine may run before the channel counts as
// connected. If the channel leads to the leader, the listener then finds no leader and does nothing. Recordings of
// a real cluster show this in 4 of 14 cases. See Add in router/env/ctrls.go and UnderlayAdded in
// common/ctrlchan/channel.go, 804f55abb.
func (r *Router) notifyChannelAdded(ch *channel) {
	waitsInQueue := len(r.queuedEvents) > 0
	canRace := r.profile.backgroundEvents && ch.ctrl == r.leader && !waitsInQueue
	listenerRunsEarly := canRace && r.raceRNG.Below(7) < 2 // 2 of 7, as in the recordings
	if listenerRunsEarly && !r.applies(fixNotifyWhenConnected) {
		// Deliver the event while the channel looks as if it were not connected yet.
		ch.phase = phaseHandshake
		r.registry.CtrlEvent(hosting.Added, ch.ctrl)
		ch.phase = phaseReady
		r.flushBacklog(ch)
		r.model.endpointChanged(ch.ctrl)
		return
	}
	r.notifyChannelEvent(hosting.Added, ch.ctrl)
}

// handleDisconnect handles the end of a connection to a controller. During the handshake it counts as a failed
// dial. Afterwards the channel stays registered and redials, and the registry is notified.
func (r *Router) handleDisconnect(conn sim.ConnID, from sim.NodeID) {
	ch := r.channelTo(from)
	// Ignore the end of an earlier connection.
	if ch.conn != conn {
		return
	}
	ch.conn = 0
	if ch.phase == phaseHandshake {
		// With this injected bug the router gives up on the controller for good. In OpenZiti that takes a race between two
		// dials; see B43 in model.Catalogue.
		if r.has(bugNeverRedials) {
			ch.phase, ch.neverRedial = phaseUnwanted, true
			return
		}
		r.dialFailed(ch)
		return
	}
	r.redialLost(ch)
}

// redialLost reports that a channel has lost its connection, and dials again. The channel stays registered.
func (r *Router) redialLost(ch *channel) {
	ch.lostAt = r.now
	ch.redial.lost(r.params)
	r.noteChannel(ch, false) // Tell observers that the channel is down.
	r.redialAfter(ch, ch.redial.reconnectDelay(r, ch))
	r.scheduleHeartbeatCheck(ch)
	r.notifyChannelEvent(hosting.Disconnected, ch.ctrl)
}

// closeSilent closes a channel whose controller has not answered heartbeats for too long, and ends its registration
// (ziti#4247). The router dials again only if it has an address for the controller's id (handleChannelClose in
// router/env/ctrls.go). That comes from a list of members, which a standalone controller never sends. With the fix for
// S59 it also comes from the dial that has reached the controller (learnControllerDetail, 9c3c9033b).
func (r *Router) closeSilent(ch *channel) {
	up := ch.connected()
	ch.lastDial++
	r.closeConn(ch)
	r.dropChannel(ch, up, true)
	if r.profile.dialsByID && !ch.listed && !r.applies(fixReconnectSilent) {
		ch.phase = phaseUnwanted
		r.out.Disarm(ch.dialTimer())
		return
	}
	ch.redial.reset(r.params)
	r.redialAfter(ch, r.params.RedialDelay)
}

// notifyChannelEvent tells the registry, and the subscription to the data model, of an event of a control channel.
func (r *Router) notifyChannelEvent(ev hosting.Event, ctrl sim.NodeID) {
	if r.profile.backgroundEvents {
		r.postEvent(channelEvent{ev, ctrl})
	} else {
		r.registry.CtrlEvent(ev, ctrl)
	}
	if r.profile.subscribes && ev != hosting.LeaderChanged {
		r.model.endpointChanged(ctrl)
	}
}

// send sends a message to a controller, or queues it if the channel is registered but disconnected. It returns
// NoChannel if the controller is not registered, and TooBusy if the queue is full.
func (r *Router) send(ctrl sim.NodeID, m model.Msg) model.Code {
	if ctrl == noController {
		return model.NoChannel
	}
	ch := r.channelTo(ctrl)
	switch {
	case !ch.registered:
		return model.NoChannel
	case ch.connected():
		if !r.transmit(ch, m) {
			return model.TooBusy
		}
		return model.OK
	// While disconnected, heartbeats take up room in the queue too.
	case int64(len(ch.backlog))+r.queuedHeartbeats(ch) >= r.backlogLimit():
		return model.TooBusy
	default:
		ch.backlog = append(ch.backlog, queuedMsg{m, r.sendDeadline(&m)})
		return model.OK
	}
}

// sendDeadline returns until when the sender of a message waits. Removes and updates are requests with a timeout,
// and so were creates until ziti-1.1.8. A removal that says which creates were confirmed has none (TrySend in
// removeTerminatorsV2, router/xgress_edge/hosted.go).
func (r *Router) sendDeadline(m *model.Msg) sim.Time {
	list, _ := m.Body.(*model.TermList)
	isAsync := list != nil && list.Made != nil && r.cfg.Release != model.ZitiNext
	hasTimeout := m.Kind == model.RemoveRequest && !isAsync || m.Kind == model.UpdateRequest
	if hasTimeout || m.Kind == model.CreateRequest && !r.profile.triesCreates {
		return r.now.Add(r.params.RequestTimeout)
	}
	return sim.Never
}

// backlogLimit returns how many messages may wait for a connection.
func (r *Router) backlogLimit() int64 {
	if r.profile.maxBacklog == 0 {
		return r.params.SendQueue
	}
	return min(r.profile.maxBacklog, r.params.SendQueue)
}

// transmit sends a message at once. If a heartbeat is due, the message carries it.
func (r *Router) transmit(ch *channel, m model.Msg) bool {
	if !r.out.Send(ch.conn, m) {
		return false
	}
	if r.heartbeatDue(ch, r.now) && r.sendHeartbeat(ch) {
		r.scheduleHeartbeatCheck(ch)
	}
	return true
}

// flushBacklog sends the messages that have waited for the connection. Those that do not fit are lost, and those whose
// sender has given up are not sent: until now they have only taken up room (channel's impl.go, tx).
func (r *Router) flushBacklog(ch *channel) {
	for _, h := range ch.backlog {
		if r.now < h.until {
			r.transmit(ch, h.m)
		}
	}
	clear(ch.backlog)
	ch.backlog = ch.backlog[:0]
}

func (r *Router) noteChannel(ch *channel, on bool) {
	m := model.Msg{Kind: model.NoteChannel, Peer: ch.ctrl, Aux: ch.connectCount}
	if on {
		m.Flags = model.On
	}
	r.out.Note(m)
}

// canon writes the channel to a fingerprint, by which the simulator detects that a state recurs. The strings only label
// the values. Counters that only grow are inside c.Same, which leaves them out of the fingerprint.
func (ch *channel) canon(c *sim.Canon, r *Router) {
	c.Node("ctrl", ch.ctrl)
	c.Int("phase", int64(ch.phase))
	c.Flag("barred", ch.removedByOperator)
	c.Flag("listed", ch.listed)
	ch.redial.canon(c, r)
	ch.refusals.canon(c, r.now)
	c.Same(func(c *sim.Canon) {
		c.Int("conn", int64(ch.conn))
		c.Int("dials", int64(ch.lastDial))
		c.Int("epoch", int64(ch.connectCount))
	})
	c.Flag("registered", ch.registered)
	if !ch.registered {
		return
	}
	ch.heartbeat.Canon(c)
	if ch.removesAsync {
		c.Flag("async", true)
	}
	if !ch.connected() {
		c.When("lost", ch.lostAt)
	}
	if ch.readPausedUntil != sim.Never {
		c.When("deaf", ch.readPausedUntil)
		c.Int("unread", int64(len(ch.unread)))
		for i := range ch.unread {
			ch.unread[i].Msg.Canon(c)
		}
	}
	c.Int("backlog", int64(len(ch.backlog)))
	for _, queued := range ch.backlog {
		queued.m.Canon(c)
		core.CanonTime(c, "until", queued.until)
	}
}

// Limits returns how many operations hold a slot of the control limiter, and its window. Calibration compares them
// with recordings; nothing that steers a run reads them.
func (r *Router) Limits() (taken, window int64) { return int64(len(r.limiter.held)), r.limiter.window }

// Control is the state of a control channel, for calibration.
type Control struct {
	Registered, Connected, Unresponsive bool
	Latency                             sim.Duration
}

// Control returns what this router holds of its channel to ctrl. A channel without registration has no connection and
// counts as unresponsive.
func (r *Router) Control(ctrl sim.NodeID) Control {
	ch := r.channelTo(ctrl)
	c := Control{
		Registered: ch.registered, Connected: ch.registered && ch.connected(), Unresponsive: true,
		Latency: ch.heartbeat.latency,
	}
	if ch.registered {
		c.Unresponsive = ch.heartbeat.unresponsive
	}
	return c
}

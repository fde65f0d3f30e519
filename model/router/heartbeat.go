package router

import (
	"gyre/model"
	"gyre/sim"
)

// fixReconnectSilent is OpenZiti's fix of what a router does about a silent controller.
const fixReconnectSilent model.Suspect = 59

// heartbeat is the heartbeat state of a registered channel (channel's heartbeater.go, router/env/ctrl.go).
//
// OpenZiti checks the channel every HeartbeatCheck. Each check sends a heartbeat if the last one was sent more
// than HeartbeatEvery ago, and decides whether the controller is responsive. Any message carries a heartbeat that
// is due. So without other messages there is one every 11 s. The model arms a timer only for the next check that
// can change anything.
//
// A check decides before it sends its own heartbeat. That is why a silent controller counts as responsive again
// for some seconds after each unanswered heartbeat.
type heartbeat struct {
	started      sim.Time // the checks are at whole multiples of HeartbeatCheck from here
	lastSent     sim.Time // latest heartbeat sent, or longAgo
	lastAnswered sim.Time // latest reply, or started
	latency      sim.Duration
	unresponsive bool
	nextCheck    sim.Time // the check that the timer is armed for, or longAgo
	reconnected  sim.Time // when silence made the router reconnect, or longAgo if a reply has come since
	replyDue     sim.Time // before which no reply can have come over a slow link, or 0; see allowForSlowLink
}

// silentSince returns the time from which the present stage of silence is measured.
func (b *heartbeat) silentSince() sim.Time { return max(b.lastAnswered, b.reconnected, b.replyDue) }

func (b *heartbeat) begin(now sim.Time) {
	*b = heartbeat{started: now, lastSent: longAgo, lastAnswered: now, nextCheck: longAgo, reconnected: longAgo}
}

// Heartbeats returns the timers that send heartbeats or wait for them, given the number of controllers with spares.
func Heartbeats(controllers int) []sim.TimerID {
	timers := make([]sim.TimerID, controllers)
	for i := range timers {
		timers[i] = (&channel{slot: sim.TimerID(i)}).heartbeatTimer()
	}
	return timers
}

// sendsHeartbeats reports whether the router sends heartbeats.
func (r *Router) sendsHeartbeats() bool { return r.params.HeartbeatEvery > 0 }

// checkAfter returns the time of the channel's first heartbeat check after t.
func (r *Router) checkAfter(ch *channel, t sim.Time) sim.Time {
	return tickAfter(ch.heartbeat.started, r.params.HeartbeatCheck, t)
}

// heartbeatDue reports whether a message sent at t would carry a heartbeat.
func (r *Router) heartbeatDue(ch *channel, t sim.Time) bool {
	return r.sendsHeartbeats() && ch.connected() && t.Sub(ch.heartbeat.lastSent) > r.params.HeartbeatEvery
}

// sendHeartbeat sends a heartbeat. Its Req is the time, which comes back with the reply.
func (r *Router) sendHeartbeat(ch *channel) bool {
	if !r.out.Send(ch.conn, model.Msg{Kind: model.Heartbeat, Req: uint64(r.now)}) {
		return false
	}
	ch.heartbeat.lastSent = r.now
	return true
}

// unresponsiveAt reports whether a heartbeat check at time t would find the controller unresponsive: its last
// reply was too slow, a reply is overdue, or it is disconnected. Bug B21 (ignoresSilence) overlooks the last case.
func (r *Router) unresponsiveAt(ch *channel, t sim.Time) bool {
	state := &ch.heartbeat
	if state.latency > r.params.Unresponsive {
		return true
	}
	if state.awaitsReply() && t.Sub(state.lastSent) > r.params.Unresponsive {
		return true
	}
	return !ch.connected() && !r.profile.ignoresSilence
}

// awaitsReply reports whether the latest heartbeat is unanswered.
func (b *heartbeat) awaitsReply() bool { return b.lastSent != longAgo && b.lastAnswered < b.lastSent }

// scheduleHeartbeatCheck arms a channel's timer for the next periodic check of its heartbeats. To save time, checks
// that can have no effect are not simulated.
func (r *Router) scheduleHeartbeatCheck(ch *channel) {
	if !r.sendsHeartbeats() || !ch.registered {
		return
	}
	state := &ch.heartbeat
	if state.nextCheck == r.now {
		return // that check is still to come, and schedules the next
	}
	next := r.nextEffectiveCheck(ch)
	if next == sim.Never {
		state.nextCheck = longAgo // No check is scheduled.
		r.out.Disarm(ch.heartbeatTimer())
		return
	}
	state.nextCheck = next
	r.armAt(ch.heartbeatTimer(), next)
}

// nextEffectiveCheck returns the time of the channel's first periodic check that can have an effect: change whether the
// controller counts as responsive, send a heartbeat, or close a silent channel. It returns Never if there is none.
func (r *Router) nextEffectiveCheck(ch *channel) sim.Time {
	state := &ch.heartbeat
	if upcoming := r.checkAfter(ch, r.now); r.unresponsiveAt(ch, upcoming) != state.unresponsive {
		return upcoming
	}
	firstCheckAfter := func(t sim.Time) sim.Time { return r.checkAfter(ch, max(r.now, t)) }
	next := sim.Never
	if ch.connected() {
		heartbeatDue := state.lastSent.Add(r.params.HeartbeatEvery)
		next = firstCheckAfter(heartbeatDue)
	}
	if state.awaitsReply() && !state.unresponsive {
		replyOverdue := state.lastSent.Add(r.params.Unresponsive)
		next = min(next, firstCheckAfter(replyOverdue))
	}
	if r.profile.closesSilent {
		silentTooLong := state.silentSince().Add(r.params.CloseSilent)
		next = min(next, firstCheckAfter(silentTooLong))
	}
	return next
}

// runHeartbeatCheck performs a channel's periodic check. It updates whether the controller counts as responsive,
// acts if the channel has been silent too long, and sends a heartbeat if one is due.
func (r *Router) runHeartbeatCheck(ch *channel) {
	if !ch.registered {
		return
	}
	state := &ch.heartbeat
	state.nextCheck = longAgo // No check is scheduled.
	if unresponsive := r.unresponsiveAt(ch, r.now); unresponsive != state.unresponsive {
		state.unresponsive = unresponsive
		r.noteResponsive(ch, !unresponsive)
	}
	if r.profile.closesSilent && r.now.Sub(state.silentSince()) > r.params.CloseSilent {
		r.handleSilence(ch)
		return
	}
	if r.heartbeatDue(ch, r.now) {
		r.sendHeartbeat(ch)
	}
	r.scheduleHeartbeatCheck(ch)
}

// allowForSlowLink fixes S85. The handshake has shown how long a round trip takes, and the first reply to a heartbeat
// cannot come sooner. So the silence of a new connection counts only from then on.
func (r *Router) allowForSlowLink(ch *channel) {
	roundTrip := r.now.Sub(ch.dialedAt)
	if roundTrip > r.params.Unresponsive && (r.cfg.Release >= model.Reference || r.applies(fixWaitForSlowLink)) {
		ch.heartbeat.replyDue = r.now.Add(roundTrip)
		r.scheduleHeartbeatCheck(ch)
	}
}

// handleSilence closes a channel that has been silent too long. With the fix for S59, the channel first only loses its
// connection and stays registered, and is closed if it stays silent for as long again (CheckHeartBeat in
// router/env/ctrl.go, 9c3c9033b).
func (r *Router) handleSilence(ch *channel) {
	if hasReconnected := ch.heartbeat.reconnected != longAgo; hasReconnected || !r.applies(fixReconnectSilent) {
		r.closeSilent(ch)
		return
	}
	ch.heartbeat.reconnected = r.now
	if ch.connected() {
		r.closeConn(ch)
		r.redialLost(ch)
	} else {
		r.scheduleHeartbeatCheck(ch)
	}
}

// handleClockStep handles the channels that seem silent because the wall clock was set forward. A router measures their
// silence with that clock (timeSinceLastResponse), and its other timeouts with the monotonic one.
func (r *Router) handleClockStep() {
	step := r.out.WallOffset() - r.wallOffset
	r.wallOffset += step
	for i := range r.channels {
		ch := &r.channels[i]
		seemsSilent := step+r.now.Sub(ch.heartbeat.silentSince()) > r.params.CloseSilent
		if ch.registered && seemsSilent && r.profile.closesSilent && r.sendsHeartbeats() {
			r.handleSilence(ch)
		}
	}
}

func (r *Router) noteResponsive(ch *channel, responsive bool) {
	note := model.Msg{Kind: model.NoteResponsive, Peer: ch.ctrl}
	if responsive {
		note.Flags = model.On
	}
	r.out.Note(note)
}

// handleHeartbeatReply handles the reply to a heartbeat.
func (r *Router) handleHeartbeatReply(ch *channel, m *model.Msg) {
	ch.heartbeat.lastAnswered, ch.heartbeat.reconnected, ch.heartbeat.replyDue = r.now, longAgo, 0
	ch.heartbeat.latency = r.now.Sub(sim.Time(m.Req))
	r.scheduleHeartbeatCheck(ch)
}

// queuedHeartbeats counts the heartbeats in the send queue of a channel without a connection. Each check at which
// one is due adds one. After a second the sender gives up, but the heartbeat stays in the queue.
func (r *Router) queuedHeartbeats(ch *channel) int64 {
	if !r.sendsHeartbeats() {
		return 0
	}
	first := r.checkAfter(ch, max(ch.lostAt, ch.heartbeat.lastSent.Add(r.params.HeartbeatEvery)))
	if first > r.now {
		return 0
	}
	return int64(r.now.Sub(first)/r.params.HeartbeatCheck) + 1
}

// Canon writes the heartbeat state to the state fingerprint. The time of the next check is covered by the timer.
func (b *heartbeat) Canon(c *sim.Canon) {
	c.Same(func(c *sim.Canon) { c.When("born", b.started) })
	if b.lastSent != longAgo {
		c.When("sent", b.lastSent)
	}
	c.When("answered", b.lastAnswered)
	if b.replyDue != 0 {
		c.When("due", b.replyDue)
	}
	if b.reconnected != longAgo {
		c.When("reconnected", b.reconnected)
	}
	c.Span("latency", b.latency)
	c.Flag("unresponsive", b.unresponsive)
}

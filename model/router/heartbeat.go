package router

import (
	"gyre/model"
	"gyre/sim"
)

// heartbeat is the heartbeat state of a registered channel (channel's heartbeater.go, router/env/ctrl.go).
//
// Upstream looks at the channel every HeartbeatCheck. At each look it sends a heartbeat if the last one was sent more
// than HeartbeatEvery ago, and decides whether the controller is responsive. Any message carries a heartbeat that is
// due. So without other messages there is one every 11 s. The model arms a timer only for the next look that can
// change anything.
//
// A look decides before it sends its own heartbeat. That is why a silent controller counts as responsive again for
// some seconds after each unanswered heartbeat.
type heartbeat struct {
	born         sim.Time // the looks are at whole multiples of HeartbeatCheck from here
	sent         sim.Time // latest heartbeat sent, or never
	answered     sim.Time // latest reply, or born
	latency      sim.Duration
	unresponsive bool
	planned      sim.Time // the look the timer is armed for, or never
}

func (b *heartbeat) begin(now sim.Time) {
	*b = heartbeat{born: now, sent: never, answered: now, planned: never}
}

// Heartbeats returns the timers that send heartbeats or wait for them, given the number of controllers with spares.
func Heartbeats(controllers int) []sim.TimerID {
	timers := make([]sim.TimerID, controllers)
	for i := range timers {
		timers[i] = (&channel{slot: sim.TimerID(i)}).beatTimer()
	}
	return timers
}

// beats reports whether the router sends heartbeats.
func (r *Router) beats() bool { return r.p.HeartbeatEvery > 0 }

// look returns the first look after t.
func (r *Router) look(ch *channel, t sim.Time) sim.Time {
	return tickAfter(ch.beat.born, r.p.HeartbeatCheck, t)
}

// beatDue reports whether a message sent at t would carry a heartbeat.
func (r *Router) beatDue(ch *channel, t sim.Time) bool {
	return r.beats() && ch.phase == ready && t.Sub(ch.beat.sent) > r.p.HeartbeatEvery
}

// sendBeat sends a heartbeat. Its Req is the time, which comes back with the reply.
func (r *Router) sendBeat(ch *channel) bool {
	if !r.out.Send(ch.conn, model.Msg{Kind: model.Heartbeat, Req: uint64(r.now)}) {
		return false
	}
	ch.beat.sent = r.now
	return true
}

// judge reports whether a look at time t finds the controller unresponsive.
func (r *Router) judge(ch *channel, t sim.Time) bool {
	b := &ch.beat
	if b.latency > r.p.Unresponsive {
		return true
	}
	if b.awaits() && t.Sub(b.sent) > r.p.Unresponsive {
		return true
	}
	return ch.phase != ready && !r.prof.ignoresSilence
}

// awaits reports whether the latest heartbeat is unanswered.
func (b *heartbeat) awaits() bool { return b.sent != never && b.answered < b.sent }

// planBeat arms the timer of a channel for the next look that can change anything.
func (r *Router) planBeat(ch *channel) {
	if !r.beats() || !ch.registered {
		return
	}
	b := &ch.beat
	if b.planned == r.now {
		return // that look is still to come, and plans the next
	}
	next := r.look(ch, r.now)
	if r.judge(ch, next) == b.unresponsive {
		next = sim.Never
		if ch.phase == ready {
			next = r.look(ch, max(r.now, b.sent.Add(r.p.HeartbeatEvery)))
		}
		if b.awaits() && !b.unresponsive {
			next = min(next, r.look(ch, max(r.now, b.sent.Add(r.p.Unresponsive))))
		}
		if r.prof.closesSilent {
			next = min(next, r.look(ch, max(r.now, b.answered.Add(r.p.CloseSilent))))
		}
	}
	if next == sim.Never {
		b.planned = never
		r.out.Disarm(ch.beatTimer())
		return
	}
	b.planned = next
	r.armAt(ch.beatTimer(), next)
}

// expireBeat looks at a channel.
func (r *Router) expireBeat(ch *channel) {
	if !ch.registered {
		return
	}
	b := &ch.beat
	b.planned = never
	if was := b.unresponsive; r.judge(ch, r.now) != was {
		b.unresponsive = !was
		m := model.Msg{Kind: model.NoteResponsive, Peer: ch.ctrl}
		if was {
			m.Flags = model.On
		}
		r.out.Note(m)
	}
	if r.prof.closesSilent && r.now.Sub(b.answered) > r.p.CloseSilent {
		r.closeSilent(ch)
		return
	}
	if r.beatDue(ch, r.now) {
		r.sendBeat(ch)
	}
	r.planBeat(ch)
}

// answered handles the reply to a heartbeat.
func (r *Router) answered(ch *channel, m *model.Msg) {
	ch.beat.answered = r.now
	ch.beat.latency = r.now.Sub(sim.Time(m.Req))
	r.planBeat(ch)
}

// staleBeats counts the heartbeats in the queue of a channel without connection. Each look at which one is due adds
// one. After a second the sender gives up, but the heartbeat stays in the queue.
func (r *Router) staleBeats(ch *channel) int64 {
	if !r.beats() {
		return 0
	}
	first := r.look(ch, max(ch.lost, ch.beat.sent.Add(r.p.HeartbeatEvery)))
	if first > r.now {
		return 0
	}
	return int64(r.now.Sub(first)/r.p.HeartbeatCheck) + 1
}

// Canon visits the heartbeats. When the next look is shows in the timer.
func (b *heartbeat) Canon(c *sim.Canon) {
	c.Same(func(c *sim.Canon) { c.When("born", b.born) })
	if b.sent != never {
		c.When("sent", b.sent)
	}
	c.When("answered", b.answered)
	c.Span("latency", b.latency)
	c.Flag("unresponsive", b.unresponsive)
}

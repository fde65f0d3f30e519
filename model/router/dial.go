package router

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// helloTimeout is how long the router waits for the controller's first message (channel's connect timeout).
const helloTimeout = 5 * sim.Second

// redialPolicy decides when a channel dials again.
//
// The first connection: exponential backoff from DialFirst, times 1.5 up to DialMax, each wait with jitter of half of
// it both ways (router/env/ctrls.go).
//
// A lost connection before ziti-2.1.0: at once, then every ReconnectEvery (channel v2.0.136, reconnecting_dialer.go).
//
// A lost connection of a grouped channel: at least GroupRedialMin between dials, and after n failures in a row 2^n
// times that, up to GroupRedialMax, without jitter (common/ctrlchan, channel's dial_policy.go).
type redialPolicy struct {
	jitter     sim.Stream
	interval   sim.Duration // the next wait before jitter
	failures   uint32       // in a row, of a grouped channel
	lastDialAt sim.Time     // when the policy of the grouped channel let the latest dial go
}

// reset starts again, for a new channel.
func (d *redialPolicy) reset(p *model.Params) {
	d.interval, d.failures, d.lastDialAt = p.DialFirst, 0, longAgo
}

func (d *redialPolicy) succeeded(p *model.Params) { d.interval, d.failures = p.DialFirst, 0 }

func (d *redialPolicy) lost(p *model.Params) { d.interval, d.failures = p.DialFirst, 0 }

// delayAfterFailure records a failed dial of a controller, and returns how long to wait before the next one. A
// channel that was connected before (registered) uses reconnectDelay in releases with grouped channels, and
// otherwise a fixed interval. A first connection backs off exponentially, with jitter.
func (d *redialPolicy) delayAfterFailure(r *Router, ch *channel) sim.Duration {
	if r.profile.groupsChannels && ch.registered {
		d.failures++
		return d.reconnectDelay(r, ch)
	}
	if ch.registered {
		return r.params.ReconnectEvery
	}
	wait := d.jitter.Between(d.interval/2, d.interval*3/2)
	d.interval = min(d.interval*3/2, r.params.DialMax)
	return wait
}

// reconnectDelay returns how long to wait before redialing a controller after its connection was lost. Old releases
// redial at once. Releases with grouped channels (several connections per channel) keep a minimum gap between dials,
// and add an exponential backoff after failures.
func (d *redialPolicy) reconnectDelay(r *Router, ch *channel) sim.Duration {
	if !r.profile.groupsChannels {
		return 0
	}
	minGap := r.params.GroupRedialMin
	untilGapEnds := d.lastDialAt.Add(minGap).Sub(r.now)
	wait := min(max(0, untilGapEnds), minGap)
	d.lastDialAt = r.now.Add(wait) // The next gap counts from the end of this one, without the backoff.
	if d.failures == 0 {
		return wait
	}
	const maxDoublings = 20 // keeps the shift from overflowing
	backoff := min(minGap<<min(d.failures, maxDoublings), r.params.GroupRedialMax)
	return wait + backoff
}

// canon writes the policy to the state fingerprint. The latest dial matters only while it holds up the next.
func (d *redialPolicy) canon(c *sim.Canon, r *Router) {
	c.Span("interval", d.interval)
	c.Int("failures", int64(d.failures))
	if d.lastDialAt.Add(r.params.GroupRedialMin) > r.now {
		c.When("latest", d.lastDialAt)
	}
	c.Int("drawn", int64(d.jitter.Drawn()))
}

// dial dials a controller. Each dial has a number, so that the router can ignore the result of an earlier one.
func (r *Router) dial(ch *channel) {
	ch.phase, ch.dialedAt = phaseDialing, r.now
	ch.lastDial++
	r.out.Dial(ch.ctrl, model.Msg{Kind: model.OpConnect, Peer: ch.ctrl, Req: ch.lastDial})
}

func (r *Router) redialAfter(ch *channel, wait sim.Duration) {
	if wait == 0 {
		r.out.Disarm(ch.dialTimer())
		r.dial(ch)
		return
	}
	ch.phase = phaseBackoff
	r.out.Arm(ch.dialTimer(), wait)
}

// handleConnect starts the handshake on the connection of a successful dial. It closes a connection from a dial
// that has been superseded, and any incoming one, since controllers do not dial routers.
func (r *Router) handleConnect(in *sim.Input[model.Msg]) {
	if in.Accepted {
		r.out.Close(in.Conn)
		return
	}
	ch := r.channelTo(in.From)
	if !ch.awaitsDial(in.Msg.Req) {
		r.out.Close(in.Conn)
		return
	}
	ch.phase, ch.conn = phaseHandshake, in.Conn
	r.out.Arm(ch.dialTimer(), helloTimeout)
	r.sendHello(ch)
}

// awaitsDial reports whether the dial with this number is the one in progress.
func (ch *channel) awaitsDial(number uint64) bool {
	return ch.phase == phaseDialing && number == ch.lastDial
}

// sendHello announces the router's release and, for gossip, the epoch of its process. A run in which neither matters
// omits the hello.
func (r *Router) sendHello(ch *channel) {
	hello := model.Msg{Kind: model.PeerHello, Aux: uint64(r.cfg.Release)}
	if r.gossip != nil {
		hello.Index = r.gossip.Epoch()
	}
	if mixedReleases := len(r.cfg.Others) > 0; mixedReleases || r.gossip != nil {
		r.out.Send(ch.conn, hello)
	}
}

// handleDialFailed handles a dial that has failed.
func (r *Router) handleDialFailed(in *sim.Input[model.Msg]) {
	if ch := r.channelTo(in.From); ch.awaitsDial(in.Msg.Req) {
		r.dialFailed(ch)
	}
}

// dialFailed plans the next dial. If a connection ends before the hello, the dial has failed as well.
func (r *Router) dialFailed(ch *channel) {
	r.redialAfter(ch, ch.redial.delayAfterFailure(r, ch))
}

// AwaitsRedial reports whether the router waits to dial some controller again.
func (r *Router) AwaitsRedial() bool {
	return slices.ContainsFunc(r.channels, func(ch channel) bool { return ch.phase == phaseBackoff })
}

// expireDial handles the dial timer: the wait is over, or the hello has not come in time.
func (r *Router) expireDial(ch *channel) {
	switch ch.phase {
	case phaseBackoff:
		r.dial(ch)
	case phaseHandshake:
		r.closeConn(ch)
		r.dialFailed(ch)
	}
}

package sdk

import (
	"gyre/model"
	"gyre/sim"
)

// The kinds of SDKs differ in what they do when something closes, and in how long they wait.

// handleBindClosed handles a router's message m that it has ended bind b. The reaction depends on the SDK.
//
// ziti-sdk-jvm ends the listener. ziti-sdk-c backs off and asks for a new session. sdk-golang (the default case)
// binds again at once with its current session. It refreshes the session unless it has done so within half a
// minute, and replaces it after five seconds if the router says that it must.
func (h *Host) handleBindClosed(r *router, b *bind, m *model.Msg) {
	l := h.listenerOf(b.listener)
	if l == nil {
		return
	}
	r.refusals++
	switch h.plan.Client.Kind {
	case model.JVMClient:
		h.endListener(l, m.Code)
	case model.CClient:
		// A bind that was never connected has been refused outright.
		if !b.connected && h.hasBug(model.ForgetsRefused) {
			r.givenUp = true
			return
		}
		// Back off for a random time of up to 1, 2, 4, ... 32 seconds.
		r.bindAt = h.now.Add(h.capBackoff(h.draw.Between(0, min(sim.Second<<min(r.refusals-1, 5), 32*sim.Second))))
		// Drop the session, unless it was replaced already. The bug KeepsToken keeps it after an outright refusal.
		if b.session == l.session && (b.connected || !h.hasBug(model.KeepsToken)) {
			l.session, l.refreshAt = 0, h.now
		}
	default:
		// This proposed fix waits a second before the next bind.
		if h.mends.Has(model.MendPause) {
			r.bindAt = h.now.Add(tick)
		}
		// The router says that the session is unusable. Get a new one after a wait, unless that is already planned, the
		// client ignores such hints, or bug B52 loses the order.
		sessionOver := m.Code == model.WhySession || m.Flags&model.StartOver != 0
		if sessionOver && b.session == l.session && h.startOverAt == sim.Never && !h.hasBug(model.IgnoresHints) &&
			!h.bugs.Has(model.B52) {
			h.startOverAt = h.now.Add(startOverWait)
			h.out.Arm(timerStartOver, startOverWait)
		}
		h.refreshSessionsSoon()
	}
}

// refreshSessionsSoon makes an SDK ask about its sessions after it has lost a bind: sdk-golang unless it has done so
// within half a minute, ziti-sdk-c always.
func (h *Host) refreshSessionsSoon() {
	if h.hasBug(model.KeepsDeadSession) {
		return
	}
	for i := range h.listeners {
		l := &h.listeners[i]
		if l.session != 0 && (h.plan.Client.Kind == model.CClient || h.now.Sub(l.lastRefresh) > refreshMinGap) {
			l.refreshAt = h.now
		}
	}
}

// capBackoff limits a wait to 10 seconds if the proposed fix MendCap is on.
func (h *Host) capBackoff(wait sim.Duration) sim.Duration {
	if h.mends.Has(model.MendCap) {
		return min(wait, 10*sim.Second)
	}
	return wait
}

// redialWait returns how long the SDK waits before it dials a router again. sdk-golang does so at its next tick.
func (h *Host) redialWait(r *router) sim.Duration {
	switch h.plan.Client.Kind {
	case model.CClient:
		return h.draw.Between(0, min(10*sim.Second<<min(r.losses, 4), 160*sim.Second))
	case model.JVMClient:
		return min(3*sim.Second*sim.Duration(r.losses), 15*sim.Second)
	}
	return 0
}

// requestBackoff returns how long the SDK waits after a failed request to a controller, given the number of
// earlier failures in a row. The wait grows exponentially, with the factor and limits of this kind of SDK and
// request.
func (h *Host) requestBackoff(requestKind model.Code, failures uint32) sim.Duration {
	if h.plan.Client.Kind == model.CClient {
		return min(5*sim.Second<<min(failures, 5), 160*sim.Second)
	}
	wait, limit := sim.Second, 10*sim.Second
	if requestKind != model.AskSession {
		wait, limit = 5*sim.Second, sim.Minute
		if h.hasBug(model.WaitsLong) {
			limit = 5 * sim.Minute
		}
	}
	for range min(failures, 16) {
		wait = min(wait*3/2, limit)
	}
	return wait
}

// Looks of an SDK at its session.
const (
	refreshMinGap   = 30 * sim.Second // sdk-golang looks no more often
	refreshIdle     = 30 * sim.Minute // when it has all that it wants
	refreshTunnelC  = 15 * sim.Second // ziti-edge-tunnel, at its services
	refreshTunnelGo = 5 * sim.Minute  // ziti tunnel
)

// nextRefreshDelay returns how long the SDK waits before it next refreshes a listener's session, which tells it
// the usable routers. The wait is short if it knows no router, grows while it knows too few, and is long if it has
// all. Since v1.5.0 sdk-golang uses the long wait as soon as it knows two routers and their number has not
// changed, so it finds a returned router late (sessionRefreshed in ziti/ziti.go, f02693a).
func (h *Host) nextRefreshDelay(l *listener) sim.Duration {
	known := 0
	for i := range h.routers {
		if h.routers[i].known {
			known++
		}
	}
	client, knownBefore := h.plan.Client, l.knownRouters
	l.knownRouters = known
	// Max is the number of routers at which the program wants to bind, or 0 for all.
	tooFew := known < len(h.routers) && (h.plan.Max == 0 || known < h.plan.Max)
	switch {
	// The first two cases are fixed intervals for the C and JVM SDKs. All others are sdk-golang.
	case client.Kind == model.CClient && (client.Tunneler || h.hasBug(model.DropsUnlisted) || tooFew):
		return refreshTunnelC
	case client.Kind != model.GoClient:
		return refreshTunnelGo
	case known == 0:
		return h.draw.Between(32*sim.Second, 56*sim.Second)
	case tooFew && (known < 2 || known != knownBefore || h.hasBug(model.CountsChannels)):
		l.shortRefreshes = min(l.shortRefreshes+1, 10)
		return h.draw.Between(15*sim.Second*sim.Duration(l.shortRefreshes), 45*sim.Second*sim.Duration(l.shortRefreshes))
	case client.Tunneler:
		return refreshTunnelGo
	}
	l.shortRefreshes = 0
	return refreshIdle
}

package sdk

import (
	"gyre/model"
	"gyre/sim"
)

// The kinds of SDKs differ in what they do when something closes, and in how long they wait.

// handleBindClosed handles the message m, in which router r says that it has ended b, the application's request to host
// a service there (a bind). The JVM SDK stops hosting, while the C and Go SDKs bind again, each in its own way.
func (h *Host) handleBindClosed(r *router, b *bind, m *model.Msg) {
	l := h.listenerOf(b.listener)
	if l == nil {
		return
	}
	r.refusals++ // in a row, for the backoff
	sessionEnded := (m.Code == model.WhySession || m.Flags&model.StartOver != 0) && b.session == l.session
	switch h.config.Client.Kind {
	case model.JVMClient:
		h.endListener(l, m.Code)
		if sessionEnded && h.hasRelistenFix() { // The next listener would be refused in the same way.
			l.session = 0
		}
	case model.CClient:
		h.rebindLikeC(l, r, b)
	default:
		if m.Flags&model.NotRetriable != 0 && !h.has(model.IgnoresHints) {
			h.endListener(l, m.Code)
			return
		}
		h.rebindLikeGo(r, sessionEnded)
	}
}

// rebindLikeC reacts as ziti-sdk-c does when router r has ended the bind b of listener l: it delays the next bind by a
// random, exponentially growing time, and asks for a new session. Versions with bugs give the router up, or keep the
// session.
func (h *Host) rebindLikeC(l *listener, r *router, b *bind) {
	refusedOutright := !b.connected // the router never accepted this bind
	if refusedOutright && h.has(model.ForgetsRefused) {
		r.givenUp = true
		return
	}
	maxWait := sim.Second << min(r.refusals-1, 5) // 1, 2, 4, ... 32 seconds
	r.bindAt = h.now.Add(h.capBackoff(h.rng.Between(0, maxWait)))
	alreadyReplaced, keepsSession := b.session != l.session, refusedOutright && h.has(model.KeepsToken)
	if !alreadyReplaced && !keepsSession {
		l.session, l.refreshAt = 0, h.now // forget the session, and ask for a new one at once
	}
}

// The proposed fixes of model.SuspectCures that can be switched on in a program.
const (
	fixPauseBeforeRebind model.Suspect = 41
	fixListenAgain       model.Suspect = 44
	fixRedialSoon        model.Suspect = 49
	fixProbeTimesOut     model.Suspect = 82
	fixKeepTerminator    model.Suspect = 84
	fixWaitForSlowLink   model.Suspect = 85
)

// rebindLikeGo is the reaction of sdk-golang to the end of a bind: it binds again at once, and refreshes its session.
// If the router says that the current session has ended, the SDK replaces it after startOverWait.
func (h *Host) rebindLikeGo(r *router, sessionEnded bool) {
	if h.has(model.MendPause) || h.applies(fixPauseBeforeRebind) {
		r.bindAt = h.now.Add(tick)
	}
	missesHint := h.has(model.IgnoresHints) || h.has(model.B52)
	if sessionEnded && !missesHint && h.startOverAt == sim.Never {
		h.startOverAt = h.now.Add(startOverWait)
		h.out.Arm(timerStartOver, startOverWait)
	}
	h.refreshSessionsSoon()
}

// refreshSessionsSoon makes an SDK ask about its sessions after it has lost a bind: sdk-golang unless it has done so
// within half a minute, ziti-sdk-c always.
func (h *Host) refreshSessionsSoon() {
	if h.has(model.KeepsDeadSession) {
		return
	}
	for i := range h.listeners {
		l := &h.listeners[i]
		if l.hasSession() && (h.config.Client.Kind == model.CClient || h.now.Sub(l.lastRefresh) > refreshMinGap) {
			l.refreshAt = h.now
		}
	}
}

// capBackoff limits a wait to 10 seconds if the proposed fix MendCap is on.
func (h *Host) capBackoff(wait sim.Duration) sim.Duration {
	if h.has(model.MendCap) {
		return min(wait, 10*sim.Second)
	}
	return wait
}

// soon is the longest wait of an SDK with the fix for S49.
const soon = 20 * sim.Second

// redialWait returns how long the SDK waits before it dials a router again. sdk-golang does so at its next tick.
func (h *Host) redialWait(r *router) sim.Duration {
	switch h.config.Client.Kind {
	case model.CClient:
		wait := h.rng.Between(0, min(10*sim.Second<<min(r.failedDials, 4), 160*sim.Second))
		if wait > soon && h.applies(fixRedialSoon) {
			return soon
		}
		return wait
	case model.JVMClient:
		return min(3*sim.Second*sim.Duration(r.failedDials), 15*sim.Second)
	}
	return 0
}

// requestBackoff returns how long the SDK waits after a failed request to a controller, given the number of
// earlier failures in a row. The wait grows exponentially, with the factor and limits of this kind of SDK and
// request.
func (h *Host) requestBackoff(requestKind model.Code, failures uint32) sim.Duration {
	if h.config.Client.Kind == model.CClient {
		wait := min(5*sim.Second<<min(failures, 5), 160*sim.Second) // 5, 10, 20, ... 160 seconds
		if wait > soon && h.applies(fixRedialSoon) {
			return soon
		}
		return wait
	}
	wait, limit := sim.Second, 10*sim.Second
	if requestKind != model.AskSession { // a login, or its renewal
		wait, limit = 5*sim.Second, sim.Minute
		if h.has(model.WaitsLong) {
			limit = 5 * sim.Minute
		}
	}
	for range min(failures, 16) { // The limit is reached within 16 steps.
		wait = min(wait*3/2, limit)
	}
	if wait > soon && h.applies(fixRedialSoon) {
		return soon
	}
	return wait
}

// Intervals at which an SDK refreshes its session.
const (
	refreshMinGap = 30 * sim.Second // sdk-golang refreshes no more often
	refreshIdle   = 30 * sim.Minute // when it has all that it wants
	cServicePoll  = 15 * sim.Second // ziti-edge-tunnel polls its services this often
	goServicePoll = 5 * sim.Minute  // ziti tunnel
)

// nextRefreshDelay returns how long the SDK waits before it next refreshes a listener's session, which tells it the
// usable routers. It updates the listener's count of known routers and its backoff.
func (h *Host) nextRefreshDelay(l *listener) sim.Duration {
	known := 0
	for i := range h.routers {
		if h.routers[i].listed {
			known++
		}
	}
	countChanged := known != l.knownRouters
	l.knownRouters = known
	// The SDK wants all of its routers, or at least Max of them.
	tooFew := known < len(h.routers) && (h.bindsEverywhere() || known < h.config.Max)
	if h.isGoSDK() {
		return h.goRefreshDelay(l, tooFew, countChanged)
	}
	// The C and JVM SDKs use fixed intervals, of which only the C SDK has a short one.
	client := h.config.Client
	if client.Kind == model.CClient && (client.Tunneler || h.has(model.DropsUnlisted) || tooFew) {
		return cServicePoll
	}
	if client.Kind == model.JVMClient && tooFew && h.applies(fixListenAgain) { // It may get its permission back.
		return cServicePoll
	}
	return goServicePoll
}

// goRefreshDelay returns how long sdk-golang waits before it asks a controller again which routers listener l may use.
// The wait is short if the SDK knows no router, grows while it looks for more, and is long otherwise. tooFew says that
// it knows fewer routers than it wants, and countChanged that the last answer changed their number.
func (h *Host) goRefreshDelay(l *listener, tooFew, countChanged bool) sim.Duration {
	// Since v1.5.0 the SDK stops looking once it has two routers and their number is stable, even if it wants more
	// (sessionRefreshed in ziti/ziti.go, f02693a). Older versions, which have the bug CountsChannels, keep looking.
	hasTwoStableRouters := l.knownRouters >= 2 && !countChanged
	keepsLooking := !hasTwoStableRouters || h.has(model.CountsChannels)
	switch {
	case l.knownRouters == 0:
		return h.rng.Between(32*sim.Second, 56*sim.Second)
	case tooFew && keepsLooking:
		// Linear backoff: about 30 seconds more for each refresh in a row that has found too few routers.
		l.shortRefreshes = min(l.shortRefreshes+1, 10)
		steps := sim.Duration(l.shortRefreshes)
		return h.rng.Between(15*sim.Second*steps, 45*sim.Second*steps)
	case h.config.Client.Tunneler: // it polls for its services anyway
		return goServicePoll
	}
	l.shortRefreshes = 0
	return refreshIdle
}

package sdk

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// loginEnd returns the first instant at which the login has expired and no router serves it any more. It returns Never
// if there is no login, or if its channels outlive it: see model.Config.ClosesExpiredLogins.
func (h *Host) loginEnd() sim.Time {
	if !h.api.loggedIn || !h.closesExpiredLogin {
		return sim.Never
	}
	return h.api.renewedAt.Add(model.APISessionTimeout + 1)
}

// renewalDelay returns how long after a login the SDK renews it. Recent SDKs choose a time between half and at most
// five sixths of its life (tokenRefreshTime in ziti/ziti.go, oidc_refresh_delay in library/oidc.c, maintainApiSession
// in ZitiContextImpl.kt). The model takes the latest, which leaves the least time to find a controller. It leaves out
// that older versions of ziti-sdk-c and ziti-sdk-jvm renewed within the last minute.
func (h *Host) renewalDelay() sim.Duration {
	if h.has(model.RenewsLate) {
		return model.APISessionTimeout - 10*sim.Second
	}
	return model.APISessionTimeout * 5 / 6
}

func (h *Host) loginEnded() bool { return h.now >= h.loginEnd() }

// handleUnauthorized reacts to a controller's answer that the API session has expired, by logging in again at once.
// Buggy clients keep retrying with the old session, forever or for a day. l is the listener that the refused request
// was for, or nil.
func (h *Host) handleUnauthorized(l *listener) {
	state := &h.api
	// Remember the first of a series of refusals.
	if state.refusedSince == sim.Never {
		state.refusedSince = h.now
	}
	switch {
	// A login that has expired only because runRefreshes hangs is renewed with its refresh token, which closes no channel.
	case state.refresherHung:
		state.loggedIn, state.retryAt = false, h.now
	// These clients do not log in again, and repeat the request at the next poll.
	case h.has(model.NoLogin), h.has(model.WaitsADay) && h.now.Sub(state.refusedSince) < daylong:
		state.retryAt = h.now.Add(goServicePoll)
		if l != nil {
			l.refreshAt = state.retryAt
		}
	default:
		h.logOut() // which makes the next request a login
		state.retryAt = h.now
	}
}

// logOut gives the API session up. With the next one, all channels to routers are made anew.
func (h *Host) logOut() {
	h.api.loggedIn = false
	for i := range h.routers {
		h.closeChannel(&h.routers[i])
	}
	for i := range h.listeners {
		l := &h.listeners[i]
		if l.active() && l.hasSession() && h.replacesSessionAfterLogout() {
			l.refreshAt = min(l.refreshAt, max(h.now, l.lastRefresh.Add(refreshMinGap)))
		}
		l.session = 0
	}
}

// replacesSessionAfterLogout reports whether a listener that has lost its binds with the login asks for another session
// within half a minute. sdk-golang does when a bind with the old one fails (routerConnectionListenFailedEvent in
// ziti/ziti.go, 9abff670f), and ziti-sdk-c before its next bind (schedule_rebind in library/bind.c, 3db0f6f3).
func (h *Host) replacesSessionAfterLogout() bool {
	keepsSession := h.has(model.KeepsDeadSession) || h.has(model.KeepsToken)
	return (h.isGoSDK() || h.config.Client.Kind == model.CClient) && !keepsSession
}

// leaveIssuer handles the news that the controller of a legacy session has been removed. The program logs in
// at another one. The model cannot move a legacy session, so the new one is signed.
func (h *Host) leaveIssuer() {
	state, issuer := &h.api, h.config.Issuer
	if issuer == 0 || len(state.cluster) == 1 {
		return
	}
	if state.conn != 0 {
		h.out.Close(state.conn)
	}
	h.out.Disarm(timerRequestTimeout)
	state.ctrls = slices.DeleteFunc(slices.Clone(state.cluster), func(ctrl sim.NodeID) bool { return ctrl == issuer })
	state.conn, state.inflight, state.retryAt = 0, false, h.now
	h.config.Issuer = 0
	h.logOut()
	h.startOver()
}

package sdk

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// What a program asks of controllers. It has one request under way at a time, and keeps to one controller until that
// does not answer. A controller names only the routers that are connected to it at that moment.

// An API session ends half an hour after it was last used (DefaultEdgeSessionTimeout). An SDK renews it ten seconds
// before (runRefreshes). A request without an answer fails after answerWait.
const (
	renewEvery = model.APISessionTimeout - 10*sim.Second
	answerWait = 15 * sim.Second
	silence    = 3 * sim.Second // a request that fails sooner was refused, and not lost
	daylong    = 24 * sim.Hour
)

// api is the API session, and the request under way.
type api struct {
	ctrls     []sim.NodeID
	ctrlIndex int // ctrlIndex is the index in ctrls of the controller in use.
	conn      sim.ConnID
	loggedIn  bool
	first     sim.Time // when the program logged in first
	since     sim.Time // when the API session was made or renewed
	renewAt   sim.Time
	refused   sim.Time // WaitsADay: since when it is refused; Never: it is not

	inflight bool
	askedAt  sim.Time
	request  model.Code
	listener uint64
	req      uint64
	failures uint32
	retryAt  sim.Time
	hung     bool     // LoginHangs
	askAt    sim.Time // when timerAsk fires
}

// sessionRefresh schedules the refreshes of a listener's session, from which the SDK learns the usable routers.
type sessionRefresh struct {
	refreshAt, lastRefresh sim.Time
	// shortRefreshes counts consecutive refreshes that found too few routers.
	shortRefreshes uint32
	knownRouters   int // knownRouters is how many routers the last refresh found.
}

func (l *sessionRefresh) canon(c *sim.Canon) {
	c.When("look", l.refreshAt)
	c.Int("few", int64(l.shortRefreshes))
}

// init makes the programs of a scenario begin with different controllers: sdk1 with ctl1, sdk2 with ctl2, and so on.
func (a *api) init(cfg *model.Config, program int, issuer sim.NodeID) {
	a.ctrls, a.askAt, a.refused = cfg.Controllers, sim.Never, sim.Never
	a.ctrlIndex = program % len(a.ctrls)
	if issuer != 0 {
		a.ctrls, a.ctrlIndex = []sim.NodeID{issuer}, 0
	}
}

func (a *api) isController(node sim.NodeID) bool { return node != 0 && slices.Contains(a.ctrls, node) }

// nextRequest returns the kind of the SDK's next request to a controller, and when it is due. Without a login,
// that is the login. Otherwise it is the renewal of the API session or the refresh of a listener's session,
// whichever comes first; l is that listener. The time is Never if no listener was ever opened, or a bug has made
// the SDK hang.
func (h *Host) nextRequest() (kind model.Code, l *listener, dueAt sim.Time) {
	a := &h.api
	if a.hung {
		return 0, nil, sim.Never
	}
	if !a.loggedIn {
		if h.opened == 0 {
			return 0, nil, sim.Never
		}
		return model.AskLogin, nil, a.retryAt
	}
	kind, dueAt = model.AskRenewal, a.renewAt
	for i := range h.listeners {
		// A listener that the SDK has given up (ended) counts only if the application would listen again.
		if x := &h.listeners[i]; x.open && (!x.ended || h.relistens()) && x.refreshAt < dueAt {
			kind, l, dueAt = model.AskSession, x, x.refreshAt
		}
	}
	return kind, l, max(dueAt, a.retryAt)
}

// maybeStartRequest starts the next request to a controller if it is due, dialing first if necessary, or else arms
// the timer for it. Only one request is in flight at a time.
func (h *Host) maybeStartRequest() {
	a := &h.api
	if a.inflight {
		return
	}
	kind, l, dueAt := h.nextRequest()
	if dueAt > h.now {
		// askAt is when the timer is set to fire, or Never.
		if dueAt < a.askAt {
			a.askAt = dueAt
			h.out.Arm(timerAsk, dueAt.Sub(h.now))
		}
		return
	}
	a.inflight, a.request, a.listener, a.askedAt = true, kind, 0, h.now
	if l != nil {
		a.listener = l.id
	}
	h.out.Arm(timerAnswer, answerWait)
	if a.conn == 0 {
		h.out.Dial(a.ctrls[a.ctrlIndex], model.Msg{Kind: model.SDKAsk})
		return
	}
	h.sendRequest()
}

// sendRequest sends the current request over the connection to the controller. For a listener without a session it
// asks for a new one.
func (h *Host) sendRequest() {
	a := &h.api
	a.req++
	// Code says what is asked, and Index when the API session was made or last renewed.
	m := model.Msg{Kind: model.SDKAsk, Req: a.req, Code: a.request, Index: uint64(a.since)}
	if l := h.listenerOf(a.listener); l != nil {
		m.Service, m.Token = l.service, l.session
		if l.session == 0 {
			h.session++
			// The flag On asks for a new session. In the model the SDK proposes the token.
			m.Flags, m.Token = model.On, h.newSessionToken()
		}
	}
	h.out.Send(a.conn, m)
}

// newSessionToken returns a new session. If every controller can check it, it is the program's own.
func (h *Host) newSessionToken() model.Token {
	if h.plan.Issuer != 0 {
		return model.NewToken(h.plan.Issuer, h.session, uint32(h.self))
	}
	return model.NewToken(h.self, h.life, h.session&0xff)
}

func (h *Host) listenerOf(id uint64) *listener {
	for i := range h.listeners {
		if h.listeners[i].id == id {
			return &h.listeners[i]
		}
	}
	return nil
}

// handleControllerInput handles an event on the connection to a controller. A new connection sends the waiting
// request, a failed dial or lost connection fails it, and a matching reply completes it. Stale events are ignored.
func (h *Host) handleControllerInput(in *sim.Input[model.Msg]) {
	a := &h.api
	switch in.Kind {
	case sim.Up:
		if !a.inflight || a.conn != 0 || in.From != a.ctrls[a.ctrlIndex] {
			h.out.Close(in.Conn)
			return
		}
		a.conn = in.Conn
		h.sendRequest()
	case sim.DialFailed:
		if a.inflight && a.conn == 0 && in.From == a.ctrls[a.ctrlIndex] {
			h.failRequest()
		}
	case sim.Down:
		if a.conn == in.Conn {
			a.conn = 0
			if a.inflight {
				h.failRequest()
			}
		}
	case sim.Deliver:
		if a.conn == in.Conn && a.inflight && in.Msg.Req == a.req {
			h.handleReply(&in.Msg)
		}
	}
}

// failRequest handles a request that got no reply. It drops the connection and schedules a retry with backoff at
// the next controller. Buggy clients instead hang, stop asking, give up listeners or log out.
func (h *Host) failRequest() {
	a := &h.api
	if !a.inflight {
		return
	}
	a.inflight = false
	h.out.Disarm(timerAnswer)
	if a.conn != 0 {
		h.out.Close(a.conn)
		a.conn = 0
	}
	a.ctrlIndex = (a.ctrlIndex + 1) % len(a.ctrls)
	a.retryAt = h.now.Add(h.capBackoff(h.requestBackoff(a.request, a.failures)))
	a.failures++
	l := h.listenerOf(a.listener)
	if l != nil {
		l.refreshAt = a.retryAt
	}
	switch {
	case a.request != model.AskSession:
		// With the bug LoginHangs, a renewal that was lost, and not refused quickly, blocks all further requests.
		a.hung = h.hasBug(model.LoginHangs) && a.request == model.AskRenewal && h.now.Sub(a.askedAt) >= silence
	// With the bug AsksOnce, the listener never asks for a session again.
	case l != nil && h.hasBug(model.AsksOnce):
		l.refreshAt, l.session = sim.Never, 0
	}
	for i := range h.listeners {
		// With the bug GivesUpEarly, a listener that has no session after bindTimeout ends.
		if l := &h.listeners[i]; h.hasBug(model.GivesUpEarly) && l.open && !l.ended && l.session == 0 &&
			h.now.Sub(l.since) > bindTimeout {
			h.endListener(l, model.Timeout)
		}
	}
	if a.loggedIn && h.hasBug(model.LogsInAfterErrors) {
		h.logOut()
	}
}

// logOut gives the API session up. With the next one, all channels to routers are made anew.
func (h *Host) logOut() {
	h.api.loggedIn = false
	for i := range h.routers {
		h.closeChannel(&h.routers[i])
	}
	for i := range h.listeners {
		h.listeners[i].session = 0
	}
}

// handleReply handles a controller's reply to the current request: a login or renewal extends the API session, and
// a session refresh updates or ends its listener.
func (h *Host) handleReply(m *model.Msg) {
	state := &h.api
	state.inflight, state.failures = false, 0
	h.out.Disarm(timerAnswer)
	l := h.listenerOf(state.listener)
	if m.Code == model.Unauthorized {
		h.handleUnauthorized(l)
		return
	}
	state.refused = sim.Never
	switch {
	// A login or renewal has succeeded. since is 0 until the first login.
	case state.request != model.AskSession:
		if state.since == 0 {
			state.first = h.now
		}
		state.loggedIn, state.since, state.renewAt = true, h.now, h.now.Add(renewEvery)
	case l == nil: // it was closed meanwhile
	// The session is unknown: ask for a new one at once.
	case m.Code == model.NotFound:
		l.session, l.refreshAt = 0, h.now
	case m.Code == model.InvalidService:
		h.handleServiceGone(l)
	default:
		h.applyRouterList(l, m)
	}
}

// handleUnauthorized reacts to an expired API session by logging in again at once. Buggy clients keep retrying
// with the old session, forever or for a day.
func (h *Host) handleUnauthorized(l *listener) {
	a := &h.api
	// refused is the time of the first refusal in a row.
	if a.refused == sim.Never {
		a.refused = h.now
	}
	switch {
	case h.hasBug(model.NoLogin), h.hasBug(model.WaitsADay) && h.now.Sub(a.refused) < daylong:
		a.retryAt = h.now.Add(refreshTunnelGo)
		if l != nil {
			l.refreshAt = a.retryAt
		}
	default:
		h.logOut()
		a.retryAt = h.now
	}
}

// handleServiceGone ends a listener whose service does not exist or may not be hosted, and schedules the next
// refresh of its session, in case the service comes back. The proposed fix MendRelisten refreshes sooner. A client
// with the bug MissesServices never refreshes, and one with BindsForEver keeps the listener.
func (h *Host) handleServiceGone(l *listener) {
	l.lastRefresh, l.refreshAt = h.now, h.now.Add(h.nextRefreshDelay(l))
	if h.mends.Has(model.MendRelisten) {
		l.refreshAt = h.now.Add(refreshTunnelC)
	}
	if h.hasBug(model.MissesServices) {
		l.refreshAt = sim.Never
	}
	if h.hasBug(model.BindsForEver) && l.session != 0 {
		return
	}
	if !l.ended {
		h.endListener(l, model.InvalidService)
	}
}

// applyRouterList handles a controller's reply to a session request, which lists the routers that the listener may
// use. It stores the session, marks the listed routers as known, schedules the next refresh, and creates the
// missing binds. Only sdk-golang and clients with the bug DropsUnlisted forget a router that is no longer listed.
func (h *Host) applyRouterList(l *listener, m *model.Msg) {
	list, ok := m.Body.(*model.NodeList)
	sim.Assert(ok, "a session without routers")
	// The bug LosesRouters drops the list when a signed session (Issuer 0) is refreshed: see GetSessionFromJwt in
	// ziti/client.go.
	isRefresh := l.session != 0 && h.plan.Issuer == 0
	l.session, l.lastRefresh = m.Token, h.now
	for i := range h.routers {
		r := &h.routers[i]
		switch listed := slices.Contains(list.Nodes, r.node); {
		case listed && !(isRefresh && h.hasBug(model.LosesRouters)):
			r.known = true
		case h.plan.Client.Kind == model.GoClient:
			r.known = false
		case h.hasBug(model.DropsUnlisted):
			r.known = false
			h.closeChannel(r)
		}
	}
	l.refreshAt = h.now.Add(h.nextRefreshDelay(l))
	// Index is the version of the service.
	h.maybeReopenListener(l, m.Index)
	h.makeMoreListeners()
}

// relistens reports whether the program listens again after the SDK has ended a listener.
func (h *Host) relistens() bool { return h.plan.Client.Tunneler || h.mends.Has(model.MendRelisten) }

// maybeReopenListener reopens the program's first listener in two cases: the program is a tunneler and the
// service's version has changed, or the SDK had ended the listener and the program is one that listens again. The
// old binds are closed, except by a client with the bug HostsTwice, which keeps them as an extra listener.
func (h *Host) maybeReopenListener(l *listener, version uint64) {
	changed := h.plan.Client.Tunneler && l.version != 0 && l.version != version
	l.version = version
	// Further listeners are only leftovers of the bug HostsTwice.
	if l != &h.listeners[0] || !changed && !(l.ended && h.relistens()) {
		return
	}
	old := *l
	h.open(l)
	if h.hasBug(model.HostsTwice) && !old.ended {
		h.listeners = append(h.listeners, old)
	} else {
		h.unbindAll(old.id)
	}
}

// canon writes the state fingerprint of the API session. Past times are omitted and the failure count is capped,
// so that an endless retry loop shows as a recurring state.
func (a *api) canon(c *sim.Canon, now sim.Time) {
	c.Int("asks", int64(a.ctrlIndex))
	c.Flag("logged in", a.loggedIn)
	c.Flag("connected", a.conn != 0)
	c.Flag("asking", a.inflight)
	c.Flag("hung", a.hung)
	c.Int("what", int64(a.request))
	c.Int("failures", int64(min(a.failures, 20)))
	for _, at := range []sim.Time{a.renewAt, a.retryAt} {
		if at > now {
			c.When("at", at)
		}
	}
	if a.refused != sim.Never {
		c.When("refused", a.refused)
	}
	c.Same(func(c *sim.Canon) { c.Int("req", int64(a.req)); c.Int("since", int64(a.since)) })
}

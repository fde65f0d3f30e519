package sdk

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// What a program asks of controllers. It has one request under way at a time, and keeps to one controller until that
// does not answer. A controller names only the routers that are connected to it at that moment.

// A request without an answer fails after answerWait.
const (
	answerWait  = 15 * sim.Second
	lostAfter   = 3 * sim.Second // a request that fails sooner was refused, and not lost
	daylong     = 24 * sim.Hour
	idleTimeout = 10 * sim.Second // see closesIdleConnections
)

// api is the API session, and the request under way.
type api struct {
	cluster      []sim.NodeID // all controllers
	ctrls        []sim.NodeID // those that the program uses
	ctrlIndex    int          // ctrlIndex is the index in ctrls of the controller in use.
	conn         sim.ConnID
	loggedIn     bool
	firstLoginAt sim.Time // when the program logged in first
	renewedAt    sim.Time // when the API session was made or renewed
	renewAt      sim.Time
	refusedSince sim.Time // WaitsADay: since when it is refused; Never: it is not

	inflight       bool
	requestSentAt  sim.Time
	answeredAt     sim.Time // when the last answer came
	requestKind    model.Code
	listenerID     uint64
	req            uint64
	failures       uint32
	referrals      int // answers in a row that have told it to ask another controller
	retryAt        sim.Time
	hung           bool     // LoginHangs, KeepsResetConnection, HangsWithoutControllers
	loginReset     bool     // KeepsResetConnection: the connection that logins use is dead
	requestTimerAt sim.Time // when timerRequest fires
	failover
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
	a.ctrls, a.requestTimerAt, a.refusedSince = cfg.Controllers, sim.Never, sim.Never
	a.cluster, a.ctrlIndex = cfg.Controllers, program%len(a.ctrls)
	if issuer != 0 {
		a.ctrls, a.ctrlIndex = []sim.NodeID{issuer}, 0
	}
}

func (a *api) isController(node sim.NodeID) bool {
	return slices.Contains(a.ctrls, node) || slices.Contains(a.cluster, node)
}

// nextRequest returns the kind of the SDK's next request to a controller, and when it is due. Without a login,
// that is the login. Otherwise it is the renewal of the API session or the refresh of a listener's session,
// whichever comes first; l is that listener. The time is Never if no listener was ever opened, or a bug has made
// the SDK hang.
func (h *Host) nextRequest() (kind model.Code, l *listener, dueAt sim.Time) {
	state := &h.api
	if state.hung {
		return model.None, nil, sim.Never
	}
	if !state.loggedIn {
		if h.listenersOpened == 0 {
			return model.None, nil, sim.Never
		}
		return model.AskLogin, nil, state.retryAt
	}
	kind, dueAt = model.AskRenewal, state.renewAt
	if state.refresherHung {
		dueAt = sim.Never
	}
	if pollAt := h.nextServicePoll(); pollAt < dueAt {
		kind, dueAt = model.AskServices, pollAt
	}
	for i := range h.listeners {
		// A listener that the SDK has given up counts only if the application would listen again.
		other := &h.listeners[i]
		wantsSession := other.open && !other.hung && (!other.endedBySDK || h.relistens())
		if wantsSession && other.refreshAt < dueAt {
			kind, l, dueAt = model.AskSession, other, other.refreshAt
		}
	}
	return kind, l, max(dueAt, state.retryAt)
}

// maybeStartRequest starts the next request to a controller if it is due, dialing first if necessary, or else arms
// the timer for it. Only one request is in flight at a time.
func (h *Host) maybeStartRequest() {
	state := &h.api
	if state.inflight {
		return
	}
	kind, l, dueAt := h.nextRequest()
	if state.loginReset && kind != model.AskSession && dueAt <= h.now {
		state.hung, dueAt = true, sim.Never
	}
	if dueAt > h.now {
		// The same timer closes the channels to routers when the login expires, so it may have to fire earlier.
		if expiresAt := h.loginEnd(); expiresAt > h.now {
			dueAt = min(dueAt, expiresAt)
		}
		if dueAt < state.requestTimerAt {
			state.requestTimerAt = dueAt
			h.out.Arm(timerRequest, dueAt.Sub(h.now))
		}
		return
	}
	state.inflight, state.failed = true, 0
	if kind == model.AskServices {
		state.polledAt = h.now
	}
	state.requestKind, state.requestSentAt = kind, h.now
	state.listenerID = 0 // Only the refresh of a session belongs to a listener.
	if l != nil {
		state.listenerID = l.id
	}
	h.dialOrSend()
}

// dialOrSend makes the current request to the controller in use.
func (h *Host) dialOrSend() {
	state := &h.api
	h.out.Arm(timerRequestTimeout, answerWait)
	if state.conn != 0 && h.closesIdleConnections() && h.now.Sub(state.answeredAt) > idleTimeout {
		h.out.Close(state.conn)
		state.conn = 0
	}
	if state.conn == 0 {
		// handleControllerInput sends the request once the connection is up.
		h.out.Dial(state.ctrls[state.ctrlIndex], model.Msg{Kind: model.SDKAsk})
		return
	}
	h.sendRequest()
}

// closesIdleConnections reports whether the client dials anew after idleTimeout without a request (IdleConnTimeout in
// edge-apis/http_components.go). That matters only if the old connection can be dead, and so it is simulated where the
// probes are. The model closes the old connection only when it needs one, which saves a timer.
func (h *Host) closesIdleConnections() bool {
	return h.isGoSDK() && h.config.Probes
}

// sendRequest sends the current request over the connection to the controller. For a listener without a session it
// asks for a new one.
func (h *Host) sendRequest() {
	state := &h.api
	state.req++
	// Code says what is asked, and Index when the API session was made or last renewed.
	m := model.Msg{Kind: model.SDKAsk, Req: state.req, Code: state.requestKind, Index: uint64(state.renewedAt)}
	if l := h.listenerOf(state.listenerID); l != nil {
		m.Service, m.Token = l.service, l.session
		if !l.hasSession() {
			h.lastSession++ // newSessionToken derives the token from this number.
			// The flag On asks for a new session. In the model the SDK proposes the token.
			m.Flags, m.Token = model.On, h.newSessionToken()
		}
	}
	h.out.Send(state.conn, m)
}

// newSessionToken returns a new session. If every controller can check it, it is the program's own.
func (h *Host) newSessionToken() model.Token {
	if h.config.Issuer != 0 {
		return model.NewToken(h.config.Issuer, h.lastSession, uint32(h.self))
	}
	return model.NewToken(h.self, h.bootCount, h.lastSession&0xff)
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
	state := &h.api
	answersCurrentDial := func() bool {
		return state.inflight && state.conn == 0 && in.From == state.ctrls[state.ctrlIndex]
	}
	switch in.Kind {
	case sim.Up:
		if !answersCurrentDial() {
			h.out.Close(in.Conn)
			return
		}
		state.conn = in.Conn
		h.sendRequest()
	case sim.DialFailed:
		if answersCurrentDial() {
			h.failRequest(!in.Network)
		}
	case sim.Down:
		if state.conn == in.Conn {
			state.conn, state.polledAt = 0, h.now
			// library/oidc.c before 7cd27870, refresh_cb: a failed renewal is repeated every five seconds on the same
			// HTTP client, which does not recover from a reset, and nothing starts a new login. Legacy logins do not use it.
			if in.Network && h.config.Issuer == 0 && h.has(model.KeepsResetConnection) {
				state.loginReset = true
			}
			if state.inflight {
				h.failRequest(false)
			}
		}
	case sim.Deliver:
		if state.conn == in.Conn && state.inflight && in.Msg.Req == state.req {
			state.answeredAt = h.now
			h.handleReply(&in.Msg)
		}
	}
}

// failRequest handles a request that got no reply. It drops the connection and schedules a retry with backoff at
// the next controller. refused says that the controller has refused the connection.
func (h *Host) failRequest(refused bool) {
	state := &h.api
	if !state.inflight {
		return
	}
	state.inflight = false
	h.out.Disarm(timerRequestTimeout)
	if state.conn != 0 {
		h.out.Close(state.conn)
		state.conn, state.polledAt = 0, h.now
	}
	state.ctrlIndex = (state.ctrlIndex + 1) % len(state.ctrls)
	if h.failOver(refused) || state.requestKind == model.AskServices {
		return
	}
	state.retryAt = h.now.Add(h.capBackoff(h.requestBackoff(state.requestKind, state.failures)))
	state.failures++
	l := h.listenerOf(state.listenerID)
	if l != nil {
		l.refreshAt = state.retryAt
	}
	h.applyRequestFailureBugs(l)
}

// applyRequestFailureBugs models four bugs by which clients mishandle a request to a controller that got no reply.
// requester is the listener that the request was for, or nil.
func (h *Host) applyRequestFailureBugs(requester *listener) {
	state := &h.api
	askedForSession := state.requestKind == model.AskSession

	// LoginHangs: the client waits forever for the lost reply to a renewal of its login, and makes no further request. A
	// request that fails sooner than lostAfter was refused, and not lost.
	if !askedForSession {
		renewalLost := state.requestKind == model.AskRenewal && h.now.Sub(state.requestSentAt) >= lostAfter
		state.hung = renewalLost && h.has(model.LoginHangs)
	}
	// AsksOnce: the listener never asks for a session again.
	if askedForSession && requester != nil && h.has(model.AsksOnce) {
		requester.refreshAt, requester.session = sim.Never, 0
	}
	// GivesUpEarly: the client ends each listener that has waited too long for a session.
	for i := range h.listeners {
		l := &h.listeners[i]
		sessionOverdue := l.active() && !l.hasSession() && h.now.Sub(l.openedAt) > bindTimeout
		if sessionOverdue && h.has(model.GivesUpEarly) {
			h.endListener(l, model.Timeout)
		}
	}
	// LogsInAfterErrors: the client discards its login after any failure.
	if state.loggedIn && h.has(model.LogsInAfterErrors) {
		h.logOut()
	}
}

// handleReply handles a controller's reply to the current request: a login or renewal extends the API session, and
// a session refresh updates or ends its listener.
func (h *Host) handleReply(m *model.Msg) {
	state := &h.api
	if m.Code == model.Leaderless { // Only a controller with the fix for S47 or S54 answers that.
		h.learnControllers(m)
		h.handleReferral()
		return
	}
	state.inflight, state.failures, state.referrals = false, 0, 0
	h.out.Disarm(timerRequestTimeout)
	if state.requestKind == model.AskServices {
		return
	}
	l := h.listenerOf(state.listenerID)
	if m.Code == model.Unauthorized {
		h.handleUnauthorized(l)
		return
	}
	state.refusedSince = sim.Never
	switch {
	case state.requestKind != model.AskSession: // a login or renewal has succeeded
		if isFirstLogin := state.renewedAt == 0; isFirstLogin {
			state.firstLoginAt = h.now
		}
		state.loggedIn, state.renewedAt, state.renewAt = true, h.now, h.now.Add(h.renewalDelay())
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

// learnControllers adds the members that a referral names to the program's controllers. A legacy session is of no use
// at any of them.
func (h *Host) learnControllers(referral *model.Msg) {
	members, ok := referral.Body.(*model.NodeList)
	if !ok || h.config.Issuer != 0 {
		return
	}
	for _, ctrl := range members.Nodes {
		if !slices.Contains(h.api.ctrls, ctrl) {
			h.api.ctrls = append(slices.Clip(h.api.ctrls), ctrl)
		}
	}
}

// maxReferrals is how often in a row the issuer of a legacy session may refer a program to other controllers before the
// program gives that session up. A controller that has just restarted does so for a few seconds.
const maxReferrals = 4

// handleReferral asks the next controller at once. The program backs off only when it has asked all of them, and that
// wait does not grow, since it would delay the search for the leader.
func (h *Host) handleReferral() {
	state := &h.api
	state.failures = 0
	state.referrals++
	h.failRequest(false)
	if l := h.listenerOf(state.listenerID); state.referrals%len(state.ctrls) != 0 {
		if l != nil && l.refreshAt == state.retryAt {
			l.refreshAt = h.now
		}
		state.retryAt = h.now
	}
	if state.referrals >= maxReferrals {
		h.leaveIssuer()
	}
}

// handleServiceGone handles a controller's answer that the service of listener l does not exist or may not be hosted.
// It schedules when to ask again, in case the service comes back, and ends the listener.
func (h *Host) handleServiceGone(l *listener) {
	l.lastRefresh = h.now
	l.refreshAt = h.now.Add(h.nextRefreshDelay(l))
	if h.hasRelistenFix() { // With this proposed fix, every client asks again as soon as the C SDK does.
		l.refreshAt = h.now.Add(cServicePoll)
	}
	if h.has(model.MissesServices) { // Such a client never asks again.
		l.refreshAt = sim.Never
	}

	keepsBinding := h.has(model.BindsForEver) && l.hasSession()
	if !keepsBinding && !l.endedBySDK {
		h.endListener(l, model.InvalidService)
	}
}

// losesRoutersOnRefresh reports whether the SDK has the bug that drops the list of routers when it refreshes a session
// that is a signed token (see GetSessionFromJwt in ziti/client.go). A legacy session is not affected.
func (h *Host) losesRoutersOnRefresh(l *listener) bool {
	isLegacySession := h.config.Issuer != 0
	return l.hasSession() && !isLegacySession && h.has(model.LosesRouters)
}

// applyRouterList handles a controller's reply to a session request, which lists the routers that the listener may
// use. It stores the session and the list, schedules the next refresh, reopens the listener if the application would,
// and creates the missing binds.
func (h *Host) applyRouterList(l *listener, m *model.Msg) {
	list, ok := m.Body.(*model.NodeList)
	sim.Assert(ok, "a session without routers")
	losesList := h.losesRoutersOnRefresh(l)
	l.session, l.lastRefresh = m.Token, h.now
	for i := range h.routers {
		r := &h.routers[i]
		if slices.Contains(list.Nodes, r.node) && !losesList {
			r.listed = true
		} else {
			h.handleUnlisted(r, m.Code == model.WhyDenied)
		}
	}
	l.refreshAt = h.now.Add(h.nextRefreshDelay(l))
	serviceVersion := m.Index
	h.maybeReopenListener(l, serviceVersion)
	h.makeMoreListeners()
}

// handleUnlisted handles a router that a controller's list lacks. sdk-golang forgets the router. ziti-sdk-c also closes
// its channel to it if the edge-router policies forbid the router (edge_routers_cb in library/ziti.c), and with the bug
// DropsUnlisted even if the router is only offline. Other clients carry on as before.
func (h *Host) handleUnlisted(r *router, isForbidden bool) {
	switch {
	case h.isGoSDK():
		r.listed = false
	case isForbidden || h.has(model.DropsUnlisted):
		r.listed = false
		h.closeChannel(r)
	}
}

// hasRelistenFix reports whether a program whose listener has ended asks about its service soon, and listens again.
func (h *Host) hasRelistenFix() bool {
	return h.has(model.MendRelisten) || h.applies(fixListenAgain)
}

// relistens reports whether the program listens again after the SDK has ended a listener.
func (h *Host) relistens() bool { return h.config.Client.Tunneler || h.hasRelistenFix() }

// maybeReopenListener replaces listener l by a new one if the application would: a tunneler does when its service has
// changed, and some applications do after the SDK has ended their listener. version is the service's current version,
// which l remembers. The old listener is unbound, except by a client with the bug HostsTwice, which keeps both.
func (h *Host) maybeReopenListener(l *listener, version uint64) {
	if h.api.refresherHung { // It alone tells the application of changes.
		return
	}
	// A version of 0 means that l has not learned one yet.
	changed := h.config.Client.Tunneler && l.version != 0 && l.version != version
	l.version = version
	resumes := l.endedBySDK && h.relistens()
	isFirst := l == &h.listeners[0] // the others are leftovers of the bug HostsTwice
	needsReopen := changed || resumes
	if !isFirst || !needsReopen {
		return
	}
	old := *l
	h.open(l)
	if h.has(model.HostsTwice) && !old.endedBySDK {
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
	if a.loginReset { // A flag that is always written would change the hash of every stored run.
		c.Flag("reset", true)
	}
	a.failover.canon(c)
	if a.referrals > 0 {
		c.Int("referrals", int64(min(a.referrals, maxReferrals)*len(a.ctrls)+a.referrals%len(a.ctrls)))
	}
	c.Int("what", int64(a.requestKind))
	const maxCounted = 20 // The backoff has stopped growing by then.
	c.Int("failures", int64(min(a.failures, maxCounted)))
	for _, at := range []sim.Time{a.renewAt, a.retryAt} {
		if at > now {
			c.When("at", at)
		}
	}
	if a.refusedSince != sim.Never {
		c.When("refused", a.refusedSince)
	}
	// These two values only grow, so Same keeps them out of the fingerprint. Traces and the digest of the run have them.
	c.Same(func(c *sim.Canon) { c.Int("req", int64(a.req)); c.Int("since", int64(a.renewedAt)) })
}

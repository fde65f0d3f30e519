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
	ctrls    []sim.NodeID
	to       int // whom it asks
	conn     sim.ConnID
	loggedIn bool
	first    sim.Time // when the program logged in first
	since    sim.Time // when the API session was made or renewed
	renewAt  sim.Time
	refused  sim.Time // WaitsADay: since when it is refused; Never: it is not

	asking   bool
	askedAt  sim.Time
	what     model.Code
	listener uint64
	req      uint64
	failures uint32
	retryAt  sim.Time
	hung     bool     // LoginHangs
	askAt    sim.Time // when timerAsk fires
}

// look is when the SDK looks at a session.
type look struct {
	at, last sim.Time
	few      uint32 // looks in a row that have found too few routers
	known    int    // how many the last one has found
}

func (l *look) canon(c *sim.Canon) {
	c.When("look", l.at)
	c.Int("few", int64(l.few))
}

// init makes the programs of a plan begin with different controllers: sdk1 with ctl1, sdk2 with ctl2, and so on.
func (a *api) init(cfg *model.Config, program int, issuer sim.NodeID) {
	a.ctrls, a.askAt, a.refused = cfg.Controllers, sim.Never, sim.Never
	a.to = program % len(a.ctrls)
	if issuer != 0 {
		a.ctrls, a.to = []sim.NodeID{issuer}, 0
	}
}

func (a *api) is(node sim.NodeID) bool { return node != 0 && slices.Contains(a.ctrls, node) }

// next returns the next request, and when it is due.
func (h *Host) next() (what model.Code, l *listener, at sim.Time) {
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
	what, at = model.AskRenewal, a.renewAt
	for i := range h.listeners {
		if x := &h.listeners[i]; x.open && (!x.ended || h.returns()) && x.at < at {
			what, l, at = model.AskSession, x, x.at
		}
	}
	return what, l, max(at, a.retryAt)
}

// ask sends the next request if it is due, or else arms the timer for it.
func (h *Host) ask() {
	a := &h.api
	if a.asking {
		return
	}
	what, l, at := h.next()
	if at > h.now {
		if at < a.askAt {
			a.askAt = at
			h.out.Arm(timerAsk, at.Sub(h.now))
		}
		return
	}
	a.asking, a.what, a.listener, a.askedAt = true, what, 0, h.now
	if l != nil {
		a.listener = l.id
	}
	h.out.Arm(timerAnswer, answerWait)
	if a.conn == 0 {
		h.out.Dial(a.ctrls[a.to], model.Msg{Kind: model.SDKAsk})
		return
	}
	h.send()
}

// send sends the request that is under way.
func (h *Host) send() {
	a := &h.api
	a.req++
	m := model.Msg{Kind: model.SDKAsk, Req: a.req, Code: a.what, Index: uint64(a.since)}
	if l := h.listenerOf(a.listener); l != nil {
		m.Service, m.Token = l.service, l.session
		if l.session == 0 {
			h.session++
			m.Flags, m.Token = model.On, h.token()
		}
	}
	h.out.Send(a.conn, m)
}

// token returns a new session. If every controller can check it, it is the program's own.
func (h *Host) token() model.Token {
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

// fromController handles what comes over the connection to a controller.
func (h *Host) fromController(in *sim.Input[model.Msg]) {
	a := &h.api
	switch in.Kind {
	case sim.Up:
		if !a.asking || a.conn != 0 || in.From != a.ctrls[a.to] {
			h.out.Close(in.Conn)
			return
		}
		a.conn = in.Conn
		h.send()
	case sim.DialFailed:
		if a.asking && a.conn == 0 && in.From == a.ctrls[a.to] {
			h.askFailed()
		}
	case sim.Down:
		if a.conn == in.Conn {
			a.conn = 0
			if a.asking {
				h.askFailed()
			}
		}
	case sim.Deliver:
		if a.conn == in.Conn && a.asking && in.Msg.Req == a.req {
			h.answered(&in.Msg)
		}
	}
}

// askFailed handles a request that nobody has answered. The next one goes to the next controller.
func (h *Host) askFailed() {
	a := &h.api
	if !a.asking {
		return
	}
	a.asking = false
	h.out.Disarm(timerAnswer)
	if a.conn != 0 {
		h.out.Close(a.conn)
		a.conn = 0
	}
	a.to = (a.to + 1) % len(a.ctrls)
	a.retryAt = h.now.Add(h.capped(h.askWait(a.what, a.failures)))
	a.failures++
	l := h.listenerOf(a.listener)
	if l != nil {
		l.at = a.retryAt
	}
	switch {
	case a.what != model.AskSession:
		a.hung = h.has(model.LoginHangs) && a.what == model.AskRenewal && h.now.Sub(a.askedAt) >= silence
	case l != nil && h.has(model.AsksOnce):
		l.at, l.session = sim.Never, 0
	}
	for i := range h.listeners {
		if l := &h.listeners[i]; h.has(model.GivesUpEarly) && l.open && !l.ended && l.session == 0 &&
			h.now.Sub(l.since) > patience {
			h.end(l, model.Timeout)
		}
	}
	if a.loggedIn && h.has(model.LogsInAfterErrors) {
		h.logOut()
	}
}

// logOut gives the API session up. With the next one, all channels to routers are made anew.
func (h *Host) logOut() {
	h.api.loggedIn = false
	for i := range h.routers {
		h.hangUp(&h.routers[i])
	}
	for i := range h.listeners {
		h.listeners[i].session = 0
	}
}

// answered handles the answer to the request that is under way.
func (h *Host) answered(m *model.Msg) {
	a := &h.api
	a.asking, a.failures = false, 0
	h.out.Disarm(timerAnswer)
	l := h.listenerOf(a.listener)
	if m.Code == model.Unauthorized {
		h.unauthorized(l)
		return
	}
	a.refused = sim.Never
	switch {
	case a.what != model.AskSession:
		if a.since == 0 {
			a.first = h.now
		}
		a.loggedIn, a.since, a.renewAt = true, h.now, h.now.Add(renewEvery)
	case l == nil: // it was closed meanwhile
	case m.Code == model.NotFound:
		l.session, l.at = 0, h.now
	case m.Code == model.InvalidService:
		h.serviceGone(l)
	default:
		h.hostAt(l, m)
	}
}

// unauthorized handles the news that the API session has ended: the program logs in again.
func (h *Host) unauthorized(l *listener) {
	a := &h.api
	if a.refused == sim.Never {
		a.refused = h.now
	}
	switch {
	case h.has(model.NoLogin), h.has(model.WaitsADay) && h.now.Sub(a.refused) < daylong:
		a.retryAt = h.now.Add(lookGoPoll)
		if l != nil {
			l.at = a.retryAt
		}
	default:
		h.logOut()
		a.retryAt = h.now
	}
}

// serviceGone handles the news that the service does not exist, or that the program may not host it. A program that
// follows its services looks again.
func (h *Host) serviceGone(l *listener) {
	l.last, l.at = h.now, h.now.Add(h.nextLook(l))
	if h.mends.Has(model.MendRelisten) {
		l.at = h.now.Add(lookPoll)
	}
	if h.has(model.MissesServices) {
		l.at = sim.Never
	}
	if h.has(model.BindsForEver) && l.session != 0 {
		return
	}
	if !l.ended {
		h.end(l, model.InvalidService)
	}
}

// hostAt takes the routers through which a listener can be hosted.
func (h *Host) hostAt(l *listener, m *model.Msg) {
	list, ok := m.Body.(*model.NodeList)
	sim.Assert(ok, "a session without routers")
	again := l.session != 0 && h.plan.Issuer == 0 // LosesRouters is in GetSessionFromJwt (ziti/client.go)
	l.session, l.last = m.Token, h.now
	for i := range h.routers {
		r := &h.routers[i]
		switch listed := slices.Contains(list.Nodes, r.node); {
		case listed && !(again && h.has(model.LosesRouters)):
			r.known = true
		case h.plan.Client.Kind == model.GoClient:
			r.known = false
		case h.has(model.DropsUnlisted):
			r.known = false
			h.hangUp(r)
		}
	}
	l.at = h.now.Add(h.nextLook(l))
	h.follow(l, m.Index)
	h.makeMore()
}

// returns reports whether the program listens again after the SDK has ended a listener.
func (h *Host) returns() bool { return h.plan.Client.Tunneler || h.mends.Has(model.MendRelisten) }

// follow makes a tunneler host a service anew that has changed or is back.
func (h *Host) follow(l *listener, version uint64) {
	changed := h.plan.Client.Tunneler && l.version != 0 && l.version != version
	l.version = version
	if l != &h.listeners[0] || !changed && !(l.ended && h.returns()) {
		return
	}
	old := *l
	h.open(l)
	if h.has(model.HostsTwice) && !old.ended {
		h.listeners = append(h.listeners, old)
	} else {
		h.unbindAll(old.id)
	}
}

func (a *api) canon(c *sim.Canon, now sim.Time) {
	c.Int("asks", int64(a.to))
	c.Flag("logged in", a.loggedIn)
	c.Flag("connected", a.conn != 0)
	c.Flag("asking", a.asking)
	c.Flag("hung", a.hung)
	c.Int("what", int64(a.what))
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

package sdk

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// The clockwork of sdk-golang v2 (ziti/ziti.go listenerManager.run and makeMoreListeners, and
// ziti/edge/network/listener.go forward): what is missing is asked for again every second; a bind that is not
// established within a minute is given up at the next of four looks a second.
const (
	tick           = 1 * sim.Second
	bindTimeout    = 1 * sim.Minute
	bindCheckEvery = 250 * sim.Millisecond
)

// router is what the SDK holds of an edge router.
type router struct {
	node            sim.NodeID
	conn            sim.ConnID
	dialing         bool
	probeUnanswered bool // nothing has come since the last probe
	listed          bool // a controller has told its address
	// givenUp is set when a buggy client will never bind at this router again.
	givenUp bool
	chosen  bool // the program wants a terminator there

	dialedAt, heardAt     sim.Time     // when the last dial began, and when the router last showed that it is there
	roundTrip             sim.Duration // of that dial, if it took longer than half of probeWait; only with the fix for S85
	dialAt, bindAt        sim.Time     // not before
	failedDials, refusals uint32       // in a row
}

// bind is what the SDK asked of a router (edgeHostConn).
type bind struct {
	serial      uint64
	listener    uint64
	router      sim.NodeID
	index       uint16
	session     model.Token
	sentAt      sim.Time
	connected   bool
	established bool
	isReplaced  bool // it has an old key or has timed out, and stays until another bind takes its terminator over
}

// makeMoreListeners sends a bind request for each listener to every chosen router at which it is not bound yet, unless
// a backoff is still running. If the router is not connected, it dials first. The name is that of sdk-golang's
// function.
func (h *Host) makeMoreListeners() {
	h.replaceUnreachableRouters()
	h.updateNoUsableRouter()
	h.eachMissing(func(l *listener, r *router) {
		switch {
		case r.connected() && h.now >= r.bindAt:
			h.sendBind(l, r)
		case !r.connected() && h.now >= r.dialAt:
			r.dialing, r.dialedAt = true, h.now
			h.out.Dial(r.node, model.Msg{Kind: model.SDKBind})
		}
	})
}

// replaceUnreachableRouters swaps each chosen router that cannot be reached for one that can. It applies only to a
// program that binds at a limited number of routers.
func (h *Host) replaceUnreachableRouters() {
	for i := range h.routers {
		r := &h.routers[i]
		if h.bindsEverywhere() || !r.chosen || r.reachable() {
			continue
		}
		replacement := slices.IndexFunc(h.routers, func(o router) bool { return !o.chosen && o.reachable() })
		if replacement < 0 {
			return
		}
		r.chosen, h.routers[replacement].chosen = false, true
		for k := range h.listeners {
			h.noteWanted(&h.listeners[k]) // Tell the checker where terminators are expected now.
		}
	}
}

// needsSpare reports whether a chosen router cannot be reached. Then the SDK also dials the spare routers that it has
// failed to reach before: while sdk-golang lacks a bind, makeMoreListeners dials every router of the session.
func (h *Host) needsSpare() bool {
	isLost := func(r router) bool { return r.chosen && !r.reachable() }
	return slices.ContainsFunc(h.routers, isLost)
}

// updateNoUsableRouter maintains h.noUsableRouter, which is set while a program that binds at only a limited number of
// routers (config.Max) can reach none at all. While that is so, the checker is told to expect a terminator at every
// router. Otherwise the checker would miss a program whose chosen routers are down and that fails to find the others.
func (h *Host) updateNoUsableRouter() {
	if h.bindsEverywhere() || h.config.Max >= len(h.routers) || !h.listeners[0].hasSession() {
		return
	}
	none := !slices.ContainsFunc(h.routers, func(r router) bool { return r.connected() || r.reachable() })
	if none != h.noUsableRouter {
		h.noUsableRouter = none
		for k := range h.listeners {
			h.noteWanted(&h.listeners[k]) // Tell the checker where terminators are expected now.
		}
	}
}

// eachMissing calls visit for each pair of an active listener and a router at which it should be bound but is not.
// It skips routers that are unknown, given up, being dialed or not needed, and listeners without a session.
// sdk-golang also skips a listener while a refresh of its session is due. Nothing is visited after the login has
// ended, because routers refuse its connections.
func (h *Host) eachMissing(visit func(l *listener, r *router)) {
	if h.loginEnded() {
		return
	}
	needsSpare := h.needsSpare()
	for i := range h.listeners {
		l := &h.listeners[i]
		awaitsRefresh := h.isGoSDK() && l.refreshAt <= h.now
		if !l.active() || l.hung || !l.hasSession() || awaitsRefresh {
			continue
		}
		for k := range h.routers {
			r := &h.routers[k]
			wanted := (r.chosen || needsSpare && r.failedDials > 0) && r.listed && !r.givenUp
			if wanted && !r.dialing && !h.isBound(l, r.node) {
				visit(l, r)
			}
		}
	}
}

// nextBindAttempt returns the earliest time at which the SDK may dial a router or send a bind that is missing. It
// returns Never if no bind is missing, or all missing ones wait for some other event.
func (h *Host) nextBindAttempt() sim.Time {
	next := sim.Never
	h.eachMissing(func(_ *listener, r *router) {
		at := r.dialAt
		if r.connected() {
			at = r.bindAt
		}
		if at <= h.now {
			// The backoff is over, so the attempt comes with the SDK's next one-second tick.
			at = nextTickAfter(h.bootTime, tick, h.now)
		}
		next = min(next, at)
	})
	return next
}

func (h *Host) isBound(l *listener, node sim.NodeID) bool {
	return slices.ContainsFunc(h.binds, func(b bind) bool {
		return b.router == node && b.listener == l.id && !b.isReplaced
	})
}

func (r *router) connected() bool { return r.conn != 0 }

// reachable reports whether a controller has listed the router, and its last dial has not failed.
func (r *router) reachable() bool { return r.listed && r.failedDials == 0 }

// sendBind asks router r to host the service of listener l (a bind), and records the request if it could be sent.
func (h *Host) sendBind(l *listener, r *router) {
	h.lastBind++
	// The bind says when the SDK's login was last renewed, so that the router can refuse one that has expired. With the
	// bug KeepsFirstLogin, the SDK keeps showing its first login.
	loginTime := h.api.renewedAt
	if h.has(model.KeepsFirstLogin) {
		loginTime = h.api.firstLoginAt
	}
	m := model.Msg{
		Kind: model.SDKBind, Req: h.lastBind, Service: l.service, N: l.index, Aux: l.id, Flags: h.inspectionFlags(),
		Token: l.session, Index: uint64(loginTime), Body: h.bindValues(l).Body(),
	}
	if sent := h.out.Send(r.conn, m); sent {
		h.binds = append(h.binds, bind{serial: h.lastBind, listener: l.id, router: r.node, index: l.index, session: l.session,
			sentAt: h.now})
	}
}

// inspectionFlags returns the flags with which a bind tells the router whether it may ask if the SDK still listens.
func (h *Host) inspectionFlags() model.Flags {
	switch {
	case h.has(model.AnswersOldWay): // Full marks an SDK that answers with a type of message that some routers ignore.
		return model.Inspectable | model.Full
	case h.config.Client.Kind == model.JVMClient: // It does not say that it can be asked.
		return 0
	}
	return model.Inspectable
}

func (h *Host) unbind(b bind) {
	if r := h.routerOf(b.router); r.connected() {
		h.out.Send(r.conn, model.Msg{Kind: model.SDKUnbind, Req: b.serial, N: b.index})
	}
}

// unbindAll ends the binds of a listener. With the fault of sdk-golang#883 one that was not answered yet stays, and
// says that it listens.
func (h *Host) unbindAll(listener uint64) {
	h.binds = slices.DeleteFunc(h.binds, func(b bind) bool {
		gone := b.listener == listener && (b.connected || !h.has(model.LeavesLateBinds))
		if gone {
			h.unbind(b)
		}
		return gone
	})
}

// giveUpUnconfirmed ends the binds that are not established in time. With the fix for S84, the next bind is sent
// first. It takes the terminator over, which needs no further write.
func (h *Host) giveUpUnconfirmed() {
	isLate := func(b bind) bool { return !b.established && h.now > b.sentAt.Add(bindTimeout) }
	if slices.ContainsFunc(h.binds, isLate) && h.applies(fixKeepTerminator) {
		for i, b := range h.binds {
			h.binds[i].isReplaced = b.isReplaced || isLate(b)
		}
		h.makeMoreListeners()
	}
	h.binds = slices.DeleteFunc(h.binds, func(b bind) bool {
		if isLate(b) {
			h.unbind(b)
		}
		return isLate(b)
	})
}

func (h *Host) handleRouterUp(in *sim.Input[model.Msg]) {
	r := h.routerOf(in.From)
	r.dialing, r.conn, r.failedDials, r.bindAt = false, in.Conn, 0, h.now
	h.measureRoundTrip(r)
	if !r.listed { // a controller has taken its address back meanwhile, and the client believes that
		h.closeChannel(r)
		return
	}
	h.makeMoreListeners()
}

func (h *Host) dialFailed(r *router) {
	r.dialing = false
	r.failedDials++
	r.dialAt = h.now.Add(h.capBackoff(h.redialWait(r)))
}

// handleRouterDown takes the end of a channel: its binds are gone, the listeners stay.
func (h *Host) handleRouterDown(in *sim.Input[model.Msg]) {
	if r := h.routerOf(in.From); r.conn == in.Conn {
		h.forgetChannel(r)
		h.makeMoreListeners()
	}
}

// forgetChannel forgets a channel that has closed, and its binds.
func (h *Host) forgetChannel(r *router) {
	r.conn, r.refusals, r.probeUnanswered = 0, 0, false
	r.dialAt = h.now.Add(h.capBackoff(h.redialWait(r)))
	before := len(h.binds)
	h.binds = slices.DeleteFunc(h.binds, func(b bind) bool { return b.router == r.node })
	if len(h.binds) < before {
		r.givenUp = h.has(model.BindsOnce) || h.has(model.KeepsOldChannel) || h.has(model.NeverReturns)
		h.refreshSessionsSoon()
	}
}

// closeChannel closes the channel to a router.
func (h *Host) closeChannel(r *router) {
	if r.connected() {
		h.out.Close(r.conn)
		h.forgetChannel(r)
	}
}

// handleRouterMessage handles a message from a router: progress or the end of a bind, a heartbeat, a client's
// dial, or the question whether the SDK still listens (inspect). A dial or inspect succeeds if the bind that it
// names still exists.
func (h *Host) handleRouterMessage(in *sim.Input[model.Msg]) {
	r := h.routerOf(in.From)
	if r.conn != in.Conn {
		return
	}
	// Any message shows that the channel is alive.
	r.probeUnanswered, r.heardAt = false, h.now
	m := &in.Msg
	i := slices.IndexFunc(h.binds, func(b bind) bool { return b.serial == m.Req })
	bindExists := i >= 0
	switch m.Kind {
	case model.SDKConnected:
		if bindExists {
			h.binds[i].connected = true
		}
	case model.SDKBindSuccess:
		if bindExists {
			h.binds[i].established, r.refusals = true, 0
			h.repeatUpdate(h.binds[i])
		}
	case model.SDKClosed:
		if bindExists {
			b := h.binds[i]
			h.binds = slices.Delete(h.binds, i, i+1)
			if !b.isReplaced {
				h.handleBindClosed(r, &b, m)
			}
			h.makeMoreListeners()
		}
	case model.SessionRemoved: // Its issuer has left the cluster.
		h.leaveIssuer()
	case model.Heartbeat:
		h.out.Send(r.conn, model.Msg{Kind: model.HeartbeatReply})
	// Aux numbers the dial or question, and is echoed.
	case model.SDKDial:
		answer := model.Msg{Kind: model.SDKDialed, Req: m.Req, Aux: m.Aux, Code: model.Failed}
		if bindExists {
			answer.Code = model.OK
		}
		h.out.Send(r.conn, answer)
	case model.SDKInspect:
		answer := model.Msg{Kind: model.SDKInspected, Req: m.Req, Aux: m.Aux}
		if bindExists {
			// On means that the SDK still listens.
			answer.Flags = model.On
		}
		h.out.Send(r.conn, answer)
	}
}

// startOverWait is how long after its session has ended a process asks for another (NotifyStartOver of ziti/ziti.go).
const startOverWait = 5 * sim.Second

// startOver gives up the sessions. The process renews its API session, and asks for others.
func (h *Host) startOver() {
	for i := range h.listeners {
		h.listeners[i].session, h.listeners[i].refreshAt = 0, h.now
	}
}

// canon writes the SDK's connection to a router to a fingerprint, by which the simulator detects that a state recurs.
// Past times are omitted and the counts of failures are capped, so that an endless retry loop shows as a recurring
// state. The strings only label the values.
func (r *router) canon(c *sim.Canon, now sim.Time) {
	c.Node("router", r.node)
	c.Flag("up", r.connected())
	c.Flag("dialing", r.dialing)
	c.Flag("known", r.listed)
	c.Flag("given up", r.givenUp)
	if r.probeUnanswered {
		c.Flag("probed", true)
	}
	if r.roundTrip > 0 && r.connected() {
		c.Int("round trip", int64(r.roundTrip))
		c.When("heard", r.heardAt)
	}
	for _, at := range []sim.Time{r.dialAt, r.bindAt} {
		if at > now {
			c.When("wait", at)
		}
	}
	const maxCounted = 8 // The backoffs have stopped growing by then.
	c.Int("losses", int64(min(r.failedDials, maxCounted)))
	c.Int("refusals", int64(min(r.refusals, maxCounted)))
	c.Same(func(c *sim.Canon) { c.Int("conn", int64(r.conn)) })
}

package router

import (
	"slices"

	"gyre/internal/zitibase/attr"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// edge is what a router has for SDKs (router/xgress_edge): their channels, and the registry of their terminators.
// Without SDKs in the scenario it is empty. A release sends no heartbeats: a channel ends when one end closes it, or
// when it breaks or times out in TCP.
type edge struct {
	r               *Router
	registry        hosting.SDK // nil without SDKs
	rng             sim.Stream
	conns           []sdkConn           // in order of acceptance
	live            map[sim.ConnID]bool // the same, to look them up
	unansweredPings map[sim.ConnID]int  // heartbeats without an answer; nil without the fix MendPing
	validations     []validation
	lastTicket      uint64
	accessKnown     bool         // a controller has sent the list of hosts that may bind
	allowed         []sim.NodeID // ascending
	accessIndex     uint64       // the log index of the last change of that list
	removedSessions []removedSession
	dials           []pendingDial
	dialSerial      uint64 // calls so far
}

type sdkConn struct {
	conn sim.ConnID
	host sim.NodeID
}

// validation is a request of a controller for which SDKs are asked.
type validation struct {
	firstTicket uint64 // of its first check; the others follow
	task        model.Msg
	answer      []model.Check
	decided     []bool
	outstanding int // checks whose result has not been recorded yet
}

// sdkTask marks jobs of the pool that belong to the registry of SDKs, and reconnectNotice the task that tells it of a
// channel.
const (
	sdkTask         uint64     = 1 << 62
	reconnectNotice model.Code = 255
)

// SDKMaker makes the registry of SDKs of a router.
type SDKMaker func(release model.Release, env hosting.SDKEnv) hosting.SDK

// boot creates the registry for the terminators of SDKs, unless the scenario has no SDKs.
func (e *edge) boot(r *Router) {
	e.r = r
	if len(r.cfg.SDKs) == 0 {
		return
	}
	e.live = map[sim.ConnID]bool{}
	e.rng = r.stream("sdk")
	e.registry = r.sdkMaker(r.cfg.Release, sdkEnv{env{r}})
	e.registry.Boot()
	// With this proposed fix, the router pings SDKs and closes the connections of those that do not answer.
	if r.has(model.MendPing) {
		e.unansweredPings = map[sim.ConnID]int{}
		r.out.Arm(r.pingTimer(), pingEvery)
	}
}

// hasBug reports whether the router has a bug of the hosting for SDKs.
func (e *edge) hasBug(b model.Bug) bool { return e.r.has(b) || e.r.cfg.Release.SDKBugs().Has(b) }

// isSDKHost reports whether a node is an SDK host.
func (e *edge) isSDKHost(node sim.NodeID) bool {
	_, found := slices.BinarySearch(e.r.cfg.SDKs, node)
	return found
}

// handleInput handles a connect, disconnect or message of an SDK, and returns true. It returns false for every
// other input.
func (e *edge) handleInput(in *sim.Input[model.Msg]) bool {
	if e.registry == nil || in.From == 0 || !e.isSDKHost(in.From) {
		return false
	}
	switch in.Kind {
	case sim.Up:
		e.conns = append(e.conns, sdkConn{in.Conn, in.From})
		e.live[in.Conn] = true
	case sim.Down:
		e.handleClose(in.Conn)
	case sim.Deliver:
		if e.isOpen(in.Conn) {
			e.handleMessage(in)
		}
	}
	return true
}

func (e *edge) handleClose(conn sim.ConnID) {
	e.conns = slices.DeleteFunc(e.conns, func(c sdkConn) bool { return c.conn == conn })
	delete(e.live, conn)
	delete(e.unansweredPings, conn)
	e.registry.Closed(conn)
}

func (e *edge) isOpen(conn sim.ConnID) bool { return e.live[conn] }

// handleMessage handles a message from an SDK.
func (e *edge) handleMessage(in *sim.Input[model.Msg]) {
	m := &in.Msg
	switch m.Kind {
	case model.SDKBind:
		e.handleBind(in)
	case model.SDKUnbind:
		e.registry.Unbind(in.Conn, m.Req)
	case model.SDKUpdate:
		e.registry.Update(in.Conn, m.Req, attr.UpdateOf(m.Body))
	case model.Heartbeat:
		e.r.out.Send(in.Conn, model.Msg{Kind: model.HeartbeatReply})
	case model.HeartbeatReply:
		delete(e.unansweredPings, in.Conn)
	case model.SDKDialed:
		dialNumber := m.Aux
		e.finishDials(m.Code, func(dial pendingDial) bool { return dial.number == dialNumber })
	case model.SDKInspected:
		sequence, stillListens := m.Aux, m.Flags&model.On != 0
		e.registry.Inspected(in.Conn, m.Req, sequence, stillListens)
	}
}

// handleBind handles an SDK's request to host a service on this router (a bind). It passes the request to the registry
// of terminators, or tells the SDK why it is refused.
func (e *edge) handleBind(in *sim.Input[model.Msg]) {
	m := &in.Msg
	if code := e.checkBind(in.From, m); code != model.OK {
		e.reportRemovedIssuer(in.From, m.Token)
		e.r.out.Send(in.Conn, model.Msg{Kind: model.SDKClosed, Req: m.Req, Code: code})
		return
	}
	// The router may later ask whether the SDK still listens (an inspection). The flags say whether the SDK can answer,
	// and whether it does so with an older type of message, which some routers ignore.
	answersInspection := m.Flags&model.Inspectable != 0
	answersOldWay := m.Flags&model.Full != 0
	e.registry.Bind(hosting.Bind{
		Host: in.From, Conn: in.Conn, Serial: m.Req, Service: m.Service, Index: m.N, Session: m.Token, Listener: m.Aux,
		Inspect: answersInspection, Typed: !answersOldWay, Values: attr.Of(m.Body),
	})
}

// checkBind returns OK if the router accepts a bind from an SDK host, and otherwise the reason why it does not.
func (e *edge) checkBind(host sim.NodeID, bind *model.Msg) model.Code {
	loginLastUsed := sim.Time(bind.Index)
	switch {
	case e.isRemoved(bind.Token):
		return model.WhySession
	case e.r.now.Sub(loginLastUsed) > model.APISessionTimeout:
		return model.Unauthorized
	case !e.hasControllerFor(bind.Token, host):
		return model.NoChannel
	case !e.mayBind(host):
		return model.WhyDenied
	}
	return model.OK
}

// hasControllerFor reports whether a controller is registered that can create a terminator for this session: the one
// that issued it, or else any (SelectCtrlCh in router/state/token.go). Otherwise the router refuses the bind, and the
// SDK asks again a second later.
func (e *edge) hasControllerFor(session model.Token, host sim.NodeID) bool {
	if issuer := session.Issuer(); issuer != host && issuer != 0 && !e.hasBug(bugIgnoresSessionIssuer) {
		return e.r.channelTo(issuer).registered
	}
	return len(e.r.mapEntries) > 0
}

// mayBind reports whether an SDK host may bind, as far as this router knows (checkAccessIfOidc).
func (e *edge) mayBind(host sim.NodeID) bool {
	_, found := slices.BinarySearch(e.allowed, host)
	return !e.accessKnown || found
}

// updateAccess stores a controller's list of the SDK hosts that may bind (host services), and closes the
// terminators of all other hosts. It models OpenZiti's handleBindAccessLost (ziti#3509).
func (e *edge) updateAccess(from sim.NodeID, m *model.Msg) {
	list, ok := m.Body.(*model.NodeList)
	if !ok || e.registry == nil || e.hasBug(bugIgnoresAccessList) {
		return
	}
	if m.Index < e.accessIndex && !e.takesOlderAccess(from) {
		return
	}
	revoked := e.revokedServices(list.Nodes)
	e.accessKnown, e.allowed, e.accessIndex = true, list.Nodes, m.Index
	for i, host := range e.r.cfg.SDKs {
		if !e.mayBind(host) || slices.Contains(revoked, e.r.cfg.Hosted[i].Service) && !e.r.applies(fixRevokeOnlyOwn) {
			e.registry.Denied(host)
		}
	}
}

// takesOlderAccess reports whether a controller sets the permissions of programs back. They are part of the data model,
// of which a follower sends nothing to a router that is ahead. Only a leader resets it (S35).
func (e *edge) takesOlderAccess(from sim.NodeID) bool {
	const fixLeaderCatchesUp model.Suspect = 35
	release := e.r.cfg.Release
	return from == e.r.leader && release != model.Reference && release != model.Ideal && !e.r.applies(fixLeaderCatchesUp)
}

// revokedServices returns the services of the connected programs that have been allowed to bind, and are not in the new
// list. handleBindAccessLost selects terminators by service alone, and so closes those of other programs too (S55). A
// router watches the policies of every program that binds, whatever its kind of login (checkForStateListener).
func (e *edge) revokedServices(allowed []sim.NodeID) (services []model.ServiceID) {
	cfg := e.r.cfg
	if !e.accessKnown || cfg.Release == model.Reference || cfg.Release == model.Ideal {
		return nil
	}
	for _, c := range e.conns {
		if _, stays := slices.BinarySearch(allowed, c.host); stays || !e.mayBind(c.host) {
			continue
		}
		i, _ := slices.BinarySearch(e.r.cfg.SDKs, c.host)
		if service := e.r.cfg.Hosted[i].Service; !slices.Contains(services, service) {
			services = append(services, service)
		}
	}
	return services
}

// startValidation starts answering a controller's question which of some terminators this router hosts, if some
// belong to SDKs. The registry may have to ask the SDKs first, so each check gets a consecutive serial number (ticket),
// by which recordVerdict collects the results.
func (e *edge) startValidation(task *model.Msg, asked []model.Check) {
	v := validation{firstTicket: e.lastTicket + 1, task: *task, answer: slices.Clone(asked), outstanding: len(asked)}
	v.decided = make([]bool, len(asked))
	e.lastTicket += uint64(len(asked))
	e.validations = append(e.validations, v)
	for i, check := range asked {
		ticket := v.firstTicket + uint64(i)
		if check.Term.SDK() {
			followsCreate := task.Flags&model.PostCreate != 0 // and not a new connection
			e.registry.Validate(check.Term, followsCreate, ticket)
		} else {
			const decided = true // The router can answer for its own terminators at once.
			e.recordVerdict(ticket, e.r.confirms(check), decided)
		}
	}
}

// recordVerdict records the result for one terminator of a validation, a controller's request to check several.
// ticket identifies the check, and decided is false if no answer could be found. After the last check it sends the
// controller the decided results.
func (e *edge) recordVerdict(ticket uint64, valid, decided bool) {
	// A validation owns a range of tickets, one for each of its checks.
	at := slices.IndexFunc(e.validations, func(v validation) bool {
		return v.firstTicket <= ticket && ticket < v.firstTicket+uint64(len(v.answer))
	})
	sim.Assert(at >= 0, "router %d: no validation has ticket %d", e.r.self, ticket)
	v := &e.validations[at]
	i := ticket - v.firstTicket
	v.decided[i] = decided
	v.answer[i].Valid, v.answer[i].Reason = valid, model.None
	if !valid {
		v.answer[i].Reason = model.NotFound
	}
	v.outstanding--
	if v.outstanding == 0 {
		e.r.replyToValidation(&v.task, v.decidedChecks())
		e.validations = slices.Delete(e.validations, at, at+1)
	}
}

// decidedChecks returns the checks for which an answer was found.
func (v *validation) decidedChecks() *model.CheckList {
	list := &model.CheckList{}
	for i, check := range v.answer {
		if v.decided[i] {
			list.Checks = append(list.Checks, check)
		}
	}
	return list
}

// Canon writes the router's state for SDKs to a fingerprint, by which the simulator detects that a state recurs: their
// connections, the list of those that may bind, open validations and dials, removed sessions, and the registry of their
// terminators. The strings only label the values.
func (e *edge) Canon(c *sim.Canon) {
	if e.registry == nil {
		return
	}
	c.Int("conns", int64(len(e.conns)))
	for _, conn := range e.conns {
		c.Node("", conn.host)
		c.Same(func(c *sim.Canon) { c.Int("conn", int64(conn.conn)) })
	}
	c.Flag("told", e.accessKnown)
	if e.accessIndex != 0 {
		c.Count("access", e.accessIndex, e.accessIndex)
	}
	for _, host := range e.allowed {
		c.Node("", host)
	}
	c.Int("open", int64(len(e.validations)))
	for _, v := range e.validations {
		v.task.Canon(c)
		c.Int("left", int64(v.outstanding))
		for i, check := range v.answer {
			c.Ref("", model.ClassTerm, uint64(check.Term))
			c.Flag("decided", v.decided[i])
		}
	}
	for _, dial := range e.dials {
		c.Ref("call", model.ClassTerm, uint64(dial.answer.Term))
	}
	for _, removed := range e.removedSessions {
		c.Ref("removed", model.ClassToken, uint64(removed.token))
		c.When("until", removed.until)
	}
	c.Int("drawn", int64(e.rng.Drawn()))
	e.registry.Canon(c)
}

// sdkEnv is what the registry of SDKs sees of its router. It implements hosting.SDKEnv.
type sdkEnv struct {
	env
}

// Bug implements hosting.Env. Some releases always have a bug here.
func (e sdkEnv) Bug(b model.Bug) bool { return e.r.edge.hasBug(b) }

// Draw implements hosting.Env.
func (e sdkEnv) Draw() *sim.Stream { return &e.r.edge.rng }

// Arm implements hosting.Env.
func (e sdkEnv) Arm(timer uint32, after sim.Duration) { e.r.out.Arm(e.r.sdkTimer(timer), after) }

// Disarm implements hosting.Env.
func (e sdkEnv) Disarm(timer uint32) { e.r.out.Disarm(e.r.sdkTimer(timer)) }

// Queue implements hosting.Env.
func (e sdkEnv) Queue(job model.Msg) bool {
	job.Aux |= sdkTask
	return e.r.pool.submit(job)
}

// Open implements hosting.SDKEnv.
func (e sdkEnv) Open(conn sim.ConnID) bool { return e.r.edge.isOpen(conn) }

// Tell implements hosting.SDKEnv.
func (e sdkEnv) Tell(conn sim.ConnID, m model.Msg) model.Code {
	switch {
	case !e.Open(conn):
		return model.NoChannel
	case !e.r.out.Send(conn, m):
		return model.TooBusy
	}
	return model.OK
}

// Decided implements hosting.SDKEnv.
func (e sdkEnv) Decided(ticket uint64, valid, decided bool) {
	e.r.edge.recordVerdict(ticket, valid, decided)
}

// tunnelerTimer maps a timer number of the tunneler's registry to a timer id of the router. If there are SDKs, two
// registries share the range: the tunneler's gets the even offsets, and that of the SDKs the odd ones.
func (r *Router) tunnelerTimer(timer uint32) sim.TimerID {
	if r.edge.registry == nil && len(r.cfg.SDKs) == 0 {
		return r.registryBase() + sim.TimerID(timer)
	}
	return r.registryBase() + 2*sim.TimerID(timer)
}

func (r *Router) sdkTimer(timer uint32) sim.TimerID { return r.tunnelerTimer(timer) + 1 }

// expireRegistry passes an expired timer to the hosting registry that has armed it. If there are SDKs, odd offsets
// belong to their registry and even ones to the tunneler's; see tunnelerTimer.
func (r *Router) expireRegistry(timer sim.TimerID) {
	n := uint32(timer - r.registryBase())
	switch {
	case r.edge.registry == nil:
		r.registry.Expire(n)
	case n%2 == 1:
		r.edge.registry.Expire(n / 2)
	default:
		r.registry.Expire(n / 2)
	}
}

// runJob runs a job of the registry that has queued it.
func (r *Router) runJob(job model.Msg) {
	if job.Aux&sdkTask != 0 {
		job.Aux &^= sdkTask
		r.edge.registry.Run(job)
		return
	}
	r.registry.Run(job)
}

// hasSDK reports whether a list of checks has a terminator of an SDK.
func hasSDK(list []model.Check) bool {
	return slices.ContainsFunc(list, func(c model.Check) bool { return c.Term.SDK() })
}

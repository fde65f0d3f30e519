// Package sdk models a program that hosts a service with an OpenZiti SDK. It logs in at a controller, learns from
// it through which routers it can host, and asks these to send it the dials of the service. The routers' side is
// model/hosting/binds, the controllers' side is in model/controller.
//
// Its rules are those of sdk-golang, ziti-sdk-c or ziti-sdk-jvm, and model.ClientCatalogue has the bugs of their
// versions. A program never asks whether its terminator exists: it reacts to channels and binds that close.
//
// Files: host.go has the process and its listeners, api.go its requests to controllers, login.go the end of a login,
// bind.go its channels and binds, kinds.go the differences between SDKs, probe.go the detection of silent channels,
// update.go the cost, precedence and key, and failover.go a hang of sdk-golang.
package sdk

import (
	"slices"

	"gyre/internal/zitibase/attr"
	"gyre/model"
	"gyre/sim"
)

// Timers of a host.
const (
	timerRetryBinds     sim.TimerID = iota + 1 // something is missing at a router
	timerBindCheck                             // a bind is not confirmed yet
	timerStartOver                             // a router has said that the session has ended
	timerRequest                               // the next request to a controller
	timerRequestTimeout                        // nobody has answered the latest
	timerStart                                 // the application starts
	timerProbe                                 // the routers are asked whether they are there
	timerProbeTimeout                          // they should have answered
)

// firstLogin is when a program listens at the start of a run, in which everything boots at once. By then the
// controllers have a leader, and the routers are connected. A program whose scenario names no client logs in at once,
// and controllers list its routers nevertheless: stored scenarios count on that.
const firstLogin = 10 * sim.Second

// suspendThreshold is how late a timer is if the machine has slept. The SDK then finds that nothing has come over its
// channels for as long as that, and closes them (the latency probes of connectEdgeRouter).
const suspendThreshold = 40 * sim.Second

// Host is one life of a process that hosts with an SDK. It implements sim.Node.
type Host struct {
	applies func(model.Suspect) bool // model.Config.Applies
	on      func(model.Switch) bool  // model.Config.On

	self            sim.NodeID
	config          model.SDKHost
	switches        model.Switches // the fixes of ziti-gossip, and the faults of its client
	names           *model.Names
	rng             sim.Stream
	out             *sim.Outbox[model.Msg]
	now             sim.Time
	bootTime        sim.Time
	bootCount       uint32
	lastBind        uint64 // of the latest bind
	listenersOpened uint64 // listeners opened in this life
	lastSession     uint32 // number of the latest session that it wanted
	listeners       []listener
	routers         []router
	noUsableRouter  bool // noUsableRouter is maintained by updateNoUsableRouter.
	binds           []bind
	api             api
	retryBindsAt    sim.Time
	bindCheckAt     sim.Time

	closesExpiredLogin bool // see model.Config.ClosesExpiredLogins

	startOverAt sim.Time // when it asks for another session; Never: the one it has is good, as far as it knows
}

// listener is what the application asked for.
type listener struct {
	service        model.ServiceID
	index          uint16
	id             uint64
	open           bool        // the application listens
	endedBySDK     bool        // but the SDK hosts no more for it
	hung           bool        // HangsWithoutControllers: its binds stay, but it makes no new ones
	session        model.Token // 0: none yet
	version        uint64      // of the service, when it was hosted; 0: not known
	openedAt       sim.Time    // when it was opened
	values         attr.Values // that the application has set
	isUpdated      bool        // it has set a cost or a precedence
	sessionRefresh             // at its session
}

// New returns the simulated process of an application that hosts a service with an SDK, as node self. It must be booted
// once. The application's configuration lists the routers that it may use (Via). It starts with the first Max of them,
// or with all if it has no limit.
func New(cfg *model.Config, self sim.NodeID) sim.Node[model.Msg] {
	i := slices.Index(cfg.SDKs, self)
	sim.Assert(i >= 0 && i < len(cfg.Hosted), "node %d is no SDK host", self)
	h := &Host{self: self, names: cfg.Names, retryBindsAt: sim.Never, bindCheckAt: sim.Never,
		startOverAt: sim.Never}
	var fixes model.Mends // in a run with ziti-gossip
	h.config, fixes = cfg.Program(i)
	h.switches = fixes.Switches().Union(h.config.Client.Switches())
	h.on, h.applies = cfg.On, cfg.Applies
	h.closesExpiredLogin = cfg.ClosesExpiredLogins(h.config)
	h.api.init(cfg, i, h.config.Issuer)
	for k, node := range h.config.Via {
		chosen := h.bindsEverywhere() || k < h.config.Max
		h.routers = append(h.routers, router{node: node, chosen: chosen})
	}
	h.rng = cfg.Seed.Stream("client/" + cfg.Names.Name(sim.Nodes, uint64(self)))
	return h
}

// Step implements sim.Node. It dispatches one input to its handler. Then it closes the channels to the routers if the
// login has ended, starts any request that is due, and arms the timers.
func (h *Host) Step(now sim.Time, in *sim.Input[model.Msg], out *sim.Outbox[model.Msg]) {
	h.now, h.out = now, out
	switch {
	case in.Kind == sim.Boot:
		h.boot(in.Life)
	case in.Kind == sim.Expire:
		h.handleTimer(in.Timer)
	case in.Kind == sim.Command:
		h.handleCommand(in)
	case h.api.isController(in.From):
		h.handleControllerInput(in)
	// All other inputs come from routers.
	case in.Kind == sim.Up:
		h.handleRouterUp(in)
	case in.Kind == sim.DialFailed:
		h.dialFailed(h.routerOf(in.From))
	case in.Kind == sim.Down:
		h.handleRouterDown(in)
	case in.Kind == sim.Deliver:
		h.handleRouterMessage(in)
	}
	if h.loginEnded() {
		h.closeAllChannels()
	}
	h.armTimers()
	h.out = nil
}

// boot starts the process with one listener. bootCount is how often the process has been started.
func (h *Host) boot(bootCount uint32) {
	h.bootTime, h.bootCount = h.now, bootCount
	// Each start has its own range of 256 session numbers, so that they stay unique across restarts.
	h.lastSession = (bootCount - 1) << 8
	h.listeners = append(h.listeners, listener{service: h.config.Service, index: h.config.Index})
	h.sendProbes() // starts the periodic latency probes
	// At the start of a run everything boots at once, so a client waits until the cluster is up. The generic client, of a
	// scenario that names no SDK, does not: stored scenarios count on that.
	atStartOfRun, isNamedClient := h.now == 0, h.config.Client.Name != ""
	if atStartOfRun && isNamedClient {
		h.out.Arm(timerStart, firstLogin)
		return
	}
	h.listen()
}

func (h *Host) routerOf(node sim.NodeID) *router {
	for i := range h.routers {
		if h.routers[i].node == node {
			return &h.routers[i]
		}
	}
	sim.Assert(false, "SDK host %d does not use node %d", h.self, node)
	return nil
}

func (h *Host) has(s model.Switch) bool {
	switch s.(type) {
	case model.Bug, model.Suspect:
		return h.on(s)
	}
	return h.switches.Has(s)
}

func (h *Host) isGoSDK() bool { return h.config.Client.Kind == model.GoClient }

// bindsEverywhere reports whether the program binds at all its routers, and not only at a limited number of them.
func (h *Host) bindsEverywhere() bool { return h.config.Max == 0 }

func (l *listener) hasSession() bool { return l.session != 0 }

// active reports whether the application listens and the SDK still hosts for it.
func (l *listener) active() bool { return l.open && !l.endedBySDK }

// listen opens the listeners that are closed, and those that the SDK has given up, each under a new id.
func (h *Host) listen() {
	for i := range h.listeners {
		if l := &h.listeners[i]; !l.open || l.endedBySDK {
			h.open(l)
		}
	}
	h.makeMoreListeners()
}

// open opens a listener anew. It keeps the session, because a controller would give the same one again, unless it has
// B54.
func (h *Host) open(l *listener) {
	if h.has(model.B54) && l.hasSession() {
		l.session, l.refreshAt = 0, h.now
	}
	h.listenersOpened++
	l.id = uint64(h.self)<<48 | uint64(h.bootCount&0xffff)<<32 | h.listenersOpened
	l.open, l.endedBySDK, l.hung, l.openedAt = true, false, false, h.now
	l.isUpdated = false
	h.setValues(l, attr.Values{})
	h.noteWanted(l)
}

// unlisten closes the application's open listeners, and sends an unbind to each router at which they are bound.
func (h *Host) unlisten() {
	for i := range h.listeners {
		l := &h.listeners[i]
		if !l.open {
			continue
		}
		l.open = false
		h.noteWanted(l) // Tell the checker that its terminators should go.
		h.unbindAll(l.id)
	}
	// The first listener is the one that listen reopens. Any others are duplicates left by the bug HostsTwice.
	h.listeners = h.listeners[:1]
}

// endListener makes the SDK stop hosting for a listener without the application noticing, and closes its binds.
func (h *Host) endListener(l *listener, why model.Code) {
	l.endedBySDK = true
	if h.hasRelistenFix() {
		l.refreshAt = h.now.Add(cServicePoll)
	}
	if l.open { // The answer that ends a listener may come after the application has closed it.
		h.out.Note(model.Msg{Kind: model.NoteListener, Flags: model.On, Service: l.service, N: l.index, Code: why,
			Peer: h.routers[0].node})
	}
	h.unbindAll(l.id)
}

// noteWanted tells the checker at which routers this listener should have a terminator from now on, and at which it
// should not. The latter come first.
func (h *Host) noteWanted(l *listener) {
	// If no router is usable, a terminator counts as wanted at all of them; see updateNoUsableRouter.
	wantedAt := func(r *router) bool { return l.open && (r.chosen || h.noUsableRouter) }
	note := func(r *router, flags model.Flags) {
		h.out.Note(model.Msg{Kind: model.NoteListener, Service: l.service, N: l.index, Peer: r.node, Flags: flags})
	}
	const unwanted, wanted = 0, model.On
	for i := range h.routers {
		if r := &h.routers[i]; !wantedAt(r) {
			note(r, unwanted)
		}
	}
	for i := range h.routers {
		if r := &h.routers[i]; wantedAt(r) {
			note(r, wanted)
		}
	}
}

// handleTimer dispatches a timer. A request timer that fires very late means that the machine was suspended, and
// makes the SDK close its channels.
func (h *Host) handleTimer(timer sim.TimerID) {
	switch timer {
	case timerRetryBinds:
		h.retryBindsAt = sim.Never
		h.makeMoreListeners()
	case timerStartOver: // Replace the sessions, which a router has reported as ended.
		h.startOverAt = sim.Never
		h.startOver()
	case timerRequest: // A request to a controller is due. armTimers starts it at the end of this step.
		if h.now.Sub(h.api.requestTimerAt) > suspendThreshold {
			h.closeAllChannels()
		}
		h.api.requestTimerAt = sim.Never
	case timerProbe:
		h.sendProbes()
	case timerProbeTimeout:
		h.closeSilent()
	case timerStart:
		h.listen()
	case timerRequestTimeout: // The controller has not answered in time.
		h.failRequest(false)
	case timerBindCheck:
		h.bindCheckAt = sim.Never
		h.giveUpUnconfirmed()
	}
}

// closeAllChannels closes the channels of a process that has slept, or whose login has expired.
func (h *Host) closeAllChannels() {
	for i := range h.routers {
		h.closeChannel(&h.routers[i])
	}
}

func (h *Host) handleCommand(in *sim.Input[model.Msg]) {
	switch in.Msg.Kind {
	case model.OpBind:
		h.listen()
	case model.OpUnbind:
		h.unlisten()
	case model.OpUpdate:
		h.update(attr.UpdateOf(in.Msg.Body))
	case model.OpRekey:
		h.rekey()
	}
	if in.Op != 0 {
		h.out.Reply(in.Op, model.Msg{Kind: model.OpDone, Code: model.OK})
	}
}

// armTimers ends each step by scheduling what the SDK does next on its own: its next request to a controller, which it
// starts at once if due, the retry of missing binds, and the check for binds that no router has confirmed.
func (h *Host) armTimers() {
	h.maybeStartRequest()
	if at := h.nextBindAttempt(); at < h.retryBindsAt {
		h.retryBindsAt = at
		h.out.Arm(timerRetryBinds, max(0, at.Sub(h.now)))
	}
	givesUpUnconfirmed := h.isGoSDK() && !h.has(model.KeepsUnconfirmed)
	checkScheduled := h.bindCheckAt != sim.Never
	if givesUpUnconfirmed && !checkScheduled {
		h.scheduleBindCheck()
	}
}

// scheduleBindCheck arms the timer at which the SDK gives up its oldest unconfirmed bind, if it has one. The SDK looks
// periodically, so that is the first look after the bind has timed out.
func (h *Host) scheduleBindCheck() {
	for _, b := range h.binds {
		if !b.established {
			timeoutAt := max(h.now, b.sentAt.Add(bindTimeout))
			h.bindCheckAt = nextTickAfter(b.sentAt, bindCheckEvery, timeoutAt)
			h.out.Arm(timerBindCheck, h.bindCheckAt.Sub(h.now))
			return
		}
	}
}

// nextTickAfter returns the first tick after t of a ticker of the given period that was started at start.
func nextTickAfter(start sim.Time, period sim.Duration, t sim.Time) sim.Time {
	past := t.Sub(start) % period
	if past < 0 { // a skewed clock
		past += period
	}
	return t.Add(period - past)
}

// Canon implements sim.Node. It writes the process's state fingerprint: listeners, routers, the API session,
// binds, timers and the position of its random stream.
//
// The simulator uses the fingerprint to detect that a state recurs. The strings only label the values, and c.Same
// leaves ever-growing numbers out of the fingerprint.
func (h *Host) Canon(c *sim.Canon) {
	for i := range h.listeners {
		l := &h.listeners[i]
		c.Flag("open", l.open)
		c.Flag("ended", l.endedBySDK)
		c.Flag("session", l.hasSession())
		if l.hung {
			c.Flag("hung", true)
		}
		if l.isUpdated {
			c.Flag("updated", true)
		}
		l.values.Canon(c)
		l.canon(c)
		c.Same(func(c *sim.Canon) { c.Int("id", int64(l.id)); c.Int("session", int64(l.session)) })
	}
	for i := range h.routers {
		h.routers[i].canon(c, h.now)
		if chosenAtStart := h.bindsEverywhere() || i < h.config.Max; h.routers[i].chosen != chosenAtStart {
			c.Flag("swapped", true) // the choice of routers has changed since the start
		}
	}
	h.api.canon(c, h.now)
	if h.startOverAt != sim.Never {
		c.When("start over", h.startOverAt)
	}
	c.Int("binds", int64(len(h.binds)))
	for _, b := range h.binds {
		c.Node("", b.router)
		c.Int("", int64(b.index))
		c.Flag("established", b.established)
		if b.isReplaced {
			c.Flag("replaced", true)
		}
		if !b.established {
			c.When("since", b.sentAt)
		}
		c.Same(func(c *sim.Canon) { c.Int("serial", int64(b.serial)) })
	}
	// The timers: the next periodic tick, the retry of missing binds, and the check for unconfirmed ones.
	c.When("tick", nextTickAfter(h.bootTime, tick, h.now))
	c.Flag("ticking", h.retryBindsAt != sim.Never)
	c.Flag("looking", h.bindCheckAt != sim.Never)
	if h.bindCheckAt != sim.Never {
		c.When("look", h.bindCheckAt)
	}
	c.Int("drawn", int64(h.rng.Drawn()))
}

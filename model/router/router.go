package router

import (
	"slices"
	"strconv"

	"gyre/internal/zitibase/attr"
	"gyre/internal/zitibase/gossip"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/model/hosting/releases"
	"gyre/model/internal/optional"
	"gyre/sim"
)

// Lanes of a router, by index into Lanes.
const (
	laneEvents     sim.LaneID = iota // listeners of control channel events, each on its own goroutine
	laneTasks                        // goroutines of the hosting registry
	laneValidation                   // validation requests
)

// validationWorkers is the size of the router's validation pool (router/handler_ctrl/bind.go, HEAD).
const validationWorkers = 50

// Lanes returns the lanes a router's host needs.
func Lanes(p *model.Params) []sim.Lane {
	return []sim.Lane{
		{Name: "events", Max: p.CtrlEventMax},
		{Name: "tasks", Max: p.CtrlEventMax},
		{Name: "validation", Workers: validationWorkers, Max: p.CtrlEventMax},
	}
}

// Timers of a router. Each channel has two, the registry's follow.
const (
	timerSweep sim.TimerID = iota + 1
	timerSave
	timerLease
	timerPoll
	timerAuth
	timerChannels
)

func (ch *channel) heartbeatTimer() sim.TimerID { return timerChannels + 2*ch.slot }
func (ch *channel) dialTimer() sim.TimerID      { return timerChannels + 2*ch.slot + 1 }

// Maker makes the hosting registry of a router.
type Maker func(release model.Release, env hosting.Env) hosting.Registry

// Router is one process of an edge router that hosts services by itself. A restart creates a new one. It
// implements sim.Node.
type Router struct {
	cfg     *model.Config
	params  *model.Params
	profile profile
	self    sim.NodeID
	maker   Maker

	sdkMaker SDKMaker

	now       sim.Time
	out       *sim.Outbox[model.Msg] // of the present step
	bootTime  sim.Time               // of the process: the phase of its tickers
	bootCount uint32
	lastReq   uint64 // latest request number

	mapOrderRNG sim.Stream
	raceRNG     sim.Stream // between the set-up of a channel and those who are told of it
	hostingRNG  sim.Stream

	channels   []channel // of every controller there is, ascending
	mapEntries []uint8   // the registered ones, in the order of OpenZiti's map of them

	leader        sim.NodeID
	listVersion   uint64
	leaderVersion uint64
	newestList    uint64      // the index of the newest list from any controller; only with the fix for S80
	highestClaim  leaderClaim // only with the fix for S02

	limiter  limiter
	pool     pool
	runnable []model.Msg // jobs that got a worker in this step
	registry hosting.Registry
	entries  *entryWatch // nil with the registry of a release
	edge     edge

	gossip *gossip.Owner // nil except in ziti-gossip

	// Only the fixes for S06 and S36 keep these.
	unansweredRemoves []model.Msg
	denied            []model.TermID // ascending

	pendingUpdates []pendingUpdate // oldest first
	lateUpdates    []pendingUpdate // those that have timed out, and may still be answered
	updateTimeout  sim.Duration    // 0 unless it has grown

	tunnelerStarted bool // the tunneler runs
	tunnel          tunnel
	model           dataModel
	poll            poll

	delayed             delayedActions // of bugs
	queuedEvents        []channelEvent // orderedevents: the first is on its way to the listener
	tunnelerStarting    bool           // B25, start-look: the tunneler is on its way
	deferredValidations []model.Msg    // start-look: validations that wait for the tunneler

	wallOffset sim.Duration // of the wall clock, in the last step
}

// New returns router self.
func New(cfg *model.Config, self sim.NodeID) sim.Node[model.Msg] {
	r := NewWith(cfg, self, releases.New)
	r.entries = nil // That registry notes every change itself.
	return r
}

// NewWith is New with another hosting registry.
func NewWith(cfg *model.Config, self sim.NodeID, maker Maker) *Router {
	return NewWithSDK(cfg, self, maker, releases.NewSDK)
}

// NewWithSDK returns a router with custom hosting registries. maker builds the registry for the services that the
// router hosts itself, and sdkMaker the one for services that SDKs host. The router gets one channel, not yet
// connected, for each controller and spare controller, in order of node id.
func NewWithSDK(cfg *model.Config, self sim.NodeID, maker Maker, sdkMaker SDKMaker) *Router {
	r := &Router{
		cfg: cfg, params: &cfg.Params, profile: profileOf(cfg.Release).withBugs(cfg), self: self,
		maker: maker, sdkMaker: sdkMaker, entries: newEntryWatch(),
	}
	nodes := slices.Concat(cfg.Controllers, cfg.Spares)
	slices.Sort(nodes)
	nodes = slices.Compact(nodes)
	r.channels = make([]channel, len(nodes))
	for i, node := range nodes {
		r.channels[i] = channel{ctrl: node, slot: sim.TimerID(i), readPausedUntil: sim.Never}
	}
	return r
}

// Step implements sim.Node. It handles one input from the simulator, then runs the pool jobs that got a worker,
// and wakes those who wait for the limiter.
func (r *Router) Step(now sim.Time, in *sim.Input[model.Msg], out *sim.Outbox[model.Msg]) {
	r.now, r.out = now, out
	if in.Kind == sim.Boot {
		r.boot(in)
	} else {
		cameFromSDK := r.edge.handleInput(in)
		if !cameFromSDK {
			r.handleInput(in)
		}
	}
	if out.WallOffset() != r.wallOffset {
		r.handleClockStep()
	}
	for i := 0; i < len(r.runnable); i++ {
		r.runJob(r.runnable[i]) // A job that finishes appends its worker's next job to r.runnable.
	}
	clear(r.runnable)
	r.runnable = r.runnable[:0]
	if len(r.limiter.waiters) > 0 {
		r.limiter.wakeWaiters()
	}
	if r.entries != nil {
		r.noteChangedEntries(in)
	}
	r.out = nil
}

// handleInput handles every input except the start of the process and those about SDKs.
func (r *Router) handleInput(in *sim.Input[model.Msg]) {
	switch in.Kind {
	case sim.Up:
		r.handleConnect(in)
	case sim.DialFailed:
		r.handleDialFailed(in)
	case sim.Down:
		r.handleDisconnect(in.Conn, in.From)
	case sim.Deliver:
		r.handleMessage(in)
	case sim.Expire:
		r.handleTimer(in.Timer)
	case sim.Work:
		r.runTask(in)
	case sim.Command:
		r.handleOperatorCommand(in)
	}
}

// boot simulates the start of the router's process. It creates the components and restores what an earlier process has
// saved to disk. The router hosts no terminators yet.
func (r *Router) boot(in *sim.Input[model.Msg]) {
	sim.Assert(r.registry == nil, "router %d: booted twice", r.self)
	r.bootTime, r.bootCount = r.now, in.Life
	// The boot count in the upper half keeps request numbers unique across restarts.
	r.lastReq = uint64(r.bootCount) << 32
	r.seedRandomStreams()
	for i := range r.channels {
		r.channels[i].redial.reset(r.params)
	}
	r.limiter = newLimiter(r)
	r.pool = newPool(r)
	r.model.r = r
	r.bootGossip()
	r.registry = r.maker(r.cfg.Release, env{r})

	savedIDs := r.model.load(in.Disk)
	r.loadDenials(in.Disk)
	r.registry.Boot(savedIDs)
	r.edge.boot(r)
	r.loadEndpoints(in.Disk) // the saved list of controllers

	// With bug B46, the router exits if it happens to have no connection to a controller at this later check.
	if r.has(bugExitsAtStartupCheck) {
		r.schedule(startupCheck, actionStartupCheck, noController)
	}
}

// seedRandomStreams gives each of the router's random decisions a stream of its own, so that one does not shift the
// others.
func (r *Router) seedRandomStreams() {
	r.mapOrderRNG = r.stream("map")
	r.raceRNG = r.stream("race")
	r.hostingRNG = r.stream("hosting")
	for i := range r.channels {
		ch := &r.channels[i]
		ch.redial.jitter = r.stream("dial/" + r.cfg.Names.Name(sim.Nodes, uint64(ch.ctrl)))
	}
}

// stream returns random numbers for one purpose in one life of the router.
func (r *Router) stream(what string) sim.Stream {
	name := r.cfg.Names.Name(sim.Nodes, uint64(r.self))
	return r.cfg.Seed.Stream(name + "/" + what + "/" + strconv.FormatUint(uint64(r.bootCount), 10))
}

// handleTimer dispatches an expired timer by its id. The router's own timers come first, then two for each
// channel, then those of the gossip and of the registries.
func (r *Router) handleTimer(timer sim.TimerID) {
	switch {
	case timer >= r.registryBase():
		r.expireRegistry(timer)
		r.resumePausedChannels() // The timer may have ended a sleep of the registry, which blocks a channel's reader.
	case timer >= r.gossipBase():
		r.expireGossip(timer)
	case timer >= timerChannels:
		const timersPerChannel = 2 // one for heartbeats and one for dialing
		ch := &r.channels[(timer-timerChannels)/timersPerChannel]
		if timer == ch.heartbeatTimer() {
			r.runHeartbeatCheck(ch)
		} else {
			r.expireDial(ch)
		}
	case timer == timerSweep:
		r.limiter.sweep()
	case timer == timerSave:
		r.model.save()
	case timer == timerLease:
		r.model.checkSubscription()
	case timer == timerPoll:
		r.pollServices()
	case timer == timerAuth:
		r.authenticate()
	case timer == timerDelayed:
		r.runDelayedActions()
	}
}

// runTask runs a deferred task that a worker of its lane (a simulated goroutine pool) has picked up.
func (r *Router) runTask(in *sim.Input[model.Msg]) {
	switch in.Lane {
	case laneEvents:
		r.deliverChannelEvent(in.Msg.Code, in.Msg.Peer)
		r.eventDelivered(in.Msg.Code)
	case laneTasks:
		r.registry.Task(in.Msg)
	case laneValidation:
		r.handleValidation(&in.Msg)
	}
}

// deliverChannelEvent passes an event of the connection to a controller to one of the router's two registries of
// terminators. The event reconnectNotice is for the terminators of SDKs, and all others are for the router's own.
func (r *Router) deliverChannelEvent(event model.Code, ctrl sim.NodeID) {
	if event != reconnectNotice {
		r.registry.CtrlEvent(hosting.Event(event), ctrl)
		if hosting.Event(event) == hosting.Disconnected {
			r.reportDisconnect(ctrl)
		}
		return
	}
	// Terminators that spread by gossip alone need not be created again after a reconnect.
	if !r.onlyGossips() {
		r.edge.registry.Reconnected()
	}
}

// reportDisconnect tells the registry of the terminators of SDKs that the channel to ctrl was lost, if it listens.
func (r *Router) reportDisconnect(ctrl sim.NodeID) {
	if listener, ok := r.edge.registry.(optional.DisconnectListener); ok {
		listener.Disconnected(ctrl)
	}
}

// handleOperatorCommand connects to a controller or disconnects from it, as the scenario commands. After a
// disconnect, lists of controllers do not bring it back.
func (r *Router) handleOperatorCommand(in *sim.Input[model.Msg]) {
	code := model.OK
	switch in.Msg.Kind {
	case model.OpConnect:
		ch := r.channelTo(in.Msg.Peer)
		ch.removedByOperator = false
		if !r.isReplacedByFile(ch) {
			r.connect(ch.ctrl)
		}
	case model.OpDisconnect:
		r.channelTo(in.Msg.Peer).removedByOperator = true
		const notifyRegistry = true
		r.removeController(in.Msg.Peer, notifyRegistry)
	case model.OpUpdate:
		code = r.applyHealthAction(in.Msg.Service, attr.UpdateOf(in.Msg.Body))
	default:
		code = model.Other
	}
	if in.Op != 0 { // the sender awaits a reply
		r.out.Reply(in.Op, model.Msg{Kind: model.OpDone, Code: code})
	}
}

// armAt sets a timer to a point of time.
func (r *Router) armAt(timer sim.TimerID, at sim.Time) { r.out.Arm(timer, at.Sub(r.now)) }

// tickAfter returns the first tick after t of a ticker that was started at start.
func tickAfter(start sim.Time, period sim.Duration, t sim.Time) sim.Time {
	past := t.Sub(start) % period
	if past < 0 { // a skewed clock
		past += period
	}
	return t.Add(period - past)
}

// TimerWord returns the name of a router's timer in traces. controllers is the number of controllers, spares
// included.
func TimerWord(timer sim.TimerID, controllers int) string {
	switch {
	case timer == timerSweep:
		return "sweep of the limiter"
	case timer == timerSave:
		return "save"
	case timer == timerLease:
		return "lease"
	case timer == timerPoll:
		return "poll for services"
	case timer == timerAuth:
		return "authentication"
	case timer < timerChannels:
		return ""
	// Each controller has two timers, for heartbeats and for dialing. Those of the hosting follow.
	case timer >= timerChannels+2*sim.TimerID(controllers):
		return "hosting"
	case (timer-timerChannels)%2 == 0:
		return "heartbeat"
	}
	return "redial"
}

// Canon implements sim.Node: it writes the router's state fingerprint, by which the simulator detects that a state
// recurs. The strings only label the values.
func (r *Router) Canon(c *sim.Canon) {
	if r.registry == nil {
		return // not booted
	}
	c.Int("channels", int64(len(r.channels)))
	for i := range r.channels {
		r.channels[i].canon(c, r)
	}
	c.Node("leader", r.leader)
	// These two versions only grow, so they are written relative to the higher one. Otherwise no state would recur.
	base := max(r.listVersion, r.leaderVersion)
	c.Flag("list", r.listVersion != 0)
	c.Count("version", r.listVersion, base)
	c.Flag("announced", r.leaderVersion != 0)
	c.Count("version", r.leaderVersion, base)
	if r.newestList != 0 {
		c.Count("newest", r.newestList, r.newestList)
	}
	if claim := r.highestClaim; claim.term != 0 {
		c.Node("claimant", claim.ctrl)
		c.Count("term", claim.term, claim.term)
	}
	r.limiter.Canon(c)
	r.pool.Canon(c)
	c.Flag("started", r.tunnelerStarted)
	r.tunnel.Canon(c)
	r.model.Canon(c)
	r.poll.Canon(c)
	// The number of random values used is part of the state: a cycle that involved randomness does not prove a livelock.
	c.Int("drawn", int64(r.mapOrderRNG.Drawn()+r.raceRNG.Drawn()))
	c.Int("drawn", int64(r.hostingRNG.Drawn()))
	// The request number only grows and decides nothing. Same keeps it out of the fingerprint, but in the hash of the run.
	c.Same(func(c *sim.Canon) { c.Int("req", int64(r.lastReq)) })
	r.canonBugs(c)
	r.registry.Canon(c)
	r.edge.Canon(c)
	r.canonGossip(c)
	r.canonRemoves(c)
	r.canonUpdates(c)
}

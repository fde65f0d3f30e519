package controller

import (
	"slices"

	"gyre/internal/zitibase/gossip"
	"gyre/model"
	"gyre/model/raftlog"
	"gyre/sim"
)

// controller is the simulated node. Each start of its process creates a new one, which restores its state from
// disk.
type controller struct {
	cfg       *model.Config
	params    *model.Params
	release   model.Release
	profile   profile
	self      sim.NodeID
	bootCount uint32
	booted    bool
	bootedAt  sim.Time
	now       sim.Time // of the present step
	out       *sim.Outbox[model.Msg]
	log       raftlog.Log
	nodeIndex []int32 // by node id: for a router its place in channels plus 1, for a peer its negated place, otherwise 0

	db              db
	gossip          *gossip.Store  // nil except in ziti-gossip
	notices         []deleteNotice // only with the fix for S03
	results         []result       // by index modulo resultsMax
	ops             []writeOp
	opsFree         []uint32
	serial          uint64
	tickets         map[raftlog.Ticket]uint64
	outcomes        []outcome
	waiters         []waiter // sorted by index
	deadlines       model.Heap[deadline]
	deadlineTimerAt sim.Time // when timerDeadline fires; Never if it is not armed
	limiter         limiter
	forwards        []forwardQueue // see forwardsOf
	forcedReadOnly  bool           // the operator says that the mesh has another version
	writableAt      sim.Time       // in a read-only cluster, when that began

	peers            []peer // ascending by node
	meshTick         sim.Time
	channels         []channel // in the order of cfg.Routers
	backlogLen       int       // messages of all channels that wait for room
	silenceAt        sim.Time  // when timerSilence fires; Never if it is not armed
	members          *model.NodeList
	confIndex        uint64
	lists            memberLists
	lastCommandIndex uint64 // index of the newest entry with a command, as far as known
	appliedTerm      uint64 // raft term of the last entry that this process has applied
	isLeader         bool
	knownLeader      sim.NodeID

	validator        validationLoop
	sessions         sessions
	clientSessions   []clientSession
	preUpgradeTokens []model.Token // of programs, from before an upgrade
	pendingDials     []pendingCall // in the order of their deadlines
	failureCosts     []failureCost
	unusable         []unusableMark // only with the fix for S63
	audit            audit
	models           []routerModel // in the order of cfg.Routers
	stamp            modelStamp

	wallOffset sim.Duration // of the wall clock, in the last step
}

// New returns controller self, with the release that cfg names.
func New(cfg *model.Config, self sim.NodeID) sim.Node[model.Msg] {
	c := newController(cfg, self)
	c.log = raftlog.New(self, cfg, c)
	return c
}

// newController returns the controller with the id self, whose raft log is not set up yet. It builds the tables of
// peers and routers from cfg, and selects the behaviour of the release.
func newController(cfg *model.Config, self sim.NodeID) *controller {
	c := &controller{
		cfg: cfg, params: &cfg.Params, release: cfg.Release, profile: profileOf(cfg.Release).withBugs(cfg), self: self,
		tickets: map[raftlog.Ticket]uint64{}, deadlineTimerAt: sim.Never, silenceAt: sim.Never,
		channels: make([]channel, len(cfg.Routers)),
		models:   make([]routerModel, len(cfg.Routers)),
	}
	for _, ids := range [...][]sim.NodeID{cfg.Controllers, cfg.Spares} {
		for _, id := range ids {
			c.addPeer(id)
		}
	}
	for i, id := range cfg.Routers {
		c.channels[i].router = id
	}
	c.indexNodes()

	c.members = &model.NodeList{} // a spare has no members until it joins
	if slices.Contains(cfg.Controllers, self) {
		c.members = &model.NodeList{Nodes: cfg.Controllers}
	}
	c.updateMembership()
	c.db.init(cfg.Identities(), c.nodeIndex)
	// The algorithm "ideal" is ziti-2.1.0 with a database that accepts only writes which match the policies.
	if cfg.Release == model.Ideal {
		c.release, c.db.ideal = model.Ziti210, true
	}
	c.db.checksCreates = cfg.Release == model.Reference
	c.limiter.init(c.params, c.newWaitPool())
	if cfg.Standalone {
		c.limiter.fixWindow(standaloneWindow)
	}
	return c
}

// indexNodes fills c.nodeIndex, which finds the controller's record of a node by the node's id. The value n+1 stands
// for position n among the routers and SDK hosts, -(n+1) for position n among the other controllers (c.peers), and 0
// for an unknown node.
func (c *controller) indexNodes() {
	cfg := c.cfg
	for i, id := range cfg.Routers {
		c.setNodeIndex(id, int32(i+1))
	}
	// A twin is a second node with a router's identity, so it shares that router's position.
	for _, twin := range cfg.Twins {
		c.setNodeIndex(twin.Node, c.nodeIndex[twin.Of])
	}
	for i, id := range cfg.SDKs {
		position := len(cfg.Routers) + i // SDK hosts follow the routers.
		c.setNodeIndex(id, int32(position+1))
	}
	for i := range c.peers {
		c.setNodeIndex(c.peers[i].node, -int32(i+1))
	}
}

func (c *controller) setNodeIndex(id sim.NodeID, at int32) {
	for int(id) >= len(c.nodeIndex) {
		c.nodeIndex = append(c.nodeIndex, 0)
	}
	c.nodeIndex[id] = at
}

// channel returns what the controller knows of a router, or nil if the node is no router.
func (c *controller) channel(router sim.NodeID) *channel {
	if router < 0 || int(router) >= len(c.nodeIndex) {
		return nil
	}
	if i := c.routerIndex(router); 0 <= i && int(i) < len(c.channels) {
		return &c.channels[i]
	}
	return nil
}

// routerIndex returns the position of a router in c.channels, c.models and the other tables by router.
func (c *controller) routerIndex(router sim.NodeID) int32 { return c.nodeIndex[router] - 1 }

// Step is the controller's event handler (sim.Node). It handles one input from the simulator, then completes the
// raft writes that the input has unblocked, and arms the timer for the next timeout.
func (c *controller) Step(now sim.Time, in *sim.Input[model.Msg], out *sim.Outbox[model.Msg]) {
	c.now, c.out = now, out
	switch in.Kind {
	case sim.Boot:
		c.boot(in.Life, in.Disk)
	case sim.Deliver:
		c.handleMessage(in)
	case sim.Expire:
		c.handleTimer(in.Timer)
	case sim.Command:
		c.handleOperatorCommand(in.Op, in.Msg)
	case sim.Up:
		c.handleConnect(in)
	case sim.Down:
		c.handleDisconnect(in)
	case sim.DialFailed:
		c.dialFailed(in.From)
	case sim.Work:
		c.runTask(in.Lane, in.Msg)
	case sim.Overflow:
		c.handleQueueOverflow(in.Lane, in.Msg)
	}
	if out.WallOffset() != c.wallOffset {
		c.handleClockStep()
	}
	c.drainCompletions()
	c.catchUpMembers()
	c.armDeadline()
	c.out = nil
}

// boot restores the controller from its disk and starts its components. bootCount is how often the process has
// been started.
func (c *controller) boot(bootCount uint32, disk *sim.Disk[model.Msg]) {
	c.bootCount, c.bootedAt = bootCount, c.now
	c.loadDB(disk)
	c.lastCommandIndex = c.db.applied
	c.sessions.load(disk)
	c.loadClientSessions(disk)
	c.bootModels()
	c.bootValidator()
	c.bootGossip()
	c.log.Boot(c.now, disk, bootCount, c.out)
	c.loadMembers(disk)
	c.stampModels()
	c.bootMesh() // the log has reported the members by now
	c.booted = true
}

// handleConnect registers a new connection from a router or another controller. Connections of SDK hosts need no
// state.
func (c *controller) handleConnect(in *sim.Input[model.Msg]) {
	if c.isClient(in.From) {
		return
	}
	if ch := c.channel(in.From); ch != nil {
		c.routerUp(ch, in.Conn)
		return
	}
	c.peerUp(in.From, in.Conn, in.Accepted)
}

// handleDisconnect handles the end of a connection to a router or another controller. Connections of SDK hosts
// have no state.
func (c *controller) handleDisconnect(in *sim.Input[model.Msg]) {
	if c.isClient(in.From) {
		return
	}
	if ch := c.channel(in.From); ch != nil {
		c.routerDown(ch, in.Conn)
		return
	}
	c.peerDown(in.From, in.Conn)
}

// handleMessage dispatches a network message by the kind of its sender: SDK host, router or controller.
func (c *controller) handleMessage(in *sim.Input[model.Msg]) {
	if c.isClient(in.From) {
		c.handleClientMessage(in)
		return
	}
	if ch := c.channel(in.From); ch != nil {
		c.handleRouterMessage(ch, in.Conn, in.Msg)
		return
	}
	c.handlePeerMessage(in.From, in.Conn, in.Msg)
}

// handleTimer dispatches an expired timer to its owner: the controller, the gossip store or the raft log.
func (c *controller) handleTimer(timer sim.TimerID) {
	switch timer {
	case timerDeadline:
		c.deadlineTimerAt = sim.Never
		c.timeOutOps()
		c.timeOutRoutes()
	case timerMesh:
		c.tickMesh()
	case timerSilence:
		c.silenceAt = sim.Never
		c.closeSilentChannels()
	case timerValidate:
		c.out.Arm(timerValidate, c.params.ValidateTick)
		c.wakeValidator()
	case timerSweep:
		c.sweepExpiredSlots()
	case timerBacklog:
		c.flushBacklogs()
	case timerIdle:
		c.expireSessions()
	case timerRestart:
		c.out.Exit(c.params.RestartDown)
	case timerAudit:
		c.reconcileRows()
	default:
		if timer >= timerGossip {
			c.expireGossip(uint32(timer - timerGossip))
			return
		}
		isLogTimer := c.log.Expire(c.now, timer, c.out)
		sim.Assert(isLogTimer, "controller %d has no timer %d", c.self, timer)
	}
}

// runTask runs a task that the controller has queued earlier with Outbox.Defer. A lane is a simulated goroutine
// pool, and each lane has its own kind of task.
func (c *controller) runTask(lane sim.LaneID, m model.Msg) {
	switch lane {
	case laneHandlers:
		c.handleRequest(m)
	case laneSubmit:
		c.submitCreate(m)
	case laneValidator:
		c.runValidator()
	case lanePool:
		c.runPoolJob(m)
	case laneGossip, lanePeers:
		c.runGossipTask(lane, m)
	}
}

// handleRequest runs the handler for a router's request, or drops the request if this release has none. m.Router
// is the sender and m.Index the connection on which the request came.
func (c *controller) handleRequest(m model.Msg) {
	if !c.hasHandler(&m) {
		return
	}
	switch m.Kind {
	case model.CreateRequest:
		c.handleCreate(m)
	case model.UpdateRequest:
		c.handleUpdate(m)
	case model.RemoveRequest:
		c.handleRemove(m)
	case model.ValidateReply:
		c.deleteDeniedRows(m)
	case model.ValidateSessions:
		if hostedBySDK(&m) {
			c.validateClientSessions(&m)
		} else {
			c.validateSessions(m)
		}
	case model.Authenticate:
		c.authenticate(m)
	case model.ListServices:
		c.listServices(m)
	case model.Subscribe:
		c.handleSubscribe(m)
	case model.Audit:
		c.answerAudit(m)
	case model.RouteReply:
		c.handleRouteReply(&m)
	// The controller queues this task for itself, for example when a router connects.
	case model.Task:
		c.queueRowsForValidation(m)
	default:
		sim.Assert(false, "controller %d cannot handle %v", c.self, m.Kind)
	}
}

// handleQueueOverflow handles a task that did not fit into the queue of its lane. Gossip messages are simply lost.
func (c *controller) handleQueueOverflow(lane sim.LaneID, m model.Msg) {
	switch lane {
	case laneValidator:
		c.validator.taskQueued = false
	case lanePool:
		c.handlePoolOverflow(m)
	}
}

// drainCompletions advances the raft writes that were unblocked during the current simulation step, until none is
// left. It runs at the end of the step, because the raft log must not be re-entered from its callbacks.
func (c *controller) drainCompletions() {
	for {
		switch {
		case len(c.outcomes) > 0: // raft has reported the results of proposals
			c.processOutcomes()
		case len(c.waiters) > 0 && c.waiters[0].index <= c.db.applied: // an awaited entry was applied
			c.wakeIndexWaiters()
		case c.canAdmitParked(): // a write that waits for the rate limiter can go on
			c.admitParked()
		case c.readyForwards() != nil: // a worker is free for a write that a follower has forwarded
			c.serveForward()
		default:
			return
		}
	}
}

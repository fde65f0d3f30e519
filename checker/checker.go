package checker

import (
	"gyre/checker/internal/liveness"
	"gyre/checker/internal/scope"
	"gyre/checker/ledger"
	"gyre/checker/linear"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// Checker checks the properties of one run while it happens. It implements sim.Observer[model.Msg]. It does
// constant work for each event, allocates nothing in steady state, and its memory grows with the objects of the
// run, not with its length.
//
// It keeps what several properties need: the state of the cluster, the causes of recent steps, and the quiet
// phases. Each property is a type of its own: see properties.
type Checker struct {
	cfg       *model.Config
	names     *model.Names
	view      *view.View
	histories []rowHistory // histories has the history of each row, indexed like View.Terms.
	// withdrawn has the terminators that their routers have given up for a change of policy, before they had a row.
	withdrawn  map[model.TermID]bool
	steps      steps
	members    members
	lasso      lasso
	gossip     gossipState
	linear     *linear.Judge
	properties []property
	followers  []follower // followers are the properties that receive events.
	event      event      // event is the event that is being dispatched.
	spin       *noSpin    // spin is also in properties; other properties consult it.

	monitor          *liveness.Monitor
	replicated       *replicated // like stuck, it is also in properties; the monitor consults them
	stuck            *noStuck
	reactions        map[sim.Time]sim.Duration // see reactionAfter
	registryChanged  []sim.Time                // by router: the newest change in its registry
	shortestReaction sim.Duration              // that to an event at the start of the run, when no backoff has grown

	faultsOver    bool
	now           sim.Time // now is the time of the latest event.
	quietSince    sim.Time // quietSince is the time of the latest outside event in the whole cluster.
	outsideEvents uint64   // outsideEvents is the number of the clock's newest event.
	// convergedAt is when the cluster first converged after quietSince, or Never.
	convergedAt sim.Time
	divergedAt  sim.Time // divergedAt is since when some place has been wrong, or Never.
	recoveredAt sim.Time // recoveredAt is when the last wrong place most recently became right.
	deadline    sim.Time // by then the desired set must be reached; known once settled

	// lastBusy is when something other than a heartbeat, poll or lease last happened.
	lastBusy  sim.Time
	idleLimit sim.Duration // see AtRest; known once settled

	lastActivity      uint64 // newest step that concerned a terminator or a process
	establishAttempts uint64 // how often a router began to establish a terminator
	causes            uint64
	countedCauses     []uint64 // bit set of the outside events counted as causes
	startedNodes      []uint64 // bit set of nodes that have started: the first start is no cause
}

// New returns a checker for one run of cfg. Entries of cfg.Genesis count as applied before the run.
func New(cfg *model.Config) *Checker { return NewIn(new(Memory), cfg) }

// NewIn returns a checker for one run of cfg that reuses m, the memory of a checker whose run has ended. It creates the
// properties to check, and applies cfg.Genesis, the log entries that precede the run.
func NewIn(m *Memory, cfg *model.Config) *Checker {
	c := &Checker{cfg: cfg, names: cfg.Names, deadline: sim.Never, convergedAt: sim.Never,
		divergedAt: sim.Never, steps: steps{Memory: m, unbinds: map[bindKey]uint64{}},
		withdrawn: map[model.TermID]bool{},
		reactions: map[sim.Time]sim.Duration{}, shortestReaction: Reaction(cfg, 0).Length}
	if c.names == nil {
		c.names = &model.Names{}
	}
	c.linear = linear.New(cfg)
	c.view = view.New(cfg)
	c.monitor = liveness.New(cfg, c.view, monitored{c}, min(c.shortestReaction, 2*sim.Minute))
	c.linear.WatchFaultsOf(c.view.HasFaultFor)
	c.members.init(cfg)
	c.registryChanged = make([]sim.Time, len(cfg.Routers))

	// A property that implements follower also receives the events of the run.
	c.properties = properties(c)
	if cfg.Gossips() {
		c.properties = append(c.properties, gossipProperties()...)
		c.gossip.overdue = map[appearance]bool{}
	}
	for _, p := range c.properties {
		if f, ok := p.(follower); ok {
			c.followers = append(c.followers, f)
		}
	}

	for i := range cfg.Genesis {
		c.view.Log.Begin(&cfg.Genesis[i])
		c.dispatch(event{kind: genesisApplied})
		c.applyFacts(sim.Stamp{}, &cfg.Genesis[i])
	}
	// What the genesis entries did does not count as work of the run.
	c.view.History.Creates, c.view.History.Deletes, c.view.History.NoOps = 0, 0, 0
	c.view.Needed = c.view.Lacking()
	return c
}

// Focus makes each verdict describe a violation at or after a time, if there is one, and otherwise marks it as Early.
// It changes no verdict's status. Call it before the run.
func (c *Checker) Focus(from sim.Time) {
	c.view.Focus = from
	c.linear.Focus(from)
}

// Interest returns what a checker looks at: every input, and these effects.
func Interest() sim.Interest {
	return sim.Interest{Effects: []sim.EffectKind{sim.Send, sim.Close, sim.Reply, sim.Note, sim.Exit, sim.Refused}}
}

// Input observes the input with which a node begins a step (see sim.Observer). It records the cause of every step,
// and passes on the inputs that matter to the properties. An outside event, such as an operator's command,
// restarts the quiet phase of the terminators that it reaches.
func (c *Checker) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	c.trackConvergence()
	c.now, c.view.Now = s.At, s.At
	c.monitor.Advance(s.At)
	// A lookup leaves no trace in the state of the world.
	isOutside := s.Cause == 0 && (in.Kind != sim.Command || in.Msg.Kind != model.OpLookup)
	if isOutside {
		c.beforeOutsideEvent()
	}
	c.steps.add(s, in)
	background := in.Kind == sim.Deliver && isBackground(in.Msg.Kind)
	internal := in.Kind == sim.Expire || in.Kind == sim.Work
	if !background && !internal {
		c.handleInput(s, in)
	} else {
		// For timers, internal work and background traffic, the linearizability check only advances its clock.
		c.linear.Pass(s)
	}
	if isOutside {
		if in.Kind != sim.Command {
			c.view.Noticed(s.Node, in.From)
		}
		c.afterOutsideEvent(s.At)
	}
}

// isBackground reports whether a kind of message is raft or heartbeat traffic, which no property inspects. Most
// messages are.
func isBackground(k model.Kind) bool {
	return k == model.RaftPacket || k == model.Heartbeat || k == model.HeartbeatReply
}

// handleInput updates the cluster state for an input that is not background traffic, and dispatches the events
// that properties follow: process starts, requests and replies, closed connections and operator commands.
func (c *Checker) handleInput(s sim.Stamp, in *sim.Input[model.Msg]) {
	c.view.Arrived(s.Node, in)
	c.linear.Input(s, in)
	switch in.Kind {
	case sim.Boot:
		c.lastActivity, c.lastBusy = s.Step, s.At
		c.view.Boot(s.Node)
		c.members.setRunning(s.Node, true)
		if controller := c.members.member(s.Node); controller != nil {
			controller.booted = s.At
		}
	case sim.Deliver:
		switch in.Msg.Kind {
		case model.CreateReply, model.RemoveReply, model.CreateRequest, model.RemoveRequest, model.ValidateRequest:
			c.handleDelivery(s, in)
		case model.Digest, model.GossipChange:
			c.countGossip(s, in)
		case model.SDKUnbind:
			delete(c.steps.unbinds, bindKey{in.Conn, in.Msg.Req})
		case model.SDKClosed:
			c.dispatch(event{kind: bindClosed, stamp: s, msg: &in.Msg, conn: in.Conn, peer: in.From})
		}
	case sim.Down:
		// A validation request that came over the lost connection cannot be answered any more.
		c.dispatch(event{kind: validationClosed, stamp: s, conn: in.Conn})
	case sim.Command:
		if in.Msg.Kind == model.OpLookup {
			return // A read does not count as a disturbance.
		}
		if in.Msg.Kind == model.OpMember {
			c.members.changeMembership(&in.Msg)
		}
		// Any other command is a disturbance. s.Root identifies it, so that it is counted only once.
		c.countCause(s.Root)
	}
}

// handleDelivery tells the properties that a request or reply has arrived. It also records the step in which a
// router first learns that its create succeeded, so that a later delete of the terminator can be traced back to
// that reply.
func (c *Checker) handleDelivery(s sim.Stamp, in *sim.Input[model.Msg]) {
	if in.Msg.Kind == model.CreateReply && in.Msg.Code == model.OK {
		if t := c.row(in.Msg.Term); t != nil && c.history(t).replyStep == 0 {
			c.history(t).replyStep = s.Step
		}
	}
	c.dispatch(event{kind: messageArrived, stamp: s, msg: &in.Msg, conn: in.Conn, peer: in.From})
}

// Effect implements sim.Observer.
func (c *Checker) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if !isBackground(e.Msg.Kind) {
		c.handleEffect(s, e)
	}
}

// handleEffect handles something that a node did in a step, other than background traffic. Notes (a node's reports
// about its own state) update the cluster state; sends and closed connections become events for the properties.
func (c *Checker) handleEffect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	m := &e.Msg
	c.view.History.Effect(s.Node, e)
	// Every note but the statistics of a gossip store shows that the cluster is not idle.
	if e.Kind == sim.Note && m.Kind != model.NoteStore {
		c.lastBusy = s.At
	}
	// An applied log entry reaches the linearizability check through handleApply, together with what it changed.
	if e.Kind == sim.Note && m.Kind == model.NoteApplied {
		c.view.CaughtUpTo(s.Node, m.Index)
		c.handleApply(s, m)
		return
	}
	c.linear.Effect(s, e)
	switch e.Kind {
	case sim.Send:
		switch m.Kind {
		// A validation (a controller asks a router which terminators it hosts) is open until the router answers it, tries to,
		// or closes the connection.
		case model.ValidateReply:
			c.dispatch(event{kind: validationClosed, stamp: s, conn: e.Conn})
		case model.CtrlAddresses:
			c.view.Listed(m)
		case model.CreateRequest:
			c.dispatch(event{kind: requestSent, stamp: s, msg: m})
		case model.SDKBind:
			c.dispatch(event{kind: bindSent, stamp: s, msg: m, conn: e.Conn})
		case model.SDKUnbind:
			c.steps.unbinds[bindKey{e.Conn, m.Req}] = s.Step
		case model.SDKInspected:
			c.steps.handleInspected(s.Step, bindKey{e.Conn, m.Req})
		case model.RemoveRequest:
			c.dispatch(event{kind: requestSent, stamp: s, msg: m})
			// Remember this step as the decision to delete each terminator, so that its cause can be traced.
			eachTerm(m, func(id model.TermID) { c.recordUndoByID(s, id, verdict.AskedRemove) })
		}
	case sim.Close:
		c.dispatch(event{kind: validationClosed, stamp: s, conn: e.Conn})
	case sim.Refused:
		if m.Kind == model.ValidateReply {
			c.dispatch(event{kind: validationClosed, stamp: s, conn: e.Conn})
		}
	case sim.Exit:
		c.handleExit(s.Node)
	case sim.Note:
		c.handleNote(s, m)
	}
}

// handleNote updates the cluster state from a note, which is a node's report about its internal state, and
// dispatches the matching event to the properties.
func (c *Checker) handleNote(s sim.Stamp, note *model.Msg) {
	switch note.Kind {
	case model.NoteState:
		c.handleEntryState(s, note)
	// An operator's precedence "failed" (drained) was set on a terminator, or cleared.
	case model.NoteDrained:
		c.dispatch(event{kind: precedenceChanged, stamp: s, msg: note})
	case model.NoteShown, model.NoteHidden:
		c.handleVisibility(s, note)
	case model.NoteStore:
		c.handleStoreNote(s, note)
	case model.NoteChannel:
		c.view.Channel(s.Node, note)
		c.dispatch(event{kind: connectivityChanged, peer: s.Node})
	case model.NoteListener:
		// A listener that changes which terminators should exist counts as an outside event.
		if changed := c.view.Listen(s.Node, note); changed {
			c.afterOutsideEvent(s.At)
		}
	// These notes change no state, but a violation at the end of the run cites the last step with any activity.
	case model.NoteWhy, model.NoteSession:
		c.lastActivity = s.Step
	case model.NoteValidation:
		c.handleQueuedDelete(s, note.Term)
	case model.NoteGaveUp:
		if place := c.view.GiveUp(s.Node, note); place >= 0 {
			c.dispatch(event{kind: gaveUp, stamp: s, msg: note, place: place})
		}
	// The router repeated a refused create note.N times, which the model did not simulate one by one.
	case model.NoteRefused:
		c.dispatch(event{kind: refusalsSkipped, stamp: s, msg: note})
	case model.NoteLeader:
		c.view.Lead(s, note)
		c.dispatch(event{kind: connectivityChanged})
	case model.NoteRestore:
		c.view.CaughtUpTo(s.Node, note.Index)
		c.members.restored(s.Node, note.Index)
		c.dispatch(event{kind: restored, stamp: s, msg: note})
	}
}

// handleQueuedDelete handles a controller's report that it has queued the delete of terminator id, because the router
// does not host it. That counts as a decision to delete the row. The first such report is remembered, so that a delete
// which stays in the queue can be found.
func (c *Checker) handleQueuedDelete(s sim.Stamp, id model.TermID) {
	c.lastActivity = s.Step
	t := c.row(id)
	if t == nil {
		return
	}
	c.recordUndo(s, t, verdict.QueuedDelete)
	if history := c.history(t); history.queuedDelete.step == 0 {
		history.queuedDelete = queuedDelete{step: s.Step, at: s.At, node: s.Node}
	}
}

// Event observes an outside event, such as an injected fault (see sim.Observer). It updates the cluster state and
// restarts the quiet phase of the terminators that the event reaches. Commands and clients' operations are left to
// Input, which can tell a harmless lookup from a change.
func (c *Checker) Event(at sim.Time, e sim.Outside) {
	c.linear.Event(at, e)
	if !scope.IsInjected(e) {
		return
	}
	c.trackConvergence()
	c.now = at
	c.beforeOutsideEvent()
	c.view.Outside(at, e)
	if e.Kind() == sim.Crashed {
		c.handleExit(e.Node)
	}
	firstStart := false
	if e.Kind() == sim.Started {
		firstStart = setBit(&c.startedNodes, uint32(e.Node))
	}
	// Report.Causes counts disturbances, and the first start of a node is not one.
	if !firstStart {
		c.countCause(e.Root)
	}
	c.afterOutsideEvent(at)
}

// handleExit handles the crash or exit of a process. The deletes that it had queued are lost with it.
func (c *Checker) handleExit(node sim.NodeID) {
	c.lastActivity = c.steps.newest + 1 // a crash comes between two steps
	c.dispatch(event{kind: processEnded, stamp: sim.Stamp{At: c.now, Node: node}})
	for i := range c.histories {
		if c.histories[i].queuedDelete.node == node {
			c.histories[i].queuedDelete = queuedDelete{}
		}
	}
	c.view.Crash(node)
	c.members.setRunning(node, false)
}

// Settle announces that no outside event will follow, so the quiet phase began at the last one. If one follows all the
// same, the quiet phase starts again.
func (c *Checker) Settle(now sim.Time) {
	c.trackConvergence()
	c.now = max(c.now, now)
	c.faultsOver = true
	c.updateDeadlines()
}

// countCause counts an outside event once, as the denominator of Report.Churn.
func (c *Checker) countCause(root uint32) {
	if setBit(&c.countedCauses, root) {
		c.causes++
	}
}

// setBit puts n into a bit set and reports whether it was not in it.
func setBit(set *[]uint64, n uint32) bool {
	word, bit := int(n/64), uint64(1)<<(n%64)
	for word >= len(*set) {
		*set = append(*set, 0)
	}
	fresh := (*set)[word]&bit == 0
	(*set)[word] |= bit
	return fresh
}

// trackConvergence records when the cluster first reached the desired state after the last outside event
// (convergedAt), and since when it has been out of that state (divergedAt). Call it between two events, when all
// effects of the first are known.
func (c *Checker) trackConvergence() {
	switch {
	case c.Converged():
		if c.divergedAt != sim.Never {
			c.divergedAt, c.recoveredAt = sim.Never, c.now
		}
		if c.convergedAt == sim.Never && c.view.Connected > 0 {
			c.convergedAt = c.now
		}
	case c.divergedAt == sim.Never:
		c.divergedAt = c.now
	}
}

// handlePolicyChange handles a change of policy. It takes effect some time after the command that asked for it, so it
// is an outside event of its own.
func (c *Checker) handlePolicyChange(s sim.Stamp, f *ledger.Fact) {
	if c.view.Rule(f) && f.Was != f.Now {
		c.afterOutsideEvent(s.At)
	}
}

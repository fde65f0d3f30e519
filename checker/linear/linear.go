package linear

import (
	"gyre/checker/internal/bound"
	"gyre/checker/internal/scope"
	"gyre/checker/verdict"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// Judge follows one run and judges the registry, hosting, life cycles and the session guarantees. It implements
// sim.Observer[model.Msg], except that its owner has a ledger and reports applied entries through Applied. Most events
// cost a switch, the others constant work. In steady state it allocates nothing, and its memory grows with the objects
// of the run, not with its length.
type Judge struct {
	names             *model.Names
	index             uint64   // newest log index applied anywhere
	applied           []uint64 // apply index of each controller, by node
	booted            []bool
	role              []role // by node
	routerIndex       []int32
	at                sim.Time
	step              uint64 // the present step
	seq               int64  // calls and returns so far: a clock without ties
	connections       connections
	keys              keys
	routers           []client
	hosting           hosting
	lifeCycles        lifeCycles
	causes            causes
	attempts          attempts
	timeouts          timeouts
	convergence       convergence
	session           session
	registryViolation violation // of the registry
	outcomes          outcomes
	record            *Recorder // nil unless asked for
	ordered           bool      // routers ignore answers about decisions that they have replaced
}

type role uint8

const (
	nobody role = iota
	controller
	router
)

// violation holds the first violation of a kind and counts the others. Its text is built only for the first.
type violation struct {
	count   uint64
	at      sim.Time
	last    sim.Time
	about   About
	text    string
	step    uint64 // step with the wrong answer
	logStep uint64 // step in which the log changed to what the answer says, or should have; 0: not known
}

func (o *violation) add(step, turn uint64, at sim.Time, about About, text func() string) {
	if o.count == 0 {
		o.at, o.about, o.text, o.step, o.logStep = at, about, text(), step, turn
	}
	o.count++
	o.last = at
}

// firstViolation returns the first violation of linearizability.
func (j *Judge) firstViolation() *violation {
	ofHosting := &j.hosting.violations
	if j.registryViolation.count == 0 || ofHosting.count > 0 && ofHosting.at < j.registryViolation.at {
		return ofHosting
	}
	return &j.registryViolation
}

// outcomes counts answers, and what became of operations whose answer was lost.
type outcomes struct {
	judged     uint64 // answers judged
	lost       uint64 // operations never answered, or answered with an unknown outcome
	tookEffect uint64 // those of them that wrote an entry of the log
}

// About is the subject of a finding; zero fields are not known.
type About struct {
	Router  sim.NodeID
	Service model.ServiceID
	Index   uint16
	Term    model.TermID
}

// Finding is the result for one guarantee.
type Finding struct {
	Judged   uint64 // operations or reads that were judged
	Count    uint64 // those of them that break the guarantee
	At       sim.Time
	About    About
	Text     string           // one or two sentences
	Parts    verdict.Sentence // of Text
	Step     uint64           // step with the first wrong answer
	LogStep  uint64           // step in which the log changed to what that answer says; 0: not known
	Registry uint64           // of Count: answers about terminators
	Hosting  uint64           // of Count: lookups
	Stale    uint64           // lookups that are wrong only if judged strictly
}

// Violated reports whether the guarantee is broken.
func (f *Finding) Violated() bool { return f.Count > 0 }

// New returns a checker for one run of cfg. Entries of cfg.Genesis count as applied everywhere before the run.
func New(cfg *model.Config) *Judge {
	// ordered means that routers ignore answers about decisions that they have replaced. Only the reference algorithm has
	// that safeguard, and it can be switched off.
	j := &Judge{names: cfg.Names, ordered: cfg.Release == model.Reference && !cfg.On(model.Order)}
	if j.names == nil {
		j.names = &model.Names{}
	}
	j.keys.init()
	j.initNodes(cfg)
	j.lifeCycles = lifeCycles{
		places: map[ledger.Place]*terminator{}, lastDeleted: map[model.TermID]*terminator{}, explainedAt: map[Mark]int{},
		entries: map[model.TermID]ledger.Place{}, expiry: bound.Notice(&cfg.Params),
		config: cfg, illegalWrites: "delete",
	}
	j.causes, j.attempts = newCauses(cfg, len(j.role)), newAttempts(len(j.role))
	j.timeouts = timeouts{
		unconfirmed: map[bind]*wait{}, givenUp: map[bind]scope.Scope{}, delays: map[[2]sim.NodeID]delay{},
		series: map[scope.Scope]timeoutSeries{}, lastWrite: map[scope.Scope]int64{},
	}
	j.applyGenesis(cfg.Genesis)
	return j
}

// initNodes fills the tables that hold the role and the state of each controller and router.
func (j *Judge) initNodes(cfg *model.Config) {
	for _, ids := range [...][]sim.NodeID{cfg.Controllers, cfg.Spares} {
		for _, id := range ids {
			j.routerIndex = grow(j.routerIndex, int(id))
			j.role = grow(j.role, int(id))
			j.role[id] = controller
		}
	}
	for i, id := range cfg.Routers {
		j.routerIndex = grow(j.routerIndex, int(id))
		j.role = grow(j.role, int(id))
		j.role[id], j.routerIndex[id] = router, int32(i)
		j.routers = append(j.routers, client{node: id})
	}
	j.applied = make([]uint64, len(j.role))
	j.booted = make([]bool, len(j.role))
	j.session.init(len(cfg.Routers))
}

// applyGenesis applies the log entries that precede the run. Every controller counts as having applied them, and every
// router as having seen their effects.
func (j *Judge) applyGenesis(entries []model.Entry) {
	log := ledger.New()
	for i := range entries {
		log.Begin(&entries[i])
		j.index++
		j.applyEntry(&entries[i], model.OK, log.Facts())
	}
	for i := range j.applied {
		j.applied[i] = j.index
	}
	j.keys.markAllSeen()
}

// grow makes room for place n of a table.
func grow[T any](table []T, n int) []T {
	for n >= len(table) {
		var zero T
		table = append(table, zero)
	}
	return table
}

func (j *Judge) hasRole(node sim.NodeID, r role) bool {
	return node > 0 && int(node) < len(j.role) && j.role[node] == r
}

// Input implements sim.Observer. It handles answers that reach routers, connections that open or close, process
// starts, and clients' operations that reach a controller.
func (j *Judge) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	j.Pass(s) // advances j to the time and the step of s
	switch in.Kind {
	case sim.Deliver:
		if carriesReplicatedState(in.Msg.Kind) && j.hasRole(s.Node, router) {
			j.handleAnswer(s, in)
		} else if in.Msg.Kind == model.UpdateReply && j.hasRole(s.Node, router) {
			j.handleReply(&j.routers[j.routerIndex[s.Node]], &answer{by: in.From, at: s.At, index: noIndex, m: &in.Msg})
		} else {
			j.bindMessageArrived(s.Node, in)
		}
	case sim.Up:
		j.connections.up(in.Conn, s.Node, in.From)
	case sim.Down:
		j.connectionLost(s.Node, in.Conn)
		j.connectionEnded(s.Node, in.From)
		j.timeoutArrived(bind{conn: in.Conn})
	case sim.Boot:
		if j.hasRole(s.Node, controller) {
			j.booted[s.Node] = true
		}
		// A start implies that any earlier process on the node has ended.
		j.processEnded(s.Node)
	case sim.Command:
		// Op is set only if the command is a client's operation. Of those, writes and lookups are checked.
		if in.Op != 0 && (in.Msg.Kind == model.OpEntry || in.Msg.Kind == model.OpLookup) {
			j.startClientOp(s.At, in)
		}
		j.commandArrived(s.Node, &in.Msg)
	}
}

// Pass is Input for a step whose input does not matter: a timer, a task or a heartbeat.
func (j *Judge) Pass(s sim.Stamp) { j.at, j.step = s.At, s.Step }

// carriesReplicatedState reports whether a router reads replicated state from such a message.
func carriesReplicatedState(kind model.Kind) bool {
	switch kind {
	case model.CreateReply, model.RemoveReply, model.SessionRemoved, model.ServiceList, model.DataState,
		model.ChangeSet, model.SDKAccess:
		return true
	}
	return false
}

// handleAnswer passes a controller's message that arrived at a router to the consistency check for its kind. It
// attaches the log index that the controller had applied when it sent the message, or noIndex if that is not
// known.
func (j *Judge) handleAnswer(s sim.Stamp, in *sim.Input[model.Msg]) {
	a := answer{by: in.From, at: s.At, index: noIndex, m: &in.Msg}
	if index, ok := j.connections.popIndex(in.Conn); ok {
		a.index = index
	}
	r := &j.routers[j.routerIndex[s.Node]]
	switch in.Msg.Kind {
	case model.CreateReply, model.RemoveReply:
		j.handleReply(r, &a)
	case model.SessionRemoved:
		j.checkSessionsGone(r, &a)
	case model.SDKAccess:
		j.permissionsArrived(r.node, a.index)
	default:
		if !j.session.routers[j.routerIndex[r.node]].discards(a.m) {
			j.checkPolicyRead(r, &a)
			j.policiesArrived(r.node, &a)
		}
	}
}

// Effect implements sim.Observer. It tracks the messages between routers and controllers, checks replies to clients,
// and handles the ends of connections and processes.
func (j *Judge) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	m := &e.Msg
	switch e.Kind {
	case sim.Send:
		j.trackSend(s, e)
	case sim.Refused:
		// The router could not send its request for a new subscription to policies. It ignores the updates of the old
		// one all the same.
		if m.Kind == model.Subscribe && j.hasRole(s.Node, router) {
			j.session.routers[j.routerIndex[s.Node]].unsubscribed = true
		}
	case sim.Close:
		j.connectionLost(s.Node, e.Conn)
		j.connectionClosed(s.Node, e.Conn)
	case sim.Reply:
		j.finishClientOp(s, e)
	case sim.Exit:
		j.processEnded(s.Node)
	case sim.Note:
		j.trackNote(s, m)
	}
}

// trackSend records what is needed to check a controller's answer when it arrives at a router: what the router asked
// for, and the log index that the controller had applied when it answered.
func (j *Judge) trackSend(s sim.Stamp, e *sim.Effect[model.Msg]) {
	m := &e.Msg
	writesTerminator := m.Kind == model.CreateRequest || m.Kind == model.RemoveRequest || m.Kind == model.UpdateRequest
	// A router learns its policies (which services it may host) by subscribing to them or by polling for a list.
	asksForPolicies := m.Kind == model.Subscribe || m.Kind == model.ListServices
	if m.Kind == model.CreateRequest || m.Kind == model.UpdateRequest {
		j.askedToWrite(s.Node, m)
	}
	switch {
	case writesTerminator && j.hasRole(s.Node, router):
		j.handleRequest(&j.routers[j.routerIndex[s.Node]], e)
	case asksForPolicies && j.hasRole(s.Node, router):
		j.session.routers[j.routerIndex[s.Node]].trackPolicyRequest(m)
		j.causes.readers[s.Node].polls = m.Kind == model.ListServices
	case carriesReplicatedState(m.Kind) && j.hasRole(s.Node, controller):
		index := j.applied[s.Node]
		// A reply may pass on the leader's answer, and then has its index.
		if m.Kind == model.CreateReply && m.Token == 0 || m.Kind == model.RemoveReply {
			index = max(index, m.Index)
		}
		j.connections.pushIndex(e.Conn, index)
	case m.Kind == model.SDKBind || m.Kind == model.SDKBindSuccess || m.Kind == model.SDKUnbind:
		j.bindMessageSent(s.Node, e.Conn, m)
	}
}

// trackNote handles a node's report that it has restored its state up to a log index, that the leader has changed,
// that a router's registry or channels have changed, or that a program has opened or closed a listener.
func (j *Judge) trackNote(s sim.Stamp, m *model.Msg) {
	switch m.Kind {
	case model.NoteRestore:
		if j.hasRole(s.Node, controller) {
			j.applied[s.Node] = max(j.applied[s.Node], m.Index)
		}
	case model.NoteState:
		j.entryChanged(s.Node, m)
		j.lifeCycles.entryChanged(s.Node, m)
		j.programFellSilent(s.Node, m)
	case model.NoteChannel:
		j.attempts.router(s.Node).reconnected = j.at
	case model.NoteListener:
		j.listenerChanged(s.Node, m)
	case model.NoteLeader:
		j.causes.noteLeader(s.Node, m.Flags&model.On != 0)
		if j.record != nil {
			j.seq++ // A recorded history also shows changes of leader, each at a logical time of its own.
			j.record.leader(j, s.Node, m)
		}
	}
}

// Event implements sim.Observer. It starts the operation of a client, handles crashes, and records faults in the
// history if one is kept.
func (j *Judge) Event(at sim.Time, e sim.Outside) {
	j.at = at
	switch e.Kind() {
	case sim.Invoked: // A client calls an operation.
		j.hosting.call(at, j.tick())
	case sim.Crashed:
		j.processEnded(e.Node)
	case sim.LinkSlowed:
		j.linkSlowed(e.Node, e.Peer, e.Span)
	}
	if !scope.IsInjected(e) {
		return
	}
	fault := Mark{Name: e.Name, Node: e.Node, Peer: e.Peer, At: j.tickForCause(), When: at}
	if reaches, ok := j.causes.cluster.OfEvent(e); ok {
		j.causes.addFault(reaches, fault)
		if e.Kind() == sim.HalfOpened && reaches == (scope.Scope{Router: e.Peer, Program: e.Node}) {
			j.causes.halfOpen[reaches]++
		}
	}
	if j.record != nil {
		j.record.mark(fault)
	}
}

// tick advances the judge's clock, on which no two events have the same time.
func (j *Judge) tick() int64 {
	j.seq++
	return j.seq
}

// processEnded handles the end of a process. A router's open operations get an unknown outcome, and its session
// ends.
func (j *Judge) processEnded(node sim.NodeID) {
	j.causes.noteLeader(node, false)
	if j.hasRole(node, router) {
		r := &j.routers[j.routerIndex[node]]
		for len(r.open) > 0 {
			j.closeAsUnknown(r, 0)
		}
		j.endSession(r)
		j.causes.readers[node] = policyReader{everTold: j.causes.readers[node].everTold}
		j.attempts.router(node).ended = j.tick()
	}
}

// Applied handles a controller's report that it applied a log entry. It tracks each controller's applied index,
// and passes new entries to the linearizability checks. facts is what the entry changed, if no controller had
// applied it before.
func (j *Judge) Applied(s sim.Stamp, note *model.Msg, facts []ledger.Fact) {
	entry, ok := note.Body.(*model.Entry)
	if !ok || !j.hasRole(s.Node, controller) {
		return
	}
	j.applied[s.Node] = note.Index
	if note.Index > j.index {
		j.index = note.Index
		j.tick() // The entry takes effect at a logical time of its own.
		j.applyEntry(entry, note.Code, facts)
	}
	// This controller submitted the entry for itself or for the operator, so that operation now returns.
	if entry.Source == s.Node && entry.Origin != model.ByRouter {
		j.finishInternalDelete(note.Index, entry)
	}
	// Free the memory of terminators that are gone, unless a history is being recorded: a forgotten id would start again
	// with its first version, which would corrupt the history.
	if j.record == nil {
		j.keys.forgetRetired(j.minApplied())
	}
}

// minApplied returns the lowest apply index of the controllers that have started.
func (j *Judge) minApplied() uint64 {
	lowest := j.index
	for node, booted := range j.booted {
		if booted {
			lowest = min(lowest, j.applied[node])
		}
	}
	return lowest
}

// applyEntry passes each change that a new log entry made to the linearizability checks of terminators and services,
// and notes a change of policy for the session guarantees. code is the result of applying e.
func (j *Judge) applyEntry(e *model.Entry, code model.Code, facts []ledger.Fact) {
	for i := range facts {
		f := &facts[i]
		switch f.Kind {
		case ledger.Created:
			j.rowCreated(e, f)
			j.checkLifeCycle(e, &f.Row, actCreate)
		case ledger.Deleted:
			j.rowDeleted(e, f)
			j.checkLifeCycle(e, &f.Row, actRemove)
		case ledger.Renewed, ledger.Updated:
			j.checkRewrite(e, &f.Row)
		case ledger.Nothing:
			if e.Verb != model.CreateTerm && e.Verb != model.UpdateTerm && code == model.OK {
				j.checkRepeatedDelete(e, f.Row.Term)
			}
		case ledger.Ruled:
			j.hosting.applyPolicy(j, f)
			j.causes.ruleChanged(f)
		}
	}
	if e.Verb == model.DropIdentity {
		j.hosting.dropIdentity(j, e.Router)
	}
	if e.Verb == model.UpdateTerm && j.record != nil {
		j.record.addUpdate(j, e, code)
	}
	// A create of a terminator that exists changes nothing, but the answer to it is as fresh as this entry.
	routerCreates := e.Origin == model.ByRouter && e.Verb == model.CreateTerm
	// So is the answer to a create for which the controller has written an update, which succeeds only if the row exists.
	if routerCreates && code == model.Duplicate || e.Verb == model.UpdateTerm && code == model.OK {
		j.rowConfirmed(e)
	}
	// The verbs from Bind to MakeIdentity, except Nothing, change policies or services.
	changesPolicy := e.Verb >= model.Bind && e.Verb <= model.MakeIdentity && e.Verb != model.Nothing
	if changesPolicy && code != model.AccessDenied {
		j.session.policy(j, j.index, e)
		j.policyChanged(e)
	}
}

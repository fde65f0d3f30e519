package explain

import (
	"cmp"
	"slices"

	"gyre/checker/view"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// stepsMax is how many steps, and how many acts, a recording keeps. Of a longer run it keeps the newest ones, and an
// explanation that needs an older one says so. This limits a recording to some hundred megabytes. A run of a usual
// plan has 50,000 steps.
const stepsMax = 1 << 20

// Recording is the causal graph of a run: every step with the step that caused it, and every act that concerned a
// terminator. It implements sim.Observer[model.Msg] and only ever appends.
type Recording struct {
	cfg            *model.Config
	names          *model.Names
	view           *view.View
	lifetimeStart  map[model.TermID]uint64 // the first act of each terminator that has a row or an entry
	steps          appendLog[step]         // by number
	acts           appendLog[act]
	actsByTerm     map[model.TermID][]uint32 // the acts about each terminator
	policies       [][2]ledger.Rule          // rules before and after each change of policy
	appliedIndexes appendLog[version]
	sessionNews    appendLog[sessionNews]
	events         []outside // by number
	truncated      bool      // an explanation needed a step or act that the recording no longer has
}

// step is one step of a node.
type step struct {
	at       sim.Time
	term     model.TermID // the terminator that the message is about, if any
	cause    uint32       // the step that scheduled this one; 0: from outside
	root     uint32       // the outside event it descends from
	firstAct uint32       // its first act
	node     sim.NodeID
	timer    sim.TimerID
	input    sim.InputKind
	kind     model.Kind
	code     model.Code
	verb     model.Verb // of an operator's entry
}

// act is something that a node did or learned about a terminator.
type act struct {
	at         sim.Time
	term       model.TermID
	entry      *model.Entry // the applied entry, or the operator's command
	place      ledger.Place // zero if it is not known
	step       uint32       // 0: a crash, which is no step
	root       uint32
	node       sim.NodeID
	index      uint32 // log index of an applied entry; of a change of policy, its position in policies
	action     actKind
	kind       model.Kind // of the message or note
	code       model.Code
	state      model.State
	received   bool // the message was received, not sent
	firstApply bool // this apply changed the log's state, because no controller had applied the entry before
}

// outside is an event from outside.
type outside struct {
	at   sim.Time
	name string
	kind model.Kind // of a command
	node sim.NodeID
	peer sim.NodeID
}

// version is the newest log index that a controller has applied.
type version struct {
	step  uint32
	index uint32
	node  sim.NodeID
}

// Record returns an empty recording for one run of cfg, with the genesis entries applied. It must observe the run
// from the start.
func Record(cfg *model.Config) *Recording {
	r := &Recording{cfg: cfg, names: cfg.Names, view: view.New(cfg), lifetimeStart: map[model.TermID]uint64{},
		actsByTerm: map[model.TermID][]uint32{}}
	r.steps.minKept, r.acts.minKept = stepsMax, stepsMax
	r.appliedIndexes.minKept, r.sessionNews.minKept = stepsMax, stepsMax
	r.steps.add(step{}) // steps count from 1
	if r.names == nil {
		r.names = &model.Names{}
	}
	for i := range cfg.Genesis {
		r.view.Begin(&cfg.Genesis[i])
		r.recordChanges(sim.Stamp{}, &cfg.Genesis[i], model.OK)
	}
	return r
}

// Interest returns what a recording looks at: every input, and these effects.
func (r *Recording) Interest() sim.Interest {
	return sim.Interest{Effects: []sim.EffectKind{sim.Send, sim.Note, sim.Exit}}
}

// Input implements sim.Observer. It records every step with its cause. For operator commands, and for create and
// remove requests and replies, it also records which terminators they concern.
func (r *Recording) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	m := &in.Msg
	r.view.Input(s, in)
	stepNumber := r.steps.add(step{at: s.At, term: m.Term, cause: uint32(s.Cause), root: s.Root,
		firstAct: uint32(r.acts.count), node: s.Node, timer: in.Timer, input: in.Kind, kind: m.Kind, code: m.Code})
	recorded := r.steps.at(stepNumber)
	switch in.Kind {
	case sim.Command:
		// s.Root is the outside event that issued the command. Only now is its kind known.
		if int(s.Root) < len(r.events) {
			r.events[s.Root].kind = m.Kind
		}
		if e, ok := m.Body.(*model.Entry); ok {
			recorded.verb = e.Verb
			r.add(s, act{action: actCommanded, term: e.Term, received: true, entry: e})
		}
	case sim.Deliver:
		if !isCreateOrRemove(m.Kind) {
			return
		}
		// A batch of one counts as a message about that terminator.
		if list, ok := m.Body.(*model.TermList); ok && m.Term == 0 && len(list.Terms) == 1 {
			recorded.term = list.Terms[0]
		}
		const received = true
		r.recordMessage(s, m, received)
	}
}

// isCreateOrRemove reports whether a message is a request to create or remove terminators, or the reply to one.
func isCreateOrRemove(k model.Kind) bool {
	return k == model.CreateRequest || k == model.RemoveRequest || k == model.CreateReply || k == model.RemoveReply
}

// Effect implements sim.Observer. It records exits, notes, and the messages about terminators and sessions that a
// node sends.
func (r *Recording) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	m := &e.Msg
	switch e.Kind {
	case sim.Exit:
		r.recordExit(s)
	case sim.Send:
		switch m.Kind {
		case model.CreateRequest, model.RemoveRequest, model.CreateReply, model.RemoveReply, model.ValidateRequest,
			model.ValidateReply, model.SessionRemoved, model.ValidateSessions:
			const received = false
			r.recordMessage(s, m, received)
		}
	case sim.Note:
		r.recordNote(s, e)
	}
}

// Event implements sim.Observer.
func (r *Recording) Event(at sim.Time, e sim.Outside) {
	for int(e.Root) >= len(r.events) {
		r.events = append(r.events, outside{})
	}
	r.events[e.Root] = outside{at: at, name: e.Name, node: e.Node, peer: e.Peer}
	if e.Kind() == sim.Crashed {
		r.recordExit(sim.Stamp{At: at, Root: e.Root, Node: e.Node})
	}
}

// recordNote passes a note (a node's report about its own state) to r.view, the state of the cluster, and records
// it if it concerns a terminator. Comparing the view before and after tells whether this node was the first to
// make the change.
func (r *Recording) recordNote(s sim.Stamp, e *sim.Effect[model.Msg]) {
	m, indexBefore := &e.Msg, r.view.Log.Index()
	// Ask the view before it applies the note: does it accept this report of a router's change of state, and does the
	// terminator have a database row?
	tracked := m.Kind == model.NoteState && r.view.Noted(s.Node, m) >= 0
	hadRow := r.hasRow(m.Term)
	r.view.Effect(s, e)
	switch m.Kind {
	case model.NoteShown, model.NoteHidden:
		isFirstToChange := hadRow != r.hasRow(m.Term)
		r.recordVisibility(s, m, isFirstToChange)
	case model.NoteApplied:
		r.appliedIndexes.add(version{uint32(s.Step), uint32(m.Index), s.Node})
		isFirstApply := r.view.Log.Index() > indexBefore
		r.recordApply(s, m, isFirstApply)
	case model.NoteRestore:
		r.appliedIndexes.add(version{uint32(s.Step), uint32(m.Index), s.Node})
	case model.NoteState:
		if tracked {
			r.recordEntryState(s, m)
		}
	case model.NoteWhy, model.NoteGaveUp, model.NoteValidation, model.NoteSession:
		const received = false
		r.recordMessage(s, m, received)
	}
	if m.Kind == model.NoteSession {
		r.recordSessionNews(s, m)
	}
}

// add appends an act of a step.
func (r *Recording) add(s sim.Stamp, a act) {
	a.step, a.at, a.root, a.node = uint32(s.Step), s.At, s.Root, s.Node
	r.actsByTerm[a.term] = append(r.actsByTerm[a.term], uint32(r.acts.add(a)))
}

// recordMessage records an act (something that a node did or learned) for each terminator that a message or note names.
// received is whether the node got the message or sent it.
func (r *Recording) recordMessage(s sim.Stamp, m *model.Msg, received bool) {
	a := act{action: actKindOf(m, received), kind: m.Kind, received: received, code: m.Code, term: m.Term}
	// If the message names a service, it also tells the terminator's place: the m.N-th slot for that service on a router.
	if m.Service != 0 {
		router := s.Node
		if !r.isRouter(router) {
			router = m.Router
		}
		a.place = ledger.Place{Router: router, Service: m.Service, Index: m.N}
	}
	list, hasList := m.Body.(*model.TermList)
	if isBatch := hasList && m.Term == 0; !isBatch {
		r.addWithPlace(s, a)
		return
	}
	for _, id := range list.Terms {
		a.term = id
		r.addWithPlace(s, a)
	}
}

// addWithPlace appends an act, with the place of its terminator if that is known.
func (r *Recording) addWithPlace(s sim.Stamp, a act) {
	if a.place == (ledger.Place{}) {
		a.place = r.placeOf(a.term)
	}
	r.add(s, a)
}

// placeOf returns the place of an entry of a registry; zero if it is not known.
func (r *Recording) placeOf(id model.TermID) ledger.Place {
	if i := r.view.Term(id); i >= 0 && r.view.Terms[i].EntryPlace >= 0 {
		return r.view.Places[r.view.Terms[i].EntryPlace].Place
	}
	return ledger.Place{}
}

// recordApply records the note m, in which a controller says that it has applied a log entry. isFirstApply is set if no
// other controller has applied the entry before.
func (r *Recording) recordApply(s sim.Stamp, m *model.Msg, isFirstApply bool) {
	e, hasEntry := m.Body.(*model.Entry)
	switch {
	case isFirstApply:
		r.recordChanges(s, e, m.Code)
	case hasEntry && e.Verb <= model.DeleteTerm: // The verbs up to DeleteTerm create or delete terminators.
		r.recordRepeatedApply(s, m, e)
	}
}

// recordRepeatedApply records that a further controller has applied e, once for each terminator that e creates or
// deletes. That changes nothing in the cluster's state, but it can be the cause of other steps.
func (r *Recording) recordRepeatedApply(s sim.Stamp, m *model.Msg, e *model.Entry) {
	a := act{kind: m.Kind, code: m.Code, term: e.Term, index: uint32(m.Index), entry: e, action: actDeleted}
	if e.Verb == model.CreateTerm {
		a.action = actCreated
	}
	if isBatch := len(e.Terms) > 0; !isBatch {
		r.add(s, a)
		return
	}
	for _, id := range e.Terms {
		a.term = id
		r.add(s, a)
	}
}

// recordChanges records what log entry e did when the first controller applied it, with the result code. Each effect
// becomes one act, the recording's unit for something that happened to a terminator. The view must just have applied e.
func (r *Recording) recordChanges(s sim.Stamp, e *model.Entry, code model.Code) {
	if e.Verb == model.UpdateTerm { // It neither begins nor ends the life of a row.
		return
	}
	for _, effect := range r.view.Log.Facts() {
		id := effect.Row.Term
		isCreated, isPolicyChange := effect.Kind == ledger.Created, effect.Kind == ledger.Ruled
		changedState := isCreated || isPolicyChange || effect.Kind == ledger.Deleted
		a := act{kind: model.NoteApplied, code: code, term: id, place: effect.Row.Place, index: uint32(r.view.Log.Index()),
			entry: e, action: actionOfFact(e, effect.Kind), firstApply: changedState}
		if isPolicyChange {
			r.attachRules(&a, effect.Was, effect.Now)
		}
		// Ids can be reused, so the recording tracks with which act the current use of each id begins.
		if isCreated {
			r.beginLifetime(id)
		}
		r.add(s, a)
		r.endLifetimeIfGone(id)
	}
}

// attachRules stores the rule before and after a change of policy in r.policies, and makes the act a refer to them
// instead of to a log index. It also marks a as standing for no message.
func (r *Recording) attachRules(a *act, before, after ledger.Rule) {
	const noMessage = 0
	a.kind, a.index = noMessage, uint32(len(r.policies))
	r.policies = append(r.policies, [2]ledger.Rule{before, after})
}

// actionOfFact returns the action under which an effect of the log entry e is recorded. A create or a delete is
// recorded as such even if it has changed nothing.
func actionOfFact(e *model.Entry, effect ledger.Kind) actKind {
	switch {
	case e.Verb == model.CreateTerm:
		return actCreated
	case effect == ledger.Ruled:
		return actPolicy
	case effect == ledger.Deleted && e.Origin == model.ByOperator:
		return actOperatorDeleted
	case effect == ledger.Deleted && e.Origin == model.ByValidation:
		return actValidationDeleted
	}
	return actDeleted
}

// beginLifetime marks the next act as the first in the life of a terminator id, unless the id is alive already.
func (r *Recording) beginLifetime(id model.TermID) {
	if _, ok := r.lifetimeStart[id]; !ok {
		r.lifetimeStart[id] = r.acts.count
	}
}

// endLifetimeIfGone ends the life of a terminator id if it has neither a row nor an entry left.
func (r *Recording) endLifetimeIfGone(id model.TermID) {
	if r.view.Term(id) < 0 {
		delete(r.lifetimeStart, id)
	}
}

// recordEntryState records a note on an entry of a router's registry.
func (r *Recording) recordEntryState(s sim.Stamp, m *model.Msg) {
	place := r.placeOf(m.Term)
	if m.Service != 0 {
		place = ledger.Place{Router: cmp.Or(m.Router, s.Node), Service: m.Service, Index: m.N}
	}
	r.beginLifetime(m.Term)
	r.add(s, act{action: stateActs[m.State], kind: m.Kind, code: m.Code, state: m.State, term: m.Term, place: place})
	r.endLifetimeIfGone(m.Term)
}

// recordExit records the end of a process. A router loses its registry, so actDied is recorded for each of its
// terminators, in order of id.
func (r *Recording) recordExit(s sim.Stamp) {
	host := r.view.Router(s.Node)
	var ids []model.TermID
	for i := range r.view.Terms {
		if t := &r.view.Terms[i]; t.Entry && t.Host == host {
			ids = append(ids, t.ID)
		}
	}
	slices.Sort(ids)
	for _, id := range ids {
		r.add(s, act{action: actDied, term: id, place: r.placeOf(id)})
	}
	r.view.Crash(s.Node)
	for _, id := range ids {
		r.endLifetimeIfGone(id)
	}
}

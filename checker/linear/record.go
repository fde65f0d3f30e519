package linear

import (
	"math"

	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// Recorder keeps a history of operations for an independent judge, up to some limits. It serves short histories, and
// pictures of a failing one. The online judge does not need it.
type Recorder struct {
	histories []History
	terms     map[model.TermID]int
	services  map[model.ServiceID]int
	marks     []Mark
	keysMax   int // limits histories
	full      bool

	lifeCycles []History
	places     map[ledger.Place]int // indexes lifeCycles
}

// Limits of the recorded answers: porcupine's cost is quadratic in the operations of a key. Life cycles have no limit.
const (
	opsMax   = 1000    // operations of one key
	keysMax  = 200_000 // terminator ids and services
	marksMax = 2000
	unitsMax = 16 // ups or downs recorded for one write
)

// Register says which kind of register a history is of.
type Register uint8

// Registers.
const (
	terminatorRegister Register = iota + 1 // of one terminator id
	Hosting                                // of one service
	lifeCycleRegister                      // of one terminator of a service on a router, under whichever ids
)

// History has the operations on one key, in the order in which they were recorded.
type History struct {
	Register Register
	Term     model.TermID
	Service  model.ServiceID
	Router   sim.NodeID // of a life cycle
	Ops      []Op
	Cut      bool  // it has more operations than opsMax
	initial  state // before the first of Ops
	pending  []int
	// initialRows takes the place of initial in a life cycle.
	initialRows lifeCycleState
	// omitsWrites is set if a write allowed more ups or downs than were recorded. Such a history may be illegal although
	// the run was not.
	omitsWrites bool
	isUnread    bool // it is of a service that no client has looked up, so any order of its writes is legal
	isRejected  bool // it is a segment of a life cycle that porcupine has found illegal
	isExcerpt   bool // it is a result of Contradiction
}

// Name renders the key of a history: rtr1#1, web, or web on rtr1.
func (h *History) Name(names *model.Names) string {
	switch h.Register {
	case Hosting:
		return names.Name(model.ClassService, uint64(h.Service))
	case lifeCycleRegister:
		return names.Name(model.ClassService, uint64(h.Service)) + " on " + names.Name(sim.Nodes, uint64(h.Router))
	}
	return names.Name(model.ClassTerm, uint64(h.Term))
}

// An action is what an operation does.
type action uint8

// Acts. Those on a terminator id come first.
const (
	actCreate action = iota + 1
	actRemove
	actGet
	actUpdate  // its answer is Present: it fails if the row is gone
	actUp      // a write allows one terminator more
	actDown    // or one less
	Lookup     // its answer is Count
	actRewrite // in a life cycle, a write that neither creates nor deletes a row, long after the last cause
	actCause   // a change or a fault, which explains some deletes in a life cycle
	expiry     // in a life cycle, the time at which the causes so far are too old to explain anything new
)

// Op is one operation. Call, Effect and Return are on the judge's clock, on which no two events have the same time.
type Op struct {
	Client   sim.NodeID
	Act      action
	Known    bool   // its outcome is known
	Position uint64 // of its write in the history of the key; 0 if it wrote nothing or that is not known
	At       uint64 // lookup: position that it answered from; up and down: earliest possible position
	Present  bool   // get and update: the answer
	Count    int64  // lookup: the answer
	Code     model.Code
	Call     int64
	Effect   int64 // when its write was applied; 0 if it wrote nothing
	Return   int64 // math.MaxInt64 if it has not returned
	CallAt   sim.Time

	// A lookup is overdue if it comes after the deadline for converging. Its answer must then be between least and most.
	overdue     bool
	least, most int64

	ordinal int64 // among the ups, the downs, or the creates or edits of a life cycle, from 1; 0 if any order will do

	// The other fields are those of a life cycle.
	term model.TermID // that a create or remove has written
	// since is when the router set out to create that row. For a remove, it is the last expiry if the row has outlived it.
	// For an actRewrite, it is the time of the third one before it, or 0.
	since int64
	cause cause // of an actCause; for a remove, the last that Gyre's own check has let take effect
	// outdatedBefore is what that check had outdated before a remove. Like the cause, it serves only to pick an excerpt.
	outdatedBefore int64
}

// Mark is a fault, a change of policy or a change of leader during a history.
type Mark struct {
	At   int64
	Node sim.NodeID
	Peer sim.NodeID
	Name string
	When sim.Time
}

// Record makes j keep a history of operations for porcupine, an independent linearizability checker. Call it before the
// run.
func (j *Judge) Record() *Recorder {
	j.record = &Recorder{terms: map[model.TermID]int{}, services: map[model.ServiceID]int{},
		places: map[ledger.Place]int{}, keysMax: keysMax}
	// Record the terminators and policies that exist already as if they had just been written.
	for i := range j.keys.list {
		term := &j.keys.list[i]
		if wasCreated := term.now > 0; wasCreated {
			byNobody := &model.Entry{}
			j.record.addInternalWrite(j, term, byNobody, create)
		}
	}
	for id := range j.hosting.services {
		service := &j.hosting.services[id]
		if states := service.window; len(states) > 0 {
			latestIndex := states[len(states)-1].index
			j.record.write(j, model.ServiceID(id), latestIndex, service.credit)
		}
	}
	return j.record
}

// Histories returns those of the terminator ids and the services, in the order of their first operations.
func (r *Recorder) Histories() []History { return r.histories }

// all returns every history, the life cycles last.
func (r *Recorder) all() (all []*History) {
	for _, list := range [][]History{r.histories, r.lifeCycles} {
		for i := range list {
			all = append(all, &list[i])
		}
	}
	return all
}

// Marks returns faults and changes of leader.
func (r *Recorder) Marks() []Mark { return r.marks }

// Full reports whether there were more keys than keysMax.
func (r *Recorder) Full() bool { return r.full }

func (r *Recorder) term(id model.TermID) *History {
	return historyOf(r, r.terms, id, History{Register: terminatorRegister, Term: id})
}

func (r *Recorder) service(id model.ServiceID) *History {
	return historyOf(r, r.services, id, History{Register: Hosting, Service: id, isUnread: true})
}

// historyOf returns the history of a key, whose place in r.histories is in index.
// If there is none, it adds empty. It returns nil if there is no room for another operation.
func historyOf[K comparable](r *Recorder, index map[K]int, key K, empty History) *History {
	i, ok := index[key]
	if !ok {
		if len(r.histories) >= r.keysMax {
			r.full = true
			return nil
		}
		i, index[key] = len(r.histories), len(r.histories)
		r.histories = append(r.histories, empty)
	}
	h := &r.histories[i]
	if len(h.Ops) >= opsMax {
		h.Cut = true
		return nil
	}
	return h
}

// addRouterOp adds a create or remove request of a router (node) to the history of its terminator, once the request has
// ended. known says whether the router learned the outcome, and code is its answer. If the outcome is unknown, the
// operation is recorded as one that never returns.
func (r *Recorder) addRouterOp(j *Judge, node sim.NodeID, o *operation, known bool, code model.Code) {
	term := &j.keys.list[o.key]
	h := r.term(term.id)
	if h == nil {
		return
	}
	op := Op{
		Client: node, Act: actCreate, Known: known, Code: code, CallAt: o.call,
		Position: uint64(o.written),                      // the version of the terminator that it wrote, or 0
		Call:     o.seq, Effect: o.effect, Return: j.seq, // on the logical clock
	}
	if o.verb == remove {
		op.Act = actRemove
	} else if o.verb == update {
		op.Act, op.Present = actUpdate, true
	}
	if !known {
		op.Return = math.MaxInt64
	}
	h.Ops = append(h.Ops, op)
}

// addInternalWrite records a create or delete of a terminator that no open request of a router accounts for: a
// controller's, the operator's, or one whose request was given up as lost. The operation stays pending until
// Recorder.returned completes it, which may never happen.
func (r *Recorder) addInternalWrite(j *Judge, term *key, e *model.Entry, v verb) {
	h := r.term(term.id)
	if h == nil {
		return
	}
	// term.now is the version of the terminator that this write produced. A Return of MaxInt64 means "not yet".
	op := Op{Client: e.Source, Act: actCreate, Position: uint64(term.now), Call: j.seq, Effect: j.seq,
		Return: math.MaxInt64, CallAt: j.at}
	if v == remove {
		op.Act = actRemove
	}
	h.pending = append(h.pending, len(h.Ops))
	h.Ops = append(h.Ops, op)
}

// addUpdate records a log entry that updates a terminator. It is called when it is first applied, and its result says
// whether the row exists then.
//
// Only its answer, which is an operation of its own, obliges a later read to see the row's last change. So this one
// never returns, unless another operation that has seen that change has returned already.
func (r *Recorder) addUpdate(j *Judge, e *model.Entry, code model.Code) {
	h := r.term(e.Term)
	if h == nil {
		return
	}
	op := Op{Client: e.Source, Act: actUpdate, Known: true, Present: code == model.OK, Code: code,
		Call: j.seq, Return: j.seq, CallAt: j.at}
	if i, ok := j.keys.at[e.Term]; ok && j.keys.list[i].floor < j.keys.list[i].now {
		op.Return = math.MaxInt64
	}
	h.Ops = append(h.Ops, op)
}

// returned marks, in the recorded history of terminator x, its latest write as having succeeded just now. It is for the
// writes that addInternalWrite has left pending, because no reply to a router ends them. Any older pending write is
// given up, and so never returns.
func (r *Recorder) returned(j *Judge, x *key) {
	i, ok := r.terms[x.id]
	if !ok {
		return
	}
	h := &r.histories[i]
	for _, n := range h.pending {
		o := &h.Ops[n]
		if wroteLatestVersion := o.Position == uint64(x.now); wroteLatestVersion {
			o.Known, o.Return, o.Code = true, j.seq, model.OK
		}
	}
	h.pending = h.pending[:0]
}

// write adds an operator's write, the log entry at index, to the history of service s. The write allows the service's
// number of terminators to rise allowed.ups times and to fall allowed.downs times, and each of these becomes an
// operation.
func (r *Recorder) write(j *Judge, s model.ServiceID, index uint64, allowed credit) {
	stateNumber := j.hosting.service(s).stateNumberAfter(index)
	// The operations never return, because nobody is told when they have happened.
	r.addCopies(s, allowed.ups, Op{Act: actUp, At: stateNumber, Call: j.seq, Return: math.MaxInt64, CallAt: j.at})
	r.addCopies(s, allowed.downs, Op{Act: actDown, At: stateNumber, Call: j.seq, Return: math.MaxInt64, CallAt: j.at})
}

// stateNumberAfter returns the number of the service's state after the newest log entry, which is at index. States are
// numbered consecutively, and this one may not have been recorded yet.
func (r *register) stateNumberAfter(index uint64) uint64 {
	next := r.first + uint64(len(r.window))
	if isRecorded := r.window[len(r.window)-1].index == index; isRecorded {
		return next - 1
	}
	return next
}

// addCopies adds count copies of op to the history of service s. If count exceeds unitsMax, it adds only that many and
// marks the history as incomplete.
func (r *Recorder) addCopies(s model.ServiceID, count int64, op Op) {
	for range min(count, unitsMax) {
		h := r.service(s)
		if h == nil { // The recording has no more room.
			return
		}
		if count > unitsMax {
			h.Cut, h.omitsWrites = true, true
		}
		h.Ops = append(h.Ops, op)
	}
}

// lookup records, for porcupine's linearizability check, that a controller answered a lookup of service s with m.N
// terminators. callTime is on the logical clock, and stateNumber identifies the state of the service that was
// read. To keep the history short, it skips a lookup if that controller's previous answer came from the same
// state.
func (r *Recorder) lookup(j *Judge, s model.ServiceID, controllerID sim.NodeID, m *model.Msg, callTime int64,
	stateNumber uint64) {
	h := r.service(s)
	if i, ok := r.services[s]; ok {
		r.histories[i].isUnread = false
	}
	if h == nil {
		return
	}
	for i := len(h.Ops) - 1; i >= 0; i-- {
		if o := &h.Ops[i]; o.Act == Lookup && o.Client == controllerID {
			if o.At == stateNumber {
				return
			}
			break
		}
	}
	h.Ops = append(h.Ops, Op{Client: controllerID, Act: Lookup, Known: true, At: stateNumber, Count: int64(m.N),
		Call: callTime, Return: j.seq, CallAt: j.at})
}

// overdueLookup records a failure to converge in a form that a linearizability checker can judge. It adds to the
// history of service s, whose states reg holds, a lookup that comes after all other operations and reads the newest
// state. That lookup is legal only if it sees all wanted terminators, and no others except those that the policies
// tolerate.
func (r *Recorder) overdueLookup(j *Judge, s model.ServiceID, reg *register) {
	h := r.service(s)
	if h == nil {
		return
	}
	newest := len(reg.window) - 1
	state := &reg.window[newest]
	// The client and the time of the call are borrowed from real reads of that state. j.seq is the logical clock.
	h.Ops = append(h.Ops, Op{
		Client: state.by, Act: Lookup, Known: true, At: reg.first + uint64(newest), Count: state.count,
		Call: j.seq + 1, Return: j.seq + 1, CallAt: state.last,
		overdue: true, least: reg.wanted, most: reg.wanted + reg.tolerated,
	})
}

// leader records a change of leader.
func (r *Recorder) leader(j *Judge, node sim.NodeID, m *model.Msg) {
	name := "leads"
	if m.Flags&model.On == 0 {
		name = "leads no more"
	}
	r.mark(Mark{At: j.seq, Node: node, Name: name, When: j.at})
}

func (r *Recorder) mark(m Mark) {
	if len(r.marks) < marksMax {
		r.marks = append(r.marks, m)
	}
}

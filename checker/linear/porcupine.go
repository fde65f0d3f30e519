package linear

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/anishathalye/porcupine"

	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// Ruling is the verdict of the independent judge.
type Ruling uint8

// Rulings.
const (
	_         Ruling = iota
	Legal            // some order explains every answer
	Illegal          // none does
	Undecided        // the budget of steps ran out
)

// Reading says how much the independent judge is told besides calls, returns and answers.
type Reading uint8

// Readings.
const (
	// Blind: it must find the order of the writes itself, and whether a lost operation took effect. It is told whether an
	// operation wrote something, because the answer does not say.
	Blind Reading = iota
	// Ordered: it is told the position of each write in the log, when it was applied, and what became of lost operations.
	Ordered
)

// budget bounds the work of a model in steps, so that a verdict does not depend on the clock of the machine.
type budget struct {
	left int
	out  bool
}

func (b *budget) spend() bool {
	if b.left == 0 {
		b.out = true
		return false
	}
	b.left--
	return true
}

// state is the state of a terminator id or a service. Registry: version is the position, and the row exists if it is
// odd; Blind looks at nothing else. Hosting: version is the newest position seen, and count the value.
type state struct {
	version uint64
	count   int64
	downs   int64 // Hosting: those that have happened
}

// spec returns the sequential specification of the history's register as a model for the linearizability checker
// porcupine. reading says whether the order of the log is given. Every step is charged to the budget, and fails once
// that is used up.
func (h *History) spec(reading Reading, names *model.Names, b *budget) porcupine.Model {
	var m porcupine.Model
	switch h.Register {
	case lifeCycleRegister:
		m = newModel(h.initialRows, lifeCycleStep, reading, b)
		m.DescribeState = func(s any) string {
			if x := s.(lifeCycleState); x.newest <= x.outdated {
				return "every row may be deleted"
			}
			return "the newest row must stay"
		}
	case Hosting:
		m = newModel(h.initial, hostingStep, reading, b)
		m.DescribeState = func(s any) string { return fmt.Sprint(s.(state).count) }
	default:
		m = newModel(h.initial, registryStep, reading, b)
		m.DescribeState = func(s any) string {
			if s.(state).version&1 == 1 { // Creates and deletes alternate, so the row exists at odd versions.
				return "present"
			}
			return "absent"
		}
	}
	m.DescribeOperation = func(in, _ any) string { return in.(*Op).describe(names) }
	m.DescribeOperationMetadata = func(m any) string { return "called at " + formatTime(*m.(*sim.Time)) }
	return m
}

// A registerState is the state of a sequential specification.
type registerState interface {
	comparable
	hash() uint64
}

func (s state) hash() uint64 { return hashPair(s.version, uint64(s.count)) }

func (s lifeCycleState) hash() uint64 { return hashPair(uint64(s.newest), uint64(s.outdated)) }

func hashPair(a, b uint64) uint64 { return (a+1)*0x9e3779b97f4a7c15 ^ b*0xff51afd7ed558ccd }

func newModel[S registerState](
	initial S, step func(S, *Op, Reading) (bool, S), reading Reading, b *budget,
) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return initial },
		Step: func(s, in, _ any) (bool, any) {
			if !b.spend() {
				return false, s
			}
			return step(s.(S), in.(*Op), reading)
		},
		Equal: func(a, b any) bool { return a.(S) == b.(S) },
		Hash:  func(s any) uint64 { return s.(S).hash() },
	}
}

// registryStep is the sequential specification, for porcupine, of one terminator id, which either exists or not. It
// reports whether o is legal in state s, and returns the next state. reading says whether porcupine is told the order
// of the writes (Ordered) or has to find one.
func registryStep(s state, o *Op, reading Reading) (bool, state) {
	exists := s.version&1 == 1                 // Creates and deletes alternate, starting from version 0.
	if o.Act == actGet || o.Act == actUpdate { // An update succeeds exactly if the row exists, and leaves it at that.
		return exists == o.Present, s
	}
	writtenVersion := o.Position
	wrote := writtenVersion != 0
	if reading == Ordered && wrote {
		isNextWrite := writtenVersion == s.version+1
		return isNextWrite, state{version: writtenVersion}
	}

	// Without a given order, all that matters is whether the terminator exists.
	toggled := state{version: s.version ^ 1}
	isAsRequested := exists == (o.Act == actCreate)
	switch {
	case !o.Known && isAsRequested: // An operation with an unknown outcome is always legal.
		return true, s
	case !o.Known:
		return true, toggled
	case wrote: // There must have been something to change.
		return !isAsRequested, toggled
	default: // It succeeded without a write, so there must have been nothing to change.
		return isAsRequested, s
	}
}

// hostingStep is the sequential specification, for porcupine, of a service's number of terminators. It reports whether
// o is legal in state s, and returns the next state. Ups and downs change the number by one, and a lookup returns it.
func hostingStep(s state, o *Op, reading Reading) (bool, state) {
	// If the order of the log is given, a lookup must not read an older version (o.At) than one already seen.
	if reading == Ordered {
		if o.Act == Lookup && o.At < s.version {
			return false, s
		}
		s.version = max(s.version, o.At)
	}
	// Ups are interchangeable, and so are downs. Taking each kind in the order of the calls loses no linearization, and
	// spares porcupine all subsets of them.
	switch ups := s.count + s.downs; o.Act {
	case actUp:
		s.count++
		return o.ordinal == 0 || o.ordinal == ups+1, s
	case actDown:
		s.count, s.downs = s.count-1, s.downs+1
		return o.ordinal == 0 || o.ordinal == s.downs, s
	}
	// A lookup after the deadline for convergence must also see a number that the policies allow.
	notConverged := o.overdue && (s.count < o.least || s.count > o.most)
	return s.count == o.Count && !notConverged, s
}

// describe formats an operation and its outcome for porcupine's visualization.
func (o *Op) describe(names *model.Names) string {
	switch {
	case o.Act == actCause:
		return o.cause.describe(names)
	case o.Act == expiry:
		return "too late for a reaction to the above"
	case o.term != 0 && o.Act == actCreate:
		return "create " + names.Name(model.ClassTerm, uint64(o.term))
	case o.Act == actRewrite:
		return "write " + names.Name(model.ClassTerm, uint64(o.term)) + " again"
	case o.term != 0:
		return "delete " + names.Name(model.ClassTerm, uint64(o.term))
	}
	what := [...]string{actCreate: "create", actRemove: "remove", actGet: "get", actUp: "host one more",
		actUpdate: "update", actDown: "host one less", Lookup: "lookup"}[o.Act]
	switch {
	case o.overdue:
		return fmt.Sprintf("%s after the deadline: %d, wanted %d", what, o.Count, o.least)
	case o.Act == Lookup:
		return fmt.Sprintf("%s: %d", what, o.Count)
	case o.Act == actGet:
		return fmt.Sprintf("%s: %t", what, o.Present)
	case o.Act == actUpdate:
		return what + ": " + o.Code.String()
	case o.Act == actUp || o.Act == actDown:
		return what
	case !o.Known:
		what += ": lost"
	default:
		what += ": " + o.Code.String()
	}
	// Position numbers the operation's write among the changes of the terminator; 0 means no write.
	if o.Position != 0 {
		return fmt.Sprintf("%s (change %d of the row)", what, o.Position)
	}
	return what + " (wrote nothing)"
}

// operations converts a history into porcupine's form: sorted by the time of the call, and without the operations that
// cannot matter. If reading is Ordered, it uses what the log says about each write to narrow porcupine's search. The
// second result maps each of porcupine's client IDs to its node.
func (h *History) operations(reading Reading) ([]porcupine.Operation, []sim.NodeID) {
	matter := make([]*Op, 0, len(h.Ops))
	for i := range h.Ops {
		if h.Ops[i].matters(reading) {
			matter = append(matter, &h.Ops[i])
		}
	}
	slices.SortStableFunc(matter, func(a, b *Op) int { return cmp.Compare(a.Call, b.Call) })
	clients := porcupineClients{nodes: []sim.NodeID{}}
	copies, out := make([]Op, len(matter)), make([]porcupine.Operation, len(matter))
	var ordinals [expiry + 1]int64
	for i, recorded := range matter {
		copies[i] = *recorded
		o := &copies[i]
		// A write cannot take effect before its log entry was applied (o.Effect).
		if inLog := o.Position != 0; reading == Ordered && inLog {
			o.Call = max(o.Call, o.Effect)
		}
		o.Return = max(o.Return, o.Call)
		isUnreturnedUnit := (o.Act == actUp || o.Act == actDown) && o.Return == math.MaxInt64
		isCreateOrEdit := o.Act == actCreate || o.Act == actCause && o.cause.edit != 0
		if isUnreturnedUnit || h.Register == lifeCycleRegister && isCreateOrEdit {
			ordinals[o.Act]++
			o.ordinal = ordinals[o.Act]
		}
		out[i] = porcupine.Operation{ClientId: clients.assign(o), Input: o, Call: o.Call, Output: o, Return: o.Return,
			Metadata: &o.CallAt}
	}
	return out, clients.nodes
}

// matters reports whether an operation may have observed or changed anything.
func (o *Op) matters(reading Reading) bool {
	isRead, isWrite := o.Act == actGet || o.Act == Lookup, o.Act == actCreate || o.Act == actRemove
	hadNoEffect := reading == Ordered && isWrite && o.Position == 0
	return o.Known || !isRead && !hadNoEffect
}

// porcupineClients hands out porcupine's client IDs. The operations of one such client must not overlap, so a node may
// need several IDs.
type porcupineClients struct {
	nodes     []sim.NodeID // by client ID
	busyUntil []int64      // by client ID: when its latest operation returns
}

// assign returns the client ID for o: the first one of its node that is free when o is called, or else a new one.
func (c *porcupineClients) assign(o *Op) int {
	for id, node := range c.nodes {
		if node == o.Client && c.busyUntil[id] < o.Call {
			c.busyUntil[id] = o.Return
			return id
		}
	}
	c.nodes, c.busyUntil = append(c.nodes, o.Client), append(c.busyUntil, o.Return)
	return len(c.nodes) - 1
}

// Check lets porcupine judge one history, with a limit on the steps of the specification.
func (h *History) Check(reading Reading, steps int) Ruling {
	return h.check(reading, &budget{left: steps})
}

func (h *History) check(reading Reading, b *budget) Ruling {
	ops, _ := h.operations(reading)
	ok := porcupine.CheckOperations(h.spec(reading, nil, b), ops)
	return ruling(ok, b)
}

func ruling(ok bool, b *budget) Ruling {
	switch {
	case ok:
		return Legal
	case b.out:
		return Undecided
	default:
		return Illegal
	}
}

// Steps is the usual limit for one history: enough for a thousand operations of five clients.
const Steps = 2_000_000

func (r Ruling) String() string {
	switch r {
	case Legal:
		return "legal"
	case Illegal:
		return "illegal"
	default:
		return "undecided"
	}
}

// Check lets porcupine judge every recorded history. It returns the first with a wrong answer, or else the first
// illegal life cycle, or nil, and how many it could not decide.
func (r *Recorder) Check(reading Reading, steps int) (illegal *History, undecided int) {
	for _, h := range r.all() {
		switch h.Check(reading, steps) {
		case Illegal:
			return h, undecided
		case Undecided:
			undecided++
		}
	}
	return nil, undecided
}

// Confirm lets porcupine check the terminator and the service that a violation is about. The ruling is Illegal if it
// confirms the violation, and Legal if it contradicts it. It is Undecided if porcupine ran out of steps, or if the
// recording reached one of its limits and so may lack the operations that matter.
func (r *Recorder) Confirm(about About, steps int) Ruling {
	_, ruling := r.Counterexample(about, steps)
	return ruling
}

// Counterexample is like Confirm, but also returns the history that is illegal, or nil.
func (r *Recorder) Counterexample(about About, steps int) (*History, Ruling) {
	termAt, hasTerm := r.terms[about.Term]
	serviceAt, hasService := r.services[about.Service]
	h, ruling := r.confirm(r.histories, termAt, hasTerm, steps)
	if ruling != Illegal {
		if h, ruling := r.confirm(r.histories, serviceAt, hasService, steps); ruling != Legal {
			return h, ruling
		}
	}
	return h, ruling
}

// Oscillation is like Counterexample, for the life cycle of the terminator that a violation is about.
func (r *Recorder) Oscillation(about About, steps int) (*History, Ruling) {
	i, ok := r.places[ledger.Place{Router: about.Router, Service: about.Service, Index: about.Index}]
	return r.confirm(r.lifeCycles, i, ok, steps)
}

// confirm checks the i-th history, if it was recorded, and returns it if it is illegal.
func (r *Recorder) confirm(list []History, i int, recorded bool, steps int) (*History, Ruling) {
	switch {
	case !recorded && r.full: // It may be missing only because there was no room for it.
		return nil, Undecided
	case !recorded:
		return nil, Legal
	}
	h := &list[i]
	switch ruling := h.Check(Ordered, steps); {
	case ruling == Illegal && !h.omitsWrites: // Without some writes, it can be illegal although the run was not.
		return h, Illegal
	case ruling == Legal && !h.Cut:
		return nil, Legal
	}
	return nil, Undecided
}

// Verify lets porcupine check a run that has passed. It returns the first illegal history, if there is one.
//
// The life cycles are always decided, so Undecided is only about the answers. Their histories share the steps, and none
// gets more than Steps. An incomplete one is not checked, because it may lack the write that explains a read.
func (r *Recorder) Verify(steps int) (*History, Ruling) {
	if h := r.VerifyLifeCycles(); h != nil {
		return h, Illegal
	}
	isDecided := !r.full
	for i := range r.histories {
		switch h := &r.histories[i]; {
		case h.isUnread:
		case h.Cut:
			isDecided = false
		default:
			granted := min(steps, Steps)
			b := &budget{left: granted}
			if h.check(Ordered, b) == Illegal {
				return h, Illegal
			}
			if b.out {
				return nil, Undecided
			}
			steps -= granted - b.left
		}
	}
	if !isDecided {
		return nil, Undecided
	}
	return nil, Legal
}

// WriteHTML writes porcupine's picture of a history, annotated with the faults and changes of leader at that time.
// names may be nil.
func (r *Recorder) WriteHTML(w interface{ Write([]byte) (int, error) }, h *History, names *model.Names) error {
	if names == nil {
		names = &model.Names{}
	}
	steps := &budget{left: Steps}
	specification := h.spec(Ordered, names, steps)
	ops, clients := h.operations(Ordered)
	const noTimeout = 0 // the budget of steps ends the search
	_, info := porcupine.CheckOperationsVerbose(specification, ops, noTimeout)
	notes := r.annotations(ops, clients, names)
	if h.Register == lifeCycleRegister { // The faults that reach the terminator are among its operations.
		notes = notes[:len(clients)]
	} else if h.isExcerpt { // Each fault takes a column, so many of them would push the operations out of sight.
		const latestMarks = 3
		notes = slices.Delete(notes, len(clients), max(len(clients), len(notes)-latestMarks))
	}
	info.AddAnnotations(notes)
	// Drawing runs the specification again, which must not fail for lack of budget.
	specification.Step = h.spec(Ordered, names, &budget{left: math.MaxInt}).Step
	return porcupine.Visualize(specification, info, w)
}

// annotations returns a label for the row of each client, and the faults and changes of leader during ops.
func (r *Recorder) annotations(
	ops []porcupine.Operation, clients []sim.NodeID, names *model.Names,
) []porcupine.Annotation {
	from, to := int64(math.MaxInt64), int64(0)
	for _, o := range ops {
		from, to = min(from, o.Call), max(to, o.Call)
		if returned := o.Return != math.MaxInt64; returned {
			to = max(to, o.Return)
		}
	}
	var notes []porcupine.Annotation
	for clientID, id := range clients {
		notes = append(notes, porcupine.Annotation{ClientId: clientID, Start: from - 1, Description: clientName(names, id),
			Details: "operations of " + clientName(names, id), BackgroundColor: "#eeeeee"})
	}
	for _, mark := range r.marks {
		if from <= mark.At && mark.At <= to {
			notes = append(notes, mark.annotation(names))
		}
	}
	return notes
}

// annotation converts a fault or a change of leader into a label for porcupine's visualization of a history. The
// visualization has one row of labels for each tag.
func (m Mark) annotation(names *model.Names) porcupine.Annotation {
	tag, text := "faults", m.describe(names)
	if isLeaderChange := m.Name == "leads" || m.Name == "leads no more"; isLeaderChange {
		tag, text = "leader", names.Name(sim.Nodes, uint64(m.Node))+" "+m.Name
	}
	return porcupine.Annotation{Tag: tag, Start: m.At, Description: text, Details: text + " at " + formatTime(m.When)}
}

// describe returns the name of the mark, followed by the nodes that it affects.
func (m Mark) describe(names *model.Names) string {
	text := m.Name
	for _, affected := range []sim.NodeID{m.Node, m.Peer} {
		if affected != 0 {
			text += " " + names.Name(sim.Nodes, uint64(affected))
		}
	}
	return text
}

package cause

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// steps remembers the causes of the newest steps, so that the checker can tell whether the system reacts to itself.
type steps struct {
	*Memory
	newest uint64
	// unbinds has the steps in which programs have given up binds, until their routers hear of it.
	unbinds map[bindKey]uint64
}

// A bindKey identifies a program's request for a terminator.
type bindKey struct {
	conn sim.ConnID
	id   uint64
}

// Memory is the table of steps, which one run can leave to the next.
type Memory struct {
	ring []stepRecord // by step modulo stepsSize
}

const (
	stepsSize       = 1 << 16    // steps remembered; a power of two
	stepsFirst      = 1 << 10    // room for a short run; a power of two
	walkMax         = 1 << 12    // causes followed at most
	minTickerPeriod = sim.Second // a timer that ran at least this long may be a ticker
)

// stepRecord is what the checker remembers of a step.
type stepRecord struct {
	at            sim.Time
	term          model.TermID // the terminator that the message is about
	causeDistance uint32       // the cause is so many steps earlier; 0: it came from outside
	kind          stepKind
}

// stepKind is the kind of a step's input, as far as it matters here.
type stepKind uint8

const (
	otherStep stepKind = iota
	timerStep
	gotCreateRequest
	gotRemoveRequest
	gotCreateReply
	gotRemoveReply
	gotPolicyChange
)

// add records a step (one node handling one input) in the ring buffer, so that causes can be followed backwards
// later. It keeps the step's time, the distance to the step that caused it (0 if none did), and whether the input
// was a timer or a request or reply about a terminator.
func (x *steps) add(s sim.Stamp, in *sim.Input[model.Msg]) {
	at := s.Step % stepsSize
	if at >= uint64(len(x.ring)) {
		x.grow(at)
	}
	x.newest = s.Step
	record := stepRecord{at: s.At, causeDistance: uint32(s.Step - s.Cause)}
	if s.Cause == 0 {
		record.causeDistance = 0
	}
	switch in.Kind {
	case sim.Expire:
		record.kind = timerStep
	case sim.Deliver:
		switch in.Msg.Kind {
		case model.CreateRequest:
			record.kind = gotCreateRequest
		case model.RemoveRequest:
			record.kind = gotRemoveRequest
		case model.CreateReply:
			record.kind = gotCreateReply
		case model.RemoveReply:
			record.kind = gotRemoveReply
		case model.ChangeSet:
			record.kind = gotPolicyChange
		}
		if record.kind != otherStep {
			record.term = soleTerm(&in.Msg)
		}
	}
	x.ring[at] = record
}

// handleInspected handles a program's answer to a router that asks whether it still listens. If the program has given
// up the bind already, the answer only reports that decision, so the decision is its cause and the question is not.
func (x *steps) handleInspected(step uint64, bind bindKey) {
	if gaveUp, ok := x.unbinds[bind]; ok && gaveUp < step {
		x.find(step).causeDistance = uint32(step - gaveUp)
	}
}

// soleTerm returns the terminator that a message is about. A batch counts only if it names exactly one.
func soleTerm(m *model.Msg) model.TermID {
	if list, ok := m.Body.(*model.TermList); ok && m.Term == 0 && len(list.Terms) == 1 {
		return list.Terms[0]
	}
	return m.Term
}

func (x *steps) grow(at uint64) {
	for at >= uint64(len(x.ring)) {
		x.ring = append(x.ring, make([]stepRecord, max(stepsFirst, len(x.ring)))...)
	}
}

// find returns what is remembered of a step, or nil. It is valid until the next step is added.
func (x *steps) find(step uint64) *stepRecord {
	if step == 0 || step > x.newest || x.newest-step >= stepsSize {
		return nil
	}
	return &x.ring[step%stepsSize]
}

// cause returns the step that caused a step; 0 if it came from outside.
func (f *stepRecord) cause(step uint64) uint64 {
	if f.causeDistance == 0 {
		return 0
	}
	return step - uint64(f.causeDistance)
}

// knownMax is how many steps are remembered in which a row was created or became known: the first apply, the applies
// of the other controllers, and the answer.
const knownMax = 8

// A Row says how a row was created, and who first decided to undo it.
type Row struct {
	CreatedAt    sim.Time
	CreateStep   uint64 // in which the first controller applied the create
	DecisionStep uint64
	Causality
	// HasPendingEdit says that an edit had reached the router before that decision, and had had no effect yet.
	HasPendingEdit bool
	ByEdit         bool // the router has made that decision in the step in which it learned of an edit
	Queued         QueuedDelete

	outsideEventsAtCreate uint64 // outside events before the create
	createSteps           [knownMax]uint64
	numCreateSteps        int    // entries of createSteps in use, oldest first
	replyStep             uint64 // step in which the router first got its answer
	by                    verdict.Decision
}

// addCreateStep remembers a step in which the row was created or became known.
func (u *Row) addCreateStep(step uint64) {
	if u.numCreateSteps < knownMax {
		u.createSteps[u.numCreateSteps] = step
		u.numCreateSteps++
	}
}

// Causality says whether a decision to undo a row was caused by the create of that row.
type Causality struct {
	ByCreate  bool // the create caused the decision
	ByAnswer  bool // by way of the answer to the create
	ViaTicker bool // a timer that may be a ticker lies in between
}

// traceToCreate finds out whether a step, such as the decision to delete a terminator's database row, is a consequence
// of creating that same row. history has the steps of that create. It walks from each step to the one that caused it,
// until it meets the step in which the router got the reply to the create, or one in which a controller applied it. It
// gives up at steps that are older than the create, and after walkMax hops.
//
// At a reply about another row, the walk jumps to the request for that reply. Log entries are applied one after
// another, so each apply in between would wrongly seem to be caused by the one before it.
func (x *steps) traceToCreate(step uint64, row model.TermID, history *Row) Causality {
	viaTicker := false
	earliest := max(1, history.CreateStep) // Step 0 stands for the outside world.
	for hops := 0; hops < walkMax && step >= earliest; hops++ {
		if step == history.replyStep {
			return Causality{ByCreate: true, ByAnswer: true, ViaTicker: viaTicker}
		}
		if slices.Contains(history.createSteps[:history.numCreateSteps], step) {
			return Causality{ByCreate: true, ViaTicker: viaTicker}
		}
		record := x.find(step)
		// A change of policy is due to an operator, even if a controller applied it in one step with the create.
		if record == nil || record.kind == gotPolicyChange {
			break
		}
		requestKind, isReply := record.kind.request()
		aboutOtherRow := record.term != 0 && record.term != row
		if isReply && aboutOtherRow {
			step = x.findRequest(step, earliest, requestKind, record.term)
			continue
		}
		cause := record.cause(step)
		if record.kind == timerStep && x.mayBeTicker(record, cause) {
			viaTicker = true // The link to the create is uncertain.
		}
		step = cause
	}
	return Causality{}
}

// followsPolicyChange reports whether a step handles a change of policy, or a timer that such a step has armed for the
// same instant.
func (x *steps) followsPolicyChange(step uint64) bool {
	record := x.find(step)
	if record != nil && record.kind == timerStep {
		expiredAt := record.at
		record = x.find(record.cause(step))
		return record != nil && record.kind == gotPolicyChange && record.at == expiredAt
	}
	return record != nil && record.kind == gotPolicyChange
}

// request returns the kind of request that a reply of kind k answers. It reports false if k is no reply.
func (k stepKind) request() (stepKind, bool) {
	switch k {
	case gotCreateReply:
		return gotCreateRequest, true
	case gotRemoveReply:
		return gotRemoveRequest, true
	default:
		return otherStep, false
	}
}

// mayBeTicker reports whether a timer, armed in step armedIn, may be a periodic ticker, which would have fired whatever
// that step did. That is so if the timer ran for long, or if that step is forgotten.
func (x *steps) mayBeTicker(expiry *stepRecord, armedIn uint64) bool {
	armed := x.find(armedIn)
	return armed == nil || expiry.at.Sub(armed.at) >= minTickerPeriod
}

// findRequest returns the latest step in [oldest, step) in which a controller received a request of the given kind
// about a database row, or 0 if none is remembered.
func (x *steps) findRequest(step, oldest uint64, kind stepKind, id model.TermID) uint64 {
	for step--; step >= oldest; step-- {
		record := x.find(step)
		if record == nil {
			return 0
		}
		if record.kind == kind && record.term == id {
			return step
		}
	}
	return 0
}

package verdict

import (
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// Evidence says where to look for the cause of a violation in a recording of the same run. The checker keeps only
// these numbers. Package explain follows them back to the cause.
type Evidence struct {
	Kind  EvidenceKind
	Step  uint64       // the step in question; AtEnd: the newest step that may have led to the problem
	Term  model.TermID // AtStep, OfAnswer: the terminator concerned; AtEnd: the row or entry that is wrong, 0: the subject
	Want  ledger.Want  // AtEnd: what is wanted of the subject
	Undo  Undo         // OfUndo
	Cycle Undo         // OfUndo: the evidence of one cycle of a spin, if its Decided is not 0
}

// Last returns the newest step that the evidence refers to.
func (e *Evidence) Last() uint64 { return max(e.Step, e.Undo.Applied, e.Cycle.Applied) }

// EvidenceKind says what to look for.
type EvidenceKind uint8

// Kinds of evidence.
const (
	_        EvidenceKind = iota
	AtStep                // a step that must never happen
	OfAnswer              // a wrong answer: Step is where the log changed to what the answer says, or the answer itself
	OfUndo                // a row that was undone
	AtEnd                 // something that is wrong at the end
)

// Undo is a row that was created and then undone.
type Undo struct {
	Term    model.TermID
	Owner   sim.NodeID // the router the row is for
	Created uint64     // the step in which the first controller applied the create
	Index   uint64     // log index of the create
	Decided uint64     // the step with the decision to undo the row; 0 if it is not known
	By      Decision
	Ticker  bool      // the decision came from the create by way of a timer that may be a ticker
	Early   bool      // the router had begun to delete the row before the create was applied
	How     Departure // how the terminator went wrong
	Applied uint64    // the step in which it went wrong

	// In a cycle of a spin: the decision of the cycle before, and the row that it undid.
	Before uint64
	Row    model.TermID
}

// Decision is the kind of step that decided to undo a row.
type Decision uint8

// Decisions.
const (
	_            Decision = iota
	AskedRemove           // the router sent a remove request
	DroppedEntry          // the router removed the entry from its registry, or began to
	QueuedDelete          // a controller queued the delete after a validation
)

// Departure says how a terminator went from right to wrong.
type Departure uint8

// Departures.
const (
	RowDeleted Departure = iota
	EntryLeft
	RowAppeared
)

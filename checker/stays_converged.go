package checker

import (
	"fmt"

	"gyre/checker/verdict"
	"gyre/sim"
)

// staysConverged finds terminators that were right after the last outside event and went wrong without an outside
// cause. It keeps the first one of each quiet phase.
type staysConverged struct {
	found     bool
	byCreate  bool // the create of the row caused the decision to undo it
	byAnswer  bool // by way of the answer to that create
	place     int32
	at        sim.Time
	createdAt sim.Time // when the row had been created
	undo      verdict.Undo
}

func (*staysConverged) name() string { return "stays-converged" }

// follow watches for the first terminator of a connected router that leaves the desired state by itself, and records it
// in x. A change is spontaneous if the terminator's own create set it off, or if the last outside event (a fault or a
// command) is so long ago that all reactions to it must be over. A new outside event discards the record.
func (x *staysConverged) follow(c *Checker, e *event) {
	if e.kind == outsideEvent {
		x.found = false
		return
	}
	if e.kind != placeWentWrong || x.found || !c.routerConnected(e.place) {
		return
	}

	byCreate := c.causedByOwnCreate(e)
	tooLateForReaction := c.faultsOver && e.stamp.At > c.reactionsEnd
	if byCreate || tooLateForReaction {
		history := c.history(e.term)
		*x = staysConverged{
			found: true, byCreate: byCreate, byAnswer: history.causality.byAnswer, place: e.place,
			at: e.stamp.At, createdAt: history.createdAt, undo: c.undoEvidence(e.stamp, e.term, e.how),
		}
	}
}

// causedByOwnCreate reports whether the terminator that leaves the desired state in e does so as a consequence of its
// own create, with no outside event in between.
func (c *Checker) causedByOwnCreate(e *event) bool {
	history := c.history(e.term)
	undoesCreate := e.how != verdict.RowAppeared // A database row that appears undoes nothing.
	undisturbed := history.outsideEventsAtCreate == c.outsideEvents
	// A periodic timer may have been armed by an unrelated step. So a chain of causes through one counts only if this
	// terminator's create has led to its delete before.
	mayBeCoincidence := history.causality.viaTicker && !c.spin.undoneThisPhase(c, e.place)
	return undoesCreate && history.causality.byCreate && undisturbed && !mayBeCoincidence
}

// verdict reports a violation if follow has found a terminator that left the desired state by itself, after the last
// outside event (a fault or a command). The text says when and how it went wrong, and why that event is no excuse.
func (x *staysConverged) verdict(c *Checker, e *endState) verdict.Verdict {
	if v, done := c.trivialVerdict(e); done {
		return v
	}
	if !x.found {
		if e.wantedAndRight == 0 && c.convergedAt == sim.Never {
			return verdict.Verdict{Status: verdict.NotJudged, Text: "nothing was ever right that could have gone wrong"}
		}
		return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
			"nothing went wrong without a cause in the %s after the last outside event", formatSpan(c.quietFor()))}
	}

	how := x.describeHow()
	since := fmt.Sprintf("%s after the last outside event", formatSpan(x.at.Sub(c.quietSince)))
	if x.byCreate {
		since = fmt.Sprintf("%s after it had been created", formatSpan(x.at.Sub(x.createdAt)))
	}
	v := verdict.Verdict{
		Status: verdict.Violated, Rung: verdict.Closure, At: x.at, Subject: c.subject(x.place, x.undo.Term),
		Evidence: verdict.Evidence{Kind: verdict.OfUndo, Undo: x.undo},
	}
	v.Say(verdict.Sentence{Who: c.placeName(x.place),
		What: fmt.Sprintf("went wrong at %s, %s: %s", formatTime(x.at), since, how)})
	if !x.byCreate {
		v.Remark("reactions to that event are over after %s: %s", formatSpan(e.Reaction.Length), e.Reaction.Text)
	}
	return v
}

// describeHow says in what way the terminator went wrong and, if its own create caused that, by which path.
func (x *staysConverged) describeHow() string {
	how := "its row was deleted"
	switch x.undo.How {
	case verdict.EntryLeft:
		how = "its router dropped it"
	case verdict.RowAppeared:
		how = "a row appeared that should not"
	}
	switch {
	case x.byCreate && x.byAnswer:
		how += ", caused by the answer to its create, with nothing from outside in between"
	case x.byCreate:
		how += " in reaction to its create, with nothing from outside in between"
	}
	return how
}

// Package explain finds the root causes of a run's violations.
//
// The checker only proves that a property is violated. Runs are deterministic, so a run with a violation is
// replayed with a Recording as its observer, which keeps the complete causal graph. Explain then follows that
// graph from the checker's evidence (verdict.Evidence) back to the root cause. A run without a violation never
// pays for this.
//
// The example Explain of [gyre/scenarios/play.Run] shows this package in a whole cluster.
package explain

import (
	"gyre/checker/verdict"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// Explain adds the root cause to each violation: Chain, Class, Dispute and Step of its verdict, and a sentence at
// the end of Text. If the cause is older than the recording reaches, a remark says so. The recording must be of
// the same run.
func (r *Recording) Explain(verdicts []verdict.Verdict) {
	for i := range verdicts {
		if v := &verdicts[i]; v.Status == verdict.Violated {
			r.truncated = false
			r.explainVerdict(v)
			if r.truncated {
				v.Remark("what led to it began earlier than the newest %d steps, which is as far as a "+
					"recording reaches", stepsMax)
			}
		}
	}
}

// Through returns the newest step that a recording must have in order to explain the violations.
func Through(verdicts []verdict.Verdict) uint64 {
	last := uint64(0)
	for i := range verdicts {
		if v := &verdicts[i]; v.Status == verdict.Violated {
			last = max(last, v.Evidence.Last())
		}
	}
	return last
}

// Steps returns how many steps the recording has seen.
func (r *Recording) Steps() uint64 { return r.steps.count - 1 }

// explainVerdict fills in v.Chain, the steps that led to a violation, newest first. Where the chain starts depends on
// the kind of evidence that the checker left: a forbidden step (AtStep), a wrong answer (OfAnswer), a database row that
// was created and then undone (OfUndo), or a wrong final state (AtEnd).
func (r *Recording) explainVerdict(v *verdict.Verdict) {
	switch evidence := &v.Evidence; evidence.Kind {
	case verdict.AtStep:
		v.Chain = r.links(r.causalChain(evidence.Step, evidence.Term))
	case verdict.OfAnswer:
		v.Chain = r.links(r.pathTo(&act{step: uint32(evidence.Step), term: evidence.Term}))
		for i := range v.Chain {
			v.Chain[i].Action = "" // an answer does nothing to the terminator
		}
	case verdict.OfUndo:
		v.Chain = r.links(r.undoChain(&evidence.Undo))
		// If the row is created and undone over and over, also describe one cycle of that loop.
		if evidence.Cycle.Decided != 0 {
			v.Dispute = r.buildDispute(&evidence.Cycle)
		}
	case verdict.AtEnd:
		r.explainFinalState(v)
	}
	// If the checker named no step, use the newest one in the chain.
	for i := 0; v.Step == 0 && i < len(v.Chain); i++ {
		v.Step = v.Chain[i].Step
	}
}

// explainFinalState explains a terminator that is wrong at the end of the run, by the last actions that concerned it.
// It stores their causes in v.Chain and their pattern in v.Class, and lists them in the text of v.
func (r *Recording) explainFinalState(v *verdict.Verdict) {
	var acts history
	if id := v.Evidence.Term; id != 0 {
		acts = r.rowHistory(id, v.Evidence.Want)
	} else { // No id is known, so look at the router's slot for the terminator.
		slot := ledger.Place{Router: v.Subject.Router, Service: v.Subject.Service, Index: v.Subject.Index}
		acts = r.placeHistory(slot, v.Evidence.Want)
	}
	v.Chain, v.Class = r.mergeChains(acts), acts.class()
	// "converges" leaves the list to the verdicts of the more specific properties.
	if v.Property != "converges" {
		r.addHistory(v, acts)
	}
}

// causalChain returns step n and the steps that led to it, newest first, as part of the explanation of a
// violation. If a router abandoned a terminator in step n, the first link says so.
func (r *Recording) causalChain(n uint64, term model.TermID) chain {
	var c chain
	for s := r.step(n); s != nil; s = r.step(n) {
		action := actNone
		for a := range r.actsOf(n) {
			if len(c) == 0 && a.action == actGaveUp {
				action = actGaveUp
			}
		}
		c.add(r, n, action, term)
		n = uint64(s.cause)
	}
	return c
}

// decisions are the acts that correspond to the checker's decisions to undo a row.
var decisions = [...]actKind{ //tidy:ok constant table
	verdict.AskedRemove: actAskedRemove, verdict.DroppedEntry: actDropped, verdict.QueuedDelete: actQueued,
}

// undoChain explains how a terminator left the desired state, typically by a delete that undid its create. It returns
// the chain of steps, newest first: the change of its database row, if there was one, the decision that led to the
// change, and the causes of that decision. The chain ends where it meets the create, or where the causes run out.
func (r *Recording) undoChain(undo *verdict.Undo) chain {
	var c chain
	switch undo.How {
	case verdict.RowDeleted:
		c.add(r, undo.Applied, actDeleted, undo.Term)
	case verdict.RowAppeared:
		c.add(r, undo.Applied, actCreated, undo.Term)
	}

	stepNumber, label := r.startOfUndo(undo)
	replyStep := r.firstAnswerStep(undo)
	for s := r.step(stepNumber); s != nil; s = r.step(stepNumber) {
		partOfCreate := r.partOfCreate(stepNumber, replyStep, undo)
		if label == actNone { // Only the decision has a label of its own.
			label = partOfCreate
		}
		c.add(r, stepNumber, label, undo.Term)
		if partOfCreate != actNone {
			break
		}
		stepNumber, label = uint64(s.cause), actNone
	}
	return c
}

// partOfCreate returns what step n contributed to the create that undo is about: the router got the reply to it, which
// happened in replyStep, or a controller applied it. For any other step it returns actNone.
func (r *Recording) partOfCreate(n, replyStep uint64, undo *verdict.Undo) actKind {
	gotReply, appliedCreate := n == replyStep, r.appliedCreate(n, undo)
	switch {
	case gotReply:
		return actCreateConfirmed
	case appliedCreate:
		return actCreated
	}
	return actNone
}

// startOfUndo returns the step from which undoChain follows the causes back, and its label. That is the decision to
// undo the create or, if none is known, the cause of the step in which the terminator went wrong.
func (r *Recording) startOfUndo(undo *verdict.Undo) (stepNumber uint64, action actKind) {
	stepNumber = undo.Decided
	if undo.How == verdict.RowAppeared { // A row that should not exist has no decision to undo it.
		stepNumber = 0
	}
	if wentWrong := r.step(undo.Applied); stepNumber == 0 && wentWrong != nil {
		return uint64(wentWrong.cause), actNone
	}
	return stepNumber, decisions[undo.By]
}

// firstAnswerStep returns the first step after the create in which the router learned that the database row exists, or
// 0 if it never did.
func (r *Recording) firstAnswerStep(u *verdict.Undo) uint64 {
	first := uint64(0)
	for _, a := range r.actsBefore(u.Term, r.acts.count) {
		// The acts come newest first, so the last match before reaching the create is the earliest in time.
		// Step 0 marks a crash, which is not a step.
		if uint64(a.step) <= u.Created && a.step != 0 {
			break
		}
		if a.action == actCreateConfirmed {
			first = uint64(a.step)
		}
	}
	return first
}

// appliedCreate reports whether a controller applied the create of the row in a step.
func (r *Recording) appliedCreate(n uint64, u *verdict.Undo) bool {
	for a := range r.actsOf(n) {
		if a.kind == model.NoteApplied && a.term == u.Term && uint64(a.index) == u.Index && a.entry.Verb == model.CreateTerm {
			return true
		}
	}
	return false
}

var _ sim.Observer[model.Msg] = (*Recording)(nil)

package explain

import (
	"slices"

	"gyre/model"
	"gyre/model/raftlog"
	"gyre/sim"
)

// link is one step of a causal chain.
type link struct {
	*step
	stepNumber uint64 // number of the step; 0: an outside event, or a crash
	action     actKind
	term       model.TermID // that the act was about
	code       model.Code   // of a refusal
	isTicker   bool         // the step was a timer armed by its own previous expiry
}

// chain has the newest link first.
type chain []link

// add appends a step, unless the chain already has one of the same kind: repeated attempts are reported once.
func (c *chain) add(r *Recording, n uint64, what actKind, term model.TermID) {
	s := r.step(n)
	sameKind := func(l link) bool {
		return l.action == what && l.node == s.node && l.input == s.input && l.kind == s.kind && l.timer == s.timer
	}
	if s == nil || slices.ContainsFunc(*c, sameKind) {
		return
	}
	*c = append(*c, link{step: s, stepNumber: n, action: what, term: term})
}

// pathTo returns the chain of steps that led to the recorded action a, newest first. A step is one node handling one
// input. The chain ends at the outside event (a fault or a command) that began it, at a periodic timer, or where the
// recording ends.
func (r *Recording) pathTo(a *act) chain {
	actStep := uint64(a.step)
	s := r.step(actStep)
	// The action has no step, as with a crash, or its step is no longer recorded.
	if s == nil {
		return chain{{step: &step{at: a.at, node: a.node, root: a.root}, action: a.action, term: a.term, code: a.code}}
	}
	action, requestedAt := a.action, r.requestStep(a)
	if action == actNone { // The caller has not said what the step did, so look it up.
		action, requestedAt = r.actionInStep(actStep, a.term, a.term)
	}
	c := chain{{step: s, stepNumber: actStep, action: action, term: a.term, code: a.code}}
	return r.withCauses(c, a.term, r.stepBack(actStep, action, a.term, requestedAt))
}

// withCauses returns c, a chain about terminator id, extended by step n and the steps that led to it. Steps that only
// pass something on are left out.
func (r *Recording) withCauses(c chain, id model.TermID, n uint64) chain {
	oldest := c[len(c)-1].step
	followed := id // A message about another terminator makes the walk follow that one.
	for r.step(n) != nil {
		oldest = r.step(n)
		if oldest.input == sim.Deliver && oldest.term != 0 {
			followed = oldest.term
		}
		action, requestedAt := r.actionInStep(n, id, followed)
		if action != actNone || !r.onlyRelays(oldest, id) {
			c.add(r, n, action, id)
		}
		// A periodic timer ends the chain. Mark its link, if the step was not left out.
		if r.isTicker(oldest) {
			if tail := &c[len(c)-1]; tail.stepNumber == n {
				tail.isTicker = true
			}
			return c
		}
		n = r.stepBack(n, action, id, requestedAt)
	}
	return r.withOutsideCause(c, oldest)
}

// stepBack returns the step that explains step n, which did action to terminator id. If n applied a log entry,
// requestedAt is the step that asked for the entry, and otherwise it is 0. That request explains more than the direct
// cause, because raft ships entries in batches and the packet may have been sent for another one.
func (r *Recording) stepBack(n uint64, action actKind, id model.TermID, requestedAt uint64) uint64 {
	if requestedAt != 0 {
		return requestedAt
	}
	return r.predecessor(n, action, id)
}

// withOutsideCause returns c extended by the outside event that caused oldest, the last step that the walk reached. It
// returns c unchanged if that step is the event itself, or was caused by a step that is no longer recorded.
func (r *Recording) withOutsideCause(c chain, oldest *step) chain {
	causeForgotten, isOutsideEvent := oldest.cause != 0, oldest.input == sim.Boot || oldest.input == sim.Command
	if causeForgotten || isOutsideEvent {
		return c
	}
	if e := r.event(oldest.root); e != nil {
		c = append(c, link{step: &step{at: e.at, node: e.node, root: oldest.root}, action: actOutside})
	}
	return c
}

// requestStep returns the step that asked for a log entry. a is the record of a controller applying that entry. The
// result is the step in which the operator's command arrived, a validation queued the delete, or a router's request was
// delivered. It is 0 if the apply changed nothing or no request is recorded.
func (r *Recording) requestStep(a *act) uint64 {
	if !a.firstApply {
		return 0
	}
	switch a.action {
	case actOperatorDeleted, actPolicy, actWanted, actUnwanted:
		entry := a.entry
		return r.latestStep(entry.Term, uint64(a.step), func(other *act) bool {
			return other.action == actCommanded && other.entry.Verb == entry.Verb && other.entry.Router == entry.Router &&
				other.entry.Service == entry.Service && other.entry.N == entry.N
		})
	case actValidationDeleted:
		return r.latestStep(a.term, uint64(a.step), func(other *act) bool { return other.action == actQueued })
	case actCreated, actDeleted:
		// Prefer the request that reached the controller which submitted the entry.
		if n := r.requestArrival(a.term, a.entry.Verb, uint64(a.step), a.entry.Source); n != 0 {
			return n
		}
		return r.requestArrival(a.term, a.entry.Verb, uint64(a.step), anyController)
	}
	return 0
}

// requestArrival returns the step in which a controller (or anyController) got the newest request to create or
// delete a row, before the given step; 0 if there is none.
func (r *Recording) requestArrival(id model.TermID, verb model.Verb, before uint64, at sim.NodeID) uint64 {
	kind := model.RemoveRequest
	if verb == model.CreateTerm {
		kind = model.CreateRequest
	}
	return r.latestStep(id, before, func(a *act) bool {
		return a.action == actArrived && a.kind == kind && (at == anyController || a.node == at)
	})
}

const anyController sim.NodeID = 0

// latestStep returns the latest step earlier than beforeStep in which a node did or learned something about
// terminator id that satisfies matches. It returns 0 if there is none.
func (r *Recording) latestStep(id model.TermID, beforeStep uint64, matches func(*act) bool) uint64 {
	from := r.step(beforeStep)
	if from == nil {
		return 0
	}
	for _, a := range r.actsBefore(id, uint64(from.firstAct)) {
		if a.step != 0 && matches(a) {
			return uint64(a.step)
		}
	}
	return 0
}

// predecessor returns the step that precedes step n in the explanation of what happened to terminator id. action
// is what step n did to the terminator. Usually the result is the step's cause. But a router's worker sends its
// next request when the reply about another terminator arrives, and that reply explains nothing. In that case the
// result is the step that queued the request.
func (r *Recording) predecessor(n uint64, action actKind, id model.TermID) uint64 {
	s := r.step(n)
	if s.isReplyAboutOther(id) {
		if queuedAt := r.queueingStep(n, action, id); queuedAt != 0 {
			return queuedAt
		}
	}
	return uint64(s.cause)
}

// queueingStep returns the step in which a router queued the request about terminator id that it sent in step n. The
// router changes the state of the terminator at that moment. The result is 0 if action is not the sending of a request,
// or if no such step is recorded.
func (r *Recording) queueingStep(n uint64, action actKind, id model.TermID) uint64 {
	var entered model.State
	switch action {
	case actAskedCreate:
		entered = model.Establishing
	case actAskedRemove:
		entered = model.Deleting
	default:
		return 0
	}
	return r.latestStep(id, n, func(a *act) bool { return a.kind == model.NoteState && a.state == entered })
}

// isReplyAboutOther reports whether the step received an answer about another row.
func (s *step) isReplyAboutOther(id model.TermID) bool {
	return s.input == sim.Deliver && s.term != 0 && s.term != id &&
		(s.kind == model.CreateReply || s.kind == model.RemoveReply)
}

// isTicker reports whether a timer was armed by its own previous expiry.
func (r *Recording) isTicker(s *step) bool {
	if s.input != sim.Expire {
		return false
	}
	armed := r.step(uint64(s.cause))
	return armed != nil && armed.input == sim.Expire && armed.timer == s.timer && armed.node == s.node
}

// onlyRelays reports whether a step is noise in the causal path of terminator id: internal work, raft traffic and
// timers, forwarding, or a request or reply about another terminator.
func (r *Recording) onlyRelays(s *step, id model.TermID) bool {
	switch s.input {
	case sim.Work:
		return true
	case sim.Deliver:
		switch s.kind {
		case model.RaftPacket, model.Forward, model.ForwardReply:
			return true
		case model.CreateRequest, model.RemoveRequest, model.CreateReply, model.RemoveReply:
			return s.term != 0 && s.term != id
		}
	case sim.Expire:
		// A controller's timers below TimerEnd belong to raft.
		return !r.isRouter(s.node) && s.timer < raftlog.TimerEnd
	}
	return false
}

// actionInStep returns what the node did to terminator id in step n, or actNone.
//
// It also helps the caller to walk backwards from effects to causes. followedID is the terminator whose messages that
// walk is following, which may differ from id. If the step applied a log entry about followedID, requestedAt is the
// step in which a controller got the request for that entry, and otherwise it is 0.
func (r *Recording) actionInStep(n uint64, id, followedID model.TermID) (what actKind, requestedAt uint64) {
	for a := range r.actsOf(n) {
		if a.term == 0 { // it concerns no terminator
			continue
		}
		if a.kind == model.NoteApplied && a.term == followedID {
			requestedAt = r.requestArrival(followedID, a.entry.Verb, n, anyController)
		}
		if a.term == id {
			what = updatedLabel(what, a)
		}
	}
	return what, requestedAt
}

// updatedLabel returns the one action that describes a step, given its label so far and its next act a. Applying a log
// entry, sending a request, queueing a delete, learning of a create and dropping the terminator replace the label. Any
// other change of the terminator's state labels only a step that has no label yet.
func updatedLabel(label actKind, a *act) actKind {
	switch a.kind {
	case model.NoteState:
		if label == actNone || a.action == actDropped {
			return a.action
		}
		return label
	case model.NoteApplied:
		if a.entry.Verb == model.CreateTerm {
			return actCreated
		}
		return actDeleted
	}
	switch a.action {
	case actAskedCreate, actAskedRemove, actQueued, actCreateConfirmed:
		return a.action
	}
	return label
}

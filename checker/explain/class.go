package explain

import (
	"fmt"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// Classes of disputes.
const (
	staleRevert = "stale revert"
	echo        = "echo"
	retryStorm  = "retry storm"
	twoWriters  = "two writers"
	resonance   = "resonance"
	starvation  = "starvation"
	unfollowed  = "unfollowed" // nothing in the cycle shows the reason for the decision
)

// symptoms are the features of a cycle's steps that tell the classes apart.
type symptoms struct {
	throttled      bool // a request was refused because a queue or limiter was full
	failed         bool // a request failed
	sessionGone    bool // a node was told that a session is gone
	createAnswered bool // a node got the answer to the create of the row
}

// symptoms scans the steps of a spin's cycle for the features by which classify tells the kinds of spin apart. A spin
// is a terminator that is created and deleted over and over.
func (c *cycle) symptoms() symptoms {
	found := symptoms{}
	for i := range c.steps {
		s := &c.steps[i]
		for _, a := range s.acts {
			changedForSession := a.kind == model.NoteState && a.code == model.WhySession
			if a.kind == model.NoteSession || changedForSession {
				found.sessionGone = true
			}
		}
		throttled, failed := s.refusal()
		found.throttled, found.failed = found.throttled || throttled, found.failed || failed
		createSucceeded := s.input == sim.Deliver && s.kind == model.CreateReply && s.code == model.OK
		// Term and Row are the terminators that this cycle and the previous one deleted.
		if createSucceeded && (s.term == c.Term || s.term == c.Row) {
			found.createAnswered = true
		}
	}
	return found
}

// refusal reports whether the node learned in this step that a request was refused: throttled by a full queue or
// rate limiter, or failed for another reason.
func (s *cycleStep) refusal() (throttled, failed bool) {
	if s.input != sim.Deliver {
		return s.input == sim.Overflow, false
	}
	switch s.code {
	case model.RateLimited, model.Busy, model.TooBusy:
		return true, false
	case model.Timeout, model.Failed, model.Other, model.Leaderless:
		return false, true
	}
	return false, false
}

// classify names the kind of feedback loop behind a spin (a terminator that is created and deleted over and over),
// and gives the reason in a sentence. It looks at one cycle, and returns the first class whose symptoms the cycle
// shows, or the class "unfollowed" (cause not found).
func (r *Recording) classify(spinCycle *cycle) (class, why string) {
	// The steps are newest first, so the first one is the decision to delete the terminator.
	decision, signs := &spinCycle.steps[0], spinCycle.symptoms()
	who, owner := r.node(decision.node), spinCycle.Owner // the node that decided, and the router of the terminator
	appliedIndex := r.appliedIndex(decision.stepNumber, decision.node)
	switch {
	// A controller queued the delete before it had applied the create, whose log index is spinCycle.Index.
	case spinCycle.By == verdict.QueuedDelete && appliedIndex < spinCycle.Index:
		return staleRevert, fmt.Sprintf("%s deletes the terminator that was created at log index %d, although it has "+
			"applied the log only up to index %d", who, spinCycle.Index, appliedIndex)
	// The delete follows from the news that a session has ended.
	case signs.sessionGone:
		return staleRevert, fmt.Sprintf("%s deletes each new terminator because of an answer from before its create", who)
	case decision.node != owner:
		return twoWriters, fmt.Sprintf("%s deletes the terminators that %s creates", who, r.node(owner))
	// A full queue or a rate limiter refused a request.
	case signs.throttled:
		return starvation, fmt.Sprintf("%s deletes the terminator after a request was refused for overload", who)
	// The router began to delete the terminator before its create was applied.
	case spinCycle.Early:
		return retryStorm, fmt.Sprintf("no answer came in time: %s had given %s up and tried again before its create "+
			"was applied", who, r.term(spinCycle.Term))
	case signs.failed:
		return retryStorm, fmt.Sprintf("%s deletes the terminator and starts over because a request failed", who)
	// A periodic timer lies between the create and the decision to undo it.
	case spinCycle.Ticker && signs.createAnswered:
		return resonance, fmt.Sprintf("a periodic timer of %s fires after each create, and starts the next cycle", who)
	case signs.createAnswered:
		return echo, fmt.Sprintf("%s deletes the terminator because of the answer to its own create", who)
	}
	return unfollowed, fmt.Sprintf("%s deletes the terminator, and Gyre could not trace why", who)
}

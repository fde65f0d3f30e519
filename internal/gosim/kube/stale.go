package kube

import (
	"fmt"
	"slices"

	"gyre/harness/evidence"
	"gyre/internal/display"
	"gyre/internal/gosim/kube/protocol"
	"gyre/sim"
)

// A transition is a change that the operator makes to objects of a resource. A deletion has the empty Change.
type transition struct {
	resource string
	Change
}

// checkUndo detects an operator that acts on a stale cache. It returns a violation if the operator's write w reverts an
// earlier write whose watch event a fault has delayed or dropped. old is the object before w, and s.Behind is the age
// of the oldest event that the operator has not received.
//
// An operator that enforces a value reverts changes whether it has seen them or not. So a change (transition) that it
// also makes in the runs without faults, c.reference, is no violation. checkUndo records the changes of this run for
// that comparison.
func (c *Checker) checkUndo(w *Write, old *object, s *protocol.Stored) *Violation {
	if w.Writer.Role != protocol.Operator || old == nil || w.Effect == Creates || c.isIgnored(w.Object.Resource, "") {
		return nil
	}
	// The operator has missed the writes from this time on. The extra millisecond covers the short delay between the
	// report of a write and the queuing of its event.
	unseenFrom := w.At.Add(-sim.Duration(s.Behind.Microseconds()) - sim.Millisecond)
	isUnseen := func(newer *Write) bool {
		return s.Behind > 0 && newer.At >= unseenFrom
	}
	// isStaleUndo reports whether making the transition is a violation, given that it undoes the write newer.
	isStaleUndo := func(made transition, newer *Write) bool {
		// After an injected write error, the operator has reasons to take back its own write.
		mayTakeBack := newer.Writer.Role == protocol.Operator && c.errorsInjected
		return c.reference != nil && isUnseen(newer) && !mayTakeBack && !c.reference.transitions[made]
	}
	violation := func(newer *Write, class, action string) *Violation {
		return &Violation{
			Property: NoStaleUndo, Evidence: evidence.Witness, Class: w.Object.Resource + " " + class,
			Text: fmt.Sprintf("%s %s, while its watch had not yet shown it the write of %s from %s earlier", w.Writer.Name,
				action, newer.Writer.Name, display.Time(roughly(w.At.Sub(newer.At)))),
			Writes: []*Write{newer, w},
		}
	}

	// The operator may delete a new object, taking it for an earlier one of the same name.
	isDeletion := w.Effect == Deletes && old.deletion == nil || w.marksForDeletion()
	if isDeletion && old.replaces { // an earlier object had the same name
		made := transition{resource: w.Object.Resource}
		c.summary.transitions[made] = true
		if isStaleUndo(made, old.creation) {
			return violation(old.creation, "is deleted", fmt.Sprintf("deleted %s in place of its predecessor", w.Object))
		}
	}

	// Or it may set a field back to the value that it had before the unseen write.
	for _, change := range c.relevantChanges(w) {
		// Generated names and times differ between runs, so mask them for the comparison with the reference.
		mask := func(text string) string { return maskTimes(c.generated.mask(text)) }
		made := transition{w.Object.Resource, Change{mask(change.Path), mask(change.From), mask(change.To)}}
		c.summary.transitions[made] = true
		newer := old.writeOf(change.Path)
		reverts := slices.Contains(newer.Changes, Change{change.Path, change.To, change.From})
		if reverts && !isIncidental(change.Path) && isStaleUndo(made, newer) {
			action := fmt.Sprintf("set %s %s back from %s to %s", w.Object, change.Path, showValue(change.From),
				showValue(change.To))
			return violation(newer, change.Path+" is reverted", action)
		}
	}
	return nil
}

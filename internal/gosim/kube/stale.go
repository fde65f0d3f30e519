package kube

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/display"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// A transition is a change that the operator makes to objects of a resource. A deletion has the empty Change.
type transition struct {
	resource string
	Change
}

// clearing returns the transition that stands for the removal of a field, whatever value it has had.
func (t transition) clearing() transition { return transition{t.resource, Change{Path: t.Path}} }

// checkUndo detects an operator that acts on a stale cache. It returns a violation if the operator's write w reverts an
// earlier write whose watch event a fault has delayed or dropped. old is the object before w, and s.Behind is the age
// of the oldest event that the operator has not received.
//
// An operator that enforces a value reverts changes whether it has seen them or not. So a change (transition) that it
// also makes in the runs without faults, c.reference, is no violation. checkUndo records the changes of this run for
// that comparison. Nor is it a violation if the operator resets a field of its own as its work goes on.
func (c *Checker) checkUndo(w *Write, old *object, s *protocol.Stored) *Violation {
	if w.Writer.Role != protocol.Operator || old == nil || w.Effect == Creates || c.isIgnored(w.Object, "") {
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
		if change.To == "" {
			c.summary.transitions[made.clearing()] = true
		}
		newer := old.writeOf(change.Path)
		if !change.reverts(newer) || isIncidental(change.Path) || !isStaleUndo(made, newer) {
			continue
		}
		isTemporary := change.To == "" && c.reference.transitions[made.clearing()]
		isReset := newer.Writer.Role == protocol.Operator && (isTemporary || w.movesOn(newer, change.Path))
		action := fmt.Sprintf("set %s %s back from %s to %s", w.Object, change.Path, showValue(change.From),
			showValue(change.To))
		if v := violation(newer, change.Path+" is reverted", action); !isReset || !c.Exempt(ownReset, v.Text) {
			return v
		}
	}
	return nil
}

// reverts reports whether the change gives its field the value that it had before the write w.
func (c Change) reverts(w *Write) bool {
	return slices.Contains(w.Changes, Change{c.Path, c.To, c.From})
}

// stateFields are the names of the fields that, by convention, say in which state their parent is.
var stateFields = []string{"status", "reason", "phase", "state"}

// movesOn reports whether w takes a part of the object that contains path to a new state, and not back to that before
// the earlier write. The field at path then belongs to the state that is over, like the message of a condition that
// has become true. The sign of a new state is a new value, other than a time, in one of the stateFields or in a field
// that both writes change.
func (w *Write) movesOn(earlier *Write, path string) bool {
	return slices.ContainsFunc(w.Changes, func(c Change) bool {
		dot := strings.LastIndex(c.Path, ".")
		parent, name := c.Path[:dot], c.Path[dot+1:]
		isNew := c.To != "" && !c.reverts(earlier) && maskTimes(c.From) != maskTimes(c.To) && !isIncidental(c.Path)
		changedTwice := slices.ContainsFunc(earlier.Changes, func(other Change) bool { return other.Path == c.Path })
		return isNew && isAtOrBelow(path, parent) && (changedTwice || slices.Contains(stateFields, name))
	})
}

package kube

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/display"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/harness/evidence"
)

// An operator that builds a list or a file in the order of a map undoes its own write in some passes. That loop ends as
// soon as two passes agree, often before the limits in converge.go are reached. This file detects it by its reversals.
//
// A reversal is a write with which the operator replaces its own value of a field by one that the field had before. The
// status is exempt: it mirrors other objects, and may rightly go from Reconciling to Ready in every pass.

// A correct operator reverses a field in a few steps of a procedure, as when it pauses and resumes a Deployment. A
// field that follows a rolling update, such as a list of ready members, is also reversed when each pod goes and comes
// back.
const (
	allowedReversals       = 5
	allowedReversalsPerPod = 2
)

// A fieldValue is a value of the field at a path.
type fieldValue struct{ path, value string }

// A fieldOf is the field of an object at a path.
type fieldOf struct {
	object protocol.Object
	path   string
}

// A streak is the reversals of one field, with nothing between them that could explain them.
type streak struct {
	fieldOf
	writes []*Write
}

// reversals tracks the streaks of a run.
type reversals struct {
	current map[fieldOf]*streak
	tooLong *streak // the first one that has exceeded what is allowed, or nil
	// unanswered has the objects that the operator has not written since the user did.
	unanswered map[protocol.Object]bool
}

// endStreaks records a reason for the operator to change its mind.
func (r *reversals) endStreaks() { clear(r.current) }

// noteReversals counts how often in a row the operator sets a field back to a value that it has had before. It adds the
// write w to the streak of each field that w reverses. old is the object before w.
//
// All streaks end if something explains the write: the operator makes progress, by creating or deleting an object,
// giving a field a new value or answering the user's last write to an object, or a fault has kept events from it
// (isBehind).
func (c *Checker) noteReversals(w *Write, old *object, isBehind bool) {
	if w.Writer.Role == protocol.User {
		c.reversals.unanswered[w.Object] = true
	}
	if w.Writer.Role != protocol.Operator || c.isIgnored(w.Object, "") {
		return
	}
	answersUser := c.reversals.unanswered[w.Object]
	delete(c.reversals.unanswered, w.Object)
	if c.IsQuiet(w.At) { // a write after a pause is due to a timer, and no reaction to the previous one
		c.reversals.endStreaks()
	}
	createsOrDeletes := w.Effect != Updates || old == nil
	reversed, setsNewValue := c.findReversals(w, old)
	if createsOrDeletes || setsNewValue || answersUser || isBehind {
		c.reversals.endStreaks()
		return
	}

	for _, field := range reversed {
		s := c.reversals.current[field]
		if s == nil || w.At.Sub(s.writes[len(s.writes)-1].At) >= QuietPeriod { // other objects may fill the pause
			s = &streak{fieldOf: field}
			c.reversals.current[field] = s
		}
		s.writes = append(s.writes, w)
		if c.reversals.tooLong == nil && len(s.writes) > allowedReversals+allowedReversalsPerPod*c.countPods() {
			c.reversals.tooLong = s
		}
	}
}

// findReversals returns the fields in which w replaces the operator's own value by a former one, and whether w gives
// any field a value that it has not had. It adds the replaced values to old.formerValues. The status and
// managedFields are exempt.
func (c *Checker) findReversals(w *Write, old *object) (reversed []fieldOf, setsNewValue bool) {
	for _, change := range c.relevantChanges(w) {
		if strings.HasPrefix(change.Path, ".status.") || strings.HasPrefix(change.Path, ownershipPath) {
			continue
		}
		old.formerValues[fieldValue{change.Path, change.From}] = true
		if isFormerValue := old.formerValues[fieldValue{change.Path, change.To}]; !isFormerValue {
			setsNewValue = true
		} else if old.writeOf(change.Path).Writer.Role == protocol.Operator {
			reversed = append(reversed, fieldOf{w.Object, change.Path})
		}
	}
	return reversed, setsNewValue
}

func (c *Checker) countPods() (n int) {
	for id := range c.objects {
		if id.Resource == "pods" {
			n++
		}
	}
	return n
}

// CheckReversals returns a violation if the operator has set a field back to a former value more often in a row than a
// correct one does, and otherwise nil. It then starts counting afresh, so that those writes are reported only once. It
// is meant for a cluster whose writes have stopped, since other checks have stronger evidence for a loop that goes on.
func (c *Checker) CheckReversals() *Violation {
	s := c.reversals.tooLong
	if s == nil {
		return nil
	}
	c.reversals.tooLong = nil
	c.reversals.endStreaks()

	const shownWrites = 4
	first, last := s.writes[0], s.writes[len(s.writes)-1]
	change := last.Changes[slices.IndexFunc(last.Changes, func(ch Change) bool { return ch.Path == s.path })]
	from, to := showDifference(change.From, change.To)
	return &Violation{
		Property: Converges, Evidence: evidence.Witness, Class: s.object.Resource + " " + s.path + " flips",
		Text: fmt.Sprintf("%s %s flips: %s undid its own write %d times in %s, last from %s to %s", s.object, s.path,
			writersOf(s.writes, Updates), len(s.writes), display.Time(roughly(last.At.Sub(first.At))), from, to),
		Writes: s.writes[len(s.writes)-shownWrites:],
		Notes: []string{"the writes then stopped, perhaps by chance; no fault or step of the workload came between them " +
			"(does the value depend on the order of a map, or of a list from the cache?)"},
	}
}

package kube

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/gosim/kube/protocol"
	"gyre/sim"
)

// A Write is a change of one object in etcd.
type Write struct {
	At      sim.Time
	Writer  protocol.Writer
	Object  protocol.Object
	Effect  Effect
	Changes []Change // of an update
	// Terminating is set if the object has been deleted, but still waits for finalizers after this write.
	Terminating bool

	family string // see object.family
	// cause is the user's latest change before a write of the operator, which is likely to be a reaction to that. It is
	// nil if the user has changed nothing since applying an object of the operator.
	cause *Write

	// These describe a change by the user.
	isOfChild       bool // the operator has created its object
	hasChangedChild bool // the operator has written a child in reaction to it
	overwrites      bool // it changes a field that an earlier one has changed
	isOverwritten   bool // a later one changes one of its fields
}

// changesBelow reports whether the write changes a field at or below a path.
func (w *Write) changesBelow(path string) bool {
	return slices.ContainsFunc(w.Changes, func(c Change) bool { return isAtOrBelow(c.Path, path) })
}

// followsCurrentChange reports whether the write is a reaction to a change by the user that is still in effect.
func (w *Write) followsCurrentChange() bool { return w.cause != nil && !w.cause.isOverwritten }

// An Effect is what a write does to its object.
type Effect string

// The effects of writes.
const (
	Creates Effect = "creates"
	Updates Effect = "updates"
	Deletes Effect = "deletes"
)

// String formats the write without its time, as in "op1 updates widgets/a: .status.ready 0 -> 2".
func (w *Write) String() string {
	const maxChanges = 4
	switch {
	case w.Writer.Role == protocol.Injector:
		return fmt.Sprintf("%s touches %s", w.Writer.Name, w.Object)
	case w.marksForDeletion():
		return fmt.Sprintf("%s marks %s for deletion", w.Writer.Name, w.Object)
	case len(w.Changes) == 0:
		return fmt.Sprintf("%s %s %s", w.Writer.Name, w.Effect, w.Object)
	}
	var parts []string
	for _, c := range slices.SortedStableFunc(slices.Values(w.Changes), byInterest) {
		// Omit a change that only repeats the key in its path, such as .conditions[Ready].type, unless it is the only one.
		if !c.isListKey() || len(w.Changes) == 1 {
			parts = append(parts, c.String())
		}
	}
	if len(parts) > maxChanges {
		parts = append(parts[:maxChanges], fmt.Sprintf("and %d more", len(parts)-maxChanges))
	}
	return fmt.Sprintf("%s %s %s: %s", w.Writer.Name, w.Effect, w.Object, strings.Join(parts, ", "))
}

// marksForDeletion reports whether the write deletes an object that does not go at once.
func (w *Write) marksForDeletion() bool {
	return slices.ContainsFunc(w.Changes, func(c Change) bool { return c.Path == deletionPath })
}

// byInterest orders changed values before added ones, and timestamps last, since these accompany the change that
// matters.
func byInterest(a, b Change) int {
	rank := func(c Change) int {
		switch {
		case timestamp.MatchString(c.To):
			return 2
		case c.From == "":
			return 1
		}
		return 0
	}
	return rank(a) - rank(b)
}

// isListKey reports whether the change only repeats its path, as in .conditions[Ready].type (none) -> Ready.
func (c Change) isListKey() bool {
	element := "[" + c.From + c.To + "]"
	return strings.HasSuffix(c.Path, element+".type") || strings.HasSuffix(c.Path, element+".name")
}

// DescribeRequest formats a request that has failed or was struck by a fault.
func DescribeRequest(r *protocol.Request) string {
	text := fmt.Sprintf("%s: %s %s", r.Writer, r.Verb, strings.TrimSuffix(r.Object.String()+"/"+r.Subresource, "/"))
	switch {
	case r.Fault != nil && r.Fault.Kind == protocol.CrashWriter:
		return text + ": the writer is killed before the reply (crash-writer)"
	case r.Fault != nil:
		return fmt.Sprintf("%s: %d (%s)", text, r.Code, r.Fault.Kind)
	}
	return strings.TrimSpace(fmt.Sprintf("%s: %d %s", text, r.Code, r.Message))
}

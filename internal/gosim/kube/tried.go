package kube

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/gosim/kube/protocol"
	"gyre/sim"
)

// An Action is something that users and other controllers do to the objects of an operator.
type Action int

// The actions, in the order in which reports list them.
const (
	applying Action = iota
	editing
	editingMetadata
	editingReference
	deleting
	deletingInForeground
	deletingNamespace
	applyingAgain
	addingObject
	usingLongName
	deletingChild
	editingChild
	neighboring
	Admitting
	actionCount
)

var actionNames = [actionCount]string{
	"apply", "an edit of the spec", "a label or an annotation", "an edited Secret or ConfigMap", "deletion",
	"foreground deletion", "deletion of a namespace", "applying again", "a second object", "a long name",
	"a deleted child", "an edited child", "a neighbor", "mutation at admission",
}

// LongName is the length of the longest name that is also valid for a Service and as the value of a label.
const LongName = 63

// Tried says what one or more runs have put an operator through, besides their faults. It is derived from the writes
// that were stored, so a step that the server has refused does not count.
type Tried struct {
	Actions [actionCount]bool
	// Edited has the fields of specs that have changed, and Declared those that the definitions have, as in
	// "widgets .spec.replicas". Both are sorted.
	Edited, Declared []string
	// Effective has those of Edited after whose change the operator has written a child.
	Effective []string
	// Period is the longest period of a loop that would have been seen, or 0 if no run has waited for slow ones.
	Period sim.Duration
}

func (t *Tried) hasDeletedObject() bool { return t.Actions[deleting] || t.Actions[deletingNamespace] }

func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

// Add adds what another run has tried.
func (t *Tried) Add(other Tried) {
	for a, isTried := range other.Actions {
		t.Actions[a] = t.Actions[a] || isTried
	}
	t.Edited, t.Declared = union(t.Edited, other.Edited), union(t.Declared, other.Declared)
	t.Effective = union(t.Effective, other.Effective)
	t.Period = max(t.Period, other.Period)
}

// Tried returns the actions and edits of the run so far.
func (c *Checker) Tried() Tried { return c.exercise.tried }

// noteTried records the write w, which is from WorkloadStart on. o is either version of its object.
func (c *Checker) noteTried(w *Write, o *object) {
	e := &c.exercise
	did := func(a Action) { e.tried.Actions[a] = true }
	switch {
	case w.Writer.Name == protocol.Neighbor:
		did(neighboring)
	case w.Writer.Role == protocol.Operator:
		delete(e.tampered, w.Object)
	}
	if w.Writer.Role != protocol.User {
		return
	}
	e.hasOtherUser = e.hasOtherUser || w.Writer.Name != protocol.UserName
	deletes := w.Effect == Deletes || w.marksForDeletion()
	if w.Effect != Creates {
		e.lastChange = w
	}
	w.isOfChild = o.creation.Writer.Role == protocol.Operator
	if isData := w.Object.Resource == "secrets" || w.Object.Resource == "configmaps"; isData && !w.isOfChild &&
		w.Effect != Creates {
		did(editingReference)
	}
	switch {
	case w.isOfChild && deletes:
		did(deletingChild)
		e.tampered[w.Object] = true
	case w.isOfChild:
		did(editingChild)
		e.tampered[w.Object] = true
	case w.Object.Resource == "namespaces":
		e.tried.Actions[deletingNamespace] = e.tried.Actions[deletingNamespace] || deletes
	case deletes:
		did(deleting)
		if slices.Contains(o.Metadata.Finalizers, foregroundFinalizer) {
			did(deletingInForeground)
		}
	case w.Effect == Creates && o.replaces:
		did(applyingAgain)
	case w.Effect == Creates:
		did(applying)
		isSibling := func(other *workloadObject) bool { return other.id.Resource == w.Object.Resource && !other.isGone }
		if isCustom(w.Object.Group) && slices.ContainsFunc(e.objects, isSibling) {
			did(addingObject)
		}
		if isCustom(w.Object.Group) && len(w.Object.Name) >= LongName {
			did(usingLongName)
		}
	default:
		if fields := editedFields(w); fields != nil {
			did(editing)
			e.tried.Edited = union(e.tried.Edited, fields)
		}
		if w.changesBelow(".metadata.labels") || w.changesBelow(".metadata.annotations") {
			did(editingMetadata)
		}
	}
}

// editedFields returns the fields of the spec that a write changes, as Tried.Edited has them.
func editedFields(w *Write) (fields []string) {
	for _, change := range w.Changes {
		if isAtOrBelow(change.Path, ".spec") {
			field, _, _ := strings.Cut(change.Path, "[")
			fields = append(fields, w.Object.Resource+" "+field)
		}
	}
	return fields
}

// noteCause links the operator's writes to the user's changes. o is either version of the object of w.
func (c *Checker) noteCause(w *Write, o *object) {
	e := &c.exercise
	switch role := w.Writer.Role; {
	case role == protocol.Operator:
		w.cause = e.cause
		if w.changesBelow(".spec") {
			e.maintained[w.Object.Resource] = true
		}
		if w.cause != nil && !w.cause.hasChangedChild && c.isChild(o) && c.isSubstantial(w) {
			w.cause.hasChangedChild = true
			if !w.cause.isOfChild {
				e.tried.Effective = union(e.tried.Effective, editedFields(w.cause))
			}
		}
	case role != protocol.User:
	case w.Effect == Creates && isCustom(w.Object.Group):
		e.cause = nil
	case w.Effect != Creates || o.replaces:
		e.edits = slices.DeleteFunc(e.edits, func(earlier *Write) bool {
			earlier.isOverwritten = earlier.Object == w.Object &&
				slices.ContainsFunc(w.Changes, func(ch Change) bool { return earlier.changesBelow(ch.Path) })
			w.overwrites = w.overwrites || earlier.isOverwritten
			return earlier.isOverwritten
		})
		e.cause, e.edits = w, append(e.edits, w)
	}
}

// HasChangedChild reports whether an edit of a spec has made the operator write a child.
func (s *Summary) HasChangedChild() bool { return s.hasChangedChild }

// Lines says what was tried and what was left out.
func (t Tried) Lines() (lines []string) {
	add := func(label string, names []string) {
		const most = 20
		if len(names) > most {
			names = append(names[:most:most], fmt.Sprintf("and %d more", len(names)-most))
		}
		if len(names) > 0 {
			lines = append(lines, cli.Printable(label+": "+strings.Join(names, ", ")))
		}
	}
	names := map[bool][]string{}
	for a, isTried := range t.Actions {
		names[isTried] = append(names[isTried], actionNames[a])
	}
	add("tried", names[true])
	add("not tried", names[false])
	add("edited", withoutRepetition(t.Edited))
	add("edited, but no child changed", withoutRepetition(slices.DeleteFunc(slices.Clone(t.Edited), func(f string) bool {
		return slices.Contains(t.Effective, f)
	})))
	add("never edited", withoutRepetition(slices.DeleteFunc(slices.Clone(t.Declared), func(field string) bool {
		return slices.ContainsFunc(t.Edited, func(edited string) bool { return isAtOrBelow(edited, field) })
	})))
	if t.Period == 0 {
		return append(lines, fmt.Sprintf("would have seen: loops with pauses below %s; slower ones need a run that has "+
			"no faults and keeps its objects", QuietPeriod))
	}
	return append(lines, fmt.Sprintf("would have seen: loops with a period of up to %s (for more, write: periods up "+
		"to SPAN)", display.Time(t.Period/sim.Second*sim.Second)))
}

// withoutRepetition returns sorted fields, of which only the first of each resource names that.
func withoutRepetition(fields []string) (short []string) {
	previous := ""
	for _, field := range fields {
		resource, path, _ := strings.Cut(field, " ")
		if resource == previous {
			field = path
		}
		short, previous = append(short, field), resource
	}
	return short
}

package kube

import (
	"slices"
	"strings"

	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// The end state must not depend on the way there: an object that was edited, or whose child was deleted, ends like a
// fresh one with the same spec. This file compares the two.

// IsClusterScoped reports whether the run has shown that the objects of a resource have no namespace.
func (s *Summary) IsClusterScoped(resource string) bool {
	return slices.ContainsFunc(s.writes, func(w *Write) bool {
		return w.Object.Resource == resource && w.Object.Namespace == ""
	})
}

// BusyAfter returns for how long the writes went on after a time, until their first pause.
func (s *Summary) BusyAfter(since sim.Time) sim.Duration {
	last := since
	for _, w := range s.writes {
		if w.At > last && w.At.Sub(last) < QuietPeriod {
			last = w.At
		}
	}
	return last.Sub(since)
}

// IsInOrder reports whether the run has ended without an object that is not ready, and without a reconciler that fails.
func (s *Summary) IsInOrder() bool { return s.isInOrder }

// IsInOrder reports whether no object is unready, and no reconciler fails.
func (c *Checker) IsInOrder(now sim.Time) bool {
	isUnready := func(o *workloadObject) bool { return o.state == notReady || o.problem != "" }
	isFailing := c.failures.count >= minFailures && c.failures.isDue(now)
	return !isFailing && !slices.ContainsFunc(c.managed(), isUnready)
}

// CheckAgainstFresh returns a violation if the objects differ from those at the end of the runs that apply them at
// once, and did so when the summary earlier was taken. Later differences may be the work of timers that those runs have
// not seen. It is meant for a run in which Unreconciled finds nothing.
func (c *Checker) CheckAgainstFresh(now sim.Time, fresh *Reference, earlier *Summary) *Violation {
	var found []difference
	if c.hasOldChecks() {
		found = c.oldDifferencesFromFresh(now, fresh, earlier)
	} else {
		k := c.compare(fresh)
		lasting := inFreshWords(alsoIn(c.differencesBetween(fresh, earlier.end), k.all))
		found = k.exempt(lasting, func(Exemption, difference) bool { return true })
	}
	if len(found) == 0 {
		return nil
	}
	v := c.describeDifferences(found)
	v.Property, v.Evidence, v.Surplus = EndsAsIfFresh, evidence.Deadline, ""
	v.Class = c.classOf(found[0])
	if step := c.exercise.lastChange; step != nil && !slices.Contains(v.Writes, step) {
		v.Writes = append(v.Writes, step)
		slices.SortStableFunc(v.Writes, func(a, b *Write) int { return int(a.At - b.At) })
	}
	return v
}

// classOf returns the class of a difference from fresh objects. An operator that does not update a child has one bug,
// and not one for each field.
func (c *Checker) classOf(d difference) string {
	isUnanswered := func(edit *Write) bool {
		return edit.At > d.write.At && !slices.ContainsFunc(c.Writes, func(w *Write) bool {
			return w.cause == edit && w.Object == d.member.id && c.isSubstantial(w)
		})
	}
	switch {
	case c.hasOldChecks() || d.path == "" || !d.isOfChild():
	case c.Version == 3 && (!d.isTampered() || strings.HasSuffix(d.path, ".image") || isAtOrBelow(d.path, ".data")):
	case d.isTampered():
		return d.member.resource + " stay edited"
	case slices.ContainsFunc(c.exercise.edits, isUnanswered):
		return c.roleOf(d) + " is not updated"
	}
	return d.class
}

// roleOf names a child without its namespace and the name of its owner, as in configmaps/*-env, so that the children
// of two objects have the same role.
func (c *Checker) roleOf(d difference) string {
	name, owner := "-"+d.family[strings.LastIndex(d.family, "/")+1:]+"-", "-*-"
	for _, o := range c.exercise.objects {
		if part := "-" + o.id.Name + "-"; o.isManaged && len(part) >= len(owner) && strings.Contains(name, part) {
			owner = part
		}
	}
	return d.member.resource + "/" + strings.Trim(strings.Replace(name, owner, "-*-", 1), "-")
}

// HasExemptDifferences reports whether the last comparison of end states has relied on an exemption.
func (c *Checker) HasExemptDifferences() bool { return len(c.comparisonWarnings) > 0 }

// alsoIn returns those of the differences now that were there before.
func alsoIn(before, now []difference) []difference {
	type field struct{ family, path string }
	existed := map[field]bool{}
	for _, d := range before {
		existed[field{d.family, d.path}] = true
	}
	return slices.DeleteFunc(slices.Clone(now), func(d difference) bool { return !existed[field{d.family, d.path}] })
}

// inFreshWords changes the texts of differences to name a fresh apply as the reference.
func inFreshWords(differences []difference) []difference {
	for i := range differences {
		differences[i].text = strings.Replace(differences[i].text, "; without faults ", "; after a fresh apply ", 1)
	}
	return differences
}

// MustReactUntouched reports whether the operator must finish its work without the probe's help. That is so if the user
// has only edited specs or applied objects again, since every operator watches those.
func (c *Checker) MustReactUntouched() bool {
	did := c.exercise.tried.Actions
	hasOtherChanges := did[deletingChild] || did[editingChild] || did[editingMetadata] || did[editingReference]
	return (did[editing] || did[applyingAgain]) && !hasOtherChanges || c.IsStrict(RepairedOnTouch)
}

// unrepaired returns a child that the user has deleted or changed, and that the operator has not written since, or "".
func (c *Checker) unrepaired() string {
	var names []string
	for id := range c.exercise.tampered {
		names = append(names, id.String())
	}
	if names == nil {
		return ""
	}
	return slices.Min(names)
}

// hasChildOf reports whether the operator has created an object that may belong to one of the workload.
func (s snapshot) hasChildOf(owner protocol.Object) bool {
	for _, f := range s {
		if slices.ContainsFunc(f, func(m member) bool { return m.isChild && m.mayBelongTo(owner) }) {
			return true
		}
	}
	return false
}

package kube

import (
	"fmt"
	"slices"

	"gyre/sim"
)

// A Suspicion is a reason to repeat a change in a cluster of its own. The zero value is none.
type Suspicion struct {
	Symptoms string // the objects and fields that differ
	Classes  string // of the violations that these would be
}

// Screen compares the objects with those of a reference, in a cluster that has seen many unrelated changes. Most
// exemptions draw their evidence from the history of a run, and so are left to one that has only the last change.
// samples has several runs, and shows which values are left to chance.
func (c *Checker) Screen(now sim.Time, want, samples *Reference) (s Suspicion) {
	isRandom := map[string]bool{}
	for _, end := range samples.ends[1:] {
		for _, d := range c.differencesBetween(&Reference{ends: samples.ends[:1]}, end) {
			isRandom[d.family+d.path] = true
		}
	}
	k, isInOrder := c.compare(want), c.IsInOrder(now)
	all := slices.DeleteFunc(k.all, func(d difference) bool {
		return d.have != "" && isRandom[d.family+d.path] || !d.isOfChild() && d.isSurplus()
	})
	isOfStatus := func(e Exemption, _ difference) bool { return e == statusHistory || e == pastPhase }
	left := k.exempt(inFreshWords(all), isOfStatus)
	warnings := c.comparisonWarnings
	c.comparisonWarnings = nil
	if isInOrder && left == nil {
		c.warnings.Add(warnings...)
		return s
	}
	s.Symptoms = fmt.Sprintln(isInOrder)
	for _, d := range all {
		s.Symptoms += fmt.Sprintln(d.family, d.class, d.isTampered())
		if d.isOfStatusText() { // It may refuse one edit, and not another.
			s.Symptoms += d.have
		}
	}
	var classes []string
	for _, d := range left {
		classes = append(classes, c.classOf(d))
	}
	s.Classes = fmt.Sprint(isInOrder, union(classes, nil))
	return s
}

// ForgetChanges separates the user's next change from the earlier ones, for Tried and Screen.
func (c *Checker) ForgetChanges() { c.exercise.tried, c.exercise.edits = Tried{}, nil }

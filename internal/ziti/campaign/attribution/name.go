package attribution

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/trial"
	"gyre/model"
)

// A Proof is the evidence that a name needs.
type Proof struct {
	trial.Effort // with which the removal of the cause has to work
	// NeedsBug refuses the name older-release unless a documented bug is behind it: one of the old nodes, or one that new
	// nodes have too. That new nodes pass is also true of a mistake in how they treat old ones.
	NeedsBug bool
}

// ForLabel suffices where the name decides nothing. One that excuses a user's registry, an accepted failure or a saved
// test needs more seeds.
var ForLabel = Proof{Effort: trial.Once}

// A cause is a known one that has a name.
type cause struct {
	name string
	removal
	broader   []model.Switches // the fixes that can act in the place of its own
	followUps model.Switches   // the fixes without which its own would only trade it for another bug
}

// causes returns those of the causes in all that can explain a violation, the preferred name first.
func (e *experiment) causes(property string, all removal) (list []cause) {
	if e.failed.Report.Verdict(property).Problem == verdict.Oscillates {
		property = "no-spin" // An illegal life cycle is a spin, and not one of the wrong answers that other bugs give.
	}
	for _, s := range suspectsFor(e.failed.Plan, property) {
		if all.switches.Has(s.id) {
			own := removal{switches: model.SwitchesOf(s.id)}
			list = append(list, cause{s.id.String(), own, s.broaderFixes(), s.followUps().Intersect(all.switches)})
		}
	}
	for _, row := range model.ClientCatalogue() {
		if all.switches.Has(row.Fault) {
			list = append(list, cause{name: row.ID, removal: removal{switches: model.SwitchesOf(row.Fault)}})
		}
	}
	if all.lifts&legacySession != 0 {
		list = append(list, cause{name: lostIssuer, removal: removal{lifts: legacySession}})
	}
	return list
}

// name returns the names of a minimal set of known causes without which the property holds, or nil.
func (e *experiment) name(property string) (names []string) {
	all, old := e.knownCauses(), removal{lifts: oldNodes}
	others := all.minus(old)
	if others == all || e.holds(property, others, trial.Once) {
		last := removalOf(e.found)
		isListed := len(e.found) > 0 && len(e.causes(property, last)) == len(e.found)
		if !isListed || e.proof != ForLabel || !e.holds(property, last, trial.Once) {
			e.found = e.minimize(property, others)
		}
		for _, c := range e.found {
			names = append(names, c.name)
		}
	} else if e.holds(property, all, e.proof.Effort) && (!e.proof.NeedsBug || !e.holds(property, old, trial.Once) ||
		e.holds(property, others.plus(removal{lifts: bugsOfOldNodes}), e.proof.Effort)) {
		names = []string{olderRelease}
	}
	if e.budget.Exhausted() { // Nothing follows from a trial that was refused.
		return nil
	}
	return names
}

func removalOf(causes []cause) (r removal) {
	for _, c := range causes {
		r = r.plus(c.removal)
	}
	return r
}

// minimize returns those of the causes in all that have to be removed for the property to hold.
func (e *experiment) minimize(property string, all removal) []cause {
	causes := e.causes(property, all)
	hasActed := func(s model.Switches, r removal) bool {
		o := e.trial(property, r, 0, 0)
		return o != nil && s.OfKind(model.SuspectFix).Minus(o.Acted).Empty()
	}
	suffices := func(c cause) bool {
		whole := c.plus(removal{switches: c.followUps})
		return e.holds(property, whole, e.proof.Effort) && hasActed(c.switches, whole)
	}
	// Nearly always one cause suffices, and its fix has acted beside all others, or a broader one has in its place. A
	// user's registry need not work with all fixes.
	for _, c := range causes {
		isLikely := hasActed(c.switches, all) || e.budget.Registry != nil ||
			slices.ContainsFunc(c.broader, func(s model.Switches) bool { return hasActed(s, all) })
		if isLikely && suffices(c) {
			return []cause{c}
		}
	}
	// The fix of a bug that cannot break the property may keep the right one from acting, or be needed beside it.
	removed := removalOf(causes)
	if !e.holds(property, removed, e.proof.Effort) {
		removed = all
	}
	if !e.holds(property, removed, e.proof.Effort) {
		return nil
	}
	// A fix that does not act stays on, since it may take over when another is switched off. Further seeds may meet other
	// bugs, so they need not hold with fewer fixes.
	var needed []cause
	for {
		i := len(causes) - 1
		for i >= 0 && !hasActed(causes[i].switches, removed) {
			i--
		}
		if i < 0 {
			break
		}
		if fewer := removed.minus(causes[i].removal); e.holds(property, fewer, trial.Once) {
			removed = fewer
		} else {
			needed = slices.Insert(needed, 0, causes[i])
		}
		causes = slices.Delete(causes, i, i+1)
	}
	needed = slices.DeleteFunc(needed, func(c cause) bool { return !hasActed(c.switches, removed) })
	for _, c := range e.causes(property, all) { // A narrow fix is preferred to one that has acted in its place.
		if len(needed) == 1 && slices.Contains(c.broader, needed[0].switches) && suffices(c) {
			return []cause{c}
		}
	}
	return needed
}

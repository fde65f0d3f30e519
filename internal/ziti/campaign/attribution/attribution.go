// Package attribution finds the bug to which a violation in the OpenZiti model belongs: the one whose fix removes it.
//
// The model has the fixes of the newest release's documented bugs as switches, such as ziti-2.1.0-S11, and is searched
// with all of them every night. So attribution is an experiment: run the same scenario with all fixes, and if the
// property then holds, reduce that set to those that are needed. Any change of a run shifts its timing, and a fix may
// also cover up a new mistake. A fix therefore counts only if
//
//   - its bug is documented to break that property,
//   - its code has acted in the run, and
//   - with the fix, or else with all fixes, the property also holds for the neighbouring seeds.
//
// Any bug that costs time can cause an outage or a stale answer. If such a run converges, stronger evidence replaces
// the first condition: the fix removes the violation from at least seven failing seeds, and no seed fails with it.
//
// In a cluster of mixed releases, a neighbouring seed may meet an old node instead. It counts only if the fix acts.
//
// A bug that was switched on, as in ziti-2.1.0+B24, is fixed by switching it off. The release is not documented to have
// it, so it is a regression. What no fix removes is unexplained.
//
// A limit of the design has no fix. It explains a violation that disappears when the scenario avoids the limit. For the
// limit older-release, the violation must also occur when all nodes run that release, or for the same terminator when
// all run the newest one without its fixes, or when only the routers do and a documented bug explains it there. An
// outage or a storm may also recur with the newest release under two versions, whose controllers refuse writes by
// design. Any other violation that recurs there counts if routers with the fixes do not have it. Or an old router's
// storm may end when the last controllers are upgraded early. So a new node that mistreats old ones is not excused.
//
// If a router is older than 1.4, the first of these tests leaves the controllers' releases unchanged, because OpenZiti
// 2.0 refuses the requests of such a router on purpose.
package attribution

import (
	"cmp"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A RunFunc runs a scenario like play.Run.
type RunFunc = trial.RunFunc

// An experiment attributes the violations of one run. Its properties share the trial runs. It is not safe for
// concurrent use.
type experiment struct {
	failed *play.Outcome
	budget *trial.Budget
	plans  map[*designLimit]*plan.Plan // the scenario without each limit

	effort trial.Effort // with which a fix has to work
}

// A trialKey says how a trial differs from the run that failed.
type trialKey struct {
	fixes       model.Switches // switched on
	bugsOff     model.Switches
	clientFixes model.Switches // no program has these
	lifted      *designLimit   // the scenario does without it, unless it is nil
	neighbour   sim.Seed       // added to the seed
	settle      sim.Duration   // replaces that of the scenario, unless it is 0
}

// newExperiment returns the experiment for a run. It makes its trials with run, which adds the settings of that.
func newExperiment(failed *play.Outcome, run RunFunc) *experiment {
	return within(trial.NewBudget(failed, run), failed)
}

func within(budget *trial.Budget, failed *play.Outcome) *experiment {
	return &experiment{
		failed: failed, budget: budget, effort: trial.Quick, plans: map[*designLimit]*plan.Plan{nil: failed.Plan},
	}
}

// bugs names the bugs that cause the violation of a property. There are several if it takes the fixes of all of them to
// remove it, and none if it is unexplained. Nothing follows from a trial that the budget has refused.
func (e *experiment) bugs(property string) []string {
	if names := e.blame(property); !e.budget.Exhausted() {
		return names
	}
	return nil
}

// blame reruns the scenario with possible causes removed. These are regressions (bugs that were switched on for this
// run), the release's documented bugs, bugs of the clients, and limits of the design. The first that explains the
// violation is blamed.
func (e *experiment) blame(property string) []string {
	if !Covers(e.failed.Algorithm) || e.failed.Fault != nil {
		return nil
	}
	regressions := e.switchedBugsBehind(property, trialKey{})
	if e.isRegression(property, regressions) {
		return regressions.Names()
	}
	if fixes := e.withQuorum(property, e.allFixes()).fixesThatRemove(property); !fixes.Empty() {
		return fixes.Names()
	}
	// The documented bugs are ruled out as the only cause. They are fixed from here on, so that they fail no trial.
	if regressions.Empty() {
		regressions = e.switchedBugsBehind(property, e.allFixes())
	}
	if !regressions.Empty() {
		return regressions.Names()
	}
	if faults := e.clientFaults(property); faults != nil {
		return faults
	}
	if limits := e.designLimits(property); limits != nil {
		return limits
	}
	return e.fixInNewNodes(property).Names()
}

// unlistedFix returns a fix that removes the violation although its bug is not listed as breaking the property, or the
// empty set. No list of effects is complete: the two seconds for which an edit takes a terminator away become an outage
// if the controllers are slow. Without the list, the evidence has to rule out chance, so the seeds are compared in
// pairs. They run first with no other fix, and then with the listed ones, in case other seeds meet those bugs.
func (e *experiment) unlistedFix(property string) model.Switches {
	listed := e.listedFixes(property)
	unlisted := e.allFixes().fixes.Minus(listed)
	if unlisted.Empty() || !e.isTransient(property) {
		return model.Switches{}
	}
	reached := e.acted(trialKey{fixes: unlisted}).Union(e.acted(trialKey{fixes: unlisted.Union(listed)}))
	for _, others := range []model.Switches{{}, listed} {
		for _, s := range inOrderOfPreference(reached.Intersect(unlisted)) {
			with, without := trialKey{fixes: others.With(s)}, trialKey{fixes: others}
			if e.actsAndHolds(property, with, s) &&
				trial.Differs(e.side(property, without), e.side(property, with), trial.Paired) == trial.Yes {
				return model.Switches{}.With(s)
			}
		}
	}
	return model.Switches{}
}

// isTransient reports whether the violation is an outage or a stale answer in a run that converges. Any bug that costs
// time can cause those. Harm that lasts or feeds itself takes a bug of its own, which an unlisted fix would only hide
// by avoiding the step that sets it off.
func (e *experiment) isTransient(property string) bool {
	return slices.Contains(strings.Fields(transient), property) && !e.failed.Breaks("converges") &&
		e.failed.Report.Verdict(property).Problem != verdict.Oscillates
}

// Covers reports whether the violations of an algorithm are attributed. That is so for the algorithms that can still
// change: the newest release, which alone has its fixes as switches, and the reference.
func Covers(a model.Algorithm) bool {
	return a.Release.HasFixSwitches() || a.Release == model.Reference && a.Switches().OfKind(model.MissingCure).Empty()
}

// available returns those of the fixes that the algorithm has as switches, and that are not on already.
func (e *experiment) available(fixes model.Switches) model.Switches {
	if a := e.failed.Algorithm; a.Release.HasFixSwitches() {
		return fixes.Minus(a.Switches()).Minus(a.Release.Fixes())
	}
	return model.Switches{}
}

// listedFixes returns the available fixes of the bugs that can violate the property as the failed run does. An illegal
// life cycle is a spin, so the bugs that are documented to give wrong answers do not excuse it.
func (e *experiment) listedFixes(property string) model.Switches {
	v := e.failed.Report.Verdict(property)
	if v.Problem == verdict.Oscillates {
		property = "no-spin"
	}
	fixes := fixesFor(property)
	if property == "no-spin" && v.Subject.Index >= model.SDKIndex {
		fixes = fixes.With(spinsOnlyForPrograms)
	}
	return e.available(fixes)
}

// allFixes returns the trial with every fix.
func (e *experiment) allFixes() trialKey {
	return trialKey{fixes: e.available(model.Fixed().Switches())}
}

// switchedBugsBehind finds out which of the bugs that were switched on for the run cause the violation. It returns a
// minimal set of them that must be switched off for the property to hold, or the empty set if even switching all off
// does not help. Every trial run has the fixes of base.
func (e *experiment) switchedBugsBehind(property string, base trialKey) model.Switches {
	holdsWithout := func(off model.Switches) bool {
		return e.holdsForAllSeeds(property, trialKey{fixes: base.fixes, bugsOff: off})
	}
	blamed := e.failed.Algorithm.Switches().OfKind(model.KnownBug)
	if blamed.Empty() || !holdsWithout(blamed) {
		return model.Switches{}
	}
	// Drop each bug that can stay on.
	for _, b := range blamed.List() {
		if others := blamed.Without(b); !others.Empty() && holdsWithout(others) {
			blamed = others
		}
	}
	return blamed
}

// isRegression reports whether other seeds confirm that the given bugs, which were switched on, cause the violation.
// If they do not, those bugs may merely have shifted the timing of this seed, and so provoked a documented bug.
func (e *experiment) isRegression(property string, bugs model.Switches) bool {
	with, without := e.side(property, trialKey{}), e.side(property, trialKey{bugsOff: bugs})
	return !bugs.Empty() && trial.Differs(with, without, e.effort) == trial.Yes
}

// fixesThatRemove returns a minimal set of fixes that removes the violation, or the empty set if not even all of them
// do. It prefers a fix that suffices alone to a combination.
func (e *experiment) fixesThatRemove(property string) (none model.Switches) {
	all, listed := e.allFixes(), e.listedFixes(property)
	if all.fixes.Empty() {
		return none
	}
	// Nearly always, one of the fixes that have acted in the run with all of them suffices.
	if e.holds(property, all) {
		if fix := e.singleFix(property, withPreempted(e.acted(all)).Intersect(listed), e.holdsForAllSeeds); !fix.Empty() {
			return fix
		}
	}
	if !e.holdsForAllSeeds(property, all) {
		// The fixes need not work together with a user's registry, nor in the revisions before their correction.
		if e.budget.Registry == nil && !e.failed.Plan.IsUpToRevision5() {
			return none
		}
		if fix := e.singleFix(property, listed, e.holdsForAllSeeds); !fix.Empty() {
			return fix
		}
		return e.amongListed(property)
	}
	// The neighbouring seeds may meet other documented bugs, so they need not hold with fewer fixes. The reduction
	// overlooks a fix that others keep from acting.
	needed := e.neededFixes(property, all.fixes.Without(sharedIdentity.id)).Intersect(listed)
	if len(needed.List()) == 1 {
		return needed
	}
	if fixes := cmp.Or(e.singleFix(property, listed, e.holds), needed); !fixes.Empty() {
		return fixes
	}
	if fixes := e.amongListed(property); !fixes.Empty() {
		return fixes
	}
	return e.unlistedFix(property)
}

// amongListed is for a violation that the set of all fixes does not explain. It does without the fixes of bugs that are
// not documented to break the property, and without those that change the run but never act, such as that of S36.
func (e *experiment) amongListed(property string) (none model.Switches) {
	listed := trialKey{fixes: e.listedFixes(property)}
	e = e.withQuorum(property, listed)
	if listed.fixes.Empty() || !e.holdsForAllSeeds(property, listed) {
		return none
	}
	if fix := e.singleFix(property, listed.fixes, e.holds); !fix.Empty() {
		return fix
	}
	if acted := e.acted(listed).Intersect(listed.fixes); e.holds(property, trialKey{fixes: acted}) {
		return e.neededFixes(property, acted)
	}
	return none
}

// withQuorum returns an experiment that can show whether fixes help. That is e itself, unless the cluster loses its
// quorum in the trial key, which leaves the property undecided. A following seed that violates the property
// too then stands in.
func (e *experiment) withQuorum(property string, key trialKey) *experiment {
	if key.fixes.Empty() || e.side(property, key)(0) != trial.Undecided {
		return e
	}
	for n := 1; n < trial.Quick.Seeds; n++ {
		o := e.trial(trialKey{neighbour: sim.Seed(n)})
		if trial.StatusOf(o, property) == trial.Violated && e.side(property, key)(n) != trial.Undecided {
			other := *e // It shares the trials and their budget.
			other.failed, other.effort = o, trial.Quick
			return &other
		}
	}
	return e
}

// singleFix returns the first of the candidates that acts, and with which alone the function holds accepts the trial.
// The result is a set of one, or empty.
func (e *experiment) singleFix(
	property string, candidates model.Switches, holds func(property string, key trialKey) bool,
) model.Switches {
	for _, s := range inOrderOfPreference(candidates) {
		if key := (trialKey{fixes: model.SwitchesOf(s)}); e.actsAndHolds(property, key, s) && holds(property, key) {
			return key.fixes
		}
	}
	return model.Switches{}
}

// actsAndHolds reports whether the property holds in a trial in which the fix for s has acted.
func (e *experiment) actsAndHolds(property string, key trialKey, s model.Suspect) bool {
	return e.holds(property, key) && e.acted(key).Has(s)
}

// neededFixes reduces a set of fixes with which the property holds to those that it needs. It switches off one fix
// after another, and leaves it off if the property still holds.
//
// Only fixes whose code ran in the latest accepted trial are tried and returned. The others stay on, because one of
// them may take over when another is switched off.
func (e *experiment) neededFixes(property string, fixes model.Switches) model.Switches {
	var needed model.Switches
	for {
		ran := e.acted(trialKey{fixes: fixes}).Intersect(fixes)
		untried := ran.Minus(needed)
		if untried.Empty() {
			return ran
		}
		next := e.leastPreferred(untried, property)
		if without := fixes.Without(next); e.holds(property, trialKey{fixes: without}) {
			fixes = without
		} else {
			needed = needed.With(next)
		}
	}
}

// leastPreferred returns the fix that should be dropped first: the broadest of those whose bug cannot break the
// property, or else the broadest of all.
func (e *experiment) leastPreferred(fixes model.Switches, property string) model.Suspect {
	if unrelated := fixes.Minus(e.listedFixes(property)); !unrelated.Empty() {
		fixes = unrelated
	}
	list := inOrderOfPreference(fixes)
	return list[len(list)-1]
}

// holdsForAllSeeds reports whether the changes in key make the property hold, both for the failed seed and for a few of
// the seeds that follow it (its neighbours).
func (e *experiment) holdsForAllSeeds(property string, key trialKey) bool {
	key.neighbour = 0
	return e.holds(property, key) && trial.Differs(nil, e.side(property, key), e.effort) == trial.Yes
}

// side returns the trials with the changes in key. A seed with which the cluster loses its quorum shows nothing, and
// any other run in which the property does not hold counts against the changes.
func (e *experiment) side(property string, key trialKey) trial.Side {
	return func(n int) trial.Status {
		key.neighbour = sim.Seed(n)
		switch {
		case e.holds(property, key):
			return trial.Holds
		case e.lacksQuorum(property, key):
			return trial.Undecided
		}
		return trial.Violated
	}
}

// lacksQuorum reports whether a trial leaves the property undecided because its cluster has lost the quorum.
func (e *experiment) lacksQuorum(property string, key trialKey) bool {
	o := e.trialUntil(property, key)
	return o != nil && o.Fault == nil && o.Limit == nil && o.Report.Verdict(property).NoQuorum
}

// timeToRedial exceeds the limits of reachable, with the default settings.
const timeToRedial = 15 * sim.Minute

// holds reports whether a trial is free of the violation. If the scenario costs the cluster its quorum, no fix can meet
// a deadline. That leaves a missed deadline undecided, but not a violation that the run has shown in another way.
func (e *experiment) holds(property string, key trialKey) bool {
	o := e.trialUntil(property, key)
	if o == nil || o.Fault != nil || o.Limit != nil {
		return false
	}
	// The trial may end during a repair, which is still within its limit. Only a longer run can decide that one.
	enough := max(timeToRedial, e.failed.Report.Bound.Length)
	if trial.StatusOf(o, property) == trial.Undecided && max(key.settle, e.failed.Plan.Settle) < enough {
		key.settle = enough
		if e.holds(property, key) {
			return true
		}
	}
	// A wrong answer in the trial is another violation than the illegal life cycle of the failed run.
	if property == "linearizable" && e.failed.Report.Verdict(property).Problem == verdict.Oscillates {
		return !o.Report.IllegalLifeCycle
	}
	onlyLacksQuorum := o.Report.Verdict(property).NoQuorum && e.failed.Report.Verdict(property).Rung != verdict.Deadline
	return trial.StatusOf(o, property) == trial.Holds || onlyLacksQuorum
}

// trial returns the outcome of the failed scenario when it is run with the changes that key describes, or nil if it
// cannot be run like that.
func (e *experiment) trial(key trialKey) *play.Outcome { return e.trialUntil("", key) }

// acted returns the fixes that have acted in a trial.
func (e *experiment) acted(key trialKey) model.Switches {
	return cmp.Or(e.trial(key), &play.Outcome{}).Acted
}

// trialUntil is trial for a caller that looks at only one property. The run may stop once that is violated.
func (e *experiment) trialUntil(property string, key trialKey) *play.Outcome {
	algorithm, err := e.failed.Algorithm.WithSwitches(e.failed.Algorithm.Switches().Minus(key.bugsOff).Union(key.fixes))
	if err != nil {
		return nil
	}
	if _, ok := e.plans[key.lifted]; !ok {
		e.plans[key.lifted] = key.lifted.lift(e.failed.Plan)
	}
	o, _ := e.budget.Run(e.plans[key.lifted], play.Options{
		Algorithm: algorithm, Seed: new(e.failed.Seed + key.neighbour), Supposed: play.Supposed{Fixed: key.clientFixes},
		NoDigest: true, Lean: true, Hush: true, StopAt: property, Settle: key.settle,
	})
	return o
}

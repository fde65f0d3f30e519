package judge

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/trial"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// A Rule is a row of the table.
type Rule struct {
	Name   string
	Counts bool // false for an excuse
	Uses   Use
	Why    string

	applies func(d *Decision, v attribution.Violation) bool
}

// The names of the rules that callers treat in a way of their own.
const (
	Gap         = "gap"
	Shared      = "shared"
	Edit        = "edit"
	Unconfirmed = "unconfirmed-edit"
	SwitchedOn  = "switched-on"
	Sample      = "sample"

	staleAnswer = "stale-answer"
	saved       = "saved-test"
	unresolved  = "unresolved"
	noExcuse    = "no-excuse"
)

// Rules returns the table. It has two parts, because attribution takes many runs.
func Rules() []Rule { return slices.Concat(beforeAttribution(), afterAttribution()) }

func beforeAttribution() []Rule {
	return []Rule{
		{staleAnswer, false, Run, "only a single answer is wrong", (*Decision).isAdvisory},
		{Gap, false, Run, "it depends on a gap of the model", (*Decision).dependsOnGap},
		{Shared, false, Search, "the algorithm of --holds does not pass either", (*Decision).isShared},
		{"provoked", false, Drills, "this seed passes with the fixes of the bugs that the drill provokes",
			(*Decision).isProvoked},
		{noExcuse, true, Run | Drills | Compare, "no other rule applies", always},
	}
}

func afterAttribution() []Rule {
	return []Rule{
		{Edit, true, Shrink, "the earlier model passes the scenario", (*Decision).needsEdit},
		{Edit, true, Search, "the earlier model passes the scenario", (*Decision).isBrokenByEdit},
		{Unconfirmed, false, Search, "only the edited model has it, but fresh seeds do not confirm that difference",
			(*Decision).needsEdit},
		{"documented", false, Search | Shrink | Replay, "the fix of a documented bug removes it", isDocumented},
		{saved, true, Replay, "the test was saved for this failure, and no documented bug explains it",
			(*Decision).isSavedFailure},
		{"unnamed", false, Search | Shrink | Replay, "the scenario passes without all known causes", isUnnamed},
		{unresolved, false, Search | Replay, "the run without all known causes has no verdict", isUnresolved},
		{"same-run", false, Search, "the run is the same with the release's own registry", (*Decision).isLikeRelease},
		{Gap, false, Search, "it depends on a gap of the model", (*Decision).dependsOnGap},
		{SwitchedOn, false, Shrink, "it is a catalogued bug of this version, or one added with --bug", isSwitchedOn},
		{"old-release", false, Shrink | Replay, "the release can no longer change", isOfOldRelease},
		{noExcuse, true, Search | Shrink | Replay, "no other rule applies", always},
	}
}

// A step is something that Decide does after it has ruled on the first run.
type step struct {
	uses       Use
	runsOthers bool // it runs other scenarios than that of the case
	take       func(*Decision)
}

// steps returns them in order.
func steps() []step {
	return []step{
		{Search, true, (*Decision).separateHarms},
		{every &^ Drills, true, (*Decision).lengthen},
		{every &^ Drills, true, (*Decision).testExcuses},
		{Run, false, (*Decision).dropRepeats},
		{every, false, (*Decision).addUnknown},
		{Run, false, (*Decision).addDoubts},
	}
}

// openRules say which open questions need no answer. The first that applies decides. A comparison accepts no reason for
// an unknown verdict, since its other side may have one.
var openRules = []struct {
	name    string
	uses    Use
	applies func(*Decision, Open) bool
}{
	{staleAnswer, every &^ Compare, func(_ *Decision, o Open) bool { return o.Verdict != nil && o.Verdict.Advisory }},
	// A doubt says why such a violation is undecided.
	{Gap, Run, func(_ *Decision, o Open) bool { return o.Verdict != nil && o.Verdict.Status == verdict.Violated }},
	// Requests that multiply or never end exhaust any limit. But a user's registry and checks still owe their verdicts.
	{"storm", every, func(d *Decision, o Open) bool {
		isStorm := d.Outcome.Breaks("no-storm") || d.Outcome.Breaks("no-spin")
		return o.Limit != nil && isStorm && d.control == nil && len(d.Checks) == 0
	}},
	{"same-run", Search, func(d *Decision, o Open) bool {
		isBuiltIn := o.Limit != nil && len(d.Checks) == 0 || o.Verdict != nil && !o.IsCheck
		return isBuiltIn && d.control != nil && d.control.hasSameRun()
	}},
	// Without a quorum no algorithm could have converged. That is no reason if the user has written the scenario.
	{"no-quorum", every &^ (Run | Compare), func(_ *Decision, o Open) bool {
		return o.Verdict != nil && o.Verdict.NoQuorum
	}},
	// A search only counts such runs, unless it has no others. But a user's registry owes each repair that it can make.
	{Sample, Search, func(d *Decision, o Open) bool {
		return o.IsExperiment || o.Verdict != nil && !o.IsCheck && (d.control == nil || d.isNotOwed(o.Verdict))
	}},
}

// These two count the failures that are no violations of built-in properties. Nothing excuses those.
var (
	ownCheck  = Rule{Name: "check", Counts: true, Why: "it is a check of the user"}
	ownExcess = Rule{Name: "excess", Counts: true, Why: "the release's own registry does far less"}
)

// RuleOf returns the rule for a violation that a search has found and attributed. It makes no runs.
func RuleOf(use Use, v attribution.Violation) *Rule {
	return (&Decision{Evidence: new(Evidence), policy: Policy{Use: use}}).firstRule(afterAttribution(), v)
}

// ExcusesAnyCause reports whether a violation has one of the excuses that do not depend on its cause.
func (p Policy) ExcusesAnyCause(e *Evidence, b verdict.Bucket) bool {
	rules := slices.DeleteFunc(Rules(), func(r Rule) bool { return r.Name != Gap && r.Name != staleAnswer })
	return (&Decision{Evidence: e, policy: p}).firstRule(rules, attribution.Violation{Bucket: b}) != nil
}

func always(*Decision, attribution.Violation) bool { return true }

func isDocumented(_ *Decision, v attribution.Violation) bool { return v.IsDocumented() }

func isUnnamed(_ *Decision, v attribution.Violation) bool { return v.IsUnnamed }

func isUnresolved(_ *Decision, v attribution.Violation) bool {
	return v.Symptom == attribution.Unresolved
}

func (d *Decision) isSavedFailure(v attribution.Violation) bool {
	return slices.Contains(d.c.Saved, v.Property) && (v.IsUnnamed || isUnresolved(d, v))
}

func isSwitchedOn(_ *Decision, v attribution.Violation) bool { return v.Bug != "" }

func isOfOldRelease(_ *Decision, v attribution.Violation) bool {
	a, err := plan.Algorithm(v.Algorithm)
	return v.Property != verdict.Fault && (err != nil || !attribution.Covers(a))
}

func (d *Decision) isAdvisory(v attribution.Violation) bool {
	return d.Outcome.Report.Verdict(v.Property).Advisory && !d.policy.expects(v.Property)
}

func (d *Decision) dependsOnGap(v attribution.Violation) bool {
	if d.Outcome == nil || v.Property == verdict.Fault { // The first is so in RuleOf.
		return false
	}
	return doubt.Status(new(d.Outcome.Report.Verdict(v.Property)), d.Gaps()) == verdict.Unknown
}

// isNotOwed reports whether a verdict is unknown for a reason other than the user's registry: no repair was possible,
// or the release's own registry has no verdict either in a scenario that Gyre has chosen, and so can lengthen.
func (d *Decision) isNotOwed(v *verdict.Verdict) bool {
	if v.Status != verdict.Unknown {
		return false
	}
	// A registry has to repeat its requests while no repair is possible, so it cannot fall silent either.
	prevents := func(other verdict.Verdict) bool { return other.NotOwed }
	return v.NotOwed || v.Property == "no-storm" && slices.ContainsFunc(d.Outcome.Report.Verdicts, prevents) ||
		d.policy.IsGenerated && d.control.run(0).Outcome.Report.Verdict(v.Property).Status == verdict.Unknown
}

func (d *Decision) isLikeRelease(v attribution.Violation) bool {
	return d.control != nil && d.control.hasSameRun() && v.Property != verdict.Fault
}

func (d *Decision) isShared(v attribution.Violation) bool {
	if d.c.Holds.Name == "" || v.Property == verdict.Fault {
		return false
	}
	var err error
	if d.held == nil {
		d.held, err = d.trials.Run(d.Outcome.Plan, play.Options{Algorithm: d.c.Holds, NoDigest: true, Lean: true, Hush: true})
	}
	status := trial.StatusOf(d.held, v.Property)
	return d.succeeded(err) && (status == trial.Violated || status == trial.Undecided)
}

// isProvoked reports whether a drill passes with the fixes of the bugs that can cause its failure. If that uncovers
// another failure, it adds the fixes for that one.
func (d *Decision) isProvoked(v attribution.Violation) bool {
	for a, failure := d.Outcome.Algorithm, v.Property; ; {
		fixed, err := a.Variant(d.c.drill.Provokes(failure))
		if !d.succeeded(err) || fixed.Name == a.Name {
			return false
		}
		again, err := d.c.drill.Run(fixed, d.c.Run)
		if !d.succeeded(err) {
			return false
		}
		d.remaining = again.Failure
		if again.Failure == nil || again.Breaks(v.Property) {
			return again.Failure == nil
		}
		a, failure = fixed, again.Failure.Name
	}
}

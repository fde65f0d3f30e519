package judge

import (
	"context"
	"errors"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/study/doubt"
	"gyre/internal/ziti/trial"
	"gyre/model"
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
		{Edit, true, Shrink, "the unedited model passes the scenario", (*Decision).needsEdit},
		{Edit, true, Search, "the unedited model passes the scenario", (*Decision).isBrokenByEdit},
		{Unconfirmed, false, Search, "only the edited model has it, but fresh seeds do not confirm that difference",
			(*Decision).needsEdit},
		{"documented", false, Search | Shrink | Replay, "the fix of a documented bug removes it", isDocumented},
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
	// A search only counts such runs, unless it has no others.
	{Sample, Search, func(d *Decision, o Open) bool {
		return o.IsExperiment || o.Verdict != nil && !o.IsCheck && d.control == nil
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

func always(*Decision, attribution.Violation) bool { return true }

func isDocumented(_ *Decision, v attribution.Violation) bool { return v.IsDocumented() }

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

// isProvoked reports whether a drill passes with the fixes of the bugs that it provokes. In a saved run up to
// revision 5, the fix of S11 leaves a lost delete to the periodic scan, which can exceed a limit that the release
// keeps. So the others are tried without it too.
func (d *Decision) isProvoked(v attribution.Violation) bool {
	const slowsDeletes = model.Suspect(11)
	var none model.Switches
	return d.passesWithFixes(v, none) || d.Outcome.Plan.IsUpToRevision5() &&
		d.c.drill.Provokes(v.Property).Has(slowsDeletes) && d.passesWithFixes(v, none.With(slowsDeletes))
}

// passesWithFixes reruns a drill with the fixes of the bugs that can cause its failure. If that uncovers another
// failure, it adds the fixes for that one.
func (d *Decision) passesWithFixes(v attribution.Violation, except model.Switches) bool {
	for a, failure := d.Outcome.Algorithm, v.Property; ; {
		fixed, err := a.WithSwitches(a.Switches().Union(d.c.drill.Provokes(failure).Minus(except)))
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

// A Base returns the side that runs an algorithm without the edits of a checkout.
type Base func(model.Algorithm) compare.Side

// needsEdit reports whether the unedited model lacks a violation that would otherwise be known. The fix of a documented
// bug may remove a new mistake too, and an old release violates much already.
func (d *Decision) needsEdit(v attribution.Violation) bool {
	if d.c.Base == nil || !v.IsDocumented() && !isOfOldRelease(d, v) {
		return v.Symptom == attribution.OnlyWithEdits // An earlier ruling has found that.
	}
	if _, ok := d.onBase[v.Property]; !ok {
		has, err := d.c.Base.Has(d.ctx, d.Outcome, v.Property)
		d.onBase[v.Property] = !d.succeeded(err) || has
	}
	return !d.onBase[v.Property]
}

// isBrokenByEdit is needsEdit for a search. That meets hundreds of known violations, and after a harmless edit some are
// races that the unedited model has only with other seeds. So fresh seeds have to confirm the difference.
func (d *Decision) isBrokenByEdit(v attribution.Violation) bool {
	if needs := d.needsEdit(v); !needs || d.c.Base == nil {
		return needs
	}
	if a := d.Outcome.Algorithm; !d.isConfirmed {
		isBroken, err := compare.IsClearlyBroken(d.ctx, d.c.Base(a), InProcess(a, d.c.Run), CaseOf(d.Outcome), v.Property)
		d.isConfirmed = d.succeeded(err) && isBroken
	}
	return d.isConfirmed
}

// Has reports whether the base violates a property in the scenario of a run, with its seed or a near one.
func (b Base) Has(ctx context.Context, o *play.Outcome, property string) (has bool, err error) {
	var runs []compare.Observation
	cases := CaseOf(o).Seeds(trial.Careful.Seeds)
	answer := trial.Differs(nil, func(n int) trial.Status {
		if n == len(runs) && err == nil { // The base is another program, so its runs are asked for in batches.
			var more []compare.Observation
			more, err = b(o.Algorithm)(ctx, cases[n:min(3*n+1, len(cases))])
			runs = append(runs, more...)
		}
		if err == nil && runs[n].Skipped != "" {
			err = errors.New(runs[n].Skipped)
		}
		if err != nil {
			return trial.Undecided
		}
		return runs[n].Status(property)
	}, trial.Careful)
	return answer == trial.No, err
}

// CaseOf returns the case that repeats a run.
func CaseOf(o *play.Outcome) compare.Case {
	c := compare.NewCase(o.Plan.Name, compare.Fixed, o.Plan)
	c.Seed, c.Events = o.Seed, min(max(c.Events, 4*o.Events), plan.EventsMax)
	return c
}

package judge

import (
	"cmp"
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

	applies func(h *hearing, v attribution.Violation) bool
}

// The names of the rules that callers treat in a way of their own.
const (
	Gap         = "gap"
	Shared      = "shared"
	Edit        = "edit"
	Unconfirmed = "unconfirmed-edit"
	SwitchedOn  = "switched-on"
)

// Rules returns the table. It has two parts, because attribution takes many runs.
func Rules() []Rule { return slices.Concat(beforeAttribution(), afterAttribution()) }

func beforeAttribution() []Rule {
	return []Rule{
		{"stale-answer", false, Run, "only a single answer is wrong", (*hearing).isAdvisory},
		{Gap, false, Run, "it depends on a gap of the model", (*hearing).dependsOnGap},
		{Shared, false, Search, "the algorithm of --holds does not pass either", (*hearing).isShared},
		{"provoked", false, Drills, "this seed passes with the fixes of the bugs that the drill provokes",
			(*hearing).isProvoked},
		{"no-excuse", true, Run | Drills, "no other rule applies", always},
	}
}

func afterAttribution() []Rule {
	return []Rule{
		{Edit, true, Search | Shrink, "the unedited model passes the scenario", (*hearing).isCausedByEdit},
		{Unconfirmed, false, Search, "only the edited model has it, but fresh seeds do not confirm that difference",
			(*hearing).needsEdit},
		{"documented", false, Search | Shrink | Replay, "the fix of a documented bug removes it", isDocumented},
		{"same-run", false, Search, "the run is the same with the release's own registry", (*hearing).isLikeRelease},
		{Gap, false, Search, "it depends on a gap of the model", (*hearing).dependsOnGap},
		{SwitchedOn, false, Shrink, "it is a catalogued bug of this version, or one added with --bug", isSwitchedOn},
		{"old-release", false, Shrink | Replay, "the release can no longer change", isOfOldRelease},
		{"no-excuse", true, Search | Shrink | Replay, "no other rule applies", always},
	}
}

// These two count the failures that are no violations of built-in properties. Nothing excuses those.
var (
	ownCheck  = Rule{Name: "check", Counts: true, Why: "it is a check of the user"}
	ownExcess = Rule{Name: "excess", Counts: true, Why: "the release's own registry does far less"}
)

// RuleOf returns the rule for a violation that a search has found and attributed. It makes no runs.
func RuleOf(use Use, v attribution.Violation) *Rule {
	return (&hearing{Judge: Judge{Use: use}}).firstRule(afterAttribution(), v)
}

// A hearing is the state of Judge.Rule.
type hearing struct {
	Judge
	Judgement
	ctx context.Context

	control     *control        // nil unless a search tests a registry
	held        *play.Outcome   // the run with Judge.Holds
	onBase      map[string]bool // whether Judge.Base violates a property too
	isConfirmed bool            // fresh seeds have shown that the edit breaks the scenario
}

func always(*hearing, attribution.Violation) bool { return true }

func isDocumented(_ *hearing, v attribution.Violation) bool { return v.IsDocumented() }

func isSwitchedOn(_ *hearing, v attribution.Violation) bool { return v.Bug != "" }

func isOfOldRelease(_ *hearing, v attribution.Violation) bool {
	a, err := plan.Algorithm(v.Algorithm)
	return v.Property != verdict.Fault && (err != nil || !attribution.Covers(a))
}

func (h *hearing) isAdvisory(v attribution.Violation) bool {
	return h.Outcome.Report.Verdict(v.Property).Advisory
}

func (h *hearing) dependsOnGap(v attribution.Violation) bool {
	if h.Outcome == nil || v.Property == verdict.Fault { // The first is so in RuleOf.
		return false
	}
	violated := new(h.Outcome.Report.Verdict(v.Property))
	if h.IsDoubted != nil {
		return h.IsDoubted(violated)
	}
	return doubt.Status(violated, h.Doubts()) == verdict.Unknown
}

func (h *hearing) isLikeRelease(v attribution.Violation) bool {
	return h.control != nil && h.control.isLikeRelease && v.Property != verdict.Fault
}

// succeeded records an error, and reports whether there is none.
func (h *hearing) succeeded(err error) bool {
	h.Err = cmp.Or(h.Err, err)
	return err == nil
}

func (h *hearing) isShared(v attribution.Violation) bool {
	if h.Holds.Name == "" || v.Property == verdict.Fault {
		return false
	}
	var err error
	if h.held == nil {
		h.held, err = h.Trial(h.Outcome.Plan, play.Options{Algorithm: h.Holds, NoDigest: true, Lean: true, Hush: true})
	}
	status := trial.StatusOf(h.held, v.Property)
	return h.succeeded(err) && (status == trial.Violated || status == trial.Undecided)
}

// isProvoked reports whether a drill passes with the fixes of the bugs that it provokes. The fix of S11 leaves a lost
// delete to the periodic scan, which can exceed a limit that the release keeps. So the others are tried without it too.
func (h *hearing) isProvoked(v attribution.Violation) bool {
	const slowsDeletes = model.Suspect(11)
	var none model.Switches
	return h.passesWithFixes(v, none) ||
		h.drill.Provokes(v.Property).Has(slowsDeletes) && h.passesWithFixes(v, none.With(slowsDeletes))
}

// passesWithFixes reruns a drill with the fixes of the bugs that can cause its failure. If that uncovers another
// failure, it adds the fixes for that one.
func (h *hearing) passesWithFixes(v attribution.Violation, except model.Switches) bool {
	for a, failure := h.Outcome.Algorithm, v.Property; ; {
		fixed, err := a.WithSwitches(a.Switches().Union(h.drill.Provokes(failure).Minus(except)))
		if !h.succeeded(err) || fixed.Name == a.Name {
			return false
		}
		again, err := h.drill.Run(fixed, h.Trial)
		if !h.succeeded(err) {
			return false
		}
		h.remaining = again.Failure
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
func (h *hearing) needsEdit(v attribution.Violation) bool {
	if h.Base == nil || !v.IsDocumented() && !isOfOldRelease(h, v) {
		return false
	}
	if _, ok := h.onBase[v.Property]; !ok {
		has, err := h.Base.Has(h.ctx, h.Outcome, v.Property)
		h.onBase[v.Property] = !h.succeeded(err) || has
	}
	return !h.onBase[v.Property]
}

// isCausedByEdit is needsEdit, except in a search. That meets hundreds of known violations, and after a harmless edit
// some are races that the unedited model has only with other seeds. So fresh seeds have to confirm the difference.
func (h *hearing) isCausedByEdit(v attribution.Violation) bool {
	if !h.needsEdit(v) {
		return v.Symptom == attribution.OnlyWithEdits // An earlier ruling has found that.
	}
	if a := h.Outcome.Algorithm; h.Use == Search && !h.isConfirmed {
		isBroken, err := compare.IsClearlyBroken(h.ctx, h.Base(a), InProcess(a, h.Trial), CaseOf(h.Outcome), v.Property)
		h.isConfirmed = h.succeeded(err) && isBroken
	}
	return h.Use != Search || h.isConfirmed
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

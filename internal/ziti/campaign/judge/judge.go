// Package judge gives the verdict on a scenario in the model of OpenZiti, for the commands and for package gyretest.
// Code that only prints a run, or compares it with a real cluster or with other orders of its messages, runs it itself.
// [Evaluate] turns a [Case] into [Evidence], and does not know who asks. [Policy.Decide] applies the rules to that, and
// says which violations count, which are known, and what is undecided. [Groups] and [Lead] make one finding of several
// violations, and [WhyNotFixed] and [Variant] decide whether a saved failure is fixed. Package samecause shrinks a
// failure without changing its ruling. A caller keeps its flags, printing, files, journal, baseline and strategies, the
// mapping of results to its messages and exit codes, and the check that the user's code is deterministic.
//
// A violation counts unless a rule excuses it. The rules are one ordered table, and the first that applies decides.
// That the scenario passes with another seed is never an excuse. Package campaign then applies the excuses that every
// subject has: recordings, acceptances and the base of a change. docs/openziti/verdicts.md explains both to users.
//
// # Why the rules differ between commands
//
//   - A search does not use stale-answer, because it has to notice a new kind of stale answer. It applies gap after
//     documented, because it looks for a documented bug first. Shrinking, replays and drills do not use gap, since they
//     test the model and not a real version.
//   - Only a search has the flag --holds for shared, and two registries for same-run. Only a drill knows the bugs that
//     it provokes.
//   - A replay does not use edit, because a saved test must not depend on git. So the failure for which a test was
//     saved needs a name (saved-test).
//   - Only a search needs unconfirmed-edit: it has so many known violations that a harmless edit moves some to other
//     seeds.
//   - The command gyre run does not use documented, because it says whether OpenZiti fails. Nor does a drill, whose
//     failure a broad fix could hide.
//   - Only shrinking uses switched-on. Elsewhere, --bug serves to learn whether that bug causes a failure.
//   - A search of an old release does not use old-release, because it looks for bugs that no recording has.
//
// # Before and after the rules
//
//   - Package excuse tests each great harm that the checks have excused, except in a drill and with --order. All reruns
//     about a case share one budget. If that cuts an experiment short, a search counts the run as unresolved_excuses in
//     JSON, and any other scenario has no verdict.
//   - If a scenario that Gyre has chosen ends too early for a verdict, it runs again with twice the time to settle, and
//     at least 45 minutes. So does any scenario that violates nothing in gyre compare. A user's scenario is unknown.
//   - A violation in such a longer run, or in one without the excusing steps, does not count in the baseline's rates.
//   - A search only counts a run that stays unknown, unless all its runs are unknown, or it tests a user's registry or
//     check. A violation of no-storm or no-spin explains a limit of the simulator, again except for those.
package judge

import (
	"context"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/drill"
	"gyre/internal/ziti/trial"
	"gyre/model"
)

// A Use is a set of commands. It selects the rules that apply.
type Use uint8

// The uses.
const (
	Run     Use = 1 << iota // gyre run, matrix and sweep, and gyretest with a given scenario
	Search                  // gyre fuzz, TestSeeds, and gyretest with generated scenarios
	Shrink                  // gyre shrink, which saves a violation that counts as a regression test
	Replay                  // a regression test, in gyre replay, TestCorpus and campaigns
	Drills                  // a drill, in every command
	Compare                 // one side of gyre compare, and a version that advice tries

	every = Run | Search | Shrink | Replay | Drills | Compare
)

// A Ruling is a violation with the rule that has decided it. The violation has no cause if that rule needs none.
type Ruling struct {
	attribution.Violation
	Rule *Rule
	Text string // what has happened, for an excess or a user's check; otherwise the verdict says that
}

// IsUndecided reports whether the violation may be one of the model alone, or its comparison had no result.
func (r Ruling) IsUndecided() bool { return r.Rule.Name == Gap || r.Rule.Name == unresolved }

// IsReported reports whether a search passes the violation on as a finding: a new one if it counts, and otherwise one
// that is known by its bug or by a recording. Any other excuse drops it.
func (r Ruling) IsReported() bool {
	return r.Rule.Counts || r.IsKnown() || r.Rule.Name == Unconfirmed
}

// String names the rule, for -v.
func (r Ruling) String() string { return r.Property + ": " + r.reason() }

func (r Ruling) reason() string {
	verb, why := "excused", r.Rule.Why
	if r.Rule.Counts {
		verb = "counted"
	}
	if r.Bug != "" {
		why += ": " + r.Bug
	}
	return verb + " by the rule " + r.Rule.Name + " (" + why + ")"
}

// Counting returns the rulings on the violations that no rule excuses.
func (d *Decision) Counting() (all []Ruling) {
	for _, r := range d.Rulings {
		if r.Rule.Counts {
			all = append(all, r)
		}
	}
	return all
}

// Known returns the rulings on the violations that are excused as known, with or without a name.
func (d *Decision) Known() (all []Ruling) {
	for _, r := range d.Rulings {
		if !r.Rule.Counts && r.IsKnown() {
			all = append(all, r)
		}
	}
	return all
}

// Counted returns the ruling that counts a failure with the property and the excess of a bucket, or nil.
func (d *Decision) Counted(b verdict.Bucket) *Ruling {
	for i, r := range d.Rulings {
		if r.Rule.Counts && r.Property == b.Property && ExcessOf(r.Bucket) == ExcessOf(b) {
			return &d.Rulings[i]
		}
	}
	return nil
}

// Lines names the rules, for -v. Violations that are decided alike share a line.
func (d *Decision) Lines() (lines []string) {
	for _, r := range d.Rulings {
		end := ": " + r.reason()
		if i := slices.IndexFunc(lines, func(line string) bool { return strings.HasSuffix(line, end) }); i >= 0 {
			lines[i] = strings.TrimSuffix(lines[i], end) + ", " + r.Property + end
		} else {
			lines = append(lines, r.String())
		}
	}
	return lines
}

// Drill runs a drill with an algorithm. It returns the failure that counts, or nil, and the ruling on the first failure
// of the run, if that has one.
func Drill(d *drill.Drill, a model.Algorithm, run trial.RunFunc) (*drill.Failure, []Ruling, error) {
	own, err := d.Run(a, run)
	if err != nil {
		return nil, nil, err
	}
	var rulings []Ruling
	if first := own.Failure; first != nil {
		e := About(context.Background(), Case{Run: run, drill: d, drillFailure: first.Name}, own.Outcome)
		decision := Policy{Use: Drills}.Decide(e)
		rulings = decision.Rulings
		if decision.Fails() || e.Err != nil {
			return e.decidingFailure(first), rulings, e.Err
		}
	}
	failure, err := d.CheckLastRecovery(own, run)
	return failure, rulings, err
}

// decidingFailure describes why a drill has failed. Its first failure may be that of a bug that it provokes on purpose.
// The result keeps the name of that one, since acceptances and baselines have it.
func (e *Evidence) decidingFailure(first *drill.Failure) *drill.Failure {
	if e.remaining == nil || *e.remaining == *first {
		return first
	}
	return &drill.Failure{Name: first.Name, Subject: e.remaining.Subject,
		Text: "even with the fixes of the known bugs that it provokes, " + e.remaining.Text}
}

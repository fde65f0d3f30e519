// Package judge gives the verdict on a scenario in the model of OpenZiti, for every command and for package gyretest.
// [Judge.Evaluate] runs the scenario, and says which violations count, which are known, and what is undecided.
// [Judge.Adopt] does so for a run that the caller has made. A [Shrinker] shrinks a failure without changing its cause,
// [Groups] and [Lead] make one finding of several violations, and [WhyNotFixed] and [Variant] decide whether a saved
// failure is fixed. A caller keeps its flags, printing, files, journal, baseline and strategies, the mapping of results
// to its messages and exit codes, and the check that the user's code is deterministic.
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
//   - A replay does not use edit, because a saved test must not depend on git. Only a search needs unconfirmed-edit: it
//     has so many known violations that a harmless edit moves some to other seeds.
//   - The command gyre run does not use documented, because it says whether OpenZiti fails. Nor does a drill, whose
//     failure a broad fix could hide.
//   - Only shrinking uses switched-on. Elsewhere, --bug serves to learn whether that bug causes a failure.
//   - A search of an old release does not use old-release, because it looks for bugs that no recording has.
//
// # Before and after the rules
//
//   - If a run passes with much harm, package excuse tests its steps, except in a drill and with --order. For a
//     generated scenario those experiments may take 60,000 events, and do not begin if its own run has over half as
//     many. The pass then stays, and is counted as unresolved_excuses in JSON.
//   - If a scenario that Gyre has chosen ends too early for a verdict, it runs again with twice the time to settle, and
//     at least 45 minutes. So does any scenario that violates nothing in gyre compare. A user's scenario is unknown.
//   - A violation in such a longer run, or in one without the excusing steps, does not count in the baseline's rates.
//   - A search only counts a run that stays unknown, unless all its runs are unknown, or it tests a user's registry or
//     check. A violation of no-storm or no-spin explains a limit of the simulator, again except for those.
//   - A shrunk scenario has the same violation, from the same known bugs or from none. With a user's registry, it still
//     counts. A user's check still names the same services and nodes, and still passes with a correct algorithm, or
//     without the steps, if it did.
package judge

import (
	"context"
	"slices"
	"strings"
	"sync"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/drill"
	"gyre/internal/ziti/study/doubt"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/model/router"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// A Use is a set of commands. It selects the rules that apply.
type Use uint8

// The uses.
const (
	Run     Use = 1 << iota // gyre run, and gyretest with a given scenario
	Search                  // gyre fuzz, TestSeeds, and gyretest with generated scenarios
	Shrink                  // gyre shrink, which saves a violation that counts as a regression test
	Replay                  // a regression test, in gyre replay, TestCorpus and campaigns
	Drills                  // a drill, in every command
	Compare                 // one side of gyre compare, which needs no rulings
)

// A Judge applies the rules to runs. It is safe for concurrent use if its functions are.
type Judge struct {
	Use   Use
	Trial trial.RunFunc // makes the runs

	// Each of these may be zero, and its rules then never apply.
	Holds model.Algorithm // of gyre fuzz --holds
	Base  Base            // the model without the edits of the checkout

	// IsDoubted, if it is set, reports in place of package doubt whether a violation depends on a gap of the model.
	IsDoubted func(*verdict.Verdict) bool

	// These are for Evaluate, and may be zero.
	Tolerates func(property string) bool // reports whether the user allows violations of a property or a check
	Only      verdict.Bucket             // no other failure gets a ruling, which saves the reruns for it
	Given     *plan.Plan                 // for the use Run, the scenario whose expectations apply
	// IsGenerated means that Gyre has chosen the scenario, and not the user. A run that ends too early for a verdict
	// then gets more time, and the experiments about an excuse get a budget.
	IsGenerated bool

	drill *drill.Drill

	isUnruled     bool // see Adopt
	testsRegistry bool
	ruledEarlier  []string // the properties that an earlier run of the evaluation has violated
}

// A Ruling is a violation with the rule that has decided it. The violation has no cause if that rule needs none.
type Ruling struct {
	attribution.Violation
	Rule *Rule
	Text string // what has happened, for an excess or a user's check; otherwise the verdict says that
}

// IsUndecided reports whether the violation may be one of the model alone.
func (r Ruling) IsUndecided() bool { return r.Rule.Name == Gap }

// IsReported reports whether a search passes the violation on as a finding: a new one if it counts, and otherwise one
// that is known by its bug or by a recording. Any other excuse drops it.
func (r Ruling) IsReported() bool {
	return r.Rule.Counts || r.IsDocumented() || r.Rule.Name == Unconfirmed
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

// A Judgement has the rulings on the violations of one run.
type Judgement struct {
	Outcome *play.Outcome // with an explanation of each violation that no documented bug causes
	Rulings []Ruling
	// Err says why an experiment could not be made. The rule that needed it has been passed over.
	Err error
	// Doubts returns why the result may not be that of OpenZiti. Its first call may take several runs.
	Doubts func() []doubt.Doubt

	outage func() []string // see Claim.Outage
	// remaining is the failure that a drill still has with the fixes of the bugs that it provokes.
	remaining *drill.Failure
}

// Violations returns the violations of all rulings, whether or not they count.
func (j *Judgement) Violations() (all []attribution.Violation) {
	for _, r := range j.Rulings {
		all = append(all, r.Violation)
	}
	return all
}

// Counting returns the violations that no rule excuses.
func (j *Judgement) Counting() (all []attribution.Violation) {
	for _, r := range j.Rulings {
		if r.Rule.Counts {
			all = append(all, r.Violation)
		}
	}
	return all
}

// Known returns the violations that a documented bug excuses.
func (j *Judgement) Known() (all []attribution.Violation) {
	for _, r := range j.Rulings {
		if !r.Rule.Counts && r.IsDocumented() {
			all = append(all, r.Violation)
		}
	}
	return all
}

// Counted returns the ruling that counts a failure with the property and the excess of a bucket, or nil.
func (j *Judgement) Counted(b verdict.Bucket) *Ruling {
	for i, r := range j.Rulings {
		if r.Rule.Counts && r.Property == b.Property && ExcessOf(r.Bucket) == ExcessOf(b) {
			return &j.Rulings[i]
		}
	}
	return nil
}

// Lines names the rules, for -v. Violations that are decided alike share a line.
func (j *Judgement) Lines() (lines []string) {
	for _, r := range j.Rulings {
		end := ": " + r.reason()
		if i := slices.IndexFunc(lines, func(line string) bool { return strings.HasSuffix(line, end) }); i >= 0 {
			lines[i] = strings.TrimSuffix(lines[i], end) + ", " + r.Property + end
		} else {
			lines = append(lines, r.String())
		}
	}
	return lines
}

// Rule decides the violations of the given properties in a run.
func (j Judge) Rule(ctx context.Context, o *play.Outcome, properties ...string) *Judgement {
	h := j.newHearing(ctx, o, nil)
	h.rule(properties)
	return &h.Judgement
}

// Causes returns the violations of the given properties as a replay rules on them: one for each bug behind a property,
// and one without a bug for a property that no bug accounts for.
func Causes(o *play.Outcome, run trial.RunFunc, properties ...string) []attribution.Violation {
	return Judge{Use: Replay, Trial: run}.Rule(context.Background(), o, properties...).Violations()
}

// IsKnown reports whether documented bugs, and no others, are behind the violation of a property in a run.
func IsKnown(o *play.Outcome, run trial.RunFunc, property string) bool {
	j := Judge{Use: Replay, Trial: run}.Rule(context.Background(), o, property)
	return len(j.Known()) == len(j.Rulings)
}

// newHearing prepares the rulings on a run. registry is the user's, or nil.
func (j Judge) newHearing(ctx context.Context, o *play.Outcome, registry router.Maker) *hearing {
	j.Trial = withRegistry(j.Trial, registry)
	claim := Claim{Version: o.Algorithm.Version, IsOneOfMany: true}
	doubts := sync.OnceValue(func() []doubt.Doubt {
		o := *o
		if j.Trial != nil && o.Trials == nil {
			o.Trials = trial.NewCache(j.Trial)
		}
		switch {
		case o.Fault != nil:
			return nil
		case j.Use == Run:
			return claim.Doubts(&o)
		case claim.Version == "": // A search of the model claims nothing about a real version.
			return nil
		}
		return doubt.Violations(&o, claim.Version)
	})
	judgement := Judgement{Outcome: o, Doubts: doubts, outage: func() []string { return claim.Outage(o) }}
	return &hearing{Judge: j, Judgement: judgement, ctx: ctx, onBase: map[string]bool{}}
}

func (h *hearing) rule(properties []string) {
	var open []string
	for _, property := range properties {
		v := attribution.Violation{Bucket: verdict.Bucket{Algorithm: h.Outcome.Algorithm.Name, Property: property}}
		if !h.apply(beforeAttribution(), v) {
			open = append(open, property)
		}
	}
	var violations []attribution.Violation
	if h.control != nil {
		violations = h.control.attribute(open, h.Trial)
	} else if open != nil {
		h.Outcome, violations = attribution.Violations(h.Outcome, open, h.Trial)
	}
	for _, v := range violations {
		h.apply(afterAttribution(), v)
	}
}

// firstRule returns the first of the rules that applies to v, or nil.
func (h *hearing) firstRule(rules []Rule, v attribution.Violation) *Rule {
	if i := slices.IndexFunc(rules, func(r Rule) bool { return r.Uses&h.Use != 0 && r.applies(h, v) }); i >= 0 {
		return &rules[i]
	}
	return nil
}

// apply adds the ruling of the first of the rules that applies to v, and reports whether there is one.
func (h *hearing) apply(rules []Rule, v attribution.Violation) bool {
	rule := h.firstRule(rules, v)
	if rule == nil {
		return false
	}
	// A violation that counts must not look like a documented bug, which every campaign takes for known.
	if rule.Name == Edit || rule.Counts && h.Use == Search && h.control == nil && (v.IsDocumented() || v.Rung == "") {
		v.Bucket, v.Bug = h.Outcome.Explain(v.Property).Buckets[0], ""
	}
	if rule.Name == Edit {
		v.Symptom = attribution.OnlyWithEdits
	}
	if !slices.ContainsFunc(h.Rulings, func(r Ruling) bool { return r.Violation == v }) {
		h.Rulings = append(h.Rulings, Ruling{Violation: v, Rule: rule})
	}
	return true
}

// Drill runs a drill with an algorithm. It returns the failure that counts, or nil, and the ruling on the first failure
// of the run, if that has one.
func Drill(d *drill.Drill, a model.Algorithm, run trial.RunFunc) (*drill.Failure, []Ruling, error) {
	own, err := d.Run(a, run)
	if err != nil {
		return nil, nil, err
	}
	j := new(Judgement)
	if own.Failure != nil {
		j = Judge{Use: Drills, Trial: run, drill: d}.Rule(context.Background(), own.Outcome, own.Failure.Name)
	}
	if j.Counting() != nil || j.Err != nil {
		return j.decidingFailure(own.Failure), j.Rulings, j.Err
	}
	failure, err := d.CheckLastRecovery(own, run)
	return failure, j.Rulings, err
}

// decidingFailure describes why a drill has failed. Its first failure may be that of a bug that it provokes on purpose.
// The result keeps the name of that one, since acceptances and baselines have it.
func (j *Judgement) decidingFailure(first *drill.Failure) *drill.Failure {
	if j.remaining == nil || *j.remaining == *first {
		return first
	}
	return &drill.Failure{Name: first.Name, Subject: j.remaining.Subject,
		Text: "even with the fixes of the known bugs that it provokes, " + j.remaining.Text}
}

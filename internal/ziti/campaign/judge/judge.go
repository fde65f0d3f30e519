// Package judge decides whether a violation in the model of OpenZiti counts.
//
// A violation counts unless a rule excuses it. The rules are one ordered table, and the first that applies decides.
// That the scenario passes with another seed is never an excuse. Package campaign then applies the excuses that every
// subject has: recordings, acceptances and the base of a change. docs/openziti/verdicts.md explains both to users.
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
	"gyre/scenarios/play"
)

// A Use is a set of commands. It selects the rules that apply.
type Use uint8

// The uses.
const (
	Run    Use = 1 << iota // gyre run
	Search                 // gyre fuzz and TestSeeds
	Shrink                 // gyre shrink, which saves a violation that counts as a regression test
	Replay                 // a regression test, in gyre replay, TestCorpus and campaigns
	Drills                 // a drill, in every command
)

// A Judge applies the rules to runs. It is safe for concurrent use if its functions are.
type Judge struct {
	Use   Use
	Trial trial.RunFunc // makes the reruns

	// Each of these may be zero, and its rules then never apply.
	IsDoubted func(*verdict.Verdict) bool // reports whether a violation depends on a gap of the model
	Holds     model.Algorithm             // of gyre fuzz --holds
	Base      Base                        // the model without the edits of the checkout

	drill *drill.Drill
}

// A Ruling is a violation with the rule that has decided it. The violation has no cause if that rule needs none.
type Ruling struct {
	attribution.Violation
	Rule *Rule
}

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

	// remaining is the failure that a drill still has with the fixes of the bugs that it provokes.
	remaining *drill.Failure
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
	h := &hearing{Judge: j, Judgement: Judgement{Outcome: o}, ctx: ctx, onBase: map[string]bool{}}
	var open []string
	for _, property := range properties {
		v := attribution.Violation{Bucket: verdict.Bucket{Algorithm: o.Algorithm.Name, Property: property}}
		if !h.apply(beforeAttribution(), v) {
			open = append(open, property)
		}
	}
	if open == nil {
		return &h.Judgement
	}
	var violations []attribution.Violation
	h.Outcome, violations = attribution.Violations(o, open, j.Trial)
	for _, v := range violations {
		h.apply(afterAttribution(), v)
	}
	return &h.Judgement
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
	if rule.Name == Edit || rule.Counts && h.Use == Search && (v.IsDocumented() || v.Rung == "") {
		v.Bucket, v.Bug = h.Outcome.Explain(v.Property).Buckets[0], ""
	}
	if rule.Name == Edit {
		v.Symptom = attribution.OnlyWithEdits
	}
	if !slices.ContainsFunc(h.Rulings, func(r Ruling) bool { return r.Violation == v }) {
		h.Rulings = append(h.Rulings, Ruling{v, rule})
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

package gyretest

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/campaign/intest"
	"gyre/internal/campaign/viatest"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/redact"
	"gyre/internal/ziti/campaign/judge"
	"gyre/scenarios/plan"
)

// This file replays the scenarios that a test has saved.

func (s *subject) Scenario(f *failure) string {
	text := f.Case.Plan.WithoutExpectations()
	if f.Case.effects != nil {
		text += "\n" + judge.EffectsNote(f.Case.effects) + "\n"
	}
	return text
}

func (s *subject) Decode(file *finding.Saved) (*testCase, error) {
	s.files = append(s.files, file)
	p, err := plan.Parse(file.Path, file.Body)
	if err != nil {
		return nil, err
	}
	from, err := parseOrigin(file.Origin)
	if err != nil {
		return nil, err
	}
	if name := redact.NamedVariables(file.Cause.Kind); s.isCheck(name) {
		file.Cause.Kind = name // Releases up to 40176e63 did not mask it.
	}
	saved := &testCase{HostingFinding: HostingFinding{Plan: p}, cause: file.Cause, path: file.Path, from: from}
	saved.cause = s.ownCause(saved)
	file.Cause = saved.cause // The campaign reads it from there. The file itself does not change.
	return saved, nil
}

func (s *subject) Replay(_ context.Context, saved *testCase) result {
	hasCheck := saved.cause.IsZero() || slices.ContainsFunc(append(s.properties(), verdict.Fault), saved.cause.IsKind)
	switch {
	case s.onlyExplains(saved) && !hasCheck:
		return result{Doubt: "the test has no check " + saved.cause.Kind + " any more: remove the file"}
	case s.onlyExplains(saved):
		return s.replaySeed(saved)
	case !hasCheck:
		return result{NotRun: true, Problems: []campaign.Problem{s.lacksCheck(saved)}}
	}
	r := s.replayScenario(saved)
	setOrigin(r.Failures, saved.from)
	return r
}

// replayScenario runs the scenario in a file.
func (s *subject) replayScenario(saved *testCase) result {
	if err := saved.Plan.Plays(s.options.Algorithm); err != nil {
		return result{Doubt: err.Error()}
	}
	out, err := s.confirm(s.review(saved.Plan))
	if err == nil {
		if longer := judge.Extended(saved.Plan, saved.cause, out.Decision); longer != nil {
			out, err = s.confirm(s.review(longer))
		}
	}
	r := s.result(saved.Plan.Name, 0, out, err)
	if r.Doubt == "" {
		r.Doubt, r.Evidence = judge.WhyNotFixed(out.Outcome, out.Checks, s.propertyOf(saved), 0), "its property holds"
	}
	r.Failures = s.groupReplay(saved, r.Failures)
	s.limitAcceptance(saved, &r)
	s.addTolerated(saved, out, &r)
	return r
}

// addTolerated makes the finding of a file known if the run of its replay still violates its property, and the test
// expects or tolerates that.
func (s *subject) addTolerated(saved *testCase, out *review, r *result) {
	property := s.propertyOf(saved)
	if r.Halt || property == "" || !s.tolerates(property) || !out.Violates(property) {
		return
	}
	o := finding.Occurrence{Cause: saved.cause, Subject: s.test.Test, Known: "the test allows it to be violated"}
	c := &testCase{HostingFinding: HostingFinding{Plan: out.Outcome.Plan, Bucket: verdict.Bucket{Property: property}}}
	r.Doubt, r.Failures = "", append(r.Failures, &failure{Occurrence: o, NeedsNoFile: true, Case: c})
}

// groupReplay is group for the failures of a replay, in which the file's own failure stands for the others.
func (s *subject) groupReplay(saved *testCase, failures []*failure) []*failure {
	failures = slices.DeleteFunc(failures, func(f *failure) bool {
		return !judge.Concerns(saved.cause, f.Cause.Kind, s.options.Checks)
	})
	i := slices.IndexFunc(failures, func(f *failure) bool { return saved.cause.Covers(f.Cause) })
	if i < 0 || !s.fails(failures[i]) {
		return s.group([]result{{Failures: failures}}).Failures
	}
	s.groups.Remember(failures[i].Case, failures[i].Case)
	return failures[i : i+1]
}

// lacksCheck returns the problem of a file that is about a check of another test.
func (s *subject) lacksCheck(saved *testCase) campaign.Problem {
	p := campaign.Problem{
		Outcome: cli.Inconclusive, Name: saved.path, Reason: "this test does not have their checks",
		Detail: fmt.Sprintf("%s is about the check %s", saved.path, cmp.Or(saved.cause.Kind, saved.cause.String())),
		Remedy: "Run the test that has the check, add it to Scenario.Checks, or remove the file.",
	}
	if test := viatest.SavedBy(saved.path); test != "" && !redact.IsTest(test, s.test.Test) {
		p.Detail += fmt.Sprintf(": try go test -run %s -gyre.replay %s", cli.Quote(intest.RunPattern(test)),
			cli.Quote(saved.path))
	}
	return p
}

// Around runs the variants of a saved scenario. The seeds of the search are those of a test's own.
func (s *subject) Around(_ context.Context, saved *testCase) campaign.Round[*testCase] {
	if s.onlyExplains(saved) || saved.Plan.Plays(s.options.Algorithm) != nil {
		return campaign.Round[*testCase]{}
	}
	return campaign.Round[*testCase]{Count: judge.Variants, Run: func(n uint64) result {
		out, err := s.review(judge.Variant(saved.Plan, n))
		r := s.result(fmt.Sprintf("%s-variant-%d", saved.Plan.Name, n+1), 0, out, err)
		if s.given != nil { // The test is about the given scenario, and a variant only about the saved finding.
			r.Failures = slices.DeleteFunc(r.Failures, func(f *failure) bool { return !saved.cause.IsKind(f.Cause.Kind) })
		}
		r.Failures = s.groupReplay(saved, r.Failures)
		s.limitAcceptance(saved, &r)
		setOrigin(r.Failures, saved.from)
		return r
	}}
}

// propertyOf returns the property or the check that a file is about, or "" if it names none.
func (s *subject) propertyOf(saved *testCase) string {
	if i := slices.IndexFunc(s.properties(), saved.cause.IsKind); i >= 0 && !saved.cause.IsZero() {
		return s.properties()[i]
	}
	return ""
}

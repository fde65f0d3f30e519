package gyretest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/campaign/intest"
	"gyre/internal/campaign/viatest"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// This file replays the scenarios that a test has saved.

// variantsPerFinding is the number of scenarios around a saved one that must pass before its finding counts as fixed.
const variantsPerFinding = 10

func (s *subject) Scenario(f *failure) string {
	text := f.Case.Plan.ToSaved().WithoutExpectations()
	if f.Case.effects != nil {
		text += "\n" + effectsNote + strings.Join(f.Case.effects, " ") + "\n"
	}
	return text
}

func (s *subject) Decode(file *finding.Saved) (*testCase, error) {
	s.files = append(s.files, file)
	p, err := plan.Parse(file.Path, file.Body)
	if err == nil && p.Revision != 0 {
		p = p.FromSaved()
	}
	return &testCase{HostingFinding: HostingFinding{Plan: p}, cause: file.Cause, path: file.Path}, err
}

func (s *subject) Replay(_ context.Context, saved *testCase) result {
	if !saved.cause.IsZero() && !slices.ContainsFunc(append(s.properties(), verdict.Fault), saved.cause.IsKind) {
		return result{NotRun: true, Problems: []campaign.Problem{s.lacksCheck(saved)}}
	}
	if err := saved.Plan.Plays(s.options.Algorithm); err != nil {
		return result{Doubt: err.Error()}
	}
	out, err := s.confirm(s.review(saved.Plan))
	if err == nil && !saved.isShownBy(out) && !s.isOfCheck(saved) {
		// A shrunk scenario ends as soon as it has failed, which is too soon for a pass.
		out, err = s.confirm(s.review(generate.UntilVerdict(saved.Plan)))
	}
	r := s.result(saved.Plan.Name, 0, out, err)
	if r.Doubt == "" {
		r.Doubt, r.Evidence = whyNotFixed(out, saved.cause), "its property holds"
	}
	r.Failures = s.groupReplay(saved, r.Failures)
	s.limitAcceptance(saved, &r)
	return r
}

// groupReplay is group for the failures of a replay, in which the file's own failure stands for the others.
func (s *subject) groupReplay(saved *testCase, failures []*failure) []*failure {
	// A check may assume the services and the length of the test's own scenario, which shrinking has changed. So checks
	// and built-in properties do not judge each other's files.
	if !saved.cause.IsZero() {
		failures = slices.DeleteFunc(failures, func(f *failure) bool {
			return !saved.cause.IsKind(f.Cause.Kind) && (f.Case.isOfCheck || s.isOfCheck(saved))
		})
	}
	i := slices.IndexFunc(failures, func(f *failure) bool { return saved.cause.Covers(f.Cause) })
	if i < 0 || !s.fails(failures[i]) {
		return s.group([]result{{Failures: failures}}).Failures
	}
	s.attribute(failures[i].Cause.Kind, failures[i].Case)
	return failures[i : i+1]
}

// isShownBy reports whether a run violates the property of a saved case.
func (c *testCase) isShownBy(r *review) bool {
	return slices.ContainsFunc(r.Counting(), func(v attribution.Violation) bool {
		return c.cause.IsZero() || c.cause.IsKind(v.Property)
	})
}

// lacksCheck returns the problem of a file that is about a check of another test.
func (s *subject) lacksCheck(saved *testCase) campaign.Problem {
	p := campaign.Problem{
		Outcome: cli.Inconclusive, Name: saved.path, Reason: "this test does not have their checks",
		Detail: fmt.Sprintf("%s is about the check %s", saved.path, cmp.Or(saved.cause.Kind, saved.cause.String())),
		Remedy: "Run the test that has the check, add it to Scenario.Checks, or remove the file.",
	}
	if test := viatest.SavedBy(saved.path); test != "" && test != s.test.Test {
		p.Detail += fmt.Sprintf(": try go test -run %s -gyre.replay %s", cli.Quote(intest.RunPattern(test)),
			cli.Quote(saved.path))
	}
	return p
}

// Around changes the seed and the times of a scenario. No fault gets longer.
func (s *subject) Around(_ context.Context, saved *testCase) campaign.Round[*testCase] {
	if saved.Plan.Plays(s.options.Algorithm) != nil {
		return campaign.Round[*testCase]{}
	}
	rng := sim.Seed(sim.HashString(saved.cause.String())).Stream("around")
	return campaign.Round[*testCase]{Count: variantsPerFinding, Run: func(n uint64) result {
		variant := saved.Plan.Clone()
		variant.Seed, variant.Steps = sim.Seed(rng.Below(1_000_000)), intest.VarySteps(&rng, variant.Steps, 0)
		out, err := s.review(variant)
		r := s.result(fmt.Sprintf("%s-variant-%d", saved.Plan.Name, n+1), 0, out, err)
		if s.given != nil { // The test is about the given scenario, and a variant only about the saved finding.
			r.Failures = slices.DeleteFunc(r.Failures, func(f *failure) bool { return !saved.cause.IsKind(f.Cause.Kind) })
		}
		r.Failures = s.groupReplay(saved, r.Failures)
		s.limitAcceptance(saved, &r)
		return r
	}}
}

// whyNotFixed says why the run of a saved scenario does not prove that the finding with the given cause is fixed, or
// returns "" if it does.
func whyNotFixed(out *review, cause finding.Cause) string {
	holds := func(v verdict.Verdict) bool { return cause.IsKind(v.Property) && v.Status == verdict.Holds }
	// A scenario that was written by hand has no cause, and a crash of the model is not a property with a verdict.
	needsVerdict := !cause.IsZero() && !cause.IsKind(verdict.Fault)
	switch {
	case out.Outcome.Fault != nil:
		return "the run ended early"
	case len(out.Outcome.Skipped) > 0:
		return "a directive was skipped: " + out.Outcome.Skipped[0]
	case needsVerdict && !slices.ContainsFunc(slices.Concat(out.Outcome.Report.Verdicts, out.Checks), holds):
		return "the run does not show that the property holds"
	}
	return ""
}

func (s *subject) isOfCheck(saved *testCase) bool {
	return slices.ContainsFunc(s.options.Checks, func(c checker.Check) bool { return saved.cause.IsKind(c.Name) })
}

package fuzz

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/guilty"
	"gyre/internal/ziti/campaign/replay"
)

// testFiles sets the regression tests apart from the other files of a campaign (see finding.Occurrence.Package). So a
// recording does not excuse a test, and the acceptance of a test that passes does not excuse a failure of the search.
const testFiles = "regression tests"

func (s *subject) tester() replay.Tester[*Finding] {
	return replay.Tester[*Finding]{Run: s.config.runPlan, Index: new(corpus.Index), Package: testFiles}
}

// findTest returns the first regression test that matches, or nil.
func (s *subject) findTest(matches func(test *replay.File) bool) *replay.File {
	if i := slices.IndexFunc(s.result.Tests, matches); i >= 0 {
		return s.result.Tests[i]
	}
	return nil
}

func (s *subject) isTestFile(path string) bool {
	return s.findTest(func(test *replay.File) bool { return test.File == path }) != nil
}

// testOf returns a regression test that was saved for the cause of v and has failed with it, or nil. Without one, the
// search must save that cause again.
func (s *subject) testOf(v attribution.Violation) *replay.File {
	return s.findTest(func(test *replay.File) bool {
		return test.Cause == v.Cause() && !v.IsKnown() && test.Worst(s.campaign.Judge).Cause == test.Cause
	})
}

// stopsAtTest reports whether a regression test has failed in a campaign that ends at its first failure.
func (s *subject) stopsAtTest() bool {
	fails := func(test *replay.File) bool { return test.Worst(s.campaign.Judge).Fails }
	return s.config.StopFirst && !s.config.Resume && s.config.Accept == "" && s.findTest(fails) != nil
}

// Failures returns what fails the campaign, for people. It is complete once the campaign has ended.
func (r *Result) Failures() (all []*explanation.Failure) {
	for _, f := range r.failures() {
		all = append(all, f)
	}
	return all
}

// failures yields the failures, each with the ID of its finding.
func (r *Result) failures() iter.Seq2[string, *explanation.Failure] {
	return func(yield func(string, *explanation.Failure) bool) {
		for _, test := range r.Tests {
			if test.Failure != nil && test.Finding.Fails && !yield(test.Finding.ID, test.Failure) {
				return
			}
		}
		for _, f := range r.Findings {
			if state := r.Lookup(f.Cause()); state.Fails && !yield(state.ID, f.describe(state)) {
				return
			}
		}
		for _, rise := range r.Regressions {
			state := r.Lookup(rise.Cause())
			if state.State == finding.New && !yield(state.ID, describeRegression(rise, state.Blame)) {
				return
			}
		}
	}
}

// findGuiltyHunks adds to the failures of a campaign that has ended which hunks of a change cause them, and which of
// them are reported as one. It does the first also for other, which is no finding, unless that is nil.
func (r *Result) findGuiltyHunks(ctx context.Context, o guilty.Options, other *explanation.Failure) {
	var all []*explanation.Failure
	if other != nil {
		all = append(all, other)
	}
	byFinding := map[string][]*explanation.Failure{}
	for id, f := range r.failures() {
		all, byFinding[id] = append(all, f), append(byFinding[id], f)
	}
	guilty.Find(ctx, all, o)
	sameAs := explanation.Repeats(byFinding)
	for _, rise := range r.Regressions { // One that has a regression test already is told by the failure of that.
		id := r.Lookup(rise.Cause()).ID
		i := slices.IndexFunc(r.Tests, func(test *replay.File) bool { return test.File == rise.File })
		if i >= 0 && byFinding[id] == nil && byFinding[r.Tests[i].Finding.ID] != nil {
			test := r.Tests[i].Finding.ID
			sameAs[id] = cmp.Or(sameAs[test], test)
		}
	}
	for i := range r.Verdict.Findings {
		state := &r.Verdict.Findings[i]
		var results []finding.NamedBlame
		for _, f := range byFinding[state.ID] {
			results = append(results, finding.NamedBlame{Name: cmp.Or(f.File, f.Sign), Blame: f.Blame})
		}
		state.Blame, state.SameAs = finding.JoinBlames(results), sameAs[state.ID]
	}
	for _, test := range r.Tests {
		if test.Failure != nil {
			test.Finding.Blame, test.Finding.SameAs = test.Failure.Blame, sameAs[test.Finding.ID]
		}
	}
}

func (f *Finding) describe(state finding.Finding) *explanation.Failure {
	d := &explanation.Failure{
		State: state.State, Algorithm: f.Algorithm, Sign: f.Property, Plan: f.Plan, File: f.File, Command: f.Command(),
		Run: f.Seed.String(), Blame: state.Blame, Version: f.Version,
	}
	d.SetAdvice(f.Advice)
	if f.File != "" && (f.Entry == nil || !f.Entry.IsTest()) { // The replay of a recording passes, and says little.
		d.Command = "gyre run " + cli.Quote(f.File) + " -a " + cli.Quote(f.Label())
	}
	if bug := attribution.Named(f.Bug); bug.Name != "" {
		d.Bug = bug.Name + ": " + bug.Title
	}
	d.Origin = "seed " + f.Seed.String()
	switch {
	case !f.Derived:
	case f.Extra == kindSmall:
		d.Origin = "the exhaustive search of small scenarios"
	case f.needsTimedSearch():
		d.Origin = "a " + f.Extra + " scenario, which only a search with --for runs"
	case f.Extra == longer:
		d.Origin += " with more time to settle"
	case f.Extra == reduced:
		d.Origin += " without steps that hid the failure"
	default:
		d.Origin = "a mutation of earlier scenarios"
	}
	d.Origin += "; " + cli.Shrunk(f.Drawn, len(f.Plan.Steps))
	if len(f.effects) > 0 {
		d.Violates = append([]string{f.Property}, f.effects...)
	}
	if f.Refutation != "" {
		d.Notes = append(d.Notes, f.Refutation)
	}
	if f.Symptom == attribution.OnlyWithEdits {
		d.Notes = append(d.Notes, "It looks like a known bug, but the earlier model passes this scenario. "+
			"If you intend that change, delete the file and run .ci/update.")
	}
	for _, note := range state.Notes {
		d.Notes = append(d.Notes, explanation.Sentence(note))
	}
	return d
}

func describeRegression(r *baseline.Regression, blame *finding.Blame) *explanation.Failure {
	d := &explanation.Failure{
		State: finding.New, Algorithm: r.Algorithm, Sign: r.Sign(), Plan: r.Example,
		Command: "gyre fuzz --known corpus --corpus DIR",
	}
	if r.Test != nil {
		d = explanation.OfEntry(r.Test, r.File, finding.New)
	}
	d.Blame = blame
	rise := r.Rises[0]
	d.Notes = []string{fmt.Sprintf("In %s, %s runs fail like that, and %s did in the baseline.", rise.Group, rise.Now,
		rise.Before)}
	if rise.Example.Drill != nil {
		d.Notes = []string{"It comes from a drill, one of the short scenarios that passed in the baseline."}
	}
	if rise.Scenario == baseline.FreshDrills {
		d.Notes = []string{"It comes from a drill, a short scenario with tight limits, that this search has drawn."}
	}
	if len(r.Effects) > 0 {
		d.Notes[0] += " The same run also shows a rise of " + strings.Join(r.Effects, ", ") + "."
	}
	if r.Base != "" {
		d.Notes = append(d.Notes, explanation.Sentence(r.Base))
	}
	return d
}

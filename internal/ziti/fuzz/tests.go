package fuzz

import (
	"fmt"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/ziti/attribution"
	"gyre/internal/ziti/baseline"
	"gyre/internal/ziti/corpus"
	"gyre/internal/ziti/explanation"
	"gyre/internal/ziti/replay"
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
		return test.Cause == v.Cause() && !v.IsDocumented() && test.Worst(s.campaign.Judge).Cause == test.Cause
	})
}

// stopsAtTest reports whether a regression test has failed in a campaign that ends at its first failure.
func (s *subject) stopsAtTest() bool {
	fails := func(test *replay.File) bool { return test.Worst(s.campaign.Judge).Fails }
	return s.config.StopFirst && !s.config.Resume && s.config.Accept == "" && s.findTest(fails) != nil
}

// Failures returns what fails the campaign, for people. It is complete once the campaign has ended.
func (r *Result) Failures() (all []*explanation.Failure) {
	for _, test := range r.Tests {
		if test.Failure != nil && test.Finding.Fails {
			all = append(all, test.Failure)
		}
	}
	for _, f := range r.Findings {
		if state := r.Lookup(f.Cause()); state.Fails {
			all = append(all, f.describe(state))
		}
	}
	for _, regression := range r.Regressions {
		if r.Lookup(regression.Cause()).State == finding.New {
			all = append(all, describeRegression(regression))
		}
	}
	return all
}

func (f *Finding) describe(state finding.Finding) *explanation.Failure {
	d := &explanation.Failure{
		State: state.State, Algorithm: f.Algorithm, Sign: f.Property, Plan: f.Plan, File: f.File, Command: f.Command(),
		Run: f.Seed.String(),
	}
	if f.Entry != nil && f.Entry.IsTest() {
		d.Difference, d.Site = f.Entry.Difference, f.Entry.Site
	} else if f.File != "" { // The replay of a recording passes, and says little.
		d.Command = "gyre run " + cli.Quote(f.File) + " -a " + cli.Quote(f.Algorithm)
	}
	if bug := attribution.Named(f.Bug); bug.Name != "" {
		d.Bug = bug.Name + ": " + bug.Title
	}
	d.Notes = []string{"Seed " + f.Seed.String() + " has found it."}
	for _, note := range state.Notes {
		d.Notes = append(d.Notes, explanation.Sentence(note))
	}
	return d
}

func describeRegression(r *baseline.Regression) *explanation.Failure {
	d := &explanation.Failure{
		State: finding.New, Algorithm: r.Algorithm, Sign: r.Sign(), Plan: r.Example,
		Command: "gyre fuzz --known corpus --corpus DIR",
	}
	if r.Test != nil {
		d = explanation.OfEntry(r.Test, r.File, finding.New)
	}
	rise := r.Rises[0]
	d.Notes = []string{fmt.Sprintf("In %s, %s runs fail like that, and %s did in the baseline.", rise.Group, rise.Now,
		rise.Before)}
	if rise.Example.Drill != nil {
		d.Notes = []string{"It comes from a drill, one of the short scenarios that passed in the baseline."}
	}
	if r.Base != "" {
		d.Notes = append(d.Notes, explanation.Sentence(r.Base))
	}
	return d
}

package fuzz

import (
	"context"
	"errors"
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

// This file replays the regression tests in the corpora, which a campaign owes whatever its seeds are.

// replayTests replays those among the files whose algorithms the campaign runs.
func (s *subject) replayTests(ctx context.Context, known, own []corpus.File) error {
	var paths []string
	o := replay.Options{Accept: s.config.Accept, Run: s.config.runPlan}
	for i, f := range slices.Concat(known, own) {
		if _, runs := s.config.algorithm(f.Entry.Algorithm); !runs || !f.Entry.IsTest() {
			continue
		}
		paths = append(paths, f.Path)
		if i < len(known) {
			o.ReadOnly = append(o.ReadOnly, f.Path)
		}
	}
	if paths == nil {
		return nil
	}
	summary, err := replay.All(ctx, paths, o)
	if err == nil {
		s.result.Tests, s.tests = summary.Files, summary.Verdict
	}
	return err
}

// standsForCause reports whether a regression test has shown the failure for which it was saved. If it has not, the
// search must save that cause again when it meets it.
func (s *subject) standsForCause(f corpus.File) bool {
	return slices.ContainsFunc(s.result.Tests, func(test *replay.File) bool {
		return test.File == f.Path && test.Failure != nil && test.Finding.Cause == corpus.Cause(f.Entry)
	})
}

// failingTest returns a regression test that fails with the sign of a regression, or nil.
func (s *subject) failingTest(r *baseline.Regression) *replay.File {
	for _, test := range s.result.Tests {
		if f := test.Failure; f != nil && f.Algorithm == r.Algorithm && f.Sign == r.Sign() {
			return test
		}
	}
	return nil
}

// stopsAtTest reports whether a regression test has failed in a campaign that ends at its first failure.
func (s *subject) stopsAtTest() bool {
	return s.config.StopFirst && !s.config.Resume && finding.AnyFails(s.tests.Findings)
}

// concludeTests adds the findings and problems of the regression tests to the verdict.
func (s *subject) concludeTests() {
	v := &s.result.Verdict
	var findings []finding.Finding
	for _, f := range s.tests.Findings {
		i := slices.IndexFunc(v.Findings, func(other finding.Finding) bool { return other.ID == f.ID })
		switch {
		case i < 0:
			findings = append(findings, f)
		case f.Fails && !v.Findings[i].Fails:
			v.Findings[i] = f
		}
	}
	if findings != nil {
		v.Findings = baseline.Prepend(v.Findings, findings)
	}
	v.Problems, v.AcceptErr = append(v.Problems, s.tests.Problems...), errors.Join(v.AcceptErr, s.tests.AcceptErr)
	for _, test := range s.result.Tests {
		if test.Failure != nil {
			s.result.violated[[2]string{test.Algorithm, test.Failure.Sign}] = true
		}
	}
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
		if isNew(regression) && !regression.WasSaved {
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

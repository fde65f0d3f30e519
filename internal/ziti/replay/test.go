package replay

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/internal/campaign"
	"gyre/internal/finding"
	"gyre/internal/ziti/attribution"
	"gyre/internal/ziti/corpus"
	"gyre/internal/ziti/explanation"
	"gyre/internal/ziti/regression"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// This file replays regression tests. Unlike a recording, a test is not compared with its saved run: it fails while its
// bug exists, and passes otherwise.

// isTest reports whether the file is a regression test that can be run.
func (r *File) isTest() bool { return r.Entry != nil && r.Entry.IsTest() && r.stale == nil }

// replayTest runs a regression test. Summary.setState gives it its final status.
func (s *subject) replayTest(r *File) (result runResult) {
	r.Status = Fixed
	var err error
	if r.Entry.Limits != "" {
		err = s.checkLimits(&result, r)
	} else {
		err = s.checkProperty(&result, r)
	}
	if err != nil {
		r.Status, result.Doubt = Unreadable, "it cannot be run"
		r.addText("%s: %v", r.File, err)
	}
	r.Problem = r.problem()
	return result
}

func (s *subject) checkLimits(result *runResult, r *File) error {
	checked, err := regression.Check(r.Entry, s.options.run())
	switch {
	case err != nil:
		return err
	case checked.Doubt != "":
		r.Status, result.Doubt = Unknown, checked.Doubt
		r.addText("%s", checked.Doubt)
	case checked.Sign != "":
		r.Failure = explanation.OfEntry(r.Entry, r.File, finding.New)
		r.Failure.Sign, r.Failure.Text, r.Failure.Subject = checked.Sign, checked.Text, checked.Subject
		cause := r.Cause
		if checked.Sign != r.Property { // An acceptance of the file does not cover another failure.
			cause = regression.Cause(r.Entry, checked.Sign)
		}
		addTestFailure(result, r, finding.Occurrence{Cause: finding.Cause{Kind: cause}})
	}
	return nil
}

// addTestFailure adds a failure of the test r, which r.Failure describes.
func addTestFailure(result *runResult, r *File, o finding.Occurrence) {
	o.File, o.Command = r.File, r.Replay
	o.Summary = r.Algorithm + ": " + explanation.Symptom(r.Failure.Sign) + " (" + r.Failure.Sign + ")"
	r.failed = append(r.failed, o.Cause.String())
	result.Failures = append(result.Failures, &failure{Occurrence: o, Case: r})
}

func (s *subject) checkProperty(result *runResult, r *File) error {
	o, violations, err := s.runTest(r, r.Entry.Plan.Seed)
	if err != nil {
		return err
	}
	r.Digest, r.Events, r.VirtualMS = fmt.Sprintf("%016x", o.Digest), o.Events, o.Virtual.Milliseconds()
	r.changed = o.Digest != r.Entry.Digest
	s.addViolations(result, r, o, violations)
	switch {
	case r.Failure != nil:
		r.Diagram, r.Explanation = explanation.Diagram(o, r.Failure.Sign), explanation.Of(o, r.Failure.Sign)
	case o.Limit != nil && !o.Breaks(r.Property):
		r.Status, result.Doubt = Unknown, "it has not run to its end"
		r.addText("%s", o.Limit.Error())
	case o.Breaks(r.Property): // Only a documented bug is left.
	case !attribution.Holds(o, r.Property):
		r.doubt = "the run does not decide " + r.Property
	case !r.changed:
		r.doubt = "the run has not changed, so the checker has, and not the model"
	}
	result.Doubt = cmp.Or(result.Doubt, r.doubt)
	return nil
}

// runTest runs the scenario of a test with a seed, and returns the violations that no documented bug explains.
func (s *subject) runTest(r *File, seed sim.Seed) (*play.Outcome, []attribution.Violation, error) {
	a, err := plan.Algorithm(r.Algorithm)
	if err != nil {
		return nil, nil, err
	}
	isAround := seed != r.Entry.Plan.Seed
	o, err := s.options.run()(r.Entry.Plan, play.Options{
		Algorithm: a, Seed: &seed, Lean: true, NoDigest: isAround, Hush: isAround,
	})
	if err != nil {
		return nil, nil, err
	}
	properties := o.Violated()
	if !attribution.Covers(a) && o.Fault == nil { // An old release has its bugs, and the test is about an assertion.
		properties = nil
	}
	o, violations := attribution.Violations(o, properties, s.options.run())
	return o, slices.DeleteFunc(violations, attribution.Violation.IsDocumented), nil
}

// addViolations adds the failures for the undocumented violations in a run of a test. While the run is the saved one,
// the file stands for all that this violates.
func (s *subject) addViolations(result *runResult, r *File, o *play.Outcome, violations []attribution.Violation) {
	isOwn := func(v attribution.Violation) bool { return v.Cause() == r.Cause }
	if i := slices.IndexFunc(violations, isOwn); i >= 0 {
		violations[0], violations[i] = violations[i], violations[0]
		if !r.changed {
			violations = violations[:1]
		}
	}
	for _, v := range violations {
		if r.Failure == nil {
			r.Failure = explanation.OfEntry(r.Entry, r.File, finding.New)
			r.Failure.Sign, r.Failure.Plan = v.Property, r.Entry.Plan.Clone()
			r.Failure.Plan.Seed = o.Seed
		}
		match, _ := s.index.Lookup(v)
		if isOwn(v) {
			match.Cause = r.Cause
		}
		addTestFailure(result, r, v.Occurrence(match.Cause))
	}
}

// aroundTest runs a test that passes with the following seeds, since an edit may only have moved its bug. A test with
// limits has all the seeds that it needs.
func (s *subject) aroundTest(r *File) campaign.Round[*File] {
	if r.Entry.Limits != "" || r.Status != Fixed || r.Failure != nil {
		return campaign.Round[*File]{}
	}
	return campaign.Round[*File]{Count: corpus.SeedsAround, Run: func(n uint64) runResult {
		o, violations, err := s.runTest(r, r.Entry.Plan.Seed+1+sim.Seed(n))
		return runResult{Err: err, Merge: func(result *runResult) error {
			if r.Failure == nil {
				s.addViolations(result, r, o, violations)
			}
			return nil
		}}
	}}
}

// setTestState gives a regression test the state of its worst finding.
func (s *Summary) setTestState(r *File) {
	r.Finding = s.Lookup(r.Cause)
	r.Finding.Fails = false // Another file with the same cause may fail while this one passes.
	r.Finding.State = finding.Fixed
	if r.doubt != "" || r.Status != Fixed {
		r.Finding.State = finding.Stale
	}
	for i, cause := range r.failed {
		f := s.Lookup(cause)
		if i == 0 || f.Fails && !r.Finding.Fails {
			r.Finding = f
		}
		if cause != r.Cause {
			r.Others = append(r.Others, f)
		}
	}
	r.State, r.Reason = r.Finding.State, r.Finding.Reason
	switch {
	case r.Failure != nil:
		r.Status, r.Failure.State = string(r.State), r.State
	case r.doubt != "":
		r.Status = Stale
		r.addText("it passes, but whether its bug is fixed is not known: %s", r.doubt)
	}
}

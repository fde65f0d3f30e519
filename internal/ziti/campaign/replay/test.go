package replay

import (
	"context"
	"fmt"
	"slices"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/drill"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/regression"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// A Tester replays regression tests in a campaign whose cases have the type C. Unlike a recording, a test is not
// compared with its saved run: it fails while its bug exists, and passes otherwise.
type Tester[C any] struct {
	Run   trial.RunFunc
	Index *corpus.Index // finds the causes under which other violations than that of a test are listed
	// Package is that of the failures, and must be that of the files. See finding.Occurrence.
	Package string

	baselineOf  func(*File) *baseline.Baseline // may be nil
	isAccepting bool
}

// isTest reports whether the file is a regression test that can be run.
func (r *File) isTest() bool { return r.Entry != nil && r.Entry.IsTest() && r.stale == nil }

// Replay runs the test r, which is the case c. Conclude gives it its final status.
func (t Tester[C]) Replay(r *File, c C) (result campaign.Result[C]) {
	start, check := time.Now(), t.checkProperty
	if r.Entry.Limits != "" {
		check = t.checkLimits
	}
	r.Status = Fixed
	var err error
	result.Doubt, err = check(r)
	if successor := Successor(r.Entry); err == nil && r.Failure == nil && successor != "" {
		newer := new(*r)
		newer.Entry = new(*r.Entry)
		newer.Entry.Algorithm, newer.Entry.Plan = successor, drill.UpgradingTo(r.Entry.Plan, model.Newest().Release)
		if _, err = check(newer); newer.Failure != nil {
			r.Failure, r.failed, r.Diagram, r.Explanation = newer.Failure, newer.failed, newer.Diagram, newer.Explanation
			r.addText("it fails in %s", newer.Entry.Algorithm)
		}
	}
	if err != nil {
		r.Status, result.Doubt = Unreadable, "it cannot be run"
		r.addText("%s: %v", r.File, err)
	}
	result.Failures, r.Problem, r.Wall = t.failures(r, c), r.problem(), time.Since(start)
	return result
}

// Successor returns the name of the newest release with the switches of a test, if the test was saved for a release
// that has once been the newest. The test must then pass in both. Otherwise it returns "".
func Successor(e *corpusfile.Entry) string {
	saved, _ := model.LookupAlgorithm(e.Algorithm)
	if e.OpenZiti != "" || !saved.Release.HasFixSwitches() || saved.Release == model.Newest().Release {
		return ""
	}
	newest, err := model.Newest().WithSwitches(saved.Switches())
	if err != nil {
		return ""
	}
	return newest.Name
}

func (t Tester[C]) failures(r *File, c C) (all []*campaign.Failure[C]) {
	for i := range r.failed {
		r.failed[i].Package = t.Package
		if o := &r.failed[i]; t.isAccepting && o.Cause.String() != r.failed[0].Cause.String() {
			// A file has one acceptance, which is for the failure that its replay describes.
			o.File, o.Subject = "", r.File
			o.Note = "to accept it too, give it a file of its own with gyre shrink -p PROPERTY"
		}
		all = append(all, &campaign.Failure[C]{Occurrence: r.failed[i], Case: c})
	}
	return all
}

func (t Tester[C]) checkLimits(r *File) (doubt string, err error) {
	checked, err := regression.Check(r.Entry, t.Run)
	if checked.Ruling != "" {
		r.Rulings = []string{checked.Ruling}
	}
	switch {
	case checked.Doubt != "":
		r.Status = Unknown
		r.addText("%s", checked.Doubt)
	case checked.Sign != "":
		r.Failure = explanation.OfEntry(r.Entry, r.File, finding.New)
		r.Failure.Sign, r.Failure.Text, r.Failure.Subject = checked.Sign, checked.Text, checked.Subject
		cause := r.Cause
		if checked.Sign != r.Property { // An acceptance of the file does not cover another failure.
			cause = regression.Cause(r.Entry, checked.Sign)
		}
		o := finding.Occurrence{Cause: finding.Cause{Kind: cause}}
		if checked.Sign == r.Property && t.baselineOf != nil && regression.IsAllowed(r.Entry, t.baselineOf(r), t.Run) {
			o.Known = "the baseline allows it now"
		}
		r.addFailure(o)
	}
	return checked.Doubt, err
}

// addFailure adds a failure of the test r, which r.Failure describes.
func (r *File) addFailure(o finding.Occurrence) {
	o.File, o.Command = r.File, r.Replay
	o.Summary = r.summary(r.Failure.Sign)
	r.failed = append(r.failed, o)
}

// summary says what a user would notice of a failure of r.
func (r *File) summary(sign string) string {
	return r.label() + ": " + explanation.Symptom(sign) + " (" + sign + ")"
}

func (t Tester[C]) checkProperty(r *File) (doubt string, err error) {
	e, err := t.runTest(r, r.Entry.Plan)
	if err != nil {
		return "", err
	}
	o := e.Outcome
	r.Rulings = e.Lines()
	untested := slices.IndexFunc(e.Open, func(open judge.Open) bool { return open.Why != "" })
	r.Digest, r.Events, r.VirtualMS = fmt.Sprintf("%016x", o.Digest), o.Events, o.Virtual.Milliseconds()
	r.changed = o.Digest != r.Entry.Digest
	switch failed := t.addDecision(r, e); {
	case r.Failure != nil:
		r.Diagram, r.Explanation = explanation.Diagram(failed, r.Failure.Sign), explanation.Of(failed, r.Failure.Sign)
	case o.Limit != nil && !o.Breaks(r.Property):
		r.Status = Unknown
		r.addText("%s", o.Limit.Error())
		return "it has not run to its end", nil
	case untested >= 0:
		r.Status = Unknown
		r.addText("%s", e.Open[untested].Why)
		return "an experiment was cut short", nil
	case !o.Breaks(r.Property): // Otherwise only a documented bug is left.
		r.doubt = judge.WhyNotFixed(o, nil, r.Property, r.Entry.Digest)
	}
	return r.doubt, nil
}

// runTest evaluates the scenario of a test, or a variant of it.
func (t Tester[C]) runTest(r *File, p *plan.Plan) (*judge.Decision, error) {
	a, err := r.Entry.SavedFor()
	if err != nil {
		return nil, err
	}
	isAround := p != r.Entry.Plan
	options := play.Options{Algorithm: a, Lean: true, NoDigest: isAround, Hush: isAround}
	c := judge.Case{Plan: p, Options: options, Run: t.Run, Saved: append(corpus.Effects(r.Entry), r.Property)}
	e, err := judge.Policy{Use: judge.Replay}.Judge(context.Background(), c)
	if err == nil && e.Disagreement != nil {
		return nil, *e.Disagreement
	}
	return e, err
}

// addDecision adds the failures for the violations that count, and returns the first run that has any.
func (t Tester[C]) addDecision(r *File, d *judge.Decision) (failed *play.Outcome) {
	for _, run := range d.Runs() {
		t.addViolations(r, run)
		if failed == nil && r.Failure != nil {
			failed = run.Outcome
			if run.Refutation != nil {
				r.Failure.Notes = append(r.Failure.Notes, run.Refutation.Text)
			}
		}
	}
	return failed
}

// addViolations adds the failures for the undocumented violations in a run of a test. The result lists them all,
// whether or not that of the test fails, except those that its file stands for.
func (t Tester[C]) addViolations(r *File, run *judge.Decision) {
	violations := run.Counting()
	isOwn := func(v judge.Ruling) bool { return v.Cause() == r.Cause }
	if i := slices.IndexFunc(violations, isOwn); i >= 0 {
		violations[0], violations[i] = violations[i], violations[0]
		lead := judge.Lead{Violation: violations[0].Violation, Effects: corpus.Effects(r.Entry), IsSavedRun: !r.changed}
		isEffect := func(v judge.Ruling) bool { return lead.StandsFor(v.Violation) }
		violations = append(violations[:1], slices.DeleteFunc(violations[1:], isEffect)...)
	}
	for _, v := range violations {
		if r.Failure == nil {
			r.Failure = explanation.OfEntry(r.Entry, r.File, finding.New)
			r.Failure.Sign, r.Failure.Plan = v.Property, run.Outcome.Plan.Clone()
		}
		match, _ := t.Index.Lookup(v.Violation)
		if isOwn(v) {
			match.Cause = r.Cause
		}
		r.addFailure(v.Occurrence(match.Cause))
	}
}

// Around runs the variants of a test that passes, since an edit may only have moved its bug. A test with limits
// has all the seeds that it needs.
func (t Tester[C]) Around(r *File, c C) campaign.Round[C] {
	if r.Entry.Limits != "" || r.Status != Fixed || r.Failure != nil {
		return campaign.Round[C]{}
	}
	return campaign.Round[C]{Count: judge.Variants, Run: func(n uint64) campaign.Result[C] {
		e, err := t.runTest(r, judge.Variant(r.Entry.Plan, n))
		return campaign.Result[C]{Err: err, Merge: func(result *campaign.Result[C]) error {
			if r.Failure == nil {
				t.addDecision(r, e)
				result.Failures = t.failures(r, c)
			}
			return nil
		}}
	}}
}

// Worst returns the finding of the first failure of a test that is not excused, or else of its first failure. It is
// zero if the test passes.
func (r *File) Worst(judge func(finding.Occurrence) finding.Finding) (worst finding.Finding) {
	for i, o := range r.failed {
		if f := judge(o); i == 0 || f.Fails && !worst.Fails {
			worst = f
		}
	}
	return worst
}

// setTestState gives a regression test the state of its worst finding.
func (r *File) setTestState(v *campaign.Verdict) {
	r.Finding = v.Lookup(r.Cause)
	r.Finding.Fails = false // Another file with the same cause may fail while this one passes.
	r.Finding.State = finding.Fixed
	if r.doubt != "" || r.Status != Fixed {
		r.Finding.State = finding.Stale
	}
	if r.failed != nil {
		r.Finding = r.Worst(func(o finding.Occurrence) finding.Finding { return v.Lookup(o.Cause.String()) })
	}
	for _, o := range r.failed {
		if cause := o.Cause.String(); cause != r.Cause {
			r.Others = append(r.Others, v.Lookup(cause))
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

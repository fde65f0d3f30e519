package gotest

import (
	"context"
	"fmt"
	"iter"
	"path/filepath"
	"slices"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/finding"
)

// A search is the subject of a campaign. This file has the methods that deal with the search and its failures, and
// saved.go those that deal with saved schedules.

// A testCase is a run of a test: either a saved schedule, or a run that has failed.
type testCase struct {
	file *scheduleFile // the saved schedule, if any

	state   *testState // the test or the group that was run
	test    Test       // how it was run
	run     *failedRun // nil for a saved schedule
	failure *Failure   // what is known about run; nil until it is investigated
	subject string

	shrinkEnd time.Time // when its investigation must end
}

// SubjectName returns the name of the test in the list of findings.
func (c *testCase) SubjectName() string { return c.subject }

// These are the types of package campaign for Go tests.
type (
	round      = campaign.Round[*testCase]
	runResult  = campaign.Result[*testCase]
	runFailure = campaign.Failure[*testCase]
)

// newCampaign returns the campaign that drives s.
func (s *search) newCampaign() *campaign.Campaign[*testCase] {
	c := &campaign.Campaign[*testCase]{
		Subject: s, Files: s.savedFiles(), Workers: s.Workers, For: s.For, Timing: s.Timing, Accept: s.Accept,
		ExplainKnown: s.ExplainKnown, Refresh: true, DeferTiming: true, Found: s.announceFinding,
		Shrunk: func(f *runFailure) { s.addHintsOf(f.Case.failure) },
	}
	if s.FailFast {
		c.StopsAt = func(finding.Finding) bool { return true }
	}
	if s.Base != nil {
		c.Base = &baseVersion{search: s}
	}
	if s.AcceptCommand != nil {
		c.AcceptCommand = func(o *finding.Occurrence, reason string) string {
			return s.AcceptCommand(s.packageIn(o.Package), reason)
		}
	}
	return c
}

// packageIn returns the package that has the directory dir, or nil.
func (s *search) packageIn(dir string) *Package {
	if i := slices.IndexFunc(s.listed, func(p *Package) bool { return p.Dir == dir }); i >= 0 {
		return s.listed[i]
	}
	return nil
}

// Rounds proposes the runs of all stages.
func (s *search) Rounds(ctx context.Context) iter.Seq[round] {
	return func(yield func(round) bool) {
		s.propose = func(r round) {
			if !s.ended && !yield(r) {
				s.ended = true
			}
		}
		s.runStages(ctx)
	}
}

// resultOf returns the result of a job of the test t. learn, which may be nil, updates t before the job is collected.
func (s *search) resultOf(t *testState, job *jobResult, learn func()) runResult {
	return runResult{Merge: func(r *runResult) error {
		if learn != nil {
			learn()
		}
		r.Failures = s.collect(t, job)
		s.reportProgress()
		return nil
	}}
}

// collect merges r, the result of one job, into the state t of its test, and returns its failures. A result that skips
// the test closes it, so that it gets no more jobs.
func (s *search) collect(t *testState, r *jobResult) (failures []*runFailure) {
	if r.nondeterministic {
		t.nondeterministic.Store(true)
	}
	runs := r.seedFailures
	switch {
	case r.skipped == nil && r.failure != nil:
		runs = append(runs, r.failure)
	case r.skipped != nil && !t.closed.Swap(true): // several jobs of one test may find a reason
		s.Skipped = append(s.Skipped, *r.skipped)
	}
	for _, run := range runs {
		failures = append(failures, s.failuresOf(t, r.test, run)...)
	}
	return failures
}

// maxMessages is the number of different messages that one check may have in a package.
const maxMessages = 20

// failuresOf returns a failure for each symptom of a failed run. t is the state of the test in the search, and test
// describes how it was run.
func (s *search) failuresOf(t *testState, test Test, r *failedRun) (failures []*runFailure) {
	if s.divertFailure != nil { // Benchmarks take the failed runs themselves.
		s.divertFailure(&r.outcome)
		return nil
	}
	for _, sym := range r.outcome.symptoms {
		endsProcess := sym.rank == finding.Crash || r.outcome.exitErr != nil && r.outcome.crash == noCrash
		if victim := test.Package.states[topLevel(sym.test)]; victim != nil && endsProcess {
			victim.unfitForPlainRun.Store(true)
		}
		if r.byDefault {
			test.Package.defaultSymptoms.Store(sym.name, true)
		}
		if !s.admits(test.Package, sym) {
			continue
		}
		run := *r // Each symptom is investigated with its own copy of the run.
		test.focus, run.outcome.symptom = sym.name, sym.name
		f := &runFailure{Case: &testCase{state: t, test: test, run: &run}, NeedsNoFile: r.underGoTest}
		f.Occurrence = s.occurrence(newFailure(test, &run), &run)
		if f.Rank == finding.Timing { // Shrinking may show that it needs no delay.
			f.Cause.Needs, f.Cause.Unshrunk = nil, true
		}
		failures = append(failures, f)

		// Each further run that hangs would take as long as the timeout, and a test that always fails has no more to show
		// until it is fixed or accepted.
		isPointless := r.outcome.stopped() || r.underGoTest && r.constant && s.Accept == ""
		if isPointless && s.campaign.Judge(f.Occurrence).Fails {
			t.closed.Store(true)
		}
	}
	return failures
}

// admits reports whether a symptom is passed on to the campaign. A check that prints random words has a new cause with
// every seed, so only its first few count, and the rest are a problem.
func (s *search) admits(p *Package, sym symptom) bool {
	check := sym.cause
	check.Message = ""
	s.mu.Lock()
	defer s.mu.Unlock()
	if p.messages == nil {
		p.messages = map[string][]string{}
	}
	messages := p.messages[check.Symptom()]
	if !slices.Contains(messages, sym.cause.Message) && len(messages) <= maxMessages {
		messages = append(messages, sym.cause.Message)
		p.messages[check.Symptom()] = messages
		if len(messages) > maxMessages {
			t := Test{Package: p, Name: topLevel(sym.test)}
			s.problems = append(s.problems, s.problem(t, tooManyMessages, p.displayPath(sym.at)))
		}
	}
	return slices.Contains(messages[:min(len(messages), maxMessages)], sym.cause.Message)
}

// occurrence describes a failure, which has come from the run r, to the campaign.
func (s *search) occurrence(f *Failure, r *failedRun) finding.Occurrence {
	sym := f.described()
	inTest := Test{Package: f.Package, Name: topLevel(sym.test)}
	return finding.Occurrence{
		Cause: f.Cause(), Subject: s.subject(inTest), Summary: f.Summary(), Rank: f.Rank(), Delay: f.Delay(),
		Package: f.Package.Dir, Scope: finding.Scope{Test: sym.test, ByDefault: r.byDefault}, UnderGoTest: r.underGoTest,
		// Earlier releases had no finding for a test that always fails, unless it was certainly a concurrency bug.
		BeyondLegacy: r.underGoTest && r.constant && !r.outcome.mayHangEverywhere(),
	}
}

// subject returns the name of a test in the list of findings, which includes its package if there are several.
func (s *search) subject(t Test) string {
	if slices.ContainsFunc(s.listed, func(p *Package) bool { return p != t.Package && len(p.selected) > 0 }) {
		return t.Package.shortName() + "." + t.Name
	}
	return t.Name
}

// HasCause takes a failure with delays for any that has had its symptom in the same package. If the symptom can occur
// there without a delay, the seeds that inject none show that.
func (s *search) HasCause(context.Context, *runFailure, finding.Cause) bool { return true }

// Shrink finds the fewest tests, preemptions and delays that a failure needs.
func (s *search) Shrink(ctx context.Context, f *runFailure, _ func()) {
	s.shrinkCase(ctx, f.Case)
	f.Occurrence = s.occurrence(f.Case.failure, f.Case.run)
}

// Explain traces a failure, and measures how many seeds show it.
func (s *search) Explain(ctx context.Context, f *runFailure) {
	if f.Case.failure == nil { // It is the replay of a saved schedule, which is small already.
		s.shrinkCase(ctx, f.Case)
	}
	s.explainCase(ctx, f.Case)
}

// Path returns the path for the schedule of a failure, in the directory of its test. The file is named after the cause,
// so that two shards or branches that find the same bug choose the same name.
func (s *search) Path(f *runFailure) string {
	return filepath.Join(f.Case.failure.scheduleDir(), f.Cause.ID())
}

// Encode returns the text of the schedule file of a failure. What people wrote into an older one stays.
func (s *search) Encode(f *runFailure, file campaign.File) (string, error) {
	if f.Case.failure == nil {
		return "", fmt.Errorf("the schedule for %s is not known", file.Path)
	}
	_, oldBody, _ := finding.Split(file.Old)
	text := finding.KeepNotes(file.Old, titleAsComments(oldBody)+f.Case.failure.scheduleText, nil)
	return file.Record.Insert(text), nil
}

// announceFinding passes the first failure of a finding to s.Found.
func (s *search) announceFinding(f *runFailure) {
	s.published.Add(1)
	s.reporter.Lock()
	defer s.reporter.Unlock()
	s.Found(export(f))
}

// export returns the Failure of f, with what the campaign has done about it.
func export(f *runFailure) *Failure {
	c := f.Case
	if c.failure == nil {
		c.failure = newFailure(c.test, c.run)
		c.failure.recordOrigin(c.run)
	}
	failure := c.failure
	failure.Finding, failure.SavedTo, failure.SaveErr = f.Finding, f.File, f.SaveErr
	failure.UnsavedFile, failure.UnsavedText = f.UnsavedFile, f.UnsavedText
	failure.NewlySaved, failure.Refreshed = f.Saving == campaign.NewlySaved, f.Saving == campaign.Refreshed
	failure.Replayed = c.file != nil && f.File == c.file.Path
	return failure
}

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
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/source"
)

// A search is the subject of a campaign. This file has the methods that deal with the search and its failures, and
// saved.go those that deal with saved schedules.

// A testCase is a run of a test: either a saved schedule, or a run that has failed.
type testCase struct {
	file *schedule.File // the saved schedule, if any

	state   *testState           // the test or the group that was run
	test    runner.Test          // how it was run
	run     *runner.FailedRun    // nil for a saved schedule
	failure *investigate.Failure // what is known about run; nil until it is investigated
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
func (s *search) packageIn(dir string) *build.Package {
	if i := slices.IndexFunc(s.listed, func(p *build.Package) bool { return p.Dir == dir }); i >= 0 {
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
func (s *search) failuresOf(t *testState, test runner.Test, r *runner.FailedRun) (failures []*runFailure) {
	if s.divertFailure != nil { // Benchmarks take the failed runs themselves.
		s.divertFailure(&r.Outcome)
		return nil
	}
	for _, sym := range r.Outcome.Symptoms {
		endsProcess := sym.Rank == finding.Crash || r.Outcome.ExitErr != nil && r.Outcome.Crash == diagnose.NoCrash
		if victim := s.of(test.Package).states[source.TopLevel(sym.Test)]; victim != nil && endsProcess {
			victim.unfitForPlainRun.Store(true)
		}
		if r.ByDefault {
			s.of(test.Package).defaultSymptoms.Store(sym.Name, true)
		}
		if !s.admits(test.Package, sym) {
			continue
		}
		run := *r // Each symptom is investigated with its own copy of the run.
		test.Focus, run.Outcome.Symptom = sym.Name, sym.Name
		f := &runFailure{Case: &testCase{state: t, test: test, run: &run}, NeedsNoFile: r.UnderGoTest}
		f.Occurrence = s.occurrence(investigate.NewFailure(test, &run), &run)
		if f.Rank == finding.Timing { // Shrinking may show that it needs no delay.
			f.Cause.Needs, f.Cause.Unshrunk = nil, true
		}
		failures = append(failures, f)

		// Each further run that hangs would take as long as the timeout, and a test that always fails has no more to show
		// until it is fixed or accepted.
		isPointless := r.Outcome.Stopped() || r.UnderGoTest && r.Constant && s.Accept == ""
		if isPointless && s.campaign.Judge(f.Occurrence).Fails {
			t.closed.Store(true)
		}
	}
	return failures
}

// admits reports whether a symptom is passed on to the campaign. A check that prints random words has a new cause with
// every seed, so only its first few count, and the rest are a problem.
func (s *search) admits(p *build.Package, sym diagnose.Symptom) bool {
	check := sym.Cause
	check.Message = ""
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.of(p).messages == nil {
		s.of(p).messages = map[string][]string{}
	}
	messages := s.of(p).messages[check.Symptom()]
	if !slices.Contains(messages, sym.Cause.Message) && len(messages) <= maxMessages {
		messages = append(messages, sym.Cause.Message)
		s.of(p).messages[check.Symptom()] = messages
		if len(messages) > maxMessages {
			t := runner.Test{Package: p, Name: source.TopLevel(sym.Test)}
			s.problems = append(s.problems, s.problem(t, tooManyMessages, p.DisplayPath(sym.At)))
		}
	}
	return slices.Contains(messages[:min(len(messages), maxMessages)], sym.Cause.Message)
}

// occurrence describes a failure, which has come from the run r, to the campaign.
func (s *search) occurrence(f *investigate.Failure, r *runner.FailedRun) finding.Occurrence {
	sym := f.Described()
	inTest := runner.Test{Package: f.Package, Name: source.TopLevel(sym.Test)}
	return finding.Occurrence{
		Cause: f.Cause(), Subject: s.subject(inTest), Summary: f.Summary(), Rank: f.Rank(), Delay: f.Delay(),
		Package: f.Package.Dir, Scope: finding.Scope{Test: sym.Test, ByDefault: r.ByDefault}, UnderGoTest: r.UnderGoTest,
		// Earlier releases had no finding for a test that always fails, unless it was certainly a concurrency bug.
		BeyondLegacy: r.UnderGoTest && r.Constant && !r.Outcome.MayHangEverywhere(),
	}
}

// subject returns the name of a test in the list of findings, which includes its package if there are several.
func (s *search) subject(t runner.Test) string {
	if slices.ContainsFunc(s.listed, func(p *build.Package) bool { return p != t.Package && len(p.Selected) > 0 }) {
		return t.Package.ShortName() + "." + t.Name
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
	return filepath.Join(scheduleDir(f.Case.failure.Test), f.Cause.ID())
}

// Encode returns the text of the schedule file of a failure. What people wrote into an older one stays.
func (s *search) Encode(f *runFailure, file campaign.File) (string, error) {
	if f.Case.failure == nil {
		return "", fmt.Errorf("the schedule for %s is not known", file.Path)
	}
	_, oldBody, _ := finding.Split(file.Old)
	text := finding.KeepNotes(file.Old, schedule.TitleAsComments(oldBody)+f.Case.failure.ScheduleText, nil)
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
func export(f *runFailure) *investigate.Failure {
	c := f.Case
	if c.failure == nil {
		c.failure = investigate.NewFailure(c.test, c.run)
		c.failure.RecordOrigin(c.run)
	}
	failure := c.failure
	failure.Finding, failure.SavedTo, failure.SaveErr = f.Finding, f.File, f.SaveErr
	failure.UnsavedFile, failure.UnsavedText = f.UnsavedFile, f.UnsavedText
	failure.NewlySaved, failure.Refreshed = f.Saving == campaign.NewlySaved, f.Saving == campaign.Refreshed
	failure.Replayed = c.file != nil && f.File == c.file.Path
	return failure
}

package gotest

import (
	"cmp"
	"context"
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
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/gotest/why"
	"gyre/internal/surroundings"
)

// This file has the methods of the subject that deal with the search and its failures, and
// saved.go those that deal with saved schedules.

// A testCase is a run of a test: either a saved schedule, or a run that has failed.
type testCase struct {
	file *schedule.File // the saved schedule, if any

	state   *search.State        // the test or the group that was run
	test    runner.Test          // how it was run
	run     *runner.FailedRun    // nil for a saved schedule
	failure *investigate.Failure // what is known about run; nil until it is investigated
	subject string

	surroundings *surroundings.Record // of the run that has failed, or in which the saved schedule is replayed

	sharesCauseOf *investigate.Failure // the earlier failure whose interruption breaks this test too, or nil

	// See acceptance.go.
	bug       *bug     // that of the saved schedule, or nil
	variant   string   // see finding.Cause
	decidedIn []string // likewise; nil if its file is to keep what it has
	window    []string // likewise
	unlocated bool     // it may be another bug than the accepted one, so it must not replace the schedule of that

	needsNewFile   bool // it is the replay of a file that no longer fits the code, or was not shrunk
	explained      bool // findDecidingOrder has been called
	explanationCut bool // time has ended an experiment that tells a race from a timing assumption

	time       search.Investigation // when its investigation must end, however little work it has done
	workBefore time.Duration        // what the investigations in its package had taken when its own began
}

// SubjectName returns the name of the test in the list of findings.
func (c *testCase) SubjectName() string { return c.subject }

// isUnclassified reports whether no saved file says what the failure needs.
func (c *testCase) isUnclassified() bool { return c.file == nil || c.file.Cause.Unshrunk }

// These are the types of package campaign for Go tests.
type (
	round      = campaign.Round[*testCase]
	runResult  = campaign.Result[*testCase]
	runFailure = campaign.Failure[*testCase]
)

// newCampaign returns the campaign that drives s.
func (s *subject) newCampaign() *campaign.Campaign[*testCase] {
	c := &campaign.Campaign[*testCase]{
		Subject: s, Files: s.savedFiles(), Workers: s.Workers, For: s.For, Timing: s.Timing, Accept: s.Accept,
		ExplainKnown: s.ExplainKnown, Refresh: true, DeferTiming: true, Drafts: true, Found: s.announceFinding,
		OneAtATime: true, DropsUncompared: true, AcceptsOnlyReplayed: len(s.Files) > 0,
		Shrunk: func(f *runFailure) { s.search.AddHintsOf(f.Case.failure) },
	}
	switch {
	case s.FailFast && s.OnlyNew:
		c.StopsAt = campaign.StopAtNew.At
	case s.FailFast:
		c.StopsAt = campaign.StopAtFailure.At
	}
	if s.Base != nil {
		c.Base = &baseVersion{subject: s, commands: map[string]error{}, samples: map[*search.State]baseSample{}}
	}
	if s.AcceptCommand != nil {
		c.AcceptCommand = func(file *finding.Saved) string { return s.AcceptCommand(file, s.listed[0].Flags) }
	}
	return c
}

// packageIn returns the package that has the directory dir, or nil.
func (s *subject) packageIn(dir string) *build.Package {
	if i := slices.IndexFunc(s.listed, func(p *build.Package) bool { return p.Dir == dir }); i >= 0 {
		return s.listed[i]
	}
	return nil
}

// Rounds proposes the runs of all stages.
func (s *subject) Rounds(ctx context.Context) iter.Seq[round] {
	s.search.Extension = s.campaign.Extension
	return func(yield func(round) bool) {
		for r := range s.search.Rounds(ctx, s.campaign.Deadline) {
			if !yield(s.roundOf(r)) {
				s.ended = true
				return
			}
		}
	}
}

// roundOf returns a round of the search as one of the campaign.
func (s *subject) roundOf(r search.Round) round {
	run := func(n uint64) runResult {
		step := r.Run(n)
		if step.Merge == nil {
			return runResult{Last: step.Last}
		}
		return runResult{Merge: func(result *runResult) error {
			for _, f := range step.Merge() {
				result.Failures = append(result.Failures, s.failuresOfSearch(f)...)
			}
			s.reportProgress()
			return nil
		}}
	}
	return round{First: r.First, AfterInvestigations: r.AfterInvestigations, Count: r.Count, Run: run}
}

// reportProgress tells the user which tests are running, how many have finished, and the numbers of runs and findings.
func (s *subject) reportProgress() {
	if s.Show != nil {
		p := s.search.Status()
		p.Findings = int(s.published.Load())
		s.reporter.Report(p)
	}
}

// maxMessages is the number of different messages that one check may have in a package.
const maxMessages = 20

// failuresOf returns a failure for each symptom of a failed run. t is the state of the test in the search, and test
// describes how it was run.
func (s *subject) failuresOf(t *search.State, test runner.Test, r *runner.FailedRun) []*runFailure {
	return s.failuresAt(t, test, locatedRun{run: r})
}

// failuresAt is failuresOf for a run whose symptom may have been located.
func (s *subject) failuresAt(t *search.State, test runner.Test, located locatedRun) (failures []*runFailure) {
	r := located.run
	s.search.NoteFailure(test, r)
	if s.divertFailure != nil { // Benchmarks take the failed runs themselves.
		s.divertFailure(r)
		return nil
	}
	for _, sym := range r.Outcome.Symptoms {
		isRepeated := sym.Consequence && sym.Name != r.Outcome.Symptom
		if isRepeated || !s.admits(test.Package, sym) {
			continue
		}
		run := *r // Each symptom is investigated with its own copy of the run.
		test.Focus, run.Outcome.Symptom = sym.Name, sym.Name
		f := &runFailure{Case: &testCase{state: t, test: test, run: &run}, NeedsNoFile: r.UnderGoTest}
		var locus investigate.Locus
		if sym.Name == r.Outcome.Symptom {
			locus = located.Locus
		}
		s.attribute(f.Case, locus)
		if len(locus.Functions) == 0 {
			s.notePassedOn(f.Case)
		}
		f.Occurrence = f.Case.withVariant(s.occurrence(investigate.NewFailure(test, &run), &run))
		if len(f.Cause.Needs) > 0 && test.Input.Calls == "" { // Shrinking may show that it needs less.
			f.Cause.Needs, f.Cause.Unshrunk = nil, true
		}
		failures = append(failures, f)
		s.announceFailure(f)

		// Each further run that hangs would take as long as the timeout, and a test that always fails has no more to show
		// until it is fixed or accepted.
		isPointless := r.Outcome.Stopped() || r.UnderGoTest && r.Constant && s.Accept == ""
		if isPointless && s.campaign.Judge(f.Occurrence).Fails {
			t.Stop()
		}
	}
	return failures
}

// admits reports whether a symptom is passed on to the campaign. A check that prints random words has a new cause with
// every seed, so only its first few count, and the rest are a problem.
func (s *subject) admits(p *build.Package, sym diagnose.Symptom) bool {
	check := sym.Cause
	check.Message, check.Unmasked = "", ""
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
func (s *subject) occurrence(f *investigate.Failure, r *runner.FailedRun) finding.Occurrence {
	sym := f.Described()
	inTest := runner.Test{Package: f.Package, Name: source.TopLevel(sym.Test)}
	o := finding.Occurrence{
		Cause: f.Cause(), Subject: s.nameOf(inTest), Summary: f.Summary(), Rank: f.Rank(), Delay: f.Delay(),
		Note:      cmp.Or(restoredNote(f.Test), sym.Note),
		OnlyWarns: sym.OnlyWarns,
		Package:   f.Package.Dir, Scope: finding.Scope{Test: sym.Test, ByDefault: r.ByDefault}, UnderGoTest: r.UnderGoTest,
		// Earlier releases had no finding for a test that always fails, unless it was certainly a concurrency bug.
		BeyondLegacy: r.UnderGoTest && r.Constant && !r.Outcome.MayHangEverywhere(),
	}
	return s.asRecorded(o, f.Test, sym)
}

// restoredNote says why a test fails that would pass as the user has started it, or returns "".
func restoredNote(t runner.Test) string {
	if t.Setting == nil {
		return ""
	}
	return `it fails only with the time zone, the flags and the unset variables in the line "surroundings" of its file`
}

// nameOf returns the name of a test in the list of findings, which includes its package if there are several.
func (s *subject) nameOf(t runner.Test) string {
	if slices.ContainsFunc(s.listed, func(p *build.Package) bool { return p != t.Package && len(p.Selected) > 0 }) {
		return t.Package.ShortName() + "." + t.Name
	}
	return t.Name
}

// HasCause takes a failure with delays for any that has had its symptom in the same package. If the symptom can occur
// there without a delay, the seeds that inject none show that.
//
// It takes a failure of generated calls for one whose methods it has called concurrently too.
func (s *subject) HasCause(_ context.Context, f *runFailure, cause finding.Cause) bool {
	if cause.Variant != f.Cause.Variant {
		return false
	}
	methods := f.Case.run.Outcome.Described().Cause.Needs
	isMissing := func(method string) bool { return !slices.Contains(methods, method) }
	return cause.Notation != finding.OfCalls || !slices.ContainsFunc(cause.Needs, isMissing)
}

// Shrink finds the fewest tests, preemptions and delays that a failure needs.
func (s *subject) Shrink(ctx context.Context, f *runFailure, _ func()) {
	f.Case.needsNewFile = f.Case.run.Saved
	s.shrinkCase(ctx, f.Case, investigate.ShrinkPart)
	s.tellRaceFromTiming(ctx, f)
	if c := f.Case; c.failure.Delay() > 0 && c.isUnclassified() {
		c.failure.MayNeedNoDelay = !c.failure.TriedNoDelay || c.explanationCut
	}
	f.Occurrence = f.Case.withVariant(s.occurrence(f.Case.failure, f.Case.run))
	// What was not shrunk to the end may need fewer calls.
	if ctx.Err() != nil && len(f.Cause.Needs) > 0 && f.Case.file == nil {
		f.Cause.Needs, f.Cause.Unshrunk = nil, true
	}
}

// tellRaceFromTiming finds out whether a failure that needs a delay is a race in the code under test. That takes its
// explanation.
func (s *subject) tellRaceFromTiming(ctx context.Context, f *runFailure) {
	c, failure := f.Case, f.Case.failure
	wasTiming := c.file != nil && slices.Contains(c.file.Cause.Needs, finding.NeedsDelay)
	if failure.Delay() == 0 || wasTiming && c.file.Accepted != "" { // An acceptance keeps its finding.
		return
	}
	w, release := s.search.AcquireToInvestigate(c.state, c.test, search.Shrinking, c.time.ExplainCutoff)
	defer release()
	s.findDecidingOrder(ctx, w, c)
	investigate.TellRaceFromTiming(w, failure)
	c.explanationCut = c.explanationCut || w.OutOfTime() || ctx.Err() != nil
	wasRace := c.file != nil && !wasTiming && !c.file.Cause.Unshrunk
	if wasRace && failure.Explanation == nil && !failure.WaitsInVain {
		failure.InBetween = !f.Outdated && !c.file.Cause.IsLegacy()
	}
	// The file of an earlier release then gets the new cause.
	f.Renamed = f.Renamed || wasTiming && failure.Rank() != finding.Timing
}

// Explain finds the operations that decide a failure, traces it, and measures how many seeds show it.
func (s *subject) Explain(ctx context.Context, f *runFailure) {
	if f.Case.failure == nil { // It is the replay of a saved schedule, which is small already.
		s.shrinkCase(ctx, f.Case, investigate.Shrink)
	}
	c := f.Case
	// The shrinking of a long schedule was probably cut short, so its file gets what this run has achieved.
	if saved := len(c.run.Outcome.Switches); c.file != nil && c.file.Accepted == "" && saved > investigate.FewSwitches {
		f.Outdated = f.Outdated || len(c.failure.Outcome.Switches) < saved
	}
	s.search.Postpone(&c.time) // The comparison with the base does not count.
	s.explainCase(ctx, c)
	s.limitAcceptance(f)
	f.Deciding = c.failure.DecidingOperations()
	defer func() { c.failure.Changed = s.changedLines(f.Deciding) }()
	switch {
	case f.Deciding == nil:
		c.failure.Unexplained = c.failure.Unshrunk || c.explanationCut && len(c.failure.Switches) > 0
	case !c.failure.Hinted && runner.TotalDelay(c.failure.Switches) == 0:
		s.mu.Lock()
		defer s.mu.Unlock()
		s.of(c.test.Package).causes = append(s.of(c.test.Package).causes, new(*c.failure))
	}
}

// tryEarlierCauses returns a short run of t that fails as r does for the reason of one of the first failures that were
// explained in its package, or nil. That takes few runs, so only a time limit prevents it.
func (s *subject) tryEarlierCauses(
	w *runner.Worker, c *testCase, t runner.Test, r *runner.FailedRun,
) *runner.FailedRun {
	const maxCauses = 3
	s.mu.Lock()
	causes := s.of(t.Package).causes
	s.mu.Unlock()
	defer func(previous time.Time) { w.Cutoff = previous }(w.Cutoff)
	w.Cutoff = c.time.SaveCutoff
	for _, earlier := range causes[:min(len(causes), maxCauses)] {
		if found := investigate.TryCauseOf(w, earlier, t, r, w.OutOfTime); found != nil {
			c.sharesCauseOf = earlier
			return found
		}
	}
	return nil
}

// Path returns the path for the schedule of a failure, in the directory of its test. The file is named after the cause,
// so that two shards or branches that find the same bug choose the same name.
func (s *subject) Path(f *runFailure) string {
	return filepath.Join(scheduleDir(f.Case.latest().Test), f.Cause.ID())
}

// Encode returns the text of the schedule file of a failure. What people wrote into an older one stays.
func (s *subject) Encode(f *runFailure, file campaign.File) (string, error) {
	if f.Case.unlocated && file.Record.Accepted != "" {
		return file.Old, nil
	}
	if f.Case.decidedIn != nil {
		file.Record.Cause.DecidedIn = f.Case.decidedIn
	}
	if f.Case.window != nil {
		file.Record.Cause.Window = f.Case.window
	}
	return FileText(f.Case.latest(), file.Record, file.Old), nil
}

// latest returns the shrunk failure of c or, before that is known, a draft that takes no further runs.
func (c *testCase) latest() *investigate.Failure {
	if c.failure != nil {
		return c.failure
	}
	draft := investigate.NewFailure(c.test, c.run)
	if draft.IsGroup() {
		draft.Test = c.test.AsVictim(&c.run.Outcome)
	}
	draft.ScheduleText = schedule.Draft(draft.Reproducer())
	return draft
}

// SurroundingsOf implements campaign.Surrounded.
func (s *subject) SurroundingsOf(f *runFailure) *surroundings.Record { return f.Case.surroundings }

// SurroundingsNow implements campaign.Surrounded.
func (s *subject) SurroundingsNow(saved *testCase, _ *surroundings.Record) *surroundings.Record {
	return saved.surroundings
}

// FileText returns the text of a file with the schedule of f and the given record. It keeps the notes in old, the text
// that it replaces.
func FileText(f *investigate.Failure, record finding.Record, old string) string {
	_, oldBody, _ := finding.Split(old)
	return record.Insert(finding.KeepNotes(old, schedule.TitleAsComments(oldBody)+f.ScheduleText, nil))
}

// announceFinding passes the first failure of a finding to s.Found.
func (s *subject) announceFinding(f *runFailure) {
	s.published.Add(1)
	s.shown = append(s.shown, f)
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
	if f.SameAs != nil {
		failure.SameAs = f.SameAs.Subject
	}
	failure.Replayed = c.file != nil && f.File == c.file.Path
	return failure
}

// shrinkCase shrinks the schedule of a failed run, and formats the result for saving. It sets c.failure.
func (s *subject) shrinkCase(ctx context.Context, c *testCase, shrink investigate.Shrinker) {
	// The work decides when shrinking ends. The clock is for runs that wait in real time, which take no steps.
	const patience = 4
	limit := patience * s.Config.Shrink
	if c.test.RealTime {
		limit = s.Config.Shrink
	}
	c.time, c.workBefore = s.search.PlanInvestigation(limit), s.workIn(c)
	if c.needsNewFile { // A time limit must not make a saved file worse, so this comes on top of it.
		c.time = search.Investigation{ShrinkEnd: time.Now().Add(limit)}
	}
	w, release := s.search.AcquireToInvestigate(c.state, c.test, search.Shrinking, c.time.SaveCutoff)
	defer release()
	t, r, isOver := c.test, c.run, s.investigationEnds(ctx, c, search.Shrinking, 0)
	// A schedule that is tried may spin, and must be cut off. The replays that confirm the failure must not.
	w.Cutoff = time.Time{}
	runsBefore, wasCut := w.Pool.Runs.Load(), false
	outOfTime := func() bool {
		if isOver() || s.ShrinkRuns > 0 && w.Pool.Runs.Load()-runsBefore >= s.ShrinkRuns {
			w.Cutoff, wasCut = time.Time{}, true
			return true
		}
		w.Cutoff = c.time.SaveCutoff
		return false
	}
	// If several tests ran together, first drop those that the failure does not need.
	if t.IsGroup() && !r.Saved && !r.Pinned {
		t, r = investigate.ShrinkGroup(w, t, r, outOfTime)
		t = s.search.AsMember(t)
	}
	if r.Saved && c.file != nil && c.isUnclassified() { // Its shrinking goes on like that of a new failure.
		r = new(*r)
		r.Saved = false
	}
	if !r.Saved && !r.Pinned {
		if short := s.tryEarlierCauses(w, c, t, r); short != nil {
			r, shrink = short, investigate.Shrink
		}
	}
	c.failure = shrink(w, t, r, outOfTime)
	c.failure.RecordOrigin(c.run)
	wasCut = wasCut || w.OutOfTime()
	c.failure.Unshrunk = wasCut && len(c.failure.Outcome.Switches) > investigate.FewSwitches
	c.failure.Hinted = c.failure.Hinted || c.sharesCauseOf != nil
	w.Cutoff = c.time.SaveCutoff
	reproducer := investigate.WithMargin(w, c.failure.Test, c.failure).Reproducer()
	reproducer.OutOfTime, reproducer.Before, reproducer.Listed = isOver, len(r.Outcome.Switches), r.Schedule.Replay
	c.failure.ScheduleText = schedule.Format(w, reproducer)
	c.surroundings = w.SurroundingsOf(ctx, c.failure.Test, c.failure.Schedule.RunConfig(), &c.failure.Outcome)
	investigate.ShrinkInput(w, c.failure, time.Now().Add(min(time.Until(c.time.ShrinkEnd), s.Config.Shrink)))
}

// explainCase explains and traces a failure that has been shrunk, and measures how many seeds show it.
func (s *subject) explainCase(ctx context.Context, c *testCase) {
	const minSampleWork = 2 * time.Second
	f := c.failure
	if c.run.UnderGoTest && (c.run.Constant || f.RealTime) && f.Crash != diagnose.CrashHang { // no schedule is to blame
		return
	}
	w, release := s.search.AcquireToInvestigate(c.state, c.test, search.Explaining, c.time.ExplainCutoff)
	defer release()
	s.findDecidingOrder(ctx, w, c)
	if f.Reproducible && needsLocus(c.test, c.run) && (c.file == nil || c.file.Accepted == "") {
		f.FindWindows(w, workLimit(w, locateWork))
	}
	investigate.RecordTraces(w, f.Test, f)
	// A hinted failure was found by preempting or delaying the test where another one fails. One such place can break
	// dozens of tests, whose rates would cost more than the search.
	if !f.Hinted && !isPlainRace(f) {
		isOver := s.investigationEnds(ctx, c, search.Explaining, minSampleWork)
		f.Sampled, f.Failing = investigate.FailureRate(w, f.Test, func() bool { return isOver() || w.OutOfTime() })
	}
}

// isPlainRace reports whether a failure is a data race in a generated input. Its accesses and that input say it all.
func isPlainRace(f *investigate.Failure) bool { return f.IsGenerated() && len(f.RacingAccesses()) > 0 }

// findDecidingOrder sets the explanation of a failure. It gets a little time even if shrinking has used up all, since a
// report needs it more than it needs the shortest schedule, unless the schedule is still too long for that to succeed.
// The first of a package gets enough for a costly test. Only the cutoff of the worker is final.
func (s *subject) findDecidingOrder(ctx context.Context, w *runner.Worker, c *testCase) {
	const minWork, minWorkOfFirst, minTime = 3 * time.Second, 15 * time.Second, 10 * time.Second
	f, workBefore := c.failure, s.workIn(c)
	if !f.Reproducible || c.explained || isPlainRace(f) {
		return
	}
	defer func() { c.explained = true }()
	least := minWork
	switch {
	case c.sharesCauseOf != nil: // Its schedule has one switch, and one bug may break many tests.
		least /= 3
	case f.IsGenerated(): // Its input explains much, and one type may have many findings.
		least /= 6
	case !s.of(f.Package).explained.Swap(true):
		least = minWorkOfFirst
	}
	investigationEnds := s.investigationEnds(ctx, c, search.Explaining, 0)
	outOfTime := func() bool {
		hasHadMinimum := s.workIn(c)-workBefore >= least || len(f.Switches) > schedule.MaxSavedSwitches
		return ctx.Err() != nil || w.OutOfTime() || hasHadMinimum && investigationEnds()
	}
	// A changed schedule can make the test spin, so its CPU time and the deadline must also stop a run.
	defer func(previous time.Time) { w.Deadline, w.OverBudget = previous, nil }(w.Deadline)
	w.OverBudget = func(running time.Duration) bool { return running > max(s.Config.Shrink, minTime) }
	w.Deadline = time.Now().Add(max(time.Until(c.time.ShrinkEnd), minTime, 2*least))
	if end, ok := ctx.Deadline(); ok && end.Before(w.Deadline) {
		w.Deadline = end
	}
	f.Explanation, f.Evidence = why.Explain(w, f.Test, f.Schedule, f.Symptom, outOfTime)
	c.explanationCut = f.Explanation == nil && outOfTime()
}

// workIn returns the work of all investigations in the package of c. They take turns, so the difference between two
// results is the work for c.
func (s *subject) workIn(c *testCase) time.Duration {
	return s.search.InvestigationWork(c.test.Package, search.Explaining)
}

// investigationEnds returns a function that reports whether a phase of investigating a failure must end. The limits of
// the failure apply once the least work or time has passed. The budget of the package does not apply while the exit
// code depends on whether the failure is a timing assumption.
func (s *subject) investigationEnds(
	ctx context.Context, c *testCase, phase search.Phase, least time.Duration,
) func() bool {
	mayBeExcused := cmp.Or(s.Timing, finding.TimingFail) != finding.TimingFail || s.Accept != ""
	f := cmp.Or(c.failure, investigate.NewFailure(c.test, c.run))
	decidesVerdict := mayBeExcused && c.isUnclassified() && !c.explained && f.Delay() > 0
	lastWork := max(c.workBefore+s.Config.Shrink, s.workIn(c)+least)
	end := time.Now().Add(max(time.Until(c.time.ShrinkEnd), least))
	return func() bool {
		isOverBudget := !decidesVerdict && s.search.ExceedsInvestigationBudget(c.test.Package, phase)
		return s.workIn(c) >= lastWork || time.Now().After(end) || ctx.Err() != nil || isOverBudget
	}
}

// announceFailure tells Config.Failing of the first failure with each symptom in a package, unless that is excused.
func (s *subject) announceFailure(f *runFailure) {
	if s.Failing == nil || !s.campaign.Judge(f.Occurrence).Fails {
		return
	}
	s.reporter.Lock()
	defer s.reporter.Unlock()
	if announced := &s.of(f.Case.test.Package).announced; !slices.Contains(*announced, f.Cause.Symptom()) {
		*announced = append(*announced, f.Cause.Symptom())
		s.Failing(f.Subject, f.Summary)
	}
}

// announce tells Config.Started that a test is about to run.
func (s *subject) announce(t runner.Test) {
	if s.Started != nil {
		s.reporter.Lock()
		defer s.reporter.Unlock()
		s.Started(t)
	}
}

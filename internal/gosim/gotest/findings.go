package gotest

import (
	"cmp"
	"context"
	"slices"
	"time"

	"gyre/harness"
	finding "gyre/internal/finding/byline"
)

// This file turns failed runs into findings. A test goes on after a failure, so most failed runs show a symptom that
// the search has seen before, and are only counted. The first run with a symptom is investigated: shrunk, traced, saved
// and reported. The job queue never calls the methods of this file concurrently, except for the work inside h.After.

// A Finding is a cause of failure, with its state and the tests that have it.
type Finding struct {
	finding.Finding
	Tests   []Test   // the tests in which it occurred, or else those for which it was saved
	Failure *Failure // the occurrence that was investigated; nil if the finding is fixed or stale
	Detail  string   // for a finding that is fixed or stale, a clause that says how Gyre can tell; it may be empty

	savedFor []Test // the tests whose saved schedules did not reproduce it
}

// A findingLog is what a search has learned about failures so far.
type findingLog struct {
	ledger   finding.Ledger
	accepted map[string]bool          // by cause; it has an entry for each cause that was saved before
	symptoms map[string]*symptomState // by name
	byCause  map[string]*Finding      // Finding.Finding is filled in at the end

	// heldBack are the failures that need a delay. They are reported last, unless the same symptom has occurred without
	// a delay by then.
	heldBack []*Failure
	failing  bool // some finding will fail the run

	divertFailure func(*Outcome) // if set, it receives the failed runs, which then become no findings; for benchmarks
}

// A symptomState says where a symptom has occurred, and how far it has been investigated.
type symptomState struct {
	tests []*testState
	// investigated is set once an investigation has begun, and conclusive if its result cannot be a timing assumption.
	investigated, conclusive bool
	cause                    string // the cause under which it was reported; empty until then
}

func (state *symptomState) addTest(t *testState) {
	if !slices.Contains(state.tests, t) {
		state.tests = append(state.tests, t)
	}
}

// entry returns the finding with a cause, and creates it if necessary.
func (l *findingLog) entry(cause string) *Finding {
	id := finding.ID(cause) // the ledger normalizes causes, and so does ID
	if l.byCause[id] == nil {
		l.byCause[id] = &Finding{}
	}
	return l.byCause[id]
}

// isAccepted reports whether a file that was saved before this search accepts a cause.
func (l *findingLog) isAccepted(cause string) bool { return l.accepted[finding.ID(cause)] }

// loadFindings prepares the search's record of findings from the saved schedules. It gives each selected test its
// files, to be replayed. It also registers the causes in the files of all tests of the packages, selected or not,
// because a cause that the user has accepted in one test is known in all.
func (s *search) loadFindings() {
	s.accepted, s.symptoms, s.byCause = map[string]bool{}, map[string]*symptomState{}, map[string]*Finding{}
	s.ledger.Timing = s.Timing
	for _, t := range s.tests {
		t.files, t.filesErr = t.loadSchedules()
	}
	for _, p := range s.packages() {
		for _, name := range p.testsWithSchedules() {
			test := Test{Package: p, Name: name}
			files, _ := test.loadSchedules() // a bad file matters only if its test is selected
			for _, file := range files {
				s.ledger.Register(file.Saved)
				id := finding.ID(file.Cause)
				s.accepted[id] = s.accepted[id] || file.Accepted != ""
				// The test may have been renamed or deleted. That is reported only if -run does not select among the tests.
				if s.Run == "" && !slices.Contains(p.testNames, name) {
					s.recordNotReproduced(test, file, finding.Diverged, "the package has no test "+name)
				}
			}
		}
	}
}

// packages returns the packages whose tests are run.
func (s *search) packages() (all []*Package) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range s.tests {
		if !slices.Contains(all, t.Package) {
			all = append(all, t.Package)
		}
	}
	return all
}

// stateOf returns the state of a test of the search.
func (s *search) stateOf(test Test) *testState {
	return s.tests[slices.IndexFunc(s.tests, func(t *testState) bool {
		return t.Package == test.Package && t.Name == test.Name
	})]
}

// subject returns the name of a test in the list of findings, which includes its package if there are several.
func (s *search) subject(t Test) string {
	if slices.ContainsFunc(s.tests, func(other *testState) bool { return other.Package != t.Package }) {
		return t.Package.shortName() + "." + t.Name
	}
	return t.Name
}

// recordReplay records the result of replaying a saved schedule of t. A failure that was reproduced is handled like one
// that the search found. Otherwise the ledger learns whether the test passed or could not follow the schedule.
func (s *search) recordReplay(ctx context.Context, h *harness.Hunt[*jobResult], t *testState, r replay) {
	switch r.verdict {
	case replayReproduced:
		// An edit of the code has changed the name of the cause, though it is the same failure.
		if r.newCause != "" {
			s.renameFinding(r.file, r.newCause)
		}
		r.failure.file, r.failure.outdated = r.file, r.outdated
		s.recordFailure(ctx, h, t, r.test, *r.failure)
	case replayPasses:
		s.recordNotReproduced(t.Test, r.file, finding.Passed, r.detail)
	case replayNotFollowed:
		s.recordNotReproduced(t.Test, r.file, finding.Diverged, r.detail)
	case replayOutOfTime: // without an answer, the finding has no state
	}
}

func (s *search) recordNotReproduced(t Test, file *scheduleFile, result finding.Replay, detail string) {
	saved := file.Saved
	if saved.Cause == "" {
		saved.Cause = "the failure saved in " + saved.Path
	}
	s.ledger.NotReproduced(saved, s.subject(t), result)
	e := s.entry(saved.Cause)
	e.savedFor, e.Detail = append(e.savedFor, t), detail
}

// recordFailure records the symptoms of a failed run (the ways in which it failed), and queues an investigation of each
// that the run says something new about. t is the state of the test in the search, and test describes how it was run.
// If the run hung, the test gets no more jobs.
func (s *search) recordFailure(ctx context.Context, h *harness.Hunt[*jobResult], t *testState, test Test, r failedRun) {
	if s.divertFailure != nil { // Benchmarks take the failed runs themselves.
		s.divertFailure(&r.outcome)
		return
	}
	for _, sym := range r.outcome.symptoms {
		// Each symptom is investigated with its own copy of the run. A saved schedule belongs only to the main symptom.
		run := r
		if sym.name != r.outcome.symptom {
			run.file = nil
		}
		test.focus, run.outcome.symptom = sym.name, sym.name
		if needsInvestigation := s.recordSymptom(t, sym, &run); needsInvestigation {
			s.queueInvestigation(ctx, h, t, test, &run)
		}
	}
	// Each further run that hangs would take as long as the timeout, and the search has failed anyway.
	if r.outcome.stopped() && !s.isAccepted(r.outcome.symptom) {
		t.closed.Store(true)
	}
}

// recordSymptom notes that a run of t has shown sym, and reports whether that run must be investigated. It must be if
// it is the first with the symptom, the first that is conclusive, or the replay of a saved schedule. A run is
// conclusive unless an injected delay may merely have broken a timing assumption of the test.
func (s *search) recordSymptom(t *testState, sym symptom, run *failedRun) (needsInvestigation bool) {
	state := s.symptoms[sym.name]
	if state == nil {
		state = &symptomState{}
		s.symptoms[sym.name] = state
	}
	if !t.isGroup() { // only the investigation can tell which member of a group has failed
		state.addTest(t)
	}
	conclusive := !sym.mayBeTiming || totalDelay(run.outcome.Switches) == 0
	isFirst, isFirstConclusive, isReplay := !state.investigated, conclusive && !state.conclusive, run.file != nil
	needsInvestigation = isFirst || isFirstConclusive || isReplay
	if !needsInvestigation {
		return false
	}
	state.investigated = true
	if conclusive {
		state.conclusive = true
		s.failing = s.failing || !s.isAccepted(sym.name)
	}
	return true
}

// queueInvestigation queues a job that investigates a failed run of test, and then reports the failure. If that is to
// end the search, as with FailFast, it stops the job queue h.
func (s *search) queueInvestigation(
	ctx context.Context, h *harness.Hunt[*jobResult], t *testState, test Test, run *failedRun,
) {
	var f *Failure
	investigate := func() {
		w, release := s.acquireWorker(t, time.Time{})
		defer release()
		f = s.investigate(ctx, w, test, run)
	}
	report := func() {
		s.publishOrHoldBack(f)
		if s.stopEarly() {
			h.Stop()
		}
	}
	h.After(investigate, report)
}

// publishOrHoldBack publishes an investigated failure, and makes other tests try its preemptions and delays. A failure
// that needs an injected delay may be a mere timing assumption of the test. It is held back until the end of the
// search, in case the same symptom also occurs without a delay.
func (s *search) publishOrHoldBack(f *Failure) {
	s.symptoms[f.symptom].addTest(s.stateOf(f.Test))
	needsDelay := f.Rank() == finding.Timing
	if ignoredByUser := needsDelay && s.Timing == finding.TimingOff; !ignoredByUser {
		s.addHints(f)
	}
	if needsDelay {
		s.heldBack = append(s.heldBack, f)
		if s.failsOnTiming() && !s.isAccepted(f.Cause()) {
			s.failing = true
		}
		return
	}
	s.symptoms[f.symptom].conclusive = true
	s.publish(f)
}

func (s *search) failsOnTiming() bool {
	return s.Timing != finding.TimingWarn && s.Timing != finding.TimingOff
}

// publish makes an investigated failure a finding: it enters the failure into the ledger, which tracks findings by
// their cause, and saves or refreshes its schedule file. If it is the first failure with its cause, it is announced.
func (s *search) publish(f *Failure) {
	cause, file := f.Cause(), f.file // file is the saved schedule that led to f, or nil if the search found f
	if file != nil && file.Cause != "" && finding.ID(file.Cause) != finding.ID(cause) {
		// The schedule was saved for another cause. f may have cut the run short, so that cause may still exist.
		s.recordNotReproduced(f.Test, file, finding.Diverged, "the test now fails in another way under it")
		file = nil
	}

	state, e := s.symptoms[f.symptom], s.entry(cause)
	needsDelay := f.Rank() == finding.Timing
	if needsDelay && s.Timing == finding.TimingOff { // The user does not want to hear of such failures.
		return
	}
	// The cause of a symptom that was published before takes precedence over one that blames a delay.
	superseded := needsDelay && state.cause != ""
	causeReported := e.Failure != nil
	switch {
	case file != nil: // The ledger must always learn that a saved schedule still fails.
		if !superseded {
			state.cause = cause
		}
		s.recordReproduced(f, file)
	case superseded || causeReported: // f adds nothing.
		return
	default:
		state.cause = cause
		s.saveFound(f)
		s.ledger.Observe(s.occurrence(f, f.Test))
	}
	if !causeReported {
		e.Failure = f
		s.announceFinding(f, cause)
	}
}

// recordReproduced tells the ledger that the saved schedule in file has reproduced its failure, f. It rewrites the file
// if that is outdated or names no cause.
func (s *search) recordReproduced(f *Failure, file *scheduleFile) {
	f.SavedTo, f.Replayed = file.Path, true
	if f.outdated || file.Cause == "" {
		f.refresh(file)
	}
	s.ledger.Reproduced(file.Saved, s.occurrence(f, f.Test))
}

// announceFinding counts f, the first failure with its cause, as a finding and passes it to s.Found. A known finding is
// passed on only if s.ExplainKnown is set.
func (s *search) announceFinding(f *Failure, cause string) {
	f.Finding, _ = s.ledger.Lookup(cause)
	s.failing = s.failing || f.Finding.Fails
	s.published.Add(1)
	if f.Finding.State != finding.Known || s.ExplainKnown {
		s.reporter.Lock()
		defer s.reporter.Unlock()
		s.Found(f)
	}
}

// saveFound saves the schedule of a failure that the search has found and no saved schedule has reproduced. A cause
// needs only one file. So if it has one already, no other is added, and the file is refreshed if it belongs to this
// test.
func (s *search) saveFound(f *Failure) {
	id := finding.ID(f.Cause())
	// s.accepted has an entry for every saved cause, accepted or not.
	if _, savedBefore := s.accepted[id]; !savedBefore {
		f.save()
		return
	}
	files, _ := f.loadSchedules() // a bad file has been reported already
	for _, file := range files {
		if finding.ID(file.Cause) == id && file.schedule.Sub == f.Test.Sub {
			f.refresh(file)
			return
		}
	}
}

func (s *search) occurrence(f *Failure, t Test) finding.Occurrence {
	return finding.Occurrence{
		Cause: f.Cause(), Subject: s.subject(t), Summary: f.Summary(), Rank: f.Rank(), Delay: f.Delay(), File: f.SavedTo,
	}
}

// finishFindings completes the findings at the end of the search, and fills in s.Findings. It publishes the failures
// that were held back because they need a delay, and accepts all findings if s.Accept gives a reason.
func (s *search) finishFindings() {
	// The first failure of a cause stands for it, so begin with the shortest delay.
	slices.SortStableFunc(s.heldBack, func(a, b *Failure) int { return cmp.Compare(a.Delay(), b.Delay()) })
	for _, f := range s.heldBack {
		s.publish(f)
	}
	s.assignCausesToTests()
	if s.Accept != "" {
		s.AcceptErr = s.ledger.Accept(s.Accept)
	}
	s.listFindingsWithTests()
}

// assignCausesToTests attributes the cause of each published symptom to all tests that showed the symptom, both in the
// ledger and in the tests' states. A symptom is not investigated in each test, but taken to have the same cause in all.
func (s *search) assignCausesToTests() {
	for _, state := range s.symptoms {
		if state.cause == "" { // The symptom was not published.
			continue
		}
		f := s.entry(state.cause).Failure
		for _, t := range state.tests {
			s.ledger.Observe(s.occurrence(f, t.Test))
			t.causes = append(t.causes, finding.ID(state.cause))
		}
	}
}

// listFindingsWithTests adds each finding of the ledger to s.Findings, with the tests that it affects.
func (s *search) listFindingsWithTests() {
	for _, found := range s.ledger.Findings() {
		e := s.entry(found.Cause)
		e.Finding = found
		for _, t := range s.tests {
			if slices.Contains(t.causes, found.ID) {
				e.Tests = append(e.Tests, t.Test)
			}
		}
		switch {
		case e.Failure == nil: // It did not occur this time, and is known only from saved schedules.
			e.Tests = e.savedFor
		// A saved schedule has reproduced it with a delay, but its symptom was assigned to a cause that needs none.
		case len(e.Tests) == 0:
			e.Tests = []Test{e.Failure.Test}
		}
		s.Findings = append(s.Findings, *e)
	}
}

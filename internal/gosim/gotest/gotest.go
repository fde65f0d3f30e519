// Package gotest runs the tests of Go packages under many deterministic schedules. The tests need no change: their
// binary is built with package overlay, and a seed decides how its goroutines interleave. A test that uses
// testing/synctest is scheduled inside its bubble; for any other test the whole process is simulated.
//
// [Run] takes each test through these stages: the default schedule and the saved ones, with triage of tests that
// always fail (triage.go); the exhaustive search, if requested (exhaustive.go); and seeds (seeds.go; schedule.go
// defines what a seed means, budget.go how many a test gets, and leftover.go which share a process). Failed runs are
// grouped into findings (symptom.go, findings.go). One run of each is shrunk (shrink.go, delays.go), explained
// (explain.go, trace.go) and saved (schedulefile.go), and its switches are tried in the other tests (hints.go). Some
// seeds run the tests of a package together (together.go). Text that a test process prints is classified in one place,
// diagnose.go.
package gotest

import (
	"context"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"gyre/harness"
	"gyre/internal/finding"
	"gyre/internal/gosim/overlay"
	"gyre/internal/parallel"
)

// Config says which tests to run, and for how long.
type Config struct {
	Patterns []string      // packages, as for go test
	Build    []string      // flags for go list and go build, such as -tags
	Run      string        // the tests to run, as for go test -run
	Skip     string        // the tests to skip, as for go test -skip
	Args     []string      // extra arguments for the test binaries
	First    uint64        // the first seed
	Count    uint64        // the number of seeds for each test; 0 if only For ends the search
	For      time.Duration // the time limit of the search, without the build; 0 for none
	Budget   time.Duration // the CPU time for each package, which decides how many of the Count seeds are run; 0 for all
	Workers  int           // the number of test processes that run at a time
	Timeout  time.Duration // the limit for one run, in real time
	Repeat   int           // how often to run each seed; 0 means once
	Shrink   time.Duration // the time limit for shrinking one failure
	FailFast bool          // stop at the first finding that fails the run
	All      bool          // search the interleavings of each test exhaustively before running seeds
	Leaks    bool          // a goroutine leak is a failure even if it occurs under every schedule

	Shuffle   *int64 // the value of -test.shuffle among Args, or nil
	CheckArgs bool   // Run fails with an UndefinedFlagError if the tests of a package do not accept Args
	FullPaths bool   // printed paths are absolute
	KeepLogs  bool   // keep what Test.Log returns
	CacheDir  string // where the results of packages are cached; empty if they are not

	Timing       finding.TimingPolicy // what becomes of failures that need a delay
	Accept       string               // if set, the reason with which all findings are accepted at the end
	ExplainKnown bool                 // trace the findings that are accepted, and pass them to Found

	// Calls of these functions never overlap.
	Show    func(Progress) // receives progress reports; it may be nil
	Started func(Test)     // is called before the first run of a test, perhaps more than once; it may be nil
	Found   func(*Failure) // receives one failure for each cause

	skipFullBuild bool // spares a test of this package the second compilation of the standard library that All needs
}

// A search is one call of Run in progress.
type search struct {
	*Config
	Result
	findingLog
	idle      chan *worker // the workers that have no job
	listed    []*Package   // all that match the patterns
	tests     []*testState
	groups    []*testState  // see together.go
	hints     []hint        // guarded by mu
	began     time.Time     // when Run was called
	opening   bool          // see runOpeningSeeds; guarded by mu
	started   time.Time     // when the build had finished
	runs      atomic.Uint64 // counts the runs of all workers
	published atomic.Int64  // counts the findings that have been reported
	mu        sync.Mutex    // guards the timeShare of each test, and its Test against progress reports
	reporter  progressReporter

	cpuAtStart      time.Duration // Gyre's own CPU time when the build had finished
	overheadPercent atomic.Int64  // see measureOverhead
}

// A testState is what the search knows about one test. Workers read the atomic fields while they run it.
type testState struct {
	Test
	closed           atomic.Bool          // the test gets no more jobs: it was skipped, or it hangs
	isolated         atomic.Bool          // each seed needs its own process
	nondeterministic atomic.Bool          // the same seed gave different runs
	firstRunDiffers  atomic.Bool          // the first run in a process differs from later ones
	quick            bool                 // a run takes less than a second
	moved            atomic.Pointer[Test] // the real-time version of the test, once a seed has shown that it needs one
	starvation       []overlay.Switch     // see starvationDelays
	timeShare

	files     []*scheduleFile // its saved schedules
	filesErr  error           // why some of them cannot be read
	replays   []replay        // what became of them
	sightings sync.Map        // the set of its sightings
	causes    []string        // the IDs of its findings; filled in at the end
}

// current returns the test as it is run now, which differs from t.Test after a move to real time.
func (t *testState) current() Test {
	if moved := t.moved.Load(); moved != nil {
		return *moved
	}
	return t.Test
}

// Run builds the test binaries and runs each test: first with the default schedule and its saved schedules, then
// exhaustively if c.All is set, and then with seeds. It calls c.Found for each finding, after shrinking it. If ctx
// is canceled during the search, it returns the result so far together with the context's error.
func Run(ctx context.Context, c *Config) (*Result, error) {
	s := &search{Config: c, idle: make(chan *worker, c.Workers), reporter: progressReporter{show: c.Show}}
	s.began = time.Now()
	defer func() { s.Wall = time.Since(s.began) }()
	dir, err := os.MkdirTemp("", "gyre-test")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // leftover temporary files do no harm
	if err := s.prepare(ctx, dir); err != nil {
		return nil, err
	}
	return s.runTests(ctx)
}

// runTests is the part of Run that follows the build. It creates the workers, loads the cached results and the saved
// findings, searches the tests, and returns the summarized result. It updates the cache only if the search ran to its
// end.
func (s *search) runTests(ctx context.Context) (*Result, error) {
	c := s.Config
	for i := range c.Workers {
		// Each worker talks to its test processes through its own shared memory.
		b, err := overlay.NewSharedMem()
		if err != nil {
			return nil, err
		}
		defer b.Close()
		s.idle <- &worker{
			board: b, timeout: c.Timeout, args: c.Args, number: i, repeat: max(1, c.Repeat), runs: &s.runs,
			reporter: &s.reporter, firstSeed: c.First, seedCount: c.Count,
		}
	}
	if s.CheckArgs {
		if err := s.checkArgs(); err != nil {
			return nil, err
		}
	}
	s.loadCache(ctx)
	s.started, s.cpuAtStart = time.Now(), overlay.CPUTime(os.Getpid())
	s.loadFindings()
	if len(s.tests) > 0 {
		s.searchWithProgress(ctx)
	}
	s.Searched = time.Since(s.started)
	s.collectCoverage()
	s.summarize()
	if ranToEnd := ctx.Err() == nil && !s.stopEarly(); ranToEnd {
		s.storeCache()
	}
	return &s.Result, ctx.Err()
}

// searchWithProgress searches the tests for failures, and reports its progress every second.
func (s *search) searchWithProgress(ctx context.Context) {
	stopReporting := everySecond(func() {
		s.measureOverhead()
		s.reportProgress()
	})
	s.runStages(ctx)
	// Cached tests come last, because they must still be tried at the places where other tests have failed.
	s.restoreCached(ctx)
	stopReporting()
}

// runStages takes all tests through the stages of the search: default and saved schedules, the exhaustive search if
// s.All is set, and random seeds. Tests whose first run did not fit into their share of the time get another try with
// the time that the others have left.
func (s *search) runStages(ctx context.Context) {
	s.startTests(ctx)
	if s.All && !s.stopEarly() {
		parallel.Run(ctx, s.exhaustiveJobs(ctx), s.Workers)
	}
	s.formGroups() // A group is the tests of a package that can run together.
	if len(s.groups) > 0 && !s.stopEarly() {
		parallel.Run(ctx, s.groupJobs(ctx), s.Workers)
	}
	s.allot() // Divide each package's budget among its tests.
	s.runOpeningSeeds(ctx)
	// The first seeds have found the easy bugs. Next, run racing operations in the opposite order. Those failures are
	// recorded after the remaining seeds, because a failure that a seed finds as well has a better trace.
	recordReversals := s.reverseRaces(ctx)
	s.runAllSeeds(ctx)
	recordReversals()
	if s.stopEarly() {
		return
	}
	if retried := s.startTests(ctx); retried > 0 {
		s.allot()
		s.runAllSeeds(ctx)
	}
}

// startTests runs the default and the saved schedules of the open tests that have not completed them, and returns the
// number of these tests.
func (s *search) startTests(ctx context.Context) int {
	tests := slices.DeleteFunc(slices.Clone(s.tests), func(t *testState) bool { return t.ready || t.closed.Load() })
	if len(tests) > 0 { // to the queue, a count of 0 means no limit
		parallel.Run(ctx, s.initialJobs(ctx, tests), s.Workers)
	}
	return len(tests)
}

// deadline returns the time at which the search ends, or the zero time if it has no time limit.
func (s *search) deadline() time.Time {
	if s.For == 0 {
		return time.Time{}
	}
	return s.started.Add(s.For)
}

// acquireWorker waits for an idle worker to run t, and sets its deadline. The caller must call the returned function to
// release it.
func (s *search) acquireWorker(t *testState, deadline time.Time) (*worker, func()) {
	w := <-s.idle
	w.deadline, w.overBudget = deadline, nil
	occupy := func(workers int) {
		s.mu.Lock()
		defer s.mu.Unlock()
		t.occupied += workers
	}
	occupy(1)
	return w, func() {
		occupy(-1)
		s.idle <- w
	}
}

// initialJobs returns a job queue with one job for each test, which runs the default schedule and the test's saved
// schedules. The queue calls Play on a worker to run a job, and Take to merge its result.
func (s *search) initialJobs(ctx context.Context, tests []*testState) *harness.Hunt[*jobResult] {
	h := &harness.Hunt[*jobResult]{Count: uint64(len(tests))}
	h.Play = func(n uint64) *jobResult {
		testsLeft := len(tests) - int(n)
		return s.runInitialJob(tests[n], testsLeft)
	}
	h.Take = func(n uint64, r *jobResult) bool {
		s.recordInitialJob(tests[n], r)
		return s.collect(ctx, h, tests[n], r)
	}
	return h
}

// runInitialJob runs the default schedule and the saved schedules of t. So that one slow test cannot starve the others,
// it gets only its share of the remaining time, as one of testsLeft tests.
func (s *search) runInitialJob(t *testState, testsLeft int) *jobResult {
	if t.filesErr != nil {
		return &jobResult{test: t.Test, skipped: &SkippedTest{t.Test, BadScheduleFile, t.filesErr.Error()}}
	}
	w, release := s.acquireWorker(t, s.deadline())
	defer release()
	start := time.Now()
	w.deadline = s.shareDeadline(testsLeft) // computed only now, since waiting for the worker takes time
	if w.outOfTime() {
		return &jobResult{test: t.Test, outOfTime: true}
	}
	s.announce(t.Test)
	r := w.runInitial(t.Test, t.files)
	// Drop the test's output unless it was asked for, or shows that -run matched no subtest, which is checked later.
	if !s.KeepLogs && !r.test.MatchedNothing() {
		r.test.log = ""
	}
	r.took = time.Since(start)
	return r
}

// recordInitialJob stores in t what its first runs, r, have shown about the test and its cost. The search plans the
// test's seeds from that.
func (s *search) recordInitialJob(t *testState, r *jobResult) {
	t.Package.firstRunsCPU.Add(int64(r.cpu))
	s.mu.Lock()
	defer s.mu.Unlock()
	t.Test, t.replays, t.starvation = r.test, r.replays, r.starvation
	t.ready = !r.outOfTime
	t.quick, t.took, t.cpu, t.firstSteps = r.quick, r.took, r.cpu, r.firstSteps
	t.assigned, t.completed = r.seeds, r.seeds // examining a goroutine leak may have run some seeds already
}

// seedJobs returns the job queue for the random search, which runs until the seeds or the time are used up. Each job
// runs one test, or a group of tests that share a process, with its next seeds or with hints. A hint is a place in the
// code at which a preemption or a delay has made another test fail. The queue calls Play on a worker to run a job, and
// Take to merge its result.
func (s *search) seedJobs(ctx context.Context) *harness.Hunt[*jobResult] {
	h := &harness.Hunt[*jobResult]{}
	h.Play = func(uint64) *jobResult {
		job, ok := s.nextSeeds()
		if !ok {
			return &jobResult{outOfTime: true}
		}
		t := job.test
		w, release := s.acquireWorker(t, s.deadline())
		defer release()
		start := time.Now()
		// Seeds must leave some CPU time for investigating failures. Hints fail far more often, and may use that too.
		if job.kind != applyHints {
			w.overBudget = func(running time.Duration) bool { return s.exceedsBudget(t.Package, running) }
		}
		r := w.runJob(ctx, job)
		s.vetFailures(w, t, r)
		r.took = time.Since(start)
		s.recordUsage(r) // not in Take, which waits for all earlier jobs
		return r
	}
	h.Take = func(_ uint64, r *jobResult) bool {
		if r.state == nil { // no seeds or no time are left
			h.Stop()
			return true
		}
		return s.collect(ctx, h, r.state, r)
	}
	return h
}

// vetFailures checks that the failures in r, the result of a job of test t, are not artifacts of the simulation. If one
// is, it drops them all, and the test is either skipped or continues with the real clock and scheduler.
func (s *search) vetFailures(w *worker, t *testState, r *jobResult) {
	if t.isGroup() {
		s.vetGroupFailures(w, t, r)
		return
	}
	for _, failure := range r.seedFailures {
		confirmed := w.confirmFailure(r.test, failure) // may run the test again, in real time
		if isArtifact := confirmed.failure == nil; isArtifact {
			r.seedFailures, r.skipped = nil, confirmed.skipped
			if confirmed.test.RealTime {
				s.moveToRealTime(t, confirmed.test)
			}
			return
		}
	}
}

// collect merges r, the result of one job, into the state t of its test, and reports whether the search should
// continue. A result that skips the test closes it, so that it gets no more jobs. Otherwise the job's replays of saved
// schedules and its failures are recorded. The job queue h never calls collect concurrently.
func (s *search) collect(ctx context.Context, h *harness.Hunt[*jobResult], t *testState, r *jobResult) bool {
	if r.nondeterministic {
		t.nondeterministic.Store(true)
	}
	switch {
	case r.skipped != nil:
		if !t.closed.Load() { // several jobs of one test may find a reason
			s.Skipped = append(s.Skipped, *r.skipped)
		}
		t.closed.Store(true)
	default:
		for _, replay := range r.replays {
			s.recordReplay(ctx, h, t, replay)
		}
		// Besides the seeds that failed in a new way, there may be a failed run that ended the job.
		for _, failure := range append(r.seedFailures, r.failure) {
			if failure != nil {
				s.recordFailure(ctx, h, t, r.test, *failure)
			}
		}
	}
	s.reportProgress()
	return !s.stopEarly()
}

// stopEarly reports whether a finding has ended the search, as with -failfast.
func (s *search) stopEarly() bool { return s.FailFast && s.failing }

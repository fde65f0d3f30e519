// Package gotest runs the tests of Go packages under many deterministic schedules. The tests need no change: their
// binary is built with package overlay, and a seed decides how its goroutines interleave. A test that uses
// testing/synctest is scheduled inside its bubble; for any other test the whole process is simulated.
//
// The tests are the subject of a campaign (subject.go, saved.go, base.go, problems.go). [Run] takes each test through
// these stages: the default schedule, with triage of tests that always fail (triage.go); the saved schedules; the
// exhaustive search, if requested (exhaustive.go); and seeds (seeds.go; schedule.go defines what a seed means,
// budget.go how many a test gets, and leftover.go which share a process). Some seeds run a package's tests together
// (together.go), and one run does so in real time (plainrun.go). A failed run has symptoms (symptom.go, identity.go).
// One run of each is shrunk (shrink.go, delays.go) and explained (explain.go, trace.go), and its switches are tried in
// the other tests (hints.go). Text that a test process prints is classified in one place, diagnose.go.
package gotest

import (
	"cmp"
	"context"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
	"gyre/internal/gosim/overlay"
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

	Vet string // the value of go test's -vet
	// TimeoutGiven means that the user has set Timeout, so that go test would apply it to the time that a test waits.
	TimeoutGiven bool

	Shuffle   *int64 // the value of -test.shuffle among Args, or nil
	CheckArgs bool   // Run fails with an UndefinedFlagError if the tests of a package do not accept Args
	FullPaths bool   // printed paths are absolute
	KeepLogs  bool   // keep what Test.Log returns
	CacheDir  string // where the results of packages are cached; empty if they are not

	Timing       finding.TimingPolicy // what becomes of failures that need a delay
	Accept       string               // if set, the reason with which all findings are accepted at the end
	ExplainKnown bool                 // trace the findings that are accepted, and pass them to Found

	Base *gitbase.Base // if set, a new finding that this version has too does not fail the run
	// AcceptCommand returns the command that accepts the findings of a package for a reason. It may be nil.
	AcceptCommand func(p *Package, reason string) string

	// Calls of these functions never overlap.
	Show    func(Progress) // receives progress reports; it may be nil
	Started func(Test)     // is called before the first run of a test, perhaps more than once; it may be nil
	Found   func(*Failure) // receives one failure for each cause

	dir           string // where the go command runs; empty for the working directory
	skipFullBuild bool   // spares a test of this package the second compilation of the standard library that All needs
}

// A search is one call of Run in progress.
type search struct {
	*Config
	Result

	campaign *campaign.Campaign[*testCase]
	propose  func(round)        // has the campaign run a round, and returns when that is done
	ended    bool               // the campaign wants no more rounds
	problems []campaign.Problem // those that Unfinished cannot derive; guarded by mu
	tempDir  string
	ends     atomic.Pointer[time.Time] // see deadline

	divertFailure func(*Outcome) // if set, it receives the failed runs, which then become no findings; for benchmarks
	idle          chan *worker   // the workers that have no job
	listed        []*Package     // all that match the patterns
	tests         []*testState
	groups        []*testState  // see together.go
	began         time.Time     // when Run was called
	opening       bool          // see runOpeningSeeds; guarded by mu
	started       time.Time     // when the build had finished
	runs          atomic.Uint64 // counts the runs of all workers
	published     atomic.Int64  // counts the findings that have been reported
	mu            sync.Mutex    // guards the timeShare of each test, and its Test against progress reports
	reporter      progressReporter

	cpuAtStart      time.Duration // Gyre's own CPU time when the build had finished
	overheadPercent atomic.Int64  // see measureOverhead
	comparisonCPU   atomic.Int64  // that of the processes which compare failures with the base, in nanoseconds
}

// A testState is what the search knows about one test. Workers read the atomic fields while they run it.
type testState struct {
	Test
	closed           atomic.Bool          // the test gets no more jobs: it was skipped, or it hangs
	isolated         atomic.Bool          // each seed needs its own process
	nondeterministic atomic.Bool          // the same seed gave different runs
	firstRunDiffers  atomic.Bool          // the first run in a process differs from later ones
	runsOnce         bool                 // it is a group that gets no seeds
	quick            bool                 // a run takes less than a second
	moved            atomic.Pointer[Test] // the real-time version of the test, once a seed has shown that it needs one
	starvation       []overlay.Switch     // see starvationDelays
	timeShare

	sightings sync.Map // the set of its sightings

	// These describe its run under the default schedule, for its plain run.
	waits, firstCPU  time.Duration
	uses             overlay.Uses
	unfitForPlainRun atomic.Bool // it has crashed, hung or exited
	skipsItself      bool

	hasFinding, fails bool // filled in at the end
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
	s.tempDir = dir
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
			checksGoTest: c.Base != nil || c.Timing == finding.TimingWarn,
		}
	}
	if s.CheckArgs {
		if err := s.checkArgs(); err != nil {
			return nil, err
		}
	}
	s.loadCache(ctx)
	s.started, s.cpuAtStart = time.Now(), overlay.CPUTime(os.Getpid())
	s.campaign = s.newCampaign()
	stopReporting := everySecond(func() {
		s.measureOverhead()
		s.reportProgress()
	})
	report, err := s.campaign.Run(ctx)
	stopReporting()
	s.Searched = time.Since(s.started)
	s.collectCoverage()
	s.summarize(report)
	if ctx.Err() == nil && err == nil && !(s.FailFast && s.ended) {
		s.storeCache()
	}
	return &s.Result, cmp.Or(ctx.Err(), err)
}

// runStages proposes the rounds of all stages of the search. The campaign replays the saved schedules after the first
// runs, which show how each test must be run.
func (s *search) runStages(ctx context.Context) {
	s.propose(s.firstRuns())
	s.formGroups()
	s.propose(s.firstRunsOfGroups())
	// A plain run is best made last, without the tests that can hang. But it is owed, and a time limit would cut it off.
	if s.For > 0 {
		r := s.plainRuns()
		r.First = true
		s.propose(r)
	}
	s.propose(round{}) // the replays, after which the clock of the search runs
	s.ends.Store(new(s.campaign.Deadline()))
	if s.All {
		s.propose(s.exhaustiveRuns(ctx))
	}
	s.allot() // Divide each package's budget among its tests.
	s.runOpeningSeeds(ctx)
	// The first seeds have found the easy bugs. Next, run racing operations in the opposite order. Those failures are
	// recorded after the remaining seeds, because a failure that a seed finds as well has a better trace.
	recordReversals := s.reverseRaces(ctx)
	s.runAllSeeds(ctx)
	recordReversals()
	s.propose(s.plainRuns())
}

// packages returns the packages whose tests are run.
func (s *search) packages() (all []*Package) {
	for _, p := range s.listed {
		if len(p.states) > 0 {
			all = append(all, p)
		}
	}
	return all
}

// deadline returns the time at which the search ends. It is zero if there is no time limit, or none yet.
func (s *search) deadline() time.Time {
	if end := s.ends.Load(); end != nil {
		return *end
	}
	return time.Time{}
}

// acquireWorker waits for an idle worker to run t, and sets its deadline. The caller must call the returned function to
// release it.
func (s *search) acquireWorker(t *testState, deadline time.Time) (*worker, func()) {
	w := <-s.idle
	w.deadline, w.overBudget, w.account = deadline, nil, nil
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

// firstRuns returns the round that runs each test under the default schedule, except for those that are cached.
func (s *search) firstRuns() round {
	tests := slices.DeleteFunc(slices.Clone(s.tests), func(t *testState) bool { return t.closed.Load() })
	return round{First: true, Count: uint64(len(tests)), Run: func(n uint64) runResult {
		t := tests[n]
		w, release := s.acquireWorker(t, time.Time{})
		defer release()
		start := time.Now()
		s.announce(t.Test)
		r := w.runInitial(t.Test)
		// Drop the test's output unless it was asked for, or shows that -run matched no subtest, which is checked later.
		if !s.KeepLogs && !r.test.MatchedNothing() {
			r.test.log = ""
		}
		r.took = time.Since(start)
		return s.resultOf(t, r, func() { s.recordInitialJob(t, r) })
	}}
}

// recordInitialJob stores in t what its first runs, r, have shown about the test and its cost. The search plans the
// test's seeds from that.
func (s *search) recordInitialJob(t *testState, r *jobResult) {
	t.Package.firstRunsCPU.Add(int64(r.cpu))
	// The clock of a bubble is fake under go test too, and package testing does not count it.
	if s.TimeoutGiven && r.waits > s.Timeout && r.skipped == nil && !r.test.RealTime {
		s.addProblem(r.test, outlastsTimeout, "it takes "+r.waits.Round(time.Millisecond).String())
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	t.Test, t.starvation, t.ready = r.test, r.starvation, !r.outOfTime
	t.quick, t.took, t.cpu, t.firstSteps = r.quick, r.took, r.cpu, r.firstSteps
	t.waits, t.firstCPU, t.uses = r.waits, r.cpu, r.uses
	t.skipsItself = r.skipped != nil && r.skipped.Reason == SkipsItself
	t.assigned, t.completed = r.seeds, r.seeds // examining a goroutine leak may have run some seeds already
}

// seedRuns returns a round of the random search, which goes on until the seeds or the time are used up. Each job runs
// one test, or a group of tests that share a process, with its next seeds or with hints. A hint is a place in the code
// at which a preemption or a delay has made another test fail.
func (s *search) seedRuns(ctx context.Context) round {
	return round{Count: campaign.Unlimited, Run: func(uint64) runResult {
		job, ok := s.nextSeeds()
		if !ok {
			return runResult{Last: true}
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
		s.recordUsage(r) // not when it is merged, which waits for all earlier jobs
		return s.resultOf(t, r, nil)
	}}
}

// vetFailures removes from r, the result of a job of test t, the failures that are artifacts of the simulation. If
// there is one, the test is either skipped or continues with the real clock and scheduler.
func (s *search) vetFailures(w *worker, t *testState, r *jobResult) {
	if t.isGroup() {
		s.vetGroupFailures(w, t, r)
		return
	}
	r.seedFailures = slices.DeleteFunc(r.seedFailures, func(failure *failedRun) bool {
		confirmed := w.confirmFailure(r.test, failure)       // may run the test again, in real time
		if confirmed.failure != nil || confirmed.outOfTime { // What could not be cleared in time stands.
			return false
		}
		r.skipped = cmp.Or(r.skipped, confirmed.skipped)
		if confirmed.test.RealTime {
			s.moveToRealTime(t, confirmed.test)
		}
		return true
	})
}

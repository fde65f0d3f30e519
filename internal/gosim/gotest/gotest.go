// Package gotest runs the tests of Go packages under many deterministic schedules, as the subject of a campaign. The
// tests need no change: their binary is built with package overlay, and a seed decides how its goroutines interleave. A
// test that uses testing/synctest is scheduled inside its bubble; for any other test the whole process is simulated.
//
// [Run] takes each test through these stages: the default schedule, the saved schedules, the exhaustive search if
// requested, and seeds. Some seeds run a package's tests together, and one run does so in real time. The packages below
// this one do the work. Each imports only those above it in this list:
//
//	progress     tells the user what is going on
//	source       finds and names the code at a position
//	build        lists packages, selects tests and compiles them
//	diagnose     turns the output of a run into symptoms
//	runner       runs one test under one schedule, and defines what a seed means
//	triage       gives a test its first run, and tells bugs from artifacts of the simulation
//	exhaustive   runs every interleaving of a test
//	schedule     saves a schedule, and follows it after edits
//	investigate  shrinks and explains a failure
//	standalone   builds a binary that replays a schedule for a debugger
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
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/progress"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/triage"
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
	AcceptCommand func(p *build.Package, reason string) string

	// Calls of these functions never overlap.
	Show    func(progress.Status)      // receives progress reports; it may be nil
	Started func(runner.Test)          // is called before the first run of a test, perhaps more than once; it may be nil
	Found   func(*investigate.Failure) // receives one failure for each cause

	skipFullBuild bool // spares a test of this package the second compilation of the standard library that All needs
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

	// if set, it receives the failed runs, which then become no findings; for benchmarks
	divertFailure func(*diagnose.Outcome)
	idle          chan *runner.Worker // the workers that have no job
	listed        []*build.Package    // all that match the patterns
	tests         []*testState
	groups        []*testState // see together.go
	began         time.Time    // when Run was called
	opening       bool         // see runOpeningSeeds; guarded by mu
	started       time.Time    // when the build had finished
	pool          runner.Pool  // what the workers share
	byPackage     sync.Map     // see of
	published     atomic.Int64 // counts the findings that have been reported
	mu            sync.Mutex   // guards the timeShare of each test, and its Test against progress reports
	reporter      progress.Reporter

	cpuAtStart      time.Duration // Gyre's own CPU time when the build had finished
	overheadPercent atomic.Int64  // see measureOverhead
	comparisonCPU   atomic.Int64  // that of the processes which compare failures with the base, in nanoseconds
}

// A testState is what the search knows about one test. Workers read the atomic fields while they run it.
type testState struct {
	runner.Test
	closed           atomic.Bool // the test gets no more jobs: it was skipped, or it hangs
	isolated         atomic.Bool // each seed needs its own process
	nondeterministic atomic.Bool // the same seed gave different runs
	firstRunDiffers  atomic.Bool // the first run in a process differs from later ones
	runsOnce         bool        // it is a group that gets no seeds
	quick            bool        // a run takes less than a second
	// the real-time version of the test, once a seed has shown that it needs one
	moved      atomic.Pointer[runner.Test]
	starvation []overlay.Switch // see starvationDelays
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
func (t *testState) current() runner.Test {
	if moved := t.moved.Load(); moved != nil {
		return *moved
	}
	return t.Test
}

// Run builds the test binaries and runs each test: first with the default schedule and its saved schedules, then
// exhaustively if c.All is set, and then with seeds. It calls c.Found for each finding, after shrinking it. If ctx
// is canceled during the search, it returns the result so far together with the context's error.
func Run(ctx context.Context, c *Config) (*Result, error) {
	s := &search{Config: c, idle: make(chan *runner.Worker, c.Workers), reporter: progress.Reporter{Show: c.Show}}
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
		s.idle <- &runner.Worker{
			Board: b, Timeout: c.Timeout, Args: c.Args, Number: i, Repeat: max(1, c.Repeat), Pool: &s.pool,
			Reporter: &s.reporter,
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
	stopReporting := progress.EverySecond(func() {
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
func (s *search) packages() (all []*build.Package) {
	for _, p := range s.listed {
		if len(s.of(p).states) > 0 {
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
func (s *search) acquireWorker(t *testState, deadline time.Time) (*runner.Worker, func()) {
	w := <-s.idle
	w.Deadline, w.OverBudget, w.Account = deadline, nil, nil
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
		checksGoTest := s.Base != nil || s.Timing == finding.TimingWarn
		first := &triage.Triager{Worker: w, ChecksGoTest: checksGoTest, FirstSeed: s.First, SeedCount: s.Count}
		r := first.FirstRun(t.Test)
		// Drop the test's output unless it was asked for, or shows that -run matched no subtest, which is checked later.
		if !s.KeepLogs && !r.Test.MatchedNothing() {
			r.Test.RawLog = ""
		}
		took := time.Since(start)
		job := &jobResult{test: r.Test, skipped: r.Skipped, failure: r.Failure}
		return s.resultOf(t, job, func() { s.recordInitialJob(t, r, took) })
	}}
}

// recordInitialJob stores in t what its first runs, r, have shown about the test and its cost. The search plans the
// test's seeds from that.
func (s *search) recordInitialJob(t *testState, r *triage.Result, took time.Duration) {
	s.of(t.Package).firstRunsCPU.Add(int64(r.Cpu))
	// The clock of a bubble is fake under go test too, and package testing does not count it.
	if s.TimeoutGiven && r.Waits > s.Timeout && r.Skipped == nil && !r.Test.RealTime {
		s.addProblem(r.Test, outlastsTimeout, "it takes "+r.Waits.Round(time.Millisecond).String())
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	t.Test, t.starvation, t.ready = r.Test, r.Starvation, !r.OutOfTime
	t.quick, t.took, t.cpu, t.firstSteps = r.Quick, took, r.Cpu, r.FirstSteps
	t.waits, t.firstCPU, t.uses = r.Waits, r.Cpu, r.Uses
	t.skipsItself = r.Skipped != nil && r.Skipped.Reason == triage.SkipsItself
	t.assigned, t.completed = r.Seeds, r.Seeds // examining a goroutine leak may have run some seeds already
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
			w.OverBudget = func(running time.Duration) bool { return s.exceedsBudget(t.Package, running) }
		}
		r := runJob(w, ctx, job)
		s.vetFailures(w, t, r)
		r.took = time.Since(start)
		s.recordUsage(r) // not when it is merged, which waits for all earlier jobs
		return s.resultOf(t, r, nil)
	}}
}

// vetFailures removes from r, the result of a job of test t, the failures that are artifacts of the simulation. If
// there is one, the test is either skipped or continues with the real clock and scheduler.
func (s *search) vetFailures(w *runner.Worker, t *testState, r *jobResult) {
	if t.IsGroup() {
		s.vetGroupFailures(w, t, r)
		return
	}
	r.seedFailures = slices.DeleteFunc(r.seedFailures, func(failure *runner.FailedRun) bool {
		confirmed := triage.ConfirmFailure(w, r.test, failure) // may run the test again, in real time
		if confirmed.Failure != nil || confirmed.OutOfTime {   // What could not be cleared in time stands.
			return false
		}
		r.skipped = cmp.Or(r.skipped, confirmed.Skipped)
		if confirmed.Test.RealTime {
			s.moveToRealTime(t, confirmed.Test)
		}
		return true
	})
}

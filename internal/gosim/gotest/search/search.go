// Package search decides which test runs next and under which schedule, within a budget: first runs, seeds, hints,
// reversed races, groups and the plain run. It returns the runs that fail, and knows nothing of findings or files.
//
// # The queue
//
// All seeds come from one queue. Its entries are the tests, the cheap subtests of a costly test, and for each package
// the group of its tests that run together. An entry's rank is the steps that it has spent times the seeds that it has
// had. The entry with the lowest rank gets the next job, which doubles its steps. So a test that costs a hundred times
// as much as another gets a tenth of its seeds, which makes the mean rate of the bugs that can be missed the lowest.
//
// The budget, the time limit and a range of seeds only say when to stop. Under the budget, a test that neither reads
// the clock nor draws random numbers also stops once 420 seeds in a row have brought no new interleaving, or 210 if it
// has one goroutine.
//
// Initialization and TestMain may meet choices that a seed decides. The runs of all tests together vary those, and a
// test that cannot take part in these runs gets seeds of its own. If initialization or TestMain starts a goroutine in
// the module, every test counts as concurrent.
//
// # The budget
//
// The budget of a package is counted in steps: scheduling points, allocations, system calls and processes, weighted
// by what they usually cost. It amounts to 10 to 25 seconds of CPU time, and does not depend on the speed of the
// machine. A package with a hundred concurrent tests takes more, because each gets its first seeds in any case.
//
// CPU time is only a backstop, for code that computes much and allocates little. Gyre stops searching a test or a
// package that takes four times as long as its steps suggest, and names the tests that were cut short. A package gets
// at least 30 seconds, and at least three times what the first runs of its tests took.
//
// Shrinking and explaining follow the seeds, and have a budget of their own that is counted in steps too. It amounts
// to two thirds of that least CPU time of a package. Explaining does not count against shrinking, and each finding
// gets a few seconds' worth for it in any case. With --accept these limits are four times as high, so that a later run
// on a faster machine does not get further. Trying a finding in other tests has as many steps again as the seeds, in
// equal shares for the tests. It leaves out a test that has one goroutine and does not use the clock.
//
// With --accept, the tests that have failed then go on to four times the usual limits on seeds and steps.
//
// # Groups
//
// The first 100 seeds that run a package's tests together get a process each, and the later ones share processes.
// Three are run whatever they cost. Tests that take over a million steps or half a second of CPU time, open a bubble
// or need real time do not take part, but the heavy ones join the others for one run under the default schedule.
//
// # State that a run leaves behind
//
// To learn whether the seeds of a test can share a process, the search records some of its runs in one process, and
// compares them: the default schedule and up to eight reversals of its races, each twice. A test may leave such state
// if:
//
//   - its goroutines race for a lock, a sync.Map, a channel or files that outlive the run, in any module or the
//     standard library;
//   - its goroutines race for anything, and a run reads a variable of the module that an earlier one wrote;
//   - a seed fails in a shared process and passes in its own, or has another interleaving there; or
//   - its runs cannot be recorded.
//
// A seed of such a test counts only once it has had a process of its own. Unless the user names the seeds, more
// seeds run in shared processes. The recorded runs cannot show state that only a rarer schedule writes, so in other
// tests too, 30 seeds and a quarter of the steps get fresh processes, as far as the budget allows.
package search

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"gyre/internal/cli"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/progress"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/gosim/overlay"
	"gyre/internal/shard"
)

// A Config says how far a search goes.
type Config struct {
	First   uint64        // the first seed
	Count   uint64        // the number of seeds for each test; 0 if only For ends the search
	Whole   Whole         // the search of which this one is a shard; zero if it is none
	For     time.Duration // the time limit; 0 for none
	Budget  time.Duration // the CPU time for each package, which decides how many of the Count seeds are run; 0 for all
	Workers int           // the number of test processes that run at a time
	Repeat  int           // how often to run each seed; 0 means once
	Timeout time.Duration // the limit for one run, in real time

	TimeoutGiven bool // the user has set Timeout, so that go test would apply it to the time that a test waits
	All          bool // search the interleavings of each test exhaustively before running seeds
	ReplaysOnly  bool // the search ends after the first runs, which the replays of saved schedules need
	FailFast     bool // the first failure is worth more than the best one
	KeepLogs     bool // keep what Test.Log returns
	Accepts      bool // the findings will be accepted, so a later search must not get further
	ChecksGoTest bool // find out whether a failure under the default schedule always occurs under go test too

	// Workers call these functions, which may be nil.
	Started func(runner.Test)                             // is called before the first run of a test
	Unclear func(t runner.Test, why Doubt, detail string) // is called for a test that may pass only under Gyre
}

// A Whole is a search that is divided into shards. Whatever depends on its first seeds is decided by them in each
// shard, so that the shards together have its verdict.
type Whole struct {
	First, Count uint64 // Count is 0 if the user has named no last seed
	Shard        shard.Shard
}

// Undivided returns the search of which this one is a shard, or else this one.
func (c *Config) Undivided() Whole {
	if c.Whole.Shard.Count > 0 {
		return c.Whole
	}
	return Whole{First: c.First, Count: c.Count}
}

// namesSeeds reports whether the user has asked for exactly the seeds from First to Count, however long they take.
func (c *Config) namesSeeds() bool { return c.Count > 0 && c.Budget == 0 && c.For == 0 }

// A Doubt is a reason why a test may fail under go test, although the search has no failure to show.
type Doubt int

// The reasons for doubt.
const (
	DoubtTimeout  Doubt = iota // the test waits for longer than the timeout that the user has given
	DoubtTogether              // it fails or hangs among the other tests, and go test gave no answer
	DoubtCPUs                  // it has not run with every value of -cpu
)

// A Search decides which test runs next and how, and runs it. It knows nothing of findings or saved files.
type Search struct {
	// Extension, which may be nil, returns how much of the overtime of investigations has gone to the search.
	Extension func() time.Duration

	Config
	Skipped     []triage.SkippedTest // the tests that have no verdict, or skip themselves
	Separations []Separation         // the packages whose tests could not be searched together

	tests     []*State
	parts     []*State            // see parts.go
	groups    []*State            // see together.go
	listed    []*build.Package    // those whose binaries have been built
	byPackage sync.Map            // see of
	idle      chan *runner.Worker // the workers that have no job
	pool      runner.Pool         // what the workers share

	propose    func(Round)                      // has the caller run a round, and returns when that is done
	ended      bool                             // the caller wants no more rounds
	ends       atomic.Pointer[func() time.Time] // see Deadline
	spentEarly atomic.Int64                     // see AcquireToInvestigate
	sharedTime atomic.Bool                      // an investigation has had a part of Config.For

	mu    sync.Mutex // guards the usage of each entry, and its Test against progress reports
	stage stage

	cpuAtStart      time.Duration  // Gyre's own CPU time when the search began
	overheadPercent atomic.Int64   // see measureOverhead
	comparisons     runner.Account // see AcquireOutsideBudget
}

// A Round is some jobs that may run at the same time.
type Round struct {
	First bool   // the jobs are owed, and come before the saved schedules and the time limit
	Count uint64 // the number of jobs, or campaign.Unlimited
	Run   func(n uint64) Step
	// AfterInvestigations means that the failures so far must be investigated first; see campaign.Round.
	AfterInvestigations bool
}

// A Step is a job that has been done.
type Step struct {
	Last bool // there was no job left, so the round ends
	// Merge, if not nil, adds what the job has shown to the search and returns its failed runs. The calls must be made one
	// at a time, in the order of the jobs.
	Merge func() []Failure
}

// A Failure is a run that has failed.
type Failure struct {
	State *State      // the test or the group that was run
	Test  runner.Test // how it was run
	Run   *runner.FailedRun
}

// New returns a search that has neither tests nor workers yet.
func New(c Config) *Search {
	return &Search{Config: c, idle: make(chan *runner.Worker, c.Workers)}
}

// AddWorker gives the search one of its workers.
func (s *Search) AddWorker(w *runner.Worker) {
	w.Pool = &s.pool
	s.idle <- w
}

// AddPackage adds a package that has been built, with some of its tests.
func (s *Search) AddPackage(p *build.Package, tests ...runner.Test) {
	s.listed = append(s.listed, p)
	for _, t := range tests {
		s.AddTest(t)
	}
}

// AddTest adds a selected test to the search.
func (s *Search) AddTest(t runner.Test) {
	state := &State{Test: t}
	s.of(t.Package).states[t.Name], s.tests = state, append(s.tests, state)
}

// Tests returns the tests in the order in which they were added.
func (s *Search) Tests() []*State { return s.tests }

// StateOf returns the state of a test of the search, or nil if the test is not selected.
func (s *Search) StateOf(test runner.Test) *State { return s.of(test.Package).states[test.Name] }

// Packages returns the packages whose tests are run.
func (s *Search) Packages() (all []*build.Package) {
	for _, p := range s.listed {
		if len(s.of(p).states) > 0 {
			all = append(all, p)
		}
	}
	return all
}

// Rounds returns the rounds of all stages. Each must be done before the next is requested. deadline returns the time at
// which the search ends, or zero. It is first called after a round without jobs, in whose place the saved schedules
// are run. Its result may move to a later time.
func (s *Search) Rounds(ctx context.Context, deadline func() time.Time) iter.Seq[Round] {
	return func(yield func(Round) bool) {
		s.propose = func(r Round) { s.ended = s.ended || !yield(r) }
		s.cpuAtStart = overlay.CPUTime(os.Getpid())
		defer cli.Every(time.Second, s.measureOverhead)()
		s.runStages(ctx, deadline)
	}
}

// runStages proposes the rounds of all stages of the search. The campaign replays the saved schedules after the first
// runs, which show how each test must be run.
func (s *Search) runStages(ctx context.Context, deadline func() time.Time) {
	s.propose(s.firstRuns())
	if s.ReplaysOnly {
		return
	}
	s.formGroups()
	s.propose(s.firstRunsOfGroups())
	// A plain run is best made last, without the tests that can hang. But it is owed, and a time limit would cut it off.
	if s.For > 0 {
		r := s.PlainRuns()
		r.First = true
		s.propose(r)
	}
	s.propose(Round{}) // the replays, after which the clock of the search runs
	if !deadline().IsZero() {
		s.ends.Store(&deadline)
	}
	if s.All {
		s.propose(s.exhaustiveRuns(ctx))
	}
	s.divideBudget()
	if !s.namesSeeds() {
		s.drainQueue(ctx, openingStage)
	}
	s.propose(s.findParts())
	// The first seeds have found the easy bugs. Next, run racing operations in the opposite order. Those failures are
	// recorded after the remaining seeds, because a failure that a seed finds as well has a better trace.
	recordReversals := s.reverseRaces(ctx)
	s.drainQueue(ctx, seedStage)
	s.propose(Round{AfterInvestigations: true}) // Only a shrunk schedule gives hints.
	s.drainQueue(ctx, hintStage)
	recordReversals()
	if s.Accepts && s.Budget > 0 {
		s.drainQueue(ctx, acceptStage)
	}
	s.propose(s.PlainRuns())
}

// Conclude copies what the search has learned about each test into the fields that reports read, and completes the
// coverage of the packages. No test may be running. It returns the number of runs.
func (s *Search) Conclude() (runs uint64) {
	for _, part := range s.parts {
		part.whole.took += part.took
	}
	for _, t := range s.tests {
		t.Test = t.Current()
		t.Nondeterministic, t.Seeds, t.Took = t.nondeterministic.Load(), t.completed, t.took
		t.Interleavings, t.Deterministic = max(t.Interleavings, t.distinct), s.NeedsNoSeeds(t) && !t.Unaffected
		t.Workload = t.Covered()
	}
	for range len(s.idle) {
		w := <-s.idle
		w.Coverage.Collect()
		s.idle <- w
	}
	return s.pool.Runs.Load()
}

// Deadline returns the time at which the search ends. It is zero if there is no time limit, or none yet.
func (s *Search) Deadline() time.Time {
	if end := s.ends.Load(); end != nil {
		return (*end)().Add(-time.Duration(s.spentEarly.Load()))
	}
	return time.Time{}
}

// Acquire waits for an idle worker to run t, and sets its deadline. The caller must call the returned function to
// release it.
func (s *Search) Acquire(t *State, deadline time.Time) (*runner.Worker, func()) {
	w := <-s.idle
	w.Deadline, w.Cutoff, w.OverBudget, w.Account, w.Seen = deadline, time.Time{}, nil, nil, runner.Observations{}
	if !deadline.IsZero() {
		w.Cutoff = s.overtime(confirmOvertime)
	}
	occupy := func(workers int) {
		s.mu.Lock()
		defer s.mu.Unlock()
		t.owner().occupied += workers
	}
	occupy(1)
	return w, func() {
		occupy(-1)
		s.idle <- w
	}
}

// AcquireOutsideBudget is like Acquire, for runs that have no deadline and are not charged to their package.
func (s *Search) AcquireOutsideBudget(t *State) (*runner.Worker, func()) {
	w, release := s.Acquire(t, time.Time{})
	w.Account = &s.comparisons
	return w, release
}

// firstRuns returns the round that runs each test under the default schedule, except for those that are cached.
func (s *Search) firstRuns() Round {
	tests := slices.DeleteFunc(slices.Clone(s.tests), func(t *State) bool { return t.closed.Load() })
	return Round{First: true, Count: uint64(len(tests)), Run: func(n uint64) Step {
		t := tests[n]
		w, release := s.Acquire(t, time.Time{})
		defer release()
		start := time.Now()
		if s.Started != nil {
			s.Started(t.Test)
		}
		w.MeasureProfile(t.Package)
		whole := s.Undivided()
		first := &triage.Triager{Worker: w, ChecksGoTest: s.ChecksGoTest, FirstSeed: whole.First, SeedCount: whole.Count}
		if s.For > 0 && !t.HasSavedSchedules { // After a longer run, at most one seed would fit into the time limit.
			first.Patience = max(s.For/2, time.Second)
		}
		r := first.FirstRun(t.Test)
		if whole.First != s.First { // The seeds that it has passed are those of another shard.
			r.Seeds = 0
		}
		// Drop the test's output unless it was asked for, or shows that -run matched no subtest, which is checked later.
		if !s.KeepLogs && !r.Test.MatchedNothing() {
			r.Test.RawLog = ""
		}
		took, seen := time.Since(start), w.Seen
		job := &jobResult{test: r.Test, skipped: r.Skipped, failure: r.Failure}
		return s.resultOf(t, job, func() { s.recordInitialJob(t, r, &seen, took) })
	}}
}

// recordInitialJob stores in t what its first runs, r, have shown about the test and its cost. The search plans the
// test's seeds from that.
func (s *Search) recordInitialJob(t *State, r *triage.Result, seen *runner.Observations, took time.Duration) {
	s.of(t.Package).firstRunsCPU.Add(int64(r.Cpu))
	if r.Obstacle != nil {
		s.Skipped = append(s.Skipped, *r.Obstacle)
	}
	// The clock of a bubble is fake under go test too, and package testing does not count it.
	if s.TimeoutGiven && r.Waits > s.Timeout && r.Skipped == nil && !r.Test.RealTime {
		s.addDoubt(r.Test, DoubtTimeout, "it takes "+r.Waits.Round(time.Millisecond).String())
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	t.Test, t.starvation, t.ready = r.Test, r.Starvation, !r.OutOfTime
	// What it needs from earlier tests may have changed.
	t.Unaffected = t.Unaffected && (t.After == "" || s.of(t.Package).untouched)
	t.quick, t.took, t.cpu = r.Quick, took, r.Cpu
	t.setupSteps, t.firstSteps = seen.SetupSteps, r.FirstSteps-min(r.FirstSteps, seen.SetupSteps)
	t.classify(r, seen)
	t.waits, t.mayWait, t.firstCPU, t.uses = r.Waits, max(r.Waits, r.MayWait), r.Cpu, r.Uses
	t.subtests = weighSubtests(t.Name, r.Results)
	t.skipsItself = r.Skipped != nil && r.Skipped.Reason == triage.SkipsItself
	t.assigned, t.completed = r.Seeds, r.Seeds // examining a goroutine leak may have run some seeds already
}

// runOnWorker does a job of the test t, and vets its failures.
func (s *Search) runOnWorker(ctx context.Context, t *State, job seedJob) *jobResult {
	w, release := s.Acquire(t, s.Deadline())
	defer release()
	start := time.Now()
	// Seeds must leave some CPU time for investigating failures. Hints fail far more often, and may use that too.
	if job.kind != applyHints {
		w.OverBudget = func(running time.Duration) bool { return s.exceedsBudget(t, running) }
	}
	r := runJob(w, ctx, job)
	r.seen = w.Seen
	s.vetFailures(w, t, r)
	r.took = time.Since(start)
	return r
}

// vetFailures removes from r, the result of a job of test t, the failures that are artifacts of the simulation. If
// there is one, the test is either skipped or continues with the real clock and scheduler.
func (s *Search) vetFailures(w *runner.Worker, t *State, r *jobResult) {
	if t.IsGroup() {
		s.vetGroupFailures(w, t, r)
		return
	}
	r.seedFailures = slices.DeleteFunc(r.seedFailures, func(failure *runner.FailedRun) bool {
		if t.whole != nil { // Only the runs of the whole test decide how it is run.
			return !t.RealTime && triage.MayBeArtifact(w, r.test, failure)
		}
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

// resultOf returns the step for a job of the test t. learn, which may be nil, updates t before the job is collected.
func (s *Search) resultOf(t *State, job *jobResult, learn func()) Step {
	return Step{Merge: func() []Failure {
		if learn != nil {
			learn()
		}
		return s.collect(t, job)
	}}
}

// collect merges r, the result of one job, into the state t of its test, and returns its failures. A result that skips
// the test closes it, so that it gets no more jobs.
func (s *Search) collect(t *State, r *jobResult) (failures []Failure) {
	if r.nondeterministic {
		t.nondeterministic.Store(true)
	}
	runs := r.seedFailures
	switch {
	case r.skipped == nil && r.failure != nil:
		runs = append(runs, r.failure)
	case r.skipped != nil && !t.closed.Swap(true) && !t.Obstructed: // several jobs of one test may find a reason
		s.Skipped = append(s.Skipped, *r.skipped)
	}
	for _, run := range runs {
		failures = append(failures, Failure{t.owner(), r.test, run})
	}
	return failures
}

func (s *Search) addDoubt(t runner.Test, why Doubt, detail string) {
	if s.Unclear != nil {
		s.Unclear(t, why, detail)
	}
}

// Status says which tests are running, how many have finished, and how many runs there have been.
func (s *Search) Status() progress.Status {
	p := progress.Status{Runs: s.pool.Runs.Load(), Tests: len(s.tests)}
	s.mu.Lock()
	for _, t := range s.tests {
		switch {
		case t.occupied > 0: // Some worker is busy with it.
			p.Running = append(p.Running, t.Name)
		case s.needsNoMoreRuns(t):
			p.Finished++
		}
	}
	for _, group := range s.groups {
		if group.occupied > 0 {
			p.Running = append(p.Running, fmt.Sprintf("%d tests together", len(group.Together)))
		}
	}
	s.mu.Unlock()
	return p
}

// needsNoMoreRuns reports whether t was skipped, hangs, or has used up its seeds or its time. The caller holds s.mu.
func (s *Search) needsNoMoreRuns(t *State) bool {
	if skippedOrHangs := t.closed.Load(); skippedOrHangs {
		return true
	}
	return t.ready && (t.Unaffected || !s.wantsSeeds(t))
}

// UnprovenHangs returns the hangs in a package that there was no time to prove.
func (s *Search) UnprovenHangs(p *build.Package) []runner.UnprovenHang {
	return s.pool.UnprovenHangs(p)
}

package search

import (
	"cmp"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/gosim/overlay"
	"gyre/internal/redact"
)

// A State is what the search knows about one test. Workers read the atomic fields while they run it.
type State struct {
	runner.Test
	HasSavedSchedules bool // they need the simulation, however slow it is

	closed           atomic.Bool // the test gets no more jobs: it was skipped, or it hangs
	isolated         atomic.Bool // each seed needs its own process
	nondeterministic atomic.Bool // the same seed gave different runs
	firstRunDiffers  atomic.Bool // the first run in a process differs from later ones
	hasFailed        atomic.Bool // some run has had a failure in this test
	runsOnce         bool        // it is a group that gets no seeds
	quick            bool        // a run takes less than a second
	// the real-time version of the test, once a seed has shown that it needs one
	moved      atomic.Pointer[runner.Test]
	starvation []overlay.Switch // see starvationDelays
	subtests   []weighedPart
	whole      *State // the test of which it is a part, or nil; see parts.go
	usage

	sightings   sync.Map // the set of its sightings
	failedSeeds failedSeeds

	// These describe its run under the default schedule, for its plain run.
	waits, mayWait   time.Duration // at least, and at most
	firstCPU         time.Duration
	uses             overlay.Uses
	unfitForPlainRun atomic.Bool // it has crashed, hung or exited
	skipsItself      bool
}

// Current returns the test as it is run now, which differs from t.Test after a move to real time.
func (t *State) Current() runner.Test {
	if moved := t.moved.Load(); moved != nil {
		return *moved
	}
	return t.Test
}

// owner returns the test or group to which the failures of t belong.
func (t *State) owner() *State { return cmp.Or(t.whole, t) }

// Stop ends the search of the test: it gets no more jobs.
func (t *State) Stop() { t.closed.Store(true) }

// IsStopped reports whether the test gets no more jobs, because it was skipped or hangs.
func (t *State) IsStopped() bool { return t.closed.Load() }

// IsReady reports whether the test has completed its run under the default schedule.
func (t *State) IsReady() bool { return t.ready }

// A packageState is what a search knows about one package.
type packageState struct {
	states          map[string]*State // of the selected tests, by name
	hints           []schedule.Hint   // guarded by search.mu
	sortedHints     int               // see sortNewHints
	defaultSymptoms sync.Map          // the names of the symptoms that its tests have shown in their first runs
	steps           int64             // what its concurrent entries have been charged; guarded by Search.mu
	sequentialSteps int64             // and those with one goroutine
	equalShare      uint64            // the budget divided by the number of its concurrent tests
	ranPlainly      bool
	untouched       bool                      // see Spare
	firstRunsCPU    atomic.Int64              // the CPU time that one run of each test under the default schedule took
	investigated    [numPhases]runner.Account // the cost of the runs which have shrunk and explained its failures
	outOfCPU        atomic.Bool               // see packageExceedsBudget
}

// of returns what the search knows about a package.
func (s *Search) of(p *build.Package) *packageState {
	state, ok := s.byPackage.Load(p)
	if !ok {
		state, _ = s.byPackage.LoadOrStore(p, &packageState{states: map[string]*State{}})
	}
	return state.(*packageState)
}

// NoteFailure tells the search of a failed run of t, whether one of its jobs or a saved schedule has led to that.
func (s *Search) NoteFailure(t runner.Test, r *runner.FailedRun) {
	for _, sym := range r.Outcome.Symptoms {
		endsProcess := sym.Rank == finding.Crash || r.Outcome.ExitErr != nil && r.Outcome.Crash == diagnose.NoCrash
		if victim := s.of(t.Package).states[source.TopLevel(sym.Test)]; victim != nil {
			victim.hasFailed.Store(true)
			if endsProcess {
				victim.unfitForPlainRun.Store(true)
			}
		}
		if r.ByDefault {
			s.of(t.Package).defaultSymptoms.Store(sym.Name, true)
		}
	}
}

// WasSkipped reports whether t is among s.Skipped, and not even a part of it can be run.
func (s *Search) WasSkipped(t *State) bool {
	return !t.Obstructed && slices.ContainsFunc(s.Skipped, func(other triage.SkippedTest) bool {
		return other.Package == t.Package && other.Name == t.Name
	})
}

// A Record is a test that has passed or was skipped.
type Record struct {
	runner.Test
	Quick   bool
	Skipped *triage.SkippedTest // nil if it has passed; its Test is empty
}

// Record returns the result of a test in the form that the cache stores.
func (s *Search) Record(t *State) Record {
	saved := Record{Test: t.Test, Quick: t.quick}
	saved.Package, saved.RawLog, saved.RealTimeReason = nil, redact.Text(t.RawLog), redact.Text(t.RealTimeReason)
	saved.Refusal = redact.Value(t.Refusal)

	for _, skipped := range s.Skipped {
		if skipped.Package == t.Package && skipped.Name == t.Name {
			skipped.Test = runner.Test{}
			skipped.Detail, skipped.Messages = redact.Text(skipped.Detail), redact.Value(skipped.Messages)
			saved.Skipped = &skipped
		}
	}
	return saved
}

// Omit keeps the search from running anything in a package, because its results are known; see Restore.
func (s *Search) Omit(p *build.Package) {
	s.of(p).ranPlainly = true
	for _, t := range s.of(p).states {
		t.closed.Store(true)
	}
}

// Restore gives a test the result that the cache has for it, as if the search had just run it. It is the inverse of
// Record.
func (s *Search) Restore(t *State, saved Record) {
	saved.Package = t.Package

	s.mu.Lock()
	t.Test, t.quick, t.ready = saved.Test, saved.Quick, true
	t.completed, t.assigned = saved.Seeds, s.Count // it wants no more seeds
	s.mu.Unlock()
	t.closed.Store(saved.Skipped != nil) // a skipped test gets no more jobs of any kind
	if saved.Skipped != nil {
		saved.Skipped.Test = t.Test
		s.Skipped = append(s.Skipped, *saved.Skipped)
	}
}

// HadNoTime reports whether the time limit has ended the search before it ran any of the seeds that the user has named
// or divided, although some test needs them. A time limit alone asks for no more seeds than fit.
func (s *Search) HadNoTime() bool {
	needsSeeds := func(t *State) bool {
		isProven := t.Exhaustive != nil && t.Exhaustive.Proven()
		return t.ready && !t.closed.Load() && !isProven && s.hasMoreSeeds(t)
	}
	hadSeeds := func(t *State) bool { return t.seedTime > 0 }
	all := slices.Concat(s.tests, s.groups)
	owesSeeds := s.For > 0 && !s.ReplaysOnly && (s.Count > 0 || s.Whole.Shard.Count > 0)
	return owesSeeds && slices.ContainsFunc(all, needsSeeds) && !slices.ContainsFunc(all, hadSeeds)
}

// WouldRepeat reports whether the search of a package is complete, and another one would make the same runs.
func (s *Search) WouldRepeat(p *build.Package) bool {
	mayDiffer := func(t *State) bool {
		return t.Package == p && (t.nondeterministic.Load() || !t.ready && !t.runsOnce || s.WasCutByTime(t))
	}
	couldNotRunTogether := func(x Separation) bool { return x.Package == p }
	return s.of(p).ranPlainly && !slices.ContainsFunc(slices.Concat(s.tests, s.groups), mayDiffer) &&
		!slices.ContainsFunc(s.Separations, couldNotRunTogether)
}

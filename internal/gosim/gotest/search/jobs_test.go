package search

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
	"gyre/internal/testkit/longtest"
)

func TestOnlyQuickSimulatedTestsTryHints(t *testing.T) {
	for name, change := range map[string]func(*Search, *State){
		"tries":       func(*Search, *State) {},
		"closed":      func(_ *Search, t *State) { t.closed.Store(true) },
		"not ready":   func(_ *Search, t *State) { t.ready = false },
		"slow":        func(_ *Search, t *State) { t.quick = false },
		"group":       func(_ *Search, t *State) { t.Together = []string{"TestA"} },
		"real time":   func(_ *Search, t *State) { t.RealTime = true },
		"sequential":  func(_ *Search, t *State) { t.sequential, t.choices = true, overlay.ChoseRandom },
		"timed":       func(_ *Search, t *State) { t.sequential, t.choices = true, overlay.ChoseClock },
		"has tried":   func(_ *Search, t *State) { t.hintsTried = 1 },
		"out of time": func(s *Search, _ *State) { s.For = 1; startClock(s) },
		"out of CPU":  func(s *Search, t *State) { s.Budget = 1; s.pool.CPU(t.Package).Store(2) },
	} {
		s, test := oneTest(Config{}, usage{})
		s.of(test.Package).hints = []schedule.Hint{{}}
		change(s, test)
		check.Equal(t, name, len(s.untriedHints(test)) == 1, name == "tries" || name == "timed")
	}
}

func TestHintIsDoneOnceTheTestFails(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	for name, operation := range map[string]uint32{"send": fakebin.AtSend, "write": fakebin.AtPlain} {
		f.Set(fakebin.Racing(operation))
		hints := append(hintsAt(t, "send", 4), hintsAt(t, name, 5)...)
		r := runJob(f.Worker, t.Context(), seedJob{test: &State{Test: f.Test}, kind: applyHints, hints: hints})
		check.Equal(t, name+": the runs for the log, for two tries and for one", len(f.Asked()), 4)
		if len(r.seedFailures) != 1 || !r.seedFailures[0].Hinted || r.kind != applyHints {
			t.Fatalf("%s: got %+v", name, r)
		}
		schedule := r.seedFailures[0].Schedule
		check.Equal(t, name, schedule.Switches, fakebin.Switches{fakebin.SwitchAt(1, operation, 2)})
		check.Equal(t, name+": preempts plain accesses", schedule.Modes&overlay.PreemptMemory != 0, operation == fakebin.AtPlain)
	}
	f.Set(fakebin.Racing(fakebin.AtSend))
	f.OverBudget = func(time.Duration) bool { return true }
	tryHints(f.Worker, &State{Test: f.Test}, hintsAt(t, "send", 5), 0)
	check.Equal(t, "it is tried without time", len(f.Asked()) > 1, false)
}

func TestHintsThatApplyShareTheStepsOfTheirTest(t *testing.T) {
	// The test passes two of the lines. Each has a preemption and a delay to try, and the first is tried at any cost.
	hints := slices.Concat(hintsAt(t, "send", 4), hintsAt(t, "send", 5), hintsAt(t, "send", 7), hintsAt(t, "send", 8))
	f := fakerun.New(t, fakebin.Passes)
	for steps, tries := range map[uint64]int{0: 4, 1: 2, 2 * runner.StepsPerProcess: 2, 4 * runner.StepsPerProcess: 4} {
		f.Set(fakebin.Logging(
			fakebin.LogStart(2), fakebin.LogCall(1, 1, "chansend", 4), fakebin.LogCall(1, 2, "chansend", 5)))
		runJob(f.Worker, t.Context(), seedJob{test: &State{Test: f.Test}, kind: applyHints, hints: hints, hintSteps: steps})
		check.Equal(t, fmt.Sprint("the tries with ", steps, " steps"), len(f.Asked())-1, tries)
	}
}

func TestConcurrentTestsShareTheStepsForHints(t *testing.T) {
	for budget, want := range map[time.Duration]uint64{0: 0, 32 * time.Second: 32_000_000} {
		s := readyTests(Config{Budget: budget}, 3)
		s.tests[2].sequential = true
		s.divideBudget()
		s.of(s.tests[0].Package).hints, s.stage = []schedule.Hint{{}}, hintStage
		check.Equal(t, fmt.Sprint("with a budget of ", budget), s.assignJob(s.tests[0]).hintSteps, want)
	}
}

func TestShrunkFailureGivesHintsUnlessItsScheduleIsDamaged(t *testing.T) {
	text := preemptionAt("send", 5)
	for text, want := range map[string][]schedule.Hint{text: hintsAt(t, "send", 5), text + "nonsense": nil} {
		s, p := new(Search), &build.Package{}
		s.AddHintsOf(&investigate.Failure{Test: runner.Test{Package: p}, ScheduleText: text})
		check.Equal(t, text, s.of(p).hints, want)
	}
}

// Each Hidden test fails if one goroutine looks for something before another has stored it, which it cannot notice once
// an earlier run has. The Clean tests leave nothing behind that could have this effect.
const leftoverTests = `package leftover

import (
	"encoding/json"
	"expvar"
	"mime"
	"os"
	"sync"
	"sync/atomic"
	"testing"
)

func announceEarly(t *testing.T, set func(), isSet func() bool) {
	var wg sync.WaitGroup
	ready := make(chan bool)
	wg.Go(func() {
		if <-ready; !isSet() {
			t.Error("ready, but not set")
		}
	})
	wg.Go(func() { close(ready); set() })
	wg.Wait()
}

func withLock(t *testing.T, mu *sync.Mutex, m map[string]bool) {
	announceEarly(t, func() { mu.Lock(); m["x"] = true; mu.Unlock() },
		func() bool { mu.Lock(); defer mu.Unlock(); return m["x"] })
}

var (
	mu      sync.Mutex
	names   = map[string]bool{}
	codecs  sync.Map
	flag    atomic.Bool
	tokens  = make(chan bool, 10_000)
	visited = expvar.NewMap("visited")
)

func TestHiddenByMap(t *testing.T)          { withLock(t, &mu, names) }
func TestHiddenUnderNewMutex(t *testing.T)  { withLock(t, new(sync.Mutex), names) }
func TestHiddenByAtomic(t *testing.T)       { announceEarly(t, func() { flag.Store(true) }, flag.Load) }
func TestHiddenByChannel(t *testing.T) {
	announceEarly(t, func() { tokens <- true }, func() bool { return len(tokens) > 0 })
}
func TestHiddenBySyncMap(t *testing.T) {
	announceEarly(t, func() { codecs.Store(1, 1) }, func() bool { _, ok := codecs.Load(1); return ok })
}
func TestHiddenByEnvironment(t *testing.T) {
	announceEarly(t, func() { os.Setenv("LEFT", "x") }, func() bool { return os.Getenv("LEFT") != "" })
}
func TestHiddenByLibraryTable(t *testing.T) {
	announceEarly(t, func() { mime.AddExtensionType(".left", "a/b") }, func() bool { return mime.TypeByExtension(".left") != "" })
}
func TestHiddenByLibraryObject(t *testing.T) {
	announceEarly(t, func() { visited.Add("x", 1) }, func() bool { return visited.Get("x") != nil })
}
func TestHiddenByFile(t *testing.T) {
	name := os.TempDir() + "/left"
	announceEarly(t, func() { os.WriteFile(name, nil, 0o666) }, func() bool { _, err := os.Stat(name); return err == nil })
}

// ifOvertaken calls slowPath only under schedules in which its second goroutine comes first.
func ifOvertaken(slowPath func()) {
	var wg sync.WaitGroup
	var ready atomic.Bool
	wg.Go(func() { ready.Store(true) })
	wg.Go(func() {
		if !ready.Load() {
			slowPath()
		}
	})
	wg.Wait()
}

var (
	retries  int
	warnings = map[string]int{}
	spare    = make(chan bool, 1)
)

func TestHiddenByVariableOfOtherSchedule(t *testing.T) { ifOvertaken(func() { retries++ }) }
func TestHiddenByMapOfOtherSchedule(t *testing.T)      { ifOvertaken(func() { warnings["late"]++ }) }
func TestHiddenByChannelOfOtherSchedule(t *testing.T) {
	ifOvertaken(func() {
		select {
		case <-spare:
		default:
			spare <- true
		}
	})
}

func TestCleanSlowPath(t *testing.T) {
	local := 0
	ifOvertaken(func() { local++ })
}
func TestCleanLocalState(t *testing.T) { withLock(t, new(sync.Mutex), map[string]bool{}) }
func TestCleanCache(t *testing.T) {
	json.Marshal(struct{ A int }{})
	withLock(t, new(sync.Mutex), map[string]bool{})
}
func TestCleanWithoutRaces(t *testing.T) {
	for range 2 {
		t.Run("", func(*testing.T) { mu.Lock(); names["y"] = !names["y"]; mu.Unlock() })
	}
}
`

func TestProbeFindsStateThatCouldHideABug(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	endtoend.Test(t)
	fakebin.EnterModule(t, "example.com/leftover", map[string]string{"leftover_test.go": leftoverTests})
	tests, w := endtoend.Build(t, build.Config{})
	for _, test := range tests {
		if o := w.Run(test, test.DefaultSchedule()); o.Failed {
			t.Errorf("%s fails without a preemption:\n%s", test.Name, o.Output)
		}
		want := leftoverNone
		if strings.HasPrefix(test.Name, "TestHidden") {
			want = leftoverPossible
		}
		if got := probeLeftovers(w, &State{Test: test}).leftovers; got != want {
			t.Errorf("%s: verdict %d, want %d", test.Name, got, want)
		}
	}
}

// The test fails in the 215th run of a process, which no seed does in a process of its own.
const wornOutTest = `package worn

import (
	"math/rand"
	"testing"
)

var runs int

func TestWearsOut(t *testing.T) {
	go func() {}()
	t.Log(rand.Int())
	if runs++; runs == 215 {
		t.Error("worn out")
	}
}
`

func TestUnconfirmedFailureTurnsSeedsIntoAPreview(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	endtoend.Test(t)
	fakebin.EnterModule(t, "example.com/worn", map[string]string{"worn_test.go": wornOutTest})
	tests, w := endtoend.Build(t, build.Config{})
	const seeds = 470
	s := New(Config{First: 1, Count: seeds, Budget: DefaultBudget, Workers: 1, Timeout: time.Minute})
	s.AddPackage(tests[0].Package, tests[0])
	s.AddWorker(w)
	state := s.tests[0]
	for _, f := range runAll(s, t) {
		t.Errorf("a failure that no seed reproduces was reported:\n%s", f.Run.Outcome.Output)
	}
	const beforeProbe = firstBatch // these had passed before the test showed any state
	if state.isolated.Load() || state.previewed != seeds || state.completed != seeds ||
		state.freshSeeds != seeds-beforeProbe {
		t.Errorf("isolated: %v, previewed: %d, completed: %d, fresh: %d; want all seeds previewed and %d of them fresh",
			state.isolated.Load(), state.previewed, state.completed, state.freshSeeds, seeds-beforeProbe)
	}
}

// describeJob lists what a job has learned about its test.
func describeJob(r *jobResult) string {
	words := []string{fmt.Sprint(r.seeds, " seeds")}
	add := func(word string, present bool) {
		if present {
			words = append(words, word)
		}
	}
	add("shared", r.shared)
	add("preview", r.kind == previewSeeds)
	add("became one", r.becamePreview)
	add("isolated", r.state.isolated.Load())
	add("first differs", r.state.firstRunDiffers.Load())
	add("nondeterministic", r.nondeterministic)
	for _, failure := range r.seedFailures {
		add(fmt.Sprintf("seed %d fails", failure.Schedule.Seed), true)
	}
	if r.rest != nil {
		add(fmt.Sprintf("%d left from %d", r.rest.n, r.rest.from), true)
	}
	return strings.Join(words, ", ")
}

func hashIs(hash func(fakebin.Run) uint64) fakebin.Behavior {
	return func(r fakebin.Run) fakebin.Result { return fakebin.Result{Record: overlay.Record{Hash: hash(r)}} }
}

func TestSeedsShareAProcessUnlessThatChangesThem(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	bySeed := hashIs(func(r fakebin.Run) uint64 { return r.Seed })
	firstDiffers := hashIs(func(r fakebin.Run) uint64 { return min(r.Earlier, 1) })
	allDiffer := hashIs(func(r fakebin.Run) uint64 { return r.Earlier })
	wearsOut := fakebin.FailsIf(func(r fakebin.Run) bool { return r.Earlier > 0 })
	failsAlone := fakebin.FailsIf(func(r fakebin.Run) bool { return r.Seed == 4 && r.Earlier == 0 })
	fresh, shared, preview := seedJob{kind: freshSeeds, n: 4}, seedJob{n: 4}, seedJob{kind: previewSeeds, n: 6}
	convertible := seedJob{n: 4, mayBecomePreview: true}
	for name, c := range map[string]struct {
		job             seedJob
		behavior        fakebin.Behavior
		processes, want string
	}{
		"fresh":             {fresh, fakebin.Passes, "1 2 3 4", "4 seeds"},
		"too few to share":  {seedJob{n: 3}, fakebin.Passes, "1 2 3", "3 seeds"},
		"shared":            {shared, bySeed, "1-4 4", "4 seeds, shared"},
		"preview":           {preview, allDiffer, "1-6", "6 seeds, shared, preview"},
		"first run differs": {shared, firstDiffers, "1-4 4 3-4", "4 seeds, shared, first differs"},
		"all runs differ":   {shared, allDiffer, "1-4 4 3-4 1 2 3 4", "4 seeds, isolated"},
		"fails when alone":  {shared, failsAlone, "1-4 4 3-4", "4 seeds, shared, first differs"},
		"fresh seed fails":  {fresh, fakebin.FailsWithSeeds(2), "1 2", "2 seeds, seed 2 fails, 2 left from 3"},
		"last seed fails":   {fresh, fakebin.FailsWithSeeds(4), "1 2 3 4", "4 seeds, seed 4 fails"},
		"shared seed fails": {shared, fakebin.FailsWithSeeds(3), "1-3 3", "3 seeds, shared, seed 3 fails, 1 left from 4"},
		"unconfirmed":       {shared, wearsOut, "1-2 2 1 2 3 4", "4 seeds, isolated"},
		"becomes a preview": {convertible, wearsOut, "1-2 2", "2 seeds, shared, preview, became one"},
		"differing preview": {convertible, allDiffer, "1-4 4 3-4", "4 seeds, shared, preview, became one"},
		"often unconfirmed": {preview, wearsOut, "1-2 2 3-4 4 5-6 6", "0 seeds, preview, isolated"},
	} {
		f.Set(c.behavior)
		runsBefore := f.Pool.Runs.Load()
		c.job.test, c.job.from = &State{Test: f.Test, quick: true}, 1
		r := runJob(f.Worker, t.Context(), c.job)
		check.Equal(t, name, describeJob(r), c.want)
		check.Equal(t, name+": processes", f.History(), c.processes)
		check.Equal(t, name+": runs", f.Pool.Runs.Load()-runsBefore, uint64(len(f.Asked())))
		if len(r.seedFailures) == 0 && !strings.Contains(c.processes, "2 2") { // A confirmation is not charged.
			processes := len(strings.Fields(c.processes))
			check.Equal(t, name+": steps", r.steps, uint64(processes*runner.StepsPerProcess+len(f.Asked())*runner.StepsPerRun))
		}
		for _, run := range f.Asked() {
			check.Equal(t, name+": start time", run.StandaloneStart, runner.StartTime(f.Test.SeededSchedule(run.Seed)))
		}
	}
}

func TestKnownFailureDoesNotEndAJob(t *testing.T) {
	f := fakerun.New(t, fakebin.FailsWithSeeds(1, 2))
	test := &State{Test: f.Test, quick: true}
	run := func(kind jobKind, n uint64) string {
		return describeJob(runJob(f.Worker, t.Context(), seedJob{test: test, kind: kind, from: 1, n: n}))
	}
	check.Equal(t, "the first job", run(freshSeeds, 3), "1 seeds, seed 1 fails, 2 left from 2")
	check.Equal(t, "the second job", run(freshSeeds, 3), "3 seeds")
	f.Set(fakebin.FailsWithSeeds(1))
	check.Equal(t, "a batch", run(sharedSeeds, 300), "300 seeds, shared")
	check.Equal(t, "its processes", f.History(), "1-1 2-201 202-300 300")
	test.quick = false
	check.Equal(t, "a slow test", run(sharedSeeds, 4), "4 seeds")
	f.Set(fakebin.FailsWithSeeds(3))
	check.Equal(t, "the same symptom with delays", run(freshSeeds, 3), "3 seeds, seed 3 fails")
}

func TestRepeatedSeedMustGiveTheSameInterleaving(t *testing.T) {
	f := fakerun.New(t, hashIs(func(r fakebin.Run) uint64 { return r.Seed }))
	f.Repeat = 2
	job := seedJob{test: &State{Test: f.Test}, kind: freshSeeds, from: 1, n: 2}
	check.Equal(t, "equal runs", describeJob(runJob(f.Worker, t.Context(), job)), "2 seeds")
	check.Equal(t, "processes", f.History(), "1 1 2 2")
	f.Set(hashIs(func(r fakebin.Run) uint64 { return uint64(r.Number) }))
	check.Equal(t, "different runs", describeJob(runJob(f.Worker, t.Context(), job)), "2 seeds, nondeterministic")
}

func TestJobRunsNoSeedsOnceItIsCanceledOrOutOfTime(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	job := seedJob{test: &State{Test: f.Test, quick: true}, from: 1, n: 4}
	for _, job.kind = range []jobKind{freshSeeds, sharedSeeds} {
		runJob(f.Worker, canceled, job)
	}
	f.Deadline = time.Unix(1, 0)
	runJob(f.Worker, t.Context(), job)
	check.Equal(t, "processes", f.History(), "")
}

func TestHangEndsAJobForGood(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	f.Test.Package.Binary += ".missing" // Like a hang, this gives the outcome a reason why the process did not exit.
	job := seedJob{test: &State{Test: f.Test}, kind: freshSeeds, from: 1, n: 3}
	for _, want := range []string{"1 seeds, seed 1 fails", "1 seeds"} {
		r := runJob(f.Worker, t.Context(), job)
		check.Equal(t, "job", describeJob(r), want)
		check.Equal(t, "hangs", r.hangs, true)
	}
}

func TestNewFailureOfASeedIsConfirmedAlone(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	p := f.Test.Package
	f.Set(fakebin.FailsIf(func(r fakebin.Run) bool { // Another test enters the directory during the first run.
		if r.Number == 0 {
			_, unlock := f.Pool.LockDir(p, false)
			unlock()
		}
		return r.Number == 0
	}))
	r := runJob(f.Worker, t.Context(), seedJob{test: &State{Test: f.Test}, kind: freshSeeds, from: 1, n: 1})
	check.Equal(t, "job", describeJob(r), "1 seeds")
	check.Equal(t, "processes", f.History(), "1 1")
}

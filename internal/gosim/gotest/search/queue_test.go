package search

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

// spendBudget hands out jobs until none is left, and completes them without running anything. A seed of each test costs
// its firstSteps, and each step takes stepTime.
func spendBudget(s *Search, stepTime time.Duration) {
	for _, parts := range []uint64{firstAllotment, 1, 1} {
		s.allot(parts)
		spendAllowances(s, stepTime)
	}
}

// spendAllowances is spendBudget for what has been allotted.
func spendAllowances(s *Search, stepTime time.Duration) {
	for job, ok := s.nextSeeds(); ok; job, ok = s.nextSeeds() {
		steps := job.n*job.test.firstSteps + runner.StepsPerProcess
		if job.kind == freshSeeds {
			steps += (job.n - 1) * runner.StepsPerProcess
		}
		took := time.Duration(steps) * stepTime
		s.pool.CPU(job.test.Package).Add(int64(took))
		s.recordUsage(&jobResult{
			state: job.test, kind: job.kind, test: job.test.Test, seeds: job.n, steps: steps, took: took, cpu: took,
			shared: job.kind == sharedSeeds || job.kind == previewSeeds, leftovers: leftoverNone,
		})
	}
}

// newBudgetSearch returns a search of a package with a small test and a heavy one.
func newBudgetSearch(budget time.Duration) (s *Search, small, heavy *State) {
	p := &build.Package{}
	s = New(Config{First: 1, Count: 2000, Budget: budget})
	s.AddPackage(p, runner.Test{Package: p, Name: "TestSmall"}, runner.Test{Package: p, Name: "TestHeavy"})
	small, heavy = s.tests[0], s.tests[1]
	small.quick, heavy.quick = true, true
	small.ready, small.firstSteps, heavy.ready, heavy.firstSteps = true, 400, true, 10_000_000
	return s, small, heavy
}

func TestBudgetGivesTheSameSeedsOnEveryMachine(t *testing.T) {
	for _, stepTime := range []time.Duration{10, runner.StepTime, 3 * runner.StepTime} {
		s, small, heavy := newBudgetSearch(30 * time.Second)
		spendBudget(s, stepTime)
		// The heavy test gets what the small one leaves of 60 million steps.
		if small.completed != 2000 || heavy.completed != 6 || s.WasCutByTime(small) || s.WasCutByTime(heavy) {
			t.Errorf("with %s for a step: %d and %d seeds", stepTime, small.completed, heavy.completed)
		}
		if small.freshSeeds < 30 || small.freshSeeds > 50 {
			t.Errorf("%d seeds had a fresh process", small.freshSeeds)
		}
	}
}

func TestCPUTimeCutsOnlyTheDefaultRun(t *testing.T) {
	const slow = 10 * runner.StepTime
	s, small, heavy := newBudgetSearch(30 * time.Second)
	spendBudget(s, slow)
	if used := time.Duration(s.pool.CPU(heavy.Package).Load()); used > 2*s.Budget || !s.WasCutByTime(heavy) || s.WasCutByTime(small) {
		t.Errorf("%s for %d and %d seeds", used, small.completed, heavy.completed)
	}
	s, _, heavy = newBudgetSearch(30 * time.Second)
	s.Accepts = true
	spendBudget(s, slow)
	if s.WasCutByTime(heavy) {
		t.Errorf("a search that accepts its findings was cut after %d seeds", heavy.completed)
	}
	s, small, heavy = newBudgetSearch(0)
	spendBudget(s, slow)
	if small.completed != 2000 || heavy.completed != 2000 || s.WasCutByTime(heavy) {
		t.Errorf("without a budget: %d and %d seeds", small.completed, heavy.completed)
	}
}

func TestLongSearchKeepsUsingFreshProcesses(t *testing.T) {
	s, small, _ := newBudgetSearch(0)
	s.tests, s.Count = s.tests[:1], 1_000_000
	spendBudget(s, 1)
	if share := float64(small.freshSeeds*runner.StepsPerProcess) / float64(small.steps); share < 0.2 || share > 0.3 {
		t.Errorf("fresh processes had %.2f of the effort", share)
	}
}

func TestOnlyFreshSeedsCountIfStateIsLeftBehind(t *testing.T) {
	for _, c := range []struct {
		budget               time.Duration
		completed, previewed uint64
	}{
		{0, 2000, 0},
		{30 * time.Second, 944, 2000}, // the previews leave 19 million of ampleSteps
	} {
		s, small, _ := newBudgetSearch(c.budget)
		s.tests, small.leftovers = s.tests[:1], leftoverPossible
		spendBudget(s, 1)
		if small.completed != c.completed || small.freshSeeds != c.completed || small.previewed != c.previewed {
			t.Errorf("budget %v: %+v", c.budget, small.timeShare)
		}
	}
}

func TestSeedsAfterAFailureAreNotLost(t *testing.T) {
	s, small, _ := newBudgetSearch(0)
	s.tests, s.Count = s.tests[:1], 10
	job, _ := s.nextSeeds()
	rest := seedJob{test: small, kind: job.kind, from: 4, n: 7}
	s.recordUsage(&jobResult{state: small, kind: job.kind, test: small.Test, seeds: 3, rest: &rest})
	if next, ok := s.nextSeeds(); job.n != 10 || !ok || next.from != 4 || next.n != 7 {
		t.Errorf("after %+v comes %+v", job, next)
	}
	if next, ok := s.nextSeeds(); ok {
		t.Errorf("one job too many: %+v", next)
	}
}

// TestMoveToRealTimeRestartsSeeds checks that the seeds that a test had in virtual time do not count in real
// time.
func TestMoveToRealTimeRestartsSeeds(t *testing.T) {
	test := &State{Test: runner.Test{Name: "TestX", Package: &build.Package{}}, quick: true, timeShare: timeShare{ready: true}}
	s := &Search{Config: Config{First: 1, Count: 10}, tests: []*State{test}}
	first, _ := s.nextSeeds()
	s.moveToRealTime(test, runner.Test{RealTime: true, Package: test.Package})
	s.recordUsage(&jobResult{state: test, test: test.Test, seeds: first.n})
	if next, _ := s.nextSeeds(); next.test != test || next.from != 1 || next.n != 1 || test.completed != 0 {
		t.Errorf("%d seeds from %d, after %d", next.n, next.from, test.completed)
	}
}

// readyTests returns a search of n quick tests of one package, each of which has had its first run.
func readyTests(c Config, n int) *Search {
	s := New(c)
	startClock(s)
	addReady(s, n)
	return s
}

// addReady adds a package with n tests as for readyTests.
func addReady(s *Search, n int) {
	p := &build.Package{}
	s.listed = append(s.listed, p)
	for i := range n {
		s.AddTest(runner.Test{Name: fmt.Sprint("Test", i), Package: p, WholeProcess: true})
		t := s.tests[len(s.tests)-1]
		t.quick, t.ready, p.Selected = true, true, append(p.Selected, t.Name)
	}
}

// oneTest returns a search of one ready test that has had the given share.
func oneTest(c Config, share timeShare) (*Search, *State) {
	s := readyTests(c, 1)
	share.ready = true
	s.tests[0].timeShare = share
	return s, s.tests[0]
}

func TestCostOfASeedLeavesOutItsProcess(t *testing.T) {
	for _, c := range []struct {
		share timeShare
		want  uint64
	}{
		{timeShare{}, 1},
		{timeShare{firstSteps: 60}, 20},
		{timeShare{firstSteps: 7000}, 7000 - runner.FirstUseSteps(&build.Package{})},
		{timeShare{sharedRuns: 4, batches: 2, setupSteps: 9, sharedSteps: 2*runner.StepsPerProcess + 418, firstSteps: 700}, 100},
		{timeShare{sharedRuns: 1, batches: 2, sharedSteps: 40}, 1},
	} {
		if _, test := oneTest(Config{}, c.share); test.stepsPerSeed() != c.want {
			t.Errorf("%+v: got %d, want %d", c.share, test.stepsPerSeed(), c.want)
		}
	}
	if got := runner.ProcessSteps(&build.Package{Flags: []string{"-race"}}); got != runner.RaceSlowdown*runner.StepsPerProcess {
		t.Errorf("with -race a process costs %d steps", got)
	}
}

func TestAllowanceEndsAtItsLimits(t *testing.T) {
	const plenty = 2 * ampleSteps
	for _, c := range []struct {
		share          timeShare
		realTime, want bool
	}{
		{timeShare{assigned: 1, steps: 69, allowance: 80}, false, true},
		{timeShare{assigned: 1, steps: 70, allowance: 80}, false, false},
		{timeShare{steps: 90, allowance: 80}, false, true},
		{timeShare{completed: ampleSeeds, steps: ampleSteps, allowance: plenty}, false, false},
		{timeShare{completed: ampleSeeds - 1, steps: ampleSteps, allowance: plenty}, false, true},
		{timeShare{completed: ampleSeeds, steps: ampleSteps - 1, allowance: plenty}, false, true},
		{timeShare{took: time.Hour}, true, true},
		{timeShare{assigned: realTimeSeeds - 1, took: realTimeLimit - 1}, true, true},
		{timeShare{assigned: realTimeSeeds}, true, false},
		{timeShare{assigned: 1, took: realTimeLimit}, true, false},
	} {
		s, test := oneTest(Config{Budget: time.Second}, c.share)
		test.RealTime = c.realTime
		if got := s.wantsSeeds(test); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestStepsAreAllottedToTheTestsThatCanUseThem(t *testing.T) {
	const million = 1_000_000
	s := readyTests(Config{Budget: 32 * time.Second, Count: 1000}, 10)
	s.groups = []*State{{Test: runner.Test{Package: s.tests[0].Package, Together: []string{"A", "B"}}}}
	s.groups[0].ready, s.groups[0].steps = true, million
	s.tests[0].steps, s.tests[0].observed = 3*million, 100 // It has only repeated itself.
	s.tests[2].ready = false
	s.tests[3].closed.Store(true)
	s.tests[4].RealTime = true
	s.tests[5].assigned = 1000
	s.tests[6].completed, s.tests[6].steps = ampleSeeds, ampleSteps
	s.tests[7].Deterministic, s.tests[7].sequential, s.tests[8].sequential, s.tests[9].sequential = true, true, true, true
	addReady(s, 1)
	s.allot(1)
	// Of 64 million steps 40 are left. The group gets a quarter, and two tests share the rest by their weights.
	want := []uint64{9 * million, 24 * million, 0, 0, 0, 0, 0, 0, 4 * million, 4 * million, 64 * million, 11 * million}
	for i, test := range slices.Concat(s.tests, s.groups) {
		if test.allowance != want[i] {
			t.Errorf("test %d may use %d steps, want %d", i, test.allowance, want[i])
		}
	}
}

func TestSeedsAndShrinkingHaveTheirOwnLimitsOnCPUTime(t *testing.T) {
	const s = time.Second
	for _, c := range []struct {
		config                             Config
		firstRuns, used, active, shrinking time.Duration
		overhead                           int64
		seedsEnd, shrinkingEnds            bool
	}{
		{Config{}, 0, time.Hour, 0, time.Hour, 0, false, false},
		{Config{Budget: 90 * s}, 0, 90 * s, 0, 60 * s, 0, false, false},
		{Config{Budget: 90 * s}, 0, 90 * s, 1, 0, 0, true, false},
		{Config{Budget: 90 * s}, 0, 0, 0, time.Hour, 0, false, true},
		{Config{Budget: 90 * s}, 0, 61 * s, 0, 41 * s, 50, true, true},
		{Config{Budget: s}, 100 * s, 300 * s, 0, 0, 0, false, false},
		{Config{Budget: 90 * s, Accepts: true}, 0, 360 * s, 0, 0, 0, false, false},
	} {
		search, p := readyTests(c.config, 0), &build.Package{}
		search.pool.CPU(p).Store(int64(c.used))
		search.of(p).firstRunsCPU.Store(int64(c.firstRuns))
		search.of(p).investigatedCPU[Shrinking].Store(int64(c.shrinking))
		search.overheadPercent.Store(c.overhead)
		seeds, shrinking := search.packageExceedsBudget(p, c.active), search.ExceedsInvestigationBudget(p, Shrinking)
		if seeds != c.seedsEnd || shrinking != c.shrinkingEnds {
			t.Errorf("%+v: seeds end %v, shrinking ends %v", c, seeds, shrinking)
		}
	}
}

func TestExplanationsLeaveShrinkingItsTime(t *testing.T) {
	s, test := oneTest(Config{Budget: 30 * time.Second}, timeShare{})
	s.idle = make(chan *runner.Worker, 1)
	s.AddWorker(&runner.Worker{})
	for _, phase := range []Phase{Shrinking, Explaining} {
		w, release := s.AcquireToInvestigate(test, test.Test, phase, time.Time{})
		w.Account.Add(int64(15 * time.Second))
		release()
	}
	check.Equal(t, "shrinking ends", s.ExceedsInvestigationBudget(test.Package, Shrinking), false)
	check.Equal(t, "explaining ends", s.ExceedsInvestigationBudget(test.Package, Explaining), true)
}

func TestLimitOfAPackageGrowsWithItsSteps(t *testing.T) {
	const second = uint64(time.Second / runner.StepTime)
	s, p := readyTests(Config{Budget: 30 * time.Second}, 0), &build.Package{}
	s.pool.CPU(p).Store(int64(60 * time.Second))
	s.pool.Steps(p).Store(15 * second)
	check.Equal(t, "cut at four times its steps", s.packageExceedsBudget(p, 0), false)
	check.Equal(t, "cut after that", s.packageExceedsBudget(p, 1), true)
	s.pool.Steps(p).Add(second)
	check.Equal(t, "cut after more steps have come in", s.packageExceedsBudget(p, 0), true)
}

func TestGroupIsOwedASeedWithDelays(t *testing.T) {
	s, group := oneTest(Config{First: 1, Count: DefaultSeeds, Budget: DefaultBudget}, timeShare{firstSteps: 1e9})
	group.Together = []string{"TestA", "TestB"}
	spendBudget(s, 0)
	for seed := range group.completed {
		if runner.InjectsDelays(group.SeededSchedule(s.First+seed)) != (seed == group.completed-1) {
			t.Fatalf("the group has had %d seeds, but should stop after the first with delays", group.completed)
		}
	}
	check.Equal(t, "has had seeds", group.completed > 0, true)
}

func TestTestThatOnlyComputesIsCutAlone(t *testing.T) {
	s := readyTests(Config{Budget: DefaultBudget, Count: 9}, 2)
	for _, test := range s.tests {
		test.allowance = 1000
	}
	s.tests[0].cpu = 2 * time.Second
	check.Equal(t, "cut", []bool{s.WasCutByTime(s.tests[0]), s.WasCutByTime(s.tests[1])}, []bool{true, false})
}

func TestCutByTimeMeansThatAFasterMachineHadDoneMore(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Search, *State)
		want   bool
	}{
		"steps are left":      {func(*Search, *State) {}, true},
		"no steps are left":   {func(_ *Search, t *State) { t.steps, t.assigned, t.completed = 10, 1, 1 }, false},
		"a job was cut short": {func(_ *Search, t *State) { t.steps, t.assigned = 10, 1 }, true},
		"time is left":        {func(s *Search, t *State) { s.pool.CPU(t.Package).Store(0) }, false},
		"a job was stopped":   {func(s *Search, t *State) { s.pool.CPU(t.Package).Store(0); t.interrupted = true }, true},
		"deterministic":       {func(_ *Search, t *State) { t.Deterministic = true }, false},
		"no budget":           {func(s *Search, t *State) { s.Budget, t.interrupted = 0, true }, false},
		"closed":              {func(_ *Search, t *State) { t.closed.Store(true) }, false},
		"not ready":           {func(_ *Search, t *State) { t.ready = false }, false},
		"real time":           {func(_ *Search, t *State) { t.RealTime = true }, false},
		"hints are left":      {func(s *Search, t *State) { t.completed, s.of(t.Package).hints = 5, []schedule.Hint{{}} }, true},
		"all seeds":           {func(_ *Search, t *State) { t.completed = 5 }, false},
	} {
		s, test := oneTest(Config{Budget: time.Second, Count: 5}, timeShare{allowance: 10})
		s.pool.CPU(test.Package).Store(int64(2 * time.Second))
		c.change(s, test)
		if got := s.WasCutByTime(test); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestKindOfJobFollowsWhatIsKnownOfLeftovers(t *testing.T) {
	const p, none, possible = runner.StepsPerProcess, leftoverNone, leftoverPossible
	budget, timed := Config{Budget: time.Second}, Config{For: time.Hour}
	for i, c := range []struct {
		config Config
		share  timeShare
		want   jobKind
	}{
		// The first 30 seeds get their own processes, and after them a quarter of the steps goes to such seeds.
		{Config{}, timeShare{leftovers: none, freshSeeds: 29}, freshSeeds},
		{Config{}, timeShare{leftovers: none, freshSeeds: 30, sharedSteps: 90 * p}, sharedSeeds},
		{Config{}, timeShare{leftovers: none, freshSeeds: 30, sharedSteps: 90*p + 1}, freshSeeds},
		{Config{}, timeShare{freshSeeds: 30}, probeState},
		{Config{}, timeShare{leftovers: leftoverProbing, freshSeeds: 30}, freshSeeds},
		{Config{Repeat: 1}, timeShare{leftovers: none, freshSeeds: 30}, sharedSeeds},
		{Config{Repeat: 2}, timeShare{leftovers: none, freshSeeds: 30}, freshSeeds},
		{Config{}, timeShare{leftovers: none, freshSeeds: 30, firstSteps: 10 * p}, freshSeeds},
		// With a budget, shared processes come first.
		{budget, timeShare{allowance: 8 * p}, previewSeeds},
		{budget, timeShare{allowance: 8 * p, previewed: 1}, probeState},
		{budget, timeShare{leftovers: none, allowance: 8 * p, sharedSteps: 4*p - 1}, sharedSeeds},
		{budget, timeShare{leftovers: none, allowance: 8 * p, sharedSteps: 4 * p}, freshSeeds},
		{budget, timeShare{leftovers: none, allowance: 8 * p, completed: ampleSeeds, freshSeeds: 1}, freshSeeds},
		{budget, timeShare{leftovers: none, allowance: 8 * p, completed: ampleSeeds, freshSeeds: 2}, sharedSeeds},
		// Much of a limited effort goes into previews, if they are much cheaper.
		{Config{}, timeShare{leftovers: possible, steps: 10}, freshSeeds},
		{timed, timeShare{leftovers: possible, steps: 10, sharedSteps: 4}, previewSeeds},
		{timed, timeShare{leftovers: possible, steps: 10, sharedSteps: 5}, freshSeeds},
		{budget, timeShare{leftovers: possible, allowance: 9, sharedSteps: 5}, previewSeeds},
		{budget, timeShare{leftovers: possible, allowance: 9, sharedSteps: 6}, freshSeeds},
		// After the first preview, some seeds that count come before the next one.
		{budget, timeShare{leftovers: possible, allowance: 10, previewed: 25}, freshSeeds},
		{budget, timeShare{leftovers: possible, allowance: 10, previewed: 25, assigned: 1}, previewSeeds},
		{timed, timeShare{leftovers: possible, steps: 9 * p, previewed: 1, sharedSteps: p / 2}, previewSeeds},
		{timed, timeShare{leftovers: possible, steps: 9 * p, previewed: 1, sharedSteps: p/2 + 1}, freshSeeds},
		{Config{For: time.Hour, Count: 5}, timeShare{leftovers: possible, steps: 10, previewed: 4}, previewSeeds},
		{Config{For: time.Hour, Count: 5}, timeShare{leftovers: possible, steps: 10, previewed: 5}, freshSeeds},
	} {
		if s, test := oneTest(c.config, c.share); s.nextJobKind(test) != c.want {
			t.Errorf("case %d: got kind %d, want %d", i, s.nextJobKind(test), c.want)
		}
	}
	for name, change := range map[string]func(*State){
		"slow": func(t *State) { t.quick = false }, "example": func(t *State) { t.Name = "Example" },
		"after": func(t *State) { t.After = "TestW" }, "real time": func(t *State) { t.RealTime = true },
		"isolated":          func(t *State) { t.isolated.Store(true) },
		"first run differs": func(t *State) { t.firstRunDiffers.Store(true) },
	} {
		s, test := oneTest(Config{}, timeShare{leftovers: none, freshSeeds: 99})
		change(test)
		if s.nextJobKind(test) != freshSeeds {
			t.Errorf("%s: its seeds share a process", name)
		}
	}
}

func TestJobsFitTheTimeAndTheStepsThatAreLeft(t *testing.T) {
	const p = runner.StepsPerProcess
	budget, sequential := Config{Budget: time.Second}, exploration{sequential: true}
	for i, c := range []struct {
		config       Config
		share        timeShare
		batch, fresh uint64
	}{
		{Config{}, timeShare{}, 25, 10},
		{Config{}, timeShare{completed: 10}, 80, 10},
		{Config{}, timeShare{completed: 3, previewed: 1, cpu: batchTime}, 5, 10},
		{Config{}, timeShare{cpu: time.Hour}, 1, 1},
		{budget, timeShare{allowance: 18 * p, steps: p, firstSteps: p, leftovers: leftoverNone}, 32, 2},
		{budget, timeShare{allowance: 18 * p, steps: p, firstSteps: p, leftovers: leftoverNone, completed: 1}, 16, 2},
		{budget, timeShare{allowance: 18 * p, steps: p, firstSteps: p, leftovers: leftoverPossible, completed: 1}, 8, 2},
		{budget, timeShare{allowance: 1, firstSteps: p / 4}, 4, 1},
		{budget, timeShare{allowance: ampleSteps, cpu: time.Hour}, openingSeeds, 8},
		{budget, timeShare{allowance: 10 * p, firstSteps: 3 * p / 100, exploration: sequential}, 512, 2},
	} {
		s, test := oneTest(c.config, c.share)
		if batch, fresh := s.batchSize(test, test.completed), s.freshJobSize(test); batch != c.batch || fresh != c.fresh {
			t.Errorf("case %d: %d shared or %d fresh seeds", i, batch, fresh)
		}
	}
}

func TestTestsTakeTurns(t *testing.T) {
	s := readyTests(Config{First: 1, Count: 12}, 3)
	s.tests[0].seedTime, s.tests[1].cpu = 1, 1
	for _, want := range [][3]uint64{{2, 1, 10}, {1, 1, 10}, {0, 1, 10}, {2, 11, 2}, {1, 11, 2}, {0, 11, 2}} {
		job, _ := s.nextSeeds()
		if got := [3]uint64{uint64(slices.Index(s.tests, job.test)), job.from, job.n}; got != want {
			t.Fatalf("test, first seed and count are %d, want %d", got, want)
		}
	}
	if _, ok := s.nextSeeds(); ok || s.seedsRemain() || s.tests[0].freshSeeds != 12 {
		t.Error("the seeds are not used up")
	}
	previewed, counted := timeShare{seedTime: 9, previewed: 25}, timeShare{seedTime: 1, completed: 25}
	if compareTurns(&State{timeShare: previewed}, &State{timeShare: counted}) >= 0 {
		t.Error("a test gets more seeds while another has none that count")
	}
	group := &State{Test: runner.Test{Together: make([]string, 6)}, timeShare: timeShare{seedTime: 10}}
	if group.usage() != 5 {
		t.Errorf("a group of six is entitled to the time of two tests, but its usage is %d of 10", group.usage())
	}
}

func TestFinishedJobIsAddedToItsTest(t *testing.T) {
	s, test := oneTest(Config{}, timeShare{running: 3})
	s.recordUsage(&jobResult{state: test, seeds: 2, steps: 10, took: 100, cpu: 1000, rest: &seedJob{from: 3}})
	s.recordUsage(&jobResult{state: test, kind: previewSeeds, shared: true, seeds: 4, steps: 20, took: 200, cpu: 2000})
	test.previewed = 4
	if test.completed != 2 || test.steps != 30 || test.sharedSteps != 20 || test.cpu != 3000 || len(test.resumable) != 1 {
		t.Errorf("after two jobs: %+v", test.timeShare)
	}
	s.recordUsage(&jobResult{state: test, kind: probeState, leftovers: leftoverNone, took: 400})
	if test.completed != 4 || test.assigned != 4 || test.previewed != 0 || test.leftovers != leftoverNone ||
		test.took != 700 || test.seedTime != 300 || test.running != 0 {
		t.Errorf("after a probe that lets the previews count: %+v", test.timeShare)
	}
}

func TestSeedRangePrefersSimulatedTestsThatPass(t *testing.T) {
	s := readyTests(Config{}, 7)
	for i, completed := range []uint64{50, 60, 5, 6, 1, 2, 3} {
		s.tests[i].completed = completed
	}
	s.tests[2].RealTime, s.tests[3].RealTime, s.tests[4].ready = true, true, false
	failed := s.tests[5]
	s.tests[6].closed.Store(true)
	for _, want := range [][2]uint64{{50, 60}, {5, 6}, {0, 0}} {
		if least, most := s.SeedRange(func(t *State) bool { return t == failed }); [2]uint64{least, most} != want {
			t.Errorf("got %d to %d, want %d", least, most, want)
		}
		s.tests = s.tests[2:]
	}
}

func TestOpeningEndsAfterEnoughSeeds(t *testing.T) {
	for _, c := range []struct {
		previewed     uint64
		opening, want bool
	}{{49, true, false}, {50, true, true}, {50, false, false}} {
		s, test := oneTest(Config{Budget: 100}, timeShare{assigned: ampleSeeds - 50, previewed: c.previewed, allowance: 1})
		s.opening = c.opening
		if ended := !s.hasWork(test); ended != c.want {
			t.Errorf("%+v: got %v", c, ended)
		}
	}
}

func TestSearchWithATimeLimitBeginsWithSeeds(t *testing.T) {
	for seedTime, wantsSeeds := range map[time.Duration]bool{0: true, batchTime: true, 2 * batchTime: false} {
		s, _ := oneTest(Config{For: time.Hour}, timeShare{seedTime: seedTime})
		proposed := false
		s.propose = func(Round) { proposed, s.ended = true, true }
		s.runOpeningSeeds(t.Context())
		if proposed != wantsSeeds {
			t.Errorf("after %s of seeds, the opening proposes more: %v", seedTime, proposed)
		}
	}
}

func TestOnlyLightSimulatedTestsFormAGroup(t *testing.T) {
	s := readyTests(Config{}, 11)
	s.tests[0].Name, s.tests[0].firstSteps = "TestA", 1_000_000
	s.tests[1].Name, s.tests[1].firstSteps, s.tests[1].cpu = "TestB", 1, 500*time.Millisecond
	s.tests[2].firstSteps, s.tests[3].cpu = 1_000_001, 501*time.Millisecond
	s.tests[4].ready, s.tests[5].WholeProcess, s.tests[6].RealTime = false, false, true
	s.tests[7].After, s.tests[8].Sub, s.tests[9].Name = "TestA", "sub", "Example"
	s.tests[10].closed.Store(true)
	addReady(s, 1)
	s.formGroups()
	if len(s.groups) != 2 {
		t.Fatalf("%d groups", len(s.groups))
	}
	check.Equal(t, "the group that runs once", []any{s.groups[0].runsOnce, s.groups[1].runsOnce, s.groups[1].Together},
		[]any{false, true, []string{"TestA", "TestB", "Test2", "Test3", "Test7", "Test8", "Example"}})
	group := s.groups[0]
	if !slices.Equal(group.Together, []string{"TestA", "TestB"}) || group.firstSteps != 1_000_001 {
		t.Errorf("the group has %q, and costs %d steps", group.Together, group.firstSteps)
	}
	for count, want := range map[uint64]uint64{0: 0, 50: 50, 200: 100, 2000: 500} {
		s.Count = count
		if got := s.seedLimit(group); got != want {
			t.Errorf("the group gets %d of %d seeds, want %d", got, count, want)
		}
	}
	for output, want := range map[string]string{fakebin.ReportResult("TestA", "fail"): "TestA", fakebin.PanicWith("x"): "TestB"} {
		if got := group.AsVictim(new(fakerun.OutcomeFor(fakebin.FailsWith(output), group.Test))).Name; got != want {
			t.Errorf("%s: the victim is %s, want %s", output, got, want)
		}
	}
}

func TestHintsWaitForTheSeedsOfADefaultRun(t *testing.T) {
	for i, c := range []struct {
		config                   Config
		seedsDone, deterministic bool
		want                     int
	}{
		{Config{Budget: time.Second}, false, false, 0},
		{Config{Budget: time.Second}, true, false, 1},
		{Config{Count: 500}, false, false, 1},
		{Config{Count: 500}, true, true, 0},
	} {
		s, test := oneTest(c.config, timeShare{})
		s.of(test.Package).hints, s.seedsDone, test.Deterministic = []schedule.Hint{{}}, c.seedsDone, c.deterministic
		if got := len(s.untriedHints(test)); got != c.want {
			t.Errorf("case %d: %d hints, want %d", i, got, c.want)
		}
	}
}

func TestFirstRunAndSeedsAreTimed(t *testing.T) {
	s := searchOn(fakerun.New(t, fakebin.Passes), Config{First: 1, Count: 1}, "TestA")
	runAll(s, t)
	check.Equal(t, "the first run is timed", s.tests[0].took > s.tests[0].seedTime && s.tests[0].seedTime > 0, true)
}

func TestConclusionFillsInWhatReportsRead(t *testing.T) {
	s := readyTests(Config{}, 2)
	s.tests[0].completed, s.tests[0].took = 4, time.Minute
	s.tests[0].nondeterministic.Store(true)
	s.moveToRealTime(s.tests[1], runner.Test{Name: "Moved", RealTime: true})
	s.pool.Runs.Store(8)
	check.Equal(t, "runs", s.Conclude(), 8)
	check.Equal(t, "tests", []runner.Test{s.tests[0].Test, s.tests[1].Test}, []runner.Test{
		{Package: s.listed[0], Name: "Test0", WholeProcess: true, Seeds: 4, Took: time.Minute, Nondeterministic: true},
		{Name: "Moved", RealTime: true},
	})
}

func TestSearchWouldRepeatOnlyIfNothingInThePackageMayDiffer(t *testing.T) {
	for name, change := range map[string]func(*Search, *State){
		"unchanged":        func(*Search, *State) {},
		"no plain run":     func(s *Search, t *State) { s.of(t.Package).ranPlainly = false },
		"nondeterministic": func(_ *Search, t *State) { t.nondeterministic.Store(true) },
		"not reached":      func(_ *Search, t *State) { t.ready = false },
		"cut by time":      func(_ *Search, t *State) { t.interrupted = true },
		"unready group":    func(s *Search, t *State) { s.groups = []*State{{Test: t.Test}} },
		"separated":        func(s *Search, t *State) { s.Separations = []Separation{{Package: t.Package}} },
	} {
		s, test := oneTest(Config{Budget: time.Second, Count: 1}, timeShare{})
		other := &build.Package{}
		s.of(test.Package).ranPlainly, s.of(other).ranPlainly = true, true
		change(s, test)
		check.Equal(t, name, s.WouldRepeat(test.Package), name == "unchanged")
		check.Equal(t, name+": another package", s.WouldRepeat(other), true)
	}
}

func TestRestoredTestIsAsItWasSaved(t *testing.T) {
	s, test := oneTest(Config{Count: 9}, timeShare{})
	test.Seeds = 5
	later, restored := oneTest(Config{Count: 9}, timeShare{})
	restored.quick, restored.ready = false, false
	later.Restore(restored, s.Record(test))
	check.Equal(t, "quick, ready, seeds", []any{restored.quick, restored.ready, restored.completed}, []any{true, true, uint64(5)})
	check.Equal(t, "it wants seeds", later.wantsSeeds(restored), false)
}

func TestGinkgoSuiteIsNotRepeatedInOneProcess(t *testing.T) {
	suite := &State{Test: runner.Test{Package: &build.Package{Ginkgo: true}, Name: "TestSuite", WholeProcess: true}, quick: true}
	check.Equal(t, "it can share a process", suite.canBatch(), false)
}

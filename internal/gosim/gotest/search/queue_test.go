package search

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

// spend hands out jobs until none is left, and completes them without running anything. A seed of each test costs its
// firstSteps, and each step takes stepTime.
func spend(s *Search, stepTime time.Duration) (jobs []seedJob) {
	s.divideBudget()
	for s.workRemains() {
		for _, job := range s.planWave() {
			steps := job.n*job.test.firstSteps + runner.StepsPerProcess
			if job.kind == freshSeeds {
				steps += (job.n - 1) * runner.StepsPerProcess
			}
			took := time.Duration(steps) * stepTime
			s.pool.CPU(job.test.Package).Add(int64(took))
			s.recordUsage(job, &jobResult{
				kind: job.kind, test: job.test.Test, seeds: job.n, steps: steps, took: took, cpu: took,
				shared: job.kind == sharedSeeds || job.kind == previewSeeds, leftovers: leftoverNone,
			})
			jobs = append(jobs, job)
		}
	}
	return jobs
}

// searchOfCosts returns the default search of a package whose tests take so many steps for a seed.
func searchOfCosts(costs ...uint64) *Search {
	s := readyTests(Config{First: 1, Count: DefaultSeeds, Budget: DefaultBudget}, len(costs))
	for i, test := range s.tests {
		test.firstSteps = costs[i]
	}
	return s
}

// outcomeOf returns the seeds of each test, how many tests have too few, and the steps of all.
func outcomeOf(s *Search) (seeds []uint64, starved int, steps uint64) {
	for _, test := range s.tests {
		seeds, steps = append(seeds, test.completed), steps+test.steps()
	}
	for _, n := range seeds {
		if n < max(MinSeeds, slices.Max(seeds)/MaxSeedRatio) {
			starved++
		}
	}
	return seeds, starved, steps
}

func TestFewTestsStarveWithinTheBudget(t *testing.T) {
	repeat := func(n int, cost uint64) []uint64 { return slices.Repeat([]uint64{cost}, n) }
	for name, costs := range map[string][]uint64{
		"half are costly":      slices.Concat(repeat(5, 2000), repeat(5, 100_000)),
		"a few are costly":     slices.Concat(repeat(7, 2000), repeat(3, 50_000)),
		"one is beyond help":   slices.Concat(repeat(6, 2000), repeat(3, 80_000), repeat(1, 5_000_000)),
		"a crowd of all kinds": slices.Concat(repeat(20, 500), repeat(10, 20_000), repeat(5, 200_000)),
	} {
		s := searchOfCosts(costs...)
		spend(s, 0)
		seeds, starved, steps := outcomeOf(s)
		if starved > len(costs)/5 || steps > s.packageSteps() || steps < s.packageSteps()*3/4 {
			t.Errorf("%s: %d tests have too few seeds after %d steps: %d", name, starved, steps, seeds)
		}
	}
}

func TestOneCostlyTestDoesNotHoldBackTheOthers(t *testing.T) {
	s := searchOfCosts(500, 500, 500, 500, 500, 1_000_000)
	spend(s, 0)
	seeds, _, _ := outcomeOf(s)
	check.Equal(t, "seeds of the cheap tests", seeds[:5], slices.Repeat([]uint64{DefaultSeeds}, 5))
}

func TestOtherEntriesTakeNoSeedsFromAConcurrentTest(t *testing.T) {
	seedsBeside := func(change func(*Search, *State)) []uint64 {
		s := searchOfCosts(300_000, 400_000, 50_000)
		change(s, s.tests[2])
		spend(s, 1)
		seeds, _, _ := outcomeOf(s)
		return seeds[:2]
	}
	alone := seedsBeside(func(_ *Search, other *State) { other.Stop() })
	for name, change := range map[string]func(*Search, *State){
		"in real time":       func(_ *Search, other *State) { other.RealTime = true },
		"with one goroutine": func(_ *Search, other *State) { other.sequential = true },
		"of another package": func(s *Search, other *State) { other.Stop(); addReady(s, 3) },
	} {
		check.Equal(t, "beside a test "+name, seedsBeside(change), alone)
	}
}

func TestTestWithOneGoroutineDoesNotRunAheadOfTheOthers(t *testing.T) {
	s := searchOfCosts(append(slices.Repeat([]uint64{10_000}, 30), 1000)...)
	s.tests[30].sequential = true
	spend(s, 0)
	_, starved, _ := outcomeOf(s)
	check.Equal(t, "tests with too few seeds", starved, 0)
}

func TestOnlyThePreviewsThatHaveRunCount(t *testing.T) {
	s := searchOfCosts(100)
	test := s.tests[0]
	preview, _ := s.nextJob()
	s.recordUsage(preview, &jobResult{kind: previewSeeds, test: test.Test, shared: true, seeds: 7, outOfTime: true})
	probe, _ := s.nextJob()
	s.recordUsage(probe, &jobResult{kind: probeState, test: test.Test, leftovers: leftoverNone})
	next, _ := s.nextJob()
	check.Equal(t, "kinds", []jobKind{preview.kind, probe.kind, next.kind}, []jobKind{previewSeeds, probeState, sharedSeeds})
	check.Equal(t, "previewed, counted, next seed", []uint64{preview.n, test.completed, next.from}, []uint64{firstBatch, 7, 8})
}

func TestSlowFirstRunTakesNoSeedsFromATestInRealTime(t *testing.T) {
	s := searchOfCosts(uint64(300 * time.Millisecond / runner.StepTime))
	test := s.tests[0]
	test.RealTime, test.took = true, time.Minute
	spend(s, runner.StepTime)
	check.Equal(t, "seeds of 0.3s in 10s", test.completed, 34)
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
		spend(s, stepTime)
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
	spend(s, slow)
	if used := time.Duration(s.pool.CPU(heavy.Package).Load()); used > 2*s.Budget || !s.WasCutByTime(heavy) || s.WasCutByTime(small) {
		t.Errorf("%s for %d and %d seeds", used, small.completed, heavy.completed)
	}
	s, _, heavy = newBudgetSearch(30 * time.Second)
	s.Accepts = true
	spend(s, slow)
	if s.WasCutByTime(heavy) {
		t.Errorf("a search that accepts its findings was cut after %d seeds", heavy.completed)
	}
	s, small, heavy = newBudgetSearch(0)
	spend(s, slow)
	if small.completed != 2000 || heavy.completed != 2000 || s.WasCutByTime(heavy) {
		t.Errorf("without a budget: %d and %d seeds", small.completed, heavy.completed)
	}
}

func TestLongSearchKeepsUsingFreshProcesses(t *testing.T) {
	s, small, _ := newBudgetSearch(0)
	s.tests, s.Count = s.tests[:1], 1_000_000
	spend(s, 1)
	if share := float64(small.freshSeeds*runner.StepsPerProcess) / float64(small.steps()); share < 0.2 || share > 0.3 {
		t.Errorf("fresh processes had %.2f of the effort", share)
	}
}

func TestOnlyFreshSeedsCountIfStateIsLeftBehind(t *testing.T) {
	for _, c := range []struct {
		budget               time.Duration
		completed, previewed uint64
	}{
		{0, 2000, 0},
		{30 * time.Second, 948, 2000}, // the previews leave 19 million of ampleSteps
	} {
		s, small, _ := newBudgetSearch(c.budget)
		s.tests, small.leftovers = s.tests[:1], leftoverPossible
		spend(s, 1)
		if small.completed != c.completed || small.freshSeeds != c.completed || small.previewed != c.previewed {
			t.Errorf("budget %v: %+v", c.budget, small.usage)
		}
	}
}

func TestSeedsAfterAFailureAreNotLost(t *testing.T) {
	s, small, _ := newBudgetSearch(0)
	s.tests, s.Count = s.tests[:1], 10
	job, _ := s.nextJob()
	rest := seedJob{test: small, kind: job.kind, from: 4, n: 7}
	s.recordUsage(job, &jobResult{kind: job.kind, test: small.Test, seeds: 3, rest: &rest})
	if next, ok := s.nextJob(); job.n != 10 || !ok || next.from != 4 || next.n != 7 {
		t.Errorf("after %+v comes %+v", job, next)
	}
	if next, ok := s.nextJob(); ok {
		t.Errorf("one job too many: %+v", next)
	}
}

// TestMoveToRealTimeRestartsSeeds checks that the seeds that a test had in virtual time do not count in real
// time.
func TestMoveToRealTimeRestartsSeeds(t *testing.T) {
	test := &State{Test: runner.Test{Name: "TestX", Package: &build.Package{}}, quick: true, usage: usage{ready: true}}
	s := &Search{Config: Config{First: 1, Count: 10}, tests: []*State{test}}
	first, _ := s.nextJob()
	s.moveToRealTime(test, runner.Test{Package: test.Package, Options: runner.Options{RealTime: true}})
	s.recordUsage(first, &jobResult{test: test.Test, seeds: first.n})
	if next, _ := s.nextJob(); next.test != test || next.from != 1 || next.n != 1 || test.completed != 0 {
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
		s.AddTest(runner.Test{Name: fmt.Sprint("Test", i), Package: p, Options: runner.Options{WholeProcess: true}})
		t := s.tests[len(s.tests)-1]
		t.quick, t.ready, p.Selected = true, true, append(p.Selected, t.Name)
	}
}

// oneTest returns a search of one ready test that has had the given share.
func oneTest(c Config, share usage) (*Search, *State) {
	s := readyTests(c, 1)
	share.ready = true
	s.tests[0].usage = share
	return s, s.tests[0]
}

func TestBudgetEndsAtItsLimits(t *testing.T) {
	for _, c := range []struct {
		share          usage
		spent          int64 // of 2 million steps
		realTime, want bool
	}{
		{usage{assigned: 1}, 1_749_999, false, true},
		{usage{assigned: 1}, 1_750_000, false, false},
		{usage{}, 1e9, false, true},
		{usage{assigned: 1, completed: ampleSeeds, sharedSteps: ampleSteps}, 0, false, false},
		{usage{assigned: 1, completed: ampleSeeds - 1, sharedSteps: ampleSteps}, 0, false, true},
		{usage{assigned: 1, completed: ampleSeeds, sharedSteps: ampleSteps - 1}, 0, false, true},
		{usage{assigned: realTimeSeeds - 1, seedTime: realTimeLimit - 1}, 1e9, true, true},
		{usage{assigned: realTimeSeeds}, 0, true, false},
		{usage{assigned: 1, seedTime: realTimeLimit}, 0, true, false},
	} {
		s, test := oneTest(Config{Budget: time.Second}, c.share)
		test.RealTime, s.of(test.Package).steps = c.realTime, c.spent
		if got := s.wantsSeeds(test); got != c.want {
			t.Errorf("%+v: got %v", c, got)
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
		{Config{Budget: 90 * s}, 0, 61 * s, 0, 41 * s, 50, true, false},
		{Config{Budget: s}, 100 * s, 300 * s, 0, 0, 0, false, false},
		{Config{Budget: 90 * s, Accepts: true}, 0, 360 * s, 0, 0, 0, false, false},
	} {
		search, p := readyTests(c.config, 0), &build.Package{}
		search.pool.CPU(p).Store(int64(c.used))
		search.of(p).firstRunsCPU.Store(int64(c.firstRuns))
		search.of(p).investigated[Shrinking].CPU.Store(int64(c.shrinking))
		search.overheadPercent.Store(c.overhead)
		seeds, shrinking := search.packageExceedsBudget(p, c.active), search.ExceedsInvestigationBudget(p, Shrinking)
		if seeds != c.seedsEnd || shrinking != c.shrinkingEnds {
			t.Errorf("%+v: seeds end %v, shrinking ends %v", c, seeds, shrinking)
		}
	}
}

func TestExplanationsLeaveShrinkingItsTime(t *testing.T) {
	s, test := oneTest(Config{Budget: 30 * time.Second}, usage{})
	s.idle = make(chan *runner.Worker, 1)
	s.AddWorker(&runner.Worker{})
	for _, phase := range []Phase{Shrinking, Explaining} {
		w, release := s.AcquireToInvestigate(test, test.Test, phase, time.Time{})
		w.Account.CPU.Add(int64(15 * time.Second))
		release()
	}
	check.Equal(t, "shrinking ends", s.ExceedsInvestigationBudget(test.Package, Shrinking), false)
	check.Equal(t, "explaining ends", s.ExceedsInvestigationBudget(test.Package, Explaining), true)
}

func TestBudgetOfInvestigationsDoesNotDependOnTheSpeedOfTheMachine(t *testing.T) {
	const second = uint64(time.Second / runner.StepTime)
	for steps, want := range map[uint64]bool{9 * second: false, 11 * second: true} {
		for slowdown := range int64(headroom + 1) {
			s, p := readyTests(Config{Budget: 30 * time.Second}, 0), &build.Package{}
			s.of(p).investigated[Shrinking].Steps.Store(steps)
			s.of(p).investigated[Shrinking].CPU.Store(slowdown * int64(steps) * int64(runner.StepTime))
			if got := s.ExceedsInvestigationBudget(p, Shrinking); got != want {
				t.Errorf("after %d steps that took %d times their time, shrinking ends: %t", steps, slowdown, got)
			}
		}
	}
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
	s, group := oneTest(Config{First: 1, Count: DefaultSeeds, Budget: DefaultBudget}, usage{firstSteps: 1e9})
	group.Together = []string{"TestA", "TestB"}
	spend(s, 0)
	for seed := range group.completed {
		if runner.InjectsDelays(group.SeededSchedule(s.First+seed)) != (seed == group.completed-1) {
			t.Fatalf("the group has had %d seeds, but should stop after the first with delays", group.completed)
		}
	}
	check.Equal(t, "has had seeds", group.completed > 0, true)
}

func TestTestThatOnlyComputesIsCutAlone(t *testing.T) {
	s := readyTests(Config{Budget: DefaultBudget, Count: 9}, 2)
	s.tests[0].cpu = 2 * time.Second
	check.Equal(t, "cut", []bool{s.WasCutByTime(s.tests[0]), s.WasCutByTime(s.tests[1])}, []bool{true, false})
}

func TestCutByTimeMeansThatAFasterMachineHadDoneMore(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Search, *State)
		want   bool
	}{
		"steps are left":      {func(*Search, *State) {}, true},
		"no steps are left":   {func(s *Search, t *State) { s.of(t.Package).steps, t.assigned, t.completed = 1e9, 1, 1 }, false},
		"a job was cut short": {func(s *Search, t *State) { s.of(t.Package).steps, t.assigned = 1e9, 1 }, true},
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
		s, test := oneTest(Config{Budget: time.Second, Count: 5}, usage{})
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
		share  usage
		want   jobKind
	}{
		// The first 30 seeds get their own processes, and after them a quarter of the steps goes to such seeds.
		{Config{}, usage{leftovers: none, freshSeeds: 29}, freshSeeds},
		{Config{}, usage{leftovers: none, freshSeeds: 30, freshSteps: 30 * p, sharedSteps: 90 * p}, sharedSeeds},
		{Config{}, usage{leftovers: none, freshSeeds: 30, freshSteps: 30 * p, sharedSteps: 90*p + 1}, freshSeeds},
		{Config{}, usage{freshSeeds: 30}, probeState},
		{Config{}, usage{leftovers: leftoverProbing, freshSeeds: 30}, freshSeeds},
		{Config{Repeat: 2}, usage{leftovers: none, freshSeeds: 30}, freshSeeds},
		{Config{}, usage{leftovers: none, freshSeeds: 30, firstSteps: 10 * p}, freshSeeds},
		// With a budget, shared processes come first, if they save much.
		{budget, usage{}, previewSeeds},
		{budget, usage{previewed: 1}, probeState},
		{budget, usage{firstSteps: p}, freshSeeds},
		{budget, usage{firstSteps: p, assigned: MinSeeds, freshSeeds: MinSeeds}, probeState},
		{budget, usage{leftovers: none, sharedSteps: p, completed: ampleSeeds - 1}, sharedSeeds},
		{budget, usage{leftovers: none, sharedSteps: p, completed: ampleSeeds}, freshSeeds},
		// Previews compete with the seeds that count, once there is one of those.
		{budget, usage{leftovers: possible}, freshSeeds},
		{timed, usage{leftovers: possible, assigned: 20, freshSteps: 20 * p, previewed: 100, sharedSteps: p}, previewSeeds},
		{timed, usage{leftovers: possible, assigned: 20, freshSteps: 20 * p, previewed: 400, sharedSteps: 4 * p}, freshSeeds},
		{timed, usage{leftovers: possible, assigned: 1, freshSteps: p, sharedCost: p}, freshSeeds},
		{Config{Count: 5}, usage{leftovers: possible, assigned: 1, freshSteps: p}, freshSeeds},
		{Config{For: time.Hour, Count: 5}, usage{leftovers: possible, assigned: 1, freshSteps: p, previewed: 4}, previewSeeds},
		{Config{For: time.Hour, Count: 5}, usage{leftovers: possible, assigned: 1, freshSteps: p, previewed: 5}, freshSeeds},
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
		s, test := oneTest(Config{}, usage{leftovers: none, freshSeeds: 99})
		change(test)
		if s.nextJobKind(test) != freshSeeds {
			t.Errorf("%s: its seeds share a process", name)
		}
	}
}

func TestJobsGrowUpToHalfASecond(t *testing.T) {
	s := searchOfCosts(250_000)
	var sizes []uint64
	for _, job := range spend(s, 0)[:8] {
		sizes = append(sizes, job.n)
	}
	check.Equal(t, "seeds of the jobs", sizes, []uint64{1, 1, 2, 4, 8, 12, 12, 12})
}

func TestOpeningEndsAfterHalfOfTheTimeLimitOnceATestHasASeed(t *testing.T) {
	for _, c := range []struct {
		left  time.Duration
		seeds uint64
		want  bool
	}{{9 * time.Hour, 1, false}, {time.Hour, 1, true}, {time.Hour, 0, false}} {
		s, test := oneTest(Config{For: 10 * time.Hour}, usage{assigned: c.seeds})
		deadline := func() time.Time { return time.Now().Add(c.left) }
		s.ends.Store(&deadline)
		check.Equal(t, fmt.Sprint(c.left, " left, seeds: ", c.seeds), s.hasHadOpening(test), c.want)
	}
}

func TestEachTestHasSeedsBeforeAnyHasMoreAndTheCheapestIsFirst(t *testing.T) {
	s := searchOfCosts(9_000_000, 250_000, 1_000_000)
	var order []int
	for _, job := range spend(s, 0)[:4] {
		order = append(order, slices.Index(s.tests, job.test))
	}
	check.Equal(t, "tests", order, []int{1, 2, 0, 1})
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

func TestOpeningEndsAfterEnoughSeedsOrSteps(t *testing.T) {
	for _, c := range []struct {
		share usage
		stage stage
		want  bool
	}{
		{usage{assigned: 50, previewed: 49, sharedSteps: maxJobSteps - 1}, openingStage, true},
		{usage{assigned: 50, previewed: 50}, openingStage, false},
		{usage{assigned: 1, sharedSteps: maxJobSteps}, openingStage, false},
		{usage{assigned: 50, previewed: 50}, seedStage, true},
	} {
		s, test := oneTest(Config{For: time.Hour}, c.share)
		s.stage = c.stage
		check.Equal(t, fmt.Sprintf("%+v has work", c), s.hasWork(test), c.want)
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
		s, test := oneTest(c.config, usage{})
		s.of(test.Package).hints, test.Deterministic = []schedule.Hint{{}}, c.deterministic
		if c.seedsDone {
			s.stage = hintStage
		}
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
	s.moveToRealTime(s.tests[1], runner.Test{Name: "Moved", Options: runner.Options{RealTime: true}})
	s.pool.Runs.Store(8)
	check.Equal(t, "runs", s.Conclude(), 8)
	check.Equal(t, "tests", []runner.Test{s.tests[0].Test, s.tests[1].Test}, []runner.Test{
		{Package: s.listed[0], Name: "Test0", Options: runner.Options{WholeProcess: true}, Summary: runner.Summary{Seeds: 4, Took: time.Minute, Nondeterministic: true}},
		{Name: "Moved", Options: runner.Options{RealTime: true}},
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
		s, test := oneTest(Config{Budget: time.Second, Count: 1}, usage{})
		other := &build.Package{}
		s.of(test.Package).ranPlainly, s.of(other).ranPlainly = true, true
		change(s, test)
		check.Equal(t, name, s.WouldRepeat(test.Package), name == "unchanged")
		check.Equal(t, name+": another package", s.WouldRepeat(other), true)
	}
}

func TestRestoredTestIsAsItWasSaved(t *testing.T) {
	s, test := oneTest(Config{Count: 9}, usage{})
	test.Seeds = 5
	later, restored := oneTest(Config{Count: 9}, usage{})
	restored.quick, restored.ready = false, false
	later.Restore(restored, s.Record(test))
	check.Equal(t, "quick, ready, seeds", []any{restored.quick, restored.ready, restored.completed}, []any{true, true, uint64(5)})
	check.Equal(t, "it wants seeds", later.wantsSeeds(restored), false)
}

func TestRestoredSkippedTestKeepsItsFailedChecks(t *testing.T) {
	s, test := oneTest(Config{}, usage{})
	s.Skipped = []triage.SkippedTest{{Test: test.Test, Fails: []string{"check"}, Messages: []string{"no such host"}}}
	later, restored := oneTest(Config{}, usage{})
	later.Restore(restored, s.Record(test))
	check.Equal(t, "it was skipped", later.WasSkipped(restored), true)
	check.Equal(t, "checks", append(later.Skipped[0].Fails, later.Skipped[0].Messages...), []string{"check", "no such host"})
}

func TestGinkgoSuiteIsNotRepeatedInOneProcess(t *testing.T) {
	suite := &State{Test: runner.Test{
		Package: &build.Package{Ginkgo: true}, Name: "TestSuite", Options: runner.Options{WholeProcess: true},
	}, quick: true}
	check.Equal(t, "it can share a process", suite.canBatch(), false)
}

func TestAcceptingSearchGoesOnOnlyWithTestsThatHaveFailed(t *testing.T) {
	// The number of seeds, the steps of a test and the steps of the package end these searches.
	for _, costs := range [][]uint64{{100, 100}, {100_000, 100_000}, slices.Repeat([]uint64{500_000}, 20)} {
		s := searchOfCosts(costs...)
		s.Accepts = true
		s.tests[0].hasFailed.Store(true)
		spend(s, runner.StepTime)
		before, _, _ := outcomeOf(s)
		s.stage = acceptStage
		spend(s, runner.StepTime)
		after, _, steps := outcomeOf(s)
		if after[0] < 3*before[0] || !slices.Equal(after[1:], before[1:]) || steps > acceptFactor*s.packageSteps() {
			t.Errorf("the seeds go from %v to %v, with %d steps", before, after, steps)
		}
	}
}

package gotest

import (
	"context"
	"fmt"
	"testing"
	"time"

	"gyre/internal/gosim/dpor"
	"gyre/internal/gosim/overlay"
)

func TestExhaustiveResultSaysHowFarTheSearchGot(t *testing.T) {
	polls := noteError{note{notePolling, "it waits in a loop", "a.go:1"}}
	for want, e := range map[string]Exhaustive{
		"the only interleaving passes":                           {Result: dpor.Result{Complete: true, Distinct: 1}},
		"all 2 interleavings pass":                               {Result: dpor.Result{Complete: true, Distinct: 2}},
		"no time was left for the search":                        {Result: dpor.Result{Bound: -1}},
		"the schedule with 0 preemptions passes (9 runs)":        {Result: dpor.Result{Runs: 9}},
		"all schedules with at most 2 preemptions pass (9 runs)": {Result: dpor.Result{Runs: 9, Bound: 2}},
		"it uses X": {Result: dpor.Result{Complete: true}, Obstacle: noteError{note{text: "it uses X"}}},
		"all schedules with at most 1 preemption pass, and 60% of those with 2 (9 runs)": {
			Result: dpor.Result{Runs: 9, Bound: 1, NextPercent: 60},
		},
		"the schedule with 0 preemptions passes (9 runs, one process each, because state survives between runs)": {
			Result: dpor.Result{Runs: 9}, Isolated: true,
		},
		"it polls in a loop at a.go:1; if every yield lets another goroutine run, the only interleaving passes": {
			Obstacle: polls, fairInterleavings: 1,
		},
	} {
		expect(t, "description", e.String(), want)
		expect(t, want+": proven", e.Proven(), e.Distinct > 0)
	}
}

func TestParallelTestIsAnObstacleOnlyIfItHasPartners(t *testing.T) {
	two := &Package{testNames: []string{"TestA", "TestB"}}
	found := dpor.Result{Complete: true, Distinct: 2, Gaps: dpor.Gaps{Parallel: true}}
	expect(t, "two tests", fmt.Sprint(two.obstacle(&found)), errParallel.Error()+"; alone, all 2 interleavings pass")
	expect(t, "one test", (&Package{testNames: []string{"TestA"}}).obstacle(&found), nil)
	found.Complete = false
	expect(t, "incomplete", two.obstacle(&found), nil)
}

func TestSomeBuildFlagsAreObstacles(t *testing.T) {
	for flag, want := range map[string]error{"-race": errRaceFlag, "-gcflags=-N": errGCFlags, "-v": nil} {
		p := &Package{Flags: []string{flag}}
		p.buildFully(t.Context(), "")
		expect(t, flag, p.obstacle(&dpor.Result{}), want)
	}
}

func TestOnlyRepeatableSimulatedTestsAreSearchedExhaustively(t *testing.T) {
	s := readyTests(Config{}, 4)
	s.tests[0].closed.Store(true)
	s.tests[1].Name, s.tests[2].Package, s.tests[3].RealTime = "Example", &Package{ginkgo: true}, true
	s.runRound(t, s.exhaustiveRuns(t.Context()))
	for i, want := range []error{errSeedsOnly, errSeedsOnly, errSeedsOnly, errRealTime} {
		expect(t, fmt.Sprint("test ", i), s.tests[i].Exhaustive, &Exhaustive{Obstacle: want})
	}
}

func TestRacesAreReversedOnlyInQuickIndependentTests(t *testing.T) {
	s := readyTests(Config{}, 7)
	s.tests[1].ready, s.tests[2].quick, s.tests[3].Name = false, false, "FuzzX"
	s.tests[4].RealTime, s.tests[5].After = true, "TestA"
	s.tests[6].closed.Store(true)
	for i, test := range s.tests {
		expect(t, fmt.Sprint("test ", i), test.suitsRaceReversal(), i == 0)
	}
}

func TestReversedRaceCountsIfItFailsAgainByItself(t *testing.T) {
	f := newFake(t, passes)
	for name, result := range map[string]fakeResult{
		"fails":       failsAt(4),
		"passes":      {},
		"an artifact": refusedSocket,
		"late use":    usesTLate,
	} {
		f.set(always(result))
		failure := f.newScheduleRunner(f.test, overlay.LogLibraries).confirmedRaceFailure()
		expect(t, name, failure != nil, name == "fails")
		expect(t, name+": modes", f.asked()[0].Modes&(overlay.LogLibraries|overlay.Exhaustive), overlay.Exhaustive)
	}
}

func TestReversedRaceIsDroppedAfterAMoveToRealTime(t *testing.T) {
	s, recorded := readyTests(Config{Workers: 1}, 2), 0
	s.divertFailure = func(*Outcome) { recorded++ }
	s.moveToRealTime(s.tests[0], Test{RealTime: true})
	failed := []*jobResult{{state: s.tests[0], failure: &failedRun{}}, {state: s.tests[1], failure: &failedRun{}}}
	s.runRound(t, round{Count: 2, Run: func(n uint64) runResult { return s.resultOfReversal(failed[n]) }})
	expect(t, "recorded", recorded, 1)
}

func TestStarvingFailureIsRecordedLateUnlessTheSearchMayEndBefore(t *testing.T) {
	delay := delayAt(1, time.Second)
	f := newFake(t, needs(delay))
	for name, c := range map[string]struct {
		config        Config
		before, after int
	}{
		"budget":     {Config{Budget: time.Hour}, 0, 1},
		"time limit": {Config{For: time.Hour}, 1, 1},
		"fail fast":  {Config{Budget: time.Hour, FailFast: true}, 1, 1},
		"no limit":   {Config{}, 0, 0},
		"exhaustive": {Config{Budget: time.Hour, All: true}, 0, 0},
	} {
		s, _ := f.search(c.config, "TestA")
		recorded := 0
		s.divertFailure = func(*Outcome) { recorded++ }
		s.tests[0].ready, s.tests[0].starvation = true, switches{delay}
		s.drive(t, func(ctx context.Context) {
			record := s.reverseRaces(ctx)
			expect(t, name+": before", recorded, c.before)
			record()
		})
		expect(t, name+": after", recorded, c.after)
	}
}

func TestGoroutinesAreStarvedAsFarAsTheAllowanceGoes(t *testing.T) {
	f := newFake(t, passes)
	for name, c := range map[string]struct {
		change    func(*testState)
		allowance uint64
		runs      int
	}{
		"affordable":    {func(*testState) {}, 9 * processSteps, 3},
		"too expensive": {func(t *testState) { t.firstSteps = 1 }, 3 * processSteps, 2},
		"not ready":     {func(t *testState) { t.ready = false }, 9 * processSteps, 0},
		"closed":        {func(t *testState) { t.closed.Store(true) }, 9 * processSteps, 0},
		"real time":     {func(t *testState) { t.RealTime = true }, 9 * processSteps, 0},
	} {
		f.set(inTurn(fakeResult{}, refusedSocket, failsAt(4)))
		s, _ := f.search(Config{}, "TestA")
		test := s.tests[0]
		test.ready, test.starvation = true, make(switches, 4)
		c.change(test)
		failure := s.starveGoroutines(test, c.allowance)
		expect(t, name, []any{len(f.asked()), failure != nil && failure.starved}, []any{c.runs, c.runs == 3})
	}
}

func TestFirstGoroutineOfEachGoStatementIsStarved(t *testing.T) {
	p := fakePackage(t)
	trace := []overlay.Step{
		{Event: overlay.EventOperation, At: []string{lineAt(1)}}, {Event: overlay.EventGo, At: []string{"io/io.go:1"}},
	}
	for g := range 20 {
		trace = append(trace, overlay.Step{Event: overlay.EventGo, Object: uint64(2 + g), At: []string{lineAt(1 + g/2)}})
	}
	expect(t, "a short run", p.starvationDelays(trace, spinPoints-1), nil)
	for points, d := range map[uint64]time.Duration{spinPoints: 2 * spinSleep, 1e9: 101 * spinSleep} {
		var want switches
		for i := range uint32(maxStarved) {
			want = append(want, switchAt(2+2*i, 1, overlay.EncodeDelay(d, false)))
		}
		expect(t, fmt.Sprint(points, " points"), p.starvationDelays(trace, points), want)
	}
}

func TestAssignedVariablesOfALineAreNamed(t *testing.T) {
	enterModule(t, "m", map[string]string{"a.go": `package m
func f() {
	c.n++
	m[k], _ = g(v)
	x := y
	z = lib.Get()
}`})
	for line, want := range map[int]string{3: "[c.n] [c n]", 4: "[m] [m k _ g v]", 5: "[] [x y]", 6: "[] [z lib Get]"} {
		expect(t, fmt.Sprint("line ", line), fmt.Sprint(namesOnLine("a.go", line)), want)
	}
	for a, want := range map[dpor.Access]bool{
		{Op: dpor.Reads}: true, {Op: dpor.Writes}: true, {Op: dpor.ReadsPlain}: false,
		{Op: dpor.WritesPlain, LibraryAtomic: true}: true,
	} {
		expect(t, fmt.Sprintf("%+v is atomic", a), isAtomic(a), want)
	}
}

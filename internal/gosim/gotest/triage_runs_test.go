package gotest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
)

// The message of failsAt(4) in reports.
const wrongInFirst = "a_test.go:4: wrong"

func TestFirstRunsDecideHowATestIsSearched(t *testing.T) {
	f := newFake(t, passes)
	skips := fakeResult{output: reportResult("TestA", "skip")}
	for name, c := range map[string]struct {
		behavior        behavior
		processes, want string
	}{
		"prints that it skips": {always(fakeResult{output: "--- SKIP: TestA (0.00s)\n"}), "replay", ""},
		"passes":               {passes, "replay", ""},
		"skips":                {always(skips), "replay", "skips"},
		"skips and leaks":      {always(failsWith(skips.output + leaksIn("select").output)), "replay", "skips"},
		"skips and fails":      {inTurn(failsWith(skips.output + misusesSync.output)), "replay", "fails"},
		"a seed passes":        {failsWithSeeds(0, 1), "replay 1 2", "fails"},
		"a definite bug":       {always(misusesSync), "replay", "fails"},
		"always leaks":         {always(leaksIn("select")), "replay 1 2 3", "leaks 1 with 3 seeds"},
		"leaks only at first":  {inTurn(leaksIn("select")), "replay 1 1", "fails"},
		"passes in real time":  {failsIf(func(r fakeRun) bool { return r.kind != "real" }), "", "real time: " + wrongInFirst},
	} {
		f.set(c.behavior)
		r, got := f.runInitial(f.test), ""
		switch {
		case r.skipped != nil && r.skipped.Reason == SkipsItself:
			got = "skips"
		case r.failure != nil:
			got = "fails"
		case r.test.AlwaysLeaks:
			got = fmt.Sprintf("leaks %d with %d seeds", len(r.test.Leaked), r.seeds)
		case r.test.RealTime:
			got = "real time: " + r.test.RealTimeReason
		}
		expect(t, name, got, c.want)
		if c.processes != "" {
			expect(t, name+": processes", f.history(), c.processes)
		}
	}
	f.set(always(leaksIn("select")))
	f.test.failOnLeak = true
	expect(t, "with --leaks, a constant leak fails", f.runInitial(f.test).failure != nil, true)
}

func TestTestThatOpensNoBubbleIsSimulatedAsAWhole(t *testing.T) {
	f := newFake(t, passes)
	for bubbles, processes := range map[uint64]string{0: "replay replay", 1: "replay"} {
		log := "starts\t1\t1\t2\t\t" + lineAt(10) + "\n"
		f.set(always(fakeResult{Record: overlay.Record{Bubbles: bubbles}, points: spinPoints, output: "hello\n", log: log}))
		r := f.runInitial(Test{Package: f.test.Package, Name: "TestA"})
		expect(t, "whole process", r.test.WholeProcess, bubbles == 0)
		expect(t, "processes", f.history(), processes)
		expect(t, "goroutines to starve", len(r.starvation), int(1-bubbles))
		expect(t, "log", r.test.log, "hello\n")
		expect(t, "steps without those of the process", r.firstSteps, runSteps+spinPoints)
		expect(t, "quick", r.quick, true)
		expect(t, "later runs are probes", f.probing, false)
	}
}

func TestTestThatNeedsEarlierOnesRunsAfterThem(t *testing.T) {
	f := newFake(t, passes)
	f.test.Name = "TestB"
	afterA := func(r fakeRun) bool { return strings.Contains(r.args, "^(TestA|TestB)$") }
	f.set(func(r fakeRun) fakeResult { return map[bool]fakeResult{false: failsIn("TestB", 10)}[afterA(r)] })
	if r := f.runInitial(f.test); r.skipped != nil || r.failure != nil || r.test.After != "TestA" {
		t.Errorf("got %+v", r)
	}

	passedOnce := false
	f.set(func(r fakeRun) fakeResult {
		if afterA(r) && !passedOnce {
			passedOnce = true
			return fakeResult{}
		}
		return failsIn("TestB", 10)
	})
	expect(t, "go test contradicts itself", f.runInitial(f.test).failure.underGoTest, true)
}

func TestSeedsThatShowOnlyTheUsualLeakCount(t *testing.T) {
	f := newFake(t, passes)
	usual, onLock := leaksIn("select"), leaksIn("sync.Mutex.Lock")
	for name, c := range map[string]struct {
		usual        fakeResult
		behavior     behavior
		repeat       int
		count, seeds uint64
	}{
		"another harmless leak": {usual, always(leaksIn("chan receive")), 1, 0, 3},
		"few seeds":             {usual, always(usual), 1, 2, 2},
		"repeated seeds":        {usual, always(usual), 2, 0, 0},
		"a failure":             {usual, inTurn(usual, failsAt(4), usual), 1, 0, 1},
		"a new wait for a lock": {usual, inTurn(usual, usual, onLock), 1, 0, 2},
		"the usual wait":        {onLock, always(onLock), 1, 9, 3},
	} {
		f.set(c.behavior)
		f.repeat, f.seedCount = c.repeat, c.count
		always, seeds := f.leaksWithSeeds(f.test, f.test.Package.parseLeaks(c.usual.output))
		expect(t, name+": always", always, true)
		expect(t, name+": seeds", seeds, c.seeds)
	}
}

func TestConstantFailureIsTriedWithTwentySeedsWithoutDelays(t *testing.T) {
	f := newFake(t, failsIf(func(r fakeRun) bool { return r.Modes&delayModes == 0 }))
	expect(t, "fails with every seed", f.failsWithEverySeed(f.test), true)
	expect(t, "runs", len(f.asked()), 20)
}

func TestGoTestExplainsAConstantFailure(t *testing.T) {
	f := newFake(t, passes)
	f.test.Name = "TestB"
	const wrong = "a_test.go:10: wrong"
	fails, noNetwork := failsIn("TestB", 10), failsWith("lookup h: no such host")
	type answer struct {
		skipped     *SkippedTest
		underGoTest bool
	}
	skip := func(reason SkipReason, detail string) answer {
		return answer{skipped: &SkippedTest{f.test, reason, detail}}
	}
	classify := func(o *Outcome) (a answer) {
		a.skipped, a.underGoTest = f.classifyConstantFailure(f.test, o)
		return a
	}
	failsThere := answer{underGoTest: true}
	for name, c := range map[string]struct {
		simulated fakeResult
		native    behavior
		want      answer
	}{
		"passes":                    {fails, passes, skip(FailsOnlyInGyre, wrong)},
		"fails":                     {failsAt(4), always(fails), failsThere},
		"passes after TestA":        {failsAt(4), inTurn(fails), skip(NeedsEarlierTests, wrong)},
		"passes after TestA failed": {failsAt(4), inTurn(fails, failsAt(4)), skip(NeedsEarlierTests, wrong)},
		"prints a network error":    {failsAt(4), always(noNetwork), failsThere},
		"is refused something":      {failsAt(4), always(refusedSocket), answer{}},
		"a real deadlock":           {deadlocks, always(fails), failsThere},
		"a simulated deadlock": {
			deadlocks, passes, skip(FailsOnlyInGyre, "fatal error: all goroutines are asleep - deadlock!"),
		},
	} {
		f.set(c.native)
		o := c.simulated.outcomeOf(f.test)
		expect(t, name, classify(&o), c.want)
	}

	f.test.Package.native.err = fmt.Errorf("no compiler")
	failed, blocked := failsAt(4).outcomeOf(f.test), deadlocks.outcomeOf(f.test)
	expect(t, "no answer", classify(&failed), skip(Inconclusive, "no compiler"))
	expect(t, "no answer to a deadlock", classify(&blocked), failsThere)
	failed.Record = overlay.Record{Unsupported: []string{"a"}, Uses: childAndSockets.Uses}
	expect(t, "a child may explain it", classify(&failed), skip(Inconclusive, "no compiler"))
}

func TestEarlierTestsAreAddedOnlyIfThatIsPossible(t *testing.T) {
	f := newFake(t, passes)
	for _, test := range []Test{{Name: "TestA"}, {Name: "TestB", Sub: "x"}, {Name: "TestB", After: "TestA"}} {
		f.set(inTurn(failsAt(4)))
		test.Package = f.test.Package
		verdict, _ := f.runUnderGoTest(test, time.Minute)
		expect(t, test.runPattern(), verdict, nativeFails)
	}
}

func TestRealTimeIsTriedWithoutTheLeaksOfVirtualTime(t *testing.T) {
	f := newFake(t, inTurn(fakeResult{}, failsAt(4)))
	f.test.AlwaysLeaks, f.test.Leaked = true, []Leak{{}}
	o := failsAt(4).outcomeOf(f.test)
	want := Test{Package: f.test.Package, Name: "TestA", WholeProcess: true, RealTime: true, RealTimeReason: wrongInFirst}
	r := f.tryRealTime(f.test, &o)
	expect(t, "passes", r, &jobResult{test: want, waits: r.waits})
	expect(t, "it is timed", r.waits > 0, true)
	expect(t, "fails", f.tryRealTime(f.test, &o), nil)
	expect(t, "runs", f.runs.Load(), 2)
	f.run(want, overlay.Seeded(5))
	expect(t, "processes", f.history(), "real real real")
	expect(t, "seed", f.asked()[2].Seed, 5)
}

func TestOfflineTestIsSkippedOnlyWithEvidence(t *testing.T) {
	f := newFake(t, passes)
	setOffline(t, true)
	noNetwork := failsWith("lookup h: no such host")
	for name, c := range map[string]struct {
		simulated, real fakeResult
		needs           string
	}{
		"passes in real time":          {failsAt(4), fakeResult{}, "real time (" + wrongInFirst + ")"},
		"is refused the network":       {noNetwork, refusedSocket, "a socket"},
		"is refused something else":    {failsAt(4), refusedSocket, ""},
		"lacks a network, not refused": {noNetwork, failsAt(4), ""},
	} {
		f.set(always(c.real))
		o, needs := c.simulated.outcomeOf(f.test), ""
		if r := f.tryRealTime(f.test, &o); r != nil {
			needs = strings.TrimPrefix(r.skipped.Detail, "it needs ")
		}
		expect(t, name, needs, c.needs)
	}
}

func TestFailureWithAChildCountsIfTheScheduleDecidesIt(t *testing.T) {
	f := newFake(t, passes)
	r := &failedRun{schedule: overlay.Seeded(1), outcome: Outcome{Record: overlay.Record{Uses: overlay.UsedChild}}}
	for name, c := range map[string]struct {
		fails    func(fakeRun) bool
		artifact bool
	}{
		"only the seed fails":      {func(r fakeRun) bool { return !r.Replay }, false},
		"all runs fail":            {func(fakeRun) bool { return true }, true},
		"the seed fails two times": {func(r fakeRun) bool { return !r.Replay && r.number < 4 }, true},
	} {
		f.set(failsIf(c.fails))
		expect(t, name, f.mayBeArtifact(f.test, r), c.artifact)
	}
}

func TestReplayInRealTimeNeverShowsAFix(t *testing.T) {
	f := newFake(t, inTurn(fakeResult{}, failsAt(5), failsAt(4)))
	isFirst := func(o *Outcome) bool { return o.symptom != inSecond }
	r := f.replayInRealTime(f.test, 7, isFirst)
	if r.verdict != replayReproduced || r.failure.outcome.symptom != inFirst || !r.failure.outcome.alone {
		t.Errorf("got %+v", r)
	}
	f.set(passes)
	expect(t, "verdict", f.replayInRealTime(f.test, 7, isFirst).verdict, replayNotFollowed)
	expect(t, "runs", len(f.asked()), 20)
}

func TestProfiledRunIsAProbeOnlyOnRequest(t *testing.T) {
	f := newFake(t, passes)
	for _, probing := range []bool{true, false} {
		f.set(func(fakeRun) fakeResult {
			f.runs.Load() // synchronizes with the worker, which counts a run just before it starts the process
			expect(t, "the run is a probe", f.probing, probing)
			return fakeResult{}
		})
		f.runAndProfile(&f.test, probing, new(defaultRunProfile))
		expect(t, "runs", len(f.asked()), 1)
		expect(t, "later runs are probes", f.probing, false)
	}
}

package triage

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
	"gyre/internal/testkit/longtest"
)

func TestRealTimeLimitIsShortIfTheTestMayHangThere(t *testing.T) {
	blocked := diagnose.Diagnosis{BlockedForever: true}
	for name, c := range map[string]struct {
		outcome       diagnose.Outcome
		timeout, want time.Duration
	}{
		"failed":          {diagnose.Outcome{Failed: true}, time.Minute, time.Minute},
		"spins":           {diagnose.Outcome{StopReason: runner.ErrSpins}, time.Minute, time.Minute},
		"slow":            {diagnose.Outcome{StopReason: runner.ErrSlow}, time.Minute, 5 * time.Second},
		"blocked":         {diagnose.Outcome{Diagnosis: blocked}, time.Minute, 5 * time.Second},
		"shorter timeout": {diagnose.Outcome{Diagnosis: blocked}, time.Second, time.Second},
		"waits for child": {diagnose.Outcome{Diagnosis: blocked, Record: fakebin.ChildAndSockets}, time.Minute, time.Minute},
	} {
		if got := RealTimeLimit(&runner.Worker{Timeout: c.timeout}, &c.outcome); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestDefiniteBugIsReportedWithoutAnotherRun(t *testing.T) {
	for _, c := range []struct {
		diagnose.Diagnosis
		failOnLeak, want bool
	}{
		{diagnose.Diagnosis{DataRace: true}, false, true},
		{diagnose.Diagnosis{SyncMisuse: true}, false, true},
		{diagnose.Diagnosis{LockCycle: true}, false, true},
		{diagnose.Diagnosis{Crash: diagnose.CrashLeak}, true, true},
		{diagnose.Diagnosis{Crash: diagnose.CrashLeak}, false, false},
		{diagnose.Diagnosis{BlockedForever: true}, true, false},
	} {
		test, first := runner.Test{
			Options: runner.Options{FailOnLeak: c.failOnLeak},
		}, &runner.FailedRun{Outcome: diagnose.Outcome{Diagnosis: c.Diagnosis}}
		if got := IsDefiniteBug(&first.Outcome, test); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
		if !c.want {
			continue
		}
		// With a refusal it may be an artifact, but real time is not tried. Nor is go test if the run was stopped.
		refused, stopped := *first, *first
		refused.Outcome.Refused, stopped.Outcome.StopReason = "a socket", runner.ErrIdle
		for _, run := range []*runner.FailedRun{first, &refused, &stopped} {
			if r := new(Triager).triage(test, run); r.Failure != run || r.Skipped != nil {
				t.Errorf("%+v: got %+v", run.Outcome, r)
			}
		}
	}
}

func TestWhatIsNotSimulatedSkipsTheTest(t *testing.T) {
	missing := &diagnose.Outcome{Record: overlay.Record{Unsupported: []string{"a", "b"}}}
	for want, o := range map[string]*diagnose.Outcome{"a, b": missing,
		"": {Notes: []diagnose.Note{{Kind: diagnose.NoteRemoteHost}}}} {
		s, _ := classifyConstantFailure(new(runner.Worker), runner.Test{}, o)
		if s == nil || s.Reason != NeedsUnavailable || s.Detail != "it needs "+want {
			t.Errorf("got %+v, want the detail %q", s, want)
		}
	}
	for want, o := range map[string]*diagnose.Outcome{"a, b": missing, "a socket": {Refused: "a socket"}} {
		s := skipIfNeedsRealMachine(new(runner.Worker), runner.Test{}, o).Skipped
		if s.Reason != NeedsRealMachine || s.Detail != "it needs "+want {
			t.Errorf("offline: got %+v, want the detail %q", s, want)
		}
	}
}

func TestSimulationProblemNamesTheMostSpecificCause(t *testing.T) {
	exit := errors.New("exit status 3")
	for want, o := range map[string]diagnose.Outcome{
		runner.ErrChildSockets.Error(): {Record: fakebin.ChildAndSockets, StopReason: runner.ErrIdle},
		"it needs a, b":                {Record: overlay.Record{Unsupported: []string{"a", "b"}}, StopReason: runner.ErrIdle},
		runner.ErrSlow.Error():         {StopReason: runner.ErrSlow, ExitErr: exit},
		"exit status 3":                {ExitErr: exit},
		"exit status 3: oh":            {ExitErr: exit, Output: "oh\nno"},
		"crashed":                      {ExitErr: exit, Output: "crashed", Diagnosis: diagnose.Diagnosis{Crash: diagnose.CrashLeak}},
		"failed":                       {Output: "failed"},
	} {
		if got := SimulationProblem(&o, runner.Test{Package: &build.Package{}}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRefusalIsAnArtifactOnlyInVirtualTime(t *testing.T) {
	refused := &runner.FailedRun{Outcome: diagnose.Outcome{Refused: "a socket"}}
	if w := new(runner.Worker); !MayBeArtifact(w, runner.Test{}, refused) || MayBeArtifact(w, runner.Test{
		Options: runner.Options{RealTime: true},
	}, refused) {
		t.Error("the refusal is misjudged")
	}
}

func TestFirstRunsDecideHowATestIsSearched(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	skips := fakebin.Result{Output: fakebin.ReportResult("TestA", "skip")}
	for name, c := range map[string]struct {
		behavior        fakebin.Behavior
		processes, want string
	}{
		"prints that it skips": {fakebin.Always(fakebin.Result{Output: "--- SKIP: TestA (0.00s)\n"}), "replay", ""},
		"passes":               {fakebin.Passes, "replay", ""},
		"skips":                {fakebin.Always(skips), "replay real", "skips"},
		"skips and leaks":      {fakebin.Always(fakebin.FailsWith(skips.Output + fakebin.LeaksIn("select").Output)), "replay real", "skips"},
		"skips and fails":      {fakebin.InTurn(fakebin.FailsWith(skips.Output + fakebin.MisusesSync.Output)), "replay", "fails"},
		"a seed passes":        {fakebin.FailsWithSeeds(0, 1), "replay 1 2 1", "fails"},
		"a definite bug":       {fakebin.Always(fakebin.MisusesSync), "replay", "fails"},
		"always leaks":         {fakebin.Always(fakebin.LeaksIn("select")), "replay 1 2 3", "leaks 1 with 3 seeds"},
		"leaks only at first":  {fakebin.InTurn(fakebin.LeaksIn("select")), "replay 1 1", "fails"},
		"passes in real time": {fakebin.FailsIf(func(r fakebin.Run) bool { return r.Kind != "real" }), "",
			"real time: " + fakebin.WrongInFirst},
	} {
		f.Set(c.behavior)
		r, got := triagerOf(f, 0).FirstRun(f.Test), ""
		switch {
		case r.Skipped != nil && r.Skipped.Reason == SkipsItself:
			got = "skips"
		case r.Failure != nil:
			got = "fails"
		case r.Test.AlwaysLeaks:
			got = fmt.Sprintf("leaks %d with %d seeds", len(r.Test.Leaked), r.Seeds)
		case r.Test.RealTime:
			got = "real time: " + r.Test.RealTimeReason
		}
		check.Equal(t, name, got, c.want)
		if c.processes != "" {
			check.Equal(t, name+": processes", f.History(), c.processes)
		}
	}
	f.Set(fakebin.Always(fakebin.LeaksIn("select")))
	f.Test.FailOnLeak = true
	check.Equal(t, "with --leaks, a constant leak fails", triagerOf(f, 0).FirstRun(f.Test).Failure != nil, true)
}

func TestTestThatOpensNoBubbleIsSimulatedAsAWhole(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	for bubbles, processes := range map[uint64]string{0: "replay replay", 1: "replay"} {
		log := "starts\t1\t1\t2\t\t" + fakebin.LineAt(10) + "\n"
		f.Set(fakebin.Always(fakebin.Result{Record: overlay.Record{Bubbles: bubbles}, Points: spinPoints, Output: "hello\n", Log: log}))
		r := triagerOf(f, 0).FirstRun(runner.Test{Package: f.Test.Package, Name: "TestA"})
		check.Equal(t, "whole process", r.Test.WholeProcess, bubbles == 0)
		check.Equal(t, "processes", f.History(), processes)
		check.Equal(t, "goroutines to starve", len(r.Starvation), int(1-bubbles))
		check.Equal(t, "log", r.Test.RawLog, "hello\n")
		check.Equal(t, "steps without those of the process", r.FirstSteps, runner.StepsPerRun+spinPoints)
		check.Equal(t, "quick", r.Quick, true)
		check.Equal(t, "later runs are probes", f.Probing, false)
	}
}

func TestTestThatNeedsEarlierOnesRunsAfterThem(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	f.Test.Name = "TestB"
	afterA := func(r fakebin.Run) bool { return strings.Contains(r.Args, "^(TestA|TestB)$") }
	f.Set(func(r fakebin.Run) fakebin.Result {
		return map[bool]fakebin.Result{false: fakebin.FailsIn("TestB", 10)}[afterA(r)]
	})
	if r := triagerOf(f, 0).FirstRun(f.Test); r.Skipped != nil || r.Failure != nil || r.Test.After != "TestA" {
		t.Errorf("got %+v", r)
	}

	passedOnce := false
	f.Set(func(r fakebin.Run) fakebin.Result {
		if afterA(r) && !passedOnce {
			passedOnce = true
			return fakebin.Result{}
		}
		return fakebin.FailsIn("TestB", 10)
	})
	check.Equal(t, "go test contradicts itself", triagerOf(f, 0).FirstRun(f.Test).Failure.UnderGoTest, true)
}

func TestSeedsThatShowOnlyTheUsualLeakCount(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	usual, onLock := fakebin.LeaksIn("select"), fakebin.LeaksIn("sync.Mutex.Lock")
	for name, c := range map[string]struct {
		usual        fakebin.Result
		behavior     fakebin.Behavior
		repeat       int
		count, seeds uint64
	}{
		"another harmless leak": {usual, fakebin.Always(fakebin.LeaksIn("chan receive")), 1, 0, 3},
		"few seeds":             {usual, fakebin.Always(usual), 1, 2, 2},
		"repeated seeds":        {usual, fakebin.Always(usual), 2, 0, 0},
		"a failure":             {usual, fakebin.InTurn(usual, fakebin.FailsAt(4), usual), 1, 0, 1},
		"a new wait for a lock": {usual, fakebin.InTurn(usual, usual, onLock), 1, 0, 2},
		"the usual wait":        {onLock, fakebin.Always(onLock), 1, 9, 3},
	} {
		f.Set(c.behavior)
		f.Repeat = c.repeat
		_, always, seeds := triagerOf(f, c.count).leaksWithSeeds(f.Test, diagnose.ParseLeaks(&f.Test.Package.Tree, c.usual.Output))
		check.Equal(t, name+": always", always, true)
		check.Equal(t, name+": seeds", seeds, c.seeds)
	}
}

func TestConstantFailureIsTriedWithTwentySeedsWithoutDelays(t *testing.T) {
	f := fakerun.New(t, fakebin.FailsIf(func(r fakebin.Run) bool { return r.Modes&runner.DelayModes == 0 }))
	check.Equal(t, "a seed passes", (&seedTrial{w: triagerOf(f, 0), test: f.Test}).onePassesSoon(), false)
	check.Equal(t, "runs", len(f.Asked()), 20)
}

func TestGoTestExplainsAConstantFailure(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	f.Test.Name = "TestB"
	const wrong = "a_test.go:10: wrong"
	fails, noNetwork := fakebin.FailsIn("TestB", 10), fakebin.FailsWith("lookup h: no such host")
	type answer struct {
		skipped     *SkippedTest
		underGoTest bool
	}
	skip := func(reason SkipReason, detail string) answer {
		return answer{skipped: &SkippedTest{Test: f.Test, Reason: reason, Detail: detail}}
	}
	classify := func(o *diagnose.Outcome) (a answer) {
		a.skipped, a.underGoTest = classifyConstantFailure(f.Worker, f.Test, o)
		if a.skipped != nil {
			check.Equal(t, "the checks that fail", a.skipped.Fails, []string{o.Symptoms[0].Check()})
			check.Equal(t, "their messages", a.skipped.Messages, []string{o.Symptoms[0].Message})
			a.skipped.Fails, a.skipped.Messages = nil, nil
		}
		return a
	}
	failsThere := answer{underGoTest: true}
	for name, c := range map[string]struct {
		simulated fakebin.Result
		native    fakebin.Behavior
		want      answer
	}{
		"passes":                    {fails, fakebin.Passes, skip(FailsOnlyInGyre, wrong)},
		"fails":                     {fakebin.FailsAt(4), fakebin.Always(fails), failsThere},
		"passes after TestA":        {fakebin.FailsAt(4), fakebin.InTurn(fails), skip(NeedsEarlierTests, wrong)},
		"passes after TestA failed": {fakebin.FailsAt(4), fakebin.InTurn(fails, fakebin.FailsAt(4)), skip(NeedsEarlierTests, wrong)},
		"prints a network error":    {fakebin.FailsAt(4), fakebin.Always(noNetwork), failsThere},
		"is refused something":      {fakebin.FailsAt(4), fakebin.Always(fakebin.RefusedSocket), answer{}},
		"a real deadlock":           {fakebin.Deadlocks, fakebin.Always(fails), failsThere},
		"a simulated deadlock": {
			fakebin.Deadlocks, fakebin.Passes, skip(FailsOnlyInGyre, "fatal error: all goroutines are asleep - deadlock!"),
		},
	} {
		f.Set(c.native)
		o := fakerun.OutcomeFor(c.simulated, f.Test)
		check.Equal(t, name, classify(&o), c.want)
	}

	f.Test.Package.UseNative("", fmt.Errorf("no compiler"))
	failed, blocked := fakerun.OutcomeFor(fakebin.FailsAt(4), f.Test), fakerun.OutcomeFor(fakebin.Deadlocks, f.Test)
	check.Equal(t, "no answer", classify(&failed), skip(Inconclusive, "no compiler"))
	check.Equal(t, "no answer to a deadlock", classify(&blocked), failsThere)
	failed.Record = overlay.Record{Unsupported: []string{"a"}, Uses: fakebin.ChildAndSockets.Uses}
	check.Equal(t, "a child may explain it", classify(&failed), skip(Inconclusive, "no compiler"))
}

func TestRealTimeIsTriedWithoutTheLeaksOfVirtualTime(t *testing.T) {
	f := fakerun.New(t, fakebin.InTurn(fakebin.Result{}, fakebin.FailsAt(4)))
	f.Test.AlwaysLeaks, f.Test.Leaked = true, []diagnose.Leak{{}}
	o := fakerun.OutcomeFor(fakebin.FailsAt(4), f.Test)
	want := runner.Test{
		Package: f.Test.Package, Name: "TestA", Options: runner.Options{WholeProcess: true, RealTime: true},
		Summary: runner.Summary{RealTimeReason: fakebin.WrongInFirst},
	}
	r := tryRealTime(f.Worker, f.Test, &o)
	check.Equal(t, "passes", r, &Result{Test: want, Waits: r.Waits})
	check.Equal(t, "it is timed", r.Waits > 0, true)
	check.Equal(t, "fails", tryRealTime(f.Worker, f.Test, &o), nil)
	check.Equal(t, "runs", f.Pool.Runs.Load(), 2)
	f.Run(want, overlay.Seeded(5))
	check.Equal(t, "processes", f.History(), "real real real")
	check.Equal(t, "seed", f.Asked()[2].Seed, 5)
}

func TestOfflineTestIsSkippedOnlyWithEvidence(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	fakebin.SetOffline(t, true)
	noNetwork := fakebin.FailsWith("lookup h: no such host")
	for name, c := range map[string]struct {
		simulated, real fakebin.Result
		needs           string
	}{
		"passes in real time":          {fakebin.FailsAt(4), fakebin.Result{}, "real time (" + fakebin.WrongInFirst + ")"},
		"is refused the network":       {noNetwork, fakebin.RefusedSocket, "a socket"},
		"is refused something else":    {fakebin.FailsAt(4), fakebin.RefusedSocket, ""},
		"lacks a network, not refused": {noNetwork, fakebin.FailsAt(4), ""},
	} {
		f.Set(fakebin.Always(c.real))
		o, needs := fakerun.OutcomeFor(c.simulated, f.Test), ""
		if r := tryRealTime(f.Worker, f.Test, &o); r != nil {
			needs = strings.TrimPrefix(r.Skipped.Detail, "it needs ")
		}
		check.Equal(t, name, needs, c.needs)
	}
}

func TestFailureWithAChildCountsIfTheScheduleDecidesIt(t *testing.T) {
	longtest.BeforeMerge(t, "it starts hundreds of processes")
	f := fakerun.New(t, fakebin.Passes)
	r := &runner.FailedRun{Schedule: overlay.Seeded(1), Outcome: diagnose.Outcome{Record: overlay.Record{
		Uses: overlay.UsedChild, Choices: overlay.ChoseClock, Switches: []overlay.Switch{{Goroutine: 1, Operation: 1, Next: 2}},
	}}}
	seeded := 0
	for name, c := range map[string]struct {
		fails    func(fakebin.Run) bool
		artifact bool
	}{
		"only the seed fails":      {func(r fakebin.Run) bool { return !r.Replay }, false},
		"its random choices fail":  {func(r fakebin.Run) bool { return r.Seed == 1 }, false},
		"only its switches fail":   {func(r fakebin.Run) bool { return len(r.Switches) > 0 }, false},
		"the seed fails rarely":    {func(r fakebin.Run) bool { return !r.Replay && seeded%12 == 0 }, false},
		"all runs fail":            {func(fakebin.Run) bool { return true }, true},
		"any run may fail":         {func(r fakebin.Run) bool { return r.Number%7 == 6 }, true},
		"the seed fails two times": {func(r fakebin.Run) bool { return !r.Replay && seeded <= 2 }, true},
	} {
		seeded = 0
		f.Set(fakebin.FailsIf(func(r fakebin.Run) bool {
			if !r.Replay {
				seeded++
			}
			return c.fails(r)
		}))
		check.Equal(t, name, MayBeArtifact(f.Worker, f.Test, r), c.artifact)
	}
}

func TestFailureWithAChildAndNoClockNeedNotRecur(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	r := &runner.FailedRun{Outcome: diagnose.Outcome{Record: overlay.Record{Uses: overlay.UsedChild}}}
	check.Equal(t, "the failure", ConfirmFailure(f.Worker, f.Test, r).Failure, r)
}

func TestProfiledRunIsAProbeOnlyOnRequest(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	for _, probing := range []bool{true, false} {
		f.Set(func(fakebin.Run) fakebin.Result {
			f.Pool.Runs.Load() // synchronizes with the worker, which counts a run just before it starts the process
			check.Equal(t, "the run is a probe", f.Probing, probing)
			return fakebin.Result{}
		})
		runAndProfile(f.Worker, &f.Test, probing, new(defaultRunProfile))
		check.Equal(t, "runs", len(f.Asked()), 1)
		check.Equal(t, "later runs are probes", f.Probing, false)
	}
}

// triagerOf returns a triager with the worker of f, for a search with so many seeds.
func triagerOf(f *fakerun.Binary, seeds uint64) *Triager {
	return &Triager{Worker: f.Worker, FirstSeed: 1, SeedCount: seeds}
}

// TestLongComputationIsSkippedNotFailed checks that a test that Gyre stopped for computing too long is skipped if
// it passes under go test.
func TestLongComputationIsSkippedNotFailed(t *testing.T) {
	endtoend.Test(t)
	longtest.AtNight(t, "it uses ten seconds of CPU time")
	dir := t.TempDir()
	binary := filepath.Join(dir, "long.test")
	text := `package long

import (
	"syscall"
	"testing"
)

func TestLong(t *testing.T) {
	for used := (syscall.Rusage{}); used.Utime.Sec < 10; {
		for range 1_000_000 {
		}
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &used)
	}
}
`
	if err := os.WriteFile(filepath.Join(dir, "long_test.go"), []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("go", "test", "-c", "-o", binary, filepath.Join(dir, "long_test.go")).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	board, err := overlay.NewSharedMem()
	if err != nil {
		t.Fatal(err)
	}
	defer board.Close()
	p := &runner.Worker{Board: board, Timeout: time.Minute, Pool: new(runner.Pool)}
	test := runner.Test{
		Package: &build.Package{Tree: source.Tree{Dir: dir}}, Name: "TestLong",
		Options: runner.Options{WholeProcess: true},
	}
	test.Package.UseNative(binary, nil)
	a, _ := classifyConstantFailure(p, test, &diagnose.Outcome{Failed: true, StopReason: runner.ErrSpins})
	if a == nil || a.Reason != FailsOnlyInGyre || a.Detail != runner.ErrSpins.Error() {
		t.Errorf("%+v", a)
	}
}

// A test that deadlocks under every schedule is not excused by passing in real time, if locks form the cycle.
func TestLockCycleIsNoArtifact(t *testing.T) {
	endtoend.Test(t)
	fakebin.EnterModule(t, "example.com/cycle", map[string]string{"cycle_test.go": `package cycle

import (
	"sync"
	"testing"
	"time"
)

func TestRelock(t *testing.T) {
	var mu sync.Mutex
	mu.Lock()
	start := time.Now()
	for i := 0; i < 1e8; i++ {
	}
	if time.Since(start) < 5*time.Millisecond {
		mu.Lock()
	}
}
`})
	tests, w := endtoend.Build(t, build.Config{})
	if r := (&Triager{Worker: w}).FirstRun(tests[0]); r.Failure == nil || r.Skipped != nil || r.Test.RealTime {
		t.Errorf("failure %v, skipped %v, real time %v", r.Failure != nil, r.Skipped, r.Test.RealTime)
	}
}

func TestRealTimeDoesNotExcuseWhatFailedBeforeAStop(t *testing.T) {
	f := fakerun.New(t, fakebin.FailsIf(func(r fakebin.Run) bool { return r.Kind == "simulated" && r.Replay }))
	for _, reason := range []error{runner.ErrSlow, runner.ErrSpins, runner.ErrIdle} {
		for _, failed := range []string{"", "TestA", "TestA/sub"} {
			output := "=== RUN   TestA\n=== RUN   TestA/sub\n"
			if failed != "" {
				output += fakebin.ReportFailure(failed, fakebin.WrongInFirst, fakebin.LineAt(4))
			}
			o := f.Test.Target().Outcome(output, reason)
			o.OthersRunnable = true
			run, name := &runner.FailedRun{Outcome: o}, fmt.Sprintf("%v, with a failure in %q", reason, failed)
			r := triagerOf(f, 0).triage(f.Test, run)
			check.Equal(t, name+": real time", r.Test.RealTime || len(r.Test.Apart) > 0, failed == "")
			if failed != "" {
				check.Equal(t, name+": it is kept", r.Failure != nil, true)
				check.Equal(t, name+": artifact", MayBeArtifact(f.Worker, f.Test, run), false)
			}
		}
	}
}

func TestSlowTestIsSimulatedToItsEndIfLeaksFail(t *testing.T) {
	f := fakerun.New(t, func(r fakebin.Run) fakebin.Result {
		return map[string]fakebin.Result{"simulated": fakebin.LeaksIn("select")}[r.Kind]
	})
	f.Test.FailOnLeak = true
	r := triagerOf(f, 0).triage(f.Test, &runner.FailedRun{Outcome: f.Test.Target().Outcome("", runner.ErrSlow)})
	check.Equal(t, "it fails by a leak", r.Failure != nil && r.Failure.Outcome.OnlyLeaked(), true)
}

func TestSlowTestGetsAllSeedsBeforeRealTimeExcusesIt(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	f.Set(fakebin.FailsIf(func(r fakebin.Run) bool {
		f.Pool.Runs.Load() // synchronizes with the worker
		f.CPU += time.Second
		return r.Kind == "simulated" && r.Seed != 5
	}))
	r := triagerOf(f, 0).FirstRun(f.Test)
	check.Equal(t, "it fails", r.Failure != nil && !r.Test.RealTime, true)
}

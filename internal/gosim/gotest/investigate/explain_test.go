package investigate

import (
	"errors"
	"os/exec"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

// If the output does not say why a test failed, the report does.
func TestMessagesSayHowProcessEnded(t *testing.T) {
	exit := exec.Command("false").Run()
	test := runner.Test{Name: "TestA", Package: &build.Package{}}
	for want, o := range map[string]diagnose.Outcome{
		"    The test process ended: exit status 1.":                 test.Target().Outcome("", exit),
		"log\n    Gyre stopped the test: " + runner.ErrSpins.Error(): test.Target().Outcome("log\n", runner.ErrSpins),
		"panic: no": test.Target().Outcome(fakebin.PanicWith("no"), exit),
		"    --- FAIL: TestA/b (0.00s)\n        a.go:1: failed": test.Target().Outcome(fakebin.ReportResult("TestA", "fail")+
			"--- FAIL: TestA (0.00s)\n    --- FAIL: TestA/b (0.00s)\n        a.go:1: failed\nFAIL\n", exit),
	} {
		got := (&Failure{Test: test, Outcome: o}).Messages()
		if strings.TrimSuffix(got, ".") != strings.TrimSuffix(want, ".") {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestMessagesOfAGinkgoSuiteAreThoseOfItsFailedSpecs(t *testing.T) {
	const output = "Running Suite\n• [FAILED]\n-----\nwrong\n••S\n\nSummarizing 1 Failure\n"
	for ginkgo, want := range map[bool]string{true: "• [FAILED]\nwrong", false: output[:len(output)-1]} {
		f := &Failure{Test: runner.Test{Package: &build.Package{Ginkgo: ginkgo}}, Outcome: diagnose.Outcome{Output: output}}
		check.Equal(t, "messages", f.Messages(), want)
	}
	crashed := diagnose.Outcome{Output: "panic: x\n", ExitErr: errors.New("exit status 2"),
		Diagnosis: diagnose.Diagnosis{Crash: diagnose.CrashPanic}}
	check.Equal(t, "a crash", (&Failure{Test: runner.Test{Package: &build.Package{}}, Outcome: crashed}).Messages(), "panic: x")
}

func goroutineAt(id, frames string) overlay.Goroutine {
	return overlay.Goroutine{ID: id, Frames: fakebin.FramesOf(frames)}
}

func TestTriggerPointsAtTheGoroutineThatTheSwitchAffects(t *testing.T) {
	test := runner.Test{Package: fakerun.Package(t)}
	running, next := goroutineAt("8", "m.TestA@"+fakebin.LineAt(4)), goroutineAt("9", "m.TestA@"+fakebin.LineAt(5))
	stopped := func(kind TriggerKind, note string) Trigger {
		return Trigger{Kind: kind, Row: source.Row{Who: "g8", Side: source.Both, Location: fakerun.ShownAt(4), Note: note}}
	}
	chosen := func(note string) Trigger {
		return Trigger{Kind: Reordering, Row: source.Row{Who: "g9", Side: source.Both, Location: fakerun.ShownAt(5), Note: note}}
	}
	for _, c := range []struct {
		s       overlay.Switch
		stopped overlay.Goroutine
		modes   overlay.Modes
		want    Trigger
	}{
		{overlay.Switch{Goroutine: 1, Next: 2, Instead: 1}, running, overlay.Exhaustive, stopped(Preemption, "")},
		{fakebin.DelayOf(5, false), running, 0, stopped(Delay, "delayed for 5µs")},
		{fakebin.DelayOf(5, true), running, 0, stopped(Delay, "all goroutines paused for 5µs")},
		{fakebin.SwitchAt(1, 1, overlay.EncodeCase(2)), running, 0, stopped(SelectCase, "takes another ready case")},
		{fakebin.SwitchAt(1, 1, 2), running, 0, chosen("runs next when g8 blocks")},
		{fakebin.SwitchAt(0, 1, 2), goroutineAt("8", ""), 0, chosen("runs next when g8 exits")},
		{fakebin.SwitchAt(0, 1, 2), running, overlay.Exhaustive, chosen("runs first when several timers are due")},
	} {
		f := &Failure{Test: test, Schedule: schedule.Schedule{Modes: c.modes, Switches: fakebin.Switches{c.s}}}
		f.Stops = []overlay.Stop{{Stopped: c.stopped, Next: next}}
		check.Equal(t, "triggers", f.Triggers(), []Trigger{c.want})
	}
}

func TestTriggerIsAtTheInnermostFrameOfTheModule(t *testing.T) {
	f := &Failure{Test: runner.Test{Package: fakerun.Package(t)}}
	const library, own = "io.Copy@io.go:1 ", "m.TestA@m/a_test.go:4 "
	for _, c := range []struct {
		frames, started string
		want            [3]source.Location // the location, the caller and the origin
	}{
		{library + own + "m.TestB@" + fakebin.LineAt(9), fakebin.LineAt(10),
			[3]source.Location{fakerun.ShownAt(4), fakerun.ShownAt(9), fakerun.ShownAt(10)}},
		{own + library, "_testmain.go:1", [3]source.Location{fakerun.ShownAt(4)}},
		{"", fakebin.LineAt(10), [3]source.Location{fakerun.ShownAt(10)}},
		{library + "os.RemoveAll@os.go:1", "", [3]source.Location{{Code: "the removal of t.TempDir()"}}},
		{library + "os.Remove@os.go:1", "", [3]source.Location{{Position: "io.go:1"}}},
	} {
		g := goroutineAt("8", c.frames)
		g.Started = c.started
		got := f.newTrigger(Delay, g, "")
		check.Equal(t, c.frames, [3]source.Location{got.Location, got.Caller, got.Origin}, c.want)
	}
}

func TestMoreThanThreeDelaysOfAGoroutineAreOneTrigger(t *testing.T) {
	f := &Failure{Test: runner.Test{Package: fakerun.Package(t)}}
	add := func(s overlay.Switch, line int) {
		f.Switches = append(f.Switches, s)
		f.Stops = append(f.Stops, overlay.Stop{Stopped: goroutineAt("8", "m.TestA@"+fakebin.LineAt(line))})
	}
	add(fakebin.DelayOf(9, true), 4)
	add(fakebin.DelayAt(1, time.Second), 4)
	add(fakebin.DelayAt(1, 3*time.Second), 5)
	add(fakebin.DelayAt(1, 3*time.Second), 6)
	add(fakebin.SwitchAt(1, 1, overlay.EncodeCase(1)), 4)
	check.Equal(t, "triggers with three delays", len(f.Triggers()), 5)
	add(fakebin.DelayAt(1, time.Second), 4)
	want := source.Row{Who: "g8", Side: source.Both, Location: fakerun.ShownAt(5),
		Note: "delayed 4 times, 8s in total, longest here"}
	if got := f.Triggers(); len(got) != 3 || got[1].Row != want {
		t.Errorf("got %+v", got)
	}
}

func TestFailedSubtestsComeBeforeTheirParents(t *testing.T) {
	const outer, inner = "    --- FAIL: TestA/b (0s)\n", "        --- FAIL: TestA/b/c (0s)\n"
	f := &Failure{Test: runner.Test{Name: "TestA"}}
	f.Output = "--- FAIL: TestA (0s)\n" + outer + inner + "    --- SKIP: TestA/d (0s)\n--- FAIL: TestAB/b (0s)\n"
	check.Equal(t, "subtests", f.FailedSubtests(), []diagnose.LogLine{
		{Test: "TestA/b/c", Action: diagnose.ActionFail, Text: inner}, {Test: "TestA/b", Action: diagnose.ActionFail, Text: outer},
	})
}

// TestGinkgoSuiteShowsItsFailedSpecs checks that a Ginkgo suite gets no flag that it refuses, and that only its failed specs
// are shown.
func TestGinkgoSuiteShowsItsFailedSpecs(t *testing.T) {
	test := runner.Test{
		Package: &build.Package{Tree: source.Tree{Path: "m", ModuleDir: "/m"}, Ginkgo: true}, Name: "TestSuite",
		Options: runner.Options{WholeProcess: true},
	}
	o := test.Target().Outcome(fakebin.ReportResult("TestSuite", "fail")+`Running Suite: Internal Suite
Will run 3 of 3 specs
••
------------------------------
• [FAILED] [0.324 seconds]
The cache [It] expires
cache_test.go:15

  [FAILED] Expected
  In [It] at: /m/cache_test.go:17 @ 02/11/26 02:13:39.867
------------------------------
•

Summarizing 1 Failure:
--- FAIL: TestSuite (0.32s)
`, &exec.ExitError{})
	const want = `• [FAILED] [0.324 seconds]
The cache [It] expires
cache_test.go:15

  [FAILED] Expected
  In [It] at: /m/cache_test.go:17 @ 02/11/26 02:13:39.867`
	if got := (&Failure{Test: test, Outcome: o}).Messages(); got != want || o.Symptoms[0].At != "/m/cache_test.go:17" {
		t.Errorf("%s\n%s", got, o.Symptom)
	}
}

package gotest

import (
	"errors"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
)

func TestMessagesOfAGinkgoSuiteAreThoseOfItsFailedSpecs(t *testing.T) {
	const output = "Running Suite\n• [FAILED]\n-----\nwrong\n••S\n\nSummarizing 1 Failure\n"
	for ginkgo, want := range map[bool]string{true: "• [FAILED]\nwrong", false: output[:len(output)-1]} {
		f := &Failure{Test: Test{Package: &Package{ginkgo: ginkgo}}, Outcome: Outcome{Output: output}}
		expect(t, "messages", f.Messages(), want)
	}
	crashed := Outcome{Output: "panic: x\n", exitErr: errors.New("exit status 2"), diagnosis: diagnosis{crash: crashPanic}}
	expect(t, "a crash", (&Failure{Test: Test{Package: &Package{}}, Outcome: crashed}).Messages(), "panic: x")
}

func TestBlockedGoroutinesAreListedWithTheHoldersOfTheirLocks(t *testing.T) {
	test := Test{Package: fakePackage(t), Name: "TestA"}
	const lock = "sync.Mutex.Lock"
	waits := map[string]lockWait{"7": {lockRequest{at: lineAt(5)}, lockRequest{at: lineAt(4), goroutine: "9"}}}
	holder := Row{Location: shownAt(4), Note: "held by g9"}
	for output, want := range map[string][]Row{
		failsAt(4).output: {{"g7", Both, shownAt(5), "waits for a lock"}, holder},
		leaksIn(lock).output + blockedIn(8, "runnable"): {{"g7", Both, shownAt(6), "waits for a lock"}, holder},
		leaksIn(lock).output + blockedIn(8, lock):       {{"g7", Both, shownAt(6), "waits for a lock, like 1 more"}},
		fatal("deadlock") + blockedIn(8, "select"):      {{"g8", Both, shownAt(6), "waits in select"}},
	} {
		f := &Failure{Test: test, Outcome: failsWith(output).outcomeOf(test), lockWaits: waits}
		expect(t, output, f.Blocked(), want)
	}
}

func goroutineAt(id, frames string) overlay.Goroutine {
	return overlay.Goroutine{ID: id, Frames: framesOf(frames)}
}

func TestTriggerPointsAtTheGoroutineThatTheSwitchAffects(t *testing.T) {
	test := Test{Package: fakePackage(t)}
	running, next := goroutineAt("8", "m.TestA@"+lineAt(4)), goroutineAt("9", "m.TestA@"+lineAt(5))
	stopped := func(kind TriggerKind, note string) Trigger {
		return Trigger{Kind: kind, Row: Row{"g8", Both, shownAt(4), note}}
	}
	chosen := func(note string) Trigger { return Trigger{Kind: Reordering, Row: Row{"g9", Both, shownAt(5), note}} }
	for _, c := range []struct {
		s       overlay.Switch
		stopped overlay.Goroutine
		modes   overlay.Modes
		want    Trigger
	}{
		{overlay.Switch{Goroutine: 1, Next: 2, Instead: 1}, running, overlay.Exhaustive, stopped(Preemption, "")},
		{delayOf(5, false), running, 0, stopped(Delay, "delayed for 5µs")},
		{delayOf(5, true), running, 0, stopped(Delay, "all goroutines paused for 5µs")},
		{switchAt(1, 1, overlay.EncodeCase(2)), running, 0, stopped(SelectCase, "takes another ready case")},
		{switchAt(1, 1, 2), running, 0, chosen("runs next when g8 blocks")},
		{switchAt(0, 1, 2), goroutineAt("8", ""), 0, chosen("runs next when g8 exits")},
		{switchAt(0, 1, 2), running, overlay.Exhaustive, chosen("runs first when several timers are due")},
	} {
		f := &Failure{Test: test, Schedule: Schedule{Modes: c.modes, Switches: switches{c.s}}}
		f.Stops = []overlay.Stop{{Stopped: c.stopped, Next: next}}
		expect(t, "triggers", f.Triggers(), []Trigger{c.want})
	}
}

func TestTriggerIsAtTheInnermostFrameOfTheModule(t *testing.T) {
	f := &Failure{Test: Test{Package: fakePackage(t)}}
	const library, own = "io.Copy@io.go:1 ", "m.TestA@m/a_test.go:4 "
	for _, c := range []struct {
		frames, started string
		want            [3]Location // the location, the caller and the origin
	}{
		{library + own + "m.TestB@" + lineAt(9), lineAt(10), [3]Location{shownAt(4), shownAt(9), shownAt(10)}},
		{own + library, "_testmain.go:1", [3]Location{shownAt(4)}},
		{"", lineAt(10), [3]Location{shownAt(10)}},
		{library + "os.RemoveAll@os.go:1", "", [3]Location{{Code: "the removal of t.TempDir()"}}},
		{library + "os.Remove@os.go:1", "", [3]Location{{Position: "io.go:1"}}},
	} {
		g := goroutineAt("8", c.frames)
		g.Started = c.started
		got := f.newTrigger(Delay, g, "")
		expect(t, c.frames, [3]Location{got.Location, got.Caller, got.Origin}, c.want)
	}
}

func TestMoreThanThreeDelaysOfAGoroutineAreOneTrigger(t *testing.T) {
	f := &Failure{Test: Test{Package: fakePackage(t)}}
	add := func(s overlay.Switch, line int) {
		f.Switches = append(f.Switches, s)
		f.Stops = append(f.Stops, overlay.Stop{Stopped: goroutineAt("8", "m.TestA@"+lineAt(line))})
	}
	add(delayOf(9, true), 4)
	add(delayAt(1, time.Second), 4)
	add(delayAt(1, 3*time.Second), 5)
	add(delayAt(1, 3*time.Second), 6)
	add(switchAt(1, 1, overlay.EncodeCase(1)), 4)
	expect(t, "triggers with three delays", len(f.Triggers()), 5)
	add(delayAt(1, time.Second), 4)
	want := Row{"g8", Both, shownAt(5), "delayed 4 times, 8s in total, longest here"}
	if got := f.Triggers(); len(got) != 3 || got[1].Row != want {
		t.Errorf("got %+v", got)
	}
}

func TestFailedSubtestsComeBeforeTheirParents(t *testing.T) {
	const outer, inner = "    --- FAIL: TestA/b (0s)\n", "        --- FAIL: TestA/b/c (0s)\n"
	f := &Failure{Test: Test{Name: "TestA"}}
	f.Output = "--- FAIL: TestA (0s)\n" + outer + inner + "    --- SKIP: TestA/d (0s)\n--- FAIL: TestAB/b (0s)\n"
	expect(t, "subtests", f.FailedSubtests(), []LogLine{
		{Test: "TestA/b/c", Action: ActionFail, Text: inner}, {Test: "TestA/b", Action: ActionFail, Text: outer},
	})
}

package schedule

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestOnlyTheRandomNumbersThatAFailureNeedsAreSaved(t *testing.T) {
	first, second := overlay.Reseed{Goroutine: 1, Draw: 1, State: 7}, overlay.Reseed{Goroutine: 1, Draw: 2, State: 8}
	log := logDraw(1, 7, 4) + logDraw(2, 8, 5) + logDraw(3, 9, 5) +
		fakebin.LogPoint(overlay.PointDraw, 1, 4, 1, "io.Copy@io/a.go:1")
	f := fakerun.New(t, fakebin.Passes)
	for name, c := range map[string]struct {
		fails func(fakebin.Run) bool
		want  []overlay.Reseed
	}{
		"none":       {func(fakebin.Run) bool { return true }, nil},
		"the second": {func(r fakebin.Run) bool { return slices.Contains(r.Reseeds, second) }, []overlay.Reseed{second}},
		"not enough": {func(fakebin.Run) bool { return false }, []overlay.Reseed{first, second}},
	} {
		f.Set(fakebin.Logging(log))
		run := RunAnchored(f.Worker, f.Test, Schedule{}, overlay.LogSyncPoints)
		f.Set(fakebin.FailsIf(func(r fakebin.Run) bool { return r.Seed == 0 || c.fails(r) }))
		failed := func(o *diagnose.Outcome) bool { return o.Failed }
		draws := neededDraws(f.Worker, f.Test, run, failed, nil)
		check.Equal(t, name, draws, c.want)
		check.Equal(t, name+": needs its seed", needsItsSeed(f.Worker, f.Test, Schedule{}, draws, failed), name == "not enough")
		var saved Saved
		saved.replaceSwitchesBySteps(run, draws)
		check.Equal(t, name+": steps", len(saved.steps), len(c.want))
	}
}

func TestStepAndSwitchTranslateIntoEachOther(t *testing.T) {
	for _, c := range []struct {
		next uint32
		role pointRole
		want step
	}{
		{2, RoleRunning, step{kind: stepPreempt, next: "C"}},
		{2, roleStopped, step{kind: stepReorder, next: "C"}},
		{overlay.EncodeCase(3), roleSelect, step{kind: stepSelect, selectCase: 3}},
		{overlay.EncodeDelay(time.Second, false), RoleRunning, step{kind: stepDelay, delay: time.Second}},
		{overlay.EncodeDelay(time.Second, true), RoleRunning, step{kind: stepPause, delay: time.Second}},
	} {
		p, s := anchoredPoint{Point: overlay.Point{Goroutine: 1, Operation: 5}, Role: c.role}, fakebin.SwitchAt(1, 5, c.next)
		c.want.goroutine = "B"
		check.Equal(t, "step", stepAt(p, s, func(g uint32) string { return goroutineLabel(int(g)) }), c.want)
		check.Equal(t, "switch", c.want.addTo(Schedule{}, p, 2).Switches, fakebin.Switches{s})
		check.Equal(t, "role", c.want.kind.role(), c.role)
	}
	for n, want := range map[int]string{0: "A", 25: "Z", 26: "AA", 27: "AB", 52: "BA"} {
		check.Equal(t, "label", goroutineLabel(n), want)
	}
}

func TestPointsAreCountedByGoroutineRoleAndSite(t *testing.T) {
	const send = "runtime.chansend@runtime/a.go:1 m.TestA@m/a_test.go:4"
	const choice = overlay.PointChoice
	f := fakerun.New(t, fakebin.Logging(fakebin.LogStart(2), fakebin.LogStart(3), fakebin.LogCall(1, 1, "chansend", 4),
		fakebin.LogCall(2, 1, "chansend", 4),
		fakebin.LogPoint(choice, 1, 2, 0, send), fakebin.LogCall(1, 3, "chansend", 4),
		fakebin.LogPoint(choice, 1, 4, 0, "runtime.gyreChooseCase@runtime/a.go:1 "+send),
		fakebin.LogPoint(choice, ClockGoroutine, 1, 1<<1, ""), fakebin.LogPoint(choice, ClockGoroutine, 2, 1<<1|1<<2, "")))
	run := RunAnchored(f.Worker, f.Test, Schedule{}, overlay.LogSyncPoints)
	var got []string
	for _, p := range run.Points {
		got = append(got, fmt.Sprint(p.Goroutine, " ", p.Role, " ", p.Op, p.occurrence))
	}
	want := []string{"1 0 send1", "2 0 send1", "1 1 send1", "1 0 send2", "1 2 send1", "0 1 clock1"}
	check.Equal(t, "goroutine, role, operation and occurrence", got, want)
	started := source.Site{Op: "go", Function: "m.TestB", Code: "go other()"}
	check.Equal(t, "origins", run.origins,
		map[uint32]anchor{0: {siteClock, 1}, 1: {siteMain, 1}, 2: {started, 1}, 3: {started, 2}})
}

func TestStepsAreMadeWhereTheCodeFitsThemBest(t *testing.T) {
	f := fakerun.New(t, fakebin.Logging(fakebin.LogStart(2), fakebin.LogStart(3), logDraw(1, 7, 4),
		fakebin.LogCall(1, 0, "closechan", 4),
		fakebin.LogCall(1, 1, "chansend", 4), fakebin.LogCall(1, 2, "chansend", 5), fakebin.LogCall(1, 3, "chansend", 5),
		fakebin.LogCall(2, 1, "chansend", 5)))
	const draw = " at rand.Int[1] in m.TestA \"first()\"\n"
	edit := func(old, new string) string { return strings.Replace(fakebin.RacingStep, old, new, 1) }
	for name, c := range map[string]struct {
		steps       string
		detour      detour
		want        string // the switches and the reseeds
		exact, lost bool
	}{
		"exact":              {fakebin.RacingStep, detour{}, "[{1 2 2 0}] []", true, false},
		"second visit":       {edit("[1]", "[2]"), detour{}, "[{1 3 2 0}] []", true, false},
		"edited line":        {edit("second()", "second(x)"), detour{}, "[{1 2 2 0}] []", false, false},
		"function is gone":   {edit(`m.TestA "second()"`, `m.F "x"`), detour{}, "[{1 1 2 0}] []", false, true},
		"no such point":      {edit("preempt", "reorder"), detour{}, "[] []", false, true},
		"after the last one": {fakebin.RacingStep + fakebin.RacingStep, detour{}, "[{1 2 2 0} {1 3 2 0}] []", false, false},
		"second best":        {fakebin.RacingStep, detour{0, 1}, "[{1 3 2 0}] []", false, false},
		"third best":         {fakebin.RacingStep, detour{0, 2}, "[{1 1 2 0}] []", false, false},
		"other step diverts": {fakebin.RacingStep, detour{1, 1}, "[{1 2 2 0}] []", true, false},
		"without effect":     {"delay A for 1s at close[1] in m.TestA \"first()\"\n", detour{}, "[] []", false, false},
		"same random number": {"random A from 7" + draw, detour{}, "[] []", true, false},
		"earlier draw":       {fakebin.RacingStep + "random A from 8" + draw, detour{}, "[{1 2 2 0}] [{1 1 8}]", true, false},
	} {
		s := mustParseSchedule(t, fakebin.EmptySchedule+fakebin.RacingGoroutines+c.steps)
		r := newFollower(f.Worker, f.Test, s).follow(s.Schedule, s.steps, c.detour)
		got := []any{fmt.Sprint(r.schedule.Switches, r.schedule.Reseeds), r.exact, r.lost != nil}
		check.Equal(t, name, got, []any{c.want, c.exact, c.lost})
	}
}

func TestNameStandsForOneGoroutineWithASimilarOrigin(t *testing.T) {
	started := source.Site{Op: "go", Function: "m.F", Code: "go f()"}
	run := &anchoredRun{origins: map[uint32]anchor{0: {siteClock, 1}, 1: {siteMain, 1}}, goroutines: []uint32{0, 1}}
	for g := uint32(2); g < 8; g++ {
		run.origins[g], run.goroutines = anchor{started, int(g)}, append(run.goroutines, g)
	}
	f := &follower{origins: map[string]anchor{"A": {started, 4}, "clock": {siteClock, 1}}}
	state := placementState{goroutines: map[string]uint32{}}
	numbers := func(name string) (list []uint32) {
		for _, c := range f.candidates(name, run, state) {
			list = append(list, c.number)
		}
		return list
	}
	check.Equal(t, "the five best", numbers("A"), []uint32{4, 3, 5, 2, 6})
	check.Equal(t, "the clock", numbers("clock"), []uint32{0})
	state.record(step{goroutine: "B", next: "C"}, 4, placement{next: 3, point: 9})
	check.Equal(t, "after a step without effect", numbers("A"), []uint32{3, 5, 2, 6, 7})
	state.record(step{kind: stepRandom, goroutine: "B"}, 4, placement{point: 9, possible: true})
	check.Equal(t, "the first free point", state.firstFree, 0)
	state.record(step{goroutine: "B", next: "A"}, 4, placement{next: 7, point: 9, possible: true})
	check.Equal(t, "settled", state, placementState{map[string]uint32{"A": 7, "B": 4}, 10})
	check.Equal(t, "a settled name", numbers("A"), []uint32{7})
}

func TestReplayThatFailsSaysWhetherItsFileIsCurrent(t *testing.T) {
	f := fakerun.New(t, fakebin.Racing(fakebin.AtSend))
	const shifted = "gyre.schedule/3\nswitch 1 3 2\n"
	gone, panicked := fakerun.CheckIn("m.TestA", "gone()"), fakerun.CheckIn("m.TestA", "gone()")
	panicked.Kind = diagnose.KindPanic
	for name, c := range map[string]struct {
		cause          finding.Cause
		schedule, want string
	}{
		"current":         {fakerun.CheckAt(4), fakebin.RacingSchedule, ""},
		"earlier release": {fakebin.LegacyCause("failure in m.TestA: first()"), fakebin.RacingSchedule, ""},
		"without cause":   {finding.Cause{}, fakebin.RacingSchedule, "outdated"},
		"moved":           {fakerun.CheckAt(4), strings.Replace(fakebin.RacingSchedule, "second()", "second(x)", 1), "outdated"},
		"old format":      {fakerun.CheckAt(4), "gyre.schedule/3\nswitch 1 2 2\n", "outdated"},
		"shifted":         {fakerun.CheckAt(4), shifted, "outdated searched"},
		"renamed":         {fakerun.CheckIn("m.TestA", "gone()", finding.NeedsDelay), fakebin.RacingSchedule, "outdated renamed"},
		"other line":      {fakerun.CheckAt(5), fakebin.RacingSchedule, "another failure"},
		"other kind":      {panicked, fakebin.RacingSchedule, "another failure"},
		"near, renamed":   {gone, shifted, "outdated searched renamed"},
		"near, unlike":    {fakerun.CheckIn("m.F", "gone()"), shifted, "another failure"},
		"earlier, gone":   {fakebin.LegacyCause("failure in m.TestA: gone()"), fakebin.RacingSchedule, "another failure"},
	} {
		r := ReplayFile(f.Worker, f.Test, fileOf(t, c.cause, c.schedule), func(string) bool { return false })
		got := strings.Repeat(" outdated", int(fakebin.OneIf(r.Outdated))) + strings.Repeat(" searched",
			int(fakebin.OneIf(r.Searched))) +
			strings.Repeat(" renamed", int(fakebin.OneIf(r.Renamed))) + strings.Repeat(" another failure", len(r.Others))
		check.Equal(t, name, strings.TrimSpace(got), c.want)
		want := Reproduced
		if c.want == "another failure" {
			want = NotFollowed
		}
		check.Equal(t, name+": verdict, failure", []any{r.Verdict, r.Failure != nil}, []any{want, want == Reproduced})
	}
}

func TestReplayThatPassesSaysWhetherThatCanBeTrusted(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	for schedule, want := range map[string]string{
		fakebin.EmptySchedule:                       "it was followed and passes, and so do 0 schedules near it",
		"gyre.schedule/3\n":                         "it passes, but has no anchors",
		fakebin.EmptySchedule + "fragile\n":         "it passes, but the failure hung on the exact time",
		fakebin.EmptySchedule + "toolchain go1.1\n": "it passes, but the failure needed random values that go1.1 may",
		fakebin.RacingSchedule:                      "the test no longer gets to its step in m.TestA",
	} {
		// Every variant counts as run already, so that the search near the schedule starts no process.
		s := mustParseSchedule(t, schedule)
		follower, passed := newFollower(f.Worker, f.Test, s), &anchoredRun{}
		follower.runs = 1
		for seed := range uint64(121) {
			follower.known[(&Schedule{Seed: seed}).String()] = passed
		}
		r := follower.replay(s, fakerun.AnyFailure)
		if !strings.HasPrefix(r.Detail, want) || (r.Verdict == Passes) != (schedule == fakebin.EmptySchedule) {
			t.Errorf("%s: got verdict %d, %q, want %q", schedule, r.Verdict, r.Detail, want)
		}
	}
}

func TestReplayNeedsTheSameKindOfSimulationAndItsCompanions(t *testing.T) {
	f := fakerun.New(t, fakebin.Always(fakebin.Result{Record: overlay.Record{Bubbles: 1}}))
	f.Test.WholeProcess = false
	replayText := func(text string) Result {
		return ReplayFile(f.Worker, f.Test, fileOf(t, fakerun.CheckAt(4), text), func(string) bool { return false })
	}
	r := replayText(fakebin.EmptySchedule + "subtests \"x\"\n")
	check.Equal(t, "a bubble", r.Detail, "the test has begun or ceased to use testing/synctest")
	check.Equal(t, "subtests", r.Test.Sub, "x")
	check.Equal(t, "companion", replayText(fakebin.EmptySchedule+"together TestA TestC\n").Detail, "the package has no test TestC")
	f.Set(fakebin.Needs())
	check.Equal(t, "no bubble after all", replayText(fakebin.EmptySchedule).Test.WholeProcess, true)
	f.Set(fakebin.Always(fakebin.RefusedSocket))
	check.Equal(t, "an artifact", replayText(fakebin.EmptySchedule).Verdict, NotFollowed)
	f.OverBudget = func(time.Duration) bool { return true }
	check.Equal(t, "without time", replayText(fakebin.EmptySchedule).Verdict, OutOfTime)
}

func TestLostStepIsDescribed(t *testing.T) {
	origins := map[string]anchor{"B": {source.Site{Op: "go", Function: "m.F", Code: "go f()"}, 1}}
	for want, st := range map[string]step{
		"the goroutines that it names no longer meet":                {goroutine: "B"},
		"no goroutine from m.F gets to its step in m.TestA any more": {goroutine: "B", at: anchorAt("send", 4, 1)},
	} {
		check.Equal(t, "description", st.describeLoss(origins), want)
	}
}

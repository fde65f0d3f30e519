package gotest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/overlay"
)

// The parts of the schedule with which racing(atSend) fails.
const (
	racingGoroutines = "goroutine A at main[1]\ngoroutine B at go[1] in m.TestB \"go other()\"\n"
	racingStep       = "preempt A for B at send[1] in m.TestA \"second()\"\n"
	racingSchedule   = emptySchedule + racingGoroutines + racingStep
)

func fileOf(t *testing.T, cause finding.Cause, schedule string) *scheduleFile {
	return &scheduleFile{finding.Saved{Record: finding.Record{Cause: cause}}, mustParseSchedule(t, schedule)}
}

// savedPart returns a schedule file without its first lines, which say nothing about the switches.
func savedPart(text string) string {
	_, rest, _ := strings.Cut(text, "\nstart ")
	_, rest, _ = strings.Cut(rest, "\n")
	return rest
}

func TestSwitchesAreSavedAsStepsIfThoseReproduceTheFailure(t *testing.T) {
	f := newFake(t, passes)
	preemption := switchAt(1, atSend, 2)
	failing := racing(atSend)(fakeRun{RunConfig: overlay.RunConfig{Switches: switches{preemption}}})
	onlyWithItsSeed := func(r fakeRun) fakeResult {
		return map[uint64]fakeResult{0: racing(atSend)(r)}[r.Seed]
	}
	for name, c := range map[string]struct {
		behavior behavior
		switches switches
		want     string
	}{
		"preemption": {racing(atSend), switches{preemption}, racingGoroutines + racingStep},
		"plain access": {
			racing(atPlain), switches{switchAt(1, atPlain, 2)},
			racingGoroutines + strings.Replace(racingStep, "send", "write", 1),
		},
		"delay": {
			racing(atSend), switches{delayAt(atSend, time.Second)},
			"goroutine A at main[1]\ndelay A for 1s at send[1] in m.TestA \"second()\"\n",
		},
		"needs its seed":  {onlyWithItsSeed, switches{preemption}, "fragile\n" + racingGoroutines + racingStep},
		"not in the log":  {needs(), switches{preemption}, "switch 1 2 2\n"},
		"another symptom": {always(failsAt(5)), switches{preemption}, "switch 1 2 2\n"},
		"not followed":    {inTurn(failing), switches{preemption}, "switch 1 2 2\n"},
		"too long":        {passes, make(switches, maxSavedSwitches+1), "drawn\n"},
	} {
		f.set(c.behavior)
		failure := failureOf(f.test, c.switches...)
		failure.original.FromSeed = true
		expect(t, name, savedPart(f.formatSchedule(failure)), c.want)
	}
}

func TestOnlyTheRandomNumbersThatAFailureNeedsAreSaved(t *testing.T) {
	first, second := overlay.Reseed{Goroutine: 1, Draw: 1, State: 7}, overlay.Reseed{Goroutine: 1, Draw: 2, State: 8}
	log := logDraw(1, 7, 4) + logDraw(2, 8, 5) + logDraw(3, 9, 5) +
		logPoint(overlay.PointDraw, 1, 4, 1, "io.Copy@io/a.go:1")
	f := newFake(t, passes)
	for name, c := range map[string]struct {
		fails func(fakeRun) bool
		want  []overlay.Reseed
	}{
		"none":       {func(fakeRun) bool { return true }, nil},
		"the second": {func(r fakeRun) bool { return slices.Contains(r.Reseeds, second) }, []overlay.Reseed{second}},
		"not enough": {func(fakeRun) bool { return false }, []overlay.Reseed{first, second}},
	} {
		f.set(logging(log))
		run := f.runAnchored(f.test, Schedule{}, overlay.LogSyncPoints)
		f.set(failsIf(func(r fakeRun) bool { return r.Seed == 0 || c.fails(r) }))
		failed := func(o *Outcome) bool { return o.Failed }
		draws := f.neededDraws(f.test, run, failed)
		expect(t, name, draws, c.want)
		expect(t, name+": needs its seed", f.needsItsSeed(f.test, Schedule{}, draws, failed), name == "not enough")
		var saved savedSchedule
		saved.replaceSwitchesBySteps(run, draws)
		expect(t, name+": steps", len(saved.steps), len(c.want))
	}
}

func TestStepAndSwitchTranslateIntoEachOther(t *testing.T) {
	for _, c := range []struct {
		next uint32
		role pointRole
		want step
	}{
		{2, roleRunning, step{kind: stepPreempt, next: "C"}},
		{2, roleStopped, step{kind: stepReorder, next: "C"}},
		{overlay.EncodeCase(3), roleSelect, step{kind: stepSelect, selectCase: 3}},
		{overlay.EncodeDelay(time.Second, false), roleRunning, step{kind: stepDelay, delay: time.Second}},
		{overlay.EncodeDelay(time.Second, true), roleRunning, step{kind: stepPause, delay: time.Second}},
	} {
		p, s := anchoredPoint{Point: overlay.Point{Goroutine: 1, Operation: 5}, role: c.role}, switchAt(1, 5, c.next)
		c.want.goroutine = "B"
		expect(t, "step", stepAt(p, s, func(g uint32) string { return goroutineLabel(int(g)) }), c.want)
		expect(t, "switch", c.want.addTo(Schedule{}, p, 2).Switches, switches{s})
		expect(t, "role", c.want.kind.role(), c.role)
	}
	for n, want := range map[int]string{0: "A", 25: "Z", 26: "AA", 27: "AB", 52: "BA"} {
		expect(t, "label", goroutineLabel(n), want)
	}
}

func TestPointsAreCountedByGoroutineRoleAndSite(t *testing.T) {
	const send = "runtime.chansend@runtime/a.go:1 m.TestA@m/a_test.go:4"
	const choice = overlay.PointChoice
	f := newFake(t, logging(logStart(2), logStart(3), logCall(1, 1, "chansend", 4), logCall(2, 1, "chansend", 4),
		logPoint(choice, 1, 2, 0, send), logCall(1, 3, "chansend", 4),
		logPoint(choice, 1, 4, 0, "runtime.gyreChooseCase@runtime/a.go:1 "+send),
		logPoint(choice, clockGoroutine, 1, 1<<1, ""), logPoint(choice, clockGoroutine, 2, 1<<1|1<<2, "")))
	run := f.runAnchored(f.test, Schedule{}, overlay.LogSyncPoints)
	var got []string
	for _, p := range run.points {
		got = append(got, fmt.Sprint(p.Goroutine, " ", p.role, " ", p.operation, p.occurrence))
	}
	want := []string{"1 0 send1", "2 0 send1", "1 1 send1", "1 0 send2", "1 2 send1", "0 1 clock1"}
	expect(t, "goroutine, role, operation and occurrence", got, want)
	started := site{"go", "m.TestB", "go other()"}
	expect(t, "origins", run.origins,
		map[uint32]anchor{0: {siteClock, 1}, 1: {siteMain, 1}, 2: {started, 1}, 3: {started, 2}})
}

func TestStepsAreMadeWhereTheCodeFitsThemBest(t *testing.T) {
	f := newFake(t, logging(logStart(2), logStart(3), logDraw(1, 7, 4), logCall(1, 0, "closechan", 4),
		logCall(1, 1, "chansend", 4), logCall(1, 2, "chansend", 5), logCall(1, 3, "chansend", 5),
		logCall(2, 1, "chansend", 5)))
	const draw = " at rand.Int[1] in m.TestA \"first()\"\n"
	edit := func(old, new string) string { return strings.Replace(racingStep, old, new, 1) }
	for name, c := range map[string]struct {
		steps       string
		detour      detour
		want        string // the switches and the reseeds
		exact, lost bool
	}{
		"exact":              {racingStep, detour{}, "[{1 2 2 0}] []", true, false},
		"second visit":       {edit("[1]", "[2]"), detour{}, "[{1 3 2 0}] []", true, false},
		"edited line":        {edit("second()", "second(x)"), detour{}, "[{1 2 2 0}] []", false, false},
		"function is gone":   {edit(`m.TestA "second()"`, `m.F "x"`), detour{}, "[{1 1 2 0}] []", false, true},
		"no such point":      {edit("preempt", "reorder"), detour{}, "[] []", false, true},
		"after the last one": {racingStep + racingStep, detour{}, "[{1 2 2 0} {1 3 2 0}] []", false, false},
		"second best":        {racingStep, detour{0, 1}, "[{1 3 2 0}] []", false, false},
		"third best":         {racingStep, detour{0, 2}, "[{1 1 2 0}] []", false, false},
		"other step diverts": {racingStep, detour{1, 1}, "[{1 2 2 0}] []", true, false},
		"without effect":     {"delay A for 1s at close[1] in m.TestA \"first()\"\n", detour{}, "[] []", false, false},
		"same random number": {"random A from 7" + draw, detour{}, "[] []", true, false},
		"earlier draw":       {racingStep + "random A from 8" + draw, detour{}, "[{1 2 2 0}] [{1 1 8}]", true, false},
	} {
		s := mustParseSchedule(t, emptySchedule+racingGoroutines+c.steps)
		r := f.newFollower(f.test, s).follow(s.Schedule, s.steps, c.detour)
		got := []any{fmt.Sprint(r.schedule.Switches, r.schedule.Reseeds), r.exact, r.lost != nil}
		expect(t, name, got, []any{c.want, c.exact, c.lost})
	}
}

func TestNameStandsForOneGoroutineWithASimilarOrigin(t *testing.T) {
	started := site{"go", "m.F", "go f()"}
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
	expect(t, "the five best", numbers("A"), []uint32{4, 3, 5, 2, 6})
	expect(t, "the clock", numbers("clock"), []uint32{0})
	state.record(step{goroutine: "B", next: "C"}, 4, placement{next: 3, point: 9})
	expect(t, "after a step without effect", numbers("A"), []uint32{3, 5, 2, 6, 7})
	state.record(step{kind: stepRandom, goroutine: "B"}, 4, placement{point: 9, possible: true})
	expect(t, "the first free point", state.firstFree, 0)
	state.record(step{goroutine: "B", next: "A"}, 4, placement{next: 7, point: 9, possible: true})
	expect(t, "settled", state, placementState{map[string]uint32{"A": 7, "B": 4}, 10})
	expect(t, "a settled name", numbers("A"), []uint32{7})
}

func TestReplayThatFailsSaysWhetherItsFileIsCurrent(t *testing.T) {
	f := newFake(t, racing(atSend))
	const shifted = "gyre.schedule/3\nswitch 1 3 2\n"
	gone, panicked := checkIn("m.TestA", "gone()"), checkIn("m.TestA", "gone()")
	panicked.Kind = kindPanic
	for name, c := range map[string]struct {
		cause          finding.Cause
		schedule, want string
	}{
		"current":         {checkAt(4), racingSchedule, ""},
		"earlier release": {legacyCause("failure in m.TestA: first()"), racingSchedule, ""},
		"without cause":   {finding.Cause{}, racingSchedule, "outdated"},
		"moved":           {checkAt(4), strings.Replace(racingSchedule, "second()", "second(x)", 1), "outdated"},
		"old format":      {checkAt(4), "gyre.schedule/3\nswitch 1 2 2\n", "outdated"},
		"shifted":         {checkAt(4), shifted, "outdated searched"},
		"renamed":         {checkIn("m.TestA", "gone()", finding.NeedsDelay), racingSchedule, "outdated renamed"},
		"other line":      {checkAt(5), racingSchedule, "another failure"},
		"other kind":      {panicked, racingSchedule, "another failure"},
		"near, renamed":   {gone, shifted, "outdated searched renamed"},
		"near, unlike":    {checkIn("m.F", "gone()"), shifted, "another failure"},
		"earlier, gone":   {legacyCause("failure in m.TestA: gone()"), racingSchedule, "another failure"},
	} {
		r := f.replayFile(f.test, fileOf(t, c.cause, c.schedule))
		got := strings.Repeat(" outdated", int(oneIf(r.outdated))) + strings.Repeat(" searched", int(oneIf(r.searched))) +
			strings.Repeat(" renamed", int(oneIf(r.renamed))) + strings.Repeat(" another failure", len(r.others))
		expect(t, name, strings.TrimSpace(got), c.want)
		want := replayReproduced
		if c.want == "another failure" {
			want = replayNotFollowed
		}
		expect(t, name+": verdict, failure", []any{r.verdict, r.failure != nil}, []any{want, want == replayReproduced})
	}
}

func TestReplayThatPassesSaysWhetherThatCanBeTrusted(t *testing.T) {
	f := newFake(t, passes)
	for schedule, want := range map[string]string{
		emptySchedule:                       "it was followed and passes, and so do 0 schedules near it",
		"gyre.schedule/3\n":                 "it passes, but has no anchors",
		emptySchedule + "fragile\n":         "it passes, but the failure hung on the exact time",
		emptySchedule + "toolchain go1.1\n": "it passes, but the failure needed random values that go1.1 may",
		racingSchedule:                      "the test no longer gets to its step in m.TestA",
	} {
		// Every variant counts as run already, so that the search near the schedule starts no process.
		s := mustParseSchedule(t, schedule)
		follower, passed := f.newFollower(f.test, s), &anchoredRun{}
		follower.runs = []*anchoredRun{passed}
		for seed := range uint64(121) {
			follower.known[(&Schedule{Seed: seed}).String()] = passed
		}
		r := follower.replay(s, anyFailure)
		if !strings.HasPrefix(r.detail, want) || (r.verdict == replayPasses) != (schedule == emptySchedule) {
			t.Errorf("%s: got verdict %d, %q, want %q", schedule, r.verdict, r.detail, want)
		}
	}
}

func TestReplayNeedsTheSameKindOfSimulationAndItsCompanions(t *testing.T) {
	f := newFake(t, always(fakeResult{Record: overlay.Record{Bubbles: 1}}))
	f.test.WholeProcess = false
	replayText := func(text string) replayResult {
		return f.replayFile(f.test, fileOf(t, checkAt(4), text))
	}
	r := replayText(emptySchedule + "subtests \"x\"\n")
	expect(t, "a bubble", r.detail, "the test has begun or ceased to use testing/synctest")
	expect(t, "subtests", r.test.Sub, "x")
	expect(t, "companion", replayText(emptySchedule+"together TestA TestC\n").detail, "the package has no test TestC")
	f.set(needs())
	expect(t, "no bubble after all", replayText(emptySchedule).test.WholeProcess, true)
	f.set(always(refusedSocket))
	expect(t, "an artifact", replayText(emptySchedule).verdict, replayNotFollowed)
	f.overBudget = func(time.Duration) bool { return true }
	expect(t, "without time", replayText(emptySchedule).verdict, replayOutOfTime)
}

func TestLostStepIsDescribed(t *testing.T) {
	origins := map[string]anchor{"B": {site{"go", "m.F", "go f()"}, 1}}
	for want, st := range map[string]step{
		"the goroutines that it names no longer meet":                {goroutine: "B"},
		"no goroutine from m.F gets to its step in m.TestA any more": {goroutine: "B", at: anchorAt("send", 4, 1)},
	} {
		expect(t, "description", st.describeLoss(origins), want)
	}
}

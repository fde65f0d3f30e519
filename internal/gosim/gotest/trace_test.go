package gotest

import (
	"slices"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
)

// operation returns the event of a goroutine that executes an operation at a position.
func operation(goroutine, at string) event {
	return event{number: goroutine, id: goroutine, action: action{at: Location{Position: at}}}
}

var timerFires = event{action: action{kind: eventTimer, at: Location{Position: "t"}, timeout: time.Second}}

func TestDivergenceFromPassingRun(t *testing.T) {
	a, b, c, d := operation("8", "a"), operation("8", "b"), operation("9", "c"), operation("8", "d")
	blocked := a
	blocked.blocks = true
	timer := Row{"timer", FailingRun, timerFires.at, "fires after 1s"}
	for name, test := range map[string]struct {
		failing, passing []event
		want             []Row
	}{
		"extra timer and another path": {[]event{a, timerFires, b, c}, []event{a, d, c}, []Row{
			timer, {Side: PassingRun, Note: "does not fire"}, {"g8", FailingRun, b.at, ""}, {"", PassingRun, d.at, ""},
		}},
		"timer overtakes a goroutine": {[]event{timerFires, a}, []event{a, timerFires}, []Row{
			timer, {"", PassingRun, a.at, "g8 gets here before it fires"},
		}},
		"goroutine stays blocked": {[]event{blocked}, []event{blocked, b}, []Row{
			{"g8", FailingRun, a.at, "stays blocked"}, {"", PassingRun, b.at, ""},
		}},
		"resumes after a preemption": {[]event{a, c, a, b}, []event{a, b, c}, nil},
		"equal runs":                 {[]event{a, timerFires}, []event{a, timerFires}, nil},
	} {
		f := &Failure{failingTrace: test.failing, passingTrace: test.passing}
		if got := f.Divergence(); !slices.Equal(got, test.want) {
			t.Errorf("%s: %v, want %v", name, got, test.want)
		}
	}
}

func TestTraceMergesBothRuns(t *testing.T) {
	a, b, c, d := operation("8", "a"), operation("8", "b"), operation("9", "c"), operation("8", "d")
	f := &Failure{failingTrace: []event{a, b, c}, passingTrace: []event{a, d, c}}
	want := []Row{a.row(Both), b.row(FailingRun), d.row(PassingRun), c.row(Both)}
	if got := f.Trace(); !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

func TestStepsBecomeEventsInTheModule(t *testing.T) {
	step := func(e overlay.Event, object uint64, at ...string) overlay.Step {
		return overlay.Step{Event: e, Number: "1", ID: "8", Object: object, At: at, Why: "select"}
	}
	const does, sets, fires = overlay.EventOperation, overlay.EventTimerSet, overlay.EventTimerFire
	other := step(does, 0, lineAt(4))
	other.Number, other.ID = "2", "9"
	f := &Failure{failingTrace: fakePackage(t).events([]overlay.Step{
		step(does, 0, "io/io.go:1"),
		step(does, 0, "io/io.go:1", lineAt(4), lineAt(10)), step(overlay.EventBlock, 0, lineAt(4)), step(does, 0, lineAt(4)),
		other,
		{Event: overlay.EventDuration, Number: "1", After: time.Second - 3},
		step(does, 2, lineAt(5)), step(sets, 1, lineAt(5)),
		step(sets, 2, lineAt(6)), // a sleep, which has no duration
		step(fires, 2), step(fires, 1),
		{Event: overlay.EventBlock, Number: "1", ID: "8"},
	})}
	expect(t, "trace", f.Trace(), []Row{
		{"g8", Both, shownAt(4), "blocks"}, {"g9", Both, shownAt(4), ""}, {"g8", Both, shownAt(5), ""},
		{"g8", Both, shownAt(6), ""}, {"timer", Both, shownAt(5), "fires after 1s"}, {"g8", Both, Location{}, "exits"},
	})
	expect(t, "has a trace", []bool{f.HasTrace(), new(Failure).HasTrace()}, []bool{true, false})
	expect(t, "a short timeout", roundTimeout(499999), 499999)
}

func TestDivergenceShowsOnlyRealDifferences(t *testing.T) {
	a, b, c := operation("8", "a"), operation("8", "b"), operation("9", "c")
	blocked := a
	blocked.blocks = true
	var left, right []event
	for _, g := range []string{"1", "2", "3", "4"} {
		left, right = append(left, operation(g, "a"), operation(g, "c")), append(right, operation(g, "b"), operation(g, "d"))
	}
	for name, test := range map[string]struct {
		failing, passing []event
		who              string // of the differences
	}{
		"no passing run":                {[]event{timerFires}, nil, ""},
		"three goroutines at most":      {left, right, "g1g2g3"},
		"the passing run ends earlier":  {[]event{a, b}, []event{a}, ""},
		"the failing run ends earlier":  {[]event{a}, []event{a, b}, ""},
		"blocks in both runs":           {[]event{blocked}, []event{blocked}, ""},
		"blocks, but goes on":           {[]event{blocked, b}, []event{a, b}, ""},
		"blocks after a preemption":     {[]event{a, c, blocked}, []event{a, b, c}, "g8"},
		"a timer fires twice more":      {[]event{timerFires, timerFires}, []event{a}, "timer"},
		"the second firing comes early": {[]event{timerFires, timerFires, a}, []event{timerFires, a, timerFires}, "timer"},
		"a timer comes late":            {[]event{a, timerFires}, []event{timerFires, a}, ""},
	} {
		who := ""
		for _, row := range (&Failure{failingTrace: test.failing, passingTrace: test.passing}).Divergence() {
			who += row.Who
		}
		expect(t, name, who, test.who)
	}
}

func TestPassingTraceIsThatOfASimilarRun(t *testing.T) {
	needed, other := switchAt(1, 1, 2), switchAt(1, 2, 2)
	f := newFake(t, passes)
	for name, c := range map[string]struct {
		behavior  behavior
		switches  switches
		processes string
		traced    bool
	}{
		"without the last switch":  {needs(other), switches{needed, other}, "replay replay", true},
		"without the first switch": {needs(needed), switches{needed, other}, "replay replay replay", true},
		"with a seed":              {failsWithSeeds(0, 1), nil, "replay 1 2 replay", true},
		"the seed does not replay": {failsIf(func(r fakeRun) bool { return r.Replay }), nil, "replay 1 replay", false},
		"all seeds fail":           {needs(), nil, "replay 1 2 3 4 5 6 7 8", false},
		"not reproduced":           {passes, nil, "replay", false},
	} {
		f.set(func(r fakeRun) fakeResult {
			result := c.behavior(r)
			result.log = "does\t1\t8\t0\t\t" + lineAt(4) + "\n"
			return result
		})
		failure := failureOf(f.test, c.switches...)
		f.recordTraces(f.test, failure)
		expect(t, name, f.history(), c.processes)
		expect(t, name+": failing trace", failure.HasTrace(), name != "not reproduced")
		expect(t, name+": passing trace", failure.passingTrace != nil, c.traced)
	}
	f.set(needs())
	f.test.RealTime = true
	f.recordTraces(f.test, failureOf(f.test))
	expect(t, "in real time", f.history(), "")
}

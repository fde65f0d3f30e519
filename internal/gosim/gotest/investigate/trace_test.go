package investigate

import (
	"slices"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

// operation returns the event of a goroutine that executes an operation at a position.
func operation(goroutine, at string) event {
	return event{number: goroutine, id: goroutine, action: action{at: source.Location{Position: at}}}
}

var timerFires = event{action: action{kind: eventTimer, at: source.Location{Position: "t"}, timeout: time.Second}}

func TestDivergenceFromPassingRun(t *testing.T) {
	a, b, c, d := operation("8", "a"), operation("8", "b"), operation("9", "c"), operation("8", "d")
	blocked := a
	blocked.blocks = true
	timer := source.Row{Who: "timer", Side: source.FailingRun, Location: timerFires.at, Note: "fires after 1s"}
	for name, test := range map[string]struct {
		failing, passing []event
		want             []source.Row
	}{
		"extra timer and another path": {[]event{a, timerFires, b, c}, []event{a, d, c}, []source.Row{
			timer, {Side: source.PassingRun, Note: "does not fire"},
			{Who: "g8", Side: source.FailingRun, Location: b.at, Note: ""}, {Who: "", Side: source.PassingRun, Location: d.at, Note: ""},
		}},
		"timer overtakes a goroutine": {[]event{timerFires, a}, []event{a, timerFires}, []source.Row{
			timer, {Who: "", Side: source.PassingRun, Location: a.at, Note: "g8 gets here before it fires"},
		}},
		"goroutine stays blocked": {[]event{blocked}, []event{blocked, b}, []source.Row{
			{Who: "g8", Side: source.FailingRun, Location: a.at, Note: "stays blocked"},
			{Who: "", Side: source.PassingRun, Location: b.at, Note: ""},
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
	want := []source.Row{a.row(source.Both), b.row(source.FailingRun), d.row(source.PassingRun), c.row(source.Both)}
	if got := f.Trace(); !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

func TestStepsBecomeEventsInTheModule(t *testing.T) {
	step := func(e overlay.Event, object uint64, at ...string) overlay.Step {
		return overlay.Step{Event: e, Number: "1", ID: "8", Object: object, At: at, Why: "select"}
	}
	const does, sets, fires = overlay.EventOperation, overlay.EventTimerSet, overlay.EventTimerFire
	other := step(does, 0, fakebin.LineAt(4))
	other.Number, other.ID = "2", "9"
	f := &Failure{failingTrace: events(&fakerun.Package(t).Tree, []overlay.Step{
		step(does, 0, "io/io.go:1"),
		step(does, 0, "io/io.go:1", fakebin.LineAt(4), fakebin.LineAt(10)), step(overlay.EventBlock, 0, fakebin.LineAt(4)),
		step(does, 0, fakebin.LineAt(4)),
		other,
		{Event: overlay.EventDuration, Number: "1", After: time.Second - 3},
		step(does, 2, fakebin.LineAt(5)), step(sets, 1, fakebin.LineAt(5)),
		step(sets, 2, fakebin.LineAt(6)), // a sleep, which has no duration
		step(fires, 2), step(fires, 1),
		{Event: overlay.EventBlock, Number: "1", ID: "8"},
	})}
	check.Equal(t, "trace", f.Trace(), []source.Row{
		{Who: "g8", Side: source.Both, Location: fakerun.ShownAt(4), Note: "blocks"},
		{Who: "g9", Side: source.Both, Location: fakerun.ShownAt(4), Note: ""},
		{Who: "g8", Side: source.Both, Location: fakerun.ShownAt(5), Note: ""},
		{Who: "g8", Side: source.Both, Location: fakerun.ShownAt(6), Note: ""},
		{Who: "timer", Side: source.Both, Location: fakerun.ShownAt(5), Note: "fires after 1s"},
		{Who: "g8", Side: source.Both, Location: source.Location{}, Note: "exits"},
	})
	check.Equal(t, "has a trace", []bool{f.HasTrace(), new(Failure).HasTrace()}, []bool{true, false})
	check.Equal(t, "a short timeout", roundTimeout(499999), 499999)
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
		check.Equal(t, name, who, test.who)
	}
}

func TestPassingTraceIsThatOfASimilarRun(t *testing.T) {
	needed, other := fakebin.SwitchAt(1, 1, 2), fakebin.SwitchAt(1, 2, 2)
	f := fakerun.New(t, fakebin.Passes)
	for name, c := range map[string]struct {
		behavior  fakebin.Behavior
		switches  fakebin.Switches
		processes string
		traced    bool
	}{
		"without the last switch":  {fakebin.Needs(other), fakebin.Switches{needed, other}, "replay replay", true},
		"without the first switch": {fakebin.Needs(needed), fakebin.Switches{needed, other}, "replay replay replay", true},
		"with a seed":              {fakebin.FailsWithSeeds(0, 1), nil, "replay 1 2 replay", true},
		"the seed does not replay": {fakebin.FailsIf(func(r fakebin.Run) bool { return r.Replay }), nil, "replay 1 replay", false},
		"all seeds fail":           {fakebin.Needs(), nil, "replay 1 2 3 4 5 6 7 8", false},
		"not reproduced":           {fakebin.Passes, nil, "replay", false},
	} {
		f.Set(func(r fakebin.Run) fakebin.Result {
			result := c.behavior(r)
			result.Log = "does\t1\t8\t0\t\t" + fakebin.LineAt(4) + "\n"
			return result
		})
		failure := failureOf(f.Test, c.switches...)
		RecordTraces(f.Worker, f.Test, failure)
		check.Equal(t, name, f.History(), c.processes)
		check.Equal(t, name+": failing trace", failure.HasTrace(), name != "not reproduced")
		check.Equal(t, name+": passing trace", failure.passingTrace != nil, c.traced)
	}
	f.Set(fakebin.Needs())
	f.Test.RealTime = true
	RecordTraces(f.Worker, f.Test, failureOf(f.Test))
	check.Equal(t, "in real time", f.History(), "")
}

package investigate

import (
	"slices"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/gotest/why"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

// operation returns the event of a goroutine that executes an operation at a position.
func operation(goroutine, at string) event {
	return event{number: goroutine, id: goroutine, action: action{at: source.Location{Position: at}}}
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
		step(does, 0, fakebin.LineAt(4)), step(overlay.EventBlock, 0, "io/io.go:1"),
		other,
		{Event: overlay.EventDuration, Number: "1", After: time.Second - 3},
		step(does, 2, fakebin.LineAt(5)), step(sets, 1, fakebin.LineAt(5)),
		step(sets, 2, fakebin.LineAt(6)), // a sleep, which has no duration
		step(fires, 2), step(fires, 1),
		{Event: overlay.EventBlock, Number: "1", ID: "8"},
	})}
	check.Equal(t, "trace", f.Trace(), []source.Row{
		{Who: "g8", Side: source.Both, Location: fakerun.ShownAt(4), Note: "blocks"},
		{Who: "g9", Side: source.Both, Location: fakerun.ShownAt(4), Preempted: true},
		{Who: "g8", Side: source.Both, Location: fakerun.ShownAt(5), Note: ""},
		{Who: "g8", Side: source.Both, Location: fakerun.ShownAt(6), Note: ""},
		{Who: "timer", Side: source.Both, Location: fakerun.ShownAt(5), Note: "fires after 1s"},
		{Who: "g8", Side: source.Both, Location: source.Location{}, Note: "exits"},
	})
	check.Equal(t, "has a trace", []bool{f.HasTrace(), new(Failure).HasTrace()}, []bool{true, false})
	check.Equal(t, "a short timeout", diagnose.RoundTimeout(499999), 499999)
}

func TestPassingTraceIsThatOfTheEvidence(t *testing.T) {
	needed := fakebin.SwitchAt(1, 1, 2)
	f := fakerun.New(t, fakebin.Passes)
	evidence := []why.Evidence{{}} // The default schedule passes.
	for name, c := range map[string]struct {
		behavior  fakebin.Behavior
		evidence  []why.Evidence
		processes string
		traced    bool
	}{
		"with evidence":    {fakebin.Needs(needed), evidence, "replay replay", true},
		"without evidence": {fakebin.Needs(needed), nil, "replay", false},
		"it fails now":     {fakebin.Needs(), evidence, "replay replay", false},
		"not reproduced":   {fakebin.Passes, evidence, "replay", false},
	} {
		f.Set(func(r fakebin.Run) fakebin.Result {
			result := c.behavior(r)
			result.Log = "does\t1\t8\t0\t\t" + fakebin.LineAt(4) + "\n"
			return result
		})
		failure := failureOf(f.Test, needed)
		failure.Evidence = c.evidence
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

func TestStoppedTimerDoesNotFireInThePlaceOfOneWithItsAddress(t *testing.T) {
	tree := &source.Tree{ModuleDir: "/m"}
	set := func(d time.Duration, at string) []overlay.Step {
		return []overlay.Step{
			{Event: overlay.EventDuration, After: d}, {Event: overlay.EventTimerSet, Object: 7, At: []string{at}},
		}
	}
	for name, next := range map[string][]overlay.Step{
		"without a duration": set(0, "/m/a.go:2"), "outside the module": set(time.Second, "/lib/b.go:2"),
		"of a sleep": set(0, "/m/a.go:2")[1:],
	} {
		steps := slices.Concat(set(time.Hour, "/m/a.go:1"), next, []overlay.Step{{Event: overlay.EventTimerFire, Object: 7}})
		if slices.ContainsFunc(events(tree, steps), func(e event) bool { return e.kind == eventTimer }) {
			t.Errorf("a timer %s makes the stopped one fire", name)
		}
	}
}

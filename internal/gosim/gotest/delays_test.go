package gotest

import (
	"slices"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
)

func delayOf(microseconds time.Duration, wholeProcess bool) overlay.Switch {
	next := overlay.EncodeDelay(microseconds*time.Microsecond, wholeProcess)
	return overlay.Switch{Goroutine: 1, Operation: 2, Next: next}
}

func TestReplayHasDelaysOnlyIfItsSwitchesDo(t *testing.T) {
	for _, c := range []struct {
		config overlay.RunConfig
		want   bool
	}{
		{overlay.RunConfig{}, false},
		{overlay.RunConfig{Modes: overlay.DelayGoroutines}, true},
		{overlay.RunConfig{Modes: overlay.PauseProcess}, true},
		{overlay.RunConfig{Replay: true, Modes: delayModes, Switches: []overlay.Switch{{Next: 2}}}, false},
		{overlay.RunConfig{Replay: true, Switches: []overlay.Switch{delayOf(1, false)}}, true},
	} {
		if got := injectsDelays(c.config); got != c.want {
			t.Errorf("%+v: got %v", c.config, got)
		}
	}
}

func TestScaledDelaysAreRoundedUpToMicroseconds(t *testing.T) {
	original := []overlay.Switch{delayOf(10, true), {Next: 2}, delayOf(30, false)}
	for factor, want := range map[float64]time.Duration{
		2: 20, 0.25: 3, 1e-9: 1, 1e12: overlay.MaxDelay / time.Microsecond,
	} {
		got := scaleDelays(original, func(i int) bool { return i < 2 }, factor)
		if !slices.Equal(got, []overlay.Switch{delayOf(want, true), original[1], original[2]}) {
			t.Errorf("factor %v gives %+v", factor, got)
		}
	}
	total, indices := totalDelay(original), indicesOfDelays(original)
	if total != 40*time.Microsecond || !slices.Equal(indices, []int{0, 2}) {
		t.Errorf("the original has delays of %v at %d", total, indices)
	}
}

func TestRoundDelaysHaveTwoSignificantDigits(t *testing.T) {
	var want []time.Duration
	for n := time.Duration(1); n < 2000; n++ {
		if n < 100 || n < 1000 && n%10 == 0 || n%100 == 0 {
			want = append(want, n*time.Microsecond)
		}
	}
	if got := roundDelays(2 * time.Millisecond); !slices.Equal(got, want) {
		t.Errorf("got %v", got)
	}
}

func TestOrderLeavesOutTheWakeupAfterADelay(t *testing.T) {
	var log []overlay.Point
	for _, p := range [][2]uint32{{1, 1}, {2, 2}, {1, 2}, {clockGoroutine, 1}, {2, 3}, {1, 3}, {1, 4}} {
		log = append(log, overlay.Point{Kind: overlay.PointChoice, Goroutine: p[0], Operation: p[1]},
			overlay.Point{Kind: overlay.PointDraw, Goroutine: 9})
	}
	want := []uint32{1, 2, 1, 2, 1}
	switches := []overlay.Switch{{Goroutine: 1, Operation: 1, Next: 2}, delayOf(5, false)}
	if got := orderWithoutDelays(log, switches); !slices.Equal(got, want) {
		t.Errorf("got %d, want %d", got, want)
	}
	// No point of this log has another runnable goroutine, so no correction is possible.
	for _, c := range []struct {
		order []uint32
		want  overlay.Switch
	}{
		{[]uint32{1, 2}, overlay.Switch{}},
		{[]uint32{1, 2, 1, 2, 1, 1}, overlay.Switch{}},
		{[]uint32{1, 2, 3}, overlay.Switch{Goroutine: 2, Operation: 2, Next: 3}},
		{[]uint32{1, 2, 1, 3}, overlay.Switch{Goroutine: clockGoroutine, Operation: 1, Next: 3}},
	} {
		if got, ok := correctingSwitch(log, c.order); got != c.want || ok {
			t.Errorf("towards %d: got %+v, %v, want %+v", c.order, got, ok, c.want)
		}
	}
}

func TestDelayBecomesAPreemptionAtTheSameOperation(t *testing.T) {
	f := newFake(t, passes)
	for name, operation := range map[string]uint32{"send": atSend, "plain access": atPlain} {
		f.set(racing(operation))
		failure := failureOf(f.test, delayAt(operation, time.Second))
		expect(t, name+": out of time", f.replaceDelays(f.test, failure, already), false)
		expect(t, name+": replaced", f.replaceDelays(f.test, failure, never), true)
		expect(t, name, failure.Switches, switches{switchAt(1, operation, 2)})
		expect(t, name+": plain accesses are logged", f.asked()[0].PointLog == overlay.LogAllPoints, operation == atPlain)
	}
}

func TestDelayStaysIfPreemptionsHaveNoEffect(t *testing.T) {
	f := newFake(t, func(r fakeRun) fakeResult {
		r.Switches = slices.DeleteFunc(r.Switches, func(s overlay.Switch) bool { return !isDelay(s) })
		return racing(atSend)(r)
	})
	expect(t, "replaced", f.replaceDelays(f.test, failureOf(f.test, delayAt(atSend, time.Second)), never), false)
	expect(t, "the runs with the delay, without it, and with one correction", len(f.asked()), 3)
}

func TestOneLongDelayReplacesSeveral(t *testing.T) {
	preemption := switchAt(1, 2, 2)
	first, last := delayAt(1, 6*time.Second), delayAt(3, 6*time.Second)
	original := switches{delayAt(1, time.Second), preemption, delayAt(3, 2*time.Second)}
	f := newFake(t, passes)
	for name, c := range map[string]struct {
		behavior       behavior
		outOfTime      func() bool
		original, want switches
	}{
		"the last is preferred": {needs(), never, original, switches{preemption, last}},
		"only the first fails":  {needs(first), never, original, switches{first, preemption}},
		"none fails":            {passes, never, original, original},
		"out of time":           {needs(), already, original, original},
		"there is only one":     {needs(), never, original[:2], original[:2]},
	} {
		f.set(c.behavior)
		failure := failureOf(f.test, c.original...)
		expect(t, name+": merged", f.mergeDelays(f.test, failure, c.outOfTime), len(c.want) < len(c.original))
		expect(t, name, failure.Switches, c.want)
	}
}

func TestUpToThreeDelaysAreShortenedOneByOne(t *testing.T) {
	const long, short = 8 * time.Microsecond, time.Microsecond
	f := newFake(t, needs(delayAt(1, long)))
	all := switches{delayAt(1, long), delayAt(2, long), delayAt(3, long), delayAt(4, long)}
	for n, want := range map[int]switches{
		2: {all[0], delayAt(2, short)}, 3: {all[0], delayAt(2, short), delayAt(3, short)}, 4: all,
	} {
		failure := failureOf(f.test, all[:n]...)
		f.shortenDelays(f.test, failure, already)
		expect(t, "out of time", failure.Switches, all[:n])
		f.shortenDelays(f.test, failure, never)
		expect(t, "shortened", failure.Switches, want)
	}
}

func TestSavedDelaysAreTwiceAsLongIfTheTestStillFails(t *testing.T) {
	short, long := delayAt(1, time.Second), delayAt(1, 2*time.Second)
	f := newFake(t, needs())
	f.withMargin(f.test, failureOf(f.test, switchAt(1, 1, 2)))
	expect(t, "processes without a delay", f.history(), "")
	failure := failureOf(f.test, short)
	expect(t, "saved", f.withMargin(f.test, failure).Switches, switches{long})
	expect(t, "reported", failure.Switches, switches{short})
	f.set(needs(short))
	expect(t, "saved if the longer one passes", f.withMargin(f.test, failure).Switches, switches{short})
}

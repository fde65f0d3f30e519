package investigate

import (
	"slices"
	"testing"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
	"gyre/internal/testkit/longtest"
)

func TestScaledDelaysAreRoundedUpToMicroseconds(t *testing.T) {
	original := []overlay.Switch{fakebin.DelayOf(10, true), {Next: 2}, fakebin.DelayOf(30, false)}
	for factor, want := range map[float64]time.Duration{
		2: 20, 0.25: 3, 1e-9: 1, 1e12: overlay.MaxDelay / time.Microsecond,
	} {
		got := scaleDelays(original, func(i int) bool { return i < 2 }, factor)
		if !slices.Equal(got, []overlay.Switch{fakebin.DelayOf(want, true), original[1], original[2]}) {
			t.Errorf("factor %v gives %+v", factor, got)
		}
	}
	total, indices := runner.TotalDelay(original), indicesOfDelays(original)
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
	for _, p := range [][2]uint32{{1, 1}, {2, 2}, {1, 2}, {schedule.ClockGoroutine, 1}, {2, 3}, {1, 3}, {1, 4}} {
		log = append(log, overlay.Point{Kind: overlay.PointChoice, Goroutine: p[0], Operation: p[1]},
			overlay.Point{Kind: overlay.PointDraw, Goroutine: 9})
	}
	want := []uint32{1, 2, 1, 2, 1}
	switches := []overlay.Switch{{Goroutine: 1, Operation: 1, Next: 2}, fakebin.DelayOf(5, false)}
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
		{[]uint32{1, 2, 1, 3}, overlay.Switch{Goroutine: schedule.ClockGoroutine, Operation: 1, Next: 3}},
	} {
		if got, ok := correctingSwitch(log, c.order); got != c.want || ok {
			t.Errorf("towards %d: got %+v, %v, want %+v", c.order, got, ok, c.want)
		}
	}
}

func TestDelayBecomesAPreemptionAtTheSameOperation(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	for name, operation := range map[string]uint32{"send": fakebin.AtSend, "plain access": fakebin.AtPlain} {
		f.Set(fakebin.Racing(operation))
		failure := failureOf(f.Test, fakebin.DelayAt(operation, time.Second))
		check.Equal(t, name+": out of time", shrinker{f.Worker, already}.replaceDelays(failure), false)
		check.Equal(t, name+": replaced", shrinker{f.Worker, never}.replaceDelays(failure), true)
		check.Equal(t, name, failure.Switches, fakebin.Switches{fakebin.SwitchAt(1, operation, 2)})
		check.Equal(t, name+": plain accesses are logged", f.Asked()[0].PointLog == overlay.LogAllPoints, operation == fakebin.AtPlain)
	}
}

func TestDelayStaysIfPreemptionsHaveNoEffect(t *testing.T) {
	f := fakerun.New(t, func(r fakebin.Run) fakebin.Result {
		r.Switches = slices.DeleteFunc(r.Switches, func(s overlay.Switch) bool { return !s.IsDelay() })
		return fakebin.Racing(fakebin.AtSend)(r)
	})
	check.Equal(t, "replaced", shrinker{f.Worker, never}.replaceDelays(
		failureOf(f.Test, fakebin.DelayAt(fakebin.AtSend, time.Second))), false)
	check.Equal(t, "the runs with the delay, without it, and with one correction", len(f.Asked()), 3)
}

func TestOneLongDelayReplacesSeveral(t *testing.T) {
	preemption := fakebin.SwitchAt(1, 2, 2)
	first, last := fakebin.DelayAt(1, 6*time.Second), fakebin.DelayAt(3, 6*time.Second)
	original := fakebin.Switches{fakebin.DelayAt(1, time.Second), preemption, fakebin.DelayAt(3, 2*time.Second)}
	f := fakerun.New(t, fakebin.Passes)
	for name, c := range map[string]struct {
		behavior       fakebin.Behavior
		outOfTime      func() bool
		original, want fakebin.Switches
	}{
		"the last is preferred": {fakebin.Needs(), never, original, fakebin.Switches{preemption, last}},
		"only the first fails":  {fakebin.Needs(first), never, original, fakebin.Switches{first, preemption}},
		"none fails":            {fakebin.Passes, never, original, original},
		"out of time":           {fakebin.Needs(), already, original, original},
		"there is only one":     {fakebin.Needs(), never, original[:2], original[:2]},
	} {
		f.Set(c.behavior)
		failure := failureOf(f.Test, c.original...)
		check.Equal(t, name+": merged", shrinker{f.Worker, c.outOfTime}.mergeDelays(failure), len(c.want) < len(c.original))
		check.Equal(t, name, failure.Switches, c.want)
	}
}

func TestUpToThreeDelaysAreShortenedOneByOne(t *testing.T) {
	const long, short = 8 * time.Microsecond, time.Microsecond
	f := fakerun.New(t, fakebin.Needs(fakebin.DelayAt(1, long)))
	all := fakebin.Switches{fakebin.DelayAt(1, long), fakebin.DelayAt(2, long), fakebin.DelayAt(3, long), fakebin.DelayAt(4, long)}
	for n, want := range map[int]fakebin.Switches{
		2: {all[0], fakebin.DelayAt(2, short)}, 3: {all[0], fakebin.DelayAt(2, short), fakebin.DelayAt(3, short)}, 4: all,
	} {
		failure := failureOf(f.Test, all[:n]...)
		shrinker{f.Worker, already}.shortenDelays(failure)
		check.Equal(t, "out of time", failure.Switches, all[:n])
		shrinker{f.Worker, never}.shortenDelays(failure)
		check.Equal(t, "shortened", failure.Switches, want)
	}
}

func TestSavedDelaysAreTwiceAsLongIfTheTestStillFails(t *testing.T) {
	short, long := fakebin.DelayAt(1, time.Second), fakebin.DelayAt(1, 2*time.Second)
	f := fakerun.New(t, fakebin.Needs())
	WithMargin(f.Worker, f.Test, failureOf(f.Test, fakebin.SwitchAt(1, 1, 2)))
	check.Equal(t, "processes without a delay", f.History(), "")
	failure := failureOf(f.Test, short)
	check.Equal(t, "saved", WithMargin(f.Worker, f.Test, failure).Switches, fakebin.Switches{long})
	check.Equal(t, "reported", failure.Switches, fakebin.Switches{short})
	f.Set(fakebin.Needs(short))
	check.Equal(t, "saved if the longer one passes", WithMargin(f.Worker, f.Test, failure).Switches, fakebin.Switches{short})
}

// relayTests fails only if its goroutine waits while a message passes through a chain of others. One delay does that,
// but a single preemption does not, and random seeds rarely make all that it takes.
const relayTests = `package relay

import (
	"sync/atomic"
	"testing"
	"time"
)

func TestRelay(t *testing.T) {
	var arrived atomic.Bool
	first := make(chan int)
	in := first
	for range 12 {
		from, to := in, make(chan int, 1)
		go func() { to <- <-from }()
		in = to
	}
	done := make(chan bool)
	go func() { <-in; arrived.Store(true); close(done) }()
	time.Sleep(time.Second)
	first <- 1
	if arrived.Load() {
		t.Error("too early")
	}
	<-done
}
`

func TestDelayIsReplacedByPreemptions(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a module of its own")
	endtoend.Test(t)
	fakebin.EnterModule(t, "relay", map[string]string{"relay_test.go": relayTests})
	tests, w := endtoend.Build(t, build.Config{})
	test := tests[0]
	// Delay the test's goroutine at each of its operations in turn.
	for operation := range uint32(50) {
		f := &Failure{Test: test, Schedule: schedule.Schedule{Modes: test.DefaultSchedule().Modes}}
		f.Switches = []overlay.Switch{
			{Goroutine: 2, Operation: operation, Next: overlay.EncodeDelay(time.Millisecond, false)},
		}
		if f.Outcome = w.Run(test, f.RunConfig()); !f.Failed {
			continue
		}
		if f.Rank() != finding.Timing || !(shrinker{w, never}).replaceDelays(f) {
			t.Fatalf("the delay stays: %+v", f.Triggers())
		}
		if f.Rank() != finding.Violation || !f.Failed {
			t.Errorf("rank %s with %+v", f.Rank(), f.Triggers())
		}
		return
	}
	t.Fatal("no delay makes the test fail")
}

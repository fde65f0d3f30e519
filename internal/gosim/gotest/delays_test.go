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

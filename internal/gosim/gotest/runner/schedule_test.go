package runner

import (
	"errors"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
)

func TestReplayHasDelaysOnlyIfItsSwitchesDo(t *testing.T) {
	for _, c := range []struct {
		config overlay.RunConfig
		want   bool
	}{
		{overlay.RunConfig{}, false},
		{overlay.RunConfig{Modes: overlay.DelayGoroutines}, true},
		{overlay.RunConfig{Modes: overlay.PauseProcess}, true},
		{overlay.RunConfig{Replay: true, Modes: DelayModes, Switches: []overlay.Switch{{Next: 2}}}, false},
		{overlay.RunConfig{Replay: true, Switches: []overlay.Switch{fakebin.DelayOf(1, false)}}, true},
	} {
		if got := InjectsDelays(c.config); got != c.want {
			t.Errorf("%+v: got %v", c.config, got)
		}
	}
}

// A test that prints one of Gyre's own messages is not treated as if Gyre had stopped it for that reason.
func TestStopReasonIgnoresOutput(t *testing.T) {
	test := Test{Name: "TestA", Package: &build.Package{}}
	if o := test.Target().Outcome(ErrSlow.Error(), ErrIdle); StoppedAsSlow(&o) || !errors.Is(o.StopReason, ErrIdle) {
		t.Errorf("%+v", o)
	}
	if o := test.Target().Outcome("--- FAIL: TestA (0.00s)\n", ErrSlow); !StoppedAsSlow(&o) {
		t.Errorf("%+v", o)
	}
}

// Whether a leak waits for a lock depends on the goroutine's state, not on the words in its position.
func TestLeakOnLockTurnsLeakCheckOfSessionsOff(t *testing.T) {
	for state, want := range map[string]overlay.Modes{
		"sync.Mutex.Lock (leaked)": 0,
		"chan receive (leaked)":    overlay.CheckLeaks | overlay.LockLeaksOnly,
	} {
		p := &build.Package{}
		leaks := diagnose.ParseLeaks(&p.Tree, "goroutine 7 ["+state+"]:\nm.work()\n\t/m/the lock/a.go:3 +0x1\n")
		test := Test{Package: p, Options: Options{WholeProcess: true, AlwaysLeaks: true, Leaked: leaks}}
		if got := test.withoutUsualLeaks(test.leakModes()); got != want {
			t.Errorf("%s: modes %b, want %b", state, got, want)
		}
	}
}

func TestSeedSelectsAStrategy(t *testing.T) {
	const sync, leaks = overlay.PreemptAllSync, overlay.CheckLeaks
	for _, c := range []struct {
		seed          uint64
		bubble, whole overlay.Modes
	}{
		{1, 0, 0},
		{3, overlay.PreemptMemory | sync, overlay.PreemptMemory | overlay.DelayGoroutines},
		{4, overlay.PoolsDrop | sync, overlay.PoolsDrop | overlay.DelayGoroutines},
		{9, sync, overlay.PauseProcess},
		{12, 0, DelayModes},
	} {
		common := (overlay.AllPoints | overlay.FixedMachine).WithDay(Today())
		check.Equal(t, "in a bubble", Test{}.SeededSchedule(c.seed).Modes, common|c.bubble)
		check.Equal(t, "without", Test{
			Options: Options{WholeProcess: true},
		}.SeededSchedule(c.seed).Modes, common|sync|leaks|c.whole)
	}
}

func TestLeakCheckIsAsStrictAsTheTestAllows(t *testing.T) {
	for want, test := range map[overlay.Modes]Test{
		0: {Together: []string{"TestA", "TestB"}},
		overlay.CheckLeaks: {
			Options: Options{AlwaysLeaks: true, Leaked: []diagnose.Leak{{Reason: diagnose.WaitSend}}},
		},
		overlay.CheckLeaks | overlay.ActiveLeaks: {Options: Options{FailOnLeak: true}},
	} {
		test.WholeProcess = true
		check.Equal(t, "modes", test.leakModes(), want)
	}
}

func TestProcessStartsOnTheNextDayOrAtTheEndOfTheMonth(t *testing.T) {
	day, monthEnd := time.Date(2026, 3, 10, 0, 0, 0, 0, time.UTC), time.Date(2026, 4, 1, 0, 0, 0, 0, time.UTC)
	atMonthEnd := 0
	for seed := range uint64(3200) {
		start := StartTime(overlay.RunConfig{Seed: seed, Modes: overlay.Modes(0).WithDay(day)})
		if left := monthEnd.Sub(start); left >= 0 && left < 5*time.Second {
			atMonthEnd++
		} else if start.Month() != 3 || start.Day() != 11 || start.Hour() < 1 || start.Hour() > 22 {
			t.Fatalf("seed %d starts at %v", seed, start)
		}
		if legacy := StartTime(overlay.RunConfig{Seed: seed}); legacy.Year() != 2026 {
			t.Fatalf("seed %d of an earlier release starts at %v", seed, legacy)
		}
	}
	if atMonthEnd < 60 || atMonthEnd > 140 {
		t.Errorf("%d seeds start at the end of the month, want about 100", atMonthEnd)
	}
	check.Equal(t, "a saved start", StartTime(overlay.RunConfig{StandaloneStart: day}), day)
}

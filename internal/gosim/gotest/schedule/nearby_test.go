package schedule

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestNearbyDelaysGrowToTwiceTheirLengthAtMost(t *testing.T) {
	const ms = time.Millisecond
	steps := []step{{delay: 8 * ms}, {delay: 15 * ms}, {delay: time.Second}, {}}
	for round, want := range map[int]time.Duration{1: 9 * ms, 2: 10 * ms, 3: 12 * ms, 4: 16 * ms, 9: 16 * ms} {
		got := lengthenDelays(steps, round)
		check.Equal(t, fmt.Sprint("round ", round), got, []step{{delay: want}, {delay: 16 * ms}, {delay: time.Second}, {}})
	}
}

func TestShiftMovesOnlyTheNumbersOfGoroutinesAndOperations(t *testing.T) {
	delay, secondCase := fakebin.DelayAt(1, time.Second).Next, overlay.EncodeCase(2)
	s := Schedule{Switches: fakebin.Switches{
		fakebin.SwitchAt(2, 3, 1), fakebin.SwitchAt(0, 2, 3), fakebin.SwitchAt(3, 5, delay), fakebin.SwitchAt(3, 5, secondCase),
	}}
	check.Equal(t, "down", shifted(s, -1, -2).Switches,
		fakebin.Switches{fakebin.SwitchAt(1, 1, 1), fakebin.SwitchAt(0, 2, 2), fakebin.SwitchAt(2, 3, delay),
			fakebin.SwitchAt(2, 3, secondCase)})
	check.Equal(t, "up", shifted(s, 1, 0).Switches[:2], fakebin.Switches{fakebin.SwitchAt(3, 3, 2), fakebin.SwitchAt(0, 2, 4)})
}

func TestAddedSwitchIsAtAFreePointWithARunnableGoroutine(t *testing.T) {
	const choice, other = overlay.PointChoice, "m.TestB@m/a_test.go:10"
	f := fakerun.New(t, fakebin.Logging(fakebin.LogStart(2), fakebin.LogCall(1, 1, "chansend", 4), logDraw(2, 1<<2, 4),
		fakebin.LogPoint(choice, 1, 3, 0, other), fakebin.LogCall(1, 4, "chansend", 5), fakebin.LogPoint(choice, 1, 5, 1<<2, other)))
	run := RunAnchored(f.Worker, f.Test, Schedule{Switches: fakebin.Switches{fakebin.SwitchAt(1, 1, 2)}}, overlay.LogSyncPoints)
	added := [2]map[overlay.Switch]bool{{}, {}}
	for round := range 40 {
		added[round%2][withOneMoreSwitch(run, []step{{at: anchorAt("send", 4, 1)}}, round).Switches[1]] = true
	}
	check.Equal(t, "in even rounds", added[0], map[overlay.Switch]bool{fakebin.SwitchAt(1, 4, 2): true})
	check.Equal(t, "in odd rounds", added[1],
		map[overlay.Switch]bool{fakebin.SwitchAt(1, 4, 2): true, fakebin.SwitchAt(1, 5, 2): true})
}

func TestNumberedScheduleIsVariedByGrowingDistances(t *testing.T) {
	f := fakerun.New(t, func(r fakebin.Run) fakebin.Result {
		if r.Switches[0].Goroutine == 6 {
			return fakebin.FailsAt(4)
		}
		return fakebin.FailsAt(5)
	})
	s := mustParseSchedule(t, "gyre.schedule/3\nseed 1\nswitch 5 10 7\n")
	newFollower(f.Worker, f.Test, s).searchNear(s, nil, func(o *diagnose.Outcome) bool { return o.Symptom == fakebin.InFirst })
	var got []string
	for _, r := range f.Asked() {
		got = append(got, fmt.Sprint(r.Seed, r.Switches[0].Goroutine, r.Switches[0].Operation))
	}
	if len(got) != 20 {
		t.Fatalf("the runs are %q", got)
	}
	check.Equal(t, "distance 1", got[:3], []string{"4 5 10", "1 5 11", "1 5 9"})
	check.Equal(t, "distance 6, up to the failure", got[15:], []string{"19 5 10", "1 4 10", "1 5 16", "1 5 4", "1 6 10"})
}

func TestEveryOtherNearbySeedIsTriedWithoutTheSavedRandomNumbers(t *testing.T) {
	f := fakerun.New(t, func(r fakebin.Run) fakebin.Result {
		return fakebin.Result{Log: logDraw(1, 7, 4), Failed: r.Seed > 0 && len(r.Reseeds) > 0}
	})
	s := mustParseSchedule(t, fakebin.EmptySchedule+fakebin.RacingGoroutines+"random A from 8 at rand.Int[1] in m.TestA \"first()\"\n")
	r := ReplaySaved(f.Worker, f.Test, s, fakerun.AnyFailure)
	if !r.Searched || r.Failure.Schedule.Seed != 2 {
		t.Errorf("got %+v", r)
	}
}

func TestFixedFileOfACostlyTestTakesTenRunsAndBoundedMemory(t *testing.T) {
	log := slices.Repeat([]string{fakebin.LogCall(1, 1, "chansend", 4)}, maxKnownPoints/6)
	f := fakerun.New(t, fakebin.Logging(log...))
	s := mustParseSchedule(t, fakebin.EmptySchedule)
	follower := newFollower(f.Worker, f.Test, s)
	check.Equal(t, "verdict", follower.replay(s, fakerun.AnyFailure).Verdict, Passes)
	check.Equal(t, "runs", len(f.Asked()), 10)
	check.Equal(t, "runs that are kept", len(follower.known), 6)
}

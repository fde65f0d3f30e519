package gotest

import (
	"fmt"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
)

func TestNearbyDelaysGrowToTwiceTheirLengthAtMost(t *testing.T) {
	const ms = time.Millisecond
	steps := []step{{delay: 8 * ms}, {delay: 15 * ms}, {delay: time.Second}, {}}
	for round, want := range map[int]time.Duration{1: 9 * ms, 2: 10 * ms, 3: 12 * ms, 4: 16 * ms, 9: 16 * ms} {
		got := lengthenDelays(steps, round)
		expect(t, fmt.Sprint("round ", round), got, []step{{delay: want}, {delay: 16 * ms}, {delay: time.Second}, {}})
	}
}

func TestShiftMovesOnlyTheNumbersOfGoroutinesAndOperations(t *testing.T) {
	delay, secondCase := delayAt(1, time.Second).Next, overlay.EncodeCase(2)
	s := Schedule{Switches: switches{
		switchAt(2, 3, 1), switchAt(0, 2, 3), switchAt(3, 5, delay), switchAt(3, 5, secondCase),
	}}
	expect(t, "down", shifted(s, -1, -2).Switches,
		switches{switchAt(1, 1, 1), switchAt(0, 2, 2), switchAt(2, 3, delay), switchAt(2, 3, secondCase)})
	expect(t, "up", shifted(s, 1, 0).Switches[:2], switches{switchAt(3, 3, 2), switchAt(0, 2, 4)})
}

func TestAddedSwitchIsAtAFreePointWithARunnableGoroutine(t *testing.T) {
	const choice, other = overlay.PointChoice, "m.TestB@m/a_test.go:10"
	f := newFake(t, logging(logStart(2), logCall(1, 1, "chansend", 4), logDraw(2, 1<<2, 4),
		logPoint(choice, 1, 3, 0, other), logCall(1, 4, "chansend", 5), logPoint(choice, 1, 5, 1<<2, other)))
	run := f.runAnchored(f.test, Schedule{Switches: switches{switchAt(1, 1, 2)}}, overlay.LogSyncPoints)
	added := [2]map[overlay.Switch]bool{{}, {}}
	for round := range 40 {
		added[round%2][withOneMoreSwitch(run, []step{{at: anchorAt("send", 4, 1)}}, round).Switches[1]] = true
	}
	expect(t, "in even rounds", added[0], map[overlay.Switch]bool{switchAt(1, 4, 2): true})
	expect(t, "in odd rounds", added[1], map[overlay.Switch]bool{switchAt(1, 4, 2): true, switchAt(1, 5, 2): true})
}

func TestNumberedScheduleIsVariedByGrowingDistances(t *testing.T) {
	f := newFake(t, func(r fakeRun) fakeResult {
		if r.Switches[0].Goroutine == 6 {
			return failsAt(4)
		}
		return failsAt(5)
	})
	s := mustParseSchedule(t, "gyre.schedule/3\nseed 1\nswitch 5 10 7\n")
	f.newFollower(f.test, s).searchNear(s, nil, func(o *Outcome) bool { return o.symptom == inFirst })
	var got []string
	for _, r := range f.asked() {
		got = append(got, fmt.Sprint(r.Seed, r.Switches[0].Goroutine, r.Switches[0].Operation))
	}
	if len(got) != 20 {
		t.Fatalf("the runs are %q", got)
	}
	expect(t, "distance 1", got[:3], []string{"4 5 10", "1 5 11", "1 5 9"})
	expect(t, "distance 6, up to the failure", got[15:], []string{"19 5 10", "1 4 10", "1 5 16", "1 5 4", "1 6 10"})
}

func TestEveryOtherNearbySeedIsTriedWithoutTheSavedRandomNumbers(t *testing.T) {
	f := newFake(t, func(r fakeRun) fakeResult {
		return fakeResult{log: logDraw(1, 7, 4), failed: r.Seed > 0 && len(r.Reseeds) > 0}
	})
	s := mustParseSchedule(t, emptySchedule+racingGoroutines+"random A from 8 at rand.Int[1] in m.TestA \"first()\"\n")
	r := f.replaySaved(f.test, s, anyFailure)
	if !r.searched || r.failure.schedule.Seed != 2 {
		t.Errorf("got %+v", r)
	}
}

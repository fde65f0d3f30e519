package search

import (
	"fmt"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/exhaustive"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestOnlyRepeatableSimulatedTestsAreSearchedExhaustively(t *testing.T) {
	s := readyTests(Config{}, 4)
	s.tests[0].closed.Store(true)
	s.tests[1].Name, s.tests[2].Package, s.tests[3].RealTime = "Example", &build.Package{Ginkgo: true}, true
	runRound(s.exhaustiveRuns(t.Context()))
	for i, want := range []error{errSeedsOnly, errSeedsOnly, errSeedsOnly, errRealTime} {
		check.Equal(t, fmt.Sprint("test ", i), s.tests[i].Exhaustive.(*exhaustive.Result), &exhaustive.Result{Obstacle: want})
	}
}

func TestRacesAreReversedOnlyInQuickIndependentTests(t *testing.T) {
	s := readyTests(Config{}, 7)
	s.tests[1].ready, s.tests[2].quick, s.tests[3].Name = false, false, "FuzzX"
	s.tests[4].RealTime, s.tests[5].After = true, "TestA"
	s.tests[6].closed.Store(true)
	for i, test := range s.tests {
		check.Equal(t, fmt.Sprint("test ", i), test.suitsRaceReversal(), i == 0)
	}
}

func TestReversedRaceCountsIfItFailsAgainByItself(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	for name, result := range map[string]fakebin.Result{
		"fails":       fakebin.FailsAt(4),
		"passes":      {},
		"an artifact": fakebin.RefusedSocket,
		"late use":    fakebin.UsesTLate,
	} {
		f.Set(fakebin.Always(result))
		failure := confirmedRaceFailure(f.Worker, f.Test, f.NewSession(f.Test, overlay.LogLibraries))
		check.Equal(t, name, failure != nil, name == "fails")
		check.Equal(t, name+": modes", f.Asked()[0].Modes&(overlay.LogLibraries|overlay.Exhaustive), overlay.Exhaustive)
	}
}

func TestReversedRaceIsDroppedAfterAMoveToRealTime(t *testing.T) {
	s := readyTests(Config{Workers: 1}, 2)
	s.moveToRealTime(s.tests[0], runner.Test{Options: runner.Options{RealTime: true}})
	failed := []*jobResult{{state: s.tests[0], failure: &runner.FailedRun{}}, {state: s.tests[1], failure: &runner.FailedRun{}}}
	recorded := runRound(Round{Count: 2, Run: func(n uint64) Step { return s.resultOfReversal(failed[n]) }})
	check.Equal(t, "recorded", len(recorded), 1)
}

func TestStarvingFailureIsRecordedLateUnlessTheSearchMayEndBefore(t *testing.T) {
	delay := fakebin.DelayAt(1, time.Second)
	f := fakerun.New(t, fakebin.Needs(delay))
	for name, c := range map[string]struct {
		config        Config
		before, after int
	}{
		"budget":     {Config{Budget: time.Hour}, 0, 1},
		"time limit": {Config{For: time.Hour}, 1, 1},
		"fail fast":  {Config{Budget: time.Hour, FailFast: true}, 1, 1},
		"no limit":   {Config{}, 0, 0},
		"exhaustive": {Config{Budget: time.Hour, All: true}, 0, 0},
	} {
		s := searchOn(f, c.config, "TestA")
		recorded := 0
		s.propose = func(r Round) { recorded += len(runRound(r)) }
		s.tests[0].ready, s.tests[0].starvation = true, fakebin.Switches{delay}
		record := s.reverseRaces(t.Context())
		check.Equal(t, name+": before", recorded, c.before)
		record()
		check.Equal(t, name+": after", recorded, c.after)
	}
}

func TestGoroutinesAreStarvedAsFarAsTheAllowanceGoes(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	for name, c := range map[string]struct {
		change    func(*State)
		allowance uint64
		runs      int
	}{
		"affordable":    {func(*State) {}, 9 * runner.StepsPerProcess, 3},
		"too expensive": {func(t *State) { t.firstSteps = 1 }, 3 * runner.StepsPerProcess, 2},
		"not ready":     {func(t *State) { t.ready = false }, 9 * runner.StepsPerProcess, 0},
		"closed":        {func(t *State) { t.closed.Store(true) }, 9 * runner.StepsPerProcess, 0},
		"real time":     {func(t *State) { t.RealTime = true }, 9 * runner.StepsPerProcess, 0},
	} {
		f.Set(fakebin.InTurn(fakebin.Result{}, fakebin.RefusedSocket, fakebin.FailsAt(4)))
		s := searchOn(f, Config{}, "TestA")
		test := s.tests[0]
		test.ready, test.starvation = true, make(fakebin.Switches, 4)
		c.change(test)
		failure := s.starveGoroutines(test, c.allowance)
		check.Equal(t, name, []any{len(f.Asked()), failure != nil && failure.Starved}, []any{c.runs, c.runs == 3})
	}
}

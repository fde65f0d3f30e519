package investigate

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestGroupIsShrunkToTheMembersThatTheFailureNeeds(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	group := fakerun.GroupOf(f.Test.Package, "TestB", "TestA", "TestC")
	for _, companions := range [][]string{nil, {"TestC"}} {
		f.Set(fakebin.FailsIf(func(r fakebin.Run) bool {
			lacks := func(name string) bool { return !strings.Contains(r.Args, name) }
			if !r.Replay { // A failing batch ends at once, and no other seed shows the symptom by itself.
				return strings.Contains(r.Args, "-test.count")
			}
			return !lacks("TestA") && !slices.ContainsFunc(companions, lacks)
		}))
		first := &runner.FailedRun{Schedule: overlay.RunConfig{Replay: true}, Outcome: fakerun.OutcomeFor(fakebin.FailsAt(4), group)}
		victim, run := ShrinkGroup(f.Worker, group, first, never)
		check.Equal(t, "victim", victim.Name, "TestA")
		check.Equal(t, "companions", victim.Companions(), companions)
		check.Equal(t, "is a group", victim.IsGroup(), companions != nil)
		check.Equal(t, "the run is that of the smaller group", run != first, true)
	}
}

func TestSmallerGroupIsTriedWithTheFollowingSeeds(t *testing.T) {
	f := fakerun.New(t, func(r fakebin.Run) fakebin.Result {
		return map[uint64]fakebin.Result{2: fakebin.FailsAt(5), 4: fakebin.FailsAt(4)}[r.Seed]
	})
	group := fakerun.GroupOf(f.Test.Package, "TestA", "TestB")
	first := &runner.FailedRun{Schedule: overlay.Seeded(0), Outcome: fakerun.OutcomeFor(fakebin.FailsAt(4), group)}
	check.Equal(t, "delays", shrinker{f.Worker, never}.findSameFailure(group, first).Schedule.Modes&runner.DelayModes, 0)
	check.Equal(t, "processes", f.History(), "0 1-2 2 3-4 4")
	first.Schedule.Modes = runner.DelayModes
	check.Equal(t, "delays if it had some", shrinker{f.Worker, never}.findSameFailure(group, first).Schedule, group.SeededSchedule(4))
	f.Set(fakebin.Passes)
	shrinker{f.Worker, already}.findSameFailure(group, first)
	shrinker{f.Worker, never}.findSameFailure(fakerun.GroupOf(group.Package), first)
	shrinker{f.Worker, never}.findSameFailure(group, first)
	check.Equal(t, "processes", f.History(), "0 0 1-50 51-100 101-150 151-200 201-250 251-300 301-350 351-400")
}

func TestSingleMemberGetsMoreSeedsThanAGroup(t *testing.T) {
	f := fakerun.New(t, func(r fakebin.Run) fakebin.Result {
		return map[uint64]fakebin.Result{850: fakebin.FailsAt(4)}[r.Seed]
	})
	alone := fakerun.GroupOf(f.Test.Package, "TestA")
	first := &runner.FailedRun{Schedule: overlay.Seeded(0), Outcome: fakerun.OutcomeFor(fakebin.FailsAt(4), alone)}
	if found := (shrinker{f.Worker, never}).findSameFailure(alone, first); found == nil || found.Schedule.Seed != 850 {
		t.Errorf("got %+v after the processes %s", found, f.History())
	}
}

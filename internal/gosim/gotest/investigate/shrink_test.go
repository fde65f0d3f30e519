package investigate

import (
	"context"
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestShrinkingKeepsWhatTheFailureNeeds(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	a, b, c := fakebin.SwitchAt(1, 1, 2), fakebin.SwitchAt(1, 2, 2), fakebin.SwitchAt(1, 3, 2)
	const us = time.Microsecond
	needsDelay := fakebin.FailsIf(func(r fakebin.Run) bool { return runner.TotalDelay(r.Switches) >= 30*us })
	for name, c := range map[string]struct {
		behavior       fakebin.Behavior
		original, want fakebin.Switches
	}{
		"one of three": {fakebin.Needs(b), fakebin.Switches{a, b, c}, fakebin.Switches{b}},
		"none":         {fakebin.Needs(), fakebin.Switches{a, b}, nil},
		"a preemption will do": {fakebin.Racing(fakebin.AtSend),
			fakebin.Switches{fakebin.DelayAt(fakebin.AtSend, time.Second)}, fakebin.Switches{b}},
		"one delay for two": {needsDelay, fakebin.Switches{fakebin.DelayAt(1, 20*us), fakebin.DelayAt(2, 20*us)},
			fakebin.Switches{fakebin.DelayAt(2, 30*us)}},
	} {
		f.Set(c.behavior)
		got := Shrink(f.Worker, f.Test, &runner.FailedRun{Outcome: fakerun.OutcomeFor(fakebin.FailsAt(4).After(c.original...), f.Test)}, never)
		check.Equal(t, name, got.Switches, c.want)
		check.Equal(t, name+": the switches of the outcome", got.Outcome.Switches, c.want)
		check.Equal(t, name+": reproducible", got.Reproducible, true)
	}
}

func TestFailureThatItsSwitchesDoNotReproduceKeepsItsSeed(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	start, reseeds := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC), []overlay.Reseed{{Goroutine: 1, Draw: 1, State: 9}}
	config := overlay.RunConfig{Seed: 7, Modes: overlay.PoolsDrop, StandaloneStart: start, Reseeds: reseeds}
	seed := schedule.Schedule{Seed: 7, Modes: overlay.PoolsDrop, FromSeed: true, Start: start}
	r := &runner.FailedRun{Schedule: config, Outcome: fakerun.OutcomeFor(fakebin.FailsAt(4).After(fakebin.SwitchAt(1, 1,
		2)), f.Test)}
	check.Equal(t, "with switches", Shrink(f.Worker, f.Test, r, never).Schedule, seed)
	check.Equal(t, "processes", f.History(), "replay")

	f.Set(fakebin.Passes)
	realTime := f.Test
	realTime.RealTime = true
	check.Equal(t, "in real time", Shrink(f.Worker, realTime, r, never).Schedule, seed)
	check.Equal(t, "processes in real time", f.History(), "")

	r.Outcome.Switches = nil
	got := Shrink(f.Worker, f.Test, r, never)
	check.Equal(t, "without switches", got.Schedule, schedule.Schedule{Seed: 7, Modes: config.Modes, Start: start, Reseeds: reseeds})
	check.Equal(t, "reproducible", got.Reproducible, false)

	want := overlay.Seeded(7)
	want.Modes, want.StandaloneStart = overlay.PoolsDrop, start
	check.Equal(t, "the configuration of a seed", seed.RunConfig(), want)
}

func TestOtherSeedReplacesALongerScheduleOrOneWithADelay(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	one, two := fakebin.Switches{fakebin.SwitchAt(3, 1, 1)}, fakebin.Switches{fakebin.SwitchAt(3, 1, 1), fakebin.SwitchAt(3, 2, 1)}
	pair, delay := fakebin.Switches{fakebin.SwitchAt(1, 1, 2), fakebin.SwitchAt(1, 2, 2)},
		fakebin.Switches{fakebin.DelayAt(1, time.Second)}
	for name, c := range map[string]struct {
		modes                 overlay.Modes
		original, other, want fakebin.Switches
	}{
		"shorter":           {0, pair, one, one},
		"as long":           {0, pair, two, pair},
		"without the delay": {0, delay, two, two},
		"simple already":    {0, pair[:1], nil, pair[:1]},
		"exhaustive":        {overlay.Exhaustive, pair, one, pair},
	} {
		f.Set(func(r fakebin.Run) fakebin.Result {
			if !r.Replay && r.PreemptProb > 0.05 { // It also makes a switch that the failure does not need.
				return fakebin.FailsAt(4).After(append(slices.Clip(c.other), fakebin.SwitchAt(4, 1, 1))...)
			}
			if !r.Replay {
				return fakebin.Result{}
			}
			return fakebin.Needs(c.other...)(r)
		})
		failure := failureOf(f.Test, c.original...)
		failure.Modes = c.modes
		afterOneAttempt := func() bool { return len(f.Asked()) > 12 }
		shrinker{f.Worker, afterOneAttempt}.shrinkFromOtherSeeds(failure)
		check.Equal(t, name, failure.Switches, c.want)
		check.Equal(t, name+": the switches of the outcome", failure.Outcome.Switches, c.want)
	}
}

func TestSparserFailureIsSoughtAtEverLowerChances(t *testing.T) {
	f := fakerun.New(t, fakebin.Always(fakebin.FailsAt(4)))
	failure := failureOf(f.Test)
	failure.Seed, failure.Modes = 100, runner.DelayModes|overlay.PoolsDrop
	found := shrinker{f.Worker, never}.findSparserFailure(failure, 1)
	check.Equal(t, "processes", f.History(), "106 replay 112 replay 118 replay 124 replay")
	check.Equal(t, "schedule", found.Schedule, schedule.Schedule{Seed: 124, Modes: overlay.PoolsDrop})
	for i, want := range []float64{0.1, 0.025, 0.00625, 0.0015625} {
		if r := f.Asked()[2*i]; math.Abs(r.PreemptProb-want) > 1e-6 || r.Modes != overlay.PoolsDrop|overlay.MostlyFIFO {
			t.Errorf("seed %d has the chance %v and the modes %b", r.Seed, r.PreemptProb, r.Modes)
		}
	}

	f.Set(fakebin.FailsIf(func(r fakebin.Run) bool { return r.Seed == 101 && !r.Replay }))
	check.Equal(t, "a failure that does not replay", shrinker{f.Worker, never}.findSparserFailure(failure, 0), nil)
	check.Equal(t, "out of time", shrinker{f.Worker, already}.findSparserFailure(failure, 0), nil)
	check.Equal(t, "processes", f.History(), "100 101 replay 102 103 104 105")
}

func TestReproducibleMeansTheSameInterleavingAndSymptomTwice(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	same, otherSymptom, otherHash := fakebin.FailsAt(4), fakebin.FailsAt(5), fakebin.FailsAt(4)
	otherHash.Hash = 1
	for i, c := range []struct {
		first, second fakebin.Result
		outOfTime     func() bool
		want          bool
	}{
		{same, same, never, true},
		{otherHash, same, never, false},
		{same, otherSymptom, never, false},
		{same, otherSymptom, already, true},
		{otherSymptom, same, already, false},
	} {
		f.Set(fakebin.InTurn(c.first, c.second))
		failure := failureOf(f.Test)
		shrinker{f.Worker, c.outOfTime}.checkReplays(failure)
		check.Equal(t, fmt.Sprint("case ", i), []bool{failure.Reproducible, failure.Diverged}, []bool{c.want, !c.want})
	}
}

func TestGoroutinesTradePlacesAfterADroppedSwitch(t *testing.T) {
	before, dropped := fakebin.SwitchAt(1, 1, 2), overlay.Switch{Goroutine: 1, Operation: 2, Next: 2, Instead: 3}
	later, swapped := fakebin.Switches{fakebin.SwitchAt(2, 1, 3), fakebin.SwitchAt(4, 1, 2)},
		fakebin.Switches{fakebin.SwitchAt(3, 1, 2), fakebin.SwitchAt(4, 1, 3)}
	all := append(fakebin.Switches{before, dropped}, later...)
	check.Equal(t, "a switch", dropAndSwap(all, 1), append(fakebin.Switches{before}, swapped...))
	delay := fakebin.DelayAt(1, time.Microsecond)
	delay.Instead = 2
	check.Equal(t, "a delay", dropAndSwap(append(fakebin.Switches{delay}, later...), 0), later)

	f := fakerun.New(t, fakebin.Needs(swapped[0]))
	failure := failureOf(f.Test, dropped, later[0])
	shrinker{f.Worker, never}.removeSwitches(failure)
	check.Equal(t, "the shrunk schedule", failure.Switches, swapped[:1])
}

func TestInterruptedReplayIsNoDivergence(t *testing.T) {
	f := fakerun.New(t, fakebin.Always(fakebin.FailsAt(4)))
	ctx, interrupt := context.WithCancel(t.Context())
	f.Interrupted = ctx
	interrupt()
	failure := failureOf(f.Test)
	shrinker{f.Worker, f.OutOfTime}.checkReplays(failure)
	check.Equal(t, "reproducible, diverged", []bool{failure.Reproducible, failure.Diverged}, []bool{false, false})
}

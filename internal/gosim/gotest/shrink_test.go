package gotest

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
)

func TestShrinkingKeepsWhatTheFailureNeeds(t *testing.T) {
	f := newFake(t, passes)
	a, b, c := switchAt(1, 1, 2), switchAt(1, 2, 2), switchAt(1, 3, 2)
	const us = time.Microsecond
	needsDelay := failsIf(func(r fakeRun) bool { return totalDelay(r.Switches) >= 30*us })
	for name, c := range map[string]struct {
		behavior       behavior
		original, want switches
	}{
		"one of three":         {needs(b), switches{a, b, c}, switches{b}},
		"none":                 {needs(), switches{a, b}, nil},
		"a preemption will do": {racing(atSend), switches{delayAt(atSend, time.Second)}, switches{b}},
		"one delay for two":    {needsDelay, switches{delayAt(1, 20*us), delayAt(2, 20*us)}, switches{delayAt(2, 30*us)}},
	} {
		f.set(c.behavior)
		got := f.shrink(f.test, &failedRun{outcome: failsAt(4).after(c.original...).outcomeOf(f.test)}, never)
		expect(t, name, got.Switches, c.want)
		expect(t, name+": the switches of the outcome", got.Outcome.Switches, c.want)
		expect(t, name+": reproducible", got.Reproducible, true)
	}
}

func TestFailureThatItsSwitchesDoNotReproduceKeepsItsSeed(t *testing.T) {
	f := newFake(t, passes)
	start, reseeds := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC), []overlay.Reseed{{Goroutine: 1, Draw: 1, State: 9}}
	config := overlay.RunConfig{Seed: 7, Modes: overlay.PoolsDrop, StandaloneStart: start, Reseeds: reseeds}
	seed := Schedule{Seed: 7, Modes: overlay.PoolsDrop, FromSeed: true, Start: start}
	r := &failedRun{schedule: config, outcome: failsAt(4).after(switchAt(1, 1, 2)).outcomeOf(f.test)}
	expect(t, "with switches", f.shrink(f.test, r, never).Schedule, seed)
	expect(t, "processes", f.history(), "replay")

	f.set(passes)
	realTime := f.test
	realTime.RealTime = true
	expect(t, "in real time", f.shrink(realTime, r, never).Schedule, seed)
	expect(t, "processes in real time", f.history(), "")

	r.outcome.Switches = nil
	got := f.shrink(f.test, r, never)
	expect(t, "without switches", got.Schedule, Schedule{Seed: 7, Modes: config.Modes, Start: start, Reseeds: reseeds})
	expect(t, "reproducible", got.Reproducible, false)

	want := overlay.Seeded(7)
	want.Modes, want.StandaloneStart = overlay.PoolsDrop, start
	expect(t, "the configuration of a seed", seed.runConfig(), want)
}

func TestOtherSeedReplacesALongerScheduleOrOneWithADelay(t *testing.T) {
	f := newFake(t, passes)
	one, two := switches{switchAt(3, 1, 1)}, switches{switchAt(3, 1, 1), switchAt(3, 2, 1)}
	pair, delay := switches{switchAt(1, 1, 2), switchAt(1, 2, 2)}, switches{delayAt(1, time.Second)}
	for name, c := range map[string]struct {
		modes                 overlay.Modes
		original, other, want switches
	}{
		"shorter":           {0, pair, one, one},
		"as long":           {0, pair, two, pair},
		"without the delay": {0, delay, two, two},
		"simple already":    {0, pair[:1], nil, pair[:1]},
		"exhaustive":        {overlay.Exhaustive, pair, one, pair},
	} {
		f.set(func(r fakeRun) fakeResult {
			if !r.Replay && r.PreemptProb > 0.05 { // It also makes a switch that the failure does not need.
				return failsAt(4).after(append(slices.Clip(c.other), switchAt(4, 1, 1))...)
			}
			if !r.Replay {
				return fakeResult{}
			}
			return needs(c.other...)(r)
		})
		failure := failureOf(f.test, c.original...)
		failure.Modes = c.modes
		afterOneAttempt := func() bool { return len(f.asked()) > 12 }
		f.shrinkFromOtherSeeds(f.test, failure, inFirst, afterOneAttempt)
		expect(t, name, failure.Switches, c.want)
		expect(t, name+": the switches of the outcome", failure.Outcome.Switches, c.want)
	}
}

func TestSparserFailureIsSoughtAtEverLowerChances(t *testing.T) {
	f := newFake(t, always(failsAt(4)))
	failure := failureOf(f.test)
	failure.Seed, failure.Modes = 100, delayModes|overlay.PoolsDrop
	found := f.findSparserFailure(f.test, *failure, 1, inFirst, never)
	expect(t, "processes", f.history(), "106 replay 112 replay 118 replay 124 replay")
	expect(t, "schedule", found.Schedule, Schedule{Seed: 124, Modes: overlay.PoolsDrop})
	for i, want := range []float64{0.1, 0.025, 0.00625, 0.0015625} {
		if r := f.asked()[2*i]; math.Abs(r.PreemptProb-want) > 1e-6 || r.Modes != overlay.PoolsDrop|overlay.MostlyFIFO {
			t.Errorf("seed %d has the chance %v and the modes %b", r.Seed, r.PreemptProb, r.Modes)
		}
	}

	f.set(failsIf(func(r fakeRun) bool { return r.Seed == 101 && !r.Replay }))
	expect(t, "a failure that does not replay", f.findSparserFailure(f.test, *failure, 0, inFirst, never), nil)
	expect(t, "out of time", f.findSparserFailure(f.test, *failure, 0, inFirst, already), nil)
	expect(t, "processes", f.history(), "100 101 replay 102 103 104 105")
}

func TestReproducibleMeansTheSameInterleavingAndSymptomTwice(t *testing.T) {
	f := newFake(t, passes)
	same, otherSymptom, otherHash := failsAt(4), failsAt(5), failsAt(4)
	otherHash.Hash = 1
	for i, c := range []struct {
		first, second fakeResult
		outOfTime     func() bool
		want          bool
	}{
		{same, same, never, true},
		{otherHash, same, never, false},
		{same, otherSymptom, never, false},
		{same, otherSymptom, already, true},
		{otherSymptom, same, already, false},
	} {
		f.set(inTurn(c.first, c.second))
		expect(t, fmt.Sprint("case ", i), f.replaysAlike(f.test, failureOf(f.test), inFirst, c.outOfTime), c.want)
	}
}

func TestGoroutinesTradePlacesAfterADroppedSwitch(t *testing.T) {
	before, dropped := switchAt(1, 1, 2), overlay.Switch{Goroutine: 1, Operation: 2, Next: 2, Instead: 3}
	later, swapped := switches{switchAt(2, 1, 3), switchAt(4, 1, 2)}, switches{switchAt(3, 1, 2), switchAt(4, 1, 3)}
	all := append(switches{before, dropped}, later...)
	expect(t, "a switch", dropAndSwap(all, 1), append(switches{before}, swapped...))
	delay := delayAt(1, time.Microsecond)
	delay.Instead = 2
	expect(t, "a delay", dropAndSwap(append(switches{delay}, later...), 0), later)

	f := newFake(t, needs(swapped[0]))
	failure := failureOf(f.test, dropped, later[0])
	f.removeSwitches(f.test, failure, inFirst, never)
	expect(t, "the shrunk schedule", failure.Switches, swapped[:1])
}

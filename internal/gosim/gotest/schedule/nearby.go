package schedule

import (
	"cmp"
	"iter"
	"math/rand/v2"
	"slices"
	"time"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/overlay"
)

// The limits of the search near one saved schedule. A file costs minNearbyRuns runs of its test, or more as long as
// they are as cheap as nearbyProcesses empty ones. That gives the same verdict on every machine. The time limit is for
// tests that compute much between few points.
const (
	minNearbyRuns   = 10
	maxNearbyRuns   = 120
	nearbyProcesses = 200
	maxNearbyTime   = 30 * time.Second
)

// searchNear looks for a saved failure that its schedule s does not reproduce, as happens after an edit of the code. It
// runs variants of s, the most similar first, and returns the first run that fails and that sameCause accepts. It
// returns nil if there is none within the limits on runs, steps and time. closest is the run that followed
// s as closely as possible.
func (f *follower) searchNear(s Saved, closest *anchoredRun, sameCause func(*diagnose.Outcome) bool) *anchoredRun {
	if s.Exactly {
		return nil
	}
	runsBefore, start := f.runs, time.Now()
	variants := f.anchoredVariants(s, closest)
	if !s.Anchored { // It has only the numbers of goroutines and operations, and no source locations.
		variants = f.numberedVariants(s.Schedule)
	}

	// A variant may take several runs. Each is examined, since a part of the schedule may suffice.
	examined := 0
	for runVariant := range variants {
		isCostly := f.runs >= minNearbyRuns && f.steps >= nearbyProcesses*runner.StepsPerProcess
		exhausted := isCostly || f.runs-runsBefore >= maxNearbyRuns || time.Since(start) > maxNearbyTime
		if found := firstFailing(f.failed[examined:], sameCause); found != nil {
			return found
		}
		examined = len(f.failed)
		if exhausted || f.worker.OutOfTime() {
			return nil
		}
		runVariant()
	}
	return firstFailing(f.failed[examined:], sameCause)
}

// firstFailing returns the first of the failed runs that sameCause accepts, or nil.
func firstFailing(runs []*anchoredRun, sameCause func(*diagnose.Outcome) bool) *anchoredRun {
	for _, r := range runs {
		if sameCause(&r.outcome) {
			return r
		}
	}
	return nil
}

// anchoredVariants yields functions that each run a variant of the saved schedule s, whose steps are tied to source
// locations. closest is the run that followed s as closely as possible. Each round tries four kinds of variants: longer
// delays, one step moved to the next best match for its location, another seed, and one more context switch.
func (f *follower) anchoredVariants(s Saved, closest *anchoredRun) iter.Seq[func()] {
	const rounds = 40
	// Steps of kind stepRandom restore the random numbers of the saved run. Every other new seed is tried without them.
	withoutDraws := slices.DeleteFunc(slices.Clone(s.steps), func(st step) bool { return st.kind == stepRandom })
	return func(yield func(func()) bool) {
		for round := 1; round <= rounds; round++ {
			reseeded := s.Schedule
			reseeded.Seed += uint64(round)
			variants := []func(){
				func() { f.follow(s.Schedule, lengthenDelays(s.steps, round), detour{}) },
			}
			for i := range s.steps {
				variants = append(variants, func() { f.follow(s.Schedule, s.steps, detour{step: i, rank: round}) })
			}
			reseededSteps := s.steps
			if round%2 == 1 {
				reseededSteps = withoutDraws
			}
			variants = append(variants,
				func() { f.follow(reseeded, reseededSteps, detour{}) },
				func() { f.run(withOneMoreSwitch(closest, s.steps, round)) })
			for _, runVariant := range variants {
				if !yield(runVariant) {
					return
				}
			}
		}
	}
}

// lengthenDelays returns the steps with delays that are longer by an eighth, a quarter, a half and then twice as long,
// in the rounds from 1. A shrunk delay barely suffices, so that a little more work before a deadline can spoil it. No
// delay grows beyond its own limit, if it has one, or else beyond what a seed can inject.
func lengthenDelays(steps []step, round int) []step {
	const lastRound, longest = 4, 16 * time.Millisecond
	steps = slices.Clone(steps)
	for i, st := range steps {
		steps[i].delay = max(st.delay, min(cmp.Or(st.maxDelay, longest), st.delay+st.delay>>max(0, lastRound-round)))
	}
	return steps
}

// HasDelays reports whether a step of s delays a goroutine or pauses the process.
func (s Saved) HasDelays() bool {
	return slices.ContainsFunc(s.steps, func(st step) bool { return st.delay > 0 })
}

// WithDelaysBetween returns s with the fraction low of each delay, which the search near it may raise to the fraction
// high. Both are lengthened by the jitter of timers, which another seed or any edit changes.
func (s Saved) WithDelaysBetween(low, high float64) Saved {
	s.steps = slices.Clone(s.steps)
	for i, st := range s.steps {
		part := func(fraction float64) time.Duration {
			return min(st.delay, time.Duration(fraction*float64(st.delay))+TimerJitter).Truncate(time.Microsecond)
		}
		s.steps[i].delay, s.steps[i].maxDelay = part(low), part(high)
	}
	return s
}

// withOneMoreSwitch returns the schedule of run with one context switch added, at a random scheduling point and to a
// random runnable goroutine. round seeds these choices. In even rounds the point must be in a function in which one of
// steps, the steps of the saved schedule, lies. If no point qualifies, the schedule is unchanged.
func withOneMoreSwitch(run *anchoredRun, steps []step, round int) Schedule {
	functions := map[string]bool{}
	for _, st := range steps {
		functions[st.at.Function] = true
	}
	random := rand.New(rand.NewPCG(uint64(round), 0))
	s := run.schedule
	for _, i := range random.Perm(len(run.Points)) {
		p := run.Points[i]
		isSwitch := func(w overlay.Switch) bool { return w.Goroutine == p.Goroutine && w.Operation == p.Operation }
		canSwitch := p.Role == RoleRunning || p.Role == roleStopped // the goroutine may be preempted, or stops anyway
		inOtherFunction := round%2 == 0 && !functions[p.Function]
		if !canSwitch || inOtherFunction || slices.ContainsFunc(s.Switches, isSwitch) {
			continue
		}
		runnable := slices.DeleteFunc(slices.Clone(run.goroutines), func(g uint32) bool { return !p.MayRun(g) })
		if len(runnable) > 0 {
			next := runnable[random.IntN(len(runnable))]
			added := overlay.Switch{Goroutine: p.Goroutine, Operation: p.Operation, Next: next}
			s.Switches = append(slices.Clip(s.Switches), added)
			break
		}
	}
	return s
}

// numberedVariants yields functions that each run a variant of the schedule s, which locates its context switches only
// by goroutine ID and operation count. An edit, or another release of Go or Gyre, adds or removes some goroutines and
// operations, so the variants shift these numbers by a growing distance. Each distance also tries another seed.
func (f *follower) numberedVariants(s Schedule) iter.Seq[func()] {
	// Distances are in operations. A shift by one goroutine counts as perGoroutine of them.
	const maxDistance, perGoroutine = 40, 6
	return func(yield func(func()) bool) {
		for distance := 1; distance <= maxDistance; distance++ {
			reseeded := s
			reseeded.Seed += 3 * uint64(distance) // seed%3 selects the probability of a preemption, which stays
			variants := []Schedule{reseeded}
			for goroutines := -distance / perGoroutine; goroutines <= distance/perGoroutine; goroutines++ {
				operations := distance - perGoroutine*max(goroutines, -goroutines)
				variants = append(variants, shifted(s, goroutines, operations), shifted(s, goroutines, -operations))
			}
			for _, variant := range variants {
				if !yield(func() { f.run(variant) }) {
					return
				}
			}
		}
	}
}

// shifted returns s with the goroutine IDs and the operation counts in all its context switches moved by the given
// amounts, as an edit of the code may have moved them. It leaves alone the ID of the goroutine that fires timers, and
// any number that would fall below 1.
func shifted(s Schedule, goroutines, operations int) Schedule {
	shift := func(n uint32, by int) uint32 {
		if n == ClockGoroutine || int64(n)+int64(by) < 1 {
			return n
		}
		return n + uint32(by)
	}
	s.Switches = slices.Clone(s.Switches)
	for i, w := range s.Switches {
		s.Switches[i].Goroutine, s.Switches[i].Operation = shift(w.Goroutine, goroutines), shift(w.Operation, operations)
		// Next is a goroutine ID only if it encodes neither a delay, a hold nor the case of a select.
		if delay, _ := w.Delay(); delay == 0 && !w.Selects() && w.Next != overlay.Hold {
			s.Switches[i].Next = shift(w.Next, goroutines)
		}
	}
	return s
}

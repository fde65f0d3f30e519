package investigate

import (
	"slices"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
	"gyre/internal/harness"
)

// A Shrinker is Shrink or ShrinkPart.
type Shrinker func(w *runner.Worker, t runner.Test, r *runner.FailedRun, outOfTime func() bool) *Failure

// Shrink searches for the schedule with the fewest switches (departures from the default scheduling choice) that fails
// in the same way as r, until outOfTime reports true. It then checks whether the result is reproducible. If the
// switches of r cannot be replayed, the result has only the seed of r.
func Shrink(w *runner.Worker, t runner.Test, r *runner.FailedRun, outOfTime func() bool) *Failure {
	if t.RealTime { // schedules cannot be replayed in real time
		f := NewFailure(t, r)
		f.Schedule = f.original
		return f
	}
	s := shrinker{w, outOfTime}
	if !r.Pinned {
		t, r = s.withSmallestInput(t, r)
	}
	f := NewFailure(t, r)
	if near := s.findInWindow(t, r); near != nil {
		short := NewFailure(t, near)
		f.Schedule, f.Outcome = short.Schedule, short.Outcome
	}
	// Check that the recorded switches reproduce the failure. If not, only the seed can, and there is nothing to shrink.
	if again := w.Run(t, f.RunConfig()); again.Symptom == f.Symptom {
		f.Outcome = again
	} else if again.OutOfTime && r.Schedule.Replay { // Its seed does not generate it.
		return f
	} else if len(r.Outcome.Switches) > 0 { // the run may have made more switches than the runtime records
		f.Schedule, f.TriedNoDelay = f.original, !again.OutOfTime // More time would not help.
		return f
	}

	// A saved timing assumption stays one, since it may have been accepted as such.
	mayHold := !r.Saved || f.Rank() != finding.Timing
	unshrunk := *f
	s.minimize(f, mayHold, !r.Pinned)
	if !s.stillHangs(f) {
		f.Schedule, f.Outcome = unshrunk.Schedule, unshrunk.Outcome
	}
	s.checkReplays(f)
	return f
}

// stillHangs reports false if the run of f was cut short as a hang, but ends when it is given more time. Otherwise f
// gets the output of the longer run, which says how long the test has waited.
func (s shrinker) stillHangs(f *Failure) bool {
	if !runner.WasCutShort(&f.Outcome) {
		return true
	}
	long := s.w.Run(f.Test.Patient(), f.RunConfig())
	if long.Symptom == f.Symptom {
		f.Output, f.Ending, f.Symptoms, f.Reports = long.Output, long.Ending, long.Symptoms, long.Reports
	}
	return long.OutOfTime || long.Symptom == f.Symptom
}

// NewFailure returns the Failure of the run r before shrinking. Its Schedule lists the switches that r has made. Its
// original schedule generates them from the seed instead.
func NewFailure(t runner.Test, r *runner.FailedRun) *Failure {
	seed, modes, start := r.Schedule.Seed, r.Schedule.Modes, r.Schedule.StandaloneStart
	return &Failure{
		Test:    t,
		Outcome: r.Outcome,
		Schedule: schedule.Schedule{Seed: seed, Modes: modes, Start: start, Switches: r.Outcome.Switches,
			Reseeds: r.Schedule.Reseeds},
		original: schedule.Schedule{Seed: seed, Modes: modes, Start: start, FromSeed: true},
	}
}

// minimize simplifies the schedule of f as far as the test still fails in the same way. A failure that needs no delay
// must not be reported as a timing assumption, so it first tries to do without delays, and only then shortens those
// that remain. Each change of the delays may make further switches needless.
func (s shrinker) minimize(f *Failure, mayHold, mayReseed bool) {
	const enough = uint64(4 * time.Second / runner.StepTime) // Steps, unlike times, are the same on every machine.
	start := s.w.Steps
	hasDelays := func() bool { return runner.TotalDelay(f.Switches) > 0 }
	// Without delays, another schedule would only be shorter. If runs are costly, the explanation needs the time more.
	thrifty := shrinker{s.w, func() bool { return s.outOfTime() || !hasDelays() && s.w.Steps-start > enough }}
	s.removeSwitches(f)
	if hasDelays() {
		if replaced := s.replaceDelays(f); replaced { // Preemptions have replaced the delays.
			s.removeSwitches(f)
		}
	}
	if mayHold && !thrifty.outOfTime() && thrifty.replaceByHold(f) {
		s.removeSwitches(f)
	}
	if mayReseed {
		thrifty.shrinkFromOtherSeeds(f)
	}
	f.TriedNoDelay = !s.w.OutOfTime() && !s.outOfTime()
	if hasDelays() {
		if merged := s.mergeDelays(f); merged { // One long delay has replaced several.
			s.removeSwitches(f)
		}
		s.shortenDelays(f)
	}
}

// shrinkFromOtherSeeds starts afresh from a few other seeds, since shrinking one schedule can get stuck. A failure that
// they find has no delays, so it replaces f's schedule if it is shorter or if f still needs a delay.
func (s shrinker) shrinkFromOtherSeeds(f *Failure) {
	const attempts = 3
	for attempt := range uint64(attempts) {
		if f.FoundExhaustively() || isSimple(f.Switches) || s.outOfTime() {
			return
		}
		other := s.findSparserFailure(f, attempt)
		if other == nil {
			continue
		}
		s.removeSwitches(other)
		if len(other.Switches) < len(f.Switches) || runner.TotalDelay(f.Switches) > 0 {
			f.Schedule, f.Outcome = other.Schedule, other.Outcome
		}
	}
}

// checkReplays finds out whether f's schedule gives the same interleaving and symptom when it is replayed. It replays
// the schedule twice, or only once if time has run out. A replay that is stopped shows nothing.
func (s shrinker) checkReplays(f *Failure) {
	for range 2 {
		again := s.w.Run(f.Test, f.RunConfig())
		if again.OutOfTime {
			return
		}
		f.Diverged = f.Diverged || again.Hash != f.Hash || again.Symptom != f.Symptom
		f.Reproducible = !f.Diverged
		if s.outOfTime() {
			return
		}
	}
}

// isSimple reports whether a schedule is so short that looking for another one is not worthwhile.
func isSimple(switches []overlay.Switch) bool {
	return len(switches) <= 1 && runner.TotalDelay(switches) == 0
}

// removeSwitches removes from f's schedule every switch (departure from the default scheduling choice) without which
// the test still fails in the same way: first in chunks, and then one at a time with the roles of two goroutines
// swapped. It updates f.Schedule and f.Outcome.
func (s shrinker) removeSwitches(f *Failure) {
	// The shrinker keeps the smallest failing schedule in Best. Fails returns the switches that the run really made.
	search := harness.Search[*schedule.Schedule]{
		Best: &f.Schedule,
		Clone: func(c *schedule.Schedule) *schedule.Schedule {
			return c.WithSwitches(slices.Clone(c.Switches))
		},
		Fails: func(c *schedule.Schedule) (*schedule.Schedule, bool) {
			o := s.w.Run(f.Test, c.RunConfig())
			if o.Symptom != f.Symptom {
				return nil, false
			}
			f.Outcome = o
			return c.WithSwitches(o.Switches), true
		},
		Over: s.outOfTime,
	}
	// Drop needs to know how to count the switches, and how to delete a range of them.
	search.Drop(func(c *schedule.Schedule) int { return len(c.Switches) }, func(c *schedule.Schedule, from, to int) {
		c.Switches = append(c.Switches[:from], c.Switches[to:]...)
	})
	for i := len(search.Best.Switches) - 1; i >= 0; i-- {
		// A successful try may have shortened the schedule by more than one switch.
		if i < len(search.Best.Switches) {
			search.Try(func(c *schedule.Schedule) { c.Switches = dropAndSwap(c.Switches, i) })
		}
	}
	f.Schedule = *search.Best
}

// findSparserFailure looks for another schedule that fails with the same symptom as f, but with few preemptions and no
// delays. It tries some seeds at ever lower probabilities of a preemption, until none of them fails, and returns the
// last failure that it found, or nil. Shrinking that one may get further than shrinking f did. Each value of attempt
// selects different seeds.
func (s shrinker) findSparserFailure(f *Failure, attempt uint64) (best *Failure) {
	const minChance, tries = 0.0005, 6
	// MostlyFIFO keeps to the default order of goroutines, except with the given probability.
	modes, seed := f.Modes&^runner.DelayModes|overlay.MostlyFIFO, f.Seed
	for chance := 0.1; chance > minChance; chance /= 4 {
		found := s.findAgain(seedSearch{
			test: f.Test, symptom: f.Symptom, from: seed + attempt*tries, seeds: tries, mustReplay: true,
			schedule: func(seed uint64) overlay.RunConfig {
				return overlay.RunConfig{Seed: seed, PreemptProb: chance, Modes: modes}
			},
		})
		if found == nil {
			break
		}
		best, seed = NewFailure(f.Test, found), found.Schedule.Seed
	}
	return best
}

// dropAndSwap returns a schedule without its i-th switch (a departure from the default scheduling choice). Without that
// switch another goroutine runs, so the two goroutines trade places in all later switches. Goroutines often do the same
// work, and then the result fails just like the original.
func dropAndSwap(switches []overlay.Switch, i int) []overlay.Switch {
	chosen, byDefault := switches[i].Next, switches[i].Instead
	// A delay or a hold chooses no goroutine, so there is nothing to swap.
	if switches[i].IsDelay() || chosen == overlay.Hold {
		return slices.Delete(slices.Clone(switches), i, i+1)
	}
	swap := func(g uint32) uint32 {
		switch g {
		case chosen:
			return byDefault
		case byDefault:
			return chosen
		}
		return g
	}
	result := slices.Clone(switches[:i])
	for _, s := range switches[i+1:] {
		result = append(result, overlay.Switch{Goroutine: swap(s.Goroutine), Operation: s.Operation, Next: swap(s.Next)})
	}
	return result
}

package gotest

import (
	"fmt"
	"slices"
	"time"

	"gyre/harness"
	"gyre/internal/gosim/overlay"
)

// A Schedule determines one run of a test: a seed for everything random, and the switches at which the scheduler
// departs from its default choice.
type Schedule struct {
	Seed     uint64 // determines random numbers, select and the order of timers
	Modes    overlay.Modes
	Switches []overlay.Switch
	FromSeed bool   // the switches are too many to list, and are generated from the seed instead
	Sub      string // the subtests that were run, as in -run; empty for all

	// These two come from a schedule file. They keep what the seed once meant.
	Start   time.Time // the virtual time at which the process starts; if zero, the seed decides
	Reseeds []overlay.Reseed
}

// String returns a key that tells apart the schedules of one search.
func (s *Schedule) String() string { return fmt.Sprint(s.Seed, s.Modes, s.Switches, s.Reseeds) }

// withSwitches returns a schedule that differs from s only in its switches.
func (s *Schedule) withSwitches(switches []overlay.Switch) *Schedule {
	changed := *s
	changed.Switches = switches
	return &changed
}

// runConfig returns the configuration that makes a test process follow the schedule.
func (s *Schedule) runConfig() overlay.RunConfig {
	o := overlay.RunConfig{Seed: s.Seed, Modes: s.Modes, Replay: true, Switches: s.Switches, Reseeds: s.Reseeds}
	if s.FromSeed {
		o = overlay.Seeded(s.Seed)
		o.Modes = s.Modes
	}
	o.StandaloneStart = s.Start
	return o
}

// shrink searches for the schedule with the fewest switches (departures from the default scheduling choice) that fails
// in the same way as r, until outOfTime reports true. It then checks whether the result is reproducible. If the
// switches of r cannot be replayed, the result has only the seed of r.
func (w *worker) shrink(t Test, r *failedRun, outOfTime func() bool) *Failure {
	f := newFailure(t, r)
	if t.RealTime { // schedules cannot be replayed in real time
		f.Schedule = f.original
		return f
	}
	// Check that the recorded switches reproduce the failure. If not, only the seed can, and there is nothing to shrink.
	symptom := r.outcome.symptom
	if again := w.run(t, f.runConfig()); again.symptom == symptom {
		f.Outcome = again
	} else if len(r.outcome.Switches) > 0 { // the run may have made more switches than the runtime records
		f.Schedule = f.original
		return f
	}

	w.minimize(t, f, symptom, outOfTime)
	f.Reproducible = w.replaysAlike(t, f, symptom, outOfTime)
	return f
}

// newFailure returns the Failure of the run r before shrinking. Its Schedule lists the switches that r has made. Its
// original schedule generates them from the seed instead.
func newFailure(t Test, r *failedRun) *Failure {
	seed, modes, start := r.schedule.Seed, r.schedule.Modes, r.schedule.StandaloneStart
	return &Failure{
		Test:     t,
		Outcome:  r.outcome,
		Schedule: Schedule{Seed: seed, Modes: modes, Start: start, Switches: r.outcome.Switches, Reseeds: r.schedule.Reseeds},
		original: Schedule{Seed: seed, Modes: modes, Start: start, FromSeed: true},
	}
}

// minimize simplifies the schedule of f as far as the test still fails with symptom. A failure that needs no delay must
// not be reported as a timing assumption, so it first tries to do without delays, and only then shortens those that
// remain. Each change of the delays may make further switches needless.
func (w *worker) minimize(t Test, f *Failure, symptom string, outOfTime func() bool) {
	hasDelays := func() bool { return totalDelay(f.Switches) > 0 }
	w.removeSwitches(t, f, symptom, outOfTime)
	if hasDelays() {
		if replaced := w.replaceDelays(t, f, outOfTime); replaced { // Preemptions have replaced the delays.
			w.removeSwitches(t, f, symptom, outOfTime)
		}
	}
	w.shrinkFromOtherSeeds(t, f, symptom, outOfTime)
	if hasDelays() {
		if merged := w.mergeDelays(t, f, outOfTime); merged { // One long delay has replaced several.
			w.removeSwitches(t, f, symptom, outOfTime)
		}
		w.shortenDelays(t, f, outOfTime)
	}
}

// shrinkFromOtherSeeds starts afresh from a few other seeds, since shrinking one schedule can get stuck. A failure that
// they find has no delays, so it replaces f's schedule if it is shorter or if f still needs a delay.
func (w *worker) shrinkFromOtherSeeds(t Test, f *Failure, symptom string, outOfTime func() bool) {
	const attempts = 3
	for attempt := range uint64(attempts) {
		if f.FoundExhaustively() || isSimple(f.Switches) || outOfTime() {
			return
		}
		other := w.findSparserFailure(t, *f, attempt, symptom, outOfTime)
		if other == nil {
			continue
		}
		w.removeSwitches(t, other, symptom, outOfTime)
		if len(other.Switches) < len(f.Switches) || totalDelay(f.Switches) > 0 {
			f.Schedule, f.Outcome = other.Schedule, other.Outcome
		}
	}
}

// replaysAlike reports whether f's schedule gives the same interleaving and symptom when it is replayed. It replays the
// schedule twice, or only once if time has run out.
func (w *worker) replaysAlike(t Test, f *Failure, symptom string, outOfTime func() bool) bool {
	replay := func() bool {
		again := w.run(t, f.runConfig())
		return again.Hash == f.Hash && again.symptom == symptom
	}
	first := replay()
	if outOfTime() {
		return first
	}
	second := replay()
	return first && second
}

// isSimple reports whether a schedule is so short that looking for another one is not worthwhile.
func isSimple(switches []overlay.Switch) bool { return len(switches) <= 1 && totalDelay(switches) == 0 }

// removeSwitches removes from f's schedule every switch (departure from the default scheduling choice) without which
// the test still fails with the given symptom: first in chunks, and then one at a time with the roles of two goroutines
// swapped. It updates f.Schedule and f.Outcome.
func (w *worker) removeSwitches(t Test, f *Failure, symptom string, outOfTime func() bool) {
	// The shrinker keeps the smallest failing schedule in Best. Fails returns the switches that the run really made.
	search := harness.Search[*Schedule]{
		Best: &f.Schedule,
		Clone: func(s *Schedule) *Schedule {
			return s.withSwitches(slices.Clone(s.Switches))
		},
		Fails: func(s *Schedule) (*Schedule, bool) {
			o := w.run(t, s.runConfig())
			if o.symptom != symptom {
				return nil, false
			}
			f.Outcome = o
			return s.withSwitches(o.Switches), true
		},
		Over: outOfTime,
	}
	// Drop needs to know how to count the switches, and how to delete a range of them.
	search.Drop(func(s *Schedule) int { return len(s.Switches) }, func(s *Schedule, from, to int) {
		s.Switches = append(s.Switches[:from], s.Switches[to:]...)
	})
	for i := len(search.Best.Switches) - 1; i >= 0; i-- {
		// A successful try may have shortened the schedule by more than one switch.
		if i < len(search.Best.Switches) {
			search.Try(func(s *Schedule) { s.Switches = dropAndSwap(s.Switches, i) })
		}
	}
	f.Schedule = *search.Best
}

// findSparserFailure looks for another schedule that fails with the same symptom as f, but with few preemptions and no
// delays. It tries some seeds at ever lower probabilities of a preemption, until none of them fails, and returns the
// last failure that it found, or nil. Shrinking that one may get further than shrinking f did. Each value of attempt
// selects different seeds.
func (w *worker) findSparserFailure(
	t Test, f Failure, attempt uint64, symptom string, outOfTime func() bool,
) (best *Failure) {
	const minChance = 0.0005
	for chance := 0.1; chance > minChance; chance /= 4 {
		found := w.findFailureAtChance(t, &f, chance, attempt, symptom, outOfTime)
		if found == nil {
			break
		}
		best = found
	}
	return best
}

// findFailureAtChance looks for a run that fails with symptom, has no delays, and preempts with the probability chance.
// It tries a few seeds from f.Seed on; each attempt has its own range of them. It returns the first such failure that a
// replay reproduces, or nil.
//
// f is the caller's scratch copy. It takes on the schedule of each failing run, so that the next call continues from
// that seed.
func (w *worker) findFailureAtChance(
	t Test, f *Failure, chance float64, attempt uint64, symptom string, outOfTime func() bool,
) *Failure {
	const tries = 6
	modes := f.Modes &^ delayModes
	first := f.Seed + attempt*tries
	for seed := first; seed < first+tries && !outOfTime(); seed++ {
		// MostlyFIFO keeps to the default order of goroutines, except with the given probability.
		o := w.run(t, overlay.RunConfig{Seed: seed, PreemptProb: chance, Modes: modes | overlay.MostlyFIFO})
		if o.symptom != symptom {
			continue
		}
		f.Schedule = Schedule{Seed: seed, Modes: modes, Switches: o.Switches}
		if replayed := w.run(t, f.runConfig()); replayed.symptom == symptom {
			f.Outcome = replayed
			return &Failure{Test: t, Schedule: f.Schedule, Outcome: replayed}
		}
	}
	return nil
}

// dropAndSwap returns a schedule without its i-th switch (a departure from the default scheduling choice). Without that
// switch another goroutine runs, so the two goroutines trade places in all later switches. Goroutines often do the same
// work, and then the result fails just like the original.
func dropAndSwap(switches []overlay.Switch, i int) []overlay.Switch {
	chosen, byDefault := switches[i].Next, switches[i].Instead
	// A delay chooses no goroutine, so there is nothing to swap.
	if d, _ := switches[i].Delay(); d > 0 {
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

package investigate

import (
	"slices"
	"time"

	"gyre/harness"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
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
	t, r = withSmallestInput(w, t, r, outOfTime)
	f := NewFailure(t, r)
	if near := findInWindow(w, t, r, outOfTime); near != nil {
		short := NewFailure(t, near)
		f.Schedule, f.Outcome = short.Schedule, short.Outcome
	}
	// Check that the recorded switches reproduce the failure. If not, only the seed can, and there is nothing to shrink.
	symptom := r.Outcome.Symptom
	if again := w.Run(t, f.RunConfig()); again.Symptom == symptom {
		f.Outcome = again
	} else if len(r.Outcome.Switches) > 0 { // the run may have made more switches than the runtime records
		f.Schedule, f.TriedNoDelay = f.original, !again.OutOfTime // More time would not help.
		return f
	}

	// A saved timing assumption stays one, since it may have been accepted as such.
	mayHold := !r.Saved || f.Rank() != finding.Timing
	unshrunk := *f
	minimize(w, t, f, mayHold, outOfTime)
	if !stillHangs(w, t, f) {
		f.Schedule, f.Outcome = unshrunk.Schedule, unshrunk.Outcome
	}
	checkReplays(w, t, f, symptom, outOfTime)
	return f
}

// stillHangs reports false if the run of f was cut short as a hang, but ends when it is given more time. Otherwise f
// gets the output of the longer run, which says how long the test has waited.
func stillHangs(w *runner.Worker, t runner.Test, f *Failure) bool {
	if !runner.WasCutShort(&f.Outcome) {
		return true
	}
	long := w.Run(t.Patient(), f.RunConfig())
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
func minimize(w *runner.Worker, t runner.Test, f *Failure, mayHold bool, outOfTime func() bool) {
	const enough = uint64(4 * time.Second / runner.StepTime) // Steps, unlike times, are the same on every machine.
	symptom, start := f.Symptom, w.Steps
	hasDelays := func() bool { return runner.TotalDelay(f.Switches) > 0 }
	// Without delays, another schedule would only be shorter. If runs are costly, the explanation needs the time more.
	isGoodEnough := func() bool { return outOfTime() || !hasDelays() && w.Steps-start > enough }
	removeSwitches(w, t, f, symptom, outOfTime)
	if hasDelays() {
		if replaced := replaceDelays(w, t, f, outOfTime); replaced { // Preemptions have replaced the delays.
			removeSwitches(w, t, f, symptom, outOfTime)
		}
	}
	if mayHold && !isGoodEnough() && replaceByHold(w, t, f, isGoodEnough) {
		removeSwitches(w, t, f, symptom, outOfTime)
	}
	shrinkFromOtherSeeds(w, t, f, symptom, isGoodEnough)
	f.TriedNoDelay = !w.OutOfTime() && !outOfTime()
	if hasDelays() {
		if merged := mergeDelays(w, t, f, outOfTime); merged { // One long delay has replaced several.
			removeSwitches(w, t, f, symptom, outOfTime)
		}
		shortenDelays(w, t, f, outOfTime)
	}
}

// shrinkFromOtherSeeds starts afresh from a few other seeds, since shrinking one schedule can get stuck. A failure that
// they find has no delays, so it replaces f's schedule if it is shorter or if f still needs a delay.
func shrinkFromOtherSeeds(w *runner.Worker, t runner.Test, f *Failure, symptom string, outOfTime func() bool) {
	const attempts = 3
	for attempt := range uint64(attempts) {
		if f.FoundExhaustively() || isSimple(f.Switches) || outOfTime() {
			return
		}
		other := findSparserFailure(w, t, *f, attempt, symptom, outOfTime)
		if other == nil {
			continue
		}
		removeSwitches(w, t, other, symptom, outOfTime)
		if len(other.Switches) < len(f.Switches) || runner.TotalDelay(f.Switches) > 0 {
			f.Schedule, f.Outcome = other.Schedule, other.Outcome
		}
	}
}

// checkReplays finds out whether f's schedule gives the same interleaving and symptom when it is replayed. It replays
// the schedule twice, or only once if time has run out. A replay that is stopped shows nothing.
func checkReplays(w *runner.Worker, t runner.Test, f *Failure, symptom string, outOfTime func() bool) {
	for range 2 {
		again := w.Run(t, f.RunConfig())
		if again.OutOfTime {
			return
		}
		f.Diverged = f.Diverged || again.Hash != f.Hash || again.Symptom != symptom
		f.Reproducible = !f.Diverged
		if outOfTime() {
			return
		}
	}
}

// isSimple reports whether a schedule is so short that looking for another one is not worthwhile.
func isSimple(switches []overlay.Switch) bool {
	return len(switches) <= 1 && runner.TotalDelay(switches) == 0
}

// removeSwitches removes from f's schedule every switch (departure from the default scheduling choice) without which
// the test still fails with the given symptom: first in chunks, and then one at a time with the roles of two goroutines
// swapped. It updates f.Schedule and f.Outcome.
func removeSwitches(w *runner.Worker, t runner.Test, f *Failure, symptom string, outOfTime func() bool) {
	// The shrinker keeps the smallest failing schedule in Best. Fails returns the switches that the run really made.
	search := harness.Search[*schedule.Schedule]{
		Best: &f.Schedule,
		Clone: func(s *schedule.Schedule) *schedule.Schedule {
			return s.WithSwitches(slices.Clone(s.Switches))
		},
		Fails: func(s *schedule.Schedule) (*schedule.Schedule, bool) {
			o := w.Run(t, s.RunConfig())
			if o.Symptom != symptom {
				return nil, false
			}
			f.Outcome = o
			return s.WithSwitches(o.Switches), true
		},
		Over: outOfTime,
	}
	// Drop needs to know how to count the switches, and how to delete a range of them.
	search.Drop(func(s *schedule.Schedule) int { return len(s.Switches) }, func(s *schedule.Schedule, from, to int) {
		s.Switches = append(s.Switches[:from], s.Switches[to:]...)
	})
	for i := len(search.Best.Switches) - 1; i >= 0; i-- {
		// A successful try may have shortened the schedule by more than one switch.
		if i < len(search.Best.Switches) {
			search.Try(func(s *schedule.Schedule) { s.Switches = dropAndSwap(s.Switches, i) })
		}
	}
	f.Schedule = *search.Best
}

// findSparserFailure looks for another schedule that fails with the same symptom as f, but with few preemptions and no
// delays. It tries some seeds at ever lower probabilities of a preemption, until none of them fails, and returns the
// last failure that it found, or nil. Shrinking that one may get further than shrinking f did. Each value of attempt
// selects different seeds.
func findSparserFailure(
	w *runner.Worker, t runner.Test, f Failure, attempt uint64, symptom string, outOfTime func() bool,
) (best *Failure) {
	const minChance = 0.0005
	for chance := 0.1; chance > minChance; chance /= 4 {
		found := findFailureAtChance(w, t, &f, chance, attempt, symptom, outOfTime)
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
func findFailureAtChance(
	w *runner.Worker, t runner.Test, f *Failure, chance float64, attempt uint64, symptom string, outOfTime func() bool,
) *Failure {
	const tries = 6
	modes := f.Modes &^ runner.DelayModes
	first := f.Seed + attempt*tries
	for seed := first; seed < first+tries && !outOfTime(); seed++ {
		// MostlyFIFO keeps to the default order of goroutines, except with the given probability.
		o := w.Run(t, overlay.RunConfig{Seed: seed, PreemptProb: chance, Modes: modes | overlay.MostlyFIFO})
		if o.Symptom != symptom {
			continue
		}
		f.Schedule = schedule.Schedule{Seed: seed, Modes: modes, Switches: o.Switches}
		if replayed := w.Run(t, f.RunConfig()); replayed.Symptom == symptom {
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
	// A delay or a hold chooses no goroutine, so there is nothing to swap.
	if isDelay(switches[i]) || chosen == overlay.Hold {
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

package triage

import (
	"slices"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
)

// StandsAlone reports whether part, which Gyre has selected from whole, can do without the rest. It cannot if it has a
// symptom under every schedule that whole lacks. If it only leaks goroutines that the rest would end, the returned test
// tolerates them, unless isSought accepts that outcome: the leak that is sought would then be tolerated too.
func StandsAlone(
	w *runner.Worker, whole, part runner.Test, isSought func(*diagnose.Outcome) bool,
) (_ runner.Test, ok bool) {
	alone := w.Run(part, part.DefaultSchedule())
	if !alone.Failed {
		return part, true
	}
	all := w.Run(whole, whole.DefaultSchedule())
	if all.OutOfTime {
		return part, true
	}
	runs := failingRuns(w, part, alone)
	// Leaks are checked only if nothing else has failed, so a run that lacks one because of a race proves nothing.
	for _, o := range runs {
		switch {
		case !o.OnlyLeaked() || all.Shows(o.Symptom):
		case isSought(&o):
			return part, false
		default:
			return tolerating(part, &o), true
		}
	}
	isUsual := func(s diagnose.Symptom) bool {
		avoids := func(o diagnose.Outcome) bool { return !o.Shows(s.Name) && o.Crash != diagnose.CrashPanic }
		return !all.Shows(s.Name) && !slices.ContainsFunc(runs, avoids) // A panic may have come before it.
	}
	hasUsual := func(o diagnose.Outcome) bool { return slices.ContainsFunc(o.Symptoms, isUsual) }
	return part, !slices.ContainsFunc(runs, hasUsual)
}

// failingRuns returns first, a failed run of t, and the runs of a few seeds without delays. It returns nil as soon as
// one of them does not fail.
func failingRuns(w *runner.Worker, t runner.Test, first diagnose.Outcome) []diagnose.Outcome {
	runs := []diagnose.Outcome{first}
	// After a run that had to be stopped, each further one could take as long as the timeout.
	for seed := uint64(1); seed <= fewSeeds && !runs[len(runs)-1].Stopped(); seed++ {
		o := w.Run(t, withoutDelays(t, seed))
		if !o.Failed || o.OutOfTime {
			return nil
		}
		runs = append(runs, o)
	}
	return runs
}

// tolerating returns t, for which the leaks of the run o are no failure.
func tolerating(t runner.Test, o *diagnose.Outcome) runner.Test {
	t.AlwaysLeaks, t.Leaked = true, slices.Concat(t.Leaked, diagnose.ParseLeaks(&t.Package.Tree, o.Ending))
	return t
}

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
	own := slices.DeleteFunc(slices.Clone(alone.Symptoms), func(s diagnose.Symptom) bool { return all.Shows(s.Name) })
	if len(own) == 0 || all.OutOfTime || !alone.Stopped() && SomeSeedAvoids(w, part, own) {
		return part, true
	}
	if !alone.OnlyLeaked() || isSought(&alone) {
		return part, false
	}
	return tolerating(part, &alone), true
}

// tolerating returns t, for which the leaks of the run o are no failure.
func tolerating(t runner.Test, o *diagnose.Outcome) runner.Test {
	t.AlwaysLeaks, t.Leaked = true, slices.Concat(t.Leaked, diagnose.ParseLeaks(&t.Package.Tree, o.Ending))
	return t
}

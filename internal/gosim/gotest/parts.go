package gotest

import (
	"fmt"
	"slices"
	"time"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/gosim/gotest/source"
)

// The search and the saved schedules run some subtests or specs without the others. This file keeps what fails only
// then from becoming a finding.

// wholeWork limits the work of finding one failure of a part again in its whole test.
const wholeWork = 15 * time.Second

// isPart reports whether t is simulated, and lacks subtests or specs that the user has selected.
func isPart(state *search.State, t runner.Test) bool {
	whole := state.Current()
	return !t.RealTime && !whole.RealTime && !t.IsGroup() && !whole.IsGroup() && !t.RunsSameParts(whole)
}

// keepToWhole removes from r, a run of a part, the symptoms that Gyre does not find in the whole test, and returns
// them. The symptom with the name known needs no such proof.
func (s *subject) keepToWhole(
	w *runner.Worker, state *search.State, part runner.Test, r *runner.FailedRun, known string,
) (removed []diagnose.Symptom) {
	defer func(account *runner.Account) { w.Account = account }(w.Account)
	w.Account = new(runner.Account) // These runs must take no seeds from the search.
	defer w.Confirming()()
	var kept []diagnose.Symptom
	for _, sym := range r.Outcome.Symptoms {
		whole, run := state.Current(), *r
		whole.Focus, part.Focus, run.Outcome.Symptom = sym.Name, sym.Name, sym.Name
		if sym.Name == known || state.HasShown(sym.Name) ||
			investigate.OccursInWhole(w, whole, part, &run, workLimit(w, wholeWork)) {
			kept = append(kept, sym)
		} else {
			removed = append(removed, sym)
		}
	}
	r.Outcome.Symptoms = kept
	if len(kept) > 0 && !r.Outcome.Shows(r.Outcome.Symptom) {
		r.Outcome.Symptom = kept[0].Name
	}
	return removed
}

// vetReplayOfPart removes from the replay of a saved schedule the other failures that only its part of the test has.
// The seeds of the whole test may still find them.
func (s *subject) vetReplayOfPart(w *runner.Worker, state *search.State, r *schedule.Result) {
	if !isPart(state, r.Test) {
		return
	}
	if r.Failure != nil {
		s.keepToWhole(w, state, r.Test, r.Failure, r.Failure.Outcome.Symptom)
	}
	r.Others = slices.DeleteFunc(r.Others, func(other *runner.FailedRun) bool {
		s.keepToWhole(w, state, r.Test, other, "")
		return len(other.Outcome.Symptoms) == 0
	})
}

// failuresOfSearch is failuresOf for a run of the search. A part gets seeds because its test is too costly for many,
// so a failure that the whole test does not show may be only rare there. That leaves the test without a verdict.
func (s *subject) failuresOfSearch(f search.Failure) []*runFailure {
	if isPart(f.State, f.Test) {
		w, release := s.search.AcquireOutsideBudget(f.State)
		for _, sym := range s.keepToWhole(w, f.State, f.Test, f.Run, "") {
			s.addProblemOnce(f.Test, failsOnlyInPart, source.Printable(fmt.Sprintf("%s: %.150s", sym.Test, sym.Message)))
		}
		release()
	}
	return s.failuresOf(f.State, f.Test, f.Run)
}

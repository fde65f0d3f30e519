package search

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/overlay"
)

// Some subtests or specs also run without the others, as entries of the queue. Those that need real time do, since the
// simulated runs of their test leave them out. So do the cheap ones of a test that can afford only a few seeds.

const (
	cheapPartShare = 4   // the cheap parts of a test cost at most one part in so many of the whole, together
	maxParts       = 100 // for one process, whose arguments name them
)

// A weighedPart is a subtest that has none of its own, or some specs, with its cost in any unit.
type weighedPart struct {
	runner.Part
	cost uint64
}

// findParts returns the round that adds the parts of all tests to the queue.
func (s *Search) findParts() Round {
	tests := slices.DeleteFunc(slices.Clone(s.tests), func(t *State) bool {
		return !t.IsReady() || t.IsStopped() || t.Unaffected || len(t.Apart) == 0 && !s.mayHaveCheapParts(t)
	})
	return Round{Count: uint64(len(tests)), Run: func(n uint64) Step {
		t := tests[n]
		var parts []*State
		if s.mayHaveCheapParts(t) {
			parts = s.cheapPartsOf(t)
		}
		if len(t.Apart) > 0 {
			parts = append(parts, &State{Test: t.RealTimeParts()})
		}
		return Step{Merge: func() []Failure {
			s.mu.Lock()
			defer s.mu.Unlock()
			for _, part := range parts {
				// Its seeds prove nothing about the whole test, so it needs no probe.
				part.whole, part.ready, part.leftovers, part.sequential = t, true, leftoverNone, t.sequential
			}
			s.parts = append(s.parts, parts...)
			return nil
		}}
	}}
}

// mayHaveCheapParts reports whether t has subtests or specs, and may get too few seeds from the budget.
func (s *Search) mayHaveCheapParts(t *State) bool {
	hasParts := len(cheapParts(t.subtests)) > 0 || t.IsSuite()
	return hasParts && s.isCostly(t) && !t.Current().RealTime && !s.NeedsNoSeeds(t) && t.After == ""
}

func (s *Search) isCostly(t *State) bool {
	return s.Budget > 0 && s.Count/MaxSeedRatio*t.costOfSeed(sharedSeeds) > s.of(t.Package).equalShare
}

// cheapPartsOf returns the cheap parts of t as one entry. While that is still costly, its own cheap parts are another.
func (s *Search) cheapPartsOf(t *State) (parts []*State) {
	w, release := s.Acquire(t, s.Deadline())
	defer release()
	w.OverBudget = func(running time.Duration) bool { return s.packageExceedsBudget(t.Package, running) }
	all := t.subtests
	if t.IsSuite() {
		all = weighSpecs(w, t, w.Steps+s.packageSteps()/smallShare)
	}
	for tier := cheapParts(all); len(tier) > 0; tier = cheapParts(tier) {
		if part := runAlone(w, t, tier, all); part != nil {
			parts = append(parts, part)
			if !s.isCostly(part) {
				break
			}
		}
	}
	return parts
}

// weighSubtests returns the innermost subtests of a test that have run, in the order of their names.
func weighSubtests(test string, results map[string]overlay.TestResult) (parts []weighedPart) {
	isParent := map[string]bool{}
	for name := range results {
		for _, parent := range parentsOf(name) {
			isParent[parent] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(results)) {
		if subtest, ok := strings.CutPrefix(name, test+"/"); ok && !isParent[name] && !results[name].Skipped {
			parts = append(parts, weighedPart{runner.Part{Subtest: subtest}, results[name].Work})
		}
	}
	return parts
}

// parentsOf returns the names of the tests that contain a subtest, the outermost first.
func parentsOf(name string) (parents []string) {
	for i := range len(name) {
		if name[i] == '/' {
			parents = append(parents, name[:i])
		}
	}
	return parents
}

// weighSpecs runs each spec of a suite alone, and returns those that pass. It returns nil if that would take more than
// the steps that w has left until end.
func weighSpecs(w *runner.Worker, t *State, end uint64) (parts []weighedPart) {
	specs, process := w.SpecsOf(t.Test), t.processSteps()
	if len(specs) < 2 || w.Steps+uint64(len(specs))*process+t.firstSteps > end {
		return nil
	}
	for _, p := range specs {
		alone, before := t.Only(p), w.Steps
		if before > end || w.OutOfTime() {
			return nil
		}
		if o := w.Run(alone, alone.DefaultSchedule()); hasPassed(&o) {
			parts = append(parts, weighedPart{p, w.Steps - before})
		}
	}
	return parts
}

func hasPassed(o *diagnose.Outcome) bool { return !o.Failed && !o.OutOfTime && !o.RanNothing() }

// cheapParts returns the parts that gain much from running without the others, the cheapest first.
func cheapParts(parts []weighedPart) []weighedPart {
	total := uint64(0)
	for _, p := range parts {
		total += p.cost
	}
	parts = slices.Clone(parts)
	slices.SortStableFunc(parts, func(a, b weighedPart) int { return cmp.Compare(a.cost, b.cost) })
	sum := uint64(0)
	for i, p := range parts {
		sum += p.cost
		isNearAverage := 2*p.cost*uint64(len(parts)) >= total
		if sum > total/cheapPartShare || isNearAverage {
			return parts[:i]
		}
	}
	return nil
}

// selection returns the fewest parts that select the chosen ones among all, and no others, up to maxParts.
func selection(chosen, all []weighedPart) (parts []runner.Part) {
	isChosen, hasOthers := map[string]bool{}, map[string]bool{}
	for _, p := range chosen {
		isChosen[p.Subtest] = true
	}
	for _, p := range all {
		for _, parent := range parentsOf(p.Subtest) {
			hasOthers[parent] = hasOthers[parent] || !isChosen[p.Subtest]
		}
	}
	for _, p := range chosen {
		parents := parentsOf(p.Subtest)
		if i := slices.IndexFunc(parents, func(name string) bool { return !hasOthers[name] }); i >= 0 {
			p.Subtest = parents[i]
		}
		isListed := func(other runner.Part) bool { return p.Subtest != "" && other.Subtest == p.Subtest }
		if len(parts) < maxParts && !slices.ContainsFunc(parts, isListed) {
			parts = append(parts, p.Part)
		}
	}
	return parts
}

// runAlone runs the chosen parts of t under the default schedule, and returns them as a test, or nil if they do not
// pass. A subtest that fails there relies on one that is left out, or has been reported, and is left out as well.
func runAlone(w *runner.Worker, t *State, chosen, all []weighedPart) *State {
	for range 2 {
		parts := selection(chosen, all)
		// The user may have selected only some of the subtests of a parent.
		if slices.ContainsFunc(parts, func(p runner.Part) bool { return !t.Selects(t.Only(p), nil) }) {
			return nil
		}
		if len(parts) == 0 {
			return nil
		}
		part, before := &State{Test: t.Only(parts...), quick: true}, w.Steps
		o := w.Run(part.Test, part.DefaultSchedule())
		if hasPassed(&o) {
			part.setupSteps = t.setupSteps
			part.firstSteps = max(w.Steps-before, t.processSteps()+1) - t.processSteps()
			return part
		}
		chosen = slices.DeleteFunc(slices.Clone(chosen), func(p weighedPart) bool {
			return o.Reports.Results[t.Name+"/"+p.Subtest].Failed
		})
	}
	return nil
}

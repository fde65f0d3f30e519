package search

import "gyre/internal/gosim/gotest/build"

// A test that a change cannot affect gets no seeds, because the base would excuse what they find. Its share of the
// budget is saved rather than passed on: it stays in the queue, and is charged a low estimate for jobs that are not
// run. So the other tests get about the seeds that they would in a search of all.

// Spare keeps the search from giving seeds or hints to the named tests of p. They still take part when the package's
// tests run together. If untouched is set, nothing in the package can be affected, so it gets only its plain run: no
// base excuses a failure that go test has too.
func (s *Search) Spare(p *build.Package, tests []string, untouched bool) {
	s.of(p).untouched = untouched
	for _, name := range tests {
		s.of(p).states[name].Unaffected = true
	}
}

// wouldHaveMoreSeeds reports whether t is unaffected, and would otherwise surely get more seeds from the budget.
func (s *Search) wouldHaveMoreSeeds(t *State) bool {
	mayBeExplored := t.fewChoices && t.forgone >= t.patience()
	isSimulated := !t.Deterministic && !t.Obstructed && !t.RealTime
	return t.Unaffected && s.Budget > 0 && isSimulated && !mayBeExplored && t.forgone < s.Count
}

// forgoJob charges an unaffected test for its next job. The first run of a process costs more than later ones, so half
// of it is a low estimate for a seed.
func (s *Search) forgoJob(t *State) {
	seeds := min(max(t.forgone/2, 1), s.Count-t.forgone)
	t.forgone += seeds
	s.charge(t, sharedSeeds, int64(seeds*t.firstSteps/2))
}

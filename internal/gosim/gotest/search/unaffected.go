package search

import "gyre/internal/gosim/gotest/build"

// A test that a change cannot affect gets no seeds, because the base would excuse what they find. Its share of the
// budget is saved rather than passed on, but only as far as the test would surely have used it. So the other tests get
// at least the steps that they would have from equal shares among all tests. Unlike in a search of all tests, none of
// them gives up steps for a starved one; see level.go.

// Spare keeps the search from giving seeds or hints to the named tests of p. They still take part when the package's
// tests run together. If untouched is set, nothing in the package can be affected, so it gets only its plain run: no
// base excuses a failure that go test has too.
func (s *Search) Spare(p *build.Package, tests []string, untouched bool) {
	s.spares, s.of(p).untouched = true, untouched
	for _, name := range tests {
		s.of(p).states[name].Unaffected = true
	}
}

// leastUse returns a low estimate of the steps that the seeds of t would take if the budget had no limit.
func (s *Search) leastUse(t *State) uint64 {
	const firstRunRatio = 2 // The first run of a process costs more than later ones.
	seeds := s.Count
	switch {
	case t.Deterministic, t.Obstructed:
		return 0
	case t.fewChoices:
		seeds = min(seeds, t.patience())
	}
	return min(ampleSteps, seeds*(t.firstSteps/firstRunRatio))
}

// forgoAllowance counts what an unaffected test would have used of its allowance as spent.
func (s *Search) forgoAllowance(t *State) {
	t.steps = max(t.steps, min(t.usableAllowance(), s.leastUse(t)))
}

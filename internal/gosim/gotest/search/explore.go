package search

import (
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/gosim/overlay"
)

// Most tests of an application start no goroutine, and many meet nothing at all that a seed decides. This file keeps
// track of how much each test has left to explore, so that the effort goes where seeds can still show something new.

// An exploration is what the runs of a test have shown about its choices. The zero value assumes that it has all.
type exploration struct {
	sequential bool // it has one goroutine; for a group, no member overlaps with another
	fewChoices bool // it neither reads the clock nor draws random numbers, which differ with every seed

	choices, setupChoices overlay.Choices // those of its first runs

	seen     map[uint64]bool // the hashes of the interleavings
	distinct int             // the number of interleavings
	nextSeed uint64          // the seed after the last one whose interleaving is known
	sinceNew uint64          // how many seeds have come after the last new interleaving
}

// classify records what the first runs of a test, r, have shown about its choices. The caller holds Search.mu.
func (t *State) classify(r *triage.Result, seen *runner.Observations) {
	// A child process and the real clock are beyond what the runtime sees, and a run that fails may end before a choice.
	isPartlyReal := t.RealTime || len(t.Apart) > 0 || r.Uses.Has(overlay.UsedChild)
	if t.IsGenerated() { // Each of its runs compares instances of its own.
		t.leftovers = leftoverNone
		t.closed.Store(r.Failure != nil) // Its constructor fails.
		return
	}
	if r.Failure != nil || r.Skipped != nil || r.OutOfTime || isPartlyReal {
		return
	}
	t.choices, t.setupChoices = seen.Choices, seen.SetupChoices
	t.sequential = t.choices&overlay.ChoseGoroutine == 0
	t.assume(t.choices | t.setupChoices)
}

// assume sets what follows for t if its seeds have to vary these choices.
func (t *State) assume(choices overlay.Choices) {
	t.fewChoices, t.Deterministic = choices&(overlay.ChoseClock|overlay.ChoseRandom) == 0, choices == 0
	// A process runs its setup once.
	t.isolated.Store(choices != 0 && t.choices == 0)
}

// leaveSetupTo is called with the members of a group. The seeds of the group vary the setup for all of them at once, so
// only their own choices count from now on.
func (s *Search) leaveSetupTo(members []*State) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range members {
		if t.setupChoices != 0 {
			t.assume(t.choices)
		}
	}
}

// classifyGroup is classify for a group that has had its first run. The caller holds s.mu.
func (s *Search) classifyGroup(group *State, seen *runner.Observations) {
	group.sequential, group.Deterministic = seen.Choices&overlay.ChoseOverlap == 0, true
	for _, name := range group.Together {
		t := s.of(group.Package).states[name]
		group.Deterministic = group.Deterministic && group.sequential && t.Deterministic && t.setupChoices == 0
	}
}

// NeedsNoSeeds reports whether a test gets no seeds of its own, because all would give the same run, or the
// runs that the base has.
func (s *Search) NeedsNoSeeds(t *State) bool {
	return t.Unaffected || t.Deterministic && !t.Current().RealTime && !s.namesSeeds()
}

// explore adds what the runs of a job have shown. The caller holds Search.mu.
func (t *State) explore(seen *runner.Observations) {
	const maxHashes = 1 << 16 // later ones count as new, so that a long search needs no more memory
	switch {
	case t.IsGroup():
		t.sequential = t.sequential && seen.Choices&overlay.ChoseOverlap == 0
	case t.sequential && seen.Choices&overlay.ChoseGoroutine != 0: // It does so only for certain random numbers.
		t.sequential, t.fewChoices = false, false
		if t.leftovers == leftoverNone {
			t.leftovers = leftoverUnknown
		}
	}
	if t.seen == nil {
		t.seen = map[uint64]bool{}
	}
	for _, run := range seen.Interleavings {
		if run.Seed < t.nextSeed { // It is run again, in a process of its own or to confirm a failure.
			continue
		}
		t.nextSeed, t.sinceNew = run.Seed+1, t.sinceNew+1
		if !t.seen[run.Hash] {
			t.distinct, t.sinceNew = t.distinct+1, 0
			if len(t.seen) < maxHashes {
				t.seen[run.Hash] = true
			}
		}
	}
}

// patience returns the number of seeds without a new interleaving after which a test with few choices is explored.
func (t *State) patience() uint64 {
	const allStrategies = 3 * 4 * 5 * 7 // see runner.Test.SeededSchedule
	if t.sequential {
		return firstBatch
	}
	return allStrategies
}

// isExplored reports whether further seeds are unlikely to bring anything new. See Search.effort.
func (t *State) isExplored(effort uint64) bool {
	return t.fewChoices && min(t.sinceNew, t.completed) >= effort*t.patience()
}

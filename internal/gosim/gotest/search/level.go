package search

import (
	"cmp"
	"context"
	"slices"

	"gyre/internal/gosim/gotest/build"
)

// Equal shares of the steps give a cheap test a hundred times the seeds of a costly one, whose pass then means little.
// So once the opening has shown what a seed of each test costs, each package gets a level: the number of seeds that its
// budget affords for nearly all tests. The tests below the level are lifted to it, and the others stop at a multiple of
// it.

// A test has too few seeds to mean much with fewer than MinSeeds, or if another has had over MaxSeedRatio times as
// many.
const (
	MinSeeds     = 10
	MaxSeedRatio = 10
)

// One concurrent test in costlyShare may stay below the level, so that it does not hold back the rest.
const costlyShare = 5

// enoughSeeds returns the highest level, at which no test can have too few seeds.
func (s *Search) enoughSeeds() uint64 { return max(s.Count/MaxSeedRatio, MinSeeds) }

// liftStarvedTests runs the seeds that bring the tests of each package to its level. It plans twice, since seeds may
// cost more than the first ones did.
func (s *Search) liftStarvedTests(ctx context.Context) {
	if s.Budget == 0 {
		return
	}
	s.propose(s.owedProbes(ctx))
	for range 2 {
		s.planLevels()
		s.runAllottedSeeds(ctx)
		s.endLifting()
	}
	s.stopAtMultipleOfLevel()
}

// stopAtMultipleOfLevel keeps the tests of a package that cannot afford the highest level from getting far ahead of the
// others, to which the remaining steps then go.
func (s *Search) stopAtMultipleOfLevel() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range s.tests {
		if level := s.of(t.Package).level; level < s.enoughSeeds() && !s.spares && !t.IsGenerated() {
			t.quota = max(MaxSeedRatio*level, openingSeeds)
		}
	}
}

// endLifting takes back the quotas of planLevels, and what the lifted tests have left of their allowances.
func (s *Search) endLifting() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range s.tests {
		if t.lifting {
			t.allowance = max(t.steps, 1)
		}
		t.lifting, t.quota = false, 0
	}
}

// owedProbes returns the round that probes the tests whose allowance has ended with a preview. That is the cheapest way
// to seeds that count, and it tells what further ones cost.
func (s *Search) owedProbes(ctx context.Context) Round {
	tests := slices.DeleteFunc(slices.Clone(s.tests), func(t *State) bool {
		return t.leftovers != leftoverUnknown || t.previewed == 0 || !t.canBatch() || t.IsStopped() ||
			s.packageExceedsBudget(t.Package, 0)
	})
	return Round{Count: uint64(len(tests)), Run: func(n uint64) Step {
		t := tests[n]
		s.mu.Lock()
		t.running++
		s.mu.Unlock()
		r := s.runOnWorker(ctx, t, seedJob{test: t, kind: probeState})
		s.recordUsage(r)
		return s.resultOf(t, r, nil)
	}}
}

// planLevels sets the level of each package, and gives the tests below it the allowance that they need. It is called
// when no test runs.
func (s *Search) planLevels() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for p, all := range s.statesByPackage() {
		tests := slices.DeleteFunc(slices.Clone(all), func(t *State) bool {
			isSimulated := t.ready && !t.closed.Load() && !t.Current().RealTime
			return !isSimulated || t.IsGroup() || t.Obstructed || t.IsGenerated() || s.NeedsNoSeeds(t)
		})
		level, lifted := s.chooseLevel(tests, s.stepsForLifting(p, all))
		s.of(p).level = level
		for _, t := range tests {
			t.quota, t.lifting = t.seedsAt(level), slices.Contains(lifted, t)
			if t.lifting { // Seeds vary, and the end of an allowance is not used.
				t.allowance = (t.steps + t.stepsToLift(level)*3/2) * 8 / 7
			}
		}
	}
}

// stepsForLifting returns the steps of a package that are neither spent nor promised to its group. all has its tests
// and groups. If only the tests that a change affects get seeds, those have had their shares by now, and the lifting
// comes on top.
func (s *Search) stepsForLifting(p *build.Package, all []*State) uint64 {
	const extraShare = 4 // one part in so many
	total, spent := s.packageSteps(), s.spentSteps(p, all)
	if s.spares {
		return total/extraShare - min(total/extraShare, spent-min(spent, total))
	}
	for _, t := range all {
		if t.IsGroup() && !t.sequential && s.canUseMoreSteps(t) {
			spent += t.allowance - min(t.allowance, t.steps)
		}
	}
	return total - min(total, spent)
}

// chooseLevel returns the highest level that steps afford for some tests, and those that are to be lifted to it. Half
// of the steps are held in reserve, by the tests' weights, for those that can use their part to get beyond the level.
// If even the lowest level is too high, it is for as many tests as the steps afford.
func (s *Search) chooseLevel(tests []*State, steps uint64) (level uint64, lifted []*State) {
	concurrent := uint64(0)
	for _, t := range tests {
		if !t.sequential {
			concurrent++
		}
	}
	// A test for which the lowest level takes over half of all is beyond help, and has no say.
	tests = slices.DeleteFunc(slices.Clone(tests), func(t *State) bool { return t.stepsToReach(MinSeeds) > steps/2 })
	mayStay := int(concurrent / costlyShare)
	for level = s.enoughSeeds(); ; level = max(level*3/4, MinSeeds) {
		left, reserves := steps, map[*State]uint64{}
		for _, t := range tests {
			if !t.sequential && !s.spares && s.canUseMoreSteps(t) {
				reserves[t] = min(steps/2/concurrent*t.weight()/maxWeight, t.stepsToReach(MaxSeedRatio*level))
				left -= reserves[t]
			}
		}
		starved := slices.DeleteFunc(slices.Clone(tests), func(t *State) bool { return t.stepsToLift(level) == 0 })
		slices.SortStableFunc(starved, func(a, b *State) int {
			return cmp.Compare(a.stepsToLift(level), b.stepsToLift(level))
		})
		lifted = nil
		for _, t := range starved {
			if more := max(t.stepsToLift(level), reserves[t]) - reserves[t]; more <= left {
				left, lifted = left-more, append(lifted, t)
			}
		}
		if len(starved)-len(lifted) <= mayStay || level == MinSeeds {
			return level, lifted
		}
	}
}

// seedsAt returns the seeds to which t is lifted if its package has that level. A small test that leaves state behind
// gets only the lowest. Each seed that counts needs a process there, and the same steps find more bugs in previews.
func (t *State) seedsAt(level uint64) uint64 {
	if t.leftovers == leftoverPossible && t.canBatch() && t.firstSteps < t.processSteps() {
		return MinSeeds
	}
	return level
}

// stepsToLift estimates what lifting t costs if its package has that level.
func (t *State) stepsToLift(level uint64) uint64 { return t.stepsToReach(t.seedsAt(level)) }

// stepsToReach estimates the cost of the seeds that t needs until so many count.
func (t *State) stepsToReach(seeds uint64) uint64 {
	missing := seeds - min(seeds, t.completed)
	switch {
	case missing == 0:
		return 0
	case t.canBatch() && t.leftovers != leftoverPossible: // The last seed of the batch is checked in another process.
		return 2*t.processSteps() + (missing+1)*t.stepsPerSeed()
	case t.freshRuns > 0:
		return missing * (t.freshSteps / t.freshRuns)
	}
	return missing * (t.processSteps() + max(t.firstSteps, t.stepsPerSeed()))
}

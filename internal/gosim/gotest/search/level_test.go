package search

import (
	"slices"
	"testing"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/testkit/check"
)

// searchOfCosts returns the default search of a package whose tests take so many steps for a seed.
func searchOfCosts(costs ...uint64) *Search {
	s := readyTests(Config{First: 1, Count: DefaultSeeds, Budget: DefaultBudget}, len(costs))
	for i, test := range s.tests {
		test.firstSteps, test.leftovers = costs[i], leftoverNone
	}
	return s
}

// spendInLevels is like spendBudget, but takes the stages of runAllSeeds.
func spendInLevels(s *Search) {
	lift := func() {
		for range 2 {
			s.planLevels()
			spendAllowances(s, 0)
			s.endLifting()
		}
		s.stopAtMultipleOfLevel()
	}
	if s.spares {
		spendBudget(s, 0)
		lift()
		return
	}
	s.allot(firstAllotment)
	s.opening = true
	spendAllowances(s, 0)
	s.opening = false
	lift()
	for range 2 {
		s.allot(1)
		spendAllowances(s, 0)
	}
}

// outcomeOf returns the seeds of each test, how many tests have too few, and the steps of all.
func outcomeOf(s *Search) (seeds []uint64, starved int, steps uint64) {
	for _, test := range s.tests {
		seeds, steps = append(seeds, test.completed), steps+test.steps
	}
	for _, n := range seeds {
		if n < max(MinSeeds, slices.Max(seeds)/MaxSeedRatio) {
			starved++
		}
	}
	return seeds, starved, steps
}

func TestStepsGoFromCheapTestsToStarvedOnes(t *testing.T) {
	repeat := func(n int, cost uint64) []uint64 { return slices.Repeat([]uint64{cost}, n) }
	for name, costs := range map[string][]uint64{
		"half are costly":      slices.Concat(repeat(5, 2000), repeat(5, 100_000)),
		"all can be lifted":    slices.Concat(repeat(7, 2000), repeat(3, 50_000)),
		"one is beyond help":   slices.Concat(repeat(6, 2000), repeat(3, 80_000), repeat(1, 5_000_000)),
		"a crowd of all kinds": slices.Concat(repeat(20, 500), repeat(10, 20_000), repeat(5, 200_000)),
	} {
		equal, leveled := searchOfCosts(costs...), searchOfCosts(costs...)
		spendBudget(equal, 0)
		spendInLevels(leveled)
		_, starvedBefore, stepsBefore := outcomeOf(equal)
		seeds, starved, steps := outcomeOf(leveled)
		if starved > len(costs)/costlyShare || starvedBefore <= len(costs)/costlyShare {
			t.Errorf("%s: %d tests have too few seeds, and %d with equal shares: %d", name, starved, starvedBefore, seeds)
		}
		if steps > max(stepsBefore, leveled.packageSteps())*21/20 {
			t.Errorf("%s: it took %d steps, and %d with equal shares", name, steps, stepsBefore)
		}
	}
}

func TestOneCostlyTestDoesNotHoldBackTheOthers(t *testing.T) {
	s := searchOfCosts(500, 500, 500, 500, 500, 1_000_000)
	spendInLevels(s)
	seeds, _, _ := outcomeOf(s)
	check.Equal(t, "seeds of the cheap tests", seeds[:5], slices.Repeat([]uint64{DefaultSeeds}, 5))
}

func TestAffectedTestsLoseNoSeedsToEachOther(t *testing.T) {
	costs := []uint64{2000, 2000, 2000, 60_000, 60_000, 60_000, 2000}
	equal, spared := searchOfCosts(costs...), searchOfCosts(costs...)
	spendBudget(equal, 0)
	spared.Spare(spared.listed[0], spared.listed[0].Selected[6:], false)
	spendInLevels(spared)
	before, _, _ := outcomeOf(equal)
	after, _, _ := outcomeOf(spared)
	for i := range 6 {
		if after[i] < before[i] || i == 3 && after[i] == before[i] {
			t.Errorf("the seeds are %d, and %d with equal shares", after, before)
		}
	}
}

func TestLiftingLeavesStepsForPreviews(t *testing.T) {
	s := searchOfCosts(slices.Repeat([]uint64{1000}, 40)...)
	for _, test := range s.tests {
		test.leftovers = leftoverPossible
	}
	spendInLevels(s)
	for _, test := range s.tests {
		if test.completed < MinSeeds || test.sharedSteps < test.steps/2 {
			t.Fatalf("%d seeds count, and %d previews took %d of %d steps", test.completed, test.previewed, test.sharedSteps, test.steps)
		}
	}
}

func TestLargeTestThatLeavesStateIsLiftedLikeAnyOther(t *testing.T) {
	_, test := oneTest(Config{}, timeShare{firstSteps: 2 * runner.StepsPerProcess, leftovers: leftoverPossible})
	check.Equal(t, "its seeds", test.seedsAt(200), 200)
}

func TestPreviewThatFailsAtOnceIsNotFinished(t *testing.T) {
	for leftovers, want := range map[leftoverVerdict]jobKind{leftoverPossible: freshSeeds, leftoverNone: previewSeeds} {
		s := searchOfCosts(1000)
		test := s.tests[0]
		test.leftovers = leftoverUnknown
		s.allot(1)
		job, _ := s.nextSeeds()
		rest := job
		rest.from, rest.n = job.from+1, job.n-1
		s.recordUsage(&jobResult{
			state: test, kind: job.kind, test: test.Test, seeds: 1, steps: runner.StepsPerProcess + 1000, shared: true, rest: &rest,
		})
		test.running++
		s.recordUsage(&jobResult{state: test, kind: probeState, test: test.Test, leftovers: leftovers})
		next, _ := s.nextSeeds()
		check.Equal(t, "the kind of the next job", next.kind, want)
		if leftovers == leftoverPossible {
			check.Equal(t, "the seeds that were previewed", test.previewed, 1)
		}
	}
}

func TestSeedOfATestThatLeavesStateCostsAProcess(t *testing.T) {
	const process = runner.StepsPerProcess
	_, test := oneTest(Config{}, timeShare{completed: 10, firstSteps: 3000, leftovers: leftoverNone})
	check.Equal(t, "in a shared process", test.stepsToReach(19), 2*process+10*test.stepsPerSeed())
	test.leftovers = leftoverPossible
	check.Equal(t, "in processes of their own", test.stepsToReach(19), 9*(process+3000))
	check.Equal(t, "when it has them", test.stepsToReach(10), 0)
}

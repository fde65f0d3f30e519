package search

import (
	"testing"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestSparingTestsSavesStepsAndTakesNoSeedsFromTheOthers(t *testing.T) {
	const tests, affected = 20, 4
	// The steps of a seed of the tests that are affected, and of the others.
	for _, steps := range [][2]uint64{{50_000, 50_000}, {50_000, 100}, {50_000, 1500}, {5000, 1_000_000}, {100, 50_000}} {
		run := func(spare bool) (seeds [affected]uint64, spent uint64) {
			s := readyTests(Config{First: 1, Count: DefaultSeeds, Budget: DefaultBudget}, tests)
			for i, test := range s.tests {
				test.firstSteps = steps[min(i/affected, 1)]
			}
			if p := s.listed[0]; spare {
				s.Spare(p, p.Selected[affected:], false)
			}
			spend(s, runner.StepTime)
			for i, test := range s.tests {
				if !test.Unaffected {
					spent += test.steps()
				}
				if i < affected {
					seeds[i] = test.completed
				} else if spare && test.assigned > 0 {
					t.Errorf("%v: an unaffected test got seeds", steps)
				}
			}
			return seeds, spent
		}
		all, spentOnAll := run(false)
		some, spentOnSome := run(true)
		for i := range affected {
			if some[i] < all[i] {
				t.Errorf("%v: an affected test got %d seeds instead of %d", steps, some[i], all[i])
			}
		}
		if steps[0] <= steps[1] && spentOnSome > spentOnAll/2 {
			t.Errorf("%v: the search took %d steps, and %d with all tests", steps, spentOnSome, spentOnAll)
		}
	}
}

func TestPackageRunsTogetherUnlessItIsUntouched(t *testing.T) {
	for _, untouched := range []bool{false, true} {
		f := fakerun.New(t, fakebin.Passes)
		s := searchOn(f, Config{First: 1, Count: 3, Budget: DefaultBudget}, "TestA", "TestB")
		s.Spare(f.Test.Package, []string{"TestA", "TestB"}, untouched)
		runAll(s, t)
		check.Equal(t, "runs together", len(s.groups) == 1, !untouched)
		check.Equal(t, "has its plain run", s.OwesPlainRun(f.Test.Package), false)
		check.Equal(t, "seeds", s.tests[0].completed+s.tests[1].completed, 0)
	}
}

func TestTestThatNeedsEarlierTestsIsAffectedWithThem(t *testing.T) {
	for _, untouched := range []bool{false, true} {
		s := readyTests(Config{Budget: DefaultBudget}, 1)
		s.Spare(s.listed[0], s.listed[0].Selected, untouched)
		r := &triage.Result{Test: s.tests[0].Test}
		r.Test.After = "TestEarlier"
		s.recordInitialJob(s.tests[0], r, &runner.Observations{}, 0)
		check.Equal(t, "unaffected", s.tests[0].Unaffected, untouched)
	}
}

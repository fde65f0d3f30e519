package gotest

import (
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/runner"
)

// spendBudget hands out jobs until none is left, and completes them without running anything. A seed of each test costs
// its firstSteps, and each step takes stepTime.
func spendBudget(s *search, stepTime time.Duration) {
	for range 3 {
		s.allot()
		for job, ok := s.nextSeeds(); ok; job, ok = s.nextSeeds() {
			steps := job.n*job.test.firstSteps + runner.StepsPerProcess
			if job.kind == freshSeeds {
				steps += (job.n - 1) * runner.StepsPerProcess
			}
			took := time.Duration(steps) * stepTime
			s.pool.CPU(job.test.Package).Add(int64(took))
			s.recordUsage(&jobResult{
				state: job.test, kind: job.kind, test: job.test.Test, seeds: job.n, steps: steps, took: took, cpu: took,
				shared: job.kind == sharedSeeds || job.kind == previewSeeds, leftovers: leftoverNone,
			})
		}
	}
}

// newBudgetSearch returns a search of a package with a small test and a heavy one.
func newBudgetSearch(budget time.Duration) (s *search, small, heavy *testState) {
	p := &build.Package{}
	c := &Config{First: 1, Count: 2000, Budget: budget}
	s = searchOf(c, runner.Test{Package: p, Name: "TestSmall"}, runner.Test{Package: p, Name: "TestHeavy"})
	small, heavy = s.tests[0], s.tests[1]
	small.quick, heavy.quick = true, true
	small.ready, small.firstSteps, heavy.ready, heavy.firstSteps = true, 400, true, 10_000_000
	return s, small, heavy
}

func TestBudgetGivesTheSameSeedsOnEveryMachine(t *testing.T) {
	for _, stepTime := range []time.Duration{10, 60, 160} {
		s, small, heavy := newBudgetSearch(30 * time.Second)
		spendBudget(s, stepTime)
		// The heavy test gets what the small one leaves of 120 million steps.
		if small.completed != 2000 || heavy.completed != 12 || s.wasCutByTime(small) || s.wasCutByTime(heavy) {
			t.Errorf("with %s for a step: %d and %d seeds", stepTime, small.completed, heavy.completed)
		}
		if small.freshSeeds < 30 || small.freshSeeds > 50 {
			t.Errorf("%d seeds had a fresh process", small.freshSeeds)
		}
	}
}

func TestCPUTimeCutsOnlyTheDefaultRun(t *testing.T) {
	const slow = 400 * time.Nanosecond
	s, small, heavy := newBudgetSearch(30 * time.Second)
	spendBudget(s, slow)
	if used := time.Duration(s.pool.CPU(heavy.Package).Load()); used > s.Budget || !s.wasCutByTime(heavy) || s.wasCutByTime(small) {
		t.Errorf("%s for %d and %d seeds", used, small.completed, heavy.completed)
	}
	s, _, heavy = newBudgetSearch(30 * time.Second)
	s.Accept = "later"
	spendBudget(s, slow)
	if s.wasCutByTime(heavy) {
		t.Errorf("a search that accepts its findings was cut after %d seeds", heavy.completed)
	}
	s, small, heavy = newBudgetSearch(0)
	spendBudget(s, slow)
	if small.completed != 2000 || heavy.completed != 2000 || s.wasCutByTime(heavy) {
		t.Errorf("without a budget: %d and %d seeds", small.completed, heavy.completed)
	}
}

func TestLongSearchKeepsUsingFreshProcesses(t *testing.T) {
	s, small, _ := newBudgetSearch(0)
	s.tests, s.Count = s.tests[:1], 1_000_000
	spendBudget(s, 1)
	if share := float64(small.freshSeeds*runner.StepsPerProcess) / float64(small.steps); share < 0.2 || share > 0.3 {
		t.Errorf("fresh processes had %.2f of the effort", share)
	}
}

func TestOnlyFreshSeedsCountIfStateIsLeftBehind(t *testing.T) {
	for _, c := range []struct {
		budget               time.Duration
		completed, previewed uint64
	}{
		{0, 2000, 0},
		{30 * time.Second, 420, 2000}, // the previews leave 19 million of ampleSteps
	} {
		s, small, _ := newBudgetSearch(c.budget)
		s.tests, small.leftovers = s.tests[:1], leftoverPossible
		spendBudget(s, 1)
		if small.completed != c.completed || small.freshSeeds != c.completed || small.previewed != c.previewed {
			t.Errorf("budget %v: %+v", c.budget, small.timeShare)
		}
	}
}

func TestSeedsAfterAFailureAreNotLost(t *testing.T) {
	s, small, _ := newBudgetSearch(0)
	s.tests, s.Count = s.tests[:1], 10
	job, _ := s.nextSeeds()
	rest := seedJob{test: small, kind: job.kind, from: 4, n: 7}
	s.recordUsage(&jobResult{state: small, kind: job.kind, test: small.Test, seeds: 3, rest: &rest})
	if next, ok := s.nextSeeds(); job.n != 10 || !ok || next.from != 4 || next.n != 7 {
		t.Errorf("after %+v comes %+v", job, next)
	}
	if next, ok := s.nextSeeds(); ok {
		t.Errorf("one job too many: %+v", next)
	}
}

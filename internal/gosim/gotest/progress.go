package gotest

import (
	"fmt"

	"gyre/internal/gosim/gotest/progress"
	"gyre/internal/gosim/gotest/runner"
)

// announce tells Config.Started that a test is about to run.
func (s *search) announce(t runner.Test) {
	if s.Started != nil {
		s.reporter.Lock()
		defer s.reporter.Unlock()
		s.Started(t)
	}
}

// reportProgress tells the user which tests are running, how many have finished, and the numbers of runs and findings.
func (s *search) reportProgress() {
	if s.Show == nil {
		return
	}
	p := progress.Status{Runs: s.pool.Runs.Load(), Tests: len(s.tests), Findings: int(s.published.Load())}
	s.mu.Lock()
	for _, t := range s.tests {
		switch {
		case t.occupied > 0: // Some worker is busy with it.
			p.Running = append(p.Running, t.Name)
		case s.needsNoMoreRuns(t):
			p.Finished++
		}
	}
	for _, group := range s.groups {
		if group.occupied > 0 {
			p.Running = append(p.Running, fmt.Sprintf("%d tests together", len(group.Together)))
		}
	}
	s.mu.Unlock()
	s.reporter.Report(p)
}

// needsNoMoreRuns reports whether t was skipped, hangs, or has used up its seeds or its time. The caller holds s.mu.
func (s *search) needsNoMoreRuns(t *testState) bool {
	if skippedOrHangs := t.closed.Load(); skippedOrHangs {
		return true
	}
	// Two kinds of tests want no seeds only because they have not got that far.
	awaitsFirstRun := !t.ready
	awaitsShareOfBudget := s.Budget > 0 && t.allowance == 0 && t.assigned == 0
	return !awaitsFirstRun && !awaitsShareOfBudget && !s.wantsSeeds(t)
}

package gotest

import (
	"fmt"
	"sync"
	"time"
)

// Progress says how far a search has come.
type Progress struct {
	Activity string   // what Gyre is doing while no test runs, such as compiling; the other fields are then zero
	Tests    int      // the number of tests
	Finished int      // how many of them have had their seeds
	Running  []string // the names of those that run now
	Runs     uint64   // the number of runs, including those for shrinking
	Findings int      // the number of findings that have occurred
}

// A progressReporter serializes the calls of Config.Show. Its mutex is also held while a failure is printed.
type progressReporter struct {
	sync.Mutex
	show func(Progress)
}

func (r *progressReporter) report(p Progress) {
	if r != nil && r.show != nil {
		r.Lock()
		defer r.Unlock()
		r.show(p)
	}
}

// announce tells Config.Started that a test is about to run.
func (s *search) announce(t Test) {
	if s.Started != nil {
		s.reporter.Lock()
		defer s.reporter.Unlock()
		s.Started(t)
	}
}

// everySecond calls report once a second, until the returned function is called.
func everySecond(report func()) (done func()) {
	stop := make(chan bool)
	go func() {
		for tick := time.Tick(time.Second); ; {
			select {
			case <-stop:
				return
			case <-tick:
				report()
			}
		}
	}()
	return func() { stop <- true }
}

// startActivity reports an activity and its elapsed time once a second, until the returned function is called.
func (r *progressReporter) startActivity(activity string) (done func()) {
	start := time.Now()
	return everySecond(func() {
		r.report(Progress{Activity: fmt.Sprintf("%s  %s", activity, time.Since(start).Round(time.Second))})
	})
}

// reportProgress tells the user which tests are running, how many have finished, and the numbers of runs and findings.
func (s *search) reportProgress() {
	if s.Show == nil {
		return
	}
	p := Progress{Runs: s.runs.Load(), Tests: len(s.tests), Findings: int(s.published.Load())}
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
	s.reporter.report(p)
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

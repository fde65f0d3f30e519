package dpor

// A Result says how far a search got and what it found.
type Result struct {
	Failing     []Switch // a failing schedule; nil if none was found, and empty if the default schedule fails
	Runs        int      // the number of schedules that were run
	Distinct    int      // the number of distinct interleavings (equivalence classes) among them
	Complete    bool     // the search finished: every equivalence class was run
	Bound       int      // all schedules with at most this many switches were run; -1 if not even the default one was
	NextPercent int      // the percentage of the schedules with one more switch that were run
	Gaps
}

// Gaps are observations that make a search incomplete even if it finishes, because the test does something whose
// interleavings the recorded accesses do not capture.
type Gaps struct {
	DataRace        *[2]uint64 // the program counters of the two sides of a data race; 0 stands for an atomic operation
	Sockets         bool       // the test used sockets
	Files           bool       // two goroutines used files concurrently
	WaitGroupReused bool       // an Add of a WaitGroup raced with a Wait
}

const (
	unprunedRuns    = 200 // the most runs in the first phase, which prunes nothing
	smallTestRuns   = 500 // the number of runs after which DPOR gives way to the bounded search
	preemptionBound = 2   // the bound of that search; nearly all concurrency bugs need no more switches
)

// A strategy enumerates the schedules of a test.
type strategy interface {
	// runNext runs the next schedule, and returns the run and the schedule. The run is nil if no schedule is left.
	runNext(Runner) (*Run, []Switch, error)
}

// Search runs schedules of a test until one fails, none is left, or outOfTime reports true. It has four phases:
//
//  1. Schedules with at most one switch, unpruned, since goroutines may share state that no run records.
//  2. DPOR for a few hundred runs, which finishes a small test.
//  3. All schedules within the preemption bound, which finds shallow bugs sooner than a depth-first search.
//  4. DPOR again, from where it stopped.
//
// A data race ends the search after the first phase, because the reduction is unsound for a test that has one.
//
// A switch is a scheduling choice other than the default. DPOR (dynamic partial-order reduction) skips schedules that
// only reorder independent operations.
func Search(run Runner, outOfTime func() bool) (*Result, error) {
	s := &searcher{Result: Result{Bound: -1}, run: run, outOfTime: outOfTime, classes: map[uint64]bool{}}
	unpruned, bounded, unbounded := newBoundedSearch(1), newBoundedSearch(preemptionBound), &dporSearch{}
	unpruned.noPruning = true
	foundDataRace := func() bool { return s.DataRace != nil }
	phases := []struct {
		strategy strategy
		until    func() bool
	}{
		{unpruned, func() bool { return s.Runs >= unprunedRuns }},
		{unbounded, func() bool { return foundDataRace() || s.Runs >= smallTestRuns }},
		{bounded, foundDataRace},
		{unbounded, foundDataRace},
	}
	for _, phase := range phases {
		if !s.runPhase(phase.strategy, phase.until) {
			break
		}
	}
	if len(s.Failing) > preemptionBound { // a shorter schedule may fail too
		s.runPhase(bounded, foundDataRace)
	}
	return &s.Result, s.err
}

// A searcher accumulates the Result over the phases of a search.
type searcher struct {
	Result
	run       Runner
	outOfTime func() bool
	classes   map[uint64]bool
	err       error
}

// runPhase runs the schedules of a strategy until phaseDone reports true or the strategy has none left. It reports
// whether the search should continue with another phase, which it should not after a failure, an error, the
// deadline, or a complete exploration.
func (s *searcher) runPhase(st strategy, phaseDone func() bool) bool {
	bounded, isBounded := st.(*boundedSearch)
	for !phaseDone() {
		if s.outOfTime() {
			return false
		}
		run, schedule, err := st.runNext(s.run)
		switch {
		case run != nil && run.Failed:
			s.addRun(run)
			s.Failing = append([]Switch{}, schedule...)
			return false
		case err != nil:
			s.err = err
			return false
		case run == nil:
			// No schedule is left. That completes the search, unless a bound cut some off.
			s.Complete = !isBounded || !bounded.truncated
			return !s.Complete
		}
		s.addRun(run)
		// Record up to how many switches all schedules have run, and the progress at the next depth.
		if isBounded && bounded.completedDepth() >= s.Bound {
			s.Bound, s.NextPercent = bounded.completedDepth(), 100*bounded.done/len(bounded.current)%100
		}
	}
	return true
}

// addRun counts a run and its equivalence class, and merges its gaps into the result.
func (s *searcher) addRun(run *Run) {
	hb := analyze(run)
	s.classes[hb.class] = true
	s.Runs, s.Distinct = s.Runs+1, len(s.classes)
	s.Sockets = s.Sockets || hb.Sockets
	s.Files = s.Files || hb.Files
	s.WaitGroupReused = s.WaitGroupReused || hb.WaitGroupReused
	if s.DataRace == nil {
		s.DataRace = hb.DataRace
	}
}

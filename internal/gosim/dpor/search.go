package dpor

import "errors"

// A Result says how far a search got and what it found.
type Result struct {
	Failed      bool // the last run failed
	Runs        int  // the number of schedules that were run
	Distinct    int  // the number of distinct interleavings (equivalence classes) among them
	Complete    bool // the search finished: every equivalence class was run
	Bound       int  // all schedules with at most this many switches were run; -1 if not even the default one was
	NextPercent int  // the percentage of the schedules with one more switch that were run
	Gaps
}

// Gaps are observations that make a search incomplete even if it finishes, because the test does something whose
// interleavings the recorded accesses do not capture.
type Gaps struct {
	DataRace        *DataRace
	Sockets         bool // the test used sockets
	Files           bool // two goroutines used files concurrently
	WaitGroupReused bool // an Add of a WaitGroup is not ordered with a Wait, or with the Done that needs it
	Parallel        bool // the test lets other tests run at the same time
}

const (
	smallTestRuns   = 500 // the number of runs after which DPOR shares its time with the bounded search
	boundedShare    = 3   // from then on, one run in so many belongs to that search
	preemptionBound = 2   // the bound of that search; nearly all concurrency bugs need no more switches
	unprunedRuns    = 200 // the most runs without any reduction, for a test to which the reduction does not apply
)

// A strategy enumerates the schedules of a test.
type strategy interface {
	// runNext runs the next schedule. The result is nil if no schedule is left.
	runNext(analyzer) (*happensBefore, error)
	// complete reports whether the strategy has covered every interleaving, once no schedule is left.
	complete() bool
}

// An analyzer runs a schedule and analyzes the run.
type analyzer func([]Switch) (*happensBefore, error)

// These errors end a strategy, and are not returned to the caller.
var (
	errStop         = errors.New("a run has failed, or no time is left")
	errSignalSentOn = errors.New("a channel that was taken for a signal is sent on")
)

// ErrTooLarge means that the vector clocks of a run would need too much memory.
var ErrTooLarge = errors.New("a run has too many operations for its number of goroutines")

// maxCost limits the Cost of a run, so that its vector clocks take at most 64 MB.
const maxCost = 1 << 23

// Cost returns the number of steps of the run times the number of goroutines that it starts. The time and the memory
// that its analysis needs grow with that.
func (r *Run) Cost() int {
	goroutines := 1
	for i := range r.Steps {
		for _, a := range r.Steps[i].Accesses {
			if a.Op == Starts {
				goroutines++
			}
		}
	}
	return goroutines * len(r.Steps)
}

// Search runs schedules of a test until one fails, none is left, or outOfTime reports true.
//
// It uses DPOR, which is depth-first: in a large test it only varies the last steps. So after a few hundred runs it
// takes turns with the bounded search, which finds shallow bugs anywhere and can say how much it has covered.
//
// If the test has a data race or misuses a WaitGroup, steps that seem independent are not. The search then ends with
// some schedules that have few switches, without any reduction.
func Search(run Runner, outOfTime func() bool) (*Result, error) {
	s := &searcher{run: run, outOfTime: outOfTime}
	// The search assumes that unbuffered channels are only ever closed. It starts over whenever a run refutes that for
	// a channel.
	err := errSignalSentOn // so that the loop runs at least once
	for errors.Is(err, errSignalSentOn) {
		// Forget the interleavings seen so far. A Bound of -1 means that not even the default schedule has been run.
		s.classes, s.Bound, s.NextPercent = map[uint64]bool{}, -1, 0
		err = s.reduce()
	}
	if !errors.Is(err, errStop) && (s.DataRace != nil || s.WaitGroupReused) {
		err = s.enumerate()
	}
	if errors.Is(err, errStop) {
		err = nil
	}
	return &s.Result, err
}

// A searcher accumulates the Result over the strategies of a search.
type searcher struct {
	Result
	run       Runner
	outOfTime func() bool
	sites     signalSites
	classes   map[uint64]bool // the fingerprints of the interleavings so far
}

// reduce explores the schedules of the test with two searches that take turns: DPOR (optimal), and a breadth-first
// search (bounded) over the number of switches, which are departures from the default schedule. It stops when one of
// them has covered every interleaving, both have ended, or there is a data race. It keeps the coverage in s.Result up
// to date.
func (s *searcher) reduce() error {
	optimal, bounded := &optimalSearch{}, newBoundedSearch(preemptionBound)
	ended := map[strategy]bool{}
	finished := func() bool { return s.Complete || s.DataRace != nil || ended[optimal] && ended[bounded] }
	for turn := 0; !finished(); turn++ {
		var next strategy = optimal
		// DPOR gets all of the first runs, which are enough for a small test, and most of the later ones.
		isBoundedTurn := !ended[bounded] && turn >= smallTestRuns && turn%boundedShare == 0
		if isBoundedTurn || ended[optimal] {
			next = bounded
		}
		hb, err := next.runNext(s.analyze)
		if err != nil {
			return err
		}
		if hb == nil { // it has no schedule left
			ended[next], s.Complete = true, next.complete()
		}
		s.updateBound(bounded)
	}
	return nil
}

// updateBound records how far the bounded search has come: all schedules with up to s.Bound switches have been run, and
// s.NextPercent of those with one more.
func (s *searcher) updateBound(bounded *boundedSearch) {
	s.Bound = max(s.Bound, 0) // The first run of DPOR is the schedule without switches.
	if bounded.completedDepth() >= s.Bound {
		s.Bound = bounded.completedDepth()
		percentOfLevel := 100 * bounded.done / len(bounded.current)
		s.NextPercent = percentOfLevel % 100 // 100% of one level is 0% of the next
	}
}

// enumerate runs the first schedules in the order of their number of switches.
func (s *searcher) enumerate() error {
	unpruned := newBoundedSearch(preemptionBound)
	unpruned.noPruning = true
	for range unprunedRuns {
		hb, err := unpruned.runNext(s.analyze)
		if hb == nil && !errors.Is(err, errSignalSentOn) {
			return err
		}
	}
	return nil
}

// analyze runs the test under a schedule and returns the happens-before relation of the run. It counts the run and its
// equivalence class in the result, and notes there what makes the search incomplete. It returns errStop if the run
// fails or no time is left.
func (s *searcher) analyze(schedule []Switch) (*happensBefore, error) {
	if s.outOfTime() {
		return nil, errStop
	}
	run, err := s.run(schedule)
	if err != nil {
		return nil, err
	}
	s.Runs++
	if run.Failed {
		s.Failed = true
		return nil, errStop
	}
	if run.Cost() > maxCost {
		return nil, ErrTooLarge
	}

	// The analysis assumes that some channels (signals) are only ever closed. If this run sends on one, the equivalence
	// classes found so far are wrong, and Search must start over.
	signals, refuted := s.sites.learn(run)
	if refuted && len(s.classes) > 0 {
		return nil, errSignalSentOn
	}
	hb := analyze(run, signals)
	s.classes[hb.class] = true
	s.Distinct = len(s.classes)
	s.Sockets = s.Sockets || hb.Sockets
	s.Files = s.Files || hb.Files
	s.WaitGroupReused = s.WaitGroupReused || hb.WaitGroupReused
	s.Parallel = s.Parallel || hb.Parallel
	if s.DataRace == nil {
		s.DataRace = hb.DataRace
	}
	return hb, nil
}

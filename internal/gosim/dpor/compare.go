package dpor

import (
	"errors"
	"fmt"
	"math"
)

// ErrTooMany means that a search did not finish within its limit of runs.
var ErrTooMany = errors.New("too many schedules")

// ErrMissed means that DPOR and the bounded search found different sets of interleavings.
var ErrMissed = errors.New("an interleaving was missed")

// CrossCheck explores a test twice, with DPOR and with the bounded search without a bound, using at most maxRuns
// runs for each. It returns the number of distinct interleavings, and whether the bounded search finished too.
//
// It returns ErrMissed if the two disagree, which means that this package has a bug or that the runs do not record
// every access. It is meant for tests.
func CrossCheck(run Runner, maxRuns int) (distinct int, finished bool, err error) {
	// Search learns over time which channels are only ever closed, and lets their receivers commute. That is off here
	// (nil), so that both searches have the same equivalence from the start.
	analyzed := func(schedule []Switch) (*happensBefore, error) {
		r, err := run(schedule)
		if err != nil {
			return nil, err
		}
		return analyze(r, nil), nil
	}
	byDPOR, err := collectClasses(&optimalSearch{}, analyzed, maxRuns)
	if err != nil {
		return 0, false, err
	}
	byBound, err := collectClasses(newBoundedSearch(math.MaxInt), analyzed, maxRuns)
	finished = err == nil
	if !finished && !errors.Is(err, ErrTooMany) {
		return 0, false, err
	}
	for class, schedule := range byBound {
		if _, ok := byDPOR[class]; !ok {
			return 0, false, fmt.Errorf("%w: schedule %v is not among the %d that DPOR found", ErrMissed, schedule, len(byDPOR))
		}
	}
	if finished && len(byBound) < len(byDPOR) {
		return 0, false, fmt.Errorf("%w: the bounded search finds %d of %d", ErrMissed, len(byBound), len(byDPOR))
	}
	return len(byDPOR), finished, nil
}

// collectClasses runs a strategy to its end and returns one schedule for each equivalence class that it reached.
// After maxRuns runs it returns the classes so far and ErrTooMany.
func collectClasses(s strategy, run analyzer, maxRuns int) (map[uint64][]Switch, error) {
	seen := map[uint64][]Switch{}
	for range maxRuns {
		hb, err := s.runNext(run)
		if hb == nil || err != nil {
			return seen, err
		}
		seen[hb.class] = hb.run.switchesBefore(len(hb.steps))
	}
	return seen, ErrTooMany
}

// Package exhaustive runs every interleaving of a test, or says why that cannot be done.
package exhaustive

import (
	"errors"
	"fmt"

	"gyre/internal/gosim/dpor"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/overlay"
)

// Result is the result of the exhaustive search for a test in which it found no failure.
type Result struct {
	dpor.Result
	Obstacle error // why the search cannot cover the test, however long it runs; nil if it can
	Isolated bool  // state survives from one run to the next, so each run had its own process

	// fairInterleavings is set for a test that polls. It is the number of interleavings of a complete search in which a
	// goroutine that yields always lets another one run, or 0 if that search was not complete either.
	fairInterleavings int
	// leaksUnchecked means that the test has tolerated leaks, and that the search for its other leaks has not finished.
	leaksUnchecked bool
}

// Obstacles to an exhaustive search. The build and the runs report others.
var (
	errStateSurvives = errors.New("state survives between runs")
	errSockets       = errors.New("it uses sockets")
	errFiles         = errors.New("two goroutines use files concurrently")
	errWaitGroup     = errors.New("a WaitGroup is reused, or added to, while another goroutine may wait for it")
	errParallel      = errors.New("it calls t.Parallel, and may share state with other tests")
)

// Proven reports whether every interleaving of the test passes.
func (e *Result) Proven() bool {
	return e.Obstacle == nil && e.Complete && !e.Failed && !e.leaksUnchecked
}

// String says what the search has shown, or why it could not finish.
func (e *Result) String() string {
	if e.leaksUnchecked && (e.Obstacle == nil || e.fairInterleavings > 0) {
		return e.coverage() + "; not checked in all of them: leaks besides the tolerated ones"
	}
	return e.coverage()
}

func (e *Result) coverage() string {
	switch {
	// The test polls, so the search finished only under the assumption that yielding is fair.
	case e.fairInterleavings > 0:
		return fmt.Sprintf("%v; if every yield lets another goroutine run, %s", e.Obstacle, allPass(e.fairInterleavings))
	case e.Obstacle != nil:
		return e.Obstacle.Error()
	case e.Failed:
		return "the search stopped at a failure"
	case e.Complete:
		return allPass(e.Distinct)
	// e.Bound is the number of preemptions up to which all schedules were run; negative if none was.
	case e.Bound < 0:
		return "no time was left for the search"
	}
	s := fmt.Sprintf("all schedules with at most %d preemptions pass", e.Bound)
	switch e.Bound {
	case 0:
		s = "the schedule with 0 preemptions passes"
	case 1:
		s = "all schedules with at most 1 preemption pass"
	}
	if e.NextPercent > 0 {
		s += fmt.Sprintf(", and %d%% of those with %d", e.NextPercent, e.Bound+1)
	}
	if e.Isolated {
		return s + fmt.Sprintf(" (%d runs, one process each, because %v)", e.Runs, errStateSurvives)
	}
	return s + fmt.Sprintf(" (%d runs)", e.Runs)
}

// allPass says that a test has n interleavings, and that they pass.
func allPass(n int) string {
	if n == 1 {
		return "the only interleaving passes"
	}
	return fmt.Sprintf("all %d interleavings pass", n)
}

// Search searches the interleavings of a test until outOfTime reports true, and returns a failing run if it finds
// one. A test that polls has infinitely many interleavings, so it is searched again under a fairness assumption: a
// goroutine that calls runtime.Gosched resumes only after another has run.
func Search(w *runner.Worker, t runner.Test, outOfTime func() bool) (*Result, *runner.FailedRun) {
	e, failed := explore(w, t, 0, outOfTime)
	if n, ok := errors.AsType[runner.NoteError](e.Obstacle); !ok || n.Kind != diagnose.NotePolling {
		return e, failed
	}
	fair, failed := explore(w, t, overlay.FairYield, outOfTime)
	if fair.Obstacle == nil && fair.Complete {
		e.fairInterleavings, e.leaksUnchecked = fair.Distinct, fair.leaksUnchecked
	}
	return e, failed
}

// explore searches the interleavings of a test with dynamic partial-order reduction (DPOR), adding modes to the
// scheduler's options. It returns the result and a failing run, if it finds one. If runs that share a process influence
// each other in a way that their logs do not show, it starts over with a process for each run.
func explore(w *runner.Worker, t runner.Test, modes overlay.Modes, outOfTime func() bool) (*Result, *runner.FailedRun) {
	if t.Package.FullBinary != "" { // That binary can also log accesses to the variables of libraries.
		modes |= overlay.LogLibraries
	}
	attempt := func(configure func(*runner.Session)) (e *Result, failed *runner.FailedRun, err error) {
		r := w.NewSession(t, modes)
		configure(r)
		found, err := dpor.Search(r.Run, outOfTime)
		r.Stop()
		e = &Result{Result: *found, Obstacle: obstacle(t.Package, found), Isolated: r.Isolated}
		// A failure counts only if it also occurs in a new process.
		if found.Failed {
			failed, err = r.Confirm()
		}
		return e, failed, err
	}

	e, failed, err := attempt(func(*runner.Session) {})
	if errors.Is(err, dpor.ErrNondeterministic) {
		e, failed, err = attempt(func(r *runner.Session) { r.Isolated = true })
	}
	// The obstacle tells the user why the search is incomplete. A data race is a more useful reason than the error.
	if err != nil && e.Result.DataRace == nil {
		e.Obstacle = err
	}
	// Telling other leaks from the tolerated ones is slow, so it gets the time that is left.
	e.leaksUnchecked = t.AlwaysLeaks && t.WholeProcess
	if e.leaksUnchecked && e.Complete && failed == nil && err == nil {
		strict, leaked, err := attempt((*runner.Session).CheckAllLeaks)
		e.leaksUnchecked, failed = err != nil || !strict.Complete, leaked
	}
	return e, failed
}

// obstacle returns the reason why even a finished exhaustive search may have missed interleavings, or nil. The reason
// is either an interaction between goroutines that the search saw but cannot reorder, or a way of building the package
// that keeps accesses from being recorded.
func obstacle(p *build.Package, found *dpor.Result) error {
	switch {
	case found.Sockets:
		return errSockets
	case found.Files:
		return errFiles
	case found.DataRace != nil:
		return errors.New(describeDataRace(p, found.DataRace))
	case found.WaitGroupReused:
		return errWaitGroup
	case p.FullBuildErr != nil:
		return p.FullBuildErr
	// The test calls t.Parallel and was searched alone, so its interleavings with other tests were not explored.
	case found.Parallel && found.Complete && len(p.TestNames) > 1:
		return fmt.Errorf("%w; alone, %s", errParallel, allPass(found.Distinct))
	}
	return nil
}

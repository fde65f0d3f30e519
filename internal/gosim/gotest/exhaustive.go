package gotest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/dpor"
	"gyre/internal/gosim/overlay"
)

// Exhaustive is the result of the exhaustive search for a test in which it found no failure.
type Exhaustive struct {
	dpor.Result
	Obstacle error // why the search cannot cover the test, however long it runs; nil if it can
	Isolated bool  // state survives from one run to the next, so each run had its own process

	// fairInterleavings is set for a test that polls. It is the number of interleavings of a complete search in which a
	// goroutine that yields always lets another one run, or 0 if that search was not complete either.
	fairInterleavings int
}

// Obstacles to an exhaustive search. The runtime reports others, see noteError.
var (
	errStateSurvives = errors.New("state survives between runs")
	errLogFull       = errors.New("a run has too many operations")
	errRunTooLong    = errors.New("a run takes too long")
	errSockets       = errors.New("it uses sockets")
	errFiles         = errors.New("two goroutines use files concurrently")
	errWaitGroup     = errors.New("a WaitGroup is reused, or added to, while another goroutine may wait for it")
	errRaceFlag      = errors.New("-race hides atomic operations from the search")
	errGCFlags       = errors.New("-gcflags hides atomic operations and variables from the search")
	errParallel      = errors.New("it calls t.Parallel, and may share state with other tests")
	errSeedsOnly     = errors.New("examples, fuzz tests and Ginkgo suites run with seeds only")
	errRealTime      = errors.New("it runs in real time")
	errMaybeArtifact = errors.New("a schedule fails, but the simulation may be the cause")
)

// A noteError is an obstacle that the runtime has reported. Its position is ready to be printed.
type noteError struct{ note }

func (e noteError) Error() string {
	text := e.text
	if e.kind == notePolling {
		text = "it polls in a loop"
	}
	if e.at != "" {
		text += " at " + e.at
	}
	return text
}

// Proven reports whether every interleaving of the test passes.
func (e *Exhaustive) Proven() bool { return e.Obstacle == nil && e.Complete }

// String says what the search has shown, or why it could not finish.
func (e *Exhaustive) String() string {
	switch {
	// The test polls, so the search finished only under the assumption that yielding is fair.
	case e.fairInterleavings > 0:
		return fmt.Sprintf("%v; if every yield lets another goroutine run, %s", e.Obstacle, allPass(e.fairInterleavings))
	case e.Obstacle != nil:
		return e.Obstacle.Error()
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

// FoundExhaustively reports whether reversing races found the failure, in the exhaustive search or in feedback.go, and
// not a seed.
func (f *Failure) FoundExhaustively() bool { return f.Modes&overlay.Exhaustive != 0 }

// exploreAll searches the interleavings of a test until outOfTime reports true, and returns a failing run if it finds
// one. A test that polls has infinitely many interleavings, so it is searched again under a fairness assumption: a
// goroutine that calls runtime.Gosched resumes only after another has run.
func (w *worker) exploreAll(t Test, outOfTime func() bool) (*Exhaustive, *failedRun) {
	e, failed := w.explore(t, 0, outOfTime)
	if n, ok := errors.AsType[noteError](e.Obstacle); !ok || n.kind != notePolling {
		return e, failed
	}
	fair, failed := w.explore(t, overlay.FairYield, outOfTime)
	if fair.Proven() {
		e.fairInterleavings = fair.Distinct
	}
	return e, failed
}

// explore searches the interleavings of a test with dynamic partial-order reduction (DPOR), adding modes to the
// scheduler's options. It returns the result and a failing run, if it finds one. If runs that share a process influence
// each other in a way that their logs do not show, it starts over with a process for each run.
func (w *worker) explore(t Test, modes overlay.Modes, outOfTime func() bool) (*Exhaustive, *failedRun) {
	if t.Package.fullBinary != "" { // That binary can also log accesses to the variables of libraries.
		modes |= overlay.LogLibraries
	}
	attempt := func(processPerRun bool) (e *Exhaustive, failed *failedRun, err error) {
		r := w.newScheduleRunner(t, modes)
		r.isolated = processPerRun
		found, err := dpor.Search(r.run, outOfTime)
		r.stopProcess()
		e = &Exhaustive{Result: *found, Obstacle: t.Package.obstacle(found), Isolated: r.isolated}
		// A failure counts only if it also occurs in a new process.
		if found.Failed {
			failed, err = r.confirm()
		}
		return e, failed, err
	}

	const sharedProcess, ownProcesses = false, true
	e, failed, err := attempt(sharedProcess)
	if errors.Is(err, dpor.ErrNondeterministic) {
		e, failed, err = attempt(ownProcesses)
	}
	// The obstacle tells the user why the search is incomplete. A data race is a more useful reason than the error.
	if err != nil && e.Result.DataRace == nil {
		e.Obstacle = err
	}
	return e, failed
}

// obstacle returns the reason why even a finished exhaustive search may have missed interleavings, or nil. The reason
// is either an interaction between goroutines that the search saw but cannot reorder, or a way of building the package
// that keeps accesses from being recorded.
func (p *Package) obstacle(found *dpor.Result) error {
	switch {
	case found.Sockets:
		return errSockets
	case found.Files:
		return errFiles
	case found.DataRace != nil:
		return errors.New(p.describeDataRace(found.DataRace))
	case found.WaitGroupReused:
		return errWaitGroup
	case p.fullBuildErr != nil:
		return p.fullBuildErr
	// The test calls t.Parallel and was searched alone, so its interleavings with other tests were not explored.
	case found.Parallel && found.Complete && len(p.testNames) > 1:
		return fmt.Errorf("%w; alone, %s", errParallel, allPass(found.Distinct))
	}
	return nil
}

// buildFully compiles the binary in which an exhaustive search sees the variables of all modules and of the standard
// library. overlayFile is as for buildTests. Without that binary the search still looks for failures, but proves
// nothing.
func (p *Package) buildFully(ctx context.Context, overlayFile string) {
	switch {
	case p.detectsRaces():
		p.fullBuildErr = errRaceFlag
	case slices.ContainsFunc(p.Flags, func(f string) bool { return strings.HasPrefix(f, "-gcflags") }):
		p.fullBuildErr = errGCFlags
	case p.binary != "":
		overlayJSON, flags := overlay.FullyInstrumented(overlayFile)
		binary := p.binary + ".full"
		args := []string{"test", "-c", "-vet=off", "-overlay", overlayJSON, "-o", binary}
		if _, err := goCommand(ctx, slices.Concat(args, flags, p.Flags, p.Args)); err != nil {
			p.fullBuildErr = fmt.Errorf("its dependencies do not compile with instrumentation: %w", err)
			return
		}
		p.fullBinary = binary
	}
}

// exhaustiveRuns returns the round that searches the interleavings of each test. A test gets ten seconds or, if the
// search has a time limit, an equal share of half of that. The other half is left to seeds.
func (s *search) exhaustiveRuns(ctx context.Context) round {
	perTest := 10 * time.Second
	if s.For > 0 && len(s.tests) > 0 {
		// Several tests are searched at once, one on each worker.
		perTest = s.For / 2 * time.Duration(min(s.Workers, len(s.tests))) / time.Duration(len(s.tests))
	}
	explore := func(t *testState) *jobResult {
		r := &jobResult{test: t.Test}
		// A closed test has been skipped.
		if t.closed.Load() || !t.isRepeatable() {
			r.test.Exhaustive = &Exhaustive{Obstacle: errSeedsOnly}
			return r
		}
		if t.RealTime {
			r.test.Exhaustive = &Exhaustive{Obstacle: errRealTime}
			return r
		}
		w, release := s.acquireWorker(t, s.deadline())
		defer release()
		end := time.Now().Add(perTest)
		outOfTime := func() bool { return time.Now().After(end) || w.outOfTime() || ctx.Err() != nil }
		r.test.Exhaustive, r.failure = w.exploreAll(t.Test, outOfTime)
		// Do not report a failure that the simulation itself may have caused. The search with seeds looks into that.
		if r.failure != nil && w.mayBeArtifact(r.test, r.failure) {
			r.test.Exhaustive, r.failure = &Exhaustive{Obstacle: errMaybeArtifact}, nil
		}
		return r
	}
	return round{Count: uint64(len(s.tests)), Run: func(n uint64) runResult {
		t := s.tests[n]
		r := explore(t)
		return s.resultOf(t, r, func() {
			s.mu.Lock()
			defer s.mu.Unlock()
			t.Test = r.test
		})
	}}
}

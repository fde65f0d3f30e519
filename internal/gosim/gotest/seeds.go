package gotest

import (
	"context"
	"fmt"
	"time"

	"gyre/internal/gosim/overlay"
)

// A jobResult is the result of one job of the search, which runs one test one or more times.
type jobResult struct {
	state            *testState
	test             Test          // the test, updated with what the job has learned
	seeds            uint64        // the number of seeds that were completed
	took             time.Duration // the duration of the job
	skipped          *SkippedTest  // set if the test must be skipped; it takes precedence over failure
	failure          *failedRun    // set if a run failed
	needsIsolation   bool          // each seed needs its own process
	nondeterministic bool          // the same seed gave different runs
	quick            bool          // a run takes less than a second
	outOfTime        bool          // the deadline passed before the job could finish
}

// A failedRun is a run of a test that failed, with what is needed to repeat it.
type failedRun struct {
	schedule overlay.RunConfig
	file     string // the file from which the schedule was loaded, if any
	outcome  Outcome
}

// runSeeds runs a test with n consecutive seeds, and stops at the first failure. If the test allows it, one process
// runs the whole batch. A seed that fails there is repeated in a process of its own. If it passes then, or if runs turn
// out to influence each other, all seeds are run again in separate processes.
func (w *worker) runSeeds(ctx context.Context, t *testState, from, n uint64) *jobResult {
	test := t.current()
	r := &jobResult{test: test}
	if n >= minBatch && t.canBatch() && w.repeat == 1 {
		passed, batch := w.runBatched(test, from, n)
		r.seeds = passed
		if batch == batchMatches {
			return r
		}
		if batch == batchFirstDiffers {
			// Only the first run in a process differs, as with one-time initialization. That needs isolated runs only
			// once.
			alreadyHandled := t.firstRunDiffers.Swap(true)
			if alreadyHandled {
				return r
			}
		}
		if passed < n {
			r.failure = w.trySeed(test, from+passed)
			if r.failure != nil || w.outOfTime() {
				return r
			}
		}
		r.seeds = 0
		if batch == batchFirstDiffers {
			t.isolatedSeeds.Store(seedsToIsolate)
		} else {
			r.needsIsolation = true
		}
	}
	// Run each seed w.repeat times, each in its own process. Repetitions with different hashes show nondeterminism.
	hash := uint64(0)
	for i := uint64(0); i < n*uint64(w.repeat) && ctx.Err() == nil; i++ {
		schedule := t.seededSchedule(from + i/uint64(w.repeat))
		o := w.confirmAlone(test, schedule, w.run(test, schedule))
		if o.outOfTime {
			break
		}
		r.seeds = i/uint64(w.repeat) + 1
		// Count down the seeds that still need their own process.
		t.isolatedSeeds.Add(-1)
		if o.Failed {
			r.failure = &failedRun{schedule, "", o}
			break
		}
		r.nondeterministic = r.nondeterministic || i%uint64(w.repeat) > 0 && o.Hash != hash
		hash = o.Hash
	}
	return r
}

// trySeed runs a test with one seed in a new process. It returns the run if it failed, and otherwise nil.
func (w *worker) trySeed(t Test, seed uint64) *failedRun {
	schedule := t.seededSchedule(seed)
	if o := w.confirmAlone(t, schedule, w.run(t, schedule)); o.Failed {
		return &failedRun{schedule, "", o}
	}
	return nil
}

// minBatch is the smallest number of seeds for which a shared process saves time, since checking a batch takes up
// to three more runs.
const minBatch = 4

// seedsToIsolate is how many seeds get a process of their own when the first run in a process differs from later
// ones. Only that run may execute one-time initialization, which needs its share of schedules too.
const seedsToIsolate = 100

// A batchResult says how runs that share a process compare with runs in separate processes.
type batchResult int

const (
	batchDiffers      batchResult = iota // a run failed, or depends on the runs before it
	batchMatches                         // the runs are the same as in separate processes
	batchFirstDiffers                    // the runs depend only on whether they are the first in their process
)

// runBatched runs n consecutive seeds in as few processes as possible. It returns how many passed, which is n unless
// one failed or time ran out, and whether sharing a process changed the runs. A failure counts as such a change until
// the caller has repeated it alone.
func (w *worker) runBatched(t Test, from, n uint64) (passed uint64, result batchResult) {
	for passed < n {
		runs := w.runInOneProcess(t, from+passed, n-passed)
		for _, r := range runs {
			if r.Failed {
				return passed, batchDiffers
			}
			passed++
		}
		switch {
		case w.outOfTime():
			return passed, batchMatches
		case passed < n && uint64(len(runs)) < overlay.RunsMax: // the process died in the next run
			return passed, batchDiffers
		case passed == n:
			return passed, w.checkBatch(t, from+n-1, runs[len(runs)-1].Hash)
		}
	}
	return passed, batchMatches
}

// checkBatch repeats the last seed of a batch, whose schedule had the given hash: first in a new process and, if
// that differs, as the second run of a process.
func (w *worker) checkBatch(t Test, seed, hash uint64) batchResult {
	if o := w.run(t, t.seededSchedule(seed)); o.outOfTime || !o.Failed && o.Hash == hash {
		return batchMatches
	}
	if r := w.runInOneProcess(t, seed-1, 2); w.outOfTime() || len(r) == 2 && !r[1].Failed && r[1].Hash == hash {
		return batchFirstDiffers
	}
	return batchDiffers
}

// runInOneProcess runs up to n seeds in a single process, which exits at the first failure. It returns the runs
// that finished.
func (w *worker) runInOneProcess(t Test, from, n uint64) []overlay.Run {
	var schedules []overlay.RunConfig
	for seed := from; seed < from+min(n, overlay.RunsMax); seed++ {
		o := t.seededSchedule(seed)
		if t.WholeProcess {
			o.StandaloneStart = startTime(o)
		}
		schedules = append(schedules, o)
	}
	c, _ := w.testCommand(t, "-test.failfast", "-test.count", fmt.Sprint(len(schedules)))
	w.board.AttachBatch(c, schedules)
	// A shared lock on the package's directory suffices.
	_, unlock := t.Package.lockDir(false)
	defer unlock()
	_ = w.supervise(c) // the caller repeats a failing seed in its own process
	runs := w.board.Runs()
	w.runs.Add(uint64(len(runs)))
	return runs
}

// canBatch reports whether one process may run many seeds of the test.
func (t *testState) canBatch() bool {
	return t.isRepeatable() && t.quick && t.After == "" && !t.current().RealTime &&
		!t.isolated.Load() && t.isolatedSeeds.Load() <= 0
}

// failureRate runs a failing test with seeds 1 to 50 and returns how many it ran and how many failed. It stops at
// end, but gets at least two seconds. Each seed has its own process, so that runs are independent.
func (w *worker) failureRate(ctx context.Context, t Test, end time.Time) (sampled, failing uint64) {
	const maxSeeds, minTime = 50, 2 * time.Second
	if earliestEnd := time.Now().Add(minTime); end.Before(earliestEnd) {
		end = earliestEnd
	}
	for sampled < maxSeeds && ctx.Err() == nil && time.Now().Before(end) {
		sampled++
		if w.trySeed(t, sampled) != nil {
			failing++
		}
	}
	return sampled, failing
}

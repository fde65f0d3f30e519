package search

import (
	"context"
	"slices"
	"time"

	"gyre/internal/gosim/dpor"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/gosim/overlay"
)

// A jobResult is the result of one job of the search, which runs one test one or more times.
type jobResult struct {
	state         *State
	kind          jobKind
	leftovers     leftoverVerdict // the result of a probe
	test          runner.Test     // the test, updated with what the job has learned
	seeds         uint64          // the number of seeds that were completed
	steps         uint64          // their cost
	seen          runner.Observations
	shared        bool                // they shared processes
	becamePreview bool                // they were meant to count, but sharing a process has changed them
	took          time.Duration       // the duration of the job
	cpu           time.Duration       // the CPU time of its seeds, or of its run under the default schedule
	skipped       *triage.SkippedTest // set if the test must be skipped; it takes precedence over failures
	failure       *runner.FailedRun   // set if the job ended with a run that failed
	seedFailures  []*runner.FailedRun // the seeds that failed in a way that the test had not shown before
	failedSeeds   failedSeeds         // all that failed
	// the seeds that the job has left undone, so that its failures are reported at once
	rest             *seedJob
	endedEarly       bool // the process of a plain run has ended before all its tests had run
	outOfTime        bool // its seeds did not all fit into the time
	hangs            bool // the watchdog had to stop a run, which ends the job
	nondeterministic bool // the same seed gave different runs

}

// hasNews reports whether the job has found something that should not wait for its remaining seeds.
func (r *jobResult) hasNews() bool { return r.hangs || len(r.seedFailures) > 0 }

// A sighting is a symptom that a test has shown, with or without delays. A seed that only repeats one is of no
// interest.
type sighting struct {
	symptom string
	delays  bool // the run's configuration allowed delays
}

// hasSeen reports whether the test has already shown all that a failed run shows.
func (t *State) hasSeen(schedule overlay.RunConfig, o *diagnose.Outcome) bool {
	return !slices.ContainsFunc(o.Symptoms, func(s diagnose.Symptom) bool {
		_, seen := t.sightings.Load(sighting{s.Name, runner.InjectsDelays(schedule)})
		return !seen
	})
}

// HasShown reports whether a seed or a hint of the test, and not just of a part, has had the symptom with that name.
func (t *State) HasShown(symptom string) bool {
	_, plainly := t.sightings.Load(sighting{symptom, false})
	_, withDelays := t.sightings.Load(sighting{symptom, true})
	return plainly || withDelays
}

// wasCutWhileFailing reports whether a limit has ended a run in which something new had already gone wrong.
func (t *State) wasCutWhileFailing(schedule overlay.RunConfig, o *diagnose.Outcome) bool {
	return !t.hasSeen(schedule, &diagnose.Outcome{Symptoms: o.Unconfirmed})
}

// addFailure adds a failed seed to the result r of a job, unless the test has already shown all that it shows.
func (t *State) addFailure(r *jobResult, schedule overlay.RunConfig, o diagnose.Outcome) {
	if !t.hasSeen(schedule, &o) {
		r.seedFailures = append(r.seedFailures, &runner.FailedRun{Schedule: schedule, Outcome: o})
	}
	for _, s := range o.Symptoms {
		t.sightings.Store(sighting{s.Name, runner.InjectsDelays(schedule)}, true)
	}
	r.hangs = r.hangs || o.Stopped()
}

// runJob does one job of the search for a test: it tries the preemptions that made other tests fail, checks whether
// runs leave state behind in their process, or runs a range of seeds.
func runJob(w *runner.Worker, ctx context.Context, job seedJob) (r *jobResult) {
	before := w.CPU
	switch job.kind {
	case applyHints:
		r = tryHints(w, job.test, job.hints, job.hintSteps)
		r.kind = applyHints
	case probeState:
		r = probeLeftovers(w, job.test)
		r.kind = probeState
	default:
		r = runSeeds(w, ctx, job)
		r.cpu = w.CPU - before
		r.outOfTime = r.seeds < job.n && !r.hasNews() && w.OverBudget != nil && w.OverBudget(r.cpu)
		// The job stopped early so that its failure is reported at once. Hand back the remaining seeds as a new job.
		if len(r.seedFailures) > 0 && r.seeds < job.n && !r.hangs {
			rest := job
			rest.from, rest.n = job.from+r.seeds, job.n-r.seeds
			r.rest = &rest
		}
	}
	r.state = job.test
	return r
}

// runSeeds runs the seeds of a job until one fails in a new way. If the job allows it, many seeds share a process,
// which is faster. Otherwise, or if those runs turn out to influence each other, each seed gets a process of its own.
func runSeeds(w *runner.Worker, ctx context.Context, job seedJob) *jobResult {
	t := job.test
	r := &jobResult{test: t.Current(), kind: job.kind}
	sharingPays := job.kind == sharedSeeds && job.n >= minBatch && t.canBatch()
	if job.kind == previewSeeds || sharingPays {
		if finished := runShared(w, ctx, job, r); finished {
			return r
		}
	}
	for ; r.seeds < job.n && !r.hasNews() && ctx.Err() == nil; r.seeds++ {
		inTime := runFresh(w, t, job.from+r.seeds, r)
		if !inTime {
			break
		}
	}
	return r
}

// runShared runs the seeds of a job in shared processes, and decides in r whether they count. It reports false if they
// must now be run again, each in a process of its own.
//
// The seeds of a preview only serve to find failures early. Later jobs repeat them, so a preview is always finished.
func runShared(w *runner.Worker, ctx context.Context, job seedJob, r *jobResult) (finished bool) {
	switch batch := runBatched(w, ctx, job, r); {
	case batch == batchMatches: // sharing changed nothing
		r.shared = true
	case batch == batchFirstDiffers: // only the first run of a process is special, so the seeds count
		job.test.firstRunDiffers.Store(true)
		r.shared = true
	case batch == batchUnconfirmed && job.mayBecomePreview: // a seed failed only while it shared a process
		r.kind, r.shared, r.becamePreview = previewSeeds, true, true
		r.seeds++ // that seed
	case batch == batchDiffers && job.mayBecomePreview && job.kind == sharedSeeds:
		// The runs influence each other. To repeat them all in processes of their own would cost many times their budget.
		r.kind, r.shared, r.becamePreview = previewSeeds, true, true
	default: // The runs influence each other. Discard them, and stop sharing processes for this test.
		job.test.isolated.Store(true)
		r.seeds = 0
		return job.kind == previewSeeds
	}
	return true
}

// runFresh runs a seed w.repeat times, each in a new process, and adds the cost and any new failure to r. If the hashes
// of the runs differ, it marks the test as nondeterministic in r. It reports false if time ran out first.
func runFresh(w *runner.Worker, t *State, seed uint64, r *jobResult) bool {
	schedule, previousHash := r.test.SeededSchedule(seed), uint64(0)
	for i := range w.Repeat {
		before := w.Steps
		o := w.Run(r.test, schedule)
		r.steps += w.Steps - before
		if t.wasCutWhileFailing(schedule, &o) {
			o = w.Confirm(r.test, schedule)
		}
		// A new failure may be due to another test that used the same files at the same time.
		if o.Failed && !t.hasSeen(schedule, &o) {
			o = w.ConfirmAlone(r.test, schedule, o)
		}
		if o.OutOfTime {
			return false
		}
		t.addFailure(r, schedule, o)
		r.failedSeeds.add(seed, &o)
		if i > 0 && o.Hash != previousHash {
			r.nondeterministic = true
		}
		previousHash = o.Hash
	}
	return true
}

// minBatch is the smallest number of seeds for which a shared process saves time, since checking a batch takes up
// to three more runs.
const minBatch = 4

// batchAfterFailure is the most seeds that a process gets after a seed of its job has failed.
const batchAfterFailure = 200

// A batchResult says how runs that share a process compare with runs in separate processes.
type batchResult int

const (
	batchDiffers      batchResult = iota // a run depends on the runs before it
	batchMatches                         // the runs are the same as in separate processes
	batchFirstDiffers                    // the runs depend only on whether they are the first in their process
	batchUnconfirmed                     // a seed has failed in the shared process, and passed in its own
)

// runBatched runs the seeds of a job in as few processes as possible, and adds their number, cost and failures to r.
// The result says whether sharing a process changed the runs. If time runs out first, it is batchMatches.
//
// A seed that fails in a new way is repeated in a process of its own. If it passes there, the failure is unconfirmed,
// which ends the job. Only a preview, whose passing seeds do not count anyway, tolerates a few such failures: the
// first run of a process fills caches and pools, so a real bug may need another seed there.
func runBatched(w *runner.Worker, ctx context.Context, job seedJob, r *jobResult) batchResult {
	const seedsPerUnconfirmed = 10 // with fewer, shared processes save too little
	test, unconfirmed := r.test, uint64(0)
	isPreview := job.kind == previewSeeds
	for r.seeds < job.n && !r.hasNews() && ctx.Err() == nil && !w.OutOfTime() {
		wanted := nextBatchSize(job, r)
		passed, last := runBatch(w, job, wanted, r)
		switch {
		case job.test.wasCutWhileFailing(test.SeededSchedule(job.from+r.seeds), &last): // It is repeated below.
		case last.OutOfTime:
			return batchMatches
		// All seeds are done. Repeat the last one to check that the runs before it did not influence its interleaving.
		case r.seeds == job.n && passed > 1 && !isPreview && !test.IsGenerated() &&
			w.Seen.Choices&overlay.ChoseGoroutine != 0:
			stepsBefore := w.Steps
			result := checkBatch(w, test, job.from+job.n-1, last.Hash)
			r.steps += w.Steps - stepsBefore
			return result
		case passed == wanted:
			continue
		}
		// The next seed did not pass. Unless its failure is a known one, repeat it in a process of its own.
		schedule := test.SeededSchedule(job.from + r.seeds)
		if isKnown := last.Failed && job.test.hasSeen(schedule, &last); isKnown {
			r.failedSeeds.add(job.from+r.seeds, &last)
			r.seeds++
			continue
		}
		again := w.Confirm(test, schedule)
		again = w.ConfirmAlone(test, schedule, again) // rules out interference from other tests
		switch {
		case again.OutOfTime:
			return batchMatches
		case again.Failed:
			job.test.addFailure(r, schedule, again)
			r.failedSeeds.add(job.from+r.seeds, &again)
		case !isPreview:
			return batchUnconfirmed
		case unconfirmed > r.seeds/seedsPerUnconfirmed+1: // the test probably cannot be repeated at all
			return batchDiffers
		default:
			unconfirmed++
		}
		r.seeds++
	}
	return batchMatches
}

// nextBatchSize returns how many seeds the next process of a job should run, given its result r so far. Each failure
// ends a process. After the first, preparing thousands of runs for each process would cost more than running them.
func nextBatchSize(job seedJob, r *jobResult) uint64 {
	remaining := min(job.n-r.seeds, job.test.maxBatch())
	if hadFailure := r.seeds > 0; hadFailure {
		return min(remaining, batchAfterFailure)
	}
	return remaining
}

// runBatch runs the next n seeds of a job in one process, and adds the cost and the seeds that passed to r. Its results
// are those of RunInOneProcess.
func runBatch(w *runner.Worker, job seedJob, n uint64, r *jobResult) (passed uint64, last diagnose.Outcome) {
	stepsBefore := w.Steps
	passed, last = w.RunInOneProcess(r.test, job.from+r.seeds, n)
	r.seeds += passed
	r.steps += w.Steps - stepsBefore
	return passed, last
}

// checkBatch repeats the last seed of a batch, whose schedule had the given hash: first in a new process and, if
// that differs, as the second run of a process.
func checkBatch(w *runner.Worker, t runner.Test, seed, hash uint64) batchResult {
	if o := w.Run(t, t.SeededSchedule(seed)); o.OutOfTime || !o.Failed && o.Hash == hash {
		return batchMatches
	}
	if passed, last := w.RunInOneProcess(t, seed-1, 2); last.OutOfTime || passed == 2 && last.Hash == hash {
		return batchFirstDiffers
	}
	return batchDiffers
}

// probeLeftovers finds out whether a run of a test leaves state behind that could hide a bug from later runs in the
// same process. It records and compares a few runs in one process: the default schedule, and some in which two racing
// operations are swapped (reversals). If that cannot be done, the test is assumed to leave state behind.
func probeLeftovers(w *runner.Worker, t *State) *jobResult {
	const (
		maxReversals  = 8
		reversalSteps = 400_000 // the limit on their total cost, in scheduling steps
		maxSlowdown   = 20      // how many times as long as a seed one of these runs may take
	)
	r := &jobResult{test: t.Current(), leftovers: leftoverPossible, steps: t.processSteps()}
	runner := w.NewSession(r.test, overlay.FairYield)
	// An address that the collector has freed and reused would look like an object that has survived.
	runner.Env = []string{"GOGC=off", "GOMEMLIMIT=512MiB"}
	// A reversal may make the test spin. Give up soon then, since this check is only meant to save time.
	runner.Timeout = min(w.Timeout, time.Second+maxSlowdown*t.timePerSeed())
	defer runner.Stop()
	stepsPerRun := max(2*t.firstSteps, 1) // recording doubles the cost
	runAndCharge := func(schedule []dpor.Switch) (*dpor.Run, error) {
		r.steps += stepsPerRun
		return runner.RunOnce(schedule)
	}
	reversals := min(maxReversals, reversalSteps/(2*stepsPerRun)) // each is run twice
	if mayLeave, err := dpor.MayLeaveState(runAndCharge, int(reversals)); err == nil && !mayLeave {
		r.leftovers = leftoverNone
	}
	return r
}

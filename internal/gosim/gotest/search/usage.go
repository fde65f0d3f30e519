package search

import (
	"slices"
	"time"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
)

// A usage counts the seeds, the steps and the time that an entry of the queue has had.
type usage struct {
	ready    bool          // the test has completed its default schedule, and can get seeds
	occupied int           // the number of workers that are busy with it, for whatever reason
	took     time.Duration // the time that all workers have spent on it
	seedTime time.Duration // the part of that which went into its seeds
	cpu      time.Duration // the CPU time of its default schedule and its seeds

	assigned   uint64    // the number of seeds that were handed to workers
	completed  uint64    // the number of seeds that have been run
	previewed  uint64    // the number of seeds that were assigned as previewSeeds
	freshSeeds uint64    // the number of seeds that were assigned a process of their own
	forgone    uint64    // see forgoJob
	resumable  []seedJob // the remainders of jobs that ended at a failure; their seeds count as assigned

	// These are the steps of the seeds that shared processes, with the probe, and of those that had their own. They
	// include estimates for the jobs that are under way.
	sharedSteps, freshSteps uint64
	sharedCost, freshCost   uint64 // of one seed in the last job of that kind; 0 before the first
	firstSteps              uint64 // the cost of the default schedule without that of its process
	setupSteps              uint64 // the cost of the initialization and the TestMain of a process

	leftovers   leftoverVerdict
	hintsTried  int  // the number of the package's hints that it has been given
	interrupted bool // the limit on CPU time has ended one of its jobs

	exploration
}

func (u *usage) steps() uint64 { return u.sharedSteps + u.freshSteps }

// account returns the steps to which a kind of job is charged.
func (u *usage) account(kind jobKind) *uint64 {
	if kind == freshSeeds {
		return &u.freshSteps
	}
	return &u.sharedSteps
}

// A seedJob is a range of seeds for a test, or other work in their place.
type seedJob struct {
	test     *State
	kind     jobKind
	from, n  uint64
	estimate uint64 // the steps that it was charged when it was assigned

	hints     []schedule.Hint
	hintSteps uint64 // what trying them may cost; 0 without a budget

	// mayBecomePreview is set if the test has no other job meanwhile, so that the seeds can be assigned again.
	mayBecomePreview bool
}

// charge adds steps, which are negative for a refund, to the accounts of t and of its package. What a test in real time
// costs differs between machines, and must not change the seeds of the others. The caller holds s.mu.
func (s *Search) charge(t *State, kind jobKind, steps int64) {
	*t.account(kind) += uint64(steps)
	switch p := s.of(t.Package); {
	case t.Current().RealTime:
	case t.sequential:
		p.sequentialSteps += steps
	default:
		p.steps += steps
	}
}

// recordUsage adds the seeds, the steps and the time of a finished job to the totals of its entry.
func (s *Search) recordUsage(job seedJob, r *jobResult) {
	s.mu.Lock()
	defer s.mu.Unlock()
	t, steps := job.test, r.steps
	if s.For > 0 || r.test.RealTime { // Time is what they compete for.
		steps = uint64(r.took / runner.StepTime)
	}
	s.charge(t, job.kind, int64(steps)-int64(job.estimate))
	t.updateLeftovers(r)
	t.explore(&r.seen)
	t.interrupted = t.interrupted || r.outOfTime
	t.took += r.took
	t.cpu += r.cpu
	// A test that has meanwhile moved to real time starts over, so its simulated seeds do not count.
	if r.test.RealTime == t.Current().RealTime {
		s.countSeeds(job, r)
		s.recordFailedSeeds(t, r)
		t.noteCost(r, steps)
	}
}

// countSeeds counts the seeds that a job has run, and keeps those that it has left.
func (s *Search) countSeeds(job seedJob, r *jobResult) {
	t := job.test
	if r.seeds > 0 {
		t.seedTime += r.took
	}
	if r.kind != previewSeeds {
		t.completed += r.seeds
	} else if job.mayBecomePreview { // A probe may let the previews count, so they must be those that have run.
		first, _ := s.seedsOf(t)
		t.previewed = job.from - first + r.seeds
		return
	}
	if r.rest != nil {
		t.resumable = append(t.resumable, *r.rest)
	}
}

// noteCost notes what a seed has cost in a job that took so many steps.
func (t *State) noteCost(r *jobResult, steps uint64) {
	switch {
	case r.seeds == 0:
	case r.shared:
		t.sharedCost = max((steps-min(steps, t.processSteps()))/r.seeds, 1)
	default:
		t.freshCost = steps / r.seeds
	}
}

// timePerSeed returns the mean CPU time of the test's runs so far.
func (t *State) timePerSeed() time.Duration {
	return max(t.cpu/time.Duration(t.completed+t.previewed+1), 1)
}

// moveToRealTime replaces a test by its real-time version, which starts again from the first seed. Only the first
// call for a test has an effect.
func (s *Search) moveToRealTime(t *State, realTimeTest runner.Test) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if t.moved.Load() == nil {
		t.moved.Store(&realTimeTest)
		t.assigned, t.completed, t.resumable, t.freshCost, t.seedTime = 0, 0, nil, 0, 0
	}
}

// updateLeftovers records what a finished job has shown about whether the test's runs leave state behind in their
// process. If they may, a seed that passed in a shared process is only a preview (t.previewed), and must be run again
// in a process of its own before it counts (t.completed). The caller holds search.mu.
func (t *State) updateLeftovers(r *jobResult) {
	if r.kind == probeState { // the job was a check for such state
		t.leftovers = r.leftovers
		previewsAreAhead := t.previewed > t.assigned
		if r.leftovers == leftoverNone && previewsAreAhead {
			// Sharing was harmless, so the previews count, and their seeds need not be handed out again.
			t.assigned, t.completed = t.previewed, t.previewed
			t.previewed = 0
		}
	}
	if r.becamePreview { // a seed ran differently in the shared process than in its own, so runs do affect each other
		t.leftovers = leftoverPossible
		// Count the seeds of this job as previews, and take them back so that they are handed out again.
		t.previewed = t.completed + r.seeds
		t.assigned = t.completed
	}
}

// SeedRange returns the least and the greatest number of seeds that a test has completed, leaving out tests that
// failed, were skipped, have not finished their first run or need no seeds. Tests in real time get fewer seeds, so they
// count only if there are no others.
func (s *Search) SeedRange(hasFailed func(*State) bool) (least, most uint64) {
	var simulated, all []uint64
	for _, t := range s.tests {
		skippedOrHung, failed := t.closed.Load() || t.Obstructed, hasFailed(t)
		if t.ready && !skippedOrHung && !failed && !s.NeedsNoSeeds(t) {
			all = append(all, t.completed)
			if !t.Current().RealTime {
				simulated = append(simulated, t.completed)
			}
		}
	}
	switch {
	case len(simulated) > 0:
		return slices.Min(simulated), slices.Max(simulated)
	case len(all) > 0:
		return slices.Min(all), slices.Max(all)
	}
	return 0, 0
}

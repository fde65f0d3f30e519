package search

import (
	"cmp"
	"context"
	"slices"
	"time"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
)

// A timeShare counts the seeds, the steps and the time that a test has had. The search uses it to share them fairly.
type timeShare struct {
	ready     bool          // the test has completed its default schedule, and can get seeds
	assigned  uint64        // the number of seeds that were handed to workers
	completed uint64        // the number of seeds that have been run
	running   int           // the number of jobs with seeds that it has now
	occupied  int           // the number of workers that are busy with it, for whatever reason
	took      time.Duration // the time that all workers have spent on it
	seedTime  time.Duration // the part of that which went into its seeds
	cpu       time.Duration // the CPU time of its default schedule and its seeds

	resumable   []seedJob // the remainders of jobs that ended at a failure; their seeds count as assigned
	leftovers   leftoverVerdict
	previewed   uint64 // the number of seeds that were assigned as previewSeeds
	freshSeeds  uint64 // the number of seeds that were assigned a process of their own
	steps       uint64 // the cost of the completed seeds
	sharedSteps uint64 // the part of that which was spent in processes that ran many seeds
	sharedRuns  uint64 // the number of seeds that these have run
	batches     uint64 // and the number of their jobs
	freshSteps  uint64 // the part that was spent in processes of one seed each
	freshRuns   uint64 // the number of those
	firstSteps  uint64 // the cost of the default schedule without that of its process
	setupSteps  uint64 // the cost of the initialization and the TestMain of a process
	allowance   uint64 // with Config.Budget, the number of steps that the test may use
	quota       uint64 // and the number of seeds at which it stops for now; 0 for none
	lifting     bool   // it is being lifted to its quota, so all its steps go to seeds that count
	hintsTried  int    // the number of the package's hints that it has been given
	interrupted bool   // the limit on CPU time has ended one of its jobs

	exploration
}

// A seedJob is a range of seeds for a test, or other work in their place.
type seedJob struct {
	test    *State
	kind    jobKind
	from, n uint64

	hints     []schedule.Hint
	hintSteps uint64 // what trying them may cost; 0 without a budget

	// mayBecomePreview is set if the test has no other job meanwhile, so that the seeds can be assigned again.
	mayBecomePreview bool
}

// runAllSeeds runs seeds until no test wants more. The caller has allotted a part of the budget. The rest goes to the
// tests that are starved, and then to those that have the most left to explore. The tests that a change affects must
// not lose seeds to each other, so there the order is the opposite.
func (s *Search) runAllSeeds(ctx context.Context) {
	const reallotments = 2
	if s.spares {
		s.runAllottedSeeds(ctx)
	} else {
		s.liftStarvedTests(ctx)
	}
	for range reallotments {
		s.allot(1)
		s.runAllottedSeeds(ctx)
	}
	if s.spares {
		s.liftStarvedTests(ctx)
	}
	s.mu.Lock()
	s.seedsDone = true
	s.mu.Unlock()
	s.runAllottedSeeds(ctx)
}

func (s *Search) runAllottedSeeds(ctx context.Context) {
	// A round stops as soon as it has a worker too many. A test that was busy then, or has moved to real time, may want
	// more seeds.
	for ctx.Err() == nil && !s.ended && s.seedsRemain() {
		s.propose(s.seedRuns(ctx))
	}
}

// runOpeningSeeds runs the first few seeds of each test ahead of the more expensive search that reverses races, because
// they find most bugs. This changes when a seed is run, but not which seeds are. It does nothing unless the search has
// a CPU budget or a time limit.
func (s *Search) runOpeningSeeds(ctx context.Context) {
	setOpening := func(on bool) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.opening = on
	}
	if s.Budget > 0 || s.For > 0 {
		// While s.opening is set, a test stops getting seeds after its first few; see hasHadOpening.
		setOpening(true)
		s.runAllottedSeeds(ctx)
		setOpening(false)
	}
}

// hasHadOpening reports whether runOpeningSeeds is running and is done with a test. The caller holds s.mu.
func (s *Search) hasHadOpening(t *State) bool {
	// A group would find the bugs of its members too, and shrinking them there costs far more.
	hasHadTime := s.Budget == 0 && t.seedTime >= 2*batchTime // A slow test has no allowance that would stop it.
	return s.opening && (t.IsGroup() || t.assigned+t.previewed >= ampleSeeds || hasHadTime)
}

// nextSeeds picks the test that has the fewest workers and has used the least time, and assigns it its next seeds. It
// reports false if no test can get any now.
func (s *Search) nextSeeds() (job seedJob, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var t *State
	for _, candidate := range slices.Concat(s.tests, s.groups) {
		// With a CPU budget, a test has one job at a time. Each job then depends on the cost of the previous one, and not on
		// the timing of the workers.
		awaitsOwnJob := s.Budget > 0 && candidate.running > 0
		if !s.hasWork(candidate) || awaitsOwnJob {
			continue
		}
		if t == nil || compareTurns(candidate, t) < 0 {
			t = candidate
		}
	}
	if t == nil {
		return job, false
	}
	t.running++
	return s.assignJob(t), true
}

// assignJob returns the next job of a test that has work, and counts that work as handed out. In order of preference,
// the job tries the places where a preemption or delay has made some test fail (hints), finishes an interrupted job, or
// continues with new seeds. The caller holds s.mu.
func (s *Search) assignJob(t *State) seedJob {
	if hints := s.untriedHints(t); len(hints) > 0 {
		t.hintsTried += len(hints)
		return seedJob{test: t, kind: applyHints, hints: hints, hintSteps: s.hintSteps(t.Package)}
	}
	if len(t.resumable) > 0 {
		job := t.resumable[0]
		t.resumable = t.resumable[1:]
		return job
	}
	return s.newSeedJob(t)
}

// newSeedJob returns a job of the kind that nextJobKind chooses for t, and counts its seeds as handed out. The caller
// holds s.mu.
func (s *Search) newSeedJob(t *State) seedJob {
	job := seedJob{test: t, kind: s.nextJobKind(t), mayBecomePreview: s.Budget > 0}
	switch job.kind {
	case probeState: // it runs no seeds, but checks whether runs may share a process
		t.leftovers = leftoverProbing
	case previewSeeds: // these seeds may have to be run again, so they are counted separately
		job.from, job.n = s.seedsAfter(t, t.previewed, s.batchSize(t, t.previewed))
		t.previewed += job.n
	case freshSeeds:
		job.from, job.n = s.seedsAfter(t, t.assigned, s.freshJobSize(t))
		t.assigned += job.n
		t.freshSeeds += job.n
	default:
		job.from, job.n = s.seedsAfter(t, t.assigned, s.batchSize(t, t.completed))
		t.assigned += job.n
	}
	return job
}

// seedsAfter returns the next range of seeds for a test that has had handedOut of them. The range has the wanted size,
// or less if that would exceed the test's limit.
func (s *Search) seedsAfter(t *State, handedOut, wanted uint64) (from, n uint64) {
	first, count := s.seedsOf(t)
	if s.Count > 0 { // 0 means no limit
		wanted = min(wanted, count-handedOut)
	}
	if t.quota > handedOut {
		wanted = min(wanted, t.quota-handedOut)
	}
	return first + handedOut, wanted
}

// obstructedSeeds is the most seeds that a test gets if it cannot run to its end. Each needs a process.
const obstructedSeeds = 100

// seedsOf returns the seeds that a test or a group may get. If it gets only the first seeds of a range, then those are
// divided among the shards too. count means nothing unless s.Count is set.
func (s *Search) seedsOf(t *State) (first, count uint64) {
	whole := s.Undivided()
	if whole.Count == 0 {
		whole = Whole{First: s.First, Count: s.Count}
	}
	switch {
	case t.IsGroup():
		whole.Count = max(min(whole.Count, groupSeeds), whole.Count/groupShare)
	case t.Obstructed:
		whole.Count = min(whole.Count, obstructedSeeds)
	}
	return whole.Shard.Range(whole.First, whole.Count)
}

// seedLimit returns the count of seedsOf.
func (s *Search) seedLimit(t *State) uint64 {
	_, count := s.seedsOf(t)
	return count
}

// compareTurns orders tests by whose turn it is. Each gets some seeds that count before any gets more. Among those that
// have not had any seeds, the quickest goes first.
func compareTurns(a, b *State) int {
	return cmp.Or(cmp.Compare(a.running, b.running), cmp.Compare(min(a.completed, 1), min(b.completed, 1)),
		cmp.Compare(a.usage(), b.usage()), cmp.Compare(a.cpu, b.cpu))
}

// usage returns the time by which a test is compared with others. A test is entitled to time in proportion to its
// weight, and a group to a share of its members' time.
func (t *State) usage() time.Duration {
	return t.seedTime / time.Duration(max(1, len(t.Together)/(groupShare-1))) * maxWeight / time.Duration(t.weight())
}

// hasWork reports whether a test can get another job. The caller holds s.mu.
func (s *Search) hasWork(t *State) bool {
	return !s.hasHadOpening(t) && (s.wantsSeeds(t) || len(s.untriedHints(t)) > 0)
}

// wantsSeeds reports whether a test has finished its first run, and has seeds and time left. The caller holds s.mu.
func (s *Search) wantsSeeds(t *State) bool {
	if t.closed.Load() || !t.ready || s.isPastDeadline() || s.exceedsBudget(t, 0) {
		return false
	}
	hasMore := s.hasMoreSeeds(t)
	return len(t.resumable) > 0 || hasMore && (s.Budget == 0 || t.hasAllowance())
}

// hasMoreSeeds reports whether further seeds are named for a test, or could show something new.
func (s *Search) hasMoreSeeds(t *State) bool {
	switch {
	case t.Unaffected, s.Count > 0 && t.assigned >= s.seedLimit(t), t.Obstructed && t.assigned >= obstructedSeeds:
		return false
	case s.namesSeeds(), t.Current().RealTime:
		return true
	case t.Deterministic: // One seed is enough to repeat the test as often as the user has asked.
		return s.Repeat > 1 && t.assigned == 0
	}
	return s.Budget == 0 || !t.isExplored()
}

func (s *Search) isPastDeadline() bool {
	return !s.Deadline().IsZero() && time.Now().After(s.Deadline())
}

// seedsRemain reports whether some test can get more seeds.
func (s *Search) seedsRemain() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.ContainsFunc(slices.Concat(s.tests, s.groups), s.hasWork)
}

// batchTime is about how long a job should take, so that the tests take turns.
const batchTime = 500 * time.Millisecond

// timePerSeed returns the mean CPU time of the test's runs so far.
func (t *State) timePerSeed() time.Duration {
	return max(t.cpu/time.Duration(t.completed+t.previewed+1), 1)
}

// freshJobSize returns the number of seeds for the next job of a test, if each gets a process of its own.
func (s *Search) freshJobSize(t *State) uint64 {
	const maxSeeds, jobSteps = 10, 500_000
	switch cost := t.processSteps() + t.firstSteps; {
	case t.Current().RealTime, t.Deterministic && s.Budget > 0:
		return 1
	case s.Budget > 0:
		return roundDown(min(min(jobSteps, t.allowance/4)/cost, maxSeeds))
	case s.namesSeeds():
		return min(roundDown(jobSteps/cost), maxSeeds)
	default:
		return max(min(jobSteps/cost, maxSeeds, uint64(2*batchTime/t.timePerSeed())), 1)
	}
}

// batchSize returns the number of seeds that the next process of a test should run: enough for about half a second, but
// at most eight times soFar, the number of seeds that the test has had. Without a time limit the size is computed
// from steps, which unlike times are reproducible. With a CPU budget it must fit into the steps that the test has left.
func (s *Search) batchSize(t *State, soFar uint64) uint64 {
	const batchSteps, firstBatch, maxGrowth = 4_000_000, 25, 8
	const leastOpeningSeeds, maxBorrowing = 32, 4
	limit := min(max(firstBatch, maxGrowth*soFar), overlay.RunsMax)
	if s.namesSeeds() {
		// A test may compute much between its steps, so a long range gives each of many workers a job.
		const jobsOfRange, largeBatch = 32, 256
		return min(max(limit, maxGrowth*t.assigned), overlay.RunsMax, roundDown(batchSteps/t.stepsPerSeed()),
			max(s.Count/jobsOfRange, largeBatch))
	}
	if s.Budget == 0 {
		fitInTime := max(uint64(batchTime/t.timePerSeed()), 1)
		return min(limit, fitInTime)
	}
	if !t.IsGenerated() { // Its first run says nothing about the cost of a seed.
		limit = max(limit, openingSeeds)
	}
	if t.fewChoices {
		limit = min(limit, max(t.patience()-min(t.sinceNew, t.patience()), minBatch))
	} else if t.sequential { // Its allowance may be too small for a second process.
		limit = overlay.RunsMax
	}
	stepsLeft := t.allowance - min(t.steps, t.allowance)
	// If runs may leave state behind, a seed counts only once it has had its own process. Save some steps for that.
	if t.leftovers == leftoverPossible || t.leftovers == leftoverUnknown && !t.sequential {
		stepsLeft -= stepsLeft / 4
	}
	// A process is worth as many steps again for its seeds.
	seeds := roundDown(max(min(batchSteps, stepsLeft), t.processSteps()) / t.stepsPerSeed())
	// One larger batch is cheaper than two.
	missing := t.quota - min(t.quota, t.assigned)
	if t.lifting && missing*t.stepsPerSeed() <= min(2*batchSteps, stepsLeft) {
		seeds = max(seeds, missing)
	}
	// The first seeds find the most, so among many concurrent tests they may borrow from the later allotments.
	if soFar == 0 && !t.sequential {
		seeds = max(seeds, min(leastOpeningSeeds, roundDown(maxBorrowing*t.allowance/t.stepsPerSeed())))
	}
	return min(limit, seeds)
}

// ShareDeadline returns the time until which one test may occupy a worker, if that many tests still need one. It
// returns the zero time if the search has no time limit.
func (s *Search) ShareDeadline(tests int) time.Time {
	const part = 4 // most tests need far less than an equal share, so one may have a quarter
	if s.Deadline().IsZero() {
		return time.Time{}
	}
	left := time.Until(s.Deadline())
	return time.Now().Add(min(left, max(s.For/part, left/time.Duration(tests)*time.Duration(s.Workers))))
}

// moveToRealTime replaces a test by its real-time version, which starts again from the first seed. Only the first
// call for a test has an effect.
func (s *Search) moveToRealTime(t *State, realTimeTest runner.Test) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if t.moved.Load() == nil {
		t.moved.Store(&realTimeTest)
		t.assigned, t.completed, t.resumable = 0, 0, nil
	}
}

// recordUsage adds the seeds, the steps and the time of a finished job to the totals of its test.
func (s *Search) recordUsage(r *jobResult) {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := r.state
	t.running--
	t.updateLeftovers(r)
	t.explore(&r.seen)
	t.interrupted = t.interrupted || r.outOfTime
	// A test that has meanwhile moved to real time starts over, so its simulated seeds do not count.
	if r.test.RealTime == t.Current().RealTime {
		if r.kind != previewSeeds { // a pass in a preview does not count
			t.completed += r.seeds
		}
		if r.rest != nil { // the job ended before its last seed
			t.resumable = append(t.resumable, *r.rest)
		}
	}
	if s.Budget > 0 && t.leftovers == leftoverPossible {
		s.takeBackPreviews(t)
	}
	t.took += r.took
	t.cpu += r.cpu
	if r.seeds > 0 {
		t.seedTime += r.took
	}
	t.steps += r.steps
	if r.shared {
		t.sharedSteps, t.sharedRuns, t.batches = t.sharedSteps+r.steps, t.sharedRuns+r.seeds, t.batches+1
	} else if r.kind == freshSeeds {
		t.freshSteps, t.freshRuns = t.freshSteps+r.steps, t.freshRuns+r.seeds
	}
}

// takeBackPreviews cancels the remainder of a preview that has ended at a failure, so that wantsPreview decides about
// those seeds again. They would not count, and each one that fails may cost a process. The test must have had no other
// job meanwhile. The caller holds s.mu.
func (s *Search) takeBackPreviews(t *State) {
	if len(t.resumable) == 1 && t.resumable[0].kind == previewSeeds {
		first, _ := s.seedsOf(t)
		t.previewed, t.resumable = t.resumable[0].from-first, nil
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

// untriedHints returns the hints (lines at which a preemption or delay has made some test fail) that t has not tried
// yet. It returns nil if t cannot try them, or has no time for them now. The caller holds s.mu.
func (s *Search) untriedHints(t *State) []schedule.Hint {
	if !t.takesHints() {
		return nil
	}
	// A hint is far more likely to fail than a seed, so it does not count against the allowance. But placing hints takes
	// a run, so with a CPU budget they wait until the seeds have found all theirs.
	if s.isPastDeadline() || s.packageExceedsBudget(t.Package, 0) || s.Budget > 0 && !s.seedsDone {
		return nil
	}
	return slices.Clip(s.of(t.Package).hints[t.hintsTried:])
}

// takesHints reports whether t is a quick, simulated test in which a preemption or a delay can change something.
// Neither can if it has one goroutine and does not use the clock.
func (t *State) takesHints() bool {
	takesJobs := !t.closed.Load() && t.ready && !t.Unaffected
	isQuickSimulatedTest := t.quick && !t.IsGroup() && !t.Current().RealTime && !t.IsGenerated()
	ignoresHints := t.Deterministic || t.sequential && t.choices&overlay.ChoseClock == 0
	return takesJobs && isQuickSimulatedTest && !ignoresHints
}

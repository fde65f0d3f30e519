package search

import (
	"cmp"
	"context"
	"os"
	"slices"
	"time"

	"gyre/internal/gosim/gotest/build"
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
	firstSteps  uint64 // the cost of the default schedule without that of its process
	allowance   uint64 // with Config.Budget, the number of steps that the test may use
	hintsTried  int    // the number of the package's hints that it has been given
	slowed      bool   // a batch was made smaller because it would have taken too long
}

// A seedJob is a range of seeds for a test, or other work in their place.
type seedJob struct {
	test    *State
	kind    jobKind
	from, n uint64
	hints   []schedule.Hint

	// mayBecomePreview is set if the test has no other job meanwhile, so that the seeds can be assigned again.
	mayBecomePreview bool
}

// runAllSeeds runs seeds until no test wants more. The caller has allotted the budget. What the small tests leave of it
// is allotted again.
func (s *Search) runAllSeeds(ctx context.Context) {
	const reallotments = 2
	s.runAllottedSeeds(ctx)
	for range reallotments {
		s.allot()
		s.runAllottedSeeds(ctx)
	}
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
// a CPU budget.
func (s *Search) runOpeningSeeds(ctx context.Context) {
	setOpening := func(on bool) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.opening = on
	}
	if s.Budget > 0 {
		// While s.opening is set, a test stops getting seeds after its first few; see hasHadOpening.
		setOpening(true)
		s.runAllottedSeeds(ctx)
		setOpening(false)
	}
}

// hasHadOpening reports whether runOpeningSeeds is running and is done with a test. The caller holds s.mu.
func (s *Search) hasHadOpening(t *State) bool {
	const budgetShare = 10
	return s.opening && (t.assigned+t.previewed >= ampleSeeds || s.cpuUsed(t.Package) > s.Budget/budgetShare)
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
		return seedJob{test: t, kind: applyHints, hints: hints}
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
	if s.Count > 0 { // 0 means no limit
		wanted = min(wanted, s.seedLimit(t)-handedOut)
	}
	return s.First + handedOut, wanted
}

// compareTurns orders tests by whose turn it is. Each gets some seeds that count before any gets more. Among those that
// have not had any seeds, the quickest goes first.
func compareTurns(a, b *State) int {
	return cmp.Or(cmp.Compare(a.running, b.running), cmp.Compare(min(a.completed, 1), min(b.completed, 1)),
		cmp.Compare(a.usage(), b.usage()), cmp.Compare(a.cpu, b.cpu))
}

// usage returns the time by which a test is compared with others. A group is entitled to a share of its members' time.
func (t *State) usage() time.Duration {
	return t.seedTime / time.Duration(max(1, len(t.Together)/(groupShare-1)))
}

// hasWork reports whether a test can get another job. The caller holds s.mu.
func (s *Search) hasWork(t *State) bool {
	return !s.hasHadOpening(t) && (s.wantsSeeds(t) || len(s.untriedHints(t)) > 0)
}

// wantsSeeds reports whether a test has finished its first run, and has seeds and time left. The caller holds s.mu.
func (s *Search) wantsSeeds(t *State) bool {
	if t.closed.Load() || !t.ready || s.isPastDeadline() || s.exceedsBudget(t.Package, 0) {
		return false
	}
	hasMore := s.Count == 0 || t.assigned < s.seedLimit(t)
	return len(t.resumable) > 0 || hasMore && (s.Budget == 0 || t.hasAllowance())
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
	const maxSeeds = 10
	steps := uint64(500_000)
	if s.Budget > 0 {
		steps = min(steps, t.allowance/4)
	}
	if t.Current().RealTime {
		return 1
	}
	return t.limitByTime(min(max(steps/(runner.ProcessSteps(t.Package)+t.stepsPerSeed()), 1), maxSeeds))
}

// batchSize returns the number of seeds that the next process of a test should run: enough for about half a second, but
// at most eight times soFar, the number of seeds that the test has had. With a CPU budget the size is computed from
// steps, which unlike times are reproducible, and must fit into the steps that the test has left.
func (s *Search) batchSize(t *State, soFar uint64) uint64 {
	const batchSteps, firstBatch, maxGrowth = 2_000_000, 25, 8
	limit := min(max(firstBatch, maxGrowth*soFar), overlay.RunsMax)
	if s.Budget == 0 {
		fitInTime := max(uint64(batchTime/t.timePerSeed()), 1)
		return min(limit, fitInTime)
	}
	stepsLeft := t.allowance - t.steps
	// If runs may leave state behind, a seed counts only once it has had its own process. Save half for that.
	if t.leftovers == leftoverPossible {
		stepsLeft /= 2
	}
	fitInSteps := max(min(batchSteps, stepsLeft)/t.stepsPerSeed(), 1)
	return t.limitByTime(min(limit, fitInSteps))
}

// limitByTime reduces a number of seeds that would take far longer than batchTime. Steps say nothing about a test that
// only computes, and one such test must not use up the time of the others.
func (t *State) limitByTime(seeds uint64) uint64 {
	affordable := max(uint64(2*batchTime/t.timePerSeed()), 1)
	t.slowed = t.slowed || affordable < seeds
	return min(seeds, affordable)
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
	// A test that has meanwhile moved to real time starts over, so its simulated seeds do not count.
	if r.test.RealTime == t.Current().RealTime {
		if r.kind != previewSeeds { // a pass in a preview does not count
			t.completed += r.seeds
		}
		if r.rest != nil { // the job ended before its last seed
			t.resumable = append(t.resumable, *r.rest)
		}
	}
	t.took += r.took
	t.cpu += r.cpu
	if r.seeds > 0 {
		t.seedTime += r.took
	}
	t.steps += r.steps
	if r.shared {
		t.sharedSteps += r.steps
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
	if r.becamePreview { // a seed failed in the shared process but passed in its own, so runs do affect each other
		t.leftovers = leftoverPossible
		// Count the seeds of this job as previews, and take them back so that they are handed out again.
		t.previewed = t.completed + r.seeds
		t.assigned = t.completed
	}
}

// SeedRange returns the least and the greatest number of seeds that a test has completed, leaving out tests that
// failed, were skipped or have not finished their first run. Tests in real time get fewer seeds, so they count only if
// there are no others.
func (s *Search) SeedRange(hasFailed func(*State) bool) (least, most uint64) {
	var simulated, all []uint64
	for _, t := range s.tests {
		skippedOrHung, failed := t.closed.Load(), hasFailed(t)
		if t.ready && !skippedOrHung && !failed {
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

// A search with Config.Budget gives each package a number of steps, and divides them among its tests. Steps are counted
// by the runtime, so a test gets the same seeds on a fast and on a slow machine, and with any number of workers. CPU
// time is only the backstop, for code that computes much between two steps. The result names the tests that it has cut.

// The Config.Count and Config.Budget of a search for which the user has named neither seeds nor a duration.
const (
	DefaultSeeds  = 2000
	DefaultBudget = 30 * time.Second
)

const (
	stepsPerSecond = 4_000_000 // of Config.Budget; about half of what a core can do

	// A test stops at ampleSteps once it has had ampleSeeds, so that a package with few tests does not spend its whole
	// budget on them.
	ampleSeeds = 100
	ampleSteps = 20_000_000

	// A test that runs in real time gets at most this many seeds and this much time. It has no steps.
	realTimeSeeds = 100
	realTimeLimit = 10 * time.Second
)

// stepsPerSeed estimates the cost of one more seed in a shared process.
func (t *State) stepsPerSeed() uint64 {
	seeds := t.completed + t.previewed
	if seeds == 0 {
		return max(t.firstSteps, 1)
	}
	inProcesses := min(t.steps, t.freshSeeds*runner.ProcessSteps(t.Package))
	return max((t.steps-inProcesses)/seeds, t.firstSteps, 1)
}

// hasAllowance reports whether the budget allows a test another seed, provided that its package has CPU time left.
func (t *State) hasAllowance() bool {
	if t.Current().RealTime {
		return t.assigned == 0 || t.assigned < realTimeSeeds && t.took < realTimeLimit
	}
	return t.steps < t.allowance && !t.hasHadPlenty()
}

func (t *State) hasHadPlenty() bool { return t.completed >= ampleSeeds && t.steps >= ampleSteps }

// allot divides what is left of each package's budget, which is counted in scheduling steps, among the tests that can
// use more. The package's group (its tests run together) gets 1/groupShare, and the single tests share the rest
// equally. A test's allowance is the steps that it has used plus its share.
//
// allot is called when no test runs: before the first seed, and again to pass on what the small tests have not needed.
func (s *Search) allot() {
	packages := s.Packages()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range packages {
		left := uint64(s.Budget.Seconds() * stepsPerSecond)
		var open []*State // the single tests that can use more steps
		var group *State
		for _, t := range slices.Concat(s.tests, s.groups) {
			if t.Package != p {
				continue
			}
			left -= min(left, t.steps) // what t has used so far
			switch {
			case !s.canUseMoreSteps(t): // It gets no share.
			case t.IsGroup():
				group = t
			default:
				open = append(open, t)
			}
		}
		if group != nil {
			group.allowance = group.steps + left/groupShare
			left -= left / groupShare
		}
		for _, t := range open {
			t.allowance = t.steps + left/uint64(len(open))
		}
	}
}

// canUseMoreSteps reports whether a share of the budget is of use to t. It is not if t cannot run, runs in real time
// and so takes no steps, or has had enough seeds. s.mu must be held.
func (s *Search) canUseMoreSteps(t *State) bool {
	if !t.ready || t.closed.Load() || t.Current().RealTime {
		return false
	}
	return t.assigned < s.seedLimit(t) && !t.hasHadPlenty()
}

// measureOverhead updates the ratio of Gyre's own CPU time since the build to that of the test processes.
func (s *Search) measureOverhead() {
	tests := s.comparisonCPU.Load()
	for _, p := range s.Packages() {
		tests += s.pool.CPU(p).Load()
	}
	own := overlay.CPUTime(os.Getpid()) - s.cpuAtStart
	// The ratio of the first moments says little.
	s.overheadPercent.Store(100 * int64(own) / max(tests, int64(time.Second)))
}

// cpuUsed returns the CPU time that the search has spent on a package, with its share of Gyre's own.
func (s *Search) cpuUsed(p *build.Package) time.Duration {
	return time.Duration(s.pool.CPU(p).Load() * (100 + s.overheadPercent.Load()) / 100)
}

// cpuLimit returns the CPU time that a package may use: the budget, or three times that of its first runs. A search
// that accepts its findings gets more, so that a later one on a faster machine does not get further and fail.
func (s *Search) cpuLimit(p *build.Package) time.Duration {
	const acceptFactor = 4
	limit := max(s.Budget, 3*time.Duration(s.of(p).firstRunsCPU.Load()))
	if s.Accepts {
		return acceptFactor * limit
	}
	return limit
}

// exceedsBudget reports whether the seeds of a package must end, if a process that has not ended yet has used running
// of CPU time. A fifth of the limit is left for investigating failures.
func (s *Search) exceedsBudget(p *build.Package, running time.Duration) bool {
	return s.Budget > 0 && s.cpuUsed(p)+running > s.cpuLimit(p)*4/5
}

// ExceedsShrinkBudget reports whether the investigation of a failure in a package must end.
func (s *Search) ExceedsShrinkBudget(p *build.Package) bool {
	return s.Budget > 0 && s.cpuUsed(p) > s.cpuLimit(p)*19/20
}

// WasCutByTime reports whether a test would have had more seeds, or others, on a faster machine.
func (s *Search) WasCutByTime(t *State) bool {
	if s.Budget == 0 || t.closed.Load() || !t.ready || t.Current().RealTime || t.completed >= s.Count {
		return false
	}
	return t.slowed || (t.hasAllowance() || t.completed < t.assigned) && s.exceedsBudget(t.Package, 0)
}

// Starting a process costs as much as a hundred runs of a small test, so seeds share processes. But what one run leaves
// in a global variable can hide a bug from all later ones, without changing their interleavings. The functions below
// decide which seeds get a process of their own.
//
// Before seeds that have shared a process count, the test is probed for such state. If it may have some, a seed counts
// only once it has had its own process. The probe sees only a few schedules, so the other tests get some fresh
// processes too.

// A leftoverVerdict says whether the runs of a test leave state behind that could hide a bug.
type leftoverVerdict int

const (
	leftoverUnknown leftoverVerdict = iota
	leftoverProbing                 // a job is finding out
	leftoverNone
	leftoverPossible
)

// A jobKind says what a job does with its test.
type jobKind int

const (
	sharedSeeds  jobKind = iota // run seeds in as few processes as possible
	freshSeeds                  // run each seed in a process of its own
	previewSeeds                // like sharedSeeds, but a seed that passes does not count
	probeState                  // call probeLeftovers
	applyHints
)

// nextJobKind decides whether the next seeds of a test share a process (sharedSeeds), which is fast, or get one each
// (freshSeeds). Sharing can hide a bug if a run leaves state behind, so a job must first check for such leftovers
// (probeState). Unless it has found none, seeds share a process only as a preview, in which a pass does not count. The
// caller holds s.mu.
func (s *Search) nextJobKind(t *State) jobKind {
	if !t.canBatch() || s.Repeat > 1 {
		return freshSeeds
	}
	switch t.leftovers {
	case leftoverProbing: // until the probe has finished, only fresh processes are known to count
		return freshSeeds
	case leftoverPossible:
		if s.wantsPreview(t) {
			return previewSeeds
		}
		return freshSeeds
	}
	if s.isDueFreshProcess(t) { // as a precaution, since a probe can miss leftovers
		return freshSeeds
	}
	if t.leftovers == leftoverNone {
		return sharedSeeds
	}
	// The test has not been probed yet. Many flaky tests fail with one of the first seeds, so a search with a CPU budget
	// previews those before it pays for the probe.
	if s.Budget > 0 && t.previewed == 0 {
		return previewSeeds
	}
	return probeState
}

// canBatch reports whether one process may run many seeds of the test. That would gain little for a test whose run
// costs far more than its process.
func (t *State) canBatch() bool {
	isLight := t.quick && t.firstSteps < 10*runner.ProcessSteps(t.Package)
	return isLight && t.IsRepeatable() && t.After == "" && !t.Current().RealTime && !t.isolated.Load()
}

// wantsPreview reports whether a test that leaves state behind should run its next seeds in a shared process all the
// same. Such seeds (previews) do not count if they pass. But most bugs do not depend on that state, and previews find
// them far sooner. So they get half of the effort if the search is limited by CPU time or by a deadline.
func (s *Search) wantsPreview(t *State) bool {
	hasPreviewed := t.previewed > 0
	// Costs are measured in scheduling steps.
	costInOwnProcess := runner.ProcessSteps(t.Package) + t.firstSteps
	sharingSavesLittle := hasPreviewed && t.sharedSteps/t.previewed > costInOwnProcess/2
	previewedAllSeeds := s.Count > 0 && t.previewed >= s.seedLimit(t)
	if sharingSavesLittle || previewedAllSeeds {
		return false
	}
	if hasCPUBudget := s.Budget > 0; hasCPUBudget {
		// After the first preview come seeds that count, in case the budget runs out early.
		if onlyPreviewsSoFar := hasPreviewed && t.assigned == 0; onlyPreviewsSoFar {
			return false
		}
		availableSteps := min(t.allowance, ampleSteps)
		return t.sharedSteps < availableSteps/2
	}
	hasDeadline := s.For > 0
	return hasDeadline && t.sharedSteps < t.steps/2
}

// isDueFreshProcess reports whether the next seed of a test should get a process of its own as a precaution, in case
// its runs leave state behind that has not been detected. A quota of the first seeds get one. After those, such
// processes get a quarter of the effort, which is measured in scheduling steps.
func (s *Search) isDueFreshProcess(t *State) bool {
	// A CPU budget goes further in shared processes, so they come first, with up to half of the test's part of it.
	sharingComesFirst := s.Budget > 0 && t.completed < ampleSeeds && t.sharedSteps < t.allowance/2
	if sharingComesFirst {
		return false
	}
	freshSteps := t.freshSeeds * runner.ProcessSteps(t.Package)
	belowQuarter := 3*freshSteps < t.sharedSteps // one part of fresh steps to three of shared ones
	return t.freshSeeds < s.freshSeedQuota(t) || belowQuarter
}

// freshSeedQuota returns how many seeds of a test get a process of their own, however little the others cost.
func (s *Search) freshSeedQuota(t *State) uint64 {
	quota := uint64(30)
	if t.firstRunDiffers.Load() { // it runs one-time initialization, which needs its share of schedules too
		quota = 100
	}
	if s.Budget > 0 { // the processes may cost a quarter of the steps that the budget allows the test
		quota = min(quota, t.allowance/4/runner.ProcessSteps(t.Package))
	}
	return quota
}

// untriedHints returns the hints (lines at which a preemption or delay has made some test fail) that t has not tried
// yet. It returns nil if t cannot try them, or has no time for them now. The caller holds s.mu.
func (s *Search) untriedHints(t *State) []schedule.Hint {
	takesJobs := !t.closed.Load() && t.ready
	isQuickSimulatedTest := t.quick && !t.IsGroup() && !t.Current().RealTime
	if !takesJobs || !isQuickSimulatedTest {
		return nil
	}
	// A hint is far more likely to fail than a seed, so it may also use the CPU time that is reserved for shrinking.
	if s.isPastDeadline() || s.ExceedsShrinkBudget(t.Package) {
		return nil
	}
	// With a CPU budget, seeds come first. Each try of a hint takes a process, so many hints would leave them no time.
	if stillNeedsSeeds := s.Budget > 0 && t.assigned < ampleSeeds && s.wantsSeeds(t); stillNeedsSeeds {
		return nil
	}
	return slices.Clip(s.of(t.Package).hints[t.hintsTried:])
}

package search

import (
	"cmp"
	"context"
	"math/bits"
	"slices"

	"gyre/internal/campaign"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/overlay"
)

// This file has the queue: which entry gets the next job, and how large that is. The package comment explains it, and
// budget.go has the conditions for stopping.

const (
	// headStart is added to the seeds of each entry for its rank. So tests that can afford only a few seeds get about
	// equal steps, and the costliest does not take them from all others.
	headStart = 20

	sequentialPenalty = 32 // multiplies the rank of an entry that has one goroutine

	minJobProcesses = 4         // a job is worth the steps of so many processes, since checking a batch takes one or two
	maxJobSteps     = 4_000_000 // about half a second, so that the entries take turns

	// The first batch has at most firstBatch seeds, or cautiousBatch if its cost can only be guessed.
	firstBatch, cautiousBatch = 210, 25
)

// entries returns everything that can get seeds.
func (s *Search) entries() []*State { return slices.Concat(s.tests, s.parts, s.groups) }

// rank returns the place of t in the queue, in which the lowest is served first. The caller holds s.mu.
func (s *Search) rank(t *State) float64 {
	rank := rankOf(t.steps(), max(t.assigned, t.forgone))
	switch {
	case t.isOwedSeeds():
		return 0
	case t.leftovers != leftoverPossible:
	case s.wantsPreview(t):
		rank = rankOf(t.sharedSteps, t.previewed)
	default:
		rank = rankOf(t.freshSteps, t.assigned)
	}
	if t.sequential && !t.IsGroup() {
		rank *= sequentialPenalty
	}
	return rank
}

// rankOf returns the rank of an account that has spent some steps on some seeds. n seeds may miss a bug that 3/n of all
// seeds trigger. One more step lowers that bound in inverse proportion to steps times seeds.
func rankOf(steps, seeds uint64) float64 { return float64(coarse(steps)) * float64(seeds+headStart) }

// coarse keeps the two leading bits of n, and returns at least 1. A path or a variable of the environment changes the
// count of steps a little, which must rarely change the search.
func coarse(n uint64) uint64 {
	dropped := max(bits.Len64(n)-2, 0)
	return max(n>>dropped<<dropped, 1)
}

// queue returns the entries that can get a job, in the order in which they are served. Among those of equal rank, the
// cheapest comes first, since its failures are the quickest to explain. The caller holds s.mu.
func (s *Search) queue() []*State {
	entries := slices.DeleteFunc(s.entries(), func(t *State) bool { return !s.hasWork(t) })
	slices.SortStableFunc(entries, func(a, b *State) int {
		return cmp.Or(cmp.Compare(s.rank(a), s.rank(b)), cmp.Compare(coarse(a.firstSteps), coarse(b.firstSteps)))
	})
	return entries
}

// drainQueue begins a stage, and runs jobs until no entry wants one in it.
func (s *Search) drainQueue(ctx context.Context, next stage) {
	s.mu.Lock()
	s.stage = next
	s.mu.Unlock()
	for ctx.Err() == nil && !s.ended && s.workRemains() {
		if s.For > 0 {
			s.propose(s.timedRuns(ctx))
		} else {
			s.propose(s.nextWave(ctx))
		}
	}
}

func (s *Search) workRemains() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.ContainsFunc(s.entries(), s.hasWork)
}

// timedRuns returns a round in which each idle worker serves the head of the queue. That depends on their timing, so
// it is only for a search with a time limit.
func (s *Search) timedRuns(ctx context.Context) Round {
	return Round{Count: campaign.Unlimited, Run: func(uint64) Step {
		job, ok := s.nextJob()
		if !ok {
			return Step{Last: true}
		}
		r := s.runOnWorker(ctx, job.test, job)
		s.recordUsage(job, r) // not when it is merged, which waits for all earlier jobs
		return s.resultOf(job.test, r, nil)
	}}
}

// nextJob assigns a job to the head of the queue. It reports false if the queue is empty.
func (s *Search) nextJob() (job seedJob, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if queue := s.queue(); len(queue) > 0 {
		return s.assignJob(queue[0]), true
	}
	return job, false
}

// assignJob returns the next job of an entry that has work, and charges its estimated cost. In order of preference, the
// job tries hints, finishes a job that has ended at a failure, or runs new seeds. The caller holds s.mu.
func (s *Search) assignJob(t *State) (job seedJob) {
	switch hints := s.untriedHints(t); {
	case len(hints) > 0:
		t.hintsTried += len(hints)
		return seedJob{test: t, kind: applyHints, hints: hints, hintSteps: s.of(t.Package).equalShare}
	case len(t.resumable) > 0:
		job, t.resumable = t.resumable[0], t.resumable[1:]
	default:
		job = s.newSeedJob(t)
	}
	job.estimate = job.n * t.costOfSeed(job.kind)
	s.charge(t, job.kind, int64(job.estimate))
	return job
}

// newSeedJob returns a job of the kind that nextJobKind chooses for t, and counts its seeds as handed out.
func (s *Search) newSeedJob(t *State) seedJob {
	job, handedOut := seedJob{test: t, kind: s.nextJobKind(t), mayBecomePreview: s.Budget > 0}, &t.assigned
	switch job.kind {
	case probeState:
		t.leftovers = leftoverProbing
		return job
	case previewSeeds: // These seeds may have to be run again, so they are counted separately.
		handedOut = &t.previewed
	}
	first, count := s.seedsOf(t)
	job.from, job.n = first+*handedOut, s.jobSize(t, job.kind, *handedOut)
	if s.Count > 0 {
		job.n = min(job.n, count-*handedOut)
	}
	*handedOut += job.n
	if job.kind == freshSeeds {
		t.freshSeeds += job.n
	}
	return job
}

// jobSize returns the number of seeds for the next job of t, which has had soFar. The job doubles what t has spent on
// that kind of seed, up to maxJobSteps.
func (s *Search) jobSize(t *State, kind jobKind, soFar uint64) uint64 {
	if t.Deterministic && !s.namesSeeds() {
		return 1
	}
	steps := min(max(*t.account(kind), minJobProcesses*t.processSteps()), maxJobSteps)
	if s.namesSeeds() { // All of them are run, so small jobs would gain nothing.
		steps = maxJobSteps
	}
	affordable, limit := coarse(steps/t.costOfSeed(kind)), uint64(cautiousBatch)
	switch {
	case t.Current().RealTime && s.Budget > 0:
		return min(affordable, realTimeSeeds-soFar)
	case kind == freshSeeds && s.Budget == 0: // Several workers can take such jobs at once.
		return min(affordable, MinSeeds)
	case kind == freshSeeds:
		return min(affordable, cautiousBatch)
	case s.namesSeeds(): // A test may compute much between its steps, so a long range gives each of many workers a job.
		soFar = min(soFar, max(s.Count/waveDepth, firstBatch))
	case s.Budget > 0 && !t.IsGenerated(): // The first run of a generated test says nothing about the cost of a seed.
		limit = firstBatch
	}
	return min(max(affordable, minBatch), max(limit, 2*soFar), overlay.RunsMax)
}

// processSteps returns the cost of a process of the test that runs nothing.
func (t *State) processSteps() uint64 { return runner.ProcessSteps(t.Package) + t.setupSteps }

// costOfSeed estimates the steps of one more seed in a job of some kind, from the last such job or the first run.
func (t *State) costOfSeed(kind jobKind) uint64 {
	switch {
	case t.Current().RealTime:
		return cmp.Or(t.freshCost, maxJobSteps)
	case kind == freshSeeds:
		return cmp.Or(t.freshCost, t.processSteps()+max(t.firstSteps, t.sharedCost))
	}
	// Much of a small test's first run is initialization on first use.
	return cmp.Or(t.sharedCost, t.firstSteps-min(t.firstSteps*2/3, runner.FirstUseSteps(t.Package)), 1)
}

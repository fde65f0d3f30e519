package search

import (
	"math/bits"
	"os"
	"slices"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/overlay"
)

// A search with Config.Budget gives each package a number of steps, and divides them among its tests. Steps are counted
// by the runtime, so a test gets the same seeds on a fast and on a slow machine, and with any number of workers. CPU
// time is only the backstop, for code that computes much between two steps. The result names the tests that it has cut.

// The Config.Count and Config.Budget of a search for which the user has named neither seeds nor a duration.
const (
	DefaultSeeds  = 2000
	DefaultBudget = 30 * time.Second
)

const (
	// headroom is how many times as long as its steps suggest a search may take before CPU time cuts it.
	headroom = 4

	// A test stops at ampleSteps once it has had ampleSeeds, so that a package with few tests does not spend its whole
	// budget on them.
	ampleSeeds = 100
	ampleSteps = 20_000_000

	openingSeeds   = 210 // the most that the first process of a test runs; no later test can make them too few
	firstAllotment = 2   // one part in so many is allotted before it is known what the tests have left to explore

	sequentialShare = 8 // the tests with one goroutine get one part in so many

	// A test that runs in real time gets at most this many seeds and this much time. It has no steps.
	realTimeSeeds = 100
	realTimeLimit = 10 * time.Second
)

// roundDown returns the greatest power of two up to n, or 1. A path or a variable of the environment changes the count
// of steps a little, which must rarely change the size of a job.
func roundDown(n uint64) uint64 { return 1 << (bits.Len64(n|1) - 1) }

// processSteps returns the cost of a process of the test that runs nothing.
func (t *State) processSteps() uint64 { return runner.ProcessSteps(t.Package) + t.setupSteps }

// stepsPerSeed estimates the cost of one more seed in a shared process.
func (t *State) stepsPerSeed() uint64 {
	if t.sharedRuns == 0 {
		// Much of a small test's first run is initialization on first use.
		return max(t.firstSteps-min(t.firstSteps*2/3, runner.FirstUseSteps(t.Package)), 1)
	}
	return max((t.sharedSteps-min(t.sharedSteps, t.batches*t.processSteps()))/t.sharedRuns, 1)
}

// hasAllowance reports whether the budget allows a test another seed, provided that it has CPU time left.
func (t *State) hasAllowance() bool {
	if t.Current().RealTime {
		return t.assigned == 0 || t.assigned < realTimeSeeds && t.took < realTimeLimit
	}
	hasSteps := t.steps < t.usableAllowance() || t.assigned < t.leastSeeds()
	return t.allowance > 0 && hasSteps && !t.hasHadPlenty()
}

// usableAllowance returns the allowance without its last eighth, which is not worth a process.
func (t *State) usableAllowance() uint64 { return t.allowance - t.allowance/8 }

// leastSeeds returns the number of seeds that a test gets whatever they cost. One seed of a group reaches all its
// members, so a group goes on to the third, which is the first that injects delays; see runner.Test.SeededSchedule.
func (t *State) leastSeeds() uint64 {
	if t.IsGroup() {
		return 3
	}
	return 1
}

// hasHadPlenty reports whether t stops short of its allowance. A generated test does not, since each seed has new
// calls.
func (t *State) hasHadPlenty() bool {
	if t.quota > 0 && (t.lifting || t.assigned >= t.quota) {
		return t.assigned >= t.quota
	}
	return t.completed >= ampleSeeds && t.steps >= ampleSteps && !t.IsGenerated()
}

// packageSteps returns the budget of a package in steps, or 0 if there is none.
func (s *Search) packageSteps() uint64 { return uint64(s.Budget / headroom / runner.StepTime) }

// hintSteps returns the steps that a test of p may spend on hints, or 0 if there is no budget. A package has as many
// for hints as for seeds, and its concurrent tests share them equally.
func (s *Search) hintSteps(p *build.Package) uint64 {
	sharers := uint64(0)
	for _, t := range s.of(p).states {
		if !t.sequential {
			sharers++
		}
	}
	return s.packageSteps() / max(sharers, 1)
}

// allot divides one of so many parts of what is left of each package's steps among the tests that can use more. A
// test's allowance is the steps that it has used plus its share. allot is called when no test runs.
func (s *Search) allot(parts uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for p, tests := range s.statesByPackage() {
		s.allotAmong(p, tests, parts)
	}
	for _, t := range s.tests {
		if t.Unaffected {
			s.forgoAllowance(t)
		}
	}
}

// statesByPackage returns the tests and groups of each package.
func (s *Search) statesByPackage() map[*build.Package][]*State {
	states := map[*build.Package][]*State{}
	for _, t := range slices.Concat(s.tests, s.groups) {
		states[t.Package] = append(states[t.Package], t)
	}
	return states
}

// spentSteps returns how much of the budget of p its tests and groups have used. The shares of the sequential ones come
// on top of the budget. So do the cheap parts of tests that a change affects.
func (s *Search) spentSteps(p *build.Package, tests []*State) (spent uint64) {
	total, bySequential := s.packageSteps(), uint64(0)
	for _, t := range tests {
		switch {
		case !t.sequential:
			spent += t.steps
		case !t.IsGroup():
			bySequential += t.steps
		}
	}
	if !s.spares {
		spent += s.of(p).partSteps + bySequential - min(bySequential, total/sequentialShare)
	}
	return spent
}

// allotAmong is allot for the tests and groups of one package. The sequential tests get a small part once, in equal
// shares. The group gets a quarter of the rest if its members overlap, and the concurrent tests share the remainder by
// their weights.
func (s *Search) allotAmong(p *build.Package, tests []*State, parts uint64) {
	total := s.packageSteps()
	left, weights := total-min(total, s.spentSteps(p, tests)), uint64(0)
	var sequential, concurrent []*State
	var group *State
	for _, t := range tests {
		switch {
		case !s.canUseMoreSteps(t):
		case t.IsGroup() && t.sequential:
			t.allowance = total / sequentialShare
		case t.IsGroup():
			group = t
		case t.sequential:
			sequential = append(sequential, t)
		default:
			concurrent, weights = append(concurrent, t), weights+t.weight()
		}
	}
	for _, t := range sequential {
		if t.allowance == 0 {
			t.allowance = total / sequentialShare / uint64(len(sequential))
		}
	}
	left /= parts
	if group != nil {
		group.allowance = group.steps + left/groupShare
		left -= left / groupShare
	}
	for _, t := range concurrent {
		t.allowance = t.steps + left*t.weight()/weights
	}
}

// canUseMoreSteps reports whether a share of the budget is of use to t. It is not if t cannot run, runs in real time
// and so takes no steps, or has had enough seeds. s.mu must be held.
func (s *Search) canUseMoreSteps(t *State) bool {
	wantsMore := s.hasMoreSeeds(t) && !t.hasHadPlenty() || t.Unaffected && t.steps < s.leastUse(t)
	return t.ready && !t.closed.Load() && !t.Current().RealTime && wantsMore
}

// measureOverhead updates the ratio of Gyre's own CPU time since the build to that of the test processes.
func (s *Search) measureOverhead() {
	tests := s.comparisonCPU.Load()
	for _, p := range s.Packages() {
		tests += s.pool.CPU(p).Load() + s.of(p).investigatedUpTo(Explaining)
	}
	own := overlay.CPUTime(os.Getpid()) - s.cpuAtStart
	// The ratio of the first moments says little.
	s.overheadPercent.Store(100 * int64(own) / max(tests, int64(time.Second)))
}

// withOverhead adds Gyre's own share to the CPU time of test processes, in nanoseconds.
func (s *Search) withOverhead(cpu int64) time.Duration {
	return time.Duration(cpu * (100 + s.overheadPercent.Load()) / 100)
}

// stretch returns the factor for all limits on CPU time. A search that accepts its findings gets more, so that a later
// one on a faster machine does not get further and fail.
func (s *Search) stretch() time.Duration {
	const acceptFactor = 4
	if s.Accepts {
		return acceptFactor
	}
	return 1
}

// cpuLimit returns the CPU time that the search of a package may use, however few steps it takes: the budget, or three
// times its first runs.
func (s *Search) cpuLimit(p *build.Package) time.Duration {
	return s.stretch() * max(s.Budget, 3*time.Duration(s.of(p).firstRunsCPU.Load()))
}

// packageExceedsBudget reports whether the search of a package must end, if a process that has not ended yet has used
// running of CPU time.
//
// A package with many tests takes more steps than its budget, because each test is owed a first run, its first seeds
// and some hints. Those steps are the same on every machine, so they raise the limit. Once it has been exceeded, the
// steps of the runs that were under way do not lift it again.
func (s *Search) packageExceedsBudget(p *build.Package, running time.Duration) bool {
	if s.Budget == 0 {
		return false
	}
	suggested := time.Duration(s.pool.Steps(p).Load()) * runner.StepTime
	limit := max(s.cpuLimit(p), s.stretch()*headroom*suggested)
	if s.withOverhead(s.pool.CPU(p).Load())+running > limit {
		s.of(p).outOfCPU.Store(true)
	}
	return s.of(p).outOfCPU.Load()
}

// exceedsBudget is like packageExceedsBudget for the seeds of one test. A test that computes for much longer than its
// steps suggest is cut on its own, so that it does not use up the time of the others. The caller holds s.mu, or runs
// the only job of the test.
func (s *Search) exceedsBudget(t *State, running time.Duration) bool {
	if s.Budget == 0 || t.Current().RealTime {
		return s.packageExceedsBudget(t.Package, running)
	}
	planned := time.Duration(max(min(t.allowance, ampleSteps), t.steps)) * runner.StepTime
	limit := s.stretch() * (headroom*(planned+t.firstCPU) + time.Second)
	return t.cpu+running > limit || s.packageExceedsBudget(t.Package, running)
}

// ExceedsInvestigationBudget reports whether a phase of the investigation of failures in a package must end. That has a
// limit of its own, so that failures do not change the search of the other tests. Explanations do not count against
// shrinking, because only a shrunk schedule gives hints, which find further failures.
func (s *Search) ExceedsInvestigationBudget(p *build.Package, phase Phase) bool {
	return s.Budget > 0 && s.withOverhead(s.of(p).investigatedUpTo(phase)) > s.cpuLimit(p)*2/3
}

// investigatedUpTo returns the CPU time of a phase and of those before it, in nanoseconds.
func (p *packageState) investigatedUpTo(last Phase) (cpu int64) {
	for phase := range last + 1 {
		cpu += p.investigatedCPU[phase].Load()
	}
	return cpu
}

// WasCutByTime reports whether a test would have had more seeds or hints on a faster machine.
func (s *Search) WasCutByTime(t *State) bool {
	if s.Budget == 0 || t.closed.Load() || !t.ready || t.Current().RealTime {
		return false
	}
	if t.takesHints() && t.hintsTried < len(s.of(t.Package).hints) && s.packageExceedsBudget(t.Package, 0) {
		return true
	}
	if t.completed >= s.Count {
		return false
	}
	wantsMore := s.hasMoreSeeds(t) && t.hasAllowance() || t.completed < t.assigned
	return t.interrupted || wantsMore && s.exceedsBudget(t, 0)
}

package gotest

import (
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
func (t *testState) stepsPerSeed() uint64 {
	seeds := t.completed + t.previewed
	if seeds == 0 {
		return max(t.firstSteps, 1)
	}
	inProcesses := min(t.steps, t.freshSeeds*runner.ProcessSteps(t.Package))
	return max((t.steps-inProcesses)/seeds, t.firstSteps, 1)
}

// hasAllowance reports whether the budget allows a test another seed, provided that its package has CPU time left.
func (t *testState) hasAllowance() bool {
	if t.current().RealTime {
		return t.assigned == 0 || t.assigned < realTimeSeeds && t.took < realTimeLimit
	}
	return t.steps < t.allowance && !t.hasHadPlenty()
}

func (t *testState) hasHadPlenty() bool { return t.completed >= ampleSeeds && t.steps >= ampleSteps }

// allot divides what is left of each package's budget, which is counted in scheduling steps, among the tests that can
// use more. The package's group (its tests run together) gets 1/groupShare, and the single tests share the rest
// equally. A test's allowance is the steps that it has used plus its share.
//
// allot is called when no test runs: before the first seed, and again to pass on what the small tests have not needed.
func (s *search) allot() {
	packages := s.packages()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range packages {
		left := uint64(s.Budget.Seconds() * stepsPerSecond)
		var open []*testState // the single tests that can use more steps
		var group *testState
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
func (s *search) canUseMoreSteps(t *testState) bool {
	if !t.ready || t.closed.Load() || t.current().RealTime {
		return false
	}
	return t.assigned < s.seedLimit(t) && !t.hasHadPlenty()
}

// measureOverhead updates the ratio of Gyre's own CPU time since the build to that of the test processes.
func (s *search) measureOverhead() {
	tests := s.comparisonCPU.Load()
	for _, p := range s.packages() {
		tests += s.pool.CPU(p).Load()
	}
	own := overlay.CPUTime(os.Getpid()) - s.cpuAtStart
	// The ratio of the first moments says little.
	s.overheadPercent.Store(100 * int64(own) / max(tests, int64(time.Second)))
}

// cpuUsed returns the CPU time that the search has spent on a package, with its share of Gyre's own.
func (s *search) cpuUsed(p *build.Package) time.Duration {
	return time.Duration(s.pool.CPU(p).Load() * (100 + s.overheadPercent.Load()) / 100)
}

// cpuLimit returns the CPU time that a package may use: the budget, or three times that of its first runs. A search
// that accepts its findings gets more, so that a later one on a faster machine does not get further and fail.
func (s *search) cpuLimit(p *build.Package) time.Duration {
	const acceptFactor = 4
	limit := max(s.Budget, 3*time.Duration(s.of(p).firstRunsCPU.Load()))
	if s.Accept != "" {
		return acceptFactor * limit
	}
	return limit
}

// exceedsBudget reports whether the seeds of a package must end, if a process that has not ended yet has used running
// of CPU time. A fifth of the limit is left for investigating failures.
func (s *search) exceedsBudget(p *build.Package, running time.Duration) bool {
	return s.Budget > 0 && s.cpuUsed(p)+running > s.cpuLimit(p)*4/5
}

// exceedsShrinkBudget reports whether the investigation of a failure in a package must end.
func (s *search) exceedsShrinkBudget(p *build.Package) bool {
	return s.Budget > 0 && s.cpuUsed(p) > s.cpuLimit(p)*19/20
}

// wasCutByTime reports whether a test would have had more seeds, or others, on a faster machine.
func (s *search) wasCutByTime(t *testState) bool {
	if s.Budget == 0 || t.closed.Load() || !t.ready || t.current().RealTime || t.completed >= s.Count {
		return false
	}
	return t.slowed || (t.hasAllowance() || t.completed < t.assigned) && s.exceedsBudget(t.Package, 0)
}

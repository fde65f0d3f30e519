package search

import (
	"os"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/overlay"
)

// CPU time is the backstop of the default budget, for code that computes much between two steps. The result names the
// tests that it has cut.

// headroom is how many times as long as its steps suggest a search may take before CPU time cuts it.
const headroom = 4

// measureOverhead updates the ratio of Gyre's own CPU time since the build to that of the test processes.
func (s *Search) measureOverhead() {
	tests := s.comparisons.CPU.Load()
	for _, p := range s.Packages() {
		_, investigated := s.of(p).investigatedUpTo(Explaining)
		tests += s.pool.CPU(p).Load() + investigated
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
	// The probe is the cheapest way to make the seeds of a preview count.
	if s.Budget == 0 || t.Current().RealTime || t.awaitsProbe() {
		return s.packageExceedsBudget(t.Package, running)
	}
	planned := time.Duration(max(min(s.of(t.Package).equalShare, ampleSteps), t.steps())) * runner.StepTime
	limit := s.stretch() * (headroom*(planned+t.firstCPU) + time.Second)
	return t.cpu+running > limit || s.packageExceedsBudget(t.Package, running)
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
	wantsMore := s.hasMoreSeeds(t) && s.isAffordable(t) || t.completed < t.assigned
	return t.interrupted || wantsMore && s.exceedsBudget(t, 0)
}

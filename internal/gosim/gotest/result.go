package gotest

import (
	"slices"
	"time"
)

// A Result summarizes a search.
type Result struct {
	Packages  []PackageResult // in the order of go test
	Findings  []Finding       // in the order of reports
	AcceptErr error           // why some findings could not be accepted

	Failed      int           // the number of tests with a finding that fails the run
	Tolerated   int           // the number of other tests with a finding, which is known or only a warning
	Passed      []Test        // the tests in which no finding occurred
	Skipped     []SkippedTest // the tests that were not run with seeds
	Separations []Separation  // the packages whose tests could not be searched together
	Broken      []error       // one error for each package that does not build
	NotReached  []Test        // the tests for which no time was left
	CutByTime   []Test        // the tests whose seeds were limited by the CPU time of Config.Budget, and not by steps

	Seeds     uint64        // the least number of seeds that a passing test has completed
	MostSeeds uint64        // the greatest
	Runs      uint64        // the number of runs, including those for shrinking
	Wall      time.Duration // the duration of Run
	Searched  time.Duration // the part of Wall after the build
}

// A PackageResult has what a Result says about a package as a whole.
type PackageResult struct {
	*Package
	HasTestFiles bool
	Selected     []string // the tests that -run and -skip select, in the order of go test
	BuildErr     error
	Cached       bool     // the results of its tests are those of an earlier search
	Coverage     *Profile // nil without -cover, or if no process has written a profile
}

func (p *Package) result() PackageResult {
	r := PackageResult{
		Package: p, HasTestFiles: len(p.testFiles) > 0, Selected: p.selected, BuildErr: p.buildErr, Cached: p.cached != nil,
	}
	if p.coverage != nil && !p.coverage.isEmpty() {
		r.Coverage = p.coverage
	}
	return r
}

// summarize fills in s.Result at the end of the search. It completes the findings, sorts each test into failed,
// tolerated, skipped, passed or not reached, and adds the totals.
func (s *search) summarize() {
	for _, t := range s.tests {
		// Copy what the search has learned about the test into the fields that reports read.
		t.Test = t.current()
		t.Nondeterministic, t.Seeds, t.Took = t.nondeterministic.Load(), t.completed, t.took
	}
	s.finishFindings()
	for _, t := range s.tests {
		switch {
		case slices.ContainsFunc(s.Findings, func(f Finding) bool { return f.Fails && slices.Contains(t.causes, f.ID) }):
			s.Failed++
		case len(t.causes) > 0: // it has findings, but none that counts as a failure
			s.Tolerated++
		case t.closed.Load(): // it is among s.Skipped
		case t.ready:
			s.Passed = append(s.Passed, t.Test)
		default:
			s.NotReached = append(s.NotReached, t.Test)
		}
		if s.wasCutByTime(t) {
			s.CutByTime = append(s.CutByTime, t.Test)
		}
	}
	s.Seeds, s.MostSeeds = s.seedRange()
	s.Runs = s.runs.Load()
	for _, p := range s.listed {
		s.Packages = append(s.Packages, p.result())
	}
}

// Fails reports whether the search has found something that the user has to fix: a finding that fails the run, a test
// that fails under plain go test, or a saved schedule that cannot be read.
func (r *Result) Fails() bool {
	return slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Fails }) ||
		slices.ContainsFunc(r.Skipped, SkippedTest.Fails)
}

// Tests returns the number of tests that were run, whatever their result.
func (r *Result) Tests() int { return r.Failed + r.Tolerated + len(r.Passed) }

// Leaking returns the number of tests that passed although they leak goroutines under every schedule.
func (r *Result) Leaking() int { return r.countPassed(func(t Test) bool { return t.AlwaysLeaks }) }

// Cached returns the number of tests that passed in an earlier search, and were not run again.
func (r *Result) Cached() int {
	return r.countPassed(func(t Test) bool { return t.Package.cached != nil })
}

// InRealTime returns the number of tests that passed in real time.
func (r *Result) InRealTime() int { return r.countPassed(func(t Test) bool { return t.RealTime }) }

// Nondeterministic returns the number of tests that passed, but ran differently with the same seed.
func (r *Result) Nondeterministic() int {
	return r.countPassed(func(t Test) bool { return t.Nondeterministic })
}

func (r *Result) countPassed(matches func(Test) bool) int {
	n := 0
	for _, t := range r.Passed {
		if matches(t) {
			n++
		}
	}
	return n
}

// Leaks returns the distinct leaks of the tests that passed, and for each the names of the tests that have it.
func (r *Result) Leaks() ([]Leak, map[Leak][]string) {
	return groupFindings(r.Passed, func(t Test) []Leak { return t.Leaked })
}

// LockInversions returns the distinct lock order inversions of the tests that passed, and for each the names of the
// tests that have it.
func (r *Result) LockInversions() ([]LockInversion, map[LockInversion][]string) {
	return groupFindings(r.Passed, func(t Test) []LockInversion { return t.LockInversions })
}

// groupFindings returns the distinct findings of some tests in order of appearance, and for each the names of the tests
// that have it.
func groupFindings[F comparable](tests []Test, findingsOf func(Test) []F) (distinct []F, names map[F][]string) {
	names = map[F][]string{}
	for _, t := range tests {
		for _, finding := range findingsOf(t) {
			if names[finding] == nil {
				distinct = append(distinct, finding)
			}
			names[finding] = append(names[finding], t.Name)
		}
	}
	return distinct, names
}

// CountSkipped returns the number of tests that were skipped for a reason.
func (r *Result) CountSkipped(reason SkipReason) int {
	n := 0
	for _, t := range r.Skipped {
		if t.Reason == reason {
			n++
		}
	}
	return n
}

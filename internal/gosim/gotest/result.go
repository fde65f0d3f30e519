package gotest

import "time"

// Progress says how far a search has come.
type Progress struct {
	Activity string // what Gyre is doing while no test runs, such as compiling
	Seeds    uint64 // the number of seeds that every open test has completed
	Runs     uint64 // the number of runs, including those for shrinking
	Failed   int    // the number of tests that failed
}

// A Result summarizes a search. The failures themselves go to Config.Found.
type Result struct {
	Progress
	Passed     []Test
	Skipped    []SkippedTest // the tests that were not run with seeds
	Broken     []error       // one error for each package that does not build
	NotReached int           // the number of tests for which no time was left
	Wall       time.Duration // the duration of Run
	Searched   time.Duration // the part of Wall after the build
}

// Tests returns the number of tests that passed or failed.
func (r *Result) Tests() int { return r.Failed + len(r.Passed) }

// Leaking returns the number of tests that passed although they leak goroutines under every schedule.
func (r *Result) Leaking() int { return r.countPassed(func(t Test) bool { return t.AlwaysLeaks }) }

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

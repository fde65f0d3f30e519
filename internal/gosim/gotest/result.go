package gotest

import (
	"strings"
	"time"
)

// Progress is how far a search has come.
type Progress struct {
	Doing  string // a few words while nothing is played yet
	Seeds  uint64 // seeds that every test has been played with
	Runs   uint64 // runs of tests, also those that make a failure smaller
	Failed int
}

// Result is what a search has seen.
type Result struct {
	Progress
	Aside  []Aside // the others
	Broken []error // packages that do not build
	Passed []Test
	Unseen int // tests for which there was no time
	Wall   time.Duration
}

// Tests returns how many tests were played.
func (r *Result) Tests() int { return r.Failed + len(r.Passed) }

// Leaving returns how many tests passed, but leave goroutines behind in every order.
func (r *Result) Leaving() int { return r.passed(func(t Test) bool { return t.Leaves }) }

// InRealTime returns how many tests passed in real time.
func (r *Result) InRealTime() int { return r.passed(func(t Test) bool { return t.Real != "" }) }

// Varying returns how many tests passed, but a seed did not always give the same run.
func (r *Result) Varying() int { return r.passed(func(t Test) bool { return t.Varies }) }

func (r *Result) passed(which func(Test) bool) int {
	n := 0
	for _, t := range r.Passed {
		if which(t) {
			n++
		}
	}
	return n
}

// Behind returns what the goroutines wait for that tests always leave behind, in the order of the tests, and the names
// of these tests.
func (r *Result) Behind() (what []string, tests map[string][]string) {
	return r.told(func(t Test) []string { return strings.FieldsFunc(t.Left, func(r rune) bool { return r == '\n' }) })
}

// Crossed returns the pairs of locks that tests which pass take in two orders, and the names of these tests.
func (r *Result) Crossed() (what []string, tests map[string][]string) {
	return r.told(func(t Test) []string { return t.Crossed })
}

// told returns what is told of the tests that passed, in their order, and their names.
func (r *Result) told(of func(Test) []string) (what []string, tests map[string][]string) {
	tests = map[string][]string{}
	for _, t := range r.Passed {
		for _, line := range of(t) {
			if tests[line] == nil {
				what = append(what, line)
			}
			tests[line] = append(tests[line], t.Name)
		}
	}
	return what, tests
}

// Left returns how many tests were set aside for a reason.
func (r *Result) Left(k Kind) int {
	n := 0
	for _, a := range r.Aside {
		if a.Kind == k {
			n++
		}
	}
	return n
}

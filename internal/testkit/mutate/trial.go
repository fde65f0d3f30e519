package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"gyre/internal/mutation"
)

const (
	// groupStallLimit is how long a test may take with all mutants on. Exceeding it catches no mutant: it only causes
	// the test to be repeated with one mutant at a time.
	groupStallLimit = 2 * time.Minute
	// baselineStallLimit is how long a test may take without mutants. It leaves time to compile the standard library.
	baselineStallLimit = 20 * time.Minute
)

// A trial runs the tests against a sample of mutants. A mutant's number is its index in mutants.
type trial struct {
	w       *workspace
	out     io.Writer
	mutants []mutant
	alive   []int        // the mutants that no test has caught yet
	reached map[int]bool // the mutants that some test has reached
}

func newTrial(w *workspace, out io.Writer, mutants []mutant) *trial {
	t := &trial{w: w, out: out, mutants: mutants, reached: map[int]bool{}}
	for id := range mutants {
		t.alive = append(t.alive, id)
	}
	return t
}

// runSuites runs each suite that links a mutant which is still alive. The packages that contain mutants come first,
// because their own tests are the likeliest to catch them.
func (t *trial) runSuites(ctx context.Context) error {
	suites, err := t.w.listSuites(ctx)
	if err != nil {
		return err
	}
	var first, rest []suite
	for _, s := range suites {
		if t.aliveIn(s.pkg) {
			first = append(first, s)
		} else {
			rest = append(rest, s)
		}
	}
	for _, s := range slices.Concat(first, rest) {
		if !slices.ContainsFunc(s.deps, t.aliveIn) {
			continue
		}
		if err := t.runSuite(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

// aliveIn reports whether the package in the directory pkg contains a mutant that is still alive.
func (t *trial) aliveIn(pkg string) bool {
	return slices.ContainsFunc(t.alive, func(id int) bool { return t.mutants[id].pkg() == pkg })
}

// runSuite runs the tests of a package with all living mutants on. After a failure it finds the mutants that cause it,
// and resumes with the tests that have not finished.
func (t *trial) runSuite(ctx context.Context, s suite) error {
	tests, err := t.w.build(ctx, s)
	if err != nil {
		return err
	}
	for len(tests) > 0 && slices.ContainsFunc(s.deps, t.aliveIn) {
		o, err := t.run(ctx, s, tests, t.alive, groupStallLimit)
		if err != nil || !o.failed {
			return err
		}
		failing := o.lastTest
		if !slices.Contains(tests, failing) { // The binary failed before its first test.
			failing = tests[0]
		}
		if err := t.blame(ctx, s, failing); err != nil {
			return err
		}
		tests = slices.DeleteFunc(tests, func(test string) bool {
			return test == failing || slices.Contains(o.finished, test)
		})
	}
	return nil
}

// blame finds out which mutants make a test fail, after it has failed with all living ones on. It runs the test without
// mutants, which shows the ones that it reaches, and then with each of those alone. A mutant that makes it fail is
// reported as caught and removed from t.alive.
func (t *trial) blame(ctx context.Context, s suite, test string) error {
	baseline, err := t.run(ctx, s, []string{test}, nil, baselineStallLimit)
	if err != nil {
		return err
	}
	if baseline.failed {
		fmt.Fprintf(t.out, "ignoring %s of %s: it fails without a mutant\n", test, s.pkg)
		return nil
	}
	for _, id := range slices.Clone(t.alive) {
		m := t.mutants[id]
		// It is not recorded which mutants of the patched standard library are reached, so try all that the suite may use.
		mayReachUnseen := mutation.InStandardLibrary(m.file.Path) && slices.Contains(s.deps, mutation.OverlayDir)
		if mayReach := slices.Contains(baseline.reached, id) || mayReachUnseen; !mayReach {
			continue
		}
		// The margin is wide, so that a busy machine is not mistaken for an endless loop.
		o, err := t.run(ctx, s, []string{test}, []int{id}, 10*baseline.took+30*time.Second)
		if err != nil {
			return err
		}
		if !o.failed {
			continue
		}
		t.alive = slices.DeleteFunc(t.alive, func(other int) bool { return other == id })
		fmt.Fprintf(t.out, "%s\n    caught by %s of %s\n", m, test, s.pkg)
		if o.timedOut {
			fmt.Fprintf(t.out, "    which takes %v, and was stopped after %v\n",
				baseline.took.Round(time.Millisecond), o.took.Round(time.Second))
		}
	}
	return nil
}

// run runs tests with the given mutants on, and remembers which mutants they reach.
func (t *trial) run(ctx context.Context, s suite, tests []string, on []int, stallLimit time.Duration) (outcome, error) {
	o, err := t.w.run(ctx, s, tests, t.w.environment(on), stallLimit)
	for _, id := range o.reached {
		t.reached[id] = true
	}
	return o, err
}

func (t *trial) printSurvivors() {
	for _, id := range t.alive {
		m, verdict := t.mutants[id], "SURVIVED"
		if !t.reached[id] && !mutation.InStandardLibrary(m.file.Path) {
			verdict += ": no test reaches it"
		}
		fmt.Fprintf(t.out, "%s\n    %s\n", m, verdict)
	}
}

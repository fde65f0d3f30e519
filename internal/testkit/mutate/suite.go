package main

import (
	"bufio"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"gyre/internal/mutation"
)

// A suite is the tests of one package.
type suite struct {
	pkg  string   // directory, relative to the clone
	deps []string // directories of the packages of this module that the tests link
}

// listSuites returns the packages that have tests, those with the fewest dependencies first, because unit tests
// are quicker than integration tests.
func (w *workspace) listSuites(ctx context.Context) ([]suite, error) {
	lines, err := outputLines(ctx, w.clone, "go", "list", "-test", "-f",
		"{{.ImportPath}}{{range .Deps}} {{.}}{{end}}", "./...")
	if err != nil {
		return nil, err
	}
	var suites []suite
	// Each line has an import path, followed by those of its dependencies. That of a test binary ends in ".test".
	for _, line := range lines {
		var dirs []string // of those packages that are in this module
		for _, importPath := range strings.Fields(line) {
			// The prefix excludes the tests in the root, which check the form of the source.
			if dir, ok := strings.CutPrefix(importPath, "gyre/"); ok {
				dirs = append(dirs, dir)
			}
		}
		isOurs := strings.HasPrefix(line, "gyre/")
		if isOurs && strings.HasSuffix(dirs[0], ".test") && w.includes(strings.TrimSuffix(dirs[0], ".test")) {
			suites = append(suites, suite{strings.TrimSuffix(dirs[0], ".test"), dirs[1:]})
		}
	}
	slices.SortStableFunc(suites, func(a, b suite) int { return len(a.deps) - len(b.deps) })
	return suites, nil
}

func (w *workspace) testBinary() string { return filepath.Join(w.dir, "suite.test") }

// build compiles the test binary of a suite, replacing that of the previous suite, and returns the names of its tests.
func (w *workspace) build(ctx context.Context, s suite) (tests []string, err error) {
	if _, err := outputLines(ctx, w.clone, "go", "test", "-c", "-vet=off", "-o", w.testBinary(), "./"+s.pkg); err != nil {
		return nil, err
	}
	return outputLines(ctx, filepath.Join(w.clone, s.pkg), w.testBinary(), "-test.list=^(Test|Example|Fuzz)")
}

// An outcome is the result of one run of a test binary.
type outcome struct {
	finished []string // the tests that passed or were skipped
	failed   bool
	timedOut bool
	lastTest string // the test that was running at the end; empty if none had started
	reached  []int  // the numbers of the mutants that were reached, except those of the standard library
	took     time.Duration
}

// observe records a line of the output of -test.v=test2json. It returns false if the line does not report the progress
// of a test.
func (o *outcome) observe(line string) bool {
	const marker = "\x16" // begins the testing package's own lines
	text, ok := strings.CutPrefix(line, marker)
	words := strings.Fields(text) // as in "=== RUN TestA/b" and "--- PASS: TestA (0.01s)"
	if !ok || len(words) < 3 {
		return false
	}
	test, _, isSubtest := strings.Cut(words[2], "/")
	o.lastTest = test
	switch words[1] {
	case "FAIL:":
		o.failed = true
	case "PASS:", "SKIP:":
		if !isSubtest {
			o.finished = append(o.finished, test)
		}
	}
	return true
}

// run runs some tests of the suite that was built last, one at a time, until the first failure. A mutant may loop
// without end, so the binary is killed if no test starts or ends within stallLimit.
func (w *workspace) run(ctx context.Context, s suite, tests, env []string, stallLimit time.Duration) (outcome, error) {
	var o outcome
	if err := w.reset(ctx); err != nil {
		return o, err
	}
	running, kill := context.WithCancel(ctx)
	defer kill()
	cmd := mutation.Command(running, w.testBinary(),
		"-test.v=test2json", "-test.parallel=1", "-test.paniconexit0", "-test.run=^("+strings.Join(tests, "|")+")$")
	cmd.Dir, cmd.Env = filepath.Join(w.clone, s.pkg), env
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return o, err
	}
	start := time.Now()
	if err := cmd.Start(); err != nil {
		return o, err
	}
	// Closing the pipe ends the loop below even if an orphaned child still holds the other end.
	context.AfterFunc(running, func() { _ = stdout.Close() })
	stalled := time.AfterFunc(stallLimit, kill)
	for lines := bufio.NewReader(stdout); !o.failed; {
		line, err := lines.ReadString('\n')
		if err != nil {
			break
		}
		if o.observe(line) {
			stalled.Reset(stallLimit)
		}
	}
	if o.failed {
		kill()
	}
	exitErr := cmd.Wait()
	o.timedOut = !stalled.Stop()
	o.failed = o.failed || exitErr != nil
	o.took = time.Since(start)
	if o.reached, err = w.reachedMutants(); err != nil {
		return o, err
	}
	return o, ctx.Err()
}

// reachedMutants returns the numbers of the mutants that were reached since the last reset.
func (w *workspace) reachedMutants() (ids []int, err error) {
	files, err := os.ReadDir(w.reachedDir())
	for _, file := range files {
		if id, err := strconv.Atoi(file.Name()); err == nil {
			ids = append(ids, id)
		}
	}
	return ids, err
}

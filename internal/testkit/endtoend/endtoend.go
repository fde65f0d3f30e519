// Package endtoend helps the tests of gyre test that build and run real test binaries.
package endtoend

import (
	"flag"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/patchedstd"
)

// SandboxErr says why the tests do not run in the sandbox, or is nil.
var SandboxErr error

// Main is the TestMain of a package with such tests. It runs them in the sandbox, as gyre test does, so that the
// programs under test see only loopback.
func Main(m *testing.M) {
	flag.Parse()
	if !testing.Short() {
		SandboxErr = sandbox.Enter()
	}
	m.Run()
}

// Test marks a test that builds and runs test binaries. It is skipped with -short or without the sandbox.
func Test(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("it builds and runs test binaries")
	}
	if SandboxErr != nil {
		t.Skip(SandboxErr)
	}
	patchedstd.Need(t)
}

// Build builds the package in the working directory, and returns the selected tests and a worker to run them.
func Build(t *testing.T, c build.Config) ([]runner.Test, *runner.Worker) {
	t.Helper()
	c.Patterns, c.Vet = []string{"."}, "off"
	packages, err := build.Packages(t.Context(), &c, t.TempDir(), nil)
	check.Must(t, err)
	tests := runner.TestsOf(packages[0])
	if len(tests) == 0 {
		t.Fatal("no tests: ", packages[0].Err)
	}
	board, err := overlay.NewSharedMem()
	check.Must(t, err)
	t.Cleanup(board.Close)
	return tests, &runner.Worker{Board: board, Timeout: time.Minute, Repeat: 1, Pool: new(runner.Pool)}
}

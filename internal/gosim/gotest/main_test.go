package gotest

import (
	"flag"
	"os"
	"testing"

	"gyre/internal/gosim/sandbox"
)

// endToEnd marks a test that builds and runs test binaries. It is skipped with -short or without the sandbox. With a
// cold build cache, the first such test also compiles the standard library with the overlay.
func endToEnd(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("it builds and runs test binaries")
	}
	if sandboxErr != nil {
		t.Skip(sandboxErr)
	}
}

// sandboxErr says why the tests do not run in the sandbox, or is nil.
var sandboxErr error

// TestMain runs the tests in the sandbox, as gyre test does, so that the programs under test see only loopback.
func TestMain(m *testing.M) {
	flag.Parse()
	if !testing.Short() {
		sandboxErr = sandbox.Enter()
	}
	os.Exit(m.Run())
}

package gotest

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"gyre/internal/gosim/sandbox"
)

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

// enterModule creates a module with these files in a temporary directory, and makes that the working directory.
func enterModule(t *testing.T, name string, files map[string]string) {
	t.Helper()
	t.Chdir(t.TempDir())
	files["go.mod"] = "module " + name + "\n\ngo 1.26\n"
	for file, text := range files {
		if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
}

// Package cmdtest runs the gyre command for tests, in their own process or in a new one.
package cmdtest

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/root"
)

// Binary is the path of this test's own program. With an environment variable set it behaves as the gyre command.
var Binary string

// BeGyre is the name of that variable.
const BeGyre = "GYRE_TEST_AS_GYRE"

// Main is the TestMain of a package that tests the command.
func Main(m *testing.M) {
	if os.Getenv(BeGyre) != "" {
		// Entering the sandbox starts the same command line again. As gyre it could exit with 0, and hide all later tests.
		if len(os.Args) > 1 && strings.HasPrefix(os.Args[1], "-test.") {
			panic("a test has entered the sandbox in the process of the tests: use PipedRun")
		}
		root.Main()
	}
	var err error
	Binary, err = os.Executable()
	err = errors.Join(err, os.Setenv(BeGyre, "yes"))
	// The experiment would build this checkout for each failure of the model. Its own tests turn it on.
	err = errors.Join(err, os.Setenv("GYRE_BLAME_TIME", "0"))
	err = errors.Join(err, os.Setenv("GYRE_BASE", "none")) // No result may depend on what has been committed.
	err = errors.Join(err, os.Unsetenv("GITHUB_ACTIONS"))  // It changes the SARIF that the tests expect.
	// A race ends the process, whatever its exit code would have been, and it does not rest for a second before it exits.
	if raceEnabled {
		err = errors.Join(err, os.Setenv("GORACE", "halt_on_error=1 atexit_sleep_ms=50"))
	}
	if err != nil {
		panic(err)
	}
	os.Exit(m.Run())
}

// OneGoroutine skips a test under the race detector if all it tests runs in one goroutine: there are no races to find,
// and the detector makes it slow.
func OneGoroutine(t *testing.T, why string) {
	t.Helper()
	if raceEnabled {
		t.Skip("the race detector sees nothing new: " + why)
	}
}

// Run runs a command line in this process and returns its output and exit code.
func Run(t *testing.T, args ...string) (stdout, stderr string, code int) {
	t.Helper()
	var out, errs bytes.Buffer
	code = root.Run(args, &out, &errs)
	return out.String(), errs.String(), code
}

// IsVerdict reports whether an exit code is about what was tested, and not about the command line or Gyre itself.
func IsVerdict(code int) bool {
	return code == command.ExitOK || code == command.ExitViolated || code == command.ExitInconclusive
}

// PipedRun runs a command line in a process of its own, with text on standard input.
func PipedRun(t *testing.T, stdin string, args ...string) (stdout, stderr string, code int) {
	t.Helper()
	cmd := exec.Command(Binary, args...)
	cmd.Stdin = strings.NewReader(stdin)
	printed := capture(t, cmd)
	return printed.Stdout, printed.Stderr, printed.Code
}

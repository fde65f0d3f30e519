package openziti_test

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
)

// TestScenarioCanComeFromAPipe: a scenario is read once, so it may come from a pipe, as in gyre run <(command).
func TestScenarioCanComeFromAPipe(t *testing.T) {
	pipe := filepath.Join(t.TempDir(), "spin.txt")
	if err := syscall.Mkfifo(pipe, 0o600); err != nil {
		t.Skip("no pipe: ", err)
	}
	written := make(chan error, 1)
	go func() {
		written <- os.WriteFile(pipe, []byte("# piped: one router.\ncluster controllers=1 routers=1\nservice web on rtr1\nsettle 45m\n"), 0)
	}()
	stdout, stderr, code := cmdtest.Run(t, "run", pipe, "-a", "ziti-2.1.0")
	if code != 0 || !strings.Contains(stdout, "converges") {
		t.Errorf("exit code %d: %s%s", code, stdout, stderr)
	}
	if err := <-written; err != nil {
		t.Error(err)
	}
}

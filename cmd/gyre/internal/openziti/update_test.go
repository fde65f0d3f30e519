package openziti_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
)

// TestFirstUpdateDoesNotSuggestUpdate: whoever writes the first expectations with --update is not reported to use
// --update.
func TestFirstUpdateDoesNotSuggestUpdate(t *testing.T) {
	file := filepath.Join(t.TempDir(), "new.txt")
	text := "# new\n\ncluster controllers=1 routers=1\nservice web on rtr1\n\nsettle 1m\n\nexpect no-spin\n"
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	const hint = "nothing is expected yet"
	if stdout, _, code := cmdtest.Run(t, "run", file); code != command.ExitViolated || !strings.Contains(stdout, hint) {
		t.Errorf("exit code %d\n%s", code, stdout)
	}
	if stdout, _, code := cmdtest.Run(t, "run", file, "--update"); code != command.ExitOK || strings.Contains(stdout, hint) {
		t.Errorf("exit code %d\n%s", code, stdout)
	}
}

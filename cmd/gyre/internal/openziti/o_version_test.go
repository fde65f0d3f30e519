package openziti_test

import (
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
)

// A flag that has no effect on the model gives a warning, and the run goes ahead.
func TestModelWarnsAboutFlagsWithoutEffect(t *testing.T) {
	for _, flag := range []string{"--disk-states", "--keep"} {
		stdout, stderr, code := cmdtest.Run(t, "run", "testdata/quiet.txt", "-a", "ziti-2.1.0", flag, "3")
		if code != command.ExitOK || stdout == "" || !strings.HasPrefix(stderr, "gyre: warning: "+flag+" is ignored") {
			t.Errorf("%s: exit code %d: %s%s", flag, code, stdout, stderr)
		}
	}
}

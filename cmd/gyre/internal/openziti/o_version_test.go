package openziti_test

import (
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
)

// A flag that has no effect on the model gets a note, and the run goes ahead.
func TestModelWarnsAboutFlagsWithoutEffect(t *testing.T) {
	const flag = "--keep"
	stdout, stderr, code := cmdtest.Run(t, "run", "testdata/quiet.txt", "-a", "ziti-2.1.0", flag, "3")
	if code != command.ExitOK || stdout == "" || !strings.HasPrefix(stderr, "gyre: note: "+flag+" is ignored") {
		t.Errorf("%s: exit code %d: %s%s", flag, code, stdout, stderr)
	}
}

func TestModelRefusesTheFlagsOfPrograms(t *testing.T) {
	for _, c := range [][2]string{
		{"run", "--disk-states=3"}, {"run", "--no-explain"}, {"fuzz", "--no-explain"}, {"trace", "--full"},
	} {
		_, stderr, code := cmdtest.Run(t, c[0], "testdata/quiet.txt", c[1])
		if flag, _, _ := strings.Cut(c[1], "="); code != command.ExitBadUsage || !strings.Contains(stderr, flag) {
			t.Errorf("%s: exit code %d: %s", c, code, stderr)
		}
	}
}

package openziti_test

import (
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
)

// TestMeasureShowsEffectOfACure measures a scenario in which the router waits for a minute, unless it has the cure.
func TestMeasureShowsEffectOfACure(t *testing.T) {
	stdout, stderr, code := cmdtest.Run(t, "matrix", "measure", "../../../../scenarios/suspects/S14-no-wake-up.txt", "--seeds", "3")
	if code != command.ExitOK || stderr != "" {
		t.Fatalf("exit code %d\n%s", code, stderr)
	}
	rows := strings.Split(stdout, "\n")
	if len(rows) < 4 || !strings.HasPrefix(rows[1], "S14-no-wake-up  ziti-2.1.0  ") || !strings.Contains(rows[1], "1m1s (3)") ||
		!strings.HasPrefix(rows[2], "                ziti-2.1.0-S14  ") || strings.Contains(rows[2], "(") {
		t.Errorf("want a minute in all of 3 seeds, and never with the cure:\n%s", stdout)
	}
	for _, c := range []struct{ args, want string }{
		{t.TempDir(), "there is no scenario in this directory"},
		{"leader-spin --seeds 0", "write a number from 1 to"},
	} {
		args := append([]string{"matrix", "measure"}, strings.Fields(c.args)...)
		if _, stderr, code := cmdtest.Run(t, args...); code != command.ExitBadUsage || !strings.Contains(stderr, c.want) {
			t.Errorf("%s: exit code %d, %s", c.args, code, stderr)
		}
	}
}

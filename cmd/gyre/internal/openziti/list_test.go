package openziti_test

import (
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
)

func TestListShowsTheNamedItems(t *testing.T) {
	for _, c := range []struct {
		args, want string
		lines      int
	}{
		{"bugs S24", "versions of ziti: all. Not fixed by", 1},
		{"bugs S43", "versions: not known", 1},
		{"bugs S06", "a restarted router makes new ids", 1},
		{"bugs S33", "since v1.4.0", 1},
		{"suspects S24", "gyre run scenarios/suspects/S24-twins.txt", 1},
		{"bugs b24 B01", "ziti#3609", 2},
		{"bugs ziti#1936 --json", `"name":"B01"`, 1},
		{"bugs B02", "ziti-1.0.0, ziti-1.1.0 have it", 1},
		{"versions 1.1.1", "v1.1.0 to v1.1.1", 1},
		{"reports ziti#4206", "Not modelled", 1},
		{"faults half-open", "TIME half-open", 0},
		{"settings latency", "latency", 1},
		{"B24", "ziti#3609", 1},
	} {
		stdout, stderr, code := cmdtest.Run(t, strings.Fields("list "+c.args)...)
		if code != command.ExitOK || !strings.Contains(stdout, c.want) || c.lines > 0 && strings.Count(stdout, "\n") != c.lines {
			t.Errorf("gyre list %s: exit code %d, want %q in %d lines:\n%s%s", c.args, code, c.want, c.lines, stdout, stderr)
		}
	}
}

func TestListSaysWhereToLookForAnUnknownName(t *testing.T) {
	for args, want := range map[string]string{
		"list settings latenzy": `gyre list settings has no "latenzy" (did you mean latency?`,
		"list settings B24":     "(write gyre list bugs B24)",
	} {
		if _, stderr, code := cmdtest.Run(t, strings.Fields(args)...); code != command.ExitBadUsage || !strings.Contains(stderr, want) {
			t.Errorf("gyre %s: exit code %d, want %q in %s", args, code, want, stderr)
		}
	}
}

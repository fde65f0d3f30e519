package main

import (
	"os"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/root"
)

func TestVersionCommandPrintsVersion(t *testing.T) {
	var out, problems strings.Builder
	if code := root.Run([]string{"version"}, &out, &problems); code != 0 || !strings.HasPrefix(out.String(), "gyre ") {
		t.Errorf("exit code %d: %s%s", code, &out, &problems)
	}
}

// A wrong file of somebody's own program is not taken for a scenario of OpenZiti.
func TestBrokenProgramScenarioIsNotTakenForOpenZiti(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, c := range []struct{ command, text, want string }{
		{"fuzz missing.txt", "", "missing.txt: no such file"},
		{"trace a.txt", "gyre.schedule/2\nseed 32\n", "move it to testdata/gyre/TEST"},
		{"fuzz a.txt", "disk strict\nhost\tn1\truns\t./kv\n", "no settle"},
		{"fuzz a.txt", "hots n1 runs ./kv\nsettle 1m\n", "a.txt:1: "},
	} {
		if err := os.WriteFile("a.txt", []byte(c.text), 0o666); err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		code := root.Run(strings.Fields(c.command), &out, &out)
		if code != 2 || !strings.Contains(out.String(), c.want) || strings.Contains(out.String(), "cluster") {
			t.Errorf("gyre %s, %q: exit code %d: %s", c.command, c.text, code, &out)
		}
	}
}

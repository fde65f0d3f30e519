package main

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestLongFlagsWorkWithOneDash(t *testing.T) {
	root := rootCommand(&strings.Builder{})
	for _, c := range [][2]string{
		{"run leader-spin -seed 3", "run leader-spin --seed 3"},
		{"run -seed=3 -a1.6.8 -v", "run --seed=3 -a1.6.8 -v"},
		{"fuzz -for 10m -j4", "fuzz --for 10m -j4"},
		{"run -- -seed", "run -- -seed"},
		{"unknown -seed", "unknown -seed"},
	} {
		if got := expandSingleDashFlags(root, strings.Fields(c[0])); !slices.Equal(got, strings.Fields(c[1])) {
			t.Errorf("%s: %q", c[0], got)
		}
	}
}

func TestVersionCommandPrintsVersion(t *testing.T) {
	var out, problems strings.Builder
	if code := gyre([]string{"version"}, &out, &problems); code != 0 || !strings.HasPrefix(out.String(), "gyre ") {
		t.Errorf("exit code %d: %s%s", code, &out, &problems)
	}
}

// A flag that has no effect on the model gives a warning, and the run goes ahead.
func TestModelWarnsAboutFlagsWithoutEffect(t *testing.T) {
	for _, flag := range []string{"--disk-states", "--keep"} {
		stdout, stderr, code := gyreRun(t, "run", "testdata/quiet.txt", "-a", "ziti-2.1.0", flag, "3")
		if code != exitOK || stdout == "" || !strings.HasPrefix(stderr, "gyre: warning: "+flag+" is ignored") {
			t.Errorf("%s: exit code %d: %s%s", flag, code, stdout, stderr)
		}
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
		code := gyre(strings.Fields(c.command), &out, &out)
		if code != 2 || !strings.Contains(out.String(), c.want) || strings.Contains(out.String(), "cluster") {
			t.Errorf("gyre %s, %q: exit code %d: %s", c.command, c.text, code, &out)
		}
	}
}

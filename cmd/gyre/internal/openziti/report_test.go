package openziti_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
)

// TestReport: on top is the verdict on each run, also if there is nothing to check. If only one of two runs violates a
// property, the other is said to keep it.
func TestReport(t *testing.T) {
	empty := filepath.Join(t.TempDir(), "empty.txt")
	if err := os.WriteFile(empty, []byte("# empty: no services.\n\ncluster controllers=3 routers=1\nseed 1\nsettle 1m\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		scenario, algorithm string
		want                []string
	}{
		{empty, "ziti-2.1.0", []string{"nothing happens that a property speaks of"}},
		{"upgrade-read-only", "ziti-2.1.0,ziti-2.1.0-S11", []string{"7580 times", "holds in <bdi>ziti-2.1.0-S11"}},
	} {
		file := filepath.Join(t.TempDir(), "report.html")
		if _, stderr, code := cmdtest.Run(t, "report", c.scenario, "-a", c.algorithm, "-o", file); code != command.ExitOK {
			t.Fatalf("exit %d: %s", code, stderr)
		}
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		head, _, _ := strings.Cut(string(text), `id="data"`)
		for _, want := range c.want {
			if !strings.Contains(head, want) {
				t.Errorf("%s: the page lacks %q", c.scenario, want)
			}
		}
		if runs := strings.Count(c.algorithm, ",") + 1; runs > 1 && strings.Count(head, "<strong>no-storm</strong>") != runs {
			t.Errorf("%s: the verdicts are not on the same property", c.scenario)
		}
	}
}

package openziti_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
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
		{"upgrade-read-only", "ziti-2.1.0,ziti-2.1.0-S11", []string{" times", "holds in <bdi>ziti-2.1.0-S11"}},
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

func TestReportOnAnOpenBugIsMarkdown(t *testing.T) {
	printed, stderr, code := cmdtest.Run(t, "report", "s10")
	if code != command.ExitOK || !strings.HasPrefix(printed, "# ") || !strings.Contains(printed, "gyre report S10") {
		t.Fatalf("exit %d: %s%s", code, printed, stderr)
	}
	file := filepath.Join(t.TempDir(), "S10.md")
	cmdtest.Run(t, "report", "S10", "-o", file)
	if written, err := os.ReadFile(file); err != nil || string(written) != printed {
		t.Errorf("the file differs from what was printed (%v):\n%s", err, written)
	}
	for args, want := range map[string]string{
		"S99": "gyre list suspects", "B24": "gyre list bugs", "s7": "no harm", "S03 --seed 2": "--seed does not apply",
	} {
		if _, stderr, code := cmdtest.Run(t, strings.Fields("report "+args)...); code != command.ExitBadUsage ||
			!strings.Contains(strings.Join(strings.Fields(stderr), " "), want) {
			t.Errorf("gyre report %s: exit %d, want %q in: %s", args, code, want, stderr)
		}
	}
}

func TestMermaidExportDrawsAFailureThatIsNoSpin(t *testing.T) {
	file := filepath.Join(t.TempDir(), "bug.mmd")
	cmdtest.Run(t, "run", "scenarios/suspects/S33-allowed-too-late.txt", "-a", "ziti-2.1.0", "--export", "mermaid="+file)
	if diagram, err := os.ReadFile(file); err != nil || !strings.Contains(string(diagram), "create t1: failed") {
		t.Errorf("%v:\n%s", err, diagram)
	}
}

// The fix of S09 answers busy, and routers repeat such a create at once. Its own scenario hardly shows that.
func TestBugReportFindsACostThatItsCommandsShow(t *testing.T) {
	longtest.BeforeMerge(t, "it makes all searches of a report")
	printed, _, _ := cmdtest.Run(t, "report", "S09")
	find := func(pattern, text string) []string {
		t.Helper()
		m := regexp.MustCompile(pattern).FindStringSubmatch(text)
		if m == nil {
			t.Fatalf("no match for %q in:\n%s", pattern, text)
		}
		return m[1:]
	}
	m := find(`raises the refused requests from (\d+) to (\d+)\*\*.*gyre (compare FILE[-.\w ]+)(?s:.*?)text\n([^\x60]*)`, printed)
	before, _ := strconv.Atoi(m[0])
	if after, _ := strconv.Atoi(m[1]); after < 17*max(before, 1) {
		t.Errorf("the worst rise is from %d to %d", before, after)
	}
	file := filepath.Join(t.TempDir(), "worst.txt")
	check.Must(t, os.WriteFile(file, []byte(m[3]), 0o666))
	pair, _, _ := cmdtest.Run(t, strings.Fields(strings.Replace(m[2], "FILE", file, 1))...)
	find(`refused requests +`+m[0]+` +`+m[1]+`\n`, pair)

	m = find(`gyre (matrix [^\x60]*) --long(?s:.*?)violate .reachable. \| (\d+) \|`, printed)
	matrix, _, _ := cmdtest.Run(t, strings.Fields(m[0])...)
	find(`reachable +`+m[1]+`/`, matrix)
}

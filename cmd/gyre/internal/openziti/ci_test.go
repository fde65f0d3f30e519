package openziti_test

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/joshdk/go-junit"
	"github.com/owenrumney/go-sarif/v3/pkg/report/v210/sarif"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/need"
	"gyre/internal/ziti/campaign/replay"
)

// ciFiles are the report files of a command. args returns the flags that name them.
type ciFiles struct{ junit, sarif, summary string }

func newCIFiles(t *testing.T) (f ciFiles, args []string) {
	dir := t.TempDir()
	f = ciFiles{filepath.Join(dir, "j.xml"), filepath.Join(dir, "s.sarif"), filepath.Join(dir, "s.md")}
	return f, []string{"--junit", f.junit, "--sarif", f.sarif, "--summary", f.summary}
}

// read returns the totals of the JUnit file, the levels of the results by rule, and the summary.
func (f ciFiles) read(t *testing.T) (totals junit.Totals, levels map[string]string, summary string) {
	t.Helper()
	suites, err := junit.IngestFile(f.junit)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range suites {
		totals.Tests += s.Totals.Tests
		totals.Passed += s.Totals.Passed
		totals.Failed += s.Totals.Failed
		totals.Skipped += s.Totals.Skipped
		totals.Error += s.Totals.Error
	}
	log, err := sarif.Open(f.sarif)
	if err == nil {
		err = log.Validate()
	}
	if err != nil {
		t.Fatal(err)
	}
	levels = map[string]string{}
	for _, r := range log.Runs[0].Results {
		levels[*r.RuleID] = r.Level
	}
	text, err := os.ReadFile(f.summary)
	if err != nil {
		t.Fatal(err)
	}
	return totals, levels, string(text)
}

// TestFuzzCI checks the reports of a campaign. Only new findings fail, known ones do not, and code scanning gets the
// line of the scenario.
func TestFuzzCI(t *testing.T) {
	found := filepath.Join(t.TempDir(), "found")
	files, args := newCIFiles(t)
	fuzz := []string{"fuzz", "--scenario", spinScenario(t), "-a", "ziti-1.0.0", "--seeds", "1..2", "--no-shrink"}
	if _, stderr, code := cmdtest.Run(t, append(append(fuzz, args...), "--corpus", found)...); code != command.ExitViolated {
		t.Fatal(code, stderr)
	}
	totals, levels, summary := files.read(t)
	if totals.Failed == 0 || totals.Skipped != 0 || totals.Passed == 0 || levels["no-spin"] != "error" {
		t.Errorf("%+v, %v", totals, levels)
	}
	for _, want := range []string{"❌ gyre fuzz: ", " new", "| no-spin | relapse |", "```mermaid\nsequenceDiagram\n", "loop stale revert"} {
		if !strings.Contains(summary, want) {
			t.Errorf("the summary does not have %q:\n%s", want, summary)
		}
	}
	log, err := sarif.Open(files.sarif)
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range log.Runs[0].Results {
		p := r.Locations[0].PhysicalLocation
		text, err := os.ReadFile(strings.TrimPrefix(*p.ArtifactLocation.URI, "file://"))
		if err != nil {
			t.Fatal(err)
		}
		lines := strings.Split(string(text), "\n")
		if first, last := *p.Region.StartLine, *p.Region.EndLine; lines[first-2] != "-- plan --" || lines[last] != "-- trace --" {
			t.Errorf("%s:%d-%d: the plan is not there", *p.ArtifactLocation.URI, first, last)
		}
	}

	at := []string{"--sarif-at", "model/router/router.go:12", "--corpus", t.TempDir()}
	if _, stderr, code := cmdtest.Run(t, append(append(fuzz, args...), at...)...); code != command.ExitViolated {
		t.Fatal(code, stderr)
	}
	if log, err = sarif.Open(files.sarif); err != nil {
		t.Fatal(err)
	}
	for _, r := range log.Runs[0].Results {
		p := r.Locations[0].PhysicalLocation
		if *p.ArtifactLocation.URI != "model/router/router.go" || *p.Region.StartLine != 12 || len(r.RelatedLocations) != 1 {
			t.Errorf("the alert points at %s:%d, and the plan is at %v", *p.ArtifactLocation.URI, *p.Region.StartLine, r.RelatedLocations)
		}
	}

	if stdout, stderr, code := cmdtest.Run(t, append(append(fuzz, args...), "--corpus", t.TempDir(), "--known", found)...); code != command.ExitOK {
		t.Fatal(code, stdout, stderr)
	}
	again, levels, summary := files.read(t)
	if again.Failed != 0 || again.Skipped != totals.Failed || levels["no-spin"] != "note" || !strings.Contains(summary, "✅") {
		t.Errorf("%+v, %v\n%s", again, levels, summary)
	}
}

// TestReplayCI checks the reports of a replay. With --known the files count as findings.
func TestReplayCI(t *testing.T) {
	dir := t.TempDir()
	files, args := newCIFiles(t)
	change(t, dir, "fine.trace")
	change(t, dir, "half.trace", "-- end --\n", "")
	change(t, dir, "lost.trace", lostSpin...)
	if _, stderr, code := cmdtest.Run(t, append([]string{"replay", dir}, args...)...); code != command.ExitBadUsage {
		t.Fatal(code, stderr)
	}
	totals, levels, summary := files.read(t)
	if totals.Passed != 1 || totals.Failed != 0 || totals.Error != 2 || levels["no-verdict"] != "error" || levels["no-spin"] != "note" {
		t.Errorf("%+v, %v", totals, levels)
	}
	if !strings.Contains(summary, "2 without a verdict, 1 as recorded") {
		t.Error(summary)
	}
	fine, other := filepath.Join(dir, "fine.trace"), filepath.Join(corpusDir, "ziti-1.0.0-no-spin-for-ever.trace")
	for _, c := range []struct {
		known, want string
		code        int
	}{{fine, "1 file: 1 known", command.ExitOK}, {other, "1 file: 1 new", command.ExitViolated}} {
		stdout, stderr, code := cmdtest.Run(t, append([]string{"replay", fine, "--known", c.known}, args...)...)
		if code != c.code || !strings.Contains(stdout, c.want) {
			t.Errorf("exit code %d, want %d\n%s%s", code, c.code, stdout, stderr)
		}
		if totals, _, _ := files.read(t); totals.Failed != c.code {
			t.Errorf("%+v", totals)
		}
	}
}

// TestCIBadInput: paths that cannot be written are refused before anything is run. If a write fails later, the error
// is reported and the other files are still written.
func TestCIBadInput(t *testing.T) {
	dir := t.TempDir()
	for _, c := range []struct{ args, want string }{
		{"--junit " + dir, "--junit: cannot write " + dir + ": it is a directory (name a file in it)"},
		{"--sarif " + dir + "/no/s.sarif", "--sarif: cannot write " + dir + "/no/s.sarif: no such file or directory"},
		{"--sarif-at router.go", `--sarif-at is "router.go": write FILE:LINE, as in model/router/router.go:12`},
		{"--sarif-at router.go:0", `--sarif-at is "router.go:0": write FILE:LINE, as in model/router/router.go:12`},
		{"--junit x --summary ./x", "--junit and --summary: both name ./x (give each a file of its own)"},
	} {
		for _, line := range []string{"fuzz --seeds 1..1 -a ziti-2.1.0 --corpus " + dir, "replay " + corpusDir} {
			stdout, stderr, code := cmdtest.Run(t, strings.Fields(line+" "+c.args)...)
			if code != command.ExitBadUsage || stderr != "gyre: "+c.want+"\n" || strings.Contains(stdout, "generated scenarios") {
				t.Errorf("gyre %s %s: exit code %d\n%s%swant %s", line, c.args, code, stdout, stderr, c.want)
			}
		}
	}
	other := filepath.Join(dir, "other.xml")
	_, stderr, code := cmdtest.Run(t, "replay", change(t, dir, "a.trace"), "--sarif", "/dev/full", "--junit", other)
	if code != command.ExitBadUsage || stderr != "gyre: --sarif: cannot write /dev/full: no space left on device (make room, or name another place)\n" {
		t.Errorf("exit code %d, %s", code, stderr)
	}
	if suites, err := junit.IngestFile(other); err != nil || len(suites) != 1 {
		t.Errorf("%v, %v", suites, err)
	}
	if _, stderr, code := cmdtest.Run(t, "replay", corpusDir, "--known", dir+"/none"); code != command.ExitBadUsage ||
		!strings.HasPrefix(stderr, "gyre: --known: corpus "+dir+"/none: no such file or directory") {
		t.Errorf("exit code %d, %s", code, stderr)
	}
}

// running starts the command and waits until ready accepts the content of a file.
func running(t *testing.T, path string, ready func([]byte) bool, args ...string) (cmd *exec.Cmd, stderr *bytes.Buffer) {
	t.Helper()
	cmd, stderr = exec.Command(cmdtest.Binary, args...), &bytes.Buffer{}
	cmd.Stderr = stderr
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	for range 1200 {
		if text, err := os.ReadFile(path); err == nil && ready(text) {
			return cmd, stderr
		}
		time.Sleep(50 * time.Millisecond)
	}
	_ = cmd.Process.Kill()
	t.Fatalf("%s is not ready: %s", path, stderr)
	return nil, nil
}

// TestFuzzKill: a killed campaign loses only the scenarios being run. Resumed, it ends with the same files as one that
// was not killed.
func TestFuzzKill(t *testing.T) {
	t.Parallel()
	longtest.BeforeMerge(t, "it runs the same seeds several times")
	dir := t.TempDir()
	whole, killed := filepath.Join(dir, "whole"), filepath.Join(dir, "killed")
	args := []string{"fuzz", "-a", "ziti-1.0.0", "--seeds", "9..12", "--no-shrink", "-j", "1", "-v", "--corpus"}
	want, stderr, code := cmdtest.Run(t, append(args, whole)...)
	if code != command.ExitViolated {
		t.Fatal(code, stderr)
	}
	resume := []string{}
	for lines := 2; lines < 4; lines++ {
		enough := func(text []byte) bool { return bytes.Count(text, []byte("\n")) >= lines }
		cmd, _ := running(t, filepath.Join(killed, "campaign.journal"), enough, append(append(args, killed), resume...)...)
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		resume = []string{"--resume"}
	}
	have, stderr, code := cmdtest.Run(t, append(append(args, killed), resume...)...)
	if code != command.ExitViolated {
		t.Fatal(code, stderr)
	}
	table := func(s string) string { return strings.ReplaceAll(s[strings.Index(s, " evidence "):], killed, whole) }
	if fields := strings.Fields; strings.Join(fields(table(have)), " ") != strings.Join(fields(table(want)), " ") {
		t.Errorf("have\n%s\nwant\n%s", have, want)
	}
	a, b := contents(t, whole), contents(t, killed)
	if len(a) < 3 || len(a) != len(b) {
		t.Errorf("%d files, %d files", len(a), len(b))
	}
	for name, text := range a {
		if b[name] != text {
			t.Errorf("%s differs", name)
		}
	}
}

// contents returns the files of a directory, including hidden ones.
func contents(t *testing.T, dir string) map[string]string {
	list, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]string{}
	for _, f := range list {
		text, err := os.ReadFile(filepath.Join(dir, f.Name()))
		if err != nil {
			t.Fatal(err)
		}
		all[f.Name()] = string(text)
	}
	return all
}

// TestShrinkInterrupt: Ctrl-C ends a shrink. The best scenario so far is saved completely and still fails, no other
// file is left, and the same command continues.
func TestShrinkInterrupt(t *testing.T) {
	longtest.BeforeMerge(t, "it runs one scenario for minutes")
	t.Parallel()
	dir := t.TempDir()
	out := filepath.Join(dir, "out.trace")
	args := []string{"shrink", "rolling-restart", "-a", "ziti-1.0.0", "-p", "no-spin", "-o", out}
	cmd, stderr := running(t, out, func([]byte) bool { return true }, args...)
	if err := cmd.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait()
	if code := cmd.ProcessState.ExitCode(); code != command.ExitInterrupted || !strings.Contains(stderr.String(), "the best so far is saved") {
		t.Fatalf("exit code %d, %s", code, stderr)
	}
	if files := contents(t, dir); len(files) != 1 {
		t.Errorf("%d files", len(files))
	}
	if r := replay.Run(out, replay.Options{}); r.Status != replay.AsRecorded {
		t.Errorf("%+v", r)
	}
	if stdout, stderr, code := cmdtest.Run(t, append(args, "--budget", "3")...); code != command.ExitOK || !strings.Contains(stdout, "resuming from") {
		t.Errorf("exit code %d\n%s%s", code, stdout, stderr)
	}
}

// TestCampaignScript runs the script of the CI workflows. It runs two shards, numbered as Kubernetes and as Slurm do
// it, and merges them. The canary must fail if a campaign finds nothing.
func TestCampaignScript(t *testing.T) {
	longtest.AtNight(t, "it runs several campaigns")
	need.Programs(t, "bash")
	out := t.TempDir()
	script := func(env []string, args ...string) (string, int) {
		cmd := exec.Command("../../../../.ci/campaign", args...)
		cmd.Env = append(append(os.Environ(), "GYRE="+cmdtest.Binary, "GYRE_FOR=1s", "GYRE_SEED=1", "GYRE_ALGORITHM=ziti-1.1.8",
			"GITHUB_STEP_SUMMARY="), env...)
		text, err := cmd.CombinedOutput()
		if err != nil && cmd.ProcessState == nil {
			t.Fatal(err)
		}
		return strings.Join(strings.Fields(string(text)), " "), cmd.ProcessState.ExitCode() // Paths decide where lines wrap.
	}
	for i, env := range [][]string{
		{"GYRE_SHARDS=2", "JOB_COMPLETION_INDEX=0"}, {"SLURM_ARRAY_TASK_ID=8", "SLURM_ARRAY_TASK_MIN=7", "SLURM_ARRAY_TASK_COUNT=2"},
	} {
		dir := filepath.Join(out, string(rune('a'+i)))
		if text, code := script(append(env, "GYRE_OUT="+dir), "shard"); code != 0 {
			t.Fatalf("exit code %d\n%s", code, text)
		}
		journal := filepath.Join(dir, "found", []string{"campaign-1-of-2.journal", "campaign-2-of-2.journal"}[i])
		if _, err := os.Stat(journal); err != nil {
			t.Error(err)
		}
	}
	if err := os.Link(change(t, t.TempDir(), "x.trace", "learned>", "other>"), filepath.Join(out, "b", "found", "x.trace")); err != nil {
		t.Fatal(err)
	}
	summary := filepath.Join(out, "step.md")
	merged := []string{"GYRE_OUT=" + filepath.Join(out, "merged"), "GITHUB_STEP_SUMMARY=" + summary}
	if text, code := script(merged, "merge", filepath.Join(out, "a"), filepath.Join(out, "b")); code != command.ExitViolated {
		t.Errorf("exit code %d\n%s", code, text)
	}
	for _, file := range []string{summary, filepath.Join(out, "merged", "issue.md")} {
		if text, err := os.ReadFile(file); err != nil || !strings.Contains(string(text), "❌ gyre: ") {
			t.Errorf("%s: %v\n%s", file, err, text)
		}
	}
	if text, code := script(merged, "merge", filepath.Join(out, "a")); code != command.ExitBadUsage || !strings.Contains(text, "shard 2 of 2 is missing") {
		t.Errorf("exit code %d\n%s", code, text)
	}
	killed := t.TempDir()
	if err := os.WriteFile(filepath.Join(killed, "campaign.journal"), nil, 0o666); err != nil {
		t.Fatal(err)
	}
	if text, code := script([]string{"GYRE_OUT=" + t.TempDir()}, "merge", killed); code != command.ExitInconclusive || !strings.Contains(text, "has not finished") {
		t.Errorf("exit code %d\n%s", code, text)
	}
	// A shard that has only a rate above the baseline, and an earlier finding that now fails in another way.
	const rise = `# risen: {"algorithm":"ziti-2.1.0","kind":"sdk","sign":"S40","searched":true}` +
		"\n# idle\ncluster controllers=1 routers=1\nsettle 1s\n"
	moved, err := os.ReadFile(change(t, t.TempDir(), "y.trace", "violates   no-spin", "violates   own-delete"))
	if err != nil {
		t.Fatal(err)
	}
	for file, content := range map[string]string{
		"shard/found/campaign.S40.risen": rise,
		"earlier/found/y.trace":          strings.Replace(string(moved), "digest     ", "digest     0123456789abcdef\n# was ", 1),
	} {
		dir := t.TempDir()
		for name, text := range map[string]string{file: content, "shard/found/campaign.journal": ""} {
			path := filepath.Join(dir, name)
			if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, []byte(text), 0o666)); err != nil {
				t.Fatal(err)
			}
		}
		env := []string{"GYRE_OUT=" + filepath.Join(dir, "out"), "GYRE_EARLIER=" + filepath.Join(dir, "earlier"), "GYRE_CORPUS=" + t.TempDir()}
		if text, code := script(env, "merge", filepath.Join(dir, "shard")); code != command.ExitViolated {
			t.Errorf("%s: exit code %d\n%s", file, code, text)
		}
	}
	// A baseline that has been edited fails the shard, and the merge too.
	stale, shard := t.TempDir(), filepath.Join(out, "stale")
	err = os.WriteFile(filepath.Join(stale, "baseline"), []byte("gyre baseline 1\n# checksum 0\nalgorithm old\ngenerator 0\nend\n"), 0o666)
	if err != nil {
		t.Fatal(err)
	}
	for dir, args := range [][]string{{"shard"}, {"merge", shard + "0"}} {
		env := []string{"GYRE_ALGORITHM=", "GYRE_CORPUS=" + stale, "GYRE_OUT=" + shard + strconv.Itoa(dir)}
		if text, code := script(env, args...); code != command.ExitInconclusive {
			t.Errorf("%s: exit code %d\n%s", args[0], code, text)
		}
	}
	// The canary fails if a kind of scenario never runs.
	noUpgrades := filepath.Join(out, "no-upgrades")
	wrapper := "#!/bin/sh\n[ $1 != fuzz ] || set -- \"$@\" --leave-out upgrade\nexec " + cmdtest.Binary + " \"$@\"\n"
	if err := os.WriteFile(noUpgrades, []byte(wrapper), 0o777); err != nil {
		t.Fatal(err)
	}
	if text, code := script([]string{"GYRE=" + noUpgrades, "GYRE_OUT=" + out}, "canary"); code != 1 || !strings.Contains(text, "upgrade:0") {
		t.Errorf("exit code %d\n%s", code, text)
	}
	if text, code := script(nil, "merge", t.TempDir()); code != command.ExitBadUsage || !strings.Contains(text, "no campaign ran in ") {
		t.Errorf("exit code %d\n%s", code, text)
	}
	if text, code := script([]string{"GYRE=true", "GYRE_OUT=" + out}, "canary"); code != 1 || !strings.Contains(text, "the canary is dead") {
		t.Errorf("exit code %d\n%s", code, text)
	}
}

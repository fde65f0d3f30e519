package openziti_test

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/report/fuzzreport"
	"gyre/model"
)

// TestFuzzBadInput passes every kind of bad input to gyre fuzz.
func TestFuzzBadInput(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "file")
	if err := os.WriteFile(file, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	half, blank := filepath.Join(dir, "half"), filepath.Join(dir, "blank")
	for _, d := range []string{half, blank} {
		if err := os.Mkdir(d, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(filepath.Join(half, "a.trace"), []byte("gyre corpus 1\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ args, want string }{
		{"--seeds 1-9", `--seeds "1-9": write a number of seeds, or the first and the last, as in 1..1000`},
		{"--seeds 9..1", `--seeds "9..1": the last seed is less than the first (write 1..9)`},
		{"--seeds 1..x", `--seeds "1..x": bad seed "x"`},
		{"--seed -1", `--seed: bad seed "-1"`},
		{"--seed 1 --seeds 1..2", "--seed and --seeds: give one of them"},
		{"--for -1s", "--for -1s: write a positive duration, as in 10m"},
		{"--for 0s", "--for 0s: write a positive duration, as in 10m"},
		{"--workers 0", "--workers 0: write a number from 1 to 1024"},
		{"--workers 2000", "--workers 2000: write a number from 1 to 1024"},
		{"--shard 3", `--shard "3": write i/n with i from 1 to n, as in 2/8`},
		{"--shard 0/2", `--shard "0/2": write i/n`},
		{"--shard 3/2", `--shard "3/2": write i/n`},
		{"--strategy unifrom", `unknown --strategy "unifrom" (did you mean uniform? have: portfolio, uniform, coverage, busy, hosts, priority, small, stories, sweep)`},
		{"--algorithm zitti", `unknown algorithm "zitti"`},
		{"--holds zitti-1.1.8", `--holds: unknown algorithm "zitti-1.1.8" (did you mean ziti-1.1.8?`},
		{"-a all --holds ziti-1.1.8", "--holds ziti-1.1.8: the algorithm cannot be compared with itself (choose others with --algorithm)"},
		{"--scenario nothing", `unknown scenario "nothing"`},
		{"--leave-out craash", `--leave-out: unknown directive "craash" (did you mean crash?`},
		{"--fault-free --scenario leader-crash", "--fault-free applies only to generated scenarios: omit --scenario"},
		{"--corpus= --seeds 1..2", "--corpus is empty: name a directory"},
		{"--seeds 1..2 --corpus " + file, "is not a directory"},
		{"--seeds 1..2 --corpus " + half, "a.trace"},
		{"--seeds 1..2 --resume --corpus " + blank, "there is no campaign to resume (omit --resume)"},
		{"--resume --corpus " + dir + "/no", "there is no campaign to resume"},
		{"more", `unknown scenario "more"`},
	} {
		stdout, stderr, code := cmdtest.Run(t, append([]string{"fuzz"}, strings.Fields(c.args)...)...)
		lines := strings.Split(strings.TrimSpace(stderr), "\n")
		if code != command.ExitBadUsage || len(lines) != 1 || !strings.HasPrefix(stderr, "gyre: ") || !strings.Contains(stderr, c.want) {
			t.Errorf("gyre fuzz %s: exit code %d, said\n%s%s\nwant %s", c.args, code, stdout, stderr, c.want)
		}
	}
}

// spinScenario writes a short scenario that soon spins.
func spinScenario(t *testing.T) string {
	path := filepath.Join(t.TempDir(), "spin.txt")
	if err := os.WriteFile(path, []byte(entries(t)[spinFile].Plan.String()), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

// TestFuzzFindsTheSpinAndThenKnowsIt runs a campaign that finds the spin, one that knows it already, and one with
// --json.
func TestFuzzFindsTheSpinAndThenKnowsIt(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "corpus")
	args := []string{"fuzz", "--scenario", spinScenario(t), "-a", "ziti-1.0.0", "--seeds", "1..3", "--corpus", dir, "--no-shrink", "-v"}
	stdout, stderr, code := cmdtest.Run(t, args...)
	if code != command.ExitViolated || !regexp.MustCompile(`(?m)^new +\d+ +ziti-1.0.0 +no-spin +relapse`).MatchString(stdout) {
		t.Fatalf("exit code %d\n%s%s", code, stdout, stderr)
	}
	if want := "new  ziti-1.0.0 no-spin (relapse) "; !strings.Contains(stdout, want) {
		t.Errorf("the list of findings lacks %q:\n%s", want, stdout)
	}
	args = append(args, "--known", dir)
	stdout, stderr, code = cmdtest.Run(t, args...)
	if code != command.ExitOK || !regexp.MustCompile(`(?m)^known +\d+ +ziti-1.0.0 +no-spin +relapse`).MatchString(stdout) {
		t.Fatalf("exit code %d\n%s%s", code, stdout, stderr)
	}
	stdout, stderr, code = cmdtest.Run(t, append(args, "--json")...)
	lines := strings.Split(strings.TrimSpace(stdout), "\n")
	var j fuzzreport.Campaign
	if err := json.Unmarshal([]byte(lines[len(lines)-1]), &j); err != nil || code != command.ExitOK || j.Seeds != 3 || len(j.Known) == 0 {
		t.Fatalf("exit code %d, %v\n%s%s", code, err, stdout, stderr)
	}
}

// The failures of releases that have shipped are no news, so these run only on request.
func TestFuzzSkipsOldReleasesByDefault(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several campaigns")
	run := func(args ...string) string {
		args = append([]string{"fuzz", "--seeds", "3..3", "--no-shrink", "--json", "--corpus", t.TempDir()}, args...)
		out, errs, code := cmdtest.Run(t, args...)
		if code > command.ExitViolated {
			t.Fatalf("exit code %d: %s", code, errs)
		}
		return out
	}
	if out := run("-a", "all"); !strings.Contains(out, "ziti-1.0.0") {
		t.Errorf("seed 3 says nothing about releases that have shipped:\n%s", out)
	}
	if out := run() + run("--known", corpusDir, "--baseline", "none"); strings.Contains(out, "ziti-1.") {
		t.Errorf("failures of releases that have shipped are new:\n%s", out)
	}
	out, errs, _ := cmdtest.Run(t, "fuzz", "--seeds", "1..1", "--no-shrink", "--known", t.TempDir(), "--corpus", t.TempDir())
	if !strings.Contains(out, model.Newest().Name+", reference (-a all adds older releases)\n") {
		t.Errorf("it does not say what it plays:\n%s%s", out, errs)
	}
}

// TestFuzzHoldsIgnoresSharedViolations: violations that another release shares in the same scenario are counted but not
// reported.
func TestFuzzHoldsIgnoresSharedViolations(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a campaign with two old releases")
	t.Parallel()
	stdout, stderr, code := cmdtest.Run(t, "fuzz", "-a", "ziti-1.0.0", "--holds", "ziti-1.1.8", "--seeds", "1..10", "--no-shrink",
		"--strategy", "uniform", "--corpus", t.TempDir(), "-v")
	shared := regexp.MustCompile(`(?m)^shared   [1-9]\d* violations that cannot be told from those of ziti-1.1.8$`)
	if code != command.ExitViolated || !shared.MatchString(stdout) || !strings.Contains(stdout, " in ziti-1.0.0)") {
		t.Errorf("exit code %d\n%s%s", code, stdout, stderr)
	}
}

// TestFuzzInterrupt interrupts a campaign and resumes it.
func TestFuzzInterrupt(t *testing.T) {
	longtest.BeforeMerge(t, "it starts a campaign in another process")
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "corpus")
	args := []string{"fuzz", "-a", "ziti-2.1.0", "--for", "10m", "--corpus", dir, "--no-shrink", "-j", "1"}
	cmd := exec.Command(cmdtest.Binary, args...)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	journal := filepath.Join(dir, "campaign.journal")
	for { // until some seeds are done
		time.Sleep(100 * time.Millisecond)
		if text, _ := os.ReadFile(journal); bytes.Count(text, []byte("\n")) > 3 {
			break
		}
	}
	if _, second, code := cmdtest.Run(t, args...); code != command.ExitBadUsage || !strings.Contains(second, "in use by another campaign") {
		t.Errorf("a second campaign in one folder: exit code %d, %s", code, second)
	}
	if err := cmd.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait()
	if code := cmd.ProcessState.ExitCode(); code != command.ExitInterrupted || !strings.Contains(stdout.String(), "--resume") {
		t.Fatalf("exit code %d\n%s%s", code, &stdout, &stderr)
	}
	_, errs, code := cmdtest.Run(t, "fuzz", "--seeds", "1..3", "--corpus", dir)
	if code != command.ExitBadUsage || !strings.Contains(errs, "corpus "+dir+": an unfinished campaign is here, with ") ||
		!strings.Contains(errs, "--algorithm=ziti-2.1.0") || !strings.Contains(errs, "run: gyre fuzz --resume --corpus "+dir+"\n") {
		t.Errorf("another campaign in the same folder: exit code %d, %s", code, errs)
	}
	out, errs, code := cmdtest.Run(t, "fuzz", "--resume", "--corpus", dir, "--for", "1ms")
	if !strings.Contains(out, "of them done before") || !strings.Contains(out, "OpenZiti: ziti-2.1.0\n") || code > command.ExitViolated {
		t.Fatalf("exit code %d\n%s%s", code, out, errs)
	}
	if out, errs, code := cmdtest.Run(t, "fuzz", "--seeds", "1..1", "-a", "ziti-2.1.0", "--corpus", dir); code > command.ExitViolated {
		t.Errorf("a campaign after one that ended: exit code %d\n%s%s", code, out, errs)
	}
}

// interruptUntilEnd starts a campaign whose scenarios take long, presses Ctrl-C until it ends, and returns what it
// said.
func interruptUntilEnd(t *testing.T, dir string) string {
	head := func(text []byte) bool { return bytes.Count(text, []byte("\n")) > 0 }
	cmd, stderr := running(t, filepath.Join(dir, "campaign.journal"), head, "fuzz", "--scenario", "testdata/endless.txt",
		"-a", "ziti-2.1.0", "--seeds", "1..4", "--corpus", dir)
	ended := make(chan error)
	go func() { ended <- cmd.Wait() }()
	for {
		select {
		case <-ended:
			if code := cmd.ProcessState.ExitCode(); code != command.ExitInterrupted {
				t.Errorf("exit code %d", code)
			}
			return stderr.String()
		case <-time.After(300 * time.Millisecond):
			_ = cmd.Process.Signal(os.Interrupt)
		}
	}
}

// TestFuzzInterruptTwice: a second Ctrl-C ends a campaign at once, prints what that means, and leaves no half-written
// file.
func TestFuzzInterruptTwice(t *testing.T) {
	longtest.BeforeMerge(t, "TestFuzzInterrupt is the sample")
	t.Parallel()
	var dir, said string
	for range 20 { // a signal that comes before the first scenario ends the campaign at once: then once more
		dir = filepath.Join(t.TempDir(), "corpus")
		said = interruptUntilEnd(t, dir)
		if strings.Contains(said, "stopped") {
			break
		}
	}
	if said != "\ngyre: interrupted: finishing the current runs (again to stop at once)\n"+
		"gyre: stopped: the findings are saved; resume with gyre fuzz --resume --corpus "+dir+"\n" {
		t.Error(said)
	}
	if all := contents(t, dir); len(all) != 1 {
		t.Errorf("%d files", len(all))
	}
	if _, errs, code := cmdtest.Run(t, "fuzz", "--scenario", "testdata/endless.txt", "-a", "ziti-2.1.0", "--seeds", "1..4", "--corpus", dir,
		"--resume", "--for", "1ms", "--strategy", "uniform"); code != command.ExitBadUsage || !strings.Contains(errs, "has changed since the campaign began\ngyre: its flags: --algorithm=ziti-2.1.0 --scenario=") {
		t.Errorf("exit code %d, %s", code, errs)
	}
}

// TestIdealAlgorithmViolatesNothing: the algorithm ideal violates nothing. It is run only if it is named.
func TestIdealAlgorithmViolatesNothing(t *testing.T) {
	t.Parallel()
	cmdtest.OneGoroutine(t, "TestFuzz has the same workers")
	for _, args := range [][]string{{"--fault-free"}, {}} {
		args = append([]string{"fuzz", "-a", "ideal", "--seeds", "1..3", "--corpus", t.TempDir()}, args...)
		stdout, stderr, code := cmdtest.Run(t, args...)
		if code != command.ExitOK || !strings.Contains(stdout, "nothing is violated") {
			t.Errorf("gyre %s: exit code %d\n%s%s", strings.Join(args, " "), code, stdout, stderr)
		}
	}
	if stdout, _, _ := cmdtest.Run(t, "list", "algorithms"); strings.Contains(stdout, "ideal") {
		t.Errorf("ideal is no candidate, and is listed:\n%s", stdout)
	}
}

package openziti_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/longtest"
)

// TestVersionRunsWithItsBugsAndSettings runs versions with the bugs and settings that they need. The command that
// reproduces the run names the version.
func TestVersionRunsWithItsBugsAndSettings(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the command many times")
	digest := regexp.MustCompile(`[0-9a-f]{16}\n`)
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"leader-spin -a 1.3.3", command.ExitOK, "--algorithm 1.3.3 --seed 7\n"},
		{"leader-spin -a 1.3.3 --set raft-heartbeat=1s --events 50000", command.ExitOK,
			"--algorithm 1.3.3 --seed 7 --set raft-heartbeat=1s --events 50000"},
		{"no-goodbye -a 2.0.3", command.ExitViolated, "--algorithm 2.0.3 --seed 1\n"},
		{"no-goodbye -a 2.0.3 --bug B24 --without S15", command.ExitViolated, "2.0.3 --bug B24 --without S15 --seed 1\n"},
	} {
		stdout, _, code := cmdtest.Run(t, append([]string{"run", "-v"}, strings.Fields(c.args)...)...)
		_, repeat, _ := strings.Cut(strings.Replace(stdout, "reproduce  ", "replay   ", 1), "replay   gyre ")
		if code != c.code || !strings.Contains(repeat, c.want) {
			t.Fatalf("%s: exit code %d, want %d and to repeat %s\n%s", c.args, code, c.code, c.want, stdout)
		}
		repeat, _, _ = strings.Cut(repeat, "\n")
		again, _, _ := cmdtest.Run(t, append(strings.Fields(repeat), "-v")...)
		if digest.FindString(stdout) != digest.FindString(again) || !digest.MatchString(again) {
			t.Errorf("%s: gyre %s is another run\n%s\n%s", c.args, repeat, stdout, again)
		}
	}
}

// TestVersionsDiffer runs two versions that one algorithm stands for, with different settings.
func TestVersionsDiffer(t *testing.T) {
	stdout, stderr, code := cmdtest.Run(t, "run", "testdata/quiet.txt", "-a", "1.1.9,1.3.3", "--seed", "3")
	for _, want := range []string{"\nconverges  1.1.9, 1.3.3\n", "--algorithm 1.1.9,1.3.3 --seed 3\n"} {
		if code != command.ExitOK || !strings.Contains(stdout, want) {
			t.Errorf("exit code %d, no %q:\n%s%s", code, want, stdout, stderr)
		}
	}
	_, stderr, code = cmdtest.Run(t, "fuzz", "--seeds", "1..1", "-a", "1.1.9,1.3.3", "--corpus", t.TempDir())
	if code != command.ExitBadUsage || !strings.Contains(stderr, "v1.1.9 and v1.3.3 need different settings") {
		t.Errorf("exit code %d: %s", code, stderr)
	}
}

// TestCampaignOfVersion fuzzes a version. Its findings name the version, and its journal also has the settings.
func TestCampaignOfVersion(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a campaign whose scenario spins")
	dir := t.TempDir()
	stdout, stderr, code := cmdtest.Run(t, "fuzz", "--scenario", "../../../../scenarios/bug-report/after-lunch.txt", "--seeds", "2..2",
		"--no-shrink", "--set", "latency=30ms", "-a", "1.3.3", "--corpus", dir)
	if code != command.ExitViolated {
		t.Fatalf("exit code %d\n%s%s", code, stdout, stderr)
	}
	files, _ := filepath.Glob(filepath.Join(dir, "*"))
	if len(files) != 2 {
		t.Errorf("files: %v, want a journal and a finding", files)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		want := `(?m)^version +1\.3\.3$`
		if filepath.Ext(file) == ".journal" {
			want = `\bha=1.*1\.3\.3`
		}
		if err != nil || !regexp.MustCompile(want).Match(text) {
			t.Errorf("%s: %v\n%s", file, err, text)
		}
	}
}

// TestRunReportsWhatWasNotChecked runs scenarios in which little can be checked, or which only some releases can play.
func TestRunReportsWhatWasNotChecked(t *testing.T) {
	const head = "# s: a test.\n\ncluster controllers=1 routers=1\n"
	for text, want := range map[string]string{
		head + "service web on rtr1\n1m disconnect rtr1->ctl1\nsettle 45m\n": "8 of 17 properties were not checked, because every " +
			"router with terminators is down",
		head + "settle 45m\n":                      "unknown: ziti-1.1.8: there is nothing to check",
		head + "sdk web via rtr1\nsettle 45m\n":    "unknown: reference does not support",
		head + "service web on rtr1\nsettle 45m\n": "",
	} {
		path := filepath.Join(t.TempDir(), "s.txt")
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		stdout, stderr, _ := cmdtest.Run(t, "run", path, "-a", "ziti-1.1.8,ziti-2.1.0,reference")
		if stdout == "" || !strings.Contains(strings.Join(strings.Fields(stdout), " "), want) || want == "" && strings.Contains(stdout, "not checked") {
			t.Errorf("%s\nno %q:\n%s%s", text, want, stdout, stderr)
		}
	}
}

// Version 1.1.9 has one more bug than its release, but is still checked against that release's expectations.
func TestVersionThatViolatesAsExpectedExitsWithZero(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the command many times")
	stdout, stderr, code := cmdtest.Run(t, "run", "leader-spin", "-a", "1.1.9")
	if code != command.ExitOK || !strings.Contains(stdout, "\nas expected\n") {
		t.Errorf("exit code %d\n%s%s", code, stdout, stderr)
	}
}

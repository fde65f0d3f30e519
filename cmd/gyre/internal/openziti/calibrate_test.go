package openziti_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/golden"
	"gyre/internal/testkit/longtest"
)

// TestCalibrateMatchesGoldenFile compares the table of agreement with recorded timelines with its golden file.
func TestCalibrateMatchesGoldenFile(t *testing.T) {
	longtest.BeforeMerge(t, "internal/ziti/upstream/calibrate runs a sample")
	t.Parallel()
	cmdtest.OneGoroutine(t, "it runs one timeline after the other")
	const path = "testdata/calibrate.golden"
	stdout, stderr, code := cmdtest.Run(t, "calibrate")
	if code != command.ExitOK || stderr != "" {
		t.Errorf("exit %d: %s", code, stderr)
	}
	if *golden.Update {
		if err := os.WriteFile(path, []byte(stdout), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if string(want) != stdout {
		t.Errorf("the table of agreement differs (-update accepts it); have:\n%s", stdout)
	}
}

// TestCalibrateFile runs files of timelines that are good, that differ and that are bad.
func TestCalibrateFile(t *testing.T) {
	cmdtest.OneGoroutine(t, "it runs one timeline after the other")
	write := func(events string) string {
		path := filepath.Join(t.TempDir(), "t.json")
		text := `{"scripts": [{"suite": "tunnel-HEAD", "name": "mine", "title": "t", "determinism": "exact", "events": [` +
			"\n" + `{"ms": 0, "event": "action", "detail": "control channel to c1 established"},` + "\n" + events + "]}]}"
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	const hosted = `{"ms": 7000, "event": "action", "detail": "host svcA"},
{"ms": 7000, "event": "state", "detail": "T1 new->establishing (host called)"},
`
	for _, c := range []struct {
		what, events, stdout, stderr string
		code                         int
	}{
		{"agrees", hosted + `{"ms": 9000, "event": "create-sent", "detail": "T1 #1 to c1"}`,
			"1 of 1 timeline agrees, 1 of them to the millisecond", "", command.ExitOK},
		{"differs", hosted + `{"ms": 9001, "event": "create-sent", "detail": "T1 #1 to c1"}`,
			"differences: 1, the first in create-sent at 9001 ms (line 5)", "", command.ExitViolated},
		{"unknown", hosted + `{"ms": 9000, "event": "create-sent", "detail": "T1 #1 to c1"},
{"ms": 9500, "event": "omen", "detail": "a raven"}`,
			`unknown event kind "omen"`, `not checked: mine: unknown event kind "omen"`, command.ExitInconclusive},
		{"not replayed", hosted + `{"ms": 8000, "event": "action", "detail": "the moon rises"}`,
			"1 could not be checked", "not checked: mine: only up to 8000 ms", command.ExitInconclusive},
		{"bad", hosted + `{"ms": 9000}`, "", `t.json:5: event of mine: no "event"`, command.ExitBadUsage},
	} {
		stdout, stderr, code := cmdtest.Run(t, "calibrate", write(c.events))
		if code != c.code || !strings.Contains(stdout, c.stdout) || !strings.Contains(stderr, c.stderr) {
			t.Errorf("%s: exit %d, want %d\n%s%s", c.what, code, c.code, stdout, stderr)
		}
	}
	_, stderr, code := cmdtest.Run(t, "calibrate", "no/such/file.json")
	if code != command.ExitBadUsage || !strings.Contains(stderr, "none for those that come with Gyre") {
		t.Errorf("no such file: exit %d: %s", code, stderr)
	}
	stdout, _, code := cmdtest.Run(t, "calibrate", "--json",
		write(hosted+`{"ms": 9000, "event": "create-sent", "detail": "T1 #1 to c1"}`))
	lines := strings.Split(strings.TrimSpace(stdout), "\n")
	var sum struct {
		Schema        string
		Agreed, Exact int
	}
	if err := json.Unmarshal([]byte(lines[len(lines)-1]), &sum); err != nil || code != command.ExitOK || len(lines) != 2 ||
		sum.Schema != "gyre.calibrate.sum/1" || sum.Exact != 1 {
		t.Errorf("json: exit %d, %v:\n%s", code, err, stdout)
	}
}

func TestCalibrateDropsNothingThatItWasGiven(t *testing.T) {
	log := savedLog(t, "spin/events-ctrl1")
	_, stderr, code := cmdtest.PipedRun(t, log+strings.Repeat("a\x00", 99), "calibrate", "-", "--scenario", "spin")
	if code != command.ExitInconclusive || !strings.Contains(stderr, "not text") {
		t.Errorf("an unread part: exit %d: %s", code, stderr)
	}
	_, stderr, code = cmdtest.Run(t, "calibrate", "-a", "ziti-1.0.0")
	if code != command.ExitBadUsage || !strings.Contains(stderr, "--algorithm needs --scenario") {
		t.Errorf("a version for timelines: exit %d: %s", code, stderr)
	}
}

func TestCalibrateValidatesProcessLogs(t *testing.T) {
	longtest.BeforeMerge(t, "a difference needs 200 runs")
	t.Parallel()
	const logs = "../../../../examples/logs/processes/edits"
	text, err := os.ReadFile("../../../../scenarios/calibration/edits.txt")
	if err != nil {
		t.Fatal(err)
	}
	start, _, _ := strings.Cut(string(text), "1m25.9s")
	for _, c := range []struct {
		scenario, flag, out, err string
		code                     int
	}{
		{string(text), "--brief", "the model explains them", "", command.ExitOK},
		{start + "settle 1m\n", "--json", `{"schema":"gyre.calibrate.logs/1","differences":[]`, "settle longer",
			command.ExitInconclusive},
		{start + "settle 1m30s\n", "-v", "er1.log.gz:", "", command.ExitViolated},
	} {
		scenario := filepath.Join(t.TempDir(), "edits.txt")
		if err := os.WriteFile(scenario, []byte(c.scenario), 0o666); err != nil {
			t.Fatal(err)
		}
		stdout, stderr, code := cmdtest.Run(t, "calibrate", logs, "--scenario", scenario, c.flag)
		if code != c.code || !strings.Contains(stdout, c.out) || !strings.Contains(stderr, c.err) {
			t.Errorf("%s: exit %d, want %d\n%s%s", c.flag, code, c.code, stdout, stderr)
		}
	}
}

// TestCalibrateCluster compares recordings of real clusters with their stories, and one with the story of another.
func TestCalibrateCluster(t *testing.T) {
	longtest.AtNight(t, "it runs a long spin")
	t.Parallel()
	const logs, stories = "../../../../examples/logs/", "../../../../scenarios/calibration/"
	type row struct {
		args, out, err string
		code           int
	}
	for _, c := range longtest.Every(6, []row{ // the first, and a usage
		{logs + "base --scenario " + stories + "base.txt", "10 of 10 services", "", command.ExitOK},
		{logs + "upgrade --scenario " + stories + "upgrade.txt", "200 of 200 services", "", command.ExitOK},
		{logs + "upgrade --scenario " + stories + "upgrade.txt --json", `{"schema":"gyre.calibrate.cluster/1","fates":[{"router":"er1",`,
			"", command.ExitOK},
		{logs + "upgrade --scenario " + stories + "edits.txt --brief", "100 of 200 services", "", command.ExitViolated},
		{"--scenario " + stories + "edits.txt", "", "name the recording, too", command.ExitBadUsage},
		{logs + "services.json --scenario " + stories + "edits.txt", "", "has no terminators", command.ExitBadUsage},
		{logs + "upgrade", "", "needs --scenario SCENARIO", command.ExitBadUsage},
	}) {
		stdout, stderr, code := cmdtest.Run(t, append([]string{"calibrate"}, strings.Fields(c.args)...)...)
		if code != c.code || !strings.Contains(stdout, c.out) || !strings.Contains(stderr, c.err) {
			t.Errorf("%s: exit %d, want %d\n%s%s", c.args, code, c.code, stdout, stderr)
		}
	}
}

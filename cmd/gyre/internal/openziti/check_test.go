package openziti_test

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/clusterlog/eventlog"
)

const recordings = "../../../../examples/logs/"

// savedLog returns the text of the log of one controller.
func savedLog(t *testing.T, name string) string {
	t.Helper()
	file, err := os.Open(recordings + name + ".log.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	z, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestCheckBadInput damages a log in many ways. Each damage must be reported, with file and line, and the verdict must
// stay.
func TestCheckBadInput(t *testing.T) {
	longtest.BeforeMerge(t, "it checks many logs")
	t.Parallel()
	log := savedLog(t, "twins/events-ctrl1")
	whole, _, _ := cmdtest.PipedRun(t, log, "check", "-")
	answer, _, _ := strings.Cut(whole, "\n\n")
	lines := strings.SplitAfter(log, "\n")
	half := len(lines) / 2
	var reversed string
	for i := range lines {
		reversed += lines[len(lines)-1-i]
	}
	insert := func(text string) string {
		return strings.Join(lines[:half], "") + text + strings.Join(lines[half:], "")
	}
	for _, c := range []struct {
		name, log, want string // what stderr must match
		code            int
	}{
		{"whole", log, `^$`, command.ExitViolated},
		{"copied while it was written", log + lines[half][:100], `^$`, command.ExitViolated},
		{"cut in the middle", insert(lines[half][:100] + "\n"), `events\.log:\d+: broken JSON \(1 line like this\)`, command.ExitViolated},
		{"lines of another program", insert("level=info msg=hello\n" + `{"level":"info","msg":"x"}` + "\n"),
			`events\.log:\d+: not a line of an event log \(2 lines like this\)`, command.ExitViolated},
		{"wrong types", insert(`{"namespace":"router","event_type":"router-online","timestamp":"now","router_id":[1]}` + "\n"),
			`events\.log:\d+: not a valid event \(1 line like this\)`, command.ExitViolated},
		{"a new namespace", insert(`{"namespace":"weather","timestamp":7}` + "\n"), `^$`, command.ExitViolated},
		{"a line of 3 MB", insert(strings.Repeat("x", 3<<20) + "\n"), `events\.log:\d+: longer than 1 MB \(1 line like this\)`, command.ExitViolated},
		{"time runs backwards", log + lines[0], `events\.log:\d+: more than a minute earlier`, command.ExitViolated},
		{"newest first", reversed, `events\.log:\d+: more than a minute earlier`, command.ExitViolated},
		{"empty", "", `events\.log has no event\n.*there is no event of a controller`, command.ExitBadUsage},
		{"another log", "hello\nworld\n", `unknown to Gyre.*\n  hello\n  world\n`, command.ExitBadUsage},
	} {
		t.Run(c.name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "events.log")
			if err := os.WriteFile(file, []byte(c.log), 0o644); err != nil {
				t.Fatal(err)
			}
			stdout, stderr, code := cmdtest.Run(t, "check", file)
			if code != c.code || !regexp.MustCompile(c.want).MatchString(stderr) {
				t.Errorf("exit code %d, want %d\n%s", code, c.code, stderr)
			}
			if code == command.ExitViolated && !strings.HasPrefix(stdout, answer) {
				t.Errorf("the verdict has changed:\n%s", stdout)
			}
		})
	}
}

// TestCheckIsInconclusiveIfEventsAreLost: nothing is at rest if events could not be read. The answer says which and
// why. Other files change nothing.
func TestCheckIsInconclusiveIfEventsAreLost(t *testing.T) {
	longtest.BeforeMerge(t, "it checks many logs")
	t.Parallel()
	const part = `{"namespace":"entityChange","timestamp":"2026-12-17T06:52:00Z","eventType":"deleted",` + "\n"
	const refused = `{"level":"error","error":"invalid session","msg":"responded with error","file":"ziti/x.go","time":`
	whole, err := os.ReadFile(recordings + "edits/events-ctrl1.log.gz")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, file, want string
		code             int
	}{
		{"notes", "hello\n{world\n", `\d+ lines in 3 files, .*; no events in \S+more\.log\n$`, command.ExitOK},
		{"the log of a cluster", `{"level":"info","namespace":"ziti","msg":"x"}` + "\n", `No terminator oscillates`, command.ExitOK},
		{"a program that was refused", refused + `"2026-12-17T06:54:20Z"}` + "\n", `not known whether each service has its`, command.ExitInconclusive},
		{"a program that was refused long ago", refused + `"2026-12-17T06:40:00Z"}` + "\n", `No terminator oscillates`, command.ExitOK},
		{"an event that is cut", "hello\n" + part, `Not read: \S+more\.log:2: broken JSON \(1 line\)`, command.ExitInconclusive},
		{"the words of a script", "{'namespace': 'entityChange', 'eventType': 'deleted'}\n", `more\.log:1: an event in a form`, command.ExitInconclusive},
		{"a text that is left out", "Dec 17 07:14:00 ctrl1 ziti[1234]: [5.3K blob data]\n", `more\.log:1: journalctl`, command.ExitInconclusive},
		{"a copy that is cut", string(whole[:len(whole)/2]), `Not read: \S+more\.log: unexpected EOF`, command.ExitInconclusive},
	} {
		t.Run(c.name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "more.log")
			if err := os.WriteFile(file, []byte(c.file), 0o644); err != nil {
				t.Fatal(err)
			}
			stdout, stderr, code := cmdtest.Run(t, "check", recordings+"edits", filepath.Dir(file))
			if code != c.code || !regexp.MustCompile(c.want).MatchString(stdout) ||
				strings.Contains(stdout, "No terminator oscillates") != (code == command.ExitOK) {
				t.Errorf("exit code %d, want %d, %s\n%s%s", code, c.code, c.want, stdout, stderr)
			}
			stdout, _, code = cmdtest.Run(t, "check", recordings+"twins", filepath.Dir(file))
			if code != command.ExitViolated {
				t.Errorf("an oscillation elsewhere: exit code %d\n%s", code, stdout)
			}
		})
	}
}

// TestCheckGivesSameAnswerForAllSources: what is read twice, compressed, rotated or piped gives the same answer.
func TestCheckGivesSameAnswerForAllSources(t *testing.T) {
	log := savedLog(t, "twins/events-ctrl1")
	dir := t.TempDir()
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write("whole.log", log)
	want, _, _ := cmdtest.Run(t, "check", filepath.Join(dir, "whole.log"))
	answer, _, _ := strings.Cut(want, "\n\n")

	write("again.log", log)
	write("notes.txt", "no events here\n")
	lines := strings.SplitAfter(log, "\n")
	half := len(lines) / 2
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	io.WriteString(z, strings.Join(lines[:half], ""))
	z.Close()
	rotated := t.TempDir()
	for name, text := range map[string]string{
		"events.log": strings.Join(lines[half:], ""), "events-2026-12-17T06-40-00.000.log.gz": packed.String(),
	} {
		if err := os.WriteFile(filepath.Join(rotated, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for name, run := range map[string]func() (string, string, int){
		"the same file twice": func() (string, string, int) { return cmdtest.Run(t, "check", dir) },
		"rotated":             func() (string, string, int) { return cmdtest.Run(t, "check", rotated) },
		"standard input":      func() (string, string, int) { return cmdtest.PipedRun(t, log, "check", "-") },
	} {
		stdout, stderr, code := run()
		if have, _, _ := strings.Cut(stdout, "\n\n"); have != answer || stderr != "" || code != command.ExitViolated {
			t.Errorf("%s: exit code %d\n%s%s", name, code, stdout, stderr)
		}
	}
	joined := filepath.Join(t.TempDir(), "all.log")
	all := savedLog(t, "twins/events-ctrl3") + savedLog(t, "twins/events-ctrl1") + savedLog(t, "twins/events-ctrl2")
	if err := os.WriteFile(joined, []byte(all), 0o644); err != nil {
		t.Fatal(err)
	}
	stdout, _, code := cmdtest.Run(t, "check", joined)
	if several, _, _ := cmdtest.Run(t, "check", recordings+"twins"); code != command.ExitViolated ||
		stdout != strings.Replace(several, "in 3 files", "in 1 file", 1) {
		t.Errorf("three logs in one file: exit code %d\n%s\nwant\n%s", code, stdout, several)
	}
	link := filepath.Join(t.TempDir(), "log")
	if err := os.Symlink(rotated, link); err != nil {
		t.Fatal(err)
	}
	if stdout, stderr, code := cmdtest.Run(t, "check", link); !strings.HasPrefix(stdout, answer) || code != command.ExitViolated {
		t.Errorf("a link to a folder: exit code %d\n%s%s", code, stdout, stderr)
	}
	if _, stderr, code := cmdtest.Run(t, "check", t.TempDir()); code != command.ExitBadUsage || !strings.Contains(stderr, "no event") {
		t.Errorf("an empty folder: exit code %d\n%s", code, stderr)
	}
	if _, stderr, code := cmdtest.Run(t, "check", dir, dir+"/none"); code != command.ExitViolated || !strings.Contains(stderr, "none: no such file") {
		t.Errorf("a file that does not exist: exit code %d\n%s", code, stderr)
	}
}

// TestCheckEscapesTerminalControls: a name that would control the terminal does not reach it.
func TestCheckEscapesTerminalControls(t *testing.T) {
	log := strings.ReplaceAll(savedLog(t, "twins/events-ctrl1"), `"name":"er1"`, `"name":"er1\u001b[2J\u0007"`)
	stdout, _, code := cmdtest.PipedRun(t, log, "check", "-")
	if code != command.ExitViolated || strings.ContainsAny(stdout, "\x1b\x07") || !strings.Contains(stdout, "er1\ufffd[2J") {
		t.Errorf("exit code %d\n%q", code, stdout)
	}
}

// TestCheckJSON: every line is an object that says what format it has.
func TestCheckJSON(t *testing.T) {
	stdout, _, code := cmdtest.Run(t, "check", "--json", recordings+"twins")
	if code != command.ExitViolated {
		t.Fatal(code)
	}
	schemas := map[string]int{}
	for line := range strings.Lines(stdout) {
		var o struct{ Schema, Status string }
		if err := json.Unmarshal([]byte(line), &o); err != nil || o.Status != "violated" {
			t.Error(err, line)
		}
		schemas[o.Schema]++
	}
	if schemas["gyre.check/1"] != 5 || schemas["gyre.check.sums/1"] != 1 {
		t.Error(schemas)
	}
}

// TestCheckIsInconclusiveWithoutRelevantEvents: a log without the events that matter gives no verdict, and the
// configuration names them all.
func TestCheckIsInconclusiveWithoutRelevantEvents(t *testing.T) {
	const line = `{"namespace":"router","event_type":"router-online","timestamp":"2026-12-17T06:32:29Z","router_id":"r"}`
	stdout, _, code := cmdtest.PipedRun(t, line, "check", "-")
	if code != command.ExitInconclusive || !strings.Contains(stdout, "--print-config") {
		t.Errorf("exit code %d\n%s", code, stdout)
	}
	stdout, _, code = cmdtest.Run(t, "check", recordings+"twins/events-ctrl2.log.gz")
	if code != command.ExitInconclusive || !strings.Contains(stdout, "Give this log, too: that of ctrl1,") {
		t.Errorf("the log of the leader is missing: exit code %d\n%s", code, stdout)
	}
	config, _, code := cmdtest.Run(t, "check", "--print-config")
	for k := eventlog.Created; k <= eventlog.BindAsked; k++ {
		e := eventlog.Event{Kind: k, Entity: "x", ID: "x"}
		for _, before := range []bool{false, true} { // the names before ziti 1.4 are good for all releases
			namespace := regexp.MustCompile(`"namespace":"(?:fabric\.|edge\.)?(\w+?)s?"`).FindSubmatch(e.Append(nil, before))[1]
			if k != eventlog.LoggedIn && !regexp.MustCompile(`type: (fabric\.|edge\.)?`+string(namespace)).MatchString(config) ||
				code != command.ExitOK {
				t.Errorf("the configuration has no %s", namespace)
			}
		}
	}
}

// TestCheckReportsMissingTerminators: 700 terminators of a program go at once and do not come back. The answer names
// the cause, the versions and the program's SDK.
func TestCheckReportsMissingTerminators(t *testing.T) {
	start := time.Date(2026, 6, 1, 10, 0, 0, 0, time.UTC)
	var log []byte
	add := func(after time.Duration, e eventlog.Event) {
		e.Time, e.Controller, e.Version = start.Add(after), "ctrl1", "v2.0.0"
		log = e.Append(log, false)
	}
	const services = 700
	add(0, eventlog.Event{Kind: eventlog.Updated, Entity: "identities", ID: "h", Name: "host7", SDK: "ziti-sdk-golang v1.2.0"})
	for _, kind := range []eventlog.Kind{eventlog.Created, eventlog.Deleted} {
		for i := range services {
			add(time.Duration(i)*time.Millisecond+map[bool]time.Duration{true: 12 * time.Minute}[kind == eventlog.Deleted],
				eventlog.Event{Kind: kind, Entity: eventlog.Terminators, ID: fmt.Sprint("t", i), Change: fmt.Sprint(kind, i),
					Author: eventlog.Author{Type: "router", ID: "r", Name: "er1"}, Source: "ctrl.channel", Terminator: eventlog.Terminator{
						Service: fmt.Sprint("s", i), Router: "r", Host: "h", Binding: "edge"}})
		}
	}
	add(time.Hour, eventlog.Event{Kind: eventlog.RouterOnline, ID: "r"})
	stdout, stderr, code := cmdtest.PipedRun(t, string(log), "check", "-")
	for _, want := range []string{
		"s0, s1, s10, s100, s101, 695 more of host7 at er1: no terminator since 10:12:00, when its router " +
			"deleted it 12 minutes after it had been created", "ziti#4011", "Fixed in v2.0.1", "ziti-sdk-golang v1.2.0",
	} {
		if !strings.Contains(strings.Join(strings.Fields(stdout), " "), strings.Join(strings.Fields(want), " ")) {
			t.Errorf("lacks %q", want)
		}
	}
	if code != command.ExitViolated || stderr != "" || strings.Contains(stdout, "No terminator oscillates") {
		t.Errorf("exit code %d\n%s%s", code, stdout, stderr)
	}
}

// TestCheckFollow: the state that one process has saved lets another go on. Nothing is reported twice.
func TestCheckFollow(t *testing.T) {
	lines := strings.SplitAfter(savedLog(t, "twins/events-ctrl1"), "\n")
	half := len(lines) / 2
	state := filepath.Join(t.TempDir(), "state")
	told := map[string]int{}
	for _, text := range []string{strings.Join(lines[:half], ""), strings.Join(lines[half:], "")} {
		stdout, stderr, code := cmdtest.PipedRun(t, text, "check", "-", "--follow", "--state", state)
		if code != command.ExitViolated || stderr != "" {
			t.Fatalf("exit code %d\n%s", code, stderr)
		}
		for line := range strings.Lines(stdout) {
			told[strings.Fields(line)[2]]++
		}
	}
	if len(told) != 5 {
		t.Errorf("%d services, want 5", len(told))
	}
	for service, n := range told {
		if n != 1 {
			t.Errorf("%s was told %d times", service, n)
		}
	}
}

// TestCheckFollowFile: the command follows a file until SIGTERM ends it, and then saves its state.
func TestCheckFollowFile(t *testing.T) {
	dir := t.TempDir()
	file, state := filepath.Join(dir, "events.log"), filepath.Join(dir, "state")
	if err := os.WriteFile(file, []byte(savedLog(t, "spin/events-ctrl1")), 0o644); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(cmdtest.Binary, "check", file, "--follow", "--state", state)
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	line, err := bufio.NewReader(stdout).ReadString('\n')
	if err != nil || !strings.Contains(line, " oscillates: ") {
		t.Errorf("%v, %q", err, line)
	}
	if err := errors.Join(cmd.Process.Signal(syscall.SIGTERM), cmd.Wait()); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(state); err != nil {
		t.Error(err)
	}
}

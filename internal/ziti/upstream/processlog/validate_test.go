package processlog

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/internal/textfile"
	"gyre/internal/ziti/testkit/plantest"
)

const recordings = "../../../../examples/logs/processes/"

// quietStart is what happens in the first minute of the recording edits.
const quietStart = `# a cluster starts
cluster controllers=3 routers=2
services 5 on routers
set start-look=1s
0s crash all
6s start controllers
7.9s elect ctl1
8.9s start routers
settle 52s
`

// An edit returns what a log has in place of a line of a process.
type edit func(process, line string) string

// startLogs returns a directory with the logs of quietStart, after an edit.
func startLogs(t *testing.T, change edit) string {
	t.Helper()
	dir := t.TempDir()
	for _, process := range []string{"ctrl1", "ctrl2", "ctrl3", "er1", "er2"} {
		text, err := textfile.Read(recordings+"edits/"+process+".log.gz", 1<<20)
		if err != nil {
			t.Fatal(err)
		}
		var b strings.Builder
		for line := range strings.Lines(text) {
			if line < `{"time":"2026-12-17T06:52:45` {
				b.WriteString(change(process, line))
			}
		}
		b.WriteString(`{"time":"2026-12-17T06:52:45Z","msg":"link already known"}` + "\n")
		if err := os.WriteFile(filepath.Join(dir, process+".log"), []byte(b.String()), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func unchanged(_, line string) string { return line }

// replacing returns an edit of the lines of a process that have a message.
func replacing(process, message, pattern, replacement string) edit {
	return func(p, line string) string {
		if p != process || !strings.Contains(line, `"msg":"`+message) {
			return line
		}
		return regexp.MustCompile(pattern).ReplaceAllString(line, replacement)
	}
}

func validate(t *testing.T, dir, scenario, algorithm string) *Result {
	t.Helper()
	logs, err := Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	r, err := Validate(logs, plantest.Parse(t, scenario), plantest.Algorithm(t, algorithm))
	if err != nil {
		t.Fatal(err)
	}
	counted := r.ComparedLines
	for _, n := range r.NotCompared {
		counted += n
	}
	if counted != r.Lines {
		t.Errorf("it accounts for %d of %d lines", counted, r.Lines)
	}
	return r
}

func TestShowsTheFirstLineThatTheModelCannotExplain(t *testing.T) {
	const wholeLine = `.*\n`
	for name, c := range map[string]struct {
		change              edit
		file, logged, model string
	}{
		"another controller": {
			replacing("er1", "sending create", `"ctrl1"`, `"ctrl2"`), "er1.log",
			"rtr1 sends a create to a follower, which it does not follow", "rtr1 sends a create to the leader",
		},
		"another leader": {
			replacing("er2", "updating current leader", `"ctrlId":"ctrl1"`, `"ctrlId":"ctrl3"`), "er2.log",
			"rtr2 begins to follow a follower", "rtr2 begins to follow the leader",
		},
		"another index": {
			replacing("er1", "ignoring outdated", `"remoteVersion":48`, `"remoteVersion":49`), "er1.log",
			"with a higher index than its own", "rtr1 gets a list",
		},
		"another delay": {
			replacing("er1", "Hosting newly", `06:51:55.\d+`, `06:51:57.6`), "er1.log",
			"ms after it begins to host a service", "2s after it begins to host a service",
		},
		"a delete": {
			replacing("ctrl1", "queuing validate", `queuing validate of terminator`, `removed terminator`), "ctrl1.log",
			"the leader deletes a terminator for its router", "nothing of this kind",
		},
		"too many": {
			replacing("ctrl1", "router connected, syncing", wholeLine, `$0$0$0`), "ctrl1.log",
			"with the same index as last time: 5 times", "at most 1 time",
		},
		"none": {
			replacing("er2", "validating terminator", wholeLine, ""), "",
			"rtr2 validates a terminator for the leader: 0 times", "at least 5 times",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := validate(t, startLogs(t, c.change), quietStart, "ziti-2.1.0")
			if len(r.Differences) == 0 {
				t.Fatal("no difference")
			}
			d, file := r.Differences[0], ""
			if d.Place != nil {
				file = filepath.Base(d.Place.File)
			}
			if file != c.file || !strings.Contains(d.Logged, c.logged) || !strings.Contains(d.Model[0], c.model) {
				t.Errorf("want %s, %q and %q:\n%s", c.file, c.logged, c.model, r.Text(true))
			}
		})
	}
}

// inConsoleFormat writes a line as OpenZiti does on a terminal, behind the date that journald adds.
func inConsoleFormat(_, line string) string {
	var entry map[string]any
	if err := json.Unmarshal([]byte(line), &entry); err != nil {
		panic(err)
	}
	var fields []string
	for name, value := range entry {
		if !slices.Contains([]string{"time", "level", "msg", "file", "func", "_context"}, name) {
			fields = append(fields, fmt.Sprintf("%s=[%v]", name, value))
		}
	}
	text := entry["msg"]
	if fields != nil {
		text = fmt.Sprintf("{%s} %s", strings.Join(fields, " "), text)
	}
	return fmt.Sprintf("%s INFO %s [%v]: %s\n", entry["time"], entry["func"], entry["_context"], text)
}

func TestExplainsAStartInEitherFormat(t *testing.T) {
	for name, format := range map[string]edit{"JSON": unchanged, "console": inConsoleFormat} {
		r := validate(t, startLogs(t, format), quietStart, "ziti-2.1.0")
		// The ten terminators of an earlier start are each asked about, validated and denied.
		if len(r.Differences) > 0 || r.Omissions() != nil || r.ComparedLines != 83 ||
			r.NotCompared[string(foreignTerminator)] != 30 || r.NotCompared[string(unread)] != 5 {
			t.Errorf("%s: %q\n%s", name, r.Omissions(), r.Text(true))
		}
	}
}

func TestSaysWhatItCouldNotCompare(t *testing.T) {
	dir := startLogs(t, unchanged)
	for want, r := range map[string]*Result{
		"let it settle longer": validate(t, dir, strings.Replace(quietStart, "52s", "1s", 1), "ziti-2.1.0"),
		"with --algorithm":     validate(t, dir, quietStart, "2.0.3"),
	} {
		if list := r.Omissions(); len(list) != 1 || !strings.Contains(list[0], want) {
			t.Errorf("want %q, have %q", want, list)
		}
	}
	if err := os.Remove(filepath.Join(dir, "er2.log")); err != nil {
		t.Fatal(err)
	}
	r := validate(t, dir, quietStart, "ziti-2.1.0")
	if len(r.Differences) > 0 || !strings.Contains(r.Text(false), "for lack of a log: rtr2\n") {
		t.Errorf("without the log of a router:\n%s", r.Text(true))
	}
}

func TestRefusesLogsThatHaveNoPlaceInTheScenario(t *testing.T) {
	for want, change := range map[string]edit{
		"er1.log:1: the line has no date": replacing("er1", "starting", `"time":"[^"]*",`, ""),
		"a file of its own":               replacing("er1", "Hosting", `Hosting newly available service`, "created terminator"),
	} {
		if _, err := Read(startLogs(t, change)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
	logs, err := Read(startLogs(t, unchanged))
	if err != nil {
		t.Fatal(err)
	}
	small := plantest.Parse(t, strings.Replace(quietStart, "routers=2", "routers=1", 1))
	if _, err := Validate(logs, small, plantest.Algorithm(t, "ziti-2.1.0")); err == nil ||
		!strings.HasSuffix(err.Error(), "er2") {
		t.Errorf("a router too many: %v", err)
	}
	if logs, err := Read(recordings + "../base"); logs != nil || err != nil {
		t.Errorf("event logs count as process logs: %v", err)
	}
}

package openziti_test

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/need"
	"gyre/internal/ziti/report/lists"
	"gyre/model"
)

func algorithmNames() (names []string) {
	for _, a := range model.Algorithms() {
		names = append(names, a.Name)
	}
	return names
}

// TestBadInput passes every kind of bad input. Each must give one line that says what is wrong, where, and what to do.
func TestBadInput(t *testing.T) {
	dir := t.TempDir()
	file := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return path
	}
	empty, binary := file("empty.txt", ""), file("binary.txt", "# a\x00b\n")
	huge, wrong := file("huge.txt", "# "+strings.Repeat("x", 1<<20)), file("wrong.txt", "# wrong: a story.\n\nclutser\n")
	mute := file("mute.txt", "# mute: asks for nothing.\n\ncluster controllers=1 routers=1\n\nsettle 1s\n")
	releases := strings.Join(algorithmNames(), ", ")
	for _, c := range []struct {
		name, args, want string
	}{
		{"command", "rum", `unknown command "rum" for gyre (did you mean run? have: build, calibrate, check, compare, completion, corpus, debug, fuzz, ` +
			`help, history, init, list, matrix, replay, report, run, shrink, sweep, test, trace, verify, version)`},
		{"swapped", "tset", `unknown command "tset" for gyre (did you mean test? have: build, calibrate, check, compare, completion, corpus, debug, fuzz, ` +
			`help, history, init, list, matrix, replay, report, run, shrink, sweep, test, trace, verify, version)`},
		{"version", "run -a 1.9.9", "--algorithm: there is no OpenZiti 1.9.9 (the nearest are 1.8.0-pre5 and 2.0.0-pre1)"},
		{"saved failure", "run ../../../../corpus/" + spinFile + " --update", "--update: ../../../../corpus/" + spinFile + " is a saved failure " +
			"(gyre replay --update accepts what has changed)"},
		{"flag", "run --jsn", `unknown flag "--jsn" for gyre run (did you mean --json? all: gyre run --help)`},
		{"no seed", "run --seed=", `--seed: bad seed "": write a decimal number below 2^64, 0x and hex digits, or a ` +
			`commit hash`},
		{"no events", "run --events 0", "--events 0: write a number from 1"},
		{"no budget", "shrink leader-crash --budget -1", "--budget -1: write a number from 1"},
		{"no samples", "matrix --seeds 0", "--seeds 0: write a number from 1 to 10000"},
		{"no forks", "run --forks -1", "--forks -1: write a whole number from 0 (see gyre run --help)"},
		{"near what", "trace leader-spin --near 1s", "--near: give --at too"},
		{"flag value", "run --events many", `--events many: write a whole number from 0 (see gyre run --help)`},
		{"list", "list scenarois", `unknown command "scenarois" for gyre list (did you mean scenarios? ` +
			`have: algorithms, bugs, clients, faults, properties, reports, scenarios, settings, suspects, versions)`},
		{"too many", "run a b", "gyre run takes one scenario or file, not 2\ngyre: Use: gyre run a\ngyre: Or:  gyre run b"},
		{"scenario", "run leder-spin", `unknown scenario "leder-spin" (did you mean leader-spin? all: gyre list scenarios)`},
		{"no file", "run ./none.txt", `scenario ./none.txt: no such file or directory ` +
			`(give a readable file, or a name from: gyre list scenarios)`},
		{"directory", "run " + dir, `scenario ` + dir + `: is a directory (give a readable file, or a name from: gyre list scenarios)`},
		{"empty", "run " + empty, empty + `: the file is empty (begin with cluster controllers=3 routers=2)`},
		{"binary", "run " + binary, `scenario ` + binary + `: is binary, or UTF-16 without a byte-order mark: save it as UTF-8 ` +
			`(give a readable file, or a name from: gyre list scenarios)`},
		{"no extension", "run /dev/null", `/dev/null: the file is empty (begin with cluster controllers=3 routers=2)`},
		{"huge", "run " + huge, `scenario ` + huge + `: is over the limit of 1 MiB (make it shorter)`},
		{"algorithm", "run -a ziti-1.1.x", `unknown algorithm "ziti-1.1.x" (did you mean ziti-1.1.0? have: ` + releases +
			`, ziti-fixed, ziti-next, all, and versions as in 1.6.8)`},
		{"seed", "run --seed seven", `--seed: bad seed "seven": write a decimal number below 2^64, 0x and hex digits, ` +
			`or a commit hash`},
		{"setting", "run --set latancy=1s", `--set: unknown setting "latancy" (did you mean latency? all: gyre list settings)`},
		{"setting form", "run --set latency", `--set "latency": write name=value, as in latency=40ms`},
		{"setting value", "run --set latency=40", `--set: latency: bad duration "40": it lacks a unit (h, m, s, ms, us)`},
		{"color", "run --color allways", `unknown --color "allways" (did you mean always? have: auto, always, never)`},
		{"update builtin", "run leader-spin --update", `--update: leader-spin is built in (give the path of its file, ` +
			`as in scenarios/stories/leader-spin.txt)`},
		{"update nothing", "run --update " + mute, `--update: ` + mute + ` has no expectations ` +
			`(add a line: expect no-spin)`},
		{"sweep what", "sweep leader-spin", "--x is missing: write a parameter and a range, as in --x latency=1ms..500ms"},
		{"sweep range", "sweep leader-spin --x latency=9ms..1ms", "--x latency=9ms..1ms: the range must start above zero and " +
			"increase"},
		{"sweep name", "sweep leader-spin --x evry=1s..2s", `"evry" is not a setting, and no line of the scenario has the ` +
			`option evry= (did you mean every? settings: gyre list settings; options: controllers, routers, latency, jitter, ` +
			`every, until)`},
		{"trace nothing", "trace", `gyre trace needs a saved failure or a scenario: a file, - for standard input, or a name from: gyre list scenarios`},
		{"trace two", "trace " + mute + " -a all", `--algorithm all: a trace shows one algorithm (have: ` + releases + `)`},
		{"trace node", "trace " + mute + " -n ctl2", `--node: unknown node "ctl2" (did you mean ctl1? have: ctl1, rtr1)`},
		{"trace time", "trace " + mute + " --from 5", `--from: bad duration "5": it lacks a unit (h, m, s, ms, us)`},
		{"trace window", "trace " + mute + " --from 5s --to 1s", `--to 1s is before --from 5s`},
		{"trace windows", "trace " + mute + " --at 5s --to 9s", `--at cannot be combined with --from and --to ` +
			`(omit them, or use --near)`},
		{"help", "help me", `unknown help topic "me" (see gyre --help)`},
		{"completion", "completion tcsh", `unknown command "tcsh" for gyre completion (have: bash, fish, powershell, zsh)`},
		{"trace grep", "trace " + mute + " --grep (", "--grep: error parsing regexp: missing closing ): `(`"},
	} {
		t.Run(c.name, func(t *testing.T) {
			stdout, stderr, code := cmdtest.Run(t, strings.Fields(c.args)...)
			if stdout != "" || stderr != "gyre: "+c.want+"\n" || code != command.ExitBadUsage {
				t.Errorf("gyre %s: exit code %d, want %d\nstdout %q\nhave %s\nwant gyre: %s", c.args, code, command.ExitBadUsage, stdout,
					stderr, c.want)
			}
		})
	}
	t.Run("parse error", func(t *testing.T) { // the words are the parser's
		_, stderr, code := cmdtest.Run(t, "run", wrong)
		if !strings.HasPrefix(stderr, "gyre: "+wrong+":3: ") || code != command.ExitBadUsage {
			t.Errorf("exit code %d, %s", code, stderr)
		}
	})
	t.Run("unreadable", func(t *testing.T) {
		need.FilePermissions(t)
		locked := filepath.Join(t.TempDir(), "locked.txt")
		if err := os.WriteFile(locked, nil, 0); err != nil {
			t.Fatal(err)
		}
		_, stderr, code := cmdtest.Run(t, "run", locked)
		if !strings.Contains(stderr, "permission denied") || code != command.ExitBadUsage {
			t.Errorf("exit code %d, %s", code, stderr)
		}
	})
}

// TestRunAcceptsEachFlag runs a small scenario with each flag.
func TestRunAcceptsEachFlag(t *testing.T) {
	const quiet = "testdata/quiet.txt"
	stdout, stderr, code := cmdtest.Run(t, "run", quiet)
	if code != command.ExitOK || stderr != "" || !strings.Contains(stdout, "\nas expected\n") {
		t.Fatalf("exit code %d\n%s%s", code, stdout, stderr)
	}
	for _, want := range []string{"OpenZiti converges  every version\n", "replay   gyre run testdata/quiet.txt\n"} {
		if !strings.Contains(stdout, want) {
			t.Errorf("%q is missing:\n%s", want, stdout)
		}
	}
	stdout, _, _ = cmdtest.Run(t, "run", quiet, "-v")
	for _, want := range append(algorithmNames(), "no-spin", "holds", "seed     7") {
		if !strings.Contains(stdout, want) {
			t.Errorf("%q is missing:\n%s", want, stdout)
		}
	}
	if strings.Contains(stdout, "\x1b") {
		t.Error("colour, but this is no terminal")
	}
	name := algorithmNames()[0]
	stdout, _, code = cmdtest.Run(t, "run", quiet, "-v", "-a", name, "--seed", "0x2a", "--set", "latency=20ms", "--color", "always")
	repeat := "replay   gyre run testdata/quiet.txt --algorithm " + name + " --seed 42 --set latency=20ms\n"
	if code != command.ExitOK || !strings.Contains(stdout, repeat) || !strings.Contains(stdout, "\x1b[32mholds") {
		t.Errorf("exit code %d, want 0 and %s\n%s", code, repeat, stdout)
	}
	stdout, _, code = cmdtest.Run(t, "run", quiet, "--events", "10")
	if code != command.ExitInconclusive || !strings.Contains(stdout, "limit: more than 10 events (--events allows more)") ||
		strings.Contains(stdout, "holds") {
		t.Errorf("ten events: exit code %d, want %d\n%s", code, command.ExitInconclusive, stdout)
	}
	stdout, stderr, code = cmdtest.Run(t, "run", quiet, "--twice")
	if code != command.ExitOK {
		t.Errorf("--twice: exit code %d\n%s%s", code, stdout, stderr)
	}
}

// TestRunPrintsJSON checks the output of --json.
func TestRunPrintsJSON(t *testing.T) {
	stdout, stderr, code := cmdtest.Run(t, "run", "testdata/quiet.txt", "--json")
	if code != command.ExitOK || stderr != "" {
		t.Fatalf("exit code %d\n%s%s", code, stdout, stderr)
	}
	var names []string
	for line := range strings.Lines(stdout) {
		var j map[string]any
		if err := json.Unmarshal([]byte(line), &j); err != nil {
			t.Fatalf("%v: %s", err, line)
		}
		names = append(names, j["algorithm"].(string))
		for field, want := range map[string]any{"schema": "gyre.run/2", "scenario": "quiet", "seed": "7", "status": "holds"} {
			if j[field] != want {
				t.Errorf("%s is %v, want %v", field, j[field], want)
			}
		}
		for _, field := range []string{"verdicts", "events", "virtual_ms", "digest", "replay", "bugs", "without"} {
			if j[field] == nil {
				t.Errorf("%s is missing: %s", field, line)
			}
		}
		verdict := j["verdicts"].([]any)[0].(map[string]any)
		if verdict["property"] != "no-spin" || verdict["status"] != "holds" {
			t.Errorf("first verdict is %v", verdict)
		}
	}
	if !slices.Equal(names, algorithmNames()) {
		t.Errorf("algorithms %v, want %v", names, algorithmNames())
	}
	again, _, _ := cmdtest.Run(t, "run", "testdata/quiet.txt", "--json")
	if again != stdout {
		t.Errorf("two runs differ:\n%s%s", stdout, again)
	}
}

// TestUpdateRewritesOnlyExpectations corrects wrong expectations and changes nothing else in the file.
func TestUpdateRewritesOnlyExpectations(t *testing.T) {
	right, err := os.ReadFile("testdata/quiet.txt")
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "quiet.txt")
	if err := os.WriteFile(path, bytes.ReplaceAll(right, []byte("holds"), []byte("violated")), 0o644); err != nil {
		t.Fatal(err)
	}
	stdout, _, code := cmdtest.Run(t, "run", path)
	if code != command.ExitViolated || !strings.Contains(stdout, "not as expected:\n  no-spin, "+algorithmNames()[0]) ||
		!strings.Contains(stdout, "the model has been corrected since") || !strings.Contains(stdout, "gyre run FILE --update") {
		t.Fatalf("exit code %d, want %d\n%s", code, command.ExitViolated, stdout)
	}
	last := algorithmNames()[len(algorithmNames())-1]
	if stdout, _, code := cmdtest.Run(t, "run", path, "-a", last); code != command.ExitViolated || !strings.Contains(stdout, "no-spin, "+last) {
		t.Errorf("one release that is not as expected: exit code %d\n%s", code, stdout)
	}
	if stdout, _, code := cmdtest.PipedRun(t, string(right), "run", "-"); code != command.ExitOK || !strings.Contains(stdout, "as expected") {
		t.Errorf("standard input: exit code %d\n%s", code, stdout)
	}
	if _, stderr, code := cmdtest.PipedRun(t, string(right), "run", "-", "--update"); code != command.ExitBadUsage ||
		!strings.Contains(stderr, "standard input cannot be rewritten") {
		t.Errorf("standard input rewritten: exit code %d, %s", code, stderr)
	}
	stdout, stderr, code := cmdtest.Run(t, "run", path, "--update")
	if code != command.ExitOK || !strings.Contains(stdout, "expectations updated in "+path) {
		t.Fatalf("exit code %d\n%s%s", code, stdout, stderr)
	}
	if updated, err := os.ReadFile(path); err != nil || !bytes.Equal(updated, right) {
		t.Errorf("%v, updated to:\n%s", err, updated)
	}
}

// TestInterruptEndsALongRun interrupts a run that would take very long.
func TestInterruptEndsALongRun(t *testing.T) {
	for i, args := range [][]string{{"run", "testdata/endless.txt"}, {"trace", "testdata/endless.txt"}} {
		cmd := exec.Command(cmdtest.Binary, args...)
		var stderr bytes.Buffer
		cmd.Stderr = &stderr
		if args[0] == "trace" {
			cmd.Stdout = io.Discard
		}
		// The program prints nothing before the end. To know that it is running, the test passes the scenario through a named
		// pipe and waits until the program opens it.
		pipe := filepath.Join(t.TempDir(), "pipe.txt")
		if err := mkfifo(pipe); err != nil {
			t.Skip(err)
		}
		text, err := os.ReadFile(args[1])
		if err != nil {
			t.Fatal(err)
		}
		cmd.Args[2] = pipe
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(pipe, text, 0); err != nil {
			t.Fatal(err)
		}
		if err := cmd.Process.Signal([]os.Signal{os.Interrupt, syscall.SIGTERM}[i]); err != nil {
			t.Fatal(err)
		}
		cmd.Wait()
		if code := cmd.ProcessState.ExitCode(); code != command.ExitInterrupted || stderr.String() != "gyre: interrupted\n" {
			t.Errorf("gyre %v: exit code %d, want %d, %s", args, code, command.ExitInterrupted, &stderr)
		}
	}
}

// TestUpdateWithoutReader closes the pipe that the program prints to. The expectations must be written nevertheless.
func TestUpdateWithoutReader(t *testing.T) {
	right, err := os.ReadFile("testdata/quiet.txt")
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "quiet.txt")
	if err := os.WriteFile(path, bytes.ReplaceAll(right, []byte("holds"), []byte("violated")), 0o644); err != nil {
		t.Fatal(err)
	}
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	reader.Close()
	cmd := exec.Command(cmdtest.Binary, "run", path, "--update")
	cmd.Stdout = writer
	_ = cmd.Run()
	if updated, err := os.ReadFile(path); err != nil || !bytes.Equal(updated, right) || cmd.ProcessState.ExitCode() != command.ExitClosedPipe {
		t.Errorf("exit code %d, %v:\n%s", cmd.ProcessState.ExitCode(), err, updated)
	}
}

// TestClosedPipe reads one line and closes the pipe, as head does.
func TestClosedPipe(t *testing.T) {
	cmd := exec.Command(cmdtest.Binary, "trace", "testdata/endless.txt", "--all")
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	if _, err := io.ReadFull(out, make([]byte, 100)); err != nil {
		t.Fatal(err)
	}
	out.Close()
	cmd.Wait()
	if code := cmd.ProcessState.ExitCode(); code != command.ExitClosedPipe || stderr.Len() > 0 {
		t.Errorf("exit code %d: %s", code, &stderr)
	}
}

// TestFullDisk prints to a full disk.
func TestFullDisk(t *testing.T) {
	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	if err != nil {
		t.Skip(err)
	}
	defer full.Close()
	cmd := exec.Command(cmdtest.Binary, "list", "settings")
	var stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = full, &stderr
	cmd.Run()
	want := "gyre: cannot write the output: no space left on device\n"
	if code := cmd.ProcessState.ExitCode(); code != command.ExitBadUsage || stderr.String() != want {
		t.Errorf("exit code %d, %s", code, &stderr)
	}
}

// TestTraceShowsPartOfARun shows a part of a run.
func TestTraceShowsPartOfARun(t *testing.T) {
	stdout, stderr, code := cmdtest.Run(t, "trace", "testdata/quiet.txt", "--node", "rtr1", "--to", "1s")
	if code != command.ExitOK || stderr != "" {
		t.Fatalf("exit code %d: %s", code, stderr)
	}
	for line := range strings.Lines(stdout) {
		if !strings.HasPrefix(line, "#") && !strings.Contains(line, "  rtr1  ") {
			t.Errorf("not of rtr1: %s", line)
		}
	}
	if !strings.Contains(stdout, "  rtr1  < starts\n") {
		t.Errorf("no boot:\n%s", stdout)
	}
	around, stderr, code := cmdtest.Run(t, "trace", "testdata/quiet.txt", "--at", "2.035s", "--near", "10ms", "--all")
	if code != command.ExitOK || !strings.Contains(around, "2.035s") {
		t.Errorf("exit code %d, want the events at 2.035s:\n%s%s", code, around, stderr)
	}
	for line := range strings.Lines(around) {
		clock, _, _ := strings.Cut(strings.TrimSpace(line), " ")
		if clock != "#" && (clock < "2.025s" || clock > "2.045s") {
			t.Errorf("outside of the window: %s", line)
		}
	}
}

// TestListsAndTheirCompletions checks each list and its completion.
func TestListsAndTheirCompletions(t *testing.T) {
	for _, l := range lists.All() {
		stdout, stderr, code := cmdtest.Run(t, "list", l.Name)
		rows := strings.Count(stdout, "\n")
		switch l.Name {
		case "faults": // Its rows are indented below headings.
			rows = strings.Count(stdout, "\n  ")
		case "clients": // The versions that were read follow after an empty line.
			table, _, _ := strings.Cut(stdout, "\n\n")
			rows = strings.Count(table, "\n") + 1
		}
		if code != command.ExitOK || stderr != "" || rows == 0 {
			t.Errorf("list %s: exit code %d\n%s%s", l.Name, code, stdout, stderr)
		}
		stdout, _, _ = cmdtest.Run(t, "list", l.Name, "--json")
		if strings.Count(stdout, "\n") != rows || !json.Valid([]byte(
			"["+strings.ReplaceAll(strings.TrimSpace(stdout), "\n", ",")+"]")) {
			t.Errorf("list %s --json has other lines than without:\n%s", l.Name, stdout)
		}
	}
	for _, c := range []struct{ args, want string }{
		{"run lead", "leader-spin"},
		{"trace lead", "leader-spin"},
		{"run --algorithm ziti-1.0.0,", "ziti-1.0.0,ziti-2.1.0\n"},
		{"run --set lat", "latency="},
		{"run --color n", "never"},
		{"trace testdata/quiet.txt --node r", "rtr1"},
	} {
		stdout, _, _ := cmdtest.Run(t, append([]string{"__complete"}, strings.Fields(c.args)...)...)
		if !strings.Contains(stdout, c.want) {
			t.Errorf("completion of %q lacks %q: %s", c.args, c.want, stdout)
		}
	}
	for _, shell := range []string{"bash", "zsh", "fish", "powershell"} {
		if stdout, _, code := cmdtest.Run(t, "completion", shell); code != command.ExitOK || stdout == "" {
			t.Errorf("completion %s: exit code %d", shell, code)
		}
	}
}

func TestTextThatIsNoScenarioGetsOneMistakeAndAnExample(t *testing.T) {
	notes := filepath.Join(t.TempDir(), "notes.md")
	if err := os.WriteFile(notes, []byte("# Notes\n\nThis is\nno scenario,\nbut a text.\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	stdout, stderr, code := cmdtest.Run(t, "run", notes)
	for _, want := range []string{"probably not a scenario", "unknown directive", "cluster controllers=3 routers=1"} {
		if stdout != "" || code != command.ExitBadUsage || strings.Count(stderr, want) != 1 {
			t.Errorf("exit code %d, want 2 and %q once:\n%s%s", code, want, stdout, stderr)
		}
	}
}

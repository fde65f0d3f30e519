package verb_test

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/gosim/delve"
	"gyre/internal/testkit/longtest"
)

// onlyWithAllDebugging marks the tests of gyre debug that need further builds.
func onlyWithAllDebugging(t *testing.T) {
	t.Helper()
	longtest.Weekly(t, "it compiles the standard library twice more")
}

func needDelve(t *testing.T) string {
	t.Helper()
	longtest.Weekly(t, "it needs Delve, and a build without optimisations")
	dlv, err := delve.Find()
	if err != nil {
		t.Skip(err)
	}
	return dlv
}

// A shop is a copy of the module in testdata/debug, which has a saved schedule for each of its bugs.
type shop struct {
	*testing.T
	dir string
}

func newShop(t *testing.T) shop {
	t.Helper()
	cmdtest.NeedSandbox(t)
	cmdtest.OneGoroutine(t, "the work is done by other processes")
	s := shop{t, filepath.Join(t.TempDir(), "Jo's shop")}
	if err := os.CopyFS(s.dir, os.DirFS("testdata/debug")); err != nil {
		t.Fatal(err)
	}
	return s
}

// schedule returns the saved schedule of a test.
func (s shop) schedule(test string) string {
	s.Helper()
	files, _ := filepath.Glob(filepath.Join("testdata/debug/testdata/gyre", test, "*"))
	if len(files) != 1 {
		s.Fatalf("%s has the schedules %q", test, files)
	}
	return strings.TrimPrefix(files[0], "testdata/debug/")
}

func (s shop) command(name string, args ...string) *exec.Cmd {
	c := exec.Command(name, args...)
	c.Dir = s.dir
	return c
}

// run runs a command, and returns all its output and its exit code.
func (s shop) run(c *exec.Cmd) (output string, code int) {
	s.Helper()
	out, err := c.CombinedOutput()
	if c.ProcessState == nil {
		s.Fatal(err)
	}
	return string(out), c.ProcessState.ExitCode()
}

// settings returns what gyre debug --settings prints for a schedule file.
func (s shop) settings(form, file string) string {
	s.Helper()
	var problems strings.Builder
	c := s.command(cmdtest.Binary, "debug", "--settings", form, file)
	c.Stderr = &problems
	out, err := c.Output()
	if err != nil {
		s.Fatalf("%v\n%s", err, &problems)
	}
	if dir := regexp.MustCompile(`-overlay=(.*)/overlay\.json`).FindSubmatch(out); dir != nil {
		s.Cleanup(func() { _ = os.RemoveAll(string(dir[1])) }) // it is in the user's cache
	}
	return string(out)
}

// goTest runs a command that gyre debug has printed for a shell, with more arguments. It must fail and print each of
// want. It must not say that it has not reproduced the failure, unless want has that.
func (s shop) goTest(command, args string, want ...string) {
	s.Helper()
	out, code := s.run(s.command("sh", "-c", strings.TrimSpace(command)+" "+args))
	s.checkFails(out, code, want...)
}

const notReproduced = "gyre: the replay does not reproduce"

func (s shop) checkFails(out string, code int, want ...string) {
	s.Helper()
	missing := slices.ContainsFunc(want, func(text string) bool { return !strings.Contains(out, text) })
	unexpected := strings.Contains(out, notReproduced) && !slices.Contains(want, notReproduced)
	if code == 0 || missing || unexpected || strings.Contains(out, "\x00") {
		s.Errorf("want a failure with %q, have exit code %d and\n%s", want, code, out)
	}
}

func (s shop) edit(file, old, replacement string) {
	s.Helper()
	text, err := os.ReadFile(filepath.Join(s.dir, file))
	if err != nil || !strings.Contains(string(text), old) {
		s.Fatalf("%s has no %q: %v", file, old, err)
	}
	s.write(file, strings.Replace(string(text), old, replacement, 1))
}

func (s shop) write(file, text string) {
	s.Helper()
	if err := os.WriteFile(filepath.Join(s.dir, file), []byte(text), 0o666); err != nil {
		s.Fatal(err)
	}
}

// TestGoTestReplaysSchedule follows a user who replays a race on a plain variable, adds a log line, and fixes the bug.
func TestGoTestReplaysSchedule(t *testing.T) {
	longtest.AtNight(t, "it links the tests several times")
	s := newShop(t)
	line := s.settings("shell", s.schedule("TestPlain"))
	s.goTest(line, "", "gyre: preemption at shop.go:", "an amount is lost")
	s.edit("shop.go", "\tsum := *total + amount\n", "\tprintln(\"adding\", amount)\n\n\tsum := *total + amount\n")
	s.goTest(line, "-json -timeout 30s -count 2", "adding 5", "an amount is lost")
	// Without the compiler's calls at plain accesses, the preemption cannot happen and the test would pass.
	s.goTest(line, "-gcflags=example.com/shop/...=", notReproduced, "could not follow", "--- FAIL: TestPlain")

	s.goTest(line, "-run TestLock", "built to replay", "run TestPlain")
	s.edit("shop_test.go", "total != 10", "total == 0")
	s.goTest(line, "", notReproduced, "it followed the schedule, but the test passed", "--- FAIL: TestPlain")
	out, code := s.run(s.command(cmdtest.Binary, "debug", "--settings", "shell", s.schedule("TestPlain")))
	if code != command.ExitInconclusive || !strings.Contains(out, "the failure is fixed") {
		t.Errorf("after the fix: exit code %d\n%s", code, out)
	}
}

// A failure that comes after the test has ended cannot be missed either.
func TestReplayOfLeakNeverPasses(t *testing.T) {
	onlyWithAllDebugging(t)
	s := newShop(t)
	command := s.settings("shell", s.schedule("TestLeak"))
	s.goTest(command, "", "goroutine leak")
	s.edit("shop_test.go", "make(chan int)\n\ttwice(s.Sell)", "make(chan int, 1)\n\ttwice(s.Sell)")
	s.goTest(command, "", notReproduced, "the test passed")
	s.edit("shop_test.go", "make(chan int, 1)\n\ttwice(s.Sell)", "make(chan int, 1)\n\tpanic(0)")
	s.goTest(command, "", notReproduced, "could not follow", "panic: 0")
}

// Earlier releases saved the numbers of goroutines and operations, or only a seed.
func TestGoTestReplaysEarlierFormats(t *testing.T) {
	onlyWithAllDebugging(t)
	const file = "testdata/gyre/TestLock/old"
	s := newShop(t)
	for _, text := range []string{
		"gyre.schedule/1\nseed 1\nswitch 3 2 4\n",
		"gyre.schedule/2\nseed 10\nmodes 23461917\nswitch 3 3 4\n",
		"gyre.schedule/2\nseed 2\nmodes 23461905\ndrawn\n",
		"gyre.schedule/3\nseed 1\nmodes 23462416\nswitch 3 3 4\n", // from an exhaustive search
	} {
		s.write(file, text)
		s.goTest(s.settings("shell", file), "-v", "sold twice")
	}
	s.write(file, "gyre.schedule/1\nseed 1\nswitch 90 90 91\n")
	s.edit("shop.go", "left > 0", "left > 1")
	out, code := s.run(s.command(cmdtest.Binary, "debug", "--settings", "shell", file))
	if code != command.ExitInconclusive || !strings.Contains(out, "stale") || !strings.Contains(out, "Run gyre test") {
		t.Errorf("a schedule that no longer fits: exit code %d\n%s", code, out)
	}
}

// delveStop matches what Delve prints when it stops at one of Gyre's breakpoints.
var delveStop = regexp.MustCompile(`> \[(step\d+|failure)\] (\S+) (\S+):(\d+) `)

// stopsIn returns the name and the code of each breakpoint that Delve has hit. Outside the module it has the function.
func (s shop) stopsIn(output string) (stops []string) {
	for _, m := range delveStop.FindAllStringSubmatch(output, -1) {
		where := m[2]
		if text, err := os.ReadFile(filepath.Join(s.dir, m[3])); err == nil {
			line, _ := strconv.Atoi(m[4])
			where = strings.TrimSpace(strings.Split(string(text), "\n")[line-1])
		}
		stops = append(stops, m[1]+" "+where)
	}
	return stops
}

// TestDelveStopsInUserCode opens a schedule of each kind in the real Delve, and continues until the test ends.
func TestDelveStopsInUserCode(t *testing.T) {
	needDelve(t)
	const swap, unlock = "swapped := visits.CompareAndSwap(seen, seen+1)", "step1 s.mu.Unlock()"
	for i, c := range []struct {
		test         string
		stops        []string // the name of each breakpoint that is hit, and its line
		print, value string   // an expression, and its value at the first stop
		message      string   // of the failure
	}{
		{"TestAtomic", []string{"step1 " + swap, `failure t.Fatal("a visit is lost")`}, "seen", "2", "a visit is lost"},
		{"TestPlain", []string{"step1 *total = sum", `failure t.Fatal("an amount is lost")`}, "sum", "5", "amount is lost"},
		{"TestLock", []string{unlock, `failure t.Fatal("sold twice")`}, "left", "1", "sold twice"},
		{"TestChannel", []string{"step1 case queue <- order:", `failure t.Error("an order is lost")`}, "order", "7", "lost"},
		{"TestTimer", []string{`step1 t.Log("working")`, `failure t.Fatal("too late")`}, "len(done)", "0", "too late"},
		{"TestDeadlock", []string{"step1 to.mu.Lock()", "step1 to.mu.Lock()"}, "from.mu.mu.state", "1", "fatal-throw"},
		{"TestRandom", []string{"failure checkDiscount(t, price, rand.Intn(20))"}, "price", "2", "an unlucky discount"},
		{"TestSubtests", []string{unlock, `failure t.Error("sold to both")`}, "left", "1", "sold to both"},
		{"TestBubble", []string{unlock, `failure t.Fatal("sold twice in a bubble")`}, "left", "1", "in a bubble"},
		{"TestLeak", []string{unlock, "failure go func() { refunds <- 1 }()"}, "left", "1", "goroutine leak"},
		{"TestPanic", []string{unlock, "failure t.Log(shelves[s.items])"}, "left", "1", "unrecovered-panic"},
		{
			"TestEuros",
			[]string{"step1 currency.Store(1)", "step2 if currency.Load() != 1 {", `failure t.Fatal("not in euros")`},
			"currency.v", "0", "=== RUN   TestPounds",
		},
		{
			"TestLoopHeader",
			[]string{"step1 for ; tickets.Load() < 3; tickets.Add(1) {", `failure t.Fatal("too many tickets")`},
			"tickets.v", "2", "too many tickets",
		},
		{
			"TestLongLoop", []string{"step1 runtime.gyreAtStep()", `failure t.Fatal("a late visit is lost")`},
			"runtime.gyreLastStep.index", "0", "A line that runs very often",
		},
	} {
		t.Run(c.test, func(t *testing.T) {
			if i > 1 {
				onlyWithAllDebugging(t)
			} else if i == 1 {
				longtest.BeforeMerge(t, "one kind is a sample")
			}
			s := newShop(t)
			debug := s.command(cmdtest.Binary, "debug", s.schedule(c.test))
			debug.Stdin = strings.NewReader("print " + c.print + "\n" + strings.Repeat("continue\n", len(c.stops)) + "quit\n")
			debug.Env = append(debug.Environ(), "TERM=dumb", "XDG_CONFIG_HOME="+t.TempDir())
			out, code := s.run(debug)
			stops := s.stopsIn(out)
			if code != command.ExitOK || !slices.Equal(stops, c.stops) || !strings.Contains(out, "(dlv) "+c.value+"\n") ||
				!strings.Contains(out, c.message) || strings.Contains(out, notReproduced) {
				t.Errorf("want the stops %q, %s = %s and %q; have exit code %d, the stops %q and\n%s",
					c.stops, c.print, c.value, c.message, code, stops, out)
			}
		})
	}
}

// An editor attaches to gyre debug --listen with the Debug Adapter Protocol, and lands at the preemption.
func TestEditorAttachesToDelve(t *testing.T) {
	needDelve(t)
	longtest.BeforeMerge(t, "it starts Delve twice")
	s := newShop(t)
	debug := s.command(cmdtest.Binary, "debug", "--listen", "127.0.0.1:0", s.schedule("TestLock"))
	editor := startDebugAdapter(t, debug, `Delve listens at (\S+)\. `)
	editor.request("attach", map[string]any{"mode": "remote"})
	editor.request("configurationDone", nil)
	if function, line := editor.awaitStop(); function != "shop.(*Stock).Sell" || line != 19 {
		t.Errorf("the editor stops in %s at line %d", function, line)
	}
	if err := debug.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	if _ = debug.Wait(); debug.ProcessState.ExitCode() != command.ExitInterrupted {
		t.Errorf("after Ctrl-C: %v", debug.ProcessState)
	}
}

// TestEditorSettingsReplay does with the settings what VS Code does for "run test" and "debug test".
func TestEditorSettingsReplay(t *testing.T) {
	dlv := needDelve(t)
	onlyWithAllDebugging(t)
	s := newShop(t)
	for test, message := range map[string]string{"TestAtomic": "a visit is lost", "TestPlain": "an amount is lost"} {
		var settings map[string]map[string]string
		if err := json.Unmarshal([]byte(s.settings("vscode", s.schedule(test))), &settings); err != nil {
			t.Fatal(err)
		}
		env := settings["go.testEnvVars"]
		run := s.command("go", "test", "-timeout", "30s", "-run", "^"+test+"$", "example.com/shop")
		for name, value := range env {
			run.Env = append(run.Environ(), name+"="+value)
		}
		out, code := s.run(run)
		s.checkFails(out, code, message)

		editor := startDebugAdapter(t, s.command(dlv, "dap", "--listen", "127.0.0.1:0"), `listening at: (\S+)`)
		editor.request("launch", map[string]any{
			"mode": "test", "program": s.dir, "env": env, "args": []string{"-test.run", "^" + test + "$"},
			"outputMode": "remote",
		})
		editor.request("configurationDone", nil)
		editor.await("terminated")
		s.checkFails(editor.output.String(), 1, message)
	}
}

func TestDebugRejectsBadUseOfSchedule(t *testing.T) {
	longtest.BeforeMerge(t, "it starts the command many times")
	dir := t.TempDir()
	stray, newer := filepath.Join(dir, "stray"), filepath.Join(dir, "newer")
	for file, text := range map[string]string{stray: "gyre.schedule/4\nseed 1\n", newer: "gyre.schedule/99\n"} {
		if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	// Nothing but the go command is to be found, and so no Delve.
	goCommand, err := exec.LookPath("go")
	if err := errors.Join(err, os.Symlink(goCommand, filepath.Join(dir, "go"))); err != nil {
		t.Skip(err)
	}
	for _, name := range []string{"PATH", "GOBIN", "GOPATH"} {
		t.Setenv(name, dir)
	}
	for want, args := range map[string][]string{
		"go install github.com/go-delve/delve/cmd/dlv": {stray},
		"move it to testdata/gyre/TEST":                {"--settings", "shell", stray},
		"is from another version of Gyre":              {"--settings", "shell", newer},
		"write shell, vscode or goland":                {"--settings", "emacs", stray},
		"cannot be combined with --listen":             {"--settings", "shell", "--listen", "127.0.0.1:0", stray},
		"gyre replay ./... lists the saved failures":   {"testdata/gyre/TestGone/1234"},
		"2345: write a loopback address and a port":    {"--listen", "2345", stray},
		"--listen :2345: write a loopback address":     {"--listen", ":2345", stray},
		"0.0.0.0:2345: write a loopback address":       {"--listen", "0.0.0.0:2345", stray},
		"[::]:2345: write a loopback address":          {"--listen", "[::]:2345", stray},
		"--seed is for real programs and the model":    {"--seed", "3", stray},
		"--listen is for Go tests and real programs":   {"--listen", "127.0.0.1:0", "leader-spin"},
	} {
		stdout, stderr, code := cmdtest.PipedRun(t, "", append([]string{"debug"}, args...)...)
		if code != command.ExitBadUsage || stdout != "" || !strings.Contains(stderr, want) {
			t.Errorf("gyre debug %q: exit code %d, want %q\n%s%s", args, code, want, stdout, stderr)
		}
	}
}

package verb_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/longtest"
)

// newBank builds a copy of the module in testdata/bank.
func newBank(t *testing.T) shop {
	t.Helper()
	cmdtest.NeedSandbox(t)
	cmdtest.OneGoroutine(t, "the work is done by other processes")
	s := shop{t, filepath.Join(t.TempDir(), "Jo's bank")}
	if err := os.CopyFS(s.dir, os.DirFS("testdata/bank")); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(cmdtest.Binary, filepath.Join(filepath.Dir(s.dir), "gyre")); err != nil { // for the shell
		t.Fatal(err)
	}
	if out, code := s.run(s.command(cmdtest.Binary, "build", "-o", "bank", ".")); code != command.ExitOK {
		t.Fatal(out)
	}
	return s
}

// debugBank runs a shell command, types commands into the Delve that it opens, and checks that it prints each of want.
func (s shop) debugBank(command, typed string, wantCode int, want ...string) string {
	s.Helper()
	c := s.command("sh", "-c", command)
	c.Stdin = strings.NewReader(strings.ReplaceAll(typed, "; ", "\n") + "\n")
	c.Env = append(c.Environ(), "TERM=dumb", "XDG_CONFIG_HOME="+s.TempDir(),
		"PATH="+filepath.Dir(s.dir)+string(filepath.ListSeparator)+os.Getenv("PATH"))
	out, code := s.run(c)
	for _, text := range want {
		if code != wantCode || !strings.Contains(strings.Join(strings.Fields(out), " "), text) {
			s.Errorf("%s: want %q and exit code %d, have %d and\n%s", command, text, wantCode, code, out)
		}
	}
	return out
}

const (
	debugBank = "gyre debug bank.txt "
	detach    = "; quit; n"
)

func TestDelveStopsAHostAtAMoment(t *testing.T) {
	needDelve(t)
	longtest.BeforeMerge(t, "it starts Delve a dozen times")
	s := newBank(t)
	report := s.debugBank("gyre run bank.txt", "", command.ExitViolated, "run hash")
	unchanged := "has not changed the run: its " + strings.Replace(
		regexp.MustCompile(`hash \w+`).FindString(report), " ", " is ", 1)

	// Optimized code has lost the variable amount at this line.
	s.debugBank(debugBank+"--host bank --at 2.5s --break main.go:17", "print before + amount + 1000"+detach, command.ExitOK,
		"(dlv) 1020", unchanged)
	// The request leaves after the dial, and the call began before that.
	s.debugBank(debugBank+"--host alice --at 1.001s --break main.go:26", "print amounts[1]"+detach, command.ExitOK,
		"Goroutine 1 waits in the call", "(dlv) 20", unchanged)
	s.debugBank(debugBank+"--host bank --at 9s --break main.main", "print os.Args[1]"+detach, command.ExitOK,
		`(dlv) "serve"`, unchanged)
	s.debugBank(debugBank+"--host bank --at 7.9s", "goroutines"+detach, command.ExitOK,
		"until it is killed at 8s", "Goroutine 1 - User", unchanged)
	s.debugBank(debugBank+"--host bank --at 5s --break main.go:20", "set a.balance = 30"+detach, command.ExitOK,
		"The run has ended differently")

	// An address is the same in each run, so a watchpoint in an earlier moment finds the last write.
	out := s.debugBank(debugBank+"--host bank --at 5s --break main.go:20", "print &a.balance"+detach, command.ExitOK, "(*int)(0x")
	watch := "watch -w *" + regexp.MustCompile(`\(\*int\)\(0x\w+\)`).FindString(out)
	s.debugBank(debugBank+"--host bank --at 2.5s", watch+"; continue"+detach, command.ExitOK, "a.balance = before", unchanged)

	s.edit("main.go", "deposit(10, 20)", "deposit(10, 21)")
	s.debugBank(debugBank+"--host alice --at 1s", "quit; n", command.ExitBadUsage, "differs from its source main.go")
	s.debugBank("gyre build -o bank main.go && "+debugBank+"--host alice --at 1s", "quit; n", command.ExitOK,
		"stays optimized", "built from files", "has not changed the run")
}

func TestDelveCannotStopAHostThatIsNotRunning(t *testing.T) {
	needDelve(t)
	longtest.BeforeMerge(t, "it builds a program")
	s := newBank(t)
	for flags, want := range map[string]string{
		"--host bank --at 8.5s":                   "bank is not running at 8.5s: it is down from 8s to 9s",
		"--host bob --at 1s":                      "bob is not running at 1s: it starts at 5s",
		"--host alice --at 4s":                    "alice is not running at 4s: it is down from 3.00",
		"--host bank --at 1m":                     "--at 1m0s is past the end of the run, at 11s",
		"--host bank --at 1s --break main.go:999": "Delve cannot stop at main.go:999",
	} {
		s.debugBank(debugBank+flags, "", command.ExitBadUsage, want)
	}
}

// An editor attaches to a host. After Ctrl-C, no process and no file is left.
func TestEditorAttachesToDelveInAHost(t *testing.T) {
	needDelve(t)
	longtest.BeforeMerge(t, "it starts Delve twice")
	s, temp := newBank(t), t.TempDir()
	debug := s.command(cmdtest.Binary, "debug", "bank.txt", "--host", "bank", "--at", "2.5s", "--break", "main.go:17",
		"--listen", "127.0.0.1:0")
	debug.Env = append(debug.Environ(), "TMPDIR="+temp)
	editor := startDebugAdapter(t, debug, `Delve listens at (\S+)\. `)
	editor.request("attach", map[string]any{"mode": "remote"})
	editor.request("configurationDone", nil)
	if function, line := editor.awaitStop(); function != "main.(*account).serve" || line != 17 {
		t.Errorf("the editor stops in %s at line %d", function, line)
	}
	if len(processesIn(s.dir)) < 3 {
		t.Errorf("Gyre, its child and Delve are not all among %q", processesIn(s.dir))
	}
	if err := debug.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	_ = debug.Wait()
	files, _ := os.ReadDir(temp)
	if left := processesIn(s.dir); debug.ProcessState.ExitCode() != command.ExitInterrupted || len(files) > 0 || len(left) > 1 {
		t.Errorf("after Ctrl-C: %v, with the files %v and the processes %q", debug.ProcessState, files, left)
	}
}

// processesIn returns the names of the processes that have a working directory. Beside gyre, one of them is the shell
// that removes its temporary files once it has gone.
func processesIn(dir string) (names []string) {
	links, _ := filepath.Glob("/proc/[0-9]*/cwd")
	for _, link := range links {
		if target, _ := os.Readlink(link); target == dir {
			name, _ := os.ReadFile(filepath.Join(filepath.Dir(link), "comm"))
			names = append(names, string(name))
		}
	}
	return names
}

func TestDebugRejectsBadUseOfHost(t *testing.T) {
	longtest.BeforeMerge(t, "it starts the command many times")
	cmdtest.NeedSandbox(t)
	// Nothing but the go command is to be found, and so no Delve.
	dir := t.TempDir()
	goCommand, _ := exec.LookPath("go")
	if err := os.Symlink(goCommand, filepath.Join(dir, "go")); err != nil {
		t.Skip(err)
	}
	for _, name := range []string{"PATH", "GOBIN", "GOPATH"} {
		t.Setenv(name, dir)
	}
	const bank = "testdata/bank/bank.txt "
	for args, want := range map[string]string{
		bank + "--host bank --at 1s":                       "go install github.com/go-delve/delve/cmd/dlv",
		bank + "--host bnak --at 1s":                       `unknown host "bnak" (did you mean bank?`,
		bank + "--host bank":                               "needs both --host and --at",
		bank + "--break main.go:1":                         "needs both --host and --at",
		bank + "--host bank --at 5":                        "--at: bad duration",
		bank + "--host bank --at 1s --break a\nquit":       "write a location",
		bank + "--host bank --at 1s --listen :2345":        "write a loopback address",
		bank + "--host bank --at 1s --listen 0.0.0.0:2345": "write a loopback address",
		bank + "--host bank --at 1s --race":                "--race is for Go tests and simtest, not for real programs",
		"leader-spin --host ctl1 --at 1s":                  "--at is for real programs",
	} {
		stdout, stderr, code := cmdtest.PipedRun(t, "", strings.Split("debug "+args, " ")...)
		if code != command.ExitBadUsage || stdout != "" || !strings.Contains(stderr, want) {
			t.Errorf("gyre debug %q: exit code %d, want %q\n%s%s", args, code, want, stdout, stderr)
		}
	}
}

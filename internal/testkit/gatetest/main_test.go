package gatetest

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"gyre/internal/gosim/sandbox"
	"gyre/internal/testkit/patchedstd"
)

var seed = flag.Uint64("gyre.gateseed", 1, "the seed of the generated packages and of the steps of the ledger")

var (
	self     string // this test binary
	checkout string // the root of the module under test
	binaries string // a directory for what is built once
)

// offline is the first argument with which this binary runs a command in a network that has only loopback.
const offline = "offline"

func TestMain(m *testing.M) {
	if len(os.Args) > 2 && os.Args[1] == offline {
		os.Exit(runOffline(os.Args[2:]))
	}
	self = must(os.Executable())
	checkout = must(filepath.Abs(cmp.Or(os.Getenv("GYRE_CHECKOUT"), "../../..")))
	binaries = must(os.MkdirTemp("", "gatetest"))
	defer os.RemoveAll(binaries)
	m.Run()
}

func runOffline(args []string) int {
	check(sandbox.Enter())
	c := exec.Command(args[0], args[1:]...)
	c.Stdout, c.Stderr = os.Stdout, os.Stderr
	c.Run()
	return c.ProcessState.ExitCode()
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// gyre returns the path of the command under test.
var gyre = sync.OnceValue(func() string {
	// The cache of go test sees only what a test reads itself, and not what it has built.
	filepath.WalkDir(checkout, func(_ string, d fs.DirEntry, _ error) error {
		if d.IsDir() && d.Name() == ".git" {
			return filepath.SkipDir
		}
		return nil
	})
	if path := os.Getenv("GYRE"); path != "" {
		return path
	}
	path := filepath.Join(binaries, "gyre")
	execute(checkout, "go", "build", "-o", path, "./cmd/gyre").mustPass()
	return path
})

// needSandbox skips a test with -short, or where there is no sandbox.
func needSandbox(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("it builds and runs programs")
	}
	if err := sandbox.Supported(); err != nil {
		t.Skip(err)
	}
	patchedstd.Need(t)
	if err := sandbox.Command(gyre(), "version").Run(); err != nil {
		t.Skip(sandbox.Refused(err))
	}
}

// An exit is how a command has ended.
type exit struct {
	code            int
	command, output string
	cpu             time.Duration // with that of its children
}

func (e exit) String() string {
	return fmt.Sprintf("$ %s\n%sexit code %d", e.command, e.output, e.code)
}

func (e exit) mustPass() {
	if e.code != 0 {
		panic(e)
	}
}

// execute runs a command in dir. The exit code is -1 if the command does not end.
func execute(dir string, args ...string) exit {
	ctx, cancel := context.WithTimeout(context.Background(), 15*time.Minute) // a cold cache needs minutes
	defer cancel()
	c := exec.CommandContext(ctx, args[0], args[1:]...)
	c.Dir, c.WaitDelay = dir, time.Minute
	c.Env = append(c.Environ(), "NO_COLOR=1", "GOWORK=off", "GYRE_ACCEPT=", "GYRE_TIMING=", "GYRE_BLAME_TIME=0")
	if dir != checkout {
		c.Env = append(c.Env, "GOFLAGS=", "GOPROXY=off")
	}
	out, err := c.CombinedOutput()
	if _, ended := errors.AsType[*exec.ExitError](err); !ended {
		check(err)
	}
	state, command := c.ProcessState, filepath.Base(args[0])+" "+strings.Join(args[1:], " ")
	return exit{state.ExitCode(), command, string(out), state.UserTime() + state.SystemTime()}
}

// writeFiles writes files below dir.
func writeFiles(dir string, files map[string]string) {
	for name, text := range files {
		path := filepath.Join(dir, name)
		check(os.MkdirAll(filepath.Dir(path), 0o777))
		check(os.WriteFile(path, []byte(text), 0o666))
	}
}

package programtest

import (
	"errors"
	"flag"
	"os"
	"path/filepath"
	"testing"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/gosim/server"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/patchedstd"
)

var (
	toyDir     string // holds the toy program, once it is built
	sandboxErr error  // why programs cannot be run here; nil inside the sandbox
)

// Main reruns the tests in the sandbox, whose only network is loopback, because some run programs natively for
// comparison. Without the sandbox, and with -short, only the tests that start no program are run.
func Main(m *testing.M) (code int) {
	flag.Parse()
	switch {
	case testing.Short():
		sandboxErr = errors.New("-short is set")
	case flag.Lookup("test.bench").Value.String() != "" && !longtest.On():
		sandboxErr = errors.New("benchmarks run outside the sandbox, to download modules")
	default:
		sandboxErr = sandbox.Enter()
	}
	code = m.Run()
	os.RemoveAll(toyDir)
	return code
}

// NeedSandbox skips a test that runs programs, if that is not possible or not wanted.
func NeedSandbox(t *testing.T) {
	t.Helper()
	if sandboxErr != nil {
		t.Skip("not running programs:", sandboxErr)
	}
	if _, err := overlay.Cached(); err != nil {
		t.Skip("not running programs:", err)
	}
	patchedstd.Need(t)
}

// Toy builds the toy program, once, and returns its directory.
func Toy(t *testing.T) string {
	t.Helper()
	NeedSandbox(t)
	if toyDir != "" {
		return toyDir
	}
	_, _ = os.ReadDir(toySource(t)) // so that editing the toy invalidates cached test results
	dir, err := os.MkdirTemp("", "gyre-toy")
	if err != nil {
		t.Fatal(err)
	}
	BuildToy(t, "build", "-o", filepath.Join(dir, "toy"))
	toyDir = dir
	return dir
}

// BuildToy builds the toy with a go command, as gyre build does.
func BuildToy(t *testing.T, args ...string) {
	t.Helper()
	if err := scenario.Go(".", append(args, toySource(t))...); err != nil {
		t.Fatal(err)
	}
}

// toySource returns the directory of the toy's sources. The tests of all packages build it from there, so that Go's
// cache has it after the first.
func toySource(t *testing.T) string {
	t.Helper()
	dir, err := os.Getwd()
	for ; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		source := filepath.Join(dir, "internal", "gosim", "program", "testdata", "toy")
		if _, err := os.Stat(source); err == nil {
			return source
		}
	}
	t.Fatal("the test does not run inside the repository:", err)
	return ""
}

// NeedServer skips a test unless a real server is installed and can have a virtual clock. It returns the directory of
// the toy.
func NeedServer(t *testing.T, program string) string {
	t.Helper()
	longtest.BeforeMerge(t, "it needs "+program)
	dir := Toy(t)
	if _, err := server.KindOf(program).Locate(program); err != nil {
		t.Skip(err)
	}
	if err := server.WhyRealClock(); err != nil {
		t.Skip(err)
	}
	return dir
}

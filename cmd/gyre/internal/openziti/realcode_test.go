package openziti_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/longtest"
)

func TestCodeFlagRejectsBadInput(t *testing.T) {
	full := t.TempDir()
	if err := os.WriteFile(full+"/file", nil, 0o666); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ args, want string }{
		{"--code /nowhere", "no such file"},
		{"--code " + full, "is not a checkout of OpenZiti: it has no ziti/main.go"},
		{"--code " + full + "/file", "would run for real (build it with: gyre build)"},
		{"--code . --json", "--json cannot be combined with --code"},
	} {
		_, errs, code := cmdtest.Run(t, append([]string{"run", "leader-spin"}, strings.Fields(c.args)...)...)
		if code != command.ExitBadUsage || !strings.Contains(errs, c.want) {
			t.Errorf("%s: exit code %d, want %q, have %s", c.args, code, c.want, errs)
		}
	}
}

// standIn returns a checkout of a program that does what scenarios need of OpenZiti's, with a change in its router.
func standIn(t *testing.T, from, to string) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../../../../internal/ziti/upstream/realcode/testdata/standin")); err != nil {
		t.Fatal(err)
	}
	router := filepath.Join(dir, "ziti", "router.go")
	text, err := os.ReadFile(router)
	if err != nil || !strings.Contains(string(text), from) {
		t.Fatal(from, err)
	}
	if err := os.WriteFile(router, []byte(strings.Replace(string(text), from, to, 1)), 0o666); err != nil {
		t.Fatal(err)
	}
	return dir
}

// TestRealCodeRegressionIsDetected runs a story with a program that hosts as the model does, and with one that does not
// any more. CI must see the second one.
func TestRealCodeRegressionIsDetected(t *testing.T) {
	longtest.BeforeMerge(t, "it compiles the standard library")
	story := filepath.Join(t.TempDir(), "start.txt")
	err := os.WriteFile(story, []byte("# a router starts\ncluster controllers=1 routers=1\nservice web on rtr1\nseed 1\n\n"+
		"30s    crash rtr1 for=5s\nsettle 2m\n"), 0o666)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, from, to, want string
		code, failed         int
	}{
		{"as the model", "hosts = true", "hosts = true", "1 create, 0 deletes", command.ExitOK, 0},
		{"hosts nothing", "hosts = true", "hosts = false", "web at rtr1: created", command.ExitViolated, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			files, args := newCIFiles(t)
			args = append(args, "run", story, "--code", standIn(t, c.from, c.to), "-a", "ziti-2.1.0")
			out, errs, code := cmdtest.PipedRun(t, "", args...)
			if strings.Contains(errs, "refuses them") { // no namespaces
				t.Skip(errs)
			}
			if code != c.code || !strings.Contains(out, c.want) {
				t.Fatalf("exit code %d, want %q\n%s%s", code, c.want, out, errs)
			}
			if totals, _, _ := files.read(t); totals.Failed != c.failed || totals.Tests != 1 {
				t.Errorf("%+v", totals)
			}
		})
	}
}

// A checkout that cannot be built or compared says why.
func TestUnusableCheckoutIsExplained(t *testing.T) {
	longtest.BeforeMerge(t, "it compiles the standard library")
	_, errs, code := cmdtest.PipedRun(t, "", "run", "leader-spin", "--code", standIn(t, "hosts = true", "hosts = true"))
	if code != command.ExitBadUsage || !strings.Contains(errs, "git fetch --tags") {
		t.Errorf("exit code %d, %s", code, errs)
	}
	newer := standIn(t, "hosts = true", "hosts = true")
	if err := os.WriteFile(filepath.Join(newer, "go.mod"), []byte("module example.com/standin\n\ngo 1.99\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	t.Setenv("GOTOOLCHAIN", "local")
	_, errs, code = cmdtest.PipedRun(t, "", "run", "leader-spin", "--code", newer)
	if code != command.ExitBadUsage || !strings.Contains(errs, "requires go >= 1.99") {
		t.Errorf("exit code %d, %s", code, errs)
	}
}

package gyretest_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/checker"
	"gyre/gyretest"
	"gyre/internal/testkit/check"
	"gyre/model"
	"gyre/model/hosting"
)

func TestAcceptingAFileLeavesALaterBugInItsRunRed(t *testing.T) {
	t.Chdir(t.TempDir())
	s := gyretest.Scenario{Text: restart, Seeds: 1}
	s.Registry = func(r model.Release, env hosting.Env) hosting.Registry {
		return flawed{hosting.New(r, env), func() bool { return false }}
	}
	run(t, s).expect(true, "no-missing", "add -gyre.accept REASON")
	s.Registry = func(r model.Release, env hosting.Env) hosting.Registry {
		return flawed{hosting.New(r, env), func() bool { panic("a second bug") }}
	}
	run(t, s, "gyre.replay", onlyFile(t), "gyre.accept", "later").expect(true, "not accepted: fault")
	run(t, s).expect(true, "a second bug")
}

func TestAdvisedWaiverLeavesABugRed(t *testing.T) {
	t.Chdir(t.TempDir())
	s := gyretest.Scenario{Text: "cluster controllers=3 routers=1\nservice web on rtr1\n1m touch web\nsettle 1ms", Seeds: 1}
	_, advice, _ := strings.Cut(run(t, s).expect(true, "To waive").raw, "To waive, add to ")
	path, lines, _ := strings.Cut(advice, ":\n")
	check.Must(t, os.MkdirAll(filepath.Dir(path), 0o777))
	check.Must(t, os.WriteFile(path, []byte(lines), 0o666))
	run(t, s).expect(false, "Not checked, but waived")
	s.Checks = []checker.Check{{Name: "second", Func: func(*checker.History) error { return errors.New("a bug") }}}
	run(t, s).expect(true, "new: second")
}

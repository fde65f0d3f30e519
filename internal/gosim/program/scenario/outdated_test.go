package scenario_test

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
)

func TestProgramThatIsOlderThanItsSourceGetsAWarning(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a program twice")
	if runtime.GOOS != "linux" {
		t.Skip("programs run only on Linux")
	}
	programtest.NeedSandbox(t)
	dir := t.TempDir()
	createFiles(t, dir, map[string]string{
		"go.mod": "module example\n\ngo 1.22\n", "main.go": "package main\n\nfunc main() { println() }\n", "README.md": "",
	})
	build := func() {
		if err := scenario.Go(dir, "build", "-o", "kv"); err != nil {
			t.Fatal(err)
		}
	}
	setAge := func(name string, age time.Duration) {
		if err := os.Chtimes(filepath.Join(dir, name), time.Time{}, time.Now().Add(-age)); err != nil {
			t.Fatal(err)
		}
	}
	wantWarnings := func(when, want string) {
		p := planIn(dir, "./kv")
		if err := p.CheckPrograms(); err != nil {
			t.Fatal(err)
		}
		programtest.WantList(t, when, p.Programs.Outdated, want)
	}
	build()
	setAge("README.md", -time.Hour)
	wantWarnings("after a change of another file", "")
	setAge("main.go", -time.Hour)
	wantWarnings("after a change of the source", "./kv is older than its source main.go: run gyre build again")

	// The go command does not link a program again whose source has the same content, but that must end the warning.
	setAge("kv", time.Hour)
	setAge("main.go", time.Minute)
	build()
	wantWarnings("after another build", "")
}

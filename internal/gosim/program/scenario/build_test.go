package scenario_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
)

func TestSourceFilesMayHaveSpacesInTheirPaths(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "my program")
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"go.mod":    "module example\n\ngo 1.22\n",
		"main.go":   "package main\n\nimport _ \"embed\"\n\n//go:embed page.html\nvar page string\n\nfunc main() {}\n",
		"page.html": "",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	have, err := scenario.ListSourceFiles(dir, nil)
	if want := []string{dir + "/main.go", dir + "/page.html"}; err != nil || !slices.Equal(have, want) {
		t.Errorf("have %q, %v; want %q", have, err, want)
	}
}

func TestProgramsOfAPlanAreListedOnce(t *testing.T) {
	p := programtest.MustParse(t, "host a runs X=1 ./kv\nhost b runs ./kv -b\n1s upgrade a ./kv2\n2s tell a go 1\nsettle 1s\n"+
		"expect never x\nexpect succeeds ./check all")
	programtest.WantList(t, "programs", p.ProgramNames(), "./kv; ./check; ./kv2")
}

func TestOnlyAPackageDirectoryIsBuiltIntoBin(t *testing.T) {
	for _, c := range []struct {
		bin, name string
		inBin     bool
	}{{"out", "../testdata", true}, {"", "../testdata", false}, {"out", "plan.go", false}, {"out", "missing", false}} {
		got := (&scenario.Plan{Bin: c.bin}).Executable(c.name)
		if c.inBin && filepath.Dir(got) != c.bin || !c.inBin && got != c.name {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

// planIn returns a plan in dir that has a host for each program.
func planIn(dir string, programs ...string) *scenario.Plan {
	p := &scenario.Plan{Dir: dir, Bin: "out"}
	for _, name := range programs {
		p.Groups = append(p.Groups, scenario.Group{Command: name})
	}
	return p
}

// createFiles creates files in dir. A name that ends with a slash is a directory.
func createFiles(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		var err error
		if strings.HasSuffix(name, "/") {
			err = os.Mkdir(filepath.Join(dir, name), 0o755)
		} else {
			err = os.WriteFile(filepath.Join(dir, name), []byte(text), 0o755)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestBuildCompilesOnlyRelativePackageDirectories(t *testing.T) {
	dir := t.TempDir()
	createFiles(t, dir, map[string]string{"kv/": "", "postgres/": "", "executable": ""})
	t.Chdir(dir)
	t.Setenv("PATH", "") // so an attempt to compile is an error
	for name, want := range map[string]bool{
		"./kv": true, ".": true, "./postgres": true,
		dir + "/kv": false, "./executable": false, "./missing": false, "postgres": false,
	} {
		if err := planIn("", "./missing", name).Build(); (err != nil) != want {
			t.Errorf("%s: have %v, want an attempt to compile: %t", name, err, want)
		}
	}
}

// fakeGo puts a script in the place of the go command. It passes go env on, logs the directory and the arguments of any
// other subcommand in the file log of the returned directory, and fails for the subcommand in $FAIL.
func fakeGo(t *testing.T) string {
	t.Helper()
	if _, err := overlay.Cached(); err != nil { // It may change the PATH, so it must come first.
		t.Skip(err)
	}
	realGo, err := exec.LookPath("go")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	createFiles(t, dir, map[string]string{"go": fmt.Sprintf(`#!/bin/sh
[ "$1" = env ] && exec '%s' "$@"
printf '%%s\n' "${PWD##*/}: $*" >>'%s/log'
[ "$1" != "$FAIL" ] || { echo no such package >&2; exit 1; }
`, realGo, dir)})
	t.Setenv("PATH", dir+string(filepath.ListSeparator)+os.Getenv("PATH"))
	return dir
}

func TestBuildPassesItsFlagsOnAndReportsFailures(t *testing.T) {
	dir := fakeGo(t)
	createFiles(t, dir, map[string]string{"kv/": ""})
	p := planIn(dir, "./kv")
	if err := p.Build("-tags=x"); err != nil {
		t.Fatal(err)
	}
	log, _ := os.ReadFile(dir + "/log")
	// The packages are listed with and without cgo first.
	lines := append(strings.SplitN(string(log), "\n", 4), "", "", "")
	compile, list := lines[2], lines[3]
	if lines[0] != lines[1] || !strings.HasPrefix(lines[0], "kv: list ") || !strings.HasSuffix(lines[0], " -tags=x .") ||
		!strings.HasPrefix(compile, "kv: build -overlay ") ||
		!strings.HasSuffix(compile, " -o "+p.Executable("./kv")+" -tags=x .") ||
		!strings.HasPrefix(list, "kv: list -deps ") || !strings.HasSuffix(list, " -tags=x\n") {
		t.Errorf("the go commands were:\n%s", log)
	}
	for subcommand, want := range map[string]string{
		"build": "go build in " + dir + "/kv:\nno such package",
		"list":  "go list in " + dir + "/kv: no such package",
	} {
		t.Setenv("FAIL", subcommand)
		if err := p.Build(); err == nil || err.Error() != want {
			t.Errorf("have %v, want %s", err, want)
		}
	}
}

func TestProgramThatGyreDidNotBuildIsRefused(t *testing.T) {
	dir := t.TempDir()
	createFiles(t, dir, map[string]string{"script": "#!/bin/sh\n", "dir/": ""})
	for name, want := range map[string]string{
		"./script":  "is not a Go program",
		"./dir":     "is a directory (build it with: gyre build)",
		"./missing": "no such file or directory (build it with: gyre build -o ",
	} {
		p := planIn(dir, name)
		p.Bin = ""
		for range 2 { // A failure is not cached.
			if err := p.CheckPrograms(); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: have %v, want %s", name, err, want)
			}
		}
	}
}

func TestSuccessfulCheckOfProgramsIsCachedWithTheirVersion(t *testing.T) {
	dir := t.TempDir()
	createFiles(t, dir, map[string]string{"kv": "gyre: cannot map the wire of version " + overlay.Revision()})
	p := planIn(dir, "./kv")
	p.Programs.DisabledAsserts = []string{"from an earlier check"}
	if err := p.CheckPrograms(); err != nil || p.Programs.HasSDK || p.Programs.DisabledAsserts != nil {
		t.Fatalf("%v; uses the SDK: %t; disabled assertions: %q", err, p.Programs.HasSDK, p.Programs.DisabledAsserts)
	}
	if p.Programs.Version != scenario.DescribePrograms(p) {
		t.Errorf("the version is %q, want %q", p.Programs.Version, scenario.DescribePrograms(p))
	}
	createFiles(t, dir, map[string]string{"kv": "rebuilt"})
	if err := os.Chtimes(dir+"/kv", time.Time{}, scenario.DefaultDate); err != nil {
		t.Fatal(err)
	}
	if p.Programs.Version == scenario.DescribePrograms(p) {
		t.Error("the description does not change when the program is rebuilt")
	}
	if err := p.CheckPrograms(); err != nil {
		t.Errorf("the programs are checked again: %v", err)
	}
}

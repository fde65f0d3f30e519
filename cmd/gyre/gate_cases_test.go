package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/need"
)

// TestGateCases runs the files in testdata/gate. Each is about one way in which an exit code or a report could mislead.
// It is a txtar archive of a module, whose comment is a script:
//
//	# a comment
//	1 gyre test ./...     the exit code, and a shell command
//		+ ^--- FAIL       a regular expression that must match its output
//		- ^ok             one that must not
//	long                  the rest runs only at night
func TestGateCases(t *testing.T) {
	longtest.BeforeMerge(t, "it builds tests dozens of times")
	cmdtest.NeedSandbox(t)
	need.Programs(t, "bash", "git")
	cmdtest.OneGoroutine(t, "the commands run in processes of their own, and package campaign tests the search")
	files, err := filepath.Glob("testdata/gate/*.txtar")
	if err != nil || len(files) == 0 {
		t.Fatal("there are no cases:", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txtar"), func(t *testing.T) {
			t.Parallel()
			shell := cmdtest.NewShell(t, "GOPROXY=off", "GOFLAGS=")
			runGateScript(t, unpackModule(t, file, shell.Dir), shell)
		})
	}
}

// unpackModule writes the files of a txtar archive, and a go.mod, into dir. It returns the comment of the archive.
func unpackModule(t *testing.T, archive, dir string) (comment string) {
	t.Helper()
	parsed := txtar.Parse([]byte(cmdtest.ContentOf(t, archive) + "-- go.mod --\nmodule example.com/m\n\ngo 1.26\n"))
	files, err := txtar.FS(parsed)
	check.Must(t, err)
	check.Must(t, os.CopyFS(dir, files))
	return string(parsed.Comment)
}

// runGateScript runs the commands of a script, up to the first one that does not end as it should.
func runGateScript(t *testing.T, script string, shell *cmdtest.Shell) {
	t.Helper()
	var last cmdtest.Printed
	for line := range strings.Lines(script) {
		first, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch first {
		case "", "#":
		case "long":
			if !longtest.IsNight() {
				return
			}
		case "+", "-":
			if regexp.MustCompile("(?m)"+rest).MatchString(last.Stdout) != (first == "+") {
				t.Errorf("the output contradicts %s %s", first, rest)
			}
		default:
			if t.Failed() {
				return
			}
			last = shell.Run(t, "(set -e; "+rest+"\n) 2>&1") // Each command begins in the root of the module.
			t.Logf("$ %s\n%s", rest, last.Stdout)
			if code := strconv.Itoa(last.Code); code != first {
				t.Errorf("the exit code is %s, want %s", code, first)
			}
		}
	}
}

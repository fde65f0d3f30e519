package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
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
	bin := t.TempDir()
	if err := os.Symlink(cmdtest.Binary, filepath.Join(bin, "gyre")); err != nil {
		t.Fatal(err)
	}
	env := append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH"), "GOPROXY=off", "GOFLAGS=",
		"GIT_CONFIG_GLOBAL=/dev/null", "GIT_AUTHOR_NAME=a", "GIT_AUTHOR_EMAIL=a@example.com", "GIT_COMMITTER_NAME=a",
		"GIT_COMMITTER_EMAIL=a@example.com")
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txtar"), func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			runGateScript(t, unpackModule(t, file, dir), dir, env)
		})
	}
}

// unpackModule writes the files of a txtar archive, and a go.mod, into dir. It returns the comment of the archive.
func unpackModule(t *testing.T, archive, dir string) (comment string) {
	t.Helper()
	text, err := os.ReadFile(archive)
	header := regexp.MustCompile(`(?m)^-- (.+) --\n`)
	whole := string(text) + "-- go.mod --\nmodule example.com/m\n\ngo 1.26\n"
	contents := header.Split(whole, -1)
	for i, match := range header.FindAllStringSubmatch(whole, -1) {
		file := filepath.Join(dir, match[1])
		err = errors.Join(err, os.MkdirAll(filepath.Dir(file), 0o777), os.WriteFile(file, []byte(contents[i+1]), 0o666))
	}
	if err != nil {
		t.Fatal(err)
	}
	return contents[0]
}

// runGateScript runs the commands of a script, up to the first one that does not end as it should.
func runGateScript(t *testing.T, script, dir string, env []string) {
	t.Helper()
	var out []byte
	for line := range strings.Lines(script) {
		first, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch first {
		case "", "#":
		case "long":
			if !longtest.IsNight() {
				return
			}
		case "+", "-":
			if regexp.MustCompile("(?m)"+rest).Match(out) != (first == "+") {
				t.Errorf("the output contradicts %s %s", first, rest)
			}
		default:
			if t.Failed() {
				return
			}
			cmd := exec.Command("bash", "-e", "-o", "pipefail", "-c", rest)
			cmd.Dir, cmd.Env = dir, env
			out, _ = cmd.CombinedOutput()
			t.Logf("$ %s\n%s", rest, out)
			if code := strconv.Itoa(cmd.ProcessState.ExitCode()); code != first {
				t.Errorf("the exit code is %s, want %s", code, first)
			}
		}
	}
}

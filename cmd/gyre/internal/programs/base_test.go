package programs_test

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/longtest"
)

// lockingProgram complains if it finds its lock file when it starts, unless the constant fixed is true.
const lockingProgram = `package main

import ("os"; "time")

const fixed = false

func main() {
	if _, err := os.Stat("lock"); err == nil && !fixed {
		println("BAD lock file")
	}
	os.WriteFile("lock", nil, 0o666)
	time.Sleep(1000 * time.Hour)
}
`

func TestBaseNeedsBuild(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("kv.txt", []byte("host n1 runs ./kv\nsettle 1m\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	for args, want := range map[string]string{
		"kv.txt --base HEAD": "as in --build 'gyre build", "kv.txt --build make": "as in --base",
		"--build make": "name their scenario",
	} {
		_, stderr, code := cmdtest.Run(t, strings.Fields("fuzz "+args)...)
		if code != command.ExitBadUsage || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit code %d: %s", args, code, stderr)
		}
	}
}

func TestProgramsAreComparedWithTheirBase(t *testing.T) {
	cmdtest.OneGoroutine(t, "package program tests the comparison")
	cmdtest.NeedSandbox(t)
	longtest.AtNight(t, "it builds a program several times")
	t.Setenv("GYRE_BLAME_TIME", "1h")
	temp := t.TempDir()
	t.Chdir(t.TempDir())
	sh := func(script string) string {
		t.Helper()
		c := exec.Command("sh", "-ec", `commit() { git add -A; git -c user.name=a -c user.email=a@a commit -qm $1; git tag $1; }
			`+script)
		c.Env = append(c.Environ(), "GYRE="+cmdtest.Binary, "PROGRAM="+lockingProgram)
		out, err := c.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", script, err, out)
		}
		return string(out)
	}
	sh(`git init -q; mkdir svc; cd svc; printf 'module kv\ngo 1.24\n' >go.mod; echo kv >.gitignore; commit empty
		printf 'host n1 runs ./kv\nfaults crash\nsettle 1s\nexpect never BAD\n' >kv.txt; echo x >main.go; commit broken
		echo "$PROGRAM" | sed s/false/true/ >main.go; commit fixed
		echo "$PROGRAM" >main.go; commit buggy
		echo 'func init() { println("hello") }' >>main.go; "$GYRE" build -o kv .`)
	t.Chdir("svc")
	t.Setenv("TMPDIR", temp)

	for _, c := range []struct {
		ref  string
		code int
		want string
	}{
		{"buggy", command.ExitOK, "pre-existing expect never BAD"},
		{"fixed", command.ExitViolated, "the base does not fail in this way.* caused by main.go:5 .1 of 2 hunks"},
		{"broken", command.ExitViolated, "it does not build .exit status 2"},
		{"empty", command.ExitViolated, "it has no scenario kv.txt"},
		{"unknown", command.ExitBadUsage, "git knows no such commit"},
	} {
		stdout, stderr, code := cmdtest.PipedRun(t, "", "fuzz", "kv.txt", "--seeds", "1..3", "--base", c.ref,
			"--build", "gyre build -o kv .")
		if code != c.code || !regexp.MustCompile(c.want).MatchString(strings.Join(strings.Fields(stdout+stderr), " ")) {
			t.Errorf("--base %s: exit code %d, want %d and %q\n%s%s", c.ref, code, c.code, c.want, stdout, stderr)
		}
		want := " M svc/main.go\n"
		if c.code == command.ExitViolated {
			want += "?? svc/kv-found.txt\n"
		}
		if status := sh(`git status --porcelain; rm -f kv-found.txt; ls "$TMPDIR" | grep base || true`); status != want {
			t.Errorf("--base %s has left this:\n%s", c.ref, status)
		}
	}
}

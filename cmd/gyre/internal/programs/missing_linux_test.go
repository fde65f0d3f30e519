package programs_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/gosim/server"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

// pathWith returns the setting of a PATH that has only the given programs of this machine.
func pathWith(t *testing.T, programs ...string) string {
	dir := t.TempDir()
	for _, program := range programs {
		path, err := exec.LookPath(program)
		check.Must(t, err)
		check.Must(t, os.Symlink(path, filepath.Join(dir, program)))
	}
	return "PATH=" + dir
}

// pathWithGo returns the setting of a PATH whose go command claims a version, and is the real one otherwise.
func pathWithGo(t *testing.T, version string) string {
	real, err := exec.LookPath("go")
	check.Must(t, err)
	dir := t.TempDir()
	script := "#!/bin/sh\n[ \"$1\" = env ] || exec " + real + " \"$@\"\n" +
		real + ` "$@" | sed '/GOVERSION/s/go1[^"]*/` + version + "/'\n"
	check.Must(t, os.WriteFile(filepath.Join(dir, "go"), []byte(script), 0o777))
	return "PATH=" + dir + ":" + os.Getenv("PATH")
}

// flakyTest fails only under some schedules, so Gyre saves one, which gyre debug can open.
const flakyTest = `package a

import "testing"

func TestA(t *testing.T) {
	c := make(chan int)
	go func() { c <- 1 }()
	go func() { c <- 2 }()
	if <-c > <-c {
		t.Fail()
	}
}
`

func TestWhatIsMissingComesWithAWayToGetIt(t *testing.T) {
	longtest.BeforeMerge(t, "it builds tests several times")
	cmdtest.NeedSandbox(t)
	t.Parallel()
	p := userProject{t, t.TempDir()}
	p.write("go.mod", "module m\n\ngo 1.22\n")
	p.write("main.go", "package main\n\nimport \"C\"\n\nfunc main() {}\n")
	p.write("fails/a_test.go", flakyTest)
	p.write("postgres.txt", "host db runs postgres\nsettle 1s\n")
	p.write("redis.txt", "host db runs redis-server\nsettle 1s\n")
	p.gyre("test --seeds 1..10 ./fails", command.ExitViolated, "Saved to")
	nothing, onlyGo := pathWith(t), pathWith(t, "go")
	// In a user namespace of its own, a process may lower the limits of the kernel, and hide directories.
	const isolated = "unshare --map-root-user --mount sh -c "
	const hidePostgres = `for d in /usr/lib/postgresql /usr/pgsql-*; do mount -t tmpfs none $d; done 2>/dev/null; `
	forbid := func(kind string) string { return "echo 0 >/proc/sys/user/max_" + kind + "_namespaces && " }
	_, noPostgres := server.KindOf("postgres").Locate("postgres")
	lacksServer := noPostgres != nil || server.WhyRealClock() != nil
	cannotIsolate := exec.Command("sh", "-c", isolated+"'"+forbid("net")+"true'").Run() != nil
	const compiler = "apt-get install gcc libc6-dev|dnf install gcc|in a container"
	for name, c := range map[string]struct {
		script string
		skip   bool
		code   int
		want   string // texts that the output must have, separated by |
	}{
		"Go for build": {nothing + ` "$GYRE" build`, false, command.ExitBadUsage, "go.dev/doc/install|dnf install golang|brew install go"},
		"Go for test":  {nothing + ` "$GYRE" test`, false, command.ExitBadUsage, "go.dev/doc/install|in a container"},
		"an older Go":  {pathWithGo(t, "go1.25.3") + ` "$GYRE" build`, false, command.ExitBadUsage, "is go1.25.3|GOTOOLCHAIN=|go.dev/dl"},
		"a newer Go":   {pathWithGo(t, "go1.99.0") + ` "$GYRE" test ./fails`, false, command.ExitBadUsage, "GOTOOLCHAIN=|GYRE_ANY_GO=1"},
		"git":          {onlyGo + ` "$GYRE" test --base main ./fails`, false, command.ExitBadUsage, "apt-get install git|xcode-select"},
		"Delve": {onlyGo + ` GOBIN=/nowhere GOPATH=/nowhere "$GYRE" debug fails/testdata/gyre/TestA/*`, false, command.ExitBadUsage,
			"cmd/dlv@latest|dnf install delve|brew install delve"},
		"cc for cgo":      {onlyGo + ` CGO_ENABLED=1 CC=no-cc "$GYRE" build`, false, command.ExitBadUsage, compiler + "|xcode-select"},
		"cc for -race":    {onlyGo + ` "$GYRE" test -race ./fails`, false, command.ExitBadUsage, compiler},
		"cc for Postgres": {onlyGo + ` "$GYRE" run postgres.txt`, lacksServer, command.ExitInconclusive, compiler},
		"Redis":           {nothing + ` "$GYRE" run redis.txt`, false, command.ExitBadUsage, "apt-get install redis-server|dnf install"},
		"Postgres": {isolated + "'" + hidePostgres + nothing + ` "$GYRE" run postgres.txt'`, cannotIsolate, command.ExitBadUsage,
			"apt-get install postgresql|dnf install postgresql-server|conda-forge postgresql|in a container"},
		"namespaces for programs": {isolated + "'" + forbid("net") + `"$GYRE" run redis.txt'`, cannotIsolate, command.ExitBadUsage,
			"sudo sysctl user.max_net_namespaces=|--cap-add SYS_ADMIN"},
		"namespaces for tests": {isolated + "'" + forbid("net") + `"$GYRE" test --seeds 1..1 ./fails'`,
			cannotIsolate, command.ExitViolated, "without a sandbox|sudo sysctl user.max_net_namespaces="},
		"namespaces for Postgres": {isolated + "'" + forbid("user") + `"$GYRE" run postgres.txt'`,
			cannotIsolate || lacksServer, command.ExitBadUsage, "sudo sysctl user.max_user_namespaces="},
	} {
		t.Run(name, func(t *testing.T) {
			if c.skip {
				t.Skip("it needs user namespaces, or Postgres and a C compiler")
			}
			shell := exec.Command("sh", "-c", c.script)
			shell.Dir, shell.Env = p.dir, append(os.Environ(), "GYRE="+cmdtest.Binary)
			out, _ := shell.CombinedOutput()
			t.Logf("%s", out)
			if code := shell.ProcessState.ExitCode(); code != c.code {
				t.Errorf("the exit code is %d, want %d", code, c.code)
			}
			for want := range strings.SplitSeq(c.want, "|") {
				if !strings.Contains(string(out), want) {
					t.Errorf("the output lacks %q", want)
				}
			}
		})
	}
}

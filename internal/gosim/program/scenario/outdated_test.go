package scenario_test

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
)

func TestProgramThatDiffersFromItsSourceHasNoVerdict(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a program twice")
	if runtime.GOOS != "linux" {
		t.Skip("programs run only on Linux")
	}
	programtest.NeedSandbox(t)
	t.Chdir(t.TempDir())
	const source = "package main\n\nfunc main() { println() }\n"
	const rollout = "host n1 runs ./old\nhost n2 runs ./kv\nrole leader says elected\nsettle 1m\n"
	createFiles(t, ".", map[string]string{
		"go.mod": "module example\n\ngo 1.22\n", "main.go": source, "rollout.txt": rollout + "1s upgrade n1 ./kv\n",
	})
	check.Must(t, scenario.Go(".", "build", "-ldflags=-w", "-o", "old"))
	createFiles(t, ".", map[string]string{"main.go": source + "// An edit.\n"})
	check.Must(t, scenario.Go(".", "build", "-ldflags=-w", "-o", "kv"))
	program, err := os.ReadFile("kv")
	check.Must(t, err)
	check.Must(t, os.WriteFile("unstamped", program[:len(program)-1], 0o777))

	// copy/old matches its source, as a program from a checkout of an old version does.
	old, err := os.ReadFile("old")
	check.Must(t, err)
	check.Must(t, os.Mkdir("copy", 0o777))
	createFiles(t, ".", map[string]string{"copy/go.mod": "module example\n\ngo 1.22\n", "copy/main.go": source})
	check.Must(t, os.WriteFile("copy/old", old, 0o777))
	check.Must(t, os.WriteFile("stale", old, 0o777))

	wantProblem := func(file, text, want string) {
		t.Helper()
		p, err := scenario.Parse(file, text)
		check.Must(t, err)
		outcome, err := cli.OutcomeOf(p.CheckPrograms())
		if want == "" && err != nil || want != "" && (outcome != cli.Inconclusive || !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: got %s, %v; want %q for\n%s", file, outcome, err, want, text)
		}
	}
	const differs, cause = "old differs from its source main.go", "cause: lost write [no faults]\n"
	for text, want := range map[string]string{
		"host n1 runs ./kv\nsettle 1m\n":                                             "",
		"host n1 runs ./kv\nsettle 1m\nexpect succeeds ./old\n":                      differs,
		"host n1 runs ./kv --child {dir}/old\nsettle 1m\n":                           differs,
		"host n1 runs ./kv --config {dir}/main.go\nsettle 1m\n":                      "",
		"host n1 runs ./unstamped\nsettle 1m\n":                                      "unstamped cannot be compared with its source",
		"host n1 runs ./kv\n1s upgrade n1 ./old\nsettle 1m\n":                        "",
		"host n1 runs ./old\n1s upgrade n1 ./stale\nsettle 1m\n":                     differs,
		"host n1 runs ./old\n1s upgrade n1 ./old\nsettle 1m\n":                       differs,
		"host n1 runs ./old\n1s upgrade n1 ./stale\n9s upgrade n1 ./kv\nsettle 1m\n": "",
		"host n1 runs ./copy/old\n1s upgrade n1 ./old\nsettle 1m\n":                  differs,
		"host n1 runs ./copy/old\n1s upgrade n1 ./kv\nsettle 1m\n":                   "",
		rollout + "1s upgrade n1 ./stale\n":                                          differs,
		rollout:                                                                      differs,
		rollout + "1s upgrade n1 ./kv\n":                                             "",
		rollout + "1s upgrade leader ./kv\n":                                         "",
		rollout + "1s upgrade n2 ./kv\n":                                             differs,
	} {
		wantProblem("kv.txt", text, want)
	}
	wantProblem("rollout-found.txt", cause+rollout, "")
	wantProblem("kv-found.txt", cause+rollout, differs)

	check.Must(t, os.Rename("main.go", filepath.Join(t.TempDir(), "main.go")))
	wantProblem("kv.txt", rollout+"expect succeeds ./unstamped\n", "")
}

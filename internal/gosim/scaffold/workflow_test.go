package scaffold

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"gyre/deploy"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/need"
)

func TestWorkflowGoesWhereTheRepositoryNeedsIt(t *testing.T) {
	for _, c := range []struct{ file, text, dir, want string }{
		{"README", "", ".", githubWorkflow},
		{".git/config", "url = git@gitlab.example.com:a/b.git", ".", gitlabPipeline},
		{gitlabPipeline, "build:\n", ".", gitlabInclude},
		{gitlabPipeline, deploy.GitLabPipeline, ".", gitlabPipeline}, // from an earlier gyre init
		{"a/b/go.mod", "module b", "a/b", "../../" + githubWorkflow},
	} {
		root := writeProject(t, map[string]string{c.file: c.text, "a_test.go": "package a", "a/b/b_test.go": "package b"})
		p, err := Propose(filepath.Join(root, c.dir), io.Discard)
		check.Must(t, err)
		if f := p.Files[0]; f.Path != c.want || strings.Contains(f.Text, "directory: a/b") != (c.dir != ".") {
			t.Errorf("with %s: want %s, got %s:\n%s", c.file, c.want, f.Path, f.Text)
		}
	}
}

// A layout is a repository that a shell script makes, with the function module, which writes a module in a directory.
func layout(t *testing.T, script string) (root string) {
	need.Programs(t, "bash", "git")
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	root = t.TempDir()
	shell := exec.Command("bash", "-ec", `git init -q -b main
		commit() { git add -A; git -c user.name=a -c user.email=a@b commit -qm a; }
		module() { mkdir -p "$1"; printf 'module m\ngo %s\n' "${2:-1.27}" >"$1/go.mod"; echo package a >"$1/a_test.go"; }
		`+script)
	shell.Dir = root
	if out, err := shell.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return root
}

func TestWorkflowFitsItsRepository(t *testing.T) {
	longtest.BeforeMerge(t, "it makes many repositories")
	const gitlab, forRequests = "module .; printf >.gitlab-ci.yml ", `- if: $CI_PIPELINE_SOURCE == "merge_request_event"`
	const onRequests = `lint:\n  rules:\n    ` + forRequests + `\n`
	for _, c := range []struct {
		script, dirs string // gyre init runs in each of the directories
		want, not    string // in the last proposal
	}{
		{"module .", ".", "branches: [main]|go-version-file: go.mod\n", "submodules|generate|lacks|only this module"},
		{"git checkout -qb master; module .; commit; git checkout -qb topic", ".", "branches: [master]", ""},
		{"git checkout -qb 1.x; module .", ".", `branches: [1.x]`, ""},
		{"git checkout -qb 1.20; module .", ".", `branches: ["1.20"]`, ""},
		{"git checkout -qb null; module .", ".", `branches: ["null"]`, ""},
		{"git checkout -qb a,b; module .", ".", `branches: ["a,b"]`, ""},
		{`module a; mkdir -p .github/workflows; echo 'with: {directory: "a"}' >` + githubWorkflow, "a", githubWorkflow, ""},
		{"module .; commit; git checkout -qb stable; git clone -q . c", "c", "branches: [stable]", ""},
		{"module . 1.21", ".", `go-version: "1.27"`, "go-version-file:"},
		{"module a 1.27", "a", "go-version-file: a/go.mod|directory: a", ""},
		{"module a; printf 'go 1.27\\nuse ./a\\n' >go.work", "a", "go-version-file: go.work", "lacks"},
		{"module a; echo use ./a >go.work; echo go.work >.gitignore", "a", "file: a/go.mod|with go.work, which", ""},
		{"module a; echo 'replace b => ../b' >>a/go.mod", "a", "", "lacks"},
		{"module .; echo 'replace b => ../b' >>go.mod", ".", "with ../b, which", ""},
		{"module .; echo 'replace b => ../b' >>go.mod; mkdir vendor; touch vendor/modules.txt", ".", "", "lacks"},
		{"module .; touch .gitmodules", ".", "submodules: recursive", ""},
		{"module a; echo '//go:generate x' >>a/a_test.go; touch a/x.go; echo x.go >.gitignore", "a", "generate -C a ./...", ""},
		{"module .; module b/c; module testdata", ".", "Run gyre init for b/c too", ""},
		{"module a; module b/c", "a b/c", "workflows/gyre-test-b-c.yml|name: gyre-test-b-c|directory: b/c", ""},
		{"module .; module a", "a . .", "workflows/gyre-test-root.yml", "directory:"},
		{"module a", "a a", "workflows/gyre-test.yml", ""},

		{"module .; commit; git remote add origin gitlab.test:a; git worktree add -q w", "w", gitlabPipeline, "  rules:"},
		{"module a; module b; git remote add origin gitlab.test:a", "a b",
			`"include: .gitlab/gyre-test-b.yml"|gyre-test-b:|-C b `, ""},
		{gitlab + `'lint: {script: [x]}'; touch .gitmodules`, ".", "stage: test|STRATEGY: recursive", "  rules:|needs:"},
		{gitlab + `'stages: [build, check]'`, ".", "stage: check\n  needs: []", ""},
		{gitlab + `'include: other.yml'`, ".", "stage: .post|to the files that", `"include:`},
		{gitlab + "'" + onRequests + "'", ".", forRequests, ""},
		{gitlab + `'lint: {only: [merge_requests]}'`, ".", forRequests, ""},
		{gitlab + "'" + onRequests + `      when: never'`, ".", "", "  rules:"},
		{gitlab + "'" + onRequests + `      changes: [docs]'`, ".", "", "  rules:"},
		{gitlab + "'." + onRequests + "'", ".", "", "  rules:"},
		{gitlab + `'lint: {except: [merge_requests]}'`, ".", "", "  rules:"},
	} {
		root, got := layout(t, c.script), ""
		for dir := range strings.FieldsSeq(c.dirs) {
			p, err := Propose(filepath.Join(root, dir), io.Discard)
			check.Must(t, err)
			_, err = p.Files[0].Create(filepath.Join(root, dir))
			check.Must(t, errors.Join(err, yaml.Unmarshal([]byte(p.Files[0].Text), new(any))))
			got = p.Files[0].Path + "\n" + p.Files[0].Text + strings.Join(p.Notes, "\n")
		}
		has := func(part string) bool { return part != "" && strings.Contains(got, part) }
		lacks := func(part string) bool { return !strings.Contains(got, part) }
		if slices.ContainsFunc(strings.Split(c.want, "|"), lacks) || slices.ContainsFunc(strings.Split(c.not, "|"), has) {
			t.Errorf("%s: want %q and not %q in\n%s", c.script, c.want, c.not, got)
		}
	}
}

var shopJob = job{
	repository: "missing",
	dir:        "shop", scenario: "service.txt", builds: []string{"gyre build -o a .", "gyre build -o b ./b"},
	packages: []string{"postgresql"},
}

func TestGitHubWorkflowUsesTheActionForTheScenario(t *testing.T) {
	var workflow struct {
		Jobs map[string]struct {
			Steps []struct {
				Uses, Run string
				With      map[string]string
			}
		}
	}
	var action struct{ Inputs map[string]any }
	text, err := os.ReadFile("../../../action.yml")
	check.Must(t, errors.Join(err, yaml.Unmarshal(text, &action), yaml.Unmarshal([]byte(shopJob.github()), &workflow)))
	steps := workflow.Jobs["test"].Steps
	tests, servers, search := steps[len(steps)-4], steps[len(steps)-2], steps[len(steps)-1]
	check.Equal(t, "the directory of simtest", steps[len(steps)-3].With["directory"], "shop")
	check.Equal(t, "the scenario's findings stay", search.With["remember"], "true")
	if !strings.HasPrefix(tests.With["args"], "test ") || tests.With["directory"] != "shop" ||
		!strings.HasSuffix(servers.Run, "gcc postgresql") || search.Uses != tests.Uses || search.With["directory"] != "shop" ||
		!strings.HasPrefix(search.With["args"], "fuzz service.txt ") || search.With["build"] != "-o a .\n-o b ./b\n" {
		t.Errorf("the workflow is:\n%s", shopJob.github())
	}
	for input := range search.With {
		if action.Inputs[input] == nil {
			t.Errorf("the action has no input %s", input)
		}
	}
}

func TestGitLabPipelineSearchesTheScenario(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the script is for Linux")
	}
	need.Programs(t, "bash")
	var pipeline map[string]struct {
		Script    []string
		Cache     []struct{ When string }
		Artifacts struct {
			Paths   []string
			Reports struct{ JUnit []string }
		}
	}
	check.Must(t, yaml.Unmarshal([]byte(shopJob.gitlab()), &pipeline))
	j := pipeline["gyre-test"]
	if !slices.Contains(j.Artifacts.Paths, "shop/service-found*.txt") {
		t.Errorf("GitLab keeps only %q", j.Artifacts.Paths)
	}
	if !slices.Equal(j.Artifacts.Reports.JUnit, []string{"gyre.xml", "gyre-scenario.xml"}) || j.Cache[0].When != "always" {
		t.Errorf("GitLab reports %q, and saves the cache %q", j.Artifacts.Reports.JUnit, j.Cache[0].When)
	}
	if text := shopJob.gitlab(); !strings.Contains(text, "timeout: 180 minutes") || !strings.Contains(text, "TIMEOUT: 175m") {
		t.Errorf("the job has no time for the scenario:\n%s", text)
	}
	dir := t.TempDir()
	check.Must(t, os.Mkdir(dir+"/shop", 0o777))
	for _, name := range []string{"gyre", "apt-get", "go", "git"} {
		const script = "#!/bin/sh\nIFS=,; echo \"${PWD##*/}: $*\"; [ \"$1\" != \"$FAILS\" ]\n"
		check.Must(t, os.WriteFile(filepath.Join(dir, name), []byte(script), 0o777))
	}
	const installing = 2 // the number of commands that install Gyre
	commands := `night() { "${@:3}"; }; ` +
		strings.ReplaceAll(strings.Join(j.Script[installing:], "\n"), "/tmp/gyre/deploy/", "")
	const built = "gcc,postgresql\nshop: build,-o,a,.\nshop: build,-o,b,./b\nshop: fuzz,service.txt,--junit,/top/gyre-scenario.xml,"
	for variable, want := range map[string]string{
		"CI=true":                          "--seeds,1..100\n",
		"GYRE_FOR=1h":                      "--for,20m,--seeds,7000000..7999999\n",
		"CI_MERGE_REQUEST_DIFF_BASE_SHA=x": "--seeds,1..100,--base,x,--build,gyre build -o a . && gyre build -o b ./b\n",
	} {
		for _, fails := range []string{"test", "fuzz", "nothing"} {
			shell := exec.Command("bash", "-e", "-c", commands)
			shell.Dir, shell.Env = dir, []string{
				variable, "FAILS=" + fails, "CI_PIPELINE_IID=7", "CI_PROJECT_DIR=/top", "PATH=" + dir + ":" + os.Getenv("PATH"),
			}
			out, err := shell.CombinedOutput()
			if (err == nil) != (fails == "nothing") {
				t.Errorf("with %s, %s fails, and the script ends with %v", variable, fails, err)
			}
			if !strings.HasSuffix(string(out), built+want) || !strings.Contains(string(out), "test,-C,shop,") {
				t.Errorf("with %s, if %s fails, the script must end with %q:\n%s", variable, fails, want, out)
			}
		}
	}
}

func TestWorkflowPassesActionlint(t *testing.T) {
	longtest.BeforeMerge(t, "it needs actionlint")
	actionlint, err := exec.LookPath("actionlint")
	if err != nil {
		t.Skip(err)
	}
	lint := exec.Command(actionlint, "-")
	lint.Stdin = strings.NewReader(shopJob.github())
	if out, err := lint.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestWorkflowBuildsWithTheVariablesOfTheCommand(t *testing.T) {
	p, err := Propose(writeProject(t, map[string]string{
		"main.go":    mainWith("github.com/mattn/go-sqlite3", `http.ListenAndServe(":80", nil)`),
		"Dockerfile": "FROM x\nENV GOEXPERIMENT jsonv2\n",
	}), io.Discard)
	check.Must(t, err)
	const want = "env: GOEXPERIMENT: jsonv2 CGO_ENABLED: 1 with: name: gyre-scenario build: | -o bin/gyre/service . args:"
	if text := p.Files[len(p.Files)-1].Text; !strings.Contains(strings.Join(strings.Fields(text), " "), want) {
		t.Errorf("the workflow lacks %q:\n%s", want, text)
	}
}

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

var shopJob = job{
	dir: "shop", scenario: "service.txt", builds: []string{"gyre build -o a .", "gyre build -o b ./b"},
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
	tests, servers, search := steps[len(steps)-3], steps[len(steps)-2], steps[len(steps)-1]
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
		Artifacts struct{ Paths []string }
	}
	check.Must(t, yaml.Unmarshal([]byte(shopJob.gitlab()), &pipeline))
	j := pipeline["gyre-test"]
	if !slices.Contains(j.Artifacts.Paths, "shop/service-found*.txt") {
		t.Errorf("GitLab keeps only %q", j.Artifacts.Paths)
	}
	dir := t.TempDir()
	check.Must(t, os.Mkdir(dir+"/shop", 0o777))
	for _, name := range []string{"gyre", "apt-get", "go", "git"} {
		const script = "#!/bin/sh\nIFS=,; echo \"${PWD##*/}: $*\"; [ \"$1\" != fuzz ]\n"
		check.Must(t, os.WriteFile(filepath.Join(dir, name), []byte(script), 0o777))
	}
	const installing = 2 // the number of commands that install Gyre
	const built = "gcc,postgresql\nshop: build,-o,a,.\nshop: build,-o,b,./b\nshop: fuzz,service.txt,"
	for variable, want := range map[string]string{
		"CI=true":                          "--seeds,1..100\n",
		"GYRE_FOR=1h":                      "--for,20m,--seeds,7000000..7999999\n",
		"CI_MERGE_REQUEST_DIFF_BASE_SHA=x": "--seeds,1..100,--base,x,--build,gyre build -o a . && gyre build -o b ./b\n",
	} {
		shell := exec.Command("bash", "-e", "-c", strings.Join(j.Script[installing:], "\n"))
		shell.Dir, shell.Env = dir, []string{variable, "CI_PIPELINE_IID=7", "PATH=" + dir + ":" + os.Getenv("PATH")}
		out, err := shell.CombinedOutput()
		if err == nil || !strings.HasSuffix(string(out), built+want) || !strings.Contains(string(out), "test,-C,shop,") {
			t.Errorf("with %s, the script must fail as gyre fuzz does (%v), and end with %q:\n%s", variable, err, want, out)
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

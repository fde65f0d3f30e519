package deploy_test

import (
	"cmp"
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

// A step is a step of a workflow or of a composite action.
type step struct {
	ID, Name, If, Run, Uses string
	Dir                     string `yaml:"working-directory"`
	Env, With               map[string]string
}

type action struct {
	Inputs map[string]struct{ Default string }
	Runs   struct{ Steps []step }
}

func readYAML(t *testing.T, name string, into any) (text string) {
	t.Helper()
	data, err := os.ReadFile(name)
	if err := errors.Join(err, yaml.Unmarshal(data, into)); err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// A job runs the shell steps of a workflow as a self-hosted runner of GitHub would. It does not run the actions of
// others, but records their inputs.
type job struct {
	t         *testing.T
	workspace string
	temp      string
	env       map[string]string
	context   map[string]string            // the values of expressions, by names such as github.base_ref
	used      map[string]map[string]string // the inputs of other actions, by names such as actions/cache/save
	output    string
	code      int // the exit code of the first step that has failed

	actions map[string]func(inputs map[string]string) (script string) // stand-ins for the actions of others
	done    []string                                                  // the names of the steps whose work the test has done
}

// newJob returns a job for a push. It has only the given environment, since the test may itself run in a job.
func newJob(t *testing.T, workspace string, env map[string]string) *job {
	j := &job{t: t, workspace: workspace, temp: t.TempDir(), env: env, used: map[string]map[string]string{}}
	maps.Copy(env, map[string]string{
		"RUNNER_OS": "Linux", "RUNNER_TEMP": j.temp, "GITHUB_RUN_NUMBER": "7", "GITHUB_SERVER_URL": "https://example.test",
		"GITHUB_REF_NAME": "main", "GITHUB_WORKFLOW_REF": "a/b/.github/workflows/gyre-test.yml@refs/heads/main",
		"GITHUB_OUTPUT": j.temp + "/output", "GITHUB_PATH": j.temp + "/path", "GITHUB_STEP_SUMMARY": j.temp + "/summary",
	})
	j.context = map[string]string{
		"github.event_name": "push", "github.token": "the-token", "runner.os": "Linux", "runner.environment": "self-hosted",
	}
	return j
}

// runTemplate runs the workflow that users copy, with the given address of Gyre.
func (j *job) runTemplate(address string) { j.runWorkflow("gyre-test-github.yml", address) }

// runWorkflow is like runTemplate for a file that gyre init has made of the template.
func (j *job) runWorkflow(file, address string) {
	var workflow struct {
		Jobs map[string]struct{ Steps []step }
	}
	readYAML(j.t, file, &workflow)
	j.env["GYRE"] = address
	j.runSteps(workflow.Jobs["test"].Steps)
}

// runAction runs the composite action in dir.
func (j *job) runAction(dir string, inputs map[string]string) {
	var a action
	readYAML(j.t, filepath.Join(dir, "action.yml"), &a)
	for name, input := range a.Inputs {
		j.context["inputs."+name] = j.expand(input.Default)
	}
	for name, value := range inputs {
		if _, ok := a.Inputs[name]; !ok {
			j.t.Fatalf("the action has no input %s", name)
		}
		j.context["inputs."+name] = value
	}
	maps.DeleteFunc(j.context, func(name, _ string) bool { return strings.HasPrefix(name, "steps.") })
	j.env["GITHUB_ACTION_PATH"] = dir
	before := j.code // The steps of an action have a status of their own.
	j.code = 0
	j.runSteps(a.Runs.Steps)
	j.code = cmp.Or(before, j.code)
}

// runs reports whether a step or a job with this condition runs, unless the workflow is cancelled.
func (j *job) runs(condition string, afterFailure bool) bool {
	condition = strings.NewReplacer("${{", "", "}}", "", "!cancelled()", "always()").Replace(condition)
	return (!afterFailure || strings.Contains(condition, "always()")) && j.evaluate(cmp.Or(condition, "always()")) != ""
}

// goAction only installs Go and its caches, which the tests have already.
const goAction = "./.github/actions/go"

func (j *job) runSteps(steps []step) {
	for _, s := range steps {
		if !j.runs(s.If, j.code != 0) {
			continue
		}
		inputs := map[string]string{}
		for name, value := range s.With {
			inputs[name] = j.expand(value)
		}
		switch name, _, _ := strings.Cut(s.Uses, "@"); {
		case slices.Contains(j.done, s.Name):
			j.context["steps."+s.ID+".outcome"] = "success"
		case j.actions[name] != nil:
			j.runScript(step{ID: s.ID, Run: j.actions[name](inputs)})
		case s.Run != "":
			j.runScript(s)
		case strings.HasPrefix(name, "./") && name != goAction:
			j.runAction(filepath.Join(j.workspace, name), inputs)
		default:
			j.used[name] = inputs
		}
	}
}

var stepOutput = regexp.MustCompile(`(?m)^([\w-]+)(?:=(.*)|<<END\n((?s).*?)\nEND)$`)

func (j *job) runScript(s step) {
	cmd := exec.Command("bash", "--noprofile", "--norc", "-e", "-o", "pipefail", "-c", j.expand(s.Run))
	cmd.Dir = filepath.Join(j.workspace, j.expand(s.Dir))
	for name, value := range j.env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	for name, value := range s.Env {
		cmd.Env = append(cmd.Env, name+"="+j.expand(value))
	}
	out, err := cmd.CombinedOutput()
	j.output += string(out)
	j.code = cmp.Or(j.code, cmd.ProcessState.ExitCode())
	if err == nil {
		j.context["steps."+s.ID+".outcome"] = "success"
	}
	for _, m := range stepOutput.FindAllStringSubmatch(j.take("GITHUB_OUTPUT"), -1) {
		j.context["steps."+s.ID+".outputs."+m[1]] = m[2] + m[3]
	}
	for dir := range strings.Lines(j.take("GITHUB_PATH")) {
		j.env["PATH"] = strings.TrimSpace(dir) + ":" + j.env["PATH"]
	}
}

// take returns what steps have written to the file that a variable names, and removes the file.
func (j *job) take(variable string) string {
	text, _ := os.ReadFile(j.env[variable])
	os.Remove(j.env[variable])
	return string(text)
}

var expression = regexp.MustCompile(`\$\{\{(.*?)\}\}`)

func (j *job) expand(text string) string {
	return expression.ReplaceAllStringFunc(text, func(e string) string { return j.evaluate(e[3 : len(e)-2]) })
}

var parenthesized = regexp.MustCompile(`\([^()]+\)`)

// evaluate returns the value of an expression with ||, &&, == and !=. False is the empty string.
func (j *job) evaluate(e string) string {
	e = parenthesized.ReplaceAllStringFunc(e, func(e string) string { return "'" + j.evaluate(e[1:len(e)-1]) + "'" })
	for _, operator := range []string{"||", "&&", "==", "!="} {
		left, right, found := strings.Cut(e, operator)
		if !found {
			continue
		}
		a, b := j.evaluate(left), j.evaluate(right)
		switch {
		case operator == "||":
			return cmp.Or(a, b)
		case operator == "&&" && a != "":
			return b
		case operator == "==" && a == b, operator == "!=" && a != b:
			return "true"
		}
		return ""
	}
	e = strings.TrimSpace(e)
	if e == "always()" || strings.HasPrefix(e, "'") {
		return strings.Trim(e, "'")
	}
	return j.context[e]
}

// expect checks the exit code of the job, and that its output matches each pattern.
func (j *job) expect(code int, patterns ...string) {
	j.t.Helper()
	if j.code != code {
		j.t.Fatalf("exit code %d, want %d\n%s", j.code, code, j.output)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile("(?m)" + pattern).MatchString(j.output) {
			j.t.Errorf("the output does not match %q:\n%s", pattern, j.output)
		}
	}
}

// expectUploaded checks that one file of the artifact matches each pattern, and that the artifact has no others.
func (j *job) expectUploaded(patterns ...string) {
	j.t.Helper()
	dir := j.used["actions/upload-artifact"]["path"]
	var files []string
	err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			files = append(files, strings.TrimPrefix(path, dir+"/"))
		}
		return err
	})
	matches := err == nil && len(files) == len(patterns)
	for _, pattern := range patterns {
		found, _ := filepath.Glob(filepath.Join(dir, pattern))
		matches = matches && len(found) == 1
	}
	if !matches {
		j.t.Errorf("the artifact has %q, want %q (%v)", files, patterns, err)
	}
}

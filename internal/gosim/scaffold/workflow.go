package scaffold

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"gyre/deploy"
	"gyre/internal/cli"
)

const (
	jobName        = "gyre-test"
	githubWorkflow = ".github/workflows/" + jobName + ".yml"
	gitlabPipeline = ".gitlab-ci.yml"
	gitlabInclude  = ".gitlab/" + jobName + ".yml" // for a project that has a pipeline already
)

// A job is what CI has to run for a project.
type job struct {
	repository repository
	dir        string   // of the project, relative to the root of its repository, with slashes
	suffix     string   // of the names of its file and its job, if another module has the plain ones
	scenario   string   // "" if there is none
	builds     []string // the commands that build its programs
	packages   []string // of Debian, for its real servers
}

// addWorkflow adds the workflow for the CI system of the project in dir. It runs the proposal's scenario too.
func (p *Proposal) addWorkflow(dir string) error {
	r, below, err := repositoryOf(dir)
	if err != nil {
		return err
	}
	if !isWord(below) {
		p.Notes = append(p.Notes, "Gyre writes no workflow for a directory with such a name. See docs/ci.md.")
		return nil
	}
	j, f := p.job(below), File{Path: githubWorkflow, Summary: "runs gyre test"}
	j.repository = r
	if r.usesGitLab() {
		f.Path = gitlabPipeline
		if r.has(gitlabPipeline) && !(r.pipeline().has(jobName) && j.isIn(gitlabPipeline)) {
			f.Path = gitlabInclude
		}
	}
	if r.has(f.Path) && !j.isIn(f.Path) || f.Path == gitlabInclude && r.pipeline().has(jobName) {
		j.suffix = "-" + strings.ReplaceAll(cmp.Or(strings.TrimSuffix(below, "."), "root"), "/", "-")
		f.Path = strings.TrimSuffix(f.Path, ".yml") + j.suffix + ".yml"
	}
	if r.usesGitLab() {
		f.Text = j.gitlab()
	} else {
		f.Text = j.github()
	}
	if j.scenario != "" {
		f.Summary += " and the scenario"
	}
	if r.has(f.Path) && !strings.Contains(r.read(f.Path), j.scenario) { // The user must see the steps that it lacks.
		f.Summary = ""
	}
	p.Notes = append(p.Notes, j.notes(f.Path)...)
	if below != "." {
		f.Path = strings.Repeat("../", strings.Count(below, "/")+1) + f.Path
	}
	p.Files = append(p.Files, f)
	return nil
}

// isIn reports whether a workflow that Gyre has written tests the directory of j.
func (j job) isIn(file string) bool {
	var workflow yaml.Node
	_ = yaml.Unmarshal([]byte(j.repository.read(file)), &workflow) // One that does not parse names no directory.
	dirs := testedDirs(&workflow)
	return len(dirs) == 0 && j.dir == "." || slices.Contains(dirs, j.dir)
}

// testedDirs returns the directories that a part of a workflow gives to Gyre's action, or to gyre test.
func testedDirs(node *yaml.Node) (dirs []string) {
	for _, rest := range strings.Split(node.Value, "gyre test -C ")[1:] {
		words := strings.Fields(rest)
		dirs = append(dirs, words[:min(len(words), 1)]...)
	}
	for i, child := range node.Content {
		if node.Kind == yaml.MappingNode && i%2 == 1 && node.Content[i-1].Value == "directory" {
			dirs = append(dirs, child.Value)
		}
		dirs = append(dirs, testedDirs(child)...)
	}
	return dirs
}

// notes returns what the user has to do for the workflow in a file.
func (j job) notes(file string) (notes []string) {
	r := j.repository
	switch isIncluded := file == gitlabPipeline || strings.Contains(r.read(gitlabPipeline), file); {
	case !r.usesGitLab() || isIncluded:
	case r.pipeline().has("include"): // A second such key would replace the first.
		notes = append(notes, fmt.Sprintf("Add %s to the files that %s includes.", file, gitlabPipeline))
	default:
		notes = append(notes, fmt.Sprintf(`Add "include: %s" to %s.`, file, gitlabPipeline))
	}
	if missing := r.missingInCI(j.dir); len(missing) > 0 {
		notes = append(notes, fmt.Sprintf("Your module is built with %s, which a checkout lacks. Add a step to %s that "+
			"provides that.", cli.Few(missing), path.Base(file)))
	}
	if others := r.otherModules(j.dir); len(others) > 0 {
		notes = append(notes, fmt.Sprintf("The workflow tests only this module. Run gyre init for %s too.", cli.Few(others)))
	}
	return append(notes, fmt.Sprintf("Before you commit %s, put the address of your copy of Gyre in place of the "+
		"one at example.com.", path.Base(file)))
}

// gyreBuild begins a command that builds a program. Variables may precede it.
const gyreBuild = "gyre build "

// job returns what CI has to do for the proposal's scenario, which is its first file.
func (p *Proposal) job(dir string) job {
	j := job{dir: dir, packages: slices.Compact(slices.Sorted(slices.Values(p.packages)))}
	if len(p.Files) == 0 {
		return j
	}
	j.scenario = p.Files[0].Path
	for _, line := range p.Commands {
		if strings.Contains(line, gyreBuild) {
			j.builds = append(j.builds, line)
		}
	}
	return j
}

func (j job) install(sudo string) string {
	return sudo + "apt-get update -qq && " + sudo + "apt-get install -qq gcc " + strings.Join(j.packages, " ")
}

func indent(spaces int, lines ...string) string {
	prefix := strings.Repeat(" ", spaces)
	return prefix + strings.Join(lines, "\n"+prefix) + "\n"
}

// A change gets a fixed number of seeds, so that its verdict does not depend on the machine.
const (
	searchOfChange = "--seeds 1..100"
	searchOfNight  = "20m"
)

// minutesWithScenario is the time limit of a job that has a scenario. To the 100 minutes of the templates, for
// the tests, it adds the search of a night, and an hour to build the programs and an operator's control plane without a
// cache. The runners of gitlab.com allow three hours.
const minutesWithScenario = 180

// github returns the workflow for GitHub. The template ends with the inputs of Gyre's action, and another use of that
// action is appended for the scenario.
func (j job) github() string {
	directory := ""
	if j.dir != "." {
		directory = indent(10, "directory: "+j.dir)
	}
	remember := indent(10, "remember: true")
	text := strings.ReplaceAll(j.fitGitHub(deploy.GitHubWorkflow), remember, remember+directory)
	if j.scenario == "" {
		return text
	}
	text = replaceLine(text, "timeout-minutes: ", fmt.Sprint("timeout-minutes: ", minutesWithScenario))
	const afterFailureToo = "  if: ${{ !cancelled() }}"
	const isNight = "(github.event_name == 'schedule' || github.event_name == 'workflow_dispatch')"
	if len(j.packages) > 0 {
		text += indent(6, "- name: Install the servers of the scenario", afterFailureToo, "  run: "+j.install("sudo "))
	}
	text += indent(6, "- uses: ./.git/gyre", afterFailureToo)
	var variables, builds []string
	for _, build := range j.builds {
		assignments, args, _ := strings.Cut(build, gyreBuild)
		for word := range strings.FieldsSeq(assignments) {
			variables = append(variables, strings.Replace(word, "=", ": ", 1))
		}
		builds = append(builds, args)
	}
	if len(variables) > 0 {
		text += indent(8, "env:") + indent(10, variables...)
	}
	text += indent(8, "with:") + indent(10, "name: gyre-scenario", "build: |") + indent(12, builds...)
	return text + directory + indent(10,
		"args: fuzz "+j.scenario+" ${{ !"+isNight+" && '"+searchOfChange+"' || '' }}",
		"for: ${{ "+isNight+" && '"+searchOfNight+"' || '' }}") + remember
}

// replaceLine returns a template in which some lines take the place of the first that begins with prefix, after its
// indentation. In these lines, $0 stands for the old one.
func replaceLine(template, prefix string, lines ...string) string {
	m := regexp.MustCompile(`(?m)^( *)(` + regexp.QuoteMeta(prefix) + `.*)\n`).FindStringSubmatch(template)
	return strings.Replace(template, m[0], strings.ReplaceAll(indent(len(m[1]), lines...), "$0", m[2]), 1)
}

// scalar returns a name as YAML takes it for a string.
func scalar(name string) string {
	var plain []any
	if yaml.Unmarshal([]byte("["+name+"]"), &plain) == nil && slices.Equal(plain, []any{name}) {
		return name
	}
	return strconv.Quote(name)
}

// fitGitHub fits the template for GitHub to the repository.
func (j job) fitGitHub(text string) string {
	r := j.repository
	text = replaceLine(text, "name: "+jobName, "$0"+j.suffix)
	text = replaceLine(text, "branches: ", "branches: ["+scalar(r.defaultBranch())+"]")
	version := `go-version: "` + oldestGo + `" # once go.mod asks for a later one, write go-version-file`
	if file := r.goFile(j.dir); file != "" {
		version = "go-version-file: " + file
	}
	text = replaceLine(text, "go-version-file: ", version)
	if r.has(".gitmodules") {
		text = replaceLine(text, "persist-credentials: ", "$0", "submodules: recursive")
	}
	if r.generates(j.dir) {
		text = replaceLine(text, "- name: Get Gyre", "- run: go generate -C "+j.dir+" ./...", "$0")
	}
	return text
}

// fitGitLab fits the template for GitLab to the repository, and to the pipeline that it has.
func (j job) fitGitLab(text string) string {
	r, own := j.repository, j.repository.pipeline()
	text = replaceLine(text, jobName+":", jobName+j.suffix+":")
	if stage := own.stage(); stage != "test" {
		text = replaceLine(text, "stage: ", "stage: "+scalar(stage), "needs: []")
	}
	if own.hasJobsForMergeRequests() {
		text = replaceLine(text, "timeout: ", "$0", "rules: # your own jobs run in the pipelines of merge requests too",
			`  - if: $CI_PIPELINE_SOURCE == "merge_request_event"`, `  - if: $CI_PIPELINE_SOURCE == "schedule"`,
			"  - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH")
	}
	if r.has(".gitmodules") {
		text = replaceLine(text, "GOTOOLCHAIN: ", "$0", "GIT_SUBMODULE_STRATEGY: recursive")
	}
	if r.generates(j.dir) {
		text = replaceLine(text, "- first=", "- go generate -C "+j.dir+" ./...", "$0")
	}
	return text
}

// gitlab returns the pipeline for GitLab. The script of the template's job sets the variables base and first,
// and defines the function search.
func (j job) gitlab() string {
	text := j.fitGitLab(deploy.GitLabPipeline)
	var script []string
	if len(j.packages) > 0 {
		script = append(script, j.install(""))
	}
	if j.dir != "." {
		text = strings.Replace(text, "gyre test -race", "gyre test -C "+j.dir+" -race", 1)
		text = replaceLine(text, "# gyre test varies", "- cd "+j.dir, "$0")
	}
	if j.scenario == "" {
		return text
	}
	const report = "gyre-scenario.xml"
	script = append(script, "build="+cli.Quote(strings.Join(j.builds, " && ")), `sh -c "$build"`,
		"seeds=("+searchOfChange+")",
		`if [ -n "$GYRE_FOR" ]; then seeds=(--for `+searchOfNight+` --seeds "$first..$((first + 999999))"); fi`,
		"search scenario gyre fuzz "+j.scenario+` --junit "$CI_PROJECT_DIR/`+report+`" "${seeds[@]}" `+
			`${base:+--base "$base" --build "$build"}`)
	text = replaceLine(text, "timeout: ", fmt.Sprintf("timeout: %d minutes", minutesWithScenario))
	text = strings.Replace(text, "_TIMEOUT: 95m", fmt.Sprintf("_TIMEOUT: %dm", minutesWithScenario-5), 1)
	text = replaceLine(text, "junit: ", "junit: [gyre.xml, "+report+"]")
	findings := path.Join(j.dir, strings.TrimSuffix(j.scenario, ".txt")+"-found*.txt")
	text = replaceLine(text, "- gyre.xml", "$0", "- "+report, "- "+findings)
	const exit = "    - exit "
	return strings.Replace(text, exit, indent(4, "- |")+indent(6, script...)+exit, 1)
}

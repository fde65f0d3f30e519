package scaffold

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"gyre/deploy"
	"gyre/internal/cli"
)

const (
	githubWorkflow = ".github/workflows/gyre-test.yml"
	gitlabPipeline = ".gitlab-ci.yml"
	gitlabInclude  = ".gitlab/gyre-test.yml" // for a project that has a pipeline already
)

// A job is what CI has to run for a project besides gyre test.
type job struct {
	dir      string   // of the project, relative to the root of its repository, with slashes
	scenario string   // "" if there is none
	builds   []string // the commands that build its programs
	packages []string // of Debian, for its real servers
}

// addWorkflow adds the workflow for the CI system of the project in dir. It runs the proposal's scenario too.
func (p *Proposal) addWorkflow(dir string) error {
	root, below, err := repositoryOf(dir)
	if err != nil {
		return err
	}
	if !isWord(below) {
		p.Notes = append(p.Notes, "Gyre writes no workflow for a directory with such a name. See docs/ci.md.")
		return nil
	}
	j := p.job(below)
	f := File{Path: githubWorkflow, Text: j.github(), Summary: "runs gyre test"}
	if j.scenario != "" {
		f.Summary += " and the scenario"
	}
	if usesGitLab(root) {
		f.Path, f.Text = gitlabPipeline, j.gitlab()
		if text, err := os.ReadFile(filepath.Join(root, gitlabPipeline)); err == nil && !definesJob.Match(text) {
			f.Path = gitlabInclude
			p.Notes = append(p.Notes, fmt.Sprintf(`Add "include: %s" to %s.`, gitlabInclude, gitlabPipeline))
		}
	}
	if below != "." {
		f.Path = strings.Repeat("../", strings.Count(below, "/")+1) + f.Path
	}
	p.Files = append(p.Files, f)
	p.Notes = append(p.Notes, fmt.Sprintf("Before you commit %s, put the address of your copy of Gyre in place of the "+
		"one at example.com.", path.Base(f.Path)))
	return nil
}

var definesJob = regexp.MustCompile(`(?m)^gyre-test:`)

// job returns what CI has to do for the proposal's scenario, which is its first file.
func (p *Proposal) job(dir string) job {
	j := job{dir: dir}
	if len(p.Files) == 0 {
		return j
	}
	j.scenario = p.Files[0].Path
	for _, line := range p.Commands {
		if strings.HasPrefix(line, "gyre build ") {
			j.builds = append(j.builds, line)
		}
	}
	for _, server := range [][2]string{{"postgres", "postgresql"}, {"redis-server", "redis-server"}} {
		if regexp.MustCompile(`(?m)^host \S+ runs (\S+=\S+ )*` + server[0] + `\b`).MatchString(p.Files[0].Text) {
			j.packages = append(j.packages, server[1])
		}
	}
	return j
}

// repositoryOf returns the root of the git repository that has dir, and the path of dir below it. Without a
// repository, dir is the root.
func repositoryOf(dir string) (root, below string, err error) {
	if dir, err = filepath.Abs(dir); err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	if err != nil {
		return "", "", err
	}
	for root = dir; root != filepath.Dir(root); root = filepath.Dir(root) {
		if _, err := os.Lstat(filepath.Join(root, ".git")); err == nil {
			below, err = filepath.Rel(root, dir)
			return root, filepath.ToSlash(below), err
		}
	}
	return dir, ".", nil
}

// usesGitLab reports whether a repository has a pipeline of GitLab, or else a remote there and no workflow of GitHub.
func usesGitLab(root string) bool {
	exists := func(name string) bool {
		_, err := os.Stat(filepath.Join(root, name))
		return err == nil
	}
	config, _ := os.ReadFile(filepath.Join(root, ".git", "config")) // There may be no repository yet.
	return exists(gitlabPipeline) || !exists(".github/workflows") && regexp.MustCompile(`url = .*gitlab`).Match(config)
}

func (j job) install(sudo string) string {
	return sudo + "apt-get update -qq && " + sudo + "apt-get install -qq gcc " + strings.Join(j.packages, " ")
}

func indent(spaces int, lines ...string) string {
	prefix := strings.Repeat(" ", spaces)
	return prefix + strings.Join(lines, "\n"+prefix) + "\n"
}

// A change gets a fixed number of seeds, so that its verdict does not depend on the machine. A night gets what the
// template's time limit leaves after the tests.
const (
	searchOfChange = "--seeds 1..100"
	searchOfNight  = "20m"
)

// github returns the workflow for GitHub. The template ends with the inputs of Gyre's action, and a second use of that
// action is appended for the scenario.
func (j job) github() string {
	directory := ""
	if j.dir != "." {
		directory = indent(10, "directory: "+j.dir)
	}
	text := deploy.GitHubWorkflow + directory
	if j.scenario == "" {
		return text
	}
	const afterFailureToo = "  if: ${{ !cancelled() }}"
	const isNight = "(github.event_name == 'schedule' || github.event_name == 'workflow_dispatch')"
	if len(j.packages) > 0 {
		text += indent(6, "- name: Install the servers of the scenario", afterFailureToo, "  run: "+j.install("sudo "))
	}
	actions := regexp.MustCompile(`- uses: .*`).FindAllString(deploy.GitHubWorkflow, -1)
	text += indent(6, actions[len(actions)-1], afterFailureToo, "  with:") + indent(10, "name: gyre-scenario", "build: |")
	for _, build := range j.builds {
		text += indent(12, strings.TrimPrefix(build, "gyre build "))
	}
	return text + directory + indent(10,
		"args: fuzz "+j.scenario+" ${{ !"+isNight+" && '"+searchOfChange+"' || '' }}",
		"for: ${{ "+isNight+" && '"+searchOfNight+"' || '' }}")
}

// gitlab returns the pipeline for GitLab. The script of the template's job is followed by its artifacts, and sets the
// variables base and first.
func (j job) gitlab() string {
	text := deploy.GitLabPipeline
	var script []string
	if len(j.packages) > 0 {
		script = append(script, j.install(""))
	}
	if j.dir != "." {
		text = strings.Replace(text, "- gyre test ", "- gyre test -C "+j.dir+" ", 1)
		script = append(script, "cd "+j.dir)
	}
	if j.scenario == "" {
		return text
	}
	script = append(script, "build="+cli.Quote(strings.Join(j.builds, " && ")), `sh -c "$build"`,
		"search=("+searchOfChange+")",
		`if [ -n "$GYRE_FOR" ]; then search=(--for `+searchOfNight+` --seeds "$first..$((first + 999999))"); fi`,
		"gyre fuzz "+j.scenario+` "${search[@]}" ${base:+--base "$base" --build "$build"}`)
	const artifacts, paths = "  artifacts:\n", "    paths:\n"
	findings := path.Join(j.dir, strings.TrimSuffix(j.scenario, ".txt")+"-found*.txt")
	before, after, _ := strings.Cut(text, artifacts)
	return before + indent(4, "- |") + indent(6, script...) + artifacts +
		strings.Replace(after, paths, paths+indent(6, "- "+findings), 1)
}

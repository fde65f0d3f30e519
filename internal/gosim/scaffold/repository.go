package scaffold

import (
	"cmp"
	"go/version"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	"golang.org/x/mod/modfile"
)

// A repository is the root of the git repository that a workflow must fit. There may be none there yet.
type repository string

// repositoryOf returns the repository that has dir, and the path of dir below it. Without one, dir is the root.
func repositoryOf(dir string) (r repository, below string, err error) {
	if dir, err = filepath.Abs(dir); err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	if err != nil {
		return "", "", err
	}
	for root := dir; root != filepath.Dir(root); root = filepath.Dir(root) {
		if repository(root).has(".git") {
			below, err = filepath.Rel(root, dir)
			return repository(root), filepath.ToSlash(below), err
		}
	}
	return repository(dir), ".", nil
}

func (r repository) has(name string) bool {
	_, err := os.Lstat(filepath.Join(string(r), name))
	return err == nil
}

// read returns the text of a file, or "" if there is none.
func (r repository) read(name string) string {
	text, _ := os.ReadFile(filepath.Join(string(r), name))
	return string(text)
}

// git returns the lines that a git command prints. Without git or a repository there are none.
func (r repository) git(args ...string) []string {
	out, _ := exec.Command("git", append([]string{"-C", string(r), "--git-dir=.git"}, args...)...).Output()
	return strings.FieldsFunc(string(out), func(c rune) bool { return c == '\n' || c == '\r' })
}

// usesGitLab reports whether a repository has a pipeline of GitLab, or else a remote there and no workflow of GitHub.
func (r repository) usesGitLab() bool {
	remotes := r.read(".git/config") + strings.Join(r.git("config", "--get-regexp", `^remote\..*\.url$`), "\n")
	return r.has(gitlabPipeline) || !r.has(".github/workflows") && regexp.MustCompile(`url .*gitlab`).MatchString(remotes)
}

// defaultBranch returns the default branch of the remote, or else a branch with a usual name, or else the present one.
func (r repository) defaultBranch() string {
	if head := r.git("symbolic-ref", "--quiet", "refs/remotes/origin/HEAD"); len(head) > 0 {
		return strings.TrimPrefix(head[0], "refs/remotes/origin/")
	}
	branches := r.git("for-each-ref", "--format=%(refname)", "refs/heads", "refs/remotes/origin")
	for _, prefix := range []string{"refs/remotes/origin/", "refs/heads/"} {
		for _, name := range []string{"main", "master", "trunk", "develop"} {
			if slices.Contains(branches, prefix+name) {
				return name
			}
		}
	}
	return append(r.git("symbolic-ref", "--quiet", "--short", "HEAD"), "main")[0]
}

// ignored returns the files below dir that git ignores and that match a pattern.
func (r repository) ignored(dir, pattern string) []string {
	return r.git("ls-files", "--others", "--ignored", "--exclude-standard", "--", ":(glob)"+path.Join(dir, pattern))
}

// workspace returns the path of the go.work that applies in dir, or "".
func (r repository) workspace(dir string) string {
	for ; !r.has(path.Join(dir, "go.work")); dir = path.Dir(dir) {
		if dir == "." {
			return ""
		}
	}
	return path.Join(dir, "go.work")
}

// directives returns the version of Go in a go.mod or a go.work, and the directories that it uses or replaces modules
// with. A file that does not parse has none.
func (r repository) directives(name string) (goVersion string, dirs []string) {
	text := []byte(r.read(name))
	var file modfile.WorkFile
	if work, err := modfile.ParseWork(name, text, nil); err == nil {
		file = *work
	} else if module, err := modfile.Parse(name, text, nil); err == nil {
		file.Go, file.Replace = module.Go, module.Replace
	}
	for _, use := range file.Use {
		dirs = append(dirs, use.Path)
	}
	for _, replace := range file.Replace {
		if replace.New.Version == "" {
			dirs = append(dirs, replace.New.Path)
		}
	}
	return cmp.Or(file.Go, &modfile.Go{}).Version, dirs
}

// goFile returns the file that says which Go the module in dir needs, or "" if Gyre needs a later one.
func (r repository) goFile(dir string) string {
	file := path.Join(dir, "go.mod")
	if work := r.workspace(dir); work != "" && len(r.ignored(".", work)) == 0 {
		file = work // Its version is at least that of each module.
	}
	if needed, _ := r.directives(file); version.Compare("go"+needed, "go"+oldestGo) < 0 {
		return ""
	}
	return file
}

// oldestGo is the oldest version of Go with which Gyre works.
const oldestGo = "1.27"

// generates reports whether the module in dir has Go files that git ignores, and a line go:generate to write them.
func (r repository) generates(dir string) bool {
	return slices.ContainsFunc(r.ignored(dir, "**/*.go"), func(file string) bool { return !isOutsideModule(file) }) &&
		len(r.git("grep", "--untracked", "--files-with-matches", "^//go:generate ", "--", path.Join(dir, "*.go"))) > 0
}

// otherModules returns the directories of the modules below dir, whose tests the pattern ./... does not reach.
func (r repository) otherModules(dir string) (dirs []string) {
	files := r.git("ls-files", "--cached", "--others", "--exclude-standard", "--", path.Join(dir, "*/go.mod"))
	for _, file := range files {
		if !isOutsideModule(file) {
			dirs = append(dirs, path.Dir(file))
		}
	}
	return dirs
}

// missingInCI returns what the module in dir is built with, and what a checkout of the repository lacks.
func (r repository) missingInCI(dir string) (paths []string) {
	files := []string{path.Join(dir, "go.mod")}
	switch work := r.workspace(dir); {
	case r.has(path.Join(dir, "vendor/modules.txt")) && len(r.ignored(dir, "vendor/modules.txt")) == 0:
		return nil
	case work != "" && len(r.ignored(".", work)) > 0:
		paths = append(paths, work)
	case work != "":
		files = append(files, work)
	}
	for _, file := range files {
		_, dirs := r.directives(file)
		for _, dir := range dirs {
			if path.IsAbs(dir) || !filepath.IsLocal(path.Join(path.Dir(file), dir)) {
				paths = append(paths, dir)
			}
		}
	}
	return paths
}

// A pipeline is the keys of a .gitlab-ci.yml.
type pipeline map[string]yaml.Node

// pipeline returns the repository's own pipeline. It is empty if there is none, or if it does not parse.
func (r repository) pipeline() (p pipeline) {
	_ = yaml.Unmarshal([]byte(r.read(gitlabPipeline)), &p)
	return p
}

func (p pipeline) has(key string) bool { return p[key].Kind != 0 }

// stage returns a stage that the pipeline has. Unless that is test, no other job should wait for Gyre's.
func (p pipeline) stage() string {
	var stages []string
	node := p["stages"]
	switch err := node.Decode(&stages); {
	case slices.Contains(stages, "test"), !p.has("stages") && !p.has("include"):
		return "test"
	case err == nil && len(stages) > 0:
		return stages[len(stages)-1]
	}
	return ".post" // An included file may list the stages, and every pipeline has this one.
}

// forMergeRequests matches a condition that holds for every merge request.
var forMergeRequests = regexp.MustCompile(
	`^\s*(\$CI_PIPELINE_SOURCE\s*==\s*["']merge_request_event["']|\$CI_MERGE_REQUEST_I?ID)\s*(\|\|.*)?$`)

// hasJobsForMergeRequests reports whether a rule of some job gives every merge request a pipeline. Only jobs with such
// a rule run there, unless the pipeline has a workflow.
func (p pipeline) hasJobsForMergeRequests() bool {
	for name, node := range p {
		var job struct {
			Only  any
			Rules []struct {
				If, When        string
				Changes, Exists any
			}
		}
		if strings.HasPrefix(name, ".") || p.has("workflow") || node.Decode(&job) != nil {
			continue
		}
		if only, _ := job.Only.([]any); slices.Contains(only, any("merge_requests")) {
			return true
		}
		for _, rule := range job.Rules {
			if rule.When == "never" {
				break
			}
			if forMergeRequests.MatchString(rule.If) && rule.Changes == nil && rule.Exists == nil {
				return true
			}
		}
	}
	return false
}

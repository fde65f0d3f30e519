package facts

import (
	"cmp"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"gyre/model/facts"
)

// Clone is a git directory of an upstream repository.
type Clone struct{ Name, Dir string }

func (c Clone) git(args ...string) (string, error) {
	out, err := exec.Command("git", append([]string{"-C", c.Dir}, args...)...).Output()
	if err != nil {
		text := ""
		if failed, ok := errors.AsType[*exec.ExitError](err); ok {
			text = strings.TrimSpace(string(failed.Stderr))
		}
		return "", fmt.Errorf("%s: git %s: %w %s", c.Name, strings.Join(args[:min(len(args), 2)], " "), err, text)
	}
	return string(out), nil
}

// version matches the tags of releases, preliminary ones among them. Others are builds for a test.
var version = regexp.MustCompile(`^v?\d+\.\d+\.\d+(-(pre|rc)\d+)?$`)

// Read reads the tags of a clone, and in which of them the commits are.
func (c Clone) Read(commits []string) (*Repository, error) {
	out, err := c.git("for-each-ref", "refs/tags", "--format=%(refname:strip=2) %(creatordate:short)")
	if err != nil {
		return nil, err
	}
	r, days := &Repository{Commits: map[string]Tags{}}, map[string]string{}
	for line := range strings.Lines(out) {
		tag, day, _ := strings.Cut(strings.TrimSpace(line), " ")
		if version.MatchString(tag) {
			r.Tags, r.Day, days[tag] = append(r.Tags, tag), max(r.Day, day), day
		}
	}
	head, err := c.git("log", "-1", "--format=%cs")
	if err != nil {
		return nil, err
	}
	r.Day = max(r.Day, strings.TrimSpace(head))
	if r.Tags == nil {
		return nil, fmt.Errorf("%s: %s has no tags of versions", c.Name, c.Dir)
	}
	slices.SortFunc(r.Tags, func(a, b string) int {
		return cmp.Or(slices.Compare(facts.Numbers(a), facts.Numbers(b)), cmp.Compare(a, b))
	})
	if r.Lines, err = r.lines(days); err != nil {
		return nil, err
	}
	for _, commit := range commits {
		if r.Commits[commit], err = c.containing(r, commit); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// lines returns the lines of versions, such as v1.6, that got one in the half year before the repository was read. The
// days are those of the tags.
func (r *Repository) lines(days map[string]string) (list []string, err error) {
	read, err := time.Parse(time.DateOnly, r.Day)
	if err != nil {
		return nil, err
	}
	since := read.AddDate(0, -6, 0).Format(time.DateOnly)
	for _, tag := range r.Tags {
		n := facts.Numbers(tag)
		if line := fmt.Sprintf("v%d.%d", n[0], n[1]); days[tag] >= since && !slices.Contains(list, line) {
			list = append(list, line)
		}
	}
	return list, nil
}

func (c Clone) containing(r *Repository, commit string) (Tags, error) {
	out, err := c.git("tag", "--contains", commit)
	if err != nil {
		return nil, err
	}
	set := make(Tags, len(r.Tags))
	for tag := range strings.FieldsSeq(out) {
		if i := slices.Index(r.Tags, tag); i >= 0 {
			set[i] = true
		}
	}
	return set, nil
}

// recipes say in which file of a program the version of its SDK stands, and how.
var recipes = []struct {
	program, sdk, file string
	line               *regexp.Regexp
}{
	{"ziti", "edge", "go.mod", regexp.MustCompile(`github.com/openziti/edge (v[\w.-]+)`)},
	{"ziti-tunnel", "sdk-golang", "go.mod", goSDK},
	{"ziti-sdk-py", "ziti-sdk-c", "setup.cfg", regexp.MustCompile(`ziti_sdk_version = ([\w.-]+)`)},
	{"zrok", "sdk-golang", "go.mod", goSDK},
	{"ziti-edge-tunnel", "ziti-sdk-c", "CMakeLists.txt",
		regexp.MustCompile(`(?i)set\(ZITI_SDK(?:_C_BRANCH|_VERSION)\s+"(v?[\w.-]+)"`)},
}

var goSDK = regexp.MustCompile(`github.com/openziti/sdk-golang(?:/v\d+)? (v[\w.-]+)`)

// Builds reads with which SDK each version of the programs in a clone is built. It names only those that change it.
func (c Clone) Builds(tags []string) ([]facts.Build, error) {
	var list []facts.Build
	for _, recipe := range recipes {
		if repositoryOf(recipe.program) != c.Name {
			continue
		}
		texts, err := c.files(tags, recipe.file)
		if err != nil {
			return nil, err
		}
		last := ""
		for i, tag := range tags {
			m := recipe.line.FindStringSubmatch(texts[i])
			if m == nil || facts.Numbers(release(m[1])) == nil || release(m[1]) == last {
				continue
			}
			last = release(m[1])
			list = append(list, facts.Build{Program: recipe.program, Since: tag, SDK: recipe.sdk, Version: last})
		}
	}
	return list, nil
}

// files returns a file as it is in each of the tags; an empty text where it is missing.
func (c Clone) files(tags []string, name string) ([]string, error) {
	cmd := exec.Command("git", "-C", c.Dir, "cat-file", "--batch")
	cmd.Stdin = strings.NewReader(strings.Join(tags, ":"+name+"\n") + ":" + name + "\n")
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: git cat-file: %w", c.Name, err)
	}
	var texts []string
	for rest := string(out); rest != ""; {
		head, after, _ := strings.Cut(rest, "\n")
		text := ""
		if f := strings.Fields(head); len(f) == 3 && f[1] == "blob" { // ID blob SIZE, or NAME missing
			n, err := strconv.Atoi(f[2])
			if err != nil || n >= len(after) {
				return nil, fmt.Errorf("%s: git cat-file: cannot read %q", c.Name, head)
			}
			text, after = after[:n], after[n+1:]
		}
		texts, rest = append(texts, text), after
	}
	if len(texts) != len(tags) {
		return nil, fmt.Errorf("%s: git cat-file: %d files, want %d", c.Name, len(texts), len(tags))
	}
	return texts, nil
}

// release returns the release before a build that is none, as Go names it: v0.16.97 for v0.16.98-0.20220822121212-abc.
func release(version string) string {
	core, rest, _ := strings.Cut(version, "-")
	if n := facts.Numbers(core); n != nil && strings.HasPrefix(rest, "0.") && n[2] > 0 {
		return fmt.Sprintf("v%d.%d.%d", n[0], n[1], n[2]-1)
	}
	return version
}

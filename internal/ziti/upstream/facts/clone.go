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

	"golang.org/x/mod/modfile"

	"gyre/internal/cli"
	"gyre/internal/zitibase/facts"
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

// Read reads the history of a clone: its release tags, sorted by version, its maintained release lines, and how recent
// it is. For each of the given commits it finds the date and the tags that contain it.
func (c Clone) Read(commits []string) (*Repository, error) {
	out, err := c.git("for-each-ref", "refs/tags", "--format=%(refname:strip=2) %(creatordate:short)")
	if err != nil {
		return nil, err
	}
	r := &Repository{Commits: map[string]Tags{}, Days: map[string]string{}}
	tagDates := map[string]string{}
	for line := range strings.Lines(out) {
		tag, day, _ := strings.Cut(strings.TrimSpace(line), " ")
		if version.MatchString(tag) {
			r.Tags = append(r.Tags, tag)
			tagDates[tag] = day
			r.Day = max(r.Day, day)
		}
	}
	headDate, err := c.git("log", "-1", "--format=%cs")
	if err != nil {
		return nil, err
	}
	// r.Day is how recent the clone is: the date of its newest tag or of HEAD. ISO dates compare as strings.
	r.Day = max(r.Day, strings.TrimSpace(headDate))
	if r.Tags == nil {
		return nil, fmt.Errorf("%s: %s has no tags of versions", c.Name, c.Dir)
	}
	slices.SortFunc(r.Tags, func(a, b string) int {
		return cmp.Or(slices.Compare(facts.Numbers(a), facts.Numbers(b)), cmp.Compare(a, b))
	})
	if r.Lines, err = r.activeLines(tagDates); err != nil {
		return nil, err
	}
	if r.Retracted, err = c.retracted(r); err != nil {
		return nil, err
	}

	for _, commit := range commits {
		if r.Commits[commit], err = c.tagsContaining(r, commit); err != nil {
			return nil, err
		}
		// A rebase changes the committer's date. The author's is the earlier one.
		authorDate, err := c.git("log", "-1", "--format=%as", commit)
		if err != nil {
			return nil, err
		}
		r.Days[commit] = strings.TrimSpace(authorDate)
	}
	return r, nil
}

// retracted returns the tags that are retracted in the go.mod of the highest stable version, where the go command
// looks.
func (c Clone) retracted(r *Repository) (tags []string, err error) {
	highest := r.newestVersions().Stable
	if highest == "" {
		return nil, nil
	}
	texts, err := c.fileAtTags([]string{highest}, "go.mod")
	if err != nil {
		return nil, err
	}
	file, err := modfile.ParseLax(c.Name+"@"+highest+"/go.mod", []byte(texts[0]), nil)
	if err != nil {
		return nil, err
	}
	for _, tag := range r.Tags {
		covers := func(x *modfile.Retract) bool { return !facts.Older(tag, x.Low) && !facts.Older(x.High, tag) }
		if slices.ContainsFunc(file.Retract, covers) {
			tags = append(tags, tag)
		}
	}
	return tags, nil
}

// activeLines returns the release lines, such as v1.6, that had a release in the six months before the repository
// was read. days maps each tag to its date.
func (r *Repository) activeLines(days map[string]string) (list []string, err error) {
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

// tagsContaining returns the set of r's release tags whose history includes a commit.
func (c Clone) tagsContaining(r *Repository, commit string) (Tags, error) {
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

// sdkPins say in which file of a program the version of its SDK stands, and how.
var sdkPins = []struct {
	program, sdk, file string
	line               *regexp.Regexp
}{
	{"ziti", "edge", "go.mod", regexp.MustCompile(`/openziti/edge (v[\w.-]+)`)},
	{"ziti-tunnel", "sdk-golang", "go.mod", goSDK},
	{"ziti-sdk-py", "ziti-sdk-c", "setup.cfg", regexp.MustCompile(`ziti_sdk_version = ([\w.-]+)`)},
	{"zrok", "sdk-golang", "go.mod", goSDK},
	{"ziti-edge-tunnel", "ziti-sdk-c", "CMakeLists.txt",
		regexp.MustCompile(`(?i)set\(ZITI_SDK(?:_C_BRANCH|_VERSION)\s+"(v?[\w.-]+)"`)},
}

var goSDK = regexp.MustCompile(`/openziti/sdk-golang(?:/v\d+)? (v[\w.-]+)`)

// Builds finds the SDK version that each release of the clone's programs is built with, by searching its build
// file at every tag. It returns only the releases in which that version changes.
func (c Clone) Builds(tags []string) ([]facts.Build, error) {
	var list []facts.Build
	for _, pin := range sdkPins {
		if repositoryOf(pin.program) != c.Name {
			continue
		}
		texts, err := c.fileAtTags(tags, pin.file)
		if err != nil {
			return nil, err
		}
		previous := ""
		for i, tag := range tags {
			m := pin.line.FindStringSubmatch(texts[i])
			if m == nil {
				continue
			}
			sdkVersion := baseRelease(m[1])
			isVersion := facts.Numbers(sdkVersion) != nil // the file may name a branch instead
			if !isVersion || sdkVersion == previous {
				continue
			}
			previous = sdkVersion
			list = append(list, facts.Build{Program: pin.program, Since: tag, SDK: pin.sdk, Version: sdkVersion})
		}
	}
	return list, nil
}

// fileAtTags returns the content of a file at each of the tags, or an empty string where it does not exist. It
// reads them all with one git cat-file --batch.
func (c Clone) fileAtTags(tags []string, name string) ([]string, error) {
	cmd := exec.Command("git", "-C", c.Dir, "cat-file", "--batch")
	afterTag := ":" + name + "\n" // The input has a line TAG:NAME for each tag.
	cmd.Stdin = strings.NewReader(strings.Join(tags, afterTag) + afterTag)
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: git cat-file: %w", c.Name, err)
	}
	texts, err := splitCatFileOutput(string(out))
	if err != nil {
		return nil, fmt.Errorf("%s: git cat-file: %w", c.Name, err)
	}
	if len(texts) != len(tags) {
		return nil, fmt.Errorf("%s: git cat-file: %s, want %d", c.Name, cli.Plural(len(texts), "file"), len(tags))
	}
	return texts, nil
}

// splitCatFileOutput returns the content of each file in the output of git cat-file --batch. A file comes as the line
// "ID blob SIZE", its content and a newline. A missing file has only the line "NAME missing", and gives "".
func splitCatFileOutput(out string) (texts []string, err error) {
	for out != "" {
		var header string
		header, out, _ = strings.Cut(out, "\n")
		fields := strings.Fields(header)
		if isFile := len(fields) == 3 && fields[1] == "blob"; !isFile {
			texts = append(texts, "")
			continue
		}
		size, err := strconv.Atoi(fields[2])
		if err != nil || size >= len(out) {
			return nil, fmt.Errorf("cannot read %q", header)
		}
		texts = append(texts, out[:size])
		out = out[size+len("\n"):]
	}
	return texts, nil
}

// baseRelease returns the release that a Go pseudo-version is based on: v0.16.97 for
// v0.16.98-0.20220822121212-abc. Other versions are returned unchanged.
func baseRelease(version string) string {
	core, rest, _ := strings.Cut(version, "-")
	if n := facts.Numbers(core); n != nil && strings.HasPrefix(rest, "0.") && n[2] > 0 {
		return fmt.Sprintf("v%d.%d.%d", n[0], n[1], n[2]-1)
	}
	return version
}

package facts

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/internal/ziti/clusterlog/message"
	"gyre/internal/zitibase/facts"
)

// shown returns what Gyre says to users of OpenZiti, by file: pages, and Go code without its comments.
func shown(t *testing.T) map[string]string {
	comment, joint := regexp.MustCompile(`(?m)(^|\s)// .*`), regexp.MustCompile(`" \+\s+"`)
	texts := map[string]string{}
	for _, pattern := range []string{
		"docs/*.md", "docs/*/*.md", "cmd/gyre/internal/openziti/check.go",
		"internal/ziti/clusterlog/*/*.go", "internal/ziti/report/runreport/*.go", "internal/zitibase/outage/*.go",
		"model/controller/*.go", "model/router/*.go", "model/sdk/*.go",
	} {
		files, _ := filepath.Glob("../../../../" + pattern)
		if files == nil {
			t.Fatalf("there is no %s", pattern)
		}
		for _, file := range slices.DeleteFunc(files, func(f string) bool { return strings.HasSuffix(f, "_test.go") }) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			texts[file] = strings.Join(strings.Fields(string(joint.ReplaceAll(comment.ReplaceAll(text, nil), nil))), " ")
		}
	}
	return texts
}

// TestNames: each command, subscription and message that Gyre names was found in the sources, and no code names a
// version by hand.
func TestNames(t *testing.T) {
	names, err := Names()
	if err != nil {
		t.Fatal(err)
	}
	up, err := Read()
	if err != nil {
		t.Fatal(err)
	}
	if err := up.Unfound(names); err != nil {
		t.Error(err)
	}
	named := regexp.MustCompile(`ziti (agent|edge|fabric|ops|pki|router) [a-z]|- type: `)
	version := regexp.MustCompile(`[ "]v\d+\.\d+|"\d+\.\d+\.\d+"|(since|before|up to) \d+\.\d+`)
	for file, text := range shown(t) {
		for _, at := range named.FindAllStringIndex(text, -1) {
			rest := strings.TrimPrefix(text[at[0]:], "- ")
			if !slices.ContainsFunc(names, func(n Name) bool { return strings.HasPrefix(rest, n.Name) }) {
				t.Errorf("%s: names.table lacks %.50q", file, rest)
			}
		}
		if filepath.Ext(file) == ".go" {
			for _, found := range version.FindAllString(text, -1) {
				t.Errorf("%s: %s is written by hand: take it from package facts", file, found)
			}
		}
	}
}

// TestEveryCommandHasARecordOfItsHarm: TestNames shows that names.table has every command that Gyre names. Each needs a
// record of the harm that it can do, and a page that names a harmful one has to give the versions, or link to them.
func TestEveryCommandHasARecordOfItsHarm(t *testing.T) {
	names, err := Names()
	if err != nil {
		t.Fatal(err)
	}
	var commands []string
	for _, n := range names {
		if n.Files != nil && strings.HasPrefix(n.Name, "ziti ") {
			commands = append(commands, n.Name)
		}
	}
	slices.Sort(commands)
	if diff := cmp.Diff(commands, slices.Sorted(maps.Keys(message.Commands))); diff != "" {
		t.Errorf("commands (-names.table +message.Commands):\n%s", diff)
	}
	pages := shown(t)
	maps.DeleteFunc(pages, func(file, _ string) bool { return filepath.Ext(file) != ".md" })
	for command, harms := range message.Commands {
		for _, harm := range harms {
			if harm.Fact == "" {
				continue
			}
			if facts.Of(harm.Fact).In == "" {
				t.Errorf("%s: there is no fact %s", command, harm.Fact)
			}
			warning := regexp.MustCompile(`<!--[^>]*\b` + harm.Fact + `\b[^>]*-->|symptoms\.md#commands-that-can-do-harm`)
			for file, text := range pages {
				if strings.Contains(text, command) && !warning.MatchString(text) {
					t.Errorf("%s names %s, and does not warn that it %s", file, command, harm.What)
				}
			}
		}
	}
}

// TestFindIgnoresCommentsAndTests reads a repository in which a command is commented out later, and a message is only
// in a test.
func TestFindIgnoresCommentsAndTests(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("it needs git")
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	c, tags := Clone{"ziti", t.TempDir()}, []string{"v1.0.0", "v1.1.0", "v2.0.0"}
	git := func(args ...string) {
		if _, err := c.git(append([]string{"-c", "user.name=a", "-c", "user.email=a@example.com"}, args...)...); err != nil {
			t.Fatal(err)
		}
	}
	git("init")
	for i, source := range []string{"add(old)\n", "\t//add(old)\nlog(\"it broke\")\n", "nothing\n"} {
		for file, text := range map[string]string{"a.go": source, "a_test.go": "never said\n"} {
			if err := os.WriteFile(filepath.Join(c.Dir, file), []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		git("add", ".")
		git("commit", "-m", "more")
		git("tag", tags[i])
	}
	names := []Name{
		{"ziti old", []string{"b.go", "a.go"}, "add(old)"}, {"it broke", nil, "it broke"}, {"never said", nil, "never said"},
	}
	found, err := c.Find(names, tags)
	want := map[string]Tags{"ziti_old": {true, false, false}, "it_broke": {false, true, false}}
	if err != nil || !maps.EqualFunc(found, want, slices.Equal) {
		t.Errorf("found %v (%v), want %v", found, err, want)
	}
	up := Upstream{Repositories: map[string]*Repository{"ziti": {Names: found}}}
	if up.Unfound(names[:2]) != nil || up.Unfound(names) == nil {
		t.Errorf("only the last is missing: %v", up.Unfound(names))
	}
}

// TestOf: each fact that code asks for by its id is in the table.
func TestOf(t *testing.T) {
	d, err := Derive()
	if err != nil {
		t.Fatal(err)
	}
	asked := regexp.MustCompile(`\b(?:facts\.Of|cfg\.Has|has|versions|span|command)\("([^"]+)"`)
	for file, text := range shown(t) {
		for _, m := range asked.FindAllStringSubmatch(text, -1) {
			if d.factByID(m[1]) == nil {
				t.Errorf("%s: there is no fact %s", file, m[1])
			}
		}
	}
}

package houserules

import (
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

var (
	pageLink  = regexp.MustCompile(`\]\(([^()\s]+)\)`)
	codeBlock = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	heading   = regexp.MustCompile(`(?m)^#+ (.*)$`)
	// filePath is a path below docs, or that of a README elsewhere, with its anchor.
	filePath = regexp.MustCompile(`\b(docs/[\w./-]*\w|(?:[\w-]+/)+README\.md)(?:#([\w-]+))?`)

	linkInTitle = regexp.MustCompile(`\[(.*?)\]\(.*?\)`)
	punctuation = regexp.MustCompile(`[^\pL\pN _-]`)

	// declarationLink is a link to a Go file whose text begins with the name of a function or type.
	declarationLink = regexp.MustCompile("\\[`(\\w+)`[^\\]]*\\]\\(([^()\\s]+\\.go)\\)")
)

// TestLinks checks the links of all pages, and every page that code or a workflow names, both with their anchors. That
// covers what the program prints. Each page of the manual must be listed in the nearest README.md above it.
func TestLinks(t *testing.T) {
	have, pages := map[string]bool{}, map[string]string{}
	for _, name := range textFiles(t) {
		for p := name; p != "."; p = path.Dir(p) {
			have[p] = true
		}
		if path.Base(name) == "links_test.go" { // it has broken links on purpose
			continue
		}
		switch path.Ext(name) {
		case ".md", ".go", ".yml", ".yaml", ".json":
			text, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			pages[name] = string(text)
		}
	}
	for _, broken := range brokenLinks(have, pages) {
		t.Error(broken)
	}
}

// brokenLinks returns what the pages link to and what does not exist. have has all files and directories.
func brokenLinks(have map[string]bool, pages map[string]string) (broken []string) {
	for name, text := range pages {
		if path.Ext(name) != ".md" {
			broken = append(broken, brokenMentions(name, have, pages)...)
			continue
		}
		for _, l := range pageLink.FindAllStringSubmatch(codeBlock.ReplaceAllString(text, ""), -1) {
			file, anchor, _ := strings.Cut(l[1], "#")
			if strings.Contains(file, ":") {
				continue // another site
			}
			target := name
			if file != "" {
				target = path.Join(path.Dir(name), file)
			}
			if !have[target] || anchor != "" && !anchors(pages[target])[anchor] {
				broken = append(broken, name+" links to "+l[1]+", which does not exist")
			}
		}
		for _, l := range declarationLink.FindAllStringSubmatch(text, -1) {
			declaration := regexp.MustCompile(`(?m)^(type|func( \(.*?\))?) ` + l[1] + `\b`)
			if source, ok := pages[path.Join(path.Dir(name), l[2])]; ok && !declaration.MatchString(source) {
				broken = append(broken, name+" links to "+l[2]+", which does not declare "+l[1])
			}
		}
		if index, page := indexOf(name, have); index != "" && !strings.Contains(pages[index], "]("+page+")") {
			broken = append(broken, index+" does not list "+page)
		}
	}
	return broken
}

// brokenMentions returns the pages and anchors that a file of code names and that do not exist. Tests have READMEs of
// their own, so only their paths below docs are checked.
func brokenMentions(name string, have map[string]bool, pages map[string]string) (broken []string) {
	for _, found := range filePath.FindAllStringSubmatch(pages[name], -1) {
		file, anchor := found[1], found[2]
		if path.Ext(file) == "" || strings.HasSuffix(name, "_test.go") && !strings.HasPrefix(file, "docs/") {
			continue
		}
		if !have[file] || anchor != "" && !anchors(pages[file])[anchor] {
			broken = append(broken, name+" names "+found[0]+", which does not exist")
		}
	}
	return broken
}

// indexOf returns the nearest README.md above a page of the manual, and the path from there to the page. It returns
// empty strings for docs/README.md and for what is not in the manual.
func indexOf(name string, have map[string]bool) (index, page string) {
	for dir := path.Dir(name); strings.HasPrefix(dir+"/", "docs/"); dir = path.Dir(dir) {
		if index := dir + "/README.md"; have[index] && index != name {
			return index, strings.TrimPrefix(name, dir+"/")
		}
	}
	return "", ""
}

// anchors returns the names that GitHub gives to the headings of a page.
func anchors(text string) map[string]bool {
	found := map[string]bool{}
	for _, h := range heading.FindAllStringSubmatch(codeBlock.ReplaceAllString(text, ""), -1) {
		title := linkInTitle.ReplaceAllString(strings.ToLower(h[1]), "$1")
		title = punctuation.ReplaceAllString(title, "")
		found[strings.ReplaceAll(title, " ", "-")] = true
	}
	return found
}

// TestBrokenLinks has a broken link of each kind.
func TestBrokenLinks(t *testing.T) {
	have := map[string]bool{"docs": true, "docs/README.md": true, "docs/a.md": true}
	for text, want := range map[string]string{
		"[a](a.md), [b](https://example.com/b), [d](d.txt)":  "docs/README.md links to d.txt, which does not exist",
		"[a](a.md), [a](a.md#two-words), [top](#top)\n# Top": "",
		"[a](a.md), [a](a.md#three-words)":                   "docs/README.md links to a.md#three-words, which does not exist",
		"[a](a.md), [b](b.md)":                               "docs/README.md links to b.md, which does not exist",
		"nothing":                                            "docs/README.md does not list a.md",
	} {
		pages := map[string]string{"docs/README.md": text, "docs/a.md": "```sh\n# No heading\n```\n## Two *words*!"}
		if got := strings.Join(brokenLinks(have, pages), "\n"); got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
	have["a.go"] = true
	for declared, want := range map[string]string{
		"func (w *World[M]) Step()": "", "type Step int": "",
		"func Steps()": "README.md links to a.go, which does not declare Step",
	} {
		pages := map[string]string{"README.md": "[`Step` in a.go](a.go)", "a.go": "// Step\n" + declared}
		if got := strings.Join(brokenLinks(have, pages), "\n"); got != want {
			t.Errorf("%q: %q, want %q", declared, got, want)
		}
	}
}

// TestBrokenMentionsInCode has a page and an anchor that exist, and a broken one of each.
func TestBrokenMentionsInCode(t *testing.T) {
	have := map[string]bool{"docs/a.md": true, "model/README.md": true}
	for code, want := range map[string]string{
		"// See docs/b.md and docs/a.md.":           "docs/b.md",
		`print("See docs/a.md#two-words.")`:         "",
		`print("See docs/a.md#three-words.")`:       "docs/a.md#three-words",
		`print("model/README.md or sim/README.md")`: "sim/README.md",
	} {
		if want != "" {
			want = "a.go names " + want + ", which does not exist"
		}
		pages := map[string]string{"a.go": code, "docs/a.md": "## Two words"}
		if got := strings.Join(brokenLinks(have, pages), "\n"); got != want {
			t.Errorf("%s: %q, want %q", code, got, want)
		}
	}
}

// TestPagesInSubdirectoriesAreListed has a directory of pages with an index of its own, and one without.
func TestPagesInSubdirectoriesAreListed(t *testing.T) {
	for unlisted, want := range map[string]string{
		"none":        "",
		"a/README.md": "docs/README.md does not list a/README.md",
		"b/two.md":    "docs/README.md does not list b/two.md",
		"one.md":      "docs/a/README.md does not list one.md",
	} {
		pages := map[string]string{
			"docs/README.md": "[a](a/README.md) [b](b/two.md)", "docs/a/README.md": "[one](one.md)",
			"docs/a/one.md": "", "docs/b/two.md": "",
		}
		have := map[string]bool{}
		for name, text := range pages {
			have[name], pages[name] = true, strings.ReplaceAll(text, "]("+unlisted+")", "]")
		}
		if got := strings.Join(brokenLinks(have, pages), "\n"); got != want {
			t.Errorf("without a link to %s: %q, want %q", unlisted, got, want)
		}
	}
}

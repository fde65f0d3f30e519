package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/internal/cli"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/golden"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/need"
)

// TestTutorials follows each tutorial as its reader does, beginning in a directory that has only the clone "gyre".
// With -update, it rewrites the output that differs; see abridgeLike.
func TestTutorials(t *testing.T) {
	longtest.AtNight(t, "it builds programs and searches")
	followTutorials(t, func(name string) bool { return name != operatorsTutorial })
}

// This is a test of its own, so that the weekly checks do not repeat the other tutorials.
func TestTutorialsWithKubernetes(t *testing.T) {
	longtest.Weekly(t, "it runs the control plane of Kubernetes dozens of times")
	followTutorials(t, func(name string) bool { return name == operatorsTutorial })
}

const operatorsTutorial = "operators.md"

func followTutorials(t *testing.T, isSelected func(name string) bool) {
	cmdtest.NeedSandbox(t)
	root, err := filepath.Abs("../..")
	check.Must(t, err)
	pages, err := filepath.Glob(filepath.Join(root, tutorialsDir, "*.md"))
	pages = slices.DeleteFunc(pages, func(page string) bool { return !isSelected(filepath.Base(page)) })
	if err != nil || len(pages) == 0 {
		t.Fatal("there are no tutorials", err)
	}
	for _, page := range pages {
		t.Run(strings.TrimSuffix(filepath.Base(page), ".md"), func(t *testing.T) {
			text, err := os.ReadFile(page)
			check.Must(t, err)
			r := newTutorialReader(t)
			r.updates = *golden.Update
			if filepath.Base(page) == "openziti.md" {
				r.cloneTree(t, root)
				r.masks = slices.Concat(r.masks, modelMasks)
			} else {
				check.Must(t, os.Symlink(root, filepath.Join(r.Dir, "gyre")))
			}
			updated, err := r.follow(string(text))
			check.Must(t, err)
			if updated != string(text) {
				check.Must(t, os.WriteFile(page, []byte(updated), 0o644))
			}
		})
	}
}

// A tutorialReader does what the blocks of a tutorial say. The comment above a block tells its kind:
//
//	<!-- write: PATH -->  the block is a new file
//	<!-- edit: PATH -->   it is a diff of that file, whose hunks are separated by lines "@@"
//	<!-- shows: PATH -->  it is a part of that file
//	<!-- exit: N -->      its last command exits with N, and not with 0
//
// Any other block consists of commands after the prompt "$ ", each followed by its standard output. In output and in
// parts of files, a line "..." stands for any number of lines.
type tutorialReader struct {
	*cmdtest.Shell
	t       *testing.T
	masks   []cmdtest.Mask
	updates bool // whether to correct the output that a page shows
}

func newTutorialReader(t *testing.T) *tutorialReader {
	return &tutorialReader{Shell: cmdtest.NewShell(t, "COLUMNS=80", "GYRE_BLAME_TIME="), t: t, masks: tutorialMasks}
}

// cloneTree gives the reader a repository with the files below root, for a tutorial that edits Gyre itself.
func (r *tutorialReader) cloneTree(t *testing.T, root string) {
	need.Programs(t, "git", "tar")
	clone := r.Run(t, "(mkdir gyre && cd gyre && tar -C "+cli.Quote(root)+" --exclude .git --exclude ./bin -c . | tar -x"+
		" && git init -q && git add -A && git commit -qm clone)")
	if clone.Code != 0 {
		t.Fatal(clone.Stderr)
	}
}

var blockMark = regexp.MustCompile(`<!-- (write|edit|shows|exit): (\S+) -->`)

// follow carries out the blocks of a page up to the first that fails. It returns the page, with corrected output if
// the reader updates.
func (r *tutorialReader) follow(page string) (string, error) {
	return rewriteBlocks(page, func(block fencedBlock) (string, error) {
		kind, operand := "exit", "0"
		if mark := blockMark.FindStringSubmatch(block.opening); mark != nil {
			kind, operand = mark[1], mark[2]
		}
		switch {
		case kind == "exit":
			return r.typeCommands(block.content, operand)
		case strings.Contains(block.prose, "`"+operand+"`"):
			return block.content, useFile(kind, filepath.Join(r.Dir, operand), block.content)
		}
		return "", fmt.Errorf("the text above the block does not name %s, and readers do not see comments", operand)
	})
}

// useFile writes a file, edits it, or checks that it has what a block shows.
func useFile(kind, path, block string) error {
	if kind == "write" {
		return os.WriteFile(path, []byte(block), 0o666)
	}
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	text := string(content)
	if kind == "shows" {
		if !isAbridged("...\n"+block+"...\n", text) {
			return fmt.Errorf("the file does not have these lines, but:\n%s", text)
		}
		return nil
	}
	for hunk := range strings.SplitSeq(block, "@@\n") {
		before, after := "\n", "\n"
		for line := range strings.Lines(hunk) {
			rest := cmp.Or(line[1:], "\n") // An empty line of context has no space.
			if line[0] != '+' {
				before += rest
			}
			if line[0] != '-' {
				after += rest
			}
		}
		text = "\n" + text
		if i := strings.Index(text, before); i < 0 || i != strings.LastIndex(text, before) {
			return fmt.Errorf("the file does not have these lines exactly once:%s", before)
		}
		text = strings.Replace(text, before, after, 1)[1:]
	}
	return os.WriteFile(path, []byte(text), 0o666)
}

// tutorialMasks hide what depends on the date or on the machine.
var tutorialMasks = append([]cmdtest.Mask{
	{`\b[0-9a-f]{16}\b`, "HASH"}, {`in \d+ events`, "in N events"},
	{` at [0-9a-f]{8};`, " at COMMIT;"}, {`(?m), \d+ workers?$`, ", N workers"},
	{`(\d runs in )` + anyDuration, "${1}WALL"},
	{`(?m)^((?:ok  |FAIL)\t\S+\t)[0-9.]+s`, "${1}WALL"}, {`(?m)^(--- FAIL: \w+ \()[0-9.]+s`, "${1}WALL"},
}, clockMasks...)

// modelMasks hide the counts, times and line numbers that any edit of the model shifts, and the reader's commit. The
// verdicts, and the numbers of properties that are broken or cured, stay.
var modelMasks = []cmdtest.Mask{
	{`\b[\dms]*\d\.\d+m?s\b`, "TIME"}, {`for \d+m\d+s,`, "for TIME,"}, {`(?m)^((?:cured|costs) .*?)(?: +\d+)+$`, "$1"},
	{`\d+ (times|runs?|costs?|lower|documented|known)\b`, "N $1"}, {`\d+ of 100 seeds \(.*?\)`, "N of 100 seeds"},
	{`\.go:\d+`, ".go:N"}, {`since [0-9a-f]{8}\)`, "since COMMIT)"},
}

// typeCommands runs the commands of a block, and compares their output and exit codes with it. It returns the block,
// with corrected output if the reader updates.
func (r *tutorialReader) typeCommands(block, lastCode string) (string, error) {
	if !strings.HasPrefix(block, "$ ") {
		return "", errors.New("the block has neither commands nor a comment that names its file, so nothing checks it")
	}
	steps := cmdtest.ParseTranscript(block)
	for i, step := range steps {
		have, wantCode := r.Run(r.t, step.Command), "0"
		if i == len(steps)-1 {
			wantCode = lastCode
		}
		if code := strconv.Itoa(have.Code); code != wantCode {
			return "", fmt.Errorf("%s: exit code %s, want %s:\n%s%s", step.Command, code, wantCode, have.Stdout, have.Stderr)
		}
		if !isAbridged(cmdtest.ApplyMasks(step.Output, r.masks), cmdtest.ApplyMasks(have.Stdout, r.masks)) {
			if !r.updates {
				return "", fmt.Errorf("%s: the page shows\n%s\nbut it prints\n%s", step.Command, step.Output, have.Stdout)
			}
			steps[i].Output = abridgeLike(step.Output, have.Stdout)
		}
	}
	return steps.String(), nil
}

// isAbridged reports whether shown is text, in which lines "..." may have replaced any number of lines.
func isAbridged(shown, text string) bool {
	pattern := ""
	for line := range strings.Lines(shown) {
		if strings.TrimSpace(line) == "..." {
			pattern += `(?:.*\n)*`
		} else {
			pattern += regexp.QuoteMeta(line)
		}
	}
	return regexp.MustCompile(`\A` + pattern + `\z`).MatchString(text)
}

var wordWithDigit = regexp.MustCompile(` *\S*\d\S* *`)

// abridgeLike returns the lines of text that correspond to those of shown. If more than their numbers has changed, it
// returns all of text, for you to abridge again.
func abridgeLike(shown, text string) string {
	pattern, template, groups := "", "", 0
	for line := range strings.Lines(shown) {
		if strings.TrimSpace(line) == "..." {
			pattern, template = pattern+`(?:.*\n)*?`, template+line
			continue
		}
		groups++
		pattern += "(" + wordWithDigit.ReplaceAllLiteralString(regexp.QuoteMeta(line), wordWithDigit.String()) + ")"
		template += fmt.Sprintf("${%d}", groups)
	}
	return regexp.MustCompile(`\A`+pattern+`\z`).ReplaceAllString(text, template)
}

// excerptMark precedes a block that is an abridged part of another page.
var excerptMark = regexp.MustCompile(`<!-- from: (\S+) -->`)

// TestReadmeQuotesTheTutorial keeps the README's planted mistake and its report a part of what TestTutorials checks.
func TestReadmeQuotesTheTutorial(t *testing.T) {
	t.Parallel()
	excerpts := 0
	_, err := rewriteBlocks(cmdtest.ContentOf(t, "../../README.md"), func(block fencedBlock) (string, error) {
		mark := excerptMark.FindStringSubmatch(block.opening)
		if mark == nil {
			return block.content, nil
		}
		excerpts++
		if !isAbridged("...\n"+block.content+"...\n", cmdtest.ContentOf(t, "../../"+mark[1])) {
			t.Errorf("README.md quotes what %s does not have:\n%s", mark[1], block.content)
		}
		return block.content, nil
	})
	check.Must(t, err)
	check.Equal(t, "excerpts", excerpts, 2)
}

func TestUpdateKeepsOutputAbridged(t *testing.T) {
	const shown = "...\ncured    99 runs (1.5%)\n  ...\ndone\n"
	for text, want := range map[string]string{
		"a\ncured   103 runs (2%)\nb\nc\ndone\n": "...\ncured   103 runs (2%)\n  ...\ndone\n",
		"a\nbroken 99 runs (1.5%)\ndone\n":       "a\nbroken 99 runs (1.5%)\ndone\n",
	} {
		check.Equal(t, text, abridgeLike(shown, text), want)
	}
}

func TestTutorialThatLiesFails(t *testing.T) {
	t.Parallel()
	page := strings.ReplaceAll(`'''text
$ mkdir d && cd d
'''

Create 'a':

<!-- write: a -->
'''text
one
two

three
three
'''

Edit 'a':

<!-- edit: a -->
'''diff
-one
+1
@@
 two

+2.5
'''

Now 'a' has:

<!-- shows: a -->
'''text
2.5
three
'''

<!-- exit: 1 -->
'''text
$ cat ../d/a
1
...
2.5
...
$ false
'''
`, "'", "`")
	if updated, err := newTutorialReader(t).follow(page); err != nil || updated != page {
		t.Fatalf("the true page: %v\n%s", err, updated)
	}
	for _, lie := range []struct{ old, new, want string }{
		{"+1\n", "+uno\n", "but it prints"},
		{"1\n...\n2.5\n", "2.5\n...\n1\n", "but it prints"},
		{"1\n...\n2.5\n", "1\n2.5\n", "but it prints"},
		{"...\n$ false", "$ false", "but it prints"},
		{"$ false", "$ true", "exit code 0"},
		{"<!-- exit: 1 -->\n", "", "exit code 1"},
		{"../d/a", "../d/b", "exit code 1"},
		{"-one", "-on", "exactly once"},
		{" two\n\n", " three\n", "exactly once"},
		{"2.5\nthree", "2.5\nfour", "does not have these lines"},
		{"Edit `a`", "Edit `b`", "does not name a"},
		{"<!-- write: a -->\n", "", "nothing checks it"},
	} {
		_, err := newTutorialReader(t).follow(strings.Replace(page, lie.old, lie.new, 1))
		if err == nil || !strings.Contains(err.Error(), lie.want) {
			t.Errorf("with %q for %q: %v, want %q", lie.new, lie.old, err, lie.want)
		}
	}
	r := newTutorialReader(t)
	r.updates = true
	updated, err := r.follow("```text\n$ echo a\nb\n$ seq 9\n...\n```\n")
	if want := "```text\n$ echo a\na\n$ seq 9\n...\n```\n"; updated != want || err != nil {
		t.Errorf("the updated page is %q (%v), want %q", updated, err, want)
	}
}

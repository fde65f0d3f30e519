package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/verb"
	"gyre/internal/testkit/golden"
	"gyre/internal/testkit/longtest"
)

// example finds the blocks of a document that show a command and its output: a comment <!-- gyre ARGS -->, then a
// fenced block whose first line is the command as people type it. ARGS may end with "| head -20" or "| tail -1".
var example = regexp.MustCompile(`<!-- gyre (.*?)( \| (head|tail) -(\d+)| \| grep -A1 (\w+))? -->`)

// quoted finds the blocks of a document that show a file of the repository: a comment <!-- file PATH -->, then a fenced
// block.
var quoted = regexp.MustCompile(`<!-- file (.*) -->`)

// wallTime matches the wall times, which differ from run to run.
var wallTime = regexp.MustCompile(`(?m)^((?:ziti-|reference|ideal)\S* +(?:\d+[hms]+)+ +)[\d.]+(?:µs|ms|s) *( \d+)`)

// wallHead matches the head of that column. Its width depends on the times.
var wallHead = regexp.MustCompile(`(?m)^( +virtual +wall) +`)

// documents changes to the root of the repository, where people type the commands, and returns all documents.
func documents(t *testing.T) []string {
	t.Chdir("../..")
	files := []string{"README.md", "corpus/README.md"}
	err := filepath.WalkDir("docs", func(path string, _ fs.DirEntry, err error) error {
		if filepath.Ext(path) == ".md" {
			files = append(files, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// TestDocuments runs every example of the README and of docs, so that they stay correct. With -update it writes the
// new output into them. A plain go test compares only the quoted files. A matrix, a sweep or all timelines take up to a
// minute, so they run only before a merge, also with -update.
func TestDocuments(t *testing.T) {
	cmdtest.OneGoroutine(t, "TestRun, TestFuzz and others run the same commands")
	played := 0
	for _, file := range documents(t) {
		played += runExamples(t, file)
	}
	if played < 6 {
		t.Errorf("the documents show %d examples, want at least 6: has their form changed?", played)
	}
}

// runExamples runs the examples of one document and returns how many there are.
func runExamples(t *testing.T, file string) (played int) {
	after, err := rewriteBlocks(cmdtest.ContentOf(t, file), func(block fencedBlock) (string, error) {
		if found := quoted.FindStringSubmatch(block.opening); found != nil {
			return cmdtest.ContentOf(t, found[1]), nil
		}
		found := example.FindStringSubmatch(block.opening)
		if found == nil {
			return block.content, nil
		}
		played++
		args, pipe := found[1], found[2]
		isSlow := strings.HasPrefix(args, "matrix") || strings.HasPrefix(args, "sweep") || args == "calibrate --brief"
		if (!*golden.Update || isSlow) && !longtest.On() {
			return block.content, nil
		}
		var run cmdtest.Printed
		if args == "run" {
			run = firstScreen()
		} else {
			words := strings.Fields(args)
			if i := slices.Index(words, "--corpus"); i >= 0 {
				words[i+1] = t.TempDir()
			}
			run.Stdout, run.Stderr, run.Code = cmdtest.Run(t, words...)
		}
		if run.Code > command.ExitViolated {
			t.Errorf("%s: gyre %s: exit %d: %s", file, args, run.Code, run.Stderr)
		}
		masked := wallHead.ReplaceAllString(wallTime.ReplaceAllString(run.Stdout, "$1...  $2"), "$1  ")
		if n, err := strconv.Atoi(found[4]); err == nil {
			lines := strings.SplitAfter(strings.TrimSuffix(masked, "\n"), "\n")
			n = min(n, len(lines))
			if found[3] == "tail" {
				lines = lines[len(lines)-n:]
			}
			masked = strings.TrimSuffix(strings.Join(lines[:n], ""), "\n") + "\n"
		}
		if word := found[5]; word != "" {
			masked = strings.Join(regexp.MustCompile(`.*`+word+`.*\n(.*\n)?`).FindAllString(masked, -1), "")
		}
		return cmdtest.Transcript{{Command: "gyre " + args + pipe, Output: masked + run.Stderr}}.String(), nil
	})
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	golden.CheckFile(t, file, after)
	return played
}

var (
	mention = regexp.MustCompile("(?m)(?:`|^)(gyre (?:run|list)(?: [^`#\n]*)?)")
	link    = regexp.MustCompile(`\]\(([^):#]+)[^):]*\)`)
)

// TestCommandsInDocsAreValid checks the links in all documents, and runs each command that they mention for one event.
// Words in capitals are placeholders. What needs a checkout of OpenZiti is omitted.
func TestCommandsInDocsAreValid(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the command many times")
	cmdtest.OneGoroutine(t, "it runs one command after the other")
	tried := map[string]bool{}
	for _, file := range append(documents(t), "CONTRIBUTING.md") {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, l := range link.FindAllStringSubmatch(string(text), -1) {
			if _, err := os.Stat(filepath.Join(filepath.Dir(file), l[1])); err != nil {
				t.Errorf("%s: %v", file, err)
			}
		}
		for _, m := range mention.FindAllStringSubmatch(string(text), -1) {
			args := strings.Fields(m[1])[1:]
			if tried[m[1]] || regexp.MustCompile(`\b[A-Z]{3,}\b|--update|--svg|--certificate|--linear-html|--code`).MatchString(m[1]) {
				continue
			}
			if file == "README.md" && strings.Contains(m[1], " found/") {
				continue // An earlier command saves that file. .ci/readme runs them in order.
			}
			tried[m[1]] = true
			if args[0] == "run" {
				args = append(args, "--events", "1")
			}
			if _, stderr, code := cmdtest.Run(t, args...); !cmdtest.IsVerdict(code) {
				t.Errorf("%s: %s: %s", file, m[1], stderr)
			}
		}
	}
	if len(tried) < 20 {
		t.Errorf("only %d commands found: %v", len(tried), tried)
	}
}

// TestReadmePictureIsCurrent compares the picture in the README with a newly drawn one.
func TestReadmePictureIsCurrent(t *testing.T) {
	longtest.BeforeMerge(t, "it is a document, and TestDocuments runs a sample of those")
	t.Parallel()
	const picture = "../../docs/spin.svg"
	drawn := filepath.Join(t.TempDir(), "spin.svg")
	if _, stderr, code := cmdtest.Run(t, "run", verb.LeaderSpin, "-a", "1.2.2,1.3.2", "--svg", drawn); code != command.ExitViolated {
		t.Fatalf("exit %d: %s", code, stderr)
	}
	have, err := os.ReadFile(drawn)
	if err != nil {
		t.Fatal(err)
	}
	if *golden.Update {
		if err := os.WriteFile(picture, have, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(picture)
	if err != nil || string(have) != string(want) {
		t.Errorf("%s shows something else (%v); -update draws it again", picture, err)
	}
}

package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/root"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/golden"
	"gyre/internal/testkit/longtest"
)

// A documentedCommand is a command line that a page tells its reader to type: a line of an sh block, a line after the
// prompt "$ ", or any other code that begins with gyre, go test or go run.
type documentedCommand struct {
	line string
	// dir is where the command is typed, relative to the root. A comment <!-- in: DIR --> sets it for the rest of a page.
	dir string
	// needs is what CI lacks to run the command. A comment <!-- needs: WHAT --> sets it for its own paragraph, or for the
	// block below it. <!-- page needs: WHAT --> sets it for the rest of a page.
	needs string
}

var (
	directoryMark = regexp.MustCompile(`<!-- in: (.*?) -->`)
	needsMark     = regexp.MustCompile(`<!-- (page )?needs: (.*?) -->`)
	inlineCode    = regexp.MustCompile("`([^`]+)`")
	commandLine   = regexp.MustCompile(`^(cd \S+ && )?(\w+=\S+ )*(gyre |go test |go run )`)
	// A placeholder is a word in capitals. The name of a variable is none.
	placeholder = regexp.MustCompile(`(^|[ =/.[^])([A-Z]{3,}|N)($|[ ./'$\]])| \.\.\.( |$)`)
)

// commandsOf returns the commands of a Markdown page, in their order.
func commandsOf(page string) (commands []documentedCommand) {
	dir, pageNeeds := ".", ""
	for _, section := range pageSection.FindAllStringSubmatch(page, -1) {
		text, language, block := section[0], section[1], strings.ReplaceAll(section[2], "\\\n", "")
		if mark := directoryMark.FindStringSubmatch(text); mark != nil {
			dir = mark[1]
		}
		needs := pageNeeds
		if mark := needsMark.FindStringSubmatch(text); mark != nil {
			needs = mark[2]
			if mark[1] != "" {
				pageNeeds = needs
			}
		}
		add := func(line string) {
			commands = append(commands, documentedCommand{strings.Join(strings.Fields(line), " "), dir, needs})
		}
		for line := range strings.Lines(block) {
			line = strings.TrimSpace(line)
			typed, hasPrompt := strings.CutPrefix(line, "$ ")
			isShellCode := language == "sh" && line != "" && !strings.HasPrefix(line, "#")
			if hasPrompt || isShellCode || commandLine.MatchString(line) {
				add(typed)
			}
		}
		if block != "" {
			continue
		}
		for _, code := range inlineCode.FindAllStringSubmatch(text, -1) {
			if commandLine.MatchString(strings.ReplaceAll(code[1], "\n", " ")) {
				add(code[1])
			}
		}
	}
	return commands
}

// isSynopsis reports whether a line only names a command or shows its form, so that nobody types it as it stands: it
// has a placeholder, or it has no operand, as in "gyre fuzz" and "go test -race".
func isSynopsis(line string) bool {
	words := strings.Fields(line)
	isOperand := func(word string) bool { return !strings.HasPrefix(word, "-") }
	return placeholder.MatchString(line) || !slices.ContainsFunc(words[min(2, len(words)):], isOperand)
}

// designNotes are the pages beside the code that have commands.
var designNotes = []string{
	"internal/gosim/dpor/README.md", "internal/gosim/program/disk/README.md",
	"internal/gosim/program/flow/README.md", "internal/ziti/README.md", "internal/ziti/campaign/baseline/README.md",
	"internal/ziti/campaign/doubt/README.md", "internal/zitibase/gossip/README.md",
}

// pagesWithCommands changes to the root of the repository and returns the manual and the other pages with commands.
func pagesWithCommands(t *testing.T) []string {
	pages := documents(t)
	examples, err := filepath.Glob("examples/*/README.md")
	if err != nil {
		t.Fatal(err)
	}
	return slices.Concat(pages, examples, []string{"CONTRIBUTING.md", "corpus/README.md"}, designNotes)
}

func readCommands(t *testing.T, page string) []documentedCommand {
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	return commandsOf(string(text))
}

func TestCommandsOfFindsEachForm(t *testing.T) {
	page := "Type `gyre run a.txt`, not `ls`, and then `gyre fuzz\na.txt`.\n\n" +
		"<!-- needs: a cluster -->\n```sh\n# a comment\ngyre check \\\n  x.log\n\ngo vet\n```\n\n" +
		"<!-- in: examples/cache -->\n```text\n$ gyre test\nok `gyre list`\n```\n\n" +
		"| a | `go test ./...` <!-- needs: time --> |\n| b | `cd x && gyre build .` |\n\n" +
		"<!-- page needs: Linux -->\nType\n\n`gyre list bugs`\n"
	want := []documentedCommand{
		{"gyre run a.txt", ".", ""}, {"gyre fuzz a.txt", ".", ""},
		{"gyre check x.log", ".", "a cluster"}, {"go vet", ".", "a cluster"},
		{"gyre test", "examples/cache", ""},
		{"go test ./...", "examples/cache", "time"}, {"cd x && gyre build .", "examples/cache", ""},
		{"gyre list bugs", "examples/cache", "Linux"},
	}
	if diff := cmp.Diff(want, commandsOf(page), cmp.AllowUnexported(documentedCommand{})); diff != "" {
		t.Error(diff)
	}
	for line, want := range map[string]bool{
		"gyre fuzz": true, "go test -race": true, "gyre run FILE --update": true, "gyre report corpus/NAME.trace": true,
		"gyre init [DIR]": true, "gyre replay [PATH...]": true, "gyre test -run '^TEST$'": true,
		"gyre list faults": false, "gyre run scenarios/gossip/T2.txt": false, "GYRE_ANY_GO=1 go test ./sim": false,
	} {
		if got := isSynopsis(line); got != want {
			t.Errorf("isSynopsis(%q) = %v", line, got)
		}
	}
}

// TestDocumentedCommandsAndFlagsExist checks every gyre command that a page mentions, also those that cannot be run.
func TestDocumentedCommandsAndFlagsExist(t *testing.T) {
	invocation := regexp.MustCompile(`(?:^|&& |\| |\()gyre ([^|&)#]*)`)
	top := root.Command(io.Discard)
	top.InitDefaultHelpCmd()
	top.InitDefaultCompletionCmd()
	checked := 0
	for _, page := range pagesWithCommands(t) {
		for _, documented := range readCommands(t, page) {
			for _, found := range invocation.FindAllStringSubmatch(documented.line, -1) {
				checked++
				if word := unknownWord(top, strings.Fields(found[1])); word != "" {
					t.Errorf("%s: %s: there is no %s", page, documented.line, word)
				}
				if !isSynopsis(documented.line) && lacksValue(top, strings.Fields(found[1])) {
					t.Errorf("%s: %s: the last flag needs a value, or a placeholder such as DIR", page, documented.line)
				}
			}
		}
	}
	if checked < 100 {
		t.Errorf("the pages have only %d commands: has their form changed?", checked)
	}
	for line, want := range map[string]string{"fizz": "fizz", "fuzz --far 1m": "--far", "corpus merge --help": ""} {
		if got := unknownWord(top, strings.Fields(line)); got != want {
			t.Errorf("gyre %s: unknown word %q, want %q", line, got, want)
		}
	}
}

// unknownWord returns the first command or long flag of a command line that gyre does not have, or "".
func unknownWord(top *cobra.Command, args []string) string {
	found, rest, _ := top.Find(args)
	if found == top && !strings.HasPrefix(args[0], "-") && !placeholder.MatchString(args[0]) {
		return args[0]
	}
	found.InitDefaultHelpFlag()
	found.InitDefaultVersionFlag()
	for _, word := range rest {
		name, isLongFlag := strings.CutPrefix(word, "--")
		name, _, _ = strings.Cut(name, "=")
		if isLongFlag && name != "" && found.Flag(name) == nil {
			return word
		}
	}
	return ""
}

// lacksValue reports whether a command line ends with a long flag that takes a value.
func lacksValue(top *cobra.Command, args []string) bool {
	found, _, _ := top.Find(args)
	name, isLongFlag := strings.CutPrefix(args[len(args)-1], "--")
	flag := found.Flag(name)
	return isLongFlag && flag != nil && flag.NoOptDefVal == ""
}

// shellPrelude limits gyre, and the tests and programs that the go command runs, to LIMIT seconds each. Builds get the
// time that they need, because the commands after them use their results. With -trimpath, Go's cache serves the copy of
// the repository wherever it is. head reads all of its input, since the exit code of its writer would otherwise depend on
// which of the two is faster.
const shellPrelude = `exec 2>&1
head() { command head "$@" && cat >/dev/null; }
gyre() {
	if [ "$1" = build ]; then command gyre "$@"; else "$LIMITED" gyre "$@"; fi
}
go() {
	case $1:$2 in
	test:-C) command go test -C "$3" -trimpath -exec "$LIMITED" "${@:4}" ;;
	test:* | run:*) command go "$1" -trimpath -exec "$LIMITED" "${@:2}" ;;
	*) command go "$@" ;;
	esac
}
`

// limitedExec is the script that interrupts a command at the limit. If the command then ends, the script creates the
// file STOPPED and succeeds.
const limitedExec = `#!/bin/sh
timeout --signal INT --kill-after 60 "$LIMIT" "$@"
code=$?
case $code in
124) touch "$STOPPED" ;;
*) exit $code ;;
esac
`

// outcomesFile has a line "DIRECTORY: COMMAND => OUTCOME" for each documented command that does not exit with 0. The
// lines are sorted, so that a command can move to another page.
const outcomesFile = "cmd/gyre/testdata/documented-commands.txt"

// stillRunning is the outcome of a command that takes too long to wait for. It must only start, and stop on Ctrl-C.
// Write such a line by hand.
const stillRunning = "still running"

// An outcome whose command is gone shows, long before TestDocumentedCommandsRun would, that a command has been changed.
func TestOutcomesBelongToDocumentedCommands(t *testing.T) {
	isDocumented := map[string]bool{}
	for _, page := range pagesWithCommands(t) {
		for _, documented := range readCommands(t, page) {
			isDocumented[documented.dir+": "+documented.line] = true
		}
	}
	lines := slices.Collect(strings.Lines(cmdtest.ContentOf(t, outcomesFile)))
	if !slices.IsSorted(lines) {
		t.Errorf("the outcomes are out of order: run LC_ALL=C sort -o %[1]s %[1]s", outcomesFile)
	}
	for _, line := range lines {
		if command, _, _ := strings.Cut(line, " => "); !isDocumented[command] {
			t.Errorf("%s: no page has %q; correct or delete that line", outcomesFile, command)
		}
	}
}

// limitFor returns the seconds for which a command with the given outcome may run. Both limits are far from the times
// that the commands take, so the speed of the machine does not matter.
func limitFor(outcome string) string {
	if outcome == stillRunning {
		return "5"
	}
	return "900"
}

// tutorialsDir has the pages that TestTutorials follows. It also checks their output, and makes their edits.
const tutorialsDir = "docs/tutorials"

// TestDocumentedCommandsRun types the commands of each page, in their order, into a copy of the repository, and checks
// the exit code of each. It omits the tutorials, the blocks of the README that .ci/readme pastes, synopses, what is
// marked as needing something that CI lacks, and the commands that run this test. The exit code must be 0, unless
// testdata/documented-commands.txt has another, which -update records.
func TestDocumentedCommandsRun(t *testing.T) {
	longtest.Weekly(t, "it runs over a hundred commands")
	pages := slices.DeleteFunc(pagesWithCommands(t), func(page string) bool { return filepath.Dir(page) == tutorialsDir })
	shell := newDocumentedShell(t)
	recorded := cmdtest.ContentOf(t, outcomesFile)
	done := map[documentedCommand]bool{}
	for _, pasted := range commandsOf(strings.Join(shellBlock.FindAllString(cmdtest.ContentOf(t, "README.md"), -1), "\n")) {
		done[pasted] = true
	}
	var outcomes []string
	ran := 0
	for _, page := range pages {
		t.Run(page, func(t *testing.T) {
			ran++
			for _, documented := range readCommands(t, page) {
				runsThisTest := documented.dir == "." && strings.HasPrefix(documented.line, "go test ./...")
				if done[documented] || runsThisTest || documented.needs != "" || isSynopsis(documented.line) {
					continue
				}
				done[documented] = true
				key := fmt.Sprintf("%s: %s => ", documented.dir, documented.line)
				_, want, _ := strings.Cut("\n"+recorded, "\n"+key)
				want, _, _ = strings.Cut(want, "\n")
				have, output := shell.run(t, documented, limitFor(want))
				t.Log(key, have)
				isAllowed := slices.Contains([]string{"", "exit status 1", "exit status 3", stillRunning}, have)
				if !isAllowed || have != want && !*golden.Update {
					t.Errorf("%s: got %q, want %q\n%s", documented.line, have, want, output[max(0, len(output)-1000):])
				}
				if have != "" {
					outcomes = append(outcomes, key+have+"\n")
				}
			}
		})
	}
	if ran == len(pages) { // -run may select some of them.
		slices.Sort(outcomes)
		golden.CheckFile(t, outcomesFile, strings.Join(outcomes, ""))
	}
}

var shellBlock = regexp.MustCompile("(?ms)^```sh$.*?^```$")

// A documentedShell runs commands in a copy of the repository.
type documentedShell struct {
	*cmdtest.Shell
	root    string
	stopped string // the file STOPPED of limitedExec
}

func newDocumentedShell(t *testing.T) documentedShell {
	s := cmdtest.NewShell(t, "TMPDIR="+t.TempDir(), longtest.Variable+"=", cmdtest.BeGyre+"=")
	// Some commands run these tests, which would take BeGyre for themselves. So gyre must be the real program.
	check.Must(t, os.Remove(filepath.Join(s.Bin, "gyre")))
	if output, err := exec.Command("go", "build", "-o", s.Bin, "./cmd/gyre").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	limited, stopped := filepath.Join(s.Bin, "limited"), filepath.Join(s.Bin, "stopped")
	check.Must(t, os.CopyFS(s.Dir, os.DirFS(".")))
	check.Must(t, os.WriteFile(limited, []byte(limitedExec), 0o755))
	s.Env = append(s.Env, "LIMITED="+limited, "STOPPED="+stopped)
	return documentedShell{s, s.Dir, stopped}
}

// run runs a command for at most limit seconds, and says how it has ended, which is "" for exit code 0.
func (s documentedShell) run(t *testing.T, documented documentedCommand, limit string) (outcome, output string) {
	// An unfinished campaign leaves a journal, and whatever it had time to find. Neither may affect the next command.
	corpus := filepath.Join(s.root, "corpus")
	check.Must(t, errors.Join(os.RemoveAll(corpus), os.CopyFS(corpus, os.DirFS("corpus")), os.RemoveAll(s.stopped)))
	s.Dir = filepath.Join(s.root, documented.dir)
	printed := s.Run(t, "export LIMIT="+limit+"\n"+shellPrelude+documented.line)
	output = printed.Stdout
	_, notStopped := os.Stat(s.stopped)
	isBenchmark := strings.Contains(documented.line, "-bench")
	switch {
	case printed.Code != 0:
		return fmt.Sprint("exit status ", printed.Code), output
	case notStopped == nil:
		return stillRunning, output
	case strings.Contains(output, "no tests to run") && !isBenchmark:
		return "no tests to run", output
	}
	return "", output
}

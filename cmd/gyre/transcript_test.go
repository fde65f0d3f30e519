package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/internal/cli"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/golden"
	"gyre/internal/testkit/longtest"
)

// TestHelpMatchesTranscripts compares the complete output of the help, the lists and the completions.
func TestHelpMatchesTranscripts(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the transcripts have the paths and error messages of Unix")
	}
	checkTranscripts(t, "help", nil)
}

// TestProgramCommandsMatchTranscripts builds a small program, and compares the complete output of the commands that
// run it.
func TestProgramCommandsMatchTranscripts(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a program, and runs dozens of commands on it")
	cmdtest.NeedSandbox(t)
	checkTranscripts(t, "programs", runtimeMasks)
}

// TestGoTestCommandMatchesTranscripts compares the complete output of gyre test for a small module.
func TestGoTestCommandMatchesTranscripts(t *testing.T) {
	cmdtest.NeedSandbox(t)
	checkTranscripts(t, "gotest", runtimeMasks)
}

// TestRealCodeCommandsMatchTranscripts compares the complete output of the commands that compare OpenZiti's code with
// the model. A small stand-in takes the place of OpenZiti.
func TestRealCodeCommandsMatchTranscripts(t *testing.T) {
	longtest.BeforeMerge(t, "it builds and runs programs")
	cmdtest.NeedSandbox(t)
	checkTranscripts(t, "realcode", runtimeMasks, "../../internal/ziti/upstream/realcode/testdata/standin")
}

// checkTranscripts runs each .session file of a directory under testdata/transcripts, in a copy of that directory to
// which the files of moreDirs are added.
//
// In a transcript, a line that begins with "$ " is a command: gyre with arguments that spaces separate, or cat with one
// file. What follows is its standard output, its standard error with "! " before each line, and its exit code unless
// that is 0. To add a command, write its line, run the test with -update, and review the output.
func checkTranscripts(t *testing.T, name string, masks []cmdtest.Mask, moreDirs ...string) {
	t.Helper()
	cmdtest.OneGoroutine(t, "other tests run these commands, and this one is about what they print")
	source := filepath.Join("testdata", "transcripts", name)
	files, err := filepath.Glob(filepath.Join(source, "*.session"))
	if err != nil || len(files) == 0 {
		t.Fatal("no transcripts in", source, err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".session"), func(t *testing.T) {
			t.Parallel()
			shell := cmdtest.NewShell(t)
			for _, from := range append([]string{source}, moreDirs...) {
				check.Must(t, os.CopyFS(shell.Dir, os.DirFS(from)))
			}
			steps := cmdtest.ParseTranscript(cmdtest.ContentOf(t, file))
			for i, step := range steps {
				output := strings.ReplaceAll(runTranscriptCommand(t, shell, step.Command), shell.Dir, "DIR")
				steps[i].Output = cmdtest.Abbreviate(cmdtest.ApplyMasks(output, slices.Concat(clockMasks, masks))) + "\n"
			}
			golden.CheckFile(t, file, strings.TrimSuffix(steps.String(), "\n"))
		})
	}
}

// runTranscriptCommand runs one command and returns what the transcript shows of it.
func runTranscriptCommand(t *testing.T, shell *cmdtest.Shell, command string) string {
	t.Helper()
	if file, ok := strings.CutPrefix(command, "cat "); ok {
		text, err := os.ReadFile(filepath.Join(shell.Dir, file))
		if err != nil {
			return "[no such file]\n"
		}
		if strings.HasSuffix(file, ".html") {
			return cmdtest.PageContent(t, string(text))
		}
		return strings.TrimSuffix(string(text), "\n") + "\n"
	}
	printed := shell.Run(t, command)
	out := printed.Stdout
	for line := range strings.Lines(printed.Stderr) {
		if strings.HasPrefix(line, "gyre: ") { // The other lines show progress, which depends on the machine's speed.
			out += "! " + line
		}
	}
	if printed.Code != 0 {
		out += fmt.Sprintf("[exit %d]\n", printed.Code)
	}
	return out
}

const anyDuration = `[0-9][0-9.hmµn]*s`

// clockMasks hide the wall clock and facts about the machine.
var clockMasks = []cmdtest.Mask{
	{`(of virtual time +(?:in )?|simulated in |virtual in |\d events, )` + anyDuration, "${1}WALL"},
	{`((?:name="time|wall time)(?:" value="| \| |</dt><dd><bdi>))` + anyDuration, "${1}WALL"},
	{`wall +events`, "wall  events"},
	{anyDuration + ` +(\d+ +[0-9a-f]{16}\b)`, "WALL  $1"},
	{`[0-9.]+[kM]?(/s, | events/s)`, "RATE$1"},
	{regexp.QuoteMeta(cli.Version()), "VERSION"},
	{`\(\d+ runs?, ` + anyDuration + `\)`, "(N runs, WALL)"},
	{` (time|timestamp)="[^"]*"`, ` $1="WALL"`},
	{`(TimeUtc": )"[^"]*"`, `$1"WALL"`},
	{`\d{4}-\d\d-\d\d \d\d:\d\d UTC`, "WALL"},
	{`(?s)(--workers int.*?\(default\s+)\d+`, "${1}CPUS"},
}

// runtimeMasks hide what depends on the version of Go that has built a program, or on how long it has run.
var runtimeMasks = []cmdtest.Mask{
	{`(surroundings: \{).*?\}(\n|&#xA;|\\n)`, "$1...}$2"},
	{`\b[0-9a-f]{16}\b`, "HASH"},
	{`\bg\d+ +`, "gN "}, {`\bg\d+([:,])`, "gN$1"}, {`\(g\d+\)( ?) *`, "(gN)$1"},
	{`(?m)^ +passing `, "         passing "},
	{`\d+ (of \d+ schedules)`, "N $1"},
	{`(name="runs" value="|;seed +)\d+`, "${1}N"},
	{`(<failure message="failed: .{100}).*`, "$1..."},
	{`,"words":.*`, "..."},
	{`("wall_ms":)\d+`, "${1}WALL"},
	{` Try --for 1m\.`, ""},
	{`(?m)^((?:ok  |FAIL)\t\S+\t|--- [A-Z]+: \S+ \()[0-9.]+s`, "${1}WALL"},
}

package diagnose

import (
	"regexp"
	"slices"
	"strings"

	"gyre/internal/gosim/gotest/source"
	"gyre/internal/redact"
)

// An Action says what a line of go test -v means. The values are those of go test -json.
type Action string

// The actions of tests.
const (
	ActionRun    Action = "run"
	ActionPause  Action = "pause"
	ActionCont   Action = "cont"
	ActionAttr   Action = "attr"
	ActionOutput Action = "output"
	ActionPass   Action = "pass"
	ActionSkip   Action = "skip"
	ActionFail   Action = "fail"
)

// IsVerdict reports whether the action ends a test.
func (a Action) IsVerdict() bool { return a == ActionPass || a == ActionSkip || a == ActionFail }

// A LogLine is a line that go test -v prints for a test or one of its subtests.
type LogLine struct {
	Test   string // the full name, as in TestA/b
	Action Action
	Text   string // with its line break

	Key, Value string // for ActionAttr
}

// WithVerdict returns a line that ends a test, changed to have another verdict.
func (l LogLine) WithVerdict(verdict Action) LogLine {
	l.Text = strings.Replace(l.Text, strings.ToUpper(string(l.Action)), strings.ToUpper(string(verdict)), 1)
	l.Action = verdict
	return l
}

var (
	progressLine = regexp.MustCompile(`^=== (RUN|PAUSE|CONT|NAME) +(\S*)\n`)
	attrLine     = regexp.MustCompile(`^=== ATTR +(\S+) (\S*) (.*)\n`)
	verdictLine  = regexp.MustCompile(`^ *--- (PASS|SKIP|FAIL): (\S+) \(.*\)\n`)
	// unfinishedLine matches output without a line break, and the start of the line of package testing that follows it.
	unfinishedLine = regexp.MustCompile(`(?m)^(\S.*?)((?:=== [A-Z]+ +|--- [A-Z]+: )(?:Test|Fuzz|Example))`)
)

// ParseLog returns the lines that the test and its subtests have printed, among the output of a run with -test.v. The
// lines with which the test itself begins and ends are left out.
func (t Test) ParseLog(output string) (lines []LogLine) {
	ended := false // the verdict of the test itself has been printed
	for _, line := range t.allLogLines(output) {
		isOwnMarker := line.Test == t.Name && (line.Action == ActionRun || line.Action.IsVerdict())
		switch {
		case isOwnMarker:
			ended = ended || line.Action.IsVerdict()
		// Only the verdicts of its subtests follow that of the test. The rest is from TestMain or the leak check.
		case t.includes(line.Test) && (!ended || line.Action.IsVerdict()):
			lines = append(lines, line)
		}
	}
	return lines
}

// allLogLines splits the output of the test's process into lines, and gives each its test and its action.
func (t Test) allLogLines(output string) (lines []LogLine) {
	// If output lacks its final line break, add one, so that the markers of package testing always begin a line.
	output = unfinishedLine.ReplaceAllString(t.Package.RewritePaths(redact.Patterns(source.Printable(output))), "$1\n$2")
	current := "" // the test to which plain output belongs
	for text := range strings.Lines(output) {
		line := LogLine{Test: current, Action: ActionOutput, Text: text}
		// Both patterns capture an action and the name of a test, as in "=== RUN TestA" and "--- PASS: TestA".
		if m := progressLine.FindStringSubmatch(text); m != nil {
			current = m[2]
			if m[1] == "NAME" { // It only says whose output follows, as LogLine.Test does.
				continue
			}
			line.Test, line.Action = current, Action(strings.ToLower(m[1]))
		} else if m := attrLine.FindStringSubmatch(text); m != nil {
			current, line = m[1], LogLine{m[1], ActionAttr, text, m[2], m[3]}
		} else if m := verdictLine.FindStringSubmatch(text); m != nil && t.includes(m[2]) {
			line.Test, line.Action = m[2], Action(strings.ToLower(m[1]))
		}
		lines = append(lines, line)
	}
	return lines
}

// includes reports whether name is that of the test or of one of its subtests.
func (t Test) includes(name string) bool {
	return name == t.Name || strings.HasPrefix(name, t.Name+"/")
}

// FailedSubtests returns the verdicts of the failed subtests of a test, each before that of its parent.
func FailedSubtests(test, output string) (lines []LogLine) {
	for text := range strings.Lines(source.Printable(output)) {
		m := verdictLine.FindStringSubmatch(text)
		if m != nil && m[1] == "FAIL" && strings.HasPrefix(m[2], test+"/") {
			lines = append(lines, LogLine{Test: m[2], Action: ActionFail, Text: text})
		}
	}
	slices.Reverse(lines)
	return lines
}

// RunningSubtests returns the innermost subtests that were running when a process with -test.v ended.
func (t Test) RunningSubtests(o *Outcome) (names []string) {
	for _, line := range t.allLogLines(o.Verbose) {
		_, hasEnded := o.Reports.Results[line.Test]
		switch {
		case hasEnded || line.Test == t.Name || !t.includes(line.Test):
		case line.Action == ActionRun || line.Action == ActionCont:
			names = slices.DeleteFunc(names, func(parent string) bool { return strings.HasPrefix(line.Test, parent+"/") })
			names = append(names, line.Test)
		case line.Action == ActionPause:
			names = slices.DeleteFunc(names, func(name string) bool { return name == line.Test })
		}
	}
	return names
}

// UnprintedMessages returns the messages of the failed checks that are missing from the output, in the layout of go
// test. Package testing prints those of a test only when it has ended.
func (t Test) UnprintedMessages(o *Outcome) string {
	const maxMessages = 10
	var messages []string
	current := t.Name
	for _, f := range o.Reports.Failures {
		first, _, _ := strings.Cut(f.Message, "\n")
		if f.Consequence || !t.runs(f.Test) || strings.Contains(o.Output, first) || len(messages) == maxMessages {
			continue
		}
		header, indent := "", "    "
		if f.Test != t.Name {
			indent += indent
		}
		if f.Test != current && f.Test != t.Name {
			header = "    --- FAIL: " + f.Test + "\n"
		}
		text := strings.ReplaceAll(strings.TrimRight(f.Message, " \n"), "\n", "\n"+indent)
		messages, current = append(messages, header+indent+text+"\n"), f.Test
	}
	return strings.Join(messages, "")
}

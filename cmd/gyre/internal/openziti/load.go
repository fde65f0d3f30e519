package openziti

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/textfile"
	"gyre/internal/ziti/campaign/suite"
	"gyre/internal/ziti/report/lists"
	"gyre/scenarios"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
)

// maxScenarioSize is the size limit of a scenario file, in bytes.
const maxScenarioSize = 1 << 20

// standardInput is the file name that stands for standard input.
const standardInput = textfile.StandardInput

// FindScenario returns the built-in scenario with this name or, if there is none, the file with this path. The
// name - stands for standard input.
func FindScenario(name string) (scenarios.File, error) {
	if file, ok := scenarios.Load(name); ok {
		file.Name += ".txt"
		return file, nil
	}
	text, err := readScenarioFile(name)
	if name == standardInput {
		name = "stdin.txt"
	}
	return scenarios.File{Name: name, Text: text}, err
}

// SavedByTest returns a file that package gyretest has saved. ok is false if its scenario is not one of the model.
func SavedByTest(path string) (file scenarios.File, ok bool) {
	saved, err := finding.Read(path)
	if err == nil {
		_, err = plan.Parse(path, saved.Body)
	}
	return scenarios.File{Name: path, Text: saved.Text}, err == nil
}

// propertyOf returns the built-in property that a cause is about, or "".
func propertyOf(cause finding.Cause) string {
	for _, p := range checker.AllProperties() {
		if cause.IsKind(p.Name) {
			return p.Name
		}
	}
	return ""
}

// parseSavedByTest parses the scenario in a file that package gyretest has saved for a cause.
func parseSavedByTest(name string, cause finding.Cause, body string) (*plan.Plan, error) {
	if propertyOf(cause) == "" && !cause.IsKind(verdict.Fault) {
		return nil, cli.Exit(cli.Inconclusive, fmt.Errorf("%s: the check %s is not built in: run the test that has it",
			name, cmp.Or(cause.Kind, cause.String())))
	}
	p, err := plan.Parse(name, body)
	if err != nil {
		return nil, cli.Exit(cli.BadUsage, err)
	}
	return p, nil
}

// loadScenario finds and parses a scenario of the model, which may be a saved failure.
func loadScenario(name string) (*plan.Plan, error) {
	file, err := FindScenario(name)
	if err != nil {
		return nil, err
	}
	return parseScenario(file)
}

// parseScenario parses a scenario of the model, or extracts it from a corpus file. If the file is of another kind,
// the error says so instead of listing syntax errors.
func parseScenario(file scenarios.File) (*plan.Plan, error) {
	file.Text = textfile.Plain(file.Text)
	if strings.HasPrefix(file.Text, "gyre.schedule/") {
		return nil, cli.Usage("%s is a saved schedule of a test, which runs only from its file in testdata/gyre",
			file.Name)
	}
	if corpusfile.Is(file.Text) {
		e, err := corpusfile.Parse(file.Name, file.Text)
		if err != nil {
			return nil, cli.Exit(cli.BadUsage, err)
		}
		if isBuiltIn := verdict.About(e.Property).Why != "" || e.Property == verdict.Fault || e.Limits != ""; !isBuiltIn {
			return nil, cli.Exit(cli.Inconclusive, fmt.Errorf("%s: the check %s is not built in: run the test that has it (%s)",
				file.Name, e.Property, e.Found))
		}
		return e.Plan, nil
	}
	if record, body, err := finding.Split(file.Text); err == nil && !record.Cause.IsZero() {
		return parseSavedByTest(file.Name, record.Cause, body)
	}
	plan, err := plan.Parse(file.Name, file.Text)
	if err != nil {
		if isProse(file.Text) { // The parser would list all directives for each of its lines.
			err = errors.Join(fmt.Errorf("scenario %s: probably not a scenario: no line begins with a directive "+
				"(have: gyre list faults)", file.Name), mistakesIn(err)[0])
		}
		return nil, cli.Exit(cli.BadUsage, withExample(err))
	}
	return plan, nil
}

const exampleScenario = `a scenario looks like this:
    cluster controllers=3 routers=1
    service web on rtr1
    10m crash leader for=30s
    11m slow rtr1->ctl1 by=200ms for=1m
    settle 45m`

func mistakesIn(err error) []error {
	var joined interface{ Unwrap() []error }
	if errors.As(err, &joined) {
		return joined.Unwrap()
	}
	return []error{err}
}

// withExample returns the first few of several mistakes in a scenario, and a correct scenario to start from.
func withExample(err error) error {
	const most = 5
	mistakes := mistakesIn(err)
	switch {
	case len(mistakes) == 1:
		return err
	case len(mistakes) > most:
		return fmt.Errorf("%w\nthere are more mistakes; %s", errors.Join(mistakes[:most]...), exampleScenario)
	}
	return fmt.Errorf("%w\n%s", err, exampleScenario)
}

// isProse reports whether a text is most likely no scenario at all: it has at least three lines, and none begins with a
// directive, or with a time and a directive. Comments and expectations do not count.
func isProse(text string) bool {
	verbs := map[string]bool{}
	for _, d := range plan.Directives() {
		verbs[d.Verb] = true
	}
	directives, others := 0, 0
	for line := range strings.Lines(text) {
		words := strings.Fields(strings.TrimLeft(line, "> \t"))
		if len(words) == 0 || strings.HasPrefix(words[0], "#") {
			continue
		}
		if words[0] == "expect" {
			break
		}
		if verbs[words[0]] || len(words) > 1 && verbs[words[1]] {
			directives++
		} else {
			others++
		}
	}
	return others >= 3 && directives == 0
}

// readScenarioFile returns the text of a scenario file or of standard input. If no such file exists, path may name a
// scenario that is embedded in the command. Failing that, the error says what is known about an issue of OpenZiti with
// that name, or suggests the closest built-in scenario.
func readScenarioFile(path string) (string, error) {
	if path == standardInput {
		return readFile("scenario", path, maxScenarioSize, "give one that is shorter")
	}
	_, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		if text, ok := scenarios.AtPath(filepath.ToSlash(path)); ok {
			return text, nil
		}
		if c, ok := suite.Lookup(path); ok { // gyre compare names these as examples.
			return c.Scenario, nil
		}
		if aboutIssue := lists.Reported(path); aboutIssue != "" {
			return "", cli.Usage("%s", aboutIssue)
		}
		if isBareName := !strings.ContainsAny(path, "/."); isBareName {
			return "", cli.Usage("unknown scenario %q%s", path, cli.Near(path, builtinNames(), "all: gyre list scenarios"))
		}
		if beside, _ := filepath.Glob(filepath.Join(filepath.Dir(path), "*")); cli.Closest(path, beside) != "" {
			return "", cli.Usage("scenario %s: there is no such file (did you mean %s?)", path, cli.Closest(path, beside))
		}
	}
	return readFile("scenario", path, maxScenarioSize, "give a readable file, or a name from: gyre list scenarios")
}

// readFile returns the text of a file or of standard input, which may have at most maxBytes. In errors, what names
// the kind of file and help says what to do.
func readFile(what, path string, maxBytes int64, help string) (string, error) {
	text, err := textfile.Read(path, maxBytes)
	if errors.Is(err, textfile.LongError{Most: maxBytes}) {
		help = "make it shorter"
	}
	if err != nil {
		return "", cli.Usage("%s %s: %w (%s)", what, path, withoutPath(err), help)
	}
	return text, nil
}

// withoutPath strips the operation and path from a file error, which the message has already.
func withoutPath(err error) error {
	if p := (*fs.PathError)(nil); errors.As(err, &p) {
		return p.Err
	}
	return err
}

// builtinNames lists the names of the built-in scenarios.
func builtinNames() []string {
	var names []string
	for _, f := range append(scenarios.Builtin(), scenarios.BugStories()...) {
		names = append(names, f.Name)
	}
	return names
}

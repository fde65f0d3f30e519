package main

import (
	"errors"
	"io/fs"
	"os"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/textfile"
	"gyre/internal/ziti/report/lists"
	"gyre/scenarios"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
)

// fileMax bounds a scenario file.
const fileMax = 1 << 20

// standardInput is the file name that stands for standard input.
const standardInput = textfile.StandardInput

// find returns the text of a scenario. It looks for a built-in one of that name, then for a file; - is standard input.
func find(name string) (scenarios.File, error) {
	if file, ok := scenarios.Load(name); ok {
		file.Name += ".txt"
		return file, nil
	}
	text, err := read(name)
	if name == standardInput {
		name = "stdin.txt"
	}
	return scenarios.File{Name: name, Text: text}, err
}

// load returns the plan of a scenario or of a saved failure.
func load(name string) (*plan.Plan, error) {
	file, err := find(name)
	if err != nil {
		return nil, err
	}
	return parse(file)
}

func parse(file scenarios.File) (*plan.Plan, error) {
	if strings.HasPrefix(file.Text, "gyre.schedule/") {
		return nil, cli.Usage("%s is a saved schedule of a test: gyre test -v in its package shows it step by step", file.Name)
	}
	if corpusfile.Is(file.Text) {
		e, err := corpusfile.Parse(file.Name, file.Text)
		if err != nil {
			return nil, cli.Exit(cli.BadUsage, err)
		}
		return e.Plan, nil
	}
	plan, err := plan.Parse(file.Name, file.Text)
	if err != nil {
		if isProse(file.Text) { // The parser would list all directives for each of its lines.
			return nil, cli.Usage("scenario %s: probably not a scenario: most lines begin with no directive "+
				"(have: gyre list faults)", file.Name)
		}
		return nil, cli.Exit(cli.BadUsage, err)
	}
	return plan, nil
}

// isProse reports whether a text is most likely no scenario at all: at least three of its lines, and more than half of
// them, begin with neither a directive nor a time and a directive. Comments and expectations do not count.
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
	return others >= 3 && others > directives
}

// read returns the text of a scenario file.
func read(path string) (string, error) {
	if path == standardInput {
		return readFile("scenario", path, fileMax, "give one that is shorter")
	}
	_, err := os.Stat(path)
	if text := lists.Reported(path); text != "" && errors.Is(err, fs.ErrNotExist) {
		return "", cli.Usage("%s", text)
	}
	if errors.Is(err, fs.ErrNotExist) && !strings.ContainsAny(path, "/.") {
		return "", cli.Usage("unknown scenario %q%s", path, cli.Near(path, builtin(), "all: gyre list scenarios"))
	}
	return readFile("scenario", path, fileMax, "give a readable file, or a name from: gyre list scenarios")
}

// readFile returns the text of a file, or of standard input. Its errors say what is wrong with the path and what to do.
func readFile(what, path string, most int64, help string) (string, error) {
	text, err := textfile.Read(path, most)
	if errors.Is(err, textfile.LongError{Most: most}) {
		help = "make it shorter"
	}
	if err != nil {
		return "", cli.Usage("%s %s: %w (%s)", what, path, reason(err), help)
	}
	return text, nil
}

// reason strips the operation and path from a file error, which the message has already.
func reason(err error) error {
	if p := (*fs.PathError)(nil); errors.As(err, &p) {
		return p.Err
	}
	return err
}

// builtin lists the names of the built-in scenarios.
func builtin() []string {
	var names []string
	for _, f := range append(scenarios.Builtin(), scenarios.BugStories()...) {
		names = append(names, f.Name)
	}
	return names
}

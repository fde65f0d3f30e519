package explanation

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/explain"
	"gyre/scenarios/plan"
)

// These limits keep a brief description on one screen.
const (
	briefEvents        = 6
	briefScenarioLines = 12 // if a file has the rest
	briefMessageLines  = 8
)

// Brief describes a failure on one screen of go test: what has happened, porcupine's verdict, the scenario, and one
// cycle of a spin or else the events behind it. origin says where the scenario comes from. It runs the scenario.
func (f *Failure) Brief(origin string, width int) string {
	var b strings.Builder
	var events *explain.Explanation
	line := func(text string) { b.WriteString(cli.Hang(cli.Printable(text), width, len(indent))) }
	if f.IsOfCheck {
		lines := strings.Split(strings.TrimSpace(f.Text), "\n")
		line(fmt.Sprintf("%s: %s fails in %s: %s", f.State, f.Sign, f.Label(), cli.Truncate(lines[0], 4*width, "...")))
		b.WriteString(indented(lines[1:], briefMessageLines))
		_, events, _ = f.describe(maxEvents, false)
	} else {
		var text string
		text, events = f.describeBriefly()
		title := fmt.Sprintf("%s: %s. %s", f.State, Cause{f}.Title(), Sentence(text))
		if f.Sign == "no-spin" { // The text says the same as the title.
			title = fmt.Sprintf("%s: %s in %s: %s.", f.State, f.Sign, f.Label(), text)
		}
		line(strings.Join(slices.Concat([]string{title}, f.secondOpinion(), f.Notes), " "))
	}
	line("Scenario (" + origin + "):")
	lines, most := scenarioLines(f.Plan), briefScenarioLines
	if f.File == "" {
		most = len(lines)
	}
	b.WriteString(indented(lines, most))
	if events != nil {
		line(events.Summary + ":")
		for i := range events.Steps {
			events.Steps[i].At = events.Steps[i].At.Truncate(time.Millisecond)
		}
		events.Summary = ""
		b.WriteString(strings.Join(events.AllLines(width), "\n") + "\n")
	}
	if f.Command != "" {
		b.WriteString("reproduce: " + cli.Printable(f.Command) + "\n")
	}
	return b.String()
}

func (f *Failure) describeBriefly() (text string, events *explain.Explanation) {
	if o, err := f.run(); err == nil && f.Text == "" && o.Breaks(f.Sign) {
		if v := o.Explain(f.Sign).Report.Verdict(f.Sign); v.Dispute != nil {
			return v.Sentence().Brief(), BriefCycle(&v, o.Names, "")
		}
	}
	text, events, _ = f.describe(briefEvents, false)
	return text, events
}

// indented returns the first lines of a list, and counts the others.
func indented(lines []string, most int) (text string) {
	for i, line := range lines {
		if i == most {
			return text + indent + "(" + cli.Plural(len(lines)-most, "more line") + ")\n"
		}
		text += indent + cli.Printable(line) + "\n"
	}
	return text
}

// scenarioLines returns the lines of a scenario, without comments and expectations.
func scenarioLines(p *plan.Plan) (lines []string) {
	for line := range strings.Lines(display.Scenario(p.WithoutExpectations())) {
		if line := strings.TrimSpace(line); line != "" && line[0] != '#' {
			lines = append(lines, alignDirective(line))
		}
	}
	return lines
}

package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/ziti/clusterlog/known"
	"gyre/internal/ziti/clusterlog/message"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// knownBugsText returns the report's paragraphs that name, for each oscillating finding, the most similar known
// OpenZiti bug, with advice. Each bug is mentioned once, and so is the lack of a match.
func knownBugsText(findings []oscillation.Finding) string {
	var b strings.Builder
	mentioned := map[string]bool{}
	for i := range findings {
		if !findings[i].Oscillates() {
			continue
		}
		bug, similarity := known.Nearest(&findings[i])
		if bug == nil {
			// The empty name stands for "no match", so that this too is mentioned only once.
			bug = &known.Bug{}
		}
		if mentioned[bug.Name] {
			continue
		}
		mentioned[bug.Name] = true
		if bug.Name == "" {
			fmt.Fprintf(&b, "\n%s looks like no known bug.\n", findings[i].Names)
			continue
		}
		// bug.Like names other bugs that look the same in a log.
		names := strings.Join(append([]string{bug.Name}, bug.Like...), " or ")
		text := fmt.Sprintf("%s looks like %s (%d%%): %s", findings[i].Names, names, similarity, bug.Why)
		writeAdvice(&b, text, bug, 0)
	}
	return b.String()
}

// likelyCausesText gives the likely cause of each missing or orphaned terminator, with advice. Each cause is
// mentioned once.
func likelyCausesText(findings []oscillation.Finding) string {
	var b strings.Builder
	mentioned := map[*known.Bug]bool{}
	for i := range findings {
		f := &findings[i]
		bug := known.Explain(f)
		if bug == nil || mentioned[bug] {
			continue
		}
		mentioned[bug] = true
		text := fmt.Sprintf("%s, likely cause: %s", f.Names, bug.Why)
		if bug.Name != "" {
			text = fmt.Sprintf("%s looks like %s: %s", f.Names, bug.Name, bug.Why)
		}
		if f.SDK != "" {
			text += fmt.Sprintf(" The program uses %s.", f.SDK)
		}
		writeAdvice(&b, text, bug, 0)
	}
	return b.String()
}

// cluesText returns the report's paragraphs about clues: known diagnostic messages that were found in text logs.
// For a message with one possible cause it states the cause; for one with several it lists them. No cause is
// repeated.
func cluesText(detector *oscillation.Detector) string {
	var b strings.Builder
	mentioned := map[string]bool{}
	for _, c := range detector.Clues() {
		causes := slices.DeleteFunc(slices.Clone(c.Causes), func(c message.Cause) bool { return mentioned[c.Why] })
		if len(causes) == 0 {
			continue
		}
		for _, cause := range causes {
			mentioned[cause.Why] = true
		}
		sentence := fmt.Sprintf("The log says %q, %s.", cmp.Or(c.Quote, c.Text), occurrencesText(&c, detector.Layout()))
		if c.Sure != "" { // what the message means whatever its cause
			sentence = c.Sure + " " + sentence
		}
		if len(c.Causes) == 1 {
			causes[0].If = "" // there is no other cause to distinguish it from
			writeAdvice(&b, causes[0].Why+" "+sentence, causeAsBug(&causes[0]), 0)
			continue
		}
		sentence += " That has several known causes, the most likely first:"
		b.WriteString("\n" + cli.Hang(sentence, min(cli.Width(cli.PageWidth), cli.PageWidth), 0))
		for _, cause := range causes {
			writeAdvice(&b, "- "+cause.Why, causeAsBug(&cause), 2)
		}
	}
	return b.String()
}

// occurrencesText says how often a message occurred and when it last did, as in "3 times until 12:00:05".
func occurrencesText(c *oscillation.Clue, layout string) string {
	times, when := "once", " at "
	if c.Times > 1 {
		times, when = cli.Plural(int(c.Times), "time"), " until "
	}
	if c.To.IsZero() {
		return times
	}
	return times + when + c.To.Format(layout)
}

// causeAsBug converts a message's cause to the form that writeAdvice takes.
func causeAsBug(c *message.Cause) *known.Bug {
	return &known.Bug{Scenario: c.Scenario, Why: c.Why, Versions: c.Versions(), Until: c.Until, If: c.If}
}

// writeAdvice writes text, followed by a labelled line for each known fact about the bug: how to recognize it, the
// affected versions, the workaround, and the command that simulates it.
func writeAdvice(b *strings.Builder, text string, bug *known.Bug, indent int) {
	b.WriteString("\n" + cli.Hang(text, min(cli.Width(cli.PageWidth), cli.PageWidth), indent))
	compare := ""
	if bug.Scenario != "" {
		compare = "gyre run " + bug.Scenario
	}
	if bug.Release != "" {
		compare += " -a " + bug.Release
	}
	for _, line := range [][2]string{
		{"likely if", bug.If}, {"versions", bug.Versions}, {"workaround", bug.Until}, {"compare", compare},
	} {
		if line[1] != "" {
			fmt.Fprintf(b, "  %-10s  %s", line[0], cli.Hang(line[1], min(cli.Width(cli.PageWidth), cli.PageWidth), 14))
		}
	}
}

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

// looksLike says which known bugs the findings look like, and what to do about each.
func looksLike(findings []oscillation.Finding) string {
	var b strings.Builder
	told := map[string]bool{}
	for i := range findings {
		if !findings[i].Oscillates() {
			continue
		}
		bug, near := known.Nearest(&findings[i])
		if bug == nil {
			bug = &known.Bug{}
		}
		if told[bug.Name] {
			continue
		}
		told[bug.Name] = true
		if bug.Name == "" {
			fmt.Fprintf(&b, "\n%s looks like no known bug.\n", findings[i].Names)
			continue
		}
		names := strings.Join(append([]string{bug.Name}, bug.Like...), " or ")
		text := fmt.Sprintf("%s looks like %s (%d%%): %s", findings[i].Names, names, near, bug.Why)
		advise(&b, text, bug, 0)
	}
	return b.String()
}

// causes says why terminators may be missing or left over, and what helps.
func causes(findings []oscillation.Finding) string {
	var b strings.Builder
	told := map[*known.Bug]bool{}
	for i := range findings {
		f := &findings[i]
		bug := known.Explain(f)
		if bug == nil || told[bug] {
			continue
		}
		told[bug] = true
		text := fmt.Sprintf("%s, likely cause: %s", f.Names, bug.Why)
		if bug.Name != "" {
			text = fmt.Sprintf("%s looks like %s: %s", f.Names, bug.Name, bug.Why)
		}
		if f.SDK != "" {
			text += fmt.Sprintf(" The program uses %s.", f.SDK)
		}
		advise(&b, text, bug, 0)
	}
	return b.String()
}

// clues says what the messages of ordinary logs mean.
func clues(j *oscillation.Judge) string {
	var b strings.Builder
	told := map[string]bool{}
	for _, c := range j.Clues() {
		causes := slices.DeleteFunc(slices.Clone(c.Causes), func(c message.Cause) bool { return told[c.Why] })
		if len(causes) == 0 {
			continue
		}
		for _, cause := range causes {
			told[cause.Why] = true
		}
		says := fmt.Sprintf("The log says %q, %s.", cmp.Or(c.Quote, c.Text), often(&c, j.Layout()))
		if c.Sure != "" {
			says = c.Sure + " " + says
		}
		if len(c.Causes) == 1 {
			causes[0].If = "" // there is nothing to tell it from
			advise(&b, causes[0].Why+" "+says, bugOf(&causes[0]), 0)
			continue
		}
		says += " It does not tell the cause. These are known, the likely one first:"
		b.WriteString("\n" + cli.Hang(says, min(cli.Width(cli.PageWidth), cli.PageWidth), 0))
		for _, cause := range causes {
			advise(&b, "- "+cause.Why, bugOf(&cause), 2)
		}
	}
	return b.String()
}

// often says how many times the log has a message, and until when.
func often(c *oscillation.Clue, layout string) string {
	times, when := "once", " at "
	if c.Times > 1 {
		times, when = cli.Plural(int(c.Times), "time"), " until "
	}
	if c.To.IsZero() {
		return times
	}
	return times + when + c.To.Format(layout)
}

// bugOf returns what is known of a cause as of a bug.
func bugOf(c *message.Cause) *known.Bug {
	return &known.Bug{Scenario: c.Scenario, Why: c.Why, Versions: c.Versions(), Until: c.Until, If: c.If}
}

// advise prints what is known about a bug.
func advise(b *strings.Builder, text string, bug *known.Bug, indent int) {
	b.WriteString("\n" + cli.Hang(text, min(cli.Width(cli.PageWidth), cli.PageWidth), indent))
	compare := ""
	if bug.Scenario != "" {
		compare = "gyre run " + bug.Scenario
	}
	if bug.Release != "" {
		compare += " -a " + bug.Release
	}
	for _, line := range [][2]string{
		{"this if", bug.If}, {"versions", bug.Versions}, {"until then", bug.Until}, {"compare", compare},
	} {
		if line[1] != "" {
			fmt.Fprintf(b, "  %-10s  %s", line[0], cli.Hang(line[1], min(cli.Width(cli.PageWidth), cli.PageWidth), 14))
		}
	}
}

package ci

import (
	"fmt"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/display"
)

// SummaryMax is the maximum length of a summary in bytes. GitHub drops the summary of a step that is over 1 MiB. The
// rest is left for other commands of the step.
const SummaryMax = 1_000_000

// Limits for one finding, so that no finding takes all the room.
const (
	planMax    = 8_000
	diagramMax = 20_000 // Mermaid draws nothing that is longer than 50,000
	rowsMax    = 200
	cellMax    = 160
	triesMax   = 50 // after this many findings that did not fit, the others are not tried
)

// Limits for problems, so that they leave room for the findings.
const (
	groupsMax = 10
	itemsMax  = 50
	itemMax   = 400
)

// boundedWriter collects a summary without exceeding its size limit.
type boundedWriter struct {
	b    strings.Builder
	room int // bytes left
}

// add writes a block completely or not at all.
func (p *boundedWriter) add(block string) bool {
	if len(block) > p.room {
		return false
	}
	p.room -= len(block)
	p.b.WriteString(block)
	return true
}

// Summary renders a report as GitHub Markdown of at most SummaryMax bytes: the outcome, a table of the findings,
// the scenario and a diagram for each, and the totals. It says how many findings did not fit.
func Summary(r *Report) string {
	w := &boundedWriter{room: SummaryMax - 1000} // room for the line that says what was omitted
	mark := "✅"
	if r.Failed() {
		mark = "❌"
	} else if r.Tolerates {
		mark = "⚠️"
	}
	if r.Night != nil {
		w.add(r.Night.Markdown() + "### Details\n\n")
	} else {
		outcome := r.Outcome()
		if r.HasPassed() && r.Seeds > 0 && !r.Tests { // A green campaign counts only its known findings.
			outcome = "passed, " + outcome
		}
		w.add(fmt.Sprintf("## %s %s: %s\n\n", mark, escapeMarkdown(r.Tool), outcome))
	}
	for i, n := range r.AllNotices() {
		if i == rowsMax || !w.add(fmt.Sprintf("> %s\n\n", escapeMarkdown(n.Text))) {
			break
		}
	}

	for _, c := range r.Causes {
		title := escapeMarkdown(fmt.Sprintf("%s: %s", c.State, c.Title))
		w.add(fmt.Sprintf("### %s\n\n%s", title, codeBlock("text", truncate(c.Text, planMax))))
	}
	if r.Causes != nil {
		w.add("<details><summary>Each finding</summary>\n\n")
	}
	writeProblems(w, r)
	writeFailures(w, r)
	if r.Causes != nil {
		w.b.WriteString("</details>\n\n") // The limit leaves room for this.
	}
	writeTolerated(w, r)
	writeIncomplete(w, r)
	writeFacts(w, r)
	return w.b.String()
}

// writeProblems lists what has no verdict, grouped by reason.
func writeProblems(w *boundedWriter, r *Report) {
	groups := r.ProblemGroups()
	for _, g := range groups[:min(len(groups), groupsMax)] {
		w.add(escapeMarkdown(g.Heading) + "\n\n")
		for _, c := range g.Cases[:min(len(g.Cases), itemsMax)] {
			if item := escapeMarkdown(truncate(c.ProblemItem(), itemMax)); item != "" {
				w.add("- " + item + "\n")
			}
		}
		if more := len(g.Cases) - itemsMax; more > 0 {
			w.add(fmt.Sprintf("- and %d more\n", more))
		}
		w.add("\n")
	}
	if more := len(groups) - groupsMax; more > 0 {
		w.add(fmt.Sprintf("The output of the command has %s.\n\n", cli.Plural(more, "more reason")))
	}
}

// writeFailures writes a table of the cases that fail the job, and then the details of as many of them as fit. It says
// how many did not.
func writeFailures(w *boundedWriter, r *Report) {
	failed := r.casesWhere(func(c *Case) bool { return c.Status.Failed() && c.Problem == nil })
	writeTable(w, r, failed)
	omitted := 0
	for _, c := range failed {
		written := false
		if omitted <= triesMax { // A shorter one may still fit after one that did not.
			written = w.add(r.renderDetails(c))
		}
		if !written {
			omitted++
		}
	}
	if omitted > 0 { // This line bypasses the limit, which leaves room for it.
		fmt.Fprintf(&w.b, "\nA summary is limited to 1 MiB, so it omits %s. The corpus has all findings.\n\n",
			cli.Plural(omitted, "finding"))
	}
}

// writeTolerated writes a collapsed section with the skipped checks and the findings that do not fail the job.
func writeTolerated(w *boundedWriter, r *Report) {
	tolerated := r.casesWhere(func(c *Case) bool { return c.Status > Holds && !c.Status.Failed() && c.Problem == nil })
	if len(tolerated) > 0 {
		w.add(fmt.Sprintf("<details><summary>%s</summary>\n\n", r.outcomeOf(tolerated)))
		writeTable(w, r, tolerated)
		for _, c := range tolerated[:min(len(tolerated), rowsMax)] {
			if c.Finding != nil {
				w.add(renderBriefly(c))
			}
		}
		w.add("</details>\n\n")
	}
}

func (r *Report) outcomeOf(cases []*Case) string {
	some := Report{Tests: r.Tests}
	for _, c := range cases {
		some.Cases = append(some.Cases, *c)
	}
	return some.Outcome()
}

// writeTable writes a Markdown table with one row for each case. After rowsMax rows, or when the summary is full,
// a last row counts the remaining cases.
func writeTable(w *boundedWriter, r *Report, cases []*Case) {
	if len(cases) == 0 {
		return
	}
	head, row := findingsHead, (*Case).findingsRow
	if r.Tests {
		head, row = testsHead, (*Case).testsRow
	}
	w.add(head)
	for i, c := range cases {
		if written := i < rowsMax && w.add(row(c)); !written {
			w.add(overflowRow(head, len(cases)-i))
			break
		}
	}
	w.add("\n")
}

// overflowRow returns the last row of a Markdown table with the given head, which says how many rows were omitted.
func overflowRow(head string, omitted int) string {
	columns := strings.Count(head, "|")/2 - 1 // head has two lines, each with one bar more than there are columns
	emptyCells := strings.Repeat(" |", columns-2)
	return fmt.Sprintf("| … | %d more |%s\n", omitted, emptyCells)
}

const findingsHead = "| | algorithm | violates | evidence | class | runs | directives | file |\n" +
	"|---|---|---|---|---|--:|--:|---|\n"

func (c *Case) findingsRow() string {
	b := c.Bucket
	return tableRow(c.Label(), b.Algorithm, b.Property, display.Evidence(b.Rung), b.Class, countOrBlank(c.Runs),
		countOrBlank(uint64(c.Size)), c.File)
}

// tableRow returns one row of a Markdown table, with its cells escaped.
func tableRow(cells ...string) string {
	row := "|"
	for _, cell := range cells {
		row += " " + tableCell(cell) + " |"
	}
	return row + "\n"
}

func countOrBlank(n uint64) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprint(n)
}

// renderDetails returns a collapsible Markdown section for one finding, with its explanation, the command that
// reproduces it, the scenario and a diagram. Long parts are truncated, and an oversized diagram is omitted.
func (r *Report) renderDetails(c *Case) string {
	var b strings.Builder
	name := display.Bucket(c.Bucket)
	if r.Tests {
		// For Go tests, Class holds the name of the test and Algorithm its package.
		name = c.Bucket.Class + " (" + c.Bucket.Algorithm + ")"
	}
	if name == "" {
		name = c.File
	}
	if blame := c.blame(); blame.IsKnown() {
		name += ", " + blame.String()
	}
	fmt.Fprintf(&b, "<details><summary><b>%s</b> %s</summary>\n\n", escapeHTML(c.Label()), escapeHTML(name))
	if strings.Contains(c.Text, "\n") { // such as the output of a test
		b.WriteString(codeBlock("text", truncate(c.Text, planMax)))
	} else if c.Text != "" {
		fmt.Fprintf(&b, "%s\n\n", escapeMarkdown(c.Text))
	}
	writeRemarks(&b, c)
	if lines := c.blame().Details(explanationWidth); len(lines) > 0 {
		b.WriteString(codeBlock("diff", truncate(strings.Join(lines, "\n"), planMax)))
	}
	if details := c.details(); len(details) > 0 {
		b.WriteString(codeBlock("text", truncate(strings.Join(details, "\n"), planMax)))
	}
	if c.Repeat != "" {
		b.WriteString(codeBlock("sh", truncate(c.Repeat, textMax)))
	}
	if c.Plan != "" {
		b.WriteString(codeBlock("text", truncate(display.Scenario(c.Plan), planMax)))
	}
	if diagram := c.diagram(); diagram != "" && len(diagram) <= diagramMax {
		b.WriteString(codeBlock("mermaid", diagram))
	}
	if c.Seed != "" {
		fmt.Fprintf(&b, "seed %s", escapeMarkdown(c.Seed))
		// c.Drawn is the scenario's size before shrinking, or 0 if that is unknown.
		if c.Drawn > c.Size {
			fmt.Fprintf(&b, ", shrunk from %d to %s", c.Drawn, cli.Plural(c.Size, "directive"))
		} else if c.Drawn > 0 {
			fmt.Fprintf(&b, ", %s", cli.Plural(c.Size, "directive"))
		}
		b.WriteString("\n\n")
	}
	b.WriteString("</details>\n\n")
	return b.String()
}

// renderBriefly describes a finding that does not fail the job: its state, its title and the remarks on it.
func renderBriefly(c *Case) string {
	var b strings.Builder
	fmt.Fprintf(&b, "**%s** %s\n\n", escapeMarkdown(c.Label()), escapeMarkdown(c.Finding.Title()))
	writeRemarks(&b, c)
	return b.String()
}

// writeRemarks writes the remarks on a finding as a list.
func writeRemarks(b *strings.Builder, c *Case) {
	remarks := c.Remarks()
	for _, remark := range remarks {
		fmt.Fprintf(b, "- %s\n", escapeMarkdown(remark))
	}
	if len(remarks) > 0 {
		b.WriteString("\n")
	}
}

// writeFacts writes the totals of the command as a table.
func writeFacts(w *boundedWriter, r *Report) {
	if len(r.Facts) == 0 {
		return
	}
	w.add("| figure | value |\n|---|---|\n")
	for _, f := range r.Facts {
		w.add(fmt.Sprintf("| %s | %s |\n", tableCell(f[0]), tableCell(f[1])))
	}
	w.add("\n")
}

func tableCell(s string) string { return escapeMarkdown(truncate(s, cellMax)) }

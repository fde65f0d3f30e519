package ci

import (
	"fmt"
	"strings"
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

// page is a summary that stays within its limit.
type page struct {
	b    strings.Builder
	room int // bytes left
}

// add writes a block completely or not at all.
func (p *page) add(block string) bool {
	if len(block) > p.room {
		return false
	}
	p.room -= len(block)
	p.b.WriteString(block)
	return true
}

// Summary renders a report as Markdown for GitHub, with at most SummaryMax bytes: the result, a table of the findings,
// the plan and a diagram for each, and the figures. It says how much did not fit.
func Summary(r *Report) string {
	p := &page{room: SummaryMax - 1000} // room for the line that says what was left out
	mark := "✅"
	if r.failed() {
		mark = "❌"
	}
	p.add(fmt.Sprintf("## %s %s: %s\n\n", mark, r.Tool, r.Outcome()))
	for i, n := range r.Notices {
		if i == rowsMax || !p.add(fmt.Sprintf("> %s\n\n", text(clip(n.Text, textMax)))) {
			break
		}
	}
	bad := r.sorted(func(c *Case) bool { return c.Status.Failed() })
	table(p, r, bad)
	left := 0
	for _, c := range bad {
		if left > triesMax || !p.add(r.details(c)) {
			left++
		}
	}
	if left > 0 {
		fmt.Fprintf(&p.b, "\n%d findings are omitted, since a summary is limited to 1 MiB: the corpus has them.\n\n", left)
	}
	known := r.sorted(func(c *Case) bool { return c.Status > Holds && !c.Status.Failed() })
	if len(known) > 0 {
		p.add(fmt.Sprintf("<details><summary>%s</summary>\n\n", r.outcomeOf(known)))
		table(p, r, known)
		p.add("</details>\n\n")
	}
	figures(p, r)
	return p.b.String()
}

func (r *Report) outcomeOf(cases []*Case) string {
	some := Report{Tests: r.Tests}
	for _, c := range cases {
		some.Cases = append(some.Cases, *c)
	}
	return some.Outcome()
}

// table renders cases as a table.
func table(p *page, r *Report, cases []*Case) {
	if len(cases) == 0 {
		return
	}
	head, row := findingsHead, (*Case).findingsRow
	if r.Tests {
		head, row = testsHead, (*Case).testsRow
	}
	p.add(head)
	for i, c := range cases {
		if i == rowsMax || !p.add(row(c)) {
			p.add(fmt.Sprintf("| … | %d more |%s\n", len(cases)-i, strings.Repeat(" |", strings.Count(head, "|")/2-3)))
			break
		}
	}
	p.add("\n")
}

const findingsHead = "| | algorithm | violates | evidence | class | runs | directives | file |\n" +
	"|---|---|---|---|---|--:|--:|---|\n"

func (c *Case) findingsRow() string {
	b := c.Bucket
	return fmt.Sprintf("| %s | %s | %s | %s | %s | %s | %s | %s |\n", cell(word(c)), cell(b.Algorithm), cell(b.Property),
		cell(b.Rung), cell(b.Class), number(c.Runs), number(uint64(c.Size)), cell(c.File))
}

func word(c *Case) string {
	if c.Detail != "" {
		return c.Detail
	}
	return c.Status.String()
}

func number(n uint64) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprint(n)
}

// details returns everything there is to say about a finding.
func (r *Report) details(c *Case) string {
	var b strings.Builder
	name := strings.TrimSpace(c.Bucket.String())
	if r.Tests {
		name = c.Bucket.Class + " (" + c.Bucket.Algorithm + ")"
	}
	if name == "" {
		name = c.File
	}
	fmt.Fprintf(&b, "<details><summary><b>%s</b> %s</summary>\n\n", text(word(c)), text(name))
	if c.Text != "" {
		fmt.Fprintf(&b, "%s\n\n", text(clip(c.Text, textMax)))
	}
	if len(c.More) > 0 {
		fence(&b, "text", clip(strings.Join(c.More, "\n"), planMax))
	}
	if c.Repeat != "" {
		fence(&b, "sh", clip(c.Repeat, textMax))
	}
	if c.Plan != "" {
		fence(&b, "text", clip(c.Plan, planMax))
	}
	if c.Diagram != "" && len(c.Diagram) <= diagramMax {
		fence(&b, "mermaid", c.Diagram)
	}
	if c.Seed != "" {
		fmt.Fprintf(&b, "seed %s", text(c.Seed))
		if c.Drawn > 0 {
			fmt.Fprintf(&b, ", shrunk from %d to %d directives", c.Drawn, c.Size)
		}
		b.WriteString("\n\n")
	}
	b.WriteString("</details>\n\n")
	return b.String()
}

// fence writes a code block. Its fence is longer than any in the code.
func fence(b *strings.Builder, language, code string) {
	ticks := "```"
	for strings.Contains(code, ticks) {
		ticks += "`"
	}
	fmt.Fprintf(b, "%s%s\n%s\n%s\n\n", ticks, language, strings.TrimRight(valid(code), "\n"), ticks)
}

// figures writes the totals of the command.
func figures(p *page, r *Report) {
	if len(r.Facts) == 0 {
		return
	}
	p.add("| figure | value |\n|---|---|\n")
	for _, f := range r.Facts {
		p.add(fmt.Sprintf("| %s | %s |\n", cell(f[0]), cell(f[1])))
	}
	p.add("\n")
}

// markdown escapes characters that have a meaning in Markdown or HTML.
var markdown = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", "|", `\|`, "`", "\\`", "*", `\*`, "_", `\_`,
	"[", `\[`, "]", `\]`, "~", `\~`, "#", `\#`, `\`, `\\`)

// text escapes a text and puts it on one line.
func text(s string) string {
	return markdown.Replace(strings.Join(strings.Fields(valid(s)), " "))
}

func cell(s string) string { return text(clip(s, cellMax)) }

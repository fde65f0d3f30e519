package plan

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/harness"
	"gyre/sim"
)

// String prints the scenario in its one canonical form. Parse reads it back to an equal scenario.
func (p *Plan) String() string { return p.format(p.timeline()) }

// timeline returns a line for each step.
func (p *Plan) timeline() []string {
	lines := make([]string, len(p.Steps))
	for i := range p.Steps {
		lines[i] = fmt.Sprintf("%-8s %s", sim.Duration(p.Steps[i].At), Text(&p.Steps[i]))
	}
	return lines
}

// format prints the scenario with the given lines as its timeline.
func (p *Plan) format(timeline []string) string {
	var b strings.Builder
	for _, line := range p.Story {
		b.WriteString(strings.TrimRight("# "+line, " ") + "\n")
	}
	b.WriteByte('\n')
	p.printHeader(&b)
	b.WriteByte('\n')
	for _, line := range timeline {
		b.WriteString(line + "\n")
	}
	if p.SettleAt > 0 {
		fmt.Fprintf(&b, "%-8s ", sim.Duration(p.SettleAt))
	}
	fmt.Fprintf(&b, "settle %s", p.Settle)
	if len(p.Broken) > 0 {
		b.WriteString(" without=" + harness.Join(p.Broken))
	}
	b.WriteByte('\n')
	for i := range p.Expect {
		fmt.Fprintf(&b, "\nexpect %s\n%s\n", p.Expect[i].Property, fence)
		b.WriteString(formatVerdictLines(p.Expect[i].Lines))
	}
	return b.String()
}

// fence separates the property of an expectation from its lines.
const fence = "----"

// printHeader writes the header lines in their canonical order, omitting options that have their default value.
func (p *Plan) printHeader(b *strings.Builder) {
	fmt.Fprintf(b, "cluster controllers=%d routers=%d", p.Controllers, p.Routers)
	if p.Voters != p.Controllers {
		fmt.Fprintf(b, " voters=%d", p.Voters)
	}
	if p.Spares > 0 {
		fmt.Fprintf(b, " spares=%d", p.Spares)
	}
	b.WriteByte('\n')
	if p.Standalone {
		b.WriteString("standalone\n")
	}
	for i := range p.Services {
		s := &p.Services[i]
		// A line declares either one named service or Count numbered ones.
		if s.Count == 0 {
			fmt.Fprintf(b, "service %s on %s", s.Name, harness.Join(s.On))
		} else {
			fmt.Fprintf(b, "services %d on %s", s.Count, harness.Join(s.On))
		}
		if s.Each > 0 {
			fmt.Fprintf(b, " each=%d", s.Each)
		}
		if s.Terminators > 0 {
			fmt.Fprintf(b, " terminators=%d", s.Terminators)
		}
		b.WriteByte('\n')
	}
	for i := range p.SDKs {
		b.WriteString(p.SDKs[i].format() + "\n")
	}
	fmt.Fprintf(b, "seed %s\n", p.Seed)
	for _, s := range p.Settings {
		fmt.Fprintf(b, "set %s=%s\n", s.Name, s.Value)
	}
	for _, l := range p.Links {
		fmt.Fprintf(b, "link %s latency=%s", l.Pair, l.Latency)
		// A negative jitter means the default.
		if l.Jitter >= 0 {
			fmt.Fprintf(b, " jitter=%s", l.Jitter)
		}
		b.WriteByte('\n')
	}
	for _, v := range p.Versions {
		fmt.Fprintf(b, "version %s %s\n", harness.Join(v.Nodes), v.Release)
	}
	for _, t := range p.Twins {
		fmt.Fprintf(b, "twin %s of %s\n", t[0], t[1])
	}
	if p.Shuffle {
		b.WriteString("shuffle\n")
	}
	if p.Manual {
		b.WriteString("connect manual\n")
	}
}

// formatVerdictLines aligns the lines of an expectation in two columns.
func formatVerdictLines(lines []Line) string {
	width := 0
	for _, l := range lines {
		width = max(width, len(l.Algorithm))
	}
	var b strings.Builder
	for _, l := range lines {
		fmt.Fprintf(&b, "%-*s   %s\n", width, l.Algorithm, l.Text)
	}
	return b.String()
}

// WithoutExpectations is String without the lines that begin with expect, and their tables.
func (p *Plan) WithoutExpectations() string {
	plain := *p
	plain.Expect = nil
	return plain.String()
}

// CommentsBelowDescription returns the comment lines of a scenario's text that Parse drops: all but the first block of
// comments, which is the scenario's description. A comment at the end of a line comes with that line, as in
// "# 1m restart rtr1 # the trigger".
func CommentsBelowDescription(text string) (comments []string) {
	descriptionBegan, descriptionEnded := false, false
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		switch isComment := strings.HasPrefix(line, "#"); {
		case isComment && descriptionEnded:
			comments = append(comments, line)
		case isComment:
			descriptionBegan = true
		case descriptionBegan || line != "":
			descriptionEnded = true
			if slices.ContainsFunc(strings.Fields(line), func(word string) bool { return word[0] == '#' }) {
				comments = append(comments, "# "+strings.Join(strings.Fields(line), " "))
			}
		}
	}
	return comments
}

package compare

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/wrap"
)

func title(measure string) string {
	if c := CostNamed(measure); c != nil {
		return c.Title
	}
	return measure
}

var headings = []any{"", "", "old", "new", "better", "worse", "of"}

// cells returns a text for each of the headings.
func (r *Row) cells() []any {
	cells := []any{r.Verdict, title(r.Measure), r.Old, r.New, r.Better, r.Worse, r.Runs}
	if c := CostNamed(r.Measure); c != nil {
		cells[2], cells[3] = c.Format(r.Old), c.Format(r.New)
	}
	return cells
}

// Table renders all rows, each with its note and its command.
func Table(rows []Row, color bool) string {
	const format, indent = "%-8v %-23v %8v %8v %7v %6v  %v", "         "
	if len(rows) == 0 {
		return ""
	}
	lines := []string{cli.Paint(color, cli.Dim, fmt.Sprintf(format, headings...))}
	for _, r := range rows {
		code := map[Verdict]string{Cured: cli.Green, Saves: cli.Green, Costs: cli.Bold, Broken: cli.BoldRed}[r.Verdict]
		lines = append(lines, cli.Paint(color && code != "", code, fmt.Sprintf(format, r.cells()...)))
		for _, line := range append(wrap.Words(cli.Printable(r.Note), cli.PageWidth-len(indent)), r.Command) {
			if line != "" {
				lines = append(lines, indent+cli.Paint(color, cli.Dim, line))
			}
		}
	}
	return strings.Join(lines, "\n") + "\n"
}

// scope says what has been run, and what has not.
func (r *Result) scope() string {
	var kinds []string
	for _, kind := range slices.Sorted(maps.Keys(r.Kinds)) {
		if kind == Drill {
			kinds = append(kinds, cli.Plural(r.Kinds[kind], "drill"))
		} else if kind != Named {
			kinds = append(kinds, fmt.Sprint(r.Kinds[kind], " ", kind))
		}
	}
	text := cli.Plural(len(r.Pairs), "pair")
	if kinds != nil {
		text += " (" + strings.Join(kinds, ", ") + ")"
	}
	text += fmt.Sprintf(": %d different", r.Differ)
	if r.Cut > 0 {
		text += fmt.Sprintf(", %d cut short", r.Cut)
	}
	if r.Skipped > 0 {
		text += fmt.Sprintf(". One side cannot run %d more (%s)", r.Skipped, r.Why)
	}
	if r.NotRun > 0 {
		text += fmt.Sprintf(". The budget has left out %d more", r.NotRun)
	}
	return text
}

// remarks returns the paragraphs below the table. The last is the conclusion.
func (r *Result) remarks() (all []string) {
	if len(r.Rows) > 0 {
		all = append(all, "A property counts failing runs. A cost shows the median run that differs.")
	}
	const mostCounted = 3
	var others []string
	for i, b := range r.Bugs {
		if b.Runs == nil || i >= mostCounted {
			others = append(others, b.Name)
			continue
		}
		all = append(all, fmt.Sprintf("%s failed %s, now %d: %s.", b.Name, cli.Plural(b.Runs[0], "run"), b.Runs[1], b.Title))
	}
	if others != nil {
		all = append(all, "Some cured runs had failed because of "+strings.Join(others, ", ")+".")
	}
	if r.MoreMayBeWorse {
		all = append(all, "More scenarios may have got worse: the budget has left some untested.")
	}
	if r.Untested != nil {
		all = append(all, "Within the budget, some single scenarios were not tested for cures and costs.")
	}
	return append(all, r.conclusion())
}

func (r *Result) conclusion() string {
	cured, saves, costs := len(r.With(Cured)), len(r.With(Saves)), len(r.With(Costs))
	broken, waived := fmt.Sprint(len(r.With(Broken)), " broken"), len(r.With(Waived))
	if waived > 0 {
		broken += fmt.Sprintf(", %d waived", waived)
	}
	counts := fmt.Sprintf("%s, %d cured, %s higher, %d lower; no other clear difference",
		broken, cured, cli.Plural(costs, "cost"), saves)
	switch outcome := r.Outcome(); {
	case outcome == cli.Violated:
		return "worse: " + counts
	case r.Unresolved:
		return "no verdict: something may be broken; compare the unclear scenarios by name"
	case outcome == cli.Inconclusive:
		return "no verdict: no run of the new side has decided all properties"
	case cured > 0:
		return "better: " + counts
	case saves+costs+waived > 0:
		return counts
	case r.Differ > 0:
		return "no clear difference: a shifted schedule can explain the runs that differ"
	}
	return "no difference: each pair has the same verdicts, costs and number of events"
}

// fold shortens a table that would not fit on a screen. It moves improvements into a sentence, and no other rows.
func fold(all []Row) (rows []Row, sentence string) {
	const screen, fewestImprovements = 8, 3
	improvements := 0
	for _, r := range all { // They come last.
		if r.Verdict == Cured || r.Verdict == Saves {
			improvements++
		}
	}
	kept := max(fewestImprovements, screen-(len(all)-improvements))
	if improvements <= kept+1 {
		return all, ""
	}
	var parts []string
	end := len(all) - improvements + kept
	for _, r := range all[end:] {
		parts = append(parts, title(r.Measure))
	}
	sentence = "Also better: " + strings.Join(parts, ", ") + "."
	return all[:end], cli.Hang(sentence, cli.PageWidth, 2)
}

func (w *Worse) heading() string {
	var titles []string
	for _, measure := range w.Measures {
		titles = append(titles, title(measure))
	}
	return fmt.Sprintf("%s, %s: %s", cli.Printable(w.Scenario), w.Evidence, strings.Join(titles, ", "))
}

// Text renders the result for a terminal.
func (r *Result) Text(color bool) string {
	text := cli.Hang(r.scope(), cli.PageWidth, 2) + "\n"
	if len(r.Rows) > 0 {
		rows, folded := fold(slices.Clone(r.Rows))
		for i := range rows {
			if rows[i].Verdict == Broken && r.Worse != nil { // The list below has their examples.
				rows[i].Command = ""
			}
		}
		text += Table(rows, color) + "\n" + folded
	}
	for i, w := range r.Worse[:min(len(r.Worse), mostShown)] {
		if i == 0 {
			text += cli.Plural(len(r.Worse), "scenario") + " got worse:\n"
		}
		text += "  " + cli.Hang(w.heading(), cli.PageWidth-2, 4) + "    " +
			cli.Hang(cli.Printable(w.Cause), cli.PageWidth-4, 4) + "    " + cli.Paint(color, cli.Dim, w.Command) + "\n"
	}
	if more := len(r.Worse) - mostShown; more > 0 {
		text += fmt.Sprintf("  and %d more, which --summary and --json list\n", more)
	}
	if r.Worse != nil {
		text += "\n"
	}
	for _, remark := range r.remarks() {
		text += cli.Hang(remark, cli.PageWidth, 2)
	}
	return text
}

// Markdown renders the result for a pull request.
func (r *Result) Markdown() string {
	const format = "| %v | %v | %v | %v | %v | %v | %v |"
	remarks := r.remarks()
	text := "**" + r.conclusion() + "**\n\n"
	if len(r.Rows) > 0 {
		text += fmt.Sprintf(format, headings...) + " example |\n|---|---|--:|--:|--:|--:|---|---|\n"
		for _, row := range r.Rows {
			example := strings.ReplaceAll("`"+row.Command+"` "+row.Note, "|", `\|`)
			text += fmt.Sprintf(format, row.cells()...) + " " + example + "|\n"
		}
		text += "\n"
	}
	for i, w := range r.Worse {
		if i == 0 {
			text += "| got worse | cause | example |\n|---|---|---|\n"
		}
		cell := strings.NewReplacer("|", `\|`, "<", "&lt;").Replace
		text += fmt.Sprintf("| %s | %s | `%s` |\n", cell(w.heading()), cell(w.Cause),
			strings.ReplaceAll(w.Command, "|", `\|`))
	}
	if r.Worse != nil {
		text += "\n"
	}
	return text + strings.Join(append(remarks[:len(remarks)-1], r.scope()+"."), "\n\n") + "\n"
}

// Broken returns the first check that the new side fails and the old side passes, except the waived ones, or "".
func (p *Pair) Broken(waived ...string) string {
	for _, check := range failedChecks(p) {
		if p.New.Fails(check) && p.Old.Passes(check) && !slices.Contains(waived, check) {
			return check
		}
	}
	return ""
}

// String renders the two runs side by side, and says how each has failed.
func (p *Pair) String() string {
	rows, details := [][]string{{"", "old", "new"}}, ""
	for _, check := range failedChecks(p) {
		row := []string{check, "unknown", "unknown"}
		for i, o := range []Observation{p.Old, p.New} {
			if o.Passes(check) {
				row[1+i] = "passes"
			} else if o.Fails(check) {
				row[1+i] = "fails"
				details += cli.Hang(fmt.Sprintf("%s, %s: %s", rows[0][1+i], check, o.Failures[check]), cli.PageWidth, 2)
			}
		}
		rows = append(rows, row)
	}
	for _, c := range costs {
		if before, after := p.Old.Costs[c.Name], p.New.Costs[c.Name]; before+after > 0 {
			rows = append(rows, []string{c.Title, c.Format(before), c.Format(after)})
		}
	}
	return strings.TrimRight(cli.Align(rows, nil)+"\n"+details, "\n") + "\n"
}

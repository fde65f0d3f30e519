package ranking

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/compare"
)

// Price describes what has got worse.
func (e Effect) Price() string {
	var parts []string
	for _, row := range e.Worse {
		text := "breaks " + row.Measure
		if c := compare.CostNamed(row.Measure); c != nil {
			text = fmt.Sprintf("%s from %s to %s", c.Title, c.Format(row.Old), c.Format(row.New))
		}
		parts = append(parts, fmt.Sprintf("%s in %d runs", text, row.Worse))
	}
	return cmp.Or(strings.Join(parts, "; "), "no clear rise")
}

// table returns the cells of the fixes that have any effect, and the paragraphs that follow them.
func (r *Ranking) table() (rows [][]any, remarks []string) {
	rows = [][]any{{"fix", "removes", "adds", "cost (the median run that costs more)"}}
	var idle []string
	for _, e := range r.Each {
		if e.Removed+e.Added+len(e.Worse) == 0 {
			idle = append(idle, e.Fixes[0])
		} else {
			rows = append(rows, []any{e.Fixes[0], e.Removed, e.Added, e.Price()})
		}
	}
	remarks = []string{fmt.Sprintf("%d of %d generated scenarios have an outage (they violate %s). That says nothing of "+
		"how often production has one. Each fix has run these, and a tenth of the others.",
		r.Each[0].Outages, r.Size, outage)}
	if idle != nil {
		remarks = append(remarks, "No outage is removed by "+strings.Join(idle, ", ")+".")
	}
	if s := r.Set; s.Fixes != nil {
		remarks = append(remarks, fmt.Sprintf("Together, %s remove %d of the %d outages in %d other scenarios, and add %d. "+
			"Cost: %s.", strings.Join(s.Fixes, ", "), s.Removed, s.Outages, r.Size, s.Added, s.Price()))
	}
	if !r.Set.isEnough() {
		remarks = append(remarks, "No set was found that removes nine in ten.")
	}
	return rows, remarks
}

// Text renders the ranking for a terminal.
func (r *Ranking) Text() (text string) {
	rows, remarks := r.table()
	for _, row := range rows {
		head := fmt.Sprintf("%-4v %7v %5v  ", row[:3]...)
		text += head + strings.ReplaceAll(fmt.Sprintln(row[3]), "; ", "\n"+strings.Repeat(" ", len(head)))
	}
	for _, remark := range remarks {
		text += "\n" + cli.Hang(remark, cli.PageWidth, 0)
	}
	return text
}

// Markdown renders the ranking for a page.
func (r *Ranking) Markdown() (text string) {
	rows, remarks := r.table()
	for _, row := range slices.Insert(rows, 1, []any{"---", "--:", "--:", "---"}) {
		text += fmt.Sprintf("| %v | %v | %v | %v |\n", row...)
	}
	return text + "\n" + strings.Join(remarks, "\n\n") + "\n"
}

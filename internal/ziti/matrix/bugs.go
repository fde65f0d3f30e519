package matrix

import (
	"fmt"
	"io"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/parallel"
	"gyre/internal/ziti/catalogue"
	"gyre/model"
)

// Bugs runs the scenario of every bug in the catalogue and prints a table of the properties that each violates.
func Bugs(w io.Writer, color bool) error {
	widths := []int{len("bug"), len("algorithm"), len("scenario")}
	for _, i := range model.Catalogue() {
		for n, cell := range []string{i.Bug.String(), i.ShownIn(), i.Scenario} {
			widths[n] = max(widths[n], len(cell))
		}
	}
	pageWidth := cli.Width(cli.PageWidth)
	head := cli.TableRow(widths, pageWidth, "bug", "algorithm", "scenario", "property@event at which it fails")
	io.WriteString(w, cli.Paint(color, "2", head))
	for r := range parallel.Each(len(model.Catalogue()), runBug) {
		if r.err != nil {
			return cli.Exit(cli.InternalError, r.err)
		}
		io.WriteString(w, cli.TableRow(widths, pageWidth, append(r.head, r.text)...))
	}
	return nil
}

// A bugRow is a row of the table that Bugs prints.
type bugRow struct {
	head []string
	text string
	err  error
}

// runBug runs the n-th bug of the catalogue and returns its row: the violated properties, the cost with and
// without the bug, or the reason why it has no scenario.
func runBug(n int) bugRow {
	i := model.Catalogue()[n]
	if i.Scenario == "" {
		why := "not shown: " + i.Reason
		if i.Cure {
			why = "a cure: " + i.Reason
		}
		return bugRow{head: []string{i.Bug.String(), "-", "-"}, text: why}
	}
	s, err := catalogue.Show(i)
	if err != nil {
		return bugRow{err: err}
	}
	parts := []string{}
	if i.Rung == catalogue.Score {
		with, without := s.Score()
		unit := ""
		if i.Property == "converges" {
			unit = "ms"
		}
		parts = append(parts, fmt.Sprintf("%s: %d%s, without %d%s", catalogue.Measured(&i), with, unit, without, unit))
	}
	for _, f := range s.Violations {
		parts = append(parts, fmt.Sprintf("%s@%d", f.Property, f.Event))
	}
	return bugRow{head: []string{i.Bug.String(), i.ShownIn(), i.Scenario}, text: strings.Join(parts, ", ")}
}

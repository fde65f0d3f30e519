package matrix

import (
	"fmt"
	"io"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/parallel"
	"gyre/internal/ziti/study/catalogue"
	"gyre/model"
)

// Bugs runs the scenario of every known OpenZiti bug in the model's catalogue, and prints a table of the properties
// that each violates. The column widths are computed first, so that rows can be printed as they finish.
func Bugs(w io.Writer, color bool) error {
	widths := []int{len("bug"), len("algorithm"), len("scenario")}
	for _, bug := range model.Catalogue() {
		for n, cell := range []string{bug.Bug.String(), bug.ShownIn(), bug.Scenario} {
			widths[n] = max(widths[n], len(cell))
		}
	}
	pageWidth := cli.Width(cli.PageWidth)
	head := cli.TableRow(widths, pageWidth, "bug", "algorithm", "scenario", "property@event at which it fails")
	io.WriteString(w, cli.Paint(color, cli.Dim, head))
	for row := range parallel.Each(len(model.Catalogue()), runBug) {
		if row.err != nil {
			return cli.Exit(cli.InternalError, row.err)
		}
		io.WriteString(w, cli.TableRow(widths, pageWidth, append(row.head, row.text)...))
	}
	return nil
}

// A bugRow is a row of the table that Bugs prints.
type bugRow struct {
	head []string
	text string
	err  error
}

// runBug runs the scenario that demonstrates the n-th known OpenZiti bug of the catalogue, and returns its table
// row. The row lists the violated properties and, for a bug that shows as a worse measurement, that measurement
// with and without the bug. For a bug without a scenario it gives the reason.
func runBug(n int) bugRow {
	bug := model.Catalogue()[n]
	if bug.Scenario == "" {
		why := "not shown: " + bug.Reason
		if describesFix := bug.Cure; describesFix {
			why = "a cure: " + bug.Reason
		}
		return bugRow{head: []string{bug.Bug.String(), "-", "-"}, text: why}
	}
	shown, err := catalogue.Show(bug)
	if err != nil {
		return bugRow{err: err}
	}
	parts := []string{}
	if showsOnlyInMeasurement := bug.Rung == catalogue.Score; showsOnlyInMeasurement {
		with, without := shown.Score()
		unit := ""
		if bug.Property == "converges" {
			unit = "ms"
		}
		parts = append(parts, fmt.Sprintf("%s: %d%s, without %d%s", catalogue.Measured(&bug), with, unit, without, unit))
	}
	for _, f := range shown.Violations {
		parts = append(parts, fmt.Sprintf("%s@%d", f.Property, f.Event))
	}
	return bugRow{head: []string{bug.Bug.String(), bug.ShownIn(), bug.Scenario}, text: strings.Join(parts, ", ")}
}

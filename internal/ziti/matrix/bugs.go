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

// Bugs prints a table of bugs and the properties they violate.
func Bugs(w io.Writer, painted bool) error {
	widths := []int{len("bug"), len("algorithm"), len("scenario")}
	for _, i := range model.Catalogue() {
		for n, cell := range []string{i.Bug.String(), i.ShownIn(), i.Scenario} {
			widths[n] = max(widths[n], len(cell))
		}
	}
	room := cli.Width(cli.PageWidth)
	head := cli.TableRow(widths, room, "bug", "algorithm", "scenario", "property@event at which it fails")
	io.WriteString(w, cli.Paint(painted, "2", head))
	for r := range parallel.Each(len(model.Catalogue()), showBug) {
		if r.err != nil {
			return cli.Exit(cli.Fault, r.err)
		}
		io.WriteString(w, cli.TableRow(widths, room, append(r.head, r.text)...))
	}
	return nil
}

// shownBug is a row of the matrix.
type shownBug struct {
	head []string
	text string
	err  error
}

func showBug(n int) shownBug {
	i := model.Catalogue()[n]
	if i.Scenario == "" {
		why := "not shown: " + i.Reason
		if i.Cure {
			why = "a cure: " + i.Reason
		}
		return shownBug{head: []string{i.Bug.String(), "-", "-"}, text: why}
	}
	s, err := catalogue.Show(i)
	if err != nil {
		return shownBug{err: err}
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
	return shownBug{head: []string{i.Bug.String(), i.ShownIn(), i.Scenario}, text: strings.Join(parts, ", ")}
}

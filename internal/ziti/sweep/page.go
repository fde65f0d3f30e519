package sweep

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/report/page"
	"gyre/internal/safefile"
)

// Report renders the map that gyre sweep saved to path as an HTML page, without running anything.
func Report(path, output string) error {
	s, err := readMap(path)
	if err != nil {
		return err
	}
	canceled, stop := context.WithCancel(context.Background())
	stop() // With a canceled context, Run uses only the saved points.
	marks, err := s.Run(canceled, cli.NewLive(nil, false))
	if err != nil {
		return err
	}
	return s.WriteHTML(output, marks, "gyre report "+cli.Quote(path))
}

// WriteHTML writes the sweep's results to path as an HTML page, with a grid per release and a title that names the
// failing releases. marks has a letter for each point that says which kind of failure occurs there. It does
// nothing if path is empty.
func (s *Map) WriteHTML(path string, marks map[Point]byte, command string) error {
	if path == "" {
		return nil
	}
	content := page.Map{Scenario: s.Scenario, Command: command, X: s.X.Name, Y: s.Y.Name,
		Columns: s.X.Values, Rows: s.Y.Values, Seeds: s.Seeds}
	usedKinds := map[string]bool{}
	var failing []string
	for i, name := range s.Algorithms {
		cells := s.gridCells(i, marks)
		content.Releases = append(content.Releases, page.MapRelease{Name: name, Cells: cells})
		for _, cell := range cells {
			usedKinds[cell.Kind] = true
			if fails := cell.Kind != ""; fails && !slices.Contains(failing, name) {
				failing = append(failing, name)
			}
		}
	}

	// The legend explains only the kinds of failure that occur.
	for _, k := range legendEntries() {
		if usedKinds[k.class] {
			content.Kinds = append(content.Kinds, [2]string{k.class, k.text})
		}
	}
	content.Title = pageTitle(failing, len(s.Algorithms))
	var b bytes.Buffer
	if err := page.WriteMap(&b, &content); err != nil {
		return err
	}
	return safefile.Replace(path, b.String())
}

// gridCells returns the cells of the HTML grid of the release with the given index, one for each point that has a
// letter in marks. A cell's text gives the values of the parameters there, and the result.
func (s *Map) gridCells(release int, marks map[Point]byte) []page.Cell {
	results := s.resultsByKey()
	var cells []page.Cell
	for y, yValue := range s.Y.Values {
		for x, xValue := range s.X.Values {
			mark, ok := marks[Point{Map: release, X: x, Y: y}]
			if !ok {
				continue
			}
			text := s.X.Name + "=" + xValue
			if s.Y.Name != "" {
				text += " " + s.Y.Name + "=" + yValue
			}
			text += ": " + results[pointKey{s.Algorithms[release], xValue, yValue}].describe(s.Seeds)
			cells = append(cells, page.Cell{
				X: x, Y: y, Kind: legendEntryFor(mark).class, SomeSeeds: failsWithSomeSeeds(mark), Text: text,
			})
		}
	}
	return cells
}

func pageTitle(failing []string, releases int) string {
	switch len(failing) {
	case 0:
		return "All properties hold everywhere on this map"
	case releases:
		return "Violations in " + strings.Join(failing, ", ")
	}
	return "Violations in " + strings.Join(failing, ", ") + ". The others pass everywhere on this map"
}

// describe lists the properties violated at a point and the number of seeds for each. p is nil for a point that
// was not run.
func (p *PointResult) describe(seeds int) string {
	switch {
	case p == nil:
		return "skipped, because the points around it agree"
	case len(p.Violated) == 0 && p.Unknown > 0:
		return fmt.Sprintf("unknown with %d of %s", p.Unknown, cli.Plural(seeds, "seed"))
	case len(p.Violated) == 0:
		return "all holds"
	}
	var parts []string
	for _, property := range slices.Sorted(maps.Keys(p.Violated)) {
		parts = append(parts, fmt.Sprintf("%s violated with %d of %s", property, p.Violated[property],
			cli.Plural(seeds, "seed")))
	}
	return strings.Join(parts, ", ")
}

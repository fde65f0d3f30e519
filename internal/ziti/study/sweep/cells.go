package sweep

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/internal/cli"
)

// A Cell is a point of a release's grid, described for a reader.
type Cell struct {
	X, Y      int
	Kind      string // of the failure; empty if there is none
	SomeSeeds bool   // it fails with some of the seeds only
	Text      string
}

// Kinds returns the name and the description of each kind of cell.
func Kinds() (kinds [][2]string) {
	for _, k := range legendEntries() {
		kinds = append(kinds, [2]string{k.class, k.text})
	}
	return kinds
}

// Cells returns the cells of the grid of the release with the given index, one for each point that has a
// letter in marks. A cell's text gives the values of the parameters there, and the result.
func (s *Map) Cells(release int, marks map[Point]byte) []Cell {
	results := s.resultsByKey()
	var cells []Cell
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
			cells = append(cells, Cell{
				X: x, Y: y, Kind: legendEntryFor(mark).class, SomeSeeds: failsWithSomeSeeds(mark), Text: text,
			})
		}
	}
	return cells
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

package sweep

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"gyre/internal/cli"
)

// Print draws the sweep's results as text: one grid per release, side by side as far as width allows, followed by
// the legend. marks has the letter to draw for each point.
func (s *Map) Print(w io.Writer, marks map[Point]byte, width int, color bool) {
	labelWidth := utf8.RuneCountInString(s.Y.Name)
	for _, v := range s.Y.Values {
		labelWidth = max(labelWidth, utf8.RuneCountInString(v))
	}
	const mapWidthMin, gap = 16, 2 // the gap is between two grids
	mapWidth := max(len(s.X.Values), mapWidthMin)
	mapsPerRow := max(1, (width-labelWidth)/(mapWidth+gap))
	used := map[byte]bool{}
	for first := 0; first < len(s.options); first += mapsPerRow {
		end := min(first+mapsPerRow, len(s.options))

		// The heading has the name of each release.
		fmt.Fprintf(w, "%*s", labelWidth, s.Y.Name)
		for m, name := range s.Algorithms[first:end] {
			fmt.Fprint(w, "  "+cli.Paint(color, cli.Bold, name))
			if first+m < end-1 {
				fmt.Fprint(w, strings.Repeat(" ", max(0, mapWidth-len(name))))
			}
		}

		// The rows of the grids follow, the highest value of y first.
		for y, label := range slices.Backward(s.Y.Values) {
			fmt.Fprintf(w, "\n%*s", labelWidth, label)
			for m := first; m < end; m++ {
				fmt.Fprint(w, "  ")
				for x := range s.X.Values {
					mark := cmp.Or(marks[Point{Map: m, X: x, Y: y}], ' ')
					used[mark] = true
					fmt.Fprint(w, cli.Paint(color, legendEntryFor(mark).color, string(mark)))
				}
				if m < end-1 {
					fmt.Fprint(w, strings.Repeat(" ", mapWidth-len(s.X.Values)))
				}
			}
		}

		// The x axis shows only its two ends.
		lowest, highest := s.X.Values[0], s.X.Values[len(s.X.Values)-1]
		axis := lowest + strings.Repeat(" ", max(1, mapWidth-utf8.RuneCountInString(lowest+highest))) + highest
		fmt.Fprintf(w, "\n%*s%s\n\n", labelWidth, "", strings.Repeat("  "+axis, end-first))
	}
	s.printLegend(w, used, color)
}

// printLegend names the axes and explains the letters that occur in the maps.
func (s *Map) printLegend(w io.Writer, used map[byte]bool, color bool) {
	fmt.Fprintf(w, "from left to right: %s\n", s.X.Name)
	if s.Y.Name != "" {
		fmt.Fprintf(w, "from bottom to top: %s\n", s.Y.Name)
	}
	for _, k := range legendEntries() {
		if mark := byte(k.mark); used[mark] || used[lowerCase(mark)] {
			fmt.Fprintf(w, "%s  %s\n", cli.Paint(color, k.color, string(k.mark)), k.text)
		}
	}
	if used[markUnknown] {
		fmt.Fprintln(w, "?  not violated, but unknown with some seeds")
	}
	fmt.Fprintf(w, ".  holds\na capital letter: all seeds from %s on, %d of them; lower case: some of them\n",
		s.First, s.Seeds)
}

// legendEntryFor returns the legend entry of a letter in either case. For a point without violations its class is
// empty.
func legendEntryFor(mark byte) legendEntry {
	for _, k := range legendEntries() {
		if lowerCase(byte(k.mark)) == lowerCase(mark) {
			return k
		}
	}
	return legendEntry{color: cli.Dim}
}

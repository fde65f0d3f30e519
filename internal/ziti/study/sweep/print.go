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

// Print draws the sweep's results as text: a grid of letters for each release, and then a legend of the letters that
// occur. marks has the letter for each point. As many grids stand side by side as fit into width columns.
func (s *Map) Print(w io.Writer, marks map[Point]byte, width int, color bool) {
	g := s.newGridPrinter(w, marks, color)
	numReleases, sideBySide := len(s.options), g.gridsThatFit(width)
	for first := 0; first < numReleases; first += sideBySide {
		end := min(first+sideBySide, numReleases)
		g.printHeading(s.Names()[first:end])
		g.printRows(first, end)
		g.printXAxes(end - first)
	}
	s.printLegend(w, g.used, color)
}

// gridGap precedes each grid.
const gridGap = "  "

// A gridPrinter draws the grids of a sweep side by side, after one column with the labels of the y axis.
type gridPrinter struct {
	sweep      *Map
	w          io.Writer
	marks      map[Point]byte
	color      bool
	labelWidth int
	gridWidth  int
	used       map[byte]bool // the letters drawn so far
}

// newGridPrinter returns a printer whose columns are wide enough for the values of both axes.
func (s *Map) newGridPrinter(w io.Writer, marks map[Point]byte, color bool) *gridPrinter {
	const gridWidthMin = 16
	labelWidth := utf8.RuneCountInString(s.Y.Name)
	for _, label := range s.Y.Values {
		labelWidth = max(labelWidth, utf8.RuneCountInString(label))
	}
	return &gridPrinter{
		sweep: s, w: w, marks: marks, color: color, used: map[byte]bool{},
		labelWidth: labelWidth, gridWidth: max(len(s.X.Values), gridWidthMin),
	}
}

// gridsThatFit returns how many grids fit beside the labels into width columns, but at least 1.
func (g *gridPrinter) gridsThatFit(width int) int {
	return max(1, (width-g.labelWidth)/(g.gridWidth+len(gridGap)))
}

// printHeading prints the name of the y axis, and above each grid the name of its release.
func (g *gridPrinter) printHeading(releases []string) {
	fmt.Fprintf(g.w, "%*s", g.labelWidth, g.sweep.Y.Name)
	for i, name := range releases {
		fmt.Fprint(g.w, gridGap+cli.Paint(g.color, cli.Bold, name))
		if isLast := i == len(releases)-1; !isLast {
			fmt.Fprint(g.w, strings.Repeat(" ", max(0, g.gridWidth-len(name))))
		}
	}
}

// printRows prints the grids of the releases with the indexes first to end-1, the highest value of y first.
func (g *gridPrinter) printRows(first, end int) {
	columns := len(g.sweep.X.Values)
	for y, label := range slices.Backward(g.sweep.Y.Values) {
		fmt.Fprintf(g.w, "\n%*s", g.labelWidth, label)
		for release := first; release < end; release++ {
			fmt.Fprint(g.w, gridGap)
			for x := range columns {
				mark := cmp.Or(g.marks[Point{Map: release, X: x, Y: y}], ' ')
				g.used[mark] = true
				fmt.Fprint(g.w, cli.Paint(g.color, legendEntryFor(mark).color, string(mark)))
			}
			if isLast := release == end-1; !isLast {
				fmt.Fprint(g.w, strings.Repeat(" ", g.gridWidth-columns))
			}
		}
	}
}

// printXAxes prints the lowest and the highest value of x below each of the given number of grids.
func (g *gridPrinter) printXAxes(grids int) {
	values := g.sweep.X.Values
	lowest, highest := values[0], values[len(values)-1]
	axis := lowest + strings.Repeat(" ", max(1, g.gridWidth-utf8.RuneCountInString(lowest+highest))) + highest
	fmt.Fprintf(g.w, "\n%*s%s\n\n", g.labelWidth, "", strings.Repeat(gridGap+axis, grids))
}

// printLegend names the axes and explains the letters that occur in the grids.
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

package cli

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"gyre/internal/wrap"
)

// Align formats rows as columns that are two spaces apart, without trailing spaces. If color is not nil, it may
// wrap each cell in escape codes, which do not count towards the width.
func Align(rows [][]string, color func(row, column int, cell string) string) string {
	colWidths := columnWidths(rows)
	var b strings.Builder
	for r, row := range rows {
		pad := 0
		for i, cell := range row {
			shown := cell
			if color != nil {
				shown = color(r, i, cell)
			}
			// Padding is written only before a cell, so that no line ends in spaces.
			if cell != "" {
				b.WriteString(strings.Repeat(" ", pad) + shown)
				pad = 0
			}
			pad += colWidths[i] - utf8.RuneCountInString(cell) + 2
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// columnWidths returns the length in runes of the longest cell of each column.
func columnWidths(rows [][]string) []int {
	var widths []int
	for _, row := range rows {
		for i, cell := range row {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], utf8.RuneCountInString(cell))
		}
	}
	return widths
}

// minTextWidth is the minimum width of a column of sentences. If there is less room, the sentences go below the row.
const minTextWidth = 48

// minWrapWidth is the narrowest that text is wrapped to, however narrow the terminal.
const minWrapWidth = 20

// LayOut formats a table to fit into width. If only the last column is too wide, and enough room is left for it,
// its text is wrapped within the column. Otherwise the columns that do not fit go below their row, indented.
func LayOut(rows [][]string, width int, color func(row, column int, cell string) string) string {
	if len(rows) == 0 {
		return ""
	}
	colWidths := columnWidths(rows)
	last := len(colWidths) - 1
	const gap = 2
	// Count how many of the columns before the last fit, and how much room they leave.
	fitting, room := 0, width
	for fitting < last && colWidths[fitting] <= room {
		room -= colWidths[fitting] + gap
		fitting++
	}
	switch {
	case fitting == last && colWidths[last] <= room:
		return Align(rows, color)
	case fitting == last && room >= max(minTextWidth, longestWord(rows, last)):
		return Align(wrapLastColumn(rows, room), color)
	}
	return alignAndWrapBelow(rows, max(fitting, 1), width, color)
}

// alignAndWrapBelow aligns the first fitting columns of a table. The remaining cells of each row go below it, indented
// and wrapped to width.
func alignAndWrapBelow(rows [][]string, fitting, width int, color func(row, column int, cell string) string) string {
	const indent = 4
	fittingCells := make([][]string, len(rows))
	for i, row := range rows {
		fittingCells[i] = row[:fitting]
	}
	var b strings.Builder
	for i, line := range strings.Split(strings.TrimSuffix(Align(fittingCells, color), "\n"), "\n") {
		b.WriteString(line + "\n")
		for _, text := range wrap.Words(strings.Join(rows[i][fitting:], " "), max(width-indent, minWrapWidth)) {
			if text != "" {
				b.WriteString("    " + text + "\n")
			}
		}
	}
	return b.String()
}

func longestWord(rows [][]string, column int) int {
	longest := 0
	for _, row := range rows {
		for word := range strings.FieldsSeq(row[column]) {
			longest = max(longest, utf8.RuneCountInString(word))
		}
	}
	return longest
}

// TableRow lays out one row of a table that is printed while later rows are still being computed, so the caller gives
// the widths. The last cell is a sentence. It goes beside the others or, if the terminal is narrow, below them.
func TableRow(widths []int, room int, cells ...string) string {
	var b strings.Builder
	for i, width := range widths {
		fmt.Fprintf(&b, "%-*s  ", width, cells[i])
	}
	indent := utf8.RuneCountInString(b.String())
	if room-indent >= minTextWidth {
		return b.String() + Hang(cells[len(widths)], room, indent)
	}
	return strings.TrimRight(b.String(), " ") + "\n    " + Hang(cells[len(widths)], room, 4)
}

// wrapLastColumn wraps the last cell of each row to width. The continuation lines become rows whose other cells
// are empty.
func wrapLastColumn(rows [][]string, width int) [][]string {
	last := len(rows[0]) - 1
	var wrapped [][]string
	for _, row := range rows {
		row := slices.Clone(row)
		for i, text := range wrap.Words(row[last], width) {
			if i > 0 {
				row = make([]string, last+1)
			}
			row[last] = text
			wrapped = append(wrapped, row)
		}
	}
	return wrapped
}

// WrapBelow lays out text that does not fit into its column of a table, on lines of its own. They begin at that column,
// or at leftmost if only that keeps the text in one piece or leaves it enough room. Longer text is wrapped.
func WrapBelow(text string, column, leftmost, width int) []string {
	if n := utf8.RuneCountInString(text); column+n > width && (leftmost+n <= width || column > width/2) {
		column = leftmost
	}
	lines := wrap.Words(text, width-column)
	for i, line := range lines {
		lines[i] = strings.Repeat(" ", column) + line
	}
	return lines
}

// Height returns the number of rows that a text takes in a terminal of the given width.
func Height(text string, width int) (rows int) {
	for line := range strings.Lines(WithoutColors(text)) {
		rows += 1 + max(0, utf8.RuneCountInString(strings.TrimSuffix(line, "\n"))-1)/width
	}
	return rows
}

// Hang wraps a paragraph and indents all lines but the first.
func Hang(text string, width, indent int) string {
	return strings.Join(wrap.Words(text, max(width-indent, minWrapWidth)), "\n"+strings.Repeat(" ", indent)) + "\n"
}

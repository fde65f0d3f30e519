package testreport

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"gyre/internal/cli"
	"gyre/internal/gosim/gotest/source"
)

// A paragraph is a sentence, which may be wrapped, and the table that it introduces, if any.
type paragraph struct {
	text string
	rows []source.Row
}

// pageWidth returns the width at which text is wrapped.
func pageWidth() int { return min(cli.Width(cli.PageWidth), cli.PageWidth) }

// print writes the sentence with an indent, and the table two columns further in.
func (p paragraph) print(w io.Writer, indent int) {
	fmt.Fprint(w, strings.Repeat(" ", indent), cli.Hang(p.text, pageWidth(), indent+2))
	for _, line := range formatTable(p.rows, indent+2, cli.Width(cli.PageWidth)) {
		fmt.Fprintln(w, line)
	}
}

var sideLabels = [...]string{source.Both: "", source.FailingRun: "failing", source.PassingRun: "passing"}

// formatTable lays out rows in the columns goroutine, run, position and code, and omits a column that is empty in all
// rows. A position is never cut or wrapped, so that a terminal can open it. Code that does not fit beside it goes
// below it. A note follows the code in parentheses, or gets a line of its own if it does not fit there.
func formatTable(rows []source.Row, indent, width int) (lines []string) {
	gaps := [...]int{2, 2, 3} // the spaces after each of the columns before the code
	cells := func(r source.Row) [3]string { return [...]string{r.Who, sideLabels[r.Side], r.Position} }
	// A long path outside the module would push the code of all other rows aside.
	hasOwn := slices.ContainsFunc(rows, func(r source.Row) bool { return r.Position != "" && !filepath.IsAbs(r.Position) })
	standsAlone := func(cell string) bool { return hasOwn && filepath.IsAbs(cell) && len(cell) > width/2 }
	var widths [3]int
	for _, r := range rows {
		for i, cell := range cells(r) {
			if cell != "" && !standsAlone(cell) {
				widths[i] = max(widths[i], utf8.RuneCountInString(cell)+gaps[i])
			}
		}
	}

	goroutineWidth, runWidth, positionWidth := widths[0], widths[1], widths[2]
	codeColumn := indent + goroutineWidth + runWidth + positionWidth
	below := func(text string) []string { return cli.WrapBelow(text, codeColumn, indent+2, width) }
	for _, r := range rows {
		line := strings.Repeat(" ", indent)
		for i, cell := range cells(r) {
			line += fmt.Sprintf("%-*s", widths[i], cell)
		}
		if r.Location == (source.Location{}) { // The note takes the place of the missing position.
			line = strings.TrimSuffix(line, strings.Repeat(" ", positionWidth))
		}
		row := []string{line}
		add := func(text, gap string) {
			if last := &row[len(row)-1]; utf8.RuneCountInString(*last+gap+text) <= width {
				*last += gap + text
			} else {
				row = append(row, below(text)...)
			}
		}
		if standsAlone(r.Position) {
			row = append(row, strings.Repeat(" ", codeColumn))
		}
		gap := ""
		if r.Code != "" {
			add(r.Code, "")
			gap = "  "
		}
		if r.Note != "" {
			add("("+r.Note+")", gap)
		}
		for _, line := range row {
			if trimmed := strings.TrimRight(line, " "); trimmed != "" {
				lines = append(lines, trimmed)
			}
		}
	}
	return lines
}

// printRemark prints a note that is a sentence of the summary, and so has no label.
func printRemark(w io.Writer, kind cli.NoteKind, format string, args ...any) {
	printLines(w, "%s", cli.Remark(kind, format, args...).Text)
}

// printLines prints formatted text. It wraps lines only on a terminal, so that scripts find them whole.
func printLines(w io.Writer, format string, args ...any) {
	width := cli.Width(cli.Unlimited)
	for line := range strings.Lines(fmt.Sprintf(format, args...) + "\n") {
		if len(line)-1 > width {
			line = cli.Hang(line, width, 2)
		}
		fmt.Fprint(w, line)
	}
}

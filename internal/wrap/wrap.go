// Package wrap breaks text into lines. Any run of white space counts as one space, and widths are in runes.
package wrap

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// Words breaks text at spaces. A word that is longer than width gets a line of its own. An empty text gives one empty
// line.
func Words(text string, width int) []string { return lines(text, width, false) }

// Code is like Words for text that may be SQL, JSON or a URL. It splits a word that fits on no line.
func Code(text string, width int) []string { return lines(text, max(1, width), true) }

func lines(text string, width int, splitsWords bool) (lines []string) {
	var line []rune
	for _, word := range strings.Fields(text) {
		n := utf8.RuneCountInString(word)
		// A word that is split anyway begins on this line, if half of that would otherwise stay empty.
		beginsHere := len(line)+1+n <= width || splitsWords && n > width && len(line) < width/2
		if len(line) > 0 && beginsHere {
			line = append(line, ' ')
		} else if len(line) > 0 {
			lines, line = append(lines, string(line)), nil
		}
		line = append(line, []rune(word)...)
		for splitsWords && len(line) > width {
			end := splitPoint(line[:width])
			lines, line = append(lines, string(line[:end])), line[end:]
		}
	}
	return append(lines, string(line))
}

// splitPoint returns where a full line ends: after a comma in its second half, so that a number stays whole.
func splitPoint(line []rune) int {
	for i, r := range slices.Backward(line) {
		if r == ',' && i >= len(line)/2 {
			return i + 1
		}
	}
	return len(line)
}

package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"gyre/model"
)

// Update rewrites the expected verdicts in the text of a scenario. The callback returns the new lines for a property.
// Each replaces the old verdict of the same algorithm, or is added in the order of model.Algorithms. The "----" below
// an expect line is added if it is missing. Everything else stays, including comments and line ends. A text that is no
// scenario is returned as it is.
func Update(text string, newLines func(property string) []Line) string {
	e := newEditor(text)
	p, err := parse("", e.withNewlines())
	if err != nil {
		return text
	}
	for i, block := range p.plan.Expect {
		last := e.updateBlock(block, p.fences[block.Line], newLines(block.Property))
		if i+1 < len(p.plan.Expect) && p.plan.Expect[i+1].Line == last+1 {
			e.addBelow(last, "")
		}
	}
	return e.String()
}

// An editor changes and adds lines of a text. They keep their original numbers, which count from 1.
type editor struct {
	lines []editedLine
}

type editedLine struct {
	text, end string
	below     []string
}

// newEditor splits a text at the line ends of Unix, Windows and old Macs. A terminal doubles the \r of Windows.
func newEditor(text string) *editor {
	e, ends := &editor{lines: make([]editedLine, 1)}, []string{"\r\r\n", "\r\n", "\r", "\n", ""}
	for text != "" {
		at := strings.IndexAny(text, "\r\n")
		if at < 0 {
			at = len(text)
		}
		end := ends[slices.IndexFunc(ends, func(end string) bool { return strings.HasPrefix(text[at:], end) })]
		e.lines, text = append(e.lines, editedLine{text: text[:at], end: end}), text[at+len(end):]
	}
	return e
}

// withNewlines returns the original text with the line ends that the parser takes.
func (e *editor) withNewlines() string {
	var b strings.Builder
	for _, l := range e.lines[1:] {
		b.WriteString(l.text + "\n")
	}
	return b.String()
}

// margin returns what a line has before its content: white space, and the > of a quoted mail.
func (e *editor) margin(line int) string {
	text := e.lines[line].text
	content := strings.TrimLeftFunc(text, func(r rune) bool { return r == '>' || unicode.IsSpace(r) })
	return text[:len(text)-len(content)]
}

// addBelow adds a line after a given one, and after those that have been added there before.
func (e *editor) addBelow(line int, text string) {
	e.lines[line].below = append(e.lines[line].below, strings.TrimRight(e.margin(line)+text, " \t"))
}

// updateBlock merges new verdicts into an expect block, whose fence is on the given line, or on none if that is 0. It
// returns the number of the block's last line.
func (e *editor) updateBlock(block Expectation, fenceLine int, updated []Line) (last int) {
	if fenceLine == 0 {
		e.addBelow(block.Line, fence)
	}
	lines, width := mergeLines(block.Lines, updated), 0
	for _, l := range lines {
		width = max(width, len(l.Algorithm))
	}
	last = max(block.Line, fenceLine)
	for _, l := range lines {
		text := fmt.Sprintf("%-*s   %s", width, l.Algorithm, l.Text)
		if l.Line == 0 {
			e.addBelow(last, text)
			continue
		}
		margin := e.margin(l.Line)
		_, comment := cutComment(e.lines[l.Line].text)
		e.lines[l.Line].text, last = margin+text+comment, l.Line
	}
	return last
}

// String returns the text. An added line ends as the line above it does.
func (e *editor) String() string {
	var b strings.Builder
	end := "\n"
	for _, l := range e.lines[1:] {
		end = cmp.Or(l.end, end)
		b.WriteString(strings.Join(append([]string{l.text}, l.below...), end) + l.end)
	}
	return b.String()
}

// mergeLines combines the lines of an expect block with new results. The old lines keep their order and their numbers.
// A line for another algorithm has the number 0, and precedes the first that comes later in model.Algorithms.
func mergeLines(old, updated []Line) []Line {
	lines, algorithms := slices.Clone(old), model.Algorithms()
	rank := func(l Line) int {
		if i := slices.IndexFunc(algorithms, func(a model.Algorithm) bool { return a.Name == l.Algorithm }); i >= 0 {
			return i
		}
		return len(algorithms)
	}
	for _, l := range updated {
		if i := slices.IndexFunc(lines, func(other Line) bool { return other.Algorithm == l.Algorithm }); i >= 0 {
			lines[i].Text = l.Text
			continue
		}
		at := slices.IndexFunc(lines, func(other Line) bool { return rank(other) > rank(l) })
		if at < 0 {
			at = len(lines)
		}
		lines = slices.Insert(lines, at, Line{Algorithm: l.Algorithm, Text: l.Text})
	}
	return lines
}

package plan

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"gyre/internal/textfile"
	"gyre/model"
)

// Update rewrites the expected verdicts in the text of a scenario. The callback returns the new lines for a property.
// Each replaces the old verdict of the same algorithm, or is added in the order of model.Algorithms. The "----" below
// an expect line is added if it is missing. Everything else stays, including comments and line ends. A text that is no
// scenario is returned as it is.
func Update(text string, newLines func(property string) []Line) string {
	// Only the parser knows what a line is, and Plain keeps the numbers of the lines.
	p, err := parse("", textfile.Plain(text))
	if err != nil {
		return text
	}
	e := newEditor(text)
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

func newEditor(text string) *editor {
	e := &editor{lines: make([]editedLine, 1)}
	lineWithEnd := regexp.MustCompile(`([^\r\n]*)(\r{1,2}\n|\r|\n|$)`) // These are the ends that package textfile knows.
	for _, m := range lineWithEnd.FindAllStringSubmatch(text, -1) {
		e.lines = append(e.lines, editedLine{text: m[1], end: m[2]})
	}
	return e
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

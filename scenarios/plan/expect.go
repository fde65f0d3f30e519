package plan

import (
	"slices"
	"strings"
	"unicode"
)

// Expects reports whether a scenario says anything about a property.
func (p *Plan) Expects(property string) bool {
	return slices.ContainsFunc(p.Expect, func(e Expectation) bool { return e.Property == property })
}

// Want returns the line that states the expected verdict of an algorithm on a property, and whether the scenario
// has one.
func (p *Plan) Want(property, algorithm string) (Line, bool) {
	for i := range p.Expect {
		if p.Expect[i].Property != property {
			continue
		}
		for _, l := range p.Expect[i].Lines {
			if l.Algorithm == algorithm {
				return l, true
			}
		}
	}
	return Line{}, false
}

// Verdict returns the word with which the line begins, such as "holds". What follows it is only a remark.
func (l Line) Verdict() string {
	if end := strings.IndexFunc(l.Text, func(r rune) bool { return r == ',' || unicode.IsSpace(r) }); end >= 0 {
		return l.Text[:end]
	}
	return l.Text
}

// isExpectLine reports whether a line is "expect PROPERTY".
func isExpectLine(line string) bool {
	words := strings.Fields(line)
	return len(words) >= 2 && words[0] == "expect"
}

// cutComment splits a line before the white space that precedes its comment. A comment begins with a word whose first
// character is #.
func cutComment(line string) (content, comment string) {
	for i := range line {
		if before := strings.TrimRightFunc(line[:i], unicode.IsSpace); line[i] == '#' && len(before) < i {
			return before, line[len(before):]
		}
	}
	return line, ""
}

// isFence reports whether a line is ----. Editors make longer dashes of some of the signs.
func isFence(line string) bool {
	line, _ = cutComment(line)
	return line != "" && strings.Trim(line, "-–—―") == ""
}

// splitVerdictLine splits a line of an expect block into the algorithm and its expected verdict, without a
// trailing comment.
func splitVerdictLine(line string) (algorithm, text string) {
	line, _ = cutComment(strings.TrimSpace(line))
	if blank := strings.IndexFunc(line, unicode.IsSpace); blank >= 0 {
		line, text = line[:blank], line[blank:]
	}
	return line, strings.TrimSpace(text)
}

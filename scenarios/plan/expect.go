package plan

import (
	"slices"
	"strings"
	"unicode"

	"gyre/model"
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

// parseExpectLine returns the property that a line "expect PROPERTY" names. ok is false for any other line.
func parseExpectLine(line string) (property string, ok bool) {
	words := strings.Fields(line)
	if len(words) < 2 || words[0] != "expect" {
		return "", false
	}
	return strings.Join(words[1:], " "), true
}

// isFence reports whether a line is ----. Editors make longer dashes of some of the signs.
func isFence(line string) bool { return line != "" && strings.Trim(line, "-–—―") == "" }

// splitVerdictLine splits a line of an expect block into the algorithm and its expected verdict, without a
// trailing comment.
func splitVerdictLine(line string) (algorithm, text string) {
	line = strings.TrimSpace(line)
	if blank := strings.IndexFunc(line, unicode.IsSpace); blank >= 0 {
		line, text = line[:blank], line[blank:]
	}
	text, _, _ = strings.Cut(text, " # ")
	return line, strings.TrimSpace(text)
}

// Update rewrites the expected verdicts in the text of a scenario. The callback returns the new lines for a property,
// and each replaces the old line of the same algorithm. Comments, other algorithms' lines and the style of line endings
// are kept. The "----" separator below an expect line is added if it is missing.
func Update(text string, newLines func(property string) []Line) string {
	lineEnd := "\n"
	if strings.Contains(text, "\r\n") {
		lineEnd = "\r\n"
	}
	rest := strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n")
	var out []string
	for len(rest) > 0 {
		line := rest[0]
		out, rest = append(out, line), rest[1:]
		if property, ok := parseExpectLine(line); ok {
			var block []string
			block, rest = rewriteExpectBlock(rest, newLines(property))
			out = append(out, block...)
		}
	}
	return strings.Join(out, lineEnd)
}

// rewriteExpectBlock merges updated verdicts into the block at the start of lines, which follow an expect line. It
// returns the new block, beginning with its "----" separator, and the lines after the old one.
func rewriteExpectBlock(lines []string, updated []Line) (block, rest []string) {
	if len(lines) > 0 && isFence(strings.TrimSpace(lines[0])) {
		lines = lines[1:]
	}
	old, comments, length := readExpectBlock(lines)
	rest = lines[length:]

	verdicts := strings.TrimSuffix(formatVerdictLines(mergeLines(old, updated)), "\n")
	block = slices.Concat([]string{fence}, comments, strings.Split(verdicts, "\n"))
	// If the next expect line follows at once, separate it with an empty line.
	if len(rest) > 0 && strings.TrimSpace(rest[0]) != "" {
		block = append(block, "")
	}
	return block, rest
}

// readExpectBlock reads the lines of an expect block, which ends at an empty line or the next expect line. It returns
// the verdicts, the comments, and the number of lines in the block.
func readExpectBlock(lines []string) (verdicts []Line, comments []string, length int) {
	for i, line := range lines {
		_, startsNext := parseExpectLine(line)
		switch trimmed := strings.TrimSpace(line); {
		case trimmed == "" || startsNext:
			return verdicts, comments, i
		case trimmed[0] == '#':
			comments = append(comments, line)
		default:
			algorithm, text := splitVerdictLine(line)
			verdicts = append(verdicts, Line{Algorithm: algorithm, Text: text})
		}
	}
	return verdicts, comments, len(lines)
}

// mergeLines combines the lines of an expect block with new results; for an algorithm in both, the new line wins.
// Known algorithms come first, in the order of model.Algorithms, followed by the others in their order of
// appearance.
func mergeLines(old, updated []Line) []Line {
	texts := map[string]string{}
	for _, l := range slices.Concat(old, updated) {
		texts[l.Algorithm] = l.Text
	}
	lines := []Line{}
	add := func(algorithm string) {
		if text, ok := texts[algorithm]; ok {
			lines = append(lines, Line{Algorithm: algorithm, Text: text})
			delete(texts, algorithm)
		}
	}
	for _, a := range model.Algorithms() {
		add(a.Name)
	}
	for _, l := range slices.Concat(old, updated) {
		add(l.Algorithm)
	}
	return lines
}

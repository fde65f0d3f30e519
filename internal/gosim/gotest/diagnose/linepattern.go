package diagnose

import (
	"iter"
	"regexp"
	"slices"
	"strings"
)

// A linePattern is a regular expression that matches within one line. Package regexp would take longer to search the
// log of a test than the test takes to run, so it gets only the lines that contain one of some keywords.
type linePattern struct {
	expr     *regexp.Regexp
	keywords []string // every match is in a line that contains one of them
}

func inLinesWith(expr string, keywords ...string) linePattern {
	return linePattern{regexp.MustCompile(expr), keywords}
}

// mayOccurIn reports whether text contains a keyword.
func (p linePattern) mayOccurIn(text string) bool {
	return slices.ContainsFunc(p.keywords, func(keyword string) bool { return strings.Contains(text, keyword) })
}

// inLine returns the first match in a line, or "" if there is none.
func (p linePattern) inLine(line string) string {
	if !p.mayOccurIn(line) {
		return ""
	}
	return p.expr.FindString(line)
}

// all returns the first match of each line of text that has one.
func (p linePattern) all(text string) iter.Seq[string] {
	return func(yield func(string) bool) {
		if !p.mayOccurIn(text) {
			return
		}
		for line := range strings.Lines(text) {
			if match := p.inLine(line); match != "" && !yield(match) {
				return
			}
		}
	}
}

// first returns the first match in text, or "" if there is none.
func (p linePattern) first(text string) string {
	for match := range p.all(text) {
		return match
	}
	return ""
}

func (p linePattern) occursIn(text string) bool { return p.first(text) != "" }

// removeLines returns text without the lines that have a match. It keeps a last line that has no line break.
func (p linePattern) removeLines(text string) string {
	if !p.mayOccurIn(text) {
		return text
	}
	var rest strings.Builder
	for line := range strings.Lines(text) {
		if !strings.HasSuffix(line, "\n") || p.inLine(line) == "" {
			rest.WriteString(line)
		}
	}
	return rest.String()
}

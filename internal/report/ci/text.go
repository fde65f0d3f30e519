package ci

import (
	"fmt"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"unicode/utf8"

	"gyre/internal/cli"
)

// describeCount describes n cases with status s, as in "2 new".
func describeCount(n int, s Status) string {
	switch s {
	case Bad:
		return fmt.Sprintf("%d without a verdict", n)
	case Holds:
		return fmt.Sprintf("%d passed", n)
	case Warning:
		return cli.Plural(n, "warning")
	case Changed:
		return fmt.Sprintf("%d not as recorded", n)
	}
	return fmt.Sprintf("%d %s", n, s)
}

// truncate shortens text to at most maxBytes bytes, including an ellipsis. It does not split a UTF-8 sequence.
func truncate(text string, maxBytes int) string {
	if len(text) <= maxBytes {
		return text
	}
	const dots = "…"
	cut := max(0, maxBytes-len(dots))
	for cut > 0 && !utf8.RuneStart(text[cut]) {
		cut--
	}
	return text[:cut] + dots
}

// sanitize replaces invalid UTF-8, and the control characters that XML forbids, with U+FFFD.
func sanitize(text string) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' && r != '\n' && r != '\t' || r == 0xfffe || r == 0xffff {
			return '\uFFFD'
		}
		return r
	}, strings.ToValidUTF8(text, "\uFFFD"))
}

// fileURI returns the URI reference of a file for SARIF. A relative path stays relative, so that it means the same on
// every machine. An absolute path, or one that leaves the working directory, becomes a file: URI.
func fileURI(file string) string {
	path := filepath.ToSlash(filepath.Clean(file))
	if filepath.IsAbs(file) || path == ".." || strings.HasPrefix(path, "../") {
		if abs, err := filepath.Abs(file); err == nil {
			path = filepath.ToSlash(abs)
			if !strings.HasPrefix(path, "/") { // Windows: it begins with a drive
				path = "/" + path
			}
			return (&url.URL{Scheme: "file", Path: path}).String()
		}
	}
	return (&url.URL{Path: path}).EscapedPath()
}

// traceLine matches a line of a trace: time, node, mark, text, and the other end.
var traceLine = regexp.MustCompile(
	`^\s*(\S+)\s+([A-Za-z0-9_]+)\s+([<>~=x!.]) (.*?)(?:\s{2,}(to|from) ([A-Za-z0-9_]+))?\s*$`)

// arrowsMax is the maximum number of arrows in a diagram.
const arrowsMax = 24

// Sequence converts the last arrowsMax sends, state changes and faults of a trace to a Mermaid sequence diagram.
// It returns "" if the trace has no message to another node.
func Sequence(trace []string) string {
	var lines []string
	arrows := 0
	for _, t := range trace {
		m := traceLine.FindStringSubmatch(t)
		if m == nil {
			continue
		}
		at, node, mark, direction, peer := m[1], m[2], m[3], m[5], m[6]
		text := escapeMermaid(at + " " + strings.TrimSpace(m[4]))
		switch {
		// The mark > is a send, ~ a state change and ! a fault. A recipient that begins with "the" is not a node.
		case mark == ">" && direction == "to" && peer != "the":
			lines = append(lines, fmt.Sprintf("  %s->>%s: %s\n", node, peer, text))
			arrows++
		case mark == "~" || mark == "!":
			lines = append(lines, fmt.Sprintf("  Note over %s: %s\n", node, text))
		}
	}
	if arrows == 0 {
		return ""
	}
	return "sequenceDiagram\n" + strings.Join(lines[max(0, len(lines)-arrowsMax):], "")
}

// endWord matches the word end, which Mermaid treats as a keyword anywhere.
var endWord = regexp.MustCompile(`\bend\b`)

// escapeMermaid escapes characters that have a meaning in Mermaid.
func escapeMermaid(text string) string {
	text = strings.NewReplacer("#", "#35;", ";", "#59;", "<", "#lt;", ">", "#gt;").Replace(text)
	return endWord.ReplaceAllString(text, "(end)")
}

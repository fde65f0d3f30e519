package harness

import (
	"slices"
	"strings"

	"gyre/sim"
)

// Words splits a scenario line into words, tolerating how people type. It drops a trailing comment, joins a number
// to its unit ("90 s") and the parts of a link ("n1 -> n2"), and accepts the typographic arrows and dashes that
// editors substitute.
func Words(line string) []string {
	words := strings.Fields(asciiPunctuation(line))
	if i := slices.IndexFunc(words, func(w string) bool { return w[0] == '#' }); i >= 0 {
		words = words[:i]
	}
	var joined []string
	for _, word := range words {
		if last := len(joined) - 1; last >= 0 && continuesWord(joined[last], word) {
			joined[last] += word
		} else {
			joined = append(joined, word)
		}
	}
	return joined
}

// continuesWord reports whether next is the rest of a link or a duration that begins with word.
func continuesWord(word, next string) bool {
	splitLink := strings.HasSuffix(word, "->") || startsWithArrow(next)
	value := word[strings.LastIndexByte(word, '=')+1:] // as in for=1 min
	isNumber := value != "" && strings.Trim(value, "0123456789.") == ""
	return splitLink || isNumber && sim.IsUnit(next)
}

// asciiPunctuation replaces typographic arrows, dashes and ellipses by their ASCII forms, and removes curly
// quotes.
func asciiPunctuation(line string) string {
	if strings.IndexFunc(line, func(r rune) bool { return r > 127 }) < 0 {
		return line
	}
	return strings.NewReplacer("<→", "<->", "←→", "<->", "↔", "<->", "⟷", "<->", "⇔", "<->", "<–>", "<->", "<—>", "<->",
		"→", "->", "⟶", "->", "⇒", "->", "–>", "->", "—>", "->",
		"‑", "-", "–", "-", "−", "-", "…", "..", "“", "", "”", "").Replace(line)
}

func startsWithArrow(word string) bool {
	return strings.HasPrefix(word, "->") || strings.HasPrefix(word, "<->")
}

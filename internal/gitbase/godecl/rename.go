package godecl

import (
	"go/token"
	"iter"
	"maps"
	"slices"
	"strings"
)

// Renames has the new name for each of some identifiers.
type Renames map[string]string

// FindRenames compares two versions of some code. An identifier counts as renamed if only the old version has it, and
// if most statements that had it now have the same new identifier in its place.
func FindRenames(old, now []byte) Renames {
	before, _ := scan(old)
	after, _ := scan(now)
	successors := maps.Collect(statements(after, identifiers(before)))
	votes := map[string]map[string]int{}
	for pattern, names := range statements(before, identifiers(after)) {
		for i, successor := range successors[pattern] {
			if votes[names[i]] == nil {
				votes[names[i]] = map[string]int{}
			}
			votes[names[i]][successor]++
		}
	}
	renames := Renames{}
	for name, counts := range votes {
		byCount := func(a, b string) int { return counts[a] - counts[b] }
		renames[name] = slices.MaxFunc(slices.Sorted(maps.Keys(counts)), byCount)
	}
	return renames
}

func identifiers(words []word) map[string]bool {
	names := map[string]bool{}
	for _, w := range words {
		names[w.text] = w.token == token.IDENT
	}
	return names
}

// statements yields each statement, or head of a block, that has unknown identifiers. It has blanks in their places,
// and comes with these identifiers.
func statements(words []word, known map[string]bool) iter.Seq2[string, []string] {
	return func(yield func(string, []string) bool) {
		var pattern, names []string
		for _, w := range words {
			if w.token == token.IDENT && !known[w.text] {
				names, w.text = append(names, w.text), "?"
			}
			pattern = append(pattern, w.text)
			if w.token != token.SEMICOLON && w.token != token.LBRACE {
				continue
			}
			if names != nil && !yield(strings.Join(pattern, " "), names) {
				return
			}
			pattern, names = nil, nil
		}
	}
}

// Apply returns a text with the new names. Its comments and strings stay as they are.
func (r Renames) Apply(text []byte) []byte {
	words, _ := scan(text)
	for _, w := range slices.Backward(words) {
		if name, ok := r[w.text]; ok && w.token == token.IDENT {
			text = slices.Concat(text[:w.offset], []byte(name), text[w.offset+len(w.text):])
		}
	}
	return text
}

package message

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// TestSearchMatchesNaiveSearch: many texts at once are found as each alone.
func TestSearchMatchesNaiveSearch(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		texts := rapid.SliceOfN(rapid.StringMatching(`[ab]{4,7}`), 1, 20).Draw(t, "texts")
		line := rapid.StringMatching(`[ab]{0,40}`).Draw(t, "line")
		from := rapid.IntRange(0, len(texts)).Draw(t, "from")
		want := slices.IndexFunc(texts[from:], func(text string) bool { return strings.Contains(line, text) })
		if want >= 0 {
			want += from
		}
		if have := NewSearch(texts).In([]byte(line), from); have != want {
			t.Errorf("text %d, want %d", have, want)
		}
	})
}

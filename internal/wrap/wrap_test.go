package wrap

import (
	"strings"
	"testing"
)

func TestOnlyCodeSplitsLongWords(t *testing.T) {
	for _, c := range []struct{ text, words, code string }{
		{"", "", ""},
		{" één\ttwee  drie", "één twee|drie", "één twee|drie"},
		{"a 0123456789 b", "a|0123456789|b", "a 012345|6789 b"},
		{"abcd 0123456789", "abcd|0123456789", "abcd|01234567|89"},
		{"[1,22,333,4]", "[1,22,333,4]", "[1,22,|333,4]"},
	} {
		words, code := strings.Join(Words(c.text, 8), "|"), strings.Join(Code(c.text, 8), "|")
		if words != c.words || code != c.code {
			t.Errorf("%+v: got %q and %q", c, words, code)
		}
	}
}

package sweep

import (
	"strings"
	"testing"
)

func TestAxisHasExactEndsAndRoundedValuesBetween(t *testing.T) {
	for text, want := range map[string]string{
		"n=123..12345": "123 1200 12345", "n=4..4": "4", "=1..2": "", "n=1s..2": "", "n=soon..1s": "",
	} {
		a, err := ParseAxis(text, 3)
		if got := strings.Join(a.Values, " "); got != want || (err != nil) != (want == "") {
			t.Errorf("%s: %q, %v, want %q", text, got, err, want)
		}
	}
}

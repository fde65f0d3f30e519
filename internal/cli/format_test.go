package cli

import "testing"

func TestShrunkDoesNotClaimAReductionThatDidNotHappen(t *testing.T) {
	if got, want := Shrunk(5, 1)+"; "+Shrunk(2, 2), "5 directives shrunk to 1; 2 directives kept"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTruncateCountsCharacters(t *testing.T) {
	for _, c := range []struct {
		text       string
		n          int
		mark, want string
	}{
		{"äöüäö", 5, "...", "äöüäö"}, {"äöüäöü", 5, "...", "äö..."}, {"äöü", 2, "…", "ä…"}, {"äöü", 2, "", "äö"},
		{"äöü", -1, "", ""},
	} {
		if got := Truncate(c.text, c.n, c.mark); got != c.want {
			t.Errorf("Truncate(%q, %d, %q) = %q, want %q", c.text, c.n, c.mark, got, c.want)
		}
	}
}

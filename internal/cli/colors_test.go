package cli

import "testing"

func TestWithoutColorsKeepsEverythingElse(t *testing.T) {
	for line, want := range map[string]string{
		"\x1b[1;31mERROR\x1b[m caf\xe9": "ERROR caf\xe9",
		"\x1b[2K\x1b[0mm\x1b]0;title":   "\x1b[2Km\x1b]0;title",
		"\x1b[\x1b[0m\nm\x1b[3":         "\x1b[\nm\x1b[3",
	} {
		if got := WithoutColors(line); got != want {
			t.Errorf("%q: got %q, want %q", line, got, want)
		}
	}
}

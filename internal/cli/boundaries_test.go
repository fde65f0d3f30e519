package cli

import (
	"strings"
	"testing"
	"time"

	"gyre/internal/wrap"
)

func TestFormattingAtTheBoundaries(t *testing.T) {
	word := strings.Repeat("x", 24)
	sentence := word + " " + word // one more than minTextWidth
	for i, c := range [][2]string{
		{Few(strings.Fields("a b c d")), "a, b, c, d"},
		{Few(strings.Fields("a b c d e")), "a, b, c, 2 more"},
		{Wall(994400 * time.Microsecond), "994ms"},
		{Wall(1234 * time.Millisecond), "1.23s"},
		{Quote("azAZ09"), "azAZ09"},
		{Quote("a{") + Quote("a[") + Quote("a`"), "'a{''a[''a`'"},
		{Paint(true, "1", "a") + Paint(true, "1", "") + Paint(false, "1", "b"), "\x1b[1ma\x1b[0mb"},
		{Bar(0.25), "[#####...............]  25%"},
		{Bar(2), "[####################] 100%"},
		{Remaining(0.05, time.Second), "about 19s left"},
		{dropPartsToFit("ab  cd", 6), "ab  cd"},
		{strings.Join(wrap.Words("ab cd ef", 5), "|"), "ab cd|ef"},
		{LayOut(nil, 80, nil), ""},
		{LayOut([][]string{{"ab", "cd"}}, 6, nil), "ab  cd\n"},
		{LayOut([][]string{{"ab", "cd"}, {"e", ""}}, 5, nil), "ab\n    cd\ne\n"},
		{LayOut([][]string{{"ab", "cd", "ef"}}, 6, nil), "ab  cd\n    ef\n"},
		{LayOut([][]string{{"ab", "cd", "ef"}}, 1, nil), "ab\n    cd ef\n"},
		{LayOut([][]string{{"abc", sentence}}, 53, nil), "abc  " + word + "\n     " + word + "\n"},
		{LayOut([][]string{{"abc", sentence}}, 52, nil), "abc\n    " + word + "\n    " + word + "\n"},
		{LayOut([][]string{{"abc", word + "-" + word}}, 53, nil), "abc\n    " + word + "-" + word + "\n"},
		{TableRow([]int{3}, 53, "a", "text"), "a    text\n"},
		{TableRow([]int{3}, 52, "a", "text"), "a\n    text\n"},
	} {
		if c[0] != c[1] {
			t.Errorf("case %d: have %q, want %q", i, c[0], c[1])
		}
	}
}

func TestLiveLimitsUpdatesAndClearsOnlyTerminals(t *testing.T) {
	var b strings.Builder
	line := func() string { return "working" }
	silent, log := NewLive(&b, false), NewLive(&b, true)
	silent.lastShown, log.lastShown, log.interval = time.Time{}, time.Time{}, time.Hour
	for _, l := range []*Live{silent, log, log} {
		l.Show(line)
		l.Clear()
	}
	(&Live{w: &b, tty: true}).Clear()
	if want := "working\n\r\x1b[2K"; b.String() != want {
		t.Errorf("have %q, want %q", &b, want)
	}
}

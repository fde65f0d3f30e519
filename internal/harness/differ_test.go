package harness_test

import (
	"io"
	"strings"
	"testing"

	"gyre/internal/harness"
)

func TestLongDifferenceShowsItsBeginningAndWhereItDiffers(t *testing.T) {
	x := func(n int) string { return strings.Repeat("x", n) }
	for _, c := range []struct{ one, other, wantOne, wantOther string }{
		{x(399) + "a", x(399) + "b", x(399) + "a", x(399) + "b"},
		{x(400) + "a", x(400), x(60) + " ... " + x(60) + "a", x(400)},
		{x(200) + "a" + x(200), x(401), x(60) + " ... " + x(60) + "a" + x(59), x(60) + " ... " + x(120)},
	} {
		d := harness.Difference{One: c.one, Other: c.other}
		if got, want := d.String(), "  one   "+c.wantOne+"\n  other "+c.wantOther; got != want {
			t.Errorf("have\n%s\nwant\n%s", got, want)
		}
	}
}

func TestDifferComparesLinesHoweverTheyAreWritten(t *testing.T) {
	for later, want := range map[string]harness.Difference{
		"a|b\n|c\n":    {},
		"ab\n":         {Line: 2, One: "c"},
		"ab\nc\nd\n":   {Line: 3, Other: "d"},
		"x\ny\n|z\n":   {Line: 1, One: "ab", Other: "x"},
		"a|b\nc|d\n|e": {Line: 2, One: "c", Other: "cd"},
	} {
		writes := "ab\nc\n"
		got, err := harness.Differ(func(trace *harness.Transcript) error {
			for text := range strings.SplitSeq(writes, "|") {
				io.WriteString(trace, text)
			}
			writes = later
			return nil
		})
		if err != nil || (got == nil) != (want.Line == 0) || got != nil && *got != want {
			t.Errorf("%q: %#v, %v; want %#v", later, got, err, want)
		}
	}
}

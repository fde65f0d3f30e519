package export

import (
	"strings"
	"testing"

	"gyre/checker/verdict"
)

// A letter is 6.6 pixels wide and a line 18 high. A column has room for the longest text, and 24 pixels more.
func TestSequenceHasAColumnForEachPartyAndArrowsBetweenThem(t *testing.T) {
	const twenty = "exactly twenty chars"
	for _, turn := range []verdict.Turn{
		{Party: "rtr1", Read: "reply", Wrote: []string{"asked", twenty}},
		{Party: "rtr1", Read: twenty, Wrote: []string{"asked", "waited"}},
	} {
		svg := Sequence(&verdict.Dispute{Closed: true, Turns: []verdict.Turn{turn, {Party: "ctl1", Read: "a<b"}}})
		for _, want := range []string{
			`width="332" height="178"`,
			`<text class="party" x="20" y="40">rtr1</text>`, `<text class="party" x="176" y="40">ctl1</text>`,
			`<text x="28" y="68">asked</text>`, `<text x="28" y="104">a&lt;b</text>`,
			`<path d="M20 112H176m-7 -4L176 112l-7 4"/>`, `<path d="M176 144H20m7 -4L20 144l7 4"/>`,
		} {
			if !strings.Contains(svg, want) {
				t.Errorf("no %s in\n%s", want, svg)
			}
		}
	}
}

package export

import (
	"fmt"
	"html"
	"slices"
	"strings"

	"gyre/checker/verdict"
)

// Sequence draws one cycle of a spin (an endless loop that creates and deletes a terminator) as an SVG sequence
// diagram, with a column for each node and an arrow for each message. d.Each calls its first function for what a
// node does and its second for a message. A first pass measures the texts, and a second one draws them.
func Sequence(d *verdict.Dispute) string {
	const letterWidth, lineHeight = 6.6, 18 // in pixels
	var parties []string
	longestText := 16
	columnOf := func(party string) int {
		if !slices.Contains(parties, party) {
			parties = append(parties, party)
		}
		return slices.Index(parties, party)
	}
	d.Each(func(party, text string) {
		columnOf(party)
		for part := range strings.SplitSeq(text, ", ") {
			longestText = max(longestText, len(part))
		}
	}, func(from, to, text string) {
		columnOf(from)
		columnOf(to)
		longestText = max(longestText, len(text))
	})
	columnWidth := int(letterWidth*float64(longestText)) + 24
	x := func(party string) int { return 20 + columnOf(party)*columnWidth }

	// The second pass draws from top to bottom. y is the height that it has reached.
	var body strings.Builder
	y := 50
	write := func(x int, text string) {
		y += lineHeight
		fmt.Fprintf(&body, `<text x="%d" y="%d">%s</text>`+"\n", x, y, html.EscapeString(text))
	}
	d.Each(func(party, text string) {
		for part := range strings.SplitSeq(text, ", ") {
			write(x(party)+8, part)
		}
	}, func(from, to, text string) {
		left, right := x(from), x(to)
		write(min(left, right)+8, text)
		y += 8
		barbOffset := 7 // from the tip of the arrow to the ends of its head
		if right > left {
			barbOffset = -7
		}
		fmt.Fprintf(&body, `<path d="M%d %dH%dm%d -4L%d %dl%d 4"/>`+"\n", left, y, right, barbOffset, right, y, barbOffset)
		y += 6
	})
	y += lineHeight

	// Each node gets a heading and a vertical line.
	var lanes strings.Builder
	for _, party := range parties {
		fmt.Fprintf(&lanes, `<text class="party" x="%d" y="40">%s</text><path class="lane" d="M%d 48V%d"/>`+"\n", x(party),
			html.EscapeString(party), x(party), y)
	}
	return fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d">
<style>text { font: 12px system-ui, sans-serif } .party { font-weight: 600 } path { fill: none; stroke: #0969da }
.lane { stroke: #818b98 }</style>
<rect width="100%%" height="100%%" fill="#fff"/>
<text x="20" y="18">%s; the cycle repeats</text>
%s%s</svg>
`, 20+len(parties)*columnWidth, y+10, html.EscapeString(d.Class), &lanes, &body)
}

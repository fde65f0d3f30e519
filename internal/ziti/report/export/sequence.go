package export

import (
	"fmt"
	"html"
	"slices"
	"strings"

	"gyre/checker/verdict"
)

// Sequence draws one cycle of a spin (an endless loop that creates and deletes a terminator) as an SVG sequence
// diagram, with a column for each node and an arrow for each message. All lengths are in pixels.
func Sequence(d *verdict.Dispute) string {
	const lineHeight, leftMargin, textIndent = 18, 20, 8
	parties, columnWidth := sequenceColumns(d)
	x := func(party string) int { return leftMargin + slices.Index(parties, party)*columnWidth }

	var body strings.Builder
	y := 50 // the height that the drawing has reached, from the top
	writeLine := func(x int, text string) {
		y += lineHeight
		fmt.Fprintf(&body, `<text x="%d" y="%d">%s</text>`+"\n", x+textIndent, y, html.EscapeString(text))
	}
	drawAction := func(party, text string) {
		for part := range strings.SplitSeq(text, ", ") {
			writeLine(x(party), part)
		}
	}
	drawMessage := func(from, to, text string) {
		const spaceAbove, spaceBelow = 8, 6
		writeLine(min(x(from), x(to)), text)
		body.WriteString(arrowPath(x(from), x(to), y+spaceAbove))
		y += spaceAbove + spaceBelow
	}
	d.Each(drawAction, drawMessage)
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
`, leftMargin+len(parties)*columnWidth, y+10, html.EscapeString(d.Class), &lanes, &body)
}

// sequenceColumns returns the nodes that take part in the cycle d, in order of appearance, and the width in pixels that
// a column needs for the longest text.
func sequenceColumns(d *verdict.Dispute) (parties []string, width int) {
	const letterWidth, padding, lettersMin = 6.6, 24, 16
	longestText := lettersMin
	addParty := func(party string) {
		if !slices.Contains(parties, party) {
			parties = append(parties, party)
		}
	}
	measureAction := func(party, text string) {
		addParty(party)
		for part := range strings.SplitSeq(text, ", ") { // Each part gets a line.
			longestText = max(longestText, len(part))
		}
	}
	measureMessage := func(from, to, text string) {
		addParty(from)
		addParty(to)
		longestText = max(longestText, len(text))
	}
	d.Each(measureAction, measureMessage)
	return parties, int(letterWidth*float64(longestText)) + padding
}

// arrowPath returns the SVG path of a horizontal arrow at height y that points from x = tail to x = tip.
func arrowPath(tail, tip, y int) string {
	barb := 7 // the horizontal offset from the tip to the two ends of the arrow's head
	if pointsRight := tip > tail; pointsRight {
		barb = -7
	}
	return fmt.Sprintf(`<path d="M%d %dH%dm%d -4L%d %dl%d 4"/>`+"\n", tail, y, tip, barb, tip, y, barb)
}

package trace

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"gyre/sim"
)

// textWidth is the width of the text column. A longer text moves the last column to the right.
const textWidth = 48

// writeLine formats and writes one line of the trace, unless the filters exclude it. mark is the symbol for the kind of
// event, and peer describes the other end or is empty. If Options.OnLine is set, it gets the line unformatted.
func (t *Tracer[M]) writeLine(at sim.Time, node sim.NodeID, mark byte, text, peer string) {
	if !t.selected(at, node) {
		return
	}
	// The line of the timer that began this step was held back until the step had a visible effect.
	if writeTimerLine := t.pendingTimer; writeTimerLine != nil {
		t.pendingTimer = nil
		writeTimerLine()
	}
	if t.opts.OnLine != nil {
		t.opts.OnLine(Line{at, node, mark, text, peer})
		return
	}
	if !t.opts.Stored {
		text = Plain(text)
	}
	name := t.name(node)
	if outsideWorld := node == 0; outsideWorld {
		name = ""
	}
	b := fmt.Appendf(t.line[:0], "%10s  %-*s  ", Clock(at), t.nameWidth, name)
	headLength := len(b)
	b = append(b, mark, ' ')
	b = append(b, text...)
	if peer != "" {
		for n := utf8.RuneCountInString(text); n < textWidth; n++ {
			b = append(b, ' ')
		}
		b = append(b, "  "...)
		b = append(b, peer...)
	}
	t.line = b
	if t.opts.Match != nil && !t.opts.Match.Match(b) {
		return
	}
	t.Shown++
	if t.opts.Color {
		t.write(colored(b[:headLength], mark, b[headLength:]))
	} else {
		t.write(b)
	}
	t.write([]byte{'\n'})
}

func (t *Tracer[M]) write(b []byte) {
	if _, err := t.w.Write(b); err != nil && t.err == nil {
		t.err = err
	}
}

// colored dims the head and paints the rest by the kind of line.
func colored(head []byte, mark byte, rest []byte) []byte {
	const bold, dim, red, blue, cyan, boldMagenta = "1", "2", "31", "34", "36", "1;35" // ANSI codes
	color := map[byte]string{
		markReceived: cyan, markSent: blue, markChanged: bold, markSaved: dim, markRefused: red, markOutside: boldMagenta,
		markInternal: dim,
	}[mark]
	return fmt.Appendf(nil, "\x1b[%sm%s\x1b[0m\x1b[%sm%s\x1b[0m", dim, head, color, rest)
}

// LegendComment returns the legend of a trace, which explains the symbol for each kind of line, as comment lines
// of at most width characters. Lines are broken only between entries.
func LegendComment(width int) string {
	lines := []string{"#"}
	for i, entry := range strings.Split(Legend, "  ") {
		last := &lines[len(lines)-1]
		switch {
		case i == 0:
			*last += " " + entry
		case len(*last)+2+len(entry) <= width:
			*last += "  " + entry
		default:
			lines = append(lines, "# "+entry)
		}
	}
	return strings.Join(lines, "\n")
}

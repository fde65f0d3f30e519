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
// event, and far describes the peer or is empty. If Options.Lines is set, the line goes there unformatted.
func (t *Tracer[M]) writeLine(at sim.Time, node sim.NodeID, mark byte, text, far string) {
	if !t.selected(at, node) {
		return
	}
	// The line for a timer is held back until its step has a visible effect, which is now.
	if timer := t.pendingTimer; timer != nil {
		t.pendingTimer = nil
		timer()
	}
	if t.opts.Lines != nil {
		t.opts.Lines(Line{at, node, mark, text, far})
		return
	}
	name := t.name(node)
	// Node 0 is the outside world.
	if node == 0 {
		name = ""
	}
	b := fmt.Appendf(t.line[:0], "%10s  %-*s  ", Clock(at), t.nameWidth, name)
	head := len(b)
	b = append(b, mark, ' ')
	b = append(b, text...)
	if far != "" {
		for n := utf8.RuneCountInString(text); n < textWidth; n++ {
			b = append(b, ' ')
		}
		b = append(b, "  "...)
		b = append(b, far...)
	}
	t.line = b
	if t.opts.Match != nil && !t.opts.Match.Match(b) {
		return
	}
	t.Shown++
	if t.opts.Color {
		t.write(colored(b[:head], mark, b[head:]))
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
	color := map[byte]string{
		received: "36", sent: "34", changed: "1", saved: "2", refused: "31", outside: "1;35", inner: "2",
	}[mark]
	return fmt.Appendf(nil, "\x1b[2m%s\x1b[0m\x1b[%sm%s\x1b[0m", head, color, rest)
}

// Marks returns the legend of a trace, which explains the symbol for each kind of line, as comment lines of at most
// width characters. Lines are broken only between entries.
func Marks(width int) string {
	lines := []string{"#"}
	for i, mark := range strings.Split(Legend, "  ") {
		last := &lines[len(lines)-1]
		switch {
		case i == 0:
			*last += " " + mark
		case len(*last)+2+len(mark) <= width:
			*last += "  " + mark
		default:
			lines = append(lines, "# "+mark)
		}
	}
	return strings.Join(lines, "\n")
}

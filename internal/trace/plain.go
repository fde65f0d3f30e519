package trace

import (
	"regexp"
	"strings"

	"gyre/internal/display"
	"gyre/sim"
)

// endsInSpan matches the simulator's lines that end in a duration.
var endsInSpan = regexp.MustCompile(`^(arm \d+ in |exit, back in |[\w-]+ by=)(\w+)$`)

// Plain returns the text of a line as people read it. The argument is in the words of [Line], which exports and the
// traces in corpus files keep.
func Plain(text string) string {
	switch life, isStart := strings.CutPrefix(text, "boot life "); {
	case isStart && life == "1":
		return "starts"
	case isStart:
		return "starts again (start " + life + ")"
	case text == "hang up":
		return "closes the connection"
	case text == string(sim.LinkMended):
		return "heal"
	}
	if m := endsInSpan.FindStringSubmatch(text); m != nil {
		return m[1] + display.Word(m[2])
	}
	return text
}

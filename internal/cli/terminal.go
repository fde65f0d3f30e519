package cli

import (
	"math"
	"os"

	"golang.org/x/term"
)

// Colorful interprets the value of --color. With "auto", colour is used only on a terminal, and only if neither
// NO_COLOR nor TERM=dumb is set.
func Colorful(when string) (bool, error) {
	switch when {
	case "always":
		return true, nil
	case "never":
		return false, nil
	case "auto":
		dumb := os.Getenv("NO_COLOR") != "" || os.Getenv("TERM") == "dumb"
		return !dumb && term.IsTerminal(int(os.Stdout.Fd())), nil
	default:
		return false, Usage("unknown --color %q%s", when, Hint(when, Colors))
	}
}

// Colors are the values of --color.
var Colors = []string{"auto", "always", "never"}

// The ANSI codes that Paint takes.
const (
	Bold        = "1"
	Dim         = "2"
	Red         = "31"
	Green       = "32"
	Yellow      = "33"
	Cyan        = "36"
	BoldRed     = "1;31"
	BoldYellow  = "1;33"
	BoldMagenta = "1;35"
)

// Paint wraps text in a terminal colour if on is set.
func Paint(on bool, code, text string) string {
	if !on || text == "" {
		return text
	}
	return "\x1b[" + code + "m" + text + "\x1b[0m"
}

// Widths of output that goes into a file or a pipe.
const (
	PageWidth = 80            // of text
	Unlimited = math.MaxInt32 // of tables, so that grep finds each row in one line
)

// Width returns the width of the terminal, or fallback if the output goes elsewhere.
func Width(fallback int) int {
	if width, _, err := term.GetSize(int(os.Stdout.Fd())); err == nil && width > 0 {
		return width
	}
	return fallback
}

// PaintVerdict gives a verdict such as "holds" or "violated" its colour, if on is set.
func PaintVerdict(on bool, verdict string) string {
	switch verdict {
	case string(Holds), "nothing new":
		return Paint(on, Green, verdict)
	case string(Violated), "error":
		return Paint(on, BoldRed, verdict)
	}
	return Paint(on, Yellow, verdict)
}

package cli

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/charmbracelet/x/ansi"
)

// WithoutColors removes the escape sequences with which some loggers color a line, even if it goes to no terminal.
// Other sequences stay, for Printable to show: they may be part of the cause of a saved finding.
func WithoutColors(line string) string {
	var b strings.Builder
	for {
		i := strings.Index(line, "\x1b[")
		if i < 0 {
			return b.String() + line
		}
		sequence, _, size, _ := ansi.DecodeSequence(line[i:], ansi.NormalState, nil)
		b.WriteString(line[:i])
		if !strings.HasSuffix(sequence, "m") {
			b.WriteString(sequence)
		}
		line = line[i+size:]
	}
}

// Printable returns a line of another program's output in a form that cannot control a terminal. Control characters
// other than tabs, and bytes that are not UTF-8, become escape sequences as in Go: \x1b, \a.
func Printable(line string) string {
	isUnsafe := func(r rune) bool {
		return unicode.IsControl(r) && r != '\t' || unicode.Is(unicode.Bidi_Control, r)
	}
	if utf8.ValidString(line) && !strings.ContainsFunc(line, isUnsafe) {
		return line
	}
	var b strings.Builder
	for line != "" {
		r, size := utf8.DecodeRuneInString(line)
		switch {
		case r == utf8.RuneError && size == 1: // not UTF-8
			fmt.Fprintf(&b, `\x%02x`, line[0])
		case isUnsafe(r):
			b.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		default:
			b.WriteRune(r)
		}
		line = line[size:]
	}
	return b.String()
}

package cli

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

var colorCode = regexp.MustCompile("\x1b\\[[0-9;]*m")

// WithoutColors removes the escape sequences with which some loggers color a line, even if it goes to no terminal.
func WithoutColors(line string) string { return colorCode.ReplaceAllString(line, "") }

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

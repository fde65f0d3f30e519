package eventlog

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/ziti/clusterlog/message"
)

// Most errors in text logs are not about terminators, but the report still quotes the first few.

// These limit the number and length of the quoted errors.
const (
	quotedErrorsMax = 3
	excerptMax      = 200 // characters
)

// errorSigns finds what marks a line as an error.
var errorSigns = message.NewSearch([]string{
	"ERROR", "FATAL", "PANIC", `"level":"error"`, `"level":"fatal"`, `"level":"panic"`, "level=error", "level=fatal",
	"level=panic", panicPrefix, "Exception in thread",
})

// panicPrefix begins the message of a Go panic. The stack trace follows on separate lines.
const panicPrefix = "panic: "

var (
	errorField = regexp.MustCompile(`"error":"([^"]*)"|\berror="([^"]*)"|\berror=\[(.*?)\](?:}| [\w-]+=\[)`)

	// preamble is what stands before a message: the level, the function and the channel.
	preamble = regexp.MustCompile(`^.*?\b(?:ERROR|FATAL|PANIC)\s+\S+( [\w.]+\(\):?)?( \[[^\]]*\])?:? +`)
)

// noteError keeps an excerpt of the line if it is one of the log's first distinct errors.
func (s *textParser) noteError(line []byte) {
	if len(s.errors) == quotedErrorsMax || errorSigns.In(line, 0) < 0 {
		return
	}
	if text := excerpt(line); text != "" && !slices.Contains(s.errors, text) {
		s.errors = append(s.errors, text)
	}
}

// excerpt returns a line's message without its time, level and source, followed by the value of its error field.
// The result is cut to excerptMax characters.
func excerpt(line []byte) string {
	text := strings.TrimSpace(string(line))
	if bytes.Contains(line, []byte(`msg="`)) || bytes.Contains(line, []byte(`"msg":`)) {
		text = messageText(line)
	}
	// The message starts after the preamble, at a panic's prefix, or after a field list ending in "]} ", whichever is
	// last.
	text = text[max(len(preamble.FindString(text)), strings.Index(text, panicPrefix), strings.LastIndex(text, "]} ")+1):]
	text, _, _ = strings.Cut(strings.TrimPrefix(text, "} "), `\n"`) // in docker's files
	if m := errorField.FindSubmatch(line); m != nil {
		if why := string(bytes.Join(m[1:], nil)); !strings.Contains(text, why) {
			text += ": " + why
		}
	}
	if letters := []rune(text); len(letters) > excerptMax {
		text = string(letters[:excerptMax]) + "..."
	}
	return strings.TrimSpace(text)
}

// confirmsCrash reports whether this line identifies the program that panicked in earlier lines as part of
// OpenZiti, typically by a function in the stack trace.
func (s *textParser) confirmsCrash(line []byte) bool {
	ours := s.sawPanic && s.isZiti
	s.sawPanic = !s.isZiti && (s.sawPanic || bytes.Contains(line, []byte(panicPrefix)))
	return ours
}

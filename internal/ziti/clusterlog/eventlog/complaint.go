package eventlog

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/ziti/clusterlog/message"
)

// Most errors in ordinary logs are not about terminators. Who reads the answer still wants to know of them.

// Limits of what is quoted.
const (
	complaintsMax = 3
	complaintMax  = 200 // characters
)

// errorSigns finds what marks a line as an error.
var errorSigns = message.NewSearch([]string{
	"ERROR", "FATAL", "PANIC", `"level":"error"`, `"level":"fatal"`, `"level":"panic"`, "level=error", "level=fatal",
	"level=panic", crash, "Exception in thread",
})

// crash is how a program in Go says why it crashes. The functions follow in lines of their own.
const crash = "panic: "

var (
	reason = regexp.MustCompile(`"error":"([^"]*)"|\berror="([^"]*)"|\berror=\[(.*?)\](?:}| [\w-]+=\[)`)

	// preamble is what stands before a message: the level, the function and the channel.
	preamble = regexp.MustCompile(`^.*?\b(?:ERROR|FATAL|PANIC)\s+\S+( [\w.]+\(\):?)?( \[[^\]]*\])?:? +`)
)

// complain notes the first errors of a log.
func (s *speech) complain(line []byte) {
	if len(s.errors) == complaintsMax || errorSigns.In(line, 0) < 0 {
		return
	}
	if text := excerpt(line); text != "" && !slices.Contains(s.errors, text) {
		s.errors = append(s.errors, text)
	}
}

// excerpt returns what a line says, with the error in its fields.
func excerpt(line []byte) string {
	text := strings.TrimSpace(string(line))
	if bytes.Contains(line, []byte(`msg="`)) || bytes.Contains(line, []byte(`"msg":`)) {
		text = words(line)
	}
	text = text[max(len(preamble.FindString(text)), strings.Index(text, crash), strings.LastIndex(text, "]} ")+1):]
	text, _, _ = strings.Cut(strings.TrimPrefix(text, "} "), `\n"`) // in docker's files
	if m := reason.FindSubmatch(line); m != nil {
		if why := string(bytes.Join(m[1:], nil)); !strings.Contains(text, why) {
			text += ": " + why
		}
	}
	if letters := []rune(text); len(letters) > complaintMax {
		text = string(letters[:complaintMax]) + "..."
	}
	return strings.TrimSpace(text)
}

// crashed reports whether the program that crashed in the lines before now proves to be one of OpenZiti.
func (s *speech) crashed(line []byte) bool {
	ours := s.crash && s.ours
	s.crash = !s.ours && (s.crash || bytes.Contains(line, []byte(crash)))
	return ours
}

package eventlog

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"gyre/internal/redact"
	"gyre/internal/ziti/clusterlog/message"
)

// The table of messages will never be complete, so the report quotes the first lines that it cannot explain.

// These limit the number and length of the quoted lines.
const (
	quotedMax  = 5
	excerptMax = 200 // characters
)

// errorLevels has what marks a line as an error, and errorSigns finds it.
var (
	errorLevels = []string{
		"ERROR", "FATAL", "PANIC", `"level":"error"`, `"level":"fatal"`, `"level":"panic"`, "level=error", "level=fatal",
		"level=panic", message.Panic, "Exception in thread",
	}
	errorSigns = message.NewSearch(errorLevels)
)

var (
	errorField = regexp.MustCompile(`"error":"([^"]*)"|\berror="([^"]*)"|\berror=\[(.*?)\](?:}| [\w-]+=\[)`)

	routineLevel = regexp.MustCompile(`\b(INFO|DEBUG|VERBOSE|TRACE)\b|level"?[:=]"?(info|debug|trace)`)
	failureWords = regexp.MustCompile(`(?i)\b(warn(ing)?|error|fail(ed|ure)?|fatal|unable|cannot|could not|invalid)\b`)

	// preamble is what stands before a message: the level, the function and the channel.
	preamble = regexp.MustCompile(`^.*?\b(?:ERROR|FATAL|PANIC|WARN(?:ING)?)\s+\S+( [\w.]+\(\):?)?( \[[^\]]*\])?:? +`)
)

// severity ranks the lines that Gyre does not know, the most telling first.
type severity uint8

const (
	markedError     severity = iota // it has the level of an error
	mentionsFailure                 // a warning, or an error that was pasted without its level
	unmarked                        // it has no level
	routine                         // its level is info or lower
)

// An unknownLine is an excerpt of a line that Gyre cannot explain.
type unknownLine struct {
	text     string
	severity severity
	held     bool // its message is held back, and may yet be explained
}

// unknownLines keeps the first distinct lines of a file that Gyre does not know.
type unknownLines struct {
	lines  []unknownLine
	errors int // how many of them are marked as errors
	seen   int // unknown lines in all
}

// add counts a log line that Gyre cannot explain, and keeps an excerpt of it with its severity, to quote in the report.
// After the first pasteMax such lines it keeps only errors, because looking at all lines would slow down long logs.
// held means that the line has a known message, which will explain it if the log later proves to come from OpenZiti.
func (u *unknownLines) add(line []byte, held bool) {
	u.seen++
	// The report quotes at most quotedMax errors, so there is no need to search for more.
	isError := u.errors < quotedMax && errorSigns.In(line, 0) >= 0
	worthKeeping := isError || u.seen <= pasteMax
	if !worthKeeping || !utf8.Valid(line) || bytes.IndexByte(line, 0) >= 0 {
		return
	}
	entry := unknownLine{text: excerpt(line), severity: unmarked, held: held}
	isRepeated := slices.ContainsFunc(u.lines, func(other unknownLine) bool { return other.text == entry.text })
	if isRepeated || !strings.ContainsFunc(entry.text, unicode.IsLetter) {
		return
	}
	switch {
	case isError:
		entry.severity = markedError
		u.errors++
	case routineLevel.Match(line):
		entry.severity = routine
	case failureWords.Match(line):
		entry.severity = mentionsFailure
	}
	u.lines = append(u.lines, entry)
}

// settleHeld is called when messages are no longer held back. If they were explained, their lines are not unknown.
func (u *unknownLines) settleHeld(explained bool) {
	u.lines = slices.DeleteFunc(u.lines, func(l unknownLine) bool { return l.held && explained })
	for i := range u.lines {
		u.lines[i].held = false
	}
}

// quotes returns the most telling lines, down to a severity.
func (u *unknownLines) quotes(least severity) (texts []string) {
	for s := markedError; s <= least; s++ {
		for _, l := range u.lines {
			if l.severity == s && len(texts) < quotedMax {
				texts = append(texts, l.text)
			}
		}
	}
	return texts
}

// excerpt returns a line's message without its time, level and source, followed by the value of its error field.
// Credentials are masked, and the result is cut to excerptMax characters.
func excerpt(line []byte) string {
	text := bareMessage(line)
	if m := errorField.FindSubmatch(line); m != nil {
		// The expression has a group for each log format, and only one of them has matched.
		if why := string(bytes.Join(m[1:], nil)); !strings.Contains(text, why) {
			text += ": " + why
		}
	}
	text = redact.Text(text)
	if letters := []rune(text); len(letters) > excerptMax {
		text = string(letters[:excerptMax]) + "..."
	}
	return strings.TrimSpace(text)
}

// bareMessage returns the message of a log line, without what the logger has put around it.
func bareMessage(line []byte) string {
	text := strings.TrimSpace(string(line))
	if hasMsgField := bytes.Contains(line, []byte(`msg="`)) || bytes.Contains(line, []byte(`"msg":`)); hasMsgField {
		text = messageText(line)
	}

	// The message begins at the last of these offsets. One that does not apply is at most 0.
	afterPreamble := len(preamble.FindString(text))     // time, level and source
	atPanic := strings.Index(text, message.Panic)       // the prefix of a panic, which is kept
	atFieldsBrace := strings.LastIndex(text, "]} ") + 1 // the closing brace in "{a=[1] b=[2]} message"
	text = text[max(afterPreamble, atPanic, atFieldsBrace):]
	text = strings.TrimPrefix(text, "} ")

	// In docker's JSON files the message ends with an escaped newline and a quote.
	text, _, _ = strings.Cut(text, `\n"`)
	return text
}

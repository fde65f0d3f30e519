package byline

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// A Record is the part of a reproducer that belongs to the life cycle. In the file it is up to two lines:
//
//	cause: panic in cache.(*Cache).Close: close of closed channel
//	accepted: Close is never called twice in production
//
// They are not comments, because no comment may change the result of a run.
type Record struct {
	Cause    string // empty in a file that was written by hand or by an earlier release
	Accepted string // the reason for accepting the finding; empty if it is not accepted
}

const (
	causeKey    = "cause:"
	acceptedKey = "accepted:"
)

// MaxReason is the length of the longest reason for accepting a finding, in bytes.
const MaxReason = 2000

// CheckReason returns an error if reason cannot be recorded as the reason for accepting findings.
func CheckReason(reason string) error {
	switch {
	case oneLine(reason) == "":
		return errors.New("the reason is empty: say why these findings may stay, for example with a link to an issue")
	case len(reason) > MaxReason:
		return fmt.Errorf("the reason has %d bytes, and the limit is %d", len(reason), MaxReason)
	}
	return nil
}

// Split separates the text of a saved failure into its record, the lines "cause:" and "accepted:", and its body, the
// scenario or schedule. In the body the lines of the record are empty, so that line numbers in errors stay right, and
// CRLF has become LF.
func Split(text string) (r Record, body string) {
	lines := splitLines(text)
	for i, line := range lines {
		line = strings.TrimSpace(line)
		if value, ok := strings.CutPrefix(line, causeKey); ok {
			r.Cause, lines[i] = oneLine(value), ""
		}
		if value, ok := strings.CutPrefix(line, acceptedKey); ok {
			r.Accepted, lines[i] = oneLine(value), ""
		}
	}
	return r, strings.Join(lines, "\n")
}

// Insert returns text with r as its record. The new record takes the place of the old one, or else follows the leading
// comments. All other lines stay as they are, and so does the kind of line ending.
func (r Record) Insert(text string) string {
	lines := splitLines(text)
	at := slices.IndexFunc(lines, isRecordLine)
	if at < 0 {
		at = countLeadingComments(lines)
	}
	lines = slices.Insert(slices.DeleteFunc(lines, isRecordLine), at, r.lines()...)
	if strings.Contains(text, "\r\n") {
		return strings.Join(lines, "\r\n")
	}
	return strings.Join(lines, "\n")
}

func (r Record) lines() (lines []string) {
	if cause := oneLine(r.Cause); cause != "" {
		lines = append(lines, causeKey+" "+cause)
	}
	if reason := oneLine(r.Accepted); reason != "" {
		lines = append(lines, acceptedKey+" "+reason)
	}
	return lines
}

// KeepNotes preserves people's notes when a saved file is rewritten. It returns the new text, replacement, preceded by
// the comment lines of old that it lacks. It leaves out those for which isGenerated reports that Gyre wrote them.
// isGenerated may be nil.
func KeepNotes(old, replacement string, isGenerated func(comment string) bool) string {
	present := map[string]bool{}
	for _, line := range splitLines(replacement) {
		present[strings.TrimSpace(line)] = true
	}
	var notes strings.Builder
	for _, line := range splitLines(old) {
		line = strings.TrimSpace(line)
		generated := isGenerated != nil && isGenerated(line)
		if isComment(line) && !present[line] && !generated {
			notes.WriteString(line + "\n")
		}
	}
	return notes.String() + replacement
}

func splitLines(text string) []string {
	text = strings.TrimPrefix(text, "\uFEFF")
	return strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n")
}

func isComment(line string) bool { return strings.HasPrefix(strings.TrimSpace(line), "#") }

func isRecordLine(line string) bool {
	line = strings.TrimSpace(line)
	return strings.HasPrefix(line, causeKey) || strings.HasPrefix(line, acceptedKey)
}

// countLeadingComments never counts the last element, which is what follows the final newline.
func countLeadingComments(lines []string) int {
	n := 0
	for n < len(lines)-1 && isComment(lines[n]) {
		n++
	}
	return n
}

// oneLine normalizes text so that it reads back unchanged from a line of a file, and is safe to print on a terminal.
// White space becomes single spaces. Other control characters and invalid UTF-8 become U+FFFD.
func oneLine(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return unicode.ReplacementChar
		}
		return r
	}, strings.Join(strings.Fields(text), " "))
}

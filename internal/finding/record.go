package finding

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"gyre/internal/redact"
	"gyre/internal/surroundings"
	"gyre/internal/textfile"
)

// A Record is the part of a reproducer that belongs to the life cycle. In the file it has these lines:
//
//	cause: panic in cache.(*Cache).Close: close(c.done): close of closed channel
//	identity: {"notation":"test","kind":"panic", ...}
//	scope: TestClose/twice
//	accepted: Close is never called twice in production
//	surroundings: {"code":"3f9a0c1e77b2","go":"go1.26 linux/amd64","zone":"UTC"}
//
// The first is the cause for people, and the second the same for Gyre. They are not comments, because no comment may
// change the result of a run.
type Record struct {
	Cause    Cause   // zero in a file that was written by hand or by an early release
	Scope    []Scope // the Go tests to which an acceptance applies
	Accepted string  // the reason for accepting the finding; empty if it is not accepted

	Surroundings *surroundings.Record // those of the run that failed; nil if they are not known
	// Origin, from the line "origin:", is the case that the one in the file was shrunk from, in the words of its subject.
	Origin string
}

// A Scope says where a failure of a Go test occurs. It is zero for the other subjects, whose files belong to one
// scenario or test anyway.
type Scope struct {
	Test      string // with the subtest, as in TestClose/twice
	ByDefault bool   // it occurs under the default schedule
}

// covers reports whether an acceptance with the scope s applies to a failure with the scope other.
func (s Scope) covers(other Scope) bool {
	return s.Names(other.Test) && (s.ByDefault || !other.ByDefault)
}

// Names reports whether a scope in a file is about the given test.
func (s Scope) Names(test string) bool { return redact.IsTest(s.Test, test) }

// Masked returns the scope of a failure as a file has it.
func (s Scope) Masked() Scope { return Scope{redact.Test(s.Test), s.ByDefault} }

// String returns the scope as files and reports state it.
func (s Scope) String() string {
	if s.ByDefault {
		return s.Test + byDefaultSuffix
	}
	return s.Test
}

const (
	causeKey    = "cause:"
	identityKey = "identity:"
	scopeKey    = "scope:"
	acceptedKey = "accepted:"

	surroundingsKey = "surroundings:"
	originKey       = "origin:"

	byDefaultSuffix = " even under the default schedule"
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

// conflictMarker matches the lines that a merge leaves around a conflict.
var conflictMarker = regexp.MustCompile(`^(<{7}|\|{7}|>{7})( |$)|^={7}$`)

// Split separates the text of a saved failure into its record and its body, the scenario or schedule. In the body the
// lines of the record are empty, so that line numbers in errors stay right, and each line ends with LF.
//
// An error means that the record is damaged, or that the text has an unresolved merge conflict. The record is then
// zero. The error begins with a line number, so that the caller can prefix the name of the file.
func Split(text string) (r Record, body string, err error) {
	lines := splitLines(text)
	values, numbers := map[string]string{}, map[string]int{} // of the lines that may occur once, by key
	isProse := wrappedProse(lines)
	for i, line := range lines {
		line = strings.TrimSpace(line)
		key, value := cutRecordLine(line)
		switch {
		case isProse(i):
		case conflictMarker.MatchString(line):
			err = cmp.Or(err, fmt.Errorf("%d: the file has an unresolved merge conflict", i+1))
		case key == scopeKey:
			test, byDefault := strings.CutSuffix(oneLine(value), byDefaultSuffix)
			r.Scope, numbers[key], lines[i] = append(r.Scope, Scope{test, byDefault}), i+1, ""
		case key != "" && numbers[key] > 0 && values[key] != value:
			err = cmp.Or(err, fmt.Errorf("%d: this line %q contradicts line %d: keep one of them", i+1, key, numbers[key]))
		case key != "":
			values[key], numbers[key], lines[i] = value, i+1, ""
		}
	}
	r.Accepted, r.Origin = oneLine(values[acceptedKey]), oneLine(values[originKey])
	if err == nil {
		r.Cause, err = parseCause(oneLine(values[causeKey]), values[identityKey], numbers[identityKey])
	}
	if err == nil && len(r.Scope) > 0 && values[identityKey] == "" { // It would pass for the wider one of an old release.
		err = fmt.Errorf("%d: the line %q is missing: restore the file, or remove it", numbers[scopeKey], identityKey)
	}
	if text := values[surroundingsKey]; err == nil && text != "" && json.Unmarshal([]byte(text), &r.Surroundings) != nil {
		err = fmt.Errorf("%d: the line %q is damaged: restore it, or remove it", numbers[surroundingsKey], surroundingsKey)
	}
	if err != nil {
		r = Record{}
	}
	return r, strings.Join(lines, "\n"), err
}

// parseCause returns the cause that the lines "cause:" and "identity:" of a file state. Without both there is
// none. line is the number of the latter.
func parseCause(text, identity string, line int) (c Cause, err error) {
	switch {
	case text == "" && identity == "":
		return c, nil
	case identity == "":
		return maskSaved(parseLegacy(text)), nil
	case json.Unmarshal([]byte(identity), &c) != nil || c.IsZero() || c.String() != text:
		return c, fmt.Errorf("%d: the identity does not fit the cause: restore the file, or remove its lines %q, %q, %q "+
			"and %q", line, causeKey, identityKey, scopeKey, acceptedKey)
	}
	return maskSaved(c), nil
}

// cutRecordLine returns the key and the value of a line of a record. The key is empty for any other line.
func cutRecordLine(line string) (key, value string) {
	for _, key := range []string{causeKey, identityKey, scopeKey, acceptedKey, surroundingsKey, originKey} {
		if value, ok := strings.CutPrefix(strings.TrimSpace(line), key); ok {
			return key, strings.TrimSpace(value)
		}
	}
	return "", ""
}

// Insert returns text with r as its record. The new record takes the place of the old one, or else follows the leading
// comments. All other lines stay as they are, and so does the kind of line ending.
func (r Record) Insert(text string) string {
	old := splitLines(text)
	var lines []string
	at, isProse := -1, wrappedProse(old)
	for i, line := range old {
		if !IsRecordLine(line) || isProse(i) {
			lines = append(lines, line)
		} else if at < 0 {
			at = i
		}
	}
	if at < 0 {
		at = countLeadingComments(lines)
	}
	lines = slices.Insert(lines, at, r.lines()...)
	if strings.Contains(text, "\r\n") {
		return strings.Join(lines, "\r\n")
	}
	return strings.Join(lines, "\n")
}

func (r Record) lines() (lines []string) {
	r.Cause = r.Cause.asSaved() // Its acceptance would otherwise cover other failures.
	if !r.Cause.IsZero() {
		lines = append(lines, causeKey+" "+r.Cause.String())
	}
	// A cause that is only a name, as those of the model are, needs no second line.
	if !r.Cause.IsZero() && !r.Cause.IsLegacy() && (r.Cause.String() != oneLine(r.Cause.Kind) || len(r.Scope) > 0) {
		lines = append(lines, identityKey+" "+asJSON(r.Cause))
		for _, s := range r.Scope {
			lines = append(lines, scopeKey+" "+oneLine(s.String()))
		}
	}
	if reason := oneLine(r.Accepted); reason != "" {
		lines = append(lines, acceptedKey+" "+reason)
	}
	if r.Origin != "" {
		lines = append(lines, originKey+" "+oneLine(r.Origin))
	}
	if r.Surroundings != nil {
		lines = append(lines, surroundingsKey+" "+asJSON(r.Surroundings))
	}
	return lines
}

// asJSON encodes a value that has only strings, on one line.
func asJSON(value any) string {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value)
	return strings.TrimSpace(text.String())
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
	return strings.Split(textfile.UnixLineEnds(text), "\n")
}

// wrappedProse returns a function that reports whether the line with an index continues a sentence in the header of a
// corpus file. Such a line may begin with any word, also with the key of a record.
func wrappedProse(lines []string) func(i int) bool {
	const indent = "           " // that of the values in the header
	header := slices.IndexFunc(lines, corpusHeader.MatchString)
	return func(i int) bool { return 0 <= header && header < i && strings.HasPrefix(lines[i], indent) }
}

func isComment(line string) bool { return strings.HasPrefix(strings.TrimSpace(line), "#") }

// IsRecordLine reports whether a line of a reproducer belongs to its record.
func IsRecordLine(line string) bool {
	key, _ := cutRecordLine(line)
	return key != ""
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

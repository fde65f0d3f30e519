package eventlog

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"gyre/internal/ziti/clusterlog/message"
)

// An error that Gyre does not know may be the cause of a message that it knows. To tell, the report needs to know when
// each was logged and what it is about, so a file keeps that for a sample of both.

// A Line is a line of a text log.
type Line struct {
	File   *File
	Number uint64
	Text   string    // an excerpt
	Source string    // the function or source file that logged it, if the line says so
	Time   time.Time // zero if it has none
	About  []Subject
}

// A Subject is something that a line names, such as a connection or a service.
type Subject struct{ Kind, ID string }

// These bound the time and memory that a long log takes.
const (
	failuresFirst = 200  // failures at the beginning of a file, which are all kept
	failuresNear  = 8    // later ones that are kept before each symptom
	failuresMax   = 5000 // in all
	symptomsMax   = 20   // occurrences of each known message
)

// failureSigns finds what marks a line as an error or a warning.
var failureSigns = message.NewSearch(append([]string{"WARN", `"level":"warn`, "level=warn"}, errorLevels...))

// A failureLog has a sample of the unknown errors and warnings of a file, and of the known messages (symptoms).
type failureLog struct {
	failures []Line
	symptoms map[string][]Line // by Event.Cause

	recent [failuresNear]rawLine // a ring of the failures that have not been parsed
	next   int                   // in recent
}

type rawLine struct {
	number uint64
	text   []byte // empty if the place is free
}

// addUnknown notes a line that Gyre cannot explain, if it reports a failure.
func (l *failureLog) addUnknown(line []byte, number uint64, clock *timeParser) {
	if failureSigns.In(line, 0) < 0 && (number > pasteMax || !isBareError(line)) {
		return
	}
	if len(l.failures) < failuresFirst {
		l.keep(line, number, clock)
		return
	}
	slot := &l.recent[l.next]
	slot.number, slot.text = number, append(slot.text[:0], line...)
	l.next = (l.next + 1) % failuresNear
}

// isBareError reports whether a line is an error that was pasted without its level. Unlike the sentences around a
// paste, and the frames of a stack trace, it begins with a word in lower case.
func isBareError(line []byte) bool {
	word, _, _ := bytes.Cut(line, []byte(" "))
	return len(word) > 1 && unicode.IsLower(rune(word[0])) && !bytes.ContainsAny(word, "./") && failureWords.Match(line)
}

// keep parses a failure, unless its level shows that it only mentions one.
func (l *failureLog) keep(line []byte, number uint64, clock *timeParser) {
	if isRoutine(line) || len(l.failures) == failuresMax {
		return
	}
	line = bytes.ToValidUTF8(line, []byte("?"))
	// The clock is copied, so that these lines do not affect the times of events.
	l.failures = append(l.failures, Line{
		Number: number, Text: excerpt(line), Source: sourceOf(line), Time: clock.clone().lineTime(line),
		About: subjectsOf(line),
	})
}

// addSymptom notes the line of a known message, together with the failures just before it.
func (l *failureLog) addSymptom(e *Event, line []byte, number uint64, clock *timeParser) {
	if len(l.symptoms[e.Cause]) == symptomsMax {
		return
	}
	for i := range failuresNear {
		if slot := &l.recent[(l.next+i)%failuresNear]; len(slot.text) > 0 {
			l.keep(slot.text, slot.number, clock)
			slot.text = slot.text[:0]
		}
	}
	if l.symptoms == nil {
		l.symptoms = map[string][]Line{}
	}
	l.symptoms[e.Cause] = append(l.symptoms[e.Cause], Line{
		Number: number, Text: excerpt(line), Source: sourceOf(line), Time: e.Time, About: subjectsOf(line),
	})
}

// quotes returns the first distinct failures.
func (l *failureLog) quotes() (texts []string) {
	for _, line := range l.failures {
		if len(texts) < quotedMax && !slices.Contains(texts, line.Text) {
			texts = append(texts, line.Text)
		}
	}
	return texts
}

// Failures returns a sample of the errors and warnings of OpenZiti's text logs that Gyre cannot explain: the first ones
// of each file, and those just before the lines that Occurrences returns.
func (l *Log) Failures() (lines []Line) {
	for _, f := range l.Files {
		if f.Ordinary {
			lines = append(lines, f.own(f.text.sample.failures)...)
		}
	}
	return lines
}

// Occurrences returns the first lines of each file that have the known message with this key.
func (l *Log) Occurrences(key string) (lines []Line) {
	for _, f := range l.Files {
		lines = append(lines, f.own(f.text.sample.symptoms[key])...)
	}
	return lines
}

// HasErrors reports whether the file is a text log of OpenZiti with errors or warnings that Gyre cannot explain.
func (f *File) HasErrors() bool {
	return f.Ordinary && (f.text.sample.failures != nil || f.text.unknown.quotes(mentionsFailure) != nil)
}

// own sets the file of lines, and returns them.
func (f *File) own(lines []Line) []Line {
	for i := range lines {
		lines[i].File = f
	}
	return lines
}

var (
	levelField = regexp.MustCompile(`\blevel"?[:=]"?(\w+)`)
	levelWord  = regexp.MustCompile(`\b(TRACE|VERBOSE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL|PANIC)\b`)

	sourceField   = regexp.MustCompile(`\bfunc(?:":"|="?)([^" ]+)`)
	fileField     = regexp.MustCompile(`\bfile(?:":"|="?)([^" ]+\.go:\d+)`)
	consoleSource = regexp.MustCompile(`\b(?:ERROR|FATAL|PANIC|WARN(?:ING)?)\s+([\w-]+[/.:]\S*[^\s:](?: \w+\(\))?)`)

	// subjectField matches a field that identifies something, in any format. The C SDK writes conn[1.2], and a channel
	// names its connection as i{ID}.
	subjectField = regexp.MustCompile(`\b(connId|chId|circuitId|terminatorId|[sS]essionId|apiSessionId|identityId|` +
		`routerId|serviceId|serviceName|service|hosted_service|conn|server|ch|fingerprint|remote|i)` +
		`(?:=\[|":"?|="?|: \[|\[|\{)([\w.:@-]+)`)
	subjectSynonyms = map[string]string{"serviceName": "service", "hosted_service": "service", "server": "conn"}
)

// isRoutine reports whether the level of a line is below that of a warning.
func isRoutine(line []byte) bool {
	m := levelField.FindSubmatch(line)
	if m == nil {
		m = levelWord.FindSubmatch(line)
	}
	return m != nil && slices.Contains([]string{"trace", "verbose", "debug", "info"}, strings.ToLower(string(m[1])))
}

// sourceOf returns the function that logged a line, or else its source file, or "".
func sourceOf(line []byte) string {
	for _, re := range []*regexp.Regexp{sourceField, fileField, consoleSource} {
		if m := re.FindSubmatch(line); m != nil {
			return strings.TrimPrefix(string(m[1]), "github.com/openziti/")
		}
	}
	return ""
}

// subjectsOf returns what a line names.
func subjectsOf(line []byte) (subjects []Subject) {
	const subjectsMax = 16
	for _, m := range subjectField.FindAllSubmatch(line, subjectsMax) {
		kind := string(m[1])
		subjects = append(subjects, Subject{cmp.Or(subjectSynonyms[kind], kind), string(m[2])})
	}
	return subjects
}

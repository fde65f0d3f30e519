package eventlog

import (
	"bytes"
	"errors"
	"path/filepath"
	"regexp"
	"slices"
	"unicode"
	"unicode/utf8"
)

// A log has lines of other programs, and Gyre skips those once it has searched them for events. That search proves
// nothing about data that is not words: it may be events that were compressed or encoded. This file recognizes such
// data, without asking what it is.

const (
	controlsMax = 8   // Docker's API puts eight bytes before each line.
	eventMin    = 120 // No event that matters has fewer bytes.
)

// isUnreadable reports whether a line, or a chunk of one, has data that is not words and that could be events.
func (f *File) isUnreadable(line []byte) bool {
	if f.Lines == 1 { // A file that was truncated while its writer had it open begins with a hole.
		line = bytes.TrimLeft(line, "\x00")
	}
	controls, letters := 0, 0 // the letters since the last character of ASCII
	for rest := line; len(rest) > 0; {
		r, size := rune(rest[0]), 1
		switch {
		case r >= utf8.RuneSelf:
			r, size = utf8.DecodeRune(rest)
			if unicode.IsLetter(r) {
				letters++
			}
		case r < ' ' && r != '\t' && r != '\x1b' || r == '\x7f':
			controls++
		default:
			letters = 0
		}
		// The end of the line counts two control characters at most, and a letter can stand for two bytes.
		if controls > controlsMax+2 || letters >= eventMin/2 {
			return true
		}
		rest = rest[size:]
	}

	// Data that was made printable, as by base64, is one long word of letters and digits,
	// which may go on for many lines.
	word := bytes.TrimSpace(line)
	isCode := len(word) >= widthMin && !bytes.ContainsAny(word, " \t\".:,{}") &&
		bytes.ContainsFunc(word, unicode.IsLetter) && bytes.ContainsFunc(word, unicode.IsDigit)
	if !isCode || f.scanner.inEvent() { // Within an event, it is the rest of a token or a certificate.
		f.wordLength = 0
		return false
	}
	f.wordLength += len(word)
	return f.wordLength >= eventMin
}

// hasEventFields reports whether a line has fields that only events have. It may lack the namespace, by which the
// scanner finds events.
func hasEventFields(line []byte) bool {
	return slices.ContainsFunc(eventFields, func(field []byte) bool { return bytes.Contains(line, field) })
}

var eventFields = [][]byte{[]byte(`"event_src_id"`), []byte(`"entityType"`), []byte(`"terminator_id"`), base64Event}

// logName matches the names that people and programs give to logs.
var logName = regexp.MustCompile(`(?i)event|\.(log|out|txt|csv|(nd)?jsonl?)\b`)

// mayBeLog reports whether a file in a directory is named like a log. The directory of a controller also has databases
// and keys, which are not words either.
func mayBeLog(path string) bool { return logName.MatchString(filepath.Base(path)) }

func (b Bad) isNotText() bool { return errors.Is(b.Reason, ErrNotText) }

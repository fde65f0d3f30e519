package eventlog

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"iter"
	"regexp"
	"time"
)

// An Entry is a line of a text log, for readers that need more of it than an Event has.
type Entry struct {
	Number int       // in its file; the last one of an entry that has several
	Time   time.Time // zero if it has none
	text   []byte
}

// Entries returns the entries of the text log in the named file, which may have any form that Open accepts. Each entry
// is valid only until the next one is yielded. An error ends the sequence.
func Entries(name string) iter.Seq2[*Entry, error] {
	return func(yield func(*Entry, error) bool) {
		f := &File{Name: name}
		if err := f.open(nil); err != nil {
			yield(nil, err)
			return
		}
		defer f.close()
		for number := 1; ; number++ {
			text, err := f.lines.ReadSlice('\n')
			if errors.Is(err, bufio.ErrBufferFull) {
				err = ErrLong
			}
			if err != nil && !errors.Is(err, io.EOF) {
				yield(nil, err)
				return
			}
			text = bytes.TrimSpace(f.text.pretty.join(normalizeLine(text)))
			if len(text) > 0 && !yield(&Entry{number, f.text.clock.lineTime(text), text}, nil) || err != nil {
				return
			}
		}
	}
}

// Message returns the message of the line, without its fields.
func (e *Entry) Message() string { return consolePrefix.ReplaceAllString(messageText(e.text), "") }

// consolePrefix matches the level, function and context of a line in the console format, which remain if it has no
// fields.
var consolePrefix = regexp.MustCompile(`^.*?\b(?:DEBUG|INFO|WARNING|ERROR) \S+(?: \[.*?\])?: `)

// Field returns the value of the first of the named fields that the line has, or "".
func (e *Entry) Field(names ...string) string {
	for _, name := range names {
		if value := fieldValue(e.text, name); value != "" {
			return value
		}
		// JSON has no quotes around numbers and truth values.
		if _, rest, ok := bytes.Cut(e.text, []byte(`"`+name+`":`)); ok {
			if end := bytes.IndexAny(rest, `,}"[{`); end > 0 {
				return string(bytes.TrimSpace(rest[:end]))
			}
		}
	}
	return ""
}

// Terminators returns the ids of the terminators that the line is about.
func (e *Entry) Terminators() []string {
	if ids := batchIDsOr(e.text, e.Field("terminatorId", "terminator")); len(ids) > 0 && ids[0] != "" {
		return ids
	}
	return nil
}

// FromTunneler reports whether the line is from the code for the terminators that a router hosts itself.
func (e *Entry) FromTunneler() bool { return fromTunneler(e.text) }

// Channel returns the id of the process at the other end of the channel on which the line was logged, or "".
func (e *Entry) Channel() string {
	_, rest, _ := bytes.Cut(e.text, []byte(">i{"))
	if rest == nil { // Go's encoder of JSON may have escaped the arrow.
		_, rest, _ = bytes.Cut(e.text, []byte(`\u003ei{`))
	}
	id, _, found := bytes.Cut(rest, []byte("/"))
	if !found || bytes.ContainsRune(id, '}') {
		return ""
	}
	return string(id)
}

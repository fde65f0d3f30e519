package eventlog

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"regexp"
	"slices"
	"unicode/utf8"
)

// Text that was copied from a terminal or a mail often has its long lines wrapped.

// starts match how the first part of a wrapped line may begin. A log has one of these forms.
var starts = []*regexp.Regexp{
	regexp.MustCompile(`^(?:\S+ +\| )?(?:\(\d+\))?\[ *\d+\.\d{3}\]`),
	regexp.MustCompile(`^[\["]?\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d`),
	regexp.MustCompile(`^[A-Z][a-z][a-z] [ \d]\d \d\d:\d\d:\d\d `),
	regexp.MustCompile(`^(?:\S+ +\| )?\{"`),
	regexp.MustCompile(`^time="|^[A-Z]{4}\[\d+\]`),
}

// marks match what a mail puts before each line that it quotes, or the frame of a window in a terminal.
var marks = regexp.MustCompile(`^(?:[>│] ?)+`)

// Text is wrapped if it looks so at its beginning.
const (
	sampleMax = 1 << 16
	widthMin  = 40
	widthMax  = 300
)

// wrapping is how a text is wrapped.
type wrapping struct {
	head  *regexp.Regexp
	mark  []byte // before each line
	width int    // of the longest line
	hard  bool   // within words
}

// wrappingOf returns how an ordinary log is wrapped, or nil if it is not. Events are put together by a finder.
func wrappingOf(text []byte) *wrapping {
	text = text[:min(len(text), sampleMax)]
	if bytes.Contains(text, namespace) {
		return nil
	}
	lines := slices.Collect(bytes.Lines(text))
	w := &wrapping{}
	if len(lines) > 0 {
		w.mark = marks.Find(lines[0])
	}
	if slices.ContainsFunc(lines, func(line []byte) bool { return !bytes.HasPrefix(line, w.mark) }) {
		w.mark = nil
	}
	for i, line := range lines {
		lines[i] = w.plain(line)
		w.width = max(w.width, utf8.RuneCount(lines[i]))
		if w.width > widthMax {
			return nil
		}
		for _, head := range starts {
			if w.head == nil && head.Match(lines[i]) {
				w.head = head
			}
		}
	}
	if w.head == nil || w.width < widthMin {
		return nil
	}
	wrapped, full, others := w.count(lines)
	w.hard = full*2 > wrapped
	if wrapped <= others*10 {
		return nil
	}
	return w
}

// count returns how many lines are the rest of others, how many of those are as long as can be, and how many lines are
// neither that nor begin an entry.
func (w *wrapping) count(lines [][]byte) (wrapped, full, others int) {
	begun := false
	for i, line := range lines {
		switch {
		case w.head.Match(line):
			begun = true
		case bytes.HasPrefix(line, []byte("```")): // the end of the log
			begun = false
		case !begun || len(line) == 0 || len(lines[i-1]) == 0:
		case w.goesOn(lines[i-1], line):
			wrapped++
			if utf8.RuneCount(lines[i-1]) == w.width {
				full++
			}
		default:
			others++
		}
	}
	return wrapped, full, others
}

// plain returns a line without what a mail or a terminal has put around it.
func (w *wrapping) plain(line []byte) []byte {
	return bytes.TrimRight(bytes.TrimPrefix(line, w.mark), "\r\n │")
}

// goesOn reports whether a line is the rest of the one before it, which had no place for another word.
func (w *wrapping) goesOn(before, line []byte) bool {
	word, _, _ := bytes.Cut(line, []byte(" "))
	return len(line) > 0 && !w.head.Match(line) && utf8.RuneCount(before)+1+utf8.RuneCount(word) > w.width
}

// unwrapper reads a text as it was before it was wrapped.
type unwrapper struct {
	*wrapping
	from   *bufio.Reader
	whole  []byte // the line that may go on
	before []byte // its newest part
	ready  []byte
	err    error
}

func (u *unwrapper) Read(p []byte) (n int, err error) {
	for len(u.ready) == 0 {
		if u.err != nil {
			return 0, u.err
		}
		u.next()
	}
	n = copy(p, u.ready)
	u.ready = u.ready[n:]
	return n, nil
}

// next reads another part. If it begins a line, the one before is ready.
func (u *unwrapper) next() {
	part, err := u.from.ReadSlice('\n')
	if !errors.Is(err, bufio.ErrBufferFull) {
		u.err = err
	}
	line := u.plain(part)
	if u.before != nil && u.goesOn(u.before, line) && len(u.whole) < lineMax {
		if !u.hard || utf8.RuneCount(u.before) < u.width {
			u.whole = append(u.whole, ' ')
		}
	} else if u.before != nil {
		u.ready = append(u.whole, '\n')
		u.whole = nil
	}
	u.whole = append(u.whole, line...)
	u.before = append(u.before[:0], line...)
	if u.err != nil {
		u.ready = append(u.ready, u.whole...)
	}
}

// unwrapped returns a reader of the text as it was before it was wrapped, or nil if it is not.
func unwrapped(text *bufio.Reader) io.Reader {
	_, _ = text.Peek(1) // fills the buffer
	sample, _ := text.Peek(text.Buffered())
	if w := wrappingOf(sample); w != nil {
		return &unwrapper{wrapping: w, from: text}
	}
	return nil
}

package eventlog

import (
	"bufio"
	"bytes"
	"errors"
	"regexp"
	"slices"
	"unicode/utf8"

	"gyre/internal/textfile"
)

// Text that was copied from a terminal or a mail often has its long lines wrapped.

// entryStarts match the beginning of a log entry. One log uses one of these forms.
var entryStarts = []*regexp.Regexp{
	regexp.MustCompile(`^(?:\S+ +\| )?(?:\(\d+\))?\[ *\d+\.\d{3}\]`),
	regexp.MustCompile(`^[\["]?\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d`),
	regexp.MustCompile(`^[A-Z][a-z][a-z] [ \d]\d \d\d:\d\d:\d\d `),
	regexp.MustCompile(`^(?:\S+ +\| )?\{"`),
	regexp.MustCompile(`^time="|^[A-Z]{4}\[\d+\]`),
}

// quoteMarks matches the quote prefix of an email, or the border of a terminal pane.
var quoteMarks = regexp.MustCompile(`^(?:[>│] ?)+`)

// midSentence matches a word or a field that cannot begin an entry or a line of a panic.
var midSentence = regexp.MustCompile(`^[a-z][a-zA-Z]*(=.*)?$`)

// Wrapping is detected in the first sampleMax bytes, for widths from widthMin to widthMax.
const (
	sampleMax = 1 << 16
	widthMin  = 40
	widthMax  = 300
)

// A wrapping describes how the lines of a text were wrapped.
type wrapping struct {
	entryStart *regexp.Regexp
	mark       []byte // before each line
	width      int    // of the longest line
	hard       bool   // within words
}

// detectWrapping infers from the beginning of a text log whether and how a terminal or mail program wrapped its long
// lines. It returns nil if they are not wrapped, and for JSON event logs, which the scanner reassembles.
func detectWrapping(text []byte) *wrapping {
	text = text[:min(len(text), sampleMax)]
	if isEventLog := bytes.Contains(text, namespace); isEventLog {
		return nil
	}
	lines := slices.Collect(bytes.Lines(textfile.PlainLine(text)))
	w := &wrapping{mark: commonQuoteMark(lines)}
	for i := range lines {
		lines[i] = w.stripMarks(lines[i])
		w.width = max(w.width, utf8.RuneCount(lines[i]))
		if w.width > widthMax {
			return nil
		}
	}
	w.entryStart = findEntryStart(lines)
	if w.entryStart == nil || w.width < widthMin {
		return nil
	}

	continuations, afterFullLine, unexplained := w.classifyLines(lines)
	// One continuation proves nothing: whatever follows the longest line looks like one.
	if convincing := continuations >= 2 && continuations > 10*unexplained; !convincing {
		return nil
	}
	// Wrapping is hard (at a fixed column, even within words) if most wrapped lines fill the width.
	w.hard = afterFullLine*2 > continuations
	return w
}

// commonQuoteMark returns the quotation mark, such as "> ", with which all lines begin, or nil. The first line may lack
// it, because a selection with the mouse begins inside the frame.
func commonQuoteMark(lines [][]byte) []byte {
	if len(lines) < 2 {
		return nil
	}
	mark := quoteMarks.Find(lines[0])
	if mark == nil {
		mark = quoteMarks.Find(lines[1])
	}
	for _, line := range lines[1:] {
		if !bytes.HasPrefix(line, mark) {
			return nil
		}
	}
	return mark
}

// findEntryStart returns the pattern with which a log's entries begin, judging by the first of its lines that matches
// one of entryStarts. It returns nil if none does.
func findEntryStart(lines [][]byte) *regexp.Regexp {
	for _, line := range lines {
		for _, pattern := range entryStarts {
			if pattern.Match(line) {
				return pattern
			}
		}
	}
	return nil
}

// classifyLines gathers the evidence that a text log was wrapped at w.width. wrapped counts the lines that continue the
// previous one, full those of them whose predecessor fills the whole width, and others the lines that neither continue
// nor begin a log entry.
func (w *wrapping) classifyLines(lines [][]byte) (wrapped, full, others int) {
	inLog := false
	for i, line := range lines {
		switch {
		case w.entryStart.Match(line):
			inLog = true
		case bytes.HasPrefix(line, []byte("```")): // a Markdown fence ends a pasted log
			inLog = false
		case !inLog || len(line) == 0 || len(lines[i-1]) == 0: // such a line is no evidence either way
		case w.isContinuation(lines[i-1], line):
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

// stripMarks returns a line without what a mail or a terminal has put around it.
func (w *wrapping) stripMarks(line []byte) []byte {
	return bytes.TrimRight(bytes.TrimPrefix(line, w.mark), "\r\n │")
}

// isContinuation reports whether line continues the line before it: it begins no entry, and its first word would
// not have fitted there. A frame may wrap lines at other places too, so in a frame any word in lower case continues.
func (w *wrapping) isContinuation(before, line []byte) bool {
	word, _, _ := bytes.Cut(line, []byte(" "))
	if len(line) == 0 || w.entryStart.Match(line) {
		return false
	}
	inFrame := bytes.HasPrefix(w.mark, []byte("│")) && len(before) > 0
	return utf8.RuneCount(before)+1+utf8.RuneCount(word) > w.width || inFrame && midSentence.Match(word)
}

// An unwrapper is a reader that rejoins wrapped lines.
type unwrapper struct {
	*wrapping
	from     *bufio.Reader
	joined   []byte // the logical line so far
	previous []byte // its last physical line
	ready    []byte
	err      error
}

func (u *unwrapper) Read(p []byte) (n int, err error) {
	for len(u.ready) == 0 {
		if u.err != nil {
			return 0, u.err
		}
		u.readLine()
	}
	n = copy(p, u.ready)
	u.ready = u.ready[n:]
	return n, nil
}

// readLine reads one physical line. A continuation is appended to the current logical line, with a space unless a
// word was split. Any other line moves the logical line to u.ready and starts a new one.
func (u *unwrapper) readLine() {
	part, err := u.from.ReadSlice('\n')
	// A line that is longer than the buffer is no error. Its rest comes with the next call.
	if !errors.Is(err, bufio.ErrBufferFull) {
		u.err = err
	}
	line := u.stripMarks(textfile.PlainLine(part))
	continues := u.previous != nil && u.isContinuation(u.previous, line)
	if continues && len(u.joined) < lineMax {
		// Hard wrapping breaks a line at a fixed column, even within a word.
		if wordWasSplit := u.hard && utf8.RuneCount(u.previous) >= u.width; !wordWasSplit {
			u.joined = append(u.joined, ' ')
		}
	} else if u.previous != nil {
		u.ready = append(u.joined, '\n')
		u.joined = nil
	}
	u.joined = append(u.joined, line...)
	u.previous = append(u.previous[:0], line...)
	// The input has ended, so the last logical line is complete too.
	if u.err != nil {
		u.ready = append(u.ready, u.joined...)
	}
}

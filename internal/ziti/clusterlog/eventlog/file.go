package eventlog

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"slices"
	"time"
)

// A File is one file of a log. It counts the lines that it could not read.
type File struct {
	Name   string // "-" is standard input
	Shown  string // the name to print; empty means Name
	Lines  uint64
	Events uint64 // lines that are events, of any kind
	Bad    []Bad  // lines that are not, by reason
	Err    error  // why the file could not be read to its end

	Ordinary bool // it has lines from the text log of an OpenZiti program
	Unnamed  bool // it has messages that OpenZiti writes, but other programs do too, and it does not name OpenZiti

	Unwrapped bool // its wrapped lines were rejoined, so the numbers of lines are not those in the file

	fromDir  bool // it was found in a directory, so nobody has said that it is a log
	readOnce bool // its log includes a stream, and so cannot be opened again

	lines *bufio.Reader
	close func()
	next  Event // the newest event that has been read
	order orderStats

	sorted   []Event // that are still to come, if the file had to be sorted
	isSorted bool

	csv     *csvFormat // nil unless the file is CSV
	scanner *scanner   // finds embedded events; nil until a line needs it
	text    textParser // parses the lines of text logs
	pending []Event    // events from a text line that have not been returned yet
	line    lineInfo   // describes the last line read

	wordLength int // of the lines just read that are a single long word each

	follow        *Follower // nil if the file has ended
	firstLineHash uint64    // identifies a followed file
	offset        int64     // up to which the file has been read
	resumeOffset  int64     // like offset, but before any incomplete event
}

// A lineInfo describes a line, or one chunk of a line that exceeds the buffer.
type lineInfo struct {
	continuation bool // this is not the line's first chunk
	hasMore      bool // more chunks follow
	hadEvent     bool // the scanner found an event in the line
	unterminated bool // it lacks a newline: the file was copied while being written
}

// Bad counts the lines of a file that have the same error.
type Bad struct {
	Reason error
	Lines  uint64
	First  uint64 // number of the first such line
	Lost   bool   // they had events that may matter
}

// More reasons why a line is bad.
var (
	ErrLong      = errors.New("longer than 1 MB")
	ErrForm      = errors.New("an event in a form that Gyre cannot read")
	ErrNotText   = errors.New("not text: binary or encoded data, such as UTF-16 without a byte-order mark")
	ErrPacked    = errors.New("compressed in a way that Gyre does not know: unpack it, or use gzip, zstd or bzip2")
	ErrHushed    = errors.New("journalctl has left out the text (its option --all prints it)")
	ErrSilent    = errors.New("of an ordinary log, and not about terminators")
	ErrList      = errors.New("a list of terminators at one moment, not a log of what happens to them")
	ErrUndated   = errors.New("without dates, so it has no place among the other logs: check it alone")
	ErrBackwards = errors.New("more than a minute earlier than the line before") // the event counts all the same
)

const (
	lineMax = 1 << 20
	backMax = time.Minute // lines of different namespaces may change places
)

// The first bytes of compressed files, up to four.
const (
	gzipMagic     = "\x1f\x8b"
	bzip2Magic    = "BZh"
	zstdMagic     = "\x28\xb5\x2f\xfd"
	zipMagic      = "PK\x03\x04"
	xzMagic       = "\xfd7zX"
	sevenZipMagic = "7z\xbc\xaf"
	lz4Magic      = "\x04\x22\x4d\x18"
)

// read reads the next event into f.next. It returns false at the end of the file.
func (f *File) read() bool {
	if f.isSorted {
		return f.nextSorted()
	}
	for {
		if event, more := f.readLine(); event || !more {
			return event
		}
	}
}

// readLine makes one step of progress: it takes a queued event if there is one, and otherwise reads a line. A
// plain JSON event is decoded directly; any other line goes to scanLine, which may queue events. It reports
// whether f.next is a new event and whether more may follow.
func (f *File) readLine() (event, more bool) {
	if f.takeQueued() {
		f.updateResumeOffset()
		return true, true
	}

	line, err := f.lines.ReadSlice('\n')
	stillBeingWritten := f.follow != nil && (errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF))
	if len(line) == 0 || stillBeingWritten {
		if !errors.Is(err, io.EOF) {
			f.Err = err
		}
		// At the end of the input, pasted error messages that the parser has held back may become events after all.
		if queuedMore := f.acceptPaste(); queuedMore {
			return false, true
		}
		f.finish()
		return false, false
	}

	f.countChunk(line, err)
	if f.line.isWhole() {
		if len(bytes.TrimSpace(line)) == 0 {
			return false, true
		}
		if f.takePlainEvent(line) {
			f.updateResumeOffset()
			return true, true
		}
	}
	f.scanLine(line)
	f.updateResumeOffset()
	return false, true
}

// takeQueued moves an event that an earlier line has yielded to f.next, and reports whether there was one.
func (f *File) takeQueued() bool {
	switch {
	case f.scanner != nil && len(f.scanner.found) > 0: // events that were embedded in other text
		f.setNext(&f.scanner.found[0])
		f.scanner.found = f.scanner.found[1:]
	case len(f.pending) > 0: // events from a text log
		f.setNext(&f.pending[0])
		f.pending = f.pending[1:]
	default:
		return false
	}
	return true
}

// countChunk advances the line number and the offset past a chunk that ReadSlice has returned with err. A line that is
// longer than the buffer arrives in several chunks, so it also records in f.line where in its line the chunk is.
func (f *File) countChunk(chunk []byte, err error) {
	f.line = lineInfo{
		continuation: f.line.hasMore,
		hasMore:      errors.Is(err, bufio.ErrBufferFull),
		hadEvent:     f.line.hasMore && f.line.hadEvent,
		unterminated: errors.Is(err, io.EOF),
	}
	if !f.line.continuation {
		f.Lines++
	}
	f.offset += int64(len(chunk))
}

// isWhole reports whether the line came in a single chunk.
func (p *lineInfo) isWhole() bool { return !p.continuation && !p.hasMore }

// takePlainEvent stores the line in f.next if it is a plain JSON event, and reports whether it is.
func (f *File) takePlainEvent(line []byte) bool {
	next, isZiti, err := decode(line)
	// Every event has one "namespace" field. Another program's JSON with a second one may wrap an event.
	if err != nil || !isZiti && bytes.Count(line, namespace) != 1 {
		return false
	}
	f.abandonPartial() // An event that earlier lines left open will never be completed.
	f.setNext(&next)
	return true
}

// acceptPaste is called at the end of a file. People paste bare error messages into a short text that never names
// OpenZiti, so the parser has held them back. acceptPaste queues them as events after all, and reports whether there
// are any. It does so only for a complete file that the user named.
func (f *File) acceptPaste() bool {
	if f.fromDir || f.follow != nil || f.Err != nil {
		return false
	}
	f.pending = f.text.pastedClues()
	if len(f.pending) == 0 {
		return false
	}
	f.Unnamed, f.Ordinary = !f.Ordinary, true
	return true
}

// UnknownLines returns excerpts of the first lines that Gyre cannot explain and that are worth quoting. In an event log
// there are none: its other lines are counted in Bad.
func (f *File) UnknownLines() []string {
	switch {
	case f.Events == 0 && f.HasErrors() && f.text.unknown.quotes(mentionsFailure) == nil: // only late warnings
		return f.text.sample.quotes()
	case f.Events == 0:
		return f.text.unknown.quotes(routine)
	case !f.Ordinary:
		return nil
	case f.Lines <= pasteMax: // somebody has chosen these lines
		return f.text.unknown.quotes(unmarked)
	}
	return f.text.unknown.quotes(markedError)
}

// updateResumeOffset marks the current offset as a safe place to resume, unless an event is queued or only partly
// read.
func (f *File) updateResumeOffset() {
	queued := len(f.pending) > 0 || f.scanner != nil && len(f.scanner.found) > 0
	if !queued && !f.scanner.inEvent() {
		f.resumeOffset = f.offset
	}
}

// scanLine handles a line that is not a plain JSON event. It tries the line as CSV, as text with embedded events
// and as a text log, and queues the events that it finds. A line without any is counted as bad.
func (f *File) scanLine(line []byte) {
	isUnreadable := f.isUnreadable(line) // An event may follow such data in the same line.
	if isUnreadable {
		f.countBad(ErrNotText, f.Lines, true)
	}
	line, isHeader := f.convertCSV(line)
	if isHeader {
		return
	}

	// Look for embedded events. An object that an earlier line left open may continue here.
	worthScanning := mayHoldEvent(line)
	if worthScanning || f.scanner.inProgress() {
		f.feedScanner(line)
	}
	hasEmbeddedEvent := f.line.hadEvent
	if hasEmbeddedEvent {
		// If the event was pretty-printed, the text parser has its first lines, and would wait for this last one.
		f.text.pretty.reset()
	}

	// If there are none, try the line as part of a text log.
	isZiti := false
	if !hasEmbeddedEvent && f.line.isWhole() {
		f.text.number = f.Lines
		f.pending, isZiti = f.text.parseLine(line)
		f.Ordinary = f.Ordinary || isZiti // Remember that the file has lines of OpenZiti's text log.
	}
	hasTextEvent := len(f.pending) > 0

	// The rest of a long line may still have an event.
	if hasEmbeddedEvent || hasTextEvent || isUnreadable || f.line.hasMore {
		return
	}
	reason, lost := f.line.classify(line, worthScanning, isZiti, f.scanner)
	// A file that begins within an event is merely a log that begins later.
	if errors.Is(reason, ErrForeign) && f.Lines > 1 && hasEventFields(line) {
		reason, lost = ErrForm, true
	}
	if reason != nil {
		f.countBad(reason, f.Lines, lost)
	}
}

// convertCSV handles a log that was exported as CSV. If line is the header, it remembers the columns and sets isHeader.
// If line is a row with an event, it returns the event as JSON. Any other line is returned unchanged.
func (f *File) convertCSV(line []byte) (converted []byte, isHeader bool) {
	if f.csv == nil {
		f.csv = parseCSVHeader(line)
		return line, f.csv != nil
	}
	if beginsRow := !f.line.continuation; beginsRow {
		if event := f.csv.rowToJSON(line); event != nil {
			return event, false
		}
	}
	return line, false
}

// feedScanner searches a line, or a chunk of one, for JSON events that are embedded in other text. Those that are found
// are queued in f.scanner, and those that cannot be recovered are counted as bad.
func (f *File) feedScanner(line []byte) {
	if f.scanner == nil {
		f.scanner = &scanner{}
	}
	f.scanner.line = f.Lines
	beginsLine, endsLine := !f.line.continuation, !f.line.hasMore
	f.scanner.feed(line, beginsLine, endsLine)
	f.line.hadEvent = f.line.hadEvent || len(f.scanner.found)+len(f.scanner.lost) > 0
	f.countLost()
}

// classify returns the reason why a log line yielded no event, and reports whether an event may have been lost. The
// reason is nil if the line is harmless, or if later input may still complete an event that scan has begun.
// mayHaveEvent is the result of mayHoldEvent, and isZiti means that an OpenZiti program wrote the line.
func (p *lineInfo) classify(line []byte, mayHaveEvent, isZiti bool, scan *scanner) (reason error, lost bool) {
	switch {
	case p.unterminated && bytes.HasPrefix(bytes.TrimSpace(line), []byte("{")): // the rest had not been written yet
		return nil, false
	case mayHaveEvent && !scan.inEvent() && eventRemnant.Match(line): // part of an event that cannot be parsed
		return ErrForm, true
	case scan.inProgress(): // an object or string continues on the next line
		return nil, false
	case p.continuation: // the line came in several chunks
		return ErrLong, false
	case mayHaveEvent && journalOmitted.Match(line): // journalctl has omitted the message
		return ErrHushed, true
	case isZiti: // an ordinary log line that is not about terminators
		return ErrSilent, false
	case bytes.Contains(line, []byte("BINDING")) && bytes.Contains(line, []byte("ROUTER")): // a list of terminators
		return ErrList, false
	case len(bytes.Trim(line, "[], \t\r\n")) > 0: // more than the punctuation around the events of a JSON array
		return ErrForeign, false
	}
	return nil, false
}

// abandonPartial discards whatever earlier lines left open, and counts an event in it as lost.
func (f *File) abandonPartial() {
	if f.scanner.inProgress() {
		f.scanner.reset()
		f.countLost()
	}
}

// countLost moves the scanner's lost events to the file's count of bad lines.
func (f *File) countLost() {
	for _, l := range f.scanner.lost {
		f.countBad(l.reason, l.line, true)
	}
	f.scanner.lost = f.scanner.lost[:0]
}

// finish closes the file and frees its buffer, since a log may have many files. An incomplete event in an
// unterminated last line was still being written and does not count as lost.
func (f *File) finish() {
	if f.line.unterminated && f.scanner.inProgress() {
		f.scanner.reset()
		f.scanner.lost = f.scanner.lost[:0]
	}
	f.abandonPartial()
	f.close()
	f.lines, f.scanner = nil, nil
}

// setNext makes next the file's current event. An event without a time inherits the previous one's, and a large
// jump backwards is counted.
func (f *File) setNext(next *Event) {
	last := f.next.Time
	if next.Time.IsZero() {
		next.Time = last
	}
	if last.Sub(next.Time) > backMax {
		cannotBeSorted := f.Name == "-" || f.readOnce || f.follow != nil // Sorting reads the file a second time.
		f.countBad(ErrBackwards, f.Lines, cannotBeSorted)
	}
	f.order.add(next)
	next.File = f.Name
	f.next = *next
	f.Events++
}

// countBad counts a line that could not be read because of err. f.Bad groups such lines by the sentinel error that err
// wraps and by lost, which says that the line may have held a relevant event. A group keeps the number of its first
// line.
func (f *File) countBad(err error, line uint64, lost bool) {
	i := slices.IndexFunc(f.Bad, func(b Bad) bool { return errors.Is(err, b.Reason) && b.Lost == lost })
	if i >= 0 {
		f.Bad[i].Lines++
		return
	}
	// This is the first line of its group. Find the sentinel error.
	for _, reason := range []error{
		ErrForeign, ErrBroken, ErrInvalid, ErrLong, ErrForm, ErrNotText, ErrHushed, ErrSilent, ErrList, ErrUndated,
		ErrBackwards,
	} {
		if errors.Is(err, reason) {
			f.Bad = append(f.Bad, Bad{Reason: reason, Lines: 1, First: line, Lost: lost})
		}
	}
}

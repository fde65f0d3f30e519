package eventlog

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"errors"
	"io"
	"os"
	"slices"
	"time"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"

	"gyre/internal/textfile"
)

// File is one file of a log. It counts what it could not read.
type File struct {
	Name   string // "-" is standard input
	Shown  string // the name that others may see; empty if that is Name
	Lines  uint64
	Events uint64 // lines that are events, of any kind
	Bad    []Bad  // lines that are not, by reason
	Err    error  // why the file could not be read to its end

	Ordinary bool     // it has lines of an ordinary log of OpenZiti's programs
	Errors   []string // the first ones of such a log that are not about terminators

	lines *bufio.Reader
	close func()
	next  Event // the newest event that has been read
	order order

	sorted   []Event // that are still to come, if the file had to be sorted
	isSorted bool

	table  *table  // nil if the file is none
	finder *finder // of events in lines that are more than an event; nil if there was no such line
	speech speech  // what ordinary lines say
	heard  []Event // that such a line has told and nobody has taken yet
	line   part    // the newest one

	follow *Follower // nil if the file has ended
	first  uint64    // hash of the first line
	offset int64     // up to which the file has been read
	whole  int64     // the same, without an event that has not ended
}

// part is what is known of a line, or of a part of a long one.
type part struct {
	rest   bool // this part does not begin it
	long   bool // the rest follows
	useful bool // the finder has found an event in it
	halted bool // it has no end: the file was copied while it was written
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

// open opens the file, or stdin if its name is "-". It finds out by itself how the file is compressed. If the file is
// followed, it skips what has been read before.
func (f *File) open(stdin io.Reader) error {
	raw := stdin
	f.close = func() {}
	var file *os.File
	if f.Name != "-" {
		var err error
		if file, err = os.Open(f.Name); err != nil {
			return err
		}
		raw, f.close = file, func() { file.Close() }
	}
	f.lines = bufio.NewReaderSize(raw, lineMax)
	magic, _ := f.lines.Peek(4)
	switch {
	case bytes.HasPrefix(magic, []byte{0x1f, 0x8b}):
		z, err := gzip.NewReader(f.lines)
		if err != nil {
			return err
		}
		f.lines, file = bufio.NewReaderSize(z, lineMax), nil
	case bytes.HasPrefix(magic, []byte("BZh")):
		f.lines, file = bufio.NewReaderSize(bzip2.NewReader(f.lines), lineMax), nil
	case bytes.HasPrefix(magic, []byte("PK\x03\x04")), bytes.Equal(magic, []byte{0xfd, '7', 'z', 'X'}),
		bytes.Equal(magic, []byte{'7', 'z', 0xbc, 0xaf}), bytes.Equal(magic, []byte{0x04, 0x22, 0x4d, 0x18}):
		f.close()
		return ErrPacked
	case bytes.Equal(magic, []byte{0x28, 0xb5, 0x2f, 0xfd}):
		z, err := zstd.NewReader(f.lines, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true))
		if err != nil {
			return err
		}
		rest := f.close
		f.close = func() { z.Close(); rest() }
		f.lines, file = bufio.NewReaderSize(z, lineMax), nil
	}
	first, _ := f.lines.Peek(4)
	if decoder := textfile.Wide(first); decoder != nil {
		f.lines, file = bufio.NewReaderSize(decoder.Reader(f.lines), lineMax), nil
	}
	if f.follow == nil {
		if text := unwrapped(f.lines); text != nil {
			f.lines = bufio.NewReaderSize(text, lineMax)
		}
	}
	return f.skip(file)
}

// read reads the next event into f.next. It returns false at the end of the file.
func (f *File) read() bool {
	if f.isSorted {
		return f.nextSorted()
	}
	for {
		if event, more := f.step(); event || !more {
			return event
		}
	}
}

// step reads one line and reports whether it is an event and whether more may follow.
func (f *File) step() (event, more bool) {
	if f.finder != nil && len(f.finder.found) > 0 { // the newest line had several
		f.take(&f.finder.found[0])
		f.finder.found = f.finder.found[1:]
		f.settle()
		return true, true
	}
	if len(f.heard) > 0 {
		f.take(&f.heard[0])
		f.heard = f.heard[1:]
		f.settle()
		return true, true
	}
	line, err := f.lines.ReadSlice('\n')
	if len(line) == 0 || f.follow != nil && errors.Is(err, io.EOF) { // the rest of the line will come
		if !errors.Is(err, io.EOF) {
			f.Err = err
		}
		f.end()
		return false, false
	}
	f.line = part{
		rest: f.line.long, long: errors.Is(err, bufio.ErrBufferFull), useful: f.line.long && f.line.useful,
		halted: errors.Is(err, io.EOF),
	}
	if !f.line.rest {
		f.Lines++
	}
	f.offset += int64(len(line))
	if !f.line.rest && !f.line.long {
		if len(bytes.TrimSpace(line)) == 0 {
			return false, true
		}
		next, ours, err := decode(line)
		if err == nil && (ours || bytes.Count(line, namespace) == 1) {
			f.cut()
			f.take(&next)
			f.settle()
			return true, true
		}
	}
	f.find(line)
	f.settle()
	return false, true
}

// settle notes how far the file has been read if no event has begun there.
func (f *File) settle() {
	if len(f.heard) == 0 && (f.finder == nil || len(f.finder.found) == 0 && !f.finder.waits()) {
		f.whole = f.offset
	}
}

// find looks for events in a line that is none.
func (f *File) find(line []byte) {
	switch {
	case f.table == nil:
		f.table = header(line)
		if f.table != nil {
			return
		}
	case !f.line.rest:
		if text := f.table.event(line); text != nil {
			line = text
		}
	}
	suspect := suspicious(line)
	if suspect || f.finder.busy() {
		if f.finder == nil {
			f.finder = &finder{}
		}
		f.finder.line = f.Lines
		f.finder.read(line, !f.line.rest, !f.line.long)
		f.line.useful = f.line.useful || len(f.finder.found)+len(f.finder.lost) > 0
		f.tell()
	}
	ours := false
	if !f.line.rest && !f.line.useful && !f.line.long {
		f.heard, ours = f.speech.read(line)
		f.Ordinary = f.Ordinary || ours
		f.Errors = f.speech.errors
	}
	if f.line.useful || f.line.long || len(f.heard) > 0 {
		return
	}
	if reason, lost := f.line.reason(line, suspect, ours, f.finder); reason != nil {
		f.bad(reason, f.Lines, lost)
	}
}

// reason says why a line that has told nothing is no event, and whether one may be lost with it. It returns nil if that
// is not known yet, or if there is nothing to say. ours means that a program of OpenZiti has written the line.
func (p *part) reason(line []byte, suspect, ours bool, finder *finder) (reason error, lost bool) {
	switch {
	case p.halted && bytes.HasPrefix(bytes.TrimSpace(line), []byte("{")): // the rest had not been written yet
		return nil, false
	case suspect && !finder.waits() && hinted.Match(line):
		return ErrForm, true
	case finder.busy():
		return nil, false
	case p.rest:
		return ErrLong, false
	case suspect && hushed.Match(line):
		return ErrHushed, true
	case ours:
		return ErrSilent, false
	case bytes.Contains(line, []byte("BINDING")) && bytes.Contains(line, []byte("ROUTER")):
		return ErrList, false
	case len(bytes.Trim(line, "[], \t\r\n")) > 0: // what is left around the events of an array
		return ErrForeign, false
	}
	return nil, false
}

// cut ends what the lines before have left open.
func (f *File) cut() {
	if f.finder.busy() {
		f.finder.cut()
		f.tell()
	}
}

// tell counts the events that the finder has lost.
func (f *File) tell() {
	for _, l := range f.finder.lost {
		f.bad(l.reason, l.line, true)
	}
	f.finder.lost = f.finder.lost[:0]
}

// end closes the file. A log may have many files, and each has a large buffer. An event that the last line begins and
// does not end was still being written: it is not lost.
func (f *File) end() {
	if f.line.halted && f.finder.busy() {
		f.finder.cut()
		f.finder.lost = f.finder.lost[:0]
	}
	f.cut()
	f.close()
	f.lines, f.finder = nil, nil
}

// take makes an event the newest one.
func (f *File) take(next *Event) {
	last := f.next.Time
	if next.Time.IsZero() {
		next.Time = last
	}
	if last.Sub(next.Time) > backMax {
		f.bad(ErrBackwards, f.Lines, f.Name == "-") // other files are sorted, see Jumbled
	}
	f.order.add(next)
	next.File = f.Name
	f.next = *next
	f.Events++
}

// bad counts a line that is no event. lost means that it may have been one that matters.
func (f *File) bad(err error, line uint64, lost bool) {
	i := slices.IndexFunc(f.Bad, func(b Bad) bool { return errors.Is(err, b.Reason) && b.Lost == lost })
	if i >= 0 {
		f.Bad[i].Lines++
		return
	}
	for _, reason := range []error{
		ErrForeign, ErrBroken, ErrInvalid, ErrLong, ErrForm, ErrHushed, ErrSilent, ErrList, ErrUndated, ErrBackwards,
	} {
		if errors.Is(err, reason) {
			f.Bad = append(f.Bad, Bad{Reason: reason, Lines: 1, First: line, Lost: lost})
		}
	}
}

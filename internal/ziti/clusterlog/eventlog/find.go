package eventlog

import (
	"bytes"
	"errors"
	"slices"
)

// finder finds events in text, whatever stands around them: the prefix of a log collector, JSON that has the event as a
// text, an array, or an event that takes several lines.
//
// It reads the text as nested JSON objects and tries those that have a field "namespace". Outside of objects only a
// brace matters. A text in an object may hold events itself, so another finder reads it.
type finder struct {
	found []Event // that nobody has taken yet
	lost  []lost  // events that could not be read
	line  uint64  // number of the line that is being read
	depth int     // how many texts this one is in

	text   []byte   // since the outermost object that is open
	at     int      // up to where it has been read
	open   []object // innermost last
	events int      // how many of them have a namespace
	quote  quoting  // how the text at that place is quoted
	begin  int      // where the quoted text begins
	list   int      // where the newest array begins
	last   string   // the newest short text
	key    string   // the field that is being read
	prefix []byte   // what stood before the outermost object
	partly bool     // the beginning of the quoted text has been read

	inner    *finder // reads the texts in this one
	innerKey string  // the field that they are in
}

// object is a JSON object that has begun.
type object struct {
	begin int
	line  uint64 // that it begins in
	event bool   // it has a namespace
}

// lost is an event that could not be read.
type lost struct {
	reason error
	line   uint64
}

// quoting says how a text is quoted.
type quoting uint8

const (
	plain     quoting = iota
	field             // a text in an object
	backslash         // a text outside of objects in which each quote has a backslash
	doubled           // the same with doubled quotes, as in CSV
)

// How often an event may be quoted, and how long the prefix of a line may be that each part of it has.
const (
	depthMax  = 8
	prefixMax = 1000
)

var namespace = []byte("namespace")

// read reads a line or a part of one. It may be the first part or the last.
func (f *finder) read(line []byte, begins, ends bool) {
	line = bytes.TrimRight(line, "\r\n")
	if bytes.IndexByte(line, '\x1b') >= 0 {
		line = colours.ReplaceAll(line, nil)
	}
	line = fromWeb(line)
	if begins && f.quote == backslash { // it does not go on in the next line
		f.unquote(len(f.text))
	}
	if begins && f.busy() {
		line = f.continued(line)
		quoted := f.quote == doubled && !bytes.Contains(f.text, namespace)
		if f.quote != plain && !quoted && bytes.Contains(line, namespace) {
			f.cut() // the line before this one was cut off
		}
	}
	f.text = append(f.text, line...)
	for f.at < len(f.text) {
		switch {
		case f.quote != plain:
			if !f.quoted() {
				f.shrink()
				return
			}
		case len(f.open) == 0:
			f.outside()
		default:
			f.inside()
		}
	}
	if f.quote == backslash && ends {
		f.unquote(len(f.text))
	}
	f.shrink()
}

// busy reports whether an object or a text has not ended.
func (f *finder) busy() bool {
	return f != nil && (len(f.open) > 0 || f.quote != plain || f.inner.busy())
}

// waits reports whether an event has begun and not ended.
func (f *finder) waits() bool {
	return f != nil && (f.quote != plain || f.events > 0 || f.inner.waits())
}

// outside looks for the next object. It may be in a quoted text, as in msg="{\"namespace\":...".
func (f *finder) outside() {
	i := bytes.IndexByte(f.text[f.at:], '{')
	if i < 0 {
		f.at = len(f.text)
		return
	}
	f.begin = f.at + i
	f.at = f.begin + 1
	next := bytes.TrimLeft(f.text[f.at:], " \t")
	switch {
	case bytes.HasPrefix(next, []byte(`\`)):
		f.quote = backslash
	case bytes.HasPrefix(next, []byte(`""`)), len(next) == 0 && f.begin > 0 && f.text[f.begin-1] == '"':
		f.quote = doubled
	default:
		f.prefix = f.prefix[:0]
		if f.begin < prefixMax {
			f.prefix = append(f.prefix, f.text[:f.begin]...)
		}
		f.open = append(f.open, object{begin: f.begin, line: f.line})
	}
}

// inside reads an object up to the next sign that matters.
func (f *finder) inside() {
	i := bytes.IndexAny(f.text[f.at:], `"{}[]:,`)
	if i < 0 {
		f.at = len(f.text)
		return
	}
	f.at += i + 1
	switch f.text[f.at-1] {
	case '"':
		f.quote, f.begin = field, f.at
	case '{':
		f.open = append(f.open, object{begin: f.at - 1, line: f.line})
	case '}':
		o := f.open[len(f.open)-1]
		f.open = f.open[:len(f.open)-1]
		if o.event {
			f.events--
			f.try(o, f.text[o.begin:f.at])
		}
	case '[':
		f.list = f.at
	case ']':
		if text := fromNumbers(f.text[f.list : f.at-1]); text != nil {
			f.nested(text)
		}
	case ':':
		f.key = f.last
	case ',':
		f.key = ""
	}
}

// quoted reads a quoted text up to its end or up to the next sign that has a meaning. It returns false if the rest of
// that sign is still to come.
func (f *finder) quoted() bool {
	i := bytes.IndexAny(f.text[f.at:], `"\`)
	if i < 0 {
		f.at = len(f.text)
		return true
	}
	f.at += i + 1
	quote, more := f.text[f.at-1] == '"', f.at < len(f.text)
	switch {
	case quote && f.quote == doubled && more && f.text[f.at] == '"', !quote && f.quote != doubled && more:
		f.at++
	case quote:
		f.unquote(f.at - 1)
	case f.quote != doubled:
		f.at--
		return false
	}
	return true
}

// unquote ends a quoted text and reads what is in it.
func (f *finder) unquote(end int) {
	text, quote := f.text[f.begin:end], f.quote
	f.quote = plain
	if quote != field {
		f.key = ""
		f.nested(unescape(text, quote))
		f.inner.cut()
		f.gather()
		return
	}
	if len(text) < 64 {
		f.last = string(text)
	}
	switch {
	case bytes.HasSuffix(text, namespace) && len(text) < 64 && len(f.open) > 0:
		if o := &f.open[len(f.open)-1]; !o.event {
			o.event = true
			f.events++
		}
	case bytes.Contains(text, namespace), f.key != "" && f.inner.busy() && f.innerKey == f.key:
		f.nested(unescape(text, quote))
	case bytes.HasPrefix(text, base64Event):
		f.nested(fromBase64(text))
	}
}

// nested reads a text that is in this one.
func (f *finder) nested(text []byte) {
	if f.depth == depthMax {
		return
	}
	if f.inner == nil {
		f.inner = &finder{depth: f.depth + 1}
	}
	f.innerKey, f.inner.line = f.key, f.line
	for line := range bytes.Lines(text) {
		f.inner.read(line, !f.partly, true)
		f.partly = false
	}
	f.gather()
}

// gather takes what has been found in the text that is in this one.
func (f *finder) gather() {
	if f.inner != nil {
		f.found, f.inner.found = append(f.found, f.inner.found...), nil
		f.lost, f.inner.lost = append(f.lost, f.inner.lost...), nil
	}
}

// try decodes an object that has a namespace. Other programs write such objects, too.
func (f *finder) try(o object, text []byte) {
	e, ours, err := decode(text)
	if err != nil {
		if whole := assemble(text); whole != nil {
			text = whole
			e, ours, err = decode(whole)
		}
	}
	switch {
	case err != nil && !errors.Is(err, ErrForeign) && matter(text):
		f.lost = append(f.lost, lost{err, o.line})
	case err == nil && ours:
		f.found = append(f.found, e)
	}
}

// cut ends all that is open. An event among it is lost.
func (f *finder) cut() {
	if f == nil {
		return
	}
	f.inner.cut()
	f.gather()
	before := len(f.lost)
	for _, o := range f.open {
		if o.event && matter(f.text[o.begin:]) {
			f.lost = append(f.lost, lost{ErrBroken, o.line})
		}
	}
	if len(f.lost) == before && hinted.Match(f.text) {
		f.lost = append(f.lost, lost{ErrBroken, f.line})
	}
	f.open, f.events, f.quote = f.open[:0], 0, plain
	f.text, f.at, f.begin, f.list = f.text[:0], 0, 0, 0
}

// shrink drops the text that is no longer needed. An object that is longer than an event may be only holds events.
func (f *finder) shrink() {
	long := len(f.open) > 0 && len(f.text)-f.open[0].begin > lineMax
	for long && len(f.open) > 0 && len(f.text)-f.open[0].begin > lineMax/2 { // not a little each time
		if o := f.open[0]; o.event && matter(f.text[o.begin:]) {
			f.lost = append(f.lost, lost{ErrLong, o.line})
		}
		if f.open[0].event {
			f.events--
		}
		f.open = f.open[1:]
	}
	keep := f.at
	if f.quote != plain {
		keep = f.begin
	}
	if len(f.open) > 0 {
		keep = f.open[0].begin
	}
	if f.quote != plain && f.at-f.begin > lineMax { // a long text, perhaps a whole log
		f.nested(unescape(f.text[f.begin:f.at], f.quote))
		f.partly, keep = true, f.at
	}
	if keep == 0 {
		return
	}
	f.text = slices.Delete(f.text, 0, keep)
	f.at, f.begin, f.list = f.at-keep, max(f.begin-keep, 0), max(f.list-keep, 0)
	for i := range f.open {
		f.open[i].begin -= keep
	}
}

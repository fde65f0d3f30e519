package eventlog

import (
	"bytes"
	"errors"
	"slices"

	"gyre/internal/textfile"
)

// A scanner finds events embedded in other text: after a log collector's prefix, in a JSON string, in an array, or
// spread over several lines.
//
// It tracks nested JSON objects and tries to decode those that have a "namespace" field. Outside objects, only an
// opening brace matters. A string may hold events itself, so its contents go to an inner scanner.
type scanner struct {
	found []Event     // events that the caller has not taken yet
	lost  []lostEvent // events that could not be read
	line  uint64      // number of the line that is being read
	depth int         // the number of strings that enclose this scanner's input

	buf        []byte   // the input since the start of the outermost open object
	pos        int      // the read position in buf
	open       []object // innermost last
	openEvents int      // how many open objects have a namespace
	quote      quoting  // the quoting at pos
	begin      int      // where the quoted text begins
	arrayStart int      // where the latest array begins
	lastString string   // the latest short string, which may be a key
	key        string   // the field that is being read
	prefix     []byte   // what stood before the outermost object
	midLine    bool     // inner has been given the first part of a long string

	inner    *scanner // scans the contents of strings
	innerKey string   // the field that they are in
}

// object is a JSON object that has begun.
type object struct {
	begin int
	line  uint64 // that it begins in
	event bool   // it has a namespace
}

// A lostEvent is an event that could not be decoded.
type lostEvent struct {
	reason error
	line   uint64
}

// quoting says how a text is quoted.
type quoting uint8

const (
	unquoted   quoting = iota
	jsonString         // a string in an object
	backslash          // a text outside of objects in which each quote has a backslash
	doubled            // the same with doubled quotes, as in CSV
)

// depthMax limits nested quoting, and prefixMax the length of a prefix that repeats on each line of an event.
const (
	depthMax  = 8
	prefixMax = 1000
)

var namespace = []byte("namespace")

// feed scans a line of a log for embedded JSON events and appends them to f.found. A long line may come in chunks:
// begins and ends say whether this one is its first and its last. An object may continue over several lines.
func (f *scanner) feed(line []byte, begins, ends bool) {
	line = bytes.TrimRight(line, "\r\n")
	if begins && ends { // A chunk may end within a character.
		line = textfile.PlainLine(line)
	}
	line = undoWebEscapes(line)

	if begins {
		line = f.beginLine(line)
	}

	// Scan the new input according to where it is: in a string, outside all objects, or in an object.
	f.buf = append(f.buf, line...)
	for f.pos < len(f.buf) {
		switch {
		case f.quote != unquoted:
			if needsMoreInput := !f.scanString(); needsMoreInput {
				f.compact()
				return
			}
		case len(f.open) == 0:
			f.scanOutside()
		default:
			f.scanObject()
		}
	}
	if f.quote == backslash && ends { // a string whose quotes are escaped as \" never spans lines
		f.endString(len(f.buf))
	}
	f.compact()
}

// beginLine deals with whatever the previous line has left open, and returns the part of the new line that is to be
// scanned.
func (f *scanner) beginLine(line []byte) []byte {
	if f.quote == backslash { // a string whose quotes are escaped as \" never spans lines
		f.endString(len(f.buf))
	}
	if !f.inProgress() {
		return line
	}
	line = f.stripLinePrefix(line)
	// A string that is still open when a line brings a new event (the word "namespace") has been cut off. The exception
	// is a CSV field, with doubled quotes, that holds no event yet: it may span lines.
	inMultilineField := f.quote == doubled && !bytes.Contains(f.buf, namespace)
	stringLeftOpen := f.quote != unquoted && !inMultilineField
	if stringLeftOpen && bytes.Contains(line, namespace) {
		f.reset()
	}
	return line
}

// inProgress reports whether an object or a string is still open. f may be nil.
func (f *scanner) inProgress() bool {
	return f != nil && (len(f.open) > 0 || f.quote != unquoted || f.inner.inProgress())
}

// inEvent reports whether an event, or a string that may hold one, is still open. f may be nil.
func (f *scanner) inEvent() bool {
	return f != nil && (f.quote != unquoted || f.openEvents > 0 || f.inner.inEvent())
}

// scanOutside scans text outside any JSON object, and advances past the next opening brace. What follows the brace
// shows whether it starts a plain object, which is pushed on f.open, or an object within a quoted string, as in
// msg="{\"namespace\":...". In that case f.quote is set to the style of quoting.
func (f *scanner) scanOutside() {
	i := bytes.IndexByte(f.buf[f.pos:], '{')
	if i < 0 {
		f.pos = len(f.buf)
		return
	}
	f.begin = f.pos + i
	f.pos = f.begin + 1
	next := bytes.TrimLeft(f.buf[f.pos:], " \t")
	beginsMultilineField := len(next) == 0 && f.begin > 0 && f.buf[f.begin-1] == '"' // as in a CSV line that ends in "{
	switch {
	case bytes.HasPrefix(next, []byte(`\`)):
		f.quote = backslash
	case bytes.HasPrefix(next, []byte(`""`)), beginsMultilineField:
		f.quote = doubled
	default:
		// Remember the text before the brace: a log collector may repeat it on the object's further lines.
		f.prefix = f.prefix[:0]
		if f.begin < prefixMax {
			f.prefix = append(f.prefix, f.buf[:f.begin]...)
		}
		f.open = append(f.open, object{begin: f.begin, line: f.line})
	}
}

// scanObject scans within a JSON object: it advances past the next structural character and handles it. f.open is the
// stack of open objects. When one closes that has the field "namespace", as every OpenZiti event does, it is decoded as
// an event.
func (f *scanner) scanObject() {
	i := bytes.IndexAny(f.buf[f.pos:], `"{}[]:,`)
	if i < 0 {
		f.pos = len(f.buf)
		return
	}
	f.pos += i + 1
	switch f.buf[f.pos-1] {
	case '"':
		f.quote, f.begin = jsonString, f.pos
	case '{':
		f.open = append(f.open, object{begin: f.pos - 1, line: f.line})
	case '}':
		closed := f.open[len(f.open)-1]
		f.open = f.open[:len(f.open)-1]
		if closed.event {
			f.openEvents--
			f.decodeObject(closed, f.buf[closed.begin:f.pos])
		}
	case '[':
		f.arrayStart = f.pos
	case ']':
		// journalctl writes some messages as arrays of byte values. Such a message may hold events.
		if text := decodeByteArray(f.buf[f.arrayStart : f.pos-1]); text != nil {
			f.scanNested(text)
		}
	case ':':
		f.key = f.lastString
	case ',':
		f.key = ""
	}
}

// scanString advances past the next escape sequence or the end of the current string. It returns false if the
// input ends within an escape sequence.
func (f *scanner) scanString() bool {
	i := bytes.IndexAny(f.buf[f.pos:], `"\`)
	if i < 0 {
		f.pos = len(f.buf)
		return true
	}
	f.pos += i + 1
	isQuote, hasNext := f.buf[f.pos-1] == '"', f.pos < len(f.buf)
	isCSV := f.quote == doubled // In CSV a quote is escaped by doubling it, and a backslash is an ordinary character.
	switch {
	case isQuote && isCSV && hasNext && f.buf[f.pos] == '"':
		f.pos++ // Skip the second quote.
	case isQuote:
		f.endString(f.pos - 1)
	case isCSV: // an ordinary backslash
	case hasNext:
		f.pos++ // Skip the character that the backslash escapes.
	default: // The input ends with the backslash, so read that again when there is more.
		f.pos--
		return false
	}
	return true
}

// endString handles a quoted string whose text ends at offset end of the buffer. A string matters because events may be
// quoted within it, or because it is the key that marks its object as an event.
func (f *scanner) endString(end int) {
	text, quote := f.buf[f.begin:end], f.quote
	f.quote = unquoted
	if insideObject := quote == jsonString; insideObject {
		f.handleJSONString(text)
		return
	}
	// No later string continues one outside all objects. Scan it for events, and count those left open as lost.
	f.key = ""
	f.scanNested(unescape(text, quote))
	f.inner.reset()
	f.collectInner()
}

// handleJSONString handles a key or a string value of a JSON object. The key "namespace", which every OpenZiti event
// has, marks the object as an event. A value that may hold events is decoded and scanned for them.
func (f *scanner) handleJSONString(text []byte) {
	const keyMax = 64
	mayBeKey := len(text) < keyMax
	if mayBeKey {
		f.lastString = string(text) // It becomes f.key if a colon follows.
	}
	isNamespaceKey := mayBeKey && bytes.HasSuffix(text, namespace) // A flattened key has a prefix, as in "log.namespace".
	// A log collector may split an event over several of its own records, each with a part of it under the same key.
	continuesEarlierRecord := f.key != "" && f.innerKey == f.key && f.inner.inProgress()
	switch {
	case isNamespaceKey && len(f.open) > 0:
		if innermost := &f.open[len(f.open)-1]; !innermost.event {
			innermost.event = true
			f.openEvents++
		}
	case bytes.Contains(text, namespace), continuesEarlierRecord:
		f.scanNested(unescape(text, jsonString))
	case bytes.HasPrefix(text, base64Event):
		f.scanNested(fromBase64(text))
	}
}

// scanNested looks for events in text, the decoded contents of a string, as when a log collector has wrapped an event
// in a field of its own JSON. It uses an inner scanner and takes over its results. Strings that are nested more than
// depthMax deep are ignored.
func (f *scanner) scanNested(text []byte) {
	if f.depth == depthMax {
		return
	}
	if f.inner == nil {
		f.inner = &scanner{depth: f.depth + 1}
	}
	f.innerKey, f.inner.line = f.key, f.line
	for line := range bytes.Lines(text) {
		// The text continues a line if it is a later piece of a very long string.
		beginsLine, endsLine := !f.midLine, true
		f.inner.feed(line, beginsLine, endsLine)
		f.midLine = false
	}
	f.collectInner()
}

// collectInner moves the inner scanner's found and lost events to f.
func (f *scanner) collectInner() {
	if f.inner != nil {
		f.found, f.inner.found = append(f.found, f.inner.found...), nil
		f.lost, f.inner.lost = append(f.lost, f.inner.lost...), nil
	}
}

// decodeObject decodes text, the JSON of the object o, and appends the event to f.found. If that fails, it tries again
// with dotted keys expanded into nested objects, because log stores flatten events. It ignores objects of other
// programs, and records a relevant event that cannot be decoded in f.lost.
func (f *scanner) decodeObject(o object, text []byte) {
	e, isZiti, err := decode(text)
	if err != nil {
		if nested := unflattenJSON(text); nested != nil {
			text = nested
			e, isZiti, err = decode(nested)
		}
	}
	switch {
	case err != nil && !errors.Is(err, ErrForeign) && mayBeRelevant(text):
		f.lost = append(f.lost, lostEvent{err, o.line})
	case err == nil && isZiti:
		f.found = append(f.found, e)
	}
}

// reset abandons all open objects and strings, and records the relevant events among them as lost. f may be nil.
func (f *scanner) reset() {
	if f == nil {
		return
	}
	f.inner.reset()
	f.collectInner()
	lostBefore := len(f.lost)
	for _, o := range f.open {
		if o.event && mayBeRelevant(f.buf[o.begin:]) {
			f.lost = append(f.lost, lostEvent{ErrBroken, o.line})
		}
	}
	// No open object was an event, but the text may still hold a fragment of one.
	if len(f.lost) == lostBefore && eventRemnant.Match(f.buf) {
		f.lost = append(f.lost, lostEvent{ErrBroken, f.line})
	}
	f.open, f.openEvents = f.open[:0], 0
	f.buf, f.quote = f.buf[:0], unquoted
	f.pos, f.begin, f.arrayStart = 0, 0, 0
}

// compact bounds the scanner's memory. It drops the input that is no longer needed from the front of f.buf, and adjusts
// all offsets into it.
func (f *scanner) compact() {
	f.abandonLongObjects()

	// keep is the offset of the first byte that is still needed.
	keep := f.pos
	if f.quote != unquoted {
		keep = f.begin
	}
	if len(f.open) > 0 {
		keep = f.open[0].begin
	}
	// A very long string, perhaps a whole log, goes to the inner scanner in pieces.
	if f.quote != unquoted && f.pos-f.begin > lineMax {
		f.scanNested(unescape(f.buf[f.begin:f.pos], f.quote))
		f.midLine, keep = true, f.pos
	}

	if keep == 0 {
		return
	}
	f.buf = slices.Delete(f.buf, 0, keep)
	f.pos, f.begin, f.arrayStart = f.pos-keep, max(f.begin-keep, 0), max(f.arrayStart-keep, 0)
	for i := range f.open {
		f.open[i].begin -= keep
	}
}

// abandonLongObjects stops tracking the outermost open objects once they are longer than lineMax, because such an
// object can only be a container of events. One that looks like a relevant event all the same is recorded as lost.
func (f *scanner) abandonLongObjects() {
	outermostExceeds := func(limit int) bool { return len(f.open) > 0 && len(f.buf)-f.open[0].begin > limit }
	if !outermostExceeds(lineMax) {
		return
	}
	// Go down to half of the limit, so that compact does not copy the buffer too often.
	for outermostExceeds(lineMax / 2) {
		if o := f.open[0]; o.event {
			f.openEvents--
			if mayBeRelevant(f.buf[o.begin:]) {
				f.lost = append(f.lost, lostEvent{ErrLong, o.line})
			}
		}
		f.open = f.open[1:]
	}
}

package historyfile

import (
	"errors"
	"fmt"
	"iter"
	"strings"
)

// This file only finds where the forms of a text begin and end, which works alike for EDN and JSON. The decoders of
// these cannot say on which line a form is. And Jepsen prints exceptions and other objects that are no valid EDN, in
// fields that must therefore be skipped without decoding them.

// An entry is one map of a history.
type entry struct {
	text  string // without its tag
	place string // such as "line 12"
}

// A scanner splits a text into forms.
type scanner struct {
	text string // the part that has been read, and not yet discarded
	pos  int

	nextPiece func() (string, bool) // returns what follows text; nil if text is all
	buffer    strings.Builder       // holds text, if that comes in pieces
}

func (s *scanner) atEnd() bool { return s.pos >= len(s.text) && !s.readUpTo(s.pos) }

// readUpTo reads pieces until the text has a byte at pos, and reports whether it has.
func (s *scanner) readUpTo(pos int) bool {
	for pos >= len(s.text) && s.nextPiece != nil {
		piece, ok := s.nextPiece()
		if !ok {
			break
		}
		s.appendText(piece)
	}
	return pos < len(s.text)
}

func (s *scanner) appendText(piece string) {
	s.buffer.Grow(len(piece)) // It doubles the capacity, which leaves less garbage than appending does.
	s.buffer.WriteString(piece)
	s.text = s.buffer.String()
}

// discard forgets the first n bytes of the text.
func (s *scanner) discard(n int) {
	s.buffer.Reset()
	s.appendText(s.text[n:])
	s.pos -= n
}

// skipBlanks skips white space, commas and comments.
func (s *scanner) skipBlanks() {
	for ; !s.atEnd(); s.pos++ {
		if s.text[s.pos] == ';' {
			s.skipLine()
		}
		if s.atEnd() || !strings.ContainsRune(" \t\r\n\f,", rune(s.text[s.pos])) {
			return
		}
	}
}

// skipLine moves to the end of the line.
func (s *scanner) skipLine() {
	for !s.atEnd() && s.text[s.pos] != '\n' {
		s.pos++
	}
}

// skipIgnored skips blanks, and the forms that #_ discards.
func (s *scanner) skipIgnored(depth int) error {
	for s.skipBlanks(); s.readUpTo(s.pos+1) && strings.HasPrefix(s.text[s.pos:], "#_"); s.skipBlanks() {
		s.pos += len("#_")
		if _, err := s.form(depth + 1); err != nil {
			return err
		}
	}
	return nil
}

var closers = map[byte]byte{'(': ')', '[': ']', '{': '}'}

var errTruncated = errors.New("the file ends in the middle of an entry")

// form returns the next form, with its tags. depth counts the forms around it.
func (s *scanner) form(depth int) (string, error) {
	if depth > maxDepth {
		return "", fmt.Errorf("values are nested more than %d deep", maxDepth)
	}
	if err := s.skipIgnored(depth); err != nil {
		return "", err
	}
	if s.atEnd() {
		return "", errTruncated
	}
	start := s.pos
	var err error
	switch c := s.text[start]; c {
	case '(', '[', '{':
		s.pos++
		err = s.elements(closers[c], depth, func(string) {})
	case ')', ']', '}':
		err = fmt.Errorf("unexpected %c", c)
	case '"':
		err = s.skipString()
	default:
		s.skipAtom()
		// A tag belongs to the next form, and so does the # of a set. ##Inf and #'name stand alone.
		if atom := s.text[start:s.pos]; c == '#' && !strings.HasPrefix(atom, "##") && !strings.HasPrefix(atom, "#'") {
			_, err = s.form(depth + 1)
		}
	}
	return s.text[start:s.pos], err
}

// elements visits the forms of a collection that has been opened, and skips its closing bracket.
func (s *scanner) elements(closer byte, depth int, visit func(form string)) error {
	for {
		if err := s.skipIgnored(depth); err != nil {
			return err
		}
		if !s.atEnd() && s.text[s.pos] == closer {
			s.pos++
			return nil
		}
		form, err := s.form(depth + 1)
		if err != nil {
			return err
		}
		visit(form)
	}
}

func (s *scanner) skipString() error {
	for s.pos++; !s.atEnd(); s.pos++ {
		switch s.text[s.pos] {
		case '\\':
			s.pos++
		case '"':
			s.pos++
			return nil
		}
	}
	s.pos = len(s.text)
	return errors.New("a string has no end")
}

func (s *scanner) skipAtom() {
	if s.text[s.pos] == '\\' { // A character literal may be a bracket.
		s.pos++
	}
	if !s.atEnd() {
		s.pos++
	}
	for !s.atEnd() && !strings.ContainsRune(" \t\r\n\f,;\"()[]{}", rune(s.text[s.pos])) {
		s.pos++
	}
}

// A locator names the places of entries, which it is given in order.
type locator struct {
	pos, line, inLine int
}

func (l *locator) place(text string, pos int) string {
	if lines := strings.Count(text[l.pos:pos], "\n"); lines > 0 {
		l.line, l.inLine = l.line+lines, 0
	}
	l.pos = pos
	l.inLine++
	if l.inLine > 1 {
		return fmt.Sprintf("line %d, entry %d", l.line+1, l.inLine)
	}
	return fmt.Sprint("line ", l.line+1)
}

// entries returns the maps of a text, which follow each other or are the elements of one vector or list. After a bad
// one, it continues on the line below its beginning.
func entries(pieces iter.Seq[string]) iter.Seq2[entry, error] {
	return func(yield func(entry, error) bool) {
		nextPiece, stop := iter.Pull(pieces)
		defer stop()
		s, l := &scanner{nextPiece: nextPiece}, new(locator)
		var closer byte // of the vector or list, while that is open
		s.skipBlanks()
		if !s.atEnd() && (s.text[s.pos] == '[' || s.text[s.pos] == '(') {
			closer = closers[s.text[s.pos]]
			s.pos++
		}
		for {
			if l.pos > len(s.text)/2 { // Waiting for half keeps the cost of copying the rest linear.
				s.discard(l.pos)
				l.pos = 0
			}
			s.skipBlanks()
			start, err := s.pos, s.skipIgnored(0)
			switch {
			case err != nil:
			case s.atEnd() && closer != 0:
				end := len(strings.TrimRight(s.text, " \t\r\n"))
				yield(entry{place: l.place(s.text, end)}, fmt.Errorf("the final %c is missing", closer))
				return
			case s.atEnd():
				return
			case closer != 0 && s.text[s.pos] == closer:
				closer = 0
				s.pos++
				continue
			default:
				start = s.pos
			}
			e := entry{place: l.place(s.text, start)}
			if err == nil {
				e.text, err = s.mapForm()
			}
			if !yield(e, err) {
				return
			}
			if err != nil {
				s.pos = start
				s.skipLine()
			}
		}
	}
}

// mapForm returns the next form without its tag. It must be a map.
func (s *scanner) mapForm() (string, error) {
	start := s.pos
	if s.text[start] == '#' { // A record has its type in front, as in #jepsen.history.Op{...}.
		s.skipAtom()
		if s.pos > start+1 {
			s.skipBlanks()
		} else {
			s.pos = start
		}
	}
	if s.atEnd() || s.text[s.pos] != '{' {
		s.pos = start
		s.skipLine()
		return "", fmt.Errorf("%s is no operation: each is a map in braces, as JSON or EDN", quote(s.text[start:s.pos]))
	}
	form, err := s.form(0)
	if errors.Is(err, errTruncated) {
		err = errors.New("the entry has no closing brace")
	}
	return form, err
}

// quote returns the beginning of a text from the file, for an error.
func quote(text string) string { return fmt.Sprintf("%.40q", strings.TrimSpace(text)) }

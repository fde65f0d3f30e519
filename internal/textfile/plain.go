package textfile

import (
	"bufio"
	"bytes"
	"io"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/charmbracelet/x/ansi"
)

// This file undoes what happens to text on its way through a terminal, a web page, a chat or a mail.

// Plain returns a text as it was before it was copied and pasted: every line ends with "\n" and is as [PlainLine]
// returns it. Use it for a text that has no data which must arrive unchanged.
func Plain(text string) string {
	return string(PlainLine([]byte(UnixLineEnds(text))))
}

// PlainOutsideQuotes is like [Plain], but leaves alone what stands between double quotes within a line, and colour
// codes that are spelled out. Use it for a format whose quoted strings are data. A backslash escapes a quote.
func PlainOutsideQuotes(text string) string {
	text = UnixLineEnds(text)
	if isPlain([]byte(text)) {
		return text
	}
	return quotedOrNot.ReplaceAllStringFunc(text, func(part string) string {
		if part[0] == '"' {
			return part
		}
		return string(plainSpaces(withoutTerminalCodes([]byte(part))))
	})
}

// separablePrefix returns the length of a prefix of text that PlainOutsideQuotes treats alike whatever follows it: the
// complete lines, or else the part of the line up to a comma or a space outside quotes and terminal codes.
func separablePrefix(text []byte) (n int) {
	if i := bytes.LastIndexAny(bytes.TrimRight(text, "\r"), "\r\n"); i >= 0 { // "\n" may yet follow a final "\r".
		return i + 1
	}
	for i, quoted := 0, false; i < len(text); i++ {
		switch c := text[i]; {
		case c == '"':
			quoted = !quoted
		case quoted && c == '\\':
			i++
		case quoted:
		case c == ansi.ESC:
			return n
		case c == ',' || c == ' ':
			n = i + 1
		}
	}
	return n
}

// quotedOrNot matches a quoted string, or else the text up to the next quote.
var quotedOrNot = regexp.MustCompile(`"(?:[^"\\\n]|\\.)*"|[^"]+`)

// PlainLine removes colour codes and invisible characters from a line, and replaces no-break spaces and other odd
// spaces with ordinary ones. It does not modify line, and returns it if there is nothing to do.
func PlainLine(line []byte) []byte {
	if mayHaveSpelledColor(line) {
		line = spelledColor.ReplaceAll(line, nil)
	}
	if isPlain(line) {
		return line
	}
	return plainSpaces(withoutTerminalCodes(line))
}

// withoutTerminalCodes removes the sequences that set colours and titles, or make links. It takes one line at a time,
// so that a sequence which was cut off does not swallow the lines after it.
func withoutTerminalCodes(text []byte) []byte {
	plain := make([]byte, 0, len(text))
	for line := range bytes.Lines(text) {
		content := bytes.TrimRight(line, "\r\n")
		if bytes.IndexByte(content, ansi.ESC) >= 0 { // In any other line, bytes that are not UTF-8 must stay.
			plain, line = append(plain, ansi.Strip(string(content))...), line[len(content):]
		}
		plain = append(plain, line...)
	}
	return plain
}

// spelledColor matches a colour code whose escape character has been made visible, as by less, rsyslog, JSON or a
// browser. A code that has lost that character cannot be told from other text, such as the duration in "[1m".
var spelledColor = regexp.MustCompile(`(?:\^\[|ESC|[#\\]033|\\x1[bB]|\\u001[bB]|\\e|[␛←\x{fffd}])\[[0-9;]*m`)

// mayHaveSpelledColor reports whether line has a bracket, digits and "m" after a character with which a spelled escape
// ends. It is much faster than spelledColor, and most lines of a log fail it.
func mayHaveSpelledColor(line []byte) bool {
	for {
		i := bytes.IndexByte(line, '[')
		if i < 0 {
			return false
		}
		afterEscape := i > 0 && (line[i-1] >= utf8.RuneSelf || strings.IndexByte("^C3bBe", line[i-1]) >= 0)
		line = line[i+1:]
		if afterEscape && bytes.HasPrefix(bytes.TrimLeft(line[:min(len(line), 32)], "[0123456789;"), []byte("m")) {
			return true
		}
	}
}

// isPlain reports whether text is ASCII without escape characters.
func isPlain(text []byte) bool {
	for _, c := range text {
		if c >= utf8.RuneSelf || c == '\x1b' {
			return false
		}
	}
	return true
}

// invisible has the characters without width that editors and web pages insert: the soft hyphen, the zero-width space,
// the marks of direction, the word joiner and the byte-order mark. The joiners U+200C and U+200D are part of words.
const invisible = "\u00ad\u200b\u200e\u200f\u2060\ufeff"

// plainSpaces returns a copy of text with ordinary spaces and without invisible characters. Bytes that are not UTF-8
// stay.
func plainSpaces(text []byte) []byte {
	plain := make([]byte, 0, len(text))
	for len(text) > 0 {
		r, size := utf8.DecodeRune(text)
		switch {
		case r < utf8.RuneSelf:
			plain = append(plain, text[0])
		case unicode.Is(unicode.Zs, r):
			plain = append(plain, ' ')
		case !strings.ContainsRune(invisible, r):
			plain = append(plain, text[:size]...)
		}
		text = text[size:]
	}
	return plain
}

// lineEnd matches the line ends of Windows and of old Macs. A terminal adds a second carriage return to the former.
var lineEnd = regexp.MustCompile(`\r{1,2}\n|\r`)

// UnixLineEnds returns a text in which every line ends with "\n".
func UnixLineEnds(text string) string {
	if !strings.Contains(text, "\r") {
		return text
	}
	return lineEnd.ReplaceAllLiteralString(text, "\n")
}

// WithNewlines returns a reader in which every line ends with "\n": it replaces each carriage return that ends a line
// on its own. The text keeps its length, so offsets into it stay valid.
func WithNewlines(r io.Reader) io.Reader { return newlineReader{bufio.NewReader(r)} }

type newlineReader struct{ from *bufio.Reader }

func (r newlineReader) Read(p []byte) (int, error) {
	n, err := r.from.Read(p)
	for rest := p[:n]; ; {
		i := bytes.IndexByte(rest, '\r')
		if i < 0 {
			return n, err
		}
		if !r.newlineFollows(rest[i+1:]) {
			rest[i] = '\n'
		}
		rest = rest[i+1:]
	}
}

// newlineFollows reports whether a carriage return belongs to a line end with "\n". next has been read after it.
func (r newlineReader) newlineFollows(next []byte) bool {
	at := func(i int) byte {
		if i < len(next) {
			return next[i]
		}
		if ahead, _ := r.from.Peek(i - len(next) + 1); len(ahead) > i-len(next) {
			return ahead[i-len(next)]
		}
		return 0
	}
	return at(0) == '\n' || at(0) == '\r' && at(1) == '\n'
}

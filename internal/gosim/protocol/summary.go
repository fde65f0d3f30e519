package protocol

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"gyre/internal/cli"
	"gyre/internal/redact"
)

// Limits of a line.
const (
	sampleSize = 40  // bytes of a body or a value
	maxText    = 200 // bytes of the text of a piece
	maxItems   = 6   // pieces in a summary, or values in a list
)

// A Summary is one line about several pieces of a request or response. The zero value is empty.
type Summary struct {
	texts   []string
	omitted int // texts before the last one
	bodyAt  int // how many texts precede the body
	size    int
	sample  []byte
}

// Add adds the next piece.
func (s *Summary) Add(p Piece) {
	switch {
	case p.Text == "":
	case len(s.texts) < maxItems:
		s.texts = append(s.texts, p.Text)
	default: // The last piece often tells the outcome.
		s.texts[maxItems-1] = p.Text
		s.omitted++
	}
	if s.size == 0 {
		s.bodyAt = len(s.texts)
	}
	s.size += p.size
	s.sample = append(s.sample, p.sample[:min(len(p.sample), sampleSize+1-len(s.sample))]...)
}

// String returns the line, such as `PUT /shelves/north, 2 bytes "17"`.
func (s *Summary) String() string {
	var parts []string
	for i := 0; i <= len(s.texts); i++ {
		if i == s.bodyAt && s.size > 0 {
			parts = append(parts, cli.Plural(s.size, "byte")+excerpt(s.sample, 8))
		}
		if i == maxItems-1 && s.omitted > 0 {
			parts = append(parts, fmt.Sprintf("%d more", s.omitted))
		}
		if i < len(s.texts) {
			parts = append(parts, s.texts[i])
		}
	}
	return strings.Join(parts, ", ")
}

// Excerpt returns a space followed by the beginning of data, quoted, or "" for data that looks binary.
func Excerpt(data []byte) string { return excerpt(data, 4) }

// excerpt is like Excerpt, for which data looks binary if more than one in n of its first bytes is not printable.
func excerpt(data []byte, n int) string {
	start := data[:min(len(data), sampleSize)]
	unprintable := 0
	for _, c := range start {
		if (c < ' ' || c > '~') && c != '\n' && c != '\r' && c != '\t' {
			unprintable++
		}
	}
	if unprintable > len(start)/n {
		return ""
	}
	return " " + quote(data)
}

// quote returns the beginning of data as a string literal, without credentials.
func quote(data []byte) string {
	if len(data) > sampleSize {
		return strconv.QuoteToASCII(redact.Text(string(data[:sampleSize]))) + "..."
	}
	return strconv.QuoteToASCII(redact.Text(string(data)))
}

// isText reports whether data is UTF-8 without control characters other than white space.
func isText(data []byte) bool {
	return utf8.Valid(data) && !strings.ContainsFunc(string(data), func(r rune) bool {
		return !unicode.IsPrint(r) && r != '\n' && r != '\r' && r != '\t'
	})
}

// printable masks the credentials in text, shortens it to maxText bytes, and escapes all that a terminal would not show
// as it is.
func printable(text string) string {
	var b strings.Builder
	for _, r := range redact.Text(text) {
		if b.Len() >= maxText {
			return b.String() + "..."
		}
		if unicode.IsPrint(r) {
			b.WriteRune(r)
		} else {
			b.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		}
	}
	return b.String()
}

// list joins the first items of a list that has total items.
func list(items []string, total int) string {
	items = items[:min(len(items), maxItems):min(len(items), maxItems)]
	if total > len(items) {
		items = append(items, fmt.Sprintf("and %d more", total-len(items)))
	}
	return strings.Join(items, " ")
}

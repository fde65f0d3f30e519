package textfile

import (
	"bytes"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
)

// EncodeLike is the inverse of [Decode]: it returns a text with the byte-order mark and the encoding of original.
func EncodeLike(original []byte, text string) (string, error) {
	var e encoding.Encoding
	switch {
	case bytes.HasPrefix(original, []byte("\xef\xbb\xbf")):
		e = unicode.UTF8BOM
	case bytes.HasPrefix(original, []byte("\xff\xfe")):
		e = unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)
	case bytes.HasPrefix(original, []byte("\xfe\xff")):
		e = unicode.UTF16(unicode.BigEndian, unicode.UseBOM)
	default:
		return text, nil
	}
	return e.NewEncoder().String(text)
}

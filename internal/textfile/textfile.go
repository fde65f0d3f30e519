// Package textfile reads text as editors, shells, mail programs and spreadsheets save it, and as people paste it.
//
// [Read] returns the characters of a file, whatever its encoding. [Plain] and [PlainOutsideQuotes] then undo what
// pasting does to line ends and spaces; a caller keeps the user's data, such as the body of a request, away from them.
// A log, which may be longer than the memory, goes through [Wide], [WithNewlines] and [PlainLine] instead.
package textfile

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/klauspost/compress/gzip"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
)

// StandardInput is the path that stands for standard input.
const StandardInput = "-"

// ErrFolder is the error of a path that is a folder.
var ErrFolder = errors.New("is a directory")

// LongError is the error of a text that is over its limit.
type LongError struct{ Most int64 } // bytes

func (e LongError) Error() string {
	if e.Most < 1<<20 {
		return fmt.Sprintf("is over the limit of %d KiB", e.Most>>10)
	}
	return fmt.Sprintf("is over the limit of %d MiB", e.Most>>20)
}

// Read returns the text of a file or of standard input, as Decode does. A text of more than most bytes is refused, not
// cut. The file may be compressed with gzip; the limit is about what is in it.
func Read(path string, most int64) (string, error) {
	data, err := readAtMost(path, most+1)
	if err == nil && int64(len(data)) > most {
		err = LongError{most}
	}
	if err != nil {
		return "", err
	}
	return Decode(data), nil
}

// Begin returns the beginning of a text, as [Plain] does: enough to tell what it is.
func Begin(path string) (string, error) {
	data, err := readAtMost(path, 1<<16)
	return Plain(Decode(data)), err
}

// readAtMost returns at most limit bytes of a file or of standard input, after decompressing it if it is gzip.
func readAtMost(path string, limit int64) ([]byte, error) {
	f := os.Stdin
	if path != StandardInput {
		var err error
		if f, err = os.Open(path); err != nil {
			return nil, err
		}
		defer f.Close()
	}
	if info, err := f.Stat(); err == nil && info.IsDir() {
		return nil, ErrFolder
	}
	var text io.Reader = bufio.NewReader(f)
	const gzipMagic = "\x1f\x8b"
	if magic, _ := text.(*bufio.Reader).Peek(len(gzipMagic)); string(magic) == gzipMagic {
		unpacked, err := gzip.NewReader(text)
		if err != nil {
			return nil, err
		}
		text = unpacked
	}
	return io.ReadAll(io.LimitReader(text, limit))
}

// Decode converts the content of a text file to UTF-8 without a byte-order mark. It recognises UTF-16, which Windows
// PowerShell writes, and leaves unknown encodings unchanged. It removes blank lines at the end.
func Decode(data []byte) string {
	if utf16Decoder := Wide(data[:min(4, len(data))]); utf16Decoder != nil {
		data, _ = utf16Decoder.Bytes(data)
	}
	text := strings.TrimPrefix(string(data), "\ufeff")
	if !strings.Contains(text, "\n") { // Old Macs end lines with a carriage return alone.
		text = strings.ReplaceAll(text, "\r", "\n")
	}
	if content := strings.TrimRight(text, " \t\r\n"); content != "" && strings.Contains(text[len(content):], "\n") {
		return content + "\n"
	}
	return text
}

// Wide returns a UTF-16 decoder if the first four bytes of a file show that encoding, and nil otherwise. Without a
// byte-order mark it recognises two ASCII characters, each of which has one zero byte.
func Wide(first []byte) *encoding.Decoder {
	little, big := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), unicode.UTF16(unicode.BigEndian, unicode.UseBOM)
	switch {
	case bytes.HasPrefix(first, []byte{0xff, 0xfe}):
		return little.NewDecoder()
	case bytes.HasPrefix(first, []byte{0xfe, 0xff}):
		return big.NewDecoder()
	case len(first) < 4:
		return nil
	case first[0] != 0 && first[1] == 0 && first[2] != 0 && first[3] == 0:
		return little.NewDecoder()
	case first[0] == 0 && first[1] != 0 && first[2] == 0 && first[3] != 0:
		return big.NewDecoder()
	}
	return nil
}

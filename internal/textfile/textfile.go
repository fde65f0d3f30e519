// Package textfile reads text as editors, shells, mail programs and spreadsheets save it, and as people paste it.
//
// [NewReader] is the one place where bytes become text, and [Read] applies it to a file. [Plain] and
// [PlainOutsideQuotes] then undo what pasting does to line ends and spaces. A user's data, such as the body of a
// request, goes through none of them. A log, which may be longer than the memory, goes through [NewReader],
// [WithNewlines] and [PlainLine]. [Pieces] reads a long file whose quoted strings are data.
package textfile

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// StandardInput is the path that stands for standard input.
const StandardInput = "-"

// ErrFolder is the error of a path that is a folder.
var ErrFolder = errors.New("is a directory")

// ErrNotText is the error of data with zero bytes where text is expected.
var ErrNotText = errors.New("is binary, or UTF-16 without a byte-order mark: save it as UTF-8")

// LongError is the error of a text that is over its limit.
type LongError struct{ Most int64 } // bytes

func (e LongError) Error() string {
	if e.Most < 1<<20 {
		return fmt.Sprintf("is over the limit of %d KiB", e.Most>>10)
	}
	return fmt.Sprintf("is over the limit of %d MiB", e.Most>>20)
}

// Read returns the text of a file or of standard input, without blank lines at the end. A text of more than most bytes
// is refused, not cut. The file may be compressed with gzip; the limit is about what is in it.
func Read(path string, most int64) (string, error) {
	data, err := readAtMost(path, most+1)
	if err == nil && int64(len(data)) > most {
		err = LongError{most}
	}
	if err != nil {
		return "", err
	}
	text := Decode(data)
	if isBinary(text) {
		return "", ErrNotText
	}
	if content := strings.TrimRight(text, " \t\r\n"); content != "" && strings.Contains(text[len(content):], "\n") {
		return content + "\n", nil
	}
	return text, nil
}

// isBinary reports whether data begins with a zero byte. Further on, a zero byte may be data in a string.
func isBinary(data string) bool { return strings.Contains(data[:min(len(data), 4)], "\x00") }

// pieceSize is the number of bytes that Pieces reads at a time.
const pieceSize = 64 << 10

// Pieces is like [Read] followed by [PlainOutsideQuotes], but holds only a piece of the text in memory at a time, and
// keeps blank lines at the end. An error ends the sequence, and may follow pieces.
func Pieces(path string, most int64) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		err := withContent(path, func(content io.Reader) error {
			limited := &io.LimitedReader{R: content, N: most + 1}
			err := splitPlain(NewReader(limited), func(piece string) bool { return yield(piece, nil) })
			if errors.Is(err, ErrNotText) { // Read reports the other errors first.
				if _, err := io.Copy(io.Discard, limited); err != nil {
					return err
				}
			}
			if limited.N == 0 && !errors.Is(err, errStopped) {
				return LongError{most}
			}
			return err
		})
		if err != nil && !errors.Is(err, errStopped) {
			yield("", err)
		}
	}
}

var errStopped = errors.New("no more pieces are wanted")

// splitPlain passes the text of r through PlainOutsideQuotes to yield, piece by piece.
func splitPlain(r io.Reader, yield func(piece string) bool) error {
	var buffer bytes.Buffer
	for isFirst := true; ; isFirst = false {
		// The buffer doubles for as long as it cannot be cut, so that the time stays linear.
		_, err := io.CopyN(&buffer, r, int64(max(pieceSize, buffer.Len())))
		isLast, n := errors.Is(err, io.EOF), buffer.Len()
		switch {
		case err != nil && !isLast:
			return err
		case isFirst && isBinary(buffer.String()):
			return ErrNotText
		case !isLast:
			n = separablePrefix(buffer.Bytes())
		}
		if !yield(PlainOutsideQuotes(string(buffer.Next(n)))) {
			return errStopped
		}
		if isLast {
			return nil
		}
	}
}

// Begin returns the beginning of a text, as [Plain] does: enough to tell what it is.
func Begin(path string) (string, error) {
	data, err := readAtMost(path, 1<<16)
	return Plain(Decode(data)), err
}

// readAtMost returns at most limit bytes of the content of a file.
func readAtMost(path string, limit int64) (data []byte, err error) {
	err = withContent(path, func(content io.Reader) error {
		data, err = io.ReadAll(io.LimitReader(content, limit))
		return err
	})
	return data, err
}

// withContent calls read with the bytes of a file or of standard input, after decompressing them if they are gzip.
func withContent(path string, read func(content io.Reader) error) error {
	f := os.Stdin
	if path != StandardInput {
		var err error
		if f, err = os.Open(path); err != nil {
			return err
		}
		defer f.Close()
	}
	if info, err := f.Stat(); err == nil && info.IsDir() {
		return ErrFolder
	}
	var text io.Reader = bufio.NewReader(f)
	const gzipMagic = "\x1f\x8b"
	if magic, _ := text.(*bufio.Reader).Peek(len(gzipMagic)); string(magic) == gzipMagic {
		unpacked, err := gzip.NewReader(text)
		if err != nil {
			return err
		}
		text = unpacked
	}
	return read(text)
}

// NewReader returns the text of r without a byte-order mark. After a mark of UTF-16, which Windows PowerShell writes,
// it converts to UTF-8. All other bytes stay, so that a parser can refuse those that are not UTF-8.
func NewReader(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}

// Decode is like [NewReader], for data that is in memory.
func Decode(data []byte) string {
	text, _ := io.ReadAll(NewReader(bytes.NewReader(data))) // Neither reader can fail.
	return string(text)
}

package textfile

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestSeparablePrefixDoesNotChangeThePlainText(t *testing.T) {
	for _, text := range []string{
		"a\r\r\nb\r\nc\rd\r\r\re\n",
		"a\u00a0b, \"c, \u00a0\\\" \u00a0\", \u200bd \"e \u00a0",
		"a \x1b]0;a title, with spaces\a b \x1b[1m\"c \x1b[1m\"\n\"d \u00a0\n\u00a0\" e",
	} {
		for read := range len(text) {
			n := separablePrefix([]byte(text[:read]))
			if got := PlainOutsideQuotes(text[:n]) + PlainOutsideQuotes(text[n:]); got != PlainOutsideQuotes(text) {
				t.Errorf("%q, cut after %q, becomes %q", text, text[:n], got)
			}
		}
	}
}

func TestPiecesAreShortAndAddUpToWhatReadReturns(t *testing.T) {
	const most = 5 * pieceSize
	long := func(part string) string { return strings.Repeat(part, 4*pieceSize/len(part)) + "." }
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, _ = w.Write([]byte(long("{:a 1}\n")))
	_ = w.Close()
	path := filepath.Join(t.TempDir(), "file")
	for name, data := range map[string]string{
		"empty":            "",
		"lines":            long("{:a\u00a0\"b\u00a0c\"}\r\n"),
		"one line":         long(`{"a":"b, \" c"},`),
		"UTF-16":           "\xff\xfe" + long("a\x00\r\x00"),
		"gzip":             packed.String(),
		"truncated gzip":   packed.String()[:packed.Len()-20],
		"at the limit":     strings.Repeat("a ", most/2),
		"over the limit":   strings.Repeat("a ", most/2) + "a",
		"binary":           "a\x00",
		"binary, too long": strings.Repeat("\x00", most+1),
	} {
		if err := os.WriteFile(path, []byte(data), 0o600); err != nil {
			t.Fatal(err)
		}
		var got strings.Builder
		var gotErr error
		for piece, err := range Pieces(path, most) {
			got.WriteString(piece)
			gotErr = err
			if len(piece) > 2*pieceSize {
				t.Errorf("%s: a piece has %d bytes", name, len(piece))
			}
		}
		want, err := Read(path, most)
		if fmt.Sprint(gotErr) != fmt.Sprint(err) || err == nil && got.String() != PlainOutsideQuotes(want) {
			t.Errorf("%s: %d bytes, %v; want %d bytes, %v", name, got.Len(), gotErr, len(want), err)
		}
	}
}

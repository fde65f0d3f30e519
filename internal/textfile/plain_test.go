package textfile_test

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"gyre/internal/textfile"
)

func TestPlainUndoesPasting(t *testing.T) {
	const want = "ERROR since=[1m0.5s] café\nno leader\n"
	for name, text := range map[string]string{
		"plain":               want,
		"Windows":             strings.ReplaceAll(want, "\n", "\r\n"),
		"a terminal":          strings.ReplaceAll(want, "\n", "\r\r\n"),
		"old Macs":            strings.ReplaceAll(want, "\n", "\r"),
		"mixed line ends":     strings.Replace(want, "\n", "\r", 1),
		"no-break spaces":     strings.ReplaceAll(want, " ", "\u00a0"),
		"narrow spaces":       strings.ReplaceAll(want, " ", "\u202f"),
		"ideographic spaces":  strings.ReplaceAll(want, " ", "\u3000"),
		"invisible":           strings.ReplaceAll(want, "e", "e\u200b\u00ad\ufeff"),
		"colours":             strings.Replace(want, "ERROR", "\x1b[1;31mERROR\x1b(B\x1b[m\x1b[K", 1),
		"a link":              strings.Replace(want, "leader", "\x1b]8;;http://a\x1b\\leader\x1b]8;;\x07", 1),
		"colours from less":   strings.Replace(want, "ERROR", "^[[31mERRORESC[0m", 1),
		"colours from cat -v": strings.Replace(want, "ERROR", "^[[31mERROR^[[0m", 1),
		"colours from syslog": strings.Replace(want, "ERROR", "#033[31mERROR#033[0m", 1),
		"colours from a page": strings.Replace(want, "ERROR", "\ufffd[31mERROR␛[0m", 1),
	} {
		if have := textfile.Plain(text); have != want {
			t.Errorf("%s: %q, want %q", name, have, want)
		}
	}
}

func TestPlainKeepsWords(t *testing.T) {
	for _, text := range []string{"à la carte", "👩\u200d💻", "caf\xe9\xa0!", "a\tb", "every=[3m]"} {
		if have := textfile.Plain(text); have != text {
			t.Errorf("%q has become %q", text, have)
		}
	}
}

func TestCutOffTerminalCodeEndsWithItsLine(t *testing.T) {
	if have := textfile.Plain("a\x1b]0;tit\nb\xa0\n"); have != "a\nb\xa0\n" {
		t.Errorf("got %q", have)
	}
}

func TestQuotedDataStays(t *testing.T) {
	for text, want := range map[string]string{
		"put\u00a0\"a\u00a0b\"\u00a0c\r\n":    "put \"a\u00a0b\" c\n",
		"\"a\\\"\u00a0\"\u00a0\x1b[1mb\x1b[m": "\"a\\\"\u00a0\" b",
		"5\"\u00a0wide\n\u00a0\"\u200b\"":     "5\" wide\n \"\u200b\"",
		"echo\u00a0\\033[1m":                  `echo \033[1m`,
	} {
		if have := textfile.PlainOutsideQuotes(text); have != want {
			t.Errorf("%q has become %q, want %q", text, have, want)
		}
	}
}

func TestWithNewlinesKeepsOffsets(t *testing.T) {
	const text, want = "a\rb\r\nc\r\r\nd\r\re\nf\r", "a\nb\r\nc\r\r\nd\n\ne\nf\n"
	whole := textfile.WithNewlines(strings.NewReader(text))
	if have, err := io.ReadAll(whole); err != nil || string(have) != want {
		t.Errorf("%q, %v, want %q", have, err, want)
	}
	byByte := iotest.OneByteReader(textfile.WithNewlines(iotest.OneByteReader(strings.NewReader(text))))
	if have, err := io.ReadAll(byByte); err != nil || string(have) != want {
		t.Errorf("byte by byte: %q, %v, want %q", have, err, want)
	}
}

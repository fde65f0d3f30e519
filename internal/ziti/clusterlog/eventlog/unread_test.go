package eventlog

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/hex"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"

	"gyre/internal/testkit/check"
)

func encoded(t *testing.T, e encoding.Encoding, text string) string {
	text, err := e.NewEncoder().String(text)
	check.Must(t, err)
	return text
}

func TestUnreadPartOfALogIsLost(t *testing.T) {
	all := each("%s", asIs)
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, _ = z.Write([]byte(all))
	check.Must(t, z.Close())
	wide := encoded(t, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), all)
	inBase64 := func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }
	wrapped := func(text string) string { return regexp.MustCompile(".{1,60}").ReplaceAllString(text, "$0\n") }
	for name, text := range map[string]string{
		"gzip":                  all + packed.String(),
		"gzip in the middle":    all + strings.ReplaceAll(packed.String(), "\n", "") + all,
		"UTF-16":                all + wide,
		"UTF-16 without a mark": encoded(t, unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM), all),
		"UTF-8 after UTF-16":    wide + all,
		"UTF-8 within UTF-16":   wide + all + all + wide,
		"UTF-32":                all + encoded(t, utf32.UTF32(utf32.LittleEndian, utf32.UseBOM), all),
		"EBCDIC":                all + encoded(t, charmap.CodePage037, all),
		"a hole":                all + strings.Repeat("\x00", 512) + all,
		"base64":                all + wrapped(inBase64(packed.String())),
		"base64 with a prefix":  all + "Dec 17 ctrl1: " + inBase64(all) + "\n",
		"hexadecimal":           all + wrapped(hex.EncodeToString([]byte(all))),
		"no namespace":          all + strings.ReplaceAll(all, "namespace", "ns"),
	} {
		if _, log := readAll(text); !log.Lost() {
			t.Errorf("%s: nothing is lost: %+v", name, log.Files[0].Bad)
		}
	}
}

func TestLinesOfOtherProgramsLoseNothing(t *testing.T) {
	all := each("%s", asIs)
	want, _ := readAll(all)
	for name, text := range map[string]string{
		"syslog":            all + strings.Repeat("Dec 17 07:14:00 ctrl1 systemd[1]: Started Session 7 of user root.\n", 99),
		"a code page":       all + "Dec 17 cron: Gr\xf6\xdfe ge\xe4ndert \xcf\xf0\xe8\xe2\xe5\xf2 \xec\xe8\xf0\n",
		"Chinese":           all + strings.Repeat("Dec 17 systemd[1]: 已启动用户的会话，正在等待网络连接。\n", 9),
		"rules":             all + strings.Repeat("=", 200) + "\n" + strings.Repeat("─", 200) + "\n",
		"a container's id":  strings.Repeat("3f", 32) + "\n" + all,
		"Docker's API":      each("\x01\x00\x00\x00\x00\x00\x01\x02%s\r", asIs),
		"a truncated file":  strings.Repeat("\x00", 2*lineMax+9) + all,
		"the end of a line": `"entityType":"terminators"}` + "\n" + all,
	} {
		if have, log := readAll(text); log.Lost() || len(have) != len(want) {
			t.Errorf("%s: %d of %d events, %+v", name, len(have), len(want), log.Files[0].Bad)
		}
	}
}

func TestDirectorySkipsOnlyWhatIsNoLog(t *testing.T) {
	all, dir, elsewhere := each("%s", asIs), t.TempDir(), t.TempDir()
	write := func(dir, name, text string) {
		check.Must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666))
	}
	link := func(name, target string) { check.Must(t, os.Symlink(target, filepath.Join(dir, name))) }
	expect := func(files int, lost bool) {
		t.Helper()
		log := Open([]string{dir}, nil)
		for range log.Events() {
		}
		if len(log.Files) != files || log.Lost() != lost {
			t.Errorf("got %d files and lost %t, want %d and %t", len(log.Files), log.Lost(), files, lost)
		}
	}
	write(dir, "a.log", all)
	write(dir, "ctrl.db", strings.Repeat("\x01\x00", 500))
	link("current", "a.log")
	link("loop", ".")
	link("broken", "gone")
	expect(1, false)

	write(elsewhere, "b.log", all)
	link("ctrl2", elsewhere)
	expect(2, false)

	write(dir, "a.log.1", encoded(t, unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), all))
	expect(3, true)
}

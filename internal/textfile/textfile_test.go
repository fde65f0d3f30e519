package textfile_test

import (
	"bytes"
	"compress/gzip"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/textfile"
)

func TestReadGoesOnlyByTheByteOrderMark(t *testing.T) {
	path := filepath.Join(t.TempDir(), "text")
	for _, c := range []struct{ name, data, want string }{
		{"plain", "a\nb\n", "a\nb\n"},
		{"no line end", "a\nb", "a\nb"},
		{"empty", "", ""},
		{"blank", " \n", " \n"},
		{"blank lines at the end", "a\r\nb\r\n\r\n \n", "a\r\nb\n"},
		{"UTF-8 with a mark", "\ufeffä\n", "ä\n"},
		{"little-endian UTF-16", "\xff\xfeä\x00\n\x00"[:2] + "\xe4\x00\n\x00", "ä\n"},
		{"big-endian UTF-16", "\xfe\xff\x00\xe4\x00\n", "ä\n"},
		{"a character outside the first plane", "\xff\xfe\x3d\xd8\x00\xde", "😀"},
		{"carriage returns", "a\r\rb\r", "a\r\rb\r"},
		{"a code page", "caf\xe9\xa0", "caf\xe9\xa0"},
		{"a code page after a mark", "\ufeffcaf\xe9", "caf\xe9"},
		{"a zero byte in a string", "key \"\x00\"", "key \"\x00\""},
		{"half a character", "\xff\xfea\x00b", "a\ufffd"},
	} {
		check.Must(t, os.WriteFile(path, []byte(c.data), 0o666))
		if have, err := textfile.Read(path, 100); have != c.want || err != nil {
			t.Errorf("%s: %q, %v, want %q", c.name, have, err, c.want)
		}
	}
	for _, data := range []string{"a\x00b\x00", "\x00a\x00b", "\x6d\x25\x00\x25", "\xff\xfe\x00\x00a\x00\x00\x00"} {
		check.Must(t, os.WriteFile(path, []byte(data), 0o666))
		if have, err := textfile.Read(path, 100); !errors.Is(err, textfile.ErrNotText) {
			t.Errorf("%q: got %q, %v", data, have, err)
		}
	}
}

// TestLimit: a text may be as long as its limit. One byte more, and it is refused, not cut.
func TestLimit(t *testing.T) {
	path := filepath.Join(t.TempDir(), "text")
	for _, packed := range []bool{false, true} {
		for size, want := range map[int]error{4096: nil, 4097: textfile.LongError{Most: 4096}} {
			data := []byte(strings.Repeat("x", size))
			if packed {
				var b bytes.Buffer
				z := gzip.NewWriter(&b)
				_, err := z.Write(data)
				if err = errors.Join(err, z.Close()); err != nil {
					t.Fatal(err)
				}
				data = b.Bytes()
			}
			if err := os.WriteFile(path, data, 0o666); err != nil {
				t.Fatal(err)
			}
			text, err := textfile.Read(path, 4096)
			if !errors.Is(err, want) || err == nil && len(text) != size {
				t.Errorf("%d bytes, packed: %v: %d, %v", size, packed, len(text), err)
			}
		}
	}
	if _, err := textfile.Read(t.TempDir(), 1); !errors.Is(err, textfile.ErrFolder) {
		t.Error(err)
	}
}

// TestTable: a table says the same, whatever program has saved it.
func TestTable(t *testing.T) {
	const plain = "router\tcreated\tdeleted\ner 1\t07:09Z\t08:10Z\ner2\t07:11Z\t\n"
	for name, text := range map[string]string{
		"plain":              plain,
		"Windows":            strings.ReplaceAll(plain, "\n", "\r\n"),
		"semicolons":         strings.ReplaceAll(plain, "\t", ";"),
		"commas":             strings.ReplaceAll(plain, "\t", ","),
		"quotes":             `"` + strings.NewReplacer("\t", `","`, "\n", "\"\n\"").Replace(strings.TrimSpace(plain)) + `",""`,
		"capitals":           strings.Replace(plain, "router\tcreated\tdeleted", "ROUTER\t Created \tdeleted", 1),
		"a title":            "All terminators, of May\n\n" + plain,
		"empty lines":        strings.ReplaceAll(plain, "\n", "\n\t\t\n\n"),
		"without last cells": strings.ReplaceAll(plain, "\t\n", "\n"),
		"drawn": "| router | created | deleted |\n|---|:--|---|\n| er 1 | 07:09Z | 08:10Z |\n" +
			"| er2 | 07:11Z | |\n",
	} {
		table, err := textfile.ReadTable(text, "deleted", "created", "router")
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		var have []string
		for _, r := range table.Rows {
			for _, column := range []string{"router", "created", "deleted"} {
				have = append(have, r.Cells[slices.Index(table.Head, column)])
			}
		}
		if all := strings.Join(have, "|"); all != "er 1|07:09Z|08:10Z|er2|07:11Z|" {
			t.Errorf("%s: %s", name, all)
		}
	}
	if table, err := textfile.ReadTable("title\n\nA;B\n\n1;2\n", "b"); err != nil || table.Rows[0].Line != 5 {
		t.Errorf("%+v, %v", table, err)
	}
	if _, err := textfile.ReadTable(plain, "service"); err == nil {
		t.Error("a table without the column")
	}
}

package cmdtest

import (
	"compress/gzip"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"

	"gyre/internal/gosim/sandbox"
	"gyre/internal/testkit/patchedstd"
)

// NeedSandbox skips a test that builds and runs programs, with -short or where there is no sandbox. With a cold build
// cache, the first such test also compiles the standard library with the overlay.
func NeedSandbox(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("it builds and runs programs")
	}
	if err := sandbox.Supported(); err != nil {
		t.Skip(err)
	}
	if err := sandbox.Command(Binary, "version").Run(); err != nil {
		t.Skip(sandbox.Refused(err))
	}
	patchedstd.Need(t)
}

// A Mask is a regular expression for output that differs between runs, and its replacement.
type Mask [2]string

// ApplyMasks returns text with the replacements of all masks.
func ApplyMasks(text string, masks []Mask) string {
	for _, m := range masks {
		text = regexp.MustCompile(m[0]).ReplaceAllString(text, m[1])
	}
	return text
}

var (
	pageAssets = regexp.MustCompile(`(?s)<style>.*?</style>|<script>.*?</script>|<meta[^>]*>\n?`)
	pageData   = regexp.MustCompile(`(?s)id="data">(.*?)</script>`)
)

// PageContent returns an HTML report without its styles and scripts, and with its data unpacked.
func PageContent(t *testing.T, page string) string {
	t.Helper()
	page = pageAssets.ReplaceAllString(page, "")
	if found := pageData.FindStringSubmatch(page); found != nil {
		unpacked, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(found[1])))
		if err != nil {
			t.Fatal(err)
		}
		data, err := io.ReadAll(unpacked)
		if err != nil {
			t.Fatal(err)
		}
		page = strings.Replace(page, found[1], "\n"+string(data), 1)
	}
	return strings.TrimSpace(page) + "\n"
}

// Abbreviate replaces the end of a long line and the middle of a long text by a hash, so that a transcript stays
// readable and still changes with every byte.
func Abbreviate(text string) string {
	const maxLine, head, tail = 400, 70, 10
	hash := func(s string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(s)))[:12] }
	var lines []string
	for line := range strings.Lines(text) {
		if len(line) > maxLine {
			line = strings.ToValidUTF8(line[:maxLine], "") + " [more, hash " + hash(line) + "]\n"
		}
		lines = append(lines, line)
	}
	if end := len(lines) - tail; end > head {
		return fmt.Sprintf("%s[%d lines, hash %s]\n%s", strings.Join(lines[:head], ""), end-head,
			hash(strings.Join(lines[head:end], "")), strings.Join(lines[end:], ""))
	}
	return strings.Join(lines, "")
}

// ContentOf returns the text of a file.
func ContentOf(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

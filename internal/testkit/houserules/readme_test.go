package houserules

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

const (
	maxReadmeLines = 150
	// maxReadmeWidth keeps longer lines from making up for fewer. It counts the characters that a reader sees.
	maxReadmeWidth = 165
)

var htmlComment = regexp.MustCompile(`<!--.*?-->`)

// TestReadmeIsShortAndBeginsWithTheThreeUses keeps Gyre's main job ahead of its other subjects.
func TestReadmeIsShortAndBeginsWithTheThreeUses(t *testing.T) {
	content, err := os.ReadFile(filepath.Join(repository, "README.md"))
	if err != nil {
		t.Fatal(err)
	}
	lines := slices.Collect(strings.Lines(string(content)))
	if len(lines) > maxReadmeLines {
		t.Errorf("README.md has %d lines, want at most %d", len(lines), maxReadmeLines)
	}
	for i, line := range lines {
		seen := htmlComment.ReplaceAllString(linkInTitle.ReplaceAllString(strings.TrimSpace(line), "$1"), "")
		if width := utf8.RuneCountInString(seen); width > maxReadmeWidth {
			t.Errorf("README.md:%d has %d characters, want at most %d", i+1, width, maxReadmeWidth)
		}
	}
	var titles []string
	for _, found := range heading.FindAllStringSubmatch(codeBlock.ReplaceAllString(string(content), ""), -1) {
		titles = append(titles, found[1])
	}
	want := []string{"Gyre", "Test with seeds", "Search every night", "Replay the corpus", "Your own code"}
	if !slices.Equal(titles[:min(len(titles), len(want))], want) {
		t.Errorf("README.md has the sections %q, want %q first", titles, want)
	}
}

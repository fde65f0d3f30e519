package houserules

import (
	"go/scanner"
	"go/token"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestMessagesNameOnlyFlagsThatExist compares the flags in string literals with docs/commands.md, which is generated
// from the command line. It reads the packages that give advice on Gyre, and on no other program.
func TestMessagesNameOnlyFlagsThatExist(t *testing.T) {
	givesAdvice := regexp.MustCompile(`^(cmd/gyre|internal/(report|campaign|finding|explain|gosim/gotest))/.*\.go$`)
	flagInSentence := regexp.MustCompile(` (--[a-z][a-z-]*)`)
	usersProgram := regexp.MustCompile(` runs \./.*`) // in an example of a scenario
	read := func(name string) []byte {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	names, checked := textFiles(t), 0
	flags := regexp.MustCompile(`--[a-z][a-z-]*`).FindAllString(string(read("docs/commands.md")), -1)
	for _, name := range names {
		if !givesAdvice.MatchString(name) || strings.HasSuffix(name, "_test.go") || strings.Contains(name, "/testdata/") {
			continue
		}
		var s scanner.Scanner
		text := read(name)
		file := token.NewFileSet().AddFile(name, -1, len(text))
		s.Init(file, text, nil, 0)
		for pos, kind, literal := s.Scan(); kind != token.EOF; pos, kind, literal = s.Scan() {
			for _, m := range flagInSentence.FindAllStringSubmatch(usersProgram.ReplaceAllString(literal, ""), -1) {
				checked++
				if !slices.Contains(flags, m[1]) {
					t.Errorf("%s: gyre has no flag %s", file.Position(pos), m[1])
				}
			}
		}
	}
	if checked < 100 {
		t.Errorf("found only %d flags in messages", checked)
	}
}

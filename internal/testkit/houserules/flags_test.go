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

// TestMessagesNameOnlyCommandsThatExist checks each command line in a string literal: its command must exist, and must
// take the flags that follow. A literal that has no flag after the word is taken for a command only after "run".
func TestMessagesNameOnlyCommandsThatExist(t *testing.T) {
	names := textFiles(t)
	manual, err := os.ReadFile("docs/commands.md")
	if err != nil {
		t.Fatal(err)
	}
	general, sections, _ := strings.Cut(string(manual), "\n## gyre ")
	_, general, _ = strings.Cut(general, "\n## General flags")
	flagsOf := map[string]string{} // the text on each command, with its subcommands
	for section := range strings.SplitSeq(sections, "\n## gyre ") {
		flagsOf[strings.Fields(section)[0]] += section
	}
	commandLine := regexp.MustCompile(`([Rr]un:? |")?\bgyre ([a-z]+)((?: (?:--?[a-z][-a-z]*(?:=\S+)?|[A-Z%0-9.][^ ,;:]*))*)`)
	flag, checked := regexp.MustCompile(` (--[a-z][a-z-]*)`), 0
	for _, name := range names {
		if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") || strings.Contains(name, "/testdata/") {
			continue
		}
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		var s scanner.Scanner
		file := token.NewFileSet().AddFile(name, -1, len(text))
		s.Init(file, text, nil, 0)
		for pos, kind, literal := s.Scan(); kind != token.EOF; pos, kind, literal = s.Scan() {
			for _, m := range commandLine.FindAllStringSubmatch(literal, -1) {
				flags := flag.FindAllStringSubmatch(m[3], -1)
				if flagsOf[m[2]] == "" && m[2] != "help" && (len(m[1]) > 1 || len(flags) > 0) {
					t.Errorf("%s: there is no command gyre %s", file.Position(pos), m[2])
				}
				for _, f := range flags {
					checked++
					if !regexp.MustCompile(f[1]+"[ `]").MatchString(flagsOf[m[2]]+general) && f[1] != "--help" {
						t.Errorf("%s: gyre %s has no flag %s", file.Position(pos), m[2], f[1])
					}
				}
			}
		}
	}
	if checked < 30 {
		t.Errorf("found only %d flags in command lines", checked)
	}
}

package finding

import (
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
)

const testsHeader = "# TestA/b replays this scenario before it tries seeds.\n"

func TestHeaderSaysWhatAFileIs(t *testing.T) {
	const ofPrograms = `identity: {"notation":"programs","kind":"never"}` + "\n"
	for text, want := range map[string]Header{
		"gyre corpus 2\nwhy  a\n           gyre.schedule/7\n":   {Kind: CorpusFile},
		"See this:\n```\n> gyre corpus 1\n":                     {Kind: CorpusFile},
		testsHeader + "cause: a\ngyre corpus 1\n":               {Kind: CorpusFile},
		"# gyre corpus 1\ncause: a\ngyre.schedule/7\n":          {Kind: Schedule},
		"# a note\n" + testsHeader + ofPrograms:                 {Kind: TestScenario, Test: "TestA/b"},
		"service is down\n" + ofPrograms + "host a runs ./a\n":  {Kind: ProgramsFile},
		"# risen: {}\ncluster routers=1\n":                      {Kind: RisenRate},
		strings.Repeat("a line of a log\n", 6) + ofPrograms:     {Kind: ProgramsFile, IsQuoted: true},
		"gyre corpus files are kept here\nhost a runs ./a\n# a": {},
	} {
		for _, end := range []string{"\n", "\r\n", "\r"} {
			check.Equal(t, text, HeaderOf(strings.ReplaceAll(text, "\n", end)), want)
		}
	}
}

func TestDirectoryHasItsSavedFilesUnderAnyName(t *testing.T) {
	dir := t.TempDir()
	want := []string{"#1.txt", ".a.txt", "README-found.txt", "a.md", "a.txt", "b", "lone.txt.bak"}
	for _, name := range append([]string{"a.txt~", "a.txt.orig", "#a.txt#", ".a.txt.123.tmp"}, want...) {
		mustSave(t, filepath.Join(dir, name), testsHeader+"seed 1\n")
	}
	mustSave(t, filepath.Join(dir, "job.log"), strings.Repeat("a line of a log\n", 6)+testsHeader)
	paths, err := Files(dir, ".txt")
	check.Must(t, err)
	for i, path := range paths {
		paths[i] = filepath.Base(path)
	}
	check.Equal(t, "files", paths, want)
}

func TestProseOfACorpusFileIsNoRecord(t *testing.T) {
	for _, prose := range []string{"accepted: yes", "cause: b", "scope: c", "origin: d", "======="} {
		text := "cause: a\ngyre corpus 2\nwhy        it was\n           " + prose + "\n"
		record, _, err := Split(text)
		check.Must(t, err)
		check.Equal(t, prose, record.Insert(text), text)
		check.Equal(t, prose, record.lines(), []string{"cause: a"})
	}
}

package finding

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"gyre/internal/safefile"
	"gyre/internal/textfile"
)

// This file tells from its header what a saved file is. People rename files, and the prose in a file quotes the user's
// names and messages, so neither of those can tell.

// A Kind is the format of a saved file.
type Kind int

// The kinds, each with the line that is its header.
const (
	NoKind       Kind = iota // It has no header: it is damaged, written by hand, or no saved file.
	CorpusFile               // gyre corpus 2
	Schedule                 // gyre.schedule/7
	TestScenario             // # TestRaft replays this scenario before it tries seeds.
	RisenRate                // # risen: {...}
	ProgramsFile             // identity: {"notation":"programs", ...}
)

var (
	corpusHeader = regexp.MustCompile(`^[ \t>]*gyre corpus \d+\s*$`) // Mail and chat programs quote each line.
	testHeader   = regexp.MustCompile(`^# (\S+) (?:replays this scenario before it tries seeds|` +
		`tries the seed of the origin first\. This shrunk scenario explains its failure)\.\s*$`)
)

// headerKind returns the kind of file whose header a line is.
func headerKind(line string) Kind {
	key, value := cutRecordLine(line)
	switch {
	case corpusHeader.MatchString(line):
		return CorpusFile
	case strings.HasPrefix(strings.TrimSpace(line), "gyre.schedule/"):
		return Schedule
	case testHeader.MatchString(line):
		return TestScenario
	case strings.HasPrefix(line, "# risen: {"):
		return RisenRate
	case key == identityKey && strings.HasPrefix(value, `{"notation":"`+string(OfFaults)+`"`):
		return ProgramsFile
	}
	return NoKind
}

// A Header is what a file says about itself.
type Header struct {
	Kind Kind
	Test string // the test that has saved a TestScenario
	// IsQuoted means that more than a title precedes the header, as in a log or a manual that shows a saved file.
	IsQuoted bool
}

// maxTitle is how many lines of prose people may put above a header when they paste a file into a message.
const maxTitle = 5

// HeaderOf returns the header of a text. If it has several, the first counts. But the header of a corpus file or a
// schedule outranks the comments and the record above it, which may have come from the file that it was made of.
func HeaderOf(text string) (h Header) {
	prose := 0
	for _, line := range splitLines(text) {
		switch kind := headerKind(line); {
		case (kind == CorpusFile || kind == Schedule) && (h.Kind == NoKind || prose <= maxTitle):
			return Header{Kind: kind, IsQuoted: prose > maxTitle}
		case kind != NoKind && h.Kind == NoKind:
			h = Header{Kind: kind, IsQuoted: prose > maxTitle}
			if kind == TestScenario {
				h.Test = testHeader.FindStringSubmatch(line)[1]
			}
		case strings.TrimSpace(line) != "" && !isComment(line) && !IsRecordLine(line):
			prose++
		}
	}
	return h
}

// ReadHeader returns the header of a regular file. It is zero for anything else, since reading would drain a pipe.
func ReadHeader(path string) Header {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return Header{}
	}
	text, _ := textfile.Begin(path) // Whoever reads the file next reports the error.
	if isArchive := strings.Contains(text[:min(len(text), 512)], "\x00"); isArchive {
		return Header{}
	}
	return HeaderOf(text)
}

// A Listed is a file that was found in a directory, and that the user has not named.
type Listed struct {
	Path string
	Header
}

// Inspect reads the header of a file that was found in a directory.
func Inspect(path string) Listed { return Listed{path, ReadHeader(path)} }

// Is reports whether f counts as a saved file of a kind. hasUsualName says whether Gyre gives such files a name or a
// place like that of f. That matters only if f does not begin with a header, so that a damaged file is reported.
func (f Listed) Is(kind Kind, hasUsualName bool) bool {
	if f.Kind != NoKind && !f.IsQuoted {
		return f.Kind == kind && !isCopy(f.Path)
	}
	return hasUsualName && !IsStray(filepath.Base(f.Path)) && (f.Kind == NoKind || f.Kind == kind)
}

// copyName matches the names that editors, merge tools and people give to a copy. One of its groups is the original.
var copyName = regexp.MustCompile(`^(?:(.+)(?:~|(?i:\.bak|\.orig|\.rej))|#(.+)#)$`)

// isCopy reports whether a file is an older copy of one beside it, or one that package safefile has not finished.
func isCopy(path string) bool {
	dir, name := filepath.Split(path)
	if m := copyName.FindStringSubmatch(name); m != nil {
		_, err := os.Stat(filepath.Join(dir, m[1]+m[2]))
		return err == nil
	}
	return safefile.IsTemp(name)
}

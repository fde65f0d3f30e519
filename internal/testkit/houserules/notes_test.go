package houserules

import (
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"strconv"
	"testing"
)

// noteLabel matches a text in which a line begins as a note or a warning does.
var noteLabel = regexp.MustCompile(`(?im)^\s*(gyre: )?(note|warning)(:|  )`)

// raceHeader is a line of the race detector, which Gyre reads and does not print.
const raceHeader = "WARNING: DATA RACE"

// TestNotesHaveAKind makes every note go through cli.Note, whose kind says whether it can stand beside exit code 0.
func TestNotesHaveAKind(t *testing.T) {
	for dir, files := range goFiles(t) {
		if !within(dir, []string{"cmd", "internal", "gyretest", "simtest"}) || within(dir, []string{"internal/testkit"}) {
			continue
		}
		for name, text := range files {
			for _, literal := range notesIn(t, text) {
				t.Errorf("%s prints %q: use cli.Remark, or cli.Omit if something was not done", name, literal)
			}
		}
	}
	if got := notesIn(t, `package p; var a, b = "a note: x", "done\nwarning: y"`); len(got) != 1 {
		t.Errorf("found %q in a file with one warning", got)
	}
}

func notesIn(t *testing.T, source string) (notes []string) {
	f, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	for n := range ast.Preorder(f) {
		if literal, ok := n.(*ast.BasicLit); ok && literal.Kind == token.STRING {
			if text, _ := strconv.Unquote(literal.Value); noteLabel.MatchString(text) && text != raceHeader {
				notes = append(notes, text)
			}
		}
	}
	return notes
}

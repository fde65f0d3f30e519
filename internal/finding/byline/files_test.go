package byline

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestStrayFilesAreRecognizedByName(t *testing.T) {
	const stray = ".a a~ #a# a.bak a.orig a.rej a.swp ReadMe.txt a.md Thumbs.db Desktop.ini a:Zone.Identifier"
	for name := range strings.FieldsSeq(stray) {
		if !IsStray(name) {
			t.Errorf("%s is taken for a reproducer", name)
		}
	}
	for name := range strings.FieldsSeq("0123abcd a.txt a~b a#b my-readme") {
		if IsStray(name) {
			t.Errorf("%s is taken for a stray file", name)
		}
	}
}

func TestUnreadableFileDoesNotHideTheOthers(t *testing.T) {
	dir := t.TempDir()
	large, good := mustSave(t, filepath.Join(dir, "a"), ""), mustSave(t, filepath.Join(dir, "b"), "seed 1\n")
	if err := os.Truncate(large, MaxFileSize+1); err != nil {
		t.Fatal(err)
	}
	if all, err := Load(dir, ""); len(all) != 1 || all[0].Path != good || err == nil {
		t.Errorf("got %d files, %v", len(all), err)
	}
	missing := filepath.Join(dir, "missing")
	if ChangeCause(missing, "a") == nil || Refresh(missing, "a", "", nil) == nil || Accept(good, "a", "") == nil {
		t.Error("a missing file or an empty reason is no error")
	}
}

func TestCauseIsChangedOrAddedWithoutLosingTheAcceptance(t *testing.T) {
	path := mustSave(t, filepath.Join(t.TempDir(), "f"), "accepted: later\nseed 1\n")
	if err := Refresh(path, "a", "seed 2\n", nil); err != nil {
		t.Error(err)
	}
	checkFile(t, path, "cause: a\naccepted: later\nseed 2\n")
	if err := ChangeCause(path, "b"); err != nil {
		t.Error(err)
	}
	checkFile(t, path, "cause: b\naccepted: later\nseed 2\n")
}

func TestRecordIsFoundWhereverItIs(t *testing.T) {
	const text = "\uFEFFseed 1\n  accepted: x\n\tcause: y\n"
	if r, body := Split(text); r != (Record{"y", "x"}) || body != "seed 1\n\n\n" {
		t.Errorf("got %+v and %q", r, body)
	}
	for text, want := range map[string]string{text: "seed 1\ncause: a\n", "# a\n# b": "# a\ncause: a\n# b"} {
		if got := (Record{Cause: "a"}).Insert(text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	if got := (Record{}).Insert(text); got != "seed 1\n" {
		t.Errorf("an empty record gives %q", got)
	}
	if got := KeepNotes("  # a\n # b\n", "\t# b\n", nil); got != "# a\n\t# b\n" {
		t.Errorf("the notes are %q", got)
	}
	if err := CheckReason(strings.Repeat("x", MaxReason)); err != nil {
		t.Error(err)
	}
}

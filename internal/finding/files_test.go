package finding

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
)

func mustSave(t *testing.T, path, text string) string {
	t.Helper()
	path, err := Save(path, text)
	if err != nil {
		t.Fatal(err)
	}
	return path
}

func checkFile(t *testing.T, path, want string) {
	t.Helper()
	if got, err := os.ReadFile(path); err != nil || string(got) != want {
		t.Errorf("%s: got %q, %v; want %q", path, got, err, want)
	}
}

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

func TestSaveNeverOverwrites(t *testing.T) {
	path := filepath.Join(t.TempDir(), "new", "kv-found.txt")
	paths := make([]string, 8)
	var wg sync.WaitGroup
	for i := range paths {
		wg.Go(func() { paths[i], _ = Save(path, fmt.Sprintln("seed", i)) })
	}
	wg.Wait()
	for i, p := range paths {
		checkFile(t, p, fmt.Sprintln("seed", i))
		if again := mustSave(t, path, fmt.Sprintln("seed", i)); again != p {
			t.Errorf("the text of %s was saved again as %s", p, again)
		}
	}
	if second := strings.TrimSuffix(path, ".txt") + "-2.txt"; !slices.Contains(paths, second) {
		t.Errorf("%s is not among %v", second, paths)
	}
	if _, err := Save(filepath.Join(path, "below-a-file"), "x"); err == nil {
		t.Error("no error for a path below a file")
	}
}

func TestFilesAreReadAsPeopleSaveThem(t *testing.T) {
	dir := t.TempDir()
	const text = "# accepted: only a comment\ncause: a\nseed 1\n"
	crlf := strings.ReplaceAll(text, "\n", "\r\n")
	utf16 := "\xff\xfe" + strings.Join(strings.Split(crlf, ""), "\x00") + "\x00"
	for i, variant := range []string{text, crlf, "\uFEFF" + text, utf16} {
		mustSave(t, filepath.Join(dir, fmt.Sprint(i)), variant)
	}
	for _, stray := range []string{".DS_Store", "._0", "Thumbs.db", "0~", "0.orig", "README", "notes.md", "sub/0"} {
		mustSave(t, filepath.Join(dir, stray), "\x00\x01")
	}
	paths, err := Files(dir, "")
	if err != nil || len(paths) != 4 {
		t.Fatalf("got %v, %v; want four files", paths, err)
	}
	for _, path := range paths {
		s, err := Read(path)
		if err != nil || !reflect.DeepEqual(s.Record, Record{Cause: parseLegacy("a")}) ||
			s.Body != "# accepted: only a comment\n\nseed 1\n" {
			t.Errorf("%s: got %+v, %q, %v", path, s.Record, s.Body, err)
		}
	}
	if all, err := Files(filepath.Join(dir, "missing"), ""); all != nil || err != nil {
		t.Errorf("a missing directory gives %v, %v", all, err)
	}
	if all, _ := Files(dir, "3"); len(all) != 1 {
		t.Errorf("the extension selects %v", all)
	}
}

func TestFileWithoutACaseIsAnError(t *testing.T) {
	dir := t.TempDir()
	large := mustSave(t, filepath.Join(dir, "large"), "seed 1\n")
	if err := os.Truncate(large, MaxFileSize+1); err != nil {
		t.Fatal(err)
	}
	paths := []string{large, filepath.Join(dir, "missing")}
	for _, text := range []string{"", " \n\n", "# a note\n", "cause: a\naccepted: later\n"} {
		paths = append(paths, mustSave(t, filepath.Join(dir, "f"), text))
	}
	for _, path := range paths {
		if _, err := Read(path); err == nil || !strings.Contains(err.Error(), path) {
			t.Errorf("%s: got the error %v", path, err)
		}
	}
}

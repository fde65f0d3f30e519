package gitbase

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// texts returns the files below root that git does not own or ignore.
func texts(root string) map[string]string {
	all := map[string]string{}
	for path := range snapshot(root) {
		rel := filepath.ToSlash(must(filepath.Rel(root, path)))
		if text, err := os.ReadFile(path); err == nil && !strings.HasPrefix(rel, ".git/") && rel != "ignored" {
			all[rel] = string(text)
		}
	}
	return all
}

func TestApplyTurnsTheCopyIntoAnySubset(t *testing.T) {
	base := enterEdits(t)
	before := snapshot("..")
	change, tree := must(base.Change(t.Context())), must(base.Dir(t.Context(), ".."))
	original, hunks := texts(tree), change.Hunks()
	some := maps.Clone(original)
	some["edited"] = strings.Replace(numbered("edited"), "line 5 of the file edited\n", "", 1)
	some["renamed"] = strings.Replace(numbered("renamed"), "line 3", "line three", 1)
	some["crlf"] = texts("..")["crlf"]
	for i, c := range []struct {
		hunks []*Hunk
		want  map[string]string
	}{{hunks, texts("..")}, {[]*Hunk{hunks[1], hunks[4], hunks[8]}, some}, {nil, original}, {hunks, texts("..")}} {
		has := func(h *Hunk) bool { return slices.Contains(c.hunks, h) }
		if err := base.Apply(t.Context(), Subset{change, has}); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(c.want, texts(tree)); diff != "" {
			t.Errorf("subset %d: %s", i, diff)
		}
	}
	if !maps.Equal(before, snapshot("..")) {
		t.Error("the repository has changed")
	}
}

func TestOverlayRevertsTheOtherHunks(t *testing.T) {
	change := must(enterEdits(t).Change(t.Context()))
	lacks := func(h *Hunk) bool { return h.Kind == Rename || h.File.Path() == "deleted" }
	var overlay struct{ Replace map[string]string }
	path := must(Subset{change, func(h *Hunk) bool { return !lacks(h) }}.Overlay(t.TempDir()))
	if err := json.Unmarshal(must(os.ReadFile(path)), &overlay); err != nil {
		t.Fatal(err)
	}
	for file, replacement := range overlay.Replace {
		if replacement != "" {
			overlay.Replace[file] = string(must(os.ReadFile(replacement)))
		}
	}
	want := map[string]string{
		change.Abs("deleted"): numbered("deleted"), change.Abs("sub/moved"): "",
		change.Abs("renamed"): strings.Replace(numbered("renamed"), "line 3", "line three", 1),
	}
	if diff := cmp.Diff(want, overlay.Replace); diff != "" {
		t.Error(diff)
	}
}

func TestLastCommitIsTheOneThatHasChangedAFile(t *testing.T) {
	first := enterRepository(t)
	head := run(t, "rev-parse", "HEAD")
	for path, want := range map[string]string{".gitattributes": first, "sub/a.go": head, ".": head} {
		if got := must(LastCommit(t.Context(), ".", path)).Commit; got != want {
			t.Errorf("%s: got %s, want %s", path, got, want)
		}
	}
	if _, err := LastCommit(t.Context(), "sub", "new"); err == nil || err.Error() != "no commit has new" {
		t.Errorf("got %v", err)
	}
	clone := filepath.Join(t.TempDir(), "clone")
	run(t, "clone", "--depth=1", "--no-local", ".", clone)
	_, err := LastCommit(t.Context(), clone, ".gitattributes")
	if err == nil || !strings.Contains(err.Error(), "git fetch --unshallow") {
		t.Errorf("in a shallow clone, got %v", err)
	}
	t.Setenv("PATH", "")
	if _, err := LastCommit(t.Context(), "."); err == nil || err.Error() != "git is not installed" {
		t.Errorf("got %v", err)
	}
}

func TestLineOfASubsetIsFoundInTheWorkingTree(t *testing.T) {
	change := must(enterEdits(t).Change(t.Context()))
	base := Subset{change, func(*Hunk) bool { return false }}
	for n, want := range map[int]int{1: 1, 2: 2, 3: 4, 5: 6, 6: 6, 10: 10} {
		got, text, _ := base.Line(change.Abs("edited"), n)
		if got != want || text != string(Lines([]byte(numbered("edited")))[n-1]) {
			t.Errorf("line %d is %q, at %d, want %d", n, text, got, want)
		}
	}
}

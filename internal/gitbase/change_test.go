package gitbase

import (
	"fmt"
	"maps"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// numbered returns ten lines that no other file has.
func numbered(name string) (text string) {
	for i := range 10 {
		text += fmt.Sprintf("line %d of the file %s\n", i+1, name)
	}
	return text
}

// enterEdits makes a repository whose working tree differs from HEAD in every way that git knows.
func enterEdits(t *testing.T) *Base {
	enterRepository(t)
	for _, name := range []string{"edited", "deleted", "renamed", "touched", "crlf", "endings", "unstaged", "to dir"} {
		write(t, name, numbered(name))
	}
	write(t, ".gitignore", "ignored\n")
	write(t, "binary", "\x00a")
	commit(t, "files")

	edited := strings.NewReplacer("line 2 of", "diff --git a/0 b/1\n@@ -1 +1 @@", "line 5 of the file edited\n", "")
	write(t, "edited", edited.Replace(numbered("edited"))+"no line break")
	run(t, "add", "edited")
	run(t, "rm", "--quiet", "deleted", "renamed", "to dir")
	run(t, "rm", "--quiet", "--cached", "unstaged")
	write(t, "to dir/ü \"new\"", "one\ntwo\n")
	write(t, "sub/moved", strings.Replace(numbered("renamed"), "line 3", "line three", 1))
	write(t, "crlf", strings.NewReplacer("\n", "\r\n", "line 7", "line seven").Replace(numbered("crlf")))
	write(t, "endings", strings.ReplaceAll(numbered("endings"), "\n", "\r\n"))
	write(t, "binary", "\x00b")
	write(t, "ignored", "a\n")
	if err := os.Chtimes("touched", time.Time{}, time.Unix(1e9, 0)); err != nil {
		t.Fatal(err)
	}
	t.Chdir("sub")
	base := must(Find(t.Context(), "HEAD"))
	t.Cleanup(base.Close)
	return base
}

func describe(c *Change) (all []string) {
	for _, h := range c.Hunks() {
		kind := map[Kind]string{Edit: "edit", Rename: "rename", Whole: "whole"}[h.Kind]
		all = append(all, fmt.Sprintf("%s>%s %s %v %v", h.File.OldPath, h.File.NewPath, kind, h.Old, h.New))
	}
	return all
}

func TestChangeHasTheHunksOfAllKindsOfFiles(t *testing.T) {
	base := enterEdits(t)
	before := snapshot("..")
	want := []string{
		"binary>binary whole {1 1} {1 1}",
		"crlf>crlf edit {7 8} {7 8}",
		"deleted> whole {1 11} {1 1}",
		"edited>edited edit {2 3} {2 4}",
		"edited>edited edit {5 6} {6 6}",
		"edited>edited edit {11 11} {11 12}",
		"endings>endings whole {1 1} {1 1}",
		"renamed>sub/moved rename {1 1} {1 1}",
		"renamed>sub/moved edit {3 4} {3 4}",
		"to dir> whole {1 11} {1 1}",
		">to dir/ü \"new\" whole {1 1} {1 3}",
	}
	if diff := cmp.Diff(want, describe(must(base.Change(t.Context())))); diff != "" {
		t.Error(diff)
	}
	if !maps.Equal(before, snapshot("..")) {
		t.Error("the repository has changed")
	}
}

func TestLineEndingsThatGitConvertsAreNoChange(t *testing.T) {
	enterRepository(t)
	run(t, "config", "core.autocrlf", "true")
	commit(t, "one\r\ntwo\r\n")
	if err := os.Chtimes("sub/a.go", time.Time{}, time.Unix(1e9, 0)); err != nil {
		t.Fatal(err)
	}
	if got := describe(must(must(Find(t.Context(), "HEAD")).Change(t.Context()))); got != nil {
		t.Errorf("got %q", got)
	}
}

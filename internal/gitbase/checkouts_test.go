package gitbase

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
)

// inCopy returns the text of a file in the copy of the base, or "" if that lacks it.
func inCopy(t *testing.T, b *Base, path string) string {
	t.Cleanup(b.Close)
	text, _ := os.ReadFile(must(b.Dir(t.Context(), path)))
	return string(text)
}

func changedPaths(t *testing.T, b *Base) (paths []string) {
	for _, f := range must(b.Change(t.Context())).Files {
		paths = append(paths, f.Path())
	}
	return paths
}

func TestVariablesOfAHookDoNotMoveTheRepository(t *testing.T) {
	enterRepository(t)
	linked := t.TempDir()
	run(t, "worktree", "add", "--detach", linked)
	t.Chdir(filepath.Join(linked, "sub"))
	t.Setenv("GIT_DIR", run(t, "rev-parse", "--absolute-git-dir"))
	t.Setenv("GIT_INDEX_FILE", ".git/index")
	b := must(Find(t.Context(), "main"))
	check.Equal(t, "the base", inCopy(t, b, "a.go"), "base")
	check.Equal(t, "the change", changedPaths(t, b), []string{"sub/a.go"})
}

func TestRepositoryOfAnotherUserIsTrustedOnlyFromTheirDirectory(t *testing.T) {
	enterRepository(t)
	other := os.Geteuid() + 1
	if os.Chown(".git", other, -1) != nil {
		t.Log("only root can give a file away")
		return
	}
	if _, err := Find(t.Context(), "main"); err == nil {
		t.Error("somebody else's repository in this user's directory is trusted")
	}
	check.Must(t, os.Chown(".", other, -1))
	b := must(Find(t.Context(), "main"))
	check.Equal(t, "the base", inCopy(t, b, "sub/a.go"), "base")
	check.Equal(t, "the change", changedPaths(t, b), []string{"sub/a.go"})
}

func TestBaseNeedsNoDownloadOfLargeFiles(t *testing.T) {
	enterRepository(t)
	write(t, ".gitattributes", "*.bin filter=lfs\n")
	run(t, "config", "filter.lfs.clean", "sed s/content/pointer/")
	run(t, "config", "filter.lfs.smudge", "false")
	run(t, "config", "filter.lfs.required", "true")
	for name, text := range map[string]string{"fetched.bin": "content", "not.bin": "pointer", "edited.bin": "old content"} {
		write(t, name, text)
	}
	b := enterChange(t, func() { write(t, "edited.bin", "new content") })
	for name, want := range map[string]string{"fetched.bin": "content", "not.bin": "pointer", "edited.bin": "old pointer"} {
		check.Equal(t, name, strings.TrimSpace(inCopy(t, b, name)), want)
	}
	check.Equal(t, "the change", changedPaths(t, b), []string{"edited.bin", "sub/a.go"})
}

func TestCachesInTheCheckoutAreNoPartOfTheChange(t *testing.T) {
	enterRepository(t)
	for _, name := range []string{"GOCACHE", "GOMODCACHE"} {
		t.Setenv(name, must(filepath.Abs(name)))
		write(t, name+"/lib/go.work", "")
	}
	write(t, "GOCACHE.go", "")
	b := must(Find(t.Context(), "HEAD"))
	check.Equal(t, "the change", changedPaths(t, b), []string{"GOCACHE.go"})
	inCopy(t, b, ".")
	check.Equal(t, "in the working tree", []bool{b.InWorkingTree("GOCACHE/lib"), b.InWorkingTree("GOCACHE.go")}, []bool{false, true})
}

func TestIgnoredFileThatIsEmbeddedIsBorrowedUnlessItsSourceMayHaveChanged(t *testing.T) {
	enterRepository(t)
	write(t, ".gitignore", "dist\n*.gen\n")
	write(t, "web/a.go", "//go:build release\n\npackage web\n\nimport \"embed\"\n\n//go:embed all:dist a*.gen\nvar F embed.FS\n")
	want := map[string]string{"web/dist/js/a.js": "new", "web/a1.gen": "new", "web/a2.gen": "generated", "web/b.gen": ""}
	for name := range want {
		write(t, name, "new")
	}
	b := enterChange(t, func() { write(t, "README.md", "") })
	write(t, must(b.Dir(t.Context(), "web/a2.gen")), "generated")
	write(t, "page.ts", "")
	run(t, "add", "page.ts")
	if borrowed, err := b.BorrowEmbedded(t.Context()); borrowed || err == nil || !strings.Contains(err.Error(), "page.ts") {
		t.Errorf("got %t, %v", borrowed, err)
	}
	run(t, "rm", "--force", "page.ts")
	check.Equal(t, "borrowed", must(b.BorrowEmbedded(t.Context())) && strings.Contains(b.Borrowed(), "a1.gen"), true)
	for name, text := range want {
		check.Equal(t, name, inCopy(t, b, name), text)
	}
}

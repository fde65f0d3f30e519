package gitbase

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func run(t *testing.T, args ...string) string {
	t.Helper()
	out, err := git(t.Context(), ".", nil, append([]string{"-c", "user.name=a", "-c", "user.email=a@b"}, args...)...)
	if err != nil {
		t.Fatalf("git %v: %v", args, err)
	}
	return out
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}

func commit(t *testing.T, text string) string {
	write(t, "sub/a.go", text)
	run(t, "add", "--all")
	run(t, "commit", "--message", text)
	return run(t, "rev-parse", "HEAD")
}

// enterRepository makes a repository in which main and the current branch have both moved on from the commit that it
// returns.
func enterRepository(t *testing.T) (base string) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("there is no git")
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	t.Setenv("GIT_CONFIG_NOSYSTEM", "1")
	t.Chdir(t.TempDir())
	run(t, "init", "--initial-branch=main")
	run(t, "config", "maintenance.auto", "false")
	write(t, ".gitattributes", "*.go export-ignore\n")
	base = commit(t, "base")
	commit(t, "main")
	run(t, "checkout", "-b", "change", base)
	commit(t, "change")
	return base
}

// snapshot returns the content and the time of each file below root.
func snapshot(root string) map[string]string {
	all := map[string]string{}
	filepath.WalkDir(root, func(path string, d fs.DirEntry, _ error) error {
		text, _ := os.ReadFile(path)
		all[path] = fmt.Sprint(must(d.Info()).ModTime(), text)
		if strings.HasPrefix(d.Name(), "sharedindex.") { // Git renews its time whenever it reads it.
			all[path] = string(text)
		}
		return nil
	})
	return all
}

func TestMergeBaseIsCopiedWithoutTouchingTheRepository(t *testing.T) {
	want := enterRepository(t)
	run(t, "config", "core.splitIndex", "true")
	write(t, "sub/staged.go", "staged")
	run(t, "add", "--all")
	write(t, "sub/a.go", "edited")
	write(t, "sub/untracked.go", "untracked")
	root := must(os.Getwd())
	before := snapshot(root)
	t.Chdir("sub")

	b := must(Find(t.Context(), "main"))
	dir := must(b.Dir(t.Context(), "."))
	if text := string(must(os.ReadFile(filepath.Join(dir, "a.go")))); b.Commit != want || text != "base" {
		t.Errorf("the base is %s with %q, want %s", b.Commit, text, want)
	}
	if files := must(os.ReadDir(dir)); len(files) != 1 {
		t.Errorf("the copy has %v", files)
	}
	if !b.Differs(t.Context(), ".txt", ".go") || b.Differs(t.Context(), ".txt") {
		t.Error("only Go files differ")
	}
	if _, err := b.Dir(t.Context(), "../.."); err == nil {
		t.Error("a path outside the repository has a copy")
	}
	b.Close()
	if _, err := os.Stat(dir); err == nil {
		t.Error("the copy was not removed")
	}
	if !maps.Equal(before, snapshot(root)) {
		t.Error("the working tree or .git has changed")
	}
}

func TestRepositoryMayBeReachedThroughALink(t *testing.T) {
	enterRepository(t)
	link := filepath.Join(t.TempDir(), "link")
	if err := os.Symlink(must(os.Getwd()), link); err != nil {
		t.Skip(err)
	}
	t.Chdir(link)
	b := must(Find(t.Context(), "main"))
	defer b.Close()
	if _, err := os.Stat(must(b.Dir(t.Context(), "sub/a.go"))); err != nil {
		t.Error(err)
	}
}

func TestUnknownRevisionIsAnError(t *testing.T) {
	enterRepository(t)
	for _, ref := range []string{"missing", "", "--all", "main:sub", "main..change", strings.Repeat("0", 40)} {
		if b, err := Find(t.Context(), ref); err == nil {
			t.Errorf("%q gives %+v", ref, b)
		}
	}
	t.Chdir(t.TempDir())
	t.Setenv("GIT_CEILING_DIRECTORIES", filepath.Dir(must(os.Getwd())))
	if _, err := Find(t.Context(), "main"); err == nil || !strings.Contains(err.Error(), "needs a git repository") {
		t.Errorf("outside a repository, the error is %v", err)
	}
}

func TestShallowCloneSaysHowToGetTheBase(t *testing.T) {
	want := enterRepository(t)
	clone := t.TempDir()
	run(t, "clone", "--no-local", "--depth=1", "--no-single-branch", ".", clone)
	t.Chdir(clone)
	b := must(Find(t.Context(), "origin/main"))
	if _, err := b.Dir(t.Context(), "."); b.Commit != "" || err == nil || !strings.Contains(err.Error(), "--unshallow") {
		t.Errorf("got the base %q and the error %v", b.Commit, err)
	}
	run(t, "fetch", "--deepen=1")
	if b := must(Find(t.Context(), "origin/main")); b.Commit != want {
		t.Errorf("with one more commit, the base is %q, want %s", b.Commit, want)
	}
}

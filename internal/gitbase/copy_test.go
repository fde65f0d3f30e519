package gitbase

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
)

// enterChange makes the present files the base, and returns it after change has been committed on top of it.
func enterChange(t *testing.T, change func()) *Base {
	commit(t, "the base")
	run(t, "branch", "--force", "main")
	change()
	commit(t, "the change")
	b := must(Find(t.Context(), "main"))
	t.Cleanup(b.Close)
	return b
}

func TestBaseHasItsOwnVersionOfEachSubmodule(t *testing.T) {
	longtest.BeforeMerge(t, "it runs dozens of commands")
	enterRepository(t)
	lib := t.TempDir()
	run(t, "clone", "--no-local", ".", lib)
	for _, name := range []string{"updated", "removed", "lost"} {
		run(t, "-c", "protocol.file.allow=always", "submodule", "add", lib, name)
	}
	b := enterChange(t, func() {
		write(t, "updated/sub/a.go", "updated")
		run(t, "-C", "updated", "commit", "--all", "--message", "update")
		run(t, "rm", "removed", "lost")
		os.RemoveAll(".git/modules/lost")
	})
	for _, name := range []string{"updated", "removed"} {
		if text, _ := os.ReadFile(must(b.Dir(t.Context(), name+"/sub/a.go"))); string(text) != "change" {
			t.Errorf("the submodule %s has %q", name, text)
		}
	}
	if lacks := b.Lacks(); len(lacks) != 1 || !strings.Contains(lacks[0], "submodule lost") {
		t.Errorf("the copy lacks %q", lacks)
	}
}

func TestNoPathOfTheCopyLeadsToTheChange(t *testing.T) {
	longtest.BeforeMerge(t, "it runs dozens of commands")
	for _, workspace := range []string{"none", "ignored", "above"} {
		enterRepository(t)
		root, outside := must(os.Getwd()), t.TempDir()
		module := func(dir, name, rest string) { write(t, dir+"/go.mod", "module "+name+"\ngo 1.26\n"+rest) }
		for _, name := range []string{"absolute", "relative", "around"} {
			module(name, name, "")
		}
		module(outside, "outside", "")
		module("app", "app", "require (\nabsolute v0.0.0\nrelative v0.0.0\naround v0.0.0\noutside v0.0.0\n)\n"+
			"replace absolute v0.0.0 => \""+filepath.ToSlash(root)+"/absolute\"\nreplace relative => ../relative\n"+
			"replace around => ../../"+filepath.Base(root)+"/around\nreplace outside => ../../"+filepath.Base(outside)+"\n")
		write(t, ".gitignore", "go.work\n")
		hasLink := os.Symlink(filepath.Join(root, "sub"), "link") == nil
		b := enterChange(t, func() { module("added", "added", "") })
		want := []string{"app", "absolute", "around", "outside", "relative"}
		above := filepath.Join(filepath.Dir(root), "go.work")
		switch workspace {
		case "ignored":
			write(t, "go.work", "go 1.26\nuse ./app\nuse ./added\n")
		case "above":
			write(t, above, strings.ReplaceAll("go 1.26\nuse ./@/app\nuse ./@/added\n", "@", filepath.Base(root)))
		}
		t.Setenv("GOWORK", "")
		t.Setenv("GOFLAGS", " ")
		list := exec.Command("go", "list", "-C", must(b.Dir(t.Context(), "app")), "-m", "-f", "{{.Path}} {{.Dir}}", "all")
		list.Env = append(os.Environ(), "GOPROXY=off")
		out, err := list.CombinedOutput()
		var got []string
		for line := range strings.Lines(string(out)) {
			if name, dir, _ := strings.Cut(strings.TrimSpace(line), " "); exists(dir+"/go.mod") && !b.InWorkingTree(dir) {
				got = append(got, name)
			}
		}
		used := must(exec.Command("go", "env", "-C", must(b.Dir(t.Context(), "app")), "GOWORK").Output())
		if err != nil || !slices.Equal(got, want) || strings.Contains(string(used), "go.work") != (workspace != "none") {
			t.Errorf("with the workspace %s, the base has %s and the modules (%v):\n%s", workspace, used, err, out)
		}
		if text, _ := os.ReadFile(filepath.Join(b.tree(), "link/a.go")); hasLink && string(text) != "the base" {
			t.Errorf("a symbolic link leads to %q", text)
		}
		os.Remove(above)
	}
}

func TestIgnoredFilesAreToldFromTheOthers(t *testing.T) {
	enterRepository(t)
	write(t, ".gitignore", "gen\n*.pb.go\n")
	files := []string{"gen/x/a.go", "sub/a.pb.go", "sub/a.go", "sub/untracked.go", filepath.Join(t.TempDir(), "a.pb.go")}
	for _, file := range files {
		write(t, file, "")
	}
	if got := must(Find(t.Context(), "main")).Ignored(t.Context(), files); !slices.Equal(got, files[:2]) {
		t.Errorf("got %q", got)
	}
}

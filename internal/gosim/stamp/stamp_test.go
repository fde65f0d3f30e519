package stamp_test

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/stamp"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/need"
)

var project = map[string]string{
	"app/go.mod":            "module example.com/app/v2\n\ngo 1.22\n\nrequire example.com/lib v0.0.0\n\nreplace example.com/lib => ../lib\n",
	"app/main.go":           "package main\n\nimport (\n\t_ \"example.com/app/v2/used\"\n\t_ \"example.com/lib\"\n)\n\nfunc main() {}\n",
	"app/tagged.go":         "//go:build extra\n\npackage main\n",
	"app/main_test.go":      "package main\n",
	"app/main_windows.go":   "package main\n",
	"app/README.md":         "",
	"app/used/used.go":      "package used\n\nimport \"embed\"\n\n//go:embed static\nvar Files embed.FS\n",
	"app/used/static/a.txt": "a",
	"app/used/static/b.txt": "b",
	"app/tool/tool.go":      "package main\n\nfunc main() {}\n",
	"lib/go.mod":            "module example.com/lib\n\ngo 1.22\n",
	"lib/lib.go":            "package lib\n",
}

// newProject writes the project to a new directory, and makes that the working directory.
func newProject(t *testing.T) {
	longtest.BeforeMerge(t, "it builds programs")
	if runtime.GOOS != "linux" {
		t.Skip("programs run only on Linux")
	}
	t.Chdir(t.TempDir())
	for path, text := range project {
		write(t, path, text)
	}
}

// write gives a file a text, and a time that is before any build.
func write(t *testing.T, path, text string) {
	check.Must(t, os.MkdirAll(filepath.Dir(path), 0o777))
	check.Must(t, os.WriteFile(path, []byte(text), 0o666))
	check.Must(t, os.Chtimes(path, time.Time{}, time.Now().Add(-time.Hour)))
}

func build(t *testing.T, line string) {
	args := strings.Fields(line)
	c := overlay.Command(t.Context(), "", append([]string{"build"}, args...)...)
	check.Must(t, stamp.Build(c, args, func() error {
		_, err := overlay.Output(c)
		return err
	}))
}

// wantChanged checks which file, relative to the working directory, differs from the source of an executable.
func wantChanged(t *testing.T, when, executable, want string) {
	t.Helper()
	got, err := stamp.Changed(executable)
	check.Must(t, err)
	dir, _ := os.Getwd()
	check.Equal(t, when, strings.TrimPrefix(got, dir+"/"), want)
}

func TestOnlyTheContentOfTheSourceCounts(t *testing.T) {
	newProject(t)
	build(t, "-C app -trimpath -tags extra -o ../bin/kv")
	for path, counts := range map[string]bool{
		"app/main.go": true, "app/tagged.go": true, "app/go.mod": true, "app/used/used.go": true, "lib/lib.go": true,
		"lib/go.mod": true, "app/used/static/a.txt": true,
		"app/new.go": true, "app/used/new.go": true, "lib/new.go": true, "app/used/static/deep/new.txt": true,

		"app/main_test.go": false, "app/main_windows.go": false, "app/README.md": false, "app/tool/tool.go": false,
		"app/new_test.go": false, "app/new/new.go": false, "app/used/static/.hidden": false, "app/kv-found.txt": false,
	} {
		want := ""
		if counts {
			want = path
		}
		old, exists := project[path]
		write(t, path, old+"// An edit.\n")
		wantChanged(t, "after an edit of "+path, "bin/kv", want)
		check.Must(t, os.Remove(path))
		if exists {
			check.Must(t, os.WriteFile(path, []byte(old), 0o666)) // It is newer than the program now.
		}
		wantChanged(t, "after undoing that of "+path, "bin/kv", "")
	}
	check.Must(t, os.Remove("app/used/static/b.txt"))
	wantChanged(t, "without a file", "bin/kv", "app/used/static/b.txt")
}

func TestBuildRenewsTheStampOfAProgramThatIsUpToDate(t *testing.T) {
	newProject(t)
	build(t, "-C app -trimpath -o kv")
	write(t, "app/go.mod", project["app/go.mod"]+"// The go command does not link again for this.\n")
	wantChanged(t, "before the build", "app/kv", "app/go.mod")
	build(t, "-C app -trimpath -o kv")
	wantChanged(t, "after it", "app/kv", "")
}

func TestEveryExecutableOfABuildIsStamped(t *testing.T) {
	newProject(t)
	for _, flags := range []string{"", "-o=../all/ ./...", "./...", "-o " + os.DevNull, "-o ../one tool/tool.go"} {
		build(t, "-C app -trimpath "+flags)
	}
	write(t, "app/main.go", project["app/main.go"]+"\n")
	wantChanged(t, "under the default name", "app/app", "app/main.go")
	wantChanged(t, "in a directory", "all/app", "app/main.go")
	wantChanged(t, "beside it", "all/tool", "")
	write(t, "app/tool/other.go", "package main\n")
	wantChanged(t, "beside it, with a new file", "all/tool", "app/tool/other.go")
	wantChanged(t, "from named files", "one", "")
	write(t, "app/tool/tool.go", "package main\n")
	wantChanged(t, "from named files, after an edit", "one", "app/tool/tool.go")
}

func TestSourceIsFoundAfterAMove(t *testing.T) {
	newProject(t)
	build(t, "-C app -o kv")
	check.Must(t, os.CopyFS("copy/app", os.DirFS("app")))
	check.Must(t, os.Mkdir("elsewhere", 0o777))
	check.Must(t, os.Link("app/kv", "elsewhere/kv"))
	check.Must(t, os.Link("app/kv", "copy/app/old"))

	wantChanged(t, "in a copy", "copy/app/kv", "")
	write(t, "copy/app/main.go", "package main\n")
	wantChanged(t, "in an edited copy", "copy/app/kv", "copy/app/main.go")
	wantChanged(t, "under another name in that copy", "copy/app/old", "")
	write(t, "lib/lib.go", "package lib // An edit.\n")
	wantChanged(t, "away from its source", "elsewhere/kv", "lib/lib.go")
	check.Must(t, os.RemoveAll("app"))
	wantChanged(t, "without its source", "elsewhere/kv", "")
}

func TestFileWithoutAStampIsReported(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, text := range []string{"", strings.Repeat("x", 100), "\xff\xff\xff\xff\xff\xff\xff\xff\ngyre source stamp\n"} {
		write(t, "kv", text)
		if _, err := stamp.Changed("kv"); !errors.Is(err, stamp.ErrMissing) {
			t.Errorf("%q: got %v", text, err)
		}
	}
}

func TestNewFileWithCgoCountsUnlessCgoIsOff(t *testing.T) {
	need.Programs(t, "gcc")
	newProject(t)
	for setting, want := range map[string]string{"": "app/c.go", "0": ""} {
		t.Setenv("CGO_ENABLED", setting)
		build(t, "-C app -o ../bin/kv")
		write(t, "app/c.go", "package main\n\nimport \"C\"\n")
		wantChanged(t, "with CGO_ENABLED="+setting, "bin/kv", want)
		check.Must(t, os.Remove("app/c.go"))
	}
}

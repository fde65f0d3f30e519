package build

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/gocmd"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/testkit/check"
)

func TestPackageIsNamedAsTheUserWouldNameIt(t *testing.T) {
	work, c := t.TempDir(), &Config{Patterns: []string{"a.go"}}
	for _, p := range []struct {
		path, dir string
		main      bool
		want      string
	}{
		{"m", ".", true, "."}, {"m/a", "a", true, "./a"}, {"m/b", "../b", true, "m/b"},
		{"x.org/v", "vendor/v", false, "x.org/v"},
		{"command-line-arguments", ".", true, "a.go"},
	} {
		entry := gocmd.Package{ImportPath: p.path, Dir: filepath.Join(work, p.dir)}
		entry.Module.Main = p.main
		check.Equal(t, p.path, toPackage(&entry, c, work).Args, []string{p.want})
	}
	entry := gocmd.Package{Dir: work, XTestGoFiles: []string{"a"}}
	p := toPackage(&entry, &Config{FullPaths: true}, work)
	check.Equal(t, "package", []any{p.WorkDir, p.TestFiles}, []any{"", []string{filepath.Join(work, "a")}})
}

func TestBinariesWithTheSameNameGoIntoDifferentDirectories(t *testing.T) {
	packages := []*Package{{Tree: source.Tree{Path: "x/a"}}, {Tree: source.Tree{Path: "x/b"}},
		{Tree: source.Tree{Path: "y/a/v2"}}, {Tree: source.Tree{Path: "v2"}}}
	sets := assignBinaries(packages, "out")
	for i, want := range []string{"out/0/a.test", "out/0/b.test", "out/1/a.test", "out/0/v2.test"} {
		check.Equal(t, packages[i].Path, filepath.ToSlash(strings.TrimSuffix(packages[i].Binary, ".exe")), want)
	}
	check.Equal(t, "the second directory", sets[filepath.Join("out", "1")], packages[2:3])
}

func TestEachModuleIsInstrumentedOnceAndNoneUnderRace(t *testing.T) {
	here := fakePackage(t).Dir
	sub := filepath.Join(here, "sub")
	packages := []*Package{
		{Tree: source.Tree{ModuleDir: here, Dir: here, Path: "m"}},
		{Tree: source.Tree{ModuleDir: sub, Dir: filepath.Join(sub, "a"), Path: "other/a"}},
		{Tree: source.Tree{ModuleDir: here, Dir: filepath.Join(here, "b"), Path: "m/b"}}, {},
	}
	check.Equal(t, "modules", instrumentedModules(packages, nil), []string{"./.", "m", "./sub", "other"})
	check.Equal(t, "with -race", instrumentedModules(packages, []string{"-race"}), nil)
}

func TestTestsAreSelectedAsByGoTest(t *testing.T) {
	p := fakePackage(t)
	check.Must(t, os.WriteFile(p.TestFiles[0], []byte(`package m
import . "testing"
func Example() {
	// Output:
}
func ExampleA() {
	// Output: a
}
func ExampleNeverRun() {}
func FuzzA(*F) {}
func Test(*T) {}
func TestA(*testing.T) {}
func Tester(*T) {}
func FuzzT(*T) {}
func TestF(*F) {}
func TestValue(T) {}
func TestTwo(a, b *T) {}
func TestResult(*T) error
func (x) TestMethod(*T) {}
`), 0o666))
	for c, want := range map[[2]string]string{
		{"", ""}:         "[FuzzA Test TestA Example ExampleA] []",
		{"A", "Fuzz|t$"}: "[TestA ExampleA] [FuzzA Test]",
		{"TestA", "A/x"}: "[TestA] []",
		{"(", ""}:        "-run (: ",
		{"", "("}:        "-skip (: ",
	} {
		p.Selected, p.Skipped = nil, nil
		err := p.selectTests(&Config{Run: c[0], Skip: c[1]})
		got := fmt.Sprint(p.Selected, p.Skipped)
		if err != nil {
			got = err.Error()
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("-run %q -skip %q: got %s, want %s", c[0], c[1], got, want)
		}
	}
}

func TestProfileOfAProcessIsCollectedOnce(t *testing.T) {
	const profile = "mode: count\na.go:1.1,2.2 3 1\n"
	p := &Package{Binary: filepath.Join(t.TempDir(), "m.test"), Coverage: &Profile{}}
	var slot CoverageSlot
	for range 3 {
		c := exec.Command("m.test", "-own")
		slot.Attach(c, p, 7)
		check.Equal(t, "arguments", c.Args[1:], []string{"-test.coverprofile=" + p.Binary + ".cover7", "-own"})
		if p.Coverage.IsEmpty() { // Only the first process writes a profile.
			check.Must(t, os.WriteFile(slot.file, []byte(profile+"b.go x 1\nb.go 1 x\n"), 0o666))
		}
	}
	check.Equal(t, "profile", p.Coverage.String(), profile)
}

func TestSomeBuildFlagsAreObstacles(t *testing.T) {
	for flag, want := range map[string]error{"-race": errRaceFlag, "-gcflags=-N": errGCFlags, "-v": nil} {
		p := &Package{Flags: []string{flag}}
		p.buildFully(t.Context(), "")
		check.Equal(t, flag, p.FullBuildErr, want)
	}
}

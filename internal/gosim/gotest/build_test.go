package gotest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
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
		entry := goListEntry{ImportPath: p.path, Dir: filepath.Join(work, p.dir)}
		entry.Module.Main = p.main
		expect(t, p.path, entry.toPackage(c, work).Args, []string{p.want})
	}
	entry := goListEntry{Dir: work, XTestGoFiles: []string{"a"}, XTestImports: []string{"github.com/onsi/ginkgo/v2"}}
	p := entry.toPackage(&Config{FullPaths: true}, work)
	expect(t, "package", []any{p.workDir, p.ginkgo, p.testFiles}, []any{"", true, []string{filepath.Join(work, "a")}})
}

func TestBinariesWithTheSameNameGoIntoDifferentDirectories(t *testing.T) {
	packages := []*Package{{Path: "x/a"}, {Path: "x/b"}, {Path: "y/a/v2"}, {Path: "v2"}}
	sets := assignBinaries(packages, "out")
	for i, want := range []string{"out/0/a.test", "out/0/b.test", "out/1/a.test", "out/0/v2.test"} {
		expect(t, packages[i].Path, filepath.ToSlash(strings.TrimSuffix(packages[i].binary, ".exe")), want)
	}
	expect(t, "the second directory", sets[filepath.Join("out", "1")], packages[2:3])
}

func TestEachModuleIsInstrumentedOnceAndNoneUnderRace(t *testing.T) {
	here := fakePackage(t).Dir
	packages := []*Package{{ModuleDir: here}, {ModuleDir: filepath.Join(here, "sub")}, {ModuleDir: here}, {}}
	expect(t, "modules", instrumentedModules(packages, nil), []string{"./.", "./sub"})
	expect(t, "with -race", instrumentedModules(packages, []string{"-race"}), nil)
}

func TestTestsAreSelectedAsByGoTest(t *testing.T) {
	p := fakePackage(t)
	must(t, os.WriteFile(p.testFiles[0], []byte(`package m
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
		p.selected, p.skipped = nil, nil
		_, err := p.selectTests(&Config{Run: c[0], Skip: c[1]})
		got := fmt.Sprint(p.selected, p.skipped)
		if err != nil {
			got = err.Error()
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("-run %q -skip %q: got %s, want %s", c[0], c[1], got, want)
		}
	}
}

func TestMistypedFlagIsReportedBeforeTheSearch(t *testing.T) {
	f := newFake(t, inTurn(fakeResult{}, failsWith("flag provided but not defined: -x\n")))
	s, _ := f.search(Config{}, "TestA")
	expect(t, "accepted", s.checkArgs(), nil)
	expect(t, "refused", s.checkArgs(), error(&UndefinedFlagError{"m", "x"}))
}

func TestProfileOfAProcessIsCollectedOnce(t *testing.T) {
	const profile = "mode: count\na.go:1.1,2.2 3 1\n"
	p := &Package{binary: filepath.Join(t.TempDir(), "m.test"), coverage: &Profile{}}
	var slot coverageSlot
	for range 3 {
		c := exec.Command("m.test", "-own")
		slot.attach(c, p, 7)
		expect(t, "arguments", c.Args[1:], []string{"-test.coverprofile=" + p.binary + ".cover7", "-own"})
		if p.coverage.isEmpty() { // Only the first process writes a profile.
			must(t, os.WriteFile(slot.file, []byte(profile+"b.go x 1\nb.go 1 x\n"), 0o666))
		}
	}
	expect(t, "profile", p.coverage.String(), profile)
}

package gatetest

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"golang.org/x/tools/txtar"

	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/need"
)

func goTest(dir string, args ...string) exit {
	return execute(dir, append([]string{self, offline, "go", "test"}, args...)...)
}

func gyreTest(dir string, args ...string) exit {
	return execute(dir, append([]string{gyre(), "test"}, args...)...)
}

// isRed reports whether Gyre has ended with a verdict against what it tested, and not with a crash of its own.
func (e exit) isRed() bool {
	return 1 <= e.code && e.code <= 3 && !strings.Contains(e.output, "\ngyre/internal/")
}

// writeModule writes a module with the specimens as its packages p0, p1 and so on, and commits it for --base.
func writeModule(t *testing.T, specimens []specimen) (dir string) {
	need.Programs(t, "git")
	dir = t.TempDir()
	writeFiles(dir, map[string]string{"go.mod": "module m\n\ngo 1.26\n"})
	for i, s := range specimens {
		writeFiles(filepath.Join(dir, fmt.Sprint("p", i)), s.files)
	}
	commitAll(dir)
	return dir
}

// commitAll makes dir a repository with one commit.
func commitAll(dir string) {
	for _, command := range []string{"init", "add .", "commit --no-verify --no-gpg-sign --message=base"} {
		git := []string{"git", "-c", "user.name=a", "-c", "user.email=a@b", "-c", "maintenance.auto=false"}
		execute(dir, append(git, strings.Fields(command)...)...).mustPass()
	}
}

// Each package has a command of its own, so that the failure of one cannot make up for a false green of another.
func TestWhatFailsUnderGoTestIsNotGreen(t *testing.T) {
	longtest.BeforeMerge(t, "it builds tests dozens of times")
	needSandbox(t)
	t.Parallel()
	random := rand.New(rand.NewPCG(*seed, 0))
	var specimens []specimen
	for _, o := range longtest.OrAtNight(failing, slices.Concat(failing, alsoFailing)) {
		specimens = append(specimens, generate(random, o))
	}
	dir := writeModule(t, specimens)
	for i, s := range specimens {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			args := slices.Concat(s.args, []string{fmt.Sprint("./p", i)})
			// Later runs have the files and the cache of the first.
			for n := range longtest.OrAtNight(1, 2) {
				got := gyreTest(dir, slices.Concat(s.budget, args)...)
				red := got.isRed() && (got.code == 2) == s.unbuilt // A mistake in the flags would prove nothing.
				if red && !longtest.IsNight() {
					return // What go test says cannot matter, so only the long test asks it.
				}
				if want := goTest(dir, args...); want.code == 0 {
					t.Logf("in this setting, it passes under go test too:\n%s\n%s", s.files, want)
					return
				} else if !red {
					t.Fatalf("run %d of\n%s\n%s\n\n%s", n+1, s.files, want, got)
				}
			}
		})
	}
}

func TestWhatPlainlyPassesIsGreen(t *testing.T) {
	longtest.BeforeMerge(t, "it builds tests dozens of times")
	needSandbox(t)
	t.Parallel()
	for n := range uint64(longtest.OrAtNight(1, 6)) {
		random := rand.New(rand.NewPCG(*seed, n+1))
		specimens := []specimen{
			generate(random, outcome{code: "func F() {}"}),
			generate(random, outcome{body: pick(random, passing), after: `func TestMain(m *testing.M) { os.Exit(m.Run()) }`}),
			generate(random, outcome{after: "func Example() {\nfmt.Println(\"FAIL\")\n// Output: FAIL\n}"}),
			generate(random, outcome{body: fmt.Sprintf("fmt.Println(%q)", strings.Join(noise, "\n"))}),
			generate(random, outcome{body: pick(random, passing)}),
		}
		dir, s := writeModule(t, specimens), specimens[0]
		if got := gyreTest(dir, slices.Concat(s.args, s.budget, []string{"./..."})...); got.code != 0 {
			t.Errorf("%v\n%s\n\n%s", specimens, goTest(dir, append(s.args, "./...")...), got)
		}
	}
}

// Go's installation tests go test with scripts, each of which ends with the files that it needs.
func TestWhatFailsInGosOwnScriptsIsNotGreen(t *testing.T) {
	longtest.Weekly(t, "it runs a hundred commands")
	needSandbox(t)
	t.Parallel()
	root := strings.TrimSpace(execute(checkout, "go", "env", "GOROOT").output)
	scripts, _ := filepath.Glob(filepath.Join(root, "src/cmd/go/testdata/script/test_*.txt"))
	if len(scripts) == 0 {
		t.Skip("this installation of Go lacks its tests")
	}
	var compared atomic.Int64
	t.Cleanup(func() {
		if compared.Load() < 20 {
			t.Errorf("only %d commands of the scripts have failed under go test: has their form changed?", compared.Load())
		}
	})
	for _, path := range scripts {
		script, files := splitArchive(string(must(os.ReadFile(path))))
		for _, c := range failingCommands(script) {
			t.Run(filepath.Base(path), func(t *testing.T) {
				t.Parallel()
				dir := t.TempDir()
				writeFiles(dir, map[string]string{"go.mod": "module m\n\ngo 1.26\n"})
				writeFiles(dir, files)
				dir = filepath.Join(dir, c.dir)
				if _, err := os.Stat(dir); err != nil {
					return // The script makes its directory itself.
				}
				want := goTest(dir, c.args...)
				if want.code == 0 {
					return // It fails only after other commands of the script.
				}
				compared.Add(1)
				if got := gyreTest(dir, append([]string{"--seeds=1..3"}, c.args...)...); !got.isRed() {
					t.Errorf("%s\n\n%s", want, got)
				}
			})
		}
	}
}

// splitArchive returns the leading text of a txtar archive, and those of its files that lie below its directory.
func splitArchive(text string) (script string, files map[string]string) {
	archive, files := txtar.Parse([]byte(text)), map[string]string{}
	for _, f := range archive.Files {
		if filepath.IsLocal(f.Name) && !strings.Contains(f.Name, "$") {
			files[f.Name] = string(f.Data)
		}
	}
	return string(archive.Comment), files
}

// A scriptCommand is a call of go test in a script.
type scriptCommand struct {
	dir  string
	args []string
}

// unusable matches what needs the script's interpreter, never ends, or rebuilds the standard library.
var unusable = regexp.MustCompile(`[$'&]| -(fuzz|bench|race|cover|exec|gcflags|a\b|c\b|o\b)`)

// failingCommands returns the distinct calls of go test that a script expects to fail.
func failingCommands(script string) (all []scriptCommand) {
	dir, seen := ".", map[string]bool{}
	for line := range strings.Lines(script) {
		line, _, _ = strings.Cut(line, " #")
		if next, ok := strings.CutPrefix(line, "cd "); ok {
			dir = filepath.Join(dir, strings.TrimSpace(next))
		}
		args, ok := strings.CutPrefix(line, "! go test")
		if ok && !unusable.MatchString(args) && filepath.IsLocal(dir) && !seen[dir+args] {
			all, seen[dir+args] = append(all, scriptCommand{dir, strings.Fields(args)}), true
		}
	}
	return all
}

package overlay

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
)

// The go command ignores _std, so only a build with the overlay shows a mistake there or in an inserted line. This test
// compiles every patched package, and the files that only instrumented builds or the other architecture use.
func TestPatchedLibraryCompiles(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("another test compiles the overlay for other systems")
	}
	longtest.BeforeMerge(t, "it compiles the library three times")
	list, err := Write(overlayDir(t))
	if err != nil {
		t.Fatal(err)
	}
	files, err := patchedFiles(goroot(t), "linux")
	if err != nil {
		t.Fatal(err)
	}
	packages := map[string]bool{}
	for _, f := range files {
		packages[path.Dir(f.name)] = true
	}
	instrumented, flags := Instrumented(list)
	otherArch := map[string]string{"amd64": "arm64", "arm64": "amd64"}[runtime.GOARCH]
	for _, build := range []struct {
		name, arch, overlay string
		args                []string
	}{
		{"basic", runtime.GOARCH, list, slices.Sorted(maps.Keys(packages))},
		{"instrumented", runtime.GOARCH, instrumented, append(flags, "runtime", "sync/atomic")},
		{"other architecture", otherArch, list, []string{"syscall"}},
	} {
		c := exec.Command("go", append([]string{"build", "-overlay", build.overlay}, build.args...)...)
		c.Env = append(c.Environ(), "CGO_ENABLED=0", "GOARCH="+build.arch)
		if out, err := c.CombinedOutput(); err != nil {
			t.Errorf("%s: %v\n%s", build.name, err, out)
		}
	}
}

// A build cache may serve the same release of Go in two directories, as when CI restores it on another machine. A patched
// package must then be compiled again, or its stacks would name the other directory.
func TestPatchedPackagesOfTwoInstallationsAreCachedApart(t *testing.T) {
	link := filepath.Join(t.TempDir(), "go")
	if err := os.Symlink(goroot(t), link); err != nil {
		t.Skip(err)
	}
	patched := map[string]bool{}
	for _, root := range []string{goroot(t), link} {
		t.Setenv("GOROOT", root)
		list, err := Write(overlayDir(t))
		if err != nil {
			t.Fatal(err)
		}
		text, err := os.ReadFile(filepath.Join(filepath.Dir(list), "runtime_proc.go"))
		if err != nil {
			t.Fatal(err)
		}
		patched[string(text)] = true
	}
	if len(patched) != 2 {
		t.Error("the patched runtime is the same for both directories, so the go command would compile it only once")
	}
}

// Compiling for macOS and Windows takes too long for this suite, but a row whose anchor has moved shows at once.
func TestEditsApplyForOtherSystems(t *testing.T) {
	for _, goos := range []string{"darwin", "windows"} {
		if _, err := patchedFiles(goroot(t), goos); err != nil {
			t.Errorf("%s: %v", goos, err)
		}
	}
}

// linkname matches a directive that refers to one of Gyre's symbols in another package.
var linkname = regexp.MustCompile(`(?m)^//go:linkname \w+ (\S+\.gyre\w*)$`)

// The compiler does not check the target of a linkname. For a misspelled function the linker complains only if it is
// called, and a misspelled variable silently becomes a second one.
func TestLinknamesHaveTargets(t *testing.T) {
	files, err := patchedFiles(goroot(t), "linux")
	if err != nil {
		t.Fatal(err)
	}
	declared, references := map[string]bool{}, map[string]string{}
	for _, f := range files {
		if !strings.HasPrefix(path.Base(f.name), "gyre") {
			continue
		}
		for _, name := range topLevelNames(t, f) {
			declared[path.Dir(f.name)+"."+name] = true
		}
		for _, m := range linkname.FindAllStringSubmatch(f.text, -1) {
			references[m[1]] = f.name
		}
	}
	if len(references) == 0 {
		t.Error("found no linknames")
	}
	for target, name := range references {
		if !declared[target] {
			t.Errorf("%s: a linkname refers to %s, which is not declared", name, target)
		}
	}
}

// topLevelNames returns the names of the functions and variables that a file declares, without methods.
func topLevelNames(t *testing.T, f file) (names []string) {
	tree, err := parser.ParseFile(token.NewFileSet(), f.name, f.text, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range tree.Decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			if d.Recv == nil {
				names = append(names, d.Name.Name)
			}
		case *ast.GenDecl:
			for _, spec := range d.Specs {
				if v, ok := spec.(*ast.ValueSpec); ok {
					for _, id := range v.Names {
						names = append(names, id.Name)
					}
				}
			}
		}
	}
	return names
}

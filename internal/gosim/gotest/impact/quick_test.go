package impact

import (
	"cmp"
	gobuild "go/build"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gitbase"
	"gyre/internal/gocmd"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/testkit/check"
)

// smallStd has what the archives need of the standard library, which takes seconds to parse.
const smallStd = `-- fmt/a.go --
type Stringer interface{ String() string }
-- os/a.go --
func ReadFile()
-- expvar/a.go --
func init() {}
-- os/exec/a.go --
import "os"
type Cmd struct{}
func Command() *Cmd
func (*Cmd) Run() { os.StartProcess() }
-- path/filepath/a.go --
import "os"
func Glob() { Glob(); os.Lstat() }
-- net/http/a.go --
import "os"
type Dir string
func (Dir) Open() { os.Open() }
-- text/template/a.go --
import ("os"; "reflect")
func ParseFiles() { os.ReadFile() }
func New(v reflect.Value, name string) { v.MethodByName(name) }
`

// This test has the archives that are about code. It needs neither git nor the go command.
func TestImpactOfEachKindOfEdit(t *testing.T) {
	testdata, err := filepath.Abs("testdata")
	check.Must(t, err)
	std := t.TempDir()
	t.Chdir(std)
	write(t, smallStd, "$1")
	for name, changed := range map[string]string{"declarations": "a.go", "setup": "a.go", "data": "shared.h", "go-as-data": "a.go"} {
		archive, err := os.ReadFile(filepath.Join(testdata, name+".txt"))
		check.Must(t, err)
		t.Run(name, func(t *testing.T) {
			var versions []*lister
			var files []string
			known := loader{}
			for _, version := range []string{"$1", "$2"} {
				l := &lister{t.TempDir(), std, known, map[string]*pkg{}}
				t.Chdir(l.root)
				files, versions = write(t, string(archive), version), append(versions, l)
			}
			change := &gitbase.Change{Files: []*gitbase.File{{NewPath: changed}}}
			for _, file := range files {
				if !strings.HasSuffix(file, "_test.go") {
					continue
				}
				p := &build.Package{}
				p.Dir, p.Path = path.Dir(file), path.Join("m", path.Dir(file))
				before, after := versions[0].binary(p.Path), versions[1].binary(p.Path)
				p.Selected = slices.DeleteFunc(newBinary(after, p.Path).testOrder(), func(s string) bool { return s == "TestMain" })
				checkImpact(t, p, impactOn(p, before, after, change))
			}
		})
	}
}

// A lister stands in for go list in the module m.
type lister struct {
	root, std string
	known     loader
	listed    map[string]*pkg
}

func (l *lister) read(importPath string) *gobuild.Package {
	return importDir(filepath.Join(l.root, strings.TrimPrefix(importPath, "m")))
}

func importDir(dir string) *gobuild.Package {
	context := gobuild.Default
	context.CgoEnabled = true
	p, _ := context.ImportDir(dir, 0) // A package that is missing has no files.
	return p
}

// binary returns the main package of a test binary, or nil if there are no tests.
func (l *lister) binary(importPath string) *pkg {
	p := l.read(importPath)
	if len(p.TestGoFiles)+len(p.XTestGoFiles) == 0 {
		return nil
	}
	clear(l.listed)
	l.add(gocmd.Package{
		ImportPath: importPath, Name: p.Name, Dir: p.Dir, GoFiles: append(p.GoFiles, p.TestGoFiles...), CgoFiles: p.CgoFiles,
		SFiles: p.SFiles, Imports: append(p.Imports, p.TestImports...), EmbedFiles: embedded(p),
	})
	l.add(gocmd.Package{ImportPath: importPath + "_test", Dir: p.Dir, GoFiles: p.XTestGoFiles, Imports: p.XTestImports})
	main := gocmd.Package{ImportPath: importPath + ".test", Name: "main", Imports: []string{importPath, importPath + "_test"}}
	for _, d := range p.TestDirectives {
		main.DefaultGODEBUG += d.Text
	}
	return l.add(main)
}

func (l *lister) add(entry gocmd.Package) *pkg {
	for _, name := range entry.Imports {
		switch {
		case l.listed[name] != nil || name == "C":
		case strings.HasPrefix(name, "m/"):
			p := l.read(name)
			l.add(gocmd.Package{
				ImportPath: name, Name: p.Name, Dir: p.Dir, GoFiles: p.GoFiles, CgoFiles: p.CgoFiles, SFiles: p.SFiles, Imports: p.Imports,
			})
		default:
			p := importDir(filepath.Join(l.std, name))
			l.add(gocmd.Package{ImportPath: name, Name: path.Base(name), Dir: p.Dir, GoFiles: p.GoFiles, Imports: p.Imports, Standard: true})
		}
	}
	p := newPackage(entry, l.listed)
	l.known[p.digest] = cmp.Or(l.known[p.digest], p)
	l.listed[entry.ImportPath] = l.known[p.digest]
	return l.known[p.digest]
}

func embedded(p *gobuild.Package) (files []string) {
	for _, pattern := range append(p.EmbedPatterns, p.TestEmbedPatterns...) {
		fs.WalkDir(os.DirFS(p.Dir), pattern, func(name string, e fs.DirEntry, err error) error {
			if err == nil && !e.IsDir() {
				files = append(files, name)
			}
			return err
		})
	}
	return files
}

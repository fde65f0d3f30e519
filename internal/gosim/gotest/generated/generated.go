// Package generated finds the types whose methods gyre test calls by itself, and writes the files that turn them into
// tests. Those files exist only in the overlay of a build. Package calls does the rest, inside the test binary.
//
// Like go test, this package reads only syntax.
package generated

import (
	"embed"
	"fmt"
	"go/ast"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// Prefix begins the name of a function that returns an instance to test, and that of each generated test.
const Prefix = "Concurrent"

// A Test is a type with the ways to construct it. The fields are those of calls.Test.
type Test struct {
	Name         string
	Constructors []string // expressions of Go
	Options      []string
	Skip         map[string]string
	SetupOnly    []string
	Serial       []string
	Weak         []string
	Atomic       bool
	Source       string
	Imports      []string

	external bool // its constructor is in the package whose name ends in _test
	guessed  bool // nobody has written a constructor for it

	history
}

// A Listing has the sources of packages, by their import paths.
type Listing map[string]Sources

// Sources is what go list says about a package.
type Sources struct {
	Name, Dir, Module string
	Files, Imports    []string
	ImportMap         map[string]string
}

// A Package is the source of a package, parsed with its comments.
type Package struct {
	Name, Path       string
	Files, TestFiles []*ast.File
}

// callsPath is the package of the standard library that gets the files of package calls. It cannot be a new one,
// because go vet needs its directory to exist.
const callsPath = "testing/iotest"

//go:embed calls/*.go
var callsFiles embed.FS

// Library returns the files of package calls, by their paths below goroot.
func Library(goroot string) map[string]string {
	files := map[string]string{}
	names, _ := fs.Glob(callsFiles, "calls/*.go") // The pattern is valid, and the files are embedded.
	for _, name := range names {
		text, _ := callsFiles.ReadFile(name)
		if !strings.HasSuffix(name, "_test.go") {
			files[filepath.Join(goroot, "src", callsPath, "gyre_"+path.Base(name))] =
				strings.Replace(string(text), "package calls\n", "package "+path.Base(callsPath)+"\n", 1)
		}
	}
	return files
}

// TestFilesFor returns the files that add tests to p, by their names. They are valid in every version of the language.
func (p *Package) TestFilesFor(tests []*Test) map[string]string {
	files := map[string]string{}
	for _, t := range tests {
		name, packageName, importPath := "gyre_generated_test.go", p.Name, p.Path
		if t.external {
			name, packageName, importPath = "gyre_generated_external_test.go", p.Name+"_test", p.Path+"_test"
		}
		if files[name] == "" {
			files[name] = fmt.Sprintf("package %s\n\nimport gyretesting \"testing\"\nimport gyrecalls %q\n",
				packageName, callsPath)
		}
		qualifier := ""
		if t.external && len(t.Options) > 0 {
			qualifier = "gyretested."
			if importLine := fmt.Sprintf("import gyretested %q\n", p.Path); !strings.Contains(files[name], importLine) {
				files[name] = strings.Replace(files[name], "import ", importLine+"import ", 1)
			}
		}
		var skip []string
		for _, method := range slices.Sorted(maps.Keys(t.Skip)) {
			skip = append(skip, fmt.Sprintf("%q: %q", method, t.Skip[method]))
		}
		files[name] += fmt.Sprintf(`
func init() {
	gyrecalls.Add(gyretesting.GyreCalls(), gyrecalls.Test{
		Name: %q, Package: %q, Path: %q,
		Constructors: %s,
		Options: %s,
		Skip: map[string]string{%s},
		SetupOnly: %#v, Serial: %#v, Weak: %#v, Atomic: %t, Source: %q, Imports: %#v,
	})
}
`, t.Name, packageName, importPath, p.functions("", t.Constructors), p.functions(qualifier, t.Options),
			strings.Join(skip, ", "), t.SetupOnly, t.Serial, t.Weak, t.Atomic, t.Source, t.Imports)
	}
	return files
}

// functions returns a literal of type []calls.Function. A qualifier, if any, is the name under which p is imported.
func (p *Package) functions(qualifier string, names []string) string {
	var elements []string
	for _, name := range names {
		shown := name
		if qualifier != "" {
			shown = p.Name + "." + name
		}
		elements = append(elements, fmt.Sprintf("{Name: %q, Value: %s%s}", shown, qualifier, name))
	}
	return "[]gyrecalls.Function{" + strings.Join(elements, ", ") + "}"
}

// Package values writes the Go code that makes instances of a type, and arguments for its methods.
//
// Package calls builds numbers, strings, functions and plain structs by reflection. All other values need a name from
// the source: a function or a constant of the module, an expression from its tests, or a stub for an interface.
package values

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/gosim/gotest/generated/typecheck"
)

// A Function makes a value. Most fields are those of calls.Function.
type Function struct {
	Name   string
	Parts  []string
	IsStub bool
	For    string
	Value  string // an expression

	declaration string   // what Value needs beside it
	imports     []string // the paths of the packages that these name
	params      []types.Type
	result      types.Type
}

// Result returns the type of the value.
func (f *Function) Result() types.Type { return f.result }

// CallsPath is the package of the standard library that gets the files of package calls. It cannot be a new one,
// because go vet needs its directory to exist.
const CallsPath = "testing/iotest"

// A Writer writes one file, which belongs to a package or to its external tests.
type Writer struct {
	loader *typecheck.Loader
	module []*typecheck.Package // the package under test comes first
	tests  []*typecheck.Package // those that have its test files
	target *typecheck.Package   // the one that gets the file

	dependencies []string
	names        map[string]string // of the imported packages, by path
	stubs        map[string]*Function
	used         []string // the imports of the function that is being written
	written      []*Function

	imports, declarations map[string]bool // those that the results of Literal need
}

// NewWriter returns a writer of a file of target. tested is the package under test, with its internal tests, and
// external has the other tests.
func NewWriter(l *typecheck.Loader, tested, external, target *typecheck.Package) *Writer {
	return &Writer{
		loader: l, module: l.Module(tested), tests: []*typecheck.Package{external, tested}, target: target,
		dependencies: l.Dependencies(tested.Path()), names: map[string]string{}, stubs: map[string]*Function{},
		imports: map[string]bool{}, declarations: map[string]bool{},
	}
}

// qualifier returns the name under which the file imports a package.
func (w *Writer) qualifier(p *types.Package) string {
	if p.Path() == w.target.Path() {
		return ""
	}
	w.used = append(w.used, p.Path())
	if w.names[p.Path()] == "" {
		name := p.Name()
		for n := 2; w.isTaken(name); n++ {
			name = p.Name() + strconv.Itoa(n)
		}
		w.names[p.Path()] = name
	}
	return w.names[p.Path()]
}

func (w *Writer) isTaken(name string) bool {
	return w.target.Scope().Lookup(name) != nil || types.Universe.Lookup(name) != nil ||
		slices.Contains(slices.Collect(maps.Values(w.names)), name)
}

func (w *Writer) typeName(t types.Type) string { return types.TypeString(t, w.qualifier) }

func (w *Writer) nameOf(object types.Object) string {
	if object.Pkg() == nil {
		return object.Name()
	}
	return strings.TrimPrefix(w.qualifier(object.Pkg())+"."+object.Name(), ".")
}

// finish completes the function that has been written since the last one.
func (w *Writer) finish(f *Function) *Function {
	f.imports, w.used = slices.Compact(slices.Sorted(slices.Values(w.used))), nil
	w.written = append(w.written, f)
	return f
}

// hole stands for an argument in the text of a template.
const hole = "\x00"

// template returns the function whose result is an expression, and whose parameters fill the holes in that.
func (w *Writer) template(text string, params []types.Type, results ...types.Type) *Function {
	f := &Function{Parts: strings.Split(text, hole), params: params, result: results[0]}
	var declared, returned []string
	for i, t := range params {
		name := fmt.Sprint("gyre", i)
		declared, text = append(declared, name+" "+w.typeName(t)), strings.Replace(text, hole, name, 1)
	}
	for _, t := range results {
		returned = append(returned, w.typeName(t))
	}
	f.Value = fmt.Sprintf("func(%s) (%s) { return %s }", strings.Join(declared, ", "), strings.Join(returned, ", "), text)
	return w.finish(f)
}

func typesOf(tuple *types.Tuple) (list []types.Type) {
	for v := range tuple.Variables() {
		list = append(list, v.Type())
	}
	return list
}

// mayImport reports whether the file may import a package. It must cause no cycle, and no further module to be built.
func (w *Writer) mayImport(imported string) bool {
	tested := w.module[0].Path()
	if before, _, isInternal := strings.Cut("/"+imported+"/", "/internal/"); isInternal &&
		(before == "" || !strings.HasPrefix("/"+tested+"/", before+"/")) {
		return false
	}
	sources, isListed := w.loader.Listed[imported]
	isStandard := isListed && !strings.Contains(strings.Split(imported, "/")[0], ".") && !sources.Module.Main
	return imported == tested || slices.Contains(w.dependencies, imported) && !strings.HasPrefix(imported, "vendor/") ||
		isStandard && !strings.HasPrefix(imported, "vendor/") ||
		sources.Module.Main && !slices.Contains(w.loader.Dependencies(imported), tested)
}

// Verify finds the functions so far that would not compile beside some files, and has Literal leave them out. One such
// function must not cost a package all its tests.
func (w *Writer) Verify(beside []*ast.File) {
	var b strings.Builder
	fmt.Fprintf(&b, "package %s\n", w.target.Name())
	for imported, name := range w.names {
		if w.mayImport(imported) {
			fmt.Fprintf(&b, "import %s %q\n", name, imported)
		}
	}
	b.WriteString("type " + stubField + " interface { Call(...interface{}); End(...interface{}) }\n")
	var starts []int
	for _, f := range w.written {
		starts = append(starts, b.Len())
		fmt.Fprintf(&b, "%s\nvar _ = %s\n", f.declaration, f.Value)
	}
	file := w.loader.Parse("generated.go", b.String())
	w.loader.Check(w.target.Path(), append(slices.Clip(beside), file), w.module[0], func(pos token.Pos) {
		if file.FileStart <= pos && pos <= file.FileEnd {
			if next, _ := slices.BinarySearch(starts, int(pos-file.FileStart)+1); next > 0 {
				w.written[next-1].Value = ""
			}
		}
	})
}

// Valid returns those of some functions that Verify has not rejected.
func Valid(functions []*Function) []*Function {
	return slices.DeleteFunc(slices.Clone(functions), func(f *Function) bool { return f.Value == "" })
}

// Literal returns a literal of type []calls.Function, and adds what that needs to the file.
func (w *Writer) Literal(functions []*Function) string {
	var b strings.Builder
	b.WriteString("[]gyrecalls.Function{\n")
	for _, f := range Valid(functions) {
		var shown []string // the imports of a test that calls it
		for _, imported := range f.imports {
			name, spec := w.names[imported], strconv.Quote(imported)
			w.imports[name+" "+spec] = true
			if name != path.Base(imported) {
				spec = name + " " + spec
			}
			if strings.Contains(f.Name+strings.Join(f.Parts, " "), name+".") && !f.IsStub {
				shown = append(shown, spec)
			}
		}
		w.declarations[f.declaration] = true
		fmt.Fprintf(&b, "{Name: %q, Parts: %#v, IsStub: %t, For: %q, Imports: %#v, Value: %s},\n",
			f.Name, f.Parts, f.IsStub, f.For, shown, f.Value)
	}
	return b.String() + "}"
}

// Text returns the file, with statements that run during initialization.
//
// Its constraint gives it the same version of the language in any module. Its positions are outside the module, so that
// no failure is blamed on it.
func (w *Writer) Text(statements string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "//go:build go1.27\n\npackage %s\n\n", w.target.Name())
	fmt.Fprintf(&b, "import gyretesting \"testing\"\nimport gyrecalls %q\n", CallsPath)
	for _, spec := range slices.Sorted(maps.Keys(w.imports)) {
		fmt.Fprintf(&b, "import %s\n", spec)
	}
	fmt.Fprintf(&b, "\n//line /gyre/generated.go:1\ntype %s = gyrecalls.Stub\n", stubField)
	for _, declaration := range slices.Sorted(maps.Keys(w.declarations)) {
		b.WriteString(declaration + "\n")
	}
	return b.String() + "func init() {\n" + statements + "}\n"
}

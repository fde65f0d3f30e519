package apicompat

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"testing"
)

const library = `package lib

type Thing struct{ Size int }
func (t Thing) String() string { return "" }
func (t *Thing) Grow(by int) {}
type Sizer interface{ Measure() int }
type Kind uint8
const Small Kind = 1
type List[T any] struct{ Items []T }
func (l *List[T]) Add(item T) {}
type Queue[T any] = List[T]
func Sort[T any](list List[T], less func(a, b T) bool) {}
func Make(size int) (Thing, error) { return Thing{}, nil }
`

// TestNamesWhatBroke changes a library in ways that break programs, and in ways that do not. The program that was printed
// for the library must fail to compile exactly with the former.
func TestNamesWhatBroke(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"", "", ""},
		{"Size int", "Size int; Weight int", ""},
		{"type Kind uint8", "type Kind = Sort2; type Sort2 uint8", ""},
		{"Queue[T any] = List[T]", "Queue[T any] List[T]", "cannot use x"},
		{"Size int", "Length int", "x.Size undefined"},
		{"Size int", "Size int64", "&x.Size"},
		{"Measure() int", "Measure() int; Weigh() int", "missing method Weigh"},
		{"(t Thing) String", "(t *Thing) String", "lib.Thing.String"},
		{"Grow(by int)", "Grow(by, times int)", "Grow"},
		{"Small Kind", "Tiny Kind", "undefined: lib.Small"},
		{"(l *List[T]) Add(item T)", "(l *List[T]) Add(item, more T)", "Add"},
		{"less func(a, b T) bool", "less func(a, b T) int", "lib.Sort"},
		{"(Thing, error) { return Thing{}, nil }", "Thing { return Thing{} }", "lib.Make"},
	} {
		p := &printer{used: map[*types.Package]bool{}}
		before := compile(t, library, nil)
		for _, name := range before.Scope().Names() {
			p.printObject(before.Scope().Lookup(name))
		}
		var errs []string
		after := compile(t, strings.Replace(library, c.old, c.new, 1), nil)
		compile(t, "package p\nimport lib \"lib\"\n"+p.body.String(), func(err error) { errs = append(errs, err.Error()) }, after)
		got := strings.Join(errs, "\n")
		if c.want == "" && got != "" || !strings.Contains(got, c.want) {
			t.Errorf("%q became %q: want an error with %q, have %q", c.old, c.new, c.want, got)
		}
	}
}

// compile checks the types of a file. It may import what there is.
func compile(t *testing.T, text string, failed func(error), there ...*types.Package) *types.Package {
	t.Helper()
	set := token.NewFileSet()
	f, err := parser.ParseFile(set, "file.go", text, 0)
	if err != nil {
		t.Fatal(err)
	}
	config := types.Config{Importer: packages(there), Error: failed}
	pkg, err := config.Check("lib", set, []*ast.File{f}, nil)
	if err != nil && failed == nil {
		t.Fatal(err)
	}
	return pkg
}

// packages implements types.Importer.
type packages []*types.Package

func (p packages) Import(name string) (*types.Package, error) {
	for _, pkg := range p {
		if pkg.Name() == name {
			return pkg, nil
		}
	}
	return nil, fmt.Errorf("no package %s", name)
}

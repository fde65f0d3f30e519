// Package typecheck gives the types of the packages that go list has named, from their source.
//
// It reads no export data, which would take another build and ties the reader to one release of Go. It ignores errors,
// which the compiler reports: whatever depends on one has an invalid type.
package typecheck

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/gocmd"
)

// A Loader checks each package once, and the bodies of functions only in the module under test. It is not safe for
// concurrent use.
type Loader struct {
	Listed    map[string]gocmd.Package // by import path
	Positions *token.FileSet

	loaded map[string]*Package
	docs   map[token.Pos]*ast.CommentGroup // by the position of the name that they describe
}

// A Package is a package that has been checked. Outside the module under test it has no Syntax.
type Package struct {
	*types.Package
	Syntax []*ast.File
	Info   *types.Info
}

// NewLoader returns a loader that knows no package yet.
func NewLoader() *Loader {
	return &Loader{
		Listed: map[string]gocmd.Package{}, Positions: token.NewFileSet(),
		loaded: map[string]*Package{}, docs: map[token.Pos]*ast.CommentGroup{},
	}
}

// Parse returns the syntax of a file with its comments, as far as it can be read. text is as for parser.ParseFile.
func (l *Loader) Parse(path string, text any) *ast.File {
	f, _ := parser.ParseFile(l.Positions, path, text, parser.ParseComments|parser.SkipObjectResolution)
	if f == nil {
		return &ast.File{Name: ast.NewIdent("_")}
	}
	for _, d := range f.Decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			l.docs[d.Name.Pos()] = d.Doc
		case *ast.GenDecl:
			for _, spec := range d.Specs {
				if t, ok := spec.(*ast.TypeSpec); ok && t.Doc != nil {
					l.docs[t.Name.Pos()] = t.Doc
				} else if ok {
					l.docs[t.Name.Pos()] = d.Doc
				}
			}
		}
	}
	return f
}

// Doc returns the comment of a type or a function of the module under test, or nil.
func (l *Loader) Doc(object types.Object) *ast.CommentGroup { return l.docs[object.Pos()] }

// IsInTest reports whether a position is in a test file.
func (l *Loader) IsInTest(pos token.Pos) bool {
	f := l.Positions.File(pos)
	return f != nil && strings.HasSuffix(f.Name(), "_test.go")
}

func (l *Loader) filesOf(path string) []string {
	p := l.Listed[path]
	return p.Paths(p.GoFiles, p.CgoFiles)
}

// SyntaxOf returns the files of a package, without its tests.
func (l *Loader) SyntaxOf(path string) (files []*ast.File) {
	for _, name := range l.filesOf(path) {
		files = append(files, l.Parse(name, nil))
	}
	return files
}

// Check checks some files as the package with the given path. If they import the path of tested, they get that. failed,
// unless it is nil, receives the position of each error.
func (l *Loader) Check(path string, files []*ast.File, tested *Package, failed func(token.Pos)) *Package {
	p := &Package{Syntax: files, Info: &types.Info{
		Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{},
		Selections: map[*ast.SelectorExpr]*types.Selection{}, Instances: map[*ast.Ident]types.Instance{},
	}}
	config := types.Config{FakeImportC: true}
	config.Error = func(err error) {
		if e, ok := errors.AsType[types.Error](err); ok && failed != nil {
			failed(e.Pos)
		}
	}
	config.Importer = importer(func(imported string) *types.Package {
		if tested != nil && imported == tested.Path() {
			return tested.Package
		}
		return l.load(l.resolve(path, imported)).Package
	})
	p.Package, _ = config.Check(path, l.Positions, files, p.Info)
	return p
}

type importer func(path string) *types.Package

func (find importer) Import(path string) (*types.Package, error) { return find(path), nil }

// resolve returns the package that an import declaration in another package means.
func (l *Loader) resolve(from, imported string) string {
	if vendored, ok := l.Listed[from].ImportMap[imported]; ok {
		return vendored
	}
	return imported
}

func (l *Loader) load(path string) *Package {
	if path == "unsafe" {
		return &Package{Package: types.Unsafe}
	}
	if p := l.loaded[path]; p != nil {
		return p
	}
	l.loaded[path] = &Package{Package: l.empty(path)} // for a cycle of imports
	if l.Listed[path].Module.Main {
		l.loaded[path] = l.Check(path, l.SyntaxOf(path), nil, nil)
	} else if len(l.filesOf(path)) > 0 {
		l.loaded[path] = l.checkDeclarations(path)
	}
	return l.loaded[path]
}

func (l *Loader) empty(path string) *types.Package {
	name := l.Listed[path].Name
	if name == "" {
		name = filepath.Base(path)
	}
	p := types.NewPackage(path, name)
	p.MarkComplete()
	return p
}

// checkDeclarations checks a dependency without the bodies of its functions, and without the packages that only those
// need. That leaves out most of what a program imports.
func (l *Loader) checkDeclarations(path string) *Package {
	var files []*ast.File
	needed := map[string]bool{}
	for _, name := range l.filesOf(path) {
		f, _ := parser.ParseFile(l.Positions, name, nil, parser.SkipObjectResolution)
		if f == nil {
			continue
		}
		qualifiers := removeBodies(f)
		for _, spec := range f.Imports {
			imported, _ := strconv.Unquote(spec.Path.Value)
			name := l.Listed[l.resolve(path, imported)].Name
			if spec.Name != nil {
				name = spec.Name.Name
			}
			needed[imported] = needed[imported] || qualifiers[name] || name == "."
		}
		files = append(files, f)
	}
	config := types.Config{FakeImportC: true, IgnoreFuncBodies: true, Error: func(error) {}}
	config.Importer = importer(func(imported string) *types.Package {
		if !needed[imported] {
			return l.empty(l.resolve(path, imported))
		}
		return l.load(l.resolve(path, imported)).Package
	})
	p, _ := config.Check(path, l.Positions, files, nil)
	return &Package{Package: p}
}

// removeBodies removes the bodies of the functions of f, and returns the names that still precede a dot.
func removeBodies(f *ast.File) (qualifiers map[string]bool) {
	qualifiers = map[string]bool{}
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			n.Body = nil
		case *ast.FuncLit:
			n.Body = &ast.BlockStmt{}
		case *ast.SelectorExpr:
			if name, ok := n.X.(*ast.Ident); ok {
				qualifiers[name.Name] = true
			}
		}
		return true
	})
	return qualifiers
}

// Dependencies returns the sorted paths of the packages that one imports, directly or not, without its tests.
func (l *Loader) Dependencies(path string) []string {
	paths, seen := []string{path}, map[string]bool{path: true}
	for i := 0; i < len(paths); i++ {
		for _, imported := range l.Listed[paths[i]].Imports {
			if !seen[imported] {
				paths, seen[imported] = append(paths, imported), true
			}
		}
	}
	return slices.Sorted(slices.Values(paths[1:]))
}

// Module returns p, followed by those of its dependencies that are in the module under test.
func (l *Loader) Module(p *Package) []*Package {
	all := []*Package{p}
	for _, path := range l.Dependencies(p.Path()) {
		if l.Listed[path].Module.Main {
			all = append(all, l.load(path))
		}
	}
	return all
}

// Named returns the named type that t is or points to, or nil.
func Named(t types.Type) *types.Named {
	if pointer, ok := types.Unalias(t).(*types.Pointer); ok {
		t = pointer.Elem()
	}
	named, _ := types.Unalias(t).(*types.Named)
	return named
}

// Methods returns the exported methods of a variable of type t, whose address can be taken.
func Methods(t types.Type) (methods []*types.Func) {
	if _, isPointer := t.Underlying().(*types.Pointer); !isPointer && !types.IsInterface(t) {
		t = types.NewPointer(t)
	}
	for selection := range types.NewMethodSet(t).Methods() {
		if fn, ok := selection.Obj().(*types.Func); ok && fn.Exported() {
			methods = append(methods, fn)
		}
	}
	return methods
}

// Undecorated returns an expression such as *T[K] without its parentheses, stars and type arguments.
func Undecorated(e ast.Expr) ast.Expr {
	switch e := e.(type) {
	case *ast.ParenExpr:
		return Undecorated(e.X)
	case *ast.StarExpr:
		return Undecorated(e.X)
	case *ast.IndexExpr:
		return Undecorated(e.X)
	case *ast.IndexListExpr:
		return Undecorated(e.X)
	}
	return e
}

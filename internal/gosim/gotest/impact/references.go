package impact

import (
	"cmp"
	"go/ast"
	"go/token"
	"slices"
	"strconv"

	"gyre/internal/gosim/gotest/generated/typecheck"
)

// A reference is a name that may be that of a top-level declaration.
type reference struct {
	path string // as it is imported; empty for the package itself
	name string
}

// lookUp returns the declarations that a reference in p may mean.
func (p *pkg) lookUp(r reference) []*decl {
	if r.path != "" {
		p = p.imports[r.path]
	}
	if p == nil {
		return nil
	}
	return p.declarations().byName[r.name]
}

// The references of a declaration are what it can use.
type references struct {
	names      []reference
	selected   []string    // the names after its dots, which may be those of methods
	interfaces []signature // the methods of its interface types
	lookedUp   []string    // the constant arguments of reflect's MethodByName
	reflects   bool        // it can get at any exported method through package reflect
}

// referencesIn returns the references in a declaration. It ignores scopes, so a local name counts as a use of the
// top-level one that it hides.
func (f *file) referencesIn(root ast.Node) (r references) {
	var visit func(ast.Node) bool
	inspect := func(n ast.Node) { ast.Inspect(n, visit) }
	visit = func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Ident:
			r.names = append(r.names, f.meaningsOf(n)...)
		case *ast.SelectorExpr:
			r.names, r.selected = append(r.names, f.meaningsOf(n)...), append(r.selected, n.Sel.Name)
			r.reflects = r.reflects || f.mayBeLookup(n)
			inspect(n.X)
			return false
		case *ast.CallExpr:
			if method, ok := n.Fun.(*ast.SelectorExpr); ok && r.addLookup(f, method, n.Args) {
				inspect(method.X)
				return false
			}
		case *ast.InterfaceType:
			for _, field := range n.Methods.List {
				if t, ok := field.Type.(*ast.FuncType); ok && len(field.Names) > 0 {
					r.interfaces = append(r.interfaces, signatureOf(field.Names[0].Name, t), anySignature(field.Names[0].Name))
				}
			}
		case *ast.Field: // Its names refer to nothing.
			inspect(n.Type)
			return false
		}
		return true
	}
	if fn, ok := root.(*ast.FuncDecl); ok { // The name of a method is no use of a function with that name.
		root = &ast.FuncDecl{Recv: fn.Recv, Name: ast.NewIdent("_"), Type: fn.Type, Body: fn.Body}
	}
	inspect(root)
	slices.SortFunc(r.names, func(a, b reference) int {
		return cmp.Or(cmp.Compare(a.path, b.path), cmp.Compare(a.name, b.name))
	})
	slices.Sort(r.selected)
	r.names, r.selected = slices.Clone(slices.Compact(r.names)), slices.Clone(slices.Compact(r.selected))
	return r
}

// meaningsOf returns the top-level names that an identifier or a qualified identifier may be.
func (f *file) meaningsOf(e ast.Expr) (meanings []reference) {
	switch e := e.(type) {
	case *ast.Ident:
		meanings = append(meanings, reference{name: e.Name})
		for _, path := range f.dotImport {
			meanings = append(meanings, reference{path, e.Name})
		}
	case *ast.SelectorExpr:
		if x, ok := e.X.(*ast.Ident); ok && f.imports[x.Name] != "" {
			meanings = append(meanings, reference{f.imports[x.Name], e.Sel.Name})
		}
	}
	return meanings
}

// methodLookups has the methods of reflect.Type and reflect.Value that depend on the methods of a type, with their
// numbers of parameters.
var methodLookups = map[string]int{"Method": 1, "MethodByName": 1, "Methods": 0, "NumMethod": 0}

// mayBeLookup reports whether a selector that is not called may be one of methodLookups. Fields have those names too,
// as in http.Request, so this takes a package that imports reflect. The standard library always calls them.
func (f *file) mayBeLookup(e *ast.SelectorExpr) bool {
	_, hasName := methodLookups[e.Sel.Name]
	return hasName && !f.pkg.Standard && f.pkg.imports["reflect"] != nil
}

// addLookup notes a call if it may be one of methodLookups. It reports whether the call only looks up a constant name.
func (r *references) addLookup(f *file, method *ast.SelectorExpr, args []ast.Expr) bool {
	params, hasName := methodLookups[method.Sel.Name]
	// The standard library counts methods only to skip the test for an interface, or to tell whether one is empty.
	if !hasName || params != len(args) || f.pkg.Standard && method.Sel.Name == "NumMethod" {
		return false
	}
	if method.Sel.Name == "MethodByName" {
		if literal, ok := args[0].(*ast.BasicLit); ok && literal.Kind == token.STRING {
			name, _ := strconv.Unquote(literal.Value) // The parser has checked it.
			r.lookedUp, r.selected = append(r.lookedUp, name), append(r.selected, method.Sel.Name)
			return true
		}
	}
	r.reflects = true
	return false
}

// An initializer is what the program does to give variables their first values.
type initializer struct {
	calls     []reference // the functions that it calls, and the types to which it converts
	reads     []reference
	isUnclear bool // it receives from a channel, or calls something without a name
}

func (f *file) initializerOf(spec *ast.ValueSpec) (in initializer) {
	visit := func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit, *ast.FieldList: // These are not executed.
			return false
		case *ast.Ident, *ast.SelectorExpr:
			in.reads = append(in.reads, f.meaningsOf(n.(ast.Expr))...)
		case *ast.UnaryExpr:
			in.isUnclear = in.isUnclear || n.Op == token.ARROW
		case *ast.CallExpr:
			switch callee := typecheck.Undecorated(n.Fun).(type) {
			case *ast.ArrayType, *ast.ChanType, *ast.FuncType, *ast.InterfaceType, *ast.MapType, *ast.StructType:
			default:
				meanings := f.meaningsOf(callee)
				in.calls, in.isUnclear = append(in.calls, meanings...), in.isUnclear || len(meanings) == 0
			}
		}
		return true
	}
	for _, value := range spec.Values {
		ast.Inspect(value, visit)
	}
	return in
}

// constructors are functions that many initializers call, and that do nothing but return a new value.
var constructors = []reference{{"errors", "New"}, {"regexp", "MustCompile"}}

// runsFirst reports whether d is executed before every test, and matters even to one that does not refer to it. That
// excludes a variable that merely gets a value, which is the same whenever it is computed.
func (d *decl) runsFirst() bool {
	if d.kind == token.FUNC {
		return d.receiver == "" && (d.name == "init" || d.name == "TestMain" && d.inTests)
	}
	is := func(kind token.Token, r reference) bool {
		return slices.ContainsFunc(d.pkg.lookUp(r), func(other *decl) bool { return other.kind == kind })
	}
	isCall := func(r reference) bool { return r.path == "C" || is(token.FUNC, r) && !slices.Contains(constructors, r) }
	isVariable := func(r reference) bool { return is(token.VAR, r) }
	in := d.initializer
	return in.isUnclear || slices.ContainsFunc(in.calls, isCall) || slices.ContainsFunc(in.reads, isVariable)
}

package generated

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/format"
	"go/token"
	"go/types"
	"os"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/gosim/gotest/generated/typecheck"
	"gyre/internal/gosim/gotest/generated/values"
	"gyre/internal/gosim/gotest/source"
)

// Written returns a test for each function of the form
//
//	func ConcurrentCache(t *testing.T) *Cache
//
// in the test files of a package. One that other code mentions is a helper, and no test. Further results are values for
// the parameters of the methods. The error is about a directive.
func Written(l *typecheck.Loader, importPath string, testFiles []string) (tests Tests, err error) {
	// Few packages have such tests, so the rest is read only for those.
	if !slices.ContainsFunc(testFiles, func(path string) bool {
		text, _ := os.ReadFile(path) // The compiler reports the error.
		return bytes.Contains(text, []byte("func "+prefix))
	}) {
		return Tests{}, nil
	}
	files := parseAll(l, testFiles)
	var constructors []*ast.FuncDecl
	for _, f := range files {
		for _, fn := range functionsOf(f) {
			if isWrittenConstructor(fn) && !isMentioned(fn, files, l.Listed[importPath].Name, f.Name.Name) {
				constructors = append(constructors, fn)
			}
		}
	}
	if len(constructors) == 0 {
		return Tests{}, nil
	}
	p := load(l, importPath, files)
	tests.Files = map[string]string{}
	for _, target := range []*typecheck.Package{p.tested, p.external} {
		w := values.NewWriter(l, p.tested, p.external, target)
		list, err := p.writtenIn(w, target, constructors)
		if err != nil {
			return Tests{}, err
		} else if len(list) > 0 {
			w.Verify(target.Syntax)
			name := map[bool]string{false: "gyre_generated_test.go", true: "gyre_generated_external_test.go"}
			tests.List, tests.Files[name[target == p.external]] = append(tests.List, list...), fileFor(w, target, list)
		}
	}
	return tests, nil
}

// writtenIn returns the tests of those constructors that are in the package target.
func (p *pkg) writtenIn(w *values.Writer, target *typecheck.Package, all []*ast.FuncDecl) (tests []*Test, err error) {
	var objects []*types.Func
	for _, fn := range all {
		if object, ok := target.Info.Defs[fn.Name].(*types.Func); ok {
			objects = append(objects, object)
		}
	}
	for _, f := range target.Syntax {
		for _, fn := range functionsOf(f) {
			if !slices.Contains(all, fn) {
				continue
			}
			typ := types.Type(types.Typ[types.Invalid])
			if object, ok := target.Info.Defs[fn.Name].(*types.Func); ok {
				typ = object.Signature().Results().At(0).Type()
			}
			t, err := p.newTest(fn.Name.Name, typ, p.implementationsOf(typ, func(*types.Named) bool { return true }))
			if err != nil {
				return nil, err
			}
			if err := t.readDirectives(fn.Doc); err != nil {
				return nil, fmt.Errorf("%s: %w", t.Name, err)
			}
			t.constructors, t.examples = []*values.Function{w.Plain(t.Name)}, w.ArgumentExamples(typ)
			t.makers, t.generic = w.Makers(typ, t.examples, objects), w.GenericMethods(typ)
			t.source, t.imports = inline(fn, f)
			tests = append(tests, t)
		}
	}
	return tests, nil
}

// inline returns an expression that does what a call of fn with the argument t does, and the import specs of its file
// that this needs.
func inline(fn *ast.FuncDecl, file *ast.File) (code string, imports []string) {
	var expression ast.Node = &ast.CallExpr{
		Fun: &ast.FuncLit{Type: fn.Type, Body: fn.Body}, Args: []ast.Expr{ast.NewIdent("t")},
	}
	names := fn.Type.Params.List[0].Names
	if len(fn.Body.List) == 1 && (names == nil || names[0].Name == "t" || names[0].Name == "_") {
		if st, ok := fn.Body.List[0].(*ast.ReturnStmt); ok && len(st.Results) == 1 {
			expression = st.Results[0]
		}
	}
	var b strings.Builder
	_ = format.Node(&b, token.NewFileSet(), expression) // It has been parsed.
	for _, spec := range file.Imports {
		text := spec.Path.Value
		// The name of a package is usually the last element of its path, without a version, "go-" or "-go".
		name := regexp.MustCompile(`^.*/(go-)?|[.-].*$`).ReplaceAllString(versionSuffix.ReplaceAllString(text, ""), "")
		if spec.Name != nil {
			name, text = spec.Name.Name, spec.Name.Name+" "+text
		}
		if name == "." || strings.Contains(b.String(), name+".") {
			imports = append(imports, text)
		}
	}
	return b.String(), imports
}

var versionSuffix = regexp.MustCompile(`^"|(/v\d+)?"$`)

func functionsOf(files ...*ast.File) (functions []*ast.FuncDecl) {
	for _, f := range files {
		for _, d := range f.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok {
				functions = append(functions, fn)
			}
		}
	}
	return functions
}

func isWrittenConstructor(fn *ast.FuncDecl) bool {
	t := fn.Type
	if fn.Recv != nil || fn.Body == nil || t.TypeParams != nil || t.Params.NumFields() != 1 || t.Results == nil {
		return false
	}
	param, isPointer := t.Params.List[0].Type.(*ast.StarExpr)
	return source.HasWord(fn.Name.Name, prefix) && t.Results.NumFields() > 0 && isPointer &&
		strings.HasSuffix("."+types.ExprString(param.X), ".T")
}

// isMentioned reports whether the tests use the name of fn apart from declaring it. It is declared in a package
// of the name home, which is the one under test or that of its external tests.
func isMentioned(fn *ast.FuncDecl, files []*ast.File, tested, home string) (mentioned bool) {
	for _, f := range files {
		ast.Inspect(f, func(n ast.Node) bool {
			if selector, ok := n.(*ast.SelectorExpr); ok && selector.Sel.Name == fn.Name.Name {
				// In the package's external tests that may be fn. Elsewhere it is a type, as in cmap.ConcurrentMap.
				mentioned = mentioned || f.Name.Name != tested && types.ExprString(selector.X) == tested && home == tested
				return false
			}
			id, ok := n.(*ast.Ident)
			mentioned = mentioned || ok && id != fn.Name && id.Name == fn.Name.Name
			return !mentioned
		})
	}
	return mentioned
}

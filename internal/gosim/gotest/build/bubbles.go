package build

import (
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"path"
	"strconv"

	"gyre/internal/gosim/gotest/source"
)

// parseFiles parses Go files, with the comments that hold the output of examples.
func parseFiles(names []string) (files []*ast.File, err error) {
	for _, name := range names {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution|parser.ParseComments)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return files, nil
}

// testNames returns the names of the tests, fuzz tests and examples that go test would run from these files, in
// order of appearance but with examples last. Examples without an output comment are never run.
func testNames(files []*ast.File) (names []string) {
	for _, f := range files {
		for _, d := range f.Decls {
			fn, ok := d.(*ast.FuncDecl)
			if !ok {
				continue
			}
			name, param := fn.Name.Name, testParameterType(fn)
			if param == "T" && source.HasWord(name, "Test") || param == "F" && source.HasWord(name, "Fuzz") {
				names = append(names, name)
			}
		}
	}
	for _, e := range doc.Examples(files...) {
		if e.Output != "" || e.EmptyOutput {
			names = append(names, "Example"+e.Name)
		}
	}
	return names
}

// testParameterType returns "T" for a function with the signature func(*testing.T), "F" for func(*testing.F), and so
// on. It returns "" for a method, and for a function that has results or does not take a single pointer.
func testParameterType(fn *ast.FuncDecl) string {
	if fn.Recv != nil || fn.Type.Params.NumFields() != 1 || fn.Type.Results.NumFields() != 0 {
		return ""
	}
	pointer, ok := fn.Type.Params.List[0].Type.(*ast.StarExpr)
	if !ok {
		return ""
	}
	switch t := pointer.X.(type) {
	case *ast.SelectorExpr:
		return t.Sel.Name
	case *ast.Ident: // testing is imported as .
		return t.Name
	}
	return ""
}

// bubbleOpeners returns the top-level names in the files that may call testing/synctest, and so open a bubble (a group
// of goroutines with a fake clock). These are the declarations that use one of the given packages, directly or through
// other declarations. Names are compared without type information, so the result may be too large; the first run of a
// test corrects that.
func bubbleOpeners(files []*ast.File, packages map[string]bool) map[string]bool {
	names := map[string]string{}
	for p := range packages {
		names[p] = path.Base(p)
	}
	return usersOf(files, names, func(string) bool { return false })
}

// usersOf returns the top-level names in the files whose declarations use one of the packages or a name that isWanted
// accepts, directly or through other declarations. packages has their names, by import path.
func usersOf(files []*ast.File, packages map[string]string, isWanted func(name string) bool) map[string]bool {
	usedBy := map[string][]string{} // for each identifier, the declarations that have it in their body or value
	var found []string
	for _, file := range files {
		imported := localImportNames(file, packages)
		anyNameMayBeImported := imported["."]
		visitDefinitions(file, func(declared string, code ast.Node) {
			for n := range ast.Preorder(code) {
				if id, ok := n.(*ast.Ident); ok && (imported[id.Name] || anyNameMayBeImported || isWanted(id.Name)) {
					found = append(found, declared)
				} else if ok {
					usedBy[id.Name] = append(usedBy[id.Name], declared)
				}
			}
		})
	}
	users := map[string]bool{}
	for ; len(found) > 0; found = found[1:] {
		if name := found[0]; !users[name] {
			users[name], found = true, append(found, usedBy[name]...)
		}
	}
	return users
}

// localImportNames returns the names under which file imports any of the packages, which are as for usersOf.
func localImportNames(file *ast.File, packages map[string]string) map[string]bool {
	names := map[string]bool{}
	for _, i := range file.Imports {
		if p, err := strconv.Unquote(i.Path.Value); err == nil && packages[p] != "" {
			local := packages[p]
			if i.Name != nil {
				local = i.Name.Name
			}
			names[local] = true
		}
	}
	return names
}

// visitDefinitions calls visit with the body or value of each top-level function, variable and constant of a file.
func visitDefinitions(file *ast.File, visit func(name string, code ast.Node)) {
	ast.Inspect(file, func(n ast.Node) (descend bool) {
		switch n := n.(type) {
		case *ast.FuncDecl:
			if n.Body != nil {
				visit(n.Name.Name, n.Body)
			}
		case *ast.ValueSpec:
			for _, name := range n.Names {
				visit(name.Name, n)
			}
		default:
			return true
		}
		return false
	})
}

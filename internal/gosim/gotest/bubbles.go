package gotest

import (
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"path"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// parsed parses the test files of a package.
func parsed(names []string) (files []*ast.File, err error) {
	for _, name := range names {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution|parser.ParseComments)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return files, nil
}

// functions returns the names of the tests, fuzz tests and examples in some files that go test runs.
func functions(files []*ast.File) (names []string) {
	for _, f := range files {
		for _, d := range f.Decls {
			f, ok := d.(*ast.FuncDecl)
			if !ok || f.Recv != nil || f.Type.Params.NumFields() != 1 || f.Type.Results.NumFields() != 0 {
				continue
			}
			of, _ := f.Type.Params.List[0].Type.(*ast.StarExpr)
			if of == nil {
				continue
			}
			kind := ""
			switch t := of.X.(type) {
			case *ast.SelectorExpr:
				kind = t.Sel.Name
			case *ast.Ident: // testing is imported as .
				kind = t.Name
			}
			if kind == "T" && called(f.Name.Name, "Test") || kind == "F" && called(f.Name.Name, "Fuzz") {
				names = append(names, f.Name.Name)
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

// called reports whether a function has a name of a kind that go test runs, such as TestCache, but not Tester.
func called(name, kind string) bool {
	rest, ok := strings.CutPrefix(name, kind)
	first, _ := utf8.DecodeRuneInString(rest)
	return ok && (rest == "" || !unicode.IsLower(first))
}

// bubbles returns the functions of some test files that can open a bubble of testing/synctest: those that use one of
// the packages, and those that use such a function. It looks at names only, so it may return a few too many.
func bubbles(files []*ast.File, packages map[string]bool) map[string]bool {
	uses := map[string]map[string]bool{} // names that a declaration uses, by its own name
	opens := map[string]bool{}
	for _, file := range files {
		imported := map[string]bool{}
		for _, i := range file.Imports {
			if p, err := strconv.Unquote(i.Path.Value); err == nil && packages[p] {
				local := path.Base(p)
				if i.Name != nil {
					local = i.Name.Name
				}
				imported[local] = true
			}
		}
		for _, d := range file.Decls {
			for own, names := range declares(d) {
				if uses[own] == nil {
					uses[own] = map[string]bool{}
				}
				for n := range names {
					uses[own][n] = true
					opens[own] = opens[own] || imported[n] || imported["."]
				}
			}
		}
	}
	for more := true; more; {
		more = false
		for own, names := range uses {
			for n := range names {
				if !opens[own] && opens[n] {
					opens[own], more = true, true
				}
			}
		}
	}
	return opens
}

// declares returns the names that a function or variable uses, by its own name.
func declares(d ast.Decl) map[string]map[string]bool {
	all := map[string]map[string]bool{}
	add := func(own string, n ast.Node) {
		names := map[string]bool{}
		ast.Inspect(n, func(n ast.Node) bool {
			if id, ok := n.(*ast.Ident); ok {
				names[id.Name] = true
			}
			return true
		})
		all[own] = names
	}
	switch d := d.(type) {
	case *ast.FuncDecl:
		if d.Body != nil {
			add(d.Name.Name, d.Body)
		}
	case *ast.GenDecl:
		for _, s := range d.Specs {
			if v, ok := s.(*ast.ValueSpec); ok {
				for _, n := range v.Names {
					add(n.Name, v)
				}
			}
		}
	}
	return all
}

package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
)

// A mutant replaces one boolean expression, or deletes one statement.
type mutant struct {
	file        string
	line        int
	start, end  int // byte offsets of the original
	original    string
	replacement string // empty if the original is a statement that is deleted
}

// String returns the place and the change in one line.
func (m mutant) String() string {
	text := fmt.Sprintf("%s:%d: %.60s => %.60s", m.file, m.line, m.original, m.replacement)
	if m.replacement == "" {
		text += "(deleted)"
	}
	return strings.Join(strings.Fields(text), " ")
}

// pkg returns the directory of the package that the mutant is compiled into, or embedded in.
func (m mutant) pkg() string {
	if inStandardLibrary(m.file) {
		return overlayDir
	}
	return path.Dir(m.file)
}

// guarded returns code that behaves as the mutant if the expression on is true, and as the original otherwise.
func (m mutant) guarded(on string) string {
	if m.replacement == "" {
		return fmt.Sprintf("if !%s { %s }", on, m.original)
	}
	return fmt.Sprintf("(%s && (%s) || !%s && (%s))", on, m.replacement, on, m.original)
}

// findMutants returns the mutants of one source file: each condition of an if statement negated, each && and || reduced
// to either operand, each < <= > >= moved by one, and each assignment or call statement deleted.
func findMutants(name string, source []byte) ([]mutant, error) {
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, name, source, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil || ast.IsGenerated(file) {
		return nil, err
	}
	offset := fset.File(file.Pos()).Offset
	text := func(n ast.Node) string { return string(source[offset(n.Pos()):offset(n.End())]) }
	var mutants []mutant
	add := func(n ast.Node, replacement string) {
		line := fset.Position(n.Pos()).Line
		mutants = append(mutants, mutant{name, line, offset(n.Pos()), offset(n.End()), text(n), replacement})
	}
	addDeletions := func(statements []ast.Stmt) {
		for _, s := range statements {
			if deletable(s) {
				add(s, "")
			}
		}
	}
	boundary := map[token.Token]string{token.LSS: " <= ", token.LEQ: " < ", token.GTR: " >= ", token.GEQ: " > "}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.GenDecl:
			// Skip constants. A mutant is turned on at run time (see guarded), so it cannot be part of one.
			return n.Tok != token.CONST
		case *ast.IfStmt:
			add(n.Cond, "!("+text(n.Cond)+")")
		case *ast.BinaryExpr:
			if n.Op == token.LAND || n.Op == token.LOR {
				add(n, text(n.X))
				add(n, text(n.Y))
			} else if op, ok := boundary[n.Op]; ok {
				add(n, text(n.X)+op+text(n.Y))
			}
		case *ast.BlockStmt:
			addDeletions(n.List)
		case *ast.CaseClause:
			addDeletions(n.Body)
		}
		return true
	})
	return mutants, nil
}

// deletable reports whether s has an effect, and whether the program still compiles if s is made conditional. It would
// not if s declared a variable, or if s were a panic that ends a function.
func deletable(s ast.Stmt) bool {
	switch s := s.(type) {
	case *ast.AssignStmt:
		return s.Tok != token.DEFINE
	case *ast.IncDecStmt:
		return true
	case *ast.ExprStmt:
		call, ok := s.X.(*ast.CallExpr)
		if !ok {
			return false
		}
		name, ok := call.Fun.(*ast.Ident)
		return !ok || name.Name != "panic"
	}
	return false
}

// sample draws up to n mutants that do not overlap, so that all can be compiled into the code together.
func sample(all []mutant, n int, rng *rand.Rand) (chosen []mutant) {
	for _, i := range rng.Perm(len(all)) {
		if len(chosen) == n {
			break
		}
		m := all[i]
		overlaps := func(c mutant) bool { return c.file == m.file && c.start < m.end && m.start < c.end }
		if !slices.ContainsFunc(chosen, overlaps) {
			chosen = append(chosen, m)
		}
	}
	return chosen
}

// withSwitches returns the source of the file name, rewritten so that each of its mutants can be switched on at run
// time. The code of a mutant is guarded by a call On(id), where id is its index in mutants.
func withSwitches(name string, source []byte, mutants []mutant) (string, error) {
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, name, source, parser.PackageClauseOnly)
	if err != nil {
		return "", err
	}
	var ids []int
	for id, m := range mutants {
		if m.file == name {
			ids = append(ids, id)
		}
	}
	// Replacing from the end keeps the offsets of the earlier mutants valid.
	slices.SortFunc(ids, func(a, b int) int { return mutants[b].start - mutants[a].start })
	// The function On comes from a package of its own. The patched standard library cannot import that, and uses a copy
	// in package runtime.
	isOn, importDecl := "mutantswitch.On(%d)", `; import "gyre/`+switchDir+`"`
	if path.Dir(name) == runtimeDir {
		isOn, importDecl = "On(%d)", ""
	} else if inStandardLibrary(name) {
		importDecl = `; import mutantswitch "runtime"`
	}
	text := string(source)
	for _, id := range ids {
		m := mutants[id]
		text = text[:m.start] + m.guarded(fmt.Sprintf(isOn, id)) + text[m.end:]
	}
	afterPackageName := fset.Position(file.Name.End()).Offset
	return text[:afterPackageName] + importDecl + text[afterPackageName:], nil
}

package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"math/rand/v2"
	"path"
	"slices"
	"strings"

	"gyre/internal/mutation"
)

// A mutant replaces one boolean expression, or deletes one statement.
type mutant struct {
	ast.Node    // the original
	file        *mutation.File
	replacement string // empty if the original is a statement that is deleted
}

// String returns the place and the change in one line.
func (m mutant) String() string {
	text := fmt.Sprintf("%s:%d: %.60s => %.60s", m.file.Path, m.file.Line(m.Pos()), m.file.Text(m), m.replacement)
	if m.replacement == "" {
		text += "(deleted)"
	}
	return strings.Join(strings.Fields(text), " ")
}

// pkg returns the directory of the package that the mutant is compiled into, or embedded in.
func (m mutant) pkg() string {
	if mutation.InStandardLibrary(m.file.Path) {
		return mutation.OverlayDir
	}
	return path.Dir(m.file.Path)
}

// guarded returns code that behaves as the mutant if the expression on is true, and as the original otherwise.
func (m mutant) guarded(on string) string {
	if m.replacement == "" {
		return fmt.Sprintf("if !%s { %s }", on, m.file.Text(m))
	}
	return fmt.Sprintf("(%s && (%s) || !%s && (%s))", on, m.replacement, on, m.file.Text(m))
}

// findMutants returns the mutants of one source file: each condition of an if statement negated, each && and || reduced
// to either operand, each < <= > >= moved by one, and each assignment or call statement deleted.
func findMutants(name string, source []byte) ([]mutant, error) {
	file, err := mutation.Parse(name, string(source))
	if err != nil || ast.IsGenerated(file.File) {
		return nil, err
	}
	text := file.Text
	var mutants []mutant
	add := func(n ast.Node, replacement string) { mutants = append(mutants, mutant{n, file, replacement}) }
	addDeletions := func(statements []ast.Stmt) {
		for _, s := range statements {
			if deletable(s) {
				add(s, "")
			}
		}
	}
	boundary := map[token.Token]string{token.LSS: " <= ", token.LEQ: " < ", token.GTR: " >= ", token.GEQ: " > "}
	ast.Inspect(file.File, func(n ast.Node) bool {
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
		overlaps := func(c mutant) bool { return c.file == m.file && c.Pos() < m.End() && m.Pos() < c.End() }
		if !slices.ContainsFunc(chosen, overlaps) {
			chosen = append(chosen, m)
		}
	}
	return chosen
}

// schemaOf returns the schema in which each mutant has its index as its number.
func schemaOf(mutants []mutant) (s mutation.Schema) {
	for _, m := range mutants {
		s = append(s, []mutation.Edit{{File: m.file, From: m.Pos(), To: m.End(), Guarded: m.guarded}})
	}
	return s
}

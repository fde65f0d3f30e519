package gotest

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/gosim/overlay"
)

// naked says which variable is used without synchronisation, and where. The places are addresses in the test binary.
func (p *Package) naked(places [2]uint64) string {
	table, err := overlay.Symbols(p.binary)
	if err != nil {
		return "a variable is used without a lock"
	}
	var at, written []string
	var names [][]string
	for _, pc := range places {
		if pc == 0 {
			at = append(at, "an atomic operation")
			continue
		}
		file, line, _ := table.PCToLine(pc - 1) // the address is that of the next instruction
		w, n := variables(file, line)
		at = append(at, fmt.Sprintf("%s:%d", filepath.Base(file), line))
		written, names = append(written, w...), append(names, n)
	}
	written = slices.DeleteFunc(written, func(v string) bool {
		return slices.ContainsFunc(names, func(n []string) bool { return !slices.Contains(n, lastName(v)) })
	})
	what := "a variable"
	written = slices.CompactFunc(written, func(a, b string) bool { return lastName(a) == lastName(b) })
	if len(written) == 1 && len(names) == len(places) { // one line writes it, and both name it
		what = written[0]
	}
	if at[0] == at[1] {
		return fmt.Sprintf("%s uses %s without a lock", at[0], what)
	}
	return fmt.Sprintf("%s and %s use %s without a lock", at[0], at[1], what)
}

// lastName returns n of c.n.
func lastName(variable string) string { return variable[strings.LastIndexAny(variable, ".*")+1:] }

// variables returns what a line of a file assigns to, and all names in it.
func variables(file string, line int) (written, names []string) {
	set := token.NewFileSet()
	tree, err := parser.ParseFile(set, file, nil, parser.SkipObjectResolution)
	if err != nil {
		return nil, nil
	}
	var targets []ast.Expr
	for n := range ast.Preorder(tree) {
		if set.Position(n.Pos()).Line != line {
			continue
		}
		switch n := n.(type) {
		case *ast.Ident:
			names = append(names, n.Name)
		case *ast.IncDecStmt:
			targets = append(targets, n.X)
		case *ast.AssignStmt:
			if n.Tok != token.DEFINE {
				targets = append(targets, n.Lhs...)
			}
		}
	}
	for _, x := range targets {
		if element, ok := x.(*ast.IndexExpr); ok {
			x = element.X
		}
		if name := types.ExprString(x); name != "_" {
			written = append(written, name)
		}
	}
	return written, names
}

package exhaustive

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"gyre/internal/gosim/dpor"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/overlay"
)

// describeDataRace returns a phrase for the report that says where a data race is and, if the source makes it clear, on
// which variable.
func describeDataRace(p *build.Package, race *dpor.DataRace) string {
	table, err := overlay.Symbols(cmp.Or(p.FullBinary, p.Binary))
	if err != nil {
		return "it has a data race"
	}
	var positions []string // file:line of each of the two accesses
	var written []string   // the expressions that either line assigns to
	var names [][]string   // the identifiers on each line
	for _, access := range race {
		file, line, _ := table.PCToLine(access.PC - 1) // the address is that of the next instruction
		w, n := namesOnLine(file, line)
		positions = append(positions, fmt.Sprintf("%s:%d", p.DisplayPath(file), line))
		written, names = append(written, w...), append(names, n)
	}

	what := "data race"
	if variables := sharedVariables(written, names); len(variables) == 1 {
		what += " on " + variables[0]
	}
	// Two atomic operations that race are no bug of the program, but a limit of the search.
	if isAtomic(race[0]) && isAtomic(race[1]) {
		what = "the search cannot reorder atomic operations inside the standard library: they race"
	}
	if positions[0] == positions[1] {
		return fmt.Sprintf("%s at %s", what, positions[0])
	}
	return fmt.Sprintf("%s between %s and %s", what, positions[0], positions[1])
}

// sharedVariables returns those of the written expressions, such as c.count, whose last name occurs on each of the
// lines. A line is given as its identifiers. Neighboring expressions with the same last name count once.
func sharedVariables(written []string, lines [][]string) []string {
	for _, identifiers := range lines {
		written = slices.DeleteFunc(written, func(v string) bool { return !slices.Contains(identifiers, lastName(v)) })
	}
	return slices.CompactFunc(written, func(a, b string) bool { return lastName(a) == lastName(b) })
}

func isAtomic(a dpor.Access) bool {
	return a.LibraryAtomic || a.Op == dpor.Reads || a.Op == dpor.Writes
}

// lastName returns the last identifier of an expression, such as n for c.n.
func lastName(variable string) string { return variable[strings.LastIndexAny(variable, ".*")+1:] }

// callsLibrary reports whether n calls a method or a function of another package.
func callsLibrary(n ast.Node) bool {
	for inner := range ast.Preorder(n) {
		if call, ok := inner.(*ast.CallExpr); ok {
			if _, ok := call.Fun.(*ast.SelectorExpr); ok {
				return true
			}
		}
	}
	return false
}

// namesOnLine parses a Go file and returns the expressions that one line assigns to, and all identifiers on that
// line. An assignment to an element counts as one to the slice or map. Both are nil if the file cannot be parsed.
func namesOnLine(file string, line int) (written, names []string) {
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
			// If the value comes from a library, the race may be inside that, and not on the assigned variable.
			if n.Tok != token.DEFINE && !callsLibrary(n) {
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

package program

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/gosim/overlay"
)

// lurking returns the assertions in the sources of a program. The SDK tells only of those that a run has reached, so
// without this nobody would know of the others. Where the sources are gone, it returns none.
func lurking(program string) (all []Assertion) {
	for _, file := range sources(program) {
		text, err := os.ReadFile(file)
		if err != nil || !bytes.Contains(text, []byte(sdk+"/assert")) {
			continue
		}
		files := token.NewFileSet()
		tree, err := parser.ParseFile(files, file, text, parser.SkipObjectResolution)
		if err != nil {
			continue
		}
		name := "assert"
		for _, i := range tree.Imports {
			if i.Name != nil && i.Path.Value == strconv.Quote(sdk+"/assert") {
				name = i.Name.Name
			}
		}
		ast.Inspect(tree, func(n ast.Node) bool {
			if a, ok := assertion(n, name); ok {
				at := files.Position(n.Pos())
				a.Place = fmt.Sprintf("%s:%d", path.Join(path.Base(path.Dir(file)), path.Base(file)), at.Line)
				all = append(all, a)
			}
			return true
		})
	}
	return all
}

// assertion reads a call of the package with that name. Its message is the first argument that is a text.
func assertion(n ast.Node, name string) (a Assertion, ok bool) {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return a, false
	}
	f, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return a, false
	}
	if of, ok := f.X.(*ast.Ident); !ok || of.Name != name {
		return a, false
	}
	for _, a.Kind = range []string{"AlwaysOrUnreachable", "Always", "Sometimes", "Reachable", "Unreachable", ""} {
		if strings.HasPrefix(f.Sel.Name, a.Kind) {
			break
		}
	}
	for _, arg := range call.Args {
		if text, ok := arg.(*ast.BasicLit); ok && text.Kind == token.STRING && a.Kind != "" {
			a.Message, _ = strconv.Unquote(text.Value)
			return a, true
		}
	}
	return a, false
}

// sources returns the files from which a program was built.
func sources(program string) []string {
	table, err := overlay.Symbols(program)
	if err != nil {
		return nil
	}
	return slices.Sorted(maps.Keys(table.Files))
}

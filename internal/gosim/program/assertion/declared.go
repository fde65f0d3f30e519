package assertion

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/gosim/overlay"
)

// Declared parses the source files of an executable and returns its Antithesis assertions. The SDK
// reports only assertions that a run reaches, so unreached ones would otherwise go unnoticed. Source files that no
// longer exist are skipped.
func Declared(program string) (all []Assertion) {
	files, _ := overlay.SourceFiles(program) // A run reports a program that cannot be read.
	slices.Sort(files)
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil || !bytes.Contains(text, []byte(sdkModule+"/assert")) {
			continue
		}
		fset := token.NewFileSet()
		tree, err := parser.ParseFile(fset, file, text, parser.SkipObjectResolution)
		if err != nil {
			continue
		}
		importName := "assert"
		for _, spec := range tree.Imports {
			if spec.Name != nil && spec.Path.Value == strconv.Quote(sdkModule+"/assert") {
				importName = spec.Name.Name
			}
		}
		ast.Inspect(tree, func(n ast.Node) bool {
			if a, ok := parseAssertCall(n, importName); ok {
				at := fset.Position(n.Pos())
				a.Place = fmt.Sprintf("%s:%d", path.Join(path.Base(path.Dir(file)), path.Base(file)), at.Line)
				all = append(all, a)
			}
			return true
		})
	}
	return all
}

// IsInOwnSource reports whether the assertions of the SDK are imported by a source file of an executable that is
// neither in the module cache nor vendored.
func IsInOwnSource(program string) bool {
	files, _ := overlay.SourceFiles(program) // A run reports a program that cannot be read.
	return slices.ContainsFunc(files, func(file string) bool {
		if strings.Contains(file, "@v") || strings.Contains(file, "/vendor/") {
			return false
		}
		text, _ := os.ReadFile(file)
		return bytes.Contains(text, []byte(strconv.Quote(sdkModule+"/assert")))
	})
}

// parseAssertCall recognizes a call to an assertion function of the package imported as name. The kind comes from
// the prefix of the function's name, and the message is the first string literal among the arguments.
func parseAssertCall(n ast.Node, name string) (a Assertion, ok bool) {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return a, false
	}
	selector, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return a, false
	}
	if pkg, ok := selector.X.(*ast.Ident); !ok || pkg.Name != name {
		return a, false
	}
	for _, kind := range []string{"AlwaysOrUnreachable", "Always", "Sometimes", "Reachable", "Unreachable"} {
		if strings.HasPrefix(selector.Sel.Name, kind) {
			a.Kind = kind
			break
		}
	}
	for _, arg := range call.Args {
		if literal, ok := arg.(*ast.BasicLit); ok && literal.Kind == token.STRING && a.Kind != "" {
			a.Message, _ = strconv.Unquote(literal.Value)
			return a, true
		}
	}
	return a, false
}

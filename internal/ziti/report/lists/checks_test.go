package lists

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/drill"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/suite"
	"gyre/model"
	"gyre/scenarios/play"
)

func requireListed(t *testing.T, names []string) {
	t.Helper()
	list, _ := Containing("no-spin")
	for _, name := range names {
		if items := matching(list.Items(), name); len(items) != 1 || items[0].Text == "" {
			t.Errorf("gyre list %s must say once what %s demands, and has %v", list.Name, name, items)
		}
	}
}

// An observation names the checks that a run passes too, so one run of each algorithm shows all of them.
func TestEveryCheckOfAComparisonIsListed(t *testing.T) {
	for _, a := range []model.Algorithm{model.Newest(), model.GossipAlgorithm()} {
		all, err := judge.InProcess(a, play.Run)(t.Context(), []compare.Case{suite.Drill(1)})
		check.Must(t, err)
		names := slices.AppendSeq(all[0].Holds, maps.Keys(all[0].Failures))
		check.Equal(t, a.Name+" has checked no-spin", slices.Contains(names, "no-spin"), true)
		requireListed(t, names)
	}
}

// No run shows all failures of a drill, so this reads their names from its source.
func TestEveryFailureOfADrillIsListed(t *testing.T) {
	paths, err := filepath.Glob("../../campaign/drill/*.go")
	check.Must(t, err)
	names := map[string]bool{}
	for _, path := range slices.DeleteFunc(paths, func(path string) bool { return strings.HasSuffix(path, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		check.Must(t, err)
		for node := range ast.Preorder(file) {
			if literal, ok := nameOfFailure(node).(*ast.BasicLit); ok {
				name, _ := strconv.Unquote(literal.Value)
				names[name] = true
			}
		}
	}
	found := slices.Sorted(maps.Keys(names))
	requireListed(t, found)
	check.Equal(t, "the failures in the source", found,
		slices.Sorted(slices.Values(append([]string{compare.Undecided}, drill.LimitNames...))))
}

// nameOfFailure returns the first argument of a call of failure, or the value of a field Name.
func nameOfFailure(node ast.Node) ast.Expr {
	is := func(e ast.Expr, name string) bool {
		id, ok := e.(*ast.Ident)
		return ok && id.Name == name
	}
	if call, ok := node.(*ast.CallExpr); ok && is(call.Fun, "failure") {
		return call.Args[0]
	}
	if field, ok := node.(*ast.KeyValueExpr); ok && is(field.Key, "Name") {
		return field.Value
	}
	return nil
}

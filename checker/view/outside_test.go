package view_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"regexp"
	"testing"

	"gyre/internal/testkit/check"
)

// The view has to know what each fault prevents. If it ignored one, correct algorithms would miss their deadlines.
func TestViewKnowsEveryKindOfFault(t *testing.T) {
	declarations, err := os.ReadFile("../../sim/outside.go")
	check.Must(t, err)
	file, err := parser.ParseFile(token.NewFileSet(), "network.go", nil, 0)
	check.Must(t, err)
	handled := map[string]bool{}
	for node := range ast.Preorder(file) {
		if clause, ok := node.(*ast.CaseClause); ok {
			for _, value := range clause.List {
				handled[types.ExprString(value)] = true
			}
		}
	}
	kinds := regexp.MustCompile(`(\w+) +OutsideKind = `).FindAllStringSubmatch(string(declarations), -1)
	if len(kinds) == 0 {
		t.Fatal("sim/outside.go declares no kind of fault")
	}
	for _, kind := range kinds {
		if name := "sim." + kind[1]; !handled[name] {
			t.Errorf("add a case for %s to View.Outside, in checker/view/network.go: it has to record whether the fault "+
				"stays in force, and what it cuts or delays", name)
		}
	}
}

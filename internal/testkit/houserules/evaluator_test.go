package houserules

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"slices"
	"strconv"
	"testing"
)

const evaluator = "internal/ziti/campaign/judge"

// stepsOfAVerdict are the functions that stand between a run of the model and its verdict, by package.
var stepsOfAVerdict = map[string][]string{
	"gyre/internal/ziti/campaign/excuse":      {"Test"},
	"gyre/internal/ziti/campaign/attribution": {"Violations", "Bugs"},
	"gyre/internal/ziti/study/doubt":          {"Violations", "Races"},
}

// callersBesidesTheEvaluator has the reason for each file that takes such a step, or asks porcupine, by itself.
var callersBesidesTheEvaluator = map[string]string{
	"internal/ziti/campaign/explanation/failure.go: CrossCheck": "quotes porcupine about a failure that has its verdict",
	"internal/ziti/campaign/corpus/witness.go: CrossCheck":      "refuses to save a violation that porcupine contradicts",
}

func TestOnlyTheEvaluatorTakesTheStepsOfAVerdict(t *testing.T) {
	unused := maps.Clone(callersBesidesTheEvaluator)
	for dir, files := range goFiles(t) {
		if within(dir, []string{evaluator, "internal/gosim"}) { // The second has no model, but a CrossCheck of its own.
			continue
		}
		for name, text := range files {
			for _, step := range stepsIn(t, name, text) {
				use := name + ": " + step
				delete(unused, use)
				if callersBesidesTheEvaluator[use] == "" {
					t.Errorf("%s is a step of a verdict: get that from %s", use, evaluator)
				}
			}
		}
	}
	for use := range unused {
		t.Errorf("%s is gone: remove it from callersBesidesTheEvaluator", use)
	}
}

// stepsIn returns the names of the steps of a verdict that a file refers to.
func stepsIn(t *testing.T, name, text string) (steps []string) {
	f, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	byName := map[string][]string{}
	for _, spec := range f.Imports {
		imported, _ := strconv.Unquote(spec.Path.Value)
		local := path.Base(imported)
		if spec.Name != nil {
			local = spec.Name.Name
		}
		byName[local] = stepsOfAVerdict[imported]
	}
	for n := range ast.Preorder(f) {
		if s, ok := n.(*ast.SelectorExpr); ok {
			pkg, isName := s.X.(*ast.Ident)
			if s.Sel.Name == "CrossCheck" || isName && slices.Contains(byName[pkg.Name], s.Sel.Name) {
				steps = append(steps, s.Sel.Name)
			}
		}
	}
	return steps
}

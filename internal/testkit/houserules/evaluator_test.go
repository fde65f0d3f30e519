package houserules

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path"
	"slices"
	"strconv"
	"testing"
)

const evaluator = "internal/ziti/campaign/judge"

// stepsOfAVerdict are the functions that stand between a run of the model and its verdict, by package.
var stepsOfAVerdict = map[string][]string{
	"gyre/internal/ziti/campaign/excuse":      {"Test", "Separate"},
	"gyre/internal/ziti/campaign/attribution": {"Violations", "Bugs"},
	"gyre/internal/ziti/campaign/doubt":       {"Violations", "Races"},
}

// callersBesidesTheEvaluator has the reason for each file that takes such a step, asks porcupine, or keeps the outcome of
// play.Run by itself.
var callersBesidesTheEvaluator = map[string]string{
	"internal/ziti/campaign/explanation/report.go: CrossCheck": "quotes porcupine about a failure that has its verdict",
	"internal/ziti/campaign/corpus/witness.go: CrossCheck":     "refuses to save a violation that porcupine contradicts",
	"internal/ziti/campaign/samecause/alone.go: Bugs":          "keeps further bugs out of a failure that has its verdict",

	"cmd/gyre/internal/openziti/trace.go: play.Run":             "prints the events of a run without checks",
	"gyretest/search.go: play.Run":                              "counts the events of the evaluator's runs",
	"gyretest/subject.go: play.Run":                             "records the trace of a failure that has its verdict",
	"internal/ziti/campaign/corpus/trace.go: play.Run":          "records the trace of a failure that has its verdict",
	"internal/ziti/campaign/explanation/replay.go: play.Run":    "describes a failure that has its verdict",
	"internal/ziti/campaign/probe/probe.go: play.Run":           "compares the runs of the two rafts, without checks",
	"internal/ziti/campaign/regression/save.go: play.Run":       "saves a failure that has its verdict",
	"internal/ziti/campaign/shrinkfile/shrinkfile.go: play.Run": "saves and resumes a failure that has its verdict",
	"internal/ziti/campaign/small/list.go: play.Run":            "tells steps apart by their runs, without checks",
	"internal/ziti/campaign/doubt/trials.go: play.Run":          "caches the evaluator's runs",
	"internal/ziti/study/certificate/verify.go: play.Run":       "must not depend on the checks",
	"internal/ziti/study/exhaust/exhaust.go: play.Run":          "tries orders, which fit no other scenario",
	"internal/ziti/study/catalogue/catalogue.go: play.Run":      "compares a run with and without one documented bug",
	"internal/ziti/clusterlog/reproduce/reproduce.go: play.Run": "compares a run with a real cluster",
	"internal/ziti/upstream/calibrate/cluster.go: play.Run":     "compares a run with a real cluster",
	"internal/ziti/upstream/processlog/observe.go: play.Run":    "compares a run with the logs of real processes",
	"internal/ziti/upstream/realcode/world.go: play.Run":        "compares a run with the real code",
}

func TestOnlyTheEvaluatorTakesTheStepsOfAVerdict(t *testing.T) {
	unused := maps.Clone(callersBesidesTheEvaluator)
	for dir, files := range goFiles(t) {
		if within(dir, []string{evaluator, "internal/ziti/testkit"}) || !within(dir, []string{"cmd", "gyretest", "internal/ziti"}) {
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
	const planted = `package p; func f() { _, err := play.Run(p, o); out, _ := play.Run(p, o); return play.Run(p, o) }`
	if steps := stepsIn(t, "planted.go", planted); len(steps) != 1 {
		t.Errorf("found %q in a file that keeps one outcome", steps)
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
		if a, ok := n.(*ast.AssignStmt); ok && types.ExprString(a.Lhs[0]) != "_" {
			if call, ok := a.Rhs[0].(*ast.CallExpr); ok && types.ExprString(call.Fun) == "play.Run" {
				steps = append(steps, "play.Run")
			}
		}
		if s, ok := n.(*ast.SelectorExpr); ok {
			pkg, isName := s.X.(*ast.Ident)
			if s.Sel.Name == "CrossCheck" || isName && slices.Contains(byName[pkg.Name], s.Sel.Name) {
				steps = append(steps, s.Sel.Name)
			}
		}
	}
	return steps
}

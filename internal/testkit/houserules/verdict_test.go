package houserules

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"regexp"
	"strings"
	"testing"
)

// decideVerdicts has the directories whose code decides whether a failure of the model counts.
var decideVerdicts = []string{"checker", "gyretest", "internal/ziti/campaign", "internal/ziti/trial"}

// namesBugs has the reason for each file among those that may have the number of a bug.
var namesBugs = map[string]string{
	"internal/ziti/campaign/attribution/titles.go":   "is the table of the names of fixed bugs",
	"internal/ziti/campaign/attribution/diagnose.go": "names the bug of an old release in a report",
	"internal/ziti/campaign/doubt/faults.go":         "is the table of the faults that the model does not simulate",
	"internal/ziti/campaign/doubt/gaps.go":           "is the table of the gaps of the model, by version",
	"internal/ziti/campaign/doubt/latent.go":         "switches on the races that the model leaves to luck",
	"internal/ziti/campaign/drill/moves.go":          "lists the bugs that drills provoke",
	"internal/ziti/campaign/fuzz/extras.go":          "chooses what is searched",
	"internal/ziti/campaign/judge/control.go":        "is about users' registries, which only a name excuses",
}

var bugNumber = regexp.MustCompile(`\b[BS][0-9]{2}\b`)

func TestNoCodeThatDecidesAVerdictHasTheNumberOfABug(t *testing.T) {
	unused := maps.Clone(namesBugs)
	for dir, files := range goFiles(t) {
		if !within(dir, decideVerdicts) || strings.Contains(dir, "/testdata") {
			continue
		}
		for name, text := range files {
			numbers := bugNumbersIn(t, name, text)
			if numbers != nil && namesBugs[name] == "" {
				t.Errorf("%s has %s: compare runs, or correct the model, a check or a fix", name, strings.Join(numbers, ", "))
			} else if numbers != nil {
				delete(unused, name)
			}
		}
	}
	for name := range unused {
		t.Errorf("%s has no number of a bug: remove it from namesBugs", name)
	}
	const planted = `package p
		const a, b, c = model.Suspect(11), model.B24, "S03" // S09
		const d model.Suspect = 9
		var e = move{provokes: "S33"}`
	if got := bugNumbersIn(t, "planted.go", planted); len(got) != 4 {
		t.Errorf("found %q in a file that has four", got)
	}
}

// bugNumbersIn returns the numbers of bugs in the code of a file. It leaves out the bugs that a drill says it provokes,
// which are a part of its saved limits.
func bugNumbersIn(t *testing.T, name, text string) (found []string) {
	f, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	isBugType := func(e ast.Expr) bool {
		return e != nil && (types.ExprString(e) == "model.Suspect" || types.ExprString(e) == "model.Bug")
	}
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.KeyValueExpr:
			return types.ExprString(n.Key) != "provokes"
		case *ast.BasicLit:
			found = append(found, bugNumber.FindAllString(n.Value, -1)...)
		case *ast.Ident:
			found = append(found, bugNumber.FindAllString(n.Name, -1)...)
		case *ast.CallExpr:
			if isBugType(n.Fun) {
				found = append(found, types.ExprString(n))
			}
		case *ast.ValueSpec:
			if isBugType(n.Type) && n.Values != nil {
				found = append(found, n.Names[0].Name)
			}
		}
		return true
	})
	return found
}

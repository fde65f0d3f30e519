package deciding_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/deciding"
	"gyre/internal/ziti/study/catalogue"
	"gyre/model"
	"gyre/scenarios/play"
)

const root = "../../../../"

// switchOf returns the name of the switch that an expression such as model.B24 or model.Suspect(4) stands for, or "".
// typ is the declared type of a constant, or nil.
func switchOf(typ, value ast.Expr) string {
	if call, ok := value.(*ast.CallExpr); ok && len(call.Args) == 1 {
		typ, value = call.Fun, call.Args[0]
	}
	if s, ok := value.(*ast.SelectorExpr); ok && regexp.MustCompile(`^B\d\d$`).MatchString(s.Sel.Name) {
		return s.Sel.Name
	}
	s, _ := typ.(*ast.SelectorExpr)
	if number, ok := value.(*ast.BasicLit); ok && s != nil && s.Sel.Name == "Suspect" {
		return fmt.Sprintf("S%02s", number.Value)
	}
	return ""
}

// changedFunctions reads the model's source, and returns the functions that name a switch, as "S11 file function".
func changedFunctions(t *testing.T) map[string]bool {
	files, constants := map[string]*ast.File{}, map[string]string{}
	check.Must(t, filepath.WalkDir(root+"model", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		files[strings.TrimPrefix(filepath.ToSlash(path), root)] = file
		for node := range ast.Preorder(file) {
			if spec, ok := node.(*ast.ValueSpec); ok && len(spec.Values) == 1 {
				constants[file.Name.Name+"."+spec.Names[0].Name] = switchOf(spec.Type, spec.Values[0])
			}
		}
		return err
	}))
	changed := map[string]bool{}
	for path, file := range files {
		for _, decl := range file.Decls {
			f, ok := decl.(*ast.FuncDecl)
			for node := range ast.Preorder(decl) {
				if id, isName := node.(*ast.Ident); ok && isName {
					changed[constants[file.Name.Name+"."+id.Name]+" "+path+" "+f.Name.Name] = true
				} else if e, isExpr := node.(ast.Expr); ok && isExpr {
					changed[switchOf(nil, e)+" "+path+" "+f.Name.Name] = true
				}
			}
		}
	}
	return changed
}

// For a documented bug the answer is known: the line has to be in a function that its fix changes.
func TestEventOfEachBugIsInAFunctionThatItsFixChanges(t *testing.T) {
	longtest.AtNight(t, "it runs the scenario of each documented bug four times")
	changed, named, all := changedFunctions(t), 0, 0
	try := func(bug string, failed *play.Outcome, about verdict.Subject) {
		e := deciding.ForBugs(failed, about, bug)
		t.Logf("%s: %s", bug, strings.Join(e.Lines(200), "\n"))
		all++
		switch {
		case e == nil || e.File == "":
		case changed[bug+" "+e.File+" "+e.Function]:
			named++
		default:
			t.Errorf("the fix of %s does not change %s in %s", bug, e.Function, e.File)
		}
	}
	for _, bug := range catalogue.OpenBugs().Bugs {
		if bug.Shows != "" && bug.FixedBy == "" {
			d, err := catalogue.Demonstrate(bug)
			check.Must(t, err)
			about, _ := d.Harm()
			try(bug.Name, d.Buggy, about)
		}
	}
	for _, bug := range model.Catalogue() {
		if len(bug.Releases) > 0 && bug.Scenario != "" && !bug.Cure {
			shown, err := catalogue.Show(bug)
			check.Must(t, err)
			try(bug.Bug.String(), shown.With, shown.With.Report.Verdict(bug.Property).Subject)
		}
	}
	t.Logf("%d of %d bugs get a line", named, all)
	if 10*named < 9*all {
		t.Error("want nine in ten")
	}
}

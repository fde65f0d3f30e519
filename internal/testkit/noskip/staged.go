package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/testkit/longtest"
)

// These are the names of package longtest, by the stage in which they begin to act differently.
var (
	ofNoStage = []string{"OlderGo", "Variable", "NightVariable"}
	ofMerge   = []string{"BeforeMerge", "On", "Or", "Every"}
	ofNight   = []string{"AtNight", "IsNight", "OrAtNight", "NightNumber", "Tonight"}
	ofWeek    = []string{"Weekly"}
)

// sameAsBefore has, for each stage, the names of package longtest that act there as they do in the stage before it.
var sameAsBefore = map[longtest.Stage][]string{
	longtest.Merge: slices.Concat(ofNoStage, ofNight, ofWeek),
	longtest.Night: slices.Concat(ofNoStage, ofMerge, ofWeek),
	longtest.Week:  slices.Concat(ofNoStage, ofMerge, ofNight),
}

// A selector finds the tests that may do more in a stage than in the one before it: those that can reach a function of
// package longtest that tells the two apart. It follows names and not types, so it may select a test too many.
type selector struct {
	root, module string
	stage        longtest.Stage
	helpers      map[string]map[string]bool // the result of dependentNames for packages of helpers, by import path
}

// stagedTests returns those of the declared tests of a directory.
func (s *selector) stagedTests(dir string) ([]string, error) {
	all, err := declaredTests(dir)
	if err != nil {
		return nil, err
	}
	dependent, err := s.dependentNames(dir, true)
	if err != nil || dependent["init"] || dependent["TestMain"] { // These may set variables for any test.
		return all, err
	}
	return slices.DeleteFunc(all, func(name string) bool { return !dependent[name] }), nil
}

// dependentNames returns the names of the declarations in the test files of dir, or in its other files, that depend on
// the stage.
func (s *selector) dependentNames(dir string, ofTests bool) (map[string]bool, error) {
	paths, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		return nil, err
	}
	dependent, users := map[string]bool{}, map[string][]string{}
	for _, name := range paths {
		if strings.HasSuffix(name, "_test.go") != ofTests {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		dependsOn, err := s.importedDependence(file)
		if err != nil {
			return nil, err
		}
		eachDeclaration(file, func(name string, declaration ast.Node) {
			for node := range ast.Preorder(declaration) {
				if id, ok := node.(*ast.Ident); ok {
					users[id.Name] = append(users[id.Name], name)
				} else if e, ok := node.(*ast.SelectorExpr); ok && dependsOn(name, e) {
					dependent[name] = true
				}
			}
		})
	}
	for queue := slices.Collect(maps.Keys(dependent)); len(queue) > 0; queue = queue[1:] {
		for _, user := range users[queue[0]] {
			if !dependent[user] {
				dependent[user], queue = true, append(queue, user)
			}
		}
	}
	return dependent, nil
}

// importedDependence returns a function that reports whether an expression in a declaration of the file names something
// of another package that depends on the stage.
func (s *selector) importedDependence(file *ast.File) (func(declaration string, e *ast.SelectorExpr) bool, error) {
	imported := map[string]bool{}
	for _, spec := range file.Imports {
		pkg, _ := strconv.Unquote(spec.Path.Value) // The parser has checked it.
		dir, isOurs := strings.CutPrefix(pkg, s.module+"/")
		isHelper := strings.Contains(dir, "testkit/") || strings.HasSuffix(dir, "/cmdtest")
		if !isOurs || !isHelper || path.Base(dir) == "longtest" {
			continue
		}
		if s.helpers[pkg] == nil {
			names, err := s.dependentNames(filepath.Join(s.root, dir), false)
			if err != nil {
				return nil, err
			}
			s.helpers[pkg] = names
		}
		maps.Copy(imported, s.helpers[pkg])
	}
	return func(declaration string, e *ast.SelectorExpr) bool {
		if pkg, ok := e.X.(*ast.Ident); ok && pkg.Name == "longtest" {
			return !slices.Contains(sameAsBefore[s.stage], e.Sel.Name)
		}
		return imported[e.Sel.Name] && declaration != "TestMain" // A helper cannot set the variables of a test.
	}, nil
}

// eachDeclaration calls do for each function, method, variable and constant at the top level of a file.
func eachDeclaration(file *ast.File, do func(name string, declaration ast.Node)) {
	for _, declaration := range file.Decls {
		switch d := declaration.(type) {
		case *ast.FuncDecl:
			do(d.Name.Name, d)
		case *ast.GenDecl:
			for _, spec := range d.Specs {
				if values, ok := spec.(*ast.ValueSpec); ok {
					for _, name := range values.Names {
						do(name.Name, values)
					}
				}
			}
		}
	}
}

// newSelector returns a selector for the current stage and the module in the directory root.
func newSelector(root string) (*selector, error) {
	module, err := modulePath(root)
	return &selector{root, module, longtest.Current(), map[string]map[string]bool{}}, err
}

// dirOf returns the directory of a package of the module.
func (s *selector) dirOf(pkg string) string {
	return filepath.Join(s.root, strings.TrimPrefix(pkg, s.module))
}

// arguments returns the arguments with which go test runs the selected tests of some packages.
func (s *selector) arguments(packages []string) (words []string, err error) {
	var tests []string
	for _, pkg := range packages {
		names, err := s.stagedTests(s.dirOf(pkg))
		if err != nil {
			return nil, err
		}
		if len(names) > 0 {
			tests, words = append(tests, names...), append(words, pkg)
		}
	}
	slices.Sort(tests)
	return append(words, "-run=^("+strings.Join(slices.Compact(tests), "|")+")$"), nil
}

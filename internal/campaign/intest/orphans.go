package intest

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/campaign"
	"gyre/internal/campaign/viatest"
	"gyre/internal/cli"
	"gyre/internal/redact"
)

// Files belong to a test by its name, so nothing replays those of a test that was renamed. Package testing does not
// say which tests exist. This file asks the package's source, which is in the directory in which go test runs a test.

var testFunction = regexp.MustCompile(`^(Test|Benchmark|Fuzz)`)

// orphans returns a problem for each directory of findings that lies beside this test's, or beside that of one of its
// parents, and whose test is gone. It returns none where the source cannot tell.
func (o *Options) orphans() (problems []campaign.Problem) {
	if !filepath.IsLocal(o.Root) {
		return nil // Other packages may keep their findings there too.
	}
	var source *testSource
	names, parent := strings.Split(nameForDir(o.Root, o.Test), "/"), o.Root
	for level, name := range names {
		own := chooseDir(parent, name)
		others := othersWithFindings(parent, own)
		if source == nil && len(others) > 0 {
			source = readTestSource()
		}
		for _, other := range others {
			p := campaign.Problem{Outcome: cli.Inconclusive, Name: filepath.Join(parent, other)}
			dir := laterCall.ReplaceAllString(other, "")
			switch {
			case slices.Contains(dirNames(name), dir): // Two branches have each made one.
				p.Reason = "their test has another directory"
				p.Remedy = "Move their files to " + filepath.Join(parent, own) + "."
			case level == 0 && source.lacksTest(dir, name):
				p.Reason = "no test has their name"
				p.Remedy = "Rename these directories after their tests, or remove them."
			case level > 0 && source.lacksSubtest(names[0], dir, name):
				p.Reason = "no subtest seems to have their name"
				p.Remedy = "Rename these directories after their subtests, or remove them. " +
					"If the subtests exist, waive them."
				p.Waiver = o.Waiver(other, "subtest")
			default:
				continue
			}
			problems = append(problems, p)
		}
		parent = filepath.Join(parent, own)
	}
	return problems
}

// othersWithFindings returns the names of the directories in parent that have findings, except those of the test whose
// directory is own.
func othersWithFindings(parent, own string) (names []string) {
	entries, _ := os.ReadDir(parent) // If it exists and cannot be read, listFiles says so.
	for _, e := range entries {
		if e.IsDir() && laterCall.ReplaceAllString(e.Name(), "") != own && hasFindings(filepath.Join(parent, e.Name())) {
			names = append(names, e.Name())
		}
	}
	return names
}

// hasFindings reports whether a test has saved a file in dir, or below it.
func hasFindings(dir string) (found bool) {
	_ = filepath.WalkDir(dir, func(_ string, e fs.DirEntry, err error) error {
		if err == nil && strings.HasPrefix(e.Name(), viatest.FilePrefix) && strings.HasSuffix(e.Name(), viatest.Extension) {
			found = true
			return fs.SkipAll
		}
		return nil
	})
	return found
}

// A testSource is what the test files of a package say about the names of its tests. The zero value knows nothing.
type testSource struct {
	functions    map[string]*ast.FuncDecl // by name
	declarations map[string][]ast.Node    // of functions, methods, types, variables and constants, by name
}

// readTestSource reads the test files in the current directory, whatever their build constraints.
func readTestSource() *testSource {
	s := &testSource{map[string]*ast.FuncDecl{}, map[string][]ast.Node{}}
	paths, _ := filepath.Glob("*_test.go") // the pattern is valid
	for _, path := range paths {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return &testSource{}
		}
		ast.Inspect(file, s.declare)
	}
	return s
}

// declare records node if it is a declaration, and otherwise reports that it may contain some.
func (s *testSource) declare(node ast.Node) bool {
	var names []*ast.Ident
	switch d := node.(type) {
	case *ast.FuncDecl:
		names = []*ast.Ident{d.Name}
		if d.Recv == nil {
			s.functions[d.Name.Name] = d
		}
	case *ast.TypeSpec:
		names = []*ast.Ident{d.Name}
	case *ast.ValueSpec:
		names = d.Names
	}
	for _, name := range names {
		s.declarations[name.Name] = append(s.declarations[name.Name], node)
	}
	return names == nil
}

// literals returns the names that subtests would get from the string literals which a test function can reach. Those of
// other tests do not count, because these often use the same versions.
func (s *testSource) literals(function string) map[string]bool {
	names, seen := map[string]bool{}, map[string]bool{}
	var visit func(identifier string)
	visit = func(identifier string) {
		if seen[identifier] {
			return
		}
		seen[identifier] = true
		for _, declaration := range s.declarations[identifier] {
			for node := range ast.Preorder(declaration) {
				if used, ok := node.(*ast.Ident); ok {
					visit(used.Name)
				}
				if literal, ok := node.(*ast.BasicLit); ok && literal.Kind == token.STRING {
					text, _ := strconv.Unquote(literal.Value) // the parser has checked it
					text = redact.AsSubtest(text)
					for name := range strings.SplitSeq(text+"/"+redact.Subtest(text), "/") {
						names[name] = true
					}
				}
			}
		}
	}
	for _, root := range []string{function, "init", "TestMain"} {
		visit(root)
	}
	return names
}

// lacksTest reports whether dir is that of a test function which does not exist. The source must have the function
// that is running, or else it is not that of this package.
func (s *testSource) lacksTest(dir, running string) bool {
	for name := range s.functions {
		if slices.Contains(dirNames(name), dir) {
			return false
		}
	}
	return s.functions[running] != nil && testFunction.MatchString(dir)
}

// lacksSubtest reports whether dir is probably that of a subtest of the given function which does not exist: the name
// of the running subtest is spelled out in the source, the function computes no name, and that of dir occurs nowhere.
func (s *testSource) lacksSubtest(function, dir, running string) bool {
	f, literals := s.functions[function], s.literals(function)
	if f == nil || !literals[running] {
		return false
	}
	for name := range literals {
		if isDirOfSubtest(dir, name) {
			return false
		}
	}
	return !slices.ContainsFunc(slices.Collect(ast.Preorder(f)), computesSubtestName)
}

// maxRepeats is the number of subtests with the same name whose directories are recognized.
const maxRepeats = 1000

// isDirOfSubtest reports whether dir belongs to a subtest with a name, or to one that repeats the name, to which go
// test appends #01 and so on. Only the hash tells 1.1#15 from 1.1.15.
func isDirOfSubtest(dir, name string) bool {
	if !strings.HasPrefix(dir, portableName(name)) {
		return false
	}
	for n := range maxRepeats {
		if dir == dirNames(fmt.Sprintf("%s#%02d", name, n))[0] {
			return true
		}
	}
	return slices.Contains(dirNames(name), dir)
}

// computesSubtestName reports whether node is a call like t.Run(fmt.Sprint(n), f).
func computesSubtestName(node ast.Node) bool {
	call, ok := node.(*ast.CallExpr)
	if !ok || len(call.Args) != 2 {
		return false
	}
	if method, ok := call.Fun.(*ast.SelectorExpr); !ok || method.Sel.Name != "Run" {
		return false
	}
	switch call.Args[0].(type) {
	case *ast.CallExpr, *ast.BinaryExpr:
		return true
	}
	return false
}

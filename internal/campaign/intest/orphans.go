package intest

import (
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
)

// Files belong to a test by its name, so nothing replays those of a test that was renamed. Package testing does not
// say which tests exist. This file asks the package's source, which is in the directory in which go test runs a test.

var (
	testFunction = regexp.MustCompile(`^(Test|Benchmark|Fuzz)`)
	laterCall    = regexp.MustCompile(`\+\d+$`)              // see ReadOptions
	repeatedName = regexp.MustCompile(`-\d\d+-[0-9a-f]{8}$`) // go test appends #01 to a name that it has seen
)

// orphans returns a problem for each directory of findings that lies beside this test's, or beside that of one of its
// parents, and whose test is gone. It returns none where the source cannot tell.
func (o *Options) orphans() (problems []campaign.Problem) {
	if !filepath.IsLocal(o.Root) {
		return nil // Other packages may keep their findings there too.
	}
	var source *testSource
	names, parent := strings.Split(o.Test, "/"), o.Root
	for level, name := range names {
		others := othersWithFindings(parent, testDir(name))
		if source == nil && len(others) > 0 {
			source = readTestSource()
		}
		for _, other := range others {
			p := campaign.Problem{Outcome: cli.Inconclusive, Name: filepath.Join(parent, other)}
			dir := laterCall.ReplaceAllString(other, "")
			switch {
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
		parent = filepath.Join(parent, testDir(name))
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
	functions map[string]*ast.FuncDecl // by the directory of a test with that name
	literals  map[string]bool          // the directories of subtests that would be named by a string literal
}

// readTestSource reads the test files in the current directory, whatever their build constraints.
func readTestSource() *testSource {
	s := &testSource{map[string]*ast.FuncDecl{}, map[string]bool{}}
	paths, _ := filepath.Glob("*_test.go") // the pattern is valid
	for _, path := range paths {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return &testSource{}
		}
		for node := range ast.Preorder(file) {
			if f, ok := node.(*ast.FuncDecl); ok && f.Recv == nil {
				s.functions[testDir(f.Name.Name)] = f
			}
			if literal, ok := node.(*ast.BasicLit); ok && literal.Kind == token.STRING {
				text, _ := strconv.Unquote(literal.Value) // the parser has checked it
				for name := range strings.SplitSeq(strings.ReplaceAll(text, " ", "_"), "/") {
					s.literals[testDir(name)] = true
				}
			}
		}
	}
	return s
}

// lacksTest reports whether dir is that of a test function which does not exist. The source must have the function
// that is running, or else it is not that of this package.
func (s *testSource) lacksTest(dir, running string) bool {
	return s.functions[testDir(running)] != nil && testFunction.MatchString(dir) && s.functions[dir] == nil
}

// lacksSubtest reports whether dir is probably that of a subtest of the given function which does not exist: the name
// of the running subtest is spelled out in the source, the function computes no name, and that of dir occurs nowhere.
func (s *testSource) lacksSubtest(function, dir, running string) bool {
	f := s.functions[testDir(function)]
	if f == nil || !s.literals[testDir(running)] || s.literals[dir] || repeatedName.MatchString(dir) {
		return false
	}
	return !slices.ContainsFunc(slices.Collect(ast.Preorder(f)), computesSubtestName)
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

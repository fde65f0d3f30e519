package build

import (
	"bytes"
	"go/ast"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/gocmd"
)

// A frameworkIndex says which packages lead to the test frameworks that need special treatment. It must be given each
// package after those that it imports.
type frameworkIndex struct {
	ginkgo, rapid map[string]bool   // the packages that are the framework or import it, directly or not
	wrappers      map[string]string // the names of those that may run a Ginkgo suite for their caller, by import path
}

func newFrameworkIndex() *frameworkIndex {
	return &frameworkIndex{map[string]bool{}, map[string]bool{}, map[string]string{}}
}

// ginkgoPath matches the import paths of Ginkgo and its forks.
var ginkgoPath = regexp.MustCompile(`(^|/)ginkgo(/v\d+)?(/dsl/core)?$`)

// runSpecs begins the names of the functions of Ginkgo that run a suite.
const runSpecs = "RunSpecs"

// plainPath returns an import path without the suffix that marks a package which is compiled for a test.
func plainPath(path string) string {
	path, _, _ = strings.Cut(path, " ")
	return path
}

func importsAny(imports []string, packages map[string]bool) bool {
	return slices.ContainsFunc(imports, func(path string) bool { return packages[plainPath(path)] })
}

func (x *frameworkIndex) add(p *gocmd.Package) {
	path := plainPath(p.ImportPath)
	if path == p.ForTest { // It includes test files, which no other package sees.
		return
	}
	x.rapid[path] = path == "pgregory.net/rapid" || importsAny(p.Imports, x.rapid)
	x.ginkgo[path] = ginkgoPath.MatchString(path) || importsAny(p.Imports, x.ginkgo)
	if !importsAny(p.Imports, x.ginkgo) || ginkgoPath.MatchString(path) {
		return
	}
	callsRunSpecs := func(file string) bool {
		text, _ := os.ReadFile(filepath.Join(p.Dir, file)) // The compiler reports a file that cannot be read.
		return bytes.Contains(text, []byte(runSpecs))
	}
	isWrapper := func(path string) bool { return x.wrappers[plainPath(path)] != "" }
	if slices.ContainsFunc(p.Imports, isWrapper) || slices.ContainsFunc(p.GoFiles, callsRunSpecs) {
		x.wrappers[path] = p.Name
	}
}

// findFrameworks sets the fields of p that concern test frameworks. files are its test files.
func (p *Package) findFrameworks(files []*ast.File) {
	x := p.frameworks
	if x == nil {
		return
	}
	p.Rapid = importsAny(p.imports, x.rapid)
	if !importsAny(p.imports, x.ginkgo) {
		return
	}
	if x.wrappers[p.Path] != "" { // Its tests can call its functions without naming it.
		own, _ := parseFiles(p.goFiles)
		files = slices.Concat(files, own)
	}
	suites := usersOf(files, x.wrappers, func(name string) bool { return strings.HasPrefix(name, runSpecs) })
	p.Ordinary = map[string]bool{}
	for _, name := range p.TestNames {
		p.Ordinary[name] = !suites[name] && !suites["TestMain"]
		p.Ginkgo = p.Ginkgo || !p.Ordinary[name]
	}
}

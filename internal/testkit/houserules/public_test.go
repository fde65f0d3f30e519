package houserules

import (
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// exportedMax bounds the constants, variables, functions and types that other modules can import.
const exportedMax = 920

// mainPackages are those in which a Go programmer begins to read.
var mainPackages = []string{"sim", "simtest", "gyretest", "model", "checker", "scenarios"}

// publicPackages returns the documentation of each package that another module can import, by its directory.
func publicPackages(t *testing.T) map[string]*doc.Package {
	isPrivate := regexp.MustCompile(`^examples/|(^|/)(internal|testdata)/`)
	fset, files := token.NewFileSet(), map[string][]*ast.File{}
	for _, name := range textFiles(t) {
		name = filepath.ToSlash(name)
		if path.Ext(name) != ".go" || isPrivate.MatchString(name) {
			continue
		}
		file, err := parser.ParseFile(fset, name, nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		files[path.Dir(name)] = append(files[path.Dir(name)], file)
	}
	packages := map[string]*doc.Package{}
	for dir := range files {
		p, err := doc.NewFromFiles(fset, files[dir], path.Join("gyre", dir))
		if err != nil {
			t.Fatal(err)
		}
		if p.Name != "main" {
			packages[dir] = p
		}
	}
	return packages
}

// exportedNames returns the names that a package declares at its top level, and the number of its examples.
func exportedNames(p *doc.Package) (names []string, examples int) {
	values, funcs := slices.Concat(p.Consts, p.Vars), slices.Clone(p.Funcs)
	examples = len(p.Examples)
	for _, typ := range p.Types {
		names, examples = append(names, typ.Name), examples+len(typ.Examples)
		values, funcs = slices.Concat(values, typ.Consts, typ.Vars), append(funcs, typ.Funcs...)
		for _, method := range typ.Methods {
			examples += len(method.Examples)
		}
	}
	for _, value := range values {
		names = append(names, value.Names...)
	}
	for _, f := range funcs {
		names, examples = append(names, f.Name), examples+len(f.Examples)
	}
	return slices.DeleteFunc(names, func(name string) bool { return !token.IsExported(name) }), examples
}

func TestFewNamesAreExported(t *testing.T) {
	total, packages := 0, publicPackages(t)
	for _, dir := range slices.Sorted(maps.Keys(packages)) {
		names, _ := exportedNames(packages[dir])
		t.Logf("%4d %s", len(names), dir)
		total += len(names)
	}
	t.Logf("%4d in all", total)
	if total == 0 || total > exportedMax {
		t.Errorf("%d names are exported, want 1 to %d: move what no user needs to internal", total, exportedMax)
	}
}

func TestNoNameIsDeprecated(t *testing.T) {
	for _, files := range goFiles(t) {
		for name, text := range files {
			if strings.Contains(text, "// Deprecated:") && !strings.Contains(name, "testdata/") {
				t.Errorf("%s has a deprecated name: delete it, and give the step in docs/upgrading.md", name)
			}
		}
	}
}

func TestMainPackagesBeginWithTheirNamesAndHaveExamples(t *testing.T) {
	packages := publicPackages(t)
	for _, dir := range mainPackages {
		p := packages[dir]
		if beginning, _, _ := strings.Cut(p.Doc, "\n# "); strings.Count(beginning, "\n  - [") < 2 {
			t.Errorf("the overview of %s does not list its main names before its first heading", dir)
		}
		if _, examples := exportedNames(p); examples < 3 {
			t.Errorf("go doc shows %d examples of %s, want one for each main use", examples, dir)
		}
	}
}

func TestSupportedPackagesExist(t *testing.T) {
	packages := publicPackages(t)
	page, err := os.ReadFile("docs/install.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## Supported packages\n")
	section, _, _ = strings.Cut(section, "\n## ")
	var supported []string
	for _, m := range regexp.MustCompile("`gyre/([a-z/]+)`").FindAllStringSubmatch(section, -1) {
		supported = append(supported, m[1])
		if packages[m[1]] == nil {
			t.Errorf("docs/install.md supports gyre/%s, which cannot be imported", m[1])
		}
	}
	for _, dir := range mainPackages {
		if !slices.Contains(supported, dir) {
			t.Errorf("docs/install.md does not list gyre/%s among the supported packages", dir)
		}
	}
}

// Package simtest runs real programs, and so compiles their network, disks and database protocols.
func TestGyretestDoesNotCompileSimtest(t *testing.T) {
	imports := importsByPackage(t, func(name string) bool { return !strings.HasSuffix(name, "_test.go") })
	isForPrograms := func(pkg string) bool {
		return within(pkg, []string{"gyre/simtest", "gyre/internal/gosim/program", "github.com/jackc/pgx"})
	}
	if chain := importChain(imports, "gyre/gyretest", isForPrograms, map[string]bool{}); chain != "" {
		t.Errorf("a test of the model compiles what only programs need: %s", chain)
	}
}

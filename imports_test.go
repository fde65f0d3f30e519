package gyre_test

import (
	"go/parser"
	"go/token"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// Gyre is two products in one tree: a general tool, and a model of OpenZiti that is built on it. Every package belongs
// to one of the three lists below, and no general package depends on OpenZiti, not even in its tests.
var (
	generalPackages = []string{
		"gyre/sim", "gyre/harness", "gyre/simtest", "gyre/internal/gosim", "gyre/internal/report", "gyre/internal/cli",
		"gyre/internal/parallel", "gyre/internal/safefile", "gyre/internal/textfile", "gyre/internal/testkit",
		"gyre/internal/finding", "gyre/internal/campaign", "gyre/internal/gitbase", "gyre/internal/shard",
		"gyre/internal/samestate", "gyre/internal/trace",
		"gyre/examples", "gyre/docs",
	}
	zitiPackages = []string{"gyre/model", "gyre/checker", "gyre/scenarios", "gyre/internal/ziti", "go.etcd.io/raft"}
	// These serve both products. The programs in "released" use the whole public API.
	joiningPackages = []string{
		"gyre/cmd", "gyre/gyretest", "gyre/internal/testkit/apicompat/released", "gyre/internal/testkit/gatetest",
	}
)

func TestTidyGeneralToolImportsNoOpenZiti(t *testing.T) {
	imports := map[string][]string{}
	for _, name := range textFiles(t) {
		dir := path.Dir(filepath.ToSlash(name))
		if path.Ext(name) != ".go" || dir == "." {
			continue
		}
		f, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ImportsOnly)
		if err != nil {
			t.Fatal(err)
		}
		list := imports["gyre/"+dir]
		for _, spec := range f.Imports {
			imported, _ := strconv.Unquote(spec.Path.Value)
			list = append(list, imported)
		}
		imports["gyre/"+dir] = list
	}
	if imports["gyre/simtest"] == nil {
		t.Error("found no imports of simtest: the rule would pass by looking at nothing")
	}
	for _, violation := range layeringViolations(imports) {
		t.Error(violation)
	}
}

func TestTidyOnlyTestsImportTestkit(t *testing.T) {
	for dir, files := range goFiles(t) {
		for name, text := range files {
			if !within(dir, []string{"internal/testkit"}) && strings.Contains(text, `"gyre/internal/testkit/`) {
				t.Errorf("%s is no test, and must not import a package of internal/testkit", name)
			}
		}
	}
}

func TestTidyLayeringRuleReportsEachKindOfViolation(t *testing.T) {
	for _, c := range []struct{ pkg, imports, want string }{
		{"gyre/internal/gosim/program", "gyre/checker/verdict", "must not import gyre/checker/verdict"},
		{"gyre/internal/report/ci", "gyre/internal/ziti/corpus", "must not import gyre/internal/ziti/corpus"},
		{"gyre/simtest", "go.etcd.io/raft/v3", "must not import go.etcd.io/raft/v3"},
		{"gyre/simtest", "gyre/gyretest", "must not import gyre/gyretest"},
		{"gyre/internal/new", "fmt", "belongs to neither product"},
		{"gyre/simulator", "fmt", "belongs to neither product"},
		{"gyre/internal/ziti/corpus", "gyre/internal/report/ci", ""},
		{"gyre/cmd/gyre", "gyre/model", ""},
	} {
		got := strings.Join(layeringViolations(map[string][]string{c.pkg: {c.imports}}), "\n")
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s imports %s: got %q, want %q", c.pkg, c.imports, got, c.want)
		}
	}
}

// layeringViolations checks the direct imports of each package. That covers indirect ones too, because a general
// package can import only packages that are themselves general.
func layeringViolations(imports map[string][]string) (violations []string) {
	for _, pkg := range slices.Sorted(maps.Keys(imports)) {
		if within(pkg, zitiPackages) || within(pkg, joiningPackages) {
			continue
		}
		if !within(pkg, generalPackages) {
			violations = append(violations, pkg+" belongs to neither product: add it to a list in imports_test.go")
		}
		for _, imported := range imports[pkg] {
			if within(imported, zitiPackages) || within(imported, joiningPackages) {
				violations = append(violations, pkg+" is part of the general tool and must not import "+imported)
			}
		}
	}
	return violations
}

// within reports whether pkg is one of the roots or lies below one.
func within(pkg string, roots []string) bool {
	return slices.ContainsFunc(roots, func(root string) bool { return pkg == root || strings.HasPrefix(pkg, root+"/") })
}

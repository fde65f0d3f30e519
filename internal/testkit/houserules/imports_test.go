package houserules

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
		"gyre/sim", "gyre/internal/harness", "gyre/simtest", "gyre/internal/gosim", "gyre/internal/report", "gyre/internal/cli",
		"gyre/internal/parallel", "gyre/internal/safefile", "gyre/internal/textfile", "gyre/internal/testkit",
		"gyre/internal/finding", "gyre/internal/campaign", "gyre/internal/gitbase", "gyre/internal/shard",
		"gyre/internal/samestate", "gyre/internal/trace", "gyre/internal/explain", "gyre/internal/display",
		"gyre/internal/install", "gyre/internal/redact", "gyre/internal/surroundings", "gyre/examples",
		"gyre/internal/cilog", "gyre/internal/mermaid", "gyre/internal/mutation", "gyre/deploy", "gyre/internal/gocmd",
		"gyre/internal/wrap", "gyre/internal/coverprofile", "gyre/internal/messageclass", "gyre/internal/usermodel",
	}
	zitiPackages = []string{
		"gyre/model", "gyre/checker", "gyre/scenarios", "gyre/corpus", "gyre/docs", "gyre/internal/ziti",
		"gyre/internal/zitibase",
	}
	// These serve both products.
	joiningPackages = []string{
		"gyre/cmd", "gyre/gyretest", "gyre/internal/testkit/gatetest", "gyre/examples/scenario",
		"gyre/" + "examples/hosting", // A move of the module would keep the name of this nested one, but renames its key.
	}
	// No other general package may import one of these, so that only the tests that need raft compile it.
	raftPackages = []string{
		"go.etcd.io/raft", "gyre/simtest/raftkv", "gyre/examples/staleread", "gyre/examples/published/replicated",
		"gyre/" + "examples/rawnode",
	}
)

// The general reports render findings and recordings, and know no subject. The packages that run cases know no report.
// Only an adapter may depend on both: a subject's own report, or a command. A package below internal/report is a
// general report unless it is listed as an adapter.
var (
	subjectPackages = append([]string{"gyre/internal/gosim", "gyre/simtest", "gyre/gyretest", "go.etcd.io/raft"},
		zitiPackages...)
	adapterPackages = []string{
		"gyre/cmd", "gyre/internal/report/testreport", "gyre/internal/report/programreport", "gyre/internal/ziti/report",
		"gyre/internal/ziti/clusterlog/check",
	}
)

// corePackages make a run of the model and check it. All of internal/ziti lies above them.
var corePackages = []string{"gyre/sim", "gyre/model", "gyre/checker", "gyre/scenarios", "gyre/internal/zitibase"}

const (
	reportsRoot = "gyre/internal/report"
	testkitRoot = "gyre/internal/testkit"
)

// importsByPackage returns the direct imports of each package below the root, from the files that keep accepts.
func importsByPackage(t *testing.T, keep func(name string) bool) map[string][]string {
	imports := map[string][]string{}
	for _, name := range textFiles(t) {
		dir := path.Dir(filepath.ToSlash(name))
		if path.Ext(name) != ".go" || dir == "." || !keep(name) {
			continue
		}
		imports["gyre/"+dir] = append(imports["gyre/"+dir], importsOf(t, name)...)
	}
	if imports["gyre/simtest"] == nil || imports[reportsRoot+"/ci"] == nil {
		t.Error("found no imports of simtest or of the reports: the rules would pass by looking at nothing")
	}
	return imports
}

func TestTidyGeneralToolImportsNoOpenZiti(t *testing.T) {
	for _, violation := range layeringViolations(importsByPackage(t, func(string) bool { return true })) {
		t.Error(violation)
	}
}

func TestTidyProductKeepsSubjectsReportsAndTestkitApart(t *testing.T) {
	isProduct := func(name string) bool { return !strings.HasSuffix(name, "_test.go") }
	for _, violation := range productViolations(importsByPackage(t, isProduct)) {
		t.Error(violation)
	}
}

func TestTidyProductRuleReportsEachKindOfViolation(t *testing.T) {
	for _, c := range []struct{ chain, want string }{ // Each package of a chain imports the next.
		{"report/page gosim/program", "report/page must not depend on a subject"},
		{"report/new ziti/corpus", "report/new must not depend on a subject"},
		{"report/ci report/testreport gosim/gotest", "report/ci must not depend on a subject"},
		{"gosim/program/world report/recording", "world must not depend on a general report"},
		{"ziti/replay ziti/report/fuzzreport report/ci", "ziti/replay must not depend on a general report"},
		{"campaign report/ci", "campaign must not depend on a general report"},
		{"report/testreport testkit/longtest", "testreport must not depend on a helper of tests"},
		{"gosim/gotest testkit", "gotest must not depend on a helper of tests"},
		{"gosim/kube/pod gosim/program/world", "pod must not depend on the subject of programs"},
		{"zitibase/new ziti/trial", "zitibase/new must not depend on a package above the core"},
		{"ziti/trial zitibase/facts zitibase/attr", ""},
		{"report/testreport report/ci campaign", ""},
		{"ziti/report/runpage ziti/corpus trace", ""},
		{"testkit/gatetest testkit/longtest report/ci", ""},
	} {
		imports, chain := map[string][]string{}, strings.Fields(c.chain)
		for i, imported := range chain[1:] {
			imports["gyre/internal/"+chain[i]] = []string{"gyre/internal/" + imported}
		}
		got := strings.Join(productViolations(imports), "\n")
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", c.chain, got, c.want)
		}
	}
}

func TestTidyLayeringRuleReportsEachKindOfViolation(t *testing.T) {
	for _, c := range []struct{ pkg, imports, want string }{
		{"gyre/internal/gosim/program", "gyre/checker/verdict", "must not import gyre/checker/verdict"},
		{"gyre/internal/report/ci", "gyre/internal/ziti/campaign/corpus", "must not import gyre/internal/ziti/campaign/corpus"},
		{"gyre/simtest", "go.etcd.io/raft/v3", "must not import go.etcd.io/raft/v3"},
		{"gyre/simtest", "gyre/simtest/raftkv", "must not import gyre/simtest/raftkv"},
		{"gyre/simtest/raftkv", "gyre/model/raftlog", "must not import gyre/model/raftlog"},
		{"gyre/simtest/raftkv", "go.etcd.io/raft/v3", ""},
		{"gyre/simtest", "gyre/gyretest", "must not import gyre/gyretest"},
		{"gyre/internal/new", "fmt", "belongs to neither product"},
		{"gyre/simulator", "fmt", "belongs to neither product"},
		{"gyre/internal/ziti/campaign/corpus", "gyre/internal/report/ci", ""},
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
			addsRaft := within(imported, raftPackages) && !within(pkg, raftPackages)
			if addsRaft || within(imported, zitiPackages) || within(imported, joiningPackages) {
				violations = append(violations, pkg+" is part of the general tool and must not import "+imported)
			}
		}
	}
	return violations
}

// productViolations checks the direct and indirect imports of each package, given those of its files that are no tests.
func productViolations(imports map[string][]string) (violations []string) {
	isHelper := func(pkg string) bool {
		return within(pkg, []string{testkitRoot, "gyre/cmd/gyre/internal/cmdtest", "gyre/internal/ziti/testkit"})
	}
	isSubject := func(pkg string) bool { return within(pkg, subjectPackages) }
	isReport := func(pkg string) bool { return within(pkg, []string{reportsRoot}) && !within(pkg, adapterPackages) }
	for _, pkg := range slices.Sorted(maps.Keys(imports)) {
		if isHelper(pkg) {
			continue
		}
		forbid := func(what string, is func(string) bool) {
			if chain := importChain(imports, pkg, is, map[string]bool{}); chain != "" {
				violations = append(violations, pkg+" must not depend on "+what+": "+chain)
			}
		}
		forbid("a helper of tests", isHelper)
		if within(pkg, []string{"gyre/internal/gosim/kube"}) {
			forbid("the subject of programs", func(p string) bool { return within(p, []string{"gyre/internal/gosim/program"}) })
		}
		if within(pkg, corePackages) {
			forbid("a package above the core", func(p string) bool { return within(p, []string{"gyre/internal/ziti"}) })
		}
		if isReport(pkg) {
			forbid("a subject", isSubject)
		} else if !within(pkg, adapterPackages) {
			forbid("a general report", isReport)
		}
	}
	return violations
}

// importChain returns the imports that lead from pkg to a package that isGoal accepts, or "" if there are none.
func importChain(imports map[string][]string, pkg string, isGoal func(string) bool, seen map[string]bool) string {
	for _, imported := range imports[pkg] {
		if isGoal(imported) {
			return "it imports " + imported
		}
		if seen[imported] {
			continue
		}
		seen[imported] = true
		if rest := importChain(imports, imported, isGoal, seen); rest != "" {
			return "it imports " + imported + ", which" + strings.TrimPrefix(rest, "it")
		}
	}
	return ""
}

// within reports whether pkg is one of the roots or lies below one.
func within(pkg string, roots []string) bool {
	return slices.ContainsFunc(roots, func(root string) bool { return pkg == root || strings.HasPrefix(pkg, root+"/") })
}

// The other packages of the command reach the model through its subject, in package openziti.
func TestOnlyOnePackageOfTheCommandImportsOpenZiti(t *testing.T) {
	var importers []string
	for pkg, imports := range importsByPackage(t, func(name string) bool { return !strings.HasSuffix(name, "_test.go") }) {
		if within(pkg, []string{"gyre/cmd"}) && slices.ContainsFunc(imports, func(p string) bool { return within(p, zitiPackages) }) {
			importers = append(importers, path.Base(pkg))
		}
	}
	if !slices.Equal(importers, []string{"openziti"}) {
		t.Errorf("these packages of cmd/gyre import OpenZiti: %v; want only openziti", importers)
	}
}

func importsOf(t *testing.T, name string) (list []string) {
	f, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ImportsOnly)
	if err != nil {
		t.Fatal(err)
	}
	for _, spec := range f.Imports {
		imported, _ := strconv.Unquote(spec.Path.Value)
		list = append(list, imported)
	}
	return list
}

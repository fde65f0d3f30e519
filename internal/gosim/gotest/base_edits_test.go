package gotest

import (
	"flag"
	"maps"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/gitbase"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

var someBugs = flag.String("gyre.bugs", "", "the tests of TestOldBugsArePreexistingAfterEdits, as for -run")

// commitAsBase commits the working directory to a repository of its own, and returns that commit as the base.
func commitAsBase(t *testing.T) *gitbase.Base {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	t.Setenv("GIT_CONFIG_GLOBAL", "/dev/null")
	t.Setenv("GYRE_BLAME_TIME", "0") // These tests are about verdicts.
	for _, args := range []string{"init -q", "add -A", "-c user.name=a -c user.email=a@example.com commit -q -m base"} {
		if out, err := exec.Command("git", strings.Fields(args)...).CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v\n%s", args, err, out)
		}
	}
	base, err := gitbase.Find(t.Context(), "HEAD")
	check.Must(t, err)
	t.Cleanup(base.Close)
	return base
}

// compareVersions makes a default search of the change with a base. For each test in which that finds a failure, it
// returns the findings. It leaves out those that occur under plain go test too, which no base may excuse.
func compareVersions(t *testing.T, base, change sources, e harmlessEdit) map[string][]finding.Finding {
	t.Helper()
	fakebin.EnterModule(t, "bugs", map[string]string{})
	base.write(t)
	commit := commitAsBase(t)
	change.write(t)
	r, _ := runSearch(t, func(c *Config) {
		c.Run, c.Build, c.Args, c.Base, c.searchesAll = *someBugs, e.build, e.args, commit, true
		c.Count, c.Budget, c.Workers = search.DefaultSeeds, search.DefaultBudget, runtime.GOMAXPROCS(0)
	})
	found := map[string][]finding.Finding{}
	for _, f := range r.Details {
		if slices.Contains(f.Notes, "it fails under plain go test too") {
			t.Logf("%s fails under plain go test too, and is %s", f.Failure.Name, f.State)
			check.Equal(t, f.Failure.Name+" fails the run", f.Fails, true)
			continue
		}
		for i, test := range f.Tests {
			found[test.Name] = append(found[test.Name], f.States[i])
		}
	}
	if len(found) == 0 {
		t.Fatal("the search finds no bug")
	}
	return found
}

// countBugs returns the number of tests in which some finding is in the given state, and logs those findings.
func countBugs(t *testing.T, found map[string][]finding.Finding, state finding.State) (n int) {
	t.Helper()
	for _, name := range slices.Sorted(maps.Keys(found)) {
		if i := slices.IndexFunc(found[name], func(f finding.Finding) bool { return f.State == state }); i >= 0 {
			t.Logf("%s is %s: %s %q", name, state, found[name][i].Cause, found[name][i].Notes)
			n++
		}
	}
	return n
}

// TestOldBugsArePreexistingAfterEdits searches the bugs in testdata/bugs after each harmless edit, with the original as
// the base. 90% of the bugs that it finds must have no new finding. If the base has the fixes, no finding may be
// pre-existing.
func TestOldBugsArePreexistingAfterEdits(t *testing.T) {
	longtest.Weekly(t, "it takes minutes for each edit")
	endtoend.Test(t)
	buggy, fixed := readBugs(t, false), readBugs(t, true)
	for _, e := range longtest.Tonight(len(harmlessEdits), harmlessEdits) {
		t.Run(e.name, func(t *testing.T) {
			edited := maps.Clone(buggy)
			if e.apply != nil {
				e.apply(edited)
			}
			if e.olderGo {
				useOlderGo(t)
			}
			found := compareVersions(t, buggy, edited, e)
			old := len(found) - countBugs(t, found, finding.New)
			t.Logf("%d of %d bugs are pre-existing", old, len(found))
			if 100*old < 90*len(found) {
				t.Error("want 90%")
			}
		})
	}
	t.Run("the base has the fixes", func(t *testing.T) {
		found := compareVersions(t, fixed, buggy, harmlessEdit{})
		old := countBugs(t, found, finding.Preexisting)
		t.Logf("%d of %d bugs are pre-existing", old, len(found))
		if old > 0 {
			t.Error("want none")
		}
		for name, findings := range found { // A base that cannot be checked would give the same count.
			if notes := findings[0].Notes; !findings[0].Fails || len(notes) == 0 || strings.Contains(notes[0], "not compared") {
				t.Errorf("%s: %+v", name, findings[0])
			}
		}
	})
}

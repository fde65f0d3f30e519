package testreport

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/campaign/reach"
	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/report/ci"
	"gyre/internal/testkit/check"
)

func TestSummaryCountsAffectedAndUnaffectedTests(t *testing.T) {
	a, b := &build.Package{Tree: source.Tree{Path: "m/a"}, Flags: []string{"-race"}}, &build.Package{Tree: source.Tree{Path: "m/b"}}
	r := &gotest.Result{
		Seeds: 100, MostSeeds: 100, Runs: 110, SparesUnaffected: true, Affected: 1, Reach: &reach.Report{Changed: 4},
		Passed: []runner.Test{
			{Package: a, Name: "TestA", Summary: runner.Summary{Seeds: 100}},
			{Package: a, Name: "TestB", Summary: runner.Summary{Unaffected: true}}, {Package: a, Name: "TestC", Summary: runner.Summary{Unaffected: true}},
		},
		Packages: []gotest.PackageResult{{Package: a}, {Package: b, AllAffected: "go.mod has changed"}},
	}
	var text strings.Builder
	new(Command).printSummary(&text, r)
	check.Equal(t, "summary", text.String(), `3 tests run with 100 seeds: 0 failed (110 runs, 0s)
The change can affect 1 of 3 tests. It cannot affect 2, which got no seeds.
All tests of m/b count as affected: go.mod has changed.
A bug that fewer than 3% of seeds trigger may have been missed. Try --for 1m.
The runs have reached every changed statement (4).
`)
	var report ci.Report
	new(Command).Fill(&report, r)
	for _, fact := range [][2]string{
		{"tests that the change can affect", "1"}, {"tests that it cannot affect, which get no seeds", "2"},
		{"changed statements that no run has reached", "0 of 4"},
	} {
		check.Equal(t, fact[0], slices.Contains(report.Facts, fact), true)
	}
}

package testreport

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/report/ci"
)

// resultWithFindings returns a result with a new finding in two tests that could not be saved, and a stale one.
func resultWithFindings() *gotest.Result {
	p := &build.Package{Tree: source.Tree{Path: "p"}, Args: []string{"."}}
	a, b, c := runner.Test{Package: p, Name: "TestA"}, runner.Test{Package: p, Name: "TestB"},
		runner.Test{Package: p, Name: "TestC"}
	failure := &investigate.Failure{
		Test: a, ByDefault: true, Reproducible: true,
		SaveErr: errors.New("full"), UnsavedFile: "my dir/f", UnsavedText: "seed 1\n",
	}
	failure.Finding.Fails = true
	packages := []gotest.PackageResult{{Package: p, HasTestFiles: true, Selected: []string{"TestA", "TestB", "TestC"}}}
	return withFindings(gotest.Result{Packages: packages, Failed: 2, Passed: []runner.Test{c}},
		gotest.Finding{
			Finding: finding.Finding{State: finding.New, Fails: true, Cause: "wrong", Subjects: []string{"TestA", "TestB"}},
			Tests:   []runner.Test{a, b}, Failure: failure,
		},
		gotest.Finding{
			Finding: finding.Finding{State: finding.Stale, Cause: "old", Files: []string{"file"}},
			Tests:   []runner.Test{c}, Detail: "it moved",
		},
	)
}

// withFindings adds findings to a result. Each has the same state in all its tests.
func withFindings(r gotest.Result, all ...gotest.Finding) *gotest.Result {
	for _, f := range all {
		f.States = slices.Repeat([]finding.Finding{f.Finding}, len(f.Tests))
		r.Findings, r.Details = append(r.Findings, f.Finding), append(r.Details, f)
	}
	return &r
}

func TestCIReportHasOneCaseForEachFinding(t *testing.T) {
	report := &ci.Report{Tool: "gyre test"}
	new(Command).Fill(report, resultWithFindings())
	if have := report.Outcome(); have != "1 new, 1 stale, 1 passed" {
		t.Errorf("outcome: %s", have)
	}
	if junit := ci.JUnit(report); !strings.Contains(junit, "TestA, TestB") || !strings.Contains(junit, "seed 1") {
		t.Errorf("the tests or the unsaved schedule are missing in\n%s", junit)
	}
}

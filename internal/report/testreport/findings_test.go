package testreport

import (
	"errors"
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest"
	"gyre/internal/report/ci"
)

// resultWithFindings returns a result with a new finding in two tests that could not be saved, and a stale one.
func resultWithFindings() *gotest.Result {
	p := &gotest.Package{Path: "p", Args: []string{"."}}
	a, b, c := gotest.Test{Package: p, Name: "TestA"}, gotest.Test{Package: p, Name: "TestB"},
		gotest.Test{Package: p, Name: "TestC"}
	failure := &gotest.Failure{
		Test: a, ByDefault: true, Reproducible: true,
		SaveErr: errors.New("full"), UnsavedFile: "my dir/f", UnsavedText: "seed 1\n",
	}
	failure.Finding.Fails = true
	packages := []gotest.PackageResult{{Package: p, HasTestFiles: true, Selected: []string{"TestA", "TestB", "TestC"}}}
	return &gotest.Result{Packages: packages, Failed: 2, Passed: []gotest.Test{c}, Findings: []gotest.Finding{
		{
			Finding: finding.Finding{State: finding.New, Fails: true, Cause: "wrong", Subjects: []string{"TestA", "TestB"}},
			Tests:   []gotest.Test{a, b}, Failure: failure,
		},
		{
			Finding: finding.Finding{State: finding.Stale, Cause: "old", Files: []string{"file"}},
			Tests:   []gotest.Test{c}, Detail: "it moved",
		},
	}}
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

package testreport

import (
	"errors"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"gyre/internal/campaign"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/exhaustive"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/report/ci"
)

func TestFactsOfACIReport(t *testing.T) {
	const seeds, realTime = "seeds of each test that passed", "tests in real time, which may have fewer seeds"
	test := runner.Test{Package: &build.Package{}}
	slow := runner.Test{Package: test.Package, Options: runner.Options{RealTime: true}}
	for _, c := range []struct {
		result gotest.Result
		want   [][2]string // besides the runs and the time
	}{
		{gotest.Result{}, nil},
		{gotest.Result{Passed: []runner.Test{test}, Seeds: 5, MostSeeds: 5}, [][2]string{{seeds, "5"}}},
		{gotest.Result{Passed: []runner.Test{slow}, Seeds: 5, MostSeeds: 6}, [][2]string{{seeds, "5 to 6"}, {realTime, "1"}}},
		{gotest.Result{CutByTime: []runner.Test{test}}, [][2]string{{"tests cut short by CPU time", "1"}}},
	} {
		var report ci.Report
		new(Command).Fill(&report, &c.result)
		if got := report.Facts[2:]; !slices.Equal(got, c.want) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestCIReportShowsWhatWasNotSearchedCompletely(t *testing.T) {
	p := &build.Package{}
	var report ci.Report
	new(Command).Fill(&report, &gotest.Result{
		Passed:     []runner.Test{{Package: p, Summary: runner.Summary{Exhaustive: &exhaustive.Result{Obstacle: errors.New("why")}}}},
		NotReached: []runner.Test{{Package: p}},
		Verdict:    campaign.Verdict{Problems: []campaign.Problem{{Name: "TestLate"}}},
		Broken:     []error{errors.New("no build")},
	})
	if len(report.Cases) != 2 || !reflect.DeepEqual(report.Cases[1].Exhaustive, &ci.Exhaustive{Text: "why"}) ||
		report.Cases[0].Status != ci.Bad || !slices.Equal(report.Notices, []ci.Notice{{Error: true, Text: "no build"}}) {
		t.Errorf("got %+v", report)
	}
}

func TestCaseOfAFindingHasItsFailureOrSaysWhyThereIsNone(t *testing.T) {
	c, findings := &Command{Root: t.TempDir()}, resultWithFindings().Details
	f := findings[0].Failure
	f.Seed, f.Sampled, f.Failing, f.SavedTo = 7, 50, 2, filepath.Join(c.Root, "testdata", "saved")
	findings[0].State, findings[0].Fails = finding.Known, false // It was accepted after the failure was reported.
	got := c.findingCase(findings[0])
	if got.Seed != "7" || got.Runs != 50 || got.File != "testdata/saved" || got.Source != nil ||
		got.Text != "--- KNOWN: TestA (2 of 50 schedules)" {
		t.Errorf("got %+v", got)
	}
	if got := c.findingCase(findings[1]).More; !slices.Equal(got, []string{"it moved"}) {
		t.Errorf("the stale finding is explained by %q", got)
	}
	findings[1].Detail = ""
	if got := c.findingCase(findings[1]).More; got != nil {
		t.Errorf("without a detail it is explained by %q", got)
	}
}

func TestPathOutsideTheRootIsReportedAsItIs(t *testing.T) {
	root := t.TempDir()
	for _, c := range [][2]string{{root, filepath.Join(filepath.Dir(root), "a.go")}, {"sub", "sub/a.go"}} {
		if got := (&Command{Root: c[0]}).place(c[1], 3); *got != (ci.Place{File: filepath.ToSlash(c[1]), Line: 3}) {
			t.Errorf("%s below %s: got %v", c[1], c[0], got)
		}
	}
}

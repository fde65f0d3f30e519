package testreport

import (
	"errors"
	"strings"
	"testing"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/gosim/dpor"
	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/exhaustive"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/report/ci"
)

// sampleResult returns a result with two passing tests that invert a lock order, and two skipped tests.
func sampleResult() *gotest.Result {
	inversions := []diagnose.LockInversion{{
		{Position: "a.go:1", Code: "a.Lock()"}, {Position: "a.go:2", Code: "b.Lock()"},
		{Position: "a.go:11", Code: "b.Lock()"}, {Position: "a.go:12", Code: "a.Lock()"},
	}}
	p := &build.Package{Tree: source.Tree{Path: "example.com/cache"}, Args: []string{"example.com/cache"}}
	return &gotest.Result{
		Seeds: 100, MostSeeds: 120, Runs: 260, Failed: 1,
		Passed: []runner.Test{
			{Package: p, Name: "TestA", Summary: runner.Summary{Seeds: 100, Took: time.Second, LockInversions: inversions}},
			{Package: p, Name: "TestB", Summary: runner.Summary{Seeds: 120, LockInversions: inversions}},
		},
		Skipped: []triage.SkippedTest{
			{Test: runner.Test{Package: p, Name: "TestC"}, Reason: triage.FailsOnlyInGyre},
			{Test: runner.Test{Package: p, Name: "TestD"}, Reason: triage.SkipsItself},
		},
		Verdict: campaign.Verdict{Problems: []campaign.Problem{
			{Name: "TestC", Reason: "they fail only here", Remedy: "Fix them.", Detail: "c_test.go:3: wrong"},
		}},
		Wall: 2 * time.Second,
	}
}

// The summary counts the tests, and estimates missed bugs only if some test passed with enough seeds.
func TestSummaryCountsAndWarns(t *testing.T) {
	var b strings.Builder
	new(Command).Rest(&b, sampleResult())
	const want = `note: TestA and 1 more test acquire two locks in both orders, which can
  deadlock:
  a.go:1    a.Lock()  (locks A)
  a.go:2    b.Lock()  (then B)
  a.go:11   b.Lock()  (locks B)
  a.go:12   a.Lock()  (then A)
3 tests run with 100 to 120 seeds: 1 failed, 1 skipped, 1 that Gyre cannot run (260 runs, 2s)
A bug that fewer than 3% of seeds trigger may have been missed. Try --for 1m.

Fix them. These have no verdict, because they fail only here:
  TestC: c_test.go:3: wrong
`
	if b.String() != want {
		t.Errorf("%s\nwant\n%s", b.String(), want)
	}
	r := sampleResult()
	r.Seeds, r.Passed = 0, nil
	if s := summary(r) + estimateOf(r); strings.Contains(s, "seed") {
		t.Error(s)
	}
}

// The estimate has two significant digits and no exponent. A long search is not told to try one minute.
func TestMissedBugsAfterLongSearch(t *testing.T) {
	for seeds, percent := range map[uint64]string{10: "30%", 70: "4.3%", 1000: "0.3%", 20_000_000: "0.000015%"} {
		r := sampleResult()
		r.Seeds, r.MostSeeds, r.Searched = seeds, seeds+20, time.Minute
		r.Passed[0].Seeds, r.Passed[1].Seeds = r.Seeds, r.MostSeeds
		if got, want := estimateOf(r), "A bug that fewer than "+percent+" of seeds trigger may have been missed."; got != want {
			t.Errorf("%d seeds: %s", seeds, got)
		}
	}
}

// Only a finished search without an obstacle is "ok", and the verdicts come with what they do not cover.
func TestExhaustiveVerdicts(t *testing.T) {
	var b strings.Builder
	new(Command).printExhaustive(&b, &gotest.Result{Passed: []runner.Test{
		{Name: "TestA", Summary: runner.Summary{Exhaustive: &exhaustive.Result{Result: dpor.Result{Complete: true, Distinct: 40}}}},
		{Name: "TestB", Summary: runner.Summary{Exhaustive: &exhaustive.Result{Result: dpor.Result{Bound: 1, NextPercent: 60, Runs: 900}}}},
		{Name: "TestC", Summary: runner.Summary{Exhaustive: &exhaustive.Result{Result: dpor.Result{Complete: true}, Obstacle: errors.New("why")}}},
	}})
	const want = `ok         TestA: all 40 interleavings pass
INCOMPLETE TestB: all schedules with at most 1 preemption pass, and 60% of those
           with 2 (900 runs)
INCOMPLETE TestC: why
Exhaustive over interleavings only: random values and delays were sampled.
`
	if b.String() != want {
		t.Errorf("%s\nwant\n%s", &b, want)
	}
}

// Reports for CI systems speak of tests, and have the numbers of the terminal.
func TestCIReportCountsTests(t *testing.T) {
	report := &ci.Report{Tool: "gyre test"}
	new(Command).Fill(report, sampleResult())
	junit, summary := ci.JUnit(report), ci.Summary(report)
	for text, all := range map[string][]string{
		junit: {`<testsuite name="example.com/cache" tests="3" failures="0" errors="0" skipped="1"`,
			`<testsuites name="gyre test" tests="4" failures="0" errors="1" skipped="1"`,
			`<testcase name="TestA" classname="example.com/cache" time="1.000"`, `name="runs" value="260"`},
		summary: {"1 without a verdict, 2 passed, 1 skipped", "| test | package | schedules |", "| runs | 260 |", "TestC"},
	} {
		for _, want := range all {
			if !strings.Contains(text, want) {
				t.Errorf("no %s in\n%s", want, text)
			}
		}
		for _, not := range []string{"algorithm", "directives", "proof"} {
			if strings.Contains(text, not) {
				t.Errorf("%s in\n%s", not, text)
			}
		}
	}
}

func TestEstimateCoversTestsWithExcusedFindings(t *testing.T) {
	for seeds, want := range map[uint64]string{30: "A bug that fewer than 10%", 5: "In 2 of the 3 tests"} {
		r := sampleResult()
		r.Excused = []runner.Test{{Name: "TestE", Summary: runner.Summary{Seeds: seeds}}}
		if got := estimateOf(r); !strings.HasPrefix(got, want) {
			t.Errorf("%d seeds: %s", seeds, got)
		}
	}
}

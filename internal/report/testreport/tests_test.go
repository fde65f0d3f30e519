package testreport

import (
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest"
	"gyre/internal/report/ci"
)

func result() *gotest.Result {
	p := &gotest.Package{Path: "example.com/cache", Named: []string{"example.com/cache"}}
	return &gotest.Result{
		Progress: gotest.Progress{Seeds: 100, Runs: 260, Failed: 1},
		Passed: []gotest.Test{
			{Package: p, Name: "TestA", Seeds: 100, Took: time.Second, Crossed: []string{"the lock of a.go:1 and so on"}},
			{Package: p, Name: "TestB", Seeds: 120, Crossed: []string{"the lock of a.go:1 and so on"}},
		},
		Aside: []gotest.Aside{
			{Test: gotest.Test{Package: p, Name: "TestC"}, Kind: gotest.Native, Why: "c_test.go:3: wrong"},
			{Test: gotest.Test{Package: p, Name: "TestD"}, Kind: gotest.Skipped},
		},
		Wall: 2 * time.Second,
	}
}

// The summary counts what was played, and says what a pass is worth only if something passed often enough.
func TestRest(t *testing.T) {
	var b strings.Builder
	new(Command).Rest(&b, result())
	const want = `TestC (example.com/cache) fails with go test, too, so mend it first: c_test.go:3: wrong
warning: TestA and 1 more test take two locks in two orders: the lock of
  a.go:1 and so on. Goroutines that do both at the same time wait for each other
  for ever
3 tests played with 100 seeds: 1 failed, 1 failing with go test, too, 1 skipped (260 runs, 2s)
A failure in 3 of 100 orders would have shown, with 95 % confidence.
`
	if b.String() != want {
		t.Errorf("%s\nwant\n%s", b.String(), want)
	}
	r := result()
	r.Seeds, r.Passed = 0, nil
	if s := summary(r); strings.Contains(s, "confidence") || strings.Contains(s, "seed") {
		t.Error(s)
	}
}

// Reports for CI systems speak of tests, and have the numbers of the terminal.
func TestFill(t *testing.T) {
	report := &ci.Report{Tool: "gyre test"}
	new(Command).Fill(report, result(), nil)
	junit, summary := ci.JUnit(report), ci.Summary(report)
	for text, all := range map[string][]string{
		junit: {`<testsuite name="example.com/cache" tests="4" failures="1" errors="0" skipped="1"`,
			`<testcase name="TestA" classname="example.com/cache" time="1.000"`, `name="runs" value="260"`},
		summary: {"1 failed, 2 passed, 1 left out", "| test | package | orders |", "| runs | 260 |", "TestC"},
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

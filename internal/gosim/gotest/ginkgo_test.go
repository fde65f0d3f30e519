package gotest

import (
	"os/exec"
	"testing"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/testkit/fakebin"
)

// TestGinkgoSuiteRunsOnceAndShowsItsFailedSpecs checks that a Ginkgo suite gets no flag that it refuses, and that only
// its failed specs are shown.
func TestGinkgoSuiteRunsOnceAndShowsItsFailedSpecs(t *testing.T) {
	test := runner.Test{Package: &build.Package{Tree: source.Tree{Path: "m", ModuleDir: "/m"}, Ginkgo: true},
		Name: "TestSuite", WholeProcess: true}
	if (&testState{Test: test, quick: true}).canBatch() {
		t.Error("a suite is repeated in one process")
	}
	o := test.Target().Outcome(fakebin.ReportResult("TestSuite", "fail")+`Running Suite: Internal Suite
Will run 3 of 3 specs
••
------------------------------
• [FAILED] [0.324 seconds]
The cache [It] expires
cache_test.go:15

  [FAILED] Expected
  In [It] at: /m/cache_test.go:17 @ 02/11/26 02:13:39.867
------------------------------
•

Summarizing 1 Failure:
--- FAIL: TestSuite (0.32s)
`, &exec.ExitError{})
	const want = `• [FAILED] [0.324 seconds]
The cache [It] expires
cache_test.go:15

  [FAILED] Expected
  In [It] at: /m/cache_test.go:17 @ 02/11/26 02:13:39.867`
	if got := (&investigate.Failure{Test: test, Outcome: o}).Messages(); got != want || o.Symptoms[0].At != "/m/cache_test.go:17" {
		t.Errorf("%s\n%s", got, o.Symptom)
	}
}

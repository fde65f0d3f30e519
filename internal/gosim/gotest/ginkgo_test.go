package gotest

import (
	"os/exec"
	"slices"
	"testing"
)

// TestGinkgoFlagsAndOutput checks that a Ginkgo suite gets no flag that it refuses, and that only its failed specs
// are shown.
func TestGinkgoFlagsAndOutput(t *testing.T) {
	test := Test{Package: &Package{ginkgo: true, Path: "m", ModuleDir: "/m"}, Name: "TestSuite", WholeProcess: true}
	c, _ := new(worker).testCommand(test)
	if slices.Contains(c.Args, "-test.parallel") || (&testState{Test: test, quick: true}).canBatch() {
		t.Error(c.Args)
	}
	o := test.newOutcome(reportResult("TestSuite", "fail")+`Running Suite: Internal Suite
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
	if got := (&Failure{Test: test, Outcome: o}).Messages(); got != want || o.symptoms[0].at != "/m/cache_test.go:17" {
		t.Errorf("%s\n%s", got, o.symptom)
	}
}

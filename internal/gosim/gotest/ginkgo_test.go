package gotest

import (
	"slices"
	"testing"
)

// Ginkgo refuses some flags of go test. Of its output, only the specs that failed are shown.
func TestGinkgo(t *testing.T) {
	test := Test{Package: &Package{ginkgo: true}, Name: "TestSuite", Whole: true}
	c, _ := new(player).command(test)
	if slices.Contains(c.Args, "-test.parallel") || (&state{Test: test, quick: true}).together() {
		t.Error(c.Args)
	}
	o := Outcome{Failed: true, Output: `Running Suite: Internal Suite
Will run 3 of 3 specs
••
------------------------------
• [FAILED] [0.324 seconds]
The cache [It] expires
cache_test.go:15

  [FAILED] Expected
  In [It] at: cache_test.go:17 @ 02/11/26 02:13:39.867
------------------------------
•

Summarizing 1 Failure:
--- FAIL: TestSuite (0.32s)
`}
	const want = `--- FAIL: TestSuite
• [FAILED] [0.324 seconds]
The cache [It] expires
cache_test.go:15

  [FAILED] Expected
  In [It] at: cache_test.go:17 @ 02/11/26 02:13:39.867`
	if got := (&Failure{Test: test, Outcome: o}).Complaint(); got != want || o.symptom() != "cache_test.go:17" {
		t.Errorf("%s\n%s", got, o.symptom())
	}
}

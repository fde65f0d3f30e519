package ci

import (
	"fmt"
	"strings"
)

// Go tests have no algorithm, evidence or directives, so their summary has other columns: the test, its package, the
// number of failing schedules, and the file of the saved schedule.

const testsHead = "| | test | package | schedules | saved to |\n|---|---|---|--:|---|\n"

func (c *Case) testsRow() string {
	return tableRow(testStatusText(c), c.Bucket.Class, c.Bucket.Algorithm, countOrBlank(c.Runs), c.File)
}

func testStatusText(c *Case) string {
	if c.Status == New && c.Detail == "" {
		return "failed"
	}
	return statusText(c)
}

// testsOutcome summarizes a run of Go tests in one line, given the number of cases with each status.
func testsOutcome(n map[Status]int) string {
	var parts []string
	for _, of := range []struct {
		status Status
		text   string
	}{{New, "failed"}, {Bad, "without a verdict"}, {Holds, "passed"}, {LeftOut, "skipped"}} {
		if n[of.status] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n[of.status], of.text))
		}
	}
	if len(parts) == 0 {
		return "no test was run"
	}
	return strings.Join(parts, ", ")
}

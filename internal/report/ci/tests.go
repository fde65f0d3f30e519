package ci

import (
	"fmt"
	"strings"
)

// Go tests have no algorithm, proof or directives. Their reports say which test failed, where, and in how many orders.

const testsHead = "| | test | package | schedules | saved to |\n|---|---|---|--:|---|\n"

func (c *Case) testsRow() string {
	return fmt.Sprintf("| %s | %s | %s | %s | %s |\n", cell(testWord(c)), cell(c.Bucket.Class), cell(c.Bucket.Algorithm),
		number(c.Runs), cell(c.File))
}

func testWord(c *Case) string {
	if c.Status == New && c.Detail == "" {
		return "failed"
	}
	return word(c)
}

// testsOutcome returns the result of tests in one line.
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

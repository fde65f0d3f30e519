package checker

import "gyre/checker/verdict"

// noDuplicate finds terminators that were created twice.
type noDuplicate struct{}

func (noDuplicate) name() string { return "no-duplicate" }

func (noDuplicate) verdict(c *Checker, e *endState) verdict.Verdict {
	return c.endStateVerdict(e, e.withRows, e.duplicates, "the controllers still have %s",
		"no connected router ever had a row")
}

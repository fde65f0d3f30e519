package checker

import "gyre/checker/verdict"

// noOrphan finds rows that nobody hosts.
type noOrphan struct{}

func (noOrphan) name() string { return "no-orphan" }

func (noOrphan) verdict(c *Checker, e *endState) verdict.Verdict {
	return c.endStateVerdict(e, e.withRows, e.orphans, "the controllers still list %s, which no router hosts",
		"no connected router ever had a row")
}

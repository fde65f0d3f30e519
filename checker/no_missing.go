package checker

import "gyre/checker/verdict"

// noMissing finds terminators that clients cannot reach although they should.
type noMissing struct{}

func (noMissing) name() string { return "no-missing" }

func (noMissing) verdict(c *Checker, e *endState) verdict.Verdict {
	return c.endStateVerdict(e, e.wanted, e.missing, "the controllers still have no working terminator for %s",
		"no connected router should host anything")
}

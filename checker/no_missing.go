package checker

import "gyre/checker/verdict"

// noMissing finds terminators that clients cannot reach although they should.
type noMissing struct{}

func (noMissing) about() verdict.Property {
	return verdict.Property{Name: "no-missing", Mode: verdict.AtRest,
		Why: "every terminator a connected router should host has a row with the id it is hosted under"}
}

func (noMissing) verdict(c *Checker, e *endState) verdict.Verdict {
	return c.endStateVerdict(e, e.wanted, e.missing, "missing", "no connected router should host anything")
}

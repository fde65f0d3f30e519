package checker

import "gyre/checker/verdict"

// noOrphan finds rows that nobody hosts.
type noOrphan struct{}

func (noOrphan) about() verdict.Property {
	return verdict.Property{Name: "no-orphan", Mode: verdict.AtRest,
		Why: "every row of a connected router is hosted by that router"}
}

func (noOrphan) verdict(c *Checker, e *endState) verdict.Verdict {
	return c.endStateVerdict(e, e.withRows, e.orphans, "not hosted", "no connected router ever had a row")
}

package fuzzreport

import (
	"cmp"
	"strings"

	"gyre/internal/report/ci"
	"gyre/scenarios/corpusfile"
)

// FillCase copies the content of a corpus entry into a case.
func FillCase(c *ci.Case, e *corpusfile.Entry, diagram string) {
	c.Bucket, c.Seed, c.Text, c.Trace = e.Bucket(), e.Seed, e.Why, e.Trace
	c.Plan, c.Size = e.Plan.String(), len(e.Plan.Steps)
	c.First, c.Last = planLines(e)
	c.Diagram = cmp.Or(diagram, ci.Sequence(e.Trace))
}

// planLines returns the first and last line of the plan in its corpus file.
func planLines(e *corpusfile.Entry) (first, last int) {
	lines := strings.Count(strings.TrimRight(e.Plan.String(), "\n"), "\n") + 1
	header, _, _ := strings.Cut(e.String(), e.Plan.String()[:min(len(e.Plan.String()), 16)])
	first = strings.Count(header, "\n") + 1
	return first, first + lines - 1
}

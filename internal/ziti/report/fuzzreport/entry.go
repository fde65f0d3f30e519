package fuzzreport

import (
	"cmp"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/report/ci"
	"gyre/internal/ziti/campaign/replay"
	"gyre/scenarios/corpusfile"
)

// FillCase copies the content of a corpus entry into a case.
func FillCase(c *ci.Case, e *corpusfile.Entry, diagram string) {
	c.Bucket, c.Seed, c.Text, c.Trace = e.Bucket(), e.Seed, e.Why, e.Trace
	c.Bucket.Algorithm = e.Label()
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

// ReplayCase converts the result of a file to a case for the CI reports.
func ReplayCase(r *replay.File) ci.Case {
	const scenarioLine = 1 // FillCase corrects it if the file could be read.
	c := ci.Case{File: r.File, First: scenarioLine, More: r.Text, Repeat: r.Replay, Wall: r.Wall}
	if r.Entry != nil && r.Entry.Plan != nil {
		FillCase(&c, r.Entry, r.Diagram)
	}
	c.Bucket, c.Seed = r.Bucket(), r.Seed
	if r.Entry != nil {
		c.Bucket.Algorithm = r.Entry.Label()
	}
	c.Explanation = r.Explanation
	if c.Text == "" {
		c.Text = strings.Join(r.Text, " ")
	}
	if r.State != "" {
		c.SetFinding(r.Finding)
		if r.Failure != nil && r.Failure.Blame != nil {
			c.Finding.Blame = r.Failure.Blame
		}
	}
	if r.Problem != nil && r.Problem.Outcome != cli.Violated {
		c.SetProblem(*r.Problem)
	}
	setCaseStatus(&c, r)
	return c
}

// setCaseStatus sets the status of c, the CI case for the file r, and the detail that is shown with it. Like the exit
// code, they depend on how the replay compares with the recording.
func setCaseStatus(c *ci.Case, r *replay.File) {
	switch r.Status {
	case replay.New, replay.StillFailing, replay.Known: // The case keeps the status of its finding.
	case replay.Fixed: // A regression test that passes is no news.
		c.Status = ci.Holds
	case replay.AsRecorded, replay.Updated:
		c.Status, c.Detail = ci.Recorded, r.Status
	case replay.Faulty, replay.Unreadable, replay.Unwritten, replay.Unknown:
		c.Status, c.Detail = ci.Bad, r.Status
	default:
		if r.Entry == nil || !r.Entry.IsTest() { // A regression test has no recording that could change.
			c.Status, c.Detail = ci.Changed, r.Status
		}
	}
	if c.Detail == string(r.State) { // It would only repeat the state of the finding.
		c.Detail = ""
	}
}

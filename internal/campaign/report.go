package campaign

import (
	"cmp"
	"errors"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/finding"
)

// A Report is the one account of a campaign, from which the exit code and all reports are made.
type Report[C any] struct {
	Verdict
	// Examples has the failure that stands for each finding that has occurred, by the ID of the finding.
	Examples map[string]*Failure[C]
	// Failures has at least one failure for each test in which a finding has occurred. The field Finding of each has the
	// final state in that test.
	Failures []*Failure[C]
	Gone     map[string]Gone[C] // a file of each finding that is fixed or stale, by the ID of the finding
}

// A Gone is a saved file whose finding has not occurred.
type Gone[C any] struct {
	File finding.Saved
	Case C
	Why  string // a clause that says why it is stale, or how Gyre can tell that it is fixed; it may be empty
}

// A Verdict is the part of a report that does not depend on the subject.
type Verdict struct {
	Findings    []finding.Finding // in the order of reports
	Problems    []Problem         // including those that are waived
	SaveErrors  []error           // why new findings could not be saved
	AcceptErr   error             // why some findings could not be accepted, or some problems not waived
	Interrupted bool
}

// Outcome returns how the campaign has ended. It is cli.Holds only if the campaign has done all that it owed, and every
// failure that it saw is excused.
func (v *Verdict) Outcome() cli.Outcome {
	has := func(outcome cli.Outcome) bool {
		return slices.ContainsFunc(v.Problems, func(p Problem) bool { return p.Outcome == outcome && p.Waived == "" })
	}
	for _, outcome := range []cli.Outcome{cli.InternalError, cli.Nondeterministic} {
		if has(outcome) { // No result can be relied on.
			return outcome
		}
	}
	switch {
	case v.AcceptErr != nil || slices.ContainsFunc(v.Problems, func(p Problem) bool { return p.Outranks }):
		return cli.BadUsage
	case finding.AnyFails(v.Findings) || has(cli.Violated):
		return cli.Violated
	case has(cli.BadUsage):
		return cli.BadUsage
	case v.Interrupted:
		return cli.Interrupted
	case slices.ContainsFunc(v.Problems, func(p Problem) bool { return p.Waived == "" }):
		return cli.Inconclusive
	}
	return cli.Holds
}

// Lookup returns the finding with the given cause. It is zero if there is none.
func (v *Verdict) Lookup(cause string) finding.Finding {
	id := finding.ID(cause)
	if i := slices.IndexFunc(v.Findings, func(f finding.Finding) bool { return f.ID == id }); i >= 0 {
		return v.Findings[i]
	}
	return finding.Finding{}
}

// Exit returns the error that gives a command its exit code, or nil for success. It has the errors of writing files.
// The caller prints the findings and the problems.
func (v *Verdict) Exit() error {
	outcome := v.Outcome()
	if outcome == cli.Holds {
		return nil
	}
	return cli.Exit(outcome, errors.Join(append(slices.Clone(v.SaveErrors), v.AcceptErr)...))
}

// listFailures fills in the failures of the report, with the states that they have at the end.
func (c *Campaign[C]) listFailures() {
	// The example of a finding is the first failure that is least excused and, among those, has a file.
	merit := func(f *Failure[C]) []int {
		return []int{count(f.Finding.Fails), -slices.Index(finding.States, f.Finding.State), count(f.File != "")}
	}
	for _, f := range c.recorded {
		f.Finding = c.ledger.Judge(f.Occurrence)
		if best := c.report.Examples[f.Finding.ID]; best == nil || slices.Compare(merit(f), merit(best)) > 0 {
			c.report.Examples[f.Finding.ID] = f
		}
	}
	c.report.Failures = c.recorded
	for i, f := range c.report.Findings {
		if !f.State.Occurred() {
			c.report.Findings[i].Notes = c.goneNotes[f.ID]
		}
	}
	for id := range c.report.Gone {
		isGone := func(f finding.Finding) bool { return f.ID == id && !f.State.Occurred() }
		if !slices.ContainsFunc(c.report.Findings, isGone) {
			delete(c.report.Gone, id)
		}
	}
	slices.SortStableFunc(c.report.Problems, func(a, b Problem) int { return cmp.Compare(a.Waived, b.Waived) })
}

func count(b bool) int {
	if b {
		return 1
	}
	return 0
}

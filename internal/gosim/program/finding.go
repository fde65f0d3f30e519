package program

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/finding"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/redact"
)

// A saved finding is a scenario like any other, with a generated comment that describes the violation, the cause line
// of package finding and, unless it lies beside its programs, a line that names the scenario in which it was found.

// Text formats the finding as a scenario file that lies beside its programs.
func (f *Finding) Text() string { return f.TextAt(filepath.Join(f.Plan.Dir, f.Plan.Name)) }

// Scenario is like Text, but lacks the lines that record the cause and the acceptance.
func (f *Finding) Scenario() string { return f.bodyAt(filepath.Join(f.Plan.Dir, f.Plan.Name)) }

// TextAt formats the finding as a scenario file that is to be saved at path. The file begins with people's notes and a
// description of the violation. Programs are looked up beside the scenario, so a file that is saved in another
// directory also records the relative path of the original scenario (its origin).
func (f *Finding) TextAt(path string) string {
	record := f.Record()
	record.Surroundings = surroundingsOf(f.Plan)
	return finding.MaskComments(record.Insert(f.bodyAt(path)))
}

// Record returns the cause and the acceptance that a file of the finding gets. If it comes from a saved file, it keeps
// what that records until shrinking shows another cause. The acceptance does not follow to that one.
func (f *Finding) Record() finding.Record {
	old := f.recorded
	switch {
	case old.Cause.IsZero():
		return finding.Record{Cause: f.Cause(), Accepted: old.Accepted}
	case !old.Cause.Unshrunk && (f.Stopped || old.Cause.Covers(f.Cause())):
		return old
	}
	cause := f.Cause()
	if old.Cause.Unshrunk && !cause.Unshrunk {
		cause.FirstID = old.Cause.ID()
	}
	return finding.Record{Cause: cause}
}

// NewFinding returns the finding, not yet shrunk, for a run of the scenario p that has ended in a violation. p may
// itself be a saved finding. The new one then keeps what people have written into that file: their comments, and the
// reason for accepting it if the run still shows the same bug.
func NewFinding(p *scenario.Plan, o *expect.Outcome) *Finding {
	f := &Finding{Outcome: o, Plan: p.WithTarget(o.Violation.Cause), From: len(p.Steps)}
	if p.Target.IsZero() || p.Target.SameSymptom(o.Violation.Cause) {
		f.recorded = finding.Record{Cause: p.Target, Accepted: p.Accepted}
	}
	f.Notes = p.Notes(slices.Concat(o.Violation.Because, redact.Value(o.Violation.Because), p.OutageAdvice()))
	return f
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// RunCommand returns the shell command that runs a scenario file.
func RunCommand(path string) string { return "gyre run " + cli.QuotePath(path) }

// bodyAt is like TextAt, but leaves out the record.
func (f *Finding) bodyAt(path string) string {
	header := fmt.Sprintf("%s: %s", f.Plan.Name, f.Violation)
	return f.Plan.TextAt(path, slices.Concat(f.Notes, []string{header}, redact.Value(f.Violation.Because), f.Advice()))
}

// Advice returns the lines that say how long an outage the finding needs, if shrinking has shown that it needs a long
// one, now or before it was saved.
func (f *Finding) Advice() []string {
	advice := f.Plan.OutageAdvice()
	if len(advice) == 0 || !f.minimal && !slices.Contains(f.Plan.Story, advice[0]) {
		return nil
	}
	return advice
}

// Finding is a plan that violates an expectation.
type Finding struct {
	*expect.Outcome
	Plan    *scenario.Plan // shrunk
	From    int            // directives before shrinking
	Runs    int            // runs spent on shrinking
	Stopped bool           // shrinking has not finished: it is under way, or ran out of time or runs

	Explanation *explain.Explanation // nil unless a campaign has explained it

	Notes    []string        // people's comments in the file that is being shrunk
	recorded finding.Record  // of that file
	minimal  bool            // shrinking has run to its end
	events   *world.EventLog // of the run that has confirmed Plan with the full wait, until it is explained; or nil
}

// Cause returns the identity of the finding. Two failures are the same finding if they have the same symptom and need
// the same kinds of faults, which are the kinds that are left after shrinking.
func (f *Finding) Cause() finding.Cause {
	c := expect.CauseOf(f.Plan, f.Violation)
	if !f.Stopped {
		c.Needs, c.Unshrunk = f.Plan.FaultKinds(), false
	}
	return c
}

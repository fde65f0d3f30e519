package program

import (
	"gyre/internal/finding"
	"gyre/internal/gosim/program/expect"
)

// Cause returns the identity of the finding. Two failures are the same finding if they have the same symptom and need
// the same kinds of faults, which are the kinds that are left after shrinking.
func (f *Finding) Cause() finding.Cause {
	c := expect.CauseOf(f.Plan, f.Violation)
	if !f.Stopped {
		c.Needs, c.Unshrunk = f.Plan.FaultKinds(), false
	}
	return c
}

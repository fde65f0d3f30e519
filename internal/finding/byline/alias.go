// Package byline is the ledger that identifies a finding by a line of text. It serves the drivers that have not yet
// moved to package campaign, and goes with the last of them.
package byline

import "gyre/internal/finding"

// These are the types of package finding.
type (
	Finding      = finding.Finding
	State        = finding.State
	Rank         = finding.Rank
	TimingPolicy = finding.TimingPolicy
)

// These are the constants of package finding.
const (
	New, StillFailing, Known, Fixed, Stale = finding.New, finding.StillFailing, finding.Known, finding.Fixed, finding.Stale
	Crash, Violation, Timing               = finding.Crash, finding.Violation, finding.Timing
	TimingFail, TimingWarn, TimingOff      = finding.TimingFail, finding.TimingWarn, finding.TimingOff
)

// These are the variables and functions of package finding.
var (
	States   = finding.States
	ID       = finding.ID
	AnyFails = finding.AnyFails
	List     = finding.List
	Count    = finding.Count
)

// Package finding implements the life cycle of findings. Go tests, real programs, simtest and the OpenZiti model all
// use it, so that a state means the same in every command and every report.
//
// A finding is a [Cause] of failure: failures with the same cause are one finding. A finding is saved as a reproducer,
// a file in the subject's own format with a [Record] of the cause and of its acceptance.
//
// Package campaign tells a [Ledger] about the saved reproducers, about what happened when it replayed them, and about
// each failure that its search found. From these facts alone the ledger derives the [State] of each finding.
package finding

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"time"
)

// A State is a stage in the life of a finding. Its value is the word that all reports show.
type State string

// The states of a finding.
const (
	New          State = "new"           // no saved reproducer has this cause
	StillFailing State = "still failing" // it was saved before, and it occurred again
	Preexisting  State = "pre-existing"  // it is not saved, but the base of the change has it too, and about as often
	Known        State = "known"         // it occurred again, and was accepted with a reason
	Fixed        State = "fixed"         // its reproducer ran to the end and passes, as does a search around it
	Stale        State = "stale"         // it did not occur, but its reproducer or the search around it leaves doubt
)

// States lists all states in the order in which reports show them.
var States = []State{New, StillFailing, Preexisting, Known, Stale, Fixed}

// Occurred reports whether a finding in this state made a run fail during the current command.
func (s State) Occurred() bool { return s != Fixed && s != Stale }

// A Rank says what it takes to provoke a failure. The less it takes, the lower the rank and the earlier it is listed.
type Rank int

// The ranks. The zero Rank is Violation.
const (
	Crash     Rank = iota - 1 // a panic, a deadlock or a data race
	Violation                 // a check fails, without any assumption about timing being broken
	Timing                    // a check fails only if something is delayed
)

// String returns the name of the rank in reports.
func (r Rank) String() string {
	switch r {
	case Crash:
		return "crash"
	case Timing:
		return "timing"
	}
	return "violation"
}

// MarshalText encodes the rank as its name.
func (r Rank) MarshalText() ([]byte, error) { return []byte(r.String()), nil }

// UnmarshalText decodes the name of a rank.
func (r *Rank) UnmarshalText(text []byte) error {
	for _, rank := range []Rank{Crash, Violation, Timing} {
		if rank.String() == string(text) {
			*r = rank
			return nil
		}
	}
	return fmt.Errorf("unknown rank %q", text)
}

// A TimingPolicy says what becomes of findings of the rank Timing. It implements flag.Value.
type TimingPolicy string

// The values of --timing. The zero TimingPolicy behaves like TimingFail.
const (
	TimingFail TimingPolicy = "fail" // they fail the run like any other finding
	TimingWarn TimingPolicy = "warn" // they are listed, but do not fail the run
	TimingOff  TimingPolicy = "off"  // they are ignored
)

// String returns the policy as it is written on the command line.
func (p *TimingPolicy) String() string { return string(*p) }

// Type describes the flag's values in the help.
func (*TimingPolicy) Type() string { return "fail|warn|off" }

// Set parses the value of the flag.
func (p *TimingPolicy) Set(value string) error {
	if !slices.Contains([]TimingPolicy{TimingFail, TimingWarn, TimingOff}, TimingPolicy(value)) {
		return fmt.Errorf("want fail, warn or off, not %q", value)
	}
	*p = TimingPolicy(value)
	return nil
}

// A Finding is a cause of failure, with everything that one command has learned about it.
type Finding struct {
	ID    string `json:"id"` // a short hash of Cause, as it was when the finding was first reported
	State State  `json:"state"`
	Fails bool   `json:"fails"` // it fails the run
	Cause string `json:"cause"`

	// These describe the occurrence that takes the least to provoke. They are zero if the finding did not occur.
	Summary string        `json:"summary,omitempty"`
	Rank    Rank          `json:"rank"`
	Delay   time.Duration `json:"delayNs,omitempty"`
	Command string        `json:"command,omitempty"`

	Subjects []string `json:"subjects,omitempty"` // the tests or scenarios in which it occurred or was saved, sorted
	Files    []string `json:"files,omitempty"`    // its reproducers, sorted
	Reason   string   `json:"reason,omitempty"`   // why it was accepted
	Notes    []string `json:"notes,omitempty"`    // what the base has shown, or why an acceptance does not apply

	Blame *Blame `json:"blame,omitempty"` // which hunks of a change cause it; nil if no experiment was due
	// SameAs is the ID of another finding with the same guilty hunks or the same documented bug, which stands for this
	// one in reports. That changes neither its state nor its files.
	SameAs string `json:"sameAs,omitempty"`

	LacksAcceptance bool `json:"-"` // Reason names a documented bug or a corpus, and is not that of an acceptance
}

// IsWarning reports whether the finding would fail the run, were it not for TimingWarn or Occurrence.OnlyWarns.
func (f *Finding) IsWarning() bool { return !f.Fails && (f.State == New || f.State == StillFailing) }

// ID returns 16 hexadecimal digits that identify a cause, for file names and for fingerprints in CI reports.
func ID(cause string) string {
	sum := sha256.Sum256([]byte(oneLine(cause)))
	return hex.EncodeToString(sum[:8])
}

// AnyFails reports whether one of the findings fails the run.
func AnyFails(findings []Finding) bool {
	return slices.ContainsFunc(findings, func(f Finding) bool { return f.Fails })
}

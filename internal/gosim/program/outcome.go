package program

import (
	"fmt"
	"strings"

	"gyre/sim"
)

// Outcome is the result of a run.
type Outcome struct {
	Violation *Violation // the first one; nil if there is none
	Digest    uint64
	Events    uint64
	Virtual   sim.Duration
	Missing   []string    // unsupported features that programs asked for, without duplicates
	Idle      []string    // directives that changed nothing, and why
	Ops       []Op        // operations that tests offer
	Undecided bool        // the history is too long to say whether it is linearizable
	Tangled   string      // why calls and returns cannot be matched; empty if they can
	Unjudged  []string    // what the run could not check, and what to do about it
	Losses    []Loss      // power losses
	Asserts   []Assertion // of the programs themselves
	Ready     sim.Time    // when a program has said that faults may begin; sim.Never if none has

	matchedTooEarly bool // "expect says" failed only because its line came before the last fault
}

// Violation says which expectation does not hold.
type Violation struct {
	Property string // the expectation as the plan has it, or Failed
	Rung     string // the kind of evidence, for a liveness violation
	Host     string
	At       sim.Time
	Text     string
	Because  []string // further lines: conflicting operations, or earlier output
}

// Unknown returns why a run without a violation is inconclusive, or "" if its expectations hold.
func (o *Outcome) Unknown() string {
	switch {
	case o.Tangled != "":
		return o.Tangled
	case o.Undecided:
		return "the history is too long to check for linearizability"
	case len(o.Missing) > 0:
		return "programs used features that are not simulated"
	}
	return ""
}

func (v *Violation) String() string {
	return strings.TrimSpace(fmt.Sprintf("%s %s", v.At, v.Host)) + ": " + v.Text
}

// Proven returns the violated property, followed by the kind of evidence if there is one.
func (v *Violation) Proven() string {
	if v.Rung == "" {
		return v.Property
	}
	return v.Property + "  " + v.Rung
}

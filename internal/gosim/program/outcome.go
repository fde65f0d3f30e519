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
	Missing   []string    // what programs did not get, above all what is not simulated, each once
	Idle      []string    // directives that changed nothing, and why
	Ops       []Op        // what tests can be told to do
	Undecided bool        // the history is too long to say whether it is linearizable
	Tangled   string      // why the history cannot be read; empty if it can
	Unjudged  []string    // what the run could not judge, and what to do about it
	Losses    []Loss      // of power
	Asserts   []Assertion // of the programs themselves
	Ready     sim.Time    // when a program has said that faults may begin; sim.Never if none has

	early bool // the violation is only that a line was printed before the last fault
}

// Violation says which expectation does not hold.
type Violation struct {
	Property string // the expectation as the plan has it, or Failed
	Rung     string // how strong the proof is, of something that does not end
	Host     string
	At       sim.Time
	Text     string
	Because  []string // more lines: what contradicts each other, or what was said before
}

// Unknown says why a run without a violation proves nothing; it is empty if the expectations hold.
func (o *Outcome) Unknown() string {
	switch {
	case o.Tangled != "":
		return o.Tangled
	case o.Undecided:
		return "the history of operations is too long to judge"
	case len(o.Missing) > 0:
		return "programs asked for what is not simulated"
	}
	return ""
}

func (v *Violation) String() string {
	return strings.TrimSpace(fmt.Sprintf("%s %s", v.At, v.Host)) + ": " + v.Text
}

// Proven returns the property that is violated, and the rung.
func (v *Violation) Proven() string {
	if v.Rung == "" {
		return v.Property
	}
	return v.Property + "  " + v.Rung
}

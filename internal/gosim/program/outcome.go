package program

import (
	"fmt"
	"strings"

	"gyre/internal/finding"
	"gyre/internal/gosim/history"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/program/assertion"
	"gyre/sim"
)

// Outcome is the result of a run.
type Outcome struct {
	Violation *Violation // the one that the plan records, or else the first; nil if there is none
	// Violations has one violation for each symptom, in order. Only some runs go on after the first; see violation.go.
	Violations []*Violation
	Digest     uint64
	Events     uint64
	Virtual    sim.Duration
	Missing    []string              // unsupported features that programs asked for, without duplicates
	Idle       []string              // directives that changed nothing, and why
	Ops        []Op                  // operations that tests offer
	Undecided  string                // why the history gives no verdict; empty if it does
	Tangled    string                // why the calls and returns cannot be interpreted; empty if they can
	Unjudged   []string              // what the run could not check, and what to do about it
	Losses     []Loss                // power losses
	Asserts    []assertion.Assertion // of the programs themselves
	Ready      sim.Time              // when a program has said that faults may begin; sim.Never if none has

	Answered history.Share    // of the operations in the history
	History  *history.History `json:"-"` // only with Plan.KeepHistory
	Writes   []*kube.Write    `json:"-"` // to the objects of a cluster

	summary *kube.Summary // of a cluster that has converged without faults; otherwise nil

	undecidedKind   string // one word for the kind of reason that Undecided gives; it may be empty
	cutShort        bool   // the run stopped before its end
	matchedTooEarly bool   // "expect says" failed only because its line came before the last fault
}

// Violation says which expectation does not hold.
type Violation struct {
	Property string // the expectation as the plan has it, or Failed
	Rung     string // the kind of evidence, for a liveness violation
	Host     string
	At       sim.Time
	Text     string
	Because  []string    // further lines: conflicting operations, or earlier output
	Exit     *ExitReason `json:"-"` // set if the violation is that a program failed
	// Involved has the moments at which hosts did what led to the violation, such as the operations that conflict.
	Involved []Moment `json:"-"`
	// Class names the kind of failure if the property can fail in several ways. It then stands for Text in the symptom.
	Class string
	// Anomaly is like Class, for the properties whose causes had none in earlier releases. It is kept apart, so that the
	// findings of those releases still match.
	Anomaly string

	cause finding.Cause // see Plan.causeOf
}

// A Moment is a step of a host.
type Moment struct {
	Host string
	At   sim.Time
}

// An ExitReason is the evidence for why a program failed. Every field but Status may be empty.
type ExitReason struct {
	Status string // how the program exited
	Panic  string // the message of its panic or fatal error
	// The innermost and outermost of the program's own functions in the goroutine that was running. If the program
	// was stuck in a loop, InnerFunc may vary between runs while OuterFunc does not.
	InnerFunc, OuterFunc string
	LastOutput           string
}

// String explains the failure with the best evidence available.
func (r *ExitReason) String() string {
	switch {
	case r.Panic != "" && r.InnerFunc != "":
		return r.Panic + ", in " + r.InnerFunc
	case r.InnerFunc != "" && r.InnerFunc != r.OuterFunc:
		return r.Status + ", in " + r.InnerFunc + ", called from " + r.OuterFunc
	case r.InnerFunc != "":
		return r.Status + ", in " + r.InnerFunc
	case r.Panic != "":
		return r.Panic
	case r.LastOutput != "":
		return r.Status + "; last output: " + r.LastOutput
	}
	return r.Status
}

// Unknown returns why a run without a violation is inconclusive, or "" if its expectations hold.
func (o *Outcome) Unknown() string {
	switch {
	case o.Tangled != "":
		return o.Tangled
	case o.Undecided != "":
		return o.Undecided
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

// leaveUndecided records why the run has no verdict, unless it has a reason already.
func (o *Outcome) leaveUndecided(kind, why string) {
	if o.Undecided == "" {
		o.undecidedKind, o.Undecided = kind, why
	}
}

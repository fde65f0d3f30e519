package expect

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/explain"
	"gyre/internal/finding"
	"gyre/internal/gosim/history"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/assertion"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/redact"
	"gyre/sim"
)

// Outcome is the result of a run.
type Outcome struct {
	Violation *Violation // the one that the plan records, or else the first; nil if there is none
	// Violations has one violation for each symptom, in order. Only some runs go on after the first; see Judge.Violate.
	Violations []*Violation
	Digest     uint64
	Events     uint64
	Virtual    sim.Duration
	Missing    []string              // unsupported features that programs asked for, without duplicates
	Idle       []string              // directives that changed nothing, and why
	Ops        []Op                  // operations that tests offer
	Undecided  string                // why the history gives no verdict; empty if it does
	Tangled    string                // why the calls and returns cannot be interpreted; empty if they can
	Unjudged   []cli.Note            // the limits of the verdict, and what to do about them
	Omissions  []Omission            // what the plan has asked for in vain; see Omitted
	Losses     []Loss                // power losses
	Asserts    []assertion.Assertion // of the programs themselves
	Ready      sim.Time              // when a program has said that faults may begin; sim.Never if none has

	Answered history.Share    // of the operations in the history
	History  *history.History `json:"-"` // only with Plan.KeepHistory
	Writes   []*kube.Write    `json:"-"` // to the objects of a cluster
	Refusals []Refusal        `json:"-"` // in a cluster
	// WatchLags has the age of the oldest event that a fault had kept from the writer, for the writes that have one.
	WatchLags map[*kube.Write]sim.Duration `json:"-"`

	Schedules map[string]Schedule `json:"-"` // see Plan.Replays

	Outlasted []Outlasted `json:"-"` // see UntestedProgress

	Requests *requests.Tally `json:"-"` // what the files of requests have exercised; nil if there are none
	// RefusedWrites has those that the service has not acknowledged again after the faults.
	RefusedWrites []requests.Mismatch `json:"-"`
	// These are the results of a dry run. NotStarted is the evidence that the service never answers, if it does not.
	Traits     scenario.Traits     `json:"-"`
	Mismatches []requests.Mismatch `json:"-"`
	NotStarted string              `json:"-"`

	ClusterSummary *kube.Summary `json:"-"` // of a cluster that has converged without faults; otherwise nil
	Exercised      []string      `json:"-"` // what an operator has written, and which objects have become ready
	Tried          kube.Tried    `json:"-"`
	Warnings       kube.Warnings `json:"-"` // what may be a bug of an operator, but is no violation

	UndecidedKind   string `json:"-"` // one word for the kind of reason that Undecided gives; it may be empty
	CutShort        bool   `json:"-"` // the run stopped before its end
	MatchedTooEarly bool   `json:"-"` // "expect says" failed only because its line came before the last fault

	HadNativeChildren bool `json:"-"` // some program has started a process that Gyre does not simulate
}

// A Schedule is how the goroutines of a process were interleaved.
type Schedule struct {
	overlay.Record
	Trace []overlay.Step
}

// Untested is the UndecidedKind of a run in which an operator has not come far enough for the checks to mean much.
const Untested = "untested"

// A Refusal is a request of an operator that has failed, or that a fault has struck.
type Refusal struct {
	At sim.Time
	*protocol.Request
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
	// Symptom stands for Text in the symptom if Text has words of Gyre's. See symptom.go.
	Symptom string `json:"-"`
	// Anomaly is like Class, for the properties whose causes had none in earlier releases. It is kept apart, so that the
	// findings of those releases still match.
	Anomaly string
	// OfHistory means that a checker of histories has found it, which expects only what the clients have done.
	OfHistory bool `json:"-"`
	// IsRefusal means that the clients have not been served from RefusedSince on, so no return shows the violation. Any
	// operations in Involved have failed.
	IsRefusal    bool     `json:"-"`
	RefusedSince sim.Time `json:"-"`
	// Probe says what the probe of an operator was doing to provoke it, as in "delays all watches by 1.1s", or is empty.
	Probe string `json:"-"`
	// FollowsFrom, if it is set, reports whether this violation is only a consequence of an earlier one.
	FollowsFrom func(earlier *Violation) bool `json:"-"`

	Cause finding.Cause `json:"-"` // see CauseOf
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
	Why                  string // the line in which an operator has said why it exits
}

// String explains the failure with the best evidence available.
func (r *ExitReason) String() string {
	switch {
	case r.Why != "":
		return r.Status + ": " + r.Why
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
	return strings.TrimSpace(fmt.Sprintf("%s %s", explain.At(v.At), v.Host)) + ": " + redact.Text(v.Text)
}

// Proven returns the violated property, followed by the kind of evidence if there is one.
func (v *Violation) Proven() string {
	if v.Rung == "" {
		return v.Property
	}
	return v.Property + " (" + display.Evidence(v.Rung) + ")"
}

// leaveUndecided records why the run has no verdict, unless it has a reason already.
func (o *Outcome) leaveUndecided(kind, why string) {
	if o.Undecided == "" {
		o.UndecidedKind, o.Undecided = kind, why
	}
}

// chooseViolation sets the verdict of a finished run: the violation with the symptom of cause, or else the first.
func (o *Outcome) chooseViolation(cause finding.Cause) {
	o.Violation = o.ViolationWith(cause)
	if o.Violation == nil && len(o.Violations) > 0 {
		o.Violation = o.Violations[0]
	}
}

// ViolationWith returns the run's violation with the symptom of cause, or nil.
func (o *Outcome) ViolationWith(cause finding.Cause) *Violation {
	for _, v := range o.Violations {
		if cause.SameSymptom(v.Cause) {
			return v
		}
	}
	return nil
}

// Loss describes one power loss in a run.
type Loss struct {
	Step   int // of the plan; -1 if a test has caused it
	Host   string
	States int  // in which the disk could have been afterwards, up to disk.StatesMax
	Late   bool // the disk operation that it waited for never came
}

// Op is an operation that a test program offers. It takes an argument in [0, Below).
type Op struct {
	Host, Name string
	Below      int
}

// WithholdVerdict leaves the run undecided, and drops its violations, because of something that Gyre does not control.
func (o *Outcome) WithholdVerdict(kind, why string) {
	o.UndecidedKind, o.Undecided = kind, why
	if v := o.Violation; v != nil {
		o.Undecided += fmt.Sprintf("; that may be why the run violated %q (%s)", v.Property, v)
	}
	o.Violation, o.Violations = nil, nil
}

// KeepViolationsOf removes the violations that a second run does not show, and chooses the verdict anew as for a plan
// with the given target.
func (o *Outcome) KeepViolationsOf(second *Outcome, target finding.Cause) {
	first := o.Violations[0]
	o.Violations = slices.DeleteFunc(o.Violations, func(v *Violation) bool {
		return second.ViolationWith(v.Cause) == nil
	})
	if len(o.Violations) == 0 {
		o.UndecidedKind = "unconfirmed"
		o.Undecided = fmt.Sprintf("one run violated %q (%s), but a second run did not", first.Property, first)
	}
	o.chooseViolation(target)
}

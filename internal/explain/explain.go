// Package explain defines the explanation of a failure: the few steps of a run that decide it, and the nearest run
// that passes. Subjects fill it in, and every report renders it.
//
// An explanation claims no more than its evidence. A subject sets [Explanation.Passing] only after it has seen that
// run pass.
package explain

import (
	"fmt"
	"time"

	"gyre/sim"
)

// An Explanation says why one run has failed.
type Explanation struct {
	// Summary is one sentence, such as "Deposit runs between two steps of AddInterest".
	Summary string `json:"summary"`
	// Steps are the steps of the failing run that matter, in the order in which they happen. A subject need not count
	// lines: [Explanation.Lines] leaves out what does not fit, and pages and JSON show all.
	Steps []Step `json:"steps"`
	// Repeats says that the steps are a cycle: the last one leads to the first.
	Repeats bool `json:"repeats,omitempty"`
	// Passing is the nearest run that passes, or nil if no rerun has confirmed one.
	Passing *Passing `json:"passing,omitempty"`
	// Omitted is the number of further steps that lead to the failure, but are not in Steps.
	Omitted int `json:"omitted,omitempty"`
	// Reruns is the number of runs that it took to find and confirm the explanation.
	Reruns int `json:"reruns,omitempty"`
	// Debug is the command that opens a debugger at the deciding step, or empty.
	Debug string `json:"debug,omitempty"`
}

// Passing describes a run that differs little from the failing one, and passes.
type Passing struct {
	// Condition is a sentence that says how the run differs, such as "The test passes if 2 comes before 1".
	Condition string `json:"condition"`
	// Steps are the steps of this run from where it first differs. They may be empty. Text leaves them out if they
	// are only the numbered steps of the failing run in another order, which the condition says.
	Steps []Step `json:"steps,omitempty"`
	// Scenario is the text from which this run can be repeated, for subjects that have scenarios.
	Scenario string `json:"scenario,omitempty"`
}

// A Step is something that one goroutine or host does, or a fault.
type Step struct {
	// Number is how the sentences of the explanation refer to the step, or 0 if they do not.
	Number int  `json:"number,omitempty"`
	Kind   Kind `json:"kind"`
	// Decides marks a step at which the failing and the passing run part, or that is the point of the explanation for
	// another reason. Reports stress it, and drop it last. A step with a number is stressed too, and never dropped.
	Decides bool `json:"decides,omitempty"`
	// At is the virtual time since the start of the run. JSON has it in nanoseconds.
	At time.Duration `json:"at"`
	// Actor is the goroutine or host that takes the step, such as "g8" or "shop2". A fault may have none.
	Actor string `json:"actor,omitempty"`
	// Peer is the host that a message is sent to, or the other end of a link that fails.
	Peer string `json:"peer,omitempty"`
	// Text says what happens. It may come from the user's program, so reports must escape it.
	Text string `json:"text,omitempty"`
	// Note is a remark on the step, such as "its watch had not yet shown it pods/a". It gets a line of its own.
	Note string `json:"note,omitempty"`
	// Stack has the frames that belong to the user's module, innermost first. As text, an [Operation] or a [Timer]
	// shows them all, and another step the position of the first.
	Stack []Frame `json:"stack,omitempty"`
}

// At converts a virtual time to the form of [Step.At], which prints as Go prints a duration.
func At(t sim.Time) time.Duration { return time.Duration(t) * time.Microsecond }

// Who returns the actor and its peer, as in "shop2 > db".
func (s *Step) Who() string {
	switch {
	case s.Peer == "" || s.Actor == "":
		return s.Actor + s.Peer
	case s.Kind == Fault:
		return s.Actor + ", " + s.Peer
	}
	return s.Actor + " > " + s.Peer
}

// A Kind is the kind of a [Step].
type Kind string

// The kinds of steps.
const (
	Operation Kind = "operation" // a goroutine synchronizes, accesses memory, or makes a random choice
	Timer     Kind = "timer"     // a timer fires
	Message   Kind = "message"   // a host sends a request or a response
	Write     Kind = "write"     // a host changes stored state: a file, or an object of Kubernetes
	Event     Kind = "event"     // a node of a model handles an input
	Log       Kind = "log"       // a program prints a line
	Fault     Kind = "fault"     // Gyre injects a fault
	Violation Kind = "violation" // the failure shows
)

// A Frame is one frame of a stack.
type Frame struct {
	File     string `json:"file"` // relative to the working directory if it is below that
	Line     int    `json:"line"`
	Function string `json:"function,omitempty"` // without its package
	Source   string `json:"source,omitempty"`   // the text of the line, if the file can be read
}

// Position returns the frame's place as file.go:12.
func (f Frame) Position() string { return fmt.Sprintf("%s:%d", f.File, f.Line) }

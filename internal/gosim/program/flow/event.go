// Package flow finds out what has caused each event in a run of real programs. It follows goroutines, not hosts: a
// goroutine gets its cause from what it reads on a socket, and passes it on through go statements, channels and timers.
// Where the cause is not known, an event has none. See README.md.
package flow

import "gyre/sim"

// An Event is something that has happened in a run.
type Event struct {
	Index int // among the events of the run, which are in order of time
	Kind  Kind
	At    sim.Time
	// Host is the machine on which it happened, also for a child process. Peer is the receiver of a message or a dial,
	// or the far end of a link that fails.
	Host, Peer string
	// Text is one line without control characters, such as "PUT /shelves/north" or "507 Insufficient Storage". Only an
	// Output or an Assertion has the program's own bytes.
	Text string
	// Cause is the earlier event that has led to this one, or nil if none is known.
	Cause *Event

	// Stack has the frames in the program's own module, innermost first. If a library has left the work to a goroutine of
	// its own, as HTTP clients do, they are those of the call into the library.
	Stack []Frame
	// Function is the function that has sent a message of an unknown protocol, in whichever module.
	Function string

	// ArrivedAt is when a Message, Dial, Accept or Close reached the process of Peer, or sim.Never.
	ArrivedAt sim.Time
	// Conn numbers the connections of a run from 1, in the order of their dials. It is 0 for a datagram.
	Conn       int
	FromDialer bool   // Host is the end that has dialled
	Protocol   string // such as "HTTP/2", or "" if it is not known
	Request    *Event // of a response and its later parts: the request, if the protocol tells
	Continues  *Event // of a later part of a request or response, such as more of its body: the first part
	Noise      bool   // it only keeps the connection going, as a TLS handshake or an update of a window does
	Resets     bool   // of a Close: it resets the connection

	Path    string      // of a File, relative to the host's directory if it is below that
	Outside sim.Outside // of a Fault, with the hosts numbered as in Plan.Cast

	depth int    // the number of its causes
	jump  *Event // one of them, see descendsFrom
	actor *goroutine
}

// A Kind is the kind of an event.
type Kind uint8

// The kinds of events.
const (
	Start     Kind = iota + 1 // a process starts
	Exit                      // it ends by itself; Text says how
	Fault                     // the scenario injects a fault, or ends one
	Command                   // the scenario sends a signal, or types a line
	Dial                      // a program begins to open a connection
	Accept                    // the other end confirms it
	Message                   // a request, a response, a datagram, or a write in an unknown protocol
	Close                     // a program ends its side of a connection
	Output                    // a program prints a line, which may record an operation
	Assertion                 // a program evaluates an assertion
	File                      // a program writes, syncs, truncates, creates, renames or removes a file
)

// A Frame is a call in a stack.
type Frame struct {
	Function string // with the path of its package
	File     string // as the compiler has recorded it, which is an absolute path unless -trimpath was given
	Line     int
}

// setCause links e to its cause, which may be nil. It must be called before e becomes the cause of another event.
func (e *Event) setCause(cause *Event) {
	e.Cause, e.jump, e.depth = cause, cause, 0
	if cause == nil {
		return
	}
	e.depth = cause.depth + 1
	if j := cause.jump; j != nil && j.jump != nil && cause.depth-j.depth == j.depth-j.jump.depth {
		e.jump = j.jump
	}
}

// descendsFrom reports whether ancestor is e or among its causes. Either may be nil. Chains grow as long as the run, so
// it follows the jump pointers of Myers's random-access stack, which takes logarithmic time.
func (e *Event) descendsFrom(ancestor *Event) bool {
	if e == nil || ancestor == nil {
		return false
	}
	for e.depth > ancestor.depth {
		if e.jump.depth >= ancestor.depth {
			e = e.jump
		} else {
			e = e.Cause
		}
	}
	return e == ancestor
}

package eventlog

import (
	"bytes"
	"regexp"

	"gyre/internal/ziti/clusterlog/message"
)

// A stackReader reads the stack trace that follows a panic, and finds the first function of OpenZiti in it.
type stackReader struct {
	clue       string // the key of the panic's message
	linesLeft  int    // 0 outside a stack trace
	goroutines int    // whose stacks have begun
	named      bool   // the function has been found
}

// stackLinesMax is how many lines after a panic may belong to its trace. Go prints at most 100 frames of two lines.
const stackLinesMax = 250

var (
	// zitiFrame matches the call of a function of OpenZiti, but neither its file nor the source of a log message.
	zitiFrame = regexp.MustCompile(`github\.com/(?:openziti|netfoundry)/([\w./%-]+(?:\(\*\w+(?:\[\.\.\.\])?\)[\w.]+)?` +
		`(?:\[\.\.\.\][\w.]*)?)\((?:0x|\{|\.\.\.|_|\))`)
	goroutineHead = regexp.MustCompile(`\bgoroutine \d+ [^\[]*\[[^\]]*\]:`)
	// otherTrace matches the signal, other functions, files, and an empty line after the prefix of a journal.
	otherTrace = regexp.MustCompile(`\[signal SIG|\w\((?:0x[0-9a-f]|\{0x|\.\.\.\))|\w\(\)\s*$|` +
		`\.(?:go|s):\d+(?: \+0x|\s*$)|\bcreated by \S+\.\w|\[\d+\]:\s*$`)
)

// begin starts a trace if line is that of a panic. events are those that it has yielded or will yield.
func (r *stackReader) begin(line []byte, events []Event) {
	if len(events) > 0 && events[len(events)-1].Kind == Clue && bytes.Contains(line, []byte(message.Panic)) {
		*r = stackReader{clue: events[len(events)-1].Cause, linesLeft: stackLinesMax}
	}
}

// read takes the next line of a log, and reports whether it is part of a stack trace. If it has the first function of
// OpenZiti in the goroutine that has panicked, read also returns an event that adds it to the clue of the panic.
func (r *stackReader) read(line []byte) (events []Event, inTrace bool) {
	if r.linesLeft == 0 {
		return nil, false
	}
	r.linesLeft--
	if goroutineHead.Match(line) {
		r.goroutines++
		return nil, true
	}
	frame := zitiFrame.FindSubmatch(line)
	if frame != nil && !r.named && r.goroutines <= 1 {
		r.named = true
		return []Event{{Kind: Clue, Cause: r.clue, Function: string(frame[1])}}, true
	}
	return nil, frame != nil || otherTrace.Match(line)
}

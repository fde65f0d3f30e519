package expect

import (
	"cmp"
	"strings"

	"gyre/internal/gosim/history"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// A Host is what a judge knows of a machine, or of a child process on one.
type Host struct {
	name    string
	id      sim.NodeID
	machine *Host // the host itself or, for a child process, its machine
	group   scenario.Group
	check   *scenario.Expectation // the "expect succeeds" that this host runs, if any
	proc    *process              // the latest
	exited  bool                  // the command of an "expect succeeds" has ended

	hasListened bool // one of its processes has opened a port

	stopRequests   int         // signals sent to the current process
	finished       bool        // the program exited without being asked to
	lastFailure    *ExitReason // why it exited, if it is waiting to restart
	state          string      // the program's latest "state" line
	fatal          string      // the latest panic
	lastLine       string      // the latest non-blank line of output
	earlierLines   []string    // output before lastLine, kept for checks only
	inRunningStack bool        // the output is inside the stack of a running goroutine
	innerFunc      string      // the function that failed
	outerFunc      string      // the outermost function of that goroutine

	exitLine  exitLine // kept for operators, and in a dry run
	crashLoop crashLoop

	pendingWrite *sim.Time // when it has called a write that has not returned, or nil
}

// A process is one execution of a program. In a history, each is a client of its own.
type process struct {
	began   sim.Time
	exit    ExitKind // set when it has ended
	listens bool

	client       *history.Client // nil until it has printed a call
	heldBackCall *printedLine    // the last line of a server that began with "call" but may be a log message
}

// Started notes that a program begins to run on the host, in a new process or after an exec.
func (h *Host) Started(at sim.Time) { h.proc = &process{began: at} }

// Forget clears what was known about the host's previous process, before a new one starts.
func (h *Host) Forget() {
	h.stopRequests, h.finished, h.fatal, h.lastLine, h.state = 0, false, "", "", ""
	h.inRunningStack, h.innerFunc, h.outerFunc, h.lastFailure = false, "", "", nil
	h.exitLine = exitLine{}
}

// Signaled notes that the program has been sent a signal.
func (h *Host) Signaled() { h.stopRequests++ }

// HasFinished reports whether the program has exited without being asked to.
func (h *Host) HasFinished() bool { return h.finished }

// ExitKind classifies how a process ended. Verdicts depend on it, not on the text in the trace.
type ExitKind uint8

// The ways in which a process ends.
const (
	ExitOther      ExitKind = iota // killed by another signal, stuck, or unknown
	ExitSuccess                    // exit status 0
	ExitError                      // any other exit status
	ExitTerminated                 // killed by SIGTERM
)

// exitReason collects the evidence for why the host's program failed.
func (h *Host) exitReason(exitStatus string) *ExitReason {
	reason := &ExitReason{Status: exitStatus, Panic: h.fatal, InnerFunc: h.innerFunc, OuterFunc: h.outerFunc,
		LastOutput: h.lastLine}
	if h.fatal == "" && h.proc.exit == ExitError {
		reason.Why = h.exitLine.String()
	}
	return reason
}

// rememberOutput keeps the last non-blank line of output for failure reports. For an "expect succeeds" command it
// also keeps a few lines before that. A service's findings are identified by that line, so only a dry run, which saves
// none, looks for a better one.
func (h *Host) rememberOutput(line string, isDryRun bool) {
	const maxLines = 10
	if strings.TrimSpace(line) == "" {
		return
	}
	if h.group.Operator || isDryRun {
		h.exitLine.observe(line)
	}
	if h.check != nil && h.lastLine != "" {
		h.earlierLines = append(h.earlierLines[max(0, len(h.earlierLines)-maxLines+1):], h.lastLine)
	}
	h.lastLine = line
}

// parseStackLine follows a goroutine dump in a host's output, one line at a time, to learn where the program failed. It
// keeps the innermost and the outermost of the program's own functions on the running goroutine's stack in h.innerFunc
// and h.outerFunc.
func (h *Host) parseStackLine(line string) {
	if strings.HasPrefix(line, "goroutine ") {
		h.inRunningStack = strings.Contains(line, "[running")
	}
	if !h.inRunningStack || strings.HasPrefix(line, "created by ") {
		return
	}
	if function, ok := ownFunctionOfFrame(line); ok {
		// Frames come innermost first.
		h.innerFunc = cmp.Or(h.innerFunc, function)
		h.outerFunc = function
	}
}

// ownFunctionOfFrame returns pkg.Func for a line of a stack trace such as "example.com/pkg.Func(args)". It reports
// false for other lines, and for the standard library, whose import paths have no dot before a slash.
func ownFunctionOfFrame(line string) (function string, ok bool) {
	argsStart := strings.LastIndex(line, "(")
	isSourcePosition := strings.HasPrefix(line, "\t")
	beforeDot, afterDot, _ := strings.Cut(line, ".")
	isOwnCode := beforeDot == "main" || strings.Contains(afterDot, "/")
	if argsStart <= 0 || isSourcePosition || !isOwnCode {
		return "", false
	}
	fullName := line[:argsStart]
	function = fullName[strings.LastIndex(fullName, "/")+1:]
	function, _, _ = strings.Cut(function, ".gowrap") // the compiler's wrapper for a go statement
	return function, true
}

package program

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// Effect implements sim.Observer. It checks what the programs report: their output, their assertions, their use of
// something that is not simulated, and their exits.
func (w *world) Effect(s sim.Stamp, e *sim.Effect[Message]) {
	h, text := w.hosts[s.Node-1], e.Msg.Text
	// Sending counts as activity, although there is no line of output.
	if e.Kind == sim.Send {
		w.recordActivity(h, "")
	}
	if e.Kind != sim.Note {
		return
	}
	switch e.Msg.Kind {
	case Output:
		w.handleOutputLine(h, s.At, text)
	case Asserts:
		w.checkSDKRecord(h, text)
	case Missing: // the program needed something that is not simulated
		w.recordMissing(h, e.Msg.String())
	case Exit:
		w.clearRoles(s.Node)
		w.checkExit(h, text)
	}
}

// handleOutputLine passes a line that h printed to everything that watches the programs' output.
func (w *world) handleOutputLine(h *host, at sim.Time, line string) {
	w.recordHistory(h, at, line)

	// Keep what a report on a later failure of h needs.
	if strings.HasPrefix(line, "panic: ") || strings.HasPrefix(line, "fatal error: ") {
		h.fatal = line
	}
	w.recordActivity(h, line)
	h.rememberOutput(line)
	h.parseStackLine(line)

	// Look for test results, states, roles, expected lines and assertions.
	if h.group.Test {
		w.handleTestLine(h, line)
	}
	if state, ok := strings.CutPrefix(line, "state "); ok {
		w.recordState(h, state)
	}
	w.assignRoles(h.machine.id, line)
	w.matchOutput(h, line)
	w.checkSDKRecord(h, line) // the program may print its assertions to stdout

	// If the line complains of a certificate that starts after the simulated date, tell the user which date would do.
	if validFrom := certStartDate(line); validFrom.After(w.plan.Date) {
		w.recordMissing(h, "its certificate is not valid yet: write date "+validFrom.AddDate(0, 0, 1).Format(time.DateOnly))
	}
}

// recordMissing records, once, that a program needed something that the simulation does not provide.
func (w *world) recordMissing(h *host, what string) {
	what = h.name + ": " + what
	if !slices.Contains(w.outcome.Missing, what) {
		w.outcome.Missing = append(w.outcome.Missing, what)
	}
}

// certNotYetValid is what crypto/x509 says of a certificate that begins later than now.
var certNotYetValid = regexp.MustCompile(`current time \S+ is before (\d{4}-\d\d-\d\d)`)

// certStartDate extracts the start date from an x509 error about a certificate that is not valid yet. It returns
// the zero time for any other line.
func certStartDate(line string) (first time.Time) {
	if day := certNotYetValid.FindStringSubmatch(line); day != nil {
		first, _ = time.Parse(time.DateOnly, day[1])
	}
	return first
}

// exitReason collects the evidence for why the host's program failed.
func (h *host) exitReason(exitStatus string) *ExitReason {
	return &ExitReason{Status: exitStatus, Panic: h.fatal, InnerFunc: h.innerFunc, OuterFunc: h.outerFunc,
		LastOutput: h.lastLine}
}

// rememberOutput keeps the last non-blank line of output for failure reports. For an "expect succeeds" command it
// also keeps a few lines before that.
func (h *host) rememberOutput(line string) {
	const maxLines = 10
	if strings.TrimSpace(line) == "" {
		return
	}
	if h.check != nil && h.lastLine != "" {
		h.earlierLines = append(h.earlierLines[max(0, len(h.earlierLines)-maxLines+1):], h.lastLine)
	}
	h.lastLine = line
}

// matchOutput checks a line that host h printed against every expectation that has a regular expression. For "expect
// says" (such a line must appear) and "expect rests" (such lines must stop), only lines printed after the last fault
// has ended count.
func (w *world) matchOutput(h *host, line string) {
	for _, e := range w.plan.Expect {
		matches := w.patterns[e] != nil && w.patterns[e].MatchString(line)
		if !matches || e.IsRefusal(line) { // for "expect progress", an aborted operation is no answer
			continue
		}
		w.recordMatch(e, h) // even an early line, so that a report can point it out
		countsOnlyAfterFaults := e.Kind == scenario.KindSays || e.Kind == scenario.KindRests
		if countsOnlyAfterFaults && w.Now() < w.faultsEnd {
			continue
		}
		w.satisfied[e] = true
		switch e.Kind {
		case scenario.KindNever:
			w.violate(e.String(), h.name, line)
		case scenario.KindAgree:
			w.checkAgreement(e, h, line)
		case scenario.KindRests:
			w.quiescence[e].addLine(w.Now(), h.name, line)
		}
	}
}

// parseStackLine follows a goroutine dump in a host's output, one line at a time, to learn where the program failed. It
// keeps the innermost and the outermost of the program's own functions on the running goroutine's stack in h.innerFunc
// and h.outerFunc.
func (h *host) parseStackLine(line string) {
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

// checkExit decides whether the exit of a program violates a property; exitStatus is the text for the report. Tests and
// "expect succeeds" commands must succeed. Clients may fail, and checkServerFailure has the rules for servers.
func (w *world) checkExit(h *host, exitStatus string) {
	// A program that exits without having been signaled is done, and is not restarted when the faults end.
	h.finished = h.stopRequests == 0
	failed := h.proc.exit != exitSuccess
	switch {
	case h.group.Test:
		w.runningTests--
		if failed {
			w.violateByExit(scenario.TestPasses, h, h.exitReason(exitStatus))
		}
	case h.check != nil: // the command of an "expect succeeds"
		h.exited = true
		if failed {
			w.violateByExit(h.check.String(), h, h.exitReason(exitStatus), h.earlierLines...)
		}
	case failed && !h.group.Client:
		w.checkServerFailure(h, exitStatus)
	}
}

// checkServerFailure records a violation for a server that has exited unsuccessfully, unless it was asked to stop, or
// it has merely exited with an error and will be restarted.
func (w *world) checkServerFailure(h *host, exitStatus string) {
	panicked, isRestarted := h.fatal != "", h.group.Every > 0
	exitedWithError := !panicked && h.proc.exit == exitError
	diedOfSigterm := h.stopRequests > 0 && h.proc.exit == exitTerminated
	abortedShutdown := h.stopRequests > 1 && exitedWithError // many servers exit at once on a second signal
	if diedOfSigterm || abortedShutdown {
		return
	}
	if isRestarted && exitedWithError {
		h.lastFailure = h.exitReason(exitStatus) // it counts only if the server is still down at the end of the run
		return
	}
	w.violateByExit(scenario.Failed, h, h.exitReason(exitStatus))
}

// runFinalChecks evaluates the expectations that apply at the end of a run, after the programs have had the settle
// period to recover from the last fault. It may advance virtual time further, to see whether certain output stops
// ("expect rests") and to run check commands ("expect succeeds").
func (w *world) runFinalChecks() error {
	if w.runningTests > 0 && w.running() {
		w.violate(scenario.TestPasses, "", "did not exit within "+w.plan.Settle.String())
	}
	for _, h := range w.hosts {
		// This server failed and has not been restarted since.
		if h.lastFailure != nil && !w.staysDown(h) {
			w.violateByExit(scenario.Failed, h, h.lastFailure)
		}
	}
	for _, e := range w.plan.Expect {
		if e.Kind == scenario.KindRests {
			if err := w.checkQuiescence(e); err != nil {
				return err
			}
		}
	}

	if err := w.stopClients(); err != nil {
		return err
	}
	// The remaining expectations are checked after the clients have stopped, until a violation ends the run.
	for i, e := range w.plan.Expect {
		if !w.running() {
			return nil
		}
		switch {
		case e.Kind == scenario.KindSays && !w.satisfied[e]:
			// Note whether the only thing wrong so far is that the line came before the faults had ended.
			w.outcome.matchedTooEarly = len(w.lastMatch[e]) > 0 && len(w.outcome.Violations) == 0
			w.violate(e.String(), "", "no program printed a matching line after the last fault"+w.earlyMatchHint(e))
		case e.NamesHosts():
			w.checkHostsMatched(e)
		case e.IsAboutHistory():
			w.checkHistory(e)
		case e.Kind == scenario.KindSucceeds:
			if err := w.runCheckCommand(fmt.Sprint("check", i+1), e); err != nil {
				return err
			}
		}
	}
	return nil
}

// runCheckCommand runs the command of an "expect succeeds" on a new host with the given name. It is a violation if the
// command does not exit within the settle period. Its exit status is checked by checkExit.
func (w *world) runCheckCommand(name string, e scenario.Expectation) error {
	h := &host{name: name, check: &e, group: scenario.Group{Command: e.Text, Client: true}}
	id := w.addMachine(h)
	if err := w.provideHistory(h); err != nil {
		return err
	}
	w.Start(id)
	waiting := func() bool { return w.running() && !h.exited }
	if _, err := w.timeline.Advance(w.Now().Add(w.plan.Settle), waiting); err != nil {
		return err
	}
	if !h.exited {
		w.violate(e.String(), h.name, "did not exit within "+w.plan.Settle.String())
	}
	return nil
}

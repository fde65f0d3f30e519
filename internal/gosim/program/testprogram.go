package program

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gyre/harness"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// A test is a program that checks the others. It talks to the simulator by printing lines:
//
//	fault crash n1 for=4s       inject this fault now
//	violated "NAME" RUNG: TEXT  end the run with a violation
//	op NAME N                   the test accepts the input lines "NAME 0" to "NAME N-1"
//
// When the timeline is over and all faults have ended, it reads the line "settle SPAN", the time it has left.

// Op is an operation that a test program offers. It takes an argument in [0, Below).
type Op struct {
	Host, Name string
	Below      int
}

// testLogLine is a line of a Go test's log.
var testLogLine = regexp.MustCompile(`^ +(\S+_test\.go:\d+: .*)`)

// handleTestLine interprets a line of output from a test program: a request to inject a fault, a reported
// violation, or the declaration of an operation. It also keeps the last Go test log line as the reason for a
// failure, and treats a skipped test as failed.
func (w *world) handleTestLine(h *host, line string) {
	verb, rest, _ := strings.Cut(line, " ")
	logged := testLogLine.FindStringSubmatch(line)
	switch {
	case logged != nil:
		h.fatal = logged[1]
	case strings.HasPrefix(line, "--- SKIP: "):
		w.violate(scenario.TestPasses, h.name, "the test was skipped: "+h.fatal)
	case verb == "fault":
		w.injectTestFault(h, line, rest)
	case verb == "violated":
		w.recordTestViolation(h, rest)
	case verb == "op":
		w.declareTestOp(h, line, rest)
	}
}

// injectTestFault handles the line "fault DIRECTIVE" by injecting that fault now. args follows the first word.
func (w *world) injectTestFault(h *host, line, args string) {
	d := harness.Directive{At: w.Now()}
	if err := w.plan.ParseDirective(&d, strings.Fields(args)); err != nil {
		w.violate(scenario.TestPasses, h.name, line+": "+err.Error())
		return
	}
	endsAt := w.timeline.Direct(&d) // schedules the fault
	w.faultsEnd = max(w.faultsEnd, endsAt)
}

// recordTestViolation handles the line `violated "NAME" RUNG: TEXT`, in which RUNG names the kind of evidence. args
// follows the first word.
func (w *world) recordTestViolation(h *host, args string) {
	quoted, err := strconv.QuotedPrefix(args)
	if err != nil {
		return // ordinary output that happens to begin with "violated"
	}
	name, _ := strconv.Unquote(quoted)
	rung, text, _ := strings.Cut(args[len(quoted):], ": ")
	w.violate(name, h.name, text)
	w.outcome.Violation.Rung = strings.TrimSpace(rung)
}

// declareTestOp handles the line "op NAME N", with which a program offers an operation whose argument is below N. args
// follows the first word.
func (w *world) declareTestOp(h *host, line, args string) {
	words := strings.Fields(args)
	if len(words) != 2 {
		return // ordinary output that happens to begin with "op"
	}
	below, err := strconv.Atoi(words[1])
	if err != nil || below < 1 {
		w.violate(scenario.TestPasses, h.name, line+": write op NAME N, where N is a number from 1")
		return
	}
	w.outcome.Ops = append(w.outcome.Ops, Op{h.name, words[0], below})
}

// announceSettle tells the tests that all faults have ended.
func (w *world) announceSettle() {
	for i, h := range w.hosts {
		if h.group.Test {
			w.writeStdin(sim.NodeID(i+1), fmt.Sprint("settle ", w.plan.Settle))
		}
	}
}

// writeStdin sends a line to the standard input of a program. It returns why that is impossible, or "".
func (w *world) writeStdin(id sim.NodeID, line string) string {
	if !w.Up(id) {
		return "is down"
	}
	w.Command(id, Message{Typed, line})
	return ""
}

// mayUse reports whether a run may apply verb to host, or to any host if host is empty. A test program can inject
// any fault, so the answer is then always true.
func mayUse(p *scenario.Plan, verb, host string) bool {
	return slices.ContainsFunc(p.Steps, func(d harness.Directive) bool {
		return d.Verb == verb && (host == "" || slices.Contains(d.Nodes, host))
	}) || p.HasTest() || verb == "tell" && host == kube.Host && p.HasCluster()
}

package program

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gyre/harness"
	"gyre/internal/gosim/kube"
	"gyre/sim"
)

// A test is a program that checks the others. It talks to the simulator by printing lines:
//
//	fault crash n1 for=4s       inject this fault now
//	violated "NAME" RUNG: TEXT  end the run with a violation
//	op NAME N                   the test accepts the input lines "NAME 0" to "NAME N-1"
//
// When the timeline is over and all faults have ended, it reads the line "settle SPAN", the time it has left.

// testPasses is the property that a test program exits with status 0 in time.
const testPasses = "the test passes"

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
	switch m := testLogLine.FindStringSubmatch(line); {
	case m != nil:
		h.fatal = m[1]
	case strings.HasPrefix(line, "--- SKIP: "):
		w.violate(testPasses, h.name, "the test was skipped: "+h.fatal)
	case verb == "fault":
		d := harness.Directive{At: w.Now()}
		if err := w.plan.parseDirective(&d, strings.Fields(rest)); err != nil {
			w.violate(testPasses, h.name, line+": "+err.Error())
			return
		}
		// Direct schedules the fault and returns when it ends.
		w.faultsEnd = max(w.faultsEnd, w.timeline.Direct(&d))
	case verb == "violated":
		if quoted, err := strconv.QuotedPrefix(rest); err == nil {
			name, _ := strconv.Unquote(quoted)
			// The line is: violated "NAME" RUNG: TEXT, where RUNG names the kind of evidence.
			rung, text, _ := strings.Cut(rest[len(quoted):], ": ")
			w.violate(name, h.name, text)
			w.outcome.Violation.Rung = strings.TrimSpace(rung)
		}
	case verb == "op": // op NAME N: the program offers an operation whose argument is below N
		words := strings.Fields(rest)
		if len(words) != 2 {
			return // ordinary output that happens to begin with "op"
		}
		below, err := strconv.Atoi(words[1])
		if err != nil || below < 1 {
			w.violate(testPasses, h.name, line+": write op NAME N, where N is a number from 1")
			return
		}
		w.outcome.Ops = append(w.outcome.Ops, Op{h.name, words[0], below})
	}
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
func (p *Plan) mayUse(verb, host string) bool {
	return slices.ContainsFunc(p.Steps, func(d harness.Directive) bool {
		return d.Verb == verb && (host == "" || slices.Contains(d.Nodes, host))
	}) || p.hasTest() || verb == "tell" && host == kube.Host && p.HasCluster()
}

// hasDirective reports whether the plan has a directive.
func (p *Plan) hasDirective(verb string) bool {
	return slices.ContainsFunc(p.Steps, func(d harness.Directive) bool { return d.Verb == verb })
}

// hasTest reports whether the plan has a test.
func (p *Plan) hasTest() bool {
	return slices.ContainsFunc(p.Groups, func(g Group) bool { return g.Test })
}

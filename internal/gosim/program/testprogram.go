package program

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gyre/harness"
	"gyre/sim"
)

// A test is a program that judges the others. It prints what it wants:
//
//	fault crash n1 for=4s       a directive, carried out now
//	violated "NAME" RUNG: TEXT  the run is over
//	op NAME N                   it understands the typed lines "NAME 0" to "NAME N-1"
//
// When the timeline is over and all faults have ended, it gets the line "settle SPAN": so long it may take now.

// passes is the property that a test's program ends with 0, in time.
const passes = "the test passes"

// Op is what a test can be told to do, with numbers below a limit.
type Op struct {
	Host, Name string
	Below      int
}

// logged is a line of a Go test's log.
var logged = regexp.MustCompile(`^ +(\S+_test\.go:\d+: .*)`)

// tested takes a line that a test prints.
func (w *world) tested(h *host, line string) {
	verb, rest, _ := strings.Cut(line, " ")
	switch m := logged.FindStringSubmatch(line); {
	case m != nil:
		h.fatal = m[1]
	case strings.HasPrefix(line, "--- SKIP: "):
		w.violate(passes, h.name, "it was skipped: "+h.fatal)
	case verb == "fault":
		d := harness.Directive{At: w.Now()}
		if err := w.plan.read(&d, strings.Fields(rest)); err != nil {
			w.violate(passes, h.name, line+": "+err.Error())
			return
		}
		w.quiet = max(w.quiet, w.line.Direct(&d))
	case verb == "violated":
		if quoted, err := strconv.QuotedPrefix(rest); err == nil {
			name, _ := strconv.Unquote(quoted)
			rung, text, _ := strings.Cut(rest[len(quoted):], ": ")
			w.violate(name, h.name, text)
			w.o.Violation.Rung = strings.TrimSpace(rung)
		}
	case verb == "op":
		if name, n, ok := strings.Cut(rest, " "); ok {
			below, _ := strconv.Atoi(n)
			w.o.Ops = append(w.o.Ops, Op{h.name, name, below})
		}
	}
}

// calm tells the tests that all faults have ended.
func (w *world) calm() {
	for i, h := range w.hosts {
		if h.group.Test {
			w.tell(sim.NodeID(i+1), fmt.Sprint("settle ", w.plan.Settle))
		}
	}
}

// tell types a line for a program. It returns why it cannot.
func (w *world) tell(id sim.NodeID, line string) string {
	if !w.Up(id) {
		return "is down"
	}
	w.Command(id, Message{Typed, line})
	return ""
}

// does reports whether the plan has a directive for a host, or for any if that is empty. Nobody knows what a test will
// do.
func (p *Plan) does(verb, host string) bool {
	return slices.ContainsFunc(p.Steps, func(d harness.Directive) bool {
		return d.Verb == verb && (host == "" || slices.Contains(d.Nodes, host))
	}) || p.tests()
}

// has reports whether the plan has a directive.
func (p *Plan) has(verb string) bool {
	return slices.ContainsFunc(p.Steps, func(d harness.Directive) bool { return d.Verb == verb })
}

// tests reports whether the plan has a test.
func (p *Plan) tests() bool {
	return slices.ContainsFunc(p.Groups, func(g Group) bool { return g.Test })
}

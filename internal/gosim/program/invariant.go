package program

import (
	"fmt"
	"slices"

	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// Invariants across hosts are checked whenever a program prints a line. Two leaders are thus detected as soon as the
// second announces itself, without waiting for a client to notice.

// claim is the first line printed about a subject of "expect agree".
type claim struct {
	host, line string
	values     []string // the capture groups after the first
	at         sim.Time
}

// checkAgreement evaluates "expect agree" for a line that matches its regular expression, such as "term (\d+) has
// leader (\S+)". The first capture group names the subject. The other groups must equal those of the first line that
// any host printed about that subject.
func (w *world) checkAgreement(e scenario.Expectation, h *host, line string) {
	groups := w.patterns[e].FindStringSubmatch(line)
	subject, values := groups[1], groups[2:]
	if w.claims[e] == nil {
		w.claims[e] = map[string]claim{}
	}
	first, known := w.claims[e][subject]
	if !known {
		w.claims[e][subject] = claim{host: h.name, line: line, values: values, at: w.Now()}
		return
	}
	if !slices.Equal(first.values, values) {
		w.violate(e.String(), h.name, fmt.Sprintf("%s, but %s printed at %s: %s", line, first.host, first.at, first.line))
		// Have the report point to the first line too.
		violation := w.outcome.Violation
		violation.Involved = append(violation.Involved, Moment{first.host, first.at})
	}
}

// checkMutualExclusion evaluates "expect one", which allows only one host at a time in a certain state, such as leader.
// It is called after h has changed its state. It is a violation if a running program on another machine is in a
// matching state with the same capture groups.
func (w *world) checkMutualExclusion(e scenario.Expectation, h *host) {
	mine := w.patterns[e].FindStringSubmatch(h.state)
	for _, other := range w.hosts {
		if mine == nil || other.machine == h.machine || !w.Up(other.id) {
			continue
		}
		if theirs := w.patterns[e].FindStringSubmatch(other.state); theirs != nil && slices.Equal(mine[1:], theirs[1:]) {
			w.violate(e.String(), h.name, fmt.Sprintf("state %s, while %s is in state %s", h.state, other.name, other.state))
		}
	}
}

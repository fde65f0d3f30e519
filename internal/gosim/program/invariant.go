package program

import (
	"fmt"
	"slices"
	"strings"

	"gyre/sim"
)

// What must hold between hosts is checked whenever a program prints something: two leaders are seen when the second one
// says so, and not when a client notices.

// The kinds of expectations that compare hosts.
const (
	agree = "agree"
	one   = "one"
)

// saying is a line that a program has printed.
type saying struct {
	host, line string
	rest       []string // what its regular expression has found, but for the first group
	at         sim.Time
}

// agrees compares a line with those that have the same first group: the other groups must be the same, too.
func (w *world) agrees(e Expectation, h *host, line string) {
	m := w.match[e].FindStringSubmatch(line)
	if w.sayings[e] == nil {
		w.sayings[e] = map[string]saying{}
	}
	first, known := w.sayings[e][m[1]]
	if !known {
		w.sayings[e][m[1]] = saying{h.name, line, m[2:], w.Now()}
	} else if !slices.Equal(first.rest, m[2:]) {
		w.violate(e.String(), h.name, fmt.Sprintf("%s, but %s said at %s: %s", line, first.host, first.at, first.line))
	}
}

// onlyOne looks for another host that is in the same state as h, as far as the expectation tells them apart.
func (w *world) onlyOne(e Expectation, h *host) {
	mine := w.match[e].FindStringSubmatch(h.state)
	for _, other := range w.hosts {
		if mine == nil || other.home == h.home || !w.Up(other.id) {
			continue
		}
		if theirs := w.match[e].FindStringSubmatch(other.state); theirs != nil && slices.Equal(mine[1:], theirs[1:]) {
			w.violate(e.String(), h.name, fmt.Sprintf("state %s, while %s is in the state %s", h.state, other.name, other.state))
		}
	}
}

// invariant reads an expectation that compares hosts.
func (e Expectation) invariant(groups int) error {
	if e.Kind == agree && groups < 2 {
		return fmt.Errorf(`expect agree: %q has no two groups (write expect agree term (\d+) has leader (\S+))`,
			strings.TrimSpace(e.Text))
	}
	return nil
}

package simtest

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/sim"
)

// A checkTally collects what the runs of a search have checked, so that a pass can say what it means.
type checkTally struct {
	always, eventually, stable []string // the names of the checks of each kind
	failed                     []string // those that a run has failed or left without a verdict
	held                       []string // the timers that were taken for users

	settle                    sim.Duration
	hasLastingFaults, stopped bool
}

func appendNew(list []string, name string) []string {
	if slices.Contains(list, name) {
		return list
	}
	return append(list, name)
}

// add takes the outcome of a run.
func (t *checkTally) add(o *outcome) {
	t.stopped = t.stopped || o.stopped
	for _, name := range o.invariants {
		t.always = appendNew(t.always, name)
	}
	for _, v := range o.violations {
		t.failed = appendNew(t.failed, v.property)
	}
	for _, s := range o.series {
		if !s.isStable() {
			t.eventually = appendNew(t.eventually, s.name)
			continue
		}
		t.stable = appendNew(t.stable, s.name)
		if s.unchecked != "" || s.changing.isViolated || s.growing.isViolated {
			t.failed = appendNew(t.failed, s.name)
		}
	}
	if o.hold.holdsAny() {
		for _, timer := range filter(o.hold.editors, isHeld) {
			if timer.line != "" || timer.name.callback != 0 || len(t.held) == 0 { // Few runs know the line of a node's timer.
				t.held = appendNew(t.held, timer.name.describe(timer.line))
			}
		}
	}
}

// describeChecks returns a line for each kind of check, with those that have passed in all runs of the search.
func (r *Report) describeChecks() (text string) {
	t := &r.checks
	if t.stopped || r.Seeds == 0 { // Such a run has not asked all checks.
		return ""
	}
	claim := func(names []string, what string) (isMade bool) {
		var quoted []string
		for _, name := range except(names, t.failed) {
			quoted = append(quoted, fmt.Sprintf("%q", name))
		}
		if len(quoted) > 0 {
			text += "\nchecked: " + strings.Join(quoted, ", ") + " " + what
		}
		return len(quoted) > 0
	}
	claim(t.always, "held after every event")
	claim(t.eventually, "became true within "+display.Time(t.settle)+" of the last fault, and stayed true")
	what := "stopped changing after the last fault"
	if t.hasLastingFaults {
		what += ", and also during faults that never heal"
	}
	if isMade := claim(t.stable, what); isMade && len(t.held) > 0 {
		text += "\nassumed: the edits come from a user, so Gyre stopped " + cli.Few(t.held) + " before it waited"
	}
	if r.checkedHistories > 0 && !slices.Contains(t.failed, linearizable) {
		text += "\nchecked: each history was linearizable"
	}
	if len(t.always)+len(t.eventually)+len(t.stable)+r.histories == 0 {
		text += "\nchecked: only that no host panics or hangs, since the test has no checks"
	}
	return text
}

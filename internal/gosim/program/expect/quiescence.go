package expect

import (
	"fmt"
	"strings"

	"gyre/internal/display"
	"gyre/internal/harness"
	"gyre/sim"
)

// quiescenceCheck watches whether the lines that match an "expect rests" stop after the last fault has ended.
//
// A program's real state is opaque, but it can report one by printing "state TEXT". If the same reported state
// keeps recurring with matching lines in between, the programs are in a livelock that only chance could end.
type quiescenceCheck struct {
	lines  int
	at     sim.Time // of the latest line
	host   string   // that printed it
	latest []string // the most recent lines: at least maxCycleLines, if there were as many
	states harness.Loop
	count  uint64    // of states
	loop   *livelock // nil unless a state came back often enough
}

// livelock is a reported state that keeps recurring.
type livelock struct {
	harness.Return
	cycle []string // the lines printed during the last cycle
}

const (
	minRecurrences = 3   // before a livelock is reported
	maxCycleLines  = 100 // lines kept of one cycle
)

// addLine records a matching line.
func (r *quiescenceCheck) addLine(at sim.Time, host, line string) {
	r.lines++
	r.at, r.host = at, host
	r.states.Act(at, sim.HashString(line), true)
	r.latest = append(r.latest, line)
	if len(r.latest) == 2*maxCycleLines {
		r.latest = append([]string{}, r.latest[maxCycleLines:]...)
	}
}

// addState records the combined state of all programs and detects a livelock. Their use of randomness is not
// visible, so each state is assumed to follow a random choice.
func (r *quiescenceCheck) addState(at sim.Time, state string) {
	r.count++
	back := r.states.See(sim.HashString(state), harness.Mark{At: at, Draws: r.count})
	if back.Times >= minRecurrences {
		turn := r.latest[max(0, len(r.latest)-int(back.Actions)):]
		r.loop = &livelock{back, append([]string{}, turn...)}
	}
}

// String describes the livelock and quotes the first lines of its cycle.
func (l *livelock) String() string {
	const most = 4
	cycle := l.cycle
	more := ""
	if len(cycle) > most {
		cycle, more = cycle[:most], fmt.Sprintf(", and %d more lines", len(l.cycle)-most)
	}
	return fmt.Sprintf("livelock, unless chance ends it: the programs' reported state recurred %d times, "+
		"most recently after %s with: %s%s", l.Times, display.Time(l.Period), strings.Join(cycle, "; "), more)
}

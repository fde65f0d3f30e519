package program

import (
	"fmt"
	"strings"

	"gyre/harness"
	"gyre/harness/evidence"
	"gyre/internal/gosim/program/scenario"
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
		"most recently after %s with: %s%s", l.Times, l.Period, strings.Join(cycle, "; "), more)
}

// recordState handles a line "state TEXT", with which the program on h reports its state. It checks that no two hosts
// are in an exclusive state ("expect one"). Once the faults have ended, it also passes the combined state of all hosts
// to the livelock detectors.
func (w *world) recordState(h *host, state string) {
	h.state = state
	for _, e := range w.plan.Expect {
		if e.Kind == scenario.KindOne {
			w.checkMutualExclusion(e, h)
		}
	}
	if w.Now() < w.faultsEnd || len(w.quiescence) == 0 {
		return
	}
	var combined strings.Builder
	for _, h := range w.hosts {
		fmt.Fprintf(&combined, "%q ", h.state)
	}
	for _, check := range w.quiescence {
		check.addState(w.Now(), combined.String())
	}
}

// checkQuiescence evaluates "expect rests", which says that the programs must stop printing lines that match e within
// the settle period after the last fault. That period has just passed.
//
// It runs the simulation for a second such period, and the expectation holds if no matching line appears. Otherwise it
// is violated, and the run goes on for up to 16 periods only to find out how: the programs are in a livelock, or the
// lines stop too late, or they are not seen to stop at all.
func (w *world) checkQuiescence(e scenario.Expectation) error {
	check := w.quiescence[e]
	late := false // a matching line has come after the settle period
	for _, periods := range []sim.Duration{2, 4, 16} {
		linesBefore := check.lines
		// While the simulation advances, check counts the matching lines and sets check.loop if a state recurs.
		keepGoing := func() bool {
			late = late || check.lines > linesBefore
			provenLivelock := late && check.loop != nil
			return w.running() && !provenLivelock
		}
		_, err := w.timeline.Advance(w.faultsEnd.Add(periods*w.plan.Settle), keepGoing)
		switch {
		case err != nil:
			return err
		case !w.running(): // The run has ended for another reason.
			return nil
		case !late: // The expectation holds.
			return nil
		case check.loop != nil: // The programs' reported state keeps recurring, which is a livelock.
			w.violateQuiescence(e, evidence.AdversarialLasso, check.loop.String())
			return nil
		case check.lines == linesBefore: // There were late lines in an earlier round, but none in this one.
			w.violateQuiescence(e, evidence.Deadline, fmt.Sprintf("%q: such lines stopped, but not within %s",
				check.latest[len(check.latest)-1], w.plan.Settle))
			return nil
		}
	}
	// The lines went on in every round.
	w.violateQuiescence(e, evidence.Deadline, fmt.Sprintf(
		"%q: %d such lines since the last fault, and they had not stopped after 16 times %s",
		check.latest[len(check.latest)-1], check.lines, w.plan.Settle))
	return nil
}

func (w *world) violateQuiescence(e scenario.Expectation, rung evidence.Rung, text string) {
	w.violate(e.String(), w.quiescence[e].host, text)
	w.outcome.Violation.Rung, w.outcome.Violation.At = rung.String(), w.quiescence[e].at
}

package program

import (
	"fmt"
	"strings"

	"gyre/harness"
	"gyre/harness/evidence"
	"gyre/sim"
)

// rest watches whether lines that match an expectation come to an end, after the last fault has ended.
//
// Nobody can see from outside all that decides what a program does next, but programs can tell it: they print "state
// TEXT". If the same state comes back again and again, with such lines in between, only luck could end that.
type rest struct {
	lines  int
	at     sim.Time // of the latest line
	host   string   // that printed it
	latest []string // lines, at least turnMax if there are so many
	states harness.Loop
	count  uint64 // of states
	loop   *loop  // nil unless a state came back often enough
}

// loop is a state that keeps coming back.
type loop struct {
	harness.Return
	turn []string // lines since it was there before
}

const (
	returnsMin = 3   // before a loop is reported
	turnMax    = 100 // lines of a turn that are kept
)

// printed takes a line that matches.
func (r *rest) printed(at sim.Time, host, line string) {
	r.lines++
	r.at, r.host = at, host
	r.states.Act(at, sim.HashString(line), true)
	r.latest = append(r.latest, line)
	if len(r.latest) == 2*turnMax {
		r.latest = append([]string{}, r.latest[turnMax:]...)
	}
}

// told takes the state of all programs. Nobody knows what they draw, so each may have drawn something since the last.
func (r *rest) told(at sim.Time, state string) {
	r.count++
	back := r.states.See(sim.HashString(state), harness.Mark{At: at, Draws: r.count})
	if back.Times >= returnsMin {
		turn := r.latest[max(0, len(r.latest)-int(back.Actions)):]
		r.loop = &loop{back, append([]string{}, turn...)}
	}
}

func (l *loop) String() string {
	const most = 4
	turn := l.turn
	more := ""
	if len(turn) > most {
		turn, more = turn[:most], fmt.Sprintf(", and %d more lines", len(l.turn)-most)
	}
	return fmt.Sprintf("it goes on for ever, unless luck ends it: the state that the programs tell came back %d times, "+
		"the last time after %s with: %s%s", l.Times, l.Period, strings.Join(turn, "; "), more)
}

// told keeps the state that a program tells.
func (w *world) told(h *host, state string) {
	h.state = state
	for _, e := range w.plan.Expect {
		if e.Kind == one {
			w.onlyOne(e, h)
		}
	}
	if w.Now() < w.quiet || len(w.rest) == 0 {
		return
	}
	var all strings.Builder
	for _, h := range w.hosts {
		fmt.Fprintf(&all, "%q ", h.state)
	}
	for _, r := range w.rest {
		r.told(w.Now(), all.String())
	}
}

// rests judges whether the lines have come to an end. The time to settle is over. It must stay quiet for as long again;
// otherwise the run goes on, until a loop is proven or 16 times that time is over.
func (w *world) rests(e Expectation) error {
	r, late := w.rest[e], false
	for _, factor := range []sim.Duration{2, 4, 16} {
		before := r.lines
		_, err := w.line.Advance(w.quiet.Add(factor*w.plan.Settle), func() bool {
			late = late || r.lines > before
			return w.fine() && (!late || r.loop == nil)
		})
		switch {
		case err != nil:
			return err
		case !w.fine() || !late:
			return nil
		case r.loop != nil:
			w.unrest(e, evidence.AdversarialLasso, r.loop.String())
			return nil
		case r.lines == before:
			w.unrest(e, evidence.Deadline, fmt.Sprintf("%q: it came to an end by itself, but not within %s",
				r.latest[len(r.latest)-1], w.plan.Settle))
			return nil
		}
	}
	w.unrest(e, evidence.Deadline, fmt.Sprintf(
		"%q: there were %d such lines since the last fault, and no end after 16 times %s",
		r.latest[len(r.latest)-1], r.lines, w.plan.Settle))
	return nil
}

func (w *world) unrest(e Expectation, rung evidence.Rung, text string) {
	w.violate(e.String(), w.rest[e].host, text)
	w.o.Violation.Rung, w.o.Violation.At = rung.String(), w.rest[e].at
}

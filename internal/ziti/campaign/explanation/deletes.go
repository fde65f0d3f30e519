package explanation

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"gyre/internal/explain"
	"gyre/model"
	"gyre/sim"
)

// A deleteLog counts the deleted terminators by the decisions that have led to their deletes. If a run has too many
// deletes, its last events do not show why: those are the creates that repair the damage.
type deleteLog struct {
	stored  map[model.TermID]bool
	decided map[model.TermID]deleteReason // for terminators whose deletes are not committed yet
	reasons []deleteReason                // the first of each format
}

// A deleteReason is the decision to delete a terminator. Its format is its text with %s for the terminator.
type deleteReason struct {
	event
	format string
}

func newDeleteLog() deleteLog {
	return deleteLog{stored: map[model.TermID]bool{}, decided: map[model.TermID]deleteReason{}}
}

// noteDecision records a step that dooms the terminators of m, unless an earlier step has.
func (l *eventLog) noteDecision(s sim.Stamp, m *model.Msg, format string) {
	if l.sign != tooManyDeletes {
		return
	}
	l.eachTerm(m, func(id model.TermID) {
		if _, ok := l.decided[id]; ok {
			return
		}
		step := explain.Step{
			Kind: explain.Event, At: explain.At(s.At).Truncate(time.Millisecond), Actor: l.node(s.Node),
			Text: fmt.Sprintf(format, l.term(id)),
		}
		l.decided[id] = deleteReason{event{Step: step}, format}
	})
}

// countDelete counts the committed delete of a terminator, if that has removed a row.
func (l *deleteLog) countDelete(id model.TermID) {
	reason, wasStored := l.decided[id], l.stored[id]
	delete(l.decided, id)
	delete(l.stored, id)
	switch i := slices.IndexFunc(l.reasons, func(r deleteReason) bool { return r.format == reason.format }); {
	case !wasStored || reason.format == "":
	case i < 0:
		l.reasons = append(l.reasons, reason)
	default:
		l.reasons[i].repeats++
	}
}

// whyDeleted returns an example of each reason for a delete.
func (l *deleteLog) whyDeleted() *explain.Explanation {
	e := &explain.Explanation{Summary: "Why terminators were deleted"}
	slices.SortStableFunc(l.reasons, func(a, b deleteReason) int { return cmp.Compare(a.At, b.At) })
	for _, r := range l.reasons {
		if r.repeats > 0 {
			r.Text += fmt.Sprintf(", the first of %d", r.repeats+1)
		}
		e.Steps = append(e.Steps, r.Step)
	}
	return e
}

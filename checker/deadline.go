package checker

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/checker/internal/clock"
	"gyre/checker/internal/liveness"
	"gyre/checker/verdict"
	"gyre/sim"
)

// This file turns the lapses and breaches of the monitor into verdicts.

// A miss is the missed deadline that a verdict reports.
type miss struct {
	lapses           []liveness.Lapse
	from, due, until sim.Time // until is the time that the verdict describes
	step             uint64   // the last activity before that
	isPast           bool     // until is before the end of the run
	isOver           bool     // the condition is true again
}

// missedDeadline returns the lapses of a property that are overdue at the end, or else its first breach.
func (c *Checker) missedDeadline(e *endState, property string, open []liveness.Lapse) (m miss, ok bool) {
	m = miss{from: sim.Never, until: c.now, step: c.lastActivity}
	for _, l := range open {
		if l.Overdue {
			m.lapses = append(m.lapses, l)
			if from := c.reportedStart(e, l.Since, l.From); from < m.from {
				m.from, m.due = from, from.Add(l.Due.Sub(l.From))
			}
		}
	}
	if m.lapses != nil {
		return m, true
	}
	b, ok := c.monitor.Breach(property)
	if !ok {
		return m, false
	}
	first := b.Lapses[0]
	isOver := !slices.ContainsFunc(open, func(l liveness.Lapse) bool { return l.Subject == first.Subject })
	return miss{b.Lapses, first.From, first.Due, first.Due, b.Step, true, isOver}, true
}

// reportedStart returns the start of the limit that a verdict names, for a problem that began at a time and whose clock
// has run since own. The expectations of stored scenarios count from the last event in the whole cluster, so that is
// named if the problem is overdue even then.
func (c *Checker) reportedStart(e *endState, began, own sim.Time) sim.Time {
	if from := max(began, c.quietSince); c.now.Sub(from) >= e.Bound.Length {
		return from
	}
	return own
}

// elapsed says how much time the cluster has had.
func (m *miss) elapsed() string {
	span := formatSpan(m.until.Sub(m.from))
	if m.isPast {
		return "at " + formatTime(m.until) + ", after " + span + " in which a repair was possible"
	}
	return span + " after the last change or fault"
}

// verdictOn returns the violation for a missed deadline. Its first lapse is the subject.
func (c *Checker) verdictOn(m miss, text string) verdict.Verdict {
	l := &m.lapses[0]
	v := verdict.Verdict{Status: verdict.Violated, Rung: verdict.Deadline, At: m.due, Text: text, Over: m.isOver,
		Problem: string(l.Problem)}
	switch {
	case l.Problem == liveness.Unanswered:
		v.Step, v.Evidence = l.Step, verdict.Evidence{Kind: verdict.OfAnswer, Step: l.Step}
	case l.Place != noPlace:
		v.Subject = c.subject(l.Place, l.State.Newest)
		if l.Problem != liveness.UnhostedRow && l.Problem != liveness.UnwantedRow {
			v.Subject.Term = cmp.Or(l.Term, l.State.Newest)
		}
		v.Evidence = verdict.Evidence{Kind: verdict.AtEnd, Step: m.step, Term: l.Term, Want: l.State.Want}
	case l.Term != noTerm:
		v.Evidence = verdict.Evidence{Kind: verdict.AtEnd, Step: m.step, Term: l.Term}
	case l.Problem == liveness.NoChannel:
		v.Subject.Router = l.Scope.Router
	}
	if l.Interrupted {
		v.Remark("changes or faults kept coming, but left %d times as much time as a repair takes", clock.Patience)
	}
	if m.isOver {
		v.Remark("that had ended by the end of the run, but its deadline was %s", formatTime(m.due))
	}
	return v
}

// openVerdict returns the verdict unknown for lapses that are not overdue at the end.
func (c *Checker) openVerdict(e *endState, lapses []liveness.Lapse, text string) verdict.Verdict {
	isRunning := func(l liveness.Lapse) bool { return l.Excuse == nil }
	if len(lapses) == 0 || slices.ContainsFunc(lapses, isRunning) || c.quietFor() < e.Bound.Length {
		return c.tooShortVerdict(e.Report, text)
	}
	v := verdict.Verdict{Status: verdict.Unknown, NoQuorum: lapses[0].Excuse.OfCluster, Text: text}
	if leader := c.view.Leader; v.NoQuorum && leader.Node == 0 {
		v.Text = fmt.Sprintf("nobody has led for the last %s, since %s, so nothing could be written",
			formatSpan(c.now.Sub(leader.Lost)), formatTime(leader.Lost))
	} else {
		v.Remark("no repair is owed while %s", lapses[0].Excuse.While)
	}
	return v
}

func (c *Checker) join(lapses []liveness.Lapse, text func(*Checker, *liveness.Lapse) string) string {
	all := make([]string, len(lapses))
	for i := range lapses {
		all[i] = text(c, &lapses[i])
	}
	return joinFirstFew(all)
}

// nameOf names the terminator, router or controller of a lapse.
func (c *Checker) nameOf(l *liveness.Lapse) string {
	name := c.nodeName(cmp.Or(l.Scope.Router, l.Controller))
	if l.Place != noPlace {
		name = c.placeName(l.Place)
	}
	if l.Term != noTerm {
		return c.withID(name, l.Term)
	}
	return name
}

// describeLapse says what is wrong, as a clause.
func (c *Checker) describeLapse(l *liveness.Lapse) string {
	switch l.Problem {
	case liveness.NoLeader:
		return "the cluster has no leader, although a majority of its voters is connected"
	case liveness.Late:
		return "the terminators have not been all right at the same time"
	case liveness.NoChannel:
		return c.nameOf(l) + " has no control channel, although it can reach a controller"
	case liveness.EntryWithoutRow, liveness.RowOfAnother, liveness.NoRowOnLeader:
		return c.nameOf(l) + " is still established at its router, but " + string(l.Problem)
	case liveness.Establishing, liveness.Deleting:
		return c.nameOf(l) + " is still marked as " + string(l.Problem) + " at its router"
	case liveness.Queued:
		return c.nameOf(l) + " is still queued for deletion by " + c.nodeName(l.Controller)
	case liveness.Unanswered:
		return c.nameOf(l) + " still owes " + c.nodeName(l.Controller) + " an answer to its validation"
	default:
		return c.nameOf(l) + " " + describeProblem(&l.State)
	}
}

package property

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/checker/internal/clock"
	"gyre/checker/internal/liveness"
	"gyre/checker/internal/phrase"
	"gyre/checker/verdict"
	"gyre/sim"
)

// This file turns the lapses and breaches of the monitor into verdicts.

// A Miss is the missed deadline that a verdict reports.
type Miss struct {
	Lapses           []liveness.Lapse
	From, Due, Until sim.Time // Until is the time that the verdict describes
	Step             uint64   // the last activity before that
	isPast           bool     // until is before the end of the run
	isOver           bool     // the condition is true again
}

// MissedDeadline returns the lapses of a property that are overdue at the end, or else its first breach.
func (r *Run) MissedDeadline(e *End, property string, open []liveness.Lapse) (m Miss, ok bool) {
	m = Miss{From: sim.Never, Until: r.Now(), Step: r.Causes.LastActivity}
	for _, l := range open {
		if l.Overdue {
			m.Lapses = append(m.Lapses, l)
			if from := r.reportedStart(e, l.Since, l.From); from < m.From {
				earlierDelays := r.View.SlackSince(l.Scope, l.From) - r.View.SlackSince(l.Scope, from)
				m.From, m.Due = from, from.Add(l.Due.Sub(l.From)-earlierDelays)
			}
		}
	}
	if m.Lapses != nil {
		return m, true
	}
	breaches := r.Deadlines.Breaches(property)
	if breaches == nil {
		return m, false
	}
	b := breaches[0]
	first := b.Lapses[0]
	isOver := !slices.ContainsFunc(open, func(l liveness.Lapse) bool { return l.Subject == first.Subject })
	return Miss{b.Lapses, first.From, first.Due, first.Due, b.Step, true, isOver}, true
}

// VerdictOn returns the violation for a missed deadline. Its first lapse is the subject.
func (r *Run) VerdictOn(m Miss, text string) verdict.Verdict {
	l := &m.Lapses[0]
	v := verdict.Verdict{Status: verdict.Violated, Rung: verdict.Deadline, At: m.Due, Text: text, Over: m.isOver,
		Problem: string(l.Problem)}
	switch {
	case l.Problem == liveness.Unanswered:
		v.Step, v.Evidence = l.Step, verdict.Evidence{Kind: verdict.OfAnswer, Step: l.Step}
	case l.Place != NoPlace:
		v.Subject = r.Subject(l.Place, l.State.Newest)
		if l.Problem != liveness.UnhostedRow && l.Problem != liveness.UnwantedRow {
			v.Subject.Term = cmp.Or(l.Term, l.State.Newest)
		}
		v.Evidence = verdict.Evidence{Kind: verdict.AtEnd, Step: m.Step, Term: l.Term, Want: l.State.Want}
	case l.Term != NoTerm:
		v.Evidence = verdict.Evidence{Kind: verdict.AtEnd, Step: m.Step, Term: l.Term}
	case l.Problem == liveness.NoChannel:
		v.Subject.Router = l.Scope.Router
	}
	if l.Interrupted {
		v.Remark("changes or faults kept coming, but left %d times as much time as a repair takes", clock.Patience)
	}
	if m.isOver {
		v.Remark("that had ended by the end of the run, but its deadline was %s", phrase.Time(m.Due))
	}
	return v
}

// OpenVerdict returns the verdict unknown for lapses that are not overdue at the end.
func (r *Run) OpenVerdict(e *End, lapses []liveness.Lapse, text string) verdict.Verdict {
	isRunning := func(l liveness.Lapse) bool { return l.Excuse == nil }
	if len(lapses) == 0 || slices.ContainsFunc(lapses, isRunning) || r.Calm() < e.Bound.Length {
		return r.TooShortVerdict(e, text)
	}
	v := verdict.Verdict{Status: verdict.Unknown, NoQuorum: lapses[0].Excuse.OfCluster, NotOwed: true, Text: text}
	if leader := r.View.Leader(); v.NoQuorum && leader.Node == 0 {
		v.Text = fmt.Sprintf("nobody has led for the last %s, since %s, so nothing could be written",
			phrase.Span(r.Now().Sub(leader.Lost)), phrase.Time(leader.Lost))
	} else {
		v.Remark("no repair is owed while %s", lapses[0].Excuse.While)
	}
	return v
}

// WorkVerdict returns the verdict on states that may occur at any time but must not last, such as a half-created
// terminator. holdsText is its text if there are none.
func (r *Run) WorkVerdict(e *End, property, holdsText string) verdict.Verdict {
	open := r.Deadlines.Open(property, r.Now(), false)
	if miss, ok := r.MissedDeadline(e, property, open); ok {
		text := r.Join(miss.Lapses, (*Run).DescribeLapse) + " after " + phrase.Span(miss.Until.Sub(miss.From))
		return WithBound(&e.Bound, r.VerdictOn(miss, text))
	}
	if v, done := r.TrivialVerdict(e); done {
		return v
	}
	switch owed := r.StillOwed(open); {
	case r.History.Attempts == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no router ever tried to establish a terminator"}
	case owed == nil:
		return verdict.Verdict{Status: verdict.Holds, Text: holdsText}
	case !r.IsRoutine(e, owed):
		return r.OpenVerdict(e, owed, r.DescribeLapse(&owed[0]))
	default:
		return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
			"%d at the end, none for as long as the bound of %s", len(owed), phrase.Span(e.Bound.Length))}
	}
}

// IsRoutine reports whether all lapses have begun in a cluster that had had its time for the last event.
func (r *Run) IsRoutine(e *End, lapses []liveness.Lapse) bool {
	return r.Calm() >= e.Bound.Length &&
		!slices.ContainsFunc(lapses, func(l liveness.Lapse) bool { return l.From != l.Since })
}

// StillOwed leaves out the lapses of the routers and programs that the scenario keeps away to the end.
func (r *Run) StillOwed(lapses []liveness.Lapse) (owed []liveness.Lapse) {
	for _, l := range lapses {
		router := r.View.Router(l.Scope.Router)
		isAway := router >= 0 && !r.View.IsConnected(router) || l.Place != NoPlace && r.View.Stalled(&l.State)
		if l.Excuse == nil || !isAway {
			owed = append(owed, l)
		}
	}
	return owed
}

// A StateRule describes an obligation about the state of terminators.
type StateRule struct {
	Property string
	Problem  string                             // a clause with a %s for the list of terminators
	Item     func(*Run, *liveness.Lapse) string // names one of them
	Checked  int                                // the terminators that the rule concerns
	IfNone   string                             // the text if there are none
}

// StateVerdict returns the verdict on such an obligation. If the scenario has stood still, its condition has to be true
// at the end, however recently it has become false.
func (r *Run) StateVerdict(e *End, rule StateRule) verdict.Verdict {
	describe := func(lapses []liveness.Lapse) string { return fmt.Sprintf(rule.Problem, r.Join(lapses, rule.Item)) }
	open := r.Deadlines.Open(rule.Property, r.Now(), r.Clock.Settled())
	if miss, ok := r.MissedDeadline(e, rule.Property, open); ok {
		return r.VerdictOn(miss, miss.Elapsed()+", "+describe(miss.Lapses))
	}
	if v, done := r.uncheckedVerdict(e, rule.Checked, rule.IfNone); done {
		return v
	}
	if owed := r.StillOwed(open); owed != nil {
		return r.OpenVerdict(e, owed, describe(owed))
	}
	return r.noneAtEndVerdict()
}

package checker

import (
	"fmt"
	"slices"

	"gyre/checker/internal/liveness"
	"gyre/checker/verdict"
	"gyre/sim"
)

// converges is the liveness property that the cluster reaches the desired set within the bound after the last
// outside event, and each terminator within the bound after the last one that reaches it.
type converges struct{}

func (converges) name() string { return "converges" }

// verdict reports a missed deadline or a livelock, which proves that the cluster would never converge. Otherwise the
// verdict is unknown for as long as something is owed.
func (x converges) verdict(c *Checker, e *endState) verdict.Verdict {
	open := c.monitor.Open(x.name(), c.now, false)
	owed := c.stillOwed(open)
	wrong := slices.DeleteFunc(slices.Clone(owed), func(l liveness.Lapse) bool {
		return l.Place == noPlace || !c.routerConnected(l.Place)
	})
	miss, isLate := c.missedDeadline(e, x.name(), open)
	if c.faultsOver && e.checkedPlaces > 0 && (isLate || c.lasso.found()) {
		if v, ok := c.settlePhaseVerdict(e, wrong); ok {
			return v
		}
	}
	if isLate {
		return withBound(&e.Bound, c.verdictOn(miss, miss.elapsed()+", "+c.describeLapse(&miss.lapses[0])))
	}
	if v, done := c.trivialVerdict(e); done {
		return v
	}
	if c.convergedAt == sim.Never {
		return c.openVerdict(e, wrong, "the terminators are not right yet: "+c.join(wrong, (*Checker).describeLapse))
	}
	for i, l := range owed {
		if l.Excuse == nil && l.Limit == liveness.Reaction && !c.isRoutine(e, owed[i:i+1]) {
			return c.tooShortVerdict(e.Report, c.describeLapse(&l))
		}
	}
	v := verdict.Verdict{Status: verdict.Holds, At: c.convergedAt,
		Text: "the last change or fault, at " + formatTime(c.quietSince) + ", left all terminators right"}
	if took := c.convergedAt.Sub(c.quietSince); took > 0 {
		v.Text = fmt.Sprintf("all terminators were right %s after the last change or fault, at %s", formatSpan(took),
			formatTime(c.convergedAt))
	}
	return v
}

// settlePhaseVerdict describes a violation by what the whole cluster has done since the last outside event, as saved
// failures do. It reports false if that time alone shows none. wrong has the places that are wrong at the end.
func (c *Checker) settlePhaseVerdict(e *endState, wrong []liveness.Lapse) (v verdict.Verdict, ok bool) {
	bound, took, places := &e.Bound, c.convergedAt.Sub(c.quietSince), c.join(wrong, (*Checker).describeLapse)
	v = verdict.Verdict{Status: verdict.Violated, Rung: verdict.Deadline}
	if len(wrong) > 0 {
		v = c.verdictOn(miss{lapses: wrong, step: c.lastActivity}, "")
	}
	v.At = c.quietSince.Add(bound.Length)
	isOwed := slices.ContainsFunc(wrong, func(l liveness.Lapse) bool { return l.Excuse == nil })
	neverRight := c.convergedAt == sim.Never
	alwaysWrong := "the terminators were never all right in the " + formatSpan(c.quietFor()) +
		" after the last change or fault"
	switch {
	case neverRight && c.lasso.found():
		v.Rung, v.At = verdict.Lasso, c.quietSince
		v.Text = fmt.Sprintf("the state of the whole world repeats every %s with no random choice in between, and some "+
			"terminator is always wrong (%s)", formatSpan(c.lasso.loop.Period), periodsText(c.lasso.loop.Confirmed))
		return v, true
	case c.quietFor() < bound.Length || neverRight && !isOwed:
		return v, false
	case neverRight && c.lasso.randomLoop.Times > 0: // The state recurred, but with random draws in between.
		v.Rung, v.At, v.Fairness = verdict.AdversarialLasso, c.quietSince, c.describeFairness(&c.lasso.randomLoop)
		v.Say(verdict.Sentence{What: alwaysWrong, More: v.Fairness})
		return v, true
	case neverRight:
		v.Text = alwaysWrong + ": " + places
	case isOwed && c.now.Sub(c.divergedAt) >= bound.Length:
		v.At = c.divergedAt.Add(bound.Length)
		v.Text = fmt.Sprintf("the terminators were right %s after the last change or fault, but went wrong at %s: %s",
			formatSpan(took), formatTime(c.divergedAt), places)
	case took > bound.Length:
		v = verdict.Verdict{Status: verdict.Violated, Rung: verdict.Deadline, At: v.At, Problem: problemLate, Over: true,
			Text: fmt.Sprintf("the terminators were right only %s after the last change or fault", formatSpan(took))}
	default:
		return v, false
	}
	return withBound(bound, v), true
}

package checker

import (
	"fmt"

	"gyre/checker/verdict"
	"gyre/sim"
)

// converges is the liveness property that the cluster reaches the desired set within the bound after the last
// outside event, and each terminator within the bound after the last one that reaches it.
type converges struct{}

func (converges) name() string { return "converges" }

// verdict reports whether the cluster reached the desired state within the time allowed (e.Bound) after the last
// outside event, such as a fault. The verdict is unknown if the run ended before that deadline, unless a livelock
// proves that the cluster would never converge.
func (converges) verdict(c *Checker, e *endState) verdict.Verdict {
	if v, done := c.trivialVerdict(e); done {
		return v
	}
	v := c.clusterVerdict(e)
	if v.Status != verdict.Violated {
		for _, place := range e.sortedPlaces {
			if late, ok := c.latePlaceVerdict(e, place); ok {
				return late
			}
		}
	}
	return v
}

// latePlaceVerdict returns a violation if a place has been wrong for longer than the bound in its own quiet phase.
func (c *Checker) latePlaceVerdict(e *endState, place int32) (v verdict.Verdict, violated bool) {
	p := &c.view.Places[place]
	from, until := c.view.LastWrong(p)
	from = max(from, c.phaseOf(place).since)
	if until.Sub(from) <= e.Bound.Length {
		return v, false
	}
	v = verdict.Verdict{Status: verdict.Violated, Rung: verdict.Deadline, At: from.Add(e.Bound.Length),
		Subject: c.subject(place, p.Newest), Problem: problemLate,
		Text: fmt.Sprintf("%s was wrong for %s from %s, although no change or fault concerned it in that time",
			c.placeName(place), formatSpan(until.Sub(from)), formatTime(from))}
	if p.Wrong {
		v.Text += ", and still " + describeProblem(p)
		c.setSubject(&v, []finding{{place: place, problem: problemCode(p)}})
	}
	return withBound(&e.Bound, v), true
}

// clusterVerdict checks that all places were right at the same time, soon enough after the last outside event.
func (c *Checker) clusterVerdict(e *endState) verdict.Verdict {
	livelock := c.lasso.found()
	switch {
	case c.convergedAt != sim.Never:
		return c.convergedVerdict(e)
	case !livelock && c.quietFor() < e.Bound.Length:
		return c.tooShortVerdict(e.Report, "the terminators are not right yet: "+joinFindings(e.wrong))
	}
	return c.neverConvergedVerdict(e)
}

// convergedVerdict returns the verdict for a cluster that has reached the desired state. That is still a violation if
// it took too long, or if the cluster then left that state for as long as the bound.
func (c *Checker) convergedVerdict(e *endState) verdict.Verdict {
	bound, took := &e.Bound, c.convergedAt.Sub(c.quietSince)
	divergedForLong := c.divergedAt != sim.Never && c.now.Sub(c.divergedAt) >= bound.Length
	relapsed := divergedForLong && len(e.wrong) > 0
	switch {
	case relapsed:
		v := verdict.Verdict{Status: verdict.Violated, Rung: verdict.Deadline, At: c.divergedAt.Add(bound.Length)}
		v.Text = fmt.Sprintf("the terminators were right %s after the last change or fault, but went wrong at %s: %s",
			formatSpan(took), formatTime(c.divergedAt), joinFindings(e.wrong))
		c.setSubject(&v, e.wrong)
		return withBound(bound, v)
	case took == 0:
		return verdict.Verdict{Status: verdict.Holds, At: c.convergedAt,
			Text: "the last change or fault, at " + formatTime(c.quietSince) + ", left all terminators right"}
	case took <= bound.Length:
		return verdict.Verdict{Status: verdict.Holds, At: c.convergedAt, Text: fmt.Sprintf(
			"all terminators were right %s after the last change or fault, at %s", formatSpan(took),
			formatTime(c.convergedAt))}
	}
	return withBound(bound, verdict.Verdict{
		Status: verdict.Violated, Rung: verdict.Deadline, At: c.quietSince.Add(bound.Length), Problem: problemLate,
		Text: fmt.Sprintf("the terminators were right only %s after the last change or fault", formatSpan(took))})
}

// neverConvergedVerdict returns the violation of a cluster that never reached the desired state, with the strongest
// evidence (Rung) available: a state that repeats (lasso), a state that repeats given the same random numbers
// (adversarial lasso), or a missed deadline.
func (c *Checker) neverConvergedVerdict(e *endState) verdict.Verdict {
	bound, quietFor := &e.Bound, c.quietFor()
	v := verdict.Verdict{Status: verdict.Violated, At: c.quietSince}
	alwaysWrong := fmt.Sprintf("the terminators were never all right in the %s after the last change or fault",
		formatSpan(quietFor))
	switch {
	// The state recurred with no random draw in between.
	case c.lasso.found():
		v.Rung = verdict.Lasso
		v.Text = fmt.Sprintf("the state of the whole world repeats every %s with no random choice in between, and some "+
			"terminator is always wrong (%s)", formatSpan(c.lasso.loop.Period), periodsText(c.lasso.loop.Confirmed))
	// The state recurred, but with random draws in between.
	case c.lasso.randomLoop.Times > 0:
		v.Rung, v.Fairness = verdict.AdversarialLasso, c.describeFairness(&c.lasso.randomLoop)
		v.Say(verdict.Sentence{What: alwaysWrong, More: v.Fairness})
	default:
		v.Rung, v.At, v.Text = verdict.Deadline, c.quietSince.Add(bound.Length), alwaysWrong
		if len(e.wrong) > 0 {
			v.Text += ": " + joinFindings(e.wrong)
		}
		v = withBound(bound, v)
	}
	c.setSubject(&v, e.wrong)
	return v
}

package checker

import (
	"fmt"

	"gyre/checker/verdict"
	"gyre/sim"
)

// converges is the liveness property that the cluster reaches the desired set within the bound after the last
// outside event.
type converges struct{}

func (converges) about() verdict.Property {
	return verdict.Property{Name: "converges", Mode: verdict.AtRest,
		Why: "once nothing comes from outside, the registry reaches the desired set within a computed bound"}
}

// verdict reports whether the cluster reached the desired state within the time allowed (e.Bound) after the last
// outside event, such as a fault. If it never did, the verdict has the strongest evidence available: a repeating
// state (lasso), a state that repeats given the same random numbers (adversarial lasso), or a missed deadline. The
// verdict is unknown if the run ended before the deadline.
func (converges) verdict(c *Checker, e *endState) verdict.Verdict {
	if v, done := c.trivialVerdict(e); done {
		return v
	}
	took := c.convergedAt.Sub(c.quietSince)
	quietFor := c.now.Sub(c.quietSince)
	bound := &e.Bound
	switch {
	// The cluster converged, diverged again, and has stayed wrong for as long as the bound.
	case c.convergedAt != sim.Never && c.divergedAt != sim.Never && c.now.Sub(c.divergedAt) >= bound.Length &&
		len(e.wrong) > 0:
		v := verdict.Verdict{Status: verdict.Violated, Rung: verdict.Deadline, At: c.divergedAt.Add(bound.Length)}
		v.Text = fmt.Sprintf("the desired set was reached %s after the last outside event, but since %s it is not: %s",
			formatSpan(took), formatTime(c.divergedAt), joinFindings(e.wrong))
		c.setSubject(&v, e.wrong)
		return withBound(bound, v)
	case c.convergedAt != sim.Never && took == 0:
		return verdict.Verdict{Status: verdict.Holds, At: c.convergedAt,
			Text: "the last outside event, at " + formatTime(c.quietSince) +
				", left everything in the desired set"}
	case c.convergedAt != sim.Never && took <= bound.Length:
		return verdict.Verdict{Status: verdict.Holds, At: c.convergedAt, Text: fmt.Sprintf(
			"in the desired set %s after the last outside event, at %s", formatSpan(took), formatTime(c.convergedAt))}
	case c.convergedAt != sim.Never:
		return withBound(bound, verdict.Verdict{
			Status: verdict.Violated, Rung: verdict.Deadline, At: c.quietSince.Add(bound.Length), Problem: problemLate,
			Text: fmt.Sprintf("it took %s after the last outside event to reach the desired set", formatSpan(took))})
	// It has not converged, but no state has repeated and there is still time.
	case !c.lasso.loop.Held && quietFor < bound.Length:
		return c.tooShortVerdict(e.Report, "not yet in the desired set: "+joinFindings(e.wrong))
	}
	// The cluster never converged. Rung is the kind of evidence.
	v := verdict.Verdict{Status: verdict.Violated, At: c.quietSince}
	never := fmt.Sprintf("some terminator was always wrong in the %s after the last outside event", formatSpan(quietFor))
	switch {
	// The state recurred with no random draw in between.
	case c.lasso.loop.Held:
		v.Rung = verdict.Lasso
		v.Text = fmt.Sprintf("the state of the whole world repeats every %s with no random choice in between, and some "+
			"terminator is always wrong (%s)", formatSpan(c.lasso.loop.Period), periodsText(c.lasso.loop.Confirmed))
	// The state recurred, but with random draws in between.
	case c.lasso.chance.Times > 0:
		v.Rung, v.Fairness = verdict.AdversarialLasso, c.describeFairness(&c.lasso.chance)
		v.Say(verdict.Sentence{What: never, More: v.Fairness})
	default:
		v.Rung, v.At, v.Text = verdict.Deadline, c.quietSince.Add(bound.Length), never
		if len(e.wrong) > 0 {
			v.Text += ": " + joinFindings(e.wrong)
		}
		v = withBound(bound, v)
	}
	c.setSubject(&v, e.wrong)
	return v
}

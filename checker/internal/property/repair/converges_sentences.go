package repair

import (
	"fmt"
	"slices"

	"gyre/checker/internal/lasso"
	"gyre/checker/internal/liveness"
	"gyre/checker/internal/phrase"
	"gyre/checker/internal/property"
	"gyre/checker/verdict"
	"gyre/sim"
)

// aboutEnd returns a violation whose subject is the first of the places that are wrong at the end, if there are any.
func aboutEnd(r *property.Run, wrong []liveness.Lapse) verdict.Verdict {
	if len(wrong) == 0 {
		return verdict.Verdict{Status: verdict.Violated, Rung: verdict.Deadline}
	}
	return r.VerdictOn(property.Miss{Lapses: wrong, Step: r.Causes.LastActivity}, "")
}

func describeLivelock(r *property.Run, wrong []liveness.Lapse) verdict.Verdict {
	v := aboutEnd(r, wrong)
	v.Rung, v.At = verdict.Lasso, r.History.LastStep
	v.Text = fmt.Sprintf("the state of the whole world repeats every %s with no random choice in between, and some "+
		"terminator is always wrong (%s)", phrase.Span(r.Lasso.Loop.Period), lasso.PeriodsText(r.Lasso.Loop.Confirmed))
	return v
}

// describeMiss describes a missed deadline. If the time since the scenario's last step shows it too, the description
// is about that time, as in saved failures and expectations.
func describeMiss(r *property.Run, e *property.End, miss property.Miss, wrong []liveness.Lapse) verdict.Verdict {
	h, limit, places := r.History, e.Bound.Length, r.Join(wrong, (*property.Run).DescribeLapse)
	plain := r.VerdictOn(miss, miss.Elapsed()+", "+r.DescribeLapse(&miss.Lapses[0]))
	v, took, neverRight := aboutEnd(r, wrong), h.RightAfterStep.Sub(h.LastStep), h.RightAfterStep == sim.Never
	v.At = h.LastStep.Add(limit)
	isOwed := slices.ContainsFunc(wrong, func(l liveness.Lapse) bool { return l.Excuse == nil })
	alwaysWrong := "the terminators were never all right in the " + r.SinceLastStep() + " after the last change or fault"
	switch {
	case !r.Clock.Settled() || e.CheckedPlaces == 0 || r.Now() < v.At || neverRight && !isOwed:
		v = plain
	case neverRight && r.Lasso.RandomLoop.Times > 0: // The state recurred, but with random draws in between.
		v.Rung, v.At, v.Fairness = verdict.AdversarialLasso, h.LastStep, r.Lasso.RandomLoop.Describe(&r.Config.Params)
		v.Say(verdict.Sentence{What: alwaysWrong, More: v.Fairness})
		return v
	case neverRight:
		v.Text = alwaysWrong + ": " + places
	case isOwed && r.Now().Sub(h.WrongSince) >= limit:
		v.At = h.WrongSince.Add(limit)
		v.Text = fmt.Sprintf("the terminators were right %s after the last change or fault, but went wrong at %s: %s",
			phrase.Span(took), phrase.Time(h.WrongSince), places)
	case took > limit:
		v = verdict.Verdict{Status: verdict.Violated, Rung: verdict.Deadline, At: v.At, Problem: string(liveness.Late),
			Over: true,
			Text: fmt.Sprintf("the terminators were right only %s after the last change or fault", phrase.Span(took))}
	default:
		v = plain
	}
	return property.WithBound(&e.Bound, v)
}

func describeConvergence(r *property.Run) verdict.Verdict {
	h := r.History
	v := verdict.Verdict{Status: verdict.Holds, At: h.RightAfterStep,
		Text: "the last change or fault, at " + phrase.Time(h.LastStep) + ", left all terminators right"}
	switch took := v.At.Sub(h.LastStep); {
	case v.At == sim.Never:
		v.At, v.Text = h.Recovered, "all terminators were right until "+phrase.Time(h.WrongSince)
	case took > 0:
		v.Text = fmt.Sprintf("all terminators were right %s after the last change or fault, at %s", phrase.Span(took),
			phrase.Time(v.At))
	}
	return v
}

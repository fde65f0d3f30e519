package runreport

import (
	"cmp"

	"gyre/checker/verdict"
	"gyre/scenarios/play"
)

// Result is what a run shows, in a few words.
type Result struct {
	Words string
	Fails bool              // something is violated, or nobody knows
	Main  verdict.Verdict   // the violation that describes the run best, or else what the scenario is about
	Also  []verdict.Verdict // the other violations

	harm harm // of Main, if the run fails
}

// Summarize sums up a run in a few words, based on its most harmful violation. mainProperty is the property
// that the scenario is meant to test, or empty. A violation of it comes first, even if it is advisory and would
// otherwise be ignored.
func Summarize(o *play.Outcome, mainProperty string) Result {
	if o.Fault != nil {
		return Result{Words: internalError, Fails: true, harm: wrongState}
	}
	var violations []verdict.Verdict
	for i := range o.Report.Verdicts {
		if v := &o.Report.Verdicts[i]; v.Status == verdict.Violated && (!v.Advisory || v.Property == mainProperty) {
			shown := *v
			if v.Property == play.Linearizable && o.Report.IllegalLifeCycle && v.Property != mainProperty {
				shown.Say(o.Report.LifeCycles.Parts) // A wrong answer beside it is not what fails the run.
			}
			violations = append(violations, shown)
		}
	}
	if len(violations) > 0 {
		sortByHarm(violations, mainProperty, firstStep(o.Plan))
		result := Result{Words: describeFailure(o, violations[0]), Fails: true, Main: violations[0], Also: violations[1:]}
		result.harm, _ = harmOf(result.Main, firstStep(o.Plan))
		return result
	}
	main := o.Report.Verdict(cmp.Or(mainProperty, "no-spin"))
	convergence := o.Report.Verdict("converges").Status
	switch {
	case o.Limit != nil:
		return Result{Words: "reaches a limit", Fails: true, Main: main, harm: briefFlap}
	case convergence == verdict.Holds && hasUnansweredLoop(o):
		return Result{Words: "loops while it gets no answers, then converges", Main: main}
	case convergence == verdict.Holds:
		return Result{Words: "converges", Main: main}
	case convergence == verdict.NotJudged:
		return Result{Words: "has nothing to check", Main: main}
	}
	return Result{Words: "shows no failure", Main: main}
}

// hasUnansweredLoop reports whether a terminator was written again and again because no answer could reach its host.
func hasUnansweredLoop(o *play.Outcome) bool {
	for _, loop := range o.Report.Harm.Loops {
		if loop.IsUnanswered {
			return true
		}
	}
	return false
}

// describeFailure returns the words for a run whose most harmful violation is v.
func describeFailure(o *play.Outcome, v verdict.Verdict) string {
	switch {
	case v.Early && len(o.Report.Dark) > 0:
		return "fails at the start, and " + endsInOutage
	case v.Early && (o.Limit != nil || firstVerdict(Run{Outcome: o}, verdict.Unknown) != nil):
		return "fails at the start, and the rest is " + notKnown
	case v.Early:
		return "fails only before the first step"
	case v.Problem == late:
		return "converges too late"
	case v.Problem == verdict.Oscillates:
		return "oscillates"
	}
	return verdict.About(v.Property).Fails
}

// internalError is said of a run in which an assertion has failed.
const internalError = "hits an internal error"

// late is the problem of a system that has come to rest, but not in time.
const late = "late"

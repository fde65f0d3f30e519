package runreport

import (
	"cmp"
	"slices"

	"gyre/checker/verdict"
	"gyre/scenarios/play"
)

// Result is what a run shows, in a few words.
type Result struct {
	Words string
	Fails bool              // something is violated, or nobody knows
	Main  verdict.Verdict   // the violation that describes the run best, or else what the scenario is about
	Also  []verdict.Verdict // the other violations
}

// Summarize sums up a run in a few words, based on the violation that describes it best. mainProperty is the property
// that the scenario is meant to test, or empty. A violation of it comes first, even if it is advisory and would
// otherwise be ignored.
func Summarize(o *play.Outcome, mainProperty string) Result {
	if o.Fault != nil {
		return Result{Words: "hits an internal error", Fails: true}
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
		byRank := func(a, b verdict.Verdict) int { return rank(a, mainProperty) - rank(b, mainProperty) }
		slices.SortStableFunc(violations, byRank)
		words := verdict.About(violations[0].Property).Fails
		switch violations[0].Problem {
		case late:
			words = "converges too late"
		case verdict.Oscillates:
			words = "oscillates"
		}
		return Result{Words: words, Fails: true, Main: violations[0], Also: violations[1:]}
	}
	main := o.Report.Verdict(cmp.Or(mainProperty, "no-spin"))
	convergence := o.Report.Verdict("converges").Status
	switch {
	case o.Limit != nil:
		return Result{Words: "is undecided", Fails: true, Main: main}
	case convergence == verdict.Holds:
		return Result{Words: "converges", Main: main}
	case convergence == verdict.NotJudged:
		return Result{Words: "has nothing to check", Main: main}
	}
	return Result{Words: "shows no failure", Main: main}
}

// late is the problem of a system that has come to rest, but not in time.
const late = "late"

// rank orders violations: first that of the property that the scenario is about. Requests that come late are no storm,
// but a sign that the system has not come to rest.
func rank(v verdict.Verdict, about string) int {
	switch {
	case v.Property == about:
		return -1
	case v.Property == "no-storm" && v.Rung == verdict.Deadline:
		return 2*verdict.About("converges").Rank + 1
	}
	return 2 * verdict.About(v.Property).Rank
}

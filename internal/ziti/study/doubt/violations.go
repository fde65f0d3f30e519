package doubt

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/scenarios/play"
)

// Violations returns a doubt for each gap of the model on which a violation of run o depends. tested is the version
// under test. A run without a real version has none, because its violations are statements about the model.
func Violations(o *play.Outcome, tested string) (doubts []Doubt) {
	if o.Plan == nil || o.Fault != nil || len(o.Violated()) == 0 {
		return nil
	}
	s := &situation{o.Plan, o, tested, VersionsIn(o.Plan, tested), ClientsIn(o.Plan)}
	if s.versions == nil {
		return nil
	}
	for _, g := range gaps {
		if g.causes == nil {
			continue
		}
		if caused := g.causes(s); len(caused) > 0 {
			doubts = append(doubts, Doubt{RunAs: "in the model", Why: g.why, Breaks: caused, Causes: caused})
		}
	}
	return doubts
}

// Violates reports whether run o has a violation that is not advisory and that none of the doubts concerns.
func Violates(o *play.Outcome, doubts []Doubt) bool {
	return slices.ContainsFunc(o.Report.Verdicts, func(v verdict.Verdict) bool {
		return !v.Advisory && Status(&v, doubts) == verdict.Violated
	})
}

// Excuses reports whether run o has violations, all of which depend on gaps of the model. Its result is not known.
func Excuses(o *play.Outcome, doubts []Doubt) bool { return Violates(o, nil) && !Violates(o, doubts) }

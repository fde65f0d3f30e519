package doubt

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Any change of a run shifts its schedule, so a violation that only some seeds have may vanish by chance. An experiment
// therefore runs further seeds in pairs, with and without the gap.
const (
	// confirmations is how many of them must fail with the gap before the first fails without it. If the gap makes no
	// difference, the probability of that is at most 1 in 64.
	confirmations = 6
	// maxPairs and maxPairEvents limit the seeds, and the events of their runs with the gap. A violation that is too
	// rare to be confirmed within them stands.
	maxPairs      = 32
	maxPairEvents = 20_000_000
)

// A variant repeats a run without a gap.
type variant func(o play.Outcome) (*play.Outcome, error)

// supposing returns the variant that makes an assumption.
func (s *situation) supposing(assumption play.Supposed) variant {
	assumption.Version = s.tested
	return func(o play.Outcome) (*play.Outcome, error) { return o.Supposing(assumption) }
}

// withPlan returns the variant that runs another scenario.
func withPlan(p *plan.Plan) variant {
	return func(o play.Outcome) (*play.Outcome, error) {
		o.Plan = p
		return o.Supposing(play.Supposed{})
	}
}

// curedBy returns the violated properties that do not fail in a variant, for a reason other than chance. Usually the
// variant fails like the run, and one rerun is enough.
func (s *situation) curedBy(withoutGap variant) []string {
	violated, run := violatedWhere(s.outcome, nil), *s.outcome
	again, err := withoutGap(run)
	isNew := func(v *verdict.Verdict) bool { return !slices.Contains(violated, v.Property) }
	if !isComplete(again, err) || violatedWhere(again, isNew) != nil { // To fail in another way is no cure.
		return nil
	}
	cured, confirmed := slices.DeleteFunc(violated, again.Breaks), 0
	pairs := min(maxPairs, max(confirmations, maxPairEvents/max(1, run.Events)))
	for n := uint64(1); n <= pairs && len(cured) > 0 && confirmed < confirmations; n++ {
		run.Seed = s.outcome.Seed + sim.Seed(n)
		if again, err = withoutGap(run); !isComplete(again, err) {
			return nil
		}
		cured = slices.DeleteFunc(cured, again.Breaks)
		if len(cured) == 0 {
			return nil
		}
		if control, err := run.Supposing(play.Supposed{}); err == nil && slices.ContainsFunc(cured, control.Breaks) {
			confirmed++
		}
	}
	if confirmed < confirmations {
		return nil
	}
	return cured
}

func isComplete(o *play.Outcome, err error) bool {
	return err == nil && o.Fault == nil && o.Limit == nil
}

// violatedWhere returns the properties whose violations in run o are not advisory, and meet the condition, if any.
func violatedWhere(o *play.Outcome, meets func(*verdict.Verdict) bool) (properties []string) {
	for i := range o.Report.Verdicts {
		if v := &o.Report.Verdicts[i]; v.Status == verdict.Violated && !v.Advisory && (meets == nil || meets(v)) {
			properties = append(properties, v.Property)
		}
	}
	return properties
}

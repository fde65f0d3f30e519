package doubt

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/trial"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// maxPairEvents limits the events of the further runs with a gap. A violation that is too rare to be confirmed within
// them stands.
const maxPairEvents = 20_000_000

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
	cured, effort := slices.DeleteFunc(violated, again.Breaks), trial.Paired
	effort.Seeds = min(effort.Seeds, max(effort.Violations, 1+int(maxPairEvents/max(1, run.Events))))
	with := func(n int) trial.Status {
		if n == 0 {
			return trial.Violated
		}
		run.Seed = s.outcome.Seed + sim.Seed(n)
		if control, err := run.Supposing(play.Supposed{}); err == nil && slices.ContainsFunc(cured, control.Breaks) {
			return trial.Violated
		}
		return trial.Holds
	}
	// The properties share their runs, and one that fails without the gap too drops out.
	without := func(n int) trial.Status {
		run.Seed = s.outcome.Seed + sim.Seed(n)
		if n > 0 {
			again, err = withoutGap(run)
		}
		if !isComplete(again, err) {
			return trial.Violated
		}
		cured = slices.DeleteFunc(cured, again.Breaks)
		if len(cured) == 0 {
			return trial.Violated
		}
		return trial.Holds
	}
	if trial.Differs(with, without, effort) != trial.Yes {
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

package baseline

import (
	"context"
	"errors"
	"slices"

	"gyre/internal/campaign/rate"
	"gyre/internal/ziti/campaign/compare"
)

// baseSignificance is larger than that of the baseline, since only the few groups that have risen are compared.
const baseSignificance = 0.001

// CompareWithBase sets r.OnBase if the base of a change has all of its rises too, and r.Base to the evidence.
func (b *Baseline) CompareWithBase(ctx context.Context, r *Regression, base compare.Side) {
	for _, rise := range r.Rises {
		onBase, err := b.recount(ctx, rise, base)
		if err != nil {
			r.Base = "it was not compared with the base: " + err.Error()
			return
		}
		isAbove := onBase.Hits > 0 && (rise.Before.Hits == 0 || hasRisen(onBase, rise.Before))
		isLess := rise.Now.OddsExceed(onBase, minOddsRatio) && rise.Now.PValue(onBase) < baseSignificance
		if rise.Example.Drill != nil { // A drill fails by chance too seldom to need a test of rates.
			isLess = onBase.Hits < rise.Now.Hits
		}
		if !isAbove || isLess {
			r.Base = "the base does not have it as often in " + rise.Group.String()
			return
		}
	}
	r.Base, r.OnBase = "the base is above the baseline too", true
}

// recount makes the runs of a rise on another side, and counts those that have its sign.
func (b *Baseline) recount(ctx context.Context, rise Rise, side compare.Side) (count rate.Count, err error) {
	var cases []compare.Case
	for _, run := range rise.runs {
		c := compare.NewCase(run.Plan.Name, compare.Fixed, run.Plan)
		if run.Drill != nil {
			c.Limits = run.Drill.Limits()
		} else if rise.Scenario == "" { // The sign of a generated scenario may be a bug, and its run has no limit.
			c.Attribute, c.Events = true, 0
		}
		cases = append(cases, c)
	}
	hasSign := func(o compare.Observation) bool { return o.Fails(rise.Sign) || slices.Contains(o.Bugs, rise.Sign) }
	if cost := CostOf(rise.Sign); cost != nil {
		usual := b.Entries[slices.IndexFunc(b.Entries, func(e Entry) bool { return e.Name == rise.Scenario })].Usual
		hasSign = func(o compare.Observation) bool { return o.Costs[cost.Name] > uint64(usual[cost.Name]) }
	} else if rise.Example.Drill != nil {
		hasSign = func(o compare.Observation) bool { return o.Drill == rise.Sign }
	}
	all, err := side(ctx, cases)
	for _, o := range all {
		if o.Skipped != "" {
			return count, errors.New(o.Skipped)
		}
		count.Runs++
		if hasSign(o) {
			count.Hits++
		}
	}
	return count, err
}

package judge

import (
	"context"
	"errors"
	"slices"

	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// A Base returns the side that runs an algorithm in the earlier model, which lacks the edits of a checkout.
type Base func(model.Algorithm) compare.Side

// needsEdit reports whether the earlier model lacks a violation that would otherwise be known. The fix of a documented
// bug may remove a new mistake too, and an old release violates much already.
func (d *Decision) needsEdit(v attribution.Violation) bool {
	if d.c.Base == nil || !v.IsKnown() && !isUnresolved(d, v) && !isOfOldRelease(d, v) {
		return v.Symptom == attribution.OnlyWithEdits // An earlier ruling has found that.
	}
	if _, ok := d.onBase[v.Property]; !ok {
		has, err := d.c.Base.Has(d.ctx, d.Outcome, v.Property)
		d.onBase[v.Property] = !d.succeeded(err) || has
	}
	return !d.onBase[v.Property]
}

// isBrokenByEdit is needsEdit for a search. That meets hundreds of known violations, and after a harmless edit some are
// races that the earlier model has only with other seeds. So fresh seeds have to confirm the difference.
func (d *Decision) isBrokenByEdit(v attribution.Violation) bool {
	if needs := d.needsEdit(v); !needs || d.c.Base == nil {
		return needs
	}
	if a := d.Outcome.Algorithm; !d.isConfirmed {
		isBroken, err := compare.IsClearlyBroken(d.ctx, d.c.Base(a), InProcess(a, d.c.Run), CaseOf(d.Outcome), v.Property)
		d.isConfirmed = d.succeeded(err) && isBroken
	}
	return d.isConfirmed
}

// Has reports whether the base violates a property in the scenario of a run, with its seed or one of the next eight.
func (b Base) Has(ctx context.Context, o *play.Outcome, property string) (bool, error) {
	c := CaseOf(o)
	c.StopAt = property
	cases := c.Seeds(trial.Careful.Holds)
	for _, batch := range [][]compare.Case{cases[:1], cases[1:3], cases[3:]} { // The base is another program.
		runs, err := b(o.Algorithm)(ctx, batch)
		if i := slices.IndexFunc(runs, func(o compare.Observation) bool { return o.Skipped != "" }); i >= 0 {
			err = errors.New(runs[i].Skipped)
		}
		if err != nil || slices.ContainsFunc(runs, func(o compare.Observation) bool { return o.Fails(property) }) {
			return err == nil, err
		}
	}
	return false, nil
}

// CaseOf returns the case that repeats a run.
func CaseOf(o *play.Outcome) compare.Case {
	c := compare.NewCase(o.Plan.Name, compare.Fixed, o.Plan)
	c.Seed, c.Events = o.Seed, min(max(c.Events, 4*o.Events), plan.EventsMax)
	return c
}

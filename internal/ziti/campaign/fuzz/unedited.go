package fuzz

import (
	"context"
	"slices"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/regression"
	"gyre/scenarios/play"
	"gyre/sim"
)

// checkKnown makes those violations of a run new that would be known, but that the edits of the checkout have caused.
//
// A campaign meets hundreds of known violations, and after a harmless edit some are races that the unedited model has
// only with other seeds. So fresh seeds have to confirm that the edits are to blame.
func (c *Config) checkKnown(ctx context.Context, run *algorithmRun) error {
	o, isConfirmed := run.outcome, false
	for _, property := range o.Violated() {
		wouldBeKnown := func(v attribution.Violation) bool {
			return v.Property == property && regression.WouldBeKnown(o.Algorithm, v)
		}
		if c.Unedited == nil || !slices.ContainsFunc(run.violations, wouldBeKnown) {
			continue
		}
		isShared, err := c.Unedited.Shares(ctx, o, property)
		if err == nil && !isShared && !isConfirmed { // One property is enough to show that the edits break the scenario.
			isConfirmed, err = c.Unedited.Confirms(ctx, o, property, c.runPlan)
		}
		switch {
		case err != nil:
			return err
		case isShared:
			continue
		case !isConfirmed:
			run.doubted = append(run.doubted, property)
			continue
		}
		v := attribution.Violation{Bucket: o.Explain(property).Buckets[0], Symptom: attribution.OnlyWithEdits}
		run.violations = append(slices.DeleteFunc(run.violations, wouldBeKnown), v)
	}
	return nil
}

// reportDoubts says what checkKnown has left open about a run.
func (s *subject) reportDoubts(r *runResult, seed sim.Seed, run *algorithmRun) {
	if run.doubted != nil {
		s.config.warnf("seed %s violates %s in %s only with the edits; fresh seeds do not confirm that, so it stays known",
			seed, cli.Few(run.doubted), run.outcome.Algorithm.Name)
	}
	if run.uneditedErr != nil {
		r.Problems = append(r.Problems, campaign.Problem{
			Outcome: cli.Inconclusive, Name: "seed " + seed.String(), Detail: run.uneditedErr.Error(),
			Reason: "it is not known whether they fail without the edits too",
			Remedy: "Name another revision in GYRE_BASE, or set that to none.",
		})
	}
}

// keepWhileShrinking returns the condition under which a smaller scenario still shows the finding f.
func (c *Config) keepWhileShrinking(ctx context.Context, f *Finding) func(*play.Outcome) bool {
	if f.Symptom != attribution.OnlyWithEdits {
		return attribution.SameCause(f.Property, c.runTrial)
	}
	return func(o *play.Outcome) bool {
		if c.Unedited == nil { // The campaign was resumed after a commit.
			return false
		}
		isShared, err := c.Unedited.Shares(ctx, o, f.Property)
		return err == nil && !isShared
	}
}

package regression

import (
	"context"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// Unedited returns the side that runs an algorithm without the edits of a checkout.
//
// The fix of a documented bug may also remove a new mistake, and an old release violates much already. So in an edited
// checkout, a violation is known only if the unedited model has it too.
type Unedited func(model.Algorithm) compare.Side

// WouldBeKnown reports whether a violation in an algorithm counts as a bug that this has always had.
func WouldBeKnown(a model.Algorithm, v attribution.Violation) bool {
	return v.Property != verdict.Fault && (v.IsDocumented() || !attribution.Covers(a))
}

func caseOf(o *play.Outcome) compare.Case {
	c := compare.NewCase(o.Plan.Name, compare.Fixed, o.Plan)
	c.Seed, c.Events = o.Seed, min(max(c.Events, 4*o.Events), plan.EventsMax)
	return c
}

// Shares reports whether the unedited model violates a property in the scenario of a run, with its seed or a near one.
func (u Unedited) Shares(ctx context.Context, o *play.Outcome, property string) (bool, error) {
	control := compare.Control{Side: u(o.Algorithm), Case: caseOf(o), Seeds: 1 + corpus.SeedsAround}
	return control.Fails(ctx, property)
}

// Confirms reports whether fresh seeds show that the edits break a property in the scenario of a run.
func (u Unedited) Confirms(
	ctx context.Context, o *play.Outcome, property string, run attribution.RunFunc,
) (bool, error) {
	return compare.IsClearlyBroken(ctx, u(o.Algorithm), compare.InProcess(o.Algorithm, run), caseOf(o), property)
}

// Forbid makes e a regression test that fails whenever its property is violated, whatever bug that is attributed to.
func Forbid(e *corpusfile.Entry) {
	e.Version, e.Limits = corpusfile.TestVersion, limits{sign: e.Property, seeds: 1, events: plan.EventsMax}.String()
}

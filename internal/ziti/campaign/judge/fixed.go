package judge

import (
	"slices"
	"strconv"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/campaign/vary"
	"gyre/internal/finding"
	"gyre/internal/ziti/trial"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// This file says when a saved failure is fixed: if its own run is evidence of that, and its variants pass too. A shrunk
// scenario barely fails, so a harmless edit can make it pass while its bug remains.

// SeedsAround is the number of further seeds that show whether a run is typical of its scenario.
var SeedsAround = trial.Careful.Holds - 1

const (
	// NearbySeeds is the number of variants that differ from a saved scenario only in their seeds. They come first.
	NearbySeeds = 64
	// Variants is the number of variants of a regression test. The last ten also shift its steps.
	Variants = NearbySeeds + 10
)

// Variant returns the n-th variant of a saved scenario, counting from 0. No fault gets longer.
func Variant(saved *plan.Plan, n uint64) *plan.Plan {
	p := saved.Clone()
	p.Seed += 1 + sim.Seed(n)
	if n < NearbySeeds {
		return p
	}
	rng, shifted := saved.Seed.Stream("around/"+strconv.FormatUint(n, 10)), p.Clone()
	shifted.Steps = vary.Steps(&rng, p.Steps, 0)
	if _, err := plan.Parse(p.Name, shifted.String()); err != nil { // Its faults may now overlap as none may.
		return p
	}
	return shifted
}

// Extended returns the scenario that has to pass in place of a saved one, whose decision is e, or nil if e suffices.
// A shrunk scenario ends as soon as it has failed, which is too soon for a pass. But a user's check may assume its
// length. cause is that of the file, or zero if that was written by hand.
func Extended(saved *plan.Plan, cause finding.Cause, e *Decision) *plan.Plan {
	isShown := slices.ContainsFunc(e.Counting(), func(r Ruling) bool {
		return cause.IsZero() || cause.IsKind(r.Property)
	})
	if isShown || slices.ContainsFunc(e.c.Options.Checks, func(c checker.Check) bool { return cause.IsKind(c.Name) }) {
		return nil
	}
	return generate.UntilVerdict(saved)
}

// WhyNotFixed says why the run of a saved scenario is no evidence that its violation of a property is gone, or returns
// "" if it is. The property may be one of checks, or empty if the file names none. digest is that of the saved run, or
// 0 if the file has none.
func WhyNotFixed(o *play.Outcome, checks []verdict.Verdict, property string, digest uint64) string {
	holds := func(v verdict.Verdict) bool { return v.Property == property && v.Status == verdict.Holds }
	switch {
	case property != "" && trial.StatusOf(o, property) != trial.Holds && !slices.ContainsFunc(checks, holds):
		return "the run does not decide " + property
	case o.Fault != nil:
		return "the run ended early"
	case len(o.NotCarriedOut()) > 0:
		return "a directive was not carried out, so the run may have missed the bug"
	case digest != 0 && o.Digest == digest:
		return "the run has not changed, so the checker has, and not the model"
	}
	return ""
}

package drift

import (
	"context"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/compare"
	"gyre/scenarios"
	"gyre/scenarios/plan"
)

// FixAdvice is what every check says when a recorded bug has gone, so that they all lead to the same place.
const FixAdvice = "Releases are frozen, so a fix goes behind a switch in model/proposals.go. " +
	"gyre compare prints its row, and what else the edit does."

// Cured returns the names of the scenarios of documented bugs that the newest release is recorded to fail, and now
// passes, also with nearby seeds and at nearby times.
func Cured(run attribution.RunFunc) (names []string) {
	for _, file := range scenarios.PathsIn("scenarios/suspects") {
		text, _ := scenarios.AtPath(file)
		p, err := plan.Parse(file, text)
		if err == nil && slices.ContainsFunc(p.Expect, func(e plan.Expectation) bool { return isCured(p, e, run) }) {
			names = append(names, p.Name)
		}
	}
	return names
}

func isCured(p *plan.Plan, e plan.Expectation, run attribution.RunFunc) bool {
	newest := baseline.Newest()
	isViolated := func(l plan.Line) bool {
		return l.Algorithm == newest.Name && strings.HasPrefix(l.Text, verdict.Violated.String())
	}
	if !slices.ContainsFunc(e.Lines, isViolated) {
		return false
	}
	// The rarest of these bugs are races that need about one seed in a hundred. Others have a window in time, which an
	// edit may only have moved.
	for _, sample := range []struct{ spread, seeds int }{{0, 4 * NearbySeeds}, {10, NearbySeeds}, {100, NearbySeeds}} {
		c := compare.NewCase(p.Name, compare.Fixed, p)
		c.Spread = uint64(sample.spread)
		control := compare.Control{Side: compare.InProcess(newest, run), Case: c, Seeds: sample.seeds}
		failed, err := control.Find(context.Background(), func(o *compare.Observation) bool { return !o.Passes(e.Property) })
		if failed != nil || err != nil {
			return false
		}
	}
	return true
}

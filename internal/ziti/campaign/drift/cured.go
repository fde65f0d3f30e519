// Package drift tells a run that has only changed from a verdict that has, for expect blocks and documented bugs.
package drift

import (
	"context"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// FixAdvice is what every check says when a recorded bug has gone, so that they all lead to the same place.
const FixAdvice = "Releases are frozen, so a fix goes behind a switch in model/proposals.go. " +
	"gyre compare prints its row, and what else the edit does."

// Cured returns the names of the scenarios of documented bugs that a current release is recorded to fail, and now
// passes, also with nearby seeds and at nearby times.
func Cured(run trial.RunFunc) (names []string) {
	for _, file := range scenarios.PathsIn("scenarios/suspects") {
		text, _ := scenarios.AtPath(file)
		p, err := plan.Parse(file, text)
		if err == nil && slices.ContainsFunc(p.Expect, func(e plan.Expectation) bool { return isCured(p, e, run) }) {
			names = append(names, p.Name)
		}
	}
	return names
}

func isCured(p *plan.Plan, e plan.Expectation, run trial.RunFunc) bool {
	i := slices.IndexFunc(e.Lines, func(l plan.Line) bool {
		a, _ := model.LookupAlgorithm(l.Algorithm)
		return a.Release.HasFixSwitches() && a.Switches().Empty() && strings.HasPrefix(l.Text, verdict.Violated.String())
	})
	if i < 0 {
		return false
	}
	release, _ := model.LookupAlgorithm(e.Lines[i].Algorithm)
	side := judge.InProcess(release, run)
	return trial.Differs(nil, func(n int) trial.Status {
		c := compare.NewCase(p.Name, compare.Fixed, p)
		c.StopAt = e.Property
		// Some bugs have a window in time, which an edit may only have moved.
		c.Seed, c.Spread = c.Seed+sim.Seed(n), []uint64{0, 0, 10, 0, 0, 100}[n%6]
		observed, _ := side(context.Background(), []compare.Case{c}) // Only its context can make it fail.
		return observed[0].Status(e.Property)
	}, trial.Thorough) == trial.Yes
}

package play

import (
	"gyre/internal/zitibase/facts"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// inRevisionOf returns the algorithm that stands for a's version in the revision of the model that the scenario names.
// It keeps the switches that the user has added.
func inRevisionOf(p *plan.Plan, a model.Algorithm) model.Algorithm {
	known := facts.InRevision6(a.Version)
	if !p.IsUpToRevision6() || known == a.Version {
		return a
	}
	now, _, _ := model.ForVersion(a.Version)
	then, _, _ := model.ForVersion(known)
	then, err := then.WithSwitches(a.Switches().Union(then.Switches().Minus(now.Switches())))
	sim.Assert(err == nil, "%s in revision %d: %v", a.Name, p.Revision, err)
	then.Version = a.Version
	return then
}

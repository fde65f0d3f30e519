package drill

import (
	"slices"

	"gyre/model"
	"gyre/scenarios/plan"
)

// UpgradingTo returns p with the given release as the target of each upgrade that leads to a release with fixes. In a
// generated scenario such an upgrade means the release under test, which the spare controllers run too. If the given
// release has no fixes, it returns p.
func UpgradingTo(p *plan.Plan, release model.Release) *plan.Plan {
	if !slices.ContainsFunc(p.Steps, func(s plan.Directive) bool { return s.Verb == "upgrade" }) {
		return p
	}
	names := map[string]bool{}
	var target string
	for _, a := range model.Algorithms() {
		names[a.Name] = a.Release.HasFixSwitches()
		if a.Release == release && names[a.Name] {
			target = a.Name
		}
	}
	if target == "" {
		return p
	}
	p = p.Clone()
	for i, step := range p.Steps {
		if step.Verb == "upgrade" && names[step.Word] {
			p.Steps[i].Word = target
		}
	}
	return p
}

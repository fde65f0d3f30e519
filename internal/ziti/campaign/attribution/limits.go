package attribution

import (
	"slices"

	"gyre/model"
	"gyre/scenarios/plan"
)

// lifts is a set of changes to a scenario. They remove the known causes of failures that no fix can remove.
type lifts uint8

const (
	legacySession  lifts = 1 << iota // no router forgets the controller that has issued a legacy session
	oldNodes                         // all nodes run the release under test
	bugsOfOldNodes                   // old nodes stay, but lack those of their catalogued bugs that have switches
)

const lostIssuer, olderRelease = "legacy-session", "older-release"

// limits has what the newest release gives up by design.
var limits = []Bug{{
	Name: lostIssuer, Title: "a router cannot host for a program without the controller that issued its session",
	Known: "by design: only that controller knows a legacy session, and the scenario disconnects the router from it",
}, {
	Name: olderRelease, Title: "a node of an older release has bugs of its own",
	Known: "the newest release cannot fix a node that runs an older one",
}}

// reachedLimits returns the lifts of the limits that the scenario reaches.
func (e *experiment) reachedLimits() (reached lifts) {
	p, tested := e.failed.Plan, e.failed.Algorithm.Release
	mayForgetIssuer := func(d plan.Directive) bool { return disconnectsIssuer(p)(d) || reconnectIssuers(p, d) != nil }
	if slices.ContainsFunc(p.Steps, mayForgetIssuer) {
		reached |= legacySession
	}
	if slices.ContainsFunc(releaseNames(p), func(name *string) bool { return isOld(*name, tested) }) {
		reached |= oldNodes
	}
	return reached
}

// apply returns a copy of p with the changes, for the algorithm under test.
func (l lifts) apply(p *plan.Plan, algorithm model.Algorithm) *plan.Plan {
	p, tested := p.Clone(), algorithm.Release
	if l&legacySession != 0 {
		var steps []plan.Directive
		for _, d := range slices.DeleteFunc(p.Steps, disconnectsIssuer(p)) {
			steps = append(append(steps, d), reconnectIssuers(p, d)...)
		}
		p.Steps = steps
	}
	if l&oldNodes != 0 {
		p.Versions = slices.DeleteFunc(p.Versions, func(v plan.Version) bool { return isOld(v.Release, tested) })
	}
	for _, name := range releaseNames(p) {
		switch a, _, _ := model.RunAs(*name); {
		case !isOld(*name, tested):
		case l&oldNodes != 0:
			*name = nameOfRelease(algorithm)
		case l&bugsOfOldNodes != 0 && !a.Switches().Empty():
			*name = nameOfRelease(a)
		}
	}
	return p
}

func nameOfRelease(a model.Algorithm) string {
	a, _ = a.WithSwitches(model.Switches{}) // Turning switches off cannot fail.
	return a.Name
}

// releaseNames returns the places in which p names the release that some nodes start with, or are upgraded to.
func releaseNames(p *plan.Plan) (names []*string) {
	for i := range p.Versions {
		names = append(names, &p.Versions[i].Release)
	}
	for i := range p.Steps {
		if p.Steps[i].Verb == "upgrade" {
			names = append(names, &p.Steps[i].Word)
		}
	}
	return names
}

// isOld reports whether a name is that of a published version, or of a release before the one under test. Its nodes
// cannot get the fixes.
func isOld(name string, tested model.Release) bool {
	a, _, ok := model.RunAs(name)
	return ok && (a.Version != "" || a.Release < tested)
}

// disconnectsIssuer returns a function that reports whether a directive of p makes a router forget a controller that
// has issued legacy sessions, which no other controller knows.
func disconnectsIssuer(p *plan.Plan) func(plan.Directive) bool {
	toIssuer := func(link plan.Pair) bool {
		return slices.ContainsFunc(p.SDKs, func(programs plan.SDKs) bool { return programs.Legacy == link.To })
	}
	return func(d plan.Directive) bool { return d.Verb == "disconnect" && slices.ContainsFunc(d.Pairs, toIssuer) }
}

// reconnectIssuers returns the steps that give routers back the issuers of legacy sessions, if d disconnects them from
// a group such as leader. Only the run tells whether the group has an issuer. If it has none, d must keep its effect.
func reconnectIssuers(p *plan.Plan, d plan.Directive) (steps []plan.Directive) {
	for _, link := range d.Pairs {
		for _, programs := range p.SDKs {
			if d.Verb == "disconnect" && plan.IsGroup(link.To) && programs.Legacy != "" {
				link := link
				link.To = programs.Legacy
				steps = append(steps, plan.Directive{At: d.At, Verb: "connect", Pairs: []plan.Pair{link}})
			}
		}
	}
	return steps
}

package attribution

import (
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A designLimit is something that the algorithms give up by design. It has no fix, so its experiment changes the
// scenario instead.
type designLimit struct {
	Bug
	breaks    string // the properties that it can violate, separated by spaces
	broad     bool   // it can violate nearly every property, so that its experiment needs a control
	isReached func(p *plan.Plan) bool
	// control, unless it is nil, has to confirm that the limit is to blame.
	control func(e *experiment, property string, limit *designLimit) bool
	lift    func(p *plan.Plan) *plan.Plan // returns a copy of the scenario that stays within the limit
}

var limits = []*designLimit{{
	Bug: Bug{
		Name: "legacy-session", Title: "a router cannot host for a program without the controller that issued its session",
		Known: "by design: only that controller knows a legacy session, and the scenario disconnects the router from it",
	},
	breaks:    missing + " no-storm no-stuck",
	isReached: func(p *plan.Plan) bool { return slices.ContainsFunc(p.Steps, disconnectsIssuer(p)) },
	lift: func(p *plan.Plan) *plan.Plan {
		p = p.Clone()
		p.Steps = slices.DeleteFunc(p.Steps, disconnectsIssuer(p))
		return p
	},
}, {
	Bug: Bug{
		Name: "older-release", Title: "a node of an older release has bugs of its own",
		Known: "the newest release cannot fix a node that runs an older one",
	},
	breaks: strings.Join([]string{
		missing, leftOver, staleAnswer, storm, "stays-converged no-spin never-gives-up valid-delete own-delete",
	}, " "),
	broad:     true,
	control:   (*experiment).failsWithOneRelease,
	isReached: func(p *plan.Plan) bool { return slices.ContainsFunc(p.Versions, isOlder) },
	lift: func(p *plan.Plan) *plan.Plan {
		p = p.Clone()
		p.Versions = nil
		return p
	},
}}

// isOlder reports whether a line of a scenario starts nodes with a release that lacks the switches for fixes.
func isOlder(v plan.Version) bool {
	a, _, ok := model.RunAs(v.Release)
	return ok && !Covers(a)
}

// disconnectsIssuer returns a function that reports whether a directive of p makes a router forget a controller that
// has issued legacy sessions, which no other controller knows.
func disconnectsIssuer(p *plan.Plan) func(plan.Directive) bool {
	toIssuer := func(link plan.Pair) bool {
		return slices.ContainsFunc(p.SDKs, func(programs plan.SDKs) bool { return programs.Legacy == link.To })
	}
	return func(d plan.Directive) bool { return d.Verb == "disconnect" && slices.ContainsFunc(d.Pairs, toIssuer) }
}

// designLimits returns the limit without which the property holds, if there is one. The documented bugs are fixed
// in its trials, because they have been ruled out as the only cause.
func (e *experiment) designLimits(property string) []string {
	for _, limit := range limits {
		if !slices.Contains(strings.Fields(limit.breaks), property) || !limit.isReached(e.failed.Plan) {
			continue
		}
		key := trialKey{fixes: e.allFixes().fixes, lifted: limit}
		if e.holdsForAllSeeds(property, key) && (!limit.broad || e.liftMatters(property, key)) &&
			(limit.control == nil || limit.control(e, property, limit)) {
			return []string{limit.Name}
		}
	}
	return nil
}

// fixInNewNodes is for a cluster of mixed releases, where the seed decides whether a request reaches a node that can
// have a fix. It returns a fix that removes the violation with the failed seed, and with each near one in which it
// acts. The result is a set of one, or empty.
func (e *experiment) fixInNewNodes(property string) (none model.Switches) {
	if !slices.ContainsFunc(e.failed.Plan.Versions, isOlder) {
		return none
	}
	return e.singleFix(property, e.listedFixes(property), func(property string, key trialKey) bool {
		whereItActs := func(n int) trial.Status {
			if e.acted(trialKey{fixes: key.fixes, neighbour: sim.Seed(n)}).Intersect(key.fixes).Empty() {
				return trial.NotApplicable
			}
			return e.side(property, key)(n)
		}
		return trial.Differs(e.side(property, trialKey{}), whereItActs, e.effort) == trial.Yes
	})
}

// liftMatters reports whether the trial key, in which the property holds, owes that to lifting its limit and not only
// to its fixes. These include fixes of bugs that are not documented to break the property.
func (e *experiment) liftMatters(property string, key trialKey) bool {
	return e.holds(property, trialKey{lifted: key.lifted}) || !e.holdsForAllSeeds(property, trialKey{fixes: key.fixes})
}

// failsWithOneRelease reports whether the violation also occurs if the releases are not mixed. Starting every node with
// the newest release and its fixes also cures a mistake in how a new node treats old ones, which is no bug of those.
func (e *experiment) failsWithOneRelease(property string, limit *designLimit) bool {
	return e.failsAlikeWithoutOldNodes(property, limit) || e.isDueToRefusedWrites(property) ||
		e.stormEndsWithUpgrade(property) || e.failsWithoutNewNodes(property, trial.Careful.Seeds) ||
		e.oldRoutersShareABug(property) || e.failsAlikeWithoutOneFix(property, limit) ||
		e.oldRoutersLackAFixForUpgrades(property) ||
		e.failsWithoutNewNodes(property, trial.Thorough.Seeds) // This costs the most, and is for a rare violation.
}

// otherVersion is the part of the limit older-release that keeps the versions different: the old nodes run the newest
// release under another version.
var otherVersion = &designLimit{lift: func(p *plan.Plan) *plan.Plan {
	p = p.Clone()
	for i := range p.Versions {
		if isOlder(p.Versions[i]) {
			p.Versions[i].Release = otherVersionOf(model.Newest().Name)
		}
	}
	return p
}}

// oneOtherVersion is the control for otherVersion, in which the upgrade of a controller only restarts it.
var oneOtherVersion = &designLimit{lift: func(p *plan.Plan) *plan.Plan {
	p = otherVersion.lift(p)
	for i, d := range p.Steps {
		if d.Verb == "upgrade" && slices.ContainsFunc(p.Members(d.Nodes), p.IsController) {
			p.Steps[i].Word = otherVersionOf(model.Newest().Name)
		}
	}
	return p
}}

// isDueToRefusedWrites reports whether a violation needs only controllers whose versions differ. Those refuse all
// writes by design. So a terminator that is lost meanwhile stays away until the last one is upgraded, and a router that
// cannot have the fix for S11 floods them. That flood has to be about the same terminator.
func (e *experiment) isDueToRefusedWrites(property string) bool {
	if property != "reachable" && property != "no-storm" {
		return false
	}
	fixes := e.allFixes().fixes
	o := e.trial(trialKey{fixes: fixes, lifted: otherVersion})
	return trial.StatusOf(o, property) == trial.Violated &&
		(property == "reachable" || isSameSubject(e.failed.Report.Verdict(property), o.Report.Verdict(property))) &&
		e.holds(property, trialKey{fixes: fixes, lifted: oneOtherVersion})
}

// oldRoutersLackAFixForUpgrades reports whether the newest release has the same violation while the versions of its
// controllers differ, and whether routers with the fixes do not have it beside the old controllers. For example, a
// router waits for its scan after a refused create (S09), although the upgrade has ended meanwhile.
func (e *experiment) oldRoutersLackAFixForUpgrades(property string) bool {
	if !hasOldRouters(e.failed.Plan) || !e.failsAlikeWithoutOldNodes(property, otherVersion) ||
		!e.holds(property, trialKey{fixes: e.allFixes().fixes, lifted: oldRouters}) {
		return false
	}
	// A rare failure of the newest release does not explain a frequent one, and a fix that acts names the bug better.
	mixed := e.countViolations(property, trialKey{})
	return 2*e.countViolations(property, e.withoutFixes(otherVersion)) >= mixed && e.fixInNewNodes(property).Empty()
}

// countViolations returns for how many of the failed seed and the near ones a trial violates the property.
func (e *experiment) countViolations(property string, key trialKey) (count int) {
	for key.neighbour = 0; key.neighbour < sim.Seed(trial.Careful.Seeds); key.neighbour++ {
		if trial.StatusOf(e.trialUntil(property, key), property) == trial.Violated {
			count++
		}
	}
	return count
}

// stormEndsWithUpgrade reports whether an old router repeats a request only while the controllers' versions differ.
// The trial is the same run until the storm has begun, and then upgrades the remaining controllers at once. So it does
// not have to meet a rare trigger again. If new controllers mistreat the router, the storm goes on.
func (e *experiment) stormEndsWithUpgrade(property string) bool {
	p, v := e.failed.Plan, e.failed.Report.Verdict(property)
	if property != "no-storm" || v.Rung != verdict.Witness {
		return false
	}
	// The verdict comes when the storm has lasted for a request's timeout.
	at := v.At.Add(-e.failed.Params().RequestTimeout * 4 / 5)
	var oldControllers []string
	for id, name := range p.Names().Nodes {
		if p.IsController(sim.NodeID(id)) && runsOlder(p, sim.NodeID(id), at) {
			oldControllers = append(oldControllers, name)
		}
	}
	if !runsOlder(p, v.Evidence.Term.Router(), v.At) || len(oldControllers) == 0 {
		return false
	}
	upgrade := plan.Directive{At: at, Verb: "upgrade", Nodes: oldControllers, Word: model.Newest().Name}
	early := &designLimit{lift: func(p *plan.Plan) *plan.Plan {
		p = p.Clone()
		p.Steps = append(p.Steps, upgrade)
		p.Sort()
		return p
	}}
	// The restart interrupts any storm, so the trial must last until that could have resumed.
	return e.holds(property, trialKey{lifted: early, settle: max(p.Settle, 2*sim.Minute)})
}

// runsOlder reports whether a node has started with an older release, and has not been upgraded before a time.
func runsOlder(p *plan.Plan, id sim.NodeID, at sim.Time) bool {
	starts := func(v plan.Version) bool { return isOlder(v) && slices.Contains(p.Members(v.Nodes), id) }
	upgrades := func(d plan.Directive) bool {
		return d.Verb == "upgrade" && d.At < at && slices.Contains(p.Members(d.Nodes), id)
	}
	return slices.ContainsFunc(p.Versions, starts) && !slices.ContainsFunc(p.Steps, upgrades)
}

// oldRouters is the part of the limit older-release that leaves the controllers as they are.
var oldRouters = &designLimit{lift: func(p *plan.Plan) *plan.Plan {
	p = p.Clone()
	names := p.Names().Nodes
	var versions []plan.Version
	for _, v := range p.Versions {
		for _, id := range p.Members(v.Nodes) {
			if p.IsController(id) {
				versions = append(versions, plan.Version{Nodes: []string{names[id]}, Release: v.Release})
			}
		}
	}
	p.Versions = versions
	return p
}}

// oldRoutersShareABug reports whether routers of the newest release have the same violation beside the same
// controllers, and whether the fix of a documented bug removes that. The other controls change the controllers, and so
// lose a violation that needs both their upgrade and a rare race among them.
func (e *experiment) oldRoutersShareABug(property string) bool {
	if !hasOldRouters(e.failed.Plan) || !e.failsAlikeWithoutOldNodes(property, oldRouters) {
		return false
	}
	other := *e // It shares the trials and their budget.
	other.failed = e.trial(e.withoutFixes(oldRouters))
	other.plans = map[*designLimit]*plan.Plan{nil: e.plans[oldRouters]}
	return !other.fixesThatRemove(property).Empty()
}

func hasOldRouters(p *plan.Plan) bool {
	return slices.ContainsFunc(p.Versions, func(v plan.Version) bool {
		return isOlder(v) && slices.ContainsFunc(p.Members(v.Nodes), func(id sim.NodeID) bool { return !p.IsController(id) })
	})
}

// withoutFixes returns the trial that lifts a limit, and has none of the fixes that the failed run may have.
func (e *experiment) withoutFixes(lifted *designLimit) trialKey {
	return trialKey{lifted: lifted, bugsOff: e.failed.Algorithm.Switches().OfKind(model.SuspectFix)}
}

// failsAlikeWithoutOldNodes reports whether the newest release, without its fixes, has the same violation in place of
// the old nodes of a limit. Then those share a documented bug, and only lack the switch for its fix.
func (e *experiment) failsAlikeWithoutOldNodes(property string, limit *designLimit) bool {
	return e.failsAlike(property, e.withoutFixes(limit))
}

// failsAlikeWithoutOneFix is failsAlikeWithoutOldNodes for a bug that another one hides. For example, an edit replaces
// a terminator (S31), and so brings back one that an operator has deleted (S03). A fixed router no longer does that.
func (e *experiment) failsAlikeWithoutOneFix(property string, limit *designLimit) bool {
	fixes := inOrderOfPreference(e.failed.Algorithm.Switches().Intersect(fixesFor(property)))
	return slices.ContainsFunc(fixes, func(s model.Suspect) bool {
		return e.failsAlike(property, trialKey{lifted: limit, bugsOff: model.SwitchesOf(s)})
	})
}

// failsAlike reports whether a trial has the violation of the failed run.
func (e *experiment) failsAlike(property string, key trialKey) bool {
	o := e.trial(key)
	if o == nil || !o.Breaks(property) {
		return false
	}
	mixed, newest := e.failed.Report.Verdict(property), o.Report.Verdict(property)
	return isSameSubject(mixed, newest) && mixed.Problem == newest.Problem && mixed.Going == newest.Going
}

// isSameSubject reports whether a trial's violation is about the same terminator as that of the failed run, whatever
// its id. If the router had dropped that terminator by then, the verdict has only the id. The trial's must then be of
// the same router and kind of host.
func isSameSubject(failed, other verdict.Verdict) bool {
	if id, otherID := failed.Evidence.Term, other.Evidence.Term; failed.Subject == (verdict.Subject{}) && id != 0 {
		return id.Router() == otherID.Router() && id.SDK() == otherID.SDK()
	}
	other.Subject.Term = failed.Subject.Term
	return failed.Subject == other.Subject
}

// failsWithoutNewNodes reports whether the property is still violated, with the failed seed or a near one, if the other
// nodes run the older release too. It tries at most the given number of seeds, and no more than the mixed cluster needs
// to fail trial.Careful.Seeds times. So it overlooks a much rarer failure of the older release, which explains nothing.
func (e *experiment) failsWithoutNewNodes(property string, seeds int) bool {
	p := withOlderRelease(e.failed.Plan)
	mixedFailures := 0
	for n := sim.Seed(0); n < sim.Seed(seeds) && mixedFailures < trial.Careful.Seeds; n++ {
		if seeds > trial.Careful.Seeds && // Otherwise the count cannot end the loop.
			trial.StatusOf(e.trialUntil(property, trialKey{neighbour: n}), property) == trial.Violated {
			mixedFailures++
		}
		o, err := e.budget.Run(p, play.Options{Algorithm: e.failed.Algorithm, Seed: new(e.failed.Seed + n),
			NoDigest: true, Lean: true, Hush: true, StopAt: property})
		if err != nil || o.Breaks(property) {
			return err == nil
		}
	}
	return false
}

// withOlderRelease returns a copy of p in which its first older release replaces the newest one. The controllers stay
// if a router is older than 1.4, since OpenZiti 2.0 has dropped the handlers for its requests on purpose (398a402d1).
func withOlderRelease(p *plan.Plan) *plan.Plan {
	p = p.Clone()
	older, names := p.Versions[slices.IndexFunc(p.Versions, isOlder)].Release, p.Names().Nodes
	isRouter := func(id sim.NodeID) bool { return !p.IsController(id) }
	keepsControllers := slices.ContainsFunc(p.Versions, func(v plan.Version) bool {
		a, _, _ := model.RunAs(v.Release)
		return a.Release < model.Ziti140Pre && slices.ContainsFunc(p.Members(v.Nodes), isRouter)
	})
	for id := sim.NodeID(1); int(id) < len(names) && !p.IsSDK(id); id++ {
		i := slices.IndexFunc(p.Versions, func(v plan.Version) bool { return slices.Contains(p.Members(v.Nodes), id) })
		switch {
		case keepsControllers && !isRouter(id):
		case i < 0:
			p.Versions = append(p.Versions, plan.Version{Nodes: []string{names[id]}, Release: older})
		case !isOlder(p.Versions[i]):
			p.Versions[i].Release = older
		}
	}
	for i := range p.Steps {
		switch d := &p.Steps[i]; {
		case d.Verb != "upgrade":
		case p.Members(d.Nodes) != nil && !slices.ContainsFunc(p.Members(d.Nodes), p.IsController):
			d.Word = older
		case !keepsControllers:
			d.Word = otherVersionOf(older) // Controllers must differ during the upgrade, so that they still refuse writes.
		}
	}
	return p
}

// otherVersionOf returns another name under which a node runs the same release of the model, if there is one.
func otherVersionOf(name string) string {
	a, _, _ := model.RunAs(name)
	if a.Version != "" {
		return a.Name
	}
	for _, v := range model.AllVersions() {
		if v.Release == a.Release {
			return v.Last
		}
	}
	return name
}

package runreport

import (
	"fmt"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/model/facts"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// notes returns caveats about a run of a specific version: bugs that the model has but the version does not, and a
// failure that was reported with the C SDK but is not modelled.
func (r *Report) notes(o Run) []string {
	var list []string
	versions := versionsIn(r.Plan, o.Algorithm.Version)
	for _, version := range versions {
		var bugs model.Bugs
		// Surplus lists the bugs that only the model has. Those that show as a mere score violate no property.
		for _, b := range model.Surplus(version).List() {
			if i := b.Info(); i.Rung != "score" && o.Report.Verdict(i.Property).Status == verdict.Violated {
				bugs = bugs.With(b)
			}
		}
		if bugs != 0 {
			list = append(list, fmt.Sprintf("%s may do better: it has no %s, the model has", version, bugs))
		}
	}
	// A failure like that of bug B38 was reported with the C SDK too, which the model does not reproduce.
	inspects := facts.Of("B38")
	if !Summarize(o.Outcome, r.mainProperty()).Fails && slices.ContainsFunc(versions, inspects.Has) &&
		slices.ContainsFunc(clientsIn(r.Plan), func(c model.Client) bool { return c.Kind == model.CClient }) {
		list = append(list, "the C SDK does not have the fault of "+inspects.Issue+", but somebody saw the same with it "+
			"(openziti.discourse.group/t/5711). The cause is unknown")
	}
	return list
}

// unexplainedReports returns a doubt (a reason to distrust a passing run) for each failure that users have
// reported in circumstances like the scenario's and whose cause is unknown, so that the model cannot reproduce it.
func unexplainedReports(p *plan.Plan, tested string) (doubts []Doubt) {
	if versionsIn(p, tested) == nil {
		return nil
	}
	var list []string
	controllerRestartsAfter := func(from sim.Duration) bool {
		return slices.ContainsFunc(p.Steps, func(d plan.Directive) bool {
			return (d.Verb == "restart" || d.Verb == "crash") && sim.Duration(d.At) >= from &&
				(slices.Contains(d.Nodes, plan.GroupLeader) || slices.ContainsFunc(p.Members(d.Nodes), p.IsController))
		})
	}
	hasOutage := slices.ContainsFunc(p.Steps, func(d plan.Directive) bool { return d.Verb == "cut" || d.Verb == "pause" })
	if controllerRestartsAfter(18 * sim.Hour) {
		list = append(list, "routers that were up for 18 hours did not find a restarted controller (ziti#3769)")
	}
	rewritten := facts.Of("login-hangs") // later versions log in in another way
	for _, c := range clientsIn(p) {
		// Max, if set, limits the number of terminators that an SDK program keeps.
		limited := slices.ContainsFunc(p.SDKs, func(s plan.SDKs) bool { return s.Client == c.Name && s.Max > 0 })
		if limited && len(p.Steps) > 0 && c.Faults.Has(model.CountsChannels) {
			list = append(list, c.Name+" does not always keep to its number of terminators (sdk-golang#871)")
		}
		if c.Kind != model.CClient {
			continue
		}
		if c.Faults.Has(model.DropsUnlisted) && p.Controllers > 1 && controllerRestartsAfter(0) {
			list = append(list, "terminators stayed away after all controllers were restarted (ziti-sdk-c#861)")
		}
		if hasOutage && rewritten.Before(c.Program, c.Version) {
			list = append(list, "old C programs needed a restart after an outage (ziti-sdk-c#572, ziti-tunnel-sdk-c#551)")
		}
	}
	slices.Sort(list)
	for _, seen := range slices.Compact(list) {
		doubts = append(doubts, Doubt{"by the sources", seen + ", and the cause is unknown",
			[]string{"converges", "no-missing", "reachable"}})
	}
	return doubts
}

// pinnedVersions describes the versions that the scenario itself assigns to nodes or upgrades them to, which -a
// does not change.
func (r *Report) pinnedVersions() string {
	var own []string
	for _, v := range r.Plan.Versions {
		own = append(own, strings.Join(v.Nodes, ",")+" at "+v.Release)
	}
	for i := range r.Plan.Steps {
		if s := &r.Plan.Steps[i]; s.Verb == "upgrade" {
			own = append(own, "an upgrade to "+s.Word)
		}
	}
	return strings.Join(slices.Compact(own), " and ")
}

// withPinned adds the pinned versions to the description of the versions under test, so that a failure is not
// blamed on the latter alone.
func (r *Report) withPinned(tested string) string {
	switch own := r.pinnedVersions(); {
	case own == "":
		return tested
	case r.Plan.OwnVersion() != "":
		return "with " + own
	default:
		return tested + ", with " + own
	}
}

package advice

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/zitibase/facts"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// A span is a series of versions that behave alike in a scenario.
type span struct{ first, last string }

// spansAfter returns the stable versions that follow a version, and then the newest prerelease.
func spansAfter(p *plan.Plan, version string) (spans []span) {
	history, ranges, previous := facts.HistoryOf("ziti"), facts.Releases(), ""
	var reported []facts.Fact
	for _, id := range []string{emptyList, newerModel, missingToken} {
		reported = append(reported, facts.Of(id))
	}
	for _, tag := range history.Tags {
		isOldPrerelease := strings.Contains(tag, "-") && tag != history.Newest
		if isOldPrerelease || !facts.Older(version, tag) || facts.Older(tag, ranges[0].First) {
			continue
		}
		behaviour := fmt.Sprint(doubt.Exposure(p, model.Algorithm{Version: tag}),
			slices.IndexFunc(ranges, func(r facts.Release) bool { return !facts.Older(r.Last, tag) }))
		for i := range reported {
			behaviour += fmt.Sprint(reported[i].Has(tag))
		}
		if behaviour != previous {
			spans, previous = append(spans, span{first: tag}), behaviour
		}
		spans[len(spans)-1].last = tag
	}
	return spans
}

// versionOf returns the version that a name in a scenario stands for, or "" for a design.
func versionOf(name string) string {
	a, _, _ := model.RunAs(name)
	return cmp.Or(a.Version, doubt.SourceOf(a.Release))
}

func plain(version string) string { return strings.TrimPrefix(version, "v") }

func compareVersions(a, b string) int { return slices.Compare(facts.Numbers(a), facts.Numbers(b)) }

const (
	upgradeStart = 10 * sim.Minute // of a rolling upgrade
	// lastRequests is how long after a restart the requests of the old process may still take effect.
	lastRequests = 10 * sim.Second
)

// upgradesIn returns the versions that a scenario upgrades to, and the time at which its last upgrade is complete.
func upgradesIn(p *plan.Plan) (targets []string, last sim.Time) {
	for _, step := range p.Steps {
		if step.Verb == "upgrade" {
			targets, last = append(targets, versionOf(step.Word)), max(last, step.At.Add(lastRequests))
		}
	}
	return targets, last
}

// A renaming maps the name of a version or model to another.
type renaming func(name string) string

func unchanged(name string) string { return name }

// atLeast replaces what is older than a version by that version.
func atLeast(version string) renaming {
	return func(name string) string {
		if facts.Older(versionOf(name), version) {
			return plain(version)
		}
		return name
	}
}

// withVersions returns a scenario with other names in its version lines and in its upgrades.
func withVersions(p *plan.Plan, initial, target renaming) *plan.Plan {
	if targets, _ := upgradesIn(p); len(targets)+len(p.Versions) == 0 {
		return p
	}
	p = p.Clone()
	for i := range p.Versions {
		p.Versions[i].Release = initial(p.Versions[i].Release)
	}
	for i := range p.Steps {
		if step := &p.Steps[i]; step.Verb == "upgrade" {
			step.Word = target(step.Word)
		}
	}
	return p
}

// outageLimit is the setting that makes even the restarts of an upgrade a violation.
const outageLimit = "reachable-within"

// rollingUpgrade returns a scenario in which the cluster of p is upgraded, and nothing else happens: each controller in
// turn, then one router, and then the others. Nodes that p does not pin begin with the version from.
func rollingUpgrade(p *plan.Plan, from, to string) *plan.Plan {
	const interval, down, settle = 2 * sim.Minute, sim.Second, 45 * sim.Minute
	p = p.Clone()
	p.Steps, p.Expect, p.Broken, p.Twins, p.Manual, p.SettleAt, p.Settle = nil, nil, nil, nil, false, 0, settle
	p.Settings = slices.DeleteFunc(p.Settings, func(s plan.Setting) bool { return s.Name == outageLimit })
	if len(p.Services)+len(p.SDKs) == 0 { // Without a service, no outage would show.
		p.Services = []plan.Service{{Name: "web", On: []string{plan.GroupRouters}}}
	}
	pinned := map[sim.NodeID]string{}
	for _, v := range p.Versions {
		for _, id := range p.Members(v.Nodes) {
			pinned[id] = versionOf(v.Release)
		}
	}
	names, routers := p.Names().Nodes, 0
	for _, id := range p.Members([]string{plan.GroupAll}) {
		if isSpare := p.IsController(id) && int(id) > p.Controllers; isSpare || !facts.Older(cmp.Or(pinned[id], from), to) {
			continue
		}
		if !p.IsController(id) {
			routers++
		}
		if routers <= 2 {
			at := sim.Time(upgradeStart + interval*sim.Duration(len(p.Steps)))
			p.Steps = append(p.Steps, plan.Directive{At: at, Verb: "upgrade", Word: plain(to), Span: down})
		}
		step := &p.Steps[len(p.Steps)-1]
		step.Nodes = append(step.Nodes, names[id])
	}
	return p
}

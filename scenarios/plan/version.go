package plan

import (
	"slices"
	"strings"

	"gyre/model"
	"gyre/sim"
)

// readVersion parses the arguments of "version NODES RELEASE", which pins nodes to a release. Each node may be
// pinned once. Naming an SDK is accepted and has no effect, of which a run warns.
func (p *parser) readVersion(args []string) {
	if len(args) != 2 {
		p.errorf("version", "expected nodes and a release (write version ctl1,rtr1 ziti-1.8.0)")
		return
	}
	v := Version{Nodes: p.parseNodes("version", args[0], "NODES"), Release: args[1]}
	if v.Nodes == nil {
		return // parseNodes has reported the error
	}
	if why := whyNoRelease(v.Release); why != "" {
		p.errorf("version", "%s", why)
		return
	}
	if slices.ContainsFunc(v.Nodes, IsRole) {
		p.errorf("version", "there is no leader at the start: name a controller")
		return
	}
	for _, id := range p.plan.Members(v.Nodes) {
		key := "version of " + p.plan.Names().Nodes[id]
		p.checkUnique("version", key, "the "+key)
	}
	p.plan.Versions = append(p.plan.Versions, v)
}

// Members returns the IDs of the controllers and routers that names stand for, in ascending order. A name is that of a
// node or of a group. Roles are ignored, because there is no leader before a run has started.
func (p *Plan) Members(names []string) []sim.NodeID {
	var ids []sim.NodeID
	for id := sim.NodeID(1); int(id) <= p.Controllers+p.Spares+p.Routers; id++ {
		ownGroup := GroupRouters
		if p.IsController(id) {
			ownGroup = GroupControllers
		}
		for _, name := range names {
			if name == GroupAll || name == ownGroup || p.Node(name) == id {
				ids = append(ids, id)
				break
			}
		}
	}
	return ids
}

// OwnVersion returns the release of the first controller if the scenario pins every controller and router to a release,
// and otherwise "". Such a scenario runs the same whichever release is under test.
func (p *Plan) OwnVersion() string {
	const firstController = 1
	first, pinned := "", 0
	for _, v := range p.Versions {
		ids := p.Members(v.Nodes)
		pinned += len(ids)
		if slices.Contains(ids, firstController) {
			first = v.Release
		}
	}
	if pinned < p.Controllers+p.Spares+p.Routers {
		return ""
	}
	return first
}

// OtherReleases returns, in ascending order, the releases whose code runs in the scenario, except the given release
// under test. They come from version lines and upgrade directives. A router's hosting code (tunneler) may be that of
// another release, which counts too.
func (p *Plan) OtherReleases(underTest model.Release, params *model.Params) []model.Release {
	var list []model.Release
	add := func(name string) {
		if a, _, ok := model.RunAs(name); ok {
			list = append(list, a.Release, params.Tunneler(a.Release))
		}
	}
	list = append(list, params.Tunneler(underTest))
	for _, v := range p.Versions {
		add(v.Release)
	}
	for i := range p.Steps {
		if p.Steps[i].Verb == "upgrade" {
			add(p.Steps[i].Word)
		}
	}
	slices.Sort(list)
	return slices.DeleteFunc(slices.Compact(list), func(r model.Release) bool { return r == underTest })
}

// NamesVersions reports whether some node runs a version of OpenZiti, and not only a release of the model.
func (p *Plan) NamesVersions() bool {
	named := func(release string) bool {
		_, version, ok := model.RunAs(release)
		return ok && version != 0
	}
	return slices.ContainsFunc(p.Versions, func(v Version) bool { return named(v.Release) }) ||
		slices.ContainsFunc(p.Steps, func(d Directive) bool { return d.Verb == "upgrade" && named(d.Word) })
}

// SettingsFor returns the settings that a run of the scenario in a version of OpenZiti applies after the scenario's
// own, as name=value: the defaults of the version for which the scenario has no line, and then chosen.
func (p *Plan) SettingsFor(version string, chosen ...string) []string {
	isReplaced := func(setting string) bool {
		name, _, _ := strings.Cut(setting, "=")
		// A version that implies ha=1 has no other tunneler. But the nodes that the scenario pins may have one.
		return (name != "ha" || p.NamesVersions()) &&
			slices.ContainsFunc(p.Settings, func(own Setting) bool { return own.Name == name })
	}
	return append(slices.DeleteFunc(model.SettingsOf(version, chosen...), isReplaced), chosen...)
}

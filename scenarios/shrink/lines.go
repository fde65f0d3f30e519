package shrink

import (
	"slices"
	"strings"

	"gyre/internal/harness"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// shrinkOperands removes nodes and links from directives.
func (s *shrinker) shrinkOperands() {
	for i := range s.Best.Steps {
		s.shrinkNodeList(func(p *plan.Plan) *[]string { return &p.Steps[i].Nodes })
		s.shrinkPairs(i)
		for k := range s.Best.Steps[i].Groups {
			s.shrinkNodeList(func(p *plan.Plan) *[]string { return &p.Steps[i].Groups[k] })
		}
	}
}

// shrinkNodeList tries to remove each name from the list that list selects, keeping at least one. If a single
// group remains, it tries to replace it by one member.
func (s *shrinker) shrinkNodeList(list func(p *plan.Plan) *[]string) {
	for k := len(*list(s.Best)) - 1; k >= 0 && len(*list(s.Best)) > 1; k-- {
		s.Try(func(p *plan.Plan) { l := list(p); *l = slices.Delete(*l, k, k+1) })
	}
	if now := *list(s.Best); len(now) == 1 {
		s.replaceGroup(now[0], func(p *plan.Plan, name string) { *list(p) = []string{name} })
	}
}

// replaceGroup replaces a group by one of its members, the lowest possible. It keeps leader, which says more than a
// name.
func (s *shrinker) replaceGroup(name string, put func(p *plan.Plan, name string)) {
	if name != plan.GroupControllers && name != plan.GroupRouters && name != plan.GroupAll {
		return
	}
	for _, id := range s.Best.Resolve([]string{name}, 0) {
		if s.Try(func(p *plan.Plan) { put(p, p.Names().Nodes[id]) }) {
			return
		}
	}
}

// shrinkPairs tries to remove each link from directive i, keeping at least one, and to replace groups at the ends
// of the others by single nodes.
func (s *shrinker) shrinkPairs(i int) {
	pairs := func() []plan.Pair { return s.Best.Steps[i].Pairs }
	for k := len(pairs()) - 1; k >= 0 && len(pairs()) > 1; k-- {
		s.Try(func(p *plan.Plan) { p.Steps[i].Pairs = slices.Delete(p.Steps[i].Pairs, k, k+1) })
	}
	for k := range pairs() {
		s.replaceGroup(pairs()[k].From, func(p *plan.Plan, name string) { p.Steps[i].Pairs[k].From = name })
		s.replaceGroup(pairs()[k].To, func(p *plan.Plan, name string) { p.Steps[i].Pairs[k].To = name })
	}
}

// shrinkHeader simplifies the header of a failing scenario, keeping each change with which it still fails. It tries to
// remove settings, link lines, pinned versions and the Shuffle and Manual flags, and then to round the durations that
// remain.
func (s *shrinker) shrinkHeader() {
	s.Drop(func(p *plan.Plan) int { return len(p.Settings) }, func(p *plan.Plan, from, to int) {
		p.Settings = slices.Delete(p.Settings, from, to)
	})
	s.Drop(func(p *plan.Plan) int { return len(p.Links) }, func(p *plan.Plan, from, to int) {
		p.Links = slices.Delete(p.Links, from, to)
	})
	s.Drop(func(p *plan.Plan) int { return len(p.Versions) }, func(p *plan.Plan, from, to int) {
		p.Versions = slices.Delete(p.Versions, from, to)
	})
	if s.Best.Shuffle {
		s.Try(func(p *plan.Plan) { p.Shuffle = false })
	}
	if s.Best.Manual {
		s.Try(func(p *plan.Plan) { p.Manual = false })
	}
	for i := range s.Best.Links {
		const defaultJitter = -1
		s.Try(func(p *plan.Plan) { p.Links[i].Jitter = defaultJitter })
		s.Round(func(p *plan.Plan) *sim.Duration { return &p.Links[i].Latency }, harness.Roundings)
		s.Round(func(p *plan.Plan) *sim.Duration { return &p.Links[i].Jitter }, harness.Roundings)
	}
	for i := range s.Best.Settings {
		if d, err := sim.ParseDuration(s.Best.Settings[i].Value); err == nil {
			for _, rounded := range harness.Roundings(d) {
				if s.Try(func(p *plan.Plan) { p.Settings[i].Value = rounded.String() }) {
					break
				}
			}
		}
	}
}

// plainNames are simple names for services.
var plainNames = [...]string{"web", "db", "api", "mail", "files"} //tidy:ok constant table

// simplifyNames gives simple names to services if the failure does not depend on their names.
func (s *shrinker) simplifyNames() {
	if s.options.KeepNames {
		return
	}
	for i, old := range namedServices(s.Best) {
		if i < len(plainNames) && old != plainNames[i] && !slices.Contains(s.Best.Names().Services, plainNames[i]) {
			s.Try(func(p *plan.Plan) { renameService(p, old, plainNames[i]) })
		}
	}
}

// renameService renames a service in the header and the timeline.
func renameService(p *plan.Plan, old, name string) {
	for i := range p.Services {
		if p.Services[i].Name == old {
			p.Services[i].Name = name
		}
	}
	for i := range p.SDKs {
		if p.SDKs[i].Service == old {
			p.SDKs[i].Service = name
		}
	}
	for i := range p.Steps {
		if p.Steps[i].Service == old {
			p.Steps[i].Service = name
		}
	}
}

// shrinkSeed tries a few small seeds. A finding that does not depend on one seed is stronger.
func (s *shrinker) shrinkSeed() {
	const seeds = 5
	for seed := sim.Seed(1); seed <= seeds && seed < s.Best.Seed; seed++ {
		if s.Try(func(p *plan.Plan) { p.Seed = seed }) {
			return
		}
	}
}

// keepsVersion reports whether a candidate still runs the version of OpenZiti that the options name, as they configure
// it. For example, 1.2.2 with ha=1 has another tunneler than without.
func (s *shrinker) keepsVersion(p *plan.Plan) bool {
	version := s.runOptions.Algorithm.Version
	if version == "" {
		return true
	}
	values := map[string]string{}
	for _, set := range model.SettingsOf(version) {
		name, value, _ := strings.Cut(set, "=")
		values[name] = value
	}
	for _, set := range p.Settings {
		values[set.Name] = set.Value
	}
	return !slices.ContainsFunc(s.Best.Settings, func(old plan.Setting) bool {
		isChosen := func(set string) bool { return strings.HasPrefix(set, old.Name+"=") }
		return slices.ContainsFunc(s.options.Options.Set, isChosen) && values[old.Name] != old.Value
	})
}

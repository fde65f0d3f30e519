package realcode

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/harness"
	"gyre/internal/gosim/program"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// stage is a story of OpenZiti on its way to a scenario of real programs.
type stage struct {
	story  *plan.Plan
	names  []string // of the hosts, by node
	ziti   Program
	hosted map[string]bool // by policy
	edits  int
	steps  []harness.Directive
	orders []Order
	groups []program.Group // commands of the program itself
	left   []string        // what cannot be done with real programs, and why

	allowed map[string]bool // by policy; if strict

	// How many terminators a router has of a service is in a config. All routers have the same one, unless the story
	// asks for different numbers. Then each has its own, with the name of its policy.
	servers map[string]int // by service
	own     map[string]int // by policy: in the router's own config
	configs []Order        // make the routers' own configs
}

// Plays returns why a story cannot be played with real code, or nil.
func Plays(p *plan.Plan) error {
	why := ""
	switch {
	case len(p.SDKs) > 0:
		why = "processes with an SDK"
	case p.Voters < p.Controllers:
		why = "controllers without a vote"
	case len(p.Twins) > 0:
		why = "two routers with one identity"
	default:
		return nil
	}
	return fmt.Errorf("%s has %s, which cannot be played with real code yet", p.Name, why)
}

// newStage turns the timeline of a story into that of real programs.
func newStage(p *plan.Plan, ziti Program) *stage {
	s := &stage{
		story: p, ziti: ziti, names: p.Names().Nodes, hosted: map[string]bool{}, allowed: map[string]bool{},
		servers: map[string]int{}, own: map[string]int{},
	}
	s.count()
	if _, others := s.params(); len(others) > 0 {
		s.leave("set "+strings.Join(others, " "), "only the model has these settings, and it is played without them, too")
	}
	for _, v := range p.Versions {
		if ziti.Others[v.Release].File == "" {
			s.leave("version "+v.Release, "there is no --code "+v.Release+"=CHECKOUT")
		}
	}
	p.EachHosted(func(service string, router sim.NodeID, _ int) {
		s.hosted[policy(service, s.names[router])] = true
		s.allowed[policy(service, s.names[router])] = true
	})
	all := acts()
	for _, d := range turns(p.Steps) {
		if act := all[d.Verb]; act.why != "" {
			s.leave(fmt.Sprintf("%s %s", d.At, plan.Text(d)), act.why)
		} else {
			act.do(s, d)
		}
	}
	slices.SortStableFunc(s.orders, func(a, b Order) int { return cmp.Compare(a.At, b.At) })
	return s
}

// turns returns the directives in the order of time. One that repeats is there once for each time, because others may
// come in between. As in the model, each further time comes after what else happens at that moment.
func turns(steps []plan.Directive) (all []*plan.Directive) {
	for i := range steps {
		all = append(all, &steps[i])
	}
	for i := 0; i < len(all); i++ {
		turn := *all[i]
		turn.At = turn.At.Add(turn.Span)
		if turn.Verb == "toggle" && turn.At <= turn.Until {
			later := slices.IndexFunc(all, func(d *plan.Directive) bool { return d.At > turn.At })
			if later < 0 {
				later = len(all)
			}
			all = slices.Insert(all, later, &turn)
		}
	}
	return all
}

// strict reports whether the story has directives about the policies that controllers check. Otherwise every router may
// host every service.
func (s *stage) strict() bool {
	return slices.ContainsFunc(s.story.Steps, func(d plan.Directive) bool { return d.Verb == "allow" || d.Verb == "deny" })
}

// settle returns how long the scenario lasts after its last fault. The operator's orders may come later than that.
func (s *stage) settle() sim.Duration {
	faults, all := sim.Time(0), s.story.SettleAt
	for _, d := range s.steps {
		faults = max(faults, d.At.Add(d.For))
	}
	for _, d := range s.story.Steps {
		all = max(all, d.At.Add(d.For), d.Until)
	}
	return max(0, all.Sub(faults)) + min(s.story.Settle, settleMax)
}

// count finds out how many terminators the routers have of each service at first.
func (s *stage) count() {
	each := func(visit func(service, router string, count int)) {
		s.story.EachHosted(func(service string, router sim.NodeID, count int) { visit(service, s.names[router], count) })
		for i := range s.story.Steps {
			if d := &s.story.Steps[i]; d.Verb == "host" || d.Verb == "bind" {
				s.each(d, func(service, router string) { visit(service, router, max(1, d.Count)) })
			}
		}
	}
	differ := map[string]bool{}
	each(func(service, _ string, count int) {
		first := cmp.Or(s.servers[service], count)
		s.servers[service] = first
		differ[service] = differ[service] || count != first
	})
	each(func(service, router string, count int) {
		if key := policy(service, router); differ[service] && s.own[key] == 0 {
			s.own[key] = count
			s.configs = append(s.configs, ownConfig(service, router, count)...)
		}
	})
}

// runs returns the program that a host runs at the start.
func (s *stage) runs(host string) string {
	if own := s.ziti.Others[host].File; own != "" {
		return own
	}
	for _, v := range s.story.Versions {
		other := s.ziti.Others[v.Release].File
		if other != "" && slices.Contains(s.story.Members(v.Nodes), s.story.Node(host)) {
			return other
		}
	}
	return s.ziti.File
}

// again is the time from one start to the next of a program that has ended by itself. Controllers do so when they were
// sent a snapshot, and routers when they find no controller: they rely on a service manager.
const again = 3 * sim.Second

// group returns hosts that run ziti with these arguments. Those with the same program are together.
func (s *stage) group(hosts []string, args string) (groups []program.Group) {
	for _, host := range hosts {
		command := s.runs(host) + " " + args
		if last := len(groups) - 1; last >= 0 && groups[last].Command == command {
			groups[last].Names = append(groups[last].Names, host)
		} else {
			groups = append(groups, program.Group{Names: []string{host}, Command: command, Every: again})
		}
	}
	return groups
}

// shared reports whether a setting is one of real programs, too. They have links and, before v1.3.0, the choice of a
// tunneler.
func shared(s plan.Setting) bool { return s.Name == "latency" || s.Name == "jitter" || s.Name == "ha" }

// params returns the settings of the story, and those that are of the model only.
func (s *stage) params() (p model.Params, others []string) {
	p = model.DefaultParams()
	for _, set := range s.story.Settings {
		err := p.Set(set.Name, set.Value)
		sim.Assert(err == nil, "a setting that was read: %v", err)
		if !shared(set) {
			others = append(others, set.Name+"="+set.Value)
		}
	}
	return p, others
}

func (s *stage) leave(what, why string) { s.left = append(s.left, what+": "+why) }

// resolve returns the names of the hosts that names stand for. The leader is a role, which the scenario has, too.
func (s *stage) resolve(names []string) (list []string) {
	for _, name := range names {
		if name == plan.GroupLeader {
			list = append(list, name)
			continue
		}
		for _, id := range s.story.Resolve([]string{name}, 0) {
			list = append(list, s.names[id])
		}
	}
	return list
}

package realcode

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// A translator turns a scenario of the model into a scenario of real programs and a list of operator requests.
type translator struct {
	source   *plan.Plan
	names    []string // of the hosts, by node
	ziti     Program
	hosted   map[string]bool // by policy
	edits    int
	steps    []harness.Directive
	requests []Request
	groups   []scenario.Group // the processes that run agent commands
	skipped  []string         // what real programs cannot do, with reasons

	allowed map[string]bool // by policy; if strict

	// An OpenZiti config sets how many terminators a router has for a service. All routers share one config, unless the
	// scenario asks for different numbers; then each has its own, named after its policy.
	sharedConfigSize map[string]int // by service
	ownConfigSize    map[string]int // by policy: in the router's own config
	configs          []Request      // make the routers' own configs
}

// CheckSupported returns an error that explains why real code cannot run p, or nil if it can.
func CheckSupported(p *plan.Plan) error {
	why := ""
	switch {
	case len(p.SDKs) > 0:
		why = "processes with an SDK"
	case p.Voters < p.Controllers:
		why = "controllers without a vote"
	case p.Standalone:
		why = "a standalone controller"
	case len(p.Twins) > 0:
		why = "two routers with one identity"
	case namesFollowers(p):
		why = "a step for whichever controller follows"
	default:
		return nil
	}
	return fmt.Errorf("%s has %s, which real code cannot run yet", p.Name, why)
}

// namesFollowers reports whether a scenario uses a role that real code cannot fill. It only finds out who leads.
func namesFollowers(p *plan.Plan) bool {
	names := slices.Clone(p.Broken)
	for _, d := range p.Steps {
		names = append(append(names, d.Nodes...), slices.Concat(d.Groups...)...)
		for _, link := range d.Pairs {
			names = append(names, link.From, link.To)
		}
	}
	return slices.Contains(names, plan.GroupFollower) || slices.Contains(names, plan.GroupFollowers)
}

// translatePlan translates every directive of p into faults, operator requests or agent commands, and records
// those that it has to skip.
func translatePlan(p *plan.Plan, ziti Program) *translator {
	s := &translator{
		source: p, ziti: ziti, names: p.Names().Nodes, hosted: map[string]bool{}, allowed: map[string]bool{},
		sharedConfigSize: map[string]int{}, ownConfigSize: map[string]int{},
	}
	s.assignConfigs()
	if _, modelOnly := s.params(); len(modelOnly) > 0 {
		s.skip("set "+strings.Join(modelOnly, " "), "only the model has these settings, so it also runs without them")
	}
	for _, v := range p.Versions {
		if ziti.Others[v.Release].File == "" {
			s.skip("version "+v.Release, "there is no --code "+v.Release+"=CHECKOUT")
		}
	}

	// What the routers host at the start is set up when the cluster is provisioned.
	p.EachHosted(func(service string, router sim.NodeID, _ int) {
		s.hosted[policyName(service, s.names[router])] = true
		s.allowed[policyName(service, s.names[router])] = true
	})
	handlers := directiveHandlers()
	for _, d := range expandToggles(p.Steps) {
		if handler := handlers[d.Verb]; handler.unsupported != "" {
			s.skip(fmt.Sprintf("%s %s", d.At, plan.Text(d)), handler.unsupported)
		} else {
			handler.translate(s, d)
		}
	}
	slices.SortStableFunc(s.requests, func(a, b Request) int { return cmp.Compare(a.At, b.At) })
	return s
}

// expandToggles returns steps with each repetition of a toggle as a directive of its own, because others may fall
// between them. A toggle switches the hosting of a service on or off every Span, up to the time Until. steps must be
// sorted by time, as those of a plan are, and so is the result.
func expandToggles(steps []plan.Directive) (expanded []*plan.Directive) {
	var pending []*plan.Directive // sorted by time
	for i := range steps {
		pending = append(pending, &steps[i])
	}
	for len(pending) > 0 {
		d := pending[0]
		pending = pending[1:]
		expanded = append(expanded, d)
		if repeats := d.Verb == "toggle" && d.At.Add(d.Span) <= d.Until; repeats {
			repetition := *d
			repetition.At = d.At.Add(d.Span)
			pending = insertByTime(pending, &repetition)
		}
	}
	return expanded
}

// insertByTime inserts d into a list that is sorted by time. It puts d after everything else at the same instant, which
// is where the model runs the repetition of a toggle.
func insertByTime(list []*plan.Directive, d *plan.Directive) []*plan.Directive {
	firstLater := slices.IndexFunc(list, func(other *plan.Directive) bool { return other.At > d.At })
	if firstLater < 0 {
		return append(list, d)
	}
	return slices.Insert(list, firstLater, d)
}

// usesAccessPolicies reports whether the scenario has allow or deny directives. If it has none, every router may
// host every service.
func (s *translator) usesAccessPolicies() bool {
	return slices.ContainsFunc(s.source.Steps, func(d plan.Directive) bool {
		return d.Verb == "allow" || d.Verb == "deny"
	})
}

// settleTime returns how long the run continues after its last fault. It extends the settle time to cover operator
// requests that come later than that fault.
func (s *translator) settleTime() sim.Duration {
	lastFault, lastDirective := sim.Time(0), s.source.SettleAt
	for _, d := range s.steps {
		lastFault = max(lastFault, d.At.Add(d.For))
	}
	for _, d := range s.source.Steps {
		lastDirective = max(lastDirective, d.At.Add(d.For), d.Until)
	}
	return max(0, lastDirective.Sub(lastFault)) + min(s.source.Settle, settleMax)
}

// assignConfigs decides which OpenZiti configs the cluster starts with. A config sets how many terminators a router
// creates for a service. The routers of a service share one, with the first number that the scenario asks for. If the
// scenario asks for different numbers, each router gets a config of its own as well.
func (s *translator) assignConfigs() {
	countsDiffer := map[string]bool{} // by service
	s.eachHosting(func(service, _ string, count int) {
		if s.sharedConfigSize[service] == 0 {
			s.sharedConfigSize[service] = count
		}
		if count != s.sharedConfigSize[service] {
			countsDiffer[service] = true
		}
	})
	s.eachHosting(func(service, router string, count int) {
		key := policyName(service, router)
		if hasOwnConfig := s.ownConfigSize[key] != 0; countsDiffer[service] && !hasOwnConfig {
			s.ownConfigSize[key] = count
			s.configs = append(s.configs, createRouterConfig(service, router, count)...)
		}
	})
}

// eachHosting calls visit for each service that a router hosts at the start, and then for each that a later directive
// makes it host. count is the number of terminators.
func (s *translator) eachHosting(visit func(service, router string, count int)) {
	s.source.EachHosted(func(service string, router sim.NodeID, count int) { visit(service, s.names[router], count) })
	for i := range s.source.Steps {
		if d := &s.source.Steps[i]; d.Verb == "host" || d.Verb == "bind" {
			s.forEachPair(d, func(service, router string) { visit(service, router, max(1, d.Count)) })
		}
	}
}

// binaryFor returns the binary that a host starts with: the one given for the host, else the one for its release,
// else the default.
func (s *translator) binaryFor(host string) string {
	if own := s.ziti.Others[host].File; own != "" {
		return own
	}
	for _, v := range s.source.Versions {
		other := s.ziti.Others[v.Release].File
		if other != "" && slices.Contains(s.source.Members(v.Nodes), s.source.Node(host)) {
			return other
		}
	}
	return s.ziti.File
}

// restartDelay is the delay before a program that exited is restarted. Controllers exit after receiving a
// snapshot, and routers when they find no controller; both rely on a service manager.
const restartDelay = 3 * sim.Second

// processGroups returns the groups that run ziti with args on hosts. Adjacent hosts with the same binary share a
// group.
func (s *translator) processGroups(hosts []string, args string) (groups []scenario.Group) {
	for _, host := range hosts {
		command := s.binaryFor(host) + " " + args
		if last := len(groups) - 1; last >= 0 && groups[last].Command == command {
			groups[last].Names = append(groups[last].Names, host)
		} else {
			groups = append(groups, scenario.Group{Names: []string{host}, Command: command, Every: restartDelay})
		}
	}
	return groups
}

// appliesToRealCode reports whether a setting has an equivalent for real programs: link latency and jitter and,
// before v1.3.0, the choice of tunneler.
func appliesToRealCode(s plan.Setting) bool {
	return s.Name == "latency" || s.Name == "jitter" || s.Name == "ha"
}

// params returns the scenario's parameters, and lists the settings that only the model has.
func (s *translator) params() (p model.Params, others []string) {
	p = model.DefaultParams()
	for _, set := range s.source.Settings {
		err := p.Set(set.Name, set.Value)
		sim.Assert(err == nil, "a setting that was read: %v", err)
		if !appliesToRealCode(set) {
			others = append(others, set.Name+"="+set.Value)
		}
	}
	return p, others
}

func (s *translator) skip(what, why string) { s.skipped = append(s.skipped, what+": "+why) }

// resolve expands group names to host names. "leader" is kept, because the program scenario resolves that role at
// run time.
func (s *translator) resolve(names []string) (list []string) {
	for _, name := range names {
		if name == plan.GroupLeader {
			list = append(list, name)
			continue
		}
		const noLeader = 0
		for _, id := range s.source.Resolve([]string{name}, noLeader) {
			list = append(list, s.names[id])
		}
	}
	return list
}

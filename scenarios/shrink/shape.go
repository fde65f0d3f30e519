package shrink

import (
	"slices"
	"strconv"

	"gyre/internal/harness"
	"gyre/scenarios/plan"
)

// shrinkSteps drops directives. If the last one only lets time pass, the settle phase can start at its time instead.
func (s *shrinker) shrinkSteps() {
	s.DropSteps()
	for n := len(s.Best.Steps); n > 0; n = len(s.Best.Steps) {
		last := s.Best.Steps[n-1].At
		if !s.Try(func(p *plan.Plan) { p.Steps, p.SettleAt = p.Steps[:n-1], max(last, p.SettleAt) }) {
			return
		}
	}
}

// shrinkRouters drops routers, and directives that name no other node.
func (s *shrinker) shrinkRouters() {
	s.dropNumbered(func(p *plan.Plan) int { return p.Routers }, (*plan.Plan).DropRouters)
}

// dropNumbered is Drop for things that are named by their position. With Options.KeepNames, it drops only the last.
func (s *shrinker) dropNumbered(count func(*plan.Plan) int, drop func(p *plan.Plan, from, to int)) {
	if !s.options.KeepNames {
		s.Drop(count, drop)
		return
	}
	for chunk := count(s.Best); chunk > 0; {
		n := count(s.Best)
		if chunk > n || !s.Try(func(p *plan.Plan) { drop(p, n-chunk, n) }) {
			chunk /= 2
		}
	}
}

// shrinkControllers drops controllers, and directives that name no other node.
func (s *shrinker) shrinkControllers() {
	s.dropNumbered(func(p *plan.Plan) int { return p.Controllers + p.Spares }, (*plan.Plan).DropControllers)
	if s.Best.Voters < s.Best.Controllers {
		s.Try(func(p *plan.Plan) { p.Voters = p.Controllers })
	}
}

// shrinkServices tries to remove individually named services together with their directives, and then to shrink each
// remaining service line. A change is kept only if the scenario still fails.
func (s *shrinker) shrinkServices() {
	s.Drop(func(p *plan.Plan) int { return len(namedServices(p)) }, func(p *plan.Plan, from, to int) {
		for _, name := range namedServices(p)[from:to] {
			dropService(p, name)
		}
	})
	for i := len(s.Best.Services) - 1; i >= 0; i-- {
		// Shrinking one line may have removed others.
		if i < len(s.Best.Services) {
			s.shrinkService(i)
		}
	}
}

// shrinkService simplifies service line i, keeping each change with which the scenario still fails. It tries to remove
// or shorten a family of services (svc1 to svcN), to use fewer routers and terminators, and to turn a family of one
// into a plain service.
func (s *shrinker) shrinkService(i int) {
	if isFamily := s.Best.Services[i].Count > 0; isFamily {
		if s.Try(func(p *plan.Plan) { dropFamily(p) }) {
			return
		}
		// Try smaller families, except one of size 0, which is the first number that Below returns.
		for _, n := range harness.Below(s.Best.Services[i].Count)[1:] {
			renames := func(d plan.Directive) bool { return plan.Serial(d.Service, plan.Family) > n }
			if s.options.KeepNames && slices.ContainsFunc(s.Best.Steps, renames) {
				continue
			}
			if s.Try(func(p *plan.Plan) { truncateFamily(p, i, n) }) {
				break
			}
		}
		s.Try(func(p *plan.Plan) { p.Services[i].Each = 0 }) // Every router hosts the whole family.
	}
	s.shrinkNodeList(func(p *plan.Plan) *[]string { return &p.Services[i].On })
	if n := s.Best.Services[i].Terminators; n > 0 {
		for _, fewer := range harness.Below(n) {
			if s.Try(func(p *plan.Plan) { p.Services[i].Terminators = fewer }) {
				break
			}
		}
	}
	if isFamilyOfOne := i < len(s.Best.Services) && s.Best.Services[i].Count == 1; isFamilyOfOne {
		s.Try(func(p *plan.Plan) { familyToService(p, i) })
	}
}

// namedServices returns the services that have names of their own, unlike the numbered ones (svc1 to svcN). Those that
// only the timeline mentions come last.
func namedServices(p *plan.Plan) []string {
	var list []string
	add := func(name string) {
		numbered := name == plan.GroupServices || plan.Serial(name, plan.Family) > 0
		if name != "" && !numbered && !slices.Contains(list, name) {
			list = append(list, name)
		}
	}
	for i := range p.Services {
		add(p.Services[i].Name)
	}
	for i := range p.Steps {
		add(p.Steps[i].Service)
	}
	return list
}

// dropService removes a service's service lines and the directives about it. Its sdk lines stay, because they declare
// the service by themselves and the failure may need only them; shrinkSDKs tries to remove those.
func dropService(p *plan.Plan, name string) {
	p.Services = slices.DeleteFunc(p.Services, func(s plan.Service) bool { return s.Name == name })
	p.Steps = slices.DeleteFunc(p.Steps, func(d plan.Directive) bool { return d.Service == name })
}

// dropFamily removes the family of services and the directives about them.
func dropFamily(p *plan.Plan) {
	p.Services = slices.DeleteFunc(p.Services, func(s plan.Service) bool { return s.Count > 0 })
	p.Steps = slices.DeleteFunc(p.Steps, func(d plan.Directive) bool {
		return d.Service == plan.GroupServices || plan.Serial(d.Service, plan.Family) > 0
	})
}

// truncateFamily keeps n services of a family. Directives about the others then apply to those n.
func truncateFamily(p *plan.Plan, i, n int) {
	s := &p.Services[i]
	s.Count, s.Each = n, min(s.Each, n)
	for k := range p.Steps {
		if old := plan.Serial(p.Steps[k].Service, plan.Family); old > n {
			p.Steps[k].Service = plan.Family + strconv.Itoa((old-1)%n+1)
		}
	}
}

// familyToService turns a family of one into a single service.
func familyToService(p *plan.Plan, i int) {
	s := &p.Services[i]
	s.Name, s.Count, s.Each = plan.Family+"1", 0, 0
	for k := range p.Steps {
		if p.Steps[k].Service == plan.GroupServices {
			p.Steps[k].Service = s.Name
		}
	}
}

// shrinkSDKs tries to remove sdk lines, and then to lower the number of processes in each.
func (s *shrinker) shrinkSDKs() {
	s.dropNumbered(func(p *plan.Plan) int { return len(p.SDKs) }, (*plan.Plan).DropSDKs)
	for i := range s.Best.SDKs {
		if s.options.KeepNames && i < len(s.Best.SDKs)-1 { // The programs of the later lines would get other numbers.
			continue
		}
		for _, n := range harness.Below(s.Best.SDKs[i].Number())[1:] {
			if s.Try(func(p *plan.Plan) { p.SDKs = slices.Clone(p.SDKs); p.SDKs[i].Count = n }) {
				break
			}
		}
	}
}

package suite

import (
	"slices"

	"gyre/internal/ziti/campaign/compare"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// Vary returns a scenario that resembles the parent, or now and then a generated one. Besides the timeline it changes
// what costs depend on and generate.Mutate leaves alone: the number of terminators, and the latency of links.
func Vary(parent compare.Case, seed sim.Seed) compare.Case {
	rng := seed.Stream("vary")
	other := generate.Plan(seed, generate.Config{Controllers: 3, Routers: 3, Services: 10, SDKs: true, OneRelease: true})
	p, err := parent.Plan()
	switch n := rng.Below(10); {
	case err != nil || n == 0:
		p = other
	case n <= 3:
		p = generate.Mutate(p, other, seed, parent.Name)
	default:
		for range 1 + rng.Below(2) {
			changed := p.Clone()
			oneOf(&rng, changeLatency, changeLatency, addServices, widenSteps)(changed, &rng)
			changed.Sort()
			if valid, err := plan.Parse(parent.Name, changed.String()); err == nil {
				p = valid
			}
		}
		p.Seed = seed
	}
	p.Story = nil
	return compare.NewCase(parent.Name, compare.Generated, generate.UntilVerdict(p))
}

func oneOf[T any](rng *sim.Stream, all ...T) T { return all[rng.Below(uint64(len(all)))] }

// changeLatency makes the links of a router or a controller to one or all controllers fast or slow.
func changeLatency(p *plan.Plan, rng *sim.Stream) {
	names := p.Names().Nodes
	controller := func() string { return names[1+rng.Below(uint64(p.Controllers))] }
	link := plan.LinkSetting{
		Pair: plan.Pair{
			From: oneOf(rng, plan.GroupRouters, plan.GroupRouters, controller()),
			To:   oneOf(rng, plan.GroupControllers, controller()), Both: true,
		},
		Latency: oneOf[sim.Duration](rng, 1, 1, 10, 50, 200, 500) * sim.Millisecond, Jitter: -1,
	}
	p.Links = append(slices.DeleteFunc(p.Links, func(l plan.LinkSetting) bool { return l.Pair == link.Pair }), link)
}

// addServices sets the number of services in the group "services", or of the programs that host through an SDK.
func addServices(p *plan.Plan, rng *sim.Stream) {
	count := oneOf(rng, 3, 10, 50, 200)
	switch i := slices.IndexFunc(p.Services, func(s plan.Service) bool { return s.Count > 0 }); {
	case len(p.SDKs) > 0 && rng.Chance(1, 2):
		p.SDKs[len(p.SDKs)-1].Count = min(count, 10)
	case i >= 0:
		p.Services[i].Count = count
	default:
		p.Services = append(p.Services, plan.Service{Count: count, On: []string{plan.GroupRouters}})
	}
}

// widenSteps lets the steps about one service concern many. If they begin by hosting it, the many are retired before.
func widenSteps(p *plan.Plan, rng *sim.Stream) {
	steps := slices.DeleteFunc(slices.Clone(p.Steps), func(d plan.Directive) bool { return d.Service == "" })
	if len(steps) == 0 {
		return
	}
	addServices(p, rng)
	service := oneOf(rng, steps...).Service
	first := steps[slices.IndexFunc(steps, func(d plan.Directive) bool { return d.Service == service })]
	for i := range p.Steps {
		if p.Steps[i].Service == service {
			p.Steps[i].Service = plan.GroupServices
		}
	}
	if plan.Form(first.Verb).Declares {
		p.Steps = append(p.Steps,
			plan.Directive{At: first.At / 2, Verb: "retire", Service: plan.GroupServices, Nodes: first.Nodes})
	}
}

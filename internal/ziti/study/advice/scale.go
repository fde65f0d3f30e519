package advice

import (
	"slices"
	"strconv"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// This file scales a scenario down. Unlike shrinking, that keeps the controllers, the settings and the kinds of faults,
// on which the advice for the whole scenario depends.

// A size is how many routers, services and steps a scenario keeps at most. Zero keeps all. The limit on services also
// applies to the terminators and the programs of each.
type size struct{ routers, services, steps int }

// scaledDown returns a copy of p with a size. It keeps first what the violation v is about, and then what steps name.
// The result may be no valid scenario.
func scaledDown(p *plan.Plan, v verdict.Verdict, to size) *plan.Plan {
	names := p.Names()
	p = p.Clone()
	if to.steps > 0 && len(p.Steps) > fewSteps {
		keepStepsAround(p, v.At, to.steps)
	}
	if to.services > 0 {
		keepServices(p, names, v.Subject.Service, to.services)
	}
	if to.routers > 0 {
		keepRouters(p, names.Nodes[v.Subject.Router], to.routers)
	}
	return p
}

// fewSteps is the length up to which a timeline is kept whole.
const fewSteps = 20

// keepStepsAround keeps the n steps before a time and the n after it, and moves them to the start of the timeline.
func keepStepsAround(p *plan.Plan, at sim.Time, n int) {
	start, before := p.Steps[0].At, 0
	for before < len(p.Steps) && p.Steps[before].At <= at {
		before++
	}
	p.Steps, p.SettleAt = p.Steps[max(0, before-n):min(len(p.Steps), before+n)], 0
	shift := start.Sub(p.Steps[0].At)
	for i := range p.Steps {
		d := &p.Steps[i]
		d.At = d.At.Add(shift)
		if d.Until > 0 {
			d.Until = d.Until.Add(shift)
		}
	}
}

// firstDistinct returns the first n different names for which isWanted is true.
func firstDistinct(n int, names []string, isWanted func(string) bool) (first []string) {
	for _, name := range names {
		if len(first) < n && isWanted(name) && !slices.Contains(first, name) {
			first = append(first, name)
		}
	}
	return first
}

// keepServices keeps n services. The numbered ones among them get the lowest numbers.
func keepServices(p *plan.Plan, names *model.Names, harmed model.ServiceID, n int) {
	ranked := []string{names.Services[harmed]}
	for i := range p.Steps {
		ranked = append(ranked, p.Steps[i].Service)
	}
	isService := func(name string) bool { return name != "" && name != plan.GroupServices }
	kept := firstDistinct(n, append(ranked, names.Services...), isService)
	hasFamily := slices.ContainsFunc(p.Services, func(s plan.Service) bool { return s.Count > 0 })
	renamed, family := map[string]string{}, 0
	for _, name := range kept {
		renamed[name] = name
		if hasFamily && plan.Serial(name, plan.Family) > 0 {
			family++
			renamed[name], renamed[plan.GroupServices] = plan.Family+strconv.Itoa(family), plan.GroupServices
		}
	}
	p.Services = slices.DeleteFunc(p.Services, func(s plan.Service) bool {
		return s.Count > 0 && family == 0 || s.Count == 0 && renamed[s.Name] == ""
	})
	for i := range p.Services {
		s := &p.Services[i]
		s.Count, s.Each, s.Terminators = min(s.Count, family), min(s.Each, family), min(s.Terminators, n)
	}
	p.Steps = slices.DeleteFunc(p.Steps, func(d plan.Directive) bool {
		return d.Service != "" && renamed[d.Service] == ""
	})
	for i := range p.Steps {
		p.Steps[i].Service = renamed[p.Steps[i].Service]
	}
	for i := len(p.SDKs) - 1; i >= 0; i-- {
		if s := &p.SDKs[i]; renamed[s.Service] == "" {
			p.DropSDKs(i, i+1)
		} else {
			s.Service, s.Count = renamed[s.Service], min(s.Count, n)
		}
	}
}

// keepRouters keeps n routers, which get the lowest numbers.
func keepRouters(p *plan.Plan, harmed string, n int) {
	ranked := []string{harmed}
	for i := range p.Steps {
		d := &p.Steps[i]
		ranked = append(append(ranked, d.Nodes...), slices.Concat(d.Groups...)...)
		for _, link := range d.Pairs {
			ranked = append(ranked, link.From, link.To)
		}
	}
	for i := range p.Services {
		ranked = append(ranked, p.Services[i].On...)
	}
	for i := range p.SDKs {
		ranked = append(ranked, p.SDKs[i].Via...)
	}
	serials := []int{0, p.Routers + 1}
	for _, name := range firstDistinct(n, append(ranked, p.Names().Nodes...), plan.IsRouter) {
		serials = append(serials, plan.Serial(name, "rtr"))
	}
	slices.Sort(serials)
	for i := len(serials) - 1; i > 0; i-- {
		p.DropRouters(serials[i-1], serials[i]-1)
	}
}

// terminatorsIn returns the number of terminators and programs with which a scenario starts.
func terminatorsIn(p *plan.Plan) int {
	n := p.SDKCount()
	p.EachHosted(func(_ string, _ sim.NodeID, count int) { n += count })
	return n
}

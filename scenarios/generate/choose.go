package generate

import (
	"slices"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// Choose returns a plan for ziti-gossip. It draws the choices that the plan has not made and, for one plan in
// eight, a change of precedence. It leaves time for tombstones to go.
func Choose(p *plan.Plan, seed sim.Seed) *plan.Plan {
	q, s := *p, seed.Stream("design")
	q.Settings = slices.Clone(p.Settings)
	cost := model.Question{Name: "gossip-cost", Choices: []model.Choice{"", "", "10us", "5ms"}}
	for _, open := range append(new(model.Design).Questions(), cost) {
		choice := open.Choices[s.Below(uint64(len(open.Choices)))]
		made := slices.ContainsFunc(p.Settings, func(x plan.Setting) bool { return x.Name == open.Name })
		if !made && choice != open.Choices[0] {
			q.Settings = append(q.Settings, plan.Setting{Name: open.Name, Value: string(choice)})
		}
	}
	if s.Chance(1, 8) {
		drain(&q, &s)
	}
	q.Settle = max(q.Settle, settleFor(&q, model.ZitiGossip)+5*sim.Minute)
	return &q
}

// drain has the operator drain one of the services that are hosted from the start, at some time before the quiet phase.
func drain(p *plan.Plan, s *sim.Stream) {
	var all []plan.Directive
	add := func(service string, router sim.NodeID, _ int) {
		on := routerName(int(router) - 1 - p.Controllers - p.Spares)
		all = append(all, plan.Directive{Verb: "drain", Service: service, Nodes: []string{on}})
	}
	p.EachHosted(add)
	p.EachSDK(func(line *plan.SDKs, _ sim.NodeID) { add(line.Service, p.Resolve(line.Via, 0)[0], 1) })
	if len(all) == 0 {
		return
	}
	d := all[s.Below(uint64(len(all)))]
	d.At = sim.Time(s.Between(0, settleStart(p).Sub(0)) / sim.Millisecond * sim.Millisecond)
	p.Steps = append(slices.Clone(p.Steps), d)
	p.Sort()
}

package history

import (
	"math/bits"
	"slices"

	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// This file finds the outages of a Log. They differ from those that a Record measures for the properties: the service
// of a program that has crashed is still wanted, clients lose it before its router notices, and a state that lasts no
// time does not count.

// A demand has when a service was wanted, and how clients fared with it.
type demand struct {
	listeners []listener // that their programs have not closed; a crash closes none
	samples   []sample   // at most one for each instant
	// reaching counts, for each bit of Routes.Reached, the places that have it and whose programs are not down.
	reaching [16]int32
}

type listener struct {
	program, router sim.NodeID
	index           uint16
}

// A sample is the state of a service from some time on.
type sample struct {
	from     sim.Time
	isWanted bool
	routes   Routes
}

// setListener handles a program's note that it has opened or closed a listener at a router.
func (r *Record) setListener(program sim.NodeID, m *model.Msg) {
	d, noted := at(&r.Log.demands, int(m.Service)), listener{program, m.Peer, m.N}
	d.listeners = slices.DeleteFunc(d.listeners, func(l listener) bool { return l == noted })
	if m.Flags&model.On != 0 {
		d.listeners = append(d.listeners, noted)
	}
	if r.Log.programs[m.N] != program {
		r.Log.programs[m.N], r.Log.indexesOf[program] = program, append(r.Log.indexesOf[program], m.N)
		r.recountListener(m.N)
	}
	r.setDown(program, false)
	r.SampleService(m.Service)
}

// Exited records the end of a process. A program counts as down until it listens again.
func (r *Record) Exited(node sim.NodeID) {
	if r.Log == nil {
		return
	}
	if isProgram := r.Log.indexesOf[node] != nil; isProgram {
		r.setDown(node, true)
		r.sampleServices()
	}
}

func (r *Record) setDown(program sim.NodeID, isDown bool) {
	if r.Log.isDown[program] == isDown {
		return
	}
	r.Log.isDown[program] = isDown
	for _, index := range r.Log.indexesOf[program] {
		r.recountListener(index)
	}
}

func (r *Record) recountListener(index uint16) {
	for _, i := range r.Log.placesOf[index] {
		r.recount(&r.places[i])
	}
}

// recount brings the share of a place in demand.reaching up to date.
func (r *Record) recount(p *place) {
	if r.Log == nil {
		return
	}
	reached, d := p.reached, at(&r.Log.demands, int(p.Service))
	if r.Log.isDown[r.Log.programs[p.Index]] {
		reached = 0
	}
	for bit := range bits.Len16(reached | p.counted) {
		d.reaching[bit] += int32(reached>>bit&1) - int32(p.counted>>bit&1)
	}
	p.counted = reached
}

// SetServing records which controllers clients ask. The Routes of a service have that only once a running router should
// host it.
func (r *Record) SetServing(controllers uint16) {
	if r.Log != nil {
		r.Log.serving = controllers
		r.sampleServices()
	}
}

func (r *Record) sampleServices() {
	for id, s := range r.services {
		if s != nil {
			r.SampleService(model.ServiceID(id))
		}
	}
}

// SampleService logs the present state of a service. It must be called after a change of its policies, because the
// places of a program that is down do not show that.
func (r *Record) SampleService(id model.ServiceID) {
	if !r.Log.hasRoom() {
		return
	}
	s, d := r.Service(id), at(&r.Log.demands, int(id))
	mayHost := func(l listener) bool { return r.Log.rule(l.program, id).Want(0) == ledger.Wanted }
	present := sample{r.now(), s.wanted > 0 || slices.ContainsFunc(d.listeners, mayHost), Routes{Serving: r.Log.serving}}
	for bit, places := range d.reaching {
		if places > 0 {
			present.routes.Reached |= 1 << bit
		}
	}
	if last := len(d.samples) - 1; last >= 0 && d.samples[last].from == present.from {
		d.samples = d.samples[:last]
	}
	last := len(d.samples) - 1
	if last < 0 || d.samples[last].isWanted != present.isWanted || d.samples[last].routes != present.routes {
		d.samples = append(d.samples, present)
	}
}

// replayOutages feeds the samples to another record, and reports each outage that this finds. Those that have not ended
// end now.
func (r *Record) replayOutages(report func(Outage)) {
	var now sim.Time
	replay := New(Cluster{Now: &now, Focus: r.cluster.Focus, Controllers: r.cluster.Controllers})
	replay.outageEnded = report
	for id, d := range r.Log.demands {
		s := replay.Service(model.ServiceID(id))
		for _, x := range d.samples {
			now, s.wanted, s.routes = x.from, change(false, x.isWanted), x.routes
			replay.updateOutages(s, NoPlace)
		}
	}
	for s, c := range replay.eachClients {
		if present, ok := s.presentOutage(c, r.now()); ok {
			report(present)
		}
	}
}

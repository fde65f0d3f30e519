package gossip

import (
	"math"

	"gyre/model"
	"gyre/sim"
)

// What a Store has to do with routers.

// watch compares the canaries of a connected router with its entries (controller/handler_ctrl/canary.go).
type watch struct {
	connected bool
	wake      bool      // the next report has canaries played again
	reported  uint64    // number of the canary
	synced    uint64    // the highest version of the router that needs no digest
	behind    int       // checks in a row at which the router had sent a higher version
	differs   int       // checks in a row at which count or hash differed
	hashes    [2]uint64 // of router and controller, when they differed last
	cooldown  int       // checks until the next digest may be sent
}

func (w *watch) canon(c *sim.Canon) {
	c.Flag("connected", w.connected)
	c.Flag("wake", w.wake)
	for _, n := range [...]uint64{w.reported, w.synced, w.hashes[0], w.hashes[1], uint64(w.behind), uint64(w.differs),
		uint64(w.cooldown)} {
		c.Int("", int64(n))
	}
}

// RouterUp takes the hello of a router. The digest is made on a goroutine of its own (controller/handler_ctrl/bind.go),
// so before or after the sweep (accept.go).
func (s *Store) RouterUp(router sim.NodeID, epoch uint64) {
	o, early := s.of(router), s.draw.Chance(1, 2)
	o.watch = (watch{connected: true})
	if early {
		s.digest(o)
	}
	if epoch > o.canary.epoch {
		s.sweep(o, epoch)
	}
	if !early {
		s.digest(o)
	}
}

// RouterDown takes the end of a router's connection. A single controller buries its entries
// (controller/network/network.go, DisconnectRouter).
func (s *Store) RouterDown(router sim.NodeID) {
	o := s.of(router)
	if s.single && o.watch.connected {
		s.sweep(o, math.MaxUint64)
	}
	o.watch = watch{}
}

// FromRouter takes a message of a router (controller/handler_ctrl/gossip.go).
func (s *Store) FromRouter(router sim.NodeID, m *model.Msg) {
	switch o := s.of(router); m.Kind {
	case model.GossipChange:
		list := body[*Entries](m).List
		s.publish(list)
		if confirms(s.design) {
			s.confirm(o, list)
		}
	case model.Canary:
		if s.hear(body[*canaries](m).list[0]) {
			s.broadcast(model.Msg{Kind: model.Canary, Body: m.Body})
		}
	case model.DigestRequest:
		if m.Aux != o.hash {
			s.digest(o)
		}
	}
}

// confirms reports whether routers wait for the word of controllers.
func confirms(d *model.Design) bool { return d.Told == model.ToldStored || d.Told == model.ToldAll }

// confirm tells a router which of its entries are alive here.
func (s *Store) confirm(o *shelf, list []Entry) {
	var alive []Entry
	for _, e := range list {
		if i, found := o.find(e.Term); found && !e.Dead && !o.entries[i].Dead {
			alive = append(alive, e)
		}
	}
	if len(alive) > 0 {
		s.host.Send(o.router, carry(model.GossipStored, alive))
	}
}

// hear takes a canary, and reports whether it was news (controller/network/canary_gossip.go). Its number counts as a
// version, so it lifts the clock far above the versions of routers.
func (s *Store) hear(k canary) bool {
	o := s.of(k.owner)
	was := o.canary
	s.clock = max(s.clock, k.number)
	if k.number <= was.number {
		return false
	}
	o.canary = k
	if was.number != 0 && k.epoch > was.epoch {
		s.sweep(o, k.epoch)
	}
	return true
}

// digest sends a router the keys and versions of its entries. It does not say which are tombstones.
func (s *Store) digest(o *shelf) {
	list := o.appendTo(nil)
	for i := range list {
		list[i].Dead = list[i].Dead && s.design.Mends.Has(model.MendMarks)
	}
	s.host.Send(o.router, carry(model.Digest, list))
}

// check reports the newest canary to its router, and sends a digest if it has not fitted the entries for some time
// (checkGossipStaleness).
func (s *Store) check(o *shelf) {
	w, k := &o.watch, &o.canary
	if !w.connected {
		return
	}
	s.report(o)
	if k.number == 0 {
		return
	}
	w.cooldown = max(0, w.cooldown-1)
	w.behind++
	if k.top <= max(w.synced, o.top) || s.suspect(o, w.behind) {
		w.behind, w.synced = 0, max(w.synced, k.top)
	}
	if pair := [2]uint64{k.hash, o.hash}; k.count == o.count && pair != w.hashes {
		w.differs, w.hashes = 0, pair
	}
	w.differs++
	if k.hash == o.hash || s.suspect(o, w.differs) {
		w.differs, w.hashes = 0, [2]uint64{}
	}
}

// suspect sends a digest if something was wrong at enough checks, and reports whether it did.
func (s *Store) suspect(o *shelf, checks int) bool {
	if checks < Suspicion || o.watch.cooldown > 0 {
		return false
	}
	o.watch.cooldown = Cooldown
	s.digest(o)
	return true
}

// report tells a router the number of its newest canary here. It is not played while that says nothing new.
func (s *Store) report(o *shelf) {
	w, m := &o.watch, model.Msg{Kind: model.CanaryReport, Index: o.canary.number}
	if w.wake {
		m.Flags = model.On
	}
	if w.wake || w.reported != m.Index || w.differs > 0 || s.design.Canaries == model.CanariesAll {
		s.host.Send(o.router, m)
	}
	w.wake, w.reported = false, m.Index
}

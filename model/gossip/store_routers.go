package gossip

import (
	"math"

	"gyre/model"
	"gyre/sim"
)

// This file has the protocol between a Store and routers.

// stalenessCheck is the state of the periodic comparison of a connected router's canaries with its stored entries
// (controller/handler_ctrl/canary.go). It lasts for one connection.
type stalenessCheck struct {
	connected bool
	wake      bool      // the next report makes the router resume its canaries
	reported  uint64    // number of the canary
	synced    uint64    // the highest version of the router that needs no digest
	behind    int       // checks in a row at which the router had sent a higher version
	differs   int       // checks in a row at which count or hash differed
	hashes    [2]uint64 // of router and controller, when they differed last
	cooldown  int       // checks until the next digest may be sent
}

func (w *stalenessCheck) canon(c *sim.Canon) {
	c.Flag("connected", w.connected)
	c.Flag("wake", w.wake)
	for _, n := range [...]uint64{w.reported, w.synced, w.hashes[0], w.hashes[1], uint64(w.behind), uint64(w.differs),
		uint64(w.cooldown)} {
		c.Int("", int64(n))
	}
}

// RouterUp handles the hello of a router that has connected. It resets the staleness check, deletes the entries of
// earlier processes if the epoch is new, and sends a digest. OpenZiti makes the digest on a goroutine of its own
// (controller/handler_ctrl/bind.go), so it races with the deletes (accept.go).
func (s *Store) RouterUp(router sim.NodeID, epoch uint64) {
	o, digestFirst := s.stateOf(router), s.rng.Chance(1, 2)
	o.staleness = stalenessCheck{connected: true}
	if digestFirst {
		s.sendDigest(o)
	}
	if epoch > o.canary.epoch {
		s.deleteBeforeEpoch(o, epoch)
	}
	if !digestFirst {
		s.sendDigest(o)
	}
}

// RouterDown handles the end of a router's connection. A controller that is not part of a cluster deletes the
// router's entries (controller/network/network.go, DisconnectRouter).
func (s *Store) RouterDown(router sim.NodeID) {
	o := s.stateOf(router)
	if s.single && o.staleness.connected {
		s.deleteBeforeEpoch(o, math.MaxUint64)
	}
	o.staleness = stalenessCheck{}
}

// FromRouter handles a gossip message from a router (controller/handler_ctrl/gossip.go). It forwards new entries
// and canaries to the peers, and answers a digest request if the router's hash differs from its own.
func (s *Store) FromRouter(router sim.NodeID, m *model.Msg) {
	switch o := s.stateOf(router); m.Kind {
	case model.GossipChange:
		list := body[*Entries](m).List
		s.publish(list)
		if needsConfirmation(s.design) {
			s.confirm(o, list)
		}
	case model.Canary:
		if s.mergeCanary(body[*canaries](m).list[0]) {
			s.broadcast(model.Msg{Kind: model.Canary, Body: m.Body})
		}
	case model.DigestRequest:
		if m.Aux != o.hash {
			s.sendDigest(o)
		}
	}
}

// needsConfirmation reports whether routers wait until controllers confirm their entries.
func needsConfirmation(d *model.Design) bool {
	return d.Told == model.ToldStored || d.Told == model.ToldAll
}

// confirm tells a router which of its entries are alive here.
func (s *Store) confirm(o *routerState, list []Entry) {
	var alive []Entry
	for _, e := range list {
		if i, found := o.find(e.Term); found && !e.Dead && !o.entries[i].Dead {
			alive = append(alive, e)
		}
	}
	if len(alive) > 0 {
		s.host.Send(o.router, entriesMsg(model.GossipStored, alive))
	}
}

// mergeCanary stores a canary if it is newer than the known one, and reports whether it was
// (controller/network/canary_gossip.go). A new epoch deletes the entries of the router's earlier processes. A
// canary's number counts as a version, so it lifts the clock far above the versions of routers.
func (s *Store) mergeCanary(k canary) bool {
	o := s.stateOf(k.owner)
	was := o.canary
	s.clock = max(s.clock, k.number)
	if k.number <= was.number {
		return false
	}
	o.canary = k
	if was.number != 0 && k.epoch > was.epoch {
		s.deleteBeforeEpoch(o, k.epoch)
	}
	return true
}

// sendDigest sends a router the keys and versions of its entries. It says which are tombstones only with the fix
// MendMarks.
func (s *Store) sendDigest(o *routerState) {
	list := o.appendTo(nil)
	for i := range list {
		list[i].Dead = list[i].Dead && s.design.Mends.Has(model.MendMarks)
	}
	s.host.Send(o.router, entriesMsg(model.Digest, list))
}

// checkStaleness runs periodically for each connected router (checkGossipStaleness). It reports the newest canary
// back to the router, and compares it with the stored entries. It sends a digest if, for Suspicion checks in a
// row, the router has sent a higher version than is stored, or the hashes have differed.
func (s *Store) checkStaleness(o *routerState) {
	w, canary := &o.staleness, &o.canary
	if !w.connected {
		return
	}
	s.reportCanary(o)
	if canary.number == 0 {
		return
	}
	w.cooldown = max(0, w.cooldown-1)
	w.behind++
	if canary.maxVersion <= max(w.synced, o.maxVersion) || s.maybeSendDigest(o, w.behind) {
		w.behind, w.synced = 0, max(w.synced, canary.maxVersion)
	}
	if pair := [2]uint64{canary.hash, o.hash}; canary.count == o.count && pair != w.hashes {
		w.differs, w.hashes = 0, pair
	}
	w.differs++
	if canary.hash == o.hash || s.maybeSendDigest(o, w.differs) {
		w.differs, w.hashes = 0, [2]uint64{}
	}
}

// maybeSendDigest sends a digest if a mismatch has lasted for enough checks and the cooldown is over. It reports
// whether it did.
func (s *Store) maybeSendDigest(o *routerState, checks int) bool {
	if checks < Suspicion || o.staleness.cooldown > 0 {
		return false
	}
	o.staleness.cooldown = Cooldown
	s.sendDigest(o)
	return true
}

// reportCanary tells a router the number of its newest canary in this store. A report that says nothing new is not
// simulated.
func (s *Store) reportCanary(o *routerState) {
	w, m := &o.staleness, model.Msg{Kind: model.CanaryReport, Index: o.canary.number}
	if w.wake {
		m.Flags = model.On
	}
	if w.wake || w.reported != m.Index || w.differs > 0 || s.design.Canaries == model.CanariesAll {
		s.host.Send(o.router, m)
	}
	w.wake, w.reported = false, m.Index
}

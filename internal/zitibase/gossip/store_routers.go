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
	connected       bool
	resumeCanaries  bool      // the next report makes the router resume its canaries
	reportedCanary  uint64    // number of the canary
	syncedVersion   uint64    // the highest version of the router that needs no digest
	checksBehind    int       // checks in a row at which the router had sent a higher version
	checksDiffering int       // checks in a row at which count or hash differed
	hashes          [2]uint64 // of router and controller, when they differed last
	cooldown        int       // checks until the next digest may be sent
}

func (w *stalenessCheck) canon(c *sim.Canon) {
	c.Flag("connected", w.connected)
	c.Flag("wake", w.resumeCanaries)
	for _, n := range [...]uint64{w.reportedCanary, w.syncedVersion, w.hashes[0], w.hashes[1], uint64(w.checksBehind),
		uint64(w.checksDiffering),
		uint64(w.cooldown)} {
		c.Int("", int64(n))
	}
}

// RouterUp handles a router that has connected. epoch identifies the router's process. A new epoch means a
// restart, so the entries of earlier processes are deleted. The router is also sent a digest, the list of its
// entries in this store, so that it can correct them. OpenZiti deletes and sends on different goroutines, so the
// order is random here.
func (s *Store) RouterUp(router sim.NodeID, epoch uint64) {
	owner, digestFirst := s.stateOf(router), s.rng.Chance(1, 2)
	owner.staleness = stalenessCheck{connected: true}
	if digestFirst {
		s.sendDigest(owner)
	}
	if epoch > owner.canary.epoch {
		s.deleteBeforeEpoch(owner, epoch)
	}
	if !digestFirst {
		s.sendDigest(owner)
	}
}

// RouterDown handles the end of a router's connection. A controller that is not part of a cluster deletes the
// router's entries (controller/network/network.go, DisconnectRouter).
func (s *Store) RouterDown(router sim.NodeID) {
	o := s.stateOf(router)
	if s.standalone && o.staleness.connected {
		s.deleteBeforeEpoch(o, math.MaxUint64)
	}
	o.staleness = stalenessCheck{}
}

// FromRouter handles a gossip message from a router. It stores new terminator entries and heartbeats (canaries),
// and forwards them to the other controllers. If the router asks for a digest, the list of its entries in this
// store, it gets one only if their hashes differ.
func (s *Store) FromRouter(router sim.NodeID, m *model.Msg) {
	switch owner := s.stateOf(router); m.Kind {
	case model.GossipChange:
		list := body[*Entries](m).List
		s.publish(list)
		if needsConfirmation(s.design) {
			s.confirm(owner, list)
		}
	case model.Canary:
		if s.mergeCanary(body[*canaries](m).list[0]) {
			s.broadcast(model.Msg{Kind: model.Canary, Body: m.Body})
		}
	case model.DigestRequest:
		if routerHash := m.Aux; routerHash != owner.hash {
			s.sendDigest(owner)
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

// mergeCanary stores a canary (a router's numbered heartbeat) if it is newer than the known one, and reports
// whether it was. A higher epoch means that the router has restarted, so the entries of its earlier processes are
// deleted.
func (s *Store) mergeCanary(incoming canary) bool {
	owner := s.stateOf(incoming.owner)
	previous := owner.canary
	// As in OpenZiti, canary numbers advance the same logical clock as the versions of entries.
	s.clock = max(s.clock, incoming.number)
	if incoming.number <= previous.number {
		return false
	}
	owner.canary = incoming
	if previous.arrived() && incoming.epoch > previous.epoch {
		s.deleteBeforeEpoch(owner, incoming.epoch)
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

// checkStaleness checks periodically whether this store has missed changes of a connected router (checkGossipStaleness
// in OpenZiti). The router's latest heartbeat (canary) carries its highest version and a hash of its entries, and both
// are compared with the stored entries. If a mismatch lasts for several checks in a row, the store sends the router a
// list of what it has (a digest), and the router resends what is missing.
func (s *Store) checkStaleness(owner *routerState) {
	check := &owner.staleness
	if !check.connected {
		return
	}
	s.reportCanary(owner) // tells the router which of its heartbeats has arrived
	if !owner.canary.arrived() {
		return
	}
	check.cooldown = max(0, check.cooldown-1) // the number of checks until another digest may be sent
	s.checkVersion(owner)
	s.checkHash(owner)
}

// checkVersion counts the checks in a row at which the router has sent a higher version than any stored here, and
// sends it a digest after enough of them.
func (s *Store) checkVersion(owner *routerState) {
	check, canary := &owner.staleness, &owner.canary
	check.checksBehind++
	upToDate := canary.maxVersion <= max(check.syncedVersion, owner.maxVersion)
	if upToDate || s.maybeSendDigest(owner, check.checksBehind) {
		check.checksBehind, check.syncedVersion = 0, max(check.syncedVersion, canary.maxVersion)
	}
}

// checkHash counts the checks in a row at which the router's hash of its entries differs from the store's, and sends
// it a digest after enough of them.
func (s *Store) checkHash(owner *routerState) {
	check, canary := &owner.staleness, &owner.canary
	// With equal counts, only an unchanged pair of hashes is a lasting difference.
	if pair := [2]uint64{canary.hash, owner.hash}; canary.count == owner.count && pair != check.hashes {
		check.checksDiffering, check.hashes = 0, pair
	}
	check.checksDiffering++
	if canary.hash == owner.hash || s.maybeSendDigest(owner, check.checksDiffering) {
		check.checksDiffering, check.hashes = 0, [2]uint64{}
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

// reportCanary tells a router the number of its newest canary (heartbeat) in this store, by which the router
// detects controllers that fall behind. To save simulation time, a report that says nothing new is left out.
func (s *Store) reportCanary(owner *routerState) {
	check, report := &owner.staleness, model.Msg{Kind: model.CanaryReport, Index: owner.canary.number}
	// A simulated router stops sending canaries when nothing happens. The flag On asks it to resume them.
	if check.resumeCanaries {
		report.Flags = model.On
	}
	entriesDiffer := check.checksDiffering > 0 // between the router and this store
	hasNews := check.resumeCanaries || check.reportedCanary != report.Index || entriesDiffer
	if hasNews || s.design.Canaries == model.CanariesAll {
		s.host.Send(owner.router, report)
	}
	check.resumeCanaries, check.reportedCanary = false, report.Index
}

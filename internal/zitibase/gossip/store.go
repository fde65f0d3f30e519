package gossip

import (
	"cmp"
	"slices"

	"gyre/model"
	"gyre/sim"
)

// Controller is the interface through which a Store uses the controller that it runs in.
type Controller interface {
	Peers() []sim.NodeID // that are connected and gossip; valid until the next call
	Send(to sim.NodeID, m model.Msg)
	Arm(timer uint32, after sim.Duration)
	Note(m model.Msg)
	// Policy reports whether the database has the service of an entry, and whether the policies allow the entry.
	Policy(e *Entry) (known, allowed bool)
	// Drained reports whether the database has a row that gives a terminator the precedence failed.
	Drained(id model.TermID) bool
}

// Store has the entries of one controller. It is in memory only.
type Store struct {
	host       Controller
	self       sim.NodeID
	design     *model.Design
	standalone bool // the controller is not part of a cluster
	rng        sim.Stream
	clock      uint64        // the highest version seen, numbers of canaries included
	owners     []routerState // by router
	hashes     *roundHashes  // of the owners; nil after a change
	tombstones uint64        // tombstones
}

// routerState is what a Store knows of one router.
type routerState struct {
	router  sim.NodeID
	entries []storedEntry // ascending by id
	summary
	fullHash  uint64 // hash of all entries
	canary    canary // its number is 0 if there is none
	staleness stalenessCheck
}

// storedEntry is an entry in a Store.
type storedEntry struct {
	Entry
	reapable       bool // a tombstone that the reaper has seen
	visible        bool // to clients
	serviceUnknown bool // it came before its service
	drained        bool // it is shown with the precedence failed
}

// Timers of a Store.
const (
	CheckTimer uint32 = iota
	roundTimer
	reapTimer
)

// NewStore returns the empty store in which a controller keeps gossiped terminators, and arms its periodic timers.
// Simulated processes all boot at the same instant, unlike real ones, so on the first boot the timers get a random
// phase.
func NewStore(cfg *model.Config, self sim.NodeID, bootCount uint32, rng sim.Stream, host Controller) *Store {
	s := &Store{host: host, self: self, design: &cfg.Params.Design, rng: rng,
		standalone: len(cfg.Controllers)+len(cfg.Spares) == 1, owners: make([]routerState, len(cfg.Routers))}
	for i, id := range cfg.Routers {
		s.owners[i].router = id
	}
	// age is how long the process is taken to have been running.
	age := sim.Duration(0)
	if bootCount == 1 {
		age = s.rng.Between(0, s.design.Started)
	}
	host.Arm(CheckTimer, s.rng.Between(0, CheckEvery))
	host.Arm(roundTimer, RoundEvery-age%RoundEvery)
	host.Arm(reapTimer, ReapEvery-age%ReapEvery)
	s.noteSize(0) // Report the empty store to observers.
	return s
}

// Expire runs one of the gossip store's periodic jobs and re-arms its timer: the check for missed changes of
// routers, the anti-entropy exchange with another controller, or the removal of old tombstones.
func (s *Store) Expire(timer uint32) {
	switch timer {
	case CheckTimer:
		s.host.Arm(timer, CheckEvery)
		for i := range s.owners {
			s.checkStaleness(&s.owners[i])
		}
	case roundTimer:
		s.host.Arm(timer, RoundEvery)
		s.antiEntropyRound()
	case reapTimer:
		s.host.Arm(timer, ReapEvery)
		s.reapTombstones()
	}
}

func (s *Store) stateOf(router sim.NodeID) *routerState { return &s.owners[router-s.owners[0].router] }

func (o *routerState) find(id model.TermID) (int, bool) {
	return slices.BinarySearchFunc(o.entries, id, func(h storedEntry, id model.TermID) int {
		return cmp.Compare(h.Term, id)
	})
}

// appendTo appends all entries to a list.
func (o *routerState) appendTo(list []Entry) []Entry {
	for i := range o.entries {
		list = append(list, o.entries[i].Entry)
	}
	return list
}

// merge adds gossiped entries to the store and returns those that it accepted. Of two entries for one terminator, the
// higher version wins. isRepair says that the entries come from a repair between controllers. With the optional fix
// MendReap, a repair does not bring back a tombstone (the entry of a deleted terminator) that this store does not have.
func (s *Store) merge(list []Entry, isRepair bool) (accepted []Entry) {
	skipUnknownTombstones := isRepair && s.design.Mends.Has(model.MendReap)
	for _, e := range list {
		s.clock = max(s.clock, e.Version) // The store's logical clock keeps up with every version that it sees.
		owner := s.stateOf(e.Owner)
		i, found := owner.find(e.Term)
		outdated := found && owner.entries[i].Version >= e.Version
		unknownTombstone := !found && e.Dead
		if outdated || unknownTombstone && skipUnknownTombstones {
			continue
		}
		s.putEntry(owner, &e)
		accepted = append(accepted, e)
	}
	if len(accepted) > 0 {
		s.noteSize(len(accepted)) // Tell observers how many entries were accepted.
	}
	return accepted
}

// putEntry stores e among the entries of its router, in place of any earlier one for the same terminator. It updates
// the router's counts and hashes, and whether clients can see the terminator. A tombstone carries only the id, so
// putEntry completes it from the entry that it replaces.
func (s *Store) putEntry(owner *routerState, e *Entry) {
	i, found := owner.find(e.Term)
	if found {
		old := &owner.entries[i].Entry
		s.updateSummary(owner, old, subtractEntry)
		if e.Dead {
			e.Service, e.N = old.Service, old.N
		}
	} else {
		owner.entries = slices.Insert(owner.entries, i, storedEntry{})
	}
	stored := &owner.entries[i]
	stored.Entry, stored.reapable = *e, false
	owner.maxVersion = max(owner.maxVersion, e.Version)
	s.updateSummary(owner, e, addEntry)
	s.updateVisibility(stored)
}

// updateSummary adds an entry to the counts and hashes of its router (sign 1), or subtracts it (sign -1).
func (s *Store) updateSummary(owner *routerState, e *Entry, sign int) {
	// Unsigned arithmetic wraps, so adding uint64(-1) times a value subtracts it.
	delta := uint64(sign)
	s.hashes = nil // The cached hashes of all routers are out of date.
	// fullHash covers tombstones (Dead entries) too. count and hash cover only live entries.
	owner.fullHash += delta * e.hashValue()
	if e.Dead {
		s.tombstones += delta
		return
	}
	owner.count += delta
	owner.hash += delta * e.hashValue()
}

// The signs of updateSummary.
const (
	addEntry      = 1
	subtractEntry = -1
)

func (s *Store) noteSize(taken int) {
	s.host.Note(model.Msg{Kind: model.NoteStore, Index: s.tombstones, Aux: uint64(taken)})
}

// publish merges entries, and broadcasts those that were new to the peers in one message (ApplyAndBroadcast).
func (s *Store) publish(list []Entry) {
	if taken := s.merge(list, false); len(taken) > 0 {
		s.broadcast(entriesMsg(model.GossipChange, taken))
	}
}

// Write publishes an entry with a version from the clock of the controller.
func (s *Store) Write(e Entry) {
	e.Version, e.Maker = s.clock+1, s.self
	s.publish([]Entry{e})
}

// Bury deletes an entry by publishing a tombstone for it (deleteIf).
func (s *Store) Bury(e Entry, by model.Origin) {
	e.Dead, e.By = true, by
	s.Write(e)
}

// deleteBeforeEpoch publishes a tombstone for each live entry of a router from before an epoch, each in a message
// of its own (deleteByOwnerBefore). The fix MendSpare turns this off.
func (s *Store) deleteBeforeEpoch(o *routerState, epoch uint64) {
	if s.design.Mends.Has(model.MendSpare) {
		return
	}
	for i := range o.entries {
		if e := o.entries[i].Entry; !e.Dead && e.Epoch < epoch {
			s.Bury(e, model.ByValidation)
		}
	}
}

// reapTombstones garbage-collects tombstones in two phases. Each call removes the tombstones that the previous
// call marked as reapable, and marks the current ones. So a tombstone lives for at least one full period.
func (s *Store) reapTombstones() {
	if s.tombstones == 0 {
		return
	}
	for i := range s.owners {
		owner := &s.owners[i]
		kept := owner.entries[:0]
		for _, stored := range owner.entries {
			if stored.reapable {
				s.updateSummary(owner, &stored.Entry, subtractEntry)
				continue
			}
			stored.reapable = stored.Dead
			kept = append(kept, stored)
		}
		owner.entries = kept
	}
	s.noteSize(0) // Report the store's new size to observers.
}

// Canon writes the store to a fingerprint, by which the simulator detects a recurring state: its logical clock, and for
// each router the latest heartbeat (canary), the check for missed changes, and the entries. The strings only label the
// values.
func (s *Store) Canon(c *sim.Canon) {
	c.Int("clock", int64(s.clock))
	c.Int("drawn", int64(s.rng.Drawn()))
	for i := range s.owners {
		owner := &s.owners[i]
		owner.canary.canon(c)
		owner.staleness.canon(c)
		c.Int("top", int64(owner.maxVersion))
		for k := range owner.entries {
			stored := &owner.entries[k]
			stored.Canon(c)
			c.Flag("old", stored.reapable)
			c.Flag("shown", stored.visible)
			c.Flag("unknown", stored.serviceUnknown)
			c.Flag("last", stored.drained)
		}
	}
}

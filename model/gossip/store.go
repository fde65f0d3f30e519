package gossip

import (
	"cmp"
	"slices"

	"gyre/model"
	"gyre/sim"
)

// Controller is what a Store may ask of its controller.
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
	host   Controller
	self   sim.NodeID
	design *model.Design
	single bool // the controller is not part of a cluster
	draw   sim.Stream
	clock  uint64  // the highest version seen, numbers of canaries included
	owners []shelf // by router
	hashes *hashes // of the owners; nil after a change
	dead   uint64  // tombstones
}

// shelf is what a Store has of one router.
type shelf struct {
	router  sim.NodeID
	entries []held // ascending by id
	summary
	full   uint64 // hash of all entries
	canary canary // its number is 0 if there is none
	watch  watch
}

// held is an entry in a Store.
type held struct {
	Entry
	old     bool // a tombstone that the reaper has seen
	shown   bool // to clients
	unknown bool // it came before its service
	last    bool // it is shown with the precedence failed
}

// Timers of a Store.
const (
	CheckTimer uint32 = iota
	roundTimer
	reapTimer
)

// NewStore starts the store of a controller. All processes of a run boot at once and real ones do not, so in its first
// life the tickers have been running for a while.
func NewStore(cfg *model.Config, self sim.NodeID, life uint32, draw sim.Stream, host Controller) *Store {
	s := &Store{host: host, self: self, design: &cfg.Params.Design, draw: draw,
		single: len(cfg.Controllers)+len(cfg.Spares) == 1, owners: make([]shelf, len(cfg.Routers))}
	for i, id := range cfg.Routers {
		s.owners[i].router = id
	}
	age := sim.Duration(0)
	if life == 1 {
		age = s.draw.Between(0, s.design.Started)
	}
	host.Arm(CheckTimer, s.draw.Between(0, CheckEvery))
	host.Arm(roundTimer, RoundEvery-age%RoundEvery)
	host.Arm(reapTimer, ReapEvery-age%ReapEvery)
	s.note(0)
	return s
}

// Expire takes a timer.
func (s *Store) Expire(timer uint32) {
	switch timer {
	case CheckTimer:
		s.host.Arm(timer, CheckEvery)
		for i := range s.owners {
			s.check(&s.owners[i])
		}
	case roundTimer:
		s.host.Arm(timer, RoundEvery)
		s.round()
	case reapTimer:
		s.host.Arm(timer, ReapEvery)
		s.reap()
	}
}

func (s *Store) of(router sim.NodeID) *shelf { return &s.owners[router-s.owners[0].router] }

func (o *shelf) find(id model.TermID) (int, bool) {
	return slices.BinarySearchFunc(o.entries, id, func(h held, id model.TermID) int { return cmp.Compare(h.Term, id) })
}

// appendTo appends all entries to a list.
func (o *shelf) appendTo(list []Entry) []Entry {
	for i := range o.entries {
		list = append(list, o.entries[i].Entry)
	}
	return list
}

// apply takes the entries whose version is higher than what is there, and returns them (applyEntryLocked). A tombstone
// is as young as its arrival.
func (s *Store) apply(list []Entry, repair bool) (taken []Entry) {
	for _, e := range list {
		s.clock = max(s.clock, e.Version)
		o := s.of(e.Owner)
		i, found := o.find(e.Term)
		switch {
		case found && o.entries[i].Version >= e.Version:
			continue
		case found:
			s.count(o, &o.entries[i].Entry, -1)
		case e.Dead && repair && s.design.Mends.Has(model.MendReap):
			continue
		default:
			o.entries = slices.Insert(o.entries, i, held{})
		}
		h := &o.entries[i]
		if e.Dead && found { // a tombstone has only the key
			e.Service, e.N = h.Service, h.N
		}
		h.Entry, h.old, o.top = e, false, max(o.top, e.Version)
		s.count(o, &e, 1)
		s.show(h)
		taken = append(taken, e)
	}
	if len(taken) > 0 {
		s.note(len(taken))
	}
	return taken
}

// count adds an entry to the counts and hashes, or takes it out.
func (s *Store) count(o *shelf, e *Entry, sign int) {
	by := uint64(sign)
	s.hashes = nil
	o.full += by * e.mark()
	if e.Dead {
		s.dead += by
		return
	}
	o.count += by
	o.hash += by * e.mark()
}

func (s *Store) note(taken int) {
	s.host.Note(model.Msg{Kind: model.NoteStore, Index: s.dead, Aux: uint64(taken)})
}

// publish applies entries, and passes on those that were news in one message (ApplyAndBroadcast).
func (s *Store) publish(list []Entry) {
	if taken := s.apply(list, false); len(taken) > 0 {
		s.broadcast(carry(model.GossipChange, taken))
	}
}

// Write publishes an entry with a version from the clock of the controller.
func (s *Store) Write(e Entry) {
	e.Version, e.Maker = s.clock+1, s.self
	s.publish([]Entry{e})
}

// Bury makes a tombstone of a live entry (deleteIf).
func (s *Store) Bury(e Entry, by model.Origin) {
	e.Dead, e.By = true, by
	s.Write(e)
}

// sweep buries the entries of a router from before an epoch, each in a message of its own (deleteByOwnerBefore).
func (s *Store) sweep(o *shelf, epoch uint64) {
	if s.design.Mends.Has(model.MendSpare) {
		return
	}
	for i := range o.entries {
		if e := o.entries[i].Entry; !e.Dead && e.Epoch < epoch {
			s.Bury(e, model.ByValidation)
		}
	}
}

// reap forgets the tombstones that were there at its last run (reapTombstones).
func (s *Store) reap() {
	if s.dead == 0 {
		return
	}
	for i := range s.owners {
		o := &s.owners[i]
		kept := o.entries[:0]
		for _, h := range o.entries {
			if h.old {
				s.count(o, &h.Entry, -1)
				continue
			}
			h.old = h.Dead
			kept = append(kept, h)
		}
		o.entries = kept
	}
	s.note(0)
}

// Canon implements sim.Canonical.
func (s *Store) Canon(c *sim.Canon) {
	c.Int("clock", int64(s.clock))
	c.Int("drawn", int64(s.draw.Drawn()))
	for i := range s.owners {
		o := &s.owners[i]
		o.canary.canon(c)
		o.watch.canon(c)
		c.Int("top", int64(o.top))
		for k := range o.entries {
			h := &o.entries[k]
			h.Canon(c)
			c.Flag("old", h.old)
			c.Flag("shown", h.shown)
			c.Flag("unknown", h.unknown)
			c.Flag("last", h.last)
		}
	}
}

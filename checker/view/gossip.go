package view

import (
	"cmp"
	"maps"
	"slices"

	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// With ziti-gossip each controller has terminators of its own. One counts as a row while the log has it, or some member
// of the cluster shows it. Clients reach it only through the controllers that show it.

// Gossip is what the stores of the controllers have.
type Gossip struct {
	Apart  sim.Time     // since when the controllers that clients ask show different terminators; Never: they do not
	Spread sim.Duration // the longest such time that is over

	copies          map[model.TermID]copies
	running         controllers // that have a store
	serving         controllers // those of them that clients ask
	members         controllers // that count for rows
	joined          controllers // members from the start, or that a peer has connected to: a join may fail
	disputed        int         // terminators that only some of the asked ones show
	tombstones      []uint64    // tombstones, by controller
	tombstonesSince [maxControllers]sim.Time
}

// copies says who shows a terminator.
type copies struct {
	place    ledger.Place
	listedAt controllers
	changed  sim.Time // when listedAt last changed from a set on which the controllers agreed
}

func newGossip(cfg *model.Config) *Gossip {
	if !cfg.Gossips() {
		return nil
	}
	return &Gossip{Apart: sim.Never, copies: map[model.TermID]copies{}, joined: 1<<len(cfg.Controllers) - 1,
		tombstones: make([]uint64, len(cfg.Controllers)+len(cfg.Spares))}
}

// disagreement returns 1 if a set has some of the controllers that clients ask, but not all.
func (g *Gossip) disagreement(at controllers) int {
	at &= g.serving
	if at != 0 && at != g.serving {
		return 1
	}
	return 0
}

// trackDivergence starts or stops the timer for how long the controllers have listed different terminators.
func (g *Gossip) trackDivergence(now sim.Time) {
	switch {
	case g.disputed > 0:
		g.Apart = min(g.Apart, now)
	case g.Apart != sim.Never:
		g.Spread, g.Apart = max(g.Spread, now.Sub(g.Apart)), sim.Never
	}
}

// Show handles a controller's note that its gossip store now lists a terminator, or no longer does. It returns the
// resulting change of the database row, if any, which the caller applies with Create or Delete.
func (v *View) Show(node sim.NodeID, m *model.Msg) ledger.Fact {
	g := v.Gossip
	term := g.copies[m.Term]
	if m.Kind == model.NoteShown {
		term.place = ledger.Place{Router: m.Router, Service: m.Service, Index: m.N}
	}
	// g.disputed counts the terminators that only some controllers list. Take this one out, update it, and count it again.
	g.disputed -= g.disagreement(term.listedAt)
	if g.disagreement(term.listedAt) == 0 {
		term.changed = v.Now
	}
	term.listedAt.put(v.net.bitOf(node), m.Kind == model.NoteShown)
	g.disputed += g.disagreement(term.listedAt)
	g.trackDivergence(v.Now)
	return v.setCopies(m.Term, term)
}

// setCopies stores which controllers list a terminator. It returns a Created or Deleted fact if the database row
// thereby appears or disappears, and otherwise a fact of kind Nothing.
func (v *View) setCopies(id model.TermID, term copies) ledger.Fact {
	v.Gossip.copies[id] = term
	if term.listedAt == 0 {
		delete(v.Gossip.copies, id)
	}
	fact := ledger.Fact{Row: ledger.Row{Place: term.place, Term: id}}
	i := v.Term(id)
	// A terminator counts as having a database row while the log has it or some controller lists it.
	hadRow, hasRow := i >= 0 && v.Terms[i].Row, v.listing(id) != 0
	switch {
	case hadRow && hasRow:
		v.placeChanged(v.Terms[i].Place)
	case hadRow:
		fact.Kind = ledger.Deleted
	case hasRow:
		fact.Kind = ledger.Created
	}
	return fact
}

// listing returns the members that show a terminator. One that hangs shows nothing, unless all do.
func (v *View) listing(id model.TermID) controllers {
	if _, ok := v.Log.Row(id); ok {
		return ^controllers(0)
	}
	if v.net.members == 0 { // the last member cannot leave
		return v.Gossip.copies[id].listedAt
	}
	return v.Gossip.copies[id].listedAt & cmp.Or(v.serving, v.net.members)
}

// Shows reports whether the store of a controller shows a terminator.
func (v *View) Shows(ctl sim.NodeID, id model.TermID) bool {
	return v.Gossip.copies[id].listedAt&v.net.bitOf(ctl) != 0
}

// Gossiped reports whether a row outlives its delete in the log, because a store shows it.
func (v *View) Gossiped(id model.TermID) bool { return v.Gossip != nil && v.listing(id) != 0 }

// listingHosted returns the controllers that show a hosted row of a place.
func (v *View) listingHosted(p *Place) (set controllers) {
	for _, i := range p.Rows {
		if t := &v.Terms[i]; v.Hosts(t) {
			set |= v.listing(t.ID)
		}
	}
	return set
}

// Stored handles a controller's note that its gossip store is running, with its number of tombstones.
func (v *View) Stored(node sim.NodeID, m *model.Msg) {
	k := slices.Index(v.net.ctls, node)
	if v.Gossip.tombstones[k] == 0 {
		v.Gossip.tombstonesSince[k] = v.Now
	}
	v.Gossip.tombstones[k] = m.Index
	v.updateStores(v.Gossip.running | v.net.bitOf(node))
}

// markJoined marks a controller as having joined once it has a connection to another controller.
func (v *View) markJoined(node, peer sim.NodeID) {
	if g := v.Gossip; g != nil && v.net.bitOf(peer) != 0 {
		g.joined |= v.net.bitOf(node)
		v.updateStores(g.running)
	}
}

// updateStores is called after a controller has started, stopped, paused, joined or left. With gossip, each controller
// has its own store of terminators, so this may change which terminators exist and on which of them the controllers
// disagree. updateStores recomputes both. running is the set of controllers that still have a store.
func (v *View) updateStores(running controllers) {
	g := v.Gossip
	// A store answers clients if its controller has joined the cluster and is serving. The sets are bit sets.
	g.joined &= v.net.members // a controller that has left must join again
	serving := running & v.serving & g.joined
	// A terminator exists while one of these controllers lists it: the serving ones or, if none serves, all members.
	members := cmp.Or(v.serving, v.net.members)
	if unchanged := running == g.running && serving == g.serving && members == g.members; unchanged {
		return
	}
	g.running, g.serving, g.members = running, serving, members
	v.recountCopies()
}

// recountCopies drops the copies of terminators in stores that are gone, and creates or deletes the rows that thereby
// appear or disappear. It counts anew the terminators that only some of the serving stores list (disputed).
func (v *View) recountCopies() {
	g := v.Gossip
	g.disputed = 0
	for _, id := range slices.Sorted(maps.Keys(g.copies)) {
		term := g.copies[id]
		term.listedAt &= g.running
		g.disputed += g.disagreement(term.listedAt)
		rowChange := v.setCopies(id, term)
		v.applyFact(rowChange)
	}
	g.trackDivergence(v.Now)
}

// Tombstones returns the controller with most tombstones among those that clients ask, and how many it has.
func (v *View) Tombstones() (at sim.NodeID, most uint64) {
	for k, n := range v.Gossip.tombstones {
		if v.Gossip.serving.has(k) && n > most {
			at, most = v.net.ctls[k], n
		}
	}
	return at, most
}

// TombstonesSince returns since when the store of a controller has had tombstones, or Never.
func (v *View) TombstonesSince(ctl sim.NodeID) sim.Time {
	k := slices.Index(v.net.ctls, ctl)
	return nowOrNever(v.Gossip.tombstones[k] > 0, v.Gossip.tombstonesSince[k])
}

// Stores returns the controllers that clients ask and that have a store, and whether all of them can reach each other.
func (v *View) Stores() (list []sim.NodeID, meshed bool) {
	meshed = true
	for k, id := range v.net.ctls {
		if v.Gossip.serving.has(k) {
			meshed = meshed && !slices.ContainsFunc(list,
				func(other sim.NodeID) bool { return !v.net.passesMessages(id, other) })
			list = append(list, id)
		}
	}
	return list, meshed
}

// Disputed returns a terminator that only some controllers show, and those that lack it; nil if there is none.
func (v *View) Disputed() (t *Term, lacking []sim.NodeID) {
	g := v.Gossip
	for _, id := range slices.Sorted(maps.Keys(g.copies)) {
		if at := g.copies[id].listedAt; g.disagreement(at) == 1 {
			lacking, _ = v.Stores()
			return &v.Terms[v.Term(id)], slices.DeleteFunc(lacking, func(c sim.NodeID) bool { return at&v.net.bitOf(c) != 0 })
		}
	}
	return nil, nil
}

// DisputedSince returns since when only some controllers have shown a terminator, or Never if they agree.
func (v *View) DisputedSince(id model.TermID) sim.Time {
	term := v.Gossip.copies[id]
	return nowOrNever(v.Gossip.disagreement(term.listedAt) == 1, max(term.changed, v.Gossip.Apart))
}

// disturbStores notes a fault of a node or a link, which may keep gossip from the followers at its ends. Whatever
// concerns the leader has restarted the clocks itself.
func (v *View) disturbStores(node, peer sim.NodeID) {
	for k, ctl := range v.net.ctls {
		if v.Gossip != nil && ctl != v.Leader.Node && (ctl == node || ctl == peer) {
			v.disturbed[k] = v.Now
		}
	}
}

// DisputeUndisturbedSince returns since when some controller that shows a terminator, and some that lacks it, have been
// able to gossip without a fault of either. It returns Never if there are no such two.
func (v *View) DisputeUndisturbedSince(id model.TermID) sim.Time {
	since, listedAt := sim.Never, v.Gossip.copies[id].listedAt
	showing, lacking := v.Gossip.serving&listedAt, v.Gossip.serving&^listedAt
	for i, a := range v.net.ctls {
		for k, b := range v.net.ctls {
			if showing.has(i) && lacking.has(k) && v.net.passesMessages(a, b) {
				since = min(since, max(v.disturbed[i], v.disturbed[k]))
			}
		}
	}
	return since
}

// StoresDisturbedAt returns the time of the last event that has concerned any store.
func (v *View) StoresDisturbedAt() sim.Time { return max(v.Clock.Latest(), slices.Max(v.disturbed[:])) }

// Withholds reports whether a controller shows nothing of what is hosted at a place, in a run with gossip.
func (v *View) Withholds(ctl sim.NodeID, p *Place) bool {
	return v.Gossip != nil && v.listingHosted(p)&v.net.bitOf(ctl) == 0
}

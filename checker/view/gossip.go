package view

import (
	"cmp"
	"maps"
	"slices"

	"gyre/checker/ledger"
	"gyre/model"
	"gyre/sim"
)

// With ziti-gossip each controller has terminators of its own. One counts as a row while the log has it, or some member
// of the cluster shows it. Clients reach it only through the controllers that show it.

// Gossip is what the stores of the controllers have.
type Gossip struct {
	Apart  sim.Time     // since when the controllers that clients ask show different terminators; Never: they do not
	Spread sim.Duration // the longest such time that is over

	copies  map[model.TermID]copies
	running controllers // that have a store
	asked   controllers // those of them that clients ask
	members controllers // that count for rows
	joined  controllers // members from the start, or that a peer has connected to: a join may fail
	differ  int         // terminators that only some of the asked ones show
	dead    []uint64    // tombstones, by controller
}

// copies says who shows a terminator.
type copies struct {
	place ledger.Place
	at    controllers
}

func newGossip(cfg *model.Config) *Gossip {
	if !cfg.Gossips() {
		return nil
	}
	return &Gossip{Apart: sim.Never, copies: map[model.TermID]copies{}, joined: 1<<len(cfg.Controllers) - 1,
		dead: make([]uint64, len(cfg.Controllers)+len(cfg.Spares))}
}

// split returns 1 if a set has some of the controllers that clients ask, but not all.
func (g *Gossip) split(at controllers) int {
	at &= g.asked
	if at != 0 && at != g.asked {
		return 1
	}
	return 0
}

func (g *Gossip) compare(now sim.Time) {
	switch {
	case g.differ > 0:
		g.Apart = min(g.Apart, now)
	case g.Apart != sim.Never:
		g.Spread, g.Apart = max(g.Spread, now.Sub(g.Apart)), sim.Never
	}
}

// Show takes a controller's note that it shows a terminator, or no longer does. It returns what follows for the row,
// which the caller carries out with Create or Delete.
func (v *View) Show(node sim.NodeID, m *model.Msg) ledger.Fact {
	g := v.Gossip
	x := g.copies[m.Term]
	if m.Kind == model.NoteShown {
		x.place = ledger.Place{Router: m.Router, Service: m.Service, Index: m.N}
	}
	g.differ -= g.split(x.at)
	x.at.put(v.reach.set(node), m.Kind == model.NoteShown)
	g.differ += g.split(x.at)
	g.compare(v.Now)
	return v.keep(m.Term, x)
}

// keep remembers who shows a terminator, and returns what follows for its row.
func (v *View) keep(id model.TermID, x copies) ledger.Fact {
	v.Gossip.copies[id] = x
	if x.at == 0 {
		delete(v.Gossip.copies, id)
	}
	f, i := ledger.Fact{Row: ledger.Row{Place: x.place, Term: id}}, v.Term(id)
	switch was, is := i >= 0 && v.Terms[i].Row, v.showing(id) != 0; {
	case was && is:
		v.touch(v.Terms[i].Place)
	case was:
		f.Kind = ledger.Deleted
	case is:
		f.Kind = ledger.Created
	}
	return f
}

// showing returns the members that show a terminator. One that hangs shows nothing, unless all do.
func (v *View) showing(id model.TermID) controllers {
	if _, ok := v.Log.Row(id); ok {
		return ^controllers(0)
	}
	if v.reach.member == 0 { // the last member cannot leave
		return v.Gossip.copies[id].at
	}
	return v.Gossip.copies[id].at & cmp.Or(v.asked, v.reach.member)
}

// Shows reports whether the store of a controller shows a terminator.
func (v *View) Shows(ctl sim.NodeID, id model.TermID) bool {
	return v.Gossip.copies[id].at&v.reach.set(ctl) != 0
}

// Gossiped reports whether a row outlives its delete in the log, because a store shows it.
func (v *View) Gossiped(id model.TermID) bool { return v.Gossip != nil && v.showing(id) != 0 }

// offering returns the controllers that show a hosted row of a place.
func (v *View) offering(p *Place) (set controllers) {
	for _, i := range p.Rows {
		if t := &v.Terms[i]; v.Hosts(t) {
			set |= v.showing(t.ID)
		}
	}
	return set
}

// Stored takes a controller's note on its store.
func (v *View) Stored(node sim.NodeID, m *model.Msg) {
	v.Gossip.dead[slices.Index(v.reach.ctls, node)] = m.Index
	v.regroup(v.Gossip.running | v.reach.set(node))
}

// met takes a new connection.
func (v *View) met(node, peer sim.NodeID) {
	if g := v.Gossip; g != nil && v.reach.set(peer) != 0 {
		g.joined |= v.reach.set(node)
		v.regroup(g.running)
	}
}

// regroup takes a change of the controllers that have a store, are members, or hang.
func (v *View) regroup(running controllers) {
	g := v.Gossip
	g.joined &= v.reach.member
	asked := running & v.asked & g.joined
	members := cmp.Or(v.asked, v.reach.member)
	if running == g.running && asked == g.asked && members == g.members {
		return
	}
	g.running, g.asked, g.members, g.differ = running, asked, members, 0
	for _, id := range slices.Sorted(maps.Keys(g.copies)) {
		x := g.copies[id]
		x.at &= running
		g.differ += g.split(x.at)
		v.take(v.keep(id, x))
	}
	g.compare(v.Now)
}

// Tombstones returns the controller with most tombstones among those that clients ask, and how many it has.
func (v *View) Tombstones() (at sim.NodeID, most uint64) {
	for k, n := range v.Gossip.dead {
		if v.Gossip.asked>>k&1 == 1 && n > most {
			at, most = v.reach.ctls[k], n
		}
	}
	return at, most
}

// Stores returns the controllers that clients ask and that have a store, and whether all of them can reach each other.
func (v *View) Stores() (list []sim.NodeID, meshed bool) {
	meshed = true
	for k, id := range v.reach.ctls {
		if v.Gossip.asked>>k&1 == 1 {
			meshed = meshed && !slices.ContainsFunc(list, func(other sim.NodeID) bool { return !v.reach.carries(id, other) })
			list = append(list, id)
		}
	}
	return list, meshed
}

// Disputed returns a terminator that only some controllers show, and those that lack it; nil if there is none.
func (v *View) Disputed() (t *Term, lacking []sim.NodeID) {
	g := v.Gossip
	for _, id := range slices.Sorted(maps.Keys(g.copies)) {
		if at := g.copies[id].at; g.split(at) == 1 {
			lacking, _ = v.Stores()
			return &v.Terms[v.Term(id)], slices.DeleteFunc(lacking, func(c sim.NodeID) bool { return at&v.reach.set(c) != 0 })
		}
	}
	return nil, nil
}

// Withholds reports whether a controller shows nothing of what is hosted at a place, in a run with gossip.
func (v *View) Withholds(ctl sim.NodeID, p *Place) bool {
	return v.Gossip != nil && v.offering(p)&v.reach.set(ctl) == 0
}

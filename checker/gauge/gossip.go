package gauge

import (
	"gyre/model"
	"gyre/sim"
)

// Gossip is what is measured only in runs with ziti-gossip. Canaries and rounds go on for ever and are not counted.
type Gossip struct {
	Changes    uint64       // messages with entries, from routers and between controllers
	Digests    uint64       // that controllers sent to routers
	Dropped    uint64       // messages with entries that found a pool full
	Tombstones uint64       // the most that one controller had
	Apart      sim.Duration // longest time for which controllers showed different terminators
}

func hasEntries(m *model.Msg) bool {
	return m.Kind == model.GossipChange || m.Kind == model.GossipRepair
}

// count counts the changes and digests that a node sends, and tracks the largest number of tombstones in a store.
func (g *Gossip) count(e *sim.Effect[model.Msg]) {
	switch m := &e.Msg; {
	case e.Kind == sim.Send && hasEntries(m):
		g.Changes++
	case e.Kind == sim.Send && m.Kind == model.Digest:
		g.Digests++
	// In this note, Index is the number of tombstones.
	case e.Kind == sim.Note && m.Kind == model.NoteStore:
		g.Tombstones = max(g.Tombstones, m.Index)
	}
}

func (g *Gauge) readGossip(now sim.Time) *Gossip {
	stores, read := g.view.Gossip, g.gossip
	if stores == nil {
		return nil
	}
	read.Apart = max(stores.Spread, now.Sub(min(now, stores.Apart)))
	return &read
}

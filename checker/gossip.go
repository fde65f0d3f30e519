package checker

import (
	"gyre/checker/internal/property"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// This file has the parts of the checker that only runs with ziti-gossip use.

// handleVisibility handles a controller's report that its gossip store now lists a terminator, or no longer does.
// With gossip, a terminator counts as created when the first controller lists it, and
// as deleted when the last one drops it.
func (c *Checker) handleVisibility(s sim.Stamp, note *model.Msg) {
	c.dispatch(property.Event{Kind: property.VisibilityChanging, Stamp: s, Msg: note})
	change := c.view.Show(s.Node, note)
	switch change.Kind {
	case ledger.Deleted:
		// The body says who deleted the terminator.
		if tombstone, ok := note.Body.(*model.Entry); ok {
			c.handleDelete(s, tombstone, &change)
		}
	case ledger.Created:
		// If this step has also applied a log entry, a change of policy has made the terminator visible.
		c.handleCreate(s, &change, s.Step == c.lastApplyStep)
	}
}

// handleStoreNote handles a controller's note on its gossip store. Removing tombstones alone does not count as
// activity.
func (c *Checker) handleStoreNote(s sim.Stamp, m *model.Msg) {
	c.view.Stored(s.Node, m)
	if m.Aux > 0 {
		c.dispatch(property.Event{Kind: property.EntriesStored, Stamp: s, Msg: m})
	}
}

// handleGossip handles a change or a digest that has arrived.
func (c *Checker) handleGossip(s sim.Stamp, in *sim.Input[model.Msg]) {
	if router := max(s.Node, in.From); c.view.Router(router) >= 0 { // Routers have higher node IDs than controllers.
		c.lastBusy = s.At
		c.notify(property.Event{Kind: property.GossipArrived, Stamp: s, Msg: &in.Msg, Peer: router,
			Store: min(s.Node, in.From)})
	}
}

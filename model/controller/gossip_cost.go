package controller

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// This file has what a controller of ziti-gossip does when an operator changes a precedence (the setting "cost").

// drainTerminators runs an operator's command to drain the gossiped terminators of a service on a router, so that
// clients choose them last. Depending on the setting Design.Precedence, the controller either asks the router to
// gossip the change (CostOwner), or writes the change to the raft log.
func (c *controller) drainTerminators(id sim.OpID, e *model.Entry) {
	code := model.NotFound
	list := c.gossipOnlyTerminators(e.Service, e.Router)
	switch {
	case len(list) == 0: // There is nothing to drain.
	case c.params.Design.Precedence == model.CostOwner:
		code = c.gossip.AskToDrain(list)
	default:
		for _, shown := range list {
			e.Terms = append(e.Terms, shown.Term)
		}
		c.dispatch(e, requester{purpose: forOperator, op: id})
		return // The operator is answered when the write has finished.
	}
	c.replyToOperator(id, model.Msg{Kind: model.OpDone, Code: code})
}

// drainedSet has the rows that give terminators the precedence failed, ascending. Nobody deletes them, because the log
// does not know when a terminator has gone. So a record that was saved before its commit does no harm.
type drainedSet []model.TermID

func (d *drainedSet) add(terms []model.TermID) {
	*d = slices.Compact(slices.Sorted(slices.Values(slices.Concat(*d, terms))))
}

func (c *controller) saveDrained(terms []model.TermID) {
	for _, id := range terms {
		c.out.Save(fileDrained, uint64(id), model.Msg{Kind: model.Record, Term: id})
	}
}

func (d *drainedSet) load(disk *sim.Disk[model.Msg]) {
	for _, slot := range disk.Slots(fileDrained) {
		d.add([]model.TermID{model.TermID(slot)})
	}
}

func (d drainedSet) canon(c *sim.Canon) {
	for _, id := range d {
		c.Ref("drained", model.ClassTerm, uint64(id))
	}
}

// Drained implements gossip.Controller.
func (g *gossipHost) Drained(id model.TermID) bool { return slices.Contains(g.c.db.drained, id) }

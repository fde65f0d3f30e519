package controller

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// What a controller of ziti-gossip does when an operator changes a precedence: the setting cost.

// drain gives the terminators of a service on a router the precedence failed.
func (c *controller) drain(id sim.OpID, e *model.Entry) {
	code := model.NotFound
	switch list := c.gossiped(e.Service, e.Router); {
	case len(list) == 0:
	case c.p.Design.Precedence == model.CostOwner:
		code = c.gossip.AskToDrain(list)
	default:
		for _, shown := range list {
			e.Terms = append(e.Terms, shown.Term)
		}
		c.dispatch(e, asker{purpose: forOperator, op: id})
		return
	}
	c.answer(id, model.Msg{Kind: model.OpDone, Code: code})
}

// drained has the rows that give terminators the precedence failed, ascending. Nobody deletes them, because the log
// does not know when a terminator has gone. So a record that was saved before its commit does no harm.
type drained []model.TermID

func (d *drained) add(terms []model.TermID) {
	*d = slices.Compact(slices.Sorted(slices.Values(slices.Concat(*d, terms))))
}

func (c *controller) saveDrained(terms []model.TermID) {
	for _, id := range terms {
		c.out.Save(fileDrained, uint64(id), model.Msg{Kind: model.Record, Term: id})
	}
}

func (d *drained) load(disk *sim.Disk[model.Msg]) {
	for _, slot := range disk.Slots(fileDrained) {
		d.add([]model.TermID{model.TermID(slot)})
	}
}

func (d drained) canon(c *sim.Canon) {
	for _, id := range d {
		c.Ref("drained", model.ClassTerm, uint64(id))
	}
}

// Drained implements gossip.Controller.
func (g *gossiper) Drained(id model.TermID) bool { return slices.Contains(g.c.db.drained, id) }

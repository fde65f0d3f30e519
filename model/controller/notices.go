package controller

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// This file has the controller's part of the fix for S03: routers are told which of their terminators an operator has
// deleted, so that they can create them again. OpenZiti does not do this.

// A deleteNotice stands for a terminator that an operator has deleted and that its router still lacks. Notices follow
// from the log alone, and are saved and copied with the database. So every controller can deliver one that the router
// has missed, also after a restart.
type deleteNotice struct {
	term   model.TermID
	router sim.NodeID
}

// trackOperatorDeletes updates the notices for a log entry that has succeeded, and sends the new ones.
func (c *controller) trackOperatorDeletes(e *model.Entry) {
	if !c.has(fixTellOfDeletes) {
		return
	}

	switch e.Origin {
	case model.ByOperator:
		for _, r := range c.db.justDeleted {
			c.addNotice(deleteNotice{r.term, r.router})
			c.sendNotice(c.channel(r.router), r.term)
		}
	case model.ByRouter: // A router that creates or removes a terminator itself needs no more notices about it.
		c.dropNotices(func(n deleteNotice) bool { return n.term == e.Term || slices.Contains(e.Terms, n.term) })
	}
}

// repeatDeleteNotices tells a router that has connected of the deletes that it may have missed.
func (c *controller) repeatDeleteNotices(ch *channel) {
	for _, n := range c.notices {
		if n.router == ch.router {
			c.sendNotice(ch, n.term)
		}
	}
}

func (c *controller) sendNotice(ch *channel, term model.TermID) {
	if c.applies(fixTellOfDeletes) { // The fix is on, but this also records each time that it acts.
		c.send(ch, model.Msg{Kind: model.TermDeleted, Term: term})
	}
}

func (c *controller) addNotice(n deleteNotice) {
	if !slices.Contains(c.notices, n) { // an entry is applied again if a crash has prevented its commit
		c.notices = append(c.notices, n)
		c.out.Save(fileNotices, uint64(n.term), model.Msg{Kind: model.Record, Term: n.term, Router: n.router})
	}
}

func (c *controller) dropNotices(isDone func(deleteNotice) bool) {
	for _, n := range c.notices {
		if isDone(n) {
			c.out.Erase(fileNotices, uint64(n.term))
		}
	}
	c.notices = slices.DeleteFunc(c.notices, isDone)
}

// installNotices replaces the notices by those of a snapshot.
func (c *controller) installNotices(notices []deleteNotice) {
	c.dropNotices(func(deleteNotice) bool { return true })
	for _, n := range notices {
		c.addNotice(n)
	}
}

func (c *controller) loadNotices(disk *sim.Disk[model.Msg]) {
	for _, slot := range disk.Slots(fileNotices) {
		m, _ := disk.Get(fileNotices, slot)
		c.notices = append(c.notices, deleteNotice{m.Term, m.Router})
	}
}

package controller

import (
	"math"

	"gyre/model"
	"gyre/model/gossip"
)

// What a controller of ziti-gossip does about old routers and old rows: the settings upgrade and old-rows.

// validatesRows reports whether the rows of a router are validated when it connects.
func (c *controller) validatesRows(ch *channel) bool {
	return ch.speaks != model.ZitiGossip || c.p.Design.OldRows == model.OldRowsOwner
}

// migrate has the leader delete the rows of routers that gossip, even of those that are not connected to it.
func (c *controller) migrate() {
	if c.p.Design.OldRows != model.OldRowsMigration || !c.leads || c.readOnly() || len(c.db.at) == 0 {
		return
	}
	e := &model.Entry{Verb: model.DeleteTerms, Origin: model.ByAudit, Source: c.self}
	for i := range c.channels {
		if ch := &c.channels[i]; c.gossip.Knows(ch.router) {
			e.Terms = append(e.Terms, c.rowsOf(0, ch.router, math.MinInt64)...)
		}
	}
	if len(e.Terms) > 0 {
		c.dispatch(e, asker{purpose: forNobody})
	}
}

// translates reports whether a request of an old router becomes an entry of the store.
func (c *controller) translates(m *model.Msg) bool {
	return c.gossip != nil && c.p.Design.Upgrade == model.UpgradeLeader && c.spoken(m) != model.ZitiGossip
}

func (c *controller) translateCreate(m *model.Msg) {
	c.gossip.Write(gossip.Entry{Term: m.Term, Owner: m.Router, Service: m.Service, N: m.N})
	c.createReply(m, model.OK)
}

// translateRemove buries terminators, and returns those that have a row as well.
func (c *controller) translateRemove(m *model.Msg, terms []model.TermID) (rows []model.TermID) {
	for _, id := range terms {
		c.gossip.Bury(gossip.Entry{Term: id, Owner: m.Router}, model.ByRouter)
		if c.db.find(id) != nil {
			rows = append(rows, id)
		}
	}
	return rows
}

// translated is the number of a validation that is about entries, and not about rows.
const translated = math.MaxInt32

// validateTranslated asks an old router that has connected about its entries, since it understands no digest.
func (c *controller) validateTranslated(ch *channel) {
	list := &model.CheckList{}
	for _, e := range c.gossip.Shown(0, ch.router) {
		list.Checks = append(list.Checks, model.Check{Term: e.Term})
	}
	if len(list.Checks) > 0 {
		c.send(ch, model.Msg{Kind: model.ValidateRequest, Req: translated, Body: list})
	}
}

func (c *controller) buryDenied(ch *channel, m *model.Msg) {
	if list, ok := m.Body.(*model.CheckList); ok {
		for _, k := range list.Checks {
			if !k.Valid {
				c.gossip.Bury(gossip.Entry{Term: k.Term, Owner: ch.router}, model.ByValidation)
			}
		}
	}
}

package controller

import (
	"math"

	"gyre/internal/zitibase/gossip"
	"gyre/model"
)

// This file has what a controller of ziti-gossip does about old routers and old rows (the settings "upgrade" and
// "old-rows").

// validatesRows reports whether the rows of a router are validated when it connects.
func (c *controller) validatesRows(ch *channel) bool {
	return ch.release != model.ZitiGossip || c.params.Design.OldRows == model.OldRowsOwner
}

// deleteMigratedRows cleans up after a migration from raft to gossip: the leader deletes from the raft database
// all terminators of the routers that now publish theirs by gossip. It is called periodically, and acts only with
// the setting OldRowsMigration.
func (c *controller) deleteMigratedRows() {
	migrating := c.params.Design.OldRows == model.OldRowsMigration && len(c.db.rowByTerm) > 0
	if !migrating || !c.isLeader || c.readOnly() {
		return
	}
	e := &model.Entry{Verb: model.DeleteTerms, Origin: model.ByAudit, Source: c.self}
	const sinceEver = math.MinInt64
	for i := range c.channels {
		if ch := &c.channels[i]; c.gossip.Knows(ch.router) {
			e.Terms = append(e.Terms, c.findRows(anyService, ch.router, sinceEver)...)
		}
	}
	if len(e.Terms) > 0 {
		c.dispatch(e, requester{purpose: forNobody}) // Submit the entry to the log; nobody waits for the result.
	}
}

// translatesToGossip reports whether a request of an old router becomes an entry of the store.
func (c *controller) translatesToGossip(m *model.Msg) bool {
	return c.gossip != nil && c.params.Design.Upgrade == model.UpgradeLeader && c.senderRelease(m) != model.ZitiGossip
}

func (c *controller) translateCreate(m *model.Msg) {
	c.gossip.Write(gossip.Entry{Term: m.Term, Owner: m.Router, Service: m.Service, N: m.N})
	c.sendCreateReply(m, model.OK)
}

// translateRemove writes tombstones for an old router's terminators to the gossip store. It returns those that
// also have a row in the database.
func (c *controller) translateRemove(m *model.Msg, terms []model.TermID) (rows []model.TermID) {
	for _, id := range terms {
		c.gossip.Bury(gossip.Entry{Term: id, Owner: m.Router}, model.ByRouter)
		if c.db.find(id) != nil {
			rows = append(rows, id)
		}
	}
	return rows
}

// translatedValidation is the request id of a validation that is about gossip entries, and not about rows.
const translatedValidation = math.MaxInt32

// validateTranslated asks an old router that has connected whether it still hosts its gossip entries, since it
// understands no digest.
func (c *controller) validateTranslated(ch *channel) {
	list := &model.CheckList{}
	for _, e := range c.gossip.Shown(anyService, ch.router) {
		list.Checks = append(list.Checks, model.Check{Term: e.Term})
	}
	if len(list.Checks) > 0 {
		c.send(ch, model.Msg{Kind: model.ValidateRequest, Req: translatedValidation, Body: list})
	}
}

// tombstoneDenied writes a tombstone for each gossip entry that an old router's validation reply denies.
func (c *controller) tombstoneDenied(ch *channel, m *model.Msg) {
	if list, ok := m.Body.(*model.CheckList); ok {
		for _, k := range list.Checks {
			if !k.Valid {
				c.gossip.Bury(gossip.Entry{Term: k.Term, Owner: ch.router}, model.ByValidation)
			}
		}
	}
}

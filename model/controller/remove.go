package controller

import (
	"slices"

	"gyre/model"
)

// remove is the remove handler.
func (c *controller) remove(m model.Msg) {
	switch {
	case c.panics(&m):
		c.out.Exit(c.p.RestartDown)
	case c.db.ideal:
		c.submitRemove(m)
	case c.release == model.Reference:
		c.removeReference(m)
	case c.single(&m):
		c.removeOne(m)
	case c.prof.dropsUnapplied || c.prof.removesSingly:
		c.removePresent(m)
	default:
		c.removeToday(m)
	}
}

// removeOne is RemoveTunnelTerminator (v1.0.0, v1.1.8). A controller that has not yet applied the create answers that
// there is no such terminator, and the router believes it.
func (c *controller) removeOne(m model.Msg) {
	if c.db.find(m.Term) == nil {
		c.removeReply(&m, model.NotFound)
		return
	}
	e := &model.Entry{Verb: model.DeleteTerm, Origin: model.ByRouter, Term: m.Term, Router: m.Router, Source: c.self}
	c.dispatch(e, asker{purpose: forRemove, msg: m})
}

// removePresent is RemoveTerminators from ziti-1.4.0-pre to ziti-1.8.0 (controller/handler_ctrl/remove_terminators.go,
// ec57c80ff to e1638173c). A leader first checks which of the ids it has. The id is missing if the create is in the log
// but not yet applied. Then the leader submits nothing, and tells the router that the terminator is gone (B24).
func (c *controller) removePresent(m model.Msg) {
	ids := []model.TermID{m.Term}
	if list, ok := m.Body.(*model.TermList); ok {
		ids = list.Terms
	}
	terms := make([]model.TermID, 0, len(ids))
	for _, id := range ids {
		if id != 0 && (!c.prof.dropsUnapplied || !c.log.IsLeader() || c.db.find(id) != nil) {
			terms = append(terms, id)
		}
	}
	c.removeAll(m, terms)
}

// removeToday is RemoveTerminators at HEAD. It drops ids that belong to another router, as far as this controller
// knows. It keeps unknown ids: their create may be in the log, and then the delete comes after it.
func (c *controller) removeToday(m model.Msg) {
	list := model.TermList{Terms: []model.TermID{m.Term}}
	if several, ok := m.Body.(*model.TermList); ok {
		list = *several
	}
	terms := make([]model.TermID, 0, len(list.Terms))
	for i, id := range list.Terms {
		r := c.db.find(id)
		made := m.Flags&model.On != 0 || c.prof.skipsGone && i < len(list.Made) && list.Made[i]
		if r == nil && c.log.IsLeader() && (c.cfg.Bugs.Has(model.B24) || made) {
			continue // B24; or the router knows that there was a row (ziti#4156)
		}
		if id != 0 && (r == nil || r.router == m.Router || c.cfg.Bugs.Has(model.B41)) {
			terms = append(terms, id)
		}
	}
	c.removeAll(m, terms)
}

// removeAll submits a delete of the remaining ids of a request. If none remain, the request has succeeded.
func (c *controller) removeAll(m model.Msg, terms []model.TermID) {
	if c.translates(&m) {
		terms = c.translateRemove(&m, terms)
	}
	if len(terms) == 0 {
		c.removeReply(&m, model.OK)
		return
	}
	e := &model.Entry{Verb: model.DeleteTerms, Origin: model.ByRouter, Terms: terms, Router: m.Router, Source: c.self}
	c.dispatch(e, asker{purpose: forRemove, msg: m})
}

// removed answers a remove.
func (c *controller) removed(a asker, code model.Code) {
	switch {
	case c.db.ideal:
		code = done(code)
	case code == model.OK:
	case c.single(&a.msg) && code == model.NotFound:
	case !c.single(&a.msg) && c.busy(code):
		c.why(&a.msg, code)
		code = model.Busy
	default:
		c.why(&a.msg, code)
		code = model.Failed
	}
	c.removeReply(&a.msg, code)
}

func (c *controller) removeReply(m *model.Msg, code model.Code) {
	c.reply(m, model.Msg{Kind: model.RemoveReply, Req: m.Req, Term: m.Term, Code: code, Body: m.Body})
}

// panics reports whether a remove ends the process (B12, until f31f84934). The handler wanted to know who asks, and
// assumed that a client with a session has an API session. Here an SDK host that may no longer bind has neither;
// upstream only the API session was gone. For unknown ids the handler does not look.
func (c *controller) panics(m *model.Msg) bool {
	if !c.cfg.Bugs.Has(model.B12) {
		return false
	}
	ids := []model.TermID{m.Term}
	if list, ok := m.Body.(*model.TermList); ok {
		ids = list.Terms
	}
	return slices.ContainsFunc(ids, func(id model.TermID) bool {
		r := c.db.find(id)
		if r == nil || !id.SDK() || r.router != m.Router {
			return false
		}
		host := c.cfg.SDKs[r.n-model.SDKIndex]
		return c.db.access(host, r.service).n == 0
	})
}

package controller

import (
	"gyre/model"
	"gyre/sim"
)

// The algorithm ideal: the leader makes the rows follow the policies in the log. See model.IdealAlgorithm.

// audit is the leader's comparison of rows and policies.
type audit struct {
	armed         bool
	pendingWrites int // entries without an outcome
}

// auditBatch is how many entries the leader submits at a time.
const auditBatch = 64

// policyWants reports whether the policies in the log so far call for a row.
func (d *db) policyWants(router sim.NodeID, service model.ServiceID, index uint16) bool {
	p := d.lookupPolicy(router, service)
	return p.allowed && index < p.maxTerminators
}

// consistentWithPolicies reports whether the policies in the log so far call for a create or delete. The operator may
// delete anything. If a policy calls for such a row, the leader creates it again.
func (d *db) consistentWithPolicies(e *model.Entry) bool {
	switch {
	case e.Verb == model.CreateTerm:
		return d.policyWants(e.Router, e.Service, e.N)
	case e.Verb == model.DeleteTerms && e.Origin != model.ByOperator:
		r := d.find(e.Terms[0])
		return r == nil || !d.policyWants(r.router, r.service, r.ordinal)
	}
	return true
}

// desiredCount returns how many terminators of a service a router is told to host. In the algorithm ideal it may create
// no others.
func (d *db) desiredCount(p *policy) uint16 {
	if d.ideal && !p.allowed {
		return 0
	}
	return p.maxTerminators
}

// afterIdealApply runs after a log entry was applied in "ideal", a baseline algorithm in which the leader itself
// keeps terminators in line with policies. It sends changes of policies to the routers, and schedules the leader's
// next comparison (audit).
func (c *controller) afterIdealApply(index uint64, e *model.Entry) {
	switch e.Verb {
	case model.Allow, model.Deny:
		// Send the policy only if this entry has really changed it.
		if p := c.db.lookupPolicy(e.Router, e.Service); p.allowStamp.index == index {
			c.streamChange(e.Router, modelChange{index: index, wanted: c.desiredService(&p)})
		}
	case model.Bind, model.Unbind, model.Touch, model.TouchIdentity, model.DropIdentity, model.MakeIdentity:
		c.publishModelChange(index, e)
	}
	c.scheduleAudit()
}

// scheduleAudit arms the audit timer, in the algorithm "ideal" only. The audit does nothing on a follower, which
// schedules another when it becomes the leader.
func (c *controller) scheduleAudit() {
	if c.db.ideal && !c.audit.armed {
		c.audit.armed = true
		c.out.Arm(timerAudit, model.IdealAudit)
	}
}

// reconcileRows makes the terminators in the database match the policies. It belongs to "ideal", a baseline
// algorithm in which the leader itself creates missing terminators and deletes surplus ones. It submits one batch
// of writes, and schedules itself again until nothing differs.
func (c *controller) reconcileRows() {
	c.audit.armed = false
	if !c.log.IsLeader() {
		return
	}
	if c.audit.pendingWrites > 0 {
		c.scheduleAudit()
		return
	}
	entries := c.db.diffAgainstPolicies(c.cfg.Routers, auditBatch)
	for i := range entries {
		e := entries[i]
		e.Origin, e.Source = model.ByAudit, c.self
		c.audit.pendingWrites++
		c.dispatch(&e, requester{purpose: forAudit})
	}
	if len(entries) > 0 {
		c.scheduleAudit()
	}
}

// diffAgainstPolicies returns raft entries, at most limit, that make the terminators in the database match the
// policies: a delete for each terminator that no policy calls for, and a create for each one that is missing.
func (d *db) diffAgainstPolicies(routers []sim.NodeID, limit int) []model.Entry {
	var entries []model.Entry
	for i, router := range routers {
		owner := &d.byRouter[i]
		for slot := owner.first; slot != 0 && len(entries) < limit; slot = d.rows[slot].next {
			if r := &d.rows[slot]; !d.policyWants(router, r.service, r.ordinal) {
				entries = append(entries, model.Entry{Verb: model.DeleteTerms, Terms: []model.TermID{r.term},
					Router: router})
			}
		}
		for slot := range owner.policies {
			p := &owner.policies[slot]
			// Ids are derived from router, service and the number n, so a missing row can be looked up.
			for n := uint16(0); n < d.desiredCount(p) && len(entries) < limit; n++ {
				if id := model.IdealTerm(router, p.service, n); d.find(id) == nil {
					entries = append(entries, model.Entry{Verb: model.CreateTerm, Term: id, Service: p.service, N: n,
						Router: router})
				}
			}
		}
	}
	return entries
}

// submitRemove submits a delete. Its result depends only on the log, and not on what this controller has applied.
func (c *controller) submitRemove(m model.Msg) {
	e := &model.Entry{Verb: model.DeleteTerms, Origin: model.ByRouter, Terms: []model.TermID{m.Term}, Router: m.Router,
		Source: c.self}
	c.dispatch(e, requester{purpose: forRemove, msg: m})
}

// idealReplyCode maps the outcome of a write to the answer that the router gets in the algorithm "ideal". It is
// also OK if nothing had to change. The answer waits until this controller has applied the entry, so it is never
// based on an older state.
func idealReplyCode(code model.Code) model.Code {
	switch {
	case code == model.OK:
		return model.OK
	case code == model.RateLimited, code == model.Leaderless:
		return model.Busy
	default:
		return model.Failed
	}
}

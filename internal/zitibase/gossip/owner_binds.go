package gossip

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// This file has how an Owner follows the registries of its router, and answers them. The branch has no code for this.

// Noted is called when a terminator changes state on this router, and schedules gossip about the change if needed.
// A terminator is published while it is Establishing or Established, and gets a tombstone when it leaves those
// states.
func (o *Owner) Noted(m *model.Msg) {
	hosted := m.State == model.Establishing || m.State == model.Established
	i, found := o.find(m.Term)
	if wasHosted := found && o.terms[i].hosted; hosted == wasHosted {
		return
	}
	if !found {
		e := Entry{Term: m.Term, Epoch: o.epoch, Owner: o.self, Service: m.Service, N: m.N}
		o.terms = slices.Insert(o.terms, i, &ownedTerm{Entry: e})
	}
	t := o.terms[i]
	// Forget the confirmations of the previous state. The timer gives the change a version, and has it sent.
	*t = ownedTerm{Entry: t.Entry, hosted: hosted, dirty: true}
	o.arm(versionTimer, handOver) // handOver is the time that OpenZiti needs to pass the change to another goroutine
}

// Request intercepts this router's request to create or remove a terminator, and reports whether gossip handles
// the request alone. It returns false if the request must also go to the controllers' raft log. That is the case
// for a create while some controller cannot gossip, and for the remove of a terminator that was created that way.
func (o *Owner) Request(m *model.Msg) bool {
	if m.Kind == model.RemoveRequest {
		return o.interceptRemove(m)
	}
	return o.interceptCreate(m)
}

// interceptRemove answers a remove request and reports true, unless one of its terminators was created through the raft
// log. The removal itself spreads by gossip (see Noted), so the router needs no controller's answer.
func (o *Owner) interceptRemove(m *model.Msg) (handled bool) {
	ids := []model.TermID{m.Term}
	if list, ok := m.Body.(*model.TermList); ok {
		ids = list.Terms
	}
	if slices.ContainsFunc(ids, func(id model.TermID) bool { return o.createdViaLog[id] }) {
		return false
	}
	o.queueReply(model.Msg{Kind: model.RemoveReply, Req: m.Req, Term: m.Term, Body: m.Body})
	return true
}

// interceptCreate takes over a registry's create request, which normally goes to the raft log, and reports whether the
// log can be skipped. The request is answered once the terminator has spread far enough by gossip.
//
// While some controller cannot gossip, the request must go to the log all the same. Gossip then answers it too,
// provided that there is a controller to gossip to.
func (o *Owner) interceptCreate(m *model.Msg) (handled bool) {
	needsLog := o.host.Mixed()
	if needsLog {
		o.createdViaLog[m.Term] = true
	}
	if i, found := o.find(m.Term); found {
		answeredByGossip := !needsLog || o.gossipTarget() != 0
		if answeredByGossip {
			o.terms[i].pendingCreate = m.Req
			o.maybeAckCreate(o.terms[i]) // It may have spread already.
		}
	}
	return !needsLog
}

// Withholds reports whether the Owner delays a reply from the raft log, which the registry then gets a second
// later. This is the fix MendBackoff: both registries retry a refused remove at once (S11), and the log refuses
// everything during an upgrade.
func (o *Owner) Withholds(m *model.Msg) bool {
	if m.Kind != model.RemoveReply || m.Code != model.Failed || !o.design.Mends.Has(model.MendBackoff) {
		return false
	}
	o.refusals = append(o.refusals, *m)
	o.arm(refusalTimer, retryAfter)
	return true
}

// drain applies an operator's change of precedence and republishes the entries. Like all entries it is only in the
// router's memory.
func (o *Owner) drain(list []Entry) {
	for _, e := range list {
		if i, found := o.find(e.Term); found && o.terms[i].hosted {
			o.terms[i].Drained, o.terms[i].dirty = true, true
			o.arm(versionTimer, handOver)
		}
	}
}

// ackCreates answers all pending create requests that may be acknowledged.
func (o *Owner) ackCreates() {
	for _, t := range o.terms {
		o.maybeAckCreate(t)
	}
}

func (o *Owner) maybeAckCreate(t *ownedTerm) {
	if t.pendingCreate != 0 && (t.acked || o.mayAck(t)) {
		o.queueReply(model.Msg{Kind: model.CreateReply, Req: t.pendingCreate, Term: t.Term})
		t.pendingCreate, t.acked = 0, true
	}
}

// mayAck reports whether a terminator has spread far enough that its create may be acknowledged. The setting
// Design.Told says how far: known to this router (ToldLocal), sent to a controller (ToldSent), stored by one
// controller (ToldStored), or stored by all reachable controllers.
func (o *Owner) mayAck(t *ownedTerm) bool {
	switch o.design.Told {
	case model.ToldLocal:
		return true
	case model.ToldSent:
		return !t.dirty
	case model.ToldStored:
		return len(t.storedBy) > 0
	default:
		stillAwaited := func(c ctrlState) bool { return o.host.Usable(c.node) && !slices.Contains(t.storedBy, c.node) }
		return len(t.storedBy) > 0 && !slices.ContainsFunc(o.ctrls, stillAwaited)
	}
}

// handleStored records a controller's confirmation that it has stored these entries.
func (o *Owner) handleStored(by sim.NodeID, list []Entry) {
	for _, e := range list {
		if i, found := o.find(e.Term); found && !slices.Contains(o.terms[i].storedBy, by) {
			o.terms[i].storedBy = append(o.terms[i].storedBy, by)
			o.maybeAckCreate(o.terms[i])
		}
	}
}

// resendUnconfirmed marks all entries that still lack a confirmation to be sent again, although the limiter may
// let their registry ask for only one at a time.
func (o *Owner) resendUnconfirmed() {
	for _, t := range o.terms {
		o.maybeAckCreate(t)
		t.dirty = t.dirty || !t.acked && !o.mayAck(t)
	}
}

// queueReply keeps a reply for a step of its own, because a registry must not be called while it calls.
func (o *Owner) queueReply(m model.Msg) {
	m.Code = model.OK
	o.replies = append(o.replies, m)
	o.arm(replyTimer, 0)
}

func (o *Owner) deliverReplies() {
	replies := o.replies
	o.replies = nil
	for _, m := range replies {
		o.host.Answer(m)
	}
}

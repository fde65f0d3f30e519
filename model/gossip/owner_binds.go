package gossip

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// How an Owner follows the registries of its router, and answers them. The branch has no code for this.

// Noted takes a change of state in a registry. What a registry establishes or has established is published.
func (o *Owner) Noted(m *model.Msg) {
	hosted := m.State == model.Establishing || m.State == model.Established
	i, found := o.find(m.Term)
	if hosted == (found && o.terms[i].hosted) {
		return
	}
	if !found {
		e := Entry{Term: m.Term, Epoch: o.epoch, Owner: o.self, Service: m.Service, N: m.N}
		o.terms = slices.Insert(o.terms, i, &term{Entry: e})
	}
	t := o.terms[i]
	*t = term{Entry: t.Entry, hosted: hosted, due: true}
	o.arm(stampTimer, handOver)
}

// Request takes the request of a registry to create or remove. It returns false if that has to go to the log: while
// some controller does not gossip, and to remove what was created then.
func (o *Owner) Request(m *model.Msg) bool {
	if m.Kind == model.RemoveRequest {
		ids := []model.TermID{m.Term}
		if list, ok := m.Body.(*model.TermList); ok {
			ids = list.Terms
		}
		if slices.ContainsFunc(ids, func(id model.TermID) bool { return o.logged[id] }) {
			return false
		}
		o.queue(model.Msg{Kind: model.RemoveReply, Req: m.Req, Term: m.Term, Body: m.Body})
		return true
	}
	if o.host.Mixed() {
		o.logged[m.Term] = true
	}
	if i, found := o.find(m.Term); found && (!o.host.Mixed() || o.target() != 0) {
		o.terms[i].req = m.Req
		o.tellOne(o.terms[i])
	}
	return !o.host.Mixed()
}

// Withholds reports whether a registry gets a reply of the log only a second later. That is the mend backoff: both
// registries repeat a refused remove at once (S11), and the log refuses everything during an upgrade.
func (o *Owner) Withholds(m *model.Msg) bool {
	if m.Kind != model.RemoveReply || m.Code != model.Failed || !o.design.Mends.Has(model.MendBackoff) {
		return false
	}
	o.refusals = append(o.refusals, *m)
	o.arm(refusalTimer, retryAfter)
	return true
}

// drain takes an operator's change of precedence. The router has it in memory only, as all of its entries.
func (o *Owner) drain(list []Entry) {
	for _, e := range list {
		if i, found := o.find(e.Term); found && o.terms[i].hosted {
			o.terms[i].Drained, o.terms[i].due = true, true
			o.arm(stampTimer, handOver)
		}
	}
}

// tell answers the create requests whose entries have come far enough.
func (o *Owner) tell() {
	for _, t := range o.terms {
		o.tellOne(t)
	}
}

func (o *Owner) tellOne(t *term) {
	if t.req != 0 && (t.heard || o.told(t)) {
		o.queue(model.Msg{Kind: model.CreateReply, Req: t.req, Term: t.Term})
		t.req, t.heard = 0, true
	}
}

// told reports whether the program may hear that it hosts.
func (o *Owner) told(t *term) bool {
	switch o.design.Told {
	case model.ToldLocal:
		return true
	case model.ToldSent:
		return !t.due
	case model.ToldStored:
		return len(t.stored) > 0
	default:
		return len(t.stored) > 0 && !slices.ContainsFunc(o.ctrls, func(c ctrl) bool {
			return o.host.Usable(c.node) && !slices.Contains(t.stored, c.node)
		})
	}
}

// confirmed takes the word of a controller that it has these entries.
func (o *Owner) confirmed(by sim.NodeID, list []Entry) {
	for _, e := range list {
		if i, found := o.find(e.Term); found && !slices.Contains(o.terms[i].stored, by) {
			o.terms[i].stored = append(o.terms[i].stored, by)
			o.tellOne(o.terms[i])
		}
	}
}

// repeat has the entries sent again that lack a confirmation: all of them, though the limiter may let their
// registry ask for one at a time.
func (o *Owner) repeat() {
	for _, t := range o.terms {
		o.tellOne(t)
		t.due = t.due || !t.heard && !o.told(t)
	}
}

// queue keeps a reply for a step of its own, because a registry must not be called while it calls.
func (o *Owner) queue(m model.Msg) {
	m.Code = model.OK
	o.replies = append(o.replies, m)
	o.arm(replyTimer, 0)
}

func (o *Owner) reply() {
	replies := o.replies
	o.replies = nil
	for _, m := range replies {
		o.host.Answer(m)
	}
}

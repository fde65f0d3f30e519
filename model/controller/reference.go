package controller

import (
	"cmp"
	"slices"

	"gyre/model"
	"gyre/sim"
)

// The controller's part of the reference algorithm. Controllers neither validate nor delete rows by themselves. Only
// the router that owns a row changes it. A controller applies the log and answers audits.

// fence is the newest generation of an operation on a terminator id, with the log index of that operation. It remains
// after the row is deleted, to refuse older operations that come late. Ids are stable, so there are at most as many
// fences as terminators that some router was ever told to host.
type fence struct {
	gen   uint64
	index uint64
}

// fences has the fence of each terminator id. Its zero value is empty.
type fences struct {
	byTerm   map[model.TermID]*fenced
	all      []*fenced
	isSorted bool // all is in the order of the ids
}

// of returns the fence of an id, which is zero if there is none.
func (f *fences) of(term model.TermID) fence {
	if found := f.byTerm[term]; found != nil {
		return found.fence
	}
	return fence{}
}

// fenced is a fence with its id.
type fenced struct {
	term model.TermID
	fence
}

// advanceFence reports whether an operation may be applied, because there was no newer one for its id. If so, it
// records the generation.
func (d *db) advanceFence(term model.TermID, gen, index uint64) bool {
	f := d.fences.byTerm[term]
	if f == nil {
		if d.fences.byTerm == nil {
			d.fences.byTerm = map[model.TermID]*fenced{}
		}
		f = &fenced{term: term}
		d.fences.byTerm[term], d.fences.all, d.fences.isSorted = f, append(d.fences.all, f), false
	}
	if gen < f.gen {
		return false
	}
	f.fence = fence{gen, index}
	return true
}

// upsert applies the create of a terminator that has a generation (a fencing token). A create is rejected as Stale
// if a newer generation was applied for that id. An identical existing terminator is kept, with the new values. A
// different one with the same id is removed. done is false if the caller still has to insert the terminator.
func (d *db) upsert(index uint64, e *model.Entry) (done bool, code model.Code) {
	if !d.advanceFence(e.Term, e.Gen, index) {
		return true, model.Stale
	}
	r := d.find(e.Term)
	if r == nil {
		return false, model.OK
	}
	if identical := r.service == e.Service && r.router == e.Router && r.ordinal == e.N; identical {
		r.values.set(index, e.Update.To)
		return true, model.OK
	}
	d.remove(e.Term)
	d.justDeleted = d.justDeleted[:0] // its record is overwritten, so do not erase it
	return false, model.OK
}

// removeFenced applies a delete with generations. It returns Stale if it has kept rows because they are newer.
func (d *db) removeFenced(index uint64, e *model.Entry) model.Code {
	code := model.OK
	for i, term := range e.Terms {
		if d.advanceFence(term, e.Gens[i], index) {
			d.remove(term)
		} else {
			code = model.Stale
		}
	}
	return code
}

// saveFences saves the fences that the log entry at index has changed. A fence is the newest generation seen for a
// terminator id, and rejects older requests that arrive late. Each record includes index, so that a restart can
// ignore it if the entry was not committed to disk.
func (c *controller) saveFences(index uint64, e *model.Entry) {
	save := func(term model.TermID) {
		if f := c.db.fences.byTerm[term]; f != nil && f.index == index {
			c.out.Save(fileFences, uint64(term), model.Msg{Kind: model.Record, Term: term, Index: index, Aux: f.gen})
		}
	}
	switch e.Verb {
	case model.CreateTerm:
		save(e.Term)
	case model.DeleteTerms:
		for _, term := range e.Terms {
			save(term)
		}
	}
}

func (d *db) loadFences(disk *sim.Disk[model.Msg]) {
	for _, slot := range disk.Slots(fileFences) {
		if m, _ := disk.Get(fileFences, slot); m.Index <= d.applied {
			d.advanceFence(m.Term, m.Aux, m.Index)
		}
	}
}

// installFences replaces the fences by those of a snapshot. It overwrites every old record, because a fence never
// disappears.
func (c *controller) installFences(list []fenced) {
	for i := range list {
		f := &list[i]
		c.db.advanceFence(f.term, f.gen, f.index)
		c.out.Save(fileFences, uint64(f.term), model.Msg{Kind: model.Record, Term: f.term, Index: f.index, Aux: f.gen})
	}
}

// sorted returns the fences in the order of their ids. Every fingerprint needs that, and new ids are rare.
func (f *fences) sorted() []*fenced {
	if !f.isSorted {
		slices.SortFunc(f.all, func(a, b *fenced) int { return cmp.Compare(a.term, b.term) })
		f.isSorted = true
	}
	return f.all
}

// list returns a copy of the fences in the order of their ids.
func (f *fences) list() []fenced {
	list := slices.Grow([]fenced(nil), len(f.all))
	for _, x := range f.sorted() {
		list = append(list, *x)
	}
	return list
}

// canon writes the newest generation (fencing token) of each terminator id to the simulator's state fingerprint.
// The sorted list groups the ids by router. Each generation is written relative to the highest in its group, so
// that growing generations alone do not make a new state.
func (f *fences) canon(v *sim.Canon) {
	list := f.sorted()
	for i := 0; i < len(list); {
		// list[i:end] is the group of one router.
		end, newest := i, uint64(0)
		for end < len(list) && list[end].term.Router() == list[i].term.Router() {
			newest = max(newest, list[end].gen)
			end++
		}
		for ; i < end; i++ {
			v.Ref("", model.ClassTerm, uint64(list[i].term))
			v.Count("gen", list[i].gen, newest)
		}
	}
}

// waitsToCatchUp reports whether a router that is ahead of this controller must wait until the controller has caught
// up. This may concern the leader too: it has the whole log, but may apply it late.
func (c *controller) waitsToCatchUp() bool {
	return c.db.ideal || c.release == model.Reference && !c.has(model.Sync)
}

// createReference handles a request to create a terminator in "reference", Gyre's own corrected algorithm. It
// checks the policies and schedules the raft write. A follower leaves the check to the leader, or one that lags would
// refuse every retry.
func (c *controller) createReference(m model.Msg) {
	if code := c.checkPolicies(m.Router, m.Service); code != model.OK && c.log.IsLeader() {
		c.refuse(&m, code)
		return
	}
	c.out.Defer(laneSubmit, m)
}

// checkPolicies returns why the reference refuses a router a terminator of a service, or OK.
func (c *controller) checkPolicies(router sim.NodeID, service model.ServiceID) model.Code {
	switch access := c.db.lookupPolicy(router, service); {
	case !access.mayHost():
		return model.InvalidService
	case !access.allowed:
		return model.AccessDenied
	}
	return model.OK
}

// checkProposal returns why the leader refuses to append an entry to the log, or OK. Only the reference ever does.
func (c *controller) checkProposal(e *model.Entry) model.Code {
	if c.db.checksCreates && e.Verb == model.CreateTerm && e.Origin == model.ByRouter {
		return c.checkPolicies(e.Router, e.Service)
	}
	return model.OK
}

// removeReference handles a request to remove terminators in "reference", Gyre's own corrected algorithm. It skips
// ids that belong to another router, and submits one delete for the rest. Each id keeps its generation (Gens), a
// fencing token that stops a late delete from removing a newer terminator.
func (c *controller) removeReference(m model.Msg) {
	list, ok := m.Body.(*model.TermList)
	sim.Assert(ok, "a remove request of the reference without a list")
	e := &model.Entry{Verb: model.DeleteTerms, Origin: model.ByRouter, Router: m.Router, Source: c.self}
	for i, id := range list.Terms {
		if r := c.db.find(id); r != nil && r.router != m.Router {
			continue
		}
		e.Terms = append(e.Terms, id)
		if len(list.Gens) > 0 {
			e.Gens = append(e.Gens, list.Gens[i])
		}
	}
	if len(e.Terms) == 0 {
		c.sendRemoveReply(&m, model.OK)
		return
	}
	c.dispatch(e, requester{purpose: forRemove, msg: m})
}

// finishReferenceWrite answers a router's create or remove request in "reference", Gyre's own corrected algorithm,
// once the raft write has ended. A successful answer has the entry's log index in Aux. After an unknown result,
// the answer is Busy and the router retries, which is safe because requests are idempotent.
func (c *controller) finishReferenceWrite(from requester, code model.Code, index uint64) {
	request := &from.msg
	if index == noIndex && (code == model.InvalidService || code == model.AccessDenied) { // from checkProposal
		c.refuse(request, code)
		return
	}
	answer := model.Msg{Kind: model.CreateReply, Req: request.Req, Term: request.Term, Code: code, Aux: index}
	if from.purpose == forRemove {
		answer.Kind, answer.Body = model.RemoveReply, request.Body
	}
	switch code {
	case model.OK, model.Duplicate:
		answer.Code = model.OK
	// A newer request for this id was applied before. Aux then carries its generation in place of the log index.
	case model.Stale:
		answer.Aux = c.db.fences.of(request.Term).gen
		c.traceRefusal(request, code)
	default:
		c.traceRefusal(request, code)
		answer.Code, answer.Aux = model.Busy, 0
	}
	c.reply(request, answer)
}

// answerAudit answers a router's periodic check (audit) that its terminators match the database. The request has a
// checksum of the router's terminators. If the database gives another checksum, the answer lists them all, so that
// the router can repair the difference.
func (c *controller) answerAudit(request model.Msg) {
	// The answer says how recent this controller's view is. Index is the last log entry that it has applied, and Aux the
	// last one that changed what this router should host.
	routerChecksum, modelIndex := request.Aux, c.db.modelIndex(request.Router)
	answer := model.Msg{Kind: model.AuditReply, Code: model.OK, Req: request.Req, Index: c.db.applied,
		Aux: modelIndex}
	if c.leaderless() {
		answer.Code = model.Busy // Its copy may be arbitrarily old, so the router should not rely on it for long.
	}
	if !c.log.IsLeader() {
		answer.Peer = c.log.Leader()
	}
	stored, ownChecksum := c.db.router(request.Router), uint64(0)
	for r := range c.db.rowsOf(stored) {
		ownChecksum += model.Mark(r.term, c.db.fences.of(r.term).gen) // The checksum is a sum of hashes, modulo MarkSum.
	}
	if ownChecksum%model.MarkSum != routerChecksum {
		rows := make([]model.Row, 0, stored.count)
		for r := range c.db.rowsOf(stored) {
			rows = append(rows, model.Row{Term: r.term, Service: r.service, N: r.ordinal, Gen: c.db.fences.of(r.term).gen})
		}
		slices.SortFunc(rows, func(a, b model.Row) int { return cmp.Compare(a.Term, b.Term) })
		answer.Body = &model.RowList{Rows: rows}
	}
	c.reply(&request, answer)
}

// skipsOutdatedChanges reports whether the reference sends a new subscriber its whole data model, because it lacks
// several changes. A router that is sent those one by one, as in OpenZiti, stops hosting for each that a later one
// has undone.
func (c *controller) skipsOutdatedChanges(history *routerModel, routerLogIndex uint64) bool {
	n := len(history.changes)
	return c.release == model.Reference && n > 1 && history.changes[n-2].index > routerLogIndex
}

package controller

import (
	"iter"
	"slices"

	"gyre/model"
	"gyre/sim"
)

// row is a terminator in the database. The rows of one router are linked in the order in which they were applied.
type row struct {
	term       model.TermID
	service    model.ServiceID
	ordinal    uint16
	router     sim.NodeID
	source     sim.NodeID // SourceCtrl
	index      uint64     // log index that created it
	createdAt  sim.Time   // when it was applied here
	values     rowValues
	prev, next int32
}

// A rowRef is the position of a row in db.rows. It repeats the router, so that a search need not load the row.
type rowRef struct {
	slot   int32
	router sim.NodeID
}

// matches reports whether a create asks for this row.
func (r *row) matches(m *model.Msg) bool { return r.service == m.Service && r.router == m.Router }

// hasReusableID reports whether the id is one that the fix for S36 makes. Any other is from an older release, which
// does not remember what it has denied.
func (r *row) hasReusableID() bool {
	return r.term == model.StableID(r.router, r.service, r.ordinal) || r.term == r.term.AsFallback()
}

// db is the replicated database of one controller. It depends only on the log, except for createdAt.
type db struct {
	applied       uint64
	rows          []row // rows[0] is unused
	firstFreeSlot int32
	rowByTerm     map[model.TermID]int32
	byRouter      []routerRows // in the order of cfg.Routers
	byService     [][]rowRef   // the rows of each service, in the order of their creation
	serviceEdits  []stamp      // by service: index of its last edit
	nodeIndex     []int32
	justDeleted   []row // rows that the last apply deleted
	ideal         bool  // the algorithm ideal: rows are created and deleted only as the policies say
	checksCreates bool  // of the reference: a create fails unless its router may host when it is applied
	fences        fences
	drained       drainedSet

	// Ids of the rows from the genesis. The records on disk add to them, until a snapshot is restored.
	genesis         map[model.TermID]bool
	replacesGenesis bool

	restoredFromOldCopy bool // the database was replaced by a copy of an old file
}

// stamp is a log index that is saved in two records in turn. side is the record with the current value.
type stamp struct {
	index uint64
	side  uint8
}

// routerRows is what the database has about one router.
type routerRows struct {
	first, last int32
	count       int
	policies    []policy // ascending by service
	identity    stamp    // last edit of the router's identity
}

func (d *db) init(routers []sim.NodeID, places []int32) {
	d.nodeIndex = places
	d.applied, d.firstFreeSlot, d.replacesGenesis = 0, 0, false
	d.rows = append(d.rows[:0], row{})
	d.rowByTerm = map[model.TermID]int32{}
	d.byRouter = make([]routerRows, len(routers))
	d.byService, d.serviceEdits = nil, nil
	d.fences, d.drained = fences{}, nil
}

// router returns what is stored about a router.
func (d *db) router(id sim.NodeID) *routerRows {
	known := id > 0 && int(id) < len(d.nodeIndex) && d.nodeIndex[id] > 0
	sim.Assert(known, "node %d is no router of this plan", id)
	return &d.byRouter[d.nodeIndex[id]-1]
}

// rowsOf iterates over the terminators of a router, in the order of their creation.
func (d *db) rowsOf(owner *routerRows) iter.Seq[*row] {
	return func(yield func(*row) bool) {
		for slot := owner.first; slot != 0; slot = d.rows[slot].next {
			if !yield(&d.rows[slot]) {
				return
			}
		}
	}
}

// refsOf returns the terminators of a service, in the order of their creation.
func (d *db) refsOf(service model.ServiceID) []rowRef {
	if int(service) >= len(d.byService) {
		return nil
	}
	return d.byService[service]
}

// find returns the row of a terminator, or nil. The pointer is valid until the next apply.
func (d *db) find(term model.TermID) *row {
	if i := d.rowByTerm[term]; i != 0 {
		return &d.rows[i]
	}
	return nil
}

// idOf returns the newest reusable id of a router's n-th terminator of a service, or noTerminator.
func (d *db) idOf(router sim.NodeID, service model.ServiceID, n uint16) model.TermID {
	for _, ref := range slices.Backward(d.refsOf(service)) {
		if r := &d.rows[ref.slot]; ref.router == router && r.ordinal == n && r.hasReusableID() {
			return r.term
		}
	}
	return noTerminator
}

// insert adds a row to the end of its router's list and to the indexes. It reuses a free slot if there is one.
func (d *db) insert(newRow row) {
	// d.firstFreeSlot heads a linked list of unused slots in d.rows. Slot 0 stands for none.
	slot := d.firstFreeSlot
	if slot != 0 {
		d.firstFreeSlot = d.rows[slot].next
	} else {
		slot = int32(len(d.rows))
		d.rows = append(d.rows, row{})
	}
	owner := d.router(newRow.router)
	newRow.prev, newRow.next = owner.last, 0
	d.rows[slot] = newRow
	if owner.last != 0 {
		d.rows[owner.last].next = slot
	} else {
		owner.first = slot
	}
	owner.last = slot
	owner.count++
	d.rowByTerm[newRow.term] = slot
	d.ensureService(newRow.service)
	d.byService[newRow.service] = append(d.byService[newRow.service], rowRef{slot, newRow.router})
}

// remove deletes a terminator from the database: it unlinks the row from its router's list and frees the slot. A
// copy goes to justDeleted, so that the deletion can be saved to disk. It returns false if the terminator does not
// exist.
func (d *db) remove(term model.TermID) bool {
	slot := d.rowByTerm[term]
	if slot == 0 {
		return false
	}
	r := &d.rows[slot]
	d.justDeleted = append(d.justDeleted, *r)
	owner := d.router(r.router)
	if r.prev != 0 {
		d.rows[r.prev].next = r.next
	} else {
		owner.first = r.next
	}
	if r.next != 0 {
		d.rows[r.next].prev = r.prev
	} else {
		owner.last = r.prev
	}
	owner.count--
	at := slices.Index(d.byService[r.service], rowRef{slot, r.router})
	d.byService[r.service] = slices.Delete(d.byService[r.service], at, at+1)
	delete(d.rowByTerm, term)
	// Put the slot on the free list.
	*r = row{next: d.firstFreeSlot}
	d.firstFreeSlot = slot
	return true
}

// ensureService extends the tables by a service, if needed.
func (d *db) ensureService(s model.ServiceID) {
	for int(s) >= len(d.byService) {
		d.byService = append(d.byService, nil)
		d.serviceEdits = append(d.serviceEdits, stamp{})
	}
}

// apply is the raft state machine: it applies a committed entry to the database of terminators and policies, and
// returns the entry's result. A create fails if the id exists. A batch delete ignores unknown ids, while a single
// delete fails for an unknown id.
func (d *db) apply(now sim.Time, index uint64, e *model.Entry) model.Code {
	if index <= d.applied {
		sim.Fail("entry %d applied after %d", index, d.applied)
	}
	d.applied = index
	d.justDeleted = d.justDeleted[:0]
	// In the baseline algorithm "ideal", writes must agree with the policies.
	if d.ideal && !d.consistentWithPolicies(e) {
		return model.AccessDenied
	}
	switch e.Verb {
	case model.CreateTerm:
		if (d.checksCreates || e.IfAbsent) && d.lookupPolicy(e.Router, e.Service).maxTerminators == 0 {
			return model.InvalidService // The controller that has accepted it was behind.
		}
		return d.create(now, index, e)
	case model.DeleteTerms:
		if hasFencingTokens := len(e.Gens) > 0; hasFencingTokens {
			return d.removeFenced(index, e)
		}
		for _, term := range e.Terms {
			d.remove(term)
		}
	case model.DeleteTerm:
		if !d.remove(e.Term) {
			return model.NotFound
		}
	case model.UpdateTerm:
		return d.update(index, e)
	// Bind and Unbind set how many terminators of the service a router may host. Allow and Deny set whether the
	// edge-router policies permit them.
	case model.Bind:
		d.bind(e, max(e.N, 1), index)
	case model.Unbind:
		if p := d.lookupPolicy(e.Router, e.Service); p.mayHost() {
			d.bind(e, 0, index)
		}
	case model.Allow:
		d.ensurePolicy(e.Router, e.Service).allow(true, index)
	case model.Deny:
		if d.lookupPolicy(e.Router, e.Service).allowed {
			d.ensurePolicy(e.Router, e.Service).allow(false, index)
		}
	// An edit of a service or identity only records the log index of the change.
	case model.Touch:
		d.ensureService(e.Service)
		d.serviceEdits[e.Service].advance(index)
	case model.TouchIdentity, model.DropIdentity, model.MakeIdentity:
		d.router(e.Router).identity.advance(index)
	case model.Drain: // Clients are to choose these terminators last.
		d.drained.add(e.Terms)
	case model.Nothing: // It only advances the index.
	default:
		sim.Assert(false, "entry %d has verb %d", index, e.Verb)
	}
	return model.OK
}

// create applies a raft entry that creates a terminator. In OpenZiti it fails with Duplicate if the id exists. In
// Gyre's own algorithms a repeated create succeeds: the baseline (d.ideal) takes its values, and the reference
// orders the creates of one id by a fencing token (e.Gen).
func (d *db) create(now sim.Time, index uint64, e *model.Entry) model.Code {
	if r := d.find(e.Term); d.ideal && r != nil {
		if e.Origin != model.ByAudit { // Only the router knows the values.
			r.values.set(index, e.Update.To)
		}
		return model.OK
	}
	if hasFencingToken := e.Gen != 0; hasFencingToken {
		// upsert rejects an outdated create and accepts an identical one. Otherwise it makes way for the new row.
		if done, code := d.upsert(index, e); done {
			return code
		}
	}
	if d.find(e.Term) != nil {
		return model.Duplicate
	}
	if e.IfAbsent && d.idOf(e.Router, e.Service, e.N) != noTerminator {
		return model.Mismatch
	}
	d.insert(row{term: e.Term, service: e.Service, ordinal: e.N, router: e.Router, source: e.Source, index: index,
		createdAt: now, values: rowValues{now: e.Update.To}})
	return model.OK
}

// bind sets how many terminators a router may host. In a copied file the change is older than what routers have.
func (d *db) bind(e *model.Entry, n uint16, index uint64) {
	p := d.ensurePolicy(e.Router, e.Service)
	p.bind(n, index)
	if e.Origin == model.ByCopy {
		p.bindStamp.index, d.restoredFromOldCopy = 0, true
	}
}

// advance sets a stamp. Its next record overwrites the older of the two.
func (s *stamp) advance(index uint64) { s.index, s.side = index, s.side^1 }

// Apply is called by the raft log for each committed entry. It applies the entry to the database, saves the result to
// disk, and notifies the components that the entry concerns.
func (c *controller) Apply(index, term uint64, e *model.Entry) {
	c.appliedTerm = term
	if index <= c.db.applied {
		return // applied before the last restart
	}
	// Raft's own entries carry no command, and only advance the index.
	if e == nil {
		c.db.applied = index
		c.saveApplied()
		c.resyncSubscribers(index)
		return
	}
	c.lastCommandIndex = index
	code := c.db.apply(c.now, index, e)
	c.noteDeletedRows()
	*c.resultSlot(index) = result{index: index, code: code} // kept until the proposer is told the outcome
	c.out.Note(model.Msg{Kind: model.NoteApplied, Index: index, Aux: term, Code: code, Body: e})
	if code == model.OK { // before the commit, so that no crash loses a notice
		c.trackOperatorDeletes(e)
		c.reportLateRemoves(e)
	}
	c.persist(index, e, code)
	if code == model.OK {
		c.notifyApplied(index, e)
		c.reportChangedValues(index, e)
	}
	c.resyncSubscribers(index)
}

// notifyApplied tells the components that a successful log entry concerns: the gossip store, the validation loop,
// and the routers' data models.
func (c *controller) notifyApplied(index uint64, e *model.Entry) {
	if c.gossip != nil && affectsVisibility(e.Verb) {
		c.gossip.Review(e.Service)
	}
	if c.db.ideal { // the baseline algorithm, which is not an OpenZiti release
		c.afterIdealApply(index, e)
		return
	}
	switch e.Verb {
	case model.CreateTerm:
		if c.release == model.Reference {
			return // In Gyre's reference algorithm, routers check their terminators themselves.
		}
		c.postValidatorEvent(validatorEvent{kind: eventCreated, router: e.Router,
			check: unvalidated{term: e.Term, source: e.Source, createdAt: c.now}})
	case model.Bind, model.Unbind, model.Touch, model.TouchIdentity, model.DropIdentity, model.MakeIdentity:
		c.publishModelChange(index, e)
	}
}

// affectsVisibility reports whether a log entry changes a policy or a precedence, and so which gossiped terminators
// clients see.
func affectsVisibility(v model.Verb) bool {
	return v == model.Bind || v == model.Unbind || v == model.Allow || v == model.Deny || v == model.Drain
}

// Applied implements raftlog.Host: the log continues after this index.
func (c *controller) Applied() uint64 { return c.db.applied }

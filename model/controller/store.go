package controller

import (
	"slices"

	"gyre/model"
	"gyre/model/raftlog"
	"gyre/sim"
)

// Files of a controller. Those of its log come before them. OpenZiti applies an entry and saves its index in one bolt
// transaction (controller/raft/fsm.go, HEAD). Here the controller saves the records first and the applied index last,
// which is the commit. After a crash, a restart undoes what was not committed. For this purpose records have the index
// of the entry that wrote them. Deleted rows stay until the commit. A policy has two records, which are written in
// turn.
const (
	fileRows     sim.File = raftlog.FileEnd + iota // by terminator id
	filePolicies                                   // by slotOf
	fileMeta
	fileSessions // by token
	fileFences   // by terminator id, of the reference
	fileClients  // by program and service
	fileDrained  // by terminator id, of ziti-gossip
	fileNotices  // by terminator id, with the fix for S03
)

// Slots of fileMeta.
const (
	slotApplied uint64 = iota // Flags&Full: the records are the whole state, otherwise they add to the genesis
	slotBase                  // a snapshot that is being unpacked into records
	slotMembers               // a list of members that is older than raft's; see savedMembers
)

// Kinds of policy records.
const (
	recordBind uint64 = iota + 1
	recordRule
	recordTouch
	recordIdentity
)

// slotOf returns the slot of a policy record.
func slotOf(kind uint64, router sim.NodeID, service model.ServiceID, side uint8) uint64 {
	return kind<<56 | uint64(router)<<24 | uint64(service)<<8 | uint64(side)
}

// parseSlot returns the kind and side that slotOf has encoded.
func parseSlot(slot uint64) (kind uint64, side uint8) { return slot >> 56, uint8(slot & 1) }

func (c *controller) saveApplied() {
	m := model.Msg{Kind: model.Record, Index: c.db.applied}
	if c.db.replacesGenesis {
		m.Flags = model.Full
	}
	if c.db.restoredFromOldCopy {
		m.Flags |= model.On
	}
	c.out.Save(fileMeta, slotApplied, m)
}

// Records are messages, like everything that a node emits. Each pair of functions below maps the fields of a row or a
// policy to fields of a message.

// saveRow saves a row. deleted is the index of the entry that deletes it, or notDeleted.
func (c *controller) saveRow(r *row, deleted uint64) {
	record := model.Msg{
		Kind: model.Record, Term: r.term, Service: r.service, N: r.ordinal, Router: r.router, Index: r.index,
		Peer: r.source, Req: uint64(r.createdAt), Aux: deleted,
	}
	if r.values != (rowValues{}) {
		record.Body = new(r.values)
	}
	c.out.Save(fileRows, uint64(r.term), record)
}

const notDeleted = 0

// readRow reads what saveRow has saved.
func readRow(m model.Msg) (r row, deleted uint64) {
	r = row{
		term: m.Term, service: m.Service, ordinal: m.N, router: m.Router, index: m.Index,
		source: m.Peer, createdAt: sim.Time(m.Req),
	}
	if values, ok := m.Body.(*rowValues); ok {
		r.values = *values
	}
	return r, m.Aux
}

// saveBinding saves how many terminators a router may host.
func (c *controller) saveBinding(router sim.NodeID, p *policy) {
	c.out.Save(filePolicies, slotOf(recordBind, router, p.service, p.bindStamp.side), model.Msg{
		Kind: model.Record, Router: router, Service: p.service, N: p.maxTerminators, Index: p.bindStamp.index,
		Aux: uint64(p.lastMaxTerminators), Req: p.contentIndex,
	})
}

// readBinding sets the fields of a policy that saveBinding has saved.
func (p *policy) readBinding(m model.Msg, side uint8) {
	p.maxTerminators, p.lastMaxTerminators, p.contentIndex, p.bindStamp = m.N, uint16(m.Aux), m.Req,
		stamp{index: m.Index, side: side}
}

// persist writes the effect of the log entry e, which was applied at index with the result code, to disk. It saves the
// changed records, and then the applied index, which commits them. Deleted rows are first only marked, and are erased
// after the commit, so that a crash in between can be undone.
func (c *controller) persist(index uint64, e *model.Entry, code model.Code) {
	database := &c.db
	if len(database.fences.all) > 0 {
		c.saveFences(index, e)
	}
	// A delete with fencing tokens (e.Gens) may have removed some rows even if it failed for others.
	if code == model.OK || len(e.Gens) > 0 {
		c.saveChangedRecords(index, e)
	}

	c.saveApplied()
	for i := range database.justDeleted {
		// A restart creates the run's initial rows again, so their deletion marks must stay.
		if !database.fromGenesis(database.justDeleted[i].term) {
			c.out.Erase(fileRows, uint64(database.justDeleted[i].term))
		}
	}
}

// saveChangedRecords saves the records that the log entry e at index has changed. A deleted row is saved with that
// index as a mark.
func (c *controller) saveChangedRecords(index uint64, e *model.Entry) {
	database := &c.db
	switch e.Verb {
	case model.CreateTerm, model.UpdateTerm:
		c.saveRow(database.find(e.Term), notDeleted)
	case model.DeleteTerms, model.DeleteTerm:
		for i := range database.justDeleted {
			c.saveRow(&database.justDeleted[i], index)
		}
	case model.Bind, model.Unbind, model.Allow, model.Deny:
		p := database.lookupPolicy(e.Router, e.Service)
		c.savePolicy(e.Router, &p, index)
		if restoredFromBackup := e.Origin == model.ByCopy; restoredFromBackup {
			c.saveBindingOnBothSides(e.Router, &p)
		}
	case model.Drain:
		c.saveDrained(e.Terms)
	case model.Touch:
		c.saveStamp(recordTouch, 0, e.Service, database.serviceEdits[e.Service])
	case model.TouchIdentity, model.DropIdentity, model.MakeIdentity:
		c.saveStamp(recordIdentity, e.Router, 0, database.router(e.Router).identity)
	}
}

// saveBindingOnBothSides overwrites both records (sides) in which the binding of p is saved. Normally they are written
// in turn, and on restart the one with the higher log index wins. A policy from a restored backup counts as old, and
// would lose.
func (c *controller) saveBindingOnBothSides(router sim.NodeID, p *policy) {
	c.saveBinding(router, p)
	p.bindStamp.side ^= 1
	c.saveBinding(router, p)
}

// fromGenesis reports whether a row comes from the genesis. A restart creates such a row again unless a record says
// that it was deleted, so that record must stay.
func (d *db) fromGenesis(term model.TermID) bool { return !d.replacesGenesis && d.genesis[term] }

// savePolicy saves the parts of a router's policy that the log entry at index has changed, or both parts if index
// is bothParts. One part is how many terminators the router may host (the binding), and the other is whether access is
// allowed. Each part's stamp has the log index of its last change.
func (c *controller) savePolicy(router sim.NodeID, p *policy, index uint64) {
	if index == bothParts || p.bindStamp.index == index {
		c.saveBinding(router, p)
	}
	if index == bothParts || p.allowStamp.index == index {
		m := model.Msg{Kind: model.Record, Router: router, Service: p.service, Index: p.allowStamp.index}
		if p.allowed {
			// The flag On stores "allowed".
			m.Flags = model.On
		}
		c.out.Save(filePolicies, slotOf(recordRule, router, p.service, p.allowStamp.side), m)
	}
}

const bothParts = 0

func (c *controller) saveStamp(kind uint64, router sim.NodeID, service model.ServiceID, s stamp) {
	c.out.Save(filePolicies, slotOf(kind, router, service, s.side), model.Msg{
		Kind: model.Record, Router: router, Service: service, Index: s.index})
}

// loadDB restores the database from disk as of the last commit, or finishes installing a snapshot that a crash has
// interrupted. The records on disk are changes on top of the run's initial entries (cfg.Genesis), unless a
// snapshot has replaced the whole state.
func (c *controller) loadDB(disk *sim.Disk[model.Msg]) {
	database := &c.db
	if base, ok := disk.Get(fileMeta, slotBase); ok {
		snap, ok := base.Body.(*snapshot)
		sim.Assert(ok, "the base record holds no snapshot")
		c.loadNotices(disk) // so that the old ones are erased
		c.installSnapshot(snap, disk.Slots(fileRows), disk.Slots(filePolicies))
		return
	}

	applied, hasCommit := disk.Get(fileMeta, slotApplied)
	// See saveApplied: Full means that the records are the whole state, and On that the database is an old copy.
	database.replacesGenesis, database.restoredFromOldCopy = applied.Flags&model.Full != 0, applied.Flags&model.On != 0
	if !database.replacesGenesis {
		database.applyGenesis(c.cfg.Genesis)
	}
	if !hasCommit {
		return // This is the first start.
	}
	sim.Assert(applied.Index >= database.applied, "saved index %d is before the genesis", applied.Index)
	database.applied = applied.Index
	database.loadPolicies(disk)
	database.loadRows(disk, c.out)
	database.loadFences(disk)
	database.drained.load(disk)
	c.loadNotices(disk)
}

// applyGenesis applies the genesis entries as indexes 1, 2, ... at time 0.
func (d *db) applyGenesis(genesis []model.Entry) {
	d.genesis = map[model.TermID]bool{}
	for i := range genesis {
		d.apply(0, uint64(i)+1, &genesis[i])
		if genesis[i].Verb == model.CreateTerm {
			d.genesis[genesis[i].Term] = true
		}
	}
	d.justDeleted = d.justDeleted[:0]
}

// loadRows restores the terminators after a restart. It merges the records on disk into the run's initial terminators
// (the genesis), which are already in d. A record has the log index of its create and, if it is marked as deleted, that
// of its delete. Either counts only if it was committed before the crash, which means up to d.applied.
func (d *db) loadRows(disk *sim.Disk[model.Msg], out *sim.Outbox[model.Msg]) {
	var live []row
	for _, slot := range disk.Slots(fileRows) {
		m, _ := disk.Get(fileRows, slot)
		r, deletedAt := readRow(m)
		d.remove(r.term) // The record replaces the initial terminator with this id, if there is one.
		created := r.index <= d.applied
		deleted := deletedAt != notDeleted && deletedAt <= d.applied
		switch {
		case !created: // The log will apply the create again.
		case !deleted:
			r.values.rollBack(d.applied)
			live = append(live, r)
		case d.fromGenesis(r.term): // Keep the record, or the next restart would bring the initial terminator back.
		default:
			out.Erase(fileRows, slot)
		}
	}
	d.insertInCreationOrder(live)
	d.justDeleted = d.justDeleted[:0] // d.remove lists rows there, but no log entry has deleted these.
}

// insertInCreationOrder adds rows to those in d. It removes and reinserts all of them, so that each router's list is in
// the order of creation.
func (d *db) insertInCreationOrder(rows []row) {
	for i := 1; i < len(d.rows); i++ { // Slot 0 is unused, and free slots have no id.
		if d.rows[i].term != noTerminator {
			rows = append(rows, d.rows[i])
		}
	}
	for i := range rows {
		d.remove(rows[i].term)
	}
	slices.SortFunc(rows, func(a, b row) int { return int(a.index) - int(b.index) })
	for i := range rows {
		d.insert(rows[i])
	}
}

// loadPolicies restores policies and edit stamps from disk. Each has two records that are written in turn. The
// newer one wins, unless its index was not committed before the crash.
func (d *db) loadPolicies(disk *sim.Disk[model.Msg]) {
	for _, slot := range disk.Slots(filePolicies) {
		record, _ := disk.Get(filePolicies, slot)
		if record.Index > d.applied {
			continue
		}
		kind, side := parseSlot(slot)
		saved := stamp{index: record.Index, side: side}
		switch kind {
		case recordBind: // how many terminators a router may host
			if p := d.ensurePolicy(record.Router, record.Service); record.Index >= p.bindStamp.index {
				p.readBinding(record, saved.side)
			}
		case recordRule: // whether the edge-router policies allow them
			if p := d.ensurePolicy(record.Router, record.Service); record.Index >= p.allowStamp.index {
				p.allowed, p.allowStamp = record.Flags&model.On != 0, saved
			}
		case recordTouch: // the last edit of a service
			d.ensureService(record.Service)
			if current := &d.serviceEdits[record.Service]; record.Index >= current.index {
				*current = saved
			}
		case recordIdentity: // the last edit of a router's identity
			if current := &d.router(record.Router).identity; record.Index >= current.index {
				*current = saved
			}
		}
	}
}

package controller

import (
	"math"
	"slices"

	"gyre/model"
	"gyre/model/raftlog"
	"gyre/sim"
)

// snapshot is a copy of the database after an index. It never changes.
type snapshot struct {
	applied uint64
	rows    []row // ordered by index
	routers []routerRows
	touched []stamp
	fences  []fenced // ascending by id
	drained drainedSet
	notices []deleteNotice
	members savedMembers
}

// Canon implements sim.Canonical. It writes the snapshot's rows and policies to a state fingerprint. A trace shows
// only the index and the number of rows.
func (s *snapshot) Canon(c *sim.Canon) {
	c.Count("snapshot", s.applied, s.applied)
	c.Int("rows", int64(len(s.rows)))
	if c.Rendering() {
		return
	}
	for i := range s.rows {
		row := &s.rows[i]
		c.Ref("", model.ClassTerm, uint64(row.term))
		c.Ref("", model.ClassService, uint64(row.service))
		c.Node("", row.router)
		row.values.Canon(c)
	}
	for i := range s.routers {
		for k := range s.routers[i].policies {
			policy := &s.routers[i].policies[k]
			c.Ref("", model.ClassService, uint64(policy.service))
			c.Int("", int64(policy.maxTerminators))
			c.Flag("", policy.allowed)
		}
	}
}

// Snapshot implements raftlog.Host. It returns a copy of the database that later entries do not change, with the
// rows in the order of their creation.
func (c *controller) Snapshot() raftlog.Snapshot {
	d := &c.db
	s := &snapshot{applied: d.applied, touched: slices.Clone(d.serviceEdits), fences: d.fences.list(), drained: d.drained}
	s.notices, s.members = slices.Clone(c.notices), c.membersOfSnapshot()
	s.rows = make([]row, 0, len(d.rowByTerm))
	for i := range d.byRouter {
		stored := d.byRouter[i]
		for r := range d.rowsOf(&stored) {
			s.rows = append(s.rows, *r)
		}
		stored.policies = slices.Clone(stored.policies)
		s.routers = append(s.routers, stored)
	}
	slices.SortFunc(s.rows, func(a, b row) int { return int(a.index) - int(b.index) })
	return s
}

// Restore replaces the database by a raft snapshot that covers the log up to index, and resets the state derived from
// the database. From ziti-1.1.8 on, a running controller then restarts itself, as Restore in OpenZiti's
// controller/raft/fsm.go does.
func (c *controller) Restore(index uint64, from raftlog.Snapshot) {
	snap, ok := from.(*snapshot)
	sim.Assert(ok, "restore of a foreign snapshot")
	sim.Assert(snap.applied <= index, "snapshot at %d holds %d", index, snap.applied)
	oldRowKeys, oldPolicyKeys := c.rowKeys(), c.policyKeys()
	if snap.applied != index { // Snapshots are shared and immutable, so adjust the index in a copy.
		later := *snap
		later.applied = index
		snap = &later
	}
	c.installSnapshot(snap, oldRowKeys, oldPolicyKeys)

	// The snapshot may lack any row that is queued for deletion, so all of them must be checked again.
	allQueued := c.validator.deletes.peek(math.MaxInt64)
	c.validator.deletes.maybeGone = append(c.validator.deletes.maybeGone[:0], allQueued...)
	c.lastCommandIndex = index
	c.resetModels() // the changes of the data model that are streamed to routers
	if c.gossip != nil {
		c.gossip.Review(anyService) // the policies may have changed
	}
	if c.profile.restartsAfterRestore && c.booted {
		c.out.Arm(timerRestart, c.params.RestartSelf)
	}
}

// rowKeys returns the disk keys of all records of terminators, so that they can be erased before a snapshot is
// installed.
func (c *controller) rowKeys() (keys []uint64) {
	for i := range c.db.rows {
		if term := c.db.rows[i].term; term != noTerminator {
			keys = append(keys, uint64(term))
		}
	}
	// A terminator that existed at the start of the run keeps a record after it was deleted.
	for i := range c.cfg.Genesis {
		if e := &c.cfg.Genesis[i]; e.Verb == model.CreateTerm && c.db.find(e.Term) == nil {
			keys = append(keys, uint64(e.Term))
		}
	}
	return keys
}

// policyKeys returns the disk keys of everything but terminators that must be erased before a snapshot is installed:
// the last edit of each router's identity, the two policies for each of its services, and the last edit of each
// service. Each of these is stored in two records (sides), which are written in turn for crash safety.
func (c *controller) policyKeys() (keys []uint64) {
	const sides uint8 = 2
	const noService = 0
	for i, id := range c.cfg.Identities() {
		for side := range sides {
			keys = append(keys, slotOf(recordIdentity, id, noService, side))
			for _, p := range c.db.byRouter[i].policies {
				keys = append(keys, slotOf(recordBind, id, p.service, side), slotOf(recordRule, id, p.service, side))
			}
		}
	}
	const noRouter = 0
	for service := range c.db.serviceEdits {
		for side := range sides {
			keys = append(keys, slotOf(recordTouch, noRouter, model.ServiceID(service), side))
		}
	}
	return keys
}

// installSnapshot replaces the database, in memory and on disk, by a raft snapshot. oldRowKeys and oldPolicyKeys
// are the disk records to erase. To be crash-safe, it first saves the whole snapshot as one record (slotBase), and
// erases that record last. If a restart finds the record, the snapshot is installed again.
func (c *controller) installSnapshot(snap *snapshot, oldRowKeys, oldPolicyKeys []uint64) {
	c.out.Save(fileMeta, slotBase, model.Msg{Kind: model.Record, Index: snap.applied, Body: snap})
	for _, slot := range oldRowKeys {
		c.out.Erase(fileRows, slot)
	}
	for _, slot := range oldPolicyKeys {
		c.out.Erase(filePolicies, slot)
	}
	c.rebuildDB(snap)
	c.saveApplied() // commits the new records
	c.out.Note(model.Msg{Kind: model.NoteRestore, Index: snap.applied, Body: c.db.contents(c)})
	c.out.Erase(fileMeta, slotBase)
}

// rebuildDB replaces the database in memory by the contents of a snapshot, and saves each part to disk.
func (c *controller) rebuildDB(snap *snapshot) {
	database := &c.db
	database.init(c.cfg.Identities(), c.nodeIndex)
	// From now on the records on disk are the whole state, and no longer add to the run's initial entries (the genesis).
	database.replacesGenesis = true
	database.applied = snap.applied
	database.serviceEdits = slices.Clone(snap.touched)
	database.byService = make([][]rowRef, len(database.serviceEdits))
	for i := range snap.rows {
		database.insert(snap.rows[i])
		c.saveRow(&snap.rows[i], notDeleted)
	}
	c.installPolicies(snap)
	c.installFences(snap.fences)    // the fencing tokens of the reference algorithm
	database.drained = snap.drained // the terminators that clients are to choose last
	c.saveDrained(database.drained)
	c.saveMembers(snap.members)
	c.installNotices(snap.notices) // the deletes by operators that routers are told of
}

// installPolicies copies each router's policies from a snapshot and saves them, together with the log index of the last
// edit (the stamp) of each identity and service.
func (c *controller) installPolicies(snap *snapshot) {
	const noService, noRouter = 0, 0
	for i, id := range c.cfg.Identities() {
		stored := &c.db.byRouter[i]
		stored.identity = snap.routers[i].identity
		c.saveStamp(recordIdentity, id, noService, stored.identity)
		stored.policies = slices.Clone(snap.routers[i].policies)
		for k := range stored.policies {
			c.savePolicy(id, &stored.policies[k], bothParts)
		}
	}
	for service, lastEdit := range c.db.serviceEdits {
		c.saveStamp(recordTouch, noRouter, model.ServiceID(service), lastEdit)
	}
}

// contents returns all rows and policies, so that the checker can compare a restored database with the log.
func (d *db) contents(c *controller) *model.Rows {
	list := &model.Rows{Rows: make([]model.Row, 0, len(d.rowByTerm))}
	identities := c.cfg.Identities()
	for i := range d.byRouter {
		stored := &d.byRouter[i]
		for r := range d.rowsOf(stored) {
			list.Rows = append(list.Rows, model.Row{Term: r.term, Service: r.service, Router: r.router, N: r.ordinal,
				Values: r.values.now})
		}
		for k := range stored.policies {
			p := &stored.policies[k]
			list.Rules = append(list.Rules, model.Rule{
				Service: p.service, Router: identities[i], N: p.maxTerminators, Allowed: p.allowed,
			})
		}
	}
	return list
}

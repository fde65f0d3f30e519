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
		r := &s.rows[i]
		c.Ref("", model.ClassTerm, uint64(r.term))
		c.Ref("", model.ClassService, uint64(r.service))
		c.Node("", r.router)
	}
	for i := range s.routers {
		for k := range s.routers[i].policies {
			p := &s.routers[i].policies[k]
			c.Ref("", model.ClassService, uint64(p.service))
			c.Int("", int64(p.n))
			c.Flag("", p.allowed)
		}
	}
}

// Snapshot implements raftlog.Host. It returns a copy of the database that later entries do not change, with the
// rows in the order of their creation.
func (c *controller) Snapshot() raftlog.Snapshot {
	d := &c.db
	s := &snapshot{applied: d.applied, touched: slices.Clone(d.touched), fences: d.fences.list(), drained: d.drained}
	s.rows = make([]row, 0, len(d.rowByTerm))
	for i := range d.byRouter {
		of := d.byRouter[i]
		for k := of.first; k != 0; k = d.rows[k].next {
			s.rows = append(s.rows, d.rows[k])
		}
		of.policies = slices.Clone(of.policies)
		s.routers = append(s.routers, of)
	}
	slices.SortFunc(s.rows, func(a, b row) int { return int(a.index) - int(b.index) })
	return s
}

// Restore replaces the database by a raft snapshot that covers the log up to index, and resets the state derived
// from the database. From ziti-1.1.8 on the process then restarts (controller/raft/fsm.go Restore with
// restartSelf; HEAD).
func (c *controller) Restore(index uint64, from raftlog.Snapshot) {
	s, ok := from.(*snapshot)
	sim.Assert(ok, "restore of a foreign snapshot")
	sim.Assert(s.applied <= index, "snapshot at %d holds %d", index, s.applied)
	rows, policies := c.diskSlots()
	if s.applied != index {
		later := *s
		later.applied = index
		s = &later
	}
	c.installSnapshot(s, rows, policies)
	// The snapshot may lack any row that is queued for deletion, so all of them must be checked again.
	c.validator.deletes.maybeGone = append(c.validator.deletes.maybeGone[:0], c.validator.deletes.peek(math.MaxInt64)...)
	c.commands = index
	c.resetModels()
	if c.gossip != nil {
		// Check the gossiped terminators of all services (0) against the new policies.
		c.gossip.Review(0)
	}
	if c.profile.restartsAfterRestore && c.booted {
		c.out.Arm(timerRestart, c.params.RestartSelf)
	}
}

// diskSlots returns the disk keys (slots) of all records of terminators and policies, so that they can be erased
// before a snapshot is installed. Each policy has two records, side 0 and side 1, which are written in turn for
// crash safety.
func (c *controller) diskSlots() (rows, policies []uint64) {
	d := &c.db
	for i := 1; i < len(d.rows); i++ {
		if d.rows[i].term != 0 {
			rows = append(rows, uint64(d.rows[i].term))
		}
	}
	// The genesis is the content with which the database starts the run. Its deleted rows keep a record on disk.
	for i := range c.cfg.Genesis {
		if e := &c.cfg.Genesis[i]; e.Verb == model.CreateTerm && d.rowByTerm[e.Term] == 0 {
			rows = append(rows, uint64(e.Term))
		}
	}
	for i, id := range c.cfg.Identities() {
		for side := range uint8(2) {
			policies = append(policies, slotOf(recordIdentity, id, 0, side))
			for k := range d.byRouter[i].policies {
				service := d.byRouter[i].policies[k].service
				policies = append(policies, slotOf(recordBind, id, service, side), slotOf(recordRule, id, service, side))
			}
		}
	}
	for service := range d.touched {
		for side := range uint8(2) {
			policies = append(policies, slotOf(recordTouch, 0, model.ServiceID(service), side))
		}
	}
	return rows, policies
}

// installSnapshot replaces the database, in memory and on disk, by a raft snapshot. oldRowKeys and oldPolicyKeys
// are the disk records to erase. To be crash-safe, it first saves the whole snapshot as one record (slotBase), and
// erases that record last. If a restart finds the record, the snapshot is installed again.
func (c *controller) installSnapshot(snap *snapshot, oldRowKeys, oldPolicyKeys []uint64) {
	database := &c.db
	c.out.Save(fileMeta, slotBase, model.Msg{Kind: model.Record, Index: snap.applied, Body: snap})
	for _, slot := range oldRowKeys {
		c.out.Erase(fileRows, slot)
	}
	for _, slot := range oldPolicyKeys {
		c.out.Erase(filePolicies, slot)
	}
	database.init(c.cfg.Identities(), c.nodeIndex)
	// From now on the records on disk are the whole state, and no longer add to the initial entries.
	database.full = true
	database.applied = snap.applied
	database.touched = slices.Clone(snap.touched)
	database.counts = make([]int32, len(database.touched))
	for i := range snap.rows {
		database.insert(snap.rows[i])
		c.saveRow(&snap.rows[i], 0)
	}
	for i, id := range c.cfg.Identities() {
		stored := &database.byRouter[i]
		stored.identity = snap.routers[i].identity
		c.saveStamp(recordIdentity, id, 0, stored.identity)
		stored.policies = slices.Clone(snap.routers[i].policies)
		for k := range stored.policies {
			c.savePolicy(id, &stored.policies[k], 0)
		}
	}
	for service, t := range database.touched {
		c.saveStamp(recordTouch, 0, model.ServiceID(service), t)
	}
	c.installFences(snap.fences)
	database.drained = snap.drained
	c.saveDrained(database.drained)
	c.saveApplied()
	c.out.Note(model.Msg{Kind: model.NoteRestore, Index: snap.applied, Body: c.db.contents(c)})
	c.out.Erase(fileMeta, slotBase)
}

// contents returns all rows and policies, so that the checker can compare a restored database with the log.
func (d *db) contents(c *controller) *model.Rows {
	list := &model.Rows{Rows: make([]model.Row, 0, len(d.rowByTerm))}
	identities := c.cfg.Identities()
	for i := range d.byRouter {
		stored := &d.byRouter[i]
		for k := stored.first; k != 0; k = d.rows[k].next {
			r := &d.rows[k]
			list.Rows = append(list.Rows, model.Row{Term: r.term, Service: r.service, Router: r.router, N: r.n})
		}
		for k := range stored.policies {
			p := &stored.policies[k]
			list.Rules = append(list.Rules, model.Rule{
				Service: p.service, Router: identities[i], N: p.n, Allowed: p.allowed,
			})
		}
	}
	return list
}

package controller

import (
	"gyre/internal/zitibase/attr"
	"gyre/model"
	"gyre/sim"
)

// rowValues are the cost, precedence and peer data of a row. A row has only one record on disk, so it also keeps what
// a restart needs to undo an update that was saved and not committed.
type rowValues struct {
	now, before attr.Values
	changedAt   uint64 // log index of the entry that has replaced before; 0 if the row has the values of its create
}

// Canon implements sim.Canonical for the record of a row.
func (v *rowValues) Canon(c *sim.Canon) { v.now.Canon(c) }

// set changes the values by the log entry at index.
func (v *rowValues) set(index uint64, to attr.Values) {
	if to != v.now {
		*v = rowValues{now: to, before: v.now, changedAt: index}
	}
}

// rollBack undoes a change that is newer than the last commit. The log will apply it again.
func (v *rowValues) rollBack(applied uint64) {
	if v.changedAt > applied {
		*v = rowValues{now: v.before}
	}
}

// update applies a raft entry that updates a terminator. As TerminatorManager.ApplyUpdate (controller/model) does, it
// writes only the fields that the entry names, and fails if the row is gone.
func (d *db) update(index uint64, e *model.Entry) model.Code {
	r := d.find(e.Term)
	if r == nil {
		return model.NotFound
	}
	r.values.set(index, r.values.now.With(e.Update))
	return model.OK
}

// updateEntry returns the entry that makes an update for a router's request m.
func (c *controller) updateEntry(m *model.Msg, u attr.Update) *model.Entry {
	return &model.Entry{Verb: model.UpdateTerm, Origin: model.ByRouter, Term: m.Term, Service: m.Service, N: m.N,
		Router: m.Router, Source: c.self, Update: u}
}

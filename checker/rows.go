package checker

import (
	"gyre/checker/internal/property"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// This file handles the changes of rows and entries.

// handleApply handles a controller's note that it applied a log entry. Only the first controller to apply an entry
// changes the state of the cluster.
func (c *Checker) handleApply(s sim.Stamp, note *model.Msg) {
	prevIndex := c.view.Log.Index()
	c.lastApplyStep = s.Step
	newEntry := c.view.Log.Apply(note) // nil if another controller has applied the entry before
	var changes []ledger.Fact
	if newEntry != nil {
		changes = c.view.Log.Facts() // what Apply has just changed
		c.view.Wrote(newEntry)
	}
	// The linearizability checker and the properties hear of every apply.
	c.run.Linear.Applied(s, note, changes)
	c.dispatch(property.Event{Kind: property.Applied, Stamp: s, Msg: note, Index: prevIndex})
	if _, isEntry := note.Body.(*model.Entry); isEntry {
		c.run.Members.Applied(s.Node, note.Index, s.At)
	}
	if newEntry != nil {
		c.run.Causes.Applied(newEntry)
		c.applyFacts(s, newEntry, note.Code)
	} else {
		c.run.Causes.AppliedAgain(s, note)
	}
}

// applyFacts updates the cluster state with each change that log entry e made: created database rows, deleted rows and
// policies. It counts the operations that changed nothing.
func (c *Checker) applyFacts(s sim.Stamp, e *model.Entry, code model.Code) {
	for _, f := range c.view.Log.Facts() {
		switch f.Kind {
		case ledger.Created:
			c.handleCreate(s, &f, false)
		case ledger.Deleted:
			c.handleDelete(s, e, &f)
		case ledger.Ruled:
			c.handlePolicyChange(s, &f)
		case ledger.Nothing, ledger.Renewed, ledger.Updated:
			if !f.Changes() {
				c.view.History.NoOps++
				c.countNeedless(f.Row.Term, e.Origin)
			}
			if f.Kind == ledger.Updated || f.Changes() {
				c.view.Updated(f.Row.Term)
				c.handleRewrite(property.RowUpdated, s, e, f.Row.Term)
			} else if f.Kind == ledger.Renewed {
				c.handleRewrite(property.RowRepeated, s, e, f.Row.Term)
			} else if e.Verb != model.CreateTerm && e.Verb != model.UpdateTerm && code == model.OK {
				c.handleRepeatedDelete(s, e, f.Row.Term)
			}
		}
	}
}

// handleCreate adds a terminator's new database row to the cluster state and dispatches rowCreated to the
// properties. If the row should not exist, for example because it is a duplicate, it dispatches placeWentWrong
// first.
func (c *Checker) handleCreate(s sim.Stamp, f *ledger.Fact, isRevealed bool) {
	i, wentWrong := c.view.Create(&f.Row)
	if i < 0 {
		return
	}
	t := &c.view.Terms[i]
	c.run.Causes.Created(s, t, isRevealed)
	c.view.History.Creates++
	if wentWrong {
		c.dispatch(property.Event{Kind: property.PlaceWentWrong, Stamp: s, Term: t, Place: t.Place, How: verdict.RowAppeared})
	}
	c.dispatch(property.Event{Kind: property.RowCreated, Stamp: s, Term: t, Place: t.Place})
}

// handleRewrite tells the properties that a log entry has written a row that exists.
func (c *Checker) handleRewrite(kind property.EventKind, s sim.Stamp, entry *model.Entry, id model.TermID) {
	if i := c.view.Term(id); i >= 0 && c.view.Terms[i].Row {
		t := &c.view.Terms[i]
		c.dispatch(property.Event{Kind: kind, Stamp: s, Term: t, Place: t.Place, Entry: entry})
	}
}

// handleRepeatedDelete tells the properties that a log entry has deleted a row that was gone.
func (c *Checker) handleRepeatedDelete(s sim.Stamp, entry *model.Entry, id model.TermID) {
	if place, ok := c.view.PlaceOfRow(id); ok {
		c.dispatch(property.Event{Kind: property.RowRepeated, Stamp: s, Term: &view.Term{ID: id}, Place: place, Entry: entry})
	}
}

// handleDelete handles the deletion of a terminator's database row by a log entry. It removes the row from the
// checker's view of the cluster, and notifies the properties before and after. A terminator that is also spread by
// gossip stays for as long as some controller lists it. An operator's delete counts as an outside event, like a fault,
// so the time allowed for converging starts again.
func (c *Checker) handleDelete(s sim.Stamp, entry *model.Entry, fact *ledger.Fact) {
	i := c.view.Term(fact.Row.Term)
	if i < 0 || !c.view.Terms[i].Row {
		return // the row's router is not part of this cluster
	}
	t := &c.view.Terms[i]
	if c.view.Gossiped(t.ID) {
		// t.At is the index of t in the view.
		c.view.Delete(t.At) // This keeps the row, and only updates through which controllers it is reachable.
		return
	}
	if entry.Origin == model.ByOperator && !c.isRepeatedDelete(t.ID) {
		c.view.Clock.Record(c.run.ScopeOf(t.Place), s.At) // It takes effect only now, after the command.
		c.afterOutsideEvent(s.At)
	}
	c.dispatch(property.Event{Kind: property.RowDeleting, Stamp: s, Term: t, Place: t.Place, Entry: entry})
	c.view.History.CountDelete(t.At, entry.Origin)
	c.countUnprompted(t, entry.Origin)
	wasServing := c.servesAlone(t)
	wentWrong := c.view.Delete(t.At)
	if wentWrong || wasServing { // the router's slot for this terminator has left the desired state
		c.dispatch(property.Event{Kind: property.PlaceWentWrong, Stamp: s, Term: t, Place: t.Place, How: verdict.RowDeleted})
	}
	c.dispatch(property.Event{Kind: property.RowDeleted, Stamp: s, Term: t, Place: t.Place, Entry: entry})
}

// servesAlone reports whether t is the only hosted row of a wanted place. To lose it is damage, even if an orphan has
// kept the place from being right.
func (c *Checker) servesAlone(t *view.Term) bool {
	return c.view.Hosts(t) && c.view.Places[t.Place].Want == ledger.Wanted && c.view.Places[t.Place].Hosted == 1
}

// isRepeatedDelete records an operator's delete of a terminator, and reports whether the scenario has done nothing
// since the last one. Gossip may bring a row back, which the old tombstone then removes again.
func (c *Checker) isRepeatedDelete(id model.TermID) bool {
	if c.view.Gossip == nil {
		return false
	}
	causes, wasDeleted := c.causesAtDelete[id]
	c.causesAtDelete[id] = c.causes
	return wasDeleted && causes == c.causes
}

// handleEntryState handles a router's report m that a terminator has changed state in its registry, the router's own
// table of what it hosts. It updates the checker's view of the cluster and notifies the properties.
func (c *Checker) handleEntryState(s sim.Stamp, m *model.Msg) {
	c.dispatch(property.Event{Kind: property.EntryNoted, Stamp: s, Msg: m})
	// Noted looks the terminator up; Enter, below, stores its new state.
	i := c.view.Noted(s.Node, m)
	if i < 0 { // the report is to be ignored
		return
	}
	t := &c.view.Terms[i]
	c.run.Causes.EntryChanging(s, t, m)
	if m.State == model.Establishing && t.State != model.Establishing {
		c.run.History.Attempts++
	}
	wasServing := c.servesAlone(t)
	wentWrong := c.view.Enter(i, s, m)
	if wentWrong || wasServing && !c.view.Hosts(t) {
		c.dispatch(property.Event{Kind: property.PlaceWentWrong, Stamp: s, Term: t, Place: t.Place, How: verdict.EntryLeft})
	}
}

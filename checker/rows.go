package checker

import (
	"gyre/checker/internal/clock"
	"gyre/checker/ledger"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// This file tracks how rows are created and deleted, and which step first decides to undo each of them.

// queuedDelete is a delete that a controller has decided on after a validation and not applied yet.
type queuedDelete struct {
	step uint64
	at   sim.Time
	node sim.NodeID
}

// handleApply handles a controller's note that it applied a log entry. Only the first controller to apply an entry
// changes the state of the cluster.
func (c *Checker) handleApply(s sim.Stamp, note *model.Msg) {
	prevIndex := c.view.Log.Index()
	c.gossip.lastApplyStep = s.Step
	newEntry := c.view.Log.Apply(note) // nil if another controller has applied the entry before
	var changes []ledger.Fact
	if newEntry != nil {
		changes = c.view.Log.Facts() // what Apply has just changed
	}
	// The linearizability checker and the properties hear of every apply.
	c.linear.Applied(s, note, changes)
	c.dispatch(event{kind: applied, stamp: s, msg: note, index: prevIndex})
	if newEntry != nil {
		c.applyFacts(s, newEntry)
	} else {
		c.recordRepeatedCreate(s, note)
	}
}

// recordRepeatedCreate adds the step s to the history of a terminator if another controller applies its create there.
// That controller may react to the new row by deleting it, and an explanation then leads back to this step.
func (c *Checker) recordRepeatedCreate(s sim.Stamp, note *model.Msg) {
	if e, ok := note.Body.(*model.Entry); ok && e.Verb == model.CreateTerm {
		// t.Created is the log index of the row's create; an id may have been created more than once.
		if t := c.row(e.Term); t != nil && t.Created == note.Index {
			c.history(t).addCreateStep(s.Step)
		}
	}
}

// applyFacts updates the cluster state with each change that log entry e made: created database rows, deleted rows and
// policies. It counts the operations that changed nothing.
func (c *Checker) applyFacts(s sim.Stamp, e *model.Entry) {
	for _, f := range c.view.Log.Facts() {
		switch f.Kind {
		case ledger.Created:
			c.handleCreate(s, &f)
		case ledger.Deleted:
			c.handleDelete(s, e, &f)
		case ledger.Ruled:
			c.handlePolicyChange(s, &f)
		case ledger.Nothing, ledger.Renewed:
			c.view.History.NoOps++
		}
	}
}

// handleCreate adds a terminator's new database row to the cluster state and dispatches rowCreated to the
// properties. If the row should not exist, for example because it is a duplicate, it dispatches placeWentWrong
// first.
func (c *Checker) handleCreate(s sim.Stamp, f *ledger.Fact) {
	i, wentWrong := c.view.Create(&f.Row)
	if i < 0 {
		return
	}
	t := &c.view.Terms[i]
	history := c.history(t)
	// The history lets a later delete be traced back to this create.
	*history = rowHistory{undo: undo{createdAt: s.At, createStep: s.Step, outsideEventsAtCreate: c.outsideEvents}}
	history.addCreateStep(s.Step)
	c.view.History.Creates++
	if wentWrong {
		c.dispatch(event{kind: placeWentWrong, stamp: s, term: t, place: t.Place, how: verdict.RowAppeared})
	}
	c.dispatch(event{kind: rowCreated, stamp: s, term: t, place: t.Place})
}

// handleDelete handles the deletion of a terminator's database row by a log entry. It removes the row from the
// checker's view of the cluster, and notifies the properties before and after. A terminator that is also spread by
// gossip stays for as long as some controller lists it. An operator's delete counts as an outside event, like a fault,
// so the time allowed for converging starts again.
func (c *Checker) handleDelete(s sim.Stamp, entry *model.Entry, fact *ledger.Fact) {
	t := c.row(fact.Row.Term)
	if t == nil {
		return // the row's router is not part of this cluster
	}
	if c.view.Gossiped(t.ID) {
		// t.At is the index of t in the view.
		c.view.Delete(t.At) // This keeps the row, and only updates through which controllers it is reachable.
		return
	}
	if entry.Origin == model.ByOperator {
		c.view.Clock.Record(c.scopeOf(t.Place), clock.Fault, s.At) // It takes effect only now, after the command.
		c.afterOutsideEvent(s.At)
	}
	c.dispatch(event{kind: rowDeleting, stamp: s, term: t, place: t.Place, entry: entry})
	c.view.History.CountDelete(t.At, entry.Origin)
	wentWrong := c.view.Delete(t.At)
	if wentWrong { // the router's slot for this terminator has left the desired state
		c.dispatch(event{kind: placeWentWrong, stamp: s, term: t, place: t.Place, how: verdict.RowDeleted})
	}
	c.dispatch(event{kind: rowDeleted, stamp: s, term: t, place: t.Place, entry: entry})
}

// handleEntryState handles a router's report m that a terminator has changed state in its registry, the router's own
// table of what it hosts. It updates the checker's view of the cluster and notifies the properties.
func (c *Checker) handleEntryState(s sim.Stamp, m *model.Msg) {
	c.gossip.lastRegistryChange = s.At
	if router := c.view.Router(s.Node); router >= 0 {
		c.registryChanged[router] = s.At
	}
	c.dispatch(event{kind: entryNoted, stamp: s, msg: m})
	// Noted looks the terminator up; Enter, below, stores its new state.
	i := c.view.Noted(s.Node, m)
	if i < 0 { // the report is to be ignored
		return
	}
	t := &c.view.Terms[i]
	c.trackHostingDecision(s, t, m.State)
	if m.State == model.Establishing && t.State != model.Establishing {
		c.establishAttempts++
	}
	wentWrong := c.view.Enter(i, s, m)
	if wentWrong { // the router's slot for this terminator has left the desired state
		c.dispatch(event{kind: placeWentWrong, stamp: s, term: t, place: t.Place, how: verdict.EntryLeft})
	}
}

// trackHostingDecision records why terminator t will be deleted, if its router stops hosting it by entering newState.
// That tells a terminator which undoes its own create from one that a change of policy has withdrawn.
func (c *Checker) trackHostingDecision(s sim.Stamp, t *view.Term, newState model.State) {
	hostedBefore, hostedNow := t.Live, newState == model.Establishing || newState == model.Established
	stopsHosting, inDatabase := hostedBefore && !hostedNow, t.Row
	if stopsHosting && inDatabase {
		c.recordUndo(s, t, verdict.DroppedEntry) // This step is the decision to delete the row.
	}
	switch {
	case hostedNow || newState == model.Absent: // No delete is pending any more.
		delete(c.withdrawn, t.ID)
	case stopsHosting && !inDatabase && c.steps.followsPolicyChange(s.Step):
		c.withdrawn[t.ID] = true // If its create is still under way, that is not the cause of the coming delete.
	}
}

// row returns the term of a terminator that has a row, or nil.
func (c *Checker) row(id model.TermID) *view.Term {
	if i := c.view.Term(id); i >= 0 && c.view.Terms[i].Row {
		return &c.view.Terms[i]
	}
	return nil
}

// Sentinels for a violation or problem that concerns no particular terminator.
const (
	noPlace int32        = -1 // in place of an index into View.Places
	noTerm  model.TermID = 0
)

// createForbidden reports whether the service of a place is bound to its router, but policies forbid creating its row.
func (c *Checker) createForbidden(place int32) bool {
	return c.view.Places[place].Want == ledger.Tolerated
}

// routerConnected reports whether the router of a place is connected. Nothing is expected of one that is not.
func (c *Checker) routerConnected(place int32) bool {
	return c.view.Routers[c.view.Places[place].Owner].Connected()
}

// rowHistory is what the checker remembers of a row besides its state.
type rowHistory struct {
	queuedDelete queuedDelete // a delete that a controller has queued after a validation
	undo                      // how the row was created, and who first decided to undo it
}

// history returns the history of a row, growing the table as needed.
func (c *Checker) history(t *view.Term) *rowHistory {
	for int(t.At) >= len(c.histories) {
		c.histories = append(c.histories, rowHistory{})
	}
	return &c.histories[t.At]
}

// recordUndoByID calls recordUndo if the terminator has a row.
func (c *Checker) recordUndoByID(s sim.Stamp, id model.TermID, by verdict.Decision) {
	if t := c.row(id); t != nil {
		c.recordUndo(s, t, by)
	}
}

// recordUndo records that step s has decided to delete the database row of t, and in which way (by). Only the first
// such decision counts. It also finds out whether the row's own create caused the decision, which is the mark of a
// terminator that is created and deleted over and over.
func (c *Checker) recordUndo(s sim.Stamp, t *view.Term, by verdict.Decision) {
	history := c.history(t)
	if alreadyDecided := history.decisionStep != 0; alreadyDecided {
		return
	}
	history.decisionStep, history.by = s.Step, by
	if c.withdrawn[t.ID] {
		return // A change of policy is the cause. The delete has merely waited for the answer to the create.
	}
	history.causality = c.steps.traceToCreate(s.Step, t.ID, &history.undo)
	// After an outside event, a path through a ticker counts only if the terminator has undone itself before.
	if history.causality.viaTicker && c.disturbedSinceCreate(t) && !c.spin.hasUndone(t.Place) {
		history.causality = causality{}
	}
}

// disturbedSinceCreate reports whether an outside event has reached t since its row was created.
func (c *Checker) disturbedSinceCreate(t *view.Term) bool {
	return c.phaseOf(t.Place).Event > c.history(t).outsideEventsAtCreate
}

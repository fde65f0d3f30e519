package cause

import (
	"gyre/checker/internal/history"
	"gyre/checker/internal/scope"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// A Tracker follows the causes in one run.
type Tracker struct {
	// LastActivity is the newest step that has concerned a terminator or a process. The explanation of a missed deadline
	// begins there.
	LastActivity uint64

	view  *view.View
	steps steps
	rows  []Row // indexed like View.Terms
	// withdrawn has the terminators that their routers have given up for an edit or for their programs, before they had
	// a row. The value is set for an edit.
	withdrawn map[model.TermID]bool
	undone    map[int32]bool // the places that have undone themselves
	edits     edits
	orders    dropOrders
	// hostedSince has the step in which a router has begun to host each terminator that it hosts.
	hostedSince map[model.TermID]uint64
}

// A QueuedDelete is a delete that a controller has decided on after a validation, and not applied yet.
type QueuedDelete struct {
	Step uint64 // 0 if there is none
	At   sim.Time
	Node sim.NodeID
}

// New returns the tracker of a run.
func New(m *Memory, v *view.View) *Tracker {
	return &Tracker{
		view: v, steps: steps{Memory: m, unbinds: map[bindKey]uint64{}},
		withdrawn: map[model.TermID]bool{}, undone: map[int32]bool{},
		edits: newEdits(), orders: dropOrders{}, hostedSince: map[model.TermID]uint64{},
	}
}

// Of returns what is known of the causes of a row.
func (c *Tracker) Of(t *view.Term) *Row {
	for int(t.At) >= len(c.rows) {
		c.rows = append(c.rows, Row{})
	}
	return &c.rows[t.At]
}

// row returns a terminator if it has a row, and otherwise nil.
func (c *Tracker) row(id model.TermID) *view.Term {
	if i := c.view.Term(id); i >= 0 && c.view.Terms[i].Row {
		return &c.view.Terms[i]
	}
	return nil
}

// Step records the cause of a step. It must be called for every one.
func (c *Tracker) Step(s sim.Stamp, in *sim.Input[model.Msg]) { c.steps.add(s, in) }

// TimeOf returns the time of a step. It reports false if the step has been forgotten.
func (c *Tracker) TimeOf(step uint64) (sim.Time, bool) {
	if record := c.steps.find(step); record != nil {
		return record.at, true
	}
	return 0, false
}

// Delivered handles a message that has arrived. A later delete can be traced back to the step in which a router first
// learns that its create has succeeded.
func (c *Tracker) Delivered(s sim.Stamp, in *sim.Input[model.Msg]) {
	c.orders.delivered(s, in.Msg.Kind)
	switch m := &in.Msg; {
	case m.Kind == model.SDKBind:
		c.edits.bindDelivered(s, bindMessage{bindKey{in.Conn, m.Req}, m.Kind})
	case m.Kind == model.SDKUnbind:
		c.edits.bindDelivered(s, bindMessage{bindKey{in.Conn, m.Req}, m.Kind})
		delete(c.steps.unbinds, bindKey{in.Conn, m.Req})
	case m.Kind == model.ServiceList || m.Kind == model.DataState || m.Kind == model.ChangeSet:
		c.edits.delivered(s, m)
	case m.Kind == model.CreateReply && m.Code == model.OK:
		if t := c.row(m.Term); t != nil && c.Of(t).replyStep == 0 {
			c.Of(t).replyStep = s.Step
		}
	}
}

// Sent handles a message that a node sends.
func (c *Tracker) Sent(s sim.Stamp, e *sim.Effect[model.Msg]) {
	switch m := &e.Msg; m.Kind {
	case model.ListServices, model.Subscribe:
		c.edits.polls[s.Node] = m.Kind == model.ListServices
	case model.SDKBind:
		c.edits.bindSent(s, bindMessage{bindKey{e.Conn, m.Req}, m.Kind})
	case model.SDKUnbind:
		c.edits.bindSent(s, bindMessage{bindKey{e.Conn, m.Req}, m.Kind})
		c.steps.unbinds[bindKey{e.Conn, m.Req}] = s.Step
	case model.SDKInspected:
		c.steps.handleInspected(s.Step, bindKey{e.Conn, m.Req})
	case model.RemoveRequest:
		for id := range history.Terms(m) {
			if t := c.row(id); t != nil {
				c.recordUndo(s, s.Step, t, verdict.AskedRemove)
			}
		}
	}
}

// Created handles a new row. If a change of policy has revealed the row, a later delete is due to that change, and is
// not traced back to this step.
func (c *Tracker) Created(s sim.Stamp, t *view.Term, isRevealed bool) {
	*c.Of(t) = Row{CreatedAt: s.At, CreateStep: s.Step, outsideEventsAtCreate: c.view.Clock.Events()}
	if !isRevealed {
		c.Of(t).addCreateStep(s.Step)
	}
}

// AppliedAgain handles an entry that a further controller applies. That controller may react to a new row by deleting
// it.
func (c *Tracker) AppliedAgain(s sim.Stamp, note *model.Msg) {
	if e, ok := note.Body.(*model.Entry); ok && e.Verb == model.CreateTerm {
		// t.Created is the log index of the row's create; an id may have been created more than once.
		if t := c.row(e.Term); t != nil && t.Created == note.Index {
			c.Of(t).addCreateStep(s.Step)
		}
	}
}

// Exited handles the end of a process. The deletes that it had queued are lost with it.
func (c *Tracker) Exited(node sim.NodeID) {
	c.LastActivity = c.steps.newest + 1 // a crash comes between two steps
	delete(c.edits.polls, node)
	for i := range c.rows {
		if c.rows[i].Queued.Node == node {
			c.rows[i].Queued = QueuedDelete{}
		}
	}
}

// UndidItself reports whether the create of a row has caused the decision to delete it.
func (c *Tracker) UndidItself(id model.TermID) bool {
	t := c.row(id)
	return t != nil && c.Of(t).ByCreate
}

// MarkUndone records that a place has undone itself. From then on, a path through a ticker counts for it.
func (c *Tracker) MarkUndone(place int32) { c.undone[place] = true }

// EntryChanging records why terminator t will be deleted, if its router stops hosting it as its note says.
// That tells a terminator which undoes its own create from one that a change of policy has withdrawn.
func (c *Tracker) EntryChanging(s sim.Stamp, t *view.Term, note *model.Msg) {
	hostedBefore, hostedNow := t.Live, note.State == model.Establishing || note.State == model.Established
	stopsHosting, inDatabase := hostedBefore && !hostedNow, t.Row
	if stopsHosting && inDatabase {
		c.recordUndo(s, c.orders.causeOf(s, note.Code), t, verdict.DroppedEntry)
	}
	switch {
	case hostedNow:
		delete(c.withdrawn, t.ID)
	case stopsHosting && !inDatabase && c.followsEdit(s, t):
		c.withdrawn[t.ID] = true // If its create is still under way, that is not the cause of the coming delete.
	case stopsHosting && !inDatabase && t.ID.SDK() && (note.Code == model.WhyUnbind || note.Code == model.WhyChannel):
		c.withdrawn[t.ID] = false
	}
	if !hostedNow {
		delete(c.hostedSince, t.ID)
	} else if !hostedBefore {
		c.hostedSince[t.ID] = s.Step
	}
}

// followsEdit reports whether the present step handles an edit of t, or may carry out one that has come earlier.
func (c *Tracker) followsEdit(s sim.Stamp, t *view.Term) bool {
	return c.steps.followsPolicyChange(s.Step) || t.EntryPlace >= 0 &&
		(c.edits.arrivesIn(s, c.view.Places[t.EntryPlace].Service) || c.hasPendingEdit(t.ID, t.EntryPlace))
}

// recordUndo records that step s has decided to delete the database row of t, and in which way (by). Only the first
// such decision counts. It also finds out whether the row's own create caused the decision, which is the mark of a
// terminator that is created and deleted over and over. That walk begins at the step whose input s has acted on.
func (c *Tracker) recordUndo(s sim.Stamp, inputStep uint64, t *view.Term, by verdict.Decision) {
	history := c.Of(t)
	if alreadyDecided := history.DecisionStep != 0; alreadyDecided {
		return
	}
	history.DecisionStep, history.by = s.Step, by
	history.ByEdit = c.withdrawn[t.ID] || c.edits.arrivesIn(s, c.view.Places[t.Place].Service)
	if _, isWithdrawn := c.withdrawn[t.ID]; isWithdrawn {
		delete(c.withdrawn, t.ID)
		return // An edit or the program is the cause. The delete has merely waited for the answer to the create.
	}
	history.Causality = c.steps.traceToCreate(inputStep, t.ID, history)
	history.HasPendingEdit = c.hasPendingEdit(t.ID, t.Place)
	// After an outside event, a path through a ticker counts only if the terminator has undone itself before.
	if history.ViaTicker && c.DisturbedSinceCreate(t) && !c.undone[t.Place] {
		history.Causality = Causality{}
	}
}

// hasPendingEdit reports whether a router has learned of an edit of a terminator, and has kept hosting that since. An
// edit of a service is no concern of the terminators that a router hosts for programs.
func (c *Tracker) hasPendingEdit(id model.TermID, at int32) bool {
	place := c.view.Places[at].Place
	since, isHosted := c.hostedSince[id]
	return isHosted && place.Index < model.SDKIndex && c.edits.lastStep(place.Router, place.Service) > since
}

// DisturbedSinceCreate reports whether an outside event has reached t since its row was created.
func (c *Tracker) DisturbedSinceCreate(t *view.Term) bool {
	return c.view.Clock.Phase(scope.OfPlace(c.view.Places[t.Place].Place, &c.view.SDKs)).Event >
		c.Of(t).outsideEventsAtCreate
}

// DeleteQueued handles a controller's report that it has queued the delete of terminator id, because the router
// does not host it. That counts as a decision to delete the row. The first such report is remembered, so that a delete
// which stays in the queue can be found.
func (c *Tracker) DeleteQueued(s sim.Stamp, id model.TermID) {
	c.LastActivity = s.Step
	t := c.row(id)
	if t == nil {
		return
	}
	c.recordUndo(s, s.Step, t, verdict.QueuedDelete)
	if history := c.Of(t); history.Queued.Step == 0 {
		history.Queued = QueuedDelete{s.Step, s.At, s.Node}
	}
}

// Confirmed handles a router's answer to a validation. A controller no longer owes the delete that it has queued for a
// terminator which the router now confirms.
func (c *Tracker) Confirmed(controller sim.NodeID, answer *model.CheckList) {
	for _, check := range answer.Checks {
		if t := c.row(check.Term); t != nil && check.Valid && c.Of(t).Queued.Node == controller {
			c.Of(t).Queued = QueuedDelete{}
		}
	}
}

// Evidence returns the evidence of how a row is undone.
func (c *Tracker) Evidence(s sim.Stamp, t *view.Term, how verdict.Departure) verdict.Undo {
	u := c.Of(t)
	return verdict.Undo{
		Term: t.ID, Owner: c.view.Places[t.Place].Router, Created: u.CreateStep, Index: t.Created, Decided: u.DecisionStep,
		By:     u.by,
		Ticker: u.ViaTicker, Early: t.Deleting != 0 && t.Deleting < u.CreateStep, How: how, Applied: s.Step,
	}
}

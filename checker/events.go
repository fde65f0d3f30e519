package checker

import (
	"gyre/checker/internal/property"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// This file turns the inputs and effects of nodes into changes of the view, and into events for the properties.

// handleInput updates the cluster state for an input that is not background traffic, and dispatches the events
// that properties follow: process starts, requests and replies, closed connections and operator commands.
func (c *Checker) handleInput(s sim.Stamp, in *sim.Input[model.Msg]) {
	c.view.Arrived(s.Node, in)
	c.view.History.Input(in)
	c.run.Linear.Input(s, in)
	switch in.Kind {
	case sim.Boot:
		c.run.Causes.LastActivity, c.lastBusy = s.Step, s.At
		c.view.Boot(s.Node)
		c.run.Members.SetRunning(s.Node, true)
		if controller := c.run.Members.Member(s.Node); controller != nil {
			controller.Booted = s.At
		}
	case sim.Deliver:
		c.run.Causes.Delivered(s, in)
		switch in.Msg.Kind {
		case model.CreateReply, model.RemoveReply, model.CreateRequest, model.RemoveRequest, model.ValidateRequest:
			c.dispatch(property.Event{Kind: property.MessageArrived, Stamp: s, Msg: &in.Msg, Conn: in.Conn, Peer: in.From})
		case model.ValidateReply:
			if answer, ok := in.Msg.Body.(*model.CheckList); ok {
				c.run.Causes.Confirmed(s.Node, answer)
			}
		case model.Digest, model.GossipChange:
			c.handleGossip(s, in)
		case model.SDKClosed:
			c.dispatch(property.Event{Kind: property.BindClosed, Stamp: s, Msg: &in.Msg, Conn: in.Conn, Peer: in.From})
		}
	case sim.Down:
		// A validation request that came over the lost connection cannot be answered any more.
		c.dispatch(property.Event{Kind: property.ValidationClosed, Stamp: s, Conn: in.Conn})
	case sim.Command:
		if in.Msg.Kind == model.OpLookup {
			return // A read does not count as a disturbance.
		}
		if in.Msg.Kind == model.OpMember {
			c.run.Members.ChangeMembership(&in.Msg)
		}
		// Any other command is a disturbance. s.Root identifies it, so that it is counted only once.
		c.countCause(s.Root)
	}
}

// handleEffect handles something that a node did in a step, other than background traffic. Notes (a node's reports
// about its own state) update the cluster state; sends and closed connections become events for the properties.
func (c *Checker) handleEffect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	m := &e.Msg
	c.view.History.Effect(s.Node, e)
	// Every note but the statistics of a gossip store shows that the cluster is not idle.
	if e.Kind == sim.Note && m.Kind != model.NoteStore {
		c.lastBusy = s.At
	}
	// An applied log entry reaches the linearizability check through handleApply, together with what it changed.
	if e.Kind == sim.Note && m.Kind == model.NoteApplied {
		c.view.CaughtUpTo(s.Node, m.Index)
		c.handleApply(s, m)
		return
	}
	c.run.Linear.Effect(s, e)
	switch e.Kind {
	case sim.Send:
		c.run.Causes.Sent(s, e)
		c.view.Sent(s.Node, e)
		switch m.Kind {
		// A validation (a controller asks a router which terminators it hosts) is open until the router answers it, tries to,
		// or closes the connection.
		case model.ValidateReply:
			c.dispatch(property.Event{Kind: property.ValidationClosed, Stamp: s, Conn: e.Conn})
		case model.CtrlAddresses:
			c.view.Listed(m)
		case model.CreateRequest, model.RemoveRequest:
			c.dispatch(property.Event{Kind: property.RequestSent, Stamp: s, Msg: m})
		case model.UpdateRequest:
			c.notify(property.Event{Kind: property.UpdateSent, Stamp: s, Msg: m})
		case model.SDKBind:
			c.dispatch(property.Event{Kind: property.BindSent, Stamp: s, Msg: m, Conn: e.Conn})
		}
	case sim.Close:
		c.dispatch(property.Event{Kind: property.ValidationClosed, Stamp: s, Conn: e.Conn})
	case sim.Refused:
		if m.Kind == model.ValidateReply {
			c.dispatch(property.Event{Kind: property.ValidationClosed, Stamp: s, Conn: e.Conn})
		}
	case sim.Reply:
		c.view.Replied(e)
	case sim.Exit:
		c.handleExit(s.Node)
	case sim.Note:
		c.handleNote(s, m)
	}
}

// handleNote updates the cluster state from a note, which is a node's report about its internal state, and
// dispatches the matching event to the properties.
func (c *Checker) handleNote(s sim.Stamp, note *model.Msg) {
	switch note.Kind {
	case model.NoteState:
		c.handleEntryState(s, note)
	case model.NoteObject:
		if note.Code == model.WhyNewer {
			c.view.Rebound(note.Term)
		}
	// An operator's precedence "failed" (drained) was set on a terminator, or cleared.
	case model.NoteDrained:
		c.dispatch(property.Event{Kind: property.PrecedenceChanged, Stamp: s, Msg: note})
	case model.NoteValues:
		c.view.SetValues(s.Node, note)
		c.dispatch(property.Event{Kind: property.ValuesWanted, Stamp: s, Msg: note})
	case model.NoteShown, model.NoteHidden:
		c.handleVisibility(s, note)
	case model.NoteStore:
		c.handleStoreNote(s, note)
	case model.NoteChannel:
		c.view.Channel(s.Node, note)
		c.dispatch(property.Event{Kind: property.ConnectivityChanged, Peer: s.Node})
	case model.NoteListener:
		c.run.Causes.ListenerChanged(s)
		// A listener that changes which terminators should exist counts as an outside event.
		if changed := c.view.Listen(s.Node, note); changed {
			c.afterOutsideEvent(s.At)
		}
	// These notes change no state, but a violation at the end of the run cites the last step with any activity.
	case model.NoteWhy, model.NoteSession:
		c.run.Causes.LastActivity = s.Step
	case model.NoteDesired:
		c.run.Causes.DesiredChanged(s, note.Service)
	case model.NoteValidation:
		c.run.Causes.DeleteQueued(s, note.Term)
	case model.NoteGaveUp:
		if place := c.view.GiveUp(s.Node, note); place >= 0 {
			c.dispatch(property.Event{Kind: property.GaveUp, Stamp: s, Msg: note, Place: place})
		}
	// The router repeated a refused create note.N times, which the model did not simulate one by one.
	case model.NoteRefused:
		c.dispatch(property.Event{Kind: property.RefusalsSkipped, Stamp: s, Msg: note})
	case model.NoteLeader:
		c.view.Lead(s, note)
		c.dispatch(property.Event{Kind: property.ConnectivityChanged})
	case model.NoteRestore:
		c.view.CaughtUpTo(s.Node, note.Index)
		c.run.Members.Restored(s.Node, note.Index)
		c.dispatch(property.Event{Kind: property.Restored, Stamp: s, Msg: note})
	}
}

// handleExit handles the crash or exit of a process.
func (c *Checker) handleExit(node sim.NodeID) {
	c.run.Causes.Exited(node)
	c.dispatch(property.Event{Kind: property.ProcessEnded, Stamp: sim.Stamp{At: c.view.Now, Node: node}})
	c.view.Crash(node)
	c.view.History.Exited(node)
	c.run.Members.SetRunning(node, false)
}

// handlePolicyChange handles a change of policy. It takes effect some time after the command that asked for it, so it
// is an outside event of its own.
func (c *Checker) handlePolicyChange(s sim.Stamp, f *ledger.Fact) {
	if c.view.Rule(f) && f.Was != f.Now {
		c.view.History.SampleService(f.Row.Service)
		c.afterOutsideEvent(s.At)
	}
}

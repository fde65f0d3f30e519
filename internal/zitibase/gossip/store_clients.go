package gossip

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// This file has what clients and operators get from a Store. The branch has no code for this: model.Design has the
// choices.

// updateVisibility decides whether clients can see a gossiped terminator, and whether they choose it last (its
// precedence). A terminator is visible if it is not deleted (Dead), its service is known, the policies allow it (unless
// checking them is left to the router), and no other application uses its instance id.
func (s *Store) updateVisibility(stored *storedEntry) {
	visible := false
	if !stored.Dead {
		known, allowed := s.host.Policy(&stored.Entry)
		stored.serviceUnknown = !known
		permitted := allowed || s.design.Allowed == model.AllowedRouter
		visible = known && permitted && !s.instanceTaken(stored)
	}
	if visible != stored.visible {
		stored.visible = visible
		stored.drained = false // It is shown or hidden with the normal precedence, which is corrected below.
		s.noteVisibility(stored)
	}
	s.updatePrecedence(stored)
}

// noteVisibility tells the simulation's checker that a terminator has become visible or hidden.
func (s *Store) noteVisibility(stored *storedEntry) {
	note := model.Msg{Kind: model.NoteShown, Term: stored.Term, Service: stored.Service, N: stored.N, Router: stored.Owner}
	if !stored.visible {
		// To the checker, hiding is a delete, so say who caused it.
		note.Kind = model.NoteHidden
		note.Body = &model.Entry{Verb: model.DeleteTerms, Origin: stored.By, Source: stored.Maker}
	}
	s.host.Note(note)
}

// instanceTaken reports whether another program has the instance id of an entry. Today a controller checks that when it
// applies the create, so the log decides who was first (validateTerminatorIdentity in
// controller/model/create_terminator_cmd.go). Here each controller checks when the entry arrives.
func (s *Store) instanceTaken(h *storedEntry) bool {
	if s.design.Instances != model.InstancesShared || h.N < model.SDKIndex {
		return false
	}
	return slices.ContainsFunc(s.Shown(h.Service, matchAll),
		func(e Entry) bool { return e.N >= model.SDKIndex && e.N != h.N })
}

// updatePrecedence updates whether a visible terminator has OpenZiti's precedence "failed", with which clients
// choose it last, and emits an event for the simulation's checker if that has changed. A terminator has that
// precedence if an operator has drained it, according to the gossiped entry or the controller's database.
func (s *Store) updatePrecedence(stored *storedEntry) {
	failed := stored.visible && (stored.Drained || s.host.Drained(stored.Term))
	if failed == stored.drained {
		return
	}
	note := model.Msg{Kind: model.NoteDrained, Term: stored.Term}
	stored.drained = failed
	if failed {
		// The flag On means that the terminator is drained. Without it, the event says that it no longer is.
		note.Flags = model.On
	}
	s.host.Note(note)
}

// AskToDrain passes an operator's change of precedence to the router of the entries, if that is connected.
func (s *Store) AskToDrain(list []Entry) model.Code {
	o := s.stateOf(list[0].Owner)
	if !o.staleness.connected {
		return model.NoChannel
	}
	s.host.Send(o.router, entriesMsg(model.GossipDrain, list))
	return model.OK
}

// Review brings the gossiped terminators of a service, or of all services if service is 0, up to date after the raft
// log has changed policies or drained terminators. It always updates which terminators clients choose last (their
// precedence). Whether it also decides anew which ones clients can see depends on the design.
func (s *Store) Review(service model.ServiceID) {
	for i := range s.owners {
		for k := range s.owners[i].entries {
			stored := &s.owners[i].entries[k]
			if service != matchAll && stored.Service != service {
				continue
			}
			if s.rechecksVisibility(stored) {
				s.updateVisibility(stored) // includes the precedence
			} else {
				s.updatePrecedence(stored)
			}
		}
	}
}

// rechecksVisibility reports whether, in the chosen design, a change of policies can show or hide a terminator that is
// stored already.
func (s *Store) rechecksVisibility(stored *storedEntry) bool {
	if stored.serviceUnknown { // It arrived before its service was known.
		return s.design.Unknown == model.UnknownKeep
	}
	return s.design.Allowed == model.AllowedRead
}

// Shown returns the gossiped terminators that clients can see for a service on a router. A service or router of 0
// matches all. Terminators that an operator has drained (precedence "failed") come last.
func (s *Store) Shown(service model.ServiceID, router sim.NodeID) (list []Entry) {
	var failed []Entry
	for i := range s.owners {
		if router != matchAll && s.owners[i].router != router {
			continue
		}
		for _, stored := range s.owners[i].entries {
			matchesService := service == matchAll || stored.Service == service
			switch {
			case !stored.visible || !matchesService: // Leave it out.
			case stored.drained:
				failed = append(failed, stored.Entry)
			default:
				list = append(list, stored.Entry)
			}
		}
	}
	return append(list, failed...)
}

// matchAll selects all services, or all routers, in a query.
const matchAll = 0

// Knows reports whether a canary of a router has arrived, by whatever way.
func (s *Store) Knows(router sim.NodeID) bool { return s.stateOf(router).canary.arrived() }

// Present reports whether calls go to a router that is not connected to this controller.
func (s *Store) Present(router sim.NodeID) bool {
	return s.design.Presence == model.PresenceGossip && s.Knows(router)
}

// Delete handles a request to delete a terminator, by an operator or because its router did not know it in a dial.
// Depending on Design.Delete it writes a tombstone, sends the router a digest, or does nothing.
func (s *Store) Delete(e Entry, by model.Origin) {
	switch o := s.stateOf(e.Owner); {
	case s.design.Delete == model.DeleteTombstone:
		s.Bury(e, by)
	case s.design.Delete == model.DeleteAsk && o.staleness.connected:
		s.sendDigest(o)
	}
}

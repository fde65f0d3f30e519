package gossip

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// What clients and operators get from a Store. The branch has no code for this: model.Design has the choices.

// show decides whether clients see an entry.
func (s *Store) show(h *held) {
	shown := false
	if !h.Dead {
		known, allowed := s.host.Policy(&h.Entry)
		h.unknown = !known
		shown = known && (allowed || s.design.Allowed == model.AllowedRouter) && !s.claimed(h)
	}
	defer s.rank(h)
	if shown == h.shown {
		return
	}
	h.shown, h.last = shown, false
	m := model.Msg{Kind: model.NoteShown, Term: h.Term, Service: h.Service, N: h.N, Router: h.Owner}
	if !shown {
		m.Kind, m.Body = model.NoteHidden, &model.Entry{Verb: model.DeleteTerms, Origin: h.By, Source: h.Maker}
	}
	s.host.Note(m)
}

// claimed reports whether another program has the instance id of an entry. Today a controller checks that when it
// applies the create, so the log decides who was first (validateTerminatorIdentity in
// controller/model/create_terminator_cmd.go). Here each controller checks when the entry arrives.
func (s *Store) claimed(h *held) bool {
	if s.design.Instances != model.InstancesShared || h.N < model.SDKIndex {
		return false
	}
	return slices.ContainsFunc(s.Shown(h.Service, 0), func(e Entry) bool { return e.N >= model.SDKIndex && e.N != h.N })
}

// rank decides with which precedence clients see an entry.
func (s *Store) rank(h *held) {
	last := h.shown && (h.Drained || s.host.Drained(h.Term))
	if last == h.last {
		return
	}
	m := model.Msg{Kind: model.NoteDrained, Term: h.Term}
	h.last = last
	if last {
		m.Flags = model.On
	}
	s.host.Note(m)
}

// AskToDrain passes an operator's change of precedence to the router of the entries, if that is connected.
func (s *Store) AskToDrain(list []Entry) model.Code {
	o := s.of(list[0].Owner)
	if !o.watch.connected {
		return model.NoChannel
	}
	s.host.Send(o.router, carry(model.GossipDrain, list))
	return model.OK
}

// Review looks at the entries of a service again after the log has changed its policies or rows of precedence.
// 0 is every service.
func (s *Store) Review(service model.ServiceID) {
	keeps, reads := s.design.Unknown == model.UnknownKeep, s.design.Allowed == model.AllowedRead
	for i := range s.owners {
		for k := range s.owners[i].entries {
			h := &s.owners[i].entries[k]
			switch {
			case service != 0 && h.Service != service:
			case h.unknown && keeps || !h.unknown && reads:
				s.show(h)
			default:
				s.rank(h)
			}
		}
	}
}

// Shown returns what clients see of a service on a router, in the order of precedence. 0 stands for any.
func (s *Store) Shown(service model.ServiceID, router sim.NodeID) (list []Entry) {
	var last []Entry
	for i := range s.owners {
		if router != 0 && s.owners[i].router != router {
			continue
		}
		for _, h := range s.owners[i].entries {
			switch {
			case !h.shown || service != 0 && h.Service != service:
			case h.last:
				last = append(last, h.Entry)
			default:
				list = append(list, h.Entry)
			}
		}
	}
	return append(list, last...)
}

// Knows reports whether a canary of a router has arrived, by whatever way.
func (s *Store) Knows(router sim.NodeID) bool { return s.of(router).canary.number != 0 }

// Present reports whether calls go to a router that is not connected to this controller.
func (s *Store) Present(router sim.NodeID) bool {
	return s.design.Presence == model.PresenceGossip && s.Knows(router)
}

// Delete is asked to delete a terminator: by an operator, or because its router did not know it in a call.
func (s *Store) Delete(e Entry, by model.Origin) {
	switch o := s.of(e.Owner); {
	case s.design.Delete == model.DeleteTombstone:
		s.Bury(e, by)
	case s.design.Delete == model.DeleteAsk && o.watch.connected:
		s.digest(o)
	}
}

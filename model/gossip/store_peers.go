package gossip

import (
	"gyre/model"
	"gyre/sim"
)

// What the stores of controllers tell each other.

func (s *Store) broadcast(m model.Msg) {
	for _, peer := range s.host.Peers() {
		s.host.Send(peer, m)
	}
}

// PeerUp sends a new peer everything: entries and canaries, in any order (controller/gossip/lifecycle.go).
func (s *Store) PeerUp(peer sim.NodeID) {
	var entries []Entry
	var known []canary
	for i := range s.owners {
		o := &s.owners[i]
		entries = o.appendTo(entries)
		if o.canary.number != 0 {
			known = append(known, o.canary)
		}
	}
	var snapshot []model.Msg
	if len(entries) > 0 {
		snapshot = append(snapshot, carry(model.GossipRepair, entries))
	}
	if len(known) > 0 {
		snapshot = append(snapshot, model.Msg{Kind: model.Canary, Body: &canaries{known}})
	}
	first := int(s.draw.Below(2))
	for i := range snapshot {
		s.host.Send(peer, snapshot[(first+i)%len(snapshot)])
	}
	s.PeersChanged()
}

// PeersChanged has the canaries of all routers played again, because they reach other controllers from now on.
func (s *Store) PeersChanged() {
	for i := range s.owners {
		s.owners[i].watch.wake = true
	}
}

// round sends the hashes to one peer (controller/gossip/anti_entropy.go). The branch means to take its peers in turn,
// but their list comes from a map each time (PeerIds in mesh.go).
func (s *Store) round() {
	peers := s.host.Peers()
	if len(peers) == 0 {
		return
	}
	if s.hashes == nil {
		s.hashes = &hashes{make([]uint64, len(s.owners))}
		for i := range s.owners {
			s.hashes.list[i] = s.owners[i].full
		}
	}
	s.host.Send(peers[s.draw.Below(uint64(len(peers)))], model.Msg{Kind: model.GossipRound, Body: s.hashes})
}

// FromPeer takes a message of another controller. Nothing of it is passed on (controller/gossip/handlers.go).
func (s *Store) FromPeer(peer sim.NodeID, m *model.Msg) {
	switch m.Kind {
	case model.GossipChange, model.GossipRepair:
		s.apply(body[*Entries](m).List, m.Kind == model.GossipRepair)
	case model.Canary:
		for _, k := range body[*canaries](m).list {
			s.hear(k)
		}
	case model.GossipRound:
		var differ []Entry
		for i, hash := range body[*hashes](m).list {
			if o := &s.owners[i]; o.full != hash {
				differ = o.appendTo(differ)
			}
		}
		if len(differ) > 0 {
			s.host.Send(peer, carry(model.GossipRepair, differ))
		}
	}
}

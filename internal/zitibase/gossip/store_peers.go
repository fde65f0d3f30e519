package gossip

import (
	"gyre/model"
	"gyre/sim"
)

// This file has the protocol between the stores of controllers.

func (s *Store) broadcast(m model.Msg) {
	for _, peer := range s.host.Peers() {
		s.host.Send(peer, m)
	}
}

// PeerUp sends a newly connected controller everything that this store has: all entries, and the latest canary
// (heartbeat) of each router. The two messages go in random order (controller/gossip/lifecycle.go).
func (s *Store) PeerUp(peer sim.NodeID) {
	var entries []Entry
	var heartbeats []canary
	for i := range s.owners {
		owner := &s.owners[i]
		entries = owner.appendTo(entries)
		if owner.canary.arrived() {
			heartbeats = append(heartbeats, owner.canary)
		}
	}
	var snapshot []model.Msg
	if len(entries) > 0 {
		snapshot = append(snapshot, entriesMsg(model.GossipRepair, entries))
	}
	if len(heartbeats) > 0 {
		snapshot = append(snapshot, model.Msg{Kind: model.Canary, Body: &canaries{heartbeats}})
	}
	first := int(s.rng.Below(2))
	for i := range snapshot {
		s.host.Send(peer, snapshot[(first+i)%len(snapshot)])
	}
	s.PeersChanged() // The routers' heartbeats reach one more controller from here on.
}

// PeersChanged makes all routers resume their canaries, which now reach a different set of controllers.
func (s *Store) PeersChanged() {
	for i := range s.owners {
		s.owners[i].staleness.resumeCanaries = true
	}
}

// antiEntropyRound sends a random other controller one hash for each router, which covers that router's entries.
// The peer answers with its entries for the routers whose hashes differ. The peer is random because OpenZiti takes
// it from a map (PeerIds in mesh.go). s.hashes caches the hashes until an entry changes.
func (s *Store) antiEntropyRound() {
	peers := s.host.Peers()
	if len(peers) == 0 {
		return
	}
	if s.hashes == nil {
		s.hashes = &roundHashes{make([]uint64, len(s.owners))}
		for i := range s.owners {
			s.hashes.list[i] = s.owners[i].fullHash
		}
	}
	s.host.Send(peers[s.rng.Below(uint64(len(peers)))], model.Msg{Kind: model.GossipRound, Body: s.hashes})
}

// FromPeer handles a gossip message from another controller. It merges terminator entries and routers' heartbeats
// (canaries), without forwarding them. It answers an anti-entropy request (GossipRound) with the entries of each
// router whose hash differs from the peer's.
func (s *Store) FromPeer(peer sim.NodeID, m *model.Msg) {
	switch m.Kind {
	case model.GossipChange, model.GossipRepair:
		s.merge(body[*Entries](m).List, m.Kind == model.GossipRepair)
	case model.Canary:
		for _, k := range body[*canaries](m).list {
			s.mergeCanary(k)
		}
	case model.GossipRound:
		var differ []Entry
		for i, hash := range body[*roundHashes](m).list {
			if o := &s.owners[i]; o.fullHash != hash {
				differ = o.appendTo(differ)
			}
		}
		if len(differ) > 0 {
			s.host.Send(peer, entriesMsg(model.GossipRepair, differ))
		}
	}
}

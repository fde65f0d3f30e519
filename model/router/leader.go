package router

import (
	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// fixOrderClaimsByTerm is OpenZiti's fix of the order in which a router believes leaders.
const fixOrderClaimsByTerm model.Suspect = 2

// A leaderClaim is a controller's word that it leads in a raft term.
type leaderClaim struct {
	ctrl sim.NodeID
	term uint64
}

// acceptLeaderClaim reports whether the router believes a controller that says it leads. With the fix for S02 the
// highest term counts (acceptLeaderClaim in router/handler_ctrl/update_ctrl_addresses.go, 942d1a72b). Without the fix,
// or if the controller is too old to name its term, the answer is withoutTerm.
func (r *Router) acceptLeaderClaim(ctrl sim.NodeID, term uint64, withoutTerm bool) bool {
	if term == 0 || !r.has(fixOrderClaimsByTerm) {
		return withoutTerm
	}
	claim := leaderClaim{ctrl, term}
	if term > r.highestClaim.term {
		r.highestClaim = claim
	}
	if isHighest := claim == r.highestClaim; isHighest != withoutTerm && r.applies(fixOrderClaimsByTerm) {
		return isHighest
	}
	return withoutTerm
}

// handleLeaderAnnouncement handles the message of a controller that it leads (update_cluster_leader.go). These messages
// have no index upstream, so without a term the last one counts.
func (r *Router) handleLeaderAnnouncement(from sim.NodeID, m *model.Msg) {
	isNewer, term := r.leaderVersion == 0 || r.leaderVersion < m.Index, m.Aux
	if r.acceptLeaderClaim(from, term, isNewer) {
		r.updateLeader(from)
		r.leaderVersion = m.Index
	}
}

// Lead makes the router follow a controller, connected or not. Only calibration does so: recordings call UpdateLeader,
// which otherwise a message of the leader does.
func (r *Router) Lead(ctrl sim.NodeID) { r.updateLeader(ctrl) }

// updateLeader records a new leader and notifies the registry (UpdateLeader). No controller says that it no longer
// leads, so the router keeps the last one that said it does.
func (r *Router) updateLeader(leader sim.NodeID) {
	r.forgetRefusals()
	if !r.profile.tracksLeader || r.leader == leader {
		return
	}
	r.leader = leader
	r.out.Note(model.Msg{Kind: model.NoteFollows, Peer: leader})
	r.limiter.reopenForNewLeader()
	r.notifyChannelEvent(hosting.LeaderChanged, leader)
}

// checkLeader corrects the router if the answer to an audit shows that its leader leads no longer. Only a new leader
// announces itself, so a router without a channel to that one would keep trusting the former.
func (r *Router) checkLeader(from sim.NodeID, reply *model.Msg) {
	switch {
	case from != r.leader:
	case reply.Peer != noController:
		r.updateLeader(reply.Peer)
	case reply.Code == model.Busy: // It knows no leader.
		r.leader = noController
		r.out.Note(model.Msg{Kind: model.NoteFollows})
	}
}

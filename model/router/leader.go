package router

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// handleControllerList handles a controller's list of the cluster's members (router/handler_ctrl,
// update_ctrl_addresses.go). If the list is newer than the last one, the router connects to new members and drops those
// that are missing, even if a follower sent it. If the sender says that it leads, the router may take it as the leader.
//
// The model omits that at HEAD a router also asks the leader for its list every 30 s, because a leader sends it to
// every connected router anyway.
func (r *Router) handleControllerList(from sim.NodeID, m *model.Msg) {
	fromLeader, version := m.Flags&model.IsLeader != 0, m.Index
	newer := r.listVersion == 0 || r.listVersion < version
	// A release that does not track the leader takes a leader's list however old it is.
	acceptsAnyAge := fromLeader && !r.profile.tracksLeader
	heard := model.Msg{Kind: m.Kind, Flags: m.Flags, Index: version}
	if newer || acceptsAnyAge {
		list, _ := m.Body.(*model.NodeList)
		if list == nil || len(list.Nodes) == 0 {
			r.handleEmptyList(m)
			return
		}
		r.setControllers(list.Nodes)
		r.listVersion, heard.Code = version, model.OK
	}
	r.log(from, heard)
	if fromLeader && r.believesLeaderClaim(from, version, newer) {
		r.updateLeader(from)
	}
}

// believesLeaderClaim reports whether the router believes a controller that says it leads, in a list of members with
// the given version. newer says whether that list was newer than the router's last one.
func (r *Router) believesLeaderClaim(claimant sim.NodeID, version uint64, newer bool) bool {
	if newer {
		return true
	}
	// An equally new list will do, except from ziti-1.4.0-pre to ziti-1.8.0 (ec57c80ff, v1.8.0-pre3). Those ignore a
	// leader whose list comes after the same list from a follower.
	if r.listVersion == version && !r.profile.leaderByNewList {
		return true
	}
	// Even the true leader's list can look old: a follower that has restarted sends a higher version for the same members
	// (loadServers in controller/raft/fsm.go). Only an optional fix (S46) believes the leader then.
	return r.leader != claimant && r.applies(fixBelieveLeader)
}

// setControllers drops the controllers that are not listed, and connects to those that are, unless the operator has
// disconnected them.
func (r *Router) setControllers(list []sim.NodeID) {
	r.removeUnlisted(list)
	for _, ctrl := range list {
		if !r.channelTo(ctrl).removedByOperator {
			r.connect(ctrl)
		}
	}
}

// handleEmptyList handles an empty list of controllers, which controllers send after an upgrade to v1.3.0 or v1.3.1
// (ziti#2692). Routers before v1.3.2 drop every controller and save that; later ones ignore it.
func (r *Router) handleEmptyList(m *model.Msg) {
	if afterUpgrade := m.Flags&model.Full != 0; afterUpgrade && r.acceptsEmptyList() {
		r.out.Save(fileModel, slotNoEndpoints, model.Msg{Kind: model.Record})
		r.removeUnlisted(nil)
	}
}

// acceptsEmptyList reports whether the router believes an empty list of controllers. It writes that into its endpoints
// file, and does not start with such a file (getInitialCtrlEndpoints in router/router.go). In the model the process
// stays, and connects to nobody.
func (r *Router) acceptsEmptyList() bool {
	return r.cfg.Release < model.Ziti140Pre && (r.cfg.Version == 0 || r.cfg.Has("empty-endpoints"))
}

// loadEndpoints reads from disk whether the router has saved an empty list of controllers (its endpoints file). If
// so, and the release believes such a list, the router never dials any controller.
func (r *Router) loadEndpoints(disk *sim.Disk[model.Msg]) {
	if disk == nil {
		return
	}
	// The record's mere presence means that the list was empty.
	if _, empty := disk.Get(fileModel, slotNoEndpoints); empty && r.acceptsEmptyList() {
		for i := range r.channels {
			r.channels[i].neverRedial = true
		}
	}
}

// removeUnlisted drops every controller that is not in the list.
func (r *Router) removeUnlisted(list []sim.NodeID) {
	for i := range r.channels {
		ctrl := r.channels[i].ctrl
		r.channels[i].unlisted = !slices.Contains(list, ctrl)
		if r.channels[i].unlisted {
			r.removeController(ctrl, false)
			r.edge.endSessionsOfRemovedIssuers()
		}
	}
}

// handleLeaderAnnouncement handles the message of a controller that it leads (update_cluster_leader.go). These messages
// have no index upstream, so the last one counts.
func (r *Router) handleLeaderAnnouncement(from sim.NodeID, m *model.Msg) {
	if r.leaderVersion == 0 || r.leaderVersion < m.Index {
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
	case from != r.leader || r.cfg.UpToRevision4:
	case reply.Peer != noController:
		r.updateLeader(reply.Peer)
	case reply.Code == model.Busy: // It knows no leader.
		r.leader = noController
		r.out.Note(model.Msg{Kind: model.NoteFollows})
	}
}

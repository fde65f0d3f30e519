package router

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// This file has what a router does with the lists of members that controllers send it
// (router/handler_ctrl/update_ctrl_addresses.go).

// OpenZiti's fixes of these lists.
const (
	fixOnlyLeaderSetsIndex   model.Suspect = 46
	fixFollowersOnlyAdd      model.Suspect = 58
	fixAdoptCommittedMembers model.Suspect = 60
)

// fixBelieveNewerList is Gyre's fix for a bug that OpenZiti's fix for S58 has brought.
const fixBelieveNewerList model.Suspect = 80

// askForMembersEvery is how often a router that waits for the leader's list asks for it (askForLeaderList).
const askForMembersEvery = 30 * sim.Second

// handleControllerList handles a controller's list of the cluster's members. If the list is newer than the last one,
// the router connects to new members and drops those that are missing. Without the fix for S58 it does so even if a
// follower sent it. If the sender says that it leads, the router may take it as the leader.
//
// Without that fix, a router of ziti-2.1.0 also asks the leader for its list every 30 s. The model omits that, because
// the answer repeats what the leader has sent before.
func (r *Router) handleControllerList(from sim.NodeID, m *model.Msg) {
	fromLeader, version := m.Flags&model.IsLeader != 0, m.Index
	list, _ := m.Body.(*model.NodeList)
	if list == nil {
		list = &model.NodeList{}
	}
	// A release that does not track the leader takes a leader's list however old it is.
	isNewer := r.listVersion == 0 || r.listVersion < version || fromLeader && !r.profile.tracksLeader
	isEqual := r.listVersion == version
	if isNewer && len(list.Nodes) == 0 {
		r.handleEmptyList(m)
		return
	}

	showsRemoval := false
	if !fromLeader && r.ordersFollowersLists() {
		if version < r.newestList {
			if isNewer && r.knowsOthersThan(list.Nodes) {
				r.keepsOmitted() // This records that the fix for S58 acts, without which the list would drop a controller.
			}
			isNewer, isEqual = false, false
		}
		// An equal index counts too: the newest list may be that of a leader which has removed itself, and only added.
		showsRemoval = r.newestList != 0 && version >= r.newestList && r.knowsOthersThan(list.Nodes) &&
			(r.profile.keepsControllers || r.applies(fixBelieveNewerList))
	}
	if isNewer && r.ordersFollowersLists() {
		r.newestList = version
	}

	// A leader is a member, so its list is out of date if it lacks the leader (applyLeaderList, 2fa704324).
	lacksLeader := fromLeader && !slices.Contains(list.Nodes, from) && r.applies(fixAdoptCommittedMembers)
	onlyAdds := lacksLeader || !fromLeader && r.followersOnlyAdd() && !showsRemoval
	heard := model.Msg{Kind: m.Kind, Flags: m.Flags, Index: version}
	switch {
	case isNewer && !onlyAdds:
		r.setControllers(list.Nodes)
		if fromLeader || showsRemoval || !r.has(fixOnlyLeaderSetsIndex) {
			r.listVersion = version
		}
		heard.Code = model.OK
	case isNewer || isEqual && r.followersOnlyAdd():
		if !fromLeader && r.knowsOthersThan(list.Nodes) && r.keepsOmitted() {
			r.requestLeaderList()
		}
		r.addControllers(list.Nodes)
		heard.Code = model.OK
	}
	r.log(from, heard)

	// An equally new list will do for a claim, except from ziti-1.4.0-pre to ziti-1.8.0 (ec57c80ff, v1.8.0-pre3). Those
	// ignore a leader whose list comes after the same list from a follower, until 35bac1e90 (v1.6.23).
	isCurrent := isNewer || isEqual && (!r.profile.leaderByNewList || r.followersOnlyAdd())
	if fromLeader && r.acceptLeaderClaim(from, list.RaftTerm, isCurrent) {
		r.updateLeader(from)
		r.endLeaderListRequest()
	}
	if lacksLeader {
		r.requestLeaderList()
	}
}

// followersOnlyAdd reports whether only a leader's list can drop a controller or set the version (applyFollowerList,
// 942d1a72b).
func (r *Router) followersOnlyAdd() bool {
	return r.profile.keepsControllers || r.has(fixFollowersOnlyAdd)
}

// ordersFollowersLists reports whether the router compares a follower's list with the newest one that it has had, also
// before a restart. Every list has been committed, so a newer one that omits a controller proves its removal. OpenZiti
// waits for the leader's list, and so a router that cannot reach the leader keeps a removed controller (S80).
func (r *Router) ordersFollowersLists() bool {
	return r.profile.keepsControllers || r.followersOnlyAdd() && r.has(fixBelieveNewerList)
}

// keepsOmitted is followersOnlyAdd for a list that omits a controller, which is when the fix acts.
func (r *Router) keepsOmitted() bool {
	return r.profile.keepsControllers || r.applies(fixFollowersOnlyAdd)
}

// knowsOthersThan reports whether the router has a controller that the list omits.
func (r *Router) knowsOthersThan(list []sim.NodeID) bool {
	return slices.ContainsFunc(r.channels, func(ch channel) bool {
		return (ch.listed || ch.registered) && !slices.Contains(list, ch.ctrl)
	})
}

// setControllers drops the controllers that are not in the list, connects to those that are, and saves the list.
func (r *Router) setControllers(list []sim.NodeID) {
	r.removeUnlisted(list)
	r.saveEndpoints(list)
	r.connectListed()
}

// addControllers adds those of the list to the controllers that the router has, and drops none (mergeControllers).
func (r *Router) addControllers(list []sim.NodeID) {
	var merged []sim.NodeID
	isAnyNew := false
	for i := range r.channels {
		ch := &r.channels[i]
		isNew := !ch.listed && slices.Contains(list, ch.ctrl)
		if isNew || ch.listed || ch.registered {
			merged, ch.unlisted = append(merged, ch.ctrl), false
		}
		isAnyNew = isAnyNew || isNew
	}
	if isAnyNew {
		r.saveEndpoints(merged)
		r.connectListed()
	}
}

// connectListed connects to the controllers of the router's list, unless the operator has disconnected them.
func (r *Router) connectListed() {
	for i := range r.channels {
		if ch := &r.channels[i]; ch.listed && !ch.removedByOperator {
			r.connect(ch.ctrl)
		}
	}
}

// removeUnlisted drops every controller that is not in the list.
func (r *Router) removeUnlisted(list []sim.NodeID) {
	for i := range r.channels {
		ch := &r.channels[i]
		ch.unlisted = !slices.Contains(list, ch.ctrl)
		if ch.unlisted && !r.dialOutlastsList(ch) {
			r.removeController(ch.ctrl, false)
			r.edge.endSessionsOfRemovedIssuers()
		}
	}
}

// dialOutlastsList reports whether the router goes on dialing a controller that a list omits. A list ends dials by the
// id of their controller, and the dial of an endpoint from the configuration has none (UpdateControllerDetails in
// router/env/ctrls.go). With the fix for S59, the router refuses the controller that such a dial reaches.
func (r *Router) dialOutlastsList(ch *channel) bool {
	dialsEndpoint := ch.wanted() && !ch.registered && !ch.listed
	return dialsEndpoint && r.profile.dialsByID && !r.applies(fixReconnectSilent)
}

// requestLeaderList begins to ask for the leader's list, unless the router does so already. Without that, it would keep
// a controller whose removal it has heard of only from followers: a new leader announces itself without a list.
func (r *Router) requestLeaderList() {
	if r.profile.asksForMembers && !r.delayed.has(actionAskForMembers) {
		r.askForLeaderList()
	}
}

// askForLeaderList asks every connected controller, since only its list says for certain which of them leads.
func (r *Router) askForLeaderList() {
	for i := range r.channels {
		if ch := &r.channels[i]; ch.connected() {
			r.transmit(ch, model.Msg{Kind: model.ListMembers})
		}
	}
	r.schedule(askForMembersEvery, actionAskForMembers, noController)
}

func (r *Router) endLeaderListRequest() { r.delayed.cancel(actionAskForMembers) }

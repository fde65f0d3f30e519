package view

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// A controller outside the cluster gets no updates, so a router that an operator has connected to one may hear of no
// change of policy. Such a channel is a fault, which the settle phase ends like any other.
const nonMemberChannel sim.OutsideKind = "non-member-channel"

// trackNonMemberChannel handles a router's channel that has opened or closed.
func (v *View) trackNonMemberChannel(router, ctl sim.NodeID, open bool) {
	f := fault{nonMemberChannel, router, ctl}
	isFault := open && v.net.members&v.net.bitOf(ctl) == 0
	if isFault != v.net.faults[f] {
		v.setFault(f, isFault)
	}
}

// endNonMemberChannels ends the faults of a router that has crashed.
func (v *View) endNonMemberChannels(router sim.NodeID) {
	for _, ctl := range v.net.ctls {
		v.trackNonMemberChannel(router, ctl, false)
	}
}

// askedToAdd handles the operator's request that node add ctl to the cluster. Only the leader can do that. Its answer
// does not count, so a leader that wrongly refuses or ignores the request is not excused.
func (v *View) askedToAdd(node, ctl sim.NodeID) {
	if node != v.Leader.Node {
		return
	}
	bit := v.net.bitOf(ctl)
	v.net.rejoining |= bit & v.net.left
	v.net.joining |= bit &^ v.net.members
	v.setMember(ctl, true)
}

// dropPendingJoins handles an election, which may have lost the joins that were not committed. Those controllers are
// members again once they are listed.
func (v *View) dropPendingJoins(leader sim.NodeID) {
	if v.net.left&v.net.bitOf(leader) == 0 { // A controller can win before it has applied its own removal.
		v.confirmJoin(leader)
	}
	for k, ctl := range v.net.ctls {
		if v.net.joining.has(k) {
			v.setMember(ctl, false)
		}
	}
}

func (v *View) confirmJoin(ctl sim.NodeID) {
	if bit := v.net.bitOf(ctl); v.net.joining&bit != 0 {
		v.net.joining &^= bit
		v.setMember(ctl, true)
		for i := range v.Routers {
			v.updateRoutableFrom(int32(i))
		}
	}
}

// setMember records whether a controller is a member, and so whether the routers' channels to it are faults.
func (v *View) setMember(ctl sim.NodeID, isMember bool) {
	v.net.members.put(v.net.bitOf(ctl), isMember)
	v.updateServingControllers()
	for i := range v.Routers {
		for _, c := range v.Routers[i].channels {
			if c.peer == ctl {
				v.trackNonMemberChannel(v.Routers[i].Node, ctl, true)
			}
		}
	}
}

// Listed handles the list of members that a controller sends to a router. A leader loses the changes of membership that
// it has queued when it steps down. So a controller that was added again before its removal had taken effect is a
// member only while the leader lists it.
func (v *View) Listed(m *model.Msg) {
	list, ok := m.Body.(*model.NodeList)
	if !ok {
		return
	}
	for _, ctl := range list.Nodes {
		v.net.listed |= v.net.bitOf(ctl)
		predatesRemoval := v.net.left&v.net.bitOf(ctl) != 0 && m.Index <= max(v.net.listIndex, v.net.leftAt)
		if !predatesRemoval {
			v.confirmJoin(ctl)
		}
	}
	if m.Flags&model.IsLeader == 0 || m.Index <= v.net.listIndex {
		return
	}
	v.net.listIndex = m.Index
	before := v.net.members
	for _, ctl := range v.net.ctls {
		v.net.members.put(v.net.bitOf(ctl)&v.net.rejoining, slices.Contains(list.Nodes, ctl))
	}
	if v.net.members != before {
		v.updateServingControllers()
	}
}

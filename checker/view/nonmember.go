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

// endNonMemberChannels ends the faults of a router that has crashed, or of a controller that has joined.
func (v *View) endNonMemberChannels(node sim.NodeID) {
	if v.Router(node) >= 0 {
		for _, ctl := range v.net.ctls {
			v.trackNonMemberChannel(node, ctl, false)
		}
		return
	}
	for i := range v.Routers {
		v.trackNonMemberChannel(v.Routers[i].Node, node, false)
	}
}

// Listed handles the list of members that a controller sends to a router. A leader loses the changes of membership that
// it has queued when it steps down. So a controller that was added again before its removal had taken effect is a
// member only while the leader lists it.
func (v *View) Listed(m *model.Msg) {
	list, ok := m.Body.(*model.NodeList)
	if !ok || m.Flags&model.IsLeader == 0 || m.Index <= v.net.listIndex {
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

package view

import "gyre/sim"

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

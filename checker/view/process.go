package view

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// Boot handles the start of a process. It first discards the state of any earlier process on that node, so a
// router starts with an empty registry and no channels.
func (v *View) Boot(node sim.NodeID) {
	v.Crash(node)
	delete(v.net.killed, node)
	v.net.up |= v.net.bitOf(node)
	if v.net.bitOf(node) != 0 {
		v.updateServingControllers()
	}
	if i := v.Router(node); i >= 0 {
		r := &v.Routers[i]
		r.Up, r.bootedAt = true, v.Now
		// A new process is told of the first members. Those that have joined since are in the list that it has saved.
		r.known &^= 1<<v.net.founders - 1
		v.updateCutOff(r)
		for _, i := range r.places {
			v.placeChanged(i)
		}
	}
}

// Crash handles the end of a process. A router loses its registry and its channels, an SDK host its listeners, and
// a leader its leadership. Faults that affect only the process, such as a pause, end too.
func (v *View) Crash(node sim.NodeID) {
	if v.Leader.Node == node {
		v.Leader.Lose(v.Now, node)
		v.leaderChanged()
	}
	v.net.up &^= v.net.bitOf(node)
	if k := slices.Index(v.net.ctls, node); k >= 0 {
		v.net.versions[k] = 0
	}
	v.setPaused(node, false)
	if v.net.bitOf(node) != 0 {
		v.updateServingControllers()
	}
	v.endProcessFaults(node)
	v.resetKeys(node)
	if hasSDK := v.SDKs.HangUp(node); hasSDK {
		v.updateListenerWants(node)
	}
	if router := v.Router(node); router >= 0 {
		v.crashRouter(node, router)
	}
}

// crashRouter forgets what the process of a router had in memory: its channels, the terminators in its registry, and
// which ones it had given up creating. The database rows of its terminators stay. router is its index in v.Routers.
func (v *View) crashRouter(node sim.NodeID, router int32) {
	v.endNonMemberChannels(node)
	delete(v.uses, node)
	r := &v.Routers[router]
	wasConnected := r.Connected()
	r.Up, r.channels, r.routableFrom = false, r.channels[:0], 0
	v.updateConnected(r, wasConnected)
	for i := range v.Terms {
		t := &v.Terms[i]
		if isInRegistry := t.Entry && t.Host == router; isInRegistry {
			t.State = model.Absent
			v.setEntry(t, router, t.State) // updates the flags and counts that follow from the state
			v.freeIfUnused(int32(i))
		}
	}
	for _, i := range r.places {
		v.Places[i].GaveUp = false
		v.placeChanged(i)
	}
}

package ledger

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// Listeners follows what processes with SDKs listen for. A router should have their terminators while they listen
// through it, if the policies allow their identities to. The places of such terminators have indexes from
// model.SDKIndex on.
type Listeners struct {
	Hosts   []sim.NodeID         // all processes with SDKs
	byIndex []listener           // by index less model.SDKIndex
	byHost  map[sim.NodeID][]int // positions in byIndex, ascending
}

// listener is one listener of a process.
type listener struct {
	host sim.NodeID
	open []sim.NodeID // routers at which it is open
}

// Listen records that the SDK process on host has opened or closed a listener at a router, as its note m of kind
// model.NoteListener says. It returns the place (a router's slot for one terminator) that the listener is for.
func (l *Listeners) Listen(host sim.NodeID, m *model.Msg) Place {
	// m.N is the listener's number. These count from model.SDKIndex, and are unique in the scenario.
	sdk, router, opened := int(m.N-model.SDKIndex), m.Peer, m.Flags&model.On != 0
	for sdk >= len(l.byIndex) {
		l.byIndex = append(l.byIndex, listener{})
	}
	state := &l.byIndex[sdk]
	if state.host == 0 {
		if l.byHost == nil {
			l.byHost = map[sim.NodeID][]int{}
		}
		l.byHost[host] = append(l.byHost[host], sdk)
		slices.Sort(l.byHost[host])
	}
	state.host = host
	switch i := slices.Index(state.open, router); {
	case opened && i < 0:
		state.open = append(state.open, router)
	case !opened && i >= 0:
		state.open = slices.Delete(state.open, i, i+1)
	}
	return Place{Router: router, Service: m.Service, Index: m.N}
}

// HangUp closes the listeners of a process that ended. It reports whether the process has an SDK.
func (l *Listeners) HangUp(node sim.NodeID) bool {
	if l.byHost[node] == nil && !slices.Contains(l.Hosts, node) {
		return false
	}
	for _, i := range l.byHost[node] {
		l.byIndex[i].open = l.byIndex[i].open[:0]
	}
	return true
}

// Of returns the indexes of the terminators of a process, each less model.SDKIndex, in ascending order.
func (l *Listeners) Of(host sim.NodeID) []int { return l.byHost[host] }

// Host returns the process whose terminators have an index; false if a router hosts them itself.
func (l *Listeners) Host(index uint16) (sim.NodeID, bool) {
	at := int(index) - int(model.SDKIndex)
	if at < 0 || at >= len(l.byIndex) {
		return 0, false
	}
	return l.byIndex[at].host, true
}

// Want returns how many rows a place should have, according to the policies and to what SDKs listen for.
func (l *Ledger) Want(p Place, sdks *Listeners) Want {
	if p.Index < model.SDKIndex {
		return l.Rule(p.Router, p.Service).Want(p.Index)
	}
	host, known := sdks.Host(p.Index)
	if !known || !slices.Contains(sdks.byIndex[p.Index-model.SDKIndex].open, p.Router) {
		return Unwanted
	}
	return l.Rule(host, p.Service).Want(0)
}

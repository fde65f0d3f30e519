// Package member follows how far each controller has applied the log.
package member

import (
	"gyre/model"
	"gyre/sim"
)

// A Member is the state of one controller.
type Member struct {
	Node       sim.NodeID
	Up         bool
	Joined     bool // it was a member at the start, or has joined and applied something
	Left       bool
	MayReapply bool     // it has started or restored a snapshot, so it may apply entries again
	Applied    uint64   // newest index
	Advanced   sim.Time // when it has last applied an entry
	Booted     sim.Time
}

// A Set follows the controllers.
type Set struct {
	List   []Member
	byNode []int32 // Position in list plus one, by NodeID
}

// Init lists the initial controllers and then the spares, all with the genesis entries applied, and indexes them
// by node. A spare is not checked until it has applied an entry.
func (m *Set) Init(cfg *model.Config) {
	genesisIndex := uint64(len(cfg.Genesis))
	for _, id := range cfg.Controllers {
		m.List = append(m.List, Member{Node: id, Joined: true, Applied: genesisIndex})
	}
	for _, id := range cfg.Spares {
		m.List = append(m.List, Member{Node: id, Applied: genesisIndex})
	}

	// byNode holds positions plus one, so that zero means "not a controller".
	for i := range m.List {
		for int(m.List[i].Node) >= len(m.byNode) {
			m.byNode = append(m.byNode, 0)
		}
		m.byNode[m.List[i].Node] = int32(i) + 1
	}
}

// Position returns the position of a controller in the list, or -1 for any other node.
func (m *Set) Position(node sim.NodeID) int {
	if node < 0 || int(node) >= len(m.byNode) {
		return -1
	}
	return int(m.byNode[node]) - 1
}

// Member returns a controller, or nil.
func (m *Set) Member(node sim.NodeID) *Member {
	if i := m.Position(node); i >= 0 {
		return &m.List[i]
	}
	return nil
}

// Restored handles a controller's note that it restored a snapshot.
func (m *Set) Restored(node sim.NodeID, index uint64) {
	if p := m.Member(node); p != nil {
		p.Applied, p.MayReapply, p.Joined = index, true, true
	}
}

// ChangeMembership applies an operator's command to add or remove a controller. A removed controller is no longer
// checked.
func (m *Set) ChangeMembership(n *model.Msg) {
	p := m.Member(n.Peer)
	if p == nil {
		return
	}
	p.Left = n.Flags&model.On == 0
	if p.Left {
		p.Joined = false
	}
}

// SetRunning handles the start or the end of a controller's process.
func (m *Set) SetRunning(node sim.NodeID, up bool) {
	if p := m.Member(node); p != nil {
		p.Up, p.MayReapply = up, up || p.MayReapply
	}
}

// Applied handles a controller's note that it has applied an entry, which also shows that it has joined the cluster.
func (m *Set) Applied(node sim.NodeID, index uint64, at sim.Time) {
	if p := m.Member(node); p != nil {
		p.Applied, p.MayReapply, p.Joined, p.Advanced = index, false, true, at
	}
}

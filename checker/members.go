package checker

import (
	"gyre/model"
	"gyre/sim"
)

// member is the state of one controller.
type member struct {
	node       sim.NodeID
	up         bool
	joined     bool // it was a member at the start, or has joined and applied something
	left       bool
	mayReapply bool   // it has started or restored a snapshot, so it may apply entries again
	applied    uint64 // newest index
	booted     sim.Time
}

// members follows the controllers.
type members struct {
	list   []member
	byNode []int32 // position in list plus one, by NodeID
}

// init lists the initial controllers and then the spares, all with the genesis entries applied, and indexes them
// by node. A spare is not checked until it has applied an entry.
func (m *members) init(cfg *model.Config) {
	genesisIndex := uint64(len(cfg.Genesis))
	for _, id := range cfg.Controllers {
		m.list = append(m.list, member{node: id, joined: true, applied: genesisIndex})
	}
	for _, id := range cfg.Spares {
		m.list = append(m.list, member{node: id, applied: genesisIndex})
	}

	// byNode holds positions plus one, so that zero means "not a controller".
	for i := range m.list {
		for int(m.list[i].node) >= len(m.byNode) {
			m.byNode = append(m.byNode, 0)
		}
		m.byNode[m.list[i].node] = int32(i) + 1
	}
}

// position returns the position of a controller in the list, or -1 for any other node.
func (m *members) position(node sim.NodeID) int {
	if node < 0 || int(node) >= len(m.byNode) {
		return -1
	}
	return int(m.byNode[node]) - 1
}

// member returns a controller, or nil.
func (m *members) member(node sim.NodeID) *member {
	if i := m.position(node); i >= 0 {
		return &m.list[i]
	}
	return nil
}

// restored handles a controller's note that it restored a snapshot.
func (m *members) restored(node sim.NodeID, index uint64) {
	if p := m.member(node); p != nil {
		p.applied, p.mayReapply, p.joined = index, true, true
	}
}

// changeMembership applies an operator's command to add or remove a controller. A removed controller is no longer
// checked.
func (m *members) changeMembership(n *model.Msg) {
	p := m.member(n.Peer)
	if p == nil {
		return
	}
	p.left = n.Flags&model.On == 0
	if p.left {
		p.joined = false
	}
}

// setRunning handles the start or the end of a controller's process.
func (m *members) setRunning(node sim.NodeID, up bool) {
	if p := m.member(node); p != nil {
		p.up, p.mayReapply = up, up || p.mayReapply
	}
}

package gossip

import (
	"gyre/model"
	"gyre/sim"
)

// Entry is a terminator, or its tombstone (controller/gossip/store.go).
type Entry struct {
	Term    model.TermID
	Version uint64
	Epoch   uint64 // when the process of its router started
	Owner   sim.NodeID
	Service model.ServiceID
	N       uint16
	Dead    bool
	Drained bool         // its precedence is failed
	By      model.Origin // who made the tombstone; only for reports
	Maker   sim.NodeID   // and at which controller
}

// hashValue returns the entry's contribution to an additive hash. A tombstone differs from a live entry of the
// same version.
func (e *Entry) hashValue() uint64 {
	if e.Dead {
		return model.Mark(e.Term, ^e.Version)
	}
	return model.Mark(e.Term, e.Version)
}

// Canon implements sim.Canonical.
func (e *Entry) Canon(c *sim.Canon) {
	c.Ref("", model.ClassTerm, uint64(e.Term))
	c.Int("v", int64(e.Version))
	c.Flag("tombstone", e.Dead)
	if e.Drained {
		c.Flag("drained", true)
	}
	if !c.Rendering() {
		c.Int("", int64(e.Epoch))
	}
}

// Entries is the body of a change, a repair, a digest and a confirmation.
type Entries struct{ List []Entry }

// Canon implements sim.Canonical.
func (l *Entries) Canon(c *sim.Canon) {
	c.Int("entries", int64(len(l.List)))
	for i := range l.List {
		l.List[i].Canon(c)
	}
}

func entriesMsg(kind model.Kind, list []Entry) model.Msg {
	return model.Msg{Kind: kind, Body: &Entries{list}}
}

// body returns the body that a message of its kind must have.
func body[T model.Body](m *model.Msg) T {
	b, ok := m.Body.(T)
	if !ok {
		sim.Fail("%v without its body", m.Kind)
	}
	return b
}

// summary describes the entries of one owner.
type summary struct {
	count, hash uint64 // of the live ones
	maxVersion  uint64 // the highest version so far
}

// canary is a router's periodic heartbeat with a summary of its entries. The higher number wins.
type canary struct {
	owner         sim.NodeID
	number, epoch uint64
	summary
}

func (k *canary) canon(c *sim.Canon) {
	c.Node("of", k.owner)
	c.Int("number", int64(k.number))
	c.Int("live", int64(k.count))
	if !c.Rendering() {
		c.Int("", int64(k.hash+k.maxVersion+k.epoch))
	}
}

// arrived reports whether k is a real canary, and not the zero value that stands for none.
func (k *canary) arrived() bool { return k.number != 0 }

// canaries is the body of model.Canary: one, or all in a snapshot.
type canaries struct{ list []canary }

// Canon implements sim.Canonical.
func (l *canaries) Canon(c *sim.Canon) {
	for i := range l.list {
		l.list[i].canon(c)
	}
}

// roundHashes is the body of an anti-entropy round: for each router the hash of all its entries, tombstones
// included.
type roundHashes struct{ list []uint64 }

// Canon implements sim.Canonical.
func (l *roundHashes) Canon(c *sim.Canon) {
	if c.Rendering() {
		return
	}
	for _, h := range l.list {
		c.Int("", int64(h))
	}
}

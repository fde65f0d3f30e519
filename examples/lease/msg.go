package lease

import "gyre/sim"

// Kind says what a message is.
type Kind uint8

// Messages.
const (
	_       Kind = iota
	Get          // candidate to API server: read the lease
	Got          // API server: this is the lease
	Update       // candidate to API server: replace the lease if Version is still current
	Updated      // API server: it is replaced
	Write        // leader to store
	Refused      // store: a newer leader has written
)

func (k Kind) word() string {
	return [...]string{"", "get", "got", "update", "updated", "write", "refused"}[k]
}

// Versions is the class of versions.
const Versions sim.Class = 1

// Msg is a message, or a record on the disk of the API server or the store: a lease, or a write. Messages are
// datagrams, so a later one may overtake an earlier one.
type Msg struct {
	Kind    Kind
	Holder  sim.NodeID
	Term    uint64 // number of the leadership (leaseTransitions), used as fencing token
	Version uint64 // of the lease (resourceVersion)

	asked sim.Time // when a Get was sent, by the candidate's clock; its reply repeats it
}

// Canon implements sim.Canonical.
func (m Msg) Canon(c *sim.Canon) {
	c.Kind(uint64(m.Kind), m.Kind.word())
	if m.Holder != 0 {
		c.Node("by", m.Holder)
		c.Int("term", int64(m.Term))
	}
	if m.asked != 0 {
		c.When("asked", m.asked)
	}
	if m.Version != 0 { // only equality of versions matters
		c.Ref("", Versions, m.Version)
	}
}

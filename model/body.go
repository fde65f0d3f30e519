package model

import (
	"gyre/internal/zitibase/attr"
	"gyre/sim"
)

// TermList is a list of terminator ids.
type TermList struct {
	Terms []TermID
	Gens  []uint64 // of the reference: the generation of each of Terms
	Made  []bool   // of ziti-next: whether the router got the answer to the create of each of Terms
}

// Canon implements sim.Canonical.
func (l *TermList) Canon(c *sim.Canon) {
	c.Int("terms", int64(len(l.Terms)))
	for _, t := range l.Terms {
		c.Ref("", ClassTerm, uint64(t))
	}
	canonGens(c, 0, l.Gens)
	for _, made := range l.Made {
		c.Flag("made", made)
	}
}

// TokenList is a list of session tokens.
type TokenList struct {
	Tokens []Token
}

// Canon implements sim.Canonical.
func (l *TokenList) Canon(c *sim.Canon) {
	c.Int("tokens", int64(len(l.Tokens)))
	for _, t := range l.Tokens {
		c.Ref("", ClassToken, uint64(t))
	}
}

// NodeList is a list of nodes.
type NodeList struct {
	Nodes []sim.NodeID
	// RaftTerm is the term in which the sender of a list of members leads. It is 0 without the fix for S02.
	RaftTerm uint64
}

// Canon implements sim.Canonical.
func (l *NodeList) Canon(c *sim.Canon) {
	for _, n := range l.Nodes {
		c.Node("", n)
	}
	if l.RaftTerm != 0 {
		c.Count("term", l.RaftTerm, l.RaftTerm)
	}
}

// Check is one terminator of a validation. The controller sends it with a marker, and the router answers whether it
// is valid.
type Check struct {
	Term   TermID
	Marker uint64
	Valid  bool
	Reason Code // NotFound when the registry does not know the id

	// With the fix for S36, the controller adds what the terminator is for, as in a CreateRequest.
	Service ServiceID
	N       uint16
	Since   uint64 // log index of the policy that calls for it; 0 if none does
}

// CheckList is the body of a validation request or reply. A reply leaves out the terminators that the router could
// not decide about.
type CheckList struct {
	Checks []Check
}

// Canon implements sim.Canonical. It writes each check's terminator and verdict to c, which builds a fingerprint of the
// state, the hash of the run, or the text of a trace.
func (l *CheckList) Canon(c *sim.Canon) {
	c.Int("checks", int64(len(l.Checks)))
	for i := range l.Checks {
		check := &l.Checks[i]
		c.Ref("", ClassTerm, uint64(check.Term))
		c.Flag("valid", check.Valid)
		// A trace leaves out an empty reason.
		if check.Reason != None || !c.Rendering() {
			c.Kind(uint64(check.Reason), check.Reason.String())
		}
		// The marker is a number that the controller sends with the check. It only grows, so it would keep any state from
		// recurring. c.Same leaves it out of the fingerprint.
		c.Same(func(c *sim.Canon) { c.Opt("marker", int64(check.Marker)) })
	}
}

// Wanted is a service that a router may host, as a controller has told it.
type Wanted struct {
	Service ServiceID
	N       uint16 // number of terminators, at least 1
	Version uint64 // raft index at which the service's content last changed
	Index   uint64 // index in the message; it differs from Version in full states before ziti-1.4.0
}

// DesiredList has the services that a router may host, sorted.
type DesiredList struct {
	Wanted []Wanted
}

// Canon implements sim.Canonical.
func (l *DesiredList) Canon(c *sim.Canon) {
	c.Int("wanted", int64(len(l.Wanted)))
	for i := range l.Wanted {
		w := &l.Wanted[i]
		c.Ref("", ClassService, uint64(w.Service))
		c.Opt("n", int64(w.N))
		c.Count("v", w.Version, w.Version)
	}
}

// Row is a terminator in the database of a controller.
type Row struct {
	Term    TermID
	Service ServiceID
	Router  sim.NodeID
	N       uint16 // terminator index
	Gen     uint64 // newest generation that was applied to the id; 0 in algorithms without generations
	Values  attr.Values
}

// Rule is a policy in the database of a controller: whether a router may host a service.
type Rule struct {
	Service ServiceID
	Router  sim.NodeID
	N       uint16 // number of terminators the router may host; 0 is none
	Allowed bool
}

// Rows is a copy of the database of one controller, the body of NoteRestore. It never changes.
type Rows struct {
	Rows  []Row
	Rules []Rule
}

// Canon implements sim.Canonical. It writes nothing, because the same rows are saved to disk in the same step, and so
// they are in the digest already.
func (*Rows) Canon(*sim.Canon) {}

// RowList has the rows of one router, sorted by id.
type RowList struct {
	Rows []Row
}

// Canon writes a router's terminators to the simulator's state fingerprint. Generations (version counters) are
// written relative to the highest, so that their growth alone does not make a new state. When c renders a readable
// trace, only the ids are written.
func (l *RowList) Canon(c *sim.Canon) {
	c.Int("rows", int64(len(l.Rows)))
	newest := uint64(0)
	for i := range l.Rows {
		newest = max(newest, l.Rows[i].Gen)
	}
	for i := range l.Rows {
		r := &l.Rows[i]
		c.Ref("", ClassTerm, uint64(r.Term))
		if c.Rendering() {
			continue
		}
		c.Ref("", ClassService, uint64(r.Service))
		c.Int("", int64(r.N))
		c.Count("", r.Gen, newest)
	}
}

// Mark returns the contribution of a row to an additive checksum. A router and a controller compare their
// checksums to find out whether they have the same rows. Sums are taken modulo MarkSum, and do not depend on the
// order of the rows.
func Mark(term TermID, gen uint64) uint64 {
	h := uint64(term)*0x9e3779b97f4a7c15 ^ gen*0xc2b2ae3d27d4eb4f
	h ^= h >> 32
	h *= 0xd6e8feb86659fd93
	return (h ^ h>>29) % MarkSum
}

// MarkSum is the modulus of these sums.
const MarkSum = 1 << 48

package model

import (
	"gyre/internal/zitibase/attr"
	"gyre/sim"
)

// Verb says what an entry of the replicated log does.
type Verb uint8

// Verbs of the replicated log. Upstream has only the first three and UpdateTerm in this form. The others stand for
// changes of services, service policies and edge-router policies through the management API, as far as a router can
// see them.
const (
	_ Verb = iota
	// CreateTerm inserts the row Term; it fails with Duplicate if the id exists.
	CreateTerm
	// DeleteTerms removes the rows of all Terms. It ignores unknown ids.
	DeleteTerms
	// DeleteTerm removes one row. It fails with NotFound if the id is unknown (used by the remove handlers before
	// ziti-1.4.0).
	DeleteTerm
	// Bind lets Router host N terminators of Service (service policy). Routers see it.
	Bind
	// Unbind revokes Bind.
	Unbind
	// Allow completes the edge-router and service-edge-router policies for Service and Router. Only controllers see it,
	// when a terminator is created.
	Allow
	// Deny revokes Allow.
	Deny
	// Touch edits Service. Routers then see a new version of it with other content.
	Touch
	// TouchIdentity edits the identity of Router.
	TouchIdentity
	// Nothing has no effect. It only advances the log.
	Nothing
	// DropIdentity deletes the identity of Router, so that it is no longer a tunneler.
	DropIdentity
	// MakeIdentity creates that identity again.
	MakeIdentity
	// Drain gives Terms the precedence failed, in ziti-gossip. It stands for any such change by an operator.
	Drain
	// UpdateTerm applies Update to the row Term. It fails with NotFound if the row is gone.
	UpdateTerm

	verbEnd // keep last
)

// Entry is a command in the replicated log.
type Entry struct {
	Verb    Verb
	N       uint16 // Bind: number of terminators; CreateTerm: terminator index
	Origin  Origin
	Service ServiceID
	Router  sim.NodeID
	Source  sim.NodeID // controller that submitted it (SourceCtrl)
	Term    TermID
	Terms   []TermID // DeleteTerms, Drain
	Gen     uint64   // CreateTerm of the reference: its generation
	Gens    []uint64 // DeleteTerms of the reference: the generation of each of Terms

	// Update has the cost, precedence or peer data that an UpdateTerm sets, or that a CreateTerm gives its row.
	Update attr.Update

	// IfAbsent makes a CreateTerm fail with Mismatch if a row with a stable or fallback id has the same Router,
	// Service and N. It also fails if the policies do not call for the terminator.
	IfAbsent bool
}

// Origin says who has caused an entry. But for ByCopy it has no effect, and is only for reports.
type Origin uint8

// Origins.
const (
	_            Origin = iota
	ByRouter            // a router's request
	ByValidation        // the validation of a controller: the router does not host the row
	ByOperator          // the management API
	ByAudit             // the algorithm ideal: the leader found that a policy calls for it
	ByCopy              // a policy in an old database file that was put in place: routers are not told
)

// Canon writes a raft log entry to c, which builds either a hash of the simulator's state or, if c.Rendering, text for
// a trace. The text omits the fields that are zero. The strings only label the values, and Term means a terminator
// here, not a raft term.
func (e *Entry) Canon(c *sim.Canon) {
	includeZeros := !c.Rendering()
	c.Kind(uint64(e.Verb), e.Verb.String())
	if e.Term != 0 || includeZeros {
		c.Ref("", ClassTerm, uint64(e.Term))
	}
	for _, t := range e.Terms {
		c.Ref("", ClassTerm, uint64(t))
	}
	if e.Service != 0 || includeZeros {
		c.Ref("", ClassService, uint64(e.Service))
	}
	c.Opt("n", int64(e.N))
	if e.Router != 0 || includeZeros {
		c.Node("on", e.Router)
	}
	if e.Source != 0 || includeZeros {
		c.Node("via", e.Source)
	}
	if e.Origin != 0 || includeZeros {
		c.Kind(uint64(e.Origin), e.Origin.String())
	}
	if e.IfAbsent {
		c.Flag("if-absent", true)
	}
	e.Update.Canon(c)
	canonGens(c, e.Gen, e.Gens) // the fencing tokens of the reference algorithm
}

// Keeps reports whether a delete leaves the row of its i-th terminator, because the row's generation is newer than that
// of the delete. A delete without generations keeps no row.
func (e *Entry) Keeps(i int, row uint64) bool { return i < len(e.Gens) && e.Gens[i] < row }

// canonGens writes generations to a fingerprint or trace, if there are any. Only the reference has them.
func canonGens(c *sim.Canon, gen uint64, gens []uint64) {
	if gen != 0 {
		c.Count("gen", gen, gen)
	}
	for _, g := range gens {
		c.Count("gen", g, gen)
	}
}

// Package samestate checks that the canonical state of a node is complete. It wraps the node and watches its steps. If
// the node gets an input in a canonical state in which it had the same input before, it must do the same and reach the
// same state. Every proof that a loop never ends relies on this.
package samestate

import (
	"fmt"

	"gyre/internal/display"
	"gyre/sim"
)

// Steps remembers the steps by state and input. Use New to make one.
type Steps[M sim.Canonical] struct {
	seen     map[uint64]stepResult
	Repeated uint64       // steps whose state and input had occurred before
	Differed []Difference // of those, the ones with another result; at most a few
}

// Difference is two steps of a node, in one state and with the same input, of which the second did something else.
type Difference struct {
	Node         sim.NodeID
	First, Again sim.Time
	Input        sim.InputKind
}

func (d Difference) String() string {
	return fmt.Sprintf("at %s and at %s its state was the same, and so was the input, but it did something else",
		display.Time(d.First), display.Time(d.Again))
}

// stepResult records what a step did, and when.
type stepResult struct {
	sum uint64 // of the effects and the new state
	at  sim.Time
}

const maxDifferences = 5

// New returns an empty Steps.
func New[M sim.Canonical]() *Steps[M] { return &Steps[M]{seen: map[uint64]stepResult{}} }

// Wrap returns a node that behaves like n and is watched. Only steps of the same id are compared. canon visits the
// state of the node; if it is nil, n.Canon does.
func (s *Steps[M]) Wrap(id sim.NodeID, n sim.Node[M], canon func(c *sim.Canon)) sim.Node[M] {
	if canon == nil {
		canon = n.Canon
	}
	return &node[M]{Node: n, id: id, steps: s, canon: canon}
}

type node[M sim.Canonical] struct {
	sim.Node[M]
	id    sim.NodeID
	steps *Steps[M]
	canon func(c *sim.Canon)
}

// Classes of references that this package renumbers in addition to the model's.
const (
	connections sim.Class = 250
	operations  sim.Class = 251
)

// Step implements sim.Node. It checks that equal states behave equally: two steps with the same state and input must
// have the same effects and lead to the same state. Otherwise the node has state that its Canon method omits.
func (n *node[M]) Step(now sim.Time, in *sim.Input[M], out *sim.Outbox[M]) {
	if in.Kind == sim.Boot { // the state it boots from is on disk
		n.Node.Step(now, in, out)
		return
	}

	hash := sim.NewState(now)
	n.canon(hash)
	n.hashInput(hash, in)
	before := hash.Sum()

	// Take the step, and add its effects and the new state to the same hash.
	earlierEffects := len(out.Effects())
	n.Node.Step(now, in, out)
	effects := out.Effects()[earlierEffects:]
	for i := range effects {
		switch e := &effects[i]; e.Kind {
		case sim.Refused:
			return // what the node does then depends on the network, too
		case sim.Send, sim.Dial, sim.Close, sim.Arm, sim.Disarm, sim.Reply, sim.Defer, sim.Exit:
			n.hashEffect(hash, e)
		default: // saves and notes follow from the new state
		}
	}
	n.canon(hash)
	after := hash.Sum()

	// Compare the result with that of the first step that began the same way.
	steps := n.steps
	earlier, known := steps.seen[before]
	if !known {
		steps.seen[before] = stepResult{after, now}
		return
	}
	steps.Repeated++
	if earlier.sum != after && len(steps.Differed) < maxDifferences {
		steps.Differed = append(steps.Differed, Difference{n.id, earlier.at, now, in.Kind})
	}
}

// hashInput adds the node's ID and an input to hash. The kind, the lane and the timer are packed into one number.
func (n *node[M]) hashInput(hash *sim.Canon, in *sim.Input[M]) {
	hash.Int("", int64(n.id))
	hash.Int("", int64(in.Kind)<<32|int64(in.Lane)<<16|int64(in.Timer))
	hash.Node("", in.From)
	hash.Flag("", in.Accepted)
	hash.Flag("", in.Network)
	hash.Ref("", operations, uint64(in.Op))
	hash.Ref("", connections, uint64(in.Conn))
	in.Msg.Canon(hash)
}

// hashEffect adds an effect to hash. The kind, the lane and the timer are packed into one number.
func (n *node[M]) hashEffect(hash *sim.Canon, e *sim.Effect[M]) {
	hash.Int("", int64(e.Kind)<<32|int64(e.Lane)<<16|int64(e.Timer))
	hash.Node("", e.Peer)
	hash.Int("", int64(e.After))
	hash.Ref("", operations, uint64(e.Op))
	hash.Ref("", connections, uint64(e.Conn))
	e.Msg.Canon(hash)
}

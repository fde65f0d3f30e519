package linear

import (
	"slices"

	"gyre/checker/internal/scope"
	"gyre/model"
	"gyre/sim"
)

// lastingFaults finds the faults that can still act after a later cause has arrived. A program that is cut off from the
// controllers loses its terminator when its login expires, whatever has happened to its router in between.
//
// Each step that starts such faults explains one further delete of a terminator. It explains none that the create of
// the row has caused, so it takes no cycle away from a spin.
type lastingFaults struct {
	// These are nil if the judge has no way to know.
	isInForce   func(kind sim.OutsideKind, node, peer sim.NodeID) bool
	undidItself func(model.TermID) bool

	started map[scope.Scope][]Mark // the last fault of each kind at each node or link, whether or not it has ended
}

// WatchLastingFaults gives the judge a function that reports whether a fault of a node or a link is still in force, and
// one that reports whether the create of a row has caused its delete. Without them, a fault explains no delete once
// it has returned.
func (j *Judge) WatchLastingFaults(
	isInForce func(kind sim.OutsideKind, node, peer sim.NodeID) bool, undidItself func(model.TermID) bool,
) {
	j.causes.lasting = lastingFaults{isInForce, undidItself, map[scope.Scope][]Mark{}}
}

// add notes a fault that reaches s. Its name is that of its kind.
func (l *lastingFaults) add(s scope.Scope, fault Mark) {
	if l.started != nil {
		isEarlier := func(m Mark) bool { return m.Name == fault.Name && m.Node == fault.Node && m.Peer == fault.Peer }
		l.started[s] = append(slices.DeleteFunc(l.started[s], isEarlier), fault)
	}
}

// take returns a fault that explains the delete of a row of x, whose scope is s, and uses it up. The faults of the
// latest arrival have had their turn as ordinary causes.
func (l *lastingFaults) take(x *terminator, s scope.Scope, row model.TermID) (fault Mark, ok bool) {
	if l.started == nil || l.undidItself(row) {
		return Mark{}, false
	}
	for enclosing := range s.Enclosing {
		for _, m := range l.started[enclosing] {
			isUnused := m.When < x.arrival.when && !slices.Contains(x.usedFaults, m.When)
			if isUnused && l.isInForce(sim.OutsideKind(m.Name), m.Node, m.Peer) {
				x.usedFaults = append(x.usedFaults, m.When)
				m.Name = commandName(m.Name)
				return m, true
			}
		}
	}
	return Mark{}, false
}

// callLastingFault lets a fault that still lasts take effect, if nothing else explains the delete o. It does so at the
// moment when the router gave the row up, and so outdates no later row.
func (j *Judge) callLastingFault(x *terminator, s scope.Scope, o *Op, givenUp int64) {
	if o.since <= x.outdated || x.unused() > 0 {
		return
	}
	fault, ok := j.causes.lasting.take(x, s, o.term)
	if !ok {
		return
	}
	fault.At = o.Call - 1 // tickForCause has left this time free.
	if o.since < givenUp && givenUp < o.Call {
		fault.At = givenUp
	}
	j.call(x, 0, cause{Mark: fault})
	j.endCauses(x, 1, fault.At)
}

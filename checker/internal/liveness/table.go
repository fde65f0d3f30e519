// Package liveness checks that a cluster does in time what it owes. Its specification is one table of obligations, and
// six rules:
//
//  1. Only the scenario excuses, with its faults and commands, each within its scope.
//  2. An obligation is broken if its condition stays false for longer than its limit, in time that nothing excuses.
//  3. What is broken stays broken. What is still open at the end is unknown.
//  4. A lasting fault stops the clock only while it leaves no healthy core that the router can reach. A delay
//     lengthens the limit.
//  5. An event that spares the leader, a majority and the path that a router uses restarts none of its clocks, and
//     explains no delete.
//  6. Work that cannot go faster owes progress, and not a time of arrival. The run has to show what holds it back.
//
// This is eventually stable reconciliation (Anvil, OSDI 2024) with a deadline, which makes it a safety property.
package liveness

import (
	"gyre/checker/internal/clock"
	"gyre/checker/internal/history"
	"gyre/model/gossip"
)

// An Obligation is a row of the table.
type Obligation struct {
	Property  string
	ForEach   string
	Condition string
	Limit     Limit

	// lapses yields the subjects for which the condition is false now. If that takes more than the view and the history,
	// it is nil here, and the property gives it to Monitor.Provide.
	lapses func(m *Monitor, yield func(Lapse))
}

// A Limit names the time for which a condition may be false.
type Limit string

// The limits.
const (
	Reaction  Limit = "reaction" // the sum of the timeouts that can follow each other
	Repair    Limit = "repair"   // that, and the time to replace every terminator
	Redial    Limit = "redial"   // the time to notice a dead connection, and the backoff that dials have reached
	Minute    Limit = "one minute"
	Agreement Limit = "ten minutes"    // A round of gossip asks one peer by chance, so no time is certain to be enough.
	Rest      Limit = "twenty minutes" // Agreement, and the longest life of a tombstone
)

// The lengths of Agreement and Rest.
const (
	AgreementTime = 20 * gossip.RoundEvery
	RestTime      = AgreementTime + 2*gossip.ReapEvery
)

// Obligations returns the table. If several rows of one property are broken, the first describes the violation.
func Obligations() []Obligation {
	return []Obligation{
		{"converges", "cluster", "has a leader", Reaction, (*Monitor).noLeader},
		{"converges", "router", "has a control channel", Reaction, (*Monitor).routersWithoutChannel},
		{"converges", "terminator", "has one hosted row if it is wanted, and none if it is not", Repair,
			places(history.Wrong)},
		{"converges", "cluster", "has all terminators right at the same time", Repair, (*Monitor).divergence},
		{"no-missing", "wanted terminator", "has a hosted row", Repair, places(history.Missing)},
		{"no-orphan", "row", "is hosted by its router", Repair, (*Monitor).orphans},
		{"no-duplicate", "terminator", "has at most one row", Repair, places(history.Duplicate)},
		{"agree", "terminator that its router considers established", "has its row", Repair, (*Monitor).withoutRow},
		{"no-stuck", "create, delete or validation", "is finished", Repair, nil},
		{"replicated", "controller of the healthy core", "has applied the whole log", Repair, nil},
		{"reachable", "service and controller", "has a connected router", Redial, (*Monitor).withoutRouter},
		{"reachable", "service and controller with such a router", "has a route", Minute, (*Monitor).withoutRoute},
		{"same-view", "terminator, with gossip", "is shown by all controllers or by none", Agreement, (*Monitor).disputes},
		{"store-rests", "cluster, with gossip", "has no tombstones and stores no entries", Rest, nil},
		{"no-forbidden", "row that policies have always forbidden, with gossip", "is shown by no controller", Repair, nil},
		{"keeps-cost", "drained terminator, with gossip", "is drained at every controller", Repair, nil},
	}
}

// An Exemption is a situation in which the scenario prevents a repair.
type Exemption struct {
	Name, While string
	// OfCluster is set if nothing at all can be written. That does not excuse a router from connecting.
	OfCluster bool

	applies func(m *Monitor, l *Lapse) bool
}

// Exemptions returns all that stops the clock. The first that applies is named.
func Exemptions() []Exemption {
	stopped := func(o clock.Obstacle) func(*Monitor, *Lapse) bool {
		return func(m *Monitor, l *Lapse) bool { return m.view.Clock.Obstacle(l.Scope) == o }
	}
	return []Exemption{
		{"router-cut-off", "the router is down or paused, can reach no controller of the core, or is connected to " +
			"one outside the cluster", false, stopped(clock.RouterCutOff)},
		{"twin", "controllers refuse the router, because another with its identity is connected", false,
			func(m *Monitor, l *Lapse) bool { return m.view.IsDisplacedByTwin(l.Scope.Router) }},
		{"program-cut-off", "the program is paused, or cannot reach its router or a controller that knows its session",
			false, (*Monitor).isProgramCutOff},
		{"no-majority", "no majority of the voters runs, keeps up and is connected", true, stopped(clock.NoMajority)},
		{"read-only", "the cluster is read-only", true, stopped(clock.ReadOnly)},
		{"stale-policies", "the router subscribes to the policies of a controller that a fault has kept from their " +
			"last change",
			false, func(m *Monitor, l *Lapse) bool { return l.Place != NoPlace && m.view.HasStalePolicies(&l.State) }},
		{"mixed-versions", "controllers run different versions, and so refuse writes", true,
			func(m *Monitor, _ *Lapse) bool { return m.view.HasMixedVersions() }},
		{"slow-leader", "the leader lags beyond the timeout of a request, for which raft does not replace it", true,
			stopped(clock.SlowLeader)},
		{"partial-partition", "no leader reaches a majority, and a one-way or partial cut can prevent an election", true,
			stopped(clock.PartialPartition)},
		{"membership-change", "no leader reaches a majority, and the controllers may disagree about who votes", true,
			stopped(clock.MembershipChange)},
	}
}

// isProgramCutOff excuses only a terminator that the program has yet to ask for. The router owes all other work.
func (m *Monitor) isProgramCutOff(l *Lapse) bool {
	return l.Scope.Program != 0 && l.Term == 0 && len(l.State.Rows) == 0 && m.view.IsProgramCutOff(&l.State)
}

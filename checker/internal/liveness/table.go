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
//  6. A limit follows from the configuration, the faults in force and the work that the scenario asks for. The few
//     constants beyond that are the allowances of package clock.
//
// This is eventually stable reconciliation (Anvil, OSDI 2024) with a deadline, which makes it a safety property.
// The harm that these rules tolerate is measured, and package play compares it with that of a correct algorithm.
//
// # When the time begins
//
// Redial counts from the last event that affected the router, the controller or their link. Overload, lag, a wrong
// clock and read-only mode make no dial fail, so they never restart it. Minute counts from when the router is also
// connected to the healthy core, since it cannot write before; for that connection it has Redial. A controller counts
// once it has joined, even if no router dials it. A router that is connected to the leader has Redial to do so, unless
// the scenario has told it to disconnect. If a router has lost a program's connection and the program was not told,
// Minute counts from their next connection, or at the latest from when its probe has timed out, after 70 seconds.
//
// Calls outrank rows. The property reachable is also violated if the calls of a service through a controller fail or go
// unanswered for over a minute, and none succeeds, beside a healthy host. That is a terminator which the controller has
// stored, on a path that nothing has disturbed for as long as heartbeats take to notice (41 seconds), and whose
// program has not lost the connection of its bind. A call does not count if both of its attempts have gone to dead
// terminators that may have been the cheapest, because OpenZiti makes no third. A run that passes reports such calls
// as excused harm.
//
// # What restarts the clock
//
// An event is a fault, the end of a fault, or a command of the operator. It restarts the clock of the terminators that
// it reaches, and explains at most one cycle of delete and create for each:
//
//   - A call, a lookup, and a fault of a link between two followers reach nothing.
//   - Nor does a follower's lag or overload, but a change of its delay restarts the deadlines of those who use it.
//   - Any other fault of a follower or its links reaches the terminators of those who use it, provided that the leader
//     has a majority without it.
//   - An edit of a service reaches its terminators.
//   - A fault of a router, a program or one of their links reaches the terminators that they host.
//   - Any other fault of a controller, and the elections of the next minute, reach all terminators.
//
// A router uses a follower if it has sent it a write that may be unfinished, waits for a change of policy from it, or
// is kept from the leader. It also does if it checks or recreates its terminators when the follower reconnects, as old
// releases do, or if it gossips to it. A program uses the controller that it has last asked, and the one that has
// issued its legacy session. So a follower in a crash loop excuses nothing while the router works with the leader. With
// gossip, a follower's fault restarts the deadlines of its own store, and lets all stores take entries again.
//
// Repeated events must not postpone a deadline for ever. If a service is edited every ten seconds during an outage of
// seven minutes, each edit excuses five seconds. Three and a half minutes remain, which is a violation because it is
// more than three times the limit of one minute. On a slow network, an event excuses sixteen times the sum of latency
// and jitter instead, since a delete and a create take sixteen messages.
//
// # What lengthens a limit
//
// A leader or a majority that lags by less than 30 seconds owes its repairs. A delay counts once for each of those
// sixteen messages.
//
// A repair may also wait for the operator's edits, and for a delete and a create of each terminator that has been wrong
// at the same time. Each of those writes costs the time to apply an entry, and its share of a round trip in the window
// of a router. If the log takes longer for them than a request waits, each is repeated. The limit grows by that sum,
// but only while the log is at work. A controller that catches up with the log gets the cost of each entry.
//
// So a cluster that stalls gets no further time, and a terminator that is passed over for ever still fails.
//
// # What stops the clock
//
// Only the [Exemptions] do. The cluster's own failure to recover is not among them. Those that only prevent writes do
// not excuse a router from connecting, and mixed-versions does not excuse a missing route, because an upgrade must not
// take a service away. The exemption stale-policies ends for a terminator as soon as the controller has applied the
// change that concerns it. If the controller lags but stays in the core, it also ends a minute after the time that the
// lag explains: after two minutes, for a lag of 2s and 30 entries. A further fault of the controllers can start that
// time again.
package liveness

import (
	"gyre/checker/internal/clock"
	"gyre/checker/internal/history"
	"gyre/internal/zitibase/gossip"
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

// isAboutState reports whether the condition has to be true whenever the scenario has stood still for as long as its
// limit, however recently it has become false. The other conditions are about work, which may begin at any time.
func (o *Obligation) isAboutState() bool {
	return o.Limit == Repair && o.Property != "converges" && o.Property != "no-stuck" && o.Property != "replicated"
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
		{"same-values", "hosted row", "has its host's cost, precedence and key", Repair, nil},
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
		{"slow-leader", "the leader needs 30 seconds for an entry, for which raft does not replace it", true,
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

// Package clock says since when the scenario has left some terminators in peace. Every deadline of the checker counts
// from that time.
//
// # The quiet phase
//
// Outside events are faults, repairs and commands of the operator, and also the moment when such a command takes
// effect. Each reaches only some terminators, and excuses nothing about the others. An edit reaches the terminators of
// its service, a fault of a router or a program those that it hosts, and a fault of the leader all of them. A fault
// of a follower reaches those who use it, and a call or a lookup none. The table is in package scope.
//
// The quiet phase of a terminator begins after the last event that reaches it, and its deadlines count from there.
// Repeated events would hide everything, so an event also explains only a bounded amount: one cycle of a spin, or the
// time for one delete and one create of an outage.
//
// The quiet phase of the whole cluster begins after the last event of any kind. Only in that phase can the state of the
// world repeat. Report.Quiet is its start.
package clock

// Package history is the one record of what has happened in a run: when each terminator was wanted, created and
// deleted, which clients could not reach which service, who led, and what routers requested. It knows no excuse.
//
// The view feeds it. It always has the present state, the counts and the longest spans, in memory that does not grow
// with the length of the run. It keeps a [Log] of everything only if somebody asks for that.
package history

import (
	"gyre/internal/zitibase/ledger"
	"gyre/internal/zitibase/wanted"
	"gyre/sim"
)

// A Record is the history of one run.
type Record struct {
	Traffic
	Convergence
	// Creates and Deletes count rows. NoOps counts the creates and deletes that were applied and changed nothing.
	Creates, Deletes, NoOps uint64
	Attempts                uint64 // how often a router has begun to establish a terminator

	Wanted wanted.Summary
	Log    *Log // nil unless KeepLog was called

	cluster     Cluster
	places      []place // indexed like View.Places
	rows        []row   // indexed like View.Terms
	hostings    map[ledger.Place]*hosting
	services    []*Service
	longest     Longest  // of the spans that have ended
	longOutages []Outage // that have ended
	leader      sim.NodeID
	leaderSince sim.Time

	outageEnded func(Outage) // nil unless the record replays a Log
}

// Cluster is what a Record reads of the view that feeds it.
type Cluster struct {
	Now, Focus  *sim.Time
	Controllers []sim.NodeID // in the order of the bits of Routes
	// LastEvent returns the time of the last outside event that has reached a place.
	LastEvent func(place int32) sim.Time
}

// New returns an empty record.
func New(c Cluster) *Record {
	return &Record{
		Convergence: Convergence{RightAfterStep: sim.Never, WrongSince: sim.Never},
		cluster:     c, hostings: map[ledger.Place]*hosting{},
	}
}

func (r *Record) now() sim.Time { return *r.cluster.Now }

// A Span is an interval of time. The zero Span is empty.
type Span struct{ From, To sim.Time }

// Length returns the length of the span.
func (s Span) Length() sim.Duration { return s.To.Sub(s.From) }

// keepLonger replaces s with other if that is longer, and reports whether it is.
func (s *Span) keepLonger(other Span) bool {
	isLonger := other.Length() > s.Length()
	if isLonger {
		*s = other
	}
	return isLonger
}

// A timer measures for how long a condition is true. The zero timer is stopped.
type timer struct {
	start   sim.Time
	running bool
}

// set starts or stops the timer. It returns the span that has thereby ended, or an empty one.
func (t *timer) set(running bool, now sim.Time) (ended Span) {
	if running != t.running {
		ended, *t = t.until(now), timer{now, running}
	}
	return ended
}

// until returns the span for which the timer has been running, or an empty one.
func (t timer) until(now sim.Time) Span {
	if !t.running {
		return Span{}
	}
	return Span{t.start, now}
}

// since returns when the timer was started, or Never if it is stopped.
func (t timer) since() sim.Time {
	if !t.running {
		return sim.Never
	}
	return t.start
}

// at returns the element of a table with an index, and grows the table if it is too short.
func at[T any](table *[]T, i int) *T {
	if i >= len(*table) {
		*table = append(*table, make([]T, i+1-len(*table))...)
	}
	return &(*table)[i]
}

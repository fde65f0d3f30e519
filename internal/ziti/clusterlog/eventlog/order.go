package eventlog

import (
	"errors"
	"slices"
	"time"
)

// An orderStats counts the changes in a file, and those that are older than their predecessor.
type orderStats struct {
	changes, backwards uint64
	index              uint64 // of the newest change
	time               time.Time
}

// add counts e if it is a change of the cluster's database, and also counts it in o.backwards if it is older than the
// previous change. It compares raft indexes if both changes have one, and times otherwise.
func (o *orderStats) add(e *Event) {
	if !e.Replicated() {
		return
	}
	o.changes++
	older := e.Time.Before(o.time)
	if bothIndexed := e.Index > 0 && o.index > 0; bothIndexed {
		older = e.Index < o.index
	}
	if older {
		o.backwards++
	}
	o.index, o.time = e.Index, e.Time
}

// Disordered reports whether more than a quarter of the changes go backwards, so that the file is not in the order
// in which it was written. A few backward steps are normal after a clock adjustment or concatenation.
func (f *File) Disordered() bool {
	return f.order.backwards > 1 && 4*f.order.backwards > f.order.changes
}

// sortMax is how many events of a file can be sorted. They need about half a gigabyte.
const sortMax = 1_000_000

// Jumbled reports whether the file needs sorting and can be sorted. Log stores export the newest lines first, and
// people concatenate the logs of several controllers.
func (f *File) Jumbled() bool {
	back := f.Disordered() || slices.ContainsFunc(f.Bad, func(b Bad) bool { return errors.Is(b.Reason, ErrBackwards) })
	return back && !f.readOnce && f.Events <= sortMax
}

// sort reads the rest of the file, whose first event is in f.next, sorts all events by time, and makes the
// earliest one current.
func (f *File) sort() {
	f.sorted = []Event{f.next}
	for f.read() {
		f.sorted = append(f.sorted, f.next)
	}
	if f.Disordered() { // newest first: reverse, so that events with equal times end up in order too
		slices.Reverse(f.sorted)
	}
	slices.SortStableFunc(f.sorted, func(a, b Event) int { return a.Time.Compare(b.Time) })
	f.isSorted = true
	f.nextSorted()
}

// nextSorted reads the next event of a file that has been sorted.
func (f *File) nextSorted() bool {
	if len(f.sorted) == 0 {
		return false
	}
	f.next, f.sorted = f.sorted[0], f.sorted[1:]
	return true
}

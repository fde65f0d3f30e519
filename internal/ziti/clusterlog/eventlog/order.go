package eventlog

import (
	"errors"
	"slices"
	"time"
)

// order counts the changes in a file and those that are older than the change before them.
type order struct {
	changes, back uint64
	index         uint64 // of the newest change
	time          time.Time
}

func (o *order) add(e *Event) {
	if !e.Replicated() {
		return
	}
	o.changes++
	if e.Index > 0 && o.index > 0 && e.Index < o.index || (e.Index == 0 || o.index == 0) && e.Time.Before(o.time) {
		o.back++
	}
	o.index, o.time = e.Index, e.Time
}

// Disordered reports whether the lines are not in the order in which the controller wrote them. A log goes back now and
// then, when a clock is set or several files were joined. Here it goes back all the time.
func (f *File) Disordered() bool { return f.order.back > 1 && 4*f.order.back > f.order.changes }

// sortMax is how many events of a file can be sorted. They need about half a gigabyte.
const sortMax = 1_000_000

// Jumbled reports whether a file is to be sorted: log stores export the newest lines first, and people join the logs of
// several controllers. It returns false if that is impossible.
func (f *File) Jumbled() bool {
	back := f.Disordered() || slices.ContainsFunc(f.Bad, func(b Bad) bool { return errors.Is(b.Reason, ErrBackwards) })
	return back && f.Name != "-" && f.Events <= sortMax
}

// sort reads the rest of the file, whose first event has been read, and goes on with the earliest one.
func (f *File) sort() {
	f.sorted = []Event{f.next}
	for f.read() {
		f.sorted = append(f.sorted, f.next)
	}
	if f.Disordered() { // events of the same moment, too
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

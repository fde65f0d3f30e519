package controller

import "gyre/sim"

// dueTable holds the time at which each of many items is next due. It also holds the earliest time of each group
// of items, so that finding the few that are due does not scan all the others.
type dueTable struct {
	due    []sim.Time
	groups []sim.Time
}

const (
	dueGroupSize = 32
	immediately  = -sim.Never // a clock may be set back to before 0
)

// newDueTable returns a table of n items that are all due immediately.
func newDueTable(n int) dueTable {
	a := dueTable{make([]sim.Time, n), make([]sim.Time, (n+dueGroupSize-1)/dueGroupSize)}
	a.markAllDue()
	return a
}

// markDue makes item i due immediately.
func (t *dueTable) markDue(i int32) { t.due[i], t.groups[i/dueGroupSize] = immediately, immediately }

func (t *dueTable) markAllDue() {
	for i := range t.due {
		t.markDue(int32(i))
	}
}

// forEachDue calls process for each item that is due at now, in index order. process returns when the item is next due.
// The items are divided into groups, and t.groups has the earliest time of each, so that whole groups can be skipped.
func (t *dueTable) forEachDue(now sim.Time, process func(i int) sim.Time) {
	for group, earliest := range t.groups {
		if earliest > now {
			continue
		}
		earliest = sim.Never
		for i := group * dueGroupSize; i < min((group+1)*dueGroupSize, len(t.due)); i++ {
			if t.due[i] <= now {
				t.due[i] = process(i)
			}
			earliest = min(earliest, t.due[i])
		}
		t.groups[group] = earliest
	}
}

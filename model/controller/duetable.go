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
func (a *dueTable) markDue(i int32) { a.due[i], a.groups[i/dueGroupSize] = immediately, immediately }

func (a *dueTable) markAllDue() {
	for i := range a.due {
		a.markDue(int32(i))
	}
}

// forEachDue calls process for each item that is due at now, in index order. process returns when the item is next
// due.
func (a *dueTable) forEachDue(now sim.Time, process func(i int) sim.Time) {
	for g, earliest := range a.groups {
		if earliest > now {
			continue
		}
		earliest = sim.Never
		for i := g * dueGroupSize; i < min((g+1)*dueGroupSize, len(a.due)); i++ {
			if a.due[i] <= now {
				a.due[i] = process(i)
			}
			earliest = min(earliest, a.due[i])
		}
		a.groups[g] = earliest
	}
}

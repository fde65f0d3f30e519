package controller

import (
	"slices"
	"testing"

	"gyre/sim"
)

func TestDueTableVisitsOnlyDueItems(t *testing.T) {
	a := newDueTable(2*dueGroupSize + 1)
	visit := func(now sim.Time) (seen []int) {
		a.forEachDue(now, func(i int) sim.Time {
			seen = append(seen, i)
			return now + 1000 - sim.Time(i)
		})
		return seen
	}
	if seen := visit(-5); len(seen) != len(a.due) {
		t.Errorf("at first %d are due", len(seen))
	}
	a.markDue(3)
	if seen := visit(995 - 2*dueGroupSize + 1); !slices.Equal(seen, []int{3, 2*dueGroupSize - 1, 2 * dueGroupSize}) {
		t.Errorf("then %v", seen)
	}
}

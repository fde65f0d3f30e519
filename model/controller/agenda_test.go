package controller

import (
	"slices"
	"testing"

	"gyre/sim"
)

func TestAgenda(t *testing.T) {
	a := newAgenda(2*agendaGroup + 1)
	visit := func(now sim.Time) (seen []int) {
		a.visit(now, func(i int) sim.Time {
			seen = append(seen, i)
			return now + 1000 - sim.Time(i)
		})
		return seen
	}
	if seen := visit(-5); len(seen) != len(a.due) {
		t.Errorf("at first %d are due", len(seen))
	}
	a.hurry(3)
	if seen := visit(995 - 2*agendaGroup + 1); !slices.Equal(seen, []int{3, 2*agendaGroup - 1, 2 * agendaGroup}) {
		t.Errorf("then %v", seen)
	}
}

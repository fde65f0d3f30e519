package oscillation

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// A router without a connection keeps its terminators, but clients do not get them. People say then, too, that its
// terminators flap.

const (
	flapsMin  = 5
	flapPause = 10 * time.Minute // that ends a series
	flapEcho  = 5 * time.Second  // in which all controllers notice the same loss
)

// lose notes that the router has lost its connection.
func (a *about) lose(at time.Time) {
	switch since := at.Sub(a.Lost.To); {
	case a.Lost.Times == 0 || since > flapPause:
		a.Lost = attempts{From: at}
	case since < flapEcho:
		return
	}
	a.Lost.To = at
	a.Lost.Times++
}

// Flapping says which routers lost their connection to controllers again and again.
func (j *Judge) Flapping() (lines []string) {
	type router struct {
		name string
		lost attempts
	}
	var all []router
	for id, a := range j.Outside.About {
		if a.Lost.Times >= flapsMin {
			all = append(all, router{cmp.Or(j.Names[id], id), a.Lost})
		}
	}
	slices.SortFunc(all, func(a, b router) int {
		return cmp.Or(cmp.Compare(b.lost.Times, a.lost.Times), cmp.Compare(a.name, b.name))
	})
	for _, r := range all {
		from, to := r.lost.From.Format(j.Layout()), r.lost.To.Format(j.Layout())
		lines = append(lines, fmt.Sprintf("%s lost its connection to controllers %d times from %s to %s", r.name,
			r.lost.Times, from, to))
	}
	return lines
}

package oscillation

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// A disconnected router keeps its terminators, but clients cannot use them. Users describe repeated disconnects as
// flapping terminators too, so the report mentions them.

const (
	flapsMin  = 5
	flapPause = 10 * time.Minute // a longer gap ends a series of disconnects
	flapEcho  = 5 * time.Second  // disconnects this close together are one, seen by several controllers
)

// recordDisconnect adds a disconnect to the router's current series, or starts a new series.
func (a *entityEvents) recordDisconnect(at time.Time) {
	switch since := at.Sub(a.Lost.To); {
	case a.Lost.Times == 0 || since > flapPause:
		a.Lost = attempts{From: at}
	case since < flapEcho:
		return
	}
	a.Lost.To = at
	a.Lost.Times++
}

// Flapping returns a sentence for each router that disconnected at least flapsMin times in its latest series, most
// frequent first.
func (d *Detector) Flapping() (lines []string) {
	type router struct {
		name        string
		disconnects attempts
	}
	var flapping []router
	for id, a := range d.Outside.About {
		if a.Lost.Times >= flapsMin {
			flapping = append(flapping, router{cmp.Or(d.Names[id], id), a.Lost})
		}
	}
	slices.SortFunc(flapping, func(a, b router) int {
		return cmp.Or(cmp.Compare(b.disconnects.Times, a.disconnects.Times), cmp.Compare(a.name, b.name))
	})
	for _, r := range flapping {
		from, to := r.disconnects.From.Format(d.TimeLayout()), r.disconnects.To.Format(d.TimeLayout())
		lines = append(lines, fmt.Sprintf("%s lost its connection to controllers %d times from %s to %s", r.name,
			r.disconnects.Times, from, to))
	}
	return lines
}

package oscillation_test

import (
	"fmt"
	"testing"
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// TestCyclesAreCountedPerTerminator: a router replaces the six terminators of a service, all at the same time. That is no oscillation, unless
// it does so again and again.
func TestCyclesAreCountedPerTerminator(t *testing.T) {
	for rounds, want := range []bool{false, false, false, false, false, true} {
		j, at := oscillation.New(), time.Date(2026, 12, 17, 6, 0, 0, 0, time.UTC)
		change := func(kind eventlog.Kind, id int) {
			at = at.Add(time.Second)
			j.Add(&eventlog.Event{Kind: kind, Time: at, Entity: eventlog.Terminators, ID: fmt.Sprint(id),
				Author: eventlog.Author{Type: "router", ID: "er1"}, Terminator: eventlog.Terminator{Service: "web", Router: "er1"}})
		}
		j.Add(&eventlog.Event{Kind: eventlog.Updated, Time: at, Entity: "controllers", ID: "ctrl1"})
		const several = 6
		for id := range several {
			change(eventlog.Created, id)
		}
		for id := range several * rounds {
			change(eventlog.Deleted, id)
			if id%several == several-1 {
				for next := range several {
					change(eventlog.Created, id+1+next)
				}
			}
		}
		have := false
		for _, f := range j.Findings() {
			have = have || f.Oscillates()
		}
		if have != want {
			t.Errorf("replaced %d times: oscillates %v, want %v", rounds, have, want)
		}
	}
}

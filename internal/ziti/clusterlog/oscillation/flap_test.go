package oscillation_test

import (
	"slices"
	"testing"
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// TestFlapping: a router that loses its connection again and again is named. Two controllers notice each loss, and losses
// of other hours do not count.
func TestFlapping(t *testing.T) {
	for losses, want := range map[int][]string{4: nil, 19: {"r lost its connection to controllers 19 times from 02:00:30 to 02:09:30"}} {
		j := oscillation.New()
		at := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
		lose := func(after time.Duration) {
			for _, echo := range []time.Duration{0, time.Second} {
				j.Add(&eventlog.Event{Kind: eventlog.RouterOffline, Time: at.Add(after + echo), Entity: "routers", ID: "r"})
			}
		}
		lose(0)
		for i := range losses {
			lose(2*time.Hour + time.Duration(i+1)*30*time.Second)
		}
		if have := j.Flapping(); !slices.Equal(have, want) {
			t.Errorf("%d losses: %q, want %q", losses, have, want)
		}
	}
}

package program

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/server"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

func TestDiskFaultsOverlapAndEndSeparately(t *testing.T) {
	w := newStubWorld(t, `host a,real runs ./kv
		1s full-disk a,real for=2s
		2s failing-reads a for=2s
		2s slow-disk a,real by=1s for=3s
		settle 1s`)
	a, real := w.host("a"), w.host("real")
	real.serverKind = &server.Kind{}
	w.scheduleDirectives()
	for _, c := range []struct {
		at     string
		faults overlay.DiskFault
		delay  sim.Duration
	}{
		{"1s", overlay.DiskFull, 0}, {"2s", overlay.DiskFull | overlay.NoReads, sim.Second},
		{"3s", overlay.NoReads, sim.Second}, {"5s", 0, 0},
	} {
		if w.advance(c.at); a.faults != c.faults || a.syncDelay != c.delay || real.faults != 0 || real.syncDelay != 0 {
			t.Errorf("at %s: faults %v and delay %s; on a real disk %v and %s", c.at, a.faults, a.syncDelay, real.faults,
				real.syncDelay)
		}
	}
	programtest.WantList(t, "trace", slices.DeleteFunc(w.trace, func(line string) bool { return strings.Contains(line, "real") }),
		"1s a full-disk; 2s a failing-reads; 2s a slow-disk by=1s; 3s a room on the disk; 4s a files can be read; "+
			"5s a slow-disk off")
}

package raftlog

import (
	"testing"

	"gyre/sim"
)

// TestIdleFastPathMatchesEngine: an idle leader does the same as the library. To look at its state lets the library
// catch up, so the library does every tick of the second run.
func TestIdleFastPathMatchesEngine(t *testing.T) {
	idle := 0
	for seed := range uint64(20) {
		var sums [2]uint64
		for run := range sums {
			c := chaos(t, seed)
			for n := range 30 {
				c.stir(n)
				for range 16 {
					c.run(sim.Second / 2)
					for _, m := range c.nodes[1:] {
						if m.up && run == 1 {
							m.log.Canon(sim.NewDigest())
						} else if m.up && m.log.(*replica).idle.quorumChecked {
							idle++
						}
					}
				}
			}
			sums[run] = c.state()
		}
		if sums[0] != sums[1] {
			t.Errorf("seed %d: an idle leader changed the run", seed)
		}
	}
	if idle < 1000 {
		t.Errorf("leaders were idle %d times: this test needs more", idle)
	}
}

package raftlog

import (
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/model"
	"gyre/sim"
)

// TestLeanRaftMatchesEtcd: the lean engine does what the library does, effect by effect and state by state.
func TestLeanRaftMatchesEtcd(t *testing.T) {
	for seed := range longtest.Or[uint64](20, 300) {
		library, lean := rough(t, seed, false), rough(t, seed, true)
		for n := range 60 {
			library.shake(n)
			lean.shake(n)
			if library.state() != lean.state() {
				t.Fatalf("seed %d: the engines part in round %d, by %v", seed, n, lean.now)
			}
		}
	}
}

// rough returns a cluster whose size, network and settings depend on the seed.
func rough(t *testing.T, seed uint64, lean bool) *cluster {
	draw := sim.Seed(seed).Stream("rough")
	size := 1 + int(draw.Below(6))
	cfg := config(seed, size, max(1, size-int(draw.Below(2))), 1)
	cfg.LeanRaft = lean
	cfg.Params.PreVote = int64(min(1, draw.Below(4)))
	cfg.Params.SnapshotEvery = [...]int64{2, 20, 500}[draw.Below(3)]
	cfg.Params.CommitTimeout *= sim.Duration(draw.Below(2))
	c := newCluster(t, cfg)
	c.compactsEarly = seed%2 == 0
	c.jitter = [...]sim.Duration{0, 20 * sim.Millisecond, 2 * sim.Second}[draw.Below(3)]
	c.loss = [...]uint64{0, 20, 150}[draw.Below(3)]
	return c
}

// shake is stir, and now and then something that reaches the limits of replication or makes elections collide.
func (c *cluster) shake(n int) {
	c.stir(n)
	a, b := sim.NodeID(c.noise.Below(uint64(len(c.nodes)-1))+1), sim.NodeID(c.noise.Below(uint64(len(c.nodes)-1))+1)
	switch l := c.leader(); c.noise.Below(16) {
	case 0: // so many that the last batch is just full, or not
		for i := maxInflightMsgs + maxAppendEntries - 2 + int(c.noise.Below(5)); l != 0 && i > 0; i-- {
			c.propose(l, i)
		}
	case 1:
		c.cut[[2]sim.NodeID{a, b}] = true
	case 2:
		for _, id := range []sim.NodeID{a, b} {
			if m := c.nodes[id]; m.up {
				c.step(id, func(out *sim.Outbox[model.Msg]) { m.log.Elect(c.now, out) })
			}
		}
	case 3, 4:
		c.run(8 * sim.Second)
	case 5:
		clear(c.cut)
	}
}

package reconciler

import (
	"testing"

	"gyre/sim"
	"gyre/simtest"
)

// A row is the only message. The ID 0 means that there is no row.
type row struct{ ID, Version int64 }

func (r row) Canon(c *sim.Canon) { c.Int("id", r.ID); c.Int("version", r.Version) }

const leader, follower = 1, 2 // Hosts are numbered in the order of their addition.

func TestReconciler(t *testing.T) {
	simtest.Test(t, simtest.Config{}, func(b *simtest.Bed[row]) {
		var stored row // It is declared outside its process, so it survives a crash.
		b.AddProcess("leader", func(p *simtest.Process[row]) {
			p.Every(sim.Second/2, func() { p.Datagram(follower, stored) })
			p.Serve = func(_ sim.NodeID, write row, reply func(row)) {
				if write.Version == stored.Version {
					stored = row{write.ID, write.Version + 1}
				}
				reply(stored)
			}
		})
		b.AddProcess("follower", func(p *simtest.Process[row]) {
			var copied row
			p.Receive = func(_ sim.NodeID, r row) { copied = r }
			p.Serve = func(_ sim.NodeID, _ row, reply func(row)) { reply(copied) }
		})
		b.AddProcess("reconciler", func(p *simtest.Process[row]) {
			var mine row
			written := func(r row, ok bool) {
				if ok {
					mine = r
				}
			}
			p.Every(sim.Second, func() {
				p.Request(follower, row{}, sim.Second/2, func(seen row, ok bool) {
					switch {
					case mine.ID == 0: // Create the row.
						p.Request(leader, row{mine.Version + 1, mine.Version}, sim.Second/2, written)
					case seen.Version < mine.Version: // The follower is behind, so its answer says nothing.
					case ok && seen.ID != mine.ID: // The row seems to be wrong, so delete it.
						p.Request(leader, row{0, mine.Version}, sim.Second/2, written)
					}
				})
			})
		})
		b.Stable("the row", func() (value, wanted any) { return stored.ID, nil })
	})
}

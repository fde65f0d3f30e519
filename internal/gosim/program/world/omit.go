package world

import (
	"slices"

	"gyre/sim"
)

// Start implements harness.World. It starts a host that is down, unless the plan omits it or it must wait.
func (w *world) Start(id sim.NodeID) {
	switch h := w.hosts[id-1]; {
	case slices.Contains(w.plan.Omitted, h.name):
	case w.isShuttingDown(h):
		h.proc.shutdown.startOwed = true
	case w.awaitsSetup(h):
		w.heldForSetup = append(w.heldForSetup, h)
	default:
		w.World.Start(id)
	}
}

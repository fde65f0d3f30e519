package clusterrecording

import (
	"strconv"

	"gyre/model"
	"gyre/sim"
)

// loaded is a process that tells how much it has to do: its queues, and the windows that limit its requests.
type loaded interface {
	Load(tell func(what string, n int64))
}

// readOnly is what a controller tells of itself while it refuses all writes.
const readOnly = "read-only"

// Booted implements play.NodeObserver.
func (r *Cluster) Booted(self sim.NodeID, process sim.Node[model.Msg]) {
	if p, ok := process.(loaded); ok {
		r.processes[self] = p
	}
}

// loads notes how much the host that took the last step has to do since then.
func (r *Cluster) loads() {
	p := r.processes[r.last.Node]
	if p == nil {
		return
	}
	p.Load(func(what string, n int64) {
		value := strconv.FormatInt(n, 10)
		if what == readOnly {
			value = map[bool]string{true: readOnly}[n > 0]
		}
		r.believe(r.last.At, r.last.Node, what, value)
	})
}

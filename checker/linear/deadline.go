package linear

import (
	"slices"

	"gyre/checker/internal/scope"
	"gyre/model"
	"gyre/sim"
)

// convergence says by when lookups must show the desired terminators of a service.
type convergence struct {
	within sim.Duration // of the last cause that reaches one of them; 0 means never
	exempt []sim.NodeID // routers that cannot converge
}

// ExpectConvergence gives each service a deadline of its own, besides the one that is passed to Finish: within after
// the last change or fault that reaches one of its terminators. A service that one of the exempt routers hosts gets
// none. Call it only once all faults have ended.
func (j *Judge) ExpectConvergence(within sim.Duration, exempt []sim.NodeID) {
	j.convergence = convergence{within, exempt}
}

// deadlineOf returns the deadline that ExpectConvergence has given a service, or sim.Never.
func (j *Judge) deadlineOf(id model.ServiceID) sim.Time {
	if j.convergence.within == 0 {
		return sim.Never
	}
	var disturbed sim.Time
	for _, router := range j.hosting.services[id].routers {
		if slices.Contains(j.convergence.exempt, router) {
			return sim.Never
		}
		disturbed = max(disturbed, j.causes.lastDisturbed(scope.Scope{Router: router, Service: id}))
	}
	// A lookup may ask the very follower whose fault has reached no terminator.
	return max(disturbed, j.causes.narrowed.When).Add(j.convergence.within)
}

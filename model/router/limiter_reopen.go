package router

import (
	"gyre/model"
	"gyre/sim"
)

// A window that has shrunk grows by one for every ten successes, so a router with many terminators and a slow link
// needs minutes to recover from a few seconds without a leader (S38). This file has the fix, which the reference has
// built in.

// reopenAfter is how long a shrunken window may hold back requests that all succeed.
const reopenAfter = 20 * sim.Second

// A saturation is a series of successful requests, each of which waited for the slot of an earlier one.
type saturation struct {
	ongoing     bool
	first, last sim.Time // of the successes
}

// reopenIfSaturated notes the success of the request that held a slot. It opens the window fully, and returns true, if
// the window has been the bottleneck for reopenAfter and no request has been refused meanwhile.
func (l *limiter) reopenIfSaturated(held heldSlot) bool {
	const promptly = 1 * sim.Second
	cfg, now, s := l.r.cfg, l.r.now, &l.saturation
	wasFull := held.position >= l.window-1
	if continues := wasFull && s.ongoing && held.at.Sub(s.last) <= promptly; !continues {
		*s = saturation{ongoing: wasFull, first: now}
	}
	s.last = now
	if now.Sub(s.first) < reopenAfter {
		return false
	}
	if cfg.Release != model.Reference && !l.r.applies(fixReopenWindow) {
		return false // Without the fix, OpenZiti does not reopen the window.
	}
	*s = saturation{}
	l.resize(l.max)
	return true
}

// reopenForNewLeader opens the window of the reference fully. The refusals that have shrunk it came from another
// leader, or from a cluster without one, so they say nothing about the load of this one.
func (l *limiter) reopenForNewLeader() {
	if l.r.cfg.Release == model.Reference && l.window < l.max {
		l.saturation = saturation{}
		l.resize(l.max)
	}
}

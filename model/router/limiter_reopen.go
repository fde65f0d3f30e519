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

// reopenIfSaturated raises the limit on concurrent requests (the window) to its maximum if requests have kept filling
// it, and succeeding, for reopenAfter. It is called with the slot of each successful request, and reports whether it
// raised the limit. OpenZiti does not do this: only Gyre's reference algorithm and an optional fix do.
func (l *limiter) reopenIfSaturated(held heldSlot) bool {
	l.trackSaturation(held)
	if l.r.now.Sub(l.saturation.first) < reopenAfter {
		return false
	}
	mayReopen := l.r.cfg.Release == model.Reference || l.r.applies(fixReopenWindow)
	if !mayReopen {
		return false
	}
	l.saturation = saturation{}
	l.resize(l.max)
	return true
}

// trackSaturation adds a successful request to the current series of those that fill the window, or starts a new
// series. The series goes on if the request took one of the last two slots, soon after the previous success.
func (l *limiter) trackSaturation(held heldSlot) {
	const maxGap = 1 * sim.Second
	series := &l.saturation
	wasFull := held.position >= l.window-1 // position is the number of slots in use once this one was taken
	continues := wasFull && series.ongoing && held.at.Sub(series.last) <= maxGap
	if !continues {
		*series = saturation{ongoing: wasFull, first: l.r.now}
	}
	series.last = l.r.now
}

// reopenForNewLeader opens the window of the reference fully. The refusals that have shrunk it came from another
// leader, or from a cluster without one, so they say nothing about the load of this one.
func (l *limiter) reopenForNewLeader() {
	if l.r.cfg.Release == model.Reference && l.window < l.max {
		l.saturation = saturation{}
		l.resize(l.max)
	}
}

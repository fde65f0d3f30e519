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

// reopenIfSaturated lifts the limit on concurrent requests (the window) if it has long been the only bottleneck, and
// reports whether it did. It is called for each successful request, with the slot that the request held. The window
// opens fully after an unbroken series of successes that fill it has lasted for reopenAfter. OpenZiti does not do this:
// only Gyre's reference algorithm and an optional fix do.
func (l *limiter) reopenIfSaturated(held heldSlot) bool {
	const promptly = 1 * sim.Second
	cfg, now, series := l.r.cfg, l.r.now, &l.saturation
	wasFull := held.position >= l.window-1 // position is the number of slots in use once this one was taken
	// The series goes on if this request took one of the last slots, soon after the previous success.
	continues := wasFull && series.ongoing && held.at.Sub(series.last) <= promptly
	if !continues {
		*series = saturation{ongoing: wasFull, first: now}
	}
	series.last = now
	if now.Sub(series.first) < reopenAfter {
		return false
	}
	if cfg.Release != model.Reference && !l.r.applies(fixReopenWindow) {
		return false // Without the fix, OpenZiti does not reopen the window.
	}
	*series = saturation{}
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

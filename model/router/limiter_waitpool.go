package router

import (
	"gyre/model"
	"gyre/sim"
)

// replaySkippedRefusals corrects the rate limiter for a shortcut that simulations of large clusters take (see
// model.Config.Crowded). A busy OpenZiti leader refuses a create at once, and the router retries again and again.
// The simulated leader lets the create wait instead. This function estimates how many refusals that wait stands
// for, and records each as a backoff. held is the request's slot, and refused says whether the final reply was a
// refusal.
func (l *limiter) replaySkippedRefusals(held heldSlot, refused bool) {
	reply := l.createReply
	if reply == nil || !l.r.cfg.Crowded() {
		return
	}
	millisAtLeader := sim.Duration(reply.N) // The reply says how long the create waited.
	if millisAtLeader == 0 {
		return
	}
	waited, pollInterval := millisAtLeader*sim.Millisecond, l.r.params.LimiterPoll
	if refused {
		// A refusal shows how long one retry takes: the round trip without the wait, rounded up to a multiple of the
		// polling interval. Other replies use the estimate from the latest refusal.
		roundTrip := l.r.now.Sub(held.at) - waited
		l.retryInterval = (roundTrip + pollInterval - 1) / pollInterval * pollInterval
	}
	if l.retryInterval == 0 || waited < l.retryInterval {
		return
	}
	skipped := waited / l.retryInterval
	for range skipped {
		onlyRefusals := l.recent.successes == 0 && len(l.recent.outcomes) == sampleMax
		if onlyRefusals && l.window <= l.min {
			break // the window is at its minimum and the recent outcomes are all failures
		}
		l.recordBackoff(held.position)
	}
	// Let observers count the refusals too.
	l.r.out.Note(model.Msg{Kind: model.NoteRefused, Term: reply.Term, N: uint16(skipped)})
}

package router

import (
	"gyre/model"
	"gyre/sim"
)

// replaySkippedRefusals accounts for the retries that were not simulated because this slot's create waited in the
// leader's wait pool (see model.Config.Crowded). OpenZiti would have refused the create at once, and the router
// would have retried each time its loop polled the limiter. Each skipped refusal counts as a backoff.
func (l *limiter) replaySkippedRefusals(h heldSlot, refused bool) {
	m := l.answer
	if m == nil || m.N == 0 || !l.r.cfg.Crowded() {
		return
	}
	waited, every := sim.Duration(m.N)*sim.Millisecond, l.r.params.LimiterPoll
	if refused {
		l.retryInterval = (l.r.now.Sub(h.at) - waited + every - 1) / every * every
	}
	if l.retryInterval == 0 || waited < l.retryInterval {
		return
	}
	times := waited / l.retryInterval
	for range times {
		if l.window <= l.min && l.recent.good == 0 && len(l.recent.outcomes) == sampleMax {
			break // nothing can get worse
		}
		l.recordBackoff(h.position)
	}
	l.r.out.Note(model.Msg{Kind: model.NoteRefused, Term: m.Term, N: uint16(times)})
}

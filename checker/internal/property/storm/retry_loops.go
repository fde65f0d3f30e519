package storm

import (
	"gyre/checker/internal/history"
	"gyre/checker/internal/property"
	"gyre/model"
	"gyre/sim"
)

// retryLoops finds tight loops without backoff: a router repeats a refused request without a pause, over and over. It
// may try every controller that way. It may also repeat requests as slowly as a router that gets no answers. A router
// is in a tight loop if it asks more often than that, for longer than one request timeout. Busy answers do not count:
// they ask for a prompt retry, and the limiter slows the router down.
//
// A router that repeats many requests at once has them wait for each other. So a short wait is no pause.
//
// A request that follows a change of what is wanted counts as new, however soon it comes.
//
// A program that asks a router to host for it, is refused and asks again counts in the same way. It does not matter
// whether the router has refused it by itself or because a controller did not let it create the terminator.
//
// This is judged throughout the run: an outside event may be the reason why a request is refused, but not why it is
// repeated.
type retryLoops struct {
	streaks   map[requestKey]*refusalStreak
	firstLoop property.Violation
	// ofFirst is the longest loop of the request that firstLoop is about, and longest that of any request.
	ofFirst, longest retryLoop
}

// A retryLoop is a streak that has become a tight loop.
type retryLoop struct {
	key      requestKey
	router   sim.NodeID // that has refused a bind
	from, to sim.Time
	retries  uint64
}

// requestKey is a kind of request about one terminator, whose id names the router; or the binds of a program over one
// connection to a router.
type requestKey struct {
	term model.TermID
	kind request
	host sim.NodeID
	conn sim.ConnID
}

// refusalStreak tracks a request that has been refused and retried without a pause.
type refusalStreak struct {
	router       sim.NodeID // that has refused a bind
	firstRefusal sim.Time   // first refusal of those in a row
	lastRefusal  sim.Time   // newest refusal
	lastRetry    sim.Time   // when the request was repeated last
	awaitsRetry  bool       // the request was not repeated since
	retries      uint64     // how often it was repeated without a pause, in a row
}

// handleReply updates the retry streak (the series of refusals that were retried without a pause) of each
// terminator in a reply. Success ends its create and remove streaks, and a failure starts or extends one. Any
// other code, such as busy, ends the streak of this request.
func (l *retryLoops) handleReply(s sim.Stamp, m *model.Msg) {
	for id := range history.Terms(m) {
		key := requestKey{term: id, kind: requestOf(m)}
		switch m.Code {
		case model.OK:
			l.end(id) // The next request for this terminator is not a retry.
		case model.Failed:
			const noRouter = 0 // Only the refusal of a bind names a router.
			l.recordRefusal(s, key, noRouter)
		default:
			delete(l.streaks, key)
		}
	}
}

// recordRefusal starts or extends the streak of a request. by is the router that refused a bind, or 0.
func (l *retryLoops) recordRefusal(s sim.Stamp, key requestKey, by sim.NodeID) {
	if l.streaks == nil {
		l.streaks = map[requestKey]*refusalStreak{}
	}
	if streak := l.streaks[key]; streak != nil {
		streak.lastRefusal, streak.awaitsRetry = s.At, true
		return
	}
	l.streaks[key] = &refusalStreak{router: by, firstRefusal: s.At, lastRefusal: s.At, awaitsRetry: true}
}

// minBackoff returns the shortest wait before a retry that counts as backing off. A second always does, however
// long requests may take.
func minBackoff(r *property.Run) sim.Duration {
	return min(r.Config.Params.RequestTimeout/10, sim.Second)
}

// handleRequest records a violation for each terminator in a create or remove request that is part of a tight
// retry loop.
func (l *retryLoops) handleRequest(r *property.Run, s sim.Stamp, m *model.Msg) {
	if len(l.streaks) == 0 {
		return
	}
	for id := range history.Terms(m) {
		key := requestKey{term: id, kind: requestOf(m)}
		if !l.recordRetry(r, s, key) {
			continue
		}
		place := property.NoPlace
		if i := r.View.Term(id); i >= 0 {
			place = r.View.TermAt(i).EntryPlace
		}
		l.firstLoop.Record(s, s.Node, place, id)
	}
}

// handleBind records a violation if a program's bind request is part of a tight retry loop.
func (l *retryLoops) handleBind(r *property.Run, e *property.Event) {
	key := requestKey{kind: bindRequest, host: e.Stamp.Node, conn: e.Conn}
	if l.recordRetry(r, e.Stamp, key) {
		router := r.View.Router(l.streaks[key].router)
		l.firstLoop.Record(e.Stamp, e.Stamp.Node, r.View.Place(router, e.Msg.Service, e.Msg.N), 0)
	}
}

// handleUnbind counts the end of a bind as a refusal, unless the program replaced it. A bind that lasted a request
// timeout resets the streak.
func (l *retryLoops) handleUnbind(r *property.Run, e *property.Event) {
	key := requestKey{kind: bindRequest, host: e.Stamp.Node, conn: e.Conn}
	if streak := l.streaks[key]; streak != nil && e.Stamp.At.Sub(streak.lastRetry) >= r.Config.Params.RequestTimeout {
		delete(l.streaks, key)
	}
	if e.Msg.Code != model.WhyNewer {
		l.recordRefusal(e.Stamp, key, e.Peer)
	}
}

// recordRetry counts a retry in the streak of a refused request, the series of retries that came without a pause.
// It reports whether the streak is now a tight loop: longer than a request timeout, with more retries than
// maxRetries allows. The loop with the most retries is kept for the verdict.
func (l *retryLoops) recordRetry(r *property.Run, s sim.Stamp, key requestKey) bool {
	streak := l.streaks[key]
	if streak == nil {
		return false
	}
	// The streak ends if the previous attempt was not refused, or if the sender backed off.
	if !streak.awaitsRetry || s.At.Sub(streak.lastRefusal) >= minBackoff(r) {
		delete(l.streaks, key)
		return false
	}
	streak.awaitsRetry, streak.lastRetry = false, s.At
	streak.retries++
	span := s.At.Sub(streak.firstRefusal)
	if span < r.Config.Params.RequestTimeout || streak.retries <= maxRetries(r, span) {
		return false
	}
	loop := retryLoop{key, streak.router, streak.firstRefusal, s.At, streak.retries}
	if !l.firstLoop.Found || key == l.ofFirst.key && loop.retries > l.ofFirst.retries {
		l.ofFirst = loop
	}
	if loop.retries > l.longest.retries {
		l.longest = loop
	}
	return true
}

// end ends the loops about a terminator that was just created or removed, or whose router was told to host it or to
// stop.
func (l *retryLoops) end(id model.TermID) {
	delete(l.streaks, requestKey{term: id, kind: createRequest})
	delete(l.streaks, requestKey{term: id, kind: removeRequest})
}

// maxRetries returns how often a request may be repeated without a pause within a span.
func maxRetries(r *property.Run, span sim.Duration) uint64 {
	return controllers(r) + uint64(span/max(1, r.Config.Params.RequestTimeout))
}

// controllers returns how many controllers a router can ask.
func controllers(r *property.Run) uint64 {
	return uint64(len(r.Config.Controllers) + len(r.Config.Spares))
}

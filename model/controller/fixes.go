package controller

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// This file has the controller's part of the fixes for suspects of ziti-2.1.0. They are Gyre's, not OpenZiti's. Each
// is as narrow as possible, because campaigns treat whatever a fix removes as a known bug.

// trackOperatorDeletes tells each router which of its terminators an operator has deleted with the log entry e, so that
// the router can create them again. OpenZiti does not do this: it is an optional fix (S03). The controller remembers
// the ids in ch.deleted, to repeat the notices after a reconnect.
func (c *controller) trackOperatorDeletes(e *model.Entry) {
	if !c.cfg.Cured.Has(fixTellOfDeletes) {
		return
	}

	switch e.Origin {
	case model.ByOperator:
		for _, r := range c.db.justDeleted {
			if c.applies(fixTellOfDeletes) { // The fix is on, but this also records each time that it acts.
				ch := c.channel(r.router)
				ch.deleted = append(ch.deleted, r.term)
				c.send(ch, model.Msg{Kind: model.TermDeleted, Term: r.term})
			}
		}
	case model.ByRouter: // A router that creates or removes a terminator itself needs no more notices about it.
		if ch := c.channel(e.Router); ch != nil {
			ch.deleted = slices.DeleteFunc(ch.deleted, func(id model.TermID) bool {
				return id == e.Term || slices.Contains(e.Terms, id)
			})
		}
	}
}

// repeatDeleteNotices tells a router that has connected of the deletes that it may have missed (S03).
func (c *controller) repeatDeleteNotices(ch *channel) {
	for _, id := range ch.deleted {
		c.send(ch, model.Msg{Kind: model.TermDeleted, Term: id})
	}
}

// retryPause is how long a router waits before it repeats a create whose refusal may not last.
const retryPause = 10 * sim.Second

// retryAfter returns how soon a router should repeat a create that was refused for the given reason. OpenZiti gives no
// such hint, so the result is 0, which leaves the retry to the router's periodic scan, unless the optional fix for this
// reason is switched on.
func (c *controller) retryAfter(why model.Code) sim.Duration {
	var fix model.Suspect
	switch why {
	case model.Other, model.ReadOnly: // the write failed
		fix = fixRetryTransientErrors
	case model.InvalidService: // the router has heard of the service, so it or this controller is behind
		fix = fixRetryUnknownService
	case model.AccessDenied: // the edge-router policy may come later, and no router is told of it
		fix = fixRetryDeniedCreate
	default:
		return 0
	}
	if !c.applies(fix) {
		return 0
	}
	return retryPause
}

// postponesReset fixes S35: a leader that has not applied all that a router has seen waits until it has, and does not
// reset the router to its older data model. A database that was replaced by an old copy never catches up.
func (c *controller) postponesReset() bool {
	return !c.db.restoredFromOldCopy && c.applies(fixLeaderCatchesUp)
}

// keepsWaiting fixes S39, also for the reference: a change of the data model that has waited too long for a router's
// send queue is not dropped. If it were the last one, the router would not see the gap until it renews its lease.
func (c *controller) keepsWaiting(m *model.Msg) bool {
	isModel := m.Kind == model.ChangeSet || m.Kind == model.DataState
	return isModel && (c.release == model.Reference || c.applies(fixKeepModelChanges))
}

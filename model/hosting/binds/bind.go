package binds

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// closeNotice tells an SDK that one of its binds has ended.
type closeNotice struct {
	conn   sim.ConnID
	serial uint64
	why    model.Code
	hint   model.Flags
}

// Bind handles an SDK's request to host a service: it registers a terminator and queues its creation. If an
// earlier bind has the same listener id, the new bind takes over that terminator instead, with its id, state and
// requests in flight. The SDK is told at once that the bind is accepted, although the terminator may not exist
// yet.
//
// It models OpenZiti's processBindV2 and findMatchingEvent.
func (r *registry) Bind(bind core.Bind) {
	// The registry has an event loop, as in OpenZiti. Post hands it an event, Turn runs one iteration, and Finish runs one
	// only if events are waiting. Earlier events are handled before this bind.
	r.Finish()
	t := &terminator{Bind: bind, state: model.Establishing, boundAt: r.env.Now()}
	tookOver, stale := r.insertOrTakeOver(t)
	r.Turn()   // In OpenZiti the lookup above is an event, so it wakes the loop.
	if stale { // A newer bind of this listener has overtaken this one.
		return
	}
	r.env.Tell(bind.Conn, model.Msg{Kind: model.SDKConnected, Req: bind.Serial})
	if tookOver {
		r.notifyEstablished(t)
	} else {
		r.Post(core.QueueEstablish, t, model.None)
	}
	// If the SDK supports it, ask it later whether it still listens.
	if bind.Inspect && r.inspectsAfterCreate {
		r.Post(core.QueueProbe, t, model.None)
	}
	r.Finish()
	// Old SDKs send no listener id, so their earlier binds are found by session instead.
	if bind.Listener == noListenerID {
		r.closeDuplicates(t)
	}
}

// noListenerID is the listener id of SDKs that are too old to have one.
const noListenerID = 0

// insertOrTakeOver puts t into the registry, as a new terminator or in place of an earlier bind of the same
// listener. It reports whether t took over an existing terminator, and whether t was rejected as stale because a
// newer bind of the same connection is already there.
//
// OpenZiti's timeout of 100 ms for this lookup cannot expire, and is not modeled (checkForExistingListenerId in
// router/xgress_edge/hosted.go, 804f55abb).
func (r *registry) insertOrTakeOver(t *terminator) (tookOver, stale bool) {
	if r.env.Bug(bugIgnoresListenerID) { // With this modeled bug, every bind gets a terminator of its own.
		r.put(t)
		return false, false
	}
	var sameListener []*terminator
	for _, old := range r.terms {
		if t.Listener != noListenerID && old.Listener == t.Listener && old.Host == t.Host {
			sameListener = append(sameListener, old)
		}
	}

	// A repetition of a bind that is still in effect changes nothing.
	for _, old := range sameListener {
		sameBind := old.Conn == t.Conn && old.Serial == t.Serial
		if sameBind && old.state != model.Deleting {
			return true, false
		}
	}

	// Otherwise the first terminator of this listener that is not being deleted decides.
	for _, old := range sameListener {
		if old.state == model.Deleting {
			continue
		}
		// The binds of a connection are numbered in order. A release that assumes no races does not check that.
		outdated := old.Conn == t.Conn && t.Serial < old.Serial
		if outdated && !r.env.Bug(bugAssumesNoRaces) {
			t.id = old.id
			r.setState(t, model.Deleting, model.WhyStaleBind)
			return false, true
		}
		r.takeOver(t, old)
		return true, false
	}
	r.put(t)
	return false, false
}

// takeOver puts t in the place of old.
func (r *registry) takeOver(t, old *terminator) {
	t.id, t.requestInFlight, t.boundAt, t.lastAttempt, t.attempted = old.id, old.requestInFlight, old.boundAt,
		old.lastAttempt, old.attempted
	t.slot, t.createAnswered, t.createConfirmed = old.slot, old.createAnswered, old.createConfirmed
	r.setState(t, old.state, model.WhyReplacing)
	r.put(t)
	r.notifyClosed(old, model.WhyNewer)
	r.setState(old, model.Deleting, model.WhyNewer)
}

// closeDuplicates ends the other binds of a session. An SDK without listener ids leaves them behind when it binds
// again (cleanupDuplicates).
func (r *registry) closeDuplicates(newest *terminator) {
	for _, t := range slices.Clone(r.terms) {
		if t != newest && t.Session == newest.Session && t.Host == newest.Host && t.Service == newest.Service &&
			t.Index == newest.Index {
			r.Post(core.QueueRemove, t, model.WhyDuplicate)
		}
	}
	r.Hold()
}

// Unbind implements SDK (unbindSession). The SDK has asked for it, so it gets no message.
func (r *registry) Unbind(conn sim.ConnID, serial uint64) {
	for _, t := range slices.Clone(r.terms) {
		if t.Conn == conn && t.Serial == serial {
			r.Post(core.QueueRemove, t, model.WhyUnbind)
		}
	}
	r.Hold()
}

// Closed handles the end of an SDK's connection: it queues every terminator of that connection for deletion, and runs
// one iteration (Turn) of the event loop. Each check of r.env.Bug reproduces a bug that some releases have. It models
// OpenZiti's channelClosedEvent.
func (r *registry) Closed(conn sim.ConnID) {
	r.channelClosed = true // Pending inspections of SDKs must check their connections again.
	if r.env.Bug(bugAssumesNoRaces) {
		r.Turn() // With bug B31 the loop runs first, and forgets pending creates without removing them.
	}
	if r.env.Bug(bugLeaksInflightCreates) {
		r.leakInflightCreates(conn)
	}
	for _, t := range r.terms {
		if t.Conn == conn {
			r.deleteAs(t, model.WhyChannel)
			t.removeTwice = r.env.Bug(bugRemovesTwice)
		}
	}
	r.Turn()
}

// Denied handles the loss of an application's permission to bind. It tells the application's SDK, on the given host,
// that each of its binds is closed, and queues the terminators for deletion.
//
// It models OpenZiti's CloseForBindAccessLoss.
func (r *registry) Denied(host sim.NodeID) {
	if hasNone := int(host) >= len(r.countByHost) || r.countByHost[host] == 0; hasNone { // saves the scan
		r.Hold() // Events that were posted earlier are handled at the end of this instant.
		return
	}
	for _, t := range slices.Clone(r.terms) {
		if t.Host == host && t.state != model.Deleting {
			r.notifyClosed(t, model.WhyDenied)
			r.Post(core.QueueRemove, t, model.WhyDenied)
		}
	}
	r.Hold() // The event loop handles the posted deletes at the end of this instant.
}

// Sessions implements SDK (ValidateSessions of router/state).
func (r *registry) Sessions(is func(host sim.NodeID, session model.Token) bool) []model.Token {
	var list []model.Token
	for _, t := range r.terms {
		if is(t.Host, t.Session) && !slices.Contains(list, t.Session) {
			list = append(list, t.Session)
		}
	}
	return list
}

// Ended handles a controller's notice that a session has been removed. It tells the SDK of each terminator of that
// session that its bind is closed, and queues the terminator for deletion. It reports whether there were any.
//
// It models the listener that OpenZiti registers with AddLegacyServiceSessionRemovedListener.
func (r *registry) Ended(session model.Token) bool {
	found := false
	for _, t := range slices.Clone(r.terms) {
		if t.Session == session && t.state != model.Deleting {
			found = true
			r.notifyClosed(t, model.WhySession)
			r.Post(core.QueueRemove, t, model.WhySession)
		}
	}
	r.Hold() // The event loop handles the posted deletes at the end of this instant.
	return found
}

// notifyEstablished tells the SDK that its terminator exists (NotifyEstablished).
func (r *registry) notifyEstablished(t *terminator) {
	r.env.Tell(t.Conn, model.Msg{Kind: model.SDKBindSuccess, Req: t.Serial})
}

// notifyClosed tells the SDK that a bind has ended. If the channel has no room, the message is sent later
// (ensureSdkCloseSent).
func (r *registry) notifyClosed(t *terminator, why model.Code) { r.notifyRefused(t, why, 0) }

// notifyRefused is notifyClosed with the retry hint of the controller that refused a create.
func (r *registry) notifyRefused(t *terminator, why model.Code, hint model.Flags) {
	n := closeNotice{t.Conn, t.Serial, why, hint}
	if !r.trySendNotice(n) && !r.env.Bug(bugAssumesNoRaces) {
		r.unsentNotices = append(r.unsentNotices, n)
	}
}

// trySendNotice sends a notice. It returns false if it has to be tried again.
func (r *registry) trySendNotice(n closeNotice) bool {
	return !r.env.Open(n.conn) ||
		r.env.Tell(n.conn, model.Msg{Kind: model.SDKClosed, Req: n.serial, Code: n.why, Flags: n.hint}) == model.OK
}

// evaluateCloses sends the notices that could not be sent before (evaluateNotifyCloseQueue).
func (r *registry) evaluateCloses() {
	r.unsentNotices = slices.DeleteFunc(r.unsentNotices, r.trySendNotice)
}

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
	r.Finish() // Let the registry's event loop handle earlier events first.
	t := &terminator{Bind: bind, state: model.Establishing, establishStart: r.env.Now()}
	tookOver, overtaken := r.insertOrTakeOver(t)
	r.Turn() // In OpenZiti that step is itself an event, so the event loop runs once after it.
	if overtaken {
		return // A newer bind of this listener has arrived first.
	}
	r.acceptBind(t, tookOver)
	// Old SDKs send no listener id, so nothing was taken over. Their earlier binds are found by session and closed.
	if bind.Listener == noListenerID {
		r.closeDuplicates(t)
	}
}

// acceptBind tells the SDK that its bind t is accepted, and queues the terminator's creation unless the bind took over
// an existing one. Where both the SDK and the release support it, it also schedules a question to the SDK whether it
// still listens (a probe).
func (r *registry) acceptBind(t *terminator, tookOver bool) {
	r.env.Tell(t.Conn, model.Msg{Kind: model.SDKConnected, Req: t.Serial})
	if tookOver {
		r.notifyEstablished(t)
	} else {
		t.isUnconfirmed = r.has(fixConfirmValidatedBind)
		r.Post(core.QueueEstablish, t, model.None)
	}
	if t.Inspect && r.inspectsAfterCreate {
		r.Post(core.QueueProbe, t, model.None)
	}
	r.Finish() // Handle the events that were just posted.
}

// noListenerID is the listener id of SDKs that are too old to have one.
const noListenerID = 0

// insertOrTakeOver puts t into the registry, as a new terminator or in place of an earlier bind of the same listener.
// tookOver reports that the listener had a terminator already. stale reports that t was rejected, because a newer bind
// of the same connection is already there.
//
// OpenZiti's timeout of 100 ms for this lookup cannot expire, and is not modeled (checkForExistingListenerId in
// router/xgress_edge/hosted.go, 804f55abb).
func (r *registry) insertOrTakeOver(t *terminator) (tookOver, stale bool) {
	earlier := r.liveBindsOfListener(t)
	if len(earlier) == 0 {
		r.put(t)
		return false, false
	}
	isSameBind := func(old *terminator) bool { return old.Conn == t.Conn && old.Serial == t.Serial }
	if slices.ContainsFunc(earlier, isSameBind) {
		return true, false // The SDK has repeated a bind that is still in effect, which changes nothing.
	}

	// The binds of a connection are numbered in order. A release that assumes no races does not check that.
	old := earlier[0]
	outdated := old.Conn == t.Conn && t.Serial < old.Serial
	if outdated && !r.has(bugAssumesNoRaces) {
		t.id = old.id
		r.setState(t, model.Deleting, model.WhyStaleBind)
		return false, true
	}
	// A terminator that may have been reported as unusable gets no new bind (takeOver in hosted.go, bdf8a698d).
	if !r.env.Open(old.Conn) && r.applies(fixUnusableTerminators) {
		r.put(t)
		return false, false
	}
	r.takeOver(t, old)
	return true, false
}

// liveBindsOfListener returns the terminators in the registry that have the same listener as t and are not being
// deleted. There are none if the SDK sends no listener id, or if a modeled bug makes the router ignore it.
func (r *registry) liveBindsOfListener(t *terminator) []*terminator {
	if r.has(bugIgnoresListenerID) || t.Listener == noListenerID {
		return nil
	}
	var list []*terminator
	for _, old := range r.terms {
		if old.Listener == t.Listener && old.Host == t.Host && old.state != model.Deleting {
			list = append(list, old)
		}
	}
	return list
}

// takeOver puts t in the place of old. A create that is still queued for old is lost with it, and in ziti-2.1.0 only
// the scan repeats that (S61).
func (r *registry) takeOver(t, old *terminator) {
	t.id, t.requestInFlight, t.lastAttempt, t.attempted = old.id, old.requestInFlight, old.lastAttempt, old.attempted
	if !r.has(fixSignalCongestion) {
		t.establishStart = old.establishStart
	}
	t.outstandingCreate, t.recreateNeeded = old.outstandingCreate, old.recreateNeeded
	t.slot, t.createAnswered, t.createConfirmed = old.slot, old.createAnswered, old.createConfirmed
	t.createSentTo, t.queuedOffline = old.createSentTo, old.queuedOffline
	t.mayHaveRow, t.firstValidReq = old.mayHaveRow, old.firstValidReq
	t.awaitsRepeat, t.repeatAt = old.awaitsRepeat, old.repeatAt
	t.hasTimedOut, t.lastPlainCreate = old.hasTimedOut, old.lastPlainCreate
	r.setState(t, old.state, model.WhyReplacing)
	r.put(t)
	r.notifyClosed(old, model.WhyNewer)
	r.setState(old, model.Deleting, model.WhyNewer)
	r.compareValues(t, old)
	r.reconcileCreate(t, model.WhyReplacing)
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

// Closed handles the end of an SDK's connection: it deletes every terminator of that connection. It models OpenZiti's
// channelClosedEvent, and three bugs that earlier releases had there, each of which can be switched on.
func (r *registry) Closed(conn sim.ConnID) {
	r.channelClosed = true // Pending questions to SDKs must check whether their connections are still open.

	// Two of the bugs forget terminators before they can be deleted, so that their rows may stay in the database.
	if r.has(bugAssumesNoRaces) {
		r.Turn() // The event loop runs too early, and drops the queued creates of this connection.
	}
	if r.has(bugLeaksInflightCreates) {
		r.leakInflightCreates(conn)
	}

	for _, t := range r.terms {
		if t.Conn == conn {
			r.deleteAs(t, model.WhyChannel)
			t.removeTwice = r.has(bugRemovesTwice) // The third bug sends a redundant second remove.
		}
	}
	r.Turn() // Run the event loop, which sends the remove requests.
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
	t.isUnconfirmed = false
	r.env.Tell(t.Conn, model.Msg{Kind: model.SDKBindSuccess, Req: t.Serial})
}

// notifyClosed tells the SDK that a bind has ended. If the channel has no room, the message is sent later
// (ensureSdkCloseSent).
func (r *registry) notifyClosed(t *terminator, why model.Code) { r.notifyRefused(t, why, 0) }

// notifyRefused is notifyClosed with the retry hint of the controller that refused a create.
func (r *registry) notifyRefused(t *terminator, why model.Code, hint model.Flags) {
	n := closeNotice{t.Conn, t.Serial, why, hint}
	if !r.trySendNotice(n) && !r.has(bugAssumesNoRaces) {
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

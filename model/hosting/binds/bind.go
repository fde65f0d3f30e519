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

// Bind implements SDK (processBindV2, findMatchingEvent). If another bind has the same listener id, the new one takes
// over its terminator, with id, state and requests under way. The SDK is told at once that the bind has succeeded,
// although the terminator may not exist yet.
func (r *registry) Bind(b core.Bind) {
	r.Finish()
	t := &terminator{Bind: b, state: model.Establishing, created: r.env.Now()}
	tookOver, stale := r.insertOrTakeOver(t)
	r.Turn() // for the event that asks for a match
	if stale {
		return
	}
	r.env.Tell(b.Conn, model.Msg{Kind: model.SDKConnected, Req: b.Serial})
	if tookOver {
		r.notifyEstablished(t)
	} else {
		r.Post(core.QueueEstablish, t, 0)
	}
	if b.Inspect && r.inspectsAfterCreate {
		r.Post(core.QueueProbe, t, 0)
	}
	r.Finish()
	if b.Listener == 0 {
		r.closeDuplicates(t)
	}
}

// insertOrTakeOver puts t into the registry, as a new terminator or in place of an earlier bind of the same
// listener. It reports whether t took over an existing terminator, and whether t was rejected because a newer bind
// of the same connection is already there.
//
// Upstream this seems to give up if the run loop is busy for 100 ms (checkForExistingListenerId in
// router/xgress_edge/hosted.go, 804f55abb). But the event channel is unbuffered, so the wait begins only when the
// loop has taken the event, and it handles an event at once.
func (r *registry) insertOrTakeOver(t *terminator) (taken, stale bool) {
	if r.env.Bug(model.B15) { // the listener's id is not looked at
		r.put(t)
		return false, false
	}
	var same []*terminator
	for _, old := range r.terms {
		if t.Listener != 0 && old.Listener == t.Listener && old.Host == t.Host {
			same = append(same, old)
		}
	}
	for _, old := range same {
		if old.Conn == t.Conn && old.Serial == t.Serial && old.state != model.Deleting {
			return true, false // the same bind once more
		}
	}
	for _, old := range same {
		if old.state == model.Deleting {
			continue
		}
		if old.Conn == t.Conn && t.Serial < old.Serial && !r.env.Bug(model.B31) {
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
	t.id, t.active, t.created, t.lastAttempt, t.tried = old.id, old.active, old.created, old.lastAttempt, old.tried
	t.slot, t.answered, t.confirmed = old.slot, old.answered, old.confirmed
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

// Closed implements SDK (channelClosedEvent). It queues every terminator of the closed SDK channel for deletion,
// in one turn of the run loop. The bugs B10, B11 and B31 change that as earlier releases did.
func (r *registry) Closed(conn sim.ConnID) {
	r.channelClosed = true
	if r.env.Bug(model.B31) {
		r.Turn() // the run loop finds the channel closed before it is told
	}
	if r.env.Bug(model.B10) {
		r.leakInflightCreates(conn)
	}
	for _, t := range r.terms {
		if t.Conn == conn {
			r.deleteAs(t, model.WhyChannel)
			t.removeTwice = r.env.Bug(model.B11)
		}
	}
	r.Turn()
}

// Denied implements SDK (CloseForBindAccessLoss). It deletes the terminators of an SDK host that has lost its
// permission to bind, and notifies the SDK of each.
func (r *registry) Denied(host sim.NodeID) {
	if int(host) >= len(r.byHost) || r.byHost[host] == 0 {
		r.Hold()
		return
	}
	for _, t := range slices.Clone(r.terms) {
		if t.Host == host && t.state != model.Deleting {
			r.notifyClosed(t, model.WhyDenied)
			r.Post(core.QueueRemove, t, model.WhyDenied)
		}
	}
	r.Hold()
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

// Ended implements SDK (the listener of AddLegacyServiceSessionRemovedListener). It deletes the terminators of a
// session that a controller has removed, notifies their SDKs, and reports whether there were any.
func (r *registry) Ended(session model.Token) bool {
	found := false
	for _, t := range slices.Clone(r.terms) {
		if t.Session == session && t.state != model.Deleting {
			found = true
			r.notifyClosed(t, model.WhySession)
			r.Post(core.QueueRemove, t, model.WhySession)
		}
	}
	r.Hold()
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
	if !r.trySendNotice(n) && !r.env.Bug(model.B31) {
		r.closes = append(r.closes, n)
	}
}

// trySendNotice sends a notice. It returns false if it has to be tried again.
func (r *registry) trySendNotice(n closeNotice) bool {
	return !r.env.Open(n.conn) ||
		r.env.Tell(n.conn, model.Msg{Kind: model.SDKClosed, Req: n.serial, Code: n.why, Flags: n.hint}) == model.OK
}

// evaluateCloses sends the notices that could not be sent before (evaluateNotifyCloseQueue).
func (r *registry) evaluateCloses() {
	r.closes = slices.DeleteFunc(r.closes, r.trySendNotice)
}

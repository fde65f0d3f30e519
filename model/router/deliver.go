package router

import (
	"gyre/model"
	"gyre/model/hosting"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// handleMessage receives a message from a controller. It dispatches the message, or queues it while the goroutine that
// reads from the channel is blocked. A message from an earlier connection is dropped.
func (r *Router) handleMessage(in *sim.Input[model.Msg]) {
	ch := r.channelTo(in.From)
	if in.Conn == 0 || ch.conn != in.Conn {
		return
	}
	// The controller's first list of controllers completes the handshake, and is then handled like any later one.
	// Messages before it are dropped.
	if ch.phase == phaseHandshake {
		if in.Msg.Kind != model.CtrlAddresses {
			return
		}
		routerGossips, ctrlGossips := r.gossip != nil, in.Msg.Aux != 0
		ch.gossips = routerGossips && ctrlGossips
		ch.gossipReady = false // Gossip has a handshake of its own.
		ch.removesAsync = in.Msg.Flags&model.On != 0
		r.handleHello(ch)
		r.doubtChangedValues()
	}
	// Some releases block the reader for a while after a reconnect.
	if readPaused := ch.readPausedUntil != sim.Never; readPaused {
		ch.unread = append(ch.unread, *in)
		return
	}
	// With the modelled bug B33, nobody reads from the channel.
	if ch.readerAsleep {
		ch.asleepBacklog = append(ch.asleepBacklog, unread{in.Conn, in.Msg})
		return
	}
	r.dispatchMessage(ch, &in.Msg)
}

// dispatchMessage passes a controller's message to the component that handles its kind.
func (r *Router) dispatchMessage(ch *channel, m *model.Msg) {
	if ch.refusals.patienceEnds != 0 && !ch.refusals.persistent {
		defer r.retryIfAvoided(ch) // after the registry has set its backoff
	}
	switch m.Kind {
	case model.CtrlAddresses:
		r.handleControllerList(ch.ctrl, m)
	case model.LeaderIs:
		r.handleLeaderAnnouncement(ch.ctrl, m)
	case model.Heartbeat:
		r.transmit(ch, model.Msg{Kind: model.HeartbeatReply, Req: m.Req})
	case model.HeartbeatReply:
		r.handleHeartbeatReply(ch, m)
	case model.CreateReply, model.RemoveReply:
		r.forgetRemove(m)
		r.countRefusal(ch, m)
		// In the release with gossip, that layer may keep the reply from the registry.
		if r.gossip == nil || !r.gossip.Withholds(m) {
			r.dispatchReply(ch.ctrl, m)
		}
	case model.PeerHello, model.Digest, model.CanaryReport, model.GossipStored, model.GossipDrain:
		r.handleGossip(ch, m)
	case model.UpdateReply:
		r.handleUpdateReply(m)
	case model.RowValues:
		r.handleRowValues(m)
	case model.ValidateRequest:
		r.queueValidation(ch, m)
	case model.SessionRemoved:
		if list, ok := m.Body.(*model.TokenList); ok {
			r.registry.SessionsRemoved(ch.ctrl, list.Tokens)
			r.edge.sessionsEnded(list.Tokens)
		}
	case model.TermDeleted:
		r.handleDeleteNotice(m.Term)
	case model.AuditReply:
		r.checkLeader(ch.ctrl, m)
		r.countRefusal(ch, m)
		if reg, ok := r.registry.(hosting.Auditor); ok {
			reg.AuditReply(ch.ctrl, m)
		}
	case model.ServiceList:
		r.handleServiceList(ch, m)
	case model.AuthenticateReply:
		r.handleAuthReply(m)
	case model.DataState:
		r.model.applyFullState(ch.ctrl, m)
	case model.ChangeSet:
		r.model.applyChange(ch.ctrl, m)
	case model.Route:
		r.handleRoute(ch, m)
	case model.SDKAccess:
		r.edge.updateAccess(ch.ctrl, m)
	}
}

// queueValidation hands a validation request to a worker. The task records the controller in Peer and the connection
// in Aux, for replyToValidation.
func (r *Router) queueValidation(ch *channel, request *model.Msg) {
	task := model.Msg{Kind: model.Task, Peer: ch.ctrl, Req: request.Req, Aux: uint64(ch.conn), Body: request.Body}
	if r.edge.registry != nil {
		task.Flags = request.Flags
	}
	r.out.Defer(laneValidation, task)
}

// dispatchReply passes the reply to a create or remove request to the registry that made it: that of the SDKs or
// that of the tunneler.
func (r *Router) dispatchReply(from sim.NodeID, m *model.Msg) {
	switch m.Kind {
	case model.CreateReply:
		// The registry frees the request's slot in the rate limiter, and the limiter needs the reply at that moment (see
		// replaySkippedRefusals). So lend it the reply for the duration of the call.
		r.limiter.createReply = m
		if m.Term.SDK() && r.edge.registry != nil {
			r.edge.registry.CreateReply(m)
		} else {
			r.registry.CreateReply(from, m)
		}
		r.limiter.createReply = nil
	case model.RemoveReply:
		// The registry of the SDKs reports whether the reply was for it.
		handled := r.edge.registry != nil && r.edge.registry.RemoveReply(m)
		if !handled {
			r.registry.RemoveReply(from, m)
		}
	}
}

// handleDeleteNotice has the registry that owns a terminator create it again, after an operator has deleted it.
func (r *Router) handleDeleteNotice(id model.TermID) {
	var owner any = r.registry
	if id.SDK() {
		owner = r.edge.registry
	}
	if reg, ok := owner.(core.Recreator); ok {
		reg.Recreate(id)
	} else if r.entries != nil {
		r.hostAgain(id)
	}
}

// pauseReading stops reading from a channel that has reconnected, for as long as the registry sleeps in CtrlEvent.
// Until 4567bdb03 (v2.0.0-pre1) the goroutine that reads from the channel makes this call (channel's
// reconnecting_dialer.go, router/router.go). So answers, validations and heartbeat replies wait for ten seconds,
// and after five the controller counts as unresponsive (B33). If the connection breaks meanwhile, the messages are
// lost.
func (r *Router) pauseReading(ch *channel) {
	ch.readPausedUntil, ch.unread = sim.Never, ch.unread[:0]
	if s, ok := r.registry.(hosting.Sleeper); ok {
		ch.readPausedUntil = s.Asleep()
	}
}

// resumePausedChannels resumes reading from each channel whose pause after a reconnect is over, and handles the
// messages that arrived meanwhile. A channel that is not paused has readPausedUntil set to Never.
func (r *Router) resumePausedChannels() {
	for i := range r.channels {
		ch := &r.channels[i]
		if ch.readPausedUntil > r.now {
			continue
		}
		ch.readPausedUntil = sim.Never
		unread := ch.unread
		ch.unread = nil
		for k := range unread {
			r.handleMessage(&unread[k])
		}
	}
}

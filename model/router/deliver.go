package router

import (
	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// deliver takes a message from a controller.
func (r *Router) deliver(in *sim.Input[model.Msg]) {
	ch := r.at(in.From)
	if in.Conn == 0 || ch.conn != in.Conn {
		return
	}
	if ch.phase == greeting {
		if in.Msg.Kind != model.CtrlAddresses {
			return
		}
		ch.gossips, ch.shaken = r.gossip != nil && in.Msg.Aux != 0, false
		r.hello(ch)
	}
	if ch.deaf != sim.Never {
		ch.unread = append(ch.unread, *in)
		return
	}
	if ch.unattended {
		ch.pile = append(ch.pile, unread{in.Conn, in.Msg})
		return
	}
	r.take(ch, &in.Msg)
}

// take handles a message.
func (r *Router) take(ch *channel, m *model.Msg) {
	switch m.Kind {
	case model.CtrlAddresses:
		r.members(ch.ctrl, m)
	case model.LeaderIs:
		r.announced(ch.ctrl, m)
	case model.Heartbeat:
		r.transmit(ch, model.Msg{Kind: model.HeartbeatReply, Req: m.Req})
	case model.HeartbeatReply:
		r.answered(ch, m)
	case model.CreateReply, model.RemoveReply:
		if r.gossip == nil || !r.gossip.Withholds(m) {
			r.replied(ch.ctrl, m)
		}
	case model.PeerHello, model.Digest, model.CanaryReport, model.GossipStored, model.GossipDrain:
		r.takeGossip(ch, m)
	case model.ValidateRequest:
		task := model.Msg{Kind: model.Task, Peer: ch.ctrl, Req: m.Req, Aux: uint64(ch.conn), Body: m.Body}
		if r.edge.reg != nil {
			task.Flags = m.Flags
		}
		r.out.Defer(laneValidation, task)
	case model.SessionRemoved:
		if list, ok := m.Body.(*model.TokenList); ok {
			r.reg.SessionsRemoved(ch.ctrl, list.Tokens)
			r.edge.ended(list.Tokens)
		}
	case model.AuditReply:
		if reg, ok := r.reg.(hosting.Auditor); ok {
			reg.AuditReply(ch.ctrl, m)
		}
	case model.ServiceList:
		r.serviceList(ch, m)
	case model.AuthenticateReply:
		r.authenticated(m)
	case model.DataState:
		r.model.full(ch.ctrl, m)
	case model.ChangeSet:
		r.model.change(ch.ctrl, m)
	case model.Route:
		r.route(ch, m)
	case model.SDKAccess:
		r.edge.access(m)
	}
}

// replied gives the answer to a create or a remove to its registry.
func (r *Router) replied(from sim.NodeID, m *model.Msg) {
	switch m.Kind {
	case model.CreateReply:
		r.lim.answer = m
		if m.Term.SDK() && r.edge.reg != nil {
			r.edge.reg.CreateReply(m)
		} else {
			r.reg.CreateReply(from, m)
		}
		r.lim.answer = nil
	case model.RemoveReply:
		if r.edge.reg == nil || !r.edge.reg.RemoveReply(m) {
			r.reg.RemoveReply(from, m)
		}
	}
}

// deafen stops reading from a channel that is back, while the registry sleeps in CtrlEvent. Until 4567bdb03
// (v2.0.0-pre1) the goroutine that reads from the channel makes this call (channel's reconnecting_dialer.go,
// router/router.go). So answers, validations and heartbeat replies wait for ten seconds, and after five the
// controller counts as unresponsive (B33). If the connection breaks meanwhile, the messages are lost.
func (r *Router) deafen(ch *channel) {
	ch.deaf, ch.unread = sim.Never, ch.unread[:0]
	if s, ok := r.reg.(hosting.Sleeper); ok {
		ch.deaf = s.Asleep()
	}
}

// listen reads from the channels again whose wait is over.
func (r *Router) listen() {
	for i := range r.channels {
		ch := &r.channels[i]
		if ch.deaf > r.now {
			continue
		}
		ch.deaf = sim.Never
		unread := ch.unread
		ch.unread = nil
		for k := range unread {
			r.deliver(&unread[k])
		}
	}
}

package router

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// Sessions of programs with an SDK. Before v2.0.0 a router believes any controller that does not know one.

// removedSession is a session that is refused for a while.
type removedSession struct {
	token model.Token
	until sim.Time
}

// notifyReconnect tells the registry of SDK terminators, on a goroutine of its own, that a control channel is
// connected (NotifyOfReconnect). The router also asks that controller which SDK sessions still exist: at once with
// bug B47, and after a delay in releases before ziti-2.1.0.
func (e *edge) notifyReconnect(ch *channel) {
	if e.registry == nil {
		return
	}
	e.r.out.Defer(laneEvents, model.Msg{Kind: model.Task, Code: reconnectNotice, Peer: ch.ctrl})
	switch {
	case e.hasBug(bugValidatesSessions):
		e.validateSessions(ch)
	case e.r.cfg.Release < model.Ziti210:
		e.r.schedule(e.r.params.ReestablishDelay, actionValidateSessions, ch.ctrl)
	}
}

// validateSessions sends a controller the sessions that SDKs use on this router, so that the controller can report
// those that it does not know. With bug B47 it sends only the sessions that this controller has issued. Otherwise
// it sends all, except that releases after ziti-1.0.0 leave out signed sessions, which no controller stores
// (ziti#1936).
func (e *edge) validateSessions(ch *channel) {
	tokens := e.registry.Sessions(func(host sim.NodeID, session model.Token) bool {
		if e.hasBug(bugValidatesSessions) {
			return session.Issuer() == ch.ctrl
		}
		// In the model, a signed session names its own host as the issuer.
		return session.Issuer() != host || e.r.cfg.Release == model.Ziti100
	})
	if len(tokens) > 0 && ch.connected() {
		e.r.transmit(ch, model.Msg{Kind: model.ValidateSessions, Peer: ch.ctrl, Body: &model.TokenList{Tokens: tokens}})
	}
}

// sessionsEnded handles sessions that a controller has deleted, or does not know. Before v2.0.0 the router refuses them
// for some minutes (router/state/manager.go, flushRecentlyRemoved).
func (e *edge) sessionsEnded(sessions []model.Token) {
	if e.registry == nil {
		return
	}
	for _, session := range sessions {
		if e.registry.Ended(session) && e.r.cfg.Release < model.Ziti210 {
			e.removedSessions = append(e.removedSessions, removedSession{session, e.r.now.Add(e.r.params.RecentlyRemoved)})
		}
	}
}

// isRemoved reports whether a session was removed a short while ago.
func (e *edge) isRemoved(session model.Token) bool {
	e.removedSessions = slices.DeleteFunc(e.removedSessions, func(s removedSession) bool { return s.until <= e.r.now })
	return slices.ContainsFunc(e.removedSessions, func(s removedSession) bool { return s.token == session })
}

// endSessionsOfRemovedIssuers ends the legacy sessions whose controller has left the cluster. In OpenZiti the other
// controllers call such a login removed (controller/handler_edge_ctrl/heartbeat.go).
func (e *edge) endSessionsOfRemovedIssuers() {
	if e.registry != nil {
		e.sessionsEnded(e.registry.Sessions(e.reportRemovedIssuer))
	}
}

// reportRemovedIssuer tells a program if the issuer of its legacy session has left the cluster, and reports whether it
// did.
func (e *edge) reportRemovedIssuer(host sim.NodeID, session model.Token) bool {
	issuer := session.Issuer()
	if issuer == 0 || issuer == host || !e.r.channelTo(issuer).unlisted {
		return false
	}
	for _, c := range e.conns {
		if c.host == host {
			e.r.out.Send(c.conn, model.Msg{Kind: model.SessionRemoved, Body: &model.TokenList{Tokens: []model.Token{session}}})
		}
	}
	return true
}

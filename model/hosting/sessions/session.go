package sessions

import (
	"cmp"
	"maps"
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// sessionState is what the registry and the router's state manager know of edge sessions. The api session that the
// router has with each controller is left out, because nothing here depends on it.
type sessionState struct {
	lastSessionOf map[model.ServiceID]uint64 // bindSessions: serial of the session each service was last created with
	sessions      []session                  // ascending by token
	ended         []endedSession             // recentlyRemovedSessions, ascending by token
	lastListener  uint64                     // serial of the newest listener
	validations   []scheduledValidation      // validations to come, ascending by time
}

// scheduledValidation is a validation of all sessions by one controller.
type scheduledValidation struct {
	ctrl sim.NodeID
	at   sim.Time
}

// heartbeatEvery is how often the router sends the heartbeats of its sessions, and forgets sessions that ended long ago
// (router/state/heartbeat.go, v1.0.0).
const heartbeatEvery = sim.Minute

// session is a session in use. OpenZiti counts its uses and means to drop it when the count reaches 0. But forgetting a
// listener adds one instead of taking one away, so a session stays until a controller removes it (B50).
type session struct {
	token     model.Token
	uses      uint32
	listeners []listener
}

// listener removes a terminator and creates it anew when its session has ended. A terminator can have several listeners
// on one session (B02).
type listener struct {
	serial uint64
	t      *term
}

// endedSession is a session that has ended, and when.
type endedSession struct {
	token model.Token
	at    sim.Time
}

// onClose is the close callback of a terminator: what happens first when it is closed.
type onClose struct {
	kind   closeKind
	token  model.Token // of the session to forget
	serial uint64      // of the listener to forget
}

type closeKind uint8

const (
	unset         closeKind = iota // the terminator was never created
	nothing                        // no session is tracked, or its listener is forgotten already
	forgetSession                  // forget the listener
	removeToo                      // remove the terminator, which is then removed once more
)

// addSessionListener arranges for terminator t to be removed and created anew when the session with this token ends
// (AddEdgeSessionRemovedListener). It returns the cleanup that is due if t is closed before that, which normally is to
// drop the listener.
func (r *registry) addSessionListener(token model.Token, t *term) onClose {
	usesBearerTokens := r.exemptsBearers && r.env.Params().BearerTokens > 0
	switch {
	case !r.tracksSessions:
		// This release has no listeners. Its cleanup sends a redundant remove request instead.
		return onClose{kind: removeToo}
	case usesBearerTokens:
		// No controller stores such a session, so the router does not track it.
		return onClose{kind: nothing}
	case r.recentlyRemoved(token):
		// The session is remembered as ended, so the re-creation starts at once. The answer to that create may name the same
		// session, and so on: this is the endless loop of ziti#2121 (bug B01).
		r.env.Note(model.Msg{Kind: model.NoteSession, Token: token, Term: t.id, Code: model.WhySession})
		r.spawn(r.newFiber(removeThenContinue, t))
		return onClose{kind: nothing}
	}

	i, found := r.findSession(token)
	if !found {
		r.sessions = slices.Insert(r.sessions, i, session{token: token})
	}
	r.lastListener++ // a serial number, by which the cleanup finds this listener
	live := &r.sessions[i]
	live.uses++
	live.listeners = append(live.listeners, listener{r.lastListener, t})
	return onClose{kind: forgetSession, token: token, serial: r.lastListener}
}

// removeSessionListener removes the listener that would re-create a terminator when its session ends, because the
// terminator was closed. registration names the session and the listener, and is cleared so that a second call
// does nothing. If the session is unknown by now, it is recorded as just ended, as in OpenZiti.
func (r *registry) removeSessionListener(registration *onClose) {
	if registration.kind != forgetSession {
		return
	}
	registration.kind = nothing
	i, found := r.findSession(registration.token)
	if !found {
		r.markEnded(registration.token)
		return
	}
	s := &r.sessions[i]
	// OpenZiti increments the count where it should decrement it (bug B50).
	s.uses++
	s.listeners = slices.DeleteFunc(s.listeners, func(l listener) bool { return l.serial == registration.serial })
}

// SessionsRemoved handles a controller's report that it does not know these sessions (RemoveEdgeSession). It marks
// each as ended, and starts a goroutine for each of its terminators, which removes and re-creates it. The router
// believes any controller, not only the one that created the session.
func (r *registry) SessionsRemoved(from sim.NodeID, tokens []model.Token) {
	for _, token := range tokens {
		i, found := r.findSession(token)
		if !found {
			continue
		}
		listeners := r.sessions[i].listeners
		r.sessions = slices.Delete(r.sessions, i, i+1)
		r.markEnded(token)
		r.env.Note(model.Msg{Kind: model.NoteSession, Token: token, Peer: from, Code: model.WhySession})
		for _, l := range listeners {
			r.spawn(r.newFiber(removeThenContinue, l.t))
		}
	}
}

// validateLater schedules asking a controller which sessions it does not know. NotifyOfReconnect of the edge
// listener first waits for the validations of its own terminators to come in (HandleReconnect in
// router/xgress_edge/hosted.go, v1.0.0). So the terminators of a router that has just started exist by then.
func (r *registry) validateLater(ctrl sim.NodeID) {
	span := r.env.Params().ReestablishDelay
	r.validations = append(r.validations, scheduledValidation{ctrl, r.env.Now().Add(span)})
	if len(r.validations) == 1 {
		r.env.Arm(validationTimer, span)
	}
}

// runDueValidations starts the validations that are due.
func (r *registry) runDueValidations() {
	now := r.env.Now()
	for len(r.validations) > 0 && r.validations[0].at <= now {
		r.validateSessions(r.validations[0].ctrl)
		r.validations = r.validations[1:]
	}
	if len(r.validations) > 0 {
		r.env.Arm(validationTimer, r.validations[0].at.Sub(now))
	}
}

// validateSessions asks a controller about every session in use, including those that another controller created.
func (r *registry) validateSessions(ctrl sim.NodeID) {
	if len(r.sessions) == 0 {
		return
	}
	tokens := make([]model.Token, len(r.sessions))
	for i := range r.sessions {
		tokens[i] = r.sessions[i].token
	}
	r.env.Send(ctrl, model.Msg{Kind: model.ValidateSessions, Body: &model.TokenList{Tokens: tokens}})
}

// findSession finds a session in use.
func (r *registry) findSession(token model.Token) (int, bool) {
	return slices.BinarySearchFunc(r.sessions, token, func(s session, token model.Token) int {
		return cmp.Compare(s.token, token)
	})
}

// markEnded marks a session as ended now.
func (r *registry) markEnded(token model.Token) {
	r.ended = slices.DeleteFunc(r.ended, func(s endedSession) bool { return s.token == token || r.forgotten(s) })
	i, _ := slices.BinarySearchFunc(r.ended, token, func(s endedSession, token model.Token) int {
		return cmp.Compare(s.token, token)
	})
	r.ended = slices.Insert(r.ended, i, endedSession{token, r.env.Now()})
}

func (r *registry) recentlyRemoved(token model.Token) bool {
	return slices.ContainsFunc(r.ended, func(s endedSession) bool {
		return s.token == token && !r.forgotten(s)
	})
}

// forgotten reports whether the router no longer remembers an ended session (flushRecentlyRemoved, v1.0.0). It forgets
// sessions only at a heartbeat. So it remembers them for five to six minutes, and this is how long a spin lasts.
func (r *registry) forgotten(s endedSession) bool {
	span := r.env.Params().RecentlyRemoved
	return span > 0 && r.env.Now() >= core.NextTick(r.bootTime, s.at.Add(span-1), heartbeatEvery)
}

// canonSessions writes the session state to the state fingerprint: each service's latest session, the live
// sessions with their listeners, the ended sessions that the router still remembers, and the scheduled
// validations.
func (r *registry) canonSessions(c *sim.Canon) {
	s := &r.sessionState
	for _, service := range slices.Sorted(maps.Keys(s.lastSessionOf)) {
		c.Ref("bound", model.ClassService, uint64(service))
		c.Ref("", model.ClassToken, s.lastSessionOf[service])
	}
	c.Int("sessions", int64(len(s.sessions)))
	for i := range s.sessions {
		live := &s.sessions[i]
		c.Ref("", model.ClassToken, uint64(live.token))
		// The count of uses only grows, so c.Same writes it only to digests and traces.
		c.Same(func(c *sim.Canon) { c.Int("uses", int64(live.uses)) })
		c.Int("listeners", int64(len(live.listeners)))
		for _, l := range live.listeners {
			c.Ref("", model.ClassTerm, uint64(l.t.id))
		}
	}
	for _, ended := range s.ended {
		if r.forgotten(ended) {
			continue
		}
		c.Ref("removed", model.ClassToken, uint64(ended.token))
		// When the session ended matters only if the router forgets it some time later.
		if memoryExpires := r.env.Params().RecentlyRemoved > 0; memoryExpires {
			c.When("at", ended.at)
		}
	}
	for _, validation := range s.validations {
		c.Node("ask", validation.ctrl)
		c.When("at", validation.at)
	}
}

package controller

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// sessions is the store of API sessions and edge sessions that each controller has for itself (v1.0.0). It survives a
// restart and is not replicated: no other controller knows a session that this one has made (ziti#1936).
type sessions struct {
	serial   uint32
	api      []session // ascending by router
	edge     []session // ascending by (router, service)
	tokens   map[model.Token]bool
	expiring []idleSession // B03: oldest first
}

// session is one session. Upstream an edge session has an id and a token, both random. Here they are one number.
type session struct {
	router  sim.NodeID
	service model.ServiceID // 0: an API session
	token   model.Token
}

func compareSession(a, b session) int {
	if a.router != b.router {
		return int(a.router) - int(b.router)
	}
	return int(a.service) - int(b.service)
}

func (s *sessions) load(disk *sim.Disk[model.Msg]) {
	s.tokens = map[model.Token]bool{}
	for _, slot := range disk.Slots(fileSessions) {
		m, _ := disk.Get(fileSessions, slot)
		s.put(session{router: m.Router, service: m.Service, token: m.Token})
	}
}

func (s *sessions) list(service model.ServiceID) *[]session {
	if service == loginSession {
		return &s.api
	}
	return &s.edge
}

func (s *sessions) find(router sim.NodeID, service model.ServiceID) model.Token {
	list := *s.list(service)
	i, found := slices.BinarySearchFunc(list, session{router: router, service: service}, compareSession)
	if !found {
		return 0
	}
	return list[i].token
}

func (s *sessions) put(n session) {
	list := s.list(n.service)
	i, found := slices.BinarySearchFunc(*list, n, compareSession)
	sim.Assert(!found, "node %d has two sessions for service %d", n.router, n.service)
	*list = slices.Insert(*list, i, n)
	s.tokens[n.token] = true
}

// issueSession creates a session for a router and a service, saves it to disk, and returns its token. With bug B03,
// an API session gets no heartbeats and so expires.
func (c *controller) issueSession(router sim.NodeID, service model.ServiceID) model.Token {
	c.sessions.serial++
	token := model.NewToken(c.self, c.bootCount, c.sessions.serial)
	c.sessions.put(session{router: router, service: service, token: token})
	if service == loginSession && c.has(bugAPISessionExpires) {
		c.scheduleIdleExpiry(router)
	}
	c.out.Save(fileSessions, uint64(token), model.Msg{Kind: model.Record, Router: router, Service: service,
		Token: token})
	return token
}

// ensureAPISession makes an API session for the router unless it has one here.
func (c *controller) ensureAPISession(router sim.NodeID) model.Token {
	if token := c.sessions.find(router, loginSession); token != 0 {
		return token
	}
	return c.issueSession(router, loginSession)
}

// ensureSession returns the edge session for a service: the one that the router names if this controller knows it,
// otherwise the one that this controller has, otherwise a new one.
func (c *controller) ensureSession(router sim.NodeID, service model.ServiceID, named model.Token) model.Token {
	if c.sessions.tokens[named] {
		return named
	}
	if token := c.sessions.find(router, service); token != 0 {
		return token
	}
	return c.issueSession(router, service)
}

func (c *controller) authenticate(m model.Msg) {
	token := c.ensureAPISession(m.Router)
	c.reply(&m, model.Msg{Kind: model.AuthenticateReply, Req: m.Req, Token: token})
}

// validateSessions answers a router of OpenZiti v1.0.0 that has sent the tokens of its sessions. The answer lists those
// that this controller does not know, and is omitted if there are none. The router treats them as ended.
func (c *controller) validateSessions(m model.Msg) {
	list, ok := m.Body.(*model.TokenList)
	sim.Assert(ok, "a validation of sessions without tokens")
	var unknown []model.Token
	for _, token := range list.Tokens {
		if !c.sessions.tokens[token] {
			unknown = append(unknown, token)
		}
	}
	if len(unknown) > 0 {
		c.reply(&m, model.Msg{Kind: model.SessionRemoved, Body: &model.TokenList{Tokens: unknown}})
	}
}

// idleTimeout is how long an API session lasts without a heartbeat (B03; the default of v1.0.0).
const idleTimeout = 30 * sim.Minute

// idleSession is an API session that gets no heartbeats.
type idleSession struct {
	router sim.NodeID
	at     sim.Time // when it ends
}

func (c *controller) scheduleIdleExpiry(router sim.NodeID) {
	c.sessions.expiring = append(c.sessions.expiring, idleSession{router, c.now.Add(idleTimeout)})
	if len(c.sessions.expiring) == 1 {
		c.out.Arm(timerIdle, idleTimeout)
	}
}

// expireSessions ends all sessions of each router whose API session has been idle for too long, tells the router,
// and arms the timer for the next expiry. Sessions become idle only with the modelled bug B03, in which they get
// no heartbeats.
func (c *controller) expireSessions() {
	for len(c.sessions.expiring) > 0 && c.sessions.expiring[0].at <= c.now {
		router := c.sessions.expiring[0].router
		c.sessions.expiring = c.sessions.expiring[1:]
		gone := c.sessions.drop(router)
		for _, token := range gone {
			c.out.Erase(fileSessions, uint64(token))
		}
		c.send(c.channel(router), model.Msg{Kind: model.SessionRemoved, Body: &model.TokenList{Tokens: gone}})
	}
	if len(c.sessions.expiring) > 0 {
		c.out.Arm(timerIdle, c.sessions.expiring[0].at.Sub(c.now))
	}
}

// drop removes all sessions of a router and returns their tokens.
func (s *sessions) drop(router sim.NodeID) []model.Token {
	var gone []model.Token
	removeIfOwned := func(candidate session) bool {
		if candidate.router == router {
			gone = append(gone, candidate.token)
			delete(s.tokens, candidate.token)
		}
		return candidate.router == router
	}
	s.api = slices.DeleteFunc(s.api, removeIfOwned)
	s.edge = slices.DeleteFunc(s.edge, removeIfOwned)
	return gone
}

package controller

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// The part of the management API that programs with an SDK use to host: API sessions, and sessions of services. Signed
// sessions need no memory, as every controller can check them. Any other session is a row in the local database of the
// controller that has issued it (controller/model/session_manager.go). It survives a restart.

// findClientSession is a session of an SDK host in the local database. One without a service is an API session.
type clientSession struct {
	host    sim.NodeID
	service model.ServiceID
	token   model.Token
}

// maxListedRouters is how many routers an answer can name. Until ziti#2046 it was 10, and they were the first ones,
// whether connected or not.
const (
	maxListedRouters    = 25
	maxListedRoutersOld = 10
)

func (c *controller) isClient(node sim.NodeID) bool {
	return int(node) < len(c.nodeIndex) && node > 0 && int(c.nodeIndex[node]) > len(c.channels)
}

// loadClientSessions reads the sessions of SDK hosts from disk after a start. With B47 the policy enforcer checks
// them once, within a second after the start, finds no policy for any (ziti#4141) and deletes them. In the model
// that happens before the first router connects.
func (c *controller) loadClientSessions(disk *sim.Disk[model.Msg]) {
	for _, slot := range disk.Slots(fileClients) {
		m, _ := disk.Get(fileClients, slot)
		if m.Service != 0 && c.dropPreUpgradeSession(slot, m) {
			continue
		}
		if c.cfg.Bugs.Has(model.B47) && m.Service != 0 {
			c.out.Erase(fileClients, slot)
			continue
		}
		c.clients = append(c.clients, clientSession{m.Router, m.Service, m.Token})
	}
}

// Flags of a row of a session, in a controller that was upgraded from before v1.7.0.
const (
	sessionSigned  = model.Full // its token is a signed one
	sessionDeleted = model.On   // by the upgrade
)

func (c *controller) upgradedToSignedSessions() bool {
	return c.cfg.From != 0 && !c.cfg.FromSigned && c.cfg.SignsSessions()
}

// dropPreUpgradeSession marks a saved session as deleted if it dates from before v1.7.0, and reports whether it is
// deleted. An upgrade deletes such sessions (controller/db/migrations.go), but programs still hold their tokens,
// which are recorded as malformed because no controller can parse them.
func (c *controller) dropPreUpgradeSession(slot uint64, m model.Msg) bool {
	// A record without flags is neither signed nor deleted yet, so it dates from before the upgrade.
	if c.upgradedToSignedSessions() && m.Flags == 0 {
		m.Flags = sessionDeleted
		c.out.Save(fileClients, slot, m)
	}
	if m.Flags == sessionDeleted {
		c.malformed = append(c.malformed, m.Token)
	}
	return m.Flags == sessionDeleted
}

// storesSessionsOf reports whether this controller keeps the sessions of an SDK host in its local database.
func (c *controller) storesSessionsOf(host sim.NodeID) bool {
	i := slices.Index(c.cfg.SDKs, host)
	if i < 0 {
		return false
	}
	program, _ := c.cfg.Program(i)
	return program.Issuer == c.self
}

func (c *controller) findClientSession(host sim.NodeID, service model.ServiceID) int {
	return slices.IndexFunc(c.clients, func(s clientSession) bool { return s.host == host && s.service == service })
}

func (c *controller) hasToken(token model.Token) bool {
	return slices.ContainsFunc(c.clients, func(s clientSession) bool { return s.token == token })
}

func (c *controller) addClientSession(s clientSession) {
	c.clients = append(c.clients, s)
	row := model.Msg{Kind: model.Record, Router: s.host, Service: s.service, Token: s.token}
	if c.upgradedToSignedSessions() {
		row.Flags = sessionSigned
	}
	c.out.Save(fileClients, uint64(s.host)<<16|uint64(s.service), row)
}

// handleClientMessage answers a management API request of an SDK host.
func (c *controller) handleClientMessage(in *sim.Input[model.Msg]) {
	if in.Kind != sim.Deliver || in.Msg.Kind != model.SDKAsk {
		return
	}
	answer := model.Msg{Kind: model.SDKAnswer, Req: in.Msg.Req, Code: model.OK}
	c.answerClient(in.From, &in.Msg, &answer)
	c.out.Send(in.Conn, answer)
}

// answerClient fills in the answer to an SDK host's request. A login creates an API session. Every other request
// needs a valid one. A session request also needs a bind policy: with the flag On it creates a service session,
// and otherwise refreshes one. Its answer lists the routers that the host can use.
func (c *controller) answerClient(host sim.NodeID, request, answer *model.Msg) {
	stored := c.storesSessionsOf(host)
	if request.Code == model.AskLogin {
		if stored && c.findClientSession(host, 0) < 0 {
			c.addClientSession(clientSession{host: host})
		}
		if c.cfg.Bugs.Has(model.B54) { // the service sessions belong to the previous API session
			c.clients = slices.DeleteFunc(c.clients, func(s clientSession) bool { return s.host == host && s.service != 0 })
		}
		return
	}
	// Index is the time from which the API session's timeout runs. Service 0 selects the API session.
	if c.now.Sub(sim.Time(request.Index)) > model.APISessionTimeout || stored && c.findClientSession(host, 0) < 0 {
		answer.Code = model.Unauthorized
		return
	}
	if request.Code != model.AskSession {
		return
	}
	access := c.db.lookupPolicy(host, request.Service)
	if access.n == 0 {
		answer.Code = model.InvalidService
		return
	}
	answer.Token = request.Token
	if i := c.findClientSession(host, request.Service); stored {
		switch {
		// A create, and the session exists: reuse its token. Bug B54 returns the new, unstored token instead.
		case request.Flags&model.On != 0 && i >= 0:
			if !c.cfg.Bugs.Has(model.B54) {
				answer.Token = c.clients[i].token // there is one for each API session and service
			}
		case request.Flags&model.On != 0:
			c.addClientSession(clientSession{host, request.Service, request.Token})
		// A refresh of an unknown session fails before ziti-2.1.0, and always if the token cannot be parsed.
		case !c.hasToken(request.Token) && (c.release < model.Ziti210 || slices.Contains(c.malformed, request.Token)):
			answer.Code = model.NotFound // later the SDK asks for routers with the session, and nobody looks at that
			return
		}
	}
	// Index tells the host the version of the service.
	answer.Index = c.db.version(&access)
	answer.Body = &model.NodeList{Nodes: c.usableRouters(host)}
}

// bootTime is how long everything counts as connected at the start of a run, in which all processes boot at once.
const bootTime = 10 * sim.Second

// usableRouters returns the routers through which an SDK host can bind, as far as they are connected to this
// controller. During bootTime, and with the fix MendList, disconnected routers are listed too.
func (c *controller) usableRouters(host sim.NodeID) []sim.NodeID {
	candidates, list := c.cfg.Hosted[slices.Index(c.cfg.SDKs, host)].Via, []sim.NodeID(nil)
	// Bug B53: only the first ten routers are considered, even if they are offline.
	if c.cfg.Bugs.Has(model.B53) {
		candidates = candidates[:min(len(candidates), maxListedRoutersOld)]
	}
	includeOffline := c.now < sim.Time(bootTime) || c.cfg.Mended(model.MendList)
	for _, router := range candidates {
		if ch := c.channel(router); ch != nil && (ch.conn != 0 || includeOffline) && len(list) < maxListedRouters {
			list = append(list, router)
		}
	}
	return list
}

// endSessions deletes an SDK host's session for a service that it may no longer bind, and tells all routers.
func (c *controller) endSessions(host sim.NodeID, service model.ServiceID) {
	i := c.findClientSession(host, service)
	if i < 0 {
		return
	}
	token := c.clients[i].token
	c.clients = slices.Delete(c.clients, i, i+1)
	// The record's key on disk packs the host and the service.
	c.out.Erase(fileClients, uint64(host)<<16|uint64(service))
	for i := range c.channels {
		c.send(&c.channels[i], model.Msg{Kind: model.SessionRemoved, Body: &model.TokenList{Tokens: []model.Token{token}}})
	}
}

// validateClientSessions tells a router which of the listed SDK sessions this controller does not know. Until
// ziti#1936 that includes signed sessions.
func (c *controller) validateClientSessions(m *model.Msg) {
	list, ok := m.Body.(*model.TokenList)
	sim.Assert(ok, "a validation of sessions without tokens")
	var unknown []model.Token
	for _, token := range list.Tokens {
		if !c.hasToken(token) {
			unknown = append(unknown, token)
		}
	}
	if len(unknown) > 0 {
		c.reply(m, model.Msg{Kind: model.SessionRemoved, Body: &model.TokenList{Tokens: unknown}})
	}
}

// canonClients writes the pending dials and the sessions of SDK hosts to the state fingerprint.
func (c *controller) canonClients(v *sim.Canon) {
	for i := range c.calls {
		v.Ref("call", model.ClassTerm, uint64(c.calls[i].term))
	}
	for _, s := range c.clients {
		v.Node("client", s.host)
		v.Ref("", model.ClassService, uint64(s.service))
		v.Ref("", model.ClassToken, uint64(s.token))
	}
}

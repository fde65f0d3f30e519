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

// loadClientSessions reads the sessions of applications that host with an SDK from disk after a start. With the
// modelled bug B47 (ziti#4141), a check at startup finds no policy for any service session and deletes them all.
func (c *controller) loadClientSessions(disk *sim.Disk[model.Msg]) {
	for _, slot := range disk.Slots(fileClients) {
		m, _ := disk.Get(fileClients, slot)
		// Service is 0 for a login (API session), and set for a session of that service.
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

// dropPreUpgradeSession reports whether a saved session was deleted by the upgrade to signed session tokens in
// v1.7.0. At the first start after the upgrade, it marks the record as deleted on disk. Applications still hold
// the token of such a session, and no controller can parse it, so the token is added to c.malformed.
func (c *controller) dropPreUpgradeSession(slot uint64, record model.Msg) bool {
	// A record without flags is neither signed nor deleted yet, so it dates from before the upgrade.
	if c.upgradedToSignedSessions() && record.Flags == 0 {
		record.Flags = sessionDeleted
		c.out.Save(fileClients, slot, record)
	}
	if record.Flags == sessionDeleted {
		c.malformed = append(c.malformed, record.Token)
	}
	return record.Flags == sessionDeleted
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

// answerClient fills in the answer to a management API request of an application (host) that hosts a service with
// an SDK.
//
// A login creates an API session, which every other request needs. A request for a service session also needs a
// policy that lets the application host the service. The request creates the session if the flag On is set, and
// otherwise refreshes it. Its answer lists the routers that the application can use.
func (c *controller) answerClient(host sim.NodeID, request, answer *model.Msg) {
	storedHere := c.storesSessionsOf(host)
	if request.Code == model.AskLogin {
		if storedHere && c.findClientSession(host, 0) < 0 {
			c.addClientSession(clientSession{host: host})
		}
		// With the modelled bug B54, a login discards the service sessions of the previous login.
		if c.cfg.Bugs.Has(model.B54) {
			c.clients = slices.DeleteFunc(c.clients, func(s clientSession) bool { return s.host == host && s.service != 0 })
		}
		return
	}
	// Index is the time from which the API session's timeout runs. Service 0 selects the API session.
	if c.now.Sub(sim.Time(request.Index)) > model.APISessionTimeout || storedHere && c.findClientSession(host, 0) < 0 {
		answer.Code = model.Unauthorized
		return
	}
	if request.Code != model.AskSession {
		return
	}
	access := c.db.lookupPolicy(host, request.Service)
	if access.n == 0 { // the policy permits no terminators
		answer.Code = model.InvalidService
		return
	}
	answer.Token = request.Token
	if i := c.findClientSession(host, request.Service); storedHere {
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
			answer.Code = model.NotFound // later releases list the routers without checking the session
			return
		}
	}
	// Index tells the host the version of the service.
	answer.Index = c.db.version(&access)
	answer.Body = &model.NodeList{Nodes: c.usableRouters(host)}
}

// bootTime is how long everything counts as connected at the start of a run, in which all processes boot at once.
const bootTime = 10 * sim.Second

// usableRouters returns the routers that this controller offers to an application for hosting its service: those
// of the application's configured routers (Via) that are connected. Disconnected routers are listed too at the
// start of a run (bootTime), and with the optional fix MendList.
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

// endSessions deletes an application's session for a service that the application may no longer host, and tells
// all routers that the session has ended.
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

// validateClientSessions answers a router that asks whether the session tokens of its SDK applications are still
// valid. Tokens that are not stored in this controller are reported as removed, even if another controller has
// issued them (ziti#1936). If all are known, there is no answer.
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

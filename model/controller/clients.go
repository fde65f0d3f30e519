package controller

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// The part of the management API that programs with an SDK use to host: API sessions, and sessions of services. Signed
// sessions need no memory, as every controller can check them. Any other session is a row in the local database of the
// controller that has issued it (controller/model/session_manager.go). It survives a restart.

// clientSession is a session of an SDK host in the local database. One without a service is an API session.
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
		isServiceSession := m.Service != loginSession
		if isServiceSession && c.dropPreUpgradeSession(slot, m) {
			continue
		}
		if isServiceSession && c.has(bugStartDeletesSessions) {
			c.out.Erase(fileClients, slot)
			continue
		}
		c.clientSessions = append(c.clientSessions, clientSession{m.Router, m.Service, m.Token})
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
// the token of such a session, and no controller can parse it, so the token is added to c.preUpgradeTokens.
func (c *controller) dropPreUpgradeSession(slot uint64, record model.Msg) bool {
	// A record without flags is neither signed nor deleted yet, so it dates from before the upgrade.
	if c.upgradedToSignedSessions() && record.Flags == 0 {
		record.Flags = sessionDeleted
		c.out.Save(fileClients, slot, record)
	}
	if record.Flags == sessionDeleted {
		c.preUpgradeTokens = append(c.preUpgradeTokens, record.Token)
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
	return slices.IndexFunc(c.clientSessions, func(s clientSession) bool { return s.host == host && s.service == service })
}

func (c *controller) hasToken(token model.Token) bool {
	return slices.ContainsFunc(c.clientSessions, func(s clientSession) bool { return s.token == token })
}

func (c *controller) addClientSession(s clientSession) {
	c.clientSessions = append(c.clientSessions, s)
	row := model.Msg{Kind: model.Record, Router: s.host, Service: s.service, Token: s.token}
	if c.upgradedToSignedSessions() {
		row.Flags = sessionSigned
	}
	c.out.Save(fileClients, clientSlot(s.host, s.service), row)
}

// handleClientMessage answers a management API request of an SDK host.
func (c *controller) handleClientMessage(in *sim.Input[model.Msg]) {
	if in.Kind != sim.Deliver || in.Msg.Kind != model.SDKAsk {
		return
	}
	answer := model.Msg{Kind: model.SDKAnswer, Req: in.Msg.Req, Code: model.OK}
	if c.has(fixRefuseWhenRemoved) && c.seemsRemoved() && c.applies(fixRefuseWhenRemoved) {
		answer.Code, answer.Body = model.Leaderless, &model.NodeList{Nodes: c.members.Nodes} // The program may know none.
	} else {
		c.answerClient(in.From, &in.Msg, &answer)
	}
	c.out.Send(in.Conn, answer)
}

// seemsRemoved reports whether the controller has reason to think that it is no member of the cluster. One that was
// away during its removal is never told, and only sees that the leader and all routers have left it.
func (c *controller) seemsRemoved() bool {
	if !slices.Contains(c.members.Nodes, c.self) {
		return true
	}
	for i := range c.channels {
		if c.channels[i].connected() {
			return false
		}
	}
	return c.log.Leader() == 0 && c.now.Sub(c.bootedAt) >= bootTime
}

// answerClient fills in the answer to a management API request of an application (host) that hosts a service with
// an SDK. A login creates an API session, which every other request needs.
func (c *controller) answerClient(host sim.NodeID, request, answer *model.Msg) {
	if request.Code == model.AskServices { // Only the arrival of an answer matters.
		return
	}
	// Only a controller that stores this host's sessions can miss its login. Signed logins need no record.
	loginUnknown := c.storesSessionsOf(host) && c.findClientSession(host, loginSession) < 0
	if request.Code == model.AskLogin {
		if loginUnknown {
			c.addClientSession(clientSession{host: host, service: loginSession})
		}
		// In the model of bug B54, a new login also ends the host's sessions for services.
		if c.has(bugReturnsUnstoredToken) {
			c.dropServiceSessions(host)
		}
		return
	}

	renewedAt := sim.Time(request.Index) // when the host last logged in or renewed its login
	loginExpired := c.now.Sub(renewedAt) > model.APISessionTimeout
	if loginUnknown || loginExpired {
		answer.Code = model.Unauthorized
		return
	}
	// Any other kind of request needs only a valid login, so its answer stays as it is.
	if request.Code == model.AskSession {
		c.answerSessionRequest(host, request, answer)
	}
}

func (c *controller) dropServiceSessions(host sim.NodeID) {
	c.clientSessions = slices.DeleteFunc(c.clientSessions,
		func(s clientSession) bool { return s.host == host && s.service != loginSession })
}

// answerSessionRequest creates or refreshes an application's session for a service, if a policy lets it host the
// service. The answer has the session's token, the version of the service, and the routers that can be used.
func (c *controller) answerSessionRequest(host sim.NodeID, request, answer *model.Msg) {
	access := c.db.lookupPolicy(host, request.Service)
	if !access.mayHost() {
		answer.Code = model.InvalidService
		if c.refersToOthers(host) {
			answer.Code = model.Leaderless
		}
		return
	}
	answer.Token = request.Token
	if c.storesSessionsOf(host) {
		if isCreate := request.Flags&model.On != 0; isCreate { // Otherwise it is a refresh.
			answer.Token = c.ensureClientSession(clientSession{host, request.Service, request.Token})
		} else if c.refusesRefresh(request.Token) {
			answer.Code = model.NotFound
			return
		}
	}
	answer.Index = c.db.version(&access)
	routers := &model.NodeList{}
	if access.allowed { // ListForIdentityAndServiceWithTx
		routers.Nodes = c.usableRouters(host)
	} else if c.refersToOthers(host) {
		answer.Code = model.Leaderless
	} else if c.pollsAllowedRouters(host) {
		answer.Code = model.WhyDenied
	}
	answer.Body = routers
}

// pollsAllowedRouters reports whether a program also asks which routers its edge-router policies allow, connected or
// not. ziti-sdk-c does so with each poll (/current-identity/edge-routers), and the model has one answer for both.
func (c *controller) pollsAllowedRouters(host sim.NodeID) bool {
	return c.cfg.Hosted[slices.Index(c.cfg.SDKs, host)].Client.Kind == model.CClient
}

// ensureClientSession stores a session unless its host has one for the service, and returns the token to use.
func (c *controller) ensureClientSession(s clientSession) model.Token {
	i := c.findClientSession(s.host, s.service)
	if i < 0 {
		c.addClientSession(s)
		return s.token
	}
	// With this modelled bug, the host gets the new token although only the old one is stored.
	if c.has(bugReturnsUnstoredToken) {
		return s.token
	}
	return c.clientSessions[i].token
}

// refersToOthers is leavesRefusalToOthers for the requests of a program. A follower that has been away hears from the
// leader before it gets the entries that it has missed, so only the leader can know that its policies are current.
// Unlike a router, a program can ask one controller after another until it has found the leader. It cannot if it has a
// legacy session, or if the leader has joined the cluster since the program was configured.
func (c *controller) refersToOthers(host sim.NodeID) bool {
	leader := c.log.Leader()
	canFindLeader := !c.storesSessionsOf(host) && slices.Contains(c.cfg.Controllers, leader)
	return c.leavesRefusalToOthers() || leader != c.self && canFindLeader && c.applies(fixNoStaleRefusal)
}

// refusesRefresh reports whether the refresh of a session fails. From ziti-2.1.0 on, an unknown token is accepted as
// long as it can be parsed.
func (c *controller) refusesRefresh(token model.Token) bool {
	return !c.hasToken(token) && (c.release < model.Ziti210 || slices.Contains(c.preUpgradeTokens, token))
}

// bootTime is how long everything counts as connected at the start of a run, in which all processes boot at once.
const bootTime = 10 * sim.Second

// usableRouters returns the routers that this controller offers to an application for hosting its service: those
// of the application's configured routers (Via) that are connected. Disconnected routers are listed too at the
// start of a run (bootTime), and if one of two optional fixes is on.
func (c *controller) usableRouters(host sim.NodeID) []sim.NodeID {
	var list []sim.NodeID
	candidates := c.cfg.Hosted[slices.Index(c.cfg.SDKs, host)].Via
	if c.has(bugListsFirstTenRouters) {
		candidates = candidates[:min(len(candidates), maxListedRoutersOld)]
	}
	includeOffline := c.now < sim.Time(bootTime) || c.has(model.MendList)
	for _, router := range candidates {
		ch := c.channel(router)
		usable := ch != nil && (ch.connected() || includeOffline || c.applies(fixListOfflineRouters))
		if usable && len(list) < maxListedRouters {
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
	token := c.clientSessions[i].token
	c.clientSessions = slices.Delete(c.clientSessions, i, i+1)
	c.out.Erase(fileClients, clientSlot(host, service))
	for i := range c.channels {
		c.send(&c.channels[i], model.Msg{Kind: model.SessionRemoved, Body: &model.TokenList{Tokens: []model.Token{token}}})
	}
}

// clientSlot returns the disk key of an application's session.
func clientSlot(host sim.NodeID, service model.ServiceID) uint64 {
	return uint64(host)<<16 | uint64(service)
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

// canonClients writes the calls and the sessions of SDK hosts to the state fingerprint.
func (c *controller) canonClients(v *sim.Canon) {
	c.canonCalls(v)
	for _, s := range c.clientSessions {
		v.Node("client", s.host)
		v.Ref("", model.ClassService, uint64(s.service))
		v.Ref("", model.ClassToken, uint64(s.token))
	}
}

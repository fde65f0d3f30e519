package controller

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// The part of the management API that programs with an SDK use to host: API sessions, and sessions of services. Signed
// sessions need no memory, as every controller can check them. Any other session is a row in the local database of the
// controller that has issued it (controller/model/session_manager.go). It survives a restart.

// clientSession is such a row. One without a service is an API session.
type clientSession struct {
	host    sim.NodeID
	service model.ServiceID
	token   model.Token
}

// routersMax is how many routers an answer can name. Until ziti#2046 it was 10, and they were the first ones, whether
// connected or not.
const (
	routersMax    = 25
	routersMaxOld = 10
)

func (c *controller) isClient(node sim.NodeID) bool {
	return int(node) < len(c.places) && node > 0 && int(c.places[node]) > len(c.channels)
}

// loadClients reads the sessions of programs. With B47 the policy enforcer checks them once, within a second after the
// start, finds no policy for any (ziti#4141) and deletes them. Here this happens before the first router connects.
func (c *controller) loadClients(disk *sim.Disk[model.Msg]) {
	for _, slot := range disk.Slots(fileClients) {
		m, _ := disk.Get(fileClients, slot)
		if m.Service != 0 && c.outdated(slot, m) {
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
	signed  = model.Full // its token is a signed one
	deleted = model.On   // by the upgrade
)

func (c *controller) upgraded() bool {
	return c.cfg.From != 0 && !c.cfg.FromSigned && c.cfg.SignsSessions()
}

// outdated reports whether a session is from before v1.7.0. An upgrade deletes such sessions
// (controller/db/migrations.go), but programs still have their tokens, which no controller can read any more.
func (c *controller) outdated(slot uint64, m model.Msg) bool {
	if c.upgraded() && m.Flags == 0 {
		m.Flags = deleted
		c.out.Save(fileClients, slot, m)
	}
	if m.Flags == deleted {
		c.malformed = append(c.malformed, m.Token)
	}
	return m.Flags == deleted
}

// issuesRows reports whether sessions of this program are rows of this controller.
func (c *controller) issuesRows(host sim.NodeID) bool {
	i := slices.Index(c.cfg.SDKs, host)
	if i < 0 {
		return false
	}
	program, _ := c.cfg.Program(i)
	return program.Issuer == c.self
}

func (c *controller) clientSession(host sim.NodeID, service model.ServiceID) int {
	return slices.IndexFunc(c.clients, func(s clientSession) bool { return s.host == host && s.service == service })
}

func (c *controller) hasToken(token model.Token) bool {
	return slices.ContainsFunc(c.clients, func(s clientSession) bool { return s.token == token })
}

func (c *controller) addClient(s clientSession) {
	c.clients = append(c.clients, s)
	row := model.Msg{Kind: model.Record, Router: s.host, Service: s.service, Token: s.token}
	if c.upgraded() {
		row.Flags = signed
	}
	c.out.Save(fileClients, uint64(s.host)<<16|uint64(s.service), row)
}

// fromClient handles what a program sends.
func (c *controller) fromClient(in *sim.Input[model.Msg]) {
	if in.Kind != sim.Deliver || in.Msg.Kind != model.SDKAsk {
		return
	}
	answer := model.Msg{Kind: model.SDKAnswer, Req: in.Msg.Req, Code: model.OK}
	c.answerClient(in.From, &in.Msg, &answer)
	c.out.Send(in.Conn, answer)
}

func (c *controller) answerClient(host sim.NodeID, m, answer *model.Msg) {
	rows := c.issuesRows(host)
	if m.Code == model.AskLogin {
		if rows && c.clientSession(host, 0) < 0 {
			c.addClient(clientSession{host: host})
		}
		if c.cfg.Bugs.Has(model.B54) { // the others belong to the API session before
			c.clients = slices.DeleteFunc(c.clients, func(s clientSession) bool { return s.host == host && s.service != 0 })
		}
		return
	}
	if c.now.Sub(sim.Time(m.Index)) > model.APISessionTimeout || rows && c.clientSession(host, 0) < 0 {
		answer.Code = model.Unauthorized
		return
	}
	if m.Code != model.AskSession {
		return
	}
	access := c.db.access(host, m.Service)
	if access.n == 0 {
		answer.Code = model.InvalidService
		return
	}
	answer.Token = m.Token
	if i := c.clientSession(host, m.Service); rows {
		switch {
		case m.Flags&model.On != 0 && i >= 0:
			if !c.cfg.Bugs.Has(model.B54) {
				answer.Token = c.clients[i].token // there is one for each API session and service
			}
		case m.Flags&model.On != 0:
			c.addClient(clientSession{host, m.Service, m.Token})
		case !c.hasToken(m.Token) && (c.release < model.Ziti210 || slices.Contains(c.malformed, m.Token)):
			answer.Code = model.NotFound // later the SDK asks for routers with the session, and nobody looks at that
			return
		}
	}
	answer.Index = c.db.version(&access)
	answer.Body = &model.NodeList{Nodes: c.routersOf(host)}
}

// bootTime is how long everything counts as connected at the start of a run, in which all processes boot at once.
const bootTime = 10 * sim.Second

// routersOf returns the routers through which a program can host, as far as this controller is connected to them.
func (c *controller) routersOf(host sim.NodeID) []sim.NodeID {
	via, list := c.cfg.Hosted[slices.Index(c.cfg.SDKs, host)].Via, []sim.NodeID(nil)
	if c.cfg.Bugs.Has(model.B53) {
		via = via[:min(len(via), routersMaxOld)]
	}
	all := c.now < sim.Time(bootTime) || c.cfg.Mended(model.MendList)
	for _, router := range via {
		if ch := c.channel(router); ch != nil && (ch.conn != 0 || all) && len(list) < routersMax {
			list = append(list, router)
		}
	}
	return list
}

// endSessions deletes the sessions of a program for a service that it may no longer host, and tells the routers.
func (c *controller) endSessions(host sim.NodeID, service model.ServiceID) {
	i := c.clientSession(host, service)
	if i < 0 {
		return
	}
	token := c.clients[i].token
	c.clients = slices.Delete(c.clients, i, i+1)
	c.out.Erase(fileClients, uint64(host)<<16|uint64(service))
	for i := range c.channels {
		c.send(&c.channels[i], model.Msg{Kind: model.SessionRemoved, Body: &model.TokenList{Tokens: []model.Token{token}}})
	}
}

// validateClients tells a router which sessions of programs this controller does not know. Until ziti#1936 that is so
// for signed ones, too.
func (c *controller) validateClients(m *model.Msg) {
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

// canonClients visits the sessions.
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

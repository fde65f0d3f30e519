package controller

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// routerModel is the part of the data model that one router sees: its latest changes, and the router's subscription.
type routerModel struct {
	index   uint64        // of the last change
	base    uint64        // changes contains everything after this index
	changes []modelChange // oldest first
	sub     subscription
}

// modelChange is one change of the data model.
type modelChange struct {
	index    uint64
	previous uint64
	wanted   model.Wanted // if N is 0, the router may no longer host the service
	identity bool
	gone     bool // the router's identity was deleted
}

// subscription is the lease under which a router gets changes (since v1.3).
type subscription struct {
	conn        sim.ConnID // 0 is none
	id          uint64
	until       sim.Time
	routerIndex uint64 // the router has everything up to this index
}

// changesMax is how many changes a controller remembers for routers that subscribe again.
const changesMax = 100

func (c *controller) bootModels() {
	for i := range c.models {
		m := &c.models[i]
		m.index = c.db.modelIndex(c.cfg.Routers[i])
		m.base = m.index
	}
}

// resetModels resets the changes after a snapshot was restored. Routers with a subscription are not told.
func (c *controller) resetModels() {
	for i := range c.models {
		c.models[i].changes = c.models[i].changes[:0]
	}
	c.bootModels()
}

func (c *controller) unsubscribe(ch *channel) {
	c.models[c.nodeIndex[ch.router]-1].sub = subscription{}
}

// publishModelChange sends an applied change of policies, services or identities to the routers that it concerns.
// If the change is about an SDK host, it ends revoked sessions and updates the routers' access lists instead.
func (c *controller) publishModelChange(index uint64, e *model.Entry) {
	switch e.Verb {
	case model.Bind, model.Unbind:
		if c.channel(e.Router) == nil {
			if e.Verb == model.Unbind {
				c.endSessions(e.Router, e.Service)
			}
			c.accessChanged(e.Router)
			return
		}
		if p := c.db.lookupPolicy(e.Router, e.Service); p.bindStamp.index == index {
			c.streamChange(e.Router, modelChange{index: index, wanted: c.desiredService(&p)})
		}
	case model.Touch:
		for _, router := range c.cfg.Routers {
			if p := c.db.lookupPolicy(router, e.Service); p.n > 0 {
				c.streamChange(router, modelChange{index: index, wanted: c.desiredService(&p)})
			}
		}
	case model.TouchIdentity, model.DropIdentity, model.MakeIdentity:
		c.streamChange(e.Router, modelChange{index: index, identity: true, gone: e.Verb == model.DropIdentity})
	}
}

func (c *controller) desiredService(p *policy) model.Wanted {
	w := model.Wanted{Service: p.service, N: c.db.desiredCount(p), Version: c.db.version(p)}
	w.Index = w.Version
	return w
}

// streamChange appends a change to the bounded history of a router's data model, and sends it: in v1.1.8 if the
// router is connected, later only if it holds a lease. Routers of v1.0.0 poll instead.
func (c *controller) streamChange(router sim.NodeID, change modelChange) {
	ch := c.channel(router)
	m := &c.models[c.nodeIndex[router]-1]
	change.previous, m.index = m.index, change.index
	if len(m.changes) == changesMax {
		m.base = m.changes[0].index
		m.changes = append(m.changes[:0], m.changes[1:]...)
	}
	m.changes = append(m.changes, change)
	switch s := &m.sub; {
	case c.profile.needsSession: // routers ask for their services
	case c.profile.pushesModel:
		change.wanted.Index = change.index
		c.sendChange(ch, 0, &change)
	case s.conn != 0 && s.conn == ch.conn && c.now < s.until && change.index > s.routerIndex:
		c.sendChange(ch, s.id, &change)
	}
}

// sendChange sends one change of the data model to a router, under the given subscription id. It does nothing if
// the router is not connected.
func (c *controller) sendChange(ch *channel, id uint64, change *modelChange) {
	if ch.conn == 0 {
		return
	}
	m := model.Msg{Kind: model.ChangeSet, Req: id, Index: change.index}
	if c.profile.namesPrevious || c.profile.pushesModel { // if the model is pushed, routers ignore it
		m.Aux = change.previous
	}
	if change.identity {
		m.Flags = model.Identity
		if change.gone {
			m.Code = model.NotFound
		}
	} else {
		m.Service, m.N = change.wanted.Service, change.wanted.N
		if change.wanted.N > 0 {
			m.Body = &model.DesiredList{Wanted: []model.Wanted{change.wanted}}
		}
	}
	c.send(ch, m)
}

// sendFullState sends the full data model. In v1.1.8 everything in it, including the identity, has the index of the
// newest command. So a router that compares indexes believes that everything has changed (ziti#2288). Later the
// identity has the index of its own last change.
func (c *controller) sendFullState(ch *channel) {
	m := &c.models[c.nodeIndex[ch.router]-1]
	s := model.Msg{Kind: model.DataState, Flags: model.Full, Req: m.sub.id, Index: m.index}
	switch end := c.db.applied; {
	case c.profile.pushesModel:
		s.Index, s.Aux, s.Body = end, end, c.db.desiredServices(ch.router, end)
	case c.cfg.Bugs.Has(model.B05):
		s.Aux, s.Body = end, c.db.desiredServices(ch.router, end)
	default:
		s.Aux, s.Body = c.db.router(ch.router).identity.index, c.db.desiredServices(ch.router, 0)
	}
	c.send(ch, s)
}

// handleSubscribe starts or renews a lease (controller/handler_edge_ctrl, sync strategy; HEAD). The router gets the
// changes that it lacks if the controller still has them. Otherwise it gets the full data model. It also gets the full
// data model if it is ahead of the leader, but before v2.0.0 not if the leader's database is a copied file. A follower
// that is behind the router sends nothing until it has caught up.
func (c *controller) handleSubscribe(m model.Msg) {
	ch := c.channel(m.Router)
	if uint64(ch.conn) != m.Index {
		return
	}
	routerIndex, r := m.Aux, &c.models[c.nodeIndex[m.Router]-1]
	if c.profile.pushesModel {
		c.syncPushedModel(ch, r, routerIndex)
		return
	}
	if c.cfg.Mended(model.MendOrder) && r.sub.conn == ch.conn && m.Req < r.sub.id {
		return
	}
	defer c.sendSDKAccess(ch)
	r.sub = subscription{conn: ch.conn, id: m.Req, until: c.now.Add(c.params.LeaseTime), routerIndex: routerIndex}
	switch {
	case routerIndex > 0 && c.cfg.Bugs.Has(model.B06):
		c.sendFullState(ch)
	case routerIndex > 0 && routerIndex < r.base && c.cfg.Bugs.Has(model.B07):
	case routerIndex == 0 || routerIndex < r.base:
		c.sendFullState(ch)
	case routerIndex > r.index && c.log.IsLeader() && !c.waitsToCatchUp() && !(c.db.copied && c.release < model.Ziti210):
		r.sub.routerIndex = 0
		c.sendFullState(ch)
	default:
		for i := range r.changes {
			if n := &r.changes[i]; n.index > routerIndex {
				c.sendChange(ch, r.sub.id, n)
			}
		}
	}
}

// syncPushedModel brings a router up to date that has connected (v1.1.8: controller/sync_strats/sync_instant.go). Only
// a router without a data model gets it in full. Any other gets the changes after its index, without the newest one
// (ReplayFrom in common/event_cache.go). If its index is not that of a change which this controller remembers, it gets
// nothing.
func (c *controller) syncPushedModel(ch *channel, r *routerModel, routerIndex uint64) {
	if routerIndex == 0 {
		c.sendFullState(ch)
		return
	}
	newest := uint64(0)
	for i := range c.models {
		newest = max(newest, c.models[i].index)
	}
	known := slices.IndexFunc(r.changes, func(n modelChange) bool { return n.index == routerIndex })
	for i := known + 1; known >= 0 && i < len(r.changes); i++ {
		if n := r.changes[i]; n.index < newest {
			n.wanted.Index = n.index
			c.sendChange(ch, 0, &n)
		}
	}
}

// listServices answers a router that asks for its services (v1.0.0). It answers only if they have changed since the
// last answer of this controller. If the controller lags, the answer is outdated.
func (c *controller) listServices(m model.Msg) {
	token := c.db.modelIndex(m.Router) + 1 // 0 means that the router has no list yet
	if token == m.Aux {
		return
	}
	c.reply(&m, model.Msg{Kind: model.ServiceList, Req: m.Req, Index: token, Body: c.db.desiredServices(m.Router, 0)})
}

// accessChanged tells the routers that an SDK host uses whether the host may still bind its service
// (common/router_data_model.go, HEAD). Upstream the policies are part of the data model. Here a router gets a list of
// the SDK hosts that may bind, whenever the list has changed and with every lease.
func (c *controller) accessChanged(host sim.NodeID) {
	i := slices.Index(c.cfg.SDKs, host)
	if i < 0 || !c.profile.answersRefusals {
		return
	}
	for _, router := range c.cfg.Hosted[i].Via {
		if ch := c.channel(router); ch != nil {
			if s := &c.models[c.nodeIndex[router]-1].sub; s.conn != 0 && s.conn == ch.conn && c.now < s.until {
				c.sendSDKAccess(ch)
			}
		}
	}
}

// sendSDKAccess sends a router the list of its SDK hosts that may bind their service. It sends nothing to a router
// that no SDK host uses.
func (c *controller) sendSDKAccess(ch *channel) {
	if !c.profile.answersRefusals {
		return // until v2.0.0-pre1 the data model has no say over SDK hosts
	}
	list := &model.NodeList{}
	used := false
	for i, host := range c.cfg.SDKs {
		h := &c.cfg.Hosted[i]
		if !slices.Contains(h.Via, ch.router) {
			continue
		}
		used = true
		if p := c.db.lookupPolicy(host, h.Service); p.n > 0 {
			list.Nodes = append(list.Nodes, host)
		}
	}
	if used {
		c.send(ch, model.Msg{Kind: model.SDKAccess, Body: list})
	}
}

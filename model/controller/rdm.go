package controller

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// routerModel is the part of the data model that one router sees: its latest changes, and the router's subscription.
type routerModel struct {
	index   uint64   // of the last change
	base    uint64   // changes contains everything after this index
	changes []change // oldest first
	sub     subscription
}

// change is one change of the data model.
type change struct {
	index    uint64
	previous uint64
	wanted   model.Wanted // if N is 0, the router may no longer host the service
	identity bool
	gone     bool // the router's identity was deleted
}

// subscription is the lease under which a router gets changes (since v1.3).
type subscription struct {
	conn  sim.ConnID // 0 is none
	id    uint64
	until sim.Time
	held  uint64 // the router has everything up to this index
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

// forgetModels resets the changes after a snapshot was restored. Routers with a subscription are not told.
func (c *controller) forgetModels() {
	for i := range c.models {
		c.models[i].changes = c.models[i].changes[:0]
	}
	c.bootModels()
}

func (c *controller) unsubscribe(ch *channel) { c.models[c.places[ch.router]-1].sub = subscription{} }

// modelChanged sends an applied change to the routers that it concerns.
func (c *controller) modelChanged(index uint64, e *model.Entry) {
	switch e.Verb {
	case model.Bind, model.Unbind:
		if c.channel(e.Router) == nil {
			if e.Verb == model.Unbind {
				c.endSessions(e.Router, e.Service)
			}
			c.accessChanged(e.Router)
			return
		}
		if p := c.db.access(e.Router, e.Service); p.bound.index == index {
			c.stream(e.Router, change{index: index, wanted: c.wanted(&p)})
		}
	case model.Touch:
		for _, router := range c.cfg.Routers {
			if p := c.db.access(router, e.Service); p.n > 0 {
				c.stream(router, change{index: index, wanted: c.wanted(&p)})
			}
		}
	case model.TouchIdentity, model.DropIdentity, model.MakeIdentity:
		c.stream(e.Router, change{index: index, identity: true, gone: e.Verb == model.DropIdentity})
	}
}

func (c *controller) wanted(p *policy) model.Wanted {
	w := model.Wanted{Service: p.service, N: c.db.told(p), Version: c.db.version(p)}
	w.Index = w.Version
	return w
}

// stream records a change and sends it: in v1.1.8 to every connected router, later only to those with a lease.
func (c *controller) stream(router sim.NodeID, n change) {
	ch := c.channel(router)
	m := &c.models[c.places[router]-1]
	n.previous, m.index = m.index, n.index
	if len(m.changes) == changesMax {
		m.base = m.changes[0].index
		m.changes = append(m.changes[:0], m.changes[1:]...)
	}
	m.changes = append(m.changes, n)
	switch s := &m.sub; {
	case c.prof.needsSession: // routers ask for their services
	case c.prof.pushesModel:
		n.wanted.Index = n.index
		c.sendChange(ch, 0, &n)
	case s.conn != 0 && s.conn == ch.conn && c.now < s.until && n.index > s.held:
		c.sendChange(ch, s.id, &n)
	}
}

func (c *controller) sendChange(ch *channel, id uint64, n *change) {
	if ch.conn == 0 {
		return
	}
	m := model.Msg{Kind: model.ChangeSet, Req: id, Index: n.index}
	if c.prof.namesPrevious || c.prof.pushesModel { // if the model is pushed, routers ignore it
		m.Aux = n.previous
	}
	if n.identity {
		m.Flags = model.Identity
		if n.gone {
			m.Code = model.NotFound
		}
	} else {
		m.Service, m.N = n.wanted.Service, n.wanted.N
		if n.wanted.N > 0 {
			m.Body = &model.DesiredList{Wanted: []model.Wanted{n.wanted}}
		}
	}
	c.send(ch, m)
}

// sendState sends the full data model. In v1.1.8 everything in it, including the identity, has the index of the newest
// command. So a router that compares indexes believes that everything has changed (ziti#2288). Later the identity has
// the index of its own last change.
func (c *controller) sendState(ch *channel) {
	m := &c.models[c.places[ch.router]-1]
	s := model.Msg{Kind: model.DataState, Flags: model.Full, Req: m.sub.id, Index: m.index}
	switch end := c.db.applied; {
	case c.prof.pushesModel:
		s.Index, s.Aux, s.Body = end, end, c.db.wanted(ch.router, end)
	case c.cfg.Bugs.Has(model.B05):
		s.Aux, s.Body = end, c.db.wanted(ch.router, end)
	default:
		s.Aux, s.Body = c.db.router(ch.router).identity.index, c.db.wanted(ch.router, 0)
	}
	c.send(ch, s)
}

// subscribe starts or renews a lease (controller/handler_edge_ctrl, sync strategy; HEAD). The router gets the changes
// that it lacks if the controller still has them. Otherwise it gets the full data model. It also gets the full data
// model if it is ahead of the leader, but before v2.0.0 not if the leader's database is a copied file. A follower that
// is behind the router sends nothing until it has caught up.
func (c *controller) subscribe(m model.Msg) {
	ch := c.channel(m.Router)
	if uint64(ch.conn) != m.Index {
		return
	}
	held, r := m.Aux, &c.models[c.places[m.Router]-1]
	if c.prof.pushesModel {
		c.synchronize(ch, r, held)
		return
	}
	if c.cfg.Mended(model.MendOrder) && r.sub.conn == ch.conn && m.Req < r.sub.id {
		return
	}
	defer c.sendAccess(ch)
	r.sub = subscription{conn: ch.conn, id: m.Req, until: c.now.Add(c.p.LeaseTime), held: held}
	switch {
	case held > 0 && c.cfg.Bugs.Has(model.B06):
		c.sendState(ch)
	case held > 0 && held < r.base && c.cfg.Bugs.Has(model.B07):
	case held == 0 || held < r.base:
		c.sendState(ch)
	case held > r.index && c.log.IsLeader() && !c.patient() && !(c.db.copied && c.release < model.Ziti210):
		r.sub.held = 0
		c.sendState(ch)
	default:
		for i := range r.changes {
			if n := &r.changes[i]; n.index > held {
				c.sendChange(ch, r.sub.id, n)
			}
		}
	}
}

// synchronize brings a router up to date that has connected (v1.1.8: controller/sync_strats/sync_instant.go). Only a
// router without a data model gets it in full. Any other gets the changes after its index, without the newest one
// (ReplayFrom in common/event_cache.go). If its index is not that of a change which this controller remembers, it gets
// nothing.
func (c *controller) synchronize(ch *channel, r *routerModel, held uint64) {
	if held == 0 {
		c.sendState(ch)
		return
	}
	newest := uint64(0)
	for i := range c.models {
		newest = max(newest, c.models[i].index)
	}
	known := slices.IndexFunc(r.changes, func(n change) bool { return n.index == held })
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
	c.reply(&m, model.Msg{Kind: model.ServiceList, Req: m.Req, Index: token, Body: c.db.wanted(m.Router, 0)})
}

// accessChanged tells the routers that an SDK host uses whether the host may still bind its service
// (common/router_data_model.go, HEAD). Upstream the policies are part of the data model. Here a router gets a list of
// the SDK hosts that may bind, whenever the list has changed and with every lease.
func (c *controller) accessChanged(host sim.NodeID) {
	i := slices.Index(c.cfg.SDKs, host)
	if i < 0 || !c.prof.answersRefusals {
		return
	}
	for _, router := range c.cfg.Hosted[i].Via {
		if ch := c.channel(router); ch != nil {
			if s := &c.models[c.places[router]-1].sub; s.conn != 0 && s.conn == ch.conn && c.now < s.until {
				c.sendAccess(ch)
			}
		}
	}
}

// sendAccess tells a router which SDK hosts may bind.
func (c *controller) sendAccess(ch *channel) {
	if !c.prof.answersRefusals {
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
		if p := c.db.access(host, h.Service); p.n > 0 {
			list.Nodes = append(list.Nodes, host)
		}
	}
	if used {
		c.send(ch, model.Msg{Kind: model.SDKAccess, Body: list})
	}
}

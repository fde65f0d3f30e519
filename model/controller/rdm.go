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

// publishModelChange tells routers about an applied log entry that changes a hosting policy, a service or an
// identity. If the policy is that of an SDK application and not of a router, it ends the application's revoked
// session and sends the routers a new list of permitted applications.
func (c *controller) publishModelChange(index uint64, e *model.Entry) {
	switch e.Verb {
	case model.Bind, model.Unbind:
		// A node without a control channel is an SDK host.
		if c.channel(e.Router) == nil {
			if e.Verb == model.Unbind {
				c.endSessions(e.Router, e.Service)
			}
			c.accessChanged(e.Router)
			return
		}
		// Send the policy only if this entry has really changed it.
		if p := c.db.lookupPolicy(e.Router, e.Service); p.bindStamp.index == index {
			c.streamChange(e.Router, modelChange{index: index, wanted: c.desiredService(&p)})
		}
	// A service was edited: tell each router that may host it (n > 0).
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

// streamChange records a change of a router's data model (the services that it may host) in a bounded history.
// Whether it also sends the change depends on the release: in v1.0.0 routers poll, in v1.1.8 every connected
// router gets it, and later only routers with a valid subscription do.
func (c *controller) streamChange(router sim.NodeID, change modelChange) {
	ch := c.channel(router)
	history := &c.models[c.nodeIndex[router]-1]
	change.previous, history.index = history.index, change.index
	if len(history.changes) == changesMax {
		history.base = history.changes[0].index
		history.changes = append(history.changes[:0], history.changes[1:]...)
	}
	history.changes = append(history.changes, change)
	switch lease := &history.sub; {
	case c.profile.needsSession: // v1.0.0: nothing is sent
	case c.profile.pushesModel:
		change.wanted.Index = change.index
		c.sendChange(ch, 0, &change)
	// The subscription is on the current connection and has not expired, and the router lacks this change.
	case lease.conn != 0 && lease.conn == ch.conn && c.now < lease.until && change.index > lease.routerIndex:
		c.sendChange(ch, lease.id, &change)
	}
}

// sendChange sends a router one change of its data model (its identity, and the services that it may host). It
// does nothing if the router is not connected.
func (c *controller) sendChange(ch *channel, subscriptionID uint64, change *modelChange) {
	if ch.conn == 0 {
		return
	}
	m := model.Msg{Kind: model.ChangeSet, Req: subscriptionID, Index: change.index}
	// Aux carries the index of the previous change, so that the router can detect a gap.
	if c.profile.namesPrevious || c.profile.pushesModel { // if the model is pushed, routers ignore it
		m.Aux = change.previous
	}
	// The change concerns either the router's identity, or a service and how many terminators (N) to host for it.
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

// sendFullState sends a router its whole data model: the version of its identity (in Aux) and the services that it
// may host (in Body). Normally each item has the log index of its own last change. In v1.1.8 (pushesModel), and
// with the modelled bug B05, all items have the newest log index, so the router wrongly believes that everything
// has changed (ziti#2288).
func (c *controller) sendFullState(ch *channel) {
	history := &c.models[c.nodeIndex[ch.router]-1]
	state := model.Msg{Kind: model.DataState, Flags: model.Full, Req: history.sub.id, Index: history.index}
	switch applied := c.db.applied; {
	case c.profile.pushesModel:
		state.Index, state.Aux, state.Body = applied, applied, c.db.desiredServices(ch.router, applied)
	case c.cfg.Bugs.Has(model.B05):
		state.Aux, state.Body = applied, c.db.desiredServices(ch.router, applied)
	default:
		state.Aux, state.Body = c.db.router(ch.router).identity.index, c.db.desiredServices(ch.router, 0)
	}
	c.send(ch, state)
}

// handleSubscribe starts or renews a router's time-limited subscription to its data model (the services that it
// may host), and brings the router up to date. It sends the missing changes if the controller still has them, and
// otherwise the full model. A follower that is behind the router sends nothing until it has caught up
// (controller/handler_edge_ctrl, sync strategy; HEAD).
func (c *controller) handleSubscribe(m model.Msg) {
	ch := c.channel(m.Router)
	// Index is the connection on which the request came, and Aux the log index up to which the router has the model.
	if uint64(ch.conn) != m.Index {
		return
	}
	routerIndex, history := m.Aux, &c.models[c.nodeIndex[m.Router]-1]
	if c.profile.pushesModel {
		c.syncPushedModel(ch, history, routerIndex)
		return
	}
	// With the fix MendOrder, ignore a request that a newer subscription has overtaken.
	if c.cfg.Mended(model.MendOrder) && history.sub.conn == ch.conn && m.Req < history.sub.id {
		return
	}
	defer c.sendSDKAccess(ch)
	history.sub = subscription{conn: ch.conn, id: m.Req, until: c.now.Add(c.params.LeaseTime), routerIndex: routerIndex}
	switch {
	// Bug B06: every renewal gets the full model.
	case routerIndex > 0 && c.cfg.Bugs.Has(model.B06):
		c.sendFullState(ch)
	// Bug B07: the history starts (at base) too late for this router, and yet nothing is sent.
	case routerIndex > 0 && routerIndex < history.base && c.cfg.Bugs.Has(model.B07):
	case routerIndex == 0 || routerIndex < history.base:
		c.sendFullState(ch)
	// A router that is ahead of the leader is reset with the full model. Exceptions: algorithms that wait for the
	// leader to catch up, and, before v2.0.0, a database that was replaced by an old copy.
	case routerIndex > history.index && c.log.IsLeader() && !c.waitsToCatchUp() &&
		!(c.db.copied && c.release < model.Ziti210):
		history.sub.routerIndex = 0
		c.sendFullState(ch)
	default:
		for i := range history.changes {
			if change := &history.changes[i]; change.index > routerIndex {
				c.sendChange(ch, history.sub.id, change)
			}
		}
	}
}

// syncPushedModel sends a newly connected router the changes to its data model (the services that it may host), as
// OpenZiti v1.1.8 does. routerIndex is the log index of the last change that the router has, or 0 if it needs the
// full model.
//
// Two flaws of that release are modelled on purpose (ReplayFrom in common/event_cache.go). The controller's newest
// change is never replayed, and a router whose index is not in the history gets nothing.
func (c *controller) syncPushedModel(ch *channel, history *routerModel, routerIndex uint64) {
	if routerIndex == 0 {
		c.sendFullState(ch)
		return
	}
	newest := uint64(0)
	for i := range c.models {
		newest = max(newest, c.models[i].index)
	}
	lastKnown := slices.IndexFunc(history.changes, func(n modelChange) bool { return n.index == routerIndex })
	for i := lastKnown + 1; lastKnown >= 0 && i < len(history.changes); i++ {
		if n := history.changes[i]; n.index < newest {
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

// accessChanged handles a change of the bind policy of an SDK host: it sends the current list of permitted hosts
// to each subscribed router that the host uses. In OpenZiti the policies are part of the router's data model
// (common/router_data_model.go, HEAD).
func (c *controller) accessChanged(host sim.NodeID) {
	i := slices.Index(c.cfg.SDKs, host)
	// Routers check these policies only from v2.0.0-pre1 on, the releases that have the flag answersRefusals.
	if i < 0 || !c.profile.answersRefusals {
		return
	}
	for _, router := range c.cfg.Hosted[i].Via {
		if ch := c.channel(router); ch != nil {
			// The subscription must be on the current connection, and not have expired.
			if s := &c.models[c.nodeIndex[router]-1].sub; s.conn != 0 && s.conn == ch.conn && c.now < s.until {
				c.sendSDKAccess(ch)
			}
		}
	}
}

// sendSDKAccess tells a router which of the SDK applications that use it are permitted to host their service. It
// sends nothing to a router that no application uses.
func (c *controller) sendSDKAccess(ch *channel) {
	if !c.profile.answersRefusals {
		return // this flag marks the releases from v2.0.0-pre1 on; older routers do not check such access
	}
	list := &model.NodeList{}
	used := false
	for i, host := range c.cfg.SDKs {
		h := &c.cfg.Hosted[i]
		// Via lists the routers that the host uses.
		if !slices.Contains(h.Via, ch.router) {
			continue
		}
		used = true
		// n is the number of terminators that the policy permits.
		if p := c.db.lookupPolicy(host, h.Service); p.n > 0 {
			list.Nodes = append(list.Nodes, host)
		}
	}
	if used {
		c.send(ch, model.Msg{Kind: model.SDKAccess, Body: list})
	}
}

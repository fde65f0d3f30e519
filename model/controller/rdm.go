package controller

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// routerModel is the part of the data model that one router sees: its latest changes, and the router's subscription.
type routerModel struct {
	index        uint64        // of the last change
	historyStart uint64        // changes contains everything after this index
	changes      []modelChange // oldest first
	sub          subscription
	built        *builtModel // nil unless the content may differ from the database (B57)
}

// modelChange is one change of the data model.
type modelChange struct {
	index           uint64
	previous        uint64
	wanted          model.Wanted // if N is 0, the router may no longer host the service
	isEdit          bool         // the service has changed, and not the right to host it
	identity        bool
	identityDeleted bool // the router's identity was deleted
}

// subscription is the lease under which a router gets changes (since v1.3).
type subscription struct {
	conn        sim.ConnID // 0 is none
	id          uint64
	expiresAt   sim.Time
	routerIndex uint64 // the router has everything up to this index
	stale       bool   // its data model comes from a controller that has refused a change (B57)
}

// changesMax is how many changes a controller remembers for routers that subscribe again.
const changesMax = 100

func (c *controller) bootModels() {
	for i := range c.models {
		m := &c.models[i]
		m.index = c.db.modelIndex(c.cfg.Routers[i])
		m.historyStart = m.index
	}
}

// resetModels resets the changes after a snapshot was restored. Routers with a subscription are not told.
func (c *controller) resetModels() {
	for i := range c.models {
		c.models[i].changes, c.models[i].built = c.models[i].changes[:0], nil
	}
	c.stamp = modelStamp{atStart: c.db.applied}
	c.bootModels()
}

func (c *controller) unsubscribe(ch *channel) {
	c.models[c.routerIndex(ch.router)].sub = subscription{}
}

// publishModelChange tells routers about an applied log entry that changes a hosting policy, a service or an
// identity. If the policy is that of an SDK application and not of a router, it ends the application's revoked
// session and sends the routers a new list of permitted applications.
func (c *controller) publishModelChange(index uint64, e *model.Entry) {
	c.stamp.noteChange(index)
	switch e.Verb {
	case model.Bind, model.Unbind:
		// e.Router is the node that the policy is for. If that has no channel, it is not a router.
		if isSDKHost := c.channel(e.Router) == nil; isSDKHost {
			if e.Verb == model.Unbind {
				c.endSessions(e.Router, e.Service)
			}
			c.accessChanged(e.Router)
			return
		}
		// Send the policy only if this entry has really changed it.
		if policy := c.db.lookupPolicy(e.Router, e.Service); policy.bindStamp.index == index {
			c.streamChange(e.Router, modelChange{index: index, wanted: c.desiredService(&policy)})
		}
	// A service was edited: tell each router that may host it.
	case model.Touch:
		for _, router := range c.cfg.Routers {
			if policy := c.db.lookupPolicy(router, e.Service); policy.mayHost() {
				c.streamChange(router, modelChange{index: index, wanted: c.desiredService(&policy), isEdit: true})
			}
		}
	case model.TouchIdentity, model.DropIdentity, model.MakeIdentity:
		c.streamChange(e.Router, modelChange{index: index, identity: true, identityDeleted: e.Verb == model.DropIdentity})
	}
}

func (c *controller) desiredService(p *policy) model.Wanted {
	w := model.Wanted{Service: p.service, N: c.db.desiredCount(p), Version: c.db.version(p)}
	w.Index = w.Version
	return w
}

// streamChange records a change of a router's data model (the services that it may host), and sends it to the router if
// the simulated release does that.
func (c *controller) streamChange(router sim.NodeID, change modelChange) {
	ch := c.channel(router)
	history := &c.models[c.routerIndex(router)]
	if change.index <= c.stamp.atStart {
		history.refuse(&change)
		return
	}
	change.previous = history.index // lets the router detect a lost change
	history.record(change)

	sub := &history.sub
	switch {
	case c.profile.needsSession: // In v1.0.0 routers poll, so nothing is sent.
	case c.changeNeedsFullState(history): // resyncSubscribers sends it.
	case c.profile.pushesModel: // In v1.1.8 every connected router gets the change, marked with its log index.
		change.wanted.Index = change.index
		c.sendChange(ch, noSubscription, &change)
	case sub.activeOn(ch, c.now) && change.index > sub.routerIndex: // Later only a subscriber that lacks it does.
		c.sendChange(ch, sub.id, &change)
	}
}

// record appends a change to the history, and forgets the oldest one if the history is full.
func (m *routerModel) record(change modelChange) {
	if len(m.changes) == changesMax {
		m.historyStart = m.changes[0].index
		m.changes = append(m.changes[:0], m.changes[1:]...)
	}
	m.changes = append(m.changes, change)
	m.index = change.index
	if m.built != nil {
		m.built.apply(&change)
	}
}

// noSubscription is the subscription id of changes that are pushed without one.
const noSubscription = 0

// activeOn reports whether the subscription was made on the router's current connection, and has not expired.
func (s *subscription) activeOn(ch *channel, now sim.Time) bool {
	return ch.connected() && s.conn == ch.conn && now < s.expiresAt
}

// sendChange sends a router one change of its data model (its identity, and the services that it may host). It
// does nothing if the router is not connected.
func (c *controller) sendChange(ch *channel, subscriptionID uint64, change *modelChange) {
	if !ch.connected() {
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
		if change.identityDeleted {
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
	history := &c.models[c.routerIndex(ch.router)]
	state := model.Msg{Kind: model.DataState, Flags: model.Full, Req: history.sub.id, Index: history.index}
	newestIndex := c.db.applied
	if c.profile.pushesModel {
		state.Index = newestIndex // That release also gives this index to the model as a whole.
	}
	indexOverride := uint64(0)
	state.Aux = c.db.router(ch.router).identity.index
	if allLookChanged := c.profile.pushesModel || c.has(bugFullStateLooksChanged); allLookChanged {
		state.Aux, indexOverride = newestIndex, newestIndex
	}
	state.Body = c.db.desiredServices(ch.router, indexOverride)
	if history.isStale() {
		history.built.replaceContent(&state, indexOverride)
	}
	history.sub.stale = history.isStale() && !c.profile.pushesModel
	c.send(ch, state)
}

// handleSubscribe starts or renews a router's time-limited subscription to its data model (the services that it may
// host), and brings the router up to date. This models the sync strategy in controller/handler_edge_ctrl of OpenZiti's
// HEAD.
func (c *controller) handleSubscribe(m model.Msg) {
	ch := c.channel(m.Router)
	if ch.conn != arrivalConn(&m) { // the connection on which the request came is gone
		return
	}
	// routerLogIndex is the log index of the last change that the router has.
	routerLogIndex, history := m.Aux, &c.models[c.routerIndex(m.Router)]
	if c.profile.pushesModel { // v1.1.8 has no subscriptions
		c.syncPushedModel(ch, history, routerLogIndex)
		return
	}
	// OpenZiti handles these requests in the order of their arrival (HandleReceive in subscribe_to_data_model.go starts no
	// goroutine). Here they are tasks that can overtake each other, so an older one must not replace a newer one.
	if overtaken := history.sub.conn == ch.conn && m.Req < history.sub.id; overtaken {
		return
	}
	history.sub = subscription{conn: ch.conn, id: m.Req, expiresAt: c.now.Add(c.params.LeaseTime),
		routerIndex: routerLogIndex, stale: m.Code == model.Stale}
	c.catchUpSubscriber(ch, history, routerLogIndex)
	c.sendSDKAccess(ch) // says which SDK applications may host
}

// catchUpSubscriber sends a router that has just subscribed what it lacks of its data model. routerLogIndex is the log
// index of the last change that it has. It gets the later changes if the history still has them, and otherwise the full
// model.
func (c *controller) catchUpSubscriber(ch *channel, history *routerModel, routerLogIndex uint64) {
	hasNoModel := routerLogIndex == 0
	historyTooShort := routerLogIndex < history.historyStart
	routerIsAhead := routerLogIndex > history.index
	switch {
	case hasNoModel || c.has(bugRenewalSendsFullState) || c.subscriberNeedsFullState(history):
		c.sendFullState(ch)
	case historyTooShort && c.has(bugNoReplayOfOldChanges):
		// With this modelled bug, the router gets nothing.
	case historyTooShort || c.skipsOutdatedChanges(history, routerLogIndex):
		c.sendFullState(ch)
	case routerIsAhead && c.resetsRouterThatIsAhead(routerLogIndex):
		// A leader overrules the router's newer model. A follower would wait until it has caught up.
		history.sub.routerIndex = 0
		c.sendFullState(ch)
	default:
		for i := range history.changes {
			if change := &history.changes[i]; change.index > routerLogIndex {
				c.sendChange(ch, history.sub.id, change)
			}
		}
	}
}

// resetsRouterThatIsAhead reports whether a router with a newer data model than this controller's gets the full
// model. Only a leader sends it, and before v2.0.0 not if its database was replaced by an old copy.
func (c *controller) resetsRouterThatIsAhead(routerLogIndex uint64) bool {
	overlooksCopy := c.db.restoredFromOldCopy && c.release < model.Ziti210
	return c.log.IsLeader() && !c.waitsToCatchUp() && !overlooksCopy && !c.postponesReset(routerLogIndex)
}

// syncPushedModel sends a newly connected router the changes to its data model (the services that it may host), as
// OpenZiti v1.1.8 does. history has the changes that concern this router. routerLogIndex is the log index of the last
// one that the router has, or 0 if it needs the full model.
//
// Two flaws of that release are modelled on purpose (ReplayFrom in common/event_cache.go). The controller's newest
// change is never replayed, and a router whose index is not in the history gets nothing.
func (c *controller) syncPushedModel(ch *channel, history *routerModel, routerLogIndex uint64) {
	if routerLogIndex == 0 {
		c.sendFullState(ch)
		return
	}
	newest := uint64(0) // OpenZiti keeps one history for all routers, so this may be another router's change.
	for i := range c.models {
		newest = max(newest, c.models[i].index)
	}
	lastKnown := slices.IndexFunc(history.changes, func(change modelChange) bool { return change.index == routerLogIndex })
	if lastKnown < 0 {
		return
	}
	for _, change := range history.changes[lastKnown+1:] {
		if change.index < newest {
			change.wanted.Index = change.index // wanted is the service's entry in the message, with its own copy of the index
			c.sendChange(ch, noSubscription, &change)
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
	if i < 0 || !c.routersCheckSDKAccess() {
		return
	}
	for _, router := range c.cfg.Hosted[i].Via {
		if ch := c.channel(router); ch != nil && c.models[c.routerIndex(router)].sub.activeOn(ch, c.now) {
			c.sendSDKAccess(ch)
		}
	}
}

// routersCheckSDKAccess reports whether the release is v2.0.0-pre1 or later, where routers check the policies of SDKs.
func (c *controller) routersCheckSDKAccess() bool { return c.profile.answersRefusals }

// sendSDKAccess tells a router which of the SDK applications that use it are permitted to host their service. It
// sends nothing to a router that no application uses.
func (c *controller) sendSDKAccess(ch *channel) {
	if !c.routersCheckSDKAccess() {
		return
	}
	permitted := &model.NodeList{}
	usedByAny, version := false, uint64(0)
	for i, host := range c.cfg.SDKs {
		app := &c.cfg.Hosted[i]
		// Via lists the routers that the host uses.
		if !slices.Contains(app.Via, ch.router) {
			continue
		}
		usedByAny = true
		p := c.db.lookupPolicy(host, app.Service)
		if p.mayHost() {
			permitted.Nodes = append(permitted.Nodes, host)
		}
		version = max(version, c.accessIndex(&p))
	}
	if usedByAny {
		c.send(ch, model.Msg{Kind: model.SDKAccess, Index: version, Body: permitted})
	}
}

// accessIndex returns the version that a program's bind policy gives the list of permitted programs. A database from
// an old copy has lost the order of those changes, so its lists count as new.
func (c *controller) accessIndex(p *policy) uint64 {
	switch {
	case c.db.restoredFromOldCopy:
		return c.db.applied
	case p.bindStamp.index > uint64(len(c.cfg.Genesis)):
		return p.bindStamp.index
	}
	return 0
}

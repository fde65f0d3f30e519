package controller

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// This file models B57 (ziti#4439). A starting controller builds the router data model from its database, and stamps it
// with the last index of its raft log (Initialize in controller/sync_strats/sync_instant.go of v1.6.20). The data model
// then refuses every change up to that index (LoggingEventCache.Store in common/event_cache.go). So it lacks the
// entries that were in the log and not yet in the database, until the controller restarts.
//
// These versions replay changes only if the first has the very next index after the router's, and otherwise send the
// full state (handleModelChange in controller/sync_strats/rtx.go). Both have the same effect unless one side is stale,
// so only then does the model tell them apart. For that it marks a stale state with model.Stale, which OpenZiti lacks.

// modelStamp is the index of a controller's data model as a whole.
type modelStamp struct {
	atStart    uint64 // changes up to this index are refused
	lastChange uint64 // the newest entry since the start that changes any part of the data model
	contiguous bool   // lastChange directly follows the index that the data model had before it
}

// builtModel is the content of a router's data model at a controller, where that may differ from the database.
type builtModel struct {
	services      []model.Wanted // ascending by service
	identityIndex uint64
	stale         bool // it has refused a change
}

// stampModels sets the index of the data model of a controller that has loaded its database and its log.
func (c *controller) stampModels() {
	c.stamp = modelStamp{atStart: c.db.applied}
	if !c.profile.stampsLogEnd || c.log.LastIndex() <= c.db.applied {
		return
	}
	c.stamp.atStart = c.log.LastIndex()
	for i, router := range c.cfg.Routers {
		c.models[i].built = &builtModel{
			services: c.db.desiredServices(router, 0).Wanted, identityIndex: c.db.router(router).identity.index,
		}
	}
}

func (s *modelStamp) noteChange(index uint64) {
	s.contiguous = index == max(s.atStart, s.lastChange)+1
	s.lastChange = index
}

// isStale reports whether the controller has refused a change of this router's data model.
func (m *routerModel) isStale() bool { return m.built != nil && m.built.stale }

// refuse drops a change. The index advances all the same, so a router that is given it does not ask for the change.
func (m *routerModel) refuse(change *modelChange) {
	m.built.stale = true
	m.index, m.historyStart, m.changes = change.index, change.index, m.changes[:0]
}

// apply applies a change that the data model has accepted. An edit of a service gives nobody the right to host it.
func (b *builtModel) apply(change *modelChange) {
	if change.identity {
		b.identityIndex = change.index
		return
	}
	i, found := slices.BinarySearchFunc(b.services, change.wanted.Service, func(w model.Wanted, s model.ServiceID) int {
		return int(w.Service) - int(s)
	})
	if found {
		b.services = slices.Delete(b.services, i, i+1)
	}
	if change.wanted.N > 0 && (found || !change.isEdit) {
		b.services = slices.Insert(b.services, i, change.wanted)
	}
}

// replaceContent puts the stale content into a full state. If indexOverride is not 0, all services get that index.
func (b *builtModel) replaceContent(state *model.Msg, indexOverride uint64) {
	services := slices.Clone(b.services)
	if indexOverride == 0 {
		state.Aux = b.identityIndex
	} else {
		for i := range services {
			services[i].Index = indexOverride
		}
	}
	state.Code = model.Stale
	state.Body = &model.DesiredList{Wanted: services}
}

// changeNeedsFullState reports whether a subscriber gets the full state in place of the newest change.
func (c *controller) changeNeedsFullState(m *routerModel) bool {
	bothStale, oneStale := m.isStale() && m.sub.stale, m.isStale() != m.sub.stale
	return c.profile.stampsLogEnd && (bothStale || oneStale && !c.stamp.contiguous)
}

// subscriberNeedsFullState reports whether the controller or its subscriber is stale, and the subscriber is behind.
// Every router is behind a controller whose index is still that of its start, unless the entry there was a change.
func (c *controller) subscriberNeedsFullState(m *routerModel) bool {
	if c.profile.stampsLogEnd && (m.isStale() || m.sub.stale) && m.sub.routerIndex < m.index {
		return true
	}
	hasIndexOfStart := c.stamp.lastChange < c.stamp.atStart && c.stamp.atStart <= c.db.applied
	return m.isStale() != m.sub.stale && hasIndexOfStart
}

// resyncSubscribers follows each applied entry, and sends the full state to the subscribers that need it. In OpenZiti
// a router that subscribes before the controller has caught up gets the stale state at once. The model waits until it
// knows that the state is stale.
func (c *controller) resyncSubscribers(index uint64) {
	caughtUp, changed := index == c.stamp.atStart, index == c.stamp.lastChange && index > c.stamp.atStart
	if !caughtUp && !changed {
		return
	}
	for i := range c.models {
		m, ch := &c.models[i], &c.channels[i]
		if caughtUp && !m.isStale() {
			m.built = nil
		}
		needed := caughtUp && c.subscriberNeedsFullState(m) || changed && c.changeNeedsFullState(m)
		if needed && m.sub.activeOn(ch, c.now) {
			c.sendFullState(ch)
		}
	}
}

// canonStale writes what is stale, if anything is, to the state fingerprint.
func (m *routerModel) canonStale(v *sim.Canon) {
	if m.isStale() {
		v.Flag("stale", true)
		(&model.DesiredList{Wanted: m.built.services}).Canon(v)
	}
	if m.sub.stale {
		v.Flag("stale-subscriber", true)
	}
}

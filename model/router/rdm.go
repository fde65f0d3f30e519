package router

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// dataModel is the part of the router data model that matters to hosting: which services this router may host
// (common/router_data_model.go, common/subscriber.go, router/state/manager.go).
type dataModel struct {
	r        *Router
	known    bool   // some state has come, from disk or from a controller
	index    uint64 // index of the model
	identity uint64 // index of the router's identity in it
	services []model.Wanted

	// The subscription, from ziti-1.4.0-pre on.
	source  sim.NodeID // the one controller it comes from; 0 is none
	lease   uint64     // subscription id
	expires sim.Time

	saved  uint64 // index of the model on disk
	saving bool   // the save timer is armed
	stuck  bool   // B37

	untracked bool // B35
}

// applyFullState replaces the data model by a full copy from a controller, even if that is older, and updates the
// hosted services. It ignores a copy from outside the current subscription.
func (d *dataModel) applyFullState(from sim.NodeID, m *model.Msg) {
	r := d.r
	list, ok := m.Body.(*model.DesiredList)
	if !ok || r.profile.pollsServices || d.stuck || !d.accepts(from, m) {
		return
	}
	// Aux is the version of the router's identity, and Index that of the whole model.
	identity := m.Aux
	if r.profile.comparesIndex {
		identity = max(identity, m.Index) // a full state gives every entity its own index
	}
	// Bug B37: replacing an existing model deadlocks, and the router takes no more updates.
	if d.known && r.cfg.Bugs.Has(model.B37) {
		d.stuck = true // the swap and a reader of the model wait for each other
		return
	}
	// After a step back, accept the next list of controllers and leader announcement whatever their versions.
	if m.Index < d.index && r.profile.tracksLeader {
		r.listVersion, r.leaderVersion = 0, 0
	}
	old, first, identityChanged := d.services, !d.known, identity > d.identity
	d.known, d.index, d.identity, d.services = true, m.Index, identity, sortedServices(list.Wanted)
	// Bug B35: the router ignores the services of an identity that was deleted and created again.
	if d.untracked {
		d.services = nil
	}
	d.syncTunneler(old, first, identityChanged)
	d.scheduleSave()
}

// applyChange applies one incremental change of the data model from a controller, and updates the hosted services.
// It ignores a change that is not newer than the model, or comes from outside the current subscription. If the
// router notices that it has missed the previous change, it subscribes again instead.
func (d *dataModel) applyChange(from sim.NodeID, m *model.Msg) {
	r := d.r
	if r.profile.pollsServices || d.stuck || !d.accepts(from, m) || d.index > 0 && m.Index <= d.index {
		return
	}
	// Aux is the index of the previous change.
	if r.profile.noticesGaps && m.Aux > 0 && d.index > 0 && m.Aux != d.index {
		d.unsubscribe()
		d.checkSubscription()
		return
	}
	d.index = m.Index
	defer d.scheduleSave()
	switch {
	// The flag Identity marks a change of the router's own identity, and NotFound its deletion.
	case m.Flags&model.Identity != 0 && m.Code == model.NotFound:
		d.identityDeleted(m.Index)
	case m.Flags&model.Identity != 0:
		first := !d.known
		d.known, d.identity = true, m.Index
		d.syncTunneler(d.services, first, true)
	}
	// untracked is bug B35: the services of a recreated identity are ignored.
	if m.Service == 0 || d.untracked {
		return
	}
	old := d.services
	// N is the number of terminators to host for the service.
	if m.N == 0 {
		d.services = dropService(slices.Clone(old), m.Service)
	} else {
		d.services = putService(slices.Clone(old), serviceOfChange(m))
	}
	first := !d.known
	d.known = true
	d.syncTunneler(old, first, false)
}

// identityDeleted handles the deletion of the identity of the router. The router hosts nothing until there is a new
// identity with services. With B35 it does not notice the services of the new identity until the process restarts.
func (d *dataModel) identityDeleted(index uint64) {
	d.known, d.identity, d.services = true, index, nil
	d.untracked = d.r.cfg.Bugs.Has(model.B35)
	if d.r.started {
		d.r.noteDesiredChanges(nil)
		d.r.removeAllServices()
	}
}

// serviceOfChange returns the service of a change.
func serviceOfChange(m *model.Msg) model.Wanted {
	w := model.Wanted{Version: m.Index, Index: m.Index}
	if list, ok := m.Body.(*model.DesiredList); ok && len(list.Wanted) > 0 {
		w = list.Wanted[0]
	}
	w.Service, w.N = m.Service, m.N
	return w
}

// syncTunneler updates the hosted services after the data model's list has changed from oldServices to d.services:
// it closes the services that are gone, restarts those that have changed, and adds the new ones. For the first
// data model, or after a change of the router's identity, it begins by closing everything and adding all of
// d.services. It does nothing until the tunneler, which hosts the services, has started.
func (d *dataModel) syncTunneler(oldServices []model.Wanted, isFirstModel, identityChanged bool) {
	r := d.r
	if !r.started {
		return
	}
	r.noteDesiredChanges(d.services)
	if isFirstModel || identityChanged {
		r.removeAllServices()
		r.addServices(d.services)
	}
	if isFirstModel {
		return
	}
	lookup := cursor{list: d.services}
	for _, was := range oldServices {
		svc, ok := lookup.find(was.Service)
		if !ok {
			r.removeService(was.Service)
		} else if d.serviceChanged(was, svc) {
			r.removeService(was.Service)
			r.addService(svc)
		}
	}
	lookup = cursor{list: oldServices}
	for _, w := range d.services {
		if _, ok := lookup.find(w.Service); !ok {
			r.addService(w)
		}
	}
}

// serviceChanged reports whether a service has changed. Before ziti-1.4.0 its index decides, which changes with every
// full data model; later its content.
func (d *dataModel) serviceChanged(a, b model.Wanted) bool {
	if d.r.profile.comparesIndex {
		return a.Index != b.Index || a.N != b.N
	}
	return a.Version != b.Version || a.N != b.N
}

// Canon writes the router's data model and its subscription to the state fingerprint. Log indexes only grow, so
// they are written relative to the model's own index, which lets equivalent states compare equal. For the copy on
// disk, only whether it is up to date matters.
func (d *dataModel) Canon(c *sim.Canon) {
	c.Flag("known", d.known)
	c.Count("index", d.index, d.index)
	c.Count("identity", d.identity, d.index)
	c.Int("services", int64(len(d.services)))
	for _, w := range d.services {
		c.Ref("", model.ClassService, uint64(w.Service))
		c.Int("", int64(w.N))
		c.Count("v", w.Version, d.index)
		c.Count("i", w.Index, d.index)
	}
	c.Node("source", d.source)
	c.Count("lease", d.lease, d.lease)
	if d.source != 0 {
		c.When("expires", d.expires)
	}
	c.Flag("saved", d.saved == d.index)
	c.Flag("saving", d.saving)
	// Only injected bugs set these two flags (B37 and B35).
	if d.stuck {
		c.Flag("stuck", true)
	}
	if d.untracked {
		c.Flag("untracked", true)
	}
}

// accepts reports whether a message of the data model counts. Before subscriptions every message counts. Then only
// those from the controller that the router has subscribed to count, and since c18a594b5 (v2.0.0) only those that
// name the present subscription. A controller of ziti-1.1.8 names none, and its messages count.
func (d *dataModel) accepts(from sim.NodeID, m *model.Msg) bool {
	return !d.r.profile.subscribes || d.source == from && (d.lease == m.Req || m.Req == 0 || !d.r.profile.checksLease)
}

// endpointChanged is told of every event of a control channel except a change of leader.
func (d *dataModel) endpointChanged(ctrl sim.NodeID) {
	if d.source == ctrl {
		d.unsubscribe()
	}
	d.checkSubscription()
}

func (d *dataModel) unsubscribe() { d.source, d.lease = 0, 0 }

// checkSubscription keeps the router subscribed to the data model of a working controller (OpenZiti's
// checkRouterDataModelSubscription). It subscribes again if there is no subscription, its controller is no longer
// registered, or it has expired. If the controller is disconnected or silent, it switches to a better one, if any.
func (d *dataModel) checkSubscription() {
	r := d.r
	ch := r.registeredChannel(d.source)
	switch {
	case ch == nil || r.now > d.expires:
		d.subscribe(r.anyChannel())
	case ch.phase != phaseReady || r.now.Sub(ch.heartbeat.lastContact()) > r.params.LeaseSilent:
		if best := r.anyChannel(); best != ch {
			d.subscribe(best)
		}
	}
	d.scheduleSubscriptionCheck()
}

// lastContact returns when a heartbeat was last sent or answered; upstream counts both.
func (b *heartbeat) lastContact() sim.Time { return max(b.sent, b.answered) }

// subscribe asks a controller to stream the changes of the data model since the router's current index, for a
// limited time (the lease). A different controller gets a new subscription id. If the request cannot be sent, the
// router is left without a subscription, and the next event of a channel makes it try again.
func (d *dataModel) subscribe(ch *channel) {
	if ch == nil {
		return
	}
	r := d.r
	if d.source != ch.ctrl {
		d.source, d.lease = ch.ctrl, r.nextReq()
	}
	m := model.Msg{Kind: model.Subscribe, Req: d.lease, Index: d.index}
	if ch.phase != phaseReady || !r.out.Send(ch.conn, m) {
		d.unsubscribe()
		return
	}
	d.expires = r.now.Add(r.params.LeaseTime)
}

// scheduleSubscriptionCheck arms the timer for the next periodic check of the data model's subscription. OpenZiti
// checks every Params.LeaseCheck. The model skips the checks that cannot have an effect: those before the
// subscription expires or its controller may look silent.
func (d *dataModel) scheduleSubscriptionCheck() {
	r := d.r
	ch := r.registeredChannel(d.source)
	var earliest sim.Time
	switch {
	// With heartbeats a connected controller never looks silent, so only the end of the lease matters.
	case ch != nil && ch.phase == phaseReady && r.sendsHeartbeats():
		earliest = d.expires
	case ch != nil && ch.phase == phaseReady:
		earliest = min(d.expires, ch.heartbeat.lastContact().Add(r.params.LeaseSilent))
	// The subscription's controller is gone, but another is connected: check at the next tick.
	case r.connections() > 0:
		earliest = r.now
	default:
		r.out.Disarm(timerLease) // No controller is connected. The next connection triggers a check.
		return
	}
	r.armAt(timerLease, tickAfter(r.start, r.params.LeaseCheck, max(r.now, earliest)))
}

// connections counts the channels that are connected.
func (r *Router) connections() int {
	n := 0
	for i := range r.channels {
		if r.channels[i].phase == phaseReady {
			n++
		}
	}
	return n
}

package router

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// dataModel is the part of the router data model that matters to hosting: which services this router may host
// (common/router_data_model.go, common/subscriber.go, router/state/manager.go).
type dataModel struct {
	r             *Router
	loaded        bool   // some state has come, from disk or from a controller
	index         uint64 // index of the model
	identityIndex uint64 // index of the router's identity in it
	services      []model.Wanted

	// The subscription, from ziti-1.4.0-pre on.
	subscribedTo   sim.NodeID // the one controller it comes from; 0 is none
	subscriptionID uint64     // subscription id
	expires        sim.Time

	savedIndex    uint64 // index of the model on disk
	saveScheduled bool   // the save timer is armed
	deadlocked    bool   // B37

	// newerPolicies has, as Index, the policies that validations have named and the model lacks. Only the fix for S36
	// names any. They are sorted by service.
	newerPolicies []model.Wanted

	ignoresServices bool // B35
	stale           bool // B57: the model lacks a change. OpenZiti does not know that, so only controllers look at it.
}

// applyFullState handles a controller's full copy of the data model, which lists the services that the router should
// host. It ignores a copy from outside the current subscription. A router that polls for its services ignores every
// copy, and so does one whose model has deadlocked.
func (d *dataModel) applyFullState(from sim.NodeID, m *model.Msg) {
	list, ok := m.Body.(*model.DesiredList)
	takesUpdates := !d.r.profile.pollsServices && !d.deadlocked
	if !ok || !takesUpdates || !d.accepts(from, m) {
		return
	}
	if d.loaded && d.r.has(bugModelSwapDeadlocks) {
		d.deadlocked = true // With this bug, the replacement and a reader of the model wait for each other forever.
		return
	}
	if stale := m.Code == model.Stale; stale != d.stale {
		d.stale, d.savedIndex = stale, 0 // In OpenZiti such a copy has another index, and so is saved.
	}
	modelVersion, identityVersion := m.Index, m.Aux
	d.replaceModel(list.Wanted, modelVersion, identityVersion)
}

// replaceModel replaces the data model by a full copy, even if that is older, and updates the hosted services.
// identityVersion is the version of the model in which the router's own identity last changed.
func (d *dataModel) replaceModel(services []model.Wanted, modelVersion, identityVersion uint64) {
	r := d.r
	// Some releases detect a change by the version alone. To them, everything in a full copy is as new as the copy.
	if r.profile.comparesIndex {
		identityVersion = max(identityVersion, modelVersion)
	}
	// If the model goes back in time, the versions of the list of controllers and of the leader may be too high as well.
	// Forget them, so that the next announcements are accepted.
	if modelVersion < d.index && r.profile.tracksLeader {
		r.listVersion, r.leaderVersion, r.newestList, r.highestClaim = 0, 0, 0, leaderClaim{}
	}

	oldServices, isFirstModel := d.services, !d.loaded
	identityChanged := identityVersion > d.identityIndex
	d.loaded = true
	d.index, d.identityIndex = modelVersion, identityVersion
	d.services = sortedServices(services)
	if d.ignoresServices { // With the modelled bug B35, the router does not track its services.
		d.services = nil
	}
	d.syncTunneler(oldServices, isFirstModel, identityChanged)
	d.scheduleSave()
}

// applyChange applies one incremental change of the data model from a controller, and updates the hosted services.
// It ignores a change that is not newer than the model, or comes from outside the current subscription. If the
// router notices that it has missed the previous change, it subscribes again instead.
func (d *dataModel) applyChange(from sim.NodeID, m *model.Msg) {
	alreadyApplied := d.index > 0 && m.Index <= d.index
	takesUpdates := !d.r.profile.pollsServices && !d.deadlocked
	if !takesUpdates || !d.accepts(from, m) || alreadyApplied {
		return
	}
	previousIndex := m.Aux
	missedChange := previousIndex > 0 && d.index > 0 && previousIndex != d.index
	if missedChange && d.r.profile.noticesGaps {
		d.unsubscribe()
		d.checkSubscription()
		return
	}
	d.index = m.Index
	if m.Flags&model.Identity != 0 {
		d.applyIdentityChange(m)
	}
	if m.Service != 0 && !d.ignoresServices && !d.isUndoneLater(m) {
		d.applyServiceChange(m)
	}
	d.scheduleSave()
}

// noteNewerPolicy belongs to the fix for S36. It is told the log index of a policy that lets the router host a service.
func (d *dataModel) noteNewerPolicy(service model.ServiceID, index uint64) {
	if index > max(d.index, d.newerPolicy(service)) {
		d.newerPolicies = putService(d.newerPolicies, model.Wanted{Service: service, Index: index})
	}
}

func (d *dataModel) newerPolicy(service model.ServiceID) uint64 {
	if i, ok := slices.BinarySearchFunc(d.newerPolicies, service, byService); ok {
		return d.newerPolicies[i].Index
	}
	return 0
}

// isUndoneLater reports whether a change takes a service away that the router knows to have got back since. After a
// restart, a controller that lags sends such changes, although an earlier process has carried them out.
func (d *dataModel) isUndoneLater(change *model.Msg) bool {
	return change.N == 0 && change.Index < d.newerPolicy(change.Service) && d.r.applies(fixComputeIDs)
}

func (d *dataModel) applyIdentityChange(m *model.Msg) {
	if m.Code == model.NotFound {
		d.identityDeleted(m.Index)
		return
	}
	first := !d.loaded
	d.loaded, d.identityIndex = true, m.Index
	d.syncTunneler(d.services, first, true)
}

func (d *dataModel) applyServiceChange(m *model.Msg) {
	r, changed, isFirstModel := d.r, serviceOfChange(m), !d.loaded
	old, existed := findService(d.services, m.Service)
	d.services, d.loaded = setService(d.services, changed), true
	if isFirstModel || !r.tunnelerStarted {
		d.syncTunneler(nil, isFirstModel, false)
		return
	}
	// This is what syncTunneler would do, without its walks over the services that have not changed.
	r.noteDesiredChange(changed)
	isReplaced := existed && (changed.N == 0 || d.serviceChanged(old, changed))
	if isReplaced {
		r.removeService(m.Service)
	}
	if changed.N > 0 && (isReplaced || !existed) {
		r.addService(changed)
	}
	r.answerDeferredValidations()
}

// identityDeleted handles the deletion of the identity of the router. The router hosts nothing until there is a new
// identity with services. With B35 it does not notice the services of the new identity until the process restarts.
func (d *dataModel) identityDeleted(index uint64) {
	d.loaded, d.identityIndex, d.services = true, index, nil
	d.ignoresServices = d.r.has(bugIgnoresNewIdentity)
	if d.r.tunnelerStarted {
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

// syncTunneler makes the tunneler, the part of the router that hosts services, follow a change of the data model's list
// from oldServices to d.services. It does nothing until the tunneler has started.
func (d *dataModel) syncTunneler(oldServices []model.Wanted, isFirstModel, identityChanged bool) {
	r := d.r
	if !r.tunnelerStarted {
		return
	}
	r.noteDesiredChanges(d.services) // for the checker
	if startAfresh := isFirstModel || identityChanged; startAfresh {
		r.removeAllServices()
		r.addServices(d.services)
	}
	// After a change of identity both steps run, so a new service is then hosted twice.
	if !isFirstModel {
		d.hostDifferences(oldServices)
	}
	r.answerDeferredValidations()
}

// hostDifferences compares oldServices with d.services. It closes the services that are gone, restarts those that have
// changed, and adds the new ones. Both lists are sorted, so a cursor finds each service without a search from the
// start.
func (d *dataModel) hostDifferences(oldServices []model.Wanted) {
	r := d.r
	current := cursor{list: d.services}
	for _, oldSvc := range oldServices {
		svc, ok := current.find(oldSvc.Service)
		if !ok {
			r.removeService(oldSvc.Service)
		} else if d.serviceChanged(oldSvc, svc) {
			r.removeService(oldSvc.Service)
			r.addService(svc)
		}
	}
	old := cursor{list: oldServices}
	for _, svc := range d.services {
		if _, ok := old.find(svc.Service); !ok {
			r.addService(svc)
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
	c.Flag("known", d.loaded)
	c.Count("index", d.index, d.index)
	c.Count("identity", d.identityIndex, d.index)
	c.Int("services", int64(len(d.services)))
	for _, w := range d.services {
		c.Ref("", model.ClassService, uint64(w.Service))
		c.Int("", int64(w.N))
		c.Count("v", w.Version, d.index)
		c.Count("i", w.Index, d.index)
	}
	for _, w := range d.newerPolicies {
		if w.Index > d.index {
			c.Ref("newer", model.ClassService, uint64(w.Service))
			c.Count("i", w.Index, d.index)
		}
	}
	c.Node("source", d.subscribedTo)
	c.Count("lease", d.subscriptionID, d.subscriptionID)
	if d.subscribedTo != 0 {
		c.When("expires", d.expires)
	}
	c.Flag("saved", d.savedIndex == d.index)
	c.Flag("saving", d.saveScheduled)
	// Only injected bugs set these two flags (B37 and B35).
	if d.deadlocked {
		c.Flag("stuck", true)
	}
	if d.ignoresServices {
		c.Flag("untracked", true)
	}
	if d.stale {
		c.Flag("stale", true)
	}
}

// code returns the mark of a stale model, which its record on disk and its subscription carry.
func (d *dataModel) code() model.Code {
	if d.stale {
		return model.Stale
	}
	return model.None
}

// accepts reports whether a message of the data model counts. Before subscriptions every message counts. Then only
// those from the controller that the router has subscribed to count, and since c18a594b5 (v2.0.0) only those that
// name the present subscription. A controller of ziti-1.1.8 names none, and its messages count.
func (d *dataModel) accepts(from sim.NodeID, m *model.Msg) bool {
	return !d.r.profile.subscribes || d.subscribedTo == from &&
		(d.subscriptionID == m.Req || m.Req == 0 || !d.r.profile.checksLease)
}

// endpointChanged is told of every event of a control channel except a change of leader.
func (d *dataModel) endpointChanged(ctrl sim.NodeID) {
	if d.subscribedTo == ctrl {
		d.unsubscribe()
	}
	d.checkSubscription()
}

func (d *dataModel) unsubscribe() { d.subscribedTo, d.subscriptionID = 0, 0 }

// checkSubscription keeps the router subscribed to the data model of a working controller (OpenZiti's
// checkRouterDataModelSubscription). It subscribes again if there is no subscription, its controller is no longer
// registered, or it has expired. If the controller is disconnected or silent, it switches to a better one, if any.
func (d *dataModel) checkSubscription() {
	r := d.r
	ch := r.registeredChannel(d.subscribedTo)
	switch {
	case ch == nil || r.now > d.expires:
		d.subscribe(r.anyChannel())
	case !ch.connected() || r.now.Sub(ch.heartbeat.lastContact()) > r.params.LeaseSilent:
		if best := r.anyChannel(); best != ch {
			d.subscribe(best)
		}
	}
	d.scheduleSubscriptionCheck()
}

// lastContact returns when a heartbeat was last sent or answered; upstream counts both.
func (b *heartbeat) lastContact() sim.Time { return max(b.lastSent, b.lastAnswered) }

// subscribe asks a controller to stream the changes of the data model since the router's current index, for a
// limited time (the lease). A different controller gets a new subscription id. If the request cannot be sent, the
// router is left without a subscription, and the next event of a channel makes it try again.
func (d *dataModel) subscribe(ch *channel) {
	if ch == nil {
		return
	}
	r := d.r
	if d.subscribedTo != ch.ctrl {
		d.subscribedTo, d.subscriptionID = ch.ctrl, r.nextReq()
	}
	m := model.Msg{Kind: model.Subscribe, Req: d.subscriptionID, Index: d.index, Code: d.code()}
	if !ch.connected() || !r.out.Send(ch.conn, m) {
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
	ch := r.registeredChannel(d.subscribedTo)
	var earliest sim.Time
	switch {
	// With heartbeats a connected controller never looks silent, so only the end of the lease matters.
	case ch != nil && ch.connected() && r.sendsHeartbeats():
		earliest = d.expires
	case ch != nil && ch.connected():
		earliest = min(d.expires, ch.heartbeat.lastContact().Add(r.params.LeaseSilent))
	// The subscription's controller is gone, but another is connected: check at the next tick.
	case r.connections() > 0:
		earliest = r.now
	default:
		r.out.Disarm(timerLease) // No controller is connected. The next connection triggers a check.
		return
	}
	r.armAt(timerLease, tickAfter(r.bootTime, r.params.LeaseCheck, max(r.now, earliest)))
}

// connections counts the channels that are connected.
func (r *Router) connections() int {
	n := 0
	for i := range r.channels {
		if r.channels[i].connected() {
			n++
		}
	}
	return n
}

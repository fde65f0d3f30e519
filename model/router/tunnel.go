package router

import (
	"cmp"
	"slices"

	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// tunnel is the tunneler, between the list of services to host and the hosting registry
// (router/xgress_edge_tunnel/tunneler.go, tunnel/intercept/svcpoll.go). It starts when the first control channel is
// connected.
type tunnel struct {
	hosted       []model.Wanted // what was added and not removed, ascending by service
	lastReported []model.Wanted // the desired set as noted last, ascending by service
	health       []*health      // in the order of their first use
	healthByKey  map[hosting.Key]*health
}

func byService(w model.Wanted, s model.ServiceID) int { return cmp.Compare(w.Service, s) }

// findService returns a service from a sorted list.
func findService(list []model.Wanted, s model.ServiceID) (model.Wanted, bool) {
	i, ok := slices.BinarySearchFunc(list, s, byService)
	if !ok {
		return model.Wanted{}, false
	}
	return list[i], true
}

// cursor finds services in a sorted list if it is asked for them in the same order.
type cursor struct {
	list []model.Wanted
	i    int
}

func (c *cursor) find(s model.ServiceID) (model.Wanted, bool) {
	for c.i < len(c.list) && c.list[c.i].Service < s {
		c.i++
	}
	if c.i == len(c.list) || c.list[c.i].Service != s {
		return model.Wanted{}, false
	}
	return c.list[c.i], true
}

// putService inserts a service into a sorted list, or replaces it.
func putService(list []model.Wanted, w model.Wanted) []model.Wanted {
	i, ok := slices.BinarySearchFunc(list, w.Service, byService)
	if ok {
		list[i] = w
		return list
	}
	return slices.Insert(list, i, w)
}

// dropService removes a service from a sorted list.
func dropService(list []model.Wanted, s model.ServiceID) []model.Wanted {
	if i, ok := slices.BinarySearchFunc(list, s, byService); ok {
		return slices.Delete(list, i, i+1)
	}
	return list
}

// setService puts a service into a sorted list, or drops it if it has no terminators.
func setService(list []model.Wanted, w model.Wanted) []model.Wanted {
	if w.N == 0 {
		return dropService(list, w.Service)
	}
	return putService(list, w)
}

// sortedServices returns a sorted copy.
func sortedServices(list []model.Wanted) []model.Wanted {
	own := slices.Clone(list)
	slices.SortFunc(own, func(a, b model.Wanted) int { return cmp.Compare(a.Service, b.Service) })
	return own
}

// startTunneler starts the tunneler, the part of the router that hosts services. It hosts the services in the
// saved data model, which after a restart may be stale, and answers the controllers' validation requests that
// waited for it. In ziti-1.0.0 it authenticates first, and then polls for services.
func (r *Router) startTunneler() {
	r.tunnelerStarted = true
	switch {
	case r.profile.pollsServices:
		r.out.Arm(timerAuth, resolverStart)
	case r.model.loaded:
		r.noteDesiredChanges(r.model.services)
		r.addServices(r.model.services)
	}
	r.answerDeferredValidations()
}

// addService hosts every terminator of a service. If the service is there already, its terminators are hosted once
// more, as upstream, and nobody closes the earlier ones.
func (r *Router) addService(w model.Wanted) {
	r.tunnel.hosted = putService(r.tunnel.hosted, w)
	for i := range w.N {
		r.registry.Host(hosting.Key{Service: w.Service, Index: i})
	}
}

// removeService closes the terminators of a service.
func (r *Router) removeService(s model.ServiceID) {
	w, ok := findService(r.tunnel.hosted, s)
	if !ok {
		return
	}
	for i := range w.N {
		r.registry.Close(hosting.Key{Service: s, Index: i})
		r.resetHealth(hosting.Key{Service: s, Index: i})
	}
	r.tunnel.hosted = dropService(r.tunnel.hosted, s)
}

func (r *Router) addServices(services []model.Wanted) {
	for _, w := range services {
		r.addService(w)
	}
}

// removeAllServices closes every hosted service.
func (r *Router) removeAllServices() {
	for len(r.tunnel.hosted) > 0 {
		r.removeService(r.tunnel.hosted[0].Service)
	}
}

// noteDesiredChanges reports to the checker each service whose desired number of terminators (N) differs from the
// last report. A service that is gone is reported with 0.
func (r *Router) noteDesiredChanges(services []model.Wanted) {
	previous := r.tunnel.lastReported
	lookup := cursor{list: services}
	for _, svc := range previous {
		if _, ok := lookup.find(svc.Service); !ok {
			r.noteDesired(svc.Service, 0)
		}
	}
	lookup = cursor{list: previous}
	for _, svc := range services {
		if old, ok := lookup.find(svc.Service); !ok || old.N != svc.N {
			r.noteDesired(svc.Service, svc.N)
		}
	}
	r.tunnel.lastReported = append(previous[:0], services...)
}

// noteDesiredChange is noteDesiredChanges for a change of one service.
func (r *Router) noteDesiredChange(w model.Wanted) {
	if old, wasReported := findService(r.tunnel.lastReported, w.Service); old.N != w.N || wasReported && w.N == 0 {
		r.noteDesired(w.Service, w.N)
	}
	r.tunnel.lastReported = setService(r.tunnel.lastReported, w)
}

func (r *Router) noteDesired(s model.ServiceID, n uint16) {
	r.out.Note(model.Msg{Kind: model.NoteDesired, Service: s, N: n})
}

// Canon writes the hosted services, and the desired ones as last reported to the checker, to a fingerprint by which the
// simulator detects a recurring state. N is a service's number of terminators.
func (t *tunnel) Canon(c *sim.Canon) {
	c.Int("hosted", int64(len(t.hosted)))
	for _, w := range t.hosted {
		c.Ref("", model.ClassService, uint64(w.Service))
		c.Int("", int64(w.N))
	}
	c.Int("told", int64(len(t.lastReported)))
	for _, w := range t.lastReported {
		c.Ref("", model.ClassService, uint64(w.Service))
		c.Int("", int64(w.N))
	}
}

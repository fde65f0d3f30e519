package controller

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// policy is what a router may do with a service. The service policy and the host configuration decide maxTerminators.
// The edge-router and service-edge-router policies decide allowed, which routers do not see.
type policy struct {
	service            model.ServiceID
	maxTerminators     uint16 // terminators the router may host; 0 if it may not bind
	lastMaxTerminators uint16 // the last maxTerminators that was not 0
	contentIndex       uint64 // index at which lastMaxTerminators got its value
	bindStamp          stamp  // index at which maxTerminators last changed
	allowed            bool
	allowStamp         stamp // index at which allowed last changed
}

func (p *policy) bind(n uint16, index uint64) {
	if n == p.maxTerminators {
		return
	}
	p.maxTerminators = n
	if n != 0 && n != p.lastMaxTerminators {
		p.lastMaxTerminators, p.contentIndex = n, index
	}
	p.bindStamp.advance(index)
}

func (p *policy) allow(allowed bool, index uint64) {
	if allowed == p.allowed {
		return
	}
	p.allowed = allowed
	p.allowStamp.advance(index)
}

func compareService(p policy, s model.ServiceID) int { return int(p.service) - int(s) }

// mayHost reports whether the service policy lets the host create any terminators.
func (p *policy) mayHost() bool { return p.maxTerminators > 0 }

// ensurePolicy returns the policy for a router and a service. It creates the policy if needed. The pointer is valid
// until the next call.
func (d *db) ensurePolicy(router sim.NodeID, service model.ServiceID) *policy {
	d.ensureService(service)
	of := d.router(router)
	i, found := slices.BinarySearchFunc(of.policies, service, compareService)
	if !found {
		of.policies = slices.Insert(of.policies, i, policy{service: service})
	}
	return &of.policies[i]
}

// lookupPolicy returns the policy for a router and a service, or an empty one.
func (d *db) lookupPolicy(router sim.NodeID, service model.ServiceID) policy {
	of := d.router(router)
	i, found := slices.BinarySearchFunc(of.policies, service, compareService)
	if !found {
		return policy{}
	}
	return of.policies[i]
}

// version returns the index of the last change of a service, as a router sees it.
func (d *db) version(p *policy) uint64 {
	version := max(p.contentIndex, d.serviceEdits[p.service].index)
	if d.ideal {
		version = max(version, p.allowStamp.index)
	}
	return version
}

// modelIndex returns the log index of the last change to the part of the data model that a router sees: its
// identity, its bind policies, and the services that it may host.
func (d *db) modelIndex(router sim.NodeID) uint64 {
	stored := d.router(router)
	index := stored.identity.index
	for i := range stored.policies {
		p := &stored.policies[i]
		index = max(index, p.bindStamp.index)
		if d.ideal { // Only in the baseline algorithm do routers see the edge-router policies.
			index = max(index, p.allowStamp.index)
		}
		if p.mayHost() {
			index = max(index, d.serviceEdits[p.service].index)
		}
	}
	return index
}

// desiredServices returns the list with which a controller tells a router what to host. For each service it has the
// number of terminators, and as Version the log index at which the service last changed. The Index that is sent along
// is normally the same. If indexOverride is not 0, all services are sent with that index instead, as old controllers
// do.
func (d *db) desiredServices(router sim.NodeID, indexOverride uint64) *model.DesiredList {
	stored := d.router(router)
	list := &model.DesiredList{Wanted: make([]model.Wanted, 0, len(stored.policies))}
	for i := range stored.policies {
		p := &stored.policies[i]
		count := d.desiredCount(p)
		if count == 0 {
			continue
		}
		wanted := model.Wanted{Service: p.service, N: count, Version: d.version(p)}
		wanted.Index = wanted.Version
		if indexOverride != 0 {
			wanted.Index = indexOverride
		}
		list.Wanted = append(list.Wanted, wanted)
	}
	return list
}

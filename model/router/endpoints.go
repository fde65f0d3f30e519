package router

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// This file has the router's endpoints file. It holds the latest list of members, and after a restart it replaces the
// endpoints of the configuration (getInitialCtrlEndpoints in router/router.go, all releases).

// saveEndpoints makes a list of members the router's own, and saves it if it has changed.
func (r *Router) saveEndpoints(list []sim.NodeID) {
	hasChanged := false
	for i := range r.channels {
		ch := &r.channels[i]
		listed := slices.Contains(list, ch.ctrl)
		ch.listed, hasChanged = listed, hasChanged || listed != ch.listed
	}
	if hasChanged {
		record := model.Msg{Kind: model.Record, Index: r.newestList, Body: &model.NodeList{Nodes: list}}
		r.out.Save(fileEndpoints, slotMembers, record)
	}
}

// loadEndpoints reads the endpoints file. If that is empty, and the release believes such a list, the router never
// dials any controller.
func (r *Router) loadEndpoints(disk *sim.Disk[model.Msg]) {
	if disk == nil {
		return
	}
	// The record's mere presence means that the list was empty.
	if _, empty := disk.Get(fileModel, slotNoEndpoints); empty && r.acceptsEmptyList() {
		for i := range r.channels {
			r.channels[i].neverRedial = true
		}
	}
	record, _ := disk.Get(fileEndpoints, slotMembers)
	if list, ok := record.Body.(*model.NodeList); ok && len(list.Nodes) > 0 {
		r.newestList = record.Index
		for _, ctrl := range list.Nodes {
			r.channelTo(ctrl).listed = true
		}
		// The delay lets the operator's commands of this instant come first, which may bar a controller.
		r.schedule(sim.Microsecond, actionDialSaved, noController)
	}
}

// isReplacedByFile reports whether the command to connect to a controller stands for an endpoint of the configuration
// that the endpoints file replaces. A router is given those in the instant of its start, and they are of the first
// members. Any other command stands for an edit of the file.
func (r *Router) isReplacedByFile(ch *channel) bool {
	isConfigured := r.now == r.bootTime && slices.Contains(r.cfg.Controllers, ch.ctrl)
	hasFile := slices.ContainsFunc(r.channels, func(other channel) bool { return other.listed })
	return isConfigured && hasFile && !ch.listed
}

// handleEmptyList handles an empty list of controllers, which controllers send after an upgrade to v1.3.0 or v1.3.1
// (ziti#2692). Routers before v1.3.2 drop every controller and save that; later ones ignore it.
func (r *Router) handleEmptyList(m *model.Msg) {
	if afterUpgrade := m.Flags&model.Full != 0; afterUpgrade && r.acceptsEmptyList() {
		r.out.Save(fileModel, slotNoEndpoints, model.Msg{Kind: model.Record})
		r.setControllers(nil)
	}
}

// acceptsEmptyList reports whether the router believes an empty list of controllers. It writes that into its endpoints
// file, and does not start with such a file (getInitialCtrlEndpoints in router/router.go). In the model the process
// stays, and connects to nobody.
func (r *Router) acceptsEmptyList() bool {
	return r.cfg.Release < model.Ziti140Pre && (r.cfg.Version == 0 || r.cfg.Has("empty-endpoints"))
}

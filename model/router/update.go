package router

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// A pendingUpdate is a request to update a terminator whose sender waits for the reply (SendForReply).
type pendingUpdate struct {
	request  model.Msg
	deadline sim.Time
}

// trackUpdate starts the timeout of a request to update a terminator.
func (r *Router) trackUpdate(request *model.Msg) {
	r.pendingUpdates = append(r.pendingUpdates, pendingUpdate{*request, r.now.Add(r.params.RequestTimeout)})
	r.schedule(r.params.RequestTimeout, actionUpdateTimeout, noController)
}

// handleUpdateReply ends the update that m answers, unless that has timed out.
func (r *Router) handleUpdateReply(m *model.Msg) {
	if i := slices.IndexFunc(r.pendingUpdates, func(p pendingUpdate) bool { return p.request.Req == m.Req }); i >= 0 {
		r.finishUpdate(i, m.Code == model.OK)
	}
}

// timeOutUpdates ends the updates that have no reply in time. A controller may still write them.
func (r *Router) timeOutUpdates() {
	for len(r.pendingUpdates) > 0 && r.pendingUpdates[0].deadline <= r.now {
		r.finishUpdate(0, false)
	}
}

// finishUpdate tells the sender of the i-th pending update its outcome.
func (r *Router) finishUpdate(i int, succeeded bool) {
	request := r.pendingUpdates[i].request
	r.pendingUpdates = slices.Delete(r.pendingUpdates, i, i+1)
	switch {
	case request.N < model.SDKIndex:
		r.finishHealthUpdate(&request, succeeded)
	case !succeeded:
		r.edge.registry.UpdateFailed(request.Term)
	}
}

// canonUpdates writes the pending updates and the health checks to a fingerprint.
func (r *Router) canonUpdates(c *sim.Canon) {
	for i := range r.pendingUpdates {
		r.pendingUpdates[i].request.Canon(c)
		c.When("until", r.pendingUpdates[i].deadline)
	}
	for _, h := range r.tunnel.health {
		h.canon(c)
	}
}

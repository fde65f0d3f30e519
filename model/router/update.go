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

// maxUpdateDoublings limits how often the timeout of updates doubles.
const maxUpdateDoublings = 4

// trackUpdate starts the timeout of a request to update a terminator. In OpenZiti that is fixed, so an update is
// repeated for ever if every answer takes longer. A router that repairsValues doubles it until one comes in time.
func (r *Router) trackUpdate(request *model.Msg) {
	timeout := r.params.RequestTimeout << r.updateDoublings
	r.pendingUpdates = append(r.pendingUpdates, pendingUpdate{*request, r.now.Add(timeout)})
	r.schedule(timeout, actionUpdateTimeout, noController)
}

// handleUpdateReply ends the update that m answers, unless that has timed out.
func (r *Router) handleUpdateReply(m *model.Msg) {
	if i := slices.IndexFunc(r.pendingUpdates, func(p pendingUpdate) bool { return p.request.Req == m.Req }); i >= 0 {
		r.updateDoublings = 0
		r.finishUpdate(i, m.Code == model.OK)
	}
}

// timeOutUpdates ends the updates that have no reply in time. A controller may still write them.
func (r *Router) timeOutUpdates() {
	isDue := func(p pendingUpdate) bool { return p.deadline <= r.now }
	if slices.ContainsFunc(r.pendingUpdates, isDue) && r.repairsValues() {
		r.updateDoublings = min(r.updateDoublings+1, maxUpdateDoublings)
	}
	for i := slices.IndexFunc(r.pendingUpdates, isDue); i >= 0; i = slices.IndexFunc(r.pendingUpdates, isDue) {
		r.finishUpdate(i, false)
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
	if r.updateDoublings > 0 {
		c.Int("doublings", int64(r.updateDoublings))
	}
	for _, h := range r.tunnel.health {
		h.canon(c)
	}
}

package router

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// A pendingUpdate is a request to update a terminator whose sender waits for the reply (SendForReply).
type pendingUpdate struct {
	request          model.Msg
	sentAt, deadline sim.Time
}

const (
	maxUpdateDoublings = 4  // limits how far the timeout of updates grows without an answer
	maxLateUpdates     = 64 // limits how many that have timed out a router remembers
)

// trackUpdate starts the timeout of a request to update a terminator. In OpenZiti that is fixed, so an update is
// repeated for ever if every answer takes longer. A router that repairsValues doubles it after a timeout, and waits
// twice as long as the last answer has taken.
func (r *Router) trackUpdate(request *model.Msg) {
	timeout := max(r.params.RequestTimeout, r.updateTimeout)
	r.pendingUpdates = append(r.pendingUpdates, pendingUpdate{*request, r.now, r.now.Add(timeout)})
	r.schedule(timeout, actionUpdateTimeout, noController)
}

// handleUpdateReply ends the update that m answers, unless that has timed out.
func (r *Router) handleUpdateReply(m *model.Msg) {
	isAnswered := func(p pendingUpdate) bool { return p.request.Req == m.Req }
	if i := slices.IndexFunc(r.lateUpdates, isAnswered); i >= 0 {
		sentAt := r.lateUpdates[i].sentAt
		r.lateUpdates = slices.Delete(r.lateUpdates, i, i+1)
		r.learnUpdateTimeout(sentAt, m.Code)
	}
	if i := slices.IndexFunc(r.pendingUpdates, isAnswered); i >= 0 {
		r.learnUpdateTimeout(r.pendingUpdates[i].sentAt, m.Code)
		r.finishUpdate(i, m.Code == model.OK)
	}
}

// learnUpdateTimeout takes the time of an answer. A refusal says nothing about how long a write takes.
func (r *Router) learnUpdateTimeout(sentAt sim.Time, code model.Code) {
	if twice := 2 * r.now.Sub(sentAt); code == model.OK && twice > r.params.RequestTimeout && r.repairsValues() {
		r.updateTimeout = twice
	} else if code == model.OK {
		r.updateTimeout, r.lateUpdates = 0, nil
	}
}

// timeOutUpdates ends the updates that have no reply in time. A controller may still write them.
func (r *Router) timeOutUpdates() {
	isDue := func(p pendingUpdate) bool { return p.deadline <= r.now }
	waitsLonger := slices.ContainsFunc(r.pendingUpdates, isDue) && r.repairsValues()
	if waitsLonger {
		doubled := min(2*max(r.params.RequestTimeout, r.updateTimeout), r.params.RequestTimeout<<maxUpdateDoublings)
		r.updateTimeout = max(r.updateTimeout, doubled)
	}
	for i := slices.IndexFunc(r.pendingUpdates, isDue); i >= 0; i = slices.IndexFunc(r.pendingUpdates, isDue) {
		if waitsLonger && len(r.lateUpdates) < maxLateUpdates {
			r.lateUpdates = append(r.lateUpdates, r.pendingUpdates[i])
		}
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
	if r.updateTimeout > 0 {
		c.Int("timeout", int64(r.updateTimeout))
		c.Int("late", int64(len(r.lateUpdates)))
	}
	for _, h := range r.tunnel.health {
		h.canon(c)
	}
}

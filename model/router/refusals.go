package router

import (
	"gyre/model"
	"gyre/model/internal/optional"
	"gyre/sim"
)

// A controller that a partition has cut off from the leader still answers heartbeats, so routers keep sending
// it their writes (S52). This file has the fix, which the reference and ideal have too: a router turns to another
// controller if one has refused all its requests for a while.

// refusalPatience is longer than an ordinary election, during which every controller refuses.
const refusalPatience = 10 * sim.Second

// bindPatience takes its place for the terminator of a program, which may have waited 56 seconds for its list of
// routers already. Clients should reach it within a minute.
const bindPatience = 2 * sim.Second

// refusals describes the replies of one controller since the last one that was no refusal.
type refusals struct {
	patienceEnds sim.Time // 0 if there were none
	persistent   bool     // one has come after patienceEnds
}

func (r *Router) avoidsRefusals() bool {
	isOwnDesign := r.cfg.Release == model.Reference || r.cfg.Release == model.Ideal
	return r.has(fixAvoidRefusingController) || isOwnDesign
}

// countRefusal notes whether a controller's reply says that it cannot write at present. The reference can also tell
// from an audit that the controller has older policies than the router, and would refuse its creates.
func (r *Router) countRefusal(ch *channel, reply *model.Msg) {
	isReference := r.cfg.Release == model.Reference
	isBehind := isReference && reply.Kind == model.AuditReply && reply.Index < r.model.index
	switch {
	case isReference && reply.Code == model.Failed: // This does not show that the controller has caught up.
	case reply.Code != model.Busy && !isBehind || !r.avoidsRefusals():
		ch.refusals = refusals{}
	case ch.refusals.patienceEnds == 0 && reply.Term.SDK() && r.has(fixAvoidRefusingController):
		ch.refusals.patienceEnds = r.now.Add(bindPatience)
	case ch.refusals.patienceEnds == 0:
		ch.refusals.patienceEnds = r.now.Add(refusalPatience)
	case r.now >= ch.refusals.patienceEnds:
		ch.refusals.persistent = true
	}
}

// retryIfAvoided lets the registries that back off retry soon if the router now avoids the controller of ch. Otherwise
// a backoff that has grown long would add to the time that it took to notice.
func (r *Router) retryIfAvoided(ch *channel) {
	if !ch.refusals.persistent {
		return
	}
	if reg, ok := r.registry.(optional.Retrier); ok {
		reg.RetrySoon()
	}
	if reg, ok := r.edge.registry.(optional.Retrier); ok && r.bestWithoutRefusals() != nil {
		reg.RetrySoon()
	}
}

// unlessRefusing returns the chosen channel or, if its controller keeps refusing, the most responsive of the others.
// If all refuse, each gets another chance.
func (r *Router) unlessRefusing(chosen *channel) *channel {
	if chosen == nil || !chosen.refusals.persistent {
		return chosen
	}
	best := r.bestWithoutRefusals()
	if best == nil {
		r.forgetRefusals()
		return chosen
	}
	r.applies(fixAvoidRefusingController)
	return best
}

// bestWithoutRefusals returns the most responsive channel whose controller does not keep refusing, or nil.
func (r *Router) bestWithoutRefusals() (best *channel) {
	for _, i := range r.mapEntries {
		ch := &r.channels[i]
		isUsable := ch.connected() && !ch.heartbeat.unresponsive && !ch.refusals.persistent
		if isUsable && (best == nil || r.isMoreResponsive(ch, best)) {
			best = ch
		}
	}
	return best
}

func (r *Router) forgetRefusals() {
	for i := range r.channels {
		r.channels[i].refusals = refusals{}
	}
}

func (x refusals) canon(c *sim.Canon, now sim.Time) {
	if x.patienceEnds > now {
		c.When("patience", x.patienceEnds)
	} else if x.patienceEnds != 0 {
		c.Flag("refuses", x.persistent)
	}
}

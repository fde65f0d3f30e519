package checker

import (
	"gyre/model"
	"gyre/sim"
)

// minConfirmationPeriod is how often a router may have each controller confirm a terminator. The reference algorithm
// audits its terminators at about that rate.
const minConfirmationPeriod = 10 * sim.Second

// confirmations recognizes slow, idempotent traffic: a router asks again for what the controllers already have, in
// case they have lost it. That is a cost, and no storm.
//
// The same requests are a storm if they react to a cluster that keeps losing connections or leaders by itself, because
// they may be what keeps it from recovering.
type confirmations struct {
	times   []sim.Time // of the requests that were confirmations
	periods map[requestKey]confirmationPeriod
	// reconnected says when the channels of each router last changed. Under the key 0 is the last change of leader.
	reconnected map[sim.NodeID]sim.Time
}

// A confirmationPeriod counts the idempotent requests about one terminator, for minConfirmationPeriod.
type confirmationPeriod struct {
	start    sim.Time
	requests uint64
}

func newConfirmations() confirmations {
	return confirmations{periods: map[requestKey]confirmationPeriod{}, reconnected: map[sim.NodeID]sim.Time{}}
}

// add reports whether a router's create or remove request only confirms terminators, and counts it if so.
func (x *confirmations) add(c *Checker, router sim.NodeID, request *model.Msg) bool {
	p := &c.cfg.Params
	reaction := p.ReestablishWait + p.ReestablishDelay + p.RequestTimeout + oneByOne(p, len(c.view.Places))
	confirms := c.now.Sub(max(x.reconnected[0], x.reconnected[router])) > reaction
	eachTerm(request, func(id model.TermID) {
		confirms = confirms && x.addTerminator(c, requestKey{term: id, kind: requestOf(request)})
	})
	if confirms {
		x.times = append(x.times, c.now)
	}
	return confirms
}

// addTerminator reports whether a request about one terminator changes nothing, is slow, and is no retry.
func (x *confirmations) addTerminator(c *Checker, key requestKey) bool {
	i := c.view.Term(key.term)
	if key.kind == createRequest && (i < 0 || !c.view.Hosts(&c.view.Terms[i])) || key.kind == removeRequest && i >= 0 {
		return false
	}
	period, askedBefore := x.periods[key]
	if !askedBefore || c.now.Sub(period.start) >= minConfirmationPeriod {
		// A router that has not finished its previous attempt is retrying it.
		if i >= 0 && c.view.Terms[i].State != model.Established &&
			c.view.Terms[i].Since <= max(period.start, c.history(&c.view.Terms[i]).createdAt) {
			return false
		}
		period = confirmationPeriod{start: c.now}
	}
	period.requests++
	x.periods[key] = period
	return period.requests <= c.controllers()
}

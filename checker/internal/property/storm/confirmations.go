package storm

import (
	"gyre/checker/internal/bound"
	"gyre/checker/internal/clock"
	"gyre/checker/internal/history"
	"gyre/checker/internal/property"
	"gyre/model"
	"gyre/sim"
)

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

// A confirmationPeriod counts the idempotent requests about one terminator, for clock.ConfirmationPeriod.
type confirmationPeriod struct {
	start    sim.Time
	requests uint64
}

func newConfirmations() confirmations {
	return confirmations{periods: map[requestKey]confirmationPeriod{}, reconnected: map[sim.NodeID]sim.Time{}}
}

// add reports whether a router's create or remove request only confirms terminators, and counts it if so.
func (x *confirmations) add(r *property.Run, router sim.NodeID, request *model.Msg) bool {
	p := &r.Config.Params
	reaction := p.ReestablishWait + p.ReestablishDelay + p.RequestTimeout + bound.OneByOne(p, r.View.NumPlaces())
	confirms := r.Now().Sub(max(x.reconnected[0], x.reconnected[router])) > reaction
	for id := range history.Terms(request) {
		confirms = confirms && x.addTerminator(r, requestKey{term: id, kind: requestOf(request)})
	}
	if confirms {
		x.times = append(x.times, r.Now())
	}
	return confirms
}

// addTerminator reports whether a request about one terminator changes nothing, is slow, and is no retry.
func (x *confirmations) addTerminator(r *property.Run, key requestKey) bool {
	i := r.View.Term(key.term)
	if key.kind == createRequest && (i < 0 || !r.View.Hosts(new(r.View.TermAt(i)))) ||
		key.kind == removeRequest && i >= 0 {
		return false
	}
	period, askedBefore := x.periods[key]
	if !askedBefore || r.Now().Sub(period.start) >= clock.ConfirmationPeriod {
		// A router that has not finished its previous attempt is retrying it.
		if i >= 0 && r.View.TermAt(i).State != model.Established &&
			r.View.TermAt(i).Since <= max(period.start, r.Causes.Of(new(r.View.TermAt(i))).CreatedAt) {
			return false
		}
		period = confirmationPeriod{start: r.Now()}
	}
	period.requests++
	x.periods[key] = period
	return period.requests <= controllers(r)
}

package view

import (
	"gyre/checker/internal/clock"
	"gyre/checker/ledger"
	"gyre/model"
	"gyre/sim"
)

// updateDeprecated keeps the deprecated outage statistics of a service (Able, Since and Worst in Lamp) up to date,
// after a change of p, one router's slot for the service, or of that router r. It also sets p.Able. For these
// statistics a service has an outage while a running router should host it, but no router that is connected to a
// controller does. They ignore injected faults.
func (v *View) updateDeprecated(p *Place, r *Router) {
	served := p.Hosted > 0 && r.Up && len(r.channels) > 0
	able := p.Want == ledger.Wanted && r.Up // The router is running and should host it.
	if served == p.served && able == p.Able {
		return
	}
	service := v.reachabilityOf(p.Service)
	service.hosted += oneIf(served) - oneIf(p.served)
	service.Able += oneIf(able) - oneIf(p.Able)
	p.served, p.Able = served, able
	service.Worst = service.Outage(v.Now) // includes the current outage, before Since is reset below
	if inOutage := service.hosted == 0 && service.Able > 0; inOutage {
		service.Since = min(service.Since, v.Now) // An outage that has begun already keeps its start.
	} else {
		service.Since = sim.Never
	}
}

func oneIf(b bool) int32 {
	if b {
		return 1
	}
	return 0
}

// Outage returns the longest time so far in which no connected router hosted the service although a running router
// should have. An outage that is still going on counts until now.
//
// Deprecated: Use Outages, which also accounts for partitions, pauses and each controller's view.
func (l *Lamp) Outage(now sim.Time) Outage {
	if l.Since != sim.Never && now.Sub(l.Since) > l.Worst.Span {
		return Outage{From: l.Since, Span: now.Sub(l.Since)}
	}
	return l.Worst
}

// persistence serves only View.Persistent.
type persistence struct {
	account clock.Account
	since   sim.Time
	longest Outage
}

func (p *persistence) add(from, now sim.Time) {
	if from < now && p.account.Charge(from, now, clock.OutageLimit) > 0 {
		p.longest.keepLonger(p.since, now)
	}
}

// Persistent returns, for each controller, the longest outage of a service that repeated events do not explain.
//
// Deprecated: Use the verdict on the property reachable, which no longer depends on this method.
func (v *View) Persistent(s model.ServiceID) (list []Outage) {
	for k, x := range v.Lamps[s].routes() {
		v.countCalmPeriods(&x, s, k)
		list = append(list, Outage{x.deprecated.longest.From, x.deprecated.longest.Span, x.controller})
	}
	return list
}

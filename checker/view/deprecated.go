package view

import (
	"gyre/checker/ledger"
	"gyre/sim"
)

// updateDeprecated maintains Place.Able and the deprecated fields of Lamp after a change of a place or of its router.
// They count a service as reachable while any router with a control channel hosts it, whatever faults are in force.
func (v *View) updateDeprecated(p *Place, r *Router) {
	served := p.Hosted > 0 && r.Up && len(r.channels) > 0
	able := p.Want == ledger.Wanted && r.Up // The router could host it.
	if served == p.served && able == p.Able {
		return
	}
	service := v.reachabilityOf(p.Service)
	service.hosted += oneIf(served) - oneIf(p.served)
	service.Able += oneIf(able) - oneIf(p.Able)
	p.served, p.Able = served, able
	service.Worst = service.Outage(v.Now)
	if inOutage := service.hosted == 0 && service.Able > 0; inOutage {
		service.Since = min(service.Since, v.Now)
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

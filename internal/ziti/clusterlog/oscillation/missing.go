package oscillation

import (
	"cmp"
	"iter"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/ziti/clusterlog/eventlog"
)

// A cluster that does not oscillate can still have converged to a wrong state:
//
//   - A terminator is deleted and does not come back, or clients and programs ask for one in vain (no-missing).
//   - A router or a program creates a new terminator, and the old one stays (no-orphan).

// These are the deadlines for repair. Routers create a missing terminator after two seconds, and controllers
// ask a router about its terminators within a minute after it has connected.
const (
	missingMax = time.Minute
	orphanMax  = 5 * time.Minute
)

// Whether a problem lasts until the end of the log; see Finding.Going.
const (
	ongoing  = true
	resolved = false
)

// tunnel is the binding of terminators that a router hosts itself.
const tunnel = "tunnel"

// markSuperseded marks as orphaned the older terminators that should disappear now that event e has created a new one
// at p (a service, router and host). Those are the ones with the same instance id. If the router hosts the service
// itself, they must also date from before it reconnected.
func (d *Detector) markSuperseded(p *placeState, e *eventlog.Event) {
	if !d.replacesOlder(p, e) {
		return
	}
	routerConnectedAt := d.Outside.About[p.Router].Connect.At
	for _, used := range p.Used { // the terminator ids that were recently seen at p
		old := d.Rows[used.ID]
		isCandidate := old != nil && old.Orphaned.IsZero() && old.Instance == e.Terminator.Instance
		if !isCandidate {
			continue
		}
		switch {
		case p.hostedBySDK():
			// A program may run several listeners on purpose, so there is doubt unless it has come back online since.
			hostCameBack := d.Hosts.Back[p.Host].After(old.Created)
			old.Orphaned, old.Doubtful = e.Time, !hostCameBack
		case routerConnectedAt.After(old.Created):
			old.Orphaned, old.Doubtful = e.Time, false
		}
	}
}

// replacesOlder reports whether the terminator that e has created at p is meant to replace the older ones there, rather
// than to exist beside them. That needs a new id, and no recent edit that may have asked for one more terminator.
func (d *Detector) replacesOlder(p *placeState, e *eventlog.Event) bool {
	if fromTextLog := e.Spoken; fromTextLog { // Such an event lacks most fields.
		return false
	}
	var recentSince time.Time
	switch {
	case p.hostedBySDK():
		recentSince = e.Time.Add(-missingMax)
	case e.Terminator.Binding == tunnel: // The router hosts the service itself.
		recentSince = d.Outside.About[p.Router].Connect.At
	default: // Other kinds of terminators are not replaced.
		return false
	}
	return !p.knowsID(e.ID) && !d.Outside.editedSince(p, recentSince)
}

// editedSince reports whether an edit that may concern p happened at or after since.
func (o *externalEvents) editedSince(p *placeState, since time.Time) bool {
	service, router, host := o.About[p.Service], o.About[p.Router], o.About[p.Host]
	for _, c := range []*Cause{&service.Edit, &router.Edit, &host.Edit, &o.Policy, &o.Config} {
		if !c.At.Before(since) {
			return true
		}
	}
	return false
}

// checkOperatorDelete returns a no-missing finding if an operator deleted a router-hosted terminator and it was
// not re-created within missingMax.
func (d *Detector) checkOperatorDelete(p *placeState, g *gap, until time.Time, going bool) (f Finding, found bool) {
	byOperator := g.By == ByOperator && g.Tunnel
	if !byOperator || !p.empty() || until.Sub(g.At) <= missingMax {
		return f, false
	}
	return d.newViolation(p, NoMissing, g.At, until, going, g.Who), true
}

// checkOrphan returns a no-orphan finding if a superseded terminator has remained for more than orphanMax. It does
// not apply if two processes share an identity, since neither terminator is then the old one.
func (d *Detector) checkOrphan(p *placeState, r *terminator, until time.Time, going bool) (f Finding, found bool) {
	if r.Orphaned.IsZero() || p.Denied || until.Sub(r.Orphaned) <= orphanMax {
		return f, false
	}
	f = d.newViolation(p, NoOrphan, r.Orphaned, until, going, "")
	if r.Doubtful {
		f.Hidden = []string{"whether two programs host it with this identity"}
		f.markUnknown()
	}
	return f, true
}

// checkForeignDelete returns an own-delete finding if a router deleted another router's terminator.
func (d *Detector) checkForeignDelete(p *placeState, e *eventlog.Event) (Finding, bool) {
	if e.Author.Type != "router" || e.Author.ID == "" || e.Author.ID == p.Router {
		return Finding{}, false
	}
	f := d.newViolation(p, OwnDelete, e.Time, e.Time, resolved, cmp.Or(e.Author.Name, e.Author.ID))
	f.Verdict.Rung = verdict.Witness
	return f, true
}

// newViolation returns a finding that property was violated at p between from and until, with a missed deadline as
// evidence.
func (d *Detector) newViolation(p *placeState, property string, from, until time.Time, going bool, who string) Finding {
	f := Finding{layout: d.TimeLayout(), Place: p.Place, Names: p.Names, From: from, To: until, Going: going, Who: who,
		SDK: d.Hosts.SDK[p.Host], Version: d.controllerVersion()}
	f.Verdict = d.baseVerdict(property, &f)
	f.Verdict.Status, f.Verdict.Rung = verdict.Violated, verdict.Deadline
	return f
}

func unknownVerdict() (verdict.Status, verdict.Rung) { return verdict.Unknown, verdict.None }

// addFindingIf stores f if found is set.
func (d *Detector) addFindingIf(f Finding, found bool) {
	if found {
		d.addFinding(f)
	}
}

// MissingOrOrphaned yields a finding for each terminator that is missing or orphaned at the time now, and for each
// service that clients or hosts asked for in vain.
func (d *Detector) MissingOrOrphaned(now time.Time) iter.Seq[Finding] {
	return func(yield func(Finding) bool) {
		view, reported := d.viewAt(now), map[string]bool{}
		for _, p := range d.Places {
			// Each gap is a deleted terminator that has not been replaced.
			for i := range p.Gaps {
				f, found := d.checkGap(p, i, view)
				if found && !yield(f) {
					return
				}
				reported[p.Service] = reported[p.Service] || found
			}
		}
		// Next come the services that were asked for in vain, unless already reported, and last the orphans.
		if !d.yieldUnserved(view, reported, yield) {
			return
		}
		for _, existing := range d.Rows {
			if f, found := d.checkOrphan(d.Places[existing.Place], existing, now, ongoing); found && !yield(f) {
				return
			}
		}
	}
}

// checkGap returns a finding if p.Gaps[i], a deleted terminator that has not been replaced, should have come back.
func (d *Detector) checkGap(p *placeState, i int, view *clusterView) (f Finding, found bool) {
	deleted := &p.Gaps[i]
	// A terminator that an operator has deleted should come back. That does not hold after a recent edit: the router may
	// have stopped hosting the service, and the operator only deleted what was left.
	f, found = d.checkOperatorDelete(p, deleted, view.now, ongoing)
	if found && !d.Outside.editedSince(p, deleted.At.Add(-missingMax)) {
		return f, true
	}
	// Otherwise the latest delete is a finding if nothing else explains why no replacement came.
	if isLatest := i == len(p.Gaps)-1; isLatest {
		return d.checkVanished(p, deleted, view)
	}
	return Finding{}, false
}

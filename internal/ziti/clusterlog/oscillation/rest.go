package oscillation

import (
	"cmp"
	"iter"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/ziti/clusterlog/eventlog"
)

// A cluster at rest can still be wrong:
//
//   - A terminator is deleted and does not come back, or clients and programs ask for one in vain (no-missing).
//   - A router or a program creates a new terminator, and the old one stays (no-orphan).

// How long the cluster may take to put it right. Routers create a missing terminator after two seconds, and controllers
// ask a router about its terminators within a minute after it has connected.
const (
	missingMax = time.Minute
	orphanMax  = 5 * time.Minute
)

// tunnel is the binding of terminators that a router hosts itself.
const tunnel = "tunnel"

// succeeded notes that a router or a program has created a new terminator. One from before it connected should go.
func (j *Judge) succeeded(p *place, e *eventlog.Event) {
	connected, sdk := j.Outside.About[p.Router].Connect.At, p.Host != p.Router
	since := connected
	if sdk {
		since = e.Time.Add(-missingMax)
	}
	if e.Terminator.Binding != tunnel && !sdk || e.Spoken || p.find(e.ID) >= 0 || j.Outside.edited(p, since) {
		return
	}
	for _, u := range p.Used {
		r := j.Rows[u.ID]
		if r == nil || !r.Orphaned.IsZero() || r.Instance != e.Terminator.Instance {
			continue
		}
		if connected.After(r.Created) || sdk {
			r.Orphaned, r.Doubtful = e.Time, sdk && !j.Hosts.Back[p.Host].After(r.Created)
		}
	}
}

// edited reports whether there was an edit that may concern the place since then.
func (o *outside) edited(p *place, since time.Time) bool {
	service, router, host := o.About[p.Service], o.About[p.Router], o.About[p.Host]
	for _, c := range []*Cause{&service.Edit, &router.Edit, &host.Edit, &o.Policy, &o.Config} {
		if !c.At.Before(since) {
			return true
		}
	}
	return false
}

// missing returns a finding if a gap that an operator has made is open for too long.
func (j *Judge) missing(p *place, g *gap, until time.Time, going bool) (f Finding, found bool) {
	if g.By != ByOperator || !g.Tunnel || p.Rows > 0 || until.Sub(g.At) <= missingMax {
		return f, false
	}
	return j.wrong(p, NoMissing, g.At, until, going, g.Who), true
}

// orphaned returns a finding if an old terminator has been left for too long beside a new one. Where two processes run
// with one identity, neither terminator is the old one.
func (j *Judge) orphaned(p *place, r *row, until time.Time, going bool) (f Finding, found bool) {
	if r.Orphaned.IsZero() || p.Denied || until.Sub(r.Orphaned) <= orphanMax {
		return f, false
	}
	f = j.wrong(p, NoOrphan, r.Orphaned, until, going, "")
	if r.Doubtful {
		f.Hidden = []string{"whether two programs host it with this identity"}
		f.doubt()
	}
	return f, true
}

// foreign reports that a router has deleted the terminator of another one.
func (j *Judge) foreign(p *place, e *eventlog.Event) (Finding, bool) {
	if e.Author.Type != "router" || e.Author.ID == "" || e.Author.ID == p.Router {
		return Finding{}, false
	}
	f := j.wrong(p, OwnDelete, e.Time, e.Time, false, cmp.Or(e.Author.Name, e.Author.ID))
	f.Verdict.Rung = verdict.Witness
	return f, true
}

func (j *Judge) wrong(p *place, property string, from, until time.Time, going bool, who string) Finding {
	f := Finding{layout: j.Layout(), Place: p.Place, Names: p.Names, From: from, To: until, Going: going, Who: who,
		SDK: j.Hosts.SDK[p.Host], Version: j.Hosts.Version}
	f.Verdict = j.verdict(property, &f)
	f.Verdict.Status, f.Verdict.Rung = verdict.Violated, verdict.Deadline
	return f
}

func unknown() (verdict.Status, verdict.Rung) { return verdict.Unknown, verdict.None }

// keepIf keeps a finding if it is one.
func (j *Judge) keepIf(f Finding, found bool) {
	if found {
		j.keep(f)
	}
}

// Wrong returns the terminators that are missing or left over at this time.
func (j *Judge) Wrong(now time.Time) iter.Seq[Finding] {
	return func(yield func(Finding) bool) {
		s, told := j.scene(now), map[string]bool{}
		for _, p := range j.Places {
			for i := range p.Gaps {
				g := &p.Gaps[i]
				// After an edit the router may no longer host the service, and the operator deleted what was left.
				f, found := j.missing(p, g, now, true)
				found = found && !j.Outside.edited(p, g.At.Add(-missingMax))
				if !found && i == len(p.Gaps)-1 {
					f, found = j.vanished(p, g, s)
				}
				if found && !yield(f) {
					return
				}
				told[p.Service] = told[p.Service] || found
			}
		}
		if !j.unserved(s, told, yield) {
			return
		}
		for _, r := range j.Rows {
			if f, found := j.orphaned(j.Places[r.Place], r, now, true); found && !yield(f) {
				return
			}
		}
	}
}

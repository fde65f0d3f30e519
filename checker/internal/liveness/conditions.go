package liveness

import (
	"slices"

	"gyre/checker/internal/history"

	"gyre/checker/internal/clock"
	"gyre/checker/internal/scope"
	"gyre/checker/view"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// This file has the conditions of the table.

// A Problem says in a word what is wrong with a subject. Corpus files have these words.
type Problem string

// The problems of a place.
const (
	GaveUp      Problem = "gave-up"      // its router has given it up
	UnwantedRow Problem = "unwanted-row" // it has a row that nobody wants
	UnhostedRow Problem = "unhosted-row" // it has a row that its router does not host
	NoRow       Problem = "no-row"
	SeveralRows Problem = "several-rows"
)

// The problems of an entry in a router's registry.
const (
	EntryWithoutRow Problem = "has no row"
	RowOfAnother    Problem = "has a row of another router"
	NoRowOnLeader   Problem = "has no row on the leader"
	Establishing    Problem = "establishing"
	Deleting        Problem = "deleting"
)

// The problems of other subjects.
const (
	Queued     Problem = "queued"     // a controller has queued a delete
	Unanswered Problem = "unanswered" // a router owes the answer to a validation
	NoLeader   Problem = "no-leader"
	NoChannel  Problem = "no-channel"
	Late       Problem = "late" // the terminators were not all right in time
	Behind     Problem = "behind"
	NoRouter   Problem = "no-router"
	NoRoute    Problem = "no-route"
	Differs    Problem = "differs"  // only some controllers show a terminator
	Restless   Problem = "restless" // the stores of gossip are not at rest
)

// ProblemOf returns what is wrong with a place that is not right.
func ProblemOf(p *view.Place) Problem {
	switch {
	case p.GaveUp:
		return GaveUp
	case p.Want == ledger.Unwanted:
		return UnwantedRow
	case len(p.Rows) == 0:
		return NoRow
	case len(p.Rows) > 1:
		return SeveralRows
	}
	return UnhostedRow
}

func (m *Monitor) atPlace(i int32, problem Problem, since sim.Time) Lapse {
	p := &m.view.Places[i]
	return Lapse{Subject: Subject{Problem: problem, Place: i, Scope: scope.OfPlace(p.Place, &m.view.SDKs)},
		Since: since, State: *p}
}

// At returns a lapse of a router, of a controller or of both. If both are 0, it is one of the cluster.
func At(router, ctl sim.NodeID, problem Problem, since sim.Time) Lapse {
	return Lapse{Subject: Subject{Problem: problem, Place: NoPlace, Controller: ctl, Scope: scope.Scope{Router: router}},
		Since: since}
}

// OfTerm returns a lapse of a terminator id. Its place is that of its entry if that is known, and else that of its row.
func (m *Monitor) OfTerm(t *view.Term, problem Problem, since sim.Time) (l Lapse) {
	switch {
	case t.EntryPlace != NoPlace:
		l = m.atPlace(t.EntryPlace, problem, since)
	case t.Row:
		l = m.atPlace(t.Place, problem, since)
	default:
		l = At(m.view.Routers[t.Host].Node, 0, problem, since)
	}
	l.Term = t.ID
	return l
}

// places returns the condition that a place is not wrong in one way.
func places(way history.Condition) func(*Monitor, func(Lapse)) {
	return func(m *Monitor, yield func(Lapse)) {
		for i := range m.view.Places {
			if since := m.view.History.Since(int32(i), way); since != sim.Never && way == history.Duplicate {
				yield(m.atPlace(int32(i), SeveralRows, since))
			} else if since != sim.Never {
				yield(m.atPlace(int32(i), ProblemOf(&m.view.Places[i]), since))
			}
		}
	}
}

func (m *Monitor) orphans(yield func(Lapse)) {
	places(history.Orphan)(m, func(l Lapse) {
		l.Problem = UnhostedRow
		if l.State.Want == ledger.Unwanted {
			l.Problem = UnwantedRow
		}
		for _, row := range l.State.Rows {
			if t := &m.view.Terms[row]; !m.view.Hosts(t) {
				l.Term = t.ID
				yield(l)
			}
		}
	})
}

// noLeader leaves a cluster that has never had a leader to the other rows: it cannot have a terminator either.
func (m *Monitor) noLeader(yield func(Lapse)) {
	if l := m.view.Leader; l.Node == 0 && l.Term != 0 {
		yield(At(0, 0, NoLeader, l.Lost))
	}
}

func (m *Monitor) routersWithoutChannel(yield func(Lapse)) {
	for i := range m.view.Routers {
		if r := &m.view.Routers[i]; !r.Connected() {
			yield(At(r.Node, 0, NoChannel, r.Lost))
		}
	}
}

// divergence finds terminators that take turns at being wrong.
func (m *Monitor) divergence(yield func(Lapse)) {
	since := max(m.view.History.WrongSince, m.view.Clock.Latest())
	for i := 0; since != sim.Never && i < len(m.view.Places); i++ {
		if p := &m.view.Places[i]; p.Wrong && m.view.Routers[p.Owner].Connected() && m.view.Healthy(p) {
			yield(At(p.Router, 0, Late, since))
			return
		}
	}
}

// isForbidden reports whether the policies let a router see the service of an entry, but not create its row.
func (m *Monitor) isForbidden(t *view.Term) bool {
	return t.EntryPlace != NoPlace && m.view.Places[t.EntryPlace].Want == ledger.Tolerated
}

func (m *Monitor) withoutRow(yield func(Lapse)) {
	leader := m.members.Member(m.view.Leader.Node)
	for i := range m.view.Terms {
		t := &m.view.Terms[i]
		switch since := max(t.Since, t.Gone); {
		case !t.Entry || t.State != model.Established:
		case m.view.Gossip != nil && m.isForbidden(t): // Controllers hide such a row, and nobody tells the router.
		case !t.Row:
			yield(m.OfTerm(t, EntryWithoutRow, since))
		case m.view.Places[t.Place].Owner != t.Host:
			yield(m.OfTerm(t, RowOfAnother, since))
		case leader != nil && leader.Joined && leader.Applied < t.Created:
			yield(m.OfTerm(t, NoRowOnLeader, since))
		}
	}
}

// Unfinished yields the entries that routers are creating or deleting.
func (m *Monitor) Unfinished(yield func(Lapse)) {
	for i := range m.view.Terms {
		switch t := &m.view.Terms[i]; {
		case t.Entry && t.State == model.Deleting:
			yield(m.OfTerm(t, Deleting, t.Since))
		case t.Entry && t.State == model.Establishing && !m.isForbidden(t):
			yield(m.OfTerm(t, Establishing, t.Since))
		}
	}
}

// Owes reports whether a controller is in the healthy core. Without one, all count, and an exemption excuses them.
func (m *Monitor) Owes(ctl sim.NodeID) bool {
	return m.view.InCore(ctl) || m.view.Clock.Obstacle(scope.All()) != clock.None
}

func (m *Monitor) withoutRouter(yield func(Lapse)) {
	for i := range m.view.Lamps {
		service := model.ServiceID(i)
		for _, outage := range m.view.Estranged(service) {
			l := At(m.view.RouterFor(service, outage.At), outage.At, NoRouter, outage.From)
			l.Service, l.Outage = service, outage.From
			l.Since = max(l.Since, m.view.WithoutRouterSince(service, outage.At))
			yield(l)
		}
	}
}

func (m *Monitor) withoutRoute(yield func(Lapse)) {
	m.view.AvoidableOutages(func(service model.ServiceID, outage view.Outage, lost sim.Time) {
		l := At(0, outage.At, NoRoute, lost)
		l.Service, l.From = service, outage.From
		yield(l)
	})
}

// disputes yields the terminators about which controllers differ although they can gossip with each other, and then the
// cluster, since terminators may take turns.
func (m *Monitor) disputes(yield func(Lapse)) {
	if m.view.Gossip == nil || m.view.Gossip.Apart == sim.Never {
		return
	}
	for i := range m.view.Terms {
		if t := &m.view.Terms[i]; t.Row && m.view.DisputedSince(t.ID) != sim.Never {
			l := m.OfTerm(t, Differs, m.view.DisputedSince(t.ID))
			l.From = m.view.DisputeUndisturbedSince(t.ID)
			if l.From != sim.Never {
				yield(l)
			}
		}
	}
	if _, meshed := m.view.Stores(); meshed {
		yield(At(0, 0, Differs, max(m.view.Gossip.Apart, m.view.StoresDisturbedAt())))
	}
}

// inOrderOfReports orders the lapses of one row: places by router, service and index, and other work by router and id.
func inOrderOfReports(a, b Lapse) int {
	key := func(l *Lapse) [5]uint64 {
		router, id := uint64(l.Scope.Router), uint64(l.Term)
		switch l.Problem {
		case GaveUp, UnwantedRow, UnhostedRow, NoRow, SeveralRows:
			return [5]uint64{0, router, uint64(l.State.Service), uint64(l.State.Index), id}
		case NoRouter:
			return [5]uint64{0, uint64(l.Outage)}
		case Queued:
			return [5]uint64{1, id}
		case Unanswered:
			return [5]uint64{2, router}
		default:
			return [5]uint64{0, router, id}
		}
	}
	x, y := key(&a), key(&b)
	return slices.Compare(x[:], y[:])
}

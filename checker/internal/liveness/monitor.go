package liveness

import (
	"slices"

	"gyre/checker/internal/clock"
	"gyre/checker/internal/scope"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// A Subject is what an obligation is about. The fields that do not apply are zero, and Place is then NoPlace.
type Subject struct {
	Problem    Problem
	Place      int32 // position in View.Places
	Term       model.TermID
	Controller sim.NodeID
	Service    model.ServiceID
	Scope      scope.Scope // the events that reach it restart the clock
}

// NoPlace stands for the place of a subject that has none.
const NoPlace = -1

// A Lapse is a subject for which the condition of an obligation is false.
type Lapse struct {
	Subject
	Since  sim.Time   // when the condition became false
	State  view.Place // a copy of its place
	Outage sim.Time   // when the outage of a service began
	Step   uint64     // in which an unanswered validation arrived

	// The monitor fills these in.
	Limit     Limit
	Excuse    *Exemption // nil while the clock runs
	From, Due sim.Time   // the start and the end of its limit
	Overdue   bool
	// Interrupted is set if it is overdue although events have kept restarting the clock.
	Interrupted bool
}

// A Breach has the lapses that were overdue when a property was first violated.
type Breach struct {
	Lapses []Lapse
	Step   uint64 // Run.LastActivity at that time
}

// A Run gives a monitor what the view does not keep.
type Run interface {
	// Limit returns the length of Reaction or Repair.
	Limit(Limit) sim.Duration
	// Redial returns that limit for a router that has been dialing in vain for some time.
	Redial(inVain sim.Duration) sim.Duration
	// DivergedSince returns since when some place has been wrong without any outside event, or Never.
	DivergedSince() sim.Time
	// LaggingSince returns since when a member that Owes progress has lacked an entry of the log, or Never.
	LaggingSince(ctl sim.NodeID) sim.Time
	// Lacks reports whether a member has yet to apply the entry with an index.
	Lacks(ctl sim.NodeID, index uint64) bool
	// Validations yields the validations that have no answer yet, and the deletes that they have queued.
	Validations(yield func(Lapse))
	// LastActivity returns the newest step that has concerned a terminator or a process.
	LastActivity() uint64
}

// A Monitor checks the obligations of one run. It looks at the view only when a limit can have run out, so most events
// cost it one comparison.
type Monitor struct {
	view        *view.View
	run         Run
	table       []Obligation
	exemptions  []Exemption
	controllers []sim.NodeID

	shortest   sim.Duration // of all limits
	last, next sim.Time     // of its looks
	// unexcused has the lapses that have lasted for a while, with their time between events.
	unexcused map[accountKey]account
	breaches  map[string]Breach // by property
	needed    []string
}

type accountKey struct {
	row int
	Subject
	since sim.Time
}

// An account sums up the time of a lapse that no event explains.
type account struct {
	sum   sim.Duration
	until sim.Time
}

// New returns the monitor of a run, in which no limit is below shortest.
func New(cfg *model.Config, v *view.View, run Run, shortest sim.Duration) *Monitor {
	return &Monitor{
		view: v, run: run, table: Obligations(), exemptions: Exemptions(),
		controllers: slices.Concat(cfg.Controllers, cfg.Spares), shortest: shortest, next: sim.Time(shortest),
		breaches: map[string]Breach{},
	}
}

// Advance must be called before the view learns of anything that happens at a time.
func (m *Monitor) Advance(now sim.Time) {
	if now > m.next {
		m.look(now)
	}
}

// BeforeEvent is Advance for an outside event, which may restart the clock.
func (m *Monitor) BeforeEvent(now sim.Time) {
	if now > m.next || len(m.unexcused) > 0 && now.Sub(m.last) > clock.MinEventCost {
		m.look(now)
	}
}

// look records the breaches up to now, and decides when to look again.
func (m *Monitor) look(now sim.Time) {
	m.last, m.next = now, now.Add(m.shortest)
	var accounts map[accountKey]account
	for row, o := range m.table {
		if _, isBroken := m.breaches[o.Property]; isBroken {
			continue
		}
		var overdue []Lapse
		for _, l := range m.lapsesOf(row, now, false) {
			if now.Sub(l.Since) > clock.OutageLimit {
				if accounts == nil {
					accounts = map[accountKey]account{}
				}
				key := accountKey{row, l.Subject, l.Since}
				accounts[key] = m.charge(m.unexcused[key], &l, now)
			}
			if l.Overdue && l.Due < now { // What happens at the deadline is in time.
				overdue = append(overdue, l)
			} else {
				m.next = min(m.next, l.Due)
			}
		}
		if overdue != nil {
			m.breaches[o.Property] = Breach{overdue, m.run.LastActivity()}
		}
	}
	m.unexcused = accounts
}

// charge adds the time since the last event to the account of a lapse. Events that recur would otherwise excuse it for
// ever.
func (m *Monitor) charge(a account, l *Lapse, now sim.Time) account {
	if l.Excuse != nil || l.Overdue {
		return a
	}
	explained := l.From.Add(m.view.EventCost() + m.view.Slack(l.Scope))
	a.sum, a.until = a.sum+max(0, now.Sub(max(explained, a.until))), now
	if excess := a.sum - clock.Patience*l.Due.Sub(l.From); excess > 0 {
		l.Overdue, l.Interrupted, l.From, l.Due = true, true, l.Since, now.Add(-excess)
	}
	return a
}

// lapsesOf returns the lapses of a row with their deadlines. With sinceEvent, those count from the last event, even if
// a lapse has begun later.
func (m *Monitor) lapsesOf(row int, now sim.Time, sinceEvent bool) (lapses []Lapse) {
	o := &m.table[row]
	o.lapses(m, func(l Lapse) { lapses = append(lapses, l) })
	if lapses == nil {
		return nil
	}
	slices.SortStableFunc(lapses, inOrderOfReports)
	limit := m.run.Limit(o.Limit)
	for i := range lapses {
		l := &lapses[i]
		l.Limit, l.From, l.Due = o.Limit, sim.Never, sim.Never
		needsWrite := l.Problem != NoChannel && l.Problem != NoRouter
		excuses := func(e Exemption) bool { return (needsWrite || !e.OfCluster) && e.applies(m, l) }
		if k := slices.IndexFunc(m.exemptions, excuses); k >= 0 {
			l.Excuse = &m.exemptions[k]
			if o.Limit != Redial && now.Sub(l.Since) > limit && !slices.Contains(m.needed, l.Excuse.Name) {
				m.needed = append(m.needed, l.Excuse.Name)
			}
			continue
		}
		if sinceEvent {
			l.Since = 0
		}
		undisturbed := m.view.Clock.LastRestart(l.Scope)
		if o.Limit == Redial {
			undisturbed = m.view.CouldConnectSince(l.Scope.Router, l.Controller)
			limit = m.run.Redial(undisturbed.Sub(m.view.UnroutableSince(l.Scope.Router, l.Controller)))
		}
		l.From = max(l.Since, undisturbed)
		l.Due = l.From.Add(limit + m.view.Slack(l.Scope))
		l.Overdue = now >= l.Due
	}
	return lapses
}

// Open returns the lapses of a property at the end of a run, in the order of the table. With sinceEvent, a condition
// has to be true by now, however recently it has become false.
func (m *Monitor) Open(property string, now sim.Time, sinceEvent bool) (lapses []Lapse) {
	for row, o := range m.table {
		if o.Property == property {
			lapses = append(lapses, m.lapsesOf(row, now, sinceEvent)...)
		}
	}
	return lapses
}

// Breach returns the first breach of a property's obligations.
func (m *Monitor) Breach(property string) (b Breach, ok bool) {
	b, ok = m.breaches[property]
	return b, ok
}

// Needed returns the names of the exemptions that have excused a lapse beyond its limit.
func (m *Monitor) Needed() []string { return slices.Clone(m.needed) }

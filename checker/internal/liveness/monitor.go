package liveness

import (
	"cmp"
	"slices"

	"gyre/checker/internal/cause"
	"gyre/checker/internal/clock"
	"gyre/checker/internal/member"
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
	From, Due sim.Time   // the start and the end of its limit; a condition may set a lower bound of From
	Overdue   bool
	// Interrupted is set if it is overdue although events have kept restarting the clock.
	Interrupted bool
	slack       sim.Duration // what delays add to its limit
}

// A Breach has the lapses that were overdue when a property was first violated.
type Breach struct {
	Lapses []Lapse
	Step   uint64 // Tracker.LastActivity at that time
	seen   sim.Time
}

// A Monitor checks the obligations of one run. It looks at the view only when a limit can have run out, so most events
// cost it one comparison.
type Monitor struct {
	config     *model.Config
	view       *view.View
	members    *member.Set
	causes     *cause.Tracker
	table      []row
	exemptions []Exemption

	next      sim.Time                  // the earliest of its rows
	reactions map[sim.Time]sim.Duration // see ReactionAfter
	needed    []string
	lapses    []Lapse                        // the memory of the last result of lapsesOf
	missed    map[model.ServiceID][]sim.Time // the deadlines of reachable, in ascending order
}

// A row is an obligation in one run.
type row struct {
	Obligation
	timing
	last, next sim.Time            // of the monitor's looks
	accounts   map[Subject]account // of the lapses that have lasted for a while
	breach     Breach              // the first
}

type account struct {
	clock.Account
	since sim.Time // of its lapse
}

// New returns the monitor of a run.
func New(cfg *model.Config, v *view.View, members *member.Set, causes *cause.Tracker) *Monitor {
	m := &Monitor{
		config: cfg, view: v, members: members, causes: causes, exemptions: Exemptions(),
		reactions: map[sim.Time]sim.Duration{}, missed: map[model.ServiceID][]sim.Time{},
	}
	for _, o := range Obligations() {
		m.table = append(m.table, row{Obligation: o, timing: timingOf(o.Limit)})
	}
	return m
}

// Provide sets the condition of a row that has none in the table.
func (m *Monitor) Provide(property string, lapses func(yield func(Lapse))) {
	i := slices.IndexFunc(m.table, func(r row) bool { return r.Property == property && r.lapses == nil })
	sim.Assert(i >= 0, "add a row for %s to Obligations, in checker/internal/liveness/table.go", property)
	m.table[i].lapses = func(_ *Monitor, yield func(Lapse)) { lapses(yield) }
}

// Advance must be called before the view learns of anything that happens at a time.
func (m *Monitor) Advance(now sim.Time) {
	if now > m.next {
		m.lookAtRows(now, false)
	}
}

// LookAgain must be called if a condition turns out to have been false for longer than its limit.
func (m *Monitor) LookAgain(property string) {
	for i := range m.table {
		if r := &m.table[i]; r.Property == property {
			r.next, m.next = 0, 0
		}
	}
}

// BeforeEvent is Advance for an outside event, which may restart the clock.
func (m *Monitor) BeforeEvent(now sim.Time) {
	m.lookAtRows(now, true)
	if now.Sub(m.view.Clock.Latest()) <= m.shortestReaction() {
		return
	}
	// A run that had ended here would have had to be right, and a later step must not undo that verdict.
	for i := range m.table {
		r := &m.table[i]
		if !r.isAboutState() || r.lapses == nil || r.breach.Lapses != nil {
			continue
		}
		var overdue []Lapse
		for _, l := range m.lapsesOf(r, now, true) {
			if l.Overdue {
				l.Due = now
				overdue = append(overdue, l)
			}
		}
		r.breach = Breach{overdue, m.causes.LastActivity, now}
	}
}

func (m *Monitor) lookAtRows(now sim.Time, isBeforeEvent bool) {
	m.next = sim.Never
	for i := range m.table {
		r := &m.table[i]
		if r.lapses == nil || r.breach.Lapses != nil && !r.isPerService() {
			continue
		}
		if now > r.next || isBeforeEvent && r.hasTimeToCharge(now) {
			m.look(r, now)
		}
		m.next = min(m.next, r.next)
	}
}

// hasTimeToCharge reports whether the accounts of a row would lose much of its limit if the clock restarted without
// another look. To look before each event of a burst would be too slow.
func (r *row) hasTimeToCharge(now sim.Time) bool {
	if r.chargesAtOnce {
		return now.Sub(r.last) > 100*sim.Millisecond
	}
	return len(r.accounts) > 0 && now.Sub(r.last) > clock.MinEventCost
}

// look records a breach of a row up to now, and decides when to look again.
func (m *Monitor) look(r *row, now sim.Time) {
	r.last, r.next = now, now.Add(r.shortest(m))
	accounts := r.accounts
	if !r.chargesAtOnce {
		r.accounts = nil
	}
	var overdue []Lapse
	for _, l := range m.lapsesOf(r, now, false) {
		if r.chargesAtOnce || now.Sub(l.Since) > clock.OutageLimit {
			if r.accounts == nil {
				r.accounts = map[Subject]account{}
			}
			r.accounts[l.Subject] = m.charge(accounts[l.Subject], &l, now)
		}
		if l.Overdue && l.Due < now { // What happens at the deadline is in time.
			overdue = append(overdue, l)
		} else {
			r.next = min(r.next, l.Due)
		}
	}
	if r.breach.Lapses == nil {
		r.breach = Breach{overdue, m.causes.LastActivity, now}
	}
	for i := 0; i < len(overdue) && r.isPerService(); i++ {
		l := &overdue[i]
		if k, isKnown := slices.BinarySearch(m.missed[l.Service], l.Due); !isKnown {
			m.missed[l.Service] = slices.Insert(m.missed[l.Service], k, l.Due)
		}
	}
}

// isPerService reports whether a row is watched beyond its first breach, so that one outage hides no other.
func (r *row) isPerService() bool { return r.Property == "reachable" }

// MissedSince returns the first deadline of reachable that a service has missed from some time on, or sim.Never.
func (m *Monitor) MissedSince(service model.ServiceID, from sim.Time) sim.Time {
	if k, _ := slices.BinarySearch(m.missed[service], from); k < len(m.missed[service]) {
		return m.missed[service][k]
	}
	return sim.Never
}

// charge adds the time since the last event to the account of a lapse.
func (m *Monitor) charge(a account, l *Lapse, now sim.Time) account {
	if a.since != l.Since {
		a = account{since: l.Since}
	}
	if l.Excuse != nil || l.Overdue {
		return a
	}
	excess := a.Charge(l.From.Add(m.view.EventCost()+l.slack), now, l.Due.Sub(l.From))
	if excess > 0 {
		l.Overdue, l.Interrupted, l.From, l.Due = true, true, l.Since, now.Add(-excess)
	}
	return a
}

// lapsesOf returns the lapses of a row with their deadlines. With sinceEvent, those count from the last event, even if
// a lapse has begun later. The result is valid until the next call.
func (m *Monitor) lapsesOf(r *row, now sim.Time, sinceEvent bool) []Lapse {
	m.lapses = m.lapses[:0]
	r.lapses(m, func(l Lapse) { m.lapses = append(m.lapses, l) })
	lapses := m.lapses
	if len(lapses) == 0 {
		return nil
	}
	slices.SortStableFunc(lapses, inOrderOfReports)
	limit := r.length(m)
	for i := range lapses {
		l := &lapses[i]
		l.Limit = r.Limit
		if r.hasExemptions {
			l.Excuse = m.excuseFor(l)
		}
		if l.Excuse != nil {
			l.From, l.Due = sim.Never, sim.Never
			if r.Limit != Redial && now.Sub(l.Since) > limit && !slices.Contains(m.needed, l.Excuse.Name) {
				m.needed = append(m.needed, l.Excuse.Name)
			}
			continue
		}
		if sinceEvent {
			l.Since = 0
		}
		r.setDeadline(m, l, limit)
		// A scenario may settle for exactly the bound that Gyre has printed. The limits of gossip are not among those.
		l.Overdue = now > l.Due || now == l.Due && r.Limit != Agreement && r.Limit != Rest
	}
	return lapses
}

// excuseFor returns the first exemption that applies to a lapse, or nil.
func (m *Monitor) excuseFor(l *Lapse) *Exemption {
	needsWrite := l.Problem != NoChannel && l.Problem != NoRouter
	for k := range m.exemptions {
		if e := &m.exemptions[k]; (needsWrite || !e.OfCluster) && e.applies(m, l) {
			return e
		}
	}
	return nil
}

// Open returns the lapses of a property at the end of a run, in the order of the table. With sinceEvent, a condition
// has to be true by now, however recently it has become false.
func (m *Monitor) Open(property string, now sim.Time, sinceEvent bool) (lapses []Lapse) {
	for i := range m.table {
		if r := &m.table[i]; r.Property == property {
			lapses = append(lapses, m.lapsesOf(r, now, sinceEvent)...)
		}
	}
	return lapses
}

// Breaches returns the first breach of each of a property's obligations, the earliest first.
func (m *Monitor) Breaches(property string) (all []Breach) {
	for i := range m.table {
		if r := &m.table[i]; r.Property == property && r.breach.Lapses != nil {
			all = append(all, r.breach)
		}
	}
	slices.SortStableFunc(all, func(a, b Breach) int { return cmp.Compare(a.seen, b.seen) })
	return all
}

// Needed returns the names of the exemptions that have excused a lapse beyond its limit.
func (m *Monitor) Needed() []string { return slices.Clone(m.needed) }

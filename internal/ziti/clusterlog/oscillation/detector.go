// Package oscillation tracks the terminators of a real cluster through its event log. It finds those that are
// created and deleted over and over although nobody changes anything, and those that are missing or orphaned.
//
// It mirrors the property no-spin of simulated runs. A delete followed by a re-create is a cycle. The detector
// looks for an external event that explains each cycle, such as an edit, a restart or a new leader (cause.go). A
// series of unexplained cycles is an oscillation (series.go).
package oscillation

import (
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
)

// Place is where terminators live: a service at a router, and the identity that hosts the service there. A router that
// hosts it itself is also the host.
type Place struct{ Service, Router, Host string }

// A Detector analyses the events of a log in order. Its memory grows with the existing terminators and the
// findings, not with the length of the log.
type Detector struct {
	memory
	evictAt  int // the number of places at which idle ones are evicted
	findings []Finding
	ended    bool // no event will come
}

// memory is the state that Save writes. It is encoded with gob, so the names of the exported fields in it and in
// the types that it contains are a stored format.
type memory struct {
	Seen     Seen
	From, To time.Time              // first and newest event
	Names    map[string]string      // of services, routers and identities that exist, by id
	Rows     map[string]*terminator // terminators that exist, by id
	Places   map[Place]*placeState
	Outside  externalEvents
	Leaders  leaderTracker
	Hosts    hostState
}

// Seen records which kinds of information the log contains. No verdict may rest on the absence of a kind that it
// omits.
type Seen struct {
	Terminators      bool // changes of terminators, in the namespace entityChange
	Edits            bool // changes of anything else
	Routers          bool // connections of routers
	Changes          bool // changes that only the leader writes
	Events           bool // terminators in event logs
	Spoken           bool // lines of text logs
	Creates, Deletes uint64
}

// A terminator is the state of one existing terminator.
type terminator struct {
	Place    Place
	Created  time.Time // zero if before the log
	Since    time.Time // when its predecessor was deleted or, without one, when it was created
	Instance string
	Orphaned time.Time // when its router connected and created another one, or a program did
	Doubtful bool      // nothing says that the old one should have gone

	// Unasked counts the unexplained cycles that led to this terminator, minus the explained ones. It is kept per
	// terminator because a service may have several at one router.
	Unasked int
}

// New returns a detector with no state.
func New() *Detector {
	return &Detector{evictAt: 1024, memory: memory{
		Names: map[string]string{}, Rows: map[string]*terminator{}, Places: map[Place]*placeState{},
		Outside: newExternalEvents(),
		Leaders: leaderTracker{Heard: map[string]time.Time{}, Blind: map[string]Blind{}}, Hosts: newHostState(),
	}}
}

// Add feeds the detector the next event of the log, which must not be much older than the previous one. Creates
// and deletes update the state of the terminator's service and router. Other events, such as edits and reconnects,
// are kept because they may explain a later replacement of a terminator.
func (j *Detector) Add(e *eventlog.Event) {
	// From the first terminator in an event log on, text logs (Spoken) are no longer trusted.
	if e.Entity == eventlog.Terminators && !e.Spoken && !j.Seen.Events {
		j.Seen.Events = true
		j.dropTextLogState()
	}
	if j.From.IsZero() || eventlog.Undated(j.From) && !eventlog.Undated(e.Time) {
		j.From = e.Time
	}
	if e.Time.After(j.To) {
		j.To = e.Time
	}
	j.Leaders.observe(e)
	j.Hosts.observe(e)
	// j.Seen records which kinds of events the log has, which limits what can be concluded from it.
	j.Seen.Changes = j.Seen.Changes || e.Replicated()
	j.Seen.Spoken = j.Seen.Spoken || e.Spoken
	switch e.Kind {
	case eventlog.Created, eventlog.Updated, eventlog.Deleted:
		j.updateNames(e)
		if e.Entity != eventlog.Terminators {
			j.Seen.Edits = true
			j.Outside.recordEdit(e)
			return
		}
		j.Seen.Terminators = true
		j.applyChange(e, e.Kind)
	case eventlog.TerminatorCreated:
		j.applySecondary(e, eventlog.Created)
	case eventlog.TerminatorDeleted:
		j.applySecondary(e, eventlog.Deleted)
	case eventlog.TerminatorOnline, eventlog.TerminatorOffline:
		p := j.placeOf(e)
		j.addPreexisting(p, e)
		j.routerEvent(p.Router, e)
	case eventlog.RouterOnline, eventlog.RouterOffline:
		j.routerEvent(e.ID, e)
	case eventlog.Connected:
		if e.Entity == "router" {
			j.routerEvent(e.ID, e)
			return
		}
		j.Outside.recordEvent(e)
	default:
		j.Outside.recordEvent(e)
	}
}

// dropTextLogState closes all series and forgets the terminators learned from text logs. It is called when an
// event log takes over, because the two may use different time zones.
func (j *Detector) dropTextLogState() {
	if !j.Seen.Spoken {
		return
	}
	for _, p := range j.Places {
		j.closeSeries(p)
	}
	clear(j.Rows)
	clear(j.Places)
	clear(j.Hosts.Refused)
}

// applySecondary applies a create or delete of a terminator that comes from a second-best source: the event log's
// terminator namespace, or a text log (e.Spoken). These repeat the entityChange events, so they count only if the
// log has no better source.
func (j *Detector) applySecondary(e *eventlog.Event, kind eventlog.Kind) {
	if j.Seen.Terminators || e.Spoken && j.Seen.Events {
		return
	}
	// j.Rows holds the existing terminators by id.
	if r := j.Rows[e.ID]; r != nil && e.Spoken { // other programs use the service's name, or omit it
		t := &e.Terminator
		t.Service, t.Router, t.Host = r.Place.Service, r.Place.Router, r.Place.Host
	}
	if t := &e.Terminator; t.Service != "" && t.Router != "" {
		if t.Called != "" {
			j.Names[t.Service] = t.Called
		}
		j.applyChange(e, kind)
	}
}

// routerEvent records that a router connected to a controller or disconnected. Either can explain a later cycle.
func (j *Detector) routerEvent(router string, e *eventlog.Event) {
	j.Seen.Routers = true
	// About holds, for each entity, the latest events that may explain a change of its terminators.
	a := j.Outside.About[router]
	if a == nil { // it has no terminators yet
		a = &entityEvents{}
		j.Outside.About[router] = a
	}
	if e.Kind == eventlog.RouterOffline {
		a.recordDisconnect(e.Time)
	}
	j.updateConnection(router, a, e)
	a.Connect = Cause{Kind: RouterConnect, At: e.Time}
	a.addMachine(e.Address)
}

// applyChange applies a create, update or delete of a terminator to the detector's table of existing terminators
// (Rows). A change that arrives after a newer one is only counted, and a create that another controller already
// reported is ignored.
func (j *Detector) applyChange(e *eventlog.Event, kind eventlog.Kind) {
	p := j.placeOf(e)
	stale := p.isStale(e)
	switch {
	case stale && kind == eventlog.Created:
		j.Seen.Creates++
	case stale && kind == eventlog.Deleted:
		j.Seen.Deletes++
	case kind == eventlog.Created:
		r := j.Rows[e.ID]
		if r != nil && !r.Created.IsZero() {
			return // another controller said so already
		}
		if r != nil { // it was taken for preexisting, because a controller with a skewed clock mentioned it first
			p.Rows--
		}
		j.onCreate(p, e)
	case kind == eventlog.Updated:
		j.addPreexisting(p, e)
	case kind == eventlog.Deleted:
		j.onDelete(p, e)
	}
}

// placeOf returns the state kept for the place of e's terminator, that is, its combination of service, router and
// host. It creates the state if necessary, and marks it as recently seen.
func (j *Detector) placeOf(e *eventlog.Event) *placeState {
	t := &e.Terminator
	at := Place{t.Service, t.Router, t.Host}
	if at.Host == "" {
		at.Host = at.Router
	}
	p := j.Places[at]
	if p == nil {
		if len(j.Places) >= j.evictAt {
			j.evictIdlePlaces()
		}
		p = &placeState{Place: at}
		j.Places[at] = p
		j.Outside.watch(at)
		j.refreshNames(p)
	}
	p.LastSeen = e.Time
	return p
}

// evictIdlePlaces bounds memory by dropping the places (combinations of service, router and host) that have no
// terminator and were not mentioned for forgetAfter, along with the events that only they needed. The next
// eviction happens when the number of places has doubled.
func (j *Detector) evictIdlePlaces() {
	before := j.Outside.About
	j.Outside.About = map[string]*entityEvents{}
	for at, p := range j.Places {
		// p.Rows is the number of terminators there, and j.To the time of the newest event.
		if p.Rows == 0 && j.To.Sub(p.LastSeen) > forgetAfter {
			j.closeSeries(p)
			delete(j.Places, at)
			continue
		}
		for _, id := range []string{at.Service, at.Router, at.Host} {
			j.Outside.About[id] = before[id]
		}
	}
	j.evictAt = max(1024, 2*len(j.Places))
}

// addPreexisting records a terminator that was created before the log began. It ignores an id that this place has
// seen: that terminator was deleted, and a lagging controller still mentions it.
func (j *Detector) addPreexisting(p *placeState, e *eventlog.Event) {
	if j.Rows[e.ID] == nil && p.indexOfID(e.ID) < 0 {
		j.Rows[e.ID] = &terminator{Place: p.Place, Instance: e.Terminator.Instance}
		p.Rows++
		p.recordUse(e, 0)
	}
}

// onCreate records the creation of a terminator at p, a combination of service, router and host. If it replaces a
// deleted one, that completes a delete-and-create cycle. onCreate then looks for an external event that explains
// the cycle, updates the count of unexplained cycles (Unasked), and adds the cycle to p's current series, from
// which oscillations are detected.
func (j *Detector) onCreate(p *placeState, e *eventlog.Event) {
	j.Seen.Creates++
	p.Creates++
	j.refreshNames(p)
	j.markSuperseded(p, e)
	j.Hosts.clearAttempts(p.Place, true)
	created := &terminator{Place: p.Place, Created: e.Time, Since: e.Time, Instance: e.Terminator.Instance}
	if deleted, ok := p.takeGap(e.ID); ok {
		j.addFindingIf(j.checkOperatorDelete(p, &deleted, e.Time, false))
		created.Since = deleted.At
		cyc := cycle{Gap: deleted, Back: e.Time, ID: e.ID, Nth: p.Creates}
		// A controller deleted this very id because its router denied knowing it, yet it is back: that points to
		// two processes with one identity, and no external event explains it.
		if i := p.indexOfID(e.ID); i >= 0 && p.Used[i].By == ByController && deleted.At.Sub(deleted.Row.Created) < twinMax {
			cyc.Denied, p.Denied = true, true
		} else {
			cyc.Why = j.Outside.causeOf(p, &deleted)
		}
		if p.Spin == nil || !p.Spin.Proven { // no oscillation yet: note what may be setting one off
			cyc.Before = j.Outside.latestAfter(p, deleted.At.Add(-beforeMax)).Kind
		}
		created.Unasked = deleted.Row.Unasked + 1
		if cyc.Why.Kind != Nothing {
			created.Unasked = max(0, deleted.Row.Unasked-1)
		}
		cyc.Unasked = created.Unasked
		if p.Rows == 0 { // there was no terminator at all in between: an outage
			cyc.Dark = e.Time.Sub(p.Emptied)
		}
		j.addCycle(p, cyc)
	}
	j.Rows[e.ID] = created
	p.Rows++
	p.recordUse(e, 0)
}

// onDelete records the deletion of a terminator at p, a combination of service, router and host. It removes the
// terminator from the table of existing ones (Rows), and remembers it as a gap that a later create may fill. It
// also reports a finding if the terminator had been orphaned or another router deleted it.
func (j *Detector) onDelete(p *placeState, e *eventlog.Event) {
	deleted := j.Rows[e.ID]
	if deleted == nil {
		if i := p.indexOfID(e.ID); i >= 0 { // another controller said so already
			return
		}
		// The terminator was created before the log began. Count it now, to balance the decrement below.
		deleted = &terminator{Place: p.Place}
		p.Rows++
	}
	// false means that the problem is no longer going on: this delete ends it.
	j.addFindingIf(j.checkOrphan(p, deleted, e.Time, false))
	j.addFindingIf(j.checkForeignDelete(p, e))
	j.Seen.Deletes++
	j.Hosts.clearAttempts(p.Place, false)
	delete(j.Rows, e.ID)
	by := deleterOf(e)
	p.Rows--
	p.Emptied = e.Time
	p.recordUse(e, by)
	p.Gaps = append(p.Gaps, gap{
		Row: *deleted, ID: e.ID, At: e.Time, By: by, Who: e.Author.Name, Tunnel: e.Terminator.Binding == tunnel,
		Spoken: e.Spoken,
	})
	if len(p.Gaps) > gapsMax {
		p.Gaps = p.Gaps[1:]
	}
}

// Existing returns how many terminators exist, as far as the log has shown them.
func (j *Detector) Existing() int { return len(j.Rows) }
